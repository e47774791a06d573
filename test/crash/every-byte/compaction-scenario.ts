import type { CrashModel } from '../../../src/env/simulated/crash-model.ts'
import type { Log } from '../../../src/storage/log/log.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import { endTxn, keyed, readCommitted } from '../../support/storage/cleaner/cleaner-fixture.ts'
import {
  append,
  logConfig,
  MEGABYTE,
  namesIn,
  TOPIC_ID,
} from '../../support/storage/storage-fixture.ts'
import type { Scenario } from './crash-points.ts'
import { DIRECTORY, id } from './log-scenario.ts'
import { MAINTENANCE_MS, type Machine } from './machine.ts'

const compacted = logConfig({
  compact: true,
  delete: false,
  segmentBytes: 600,
  indexIntervalBytes: 100,
  minCleanableDirtyRatio: 0,
  fileDeleteDelayMs: 10,
})
const config = { ...compacted, segmentBytes: 250 }

/** Serializes the state that compaction must preserve: latest values, producers and end offset. */
async function contentOf(machine: Machine, log: Log): Promise<string> {
  const latest = new Map<string, string | null>()
  for (const { key, value } of await machine.finish(readCommitted(log, MEGABYTE))) {
    latest.set(key, value)
  }
  const producers = log
    .activeProducers()
    .map(({ producerId, producerEpoch, lastSequence }) => [producerId, producerEpoch, lastSequence])
  return JSON.stringify([[...latest].sort(), producers, log.logEndOffset])
}

/** Waits until everything but the active segment is cleaned. */
async function clean(machine: Machine, log: Log): Promise<void> {
  const target = log as PartitionLog
  log.config = compacted
  const end = target.files.segments.active!.baseOffset
  await machine.until(() => target.cleanedTo === end)
}

async function runWorkload(machine: Machine, guarantee: (content: string) => void): Promise<void> {
  const { manager } = await machine.boot(config)
  const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config })
  const run = (batch: Buffer): Promise<unknown> => machine.finish(append(log, batch))
  for (let round = 0; round < 3; round++) {
    const value = `${round}`.padEnd(20, '.')
    await run(
      keyed([
        ['a', value],
        ['b', round === 1 ? null : value],
      ]),
    )
    const producer = { producerId: 5, producerEpoch: 0, baseSequence: round }
    await run(keyed([['a', `txn ${round}`]], { ...producer, transactional: true }))
    await machine.finish(endTxn(log, round === 1 ? 'COMMIT' : 'ABORT', 5))
  }
  log.roll()
  await run(keyed([['c', 'last']]))
  log.updateHighWatermark(log.logEndOffset)
  await machine.flush(log)
  guarantee(await contentOf(machine, log))
  await clean(machine, log)
  await machine.wait(MAINTENANCE_MS / 2)
}

async function check(machine: Machine, guaranteed: string, crashModel: CrashModel): Promise<void> {
  for (let restart = 0; restart < 2; restart++) {
    const { manager, disk } = await machine.boot(config)
    const leftovers = namesIn(disk, DIRECTORY).filter((name) =>
      /\.(cleaned|swap|deleted)$/.test(name),
    )
    if (leftovers.length > 0) throw new Error(`leftover files: ${leftovers.join()}`)
    const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config })
    log.updateHighWatermark(log.logEndOffset)
    const found = await contentOf(machine, log)
    if (found !== guaranteed) throw new Error(`${found}, not ${guaranteed}`)
    // The cleaner skips unflushed segments.
    await machine.flush(log)
    await clean(machine, log)
    const cleaned = await contentOf(machine, log)
    if (cleaned !== guaranteed) throw new Error(`cleaned: ${cleaned}, not ${guaranteed}`)
    machine.crash(crashModel)
  }
}

export const compactionScenario: Scenario<string> = { name: 'cleaner swap', runWorkload, check }
