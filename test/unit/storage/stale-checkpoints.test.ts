import { type Test, t } from '#tap'
import type { Disk } from '../../../src/env/disk/disk.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { OffsetCheckpoint } from '../../../src/storage/directories/offset-checkpoint.ts'
import {
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  LOG_START_FILE,
  RECOVERY_POINT_FILE,
} from '../../../src/storage/file-names.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import { completed } from '../../../src/util/completed.ts'
import { keyed, readCommitted } from '../../support/storage/cleaner/cleaner-fixture.ts'
import { SimulatedMachine } from '../../support/storage/simulated-machine.ts'
import { append, logConfig, MEGABYTE, TOPIC_ID } from '../../support/storage/storage-fixture.ts'

const SEEDS = 20
const SEGMENTS = 6
const CHECKPOINTS = [RECOVERY_POINT_FILE, HIGH_WATERMARK_FILE, LOG_START_FILE, CLEANER_OFFSET_FILE]

async function boot(machine: SimulatedMachine) {
  const { manager, disk } = await machine.boot({})
  const pets = () =>
    manager.getOrCreateLog(
      { topic: 'pets', partition: 0 },
      { topicId: TOPIC_ID, config: logConfig({}) },
    ) as PartitionLog
  return { machine, manager, disk, pets, log: pets() }
}

/** Returns a restarted node with an old record in each segment of its log. */
async function restarted(seed: number, prepare = (_: PartitionLog) => {}) {
  const { machine, manager, log } = await boot(new SimulatedMachine(seededRandom(seed)))
  for (let i = 0; i < SEGMENTS; i++) {
    await machine.finish(append(log, keyed([['a', 'old']])))
    log.roll()
  }
  log.updateHighWatermark(SEGMENTS)
  prepare(log)
  await machine.finish(manager.close())
  return boot(machine)
}

/** Crashes the machine and returns the recovered records as `offset value`. */
async function afterCrash(machine: SimulatedMachine): Promise<string[]> {
  machine.crash()
  const { log } = await boot(machine)
  log.updateHighWatermark(log.logEndOffset)
  const records = await machine.finish(readCommitted(log, MEGABYTE))
  return records.map(({ offset, value }) => `${offset} ${value}`)
}

const checkpointed = (disk: Disk): number[] =>
  CHECKPOINTS.map((file) => new OffsetCheckpoint(disk, `/data/${file}`).read().get('pets-0') ?? 0)

function advanceAllOffsets(log: PartitionLog): void {
  log.cleanedTo = SEGMENTS
  log.advanceLogStartOffset(SEGMENTS)
}

function withSeeds(name: string, run: (t: Test, seed: number) => Promise<void>): void {
  t.test(name, async (t) => {
    for (let seed = 1; seed <= SEEDS; seed++) await run(t, seed)
  })
}

t.test('no checkpoint exceeds the log end after a truncation', async (t) => {
  const { machine, disk, log } = await restarted(1, advanceAllOffsets)
  t.strictSame(checkpointed(disk), Array(4).fill(SEGMENTS))
  await machine.finish(completed((done) => log.truncateTo(2, done)))
  t.strictSame(checkpointed(disk), Array(4).fill(2))
})

t.test('no checkpoint exceeds the log end after a recovery that lost records', async (t) => {
  const { machine, disk } = await restarted(1, (log) => {
    log.cleanedTo = SEGMENTS
  })
  for (const { name } of disk.list('/data/pets-0')!) {
    if (Number.parseInt(name, 10) >= 2) disk.remove(`/data/pets-0/${name}`)
  }
  disk.syncDirectory('/data/pets-0')
  t.strictSame(checkpointed((await boot(machine)).disk), [2, 2, 0, 0])
})

withSeeds('a crash during a truncation leaves no gap in the log', async (t, seed) => {
  const { machine, log } = await restarted(seed)
  log.truncateTo(2, () => {})
  while (log.segmentCount > SEGMENTS) await machine.next()
  const found = await afterCrash(machine)
  t.ok(found.length >= 2 && found.every((record, at) => record === `${at} old`), `${found}`)
})

withSeeds('records removed by a full truncation do not return after a crash', async (t, seed) => {
  const { machine, log } = await restarted(seed, (log) => log.advanceLogStartOffset(1))
  await machine.finish(completed((done) => log.truncateFullyAndStartAt(SEGMENTS + 1, done)))
  t.strictSame(await afterCrash(machine), [])
})

withSeeds('a recreated log inherits no checkpoints from the deleted one', async (t, seed) => {
  const { machine, manager, pets } = await restarted(seed, advanceAllOffsets)
  manager.deleteLog('pets', 0)
  const log = pets()
  await machine.finish(append(log, keyed([['a', 'new']])))
  await machine.finish(completed((done) => log.flush(done)))
  t.strictSame(await afterCrash(machine), ['0 new'])
})
