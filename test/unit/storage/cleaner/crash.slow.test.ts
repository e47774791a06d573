import { t } from '#tap'
import { type Disk, DiskError, type DiskFile } from '../../../../src/env/disk/disk.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import { SimulatedDisk } from '../../../../src/env/simulated/simulated-disk.ts'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../../src/storage/cleaner/cleaner-config.ts'
import { openLogManager } from '../../../../src/storage/directories/disk-log-manager.ts'
import type { LogManager } from '../../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { ProcessClock } from '../../../support/process-clock.ts'
import { ciOrSoak } from '../../../support/soak.ts'
import {
  type ConsumedRecord,
  endTxn,
  keyed,
  readCommitted,
} from '../../../support/storage/cleaner/cleaner-fixture.ts'
import {
  append,
  logConfig,
  MEGABYTE,
  managerOptions,
  namesIn,
  START_MS,
  TOPIC_ID,
} from '../../../support/storage/storage-fixture.ts'

/** The number of random outcomes for unsynced data at each crash point. */
const SEEDS = ciOrSoak(1, 3)
const BACKOFF_MS = 60_000
const FILE_CHANGES = ['write', 'sync', 'truncate']
const DISK_CHANGES = [
  'writeFile',
  'replaceFile',
  'replaceFileSync',
  'makeDirectory',
  'rename',
  'remove',
  'syncDirectory',
  'flushDirectory',
]
const id = { topic: 'pets', partition: 0 }
const compacted = logConfig({
  compact: true,
  delete: false,
  segmentBytes: 600,
  indexIntervalBytes: 100,
  minCleanableDirtyRatio: 0,
  fileDeleteDelayMs: 10,
})
const config = { ...compacted, segmentBytes: 250 }

/** The methods that report completion by callback. After a crash, the callback never runs. */
const CALLBACK_METHODS = ['write', 'sync', 'replaceFile', 'flushDirectory']

/** Wraps a disk or file so that the named methods run only if `mayChange` returns true. */
function interceptChanges<T extends object>(
  target: T,
  names: readonly string[],
  mayChange: () => boolean,
): T {
  return new Proxy(target, {
    get(object, name) {
      const member: unknown = Reflect.get(object, name, object)
      if (typeof member !== 'function') return member
      return (...parameters: unknown[]): unknown => {
        if (names.includes(String(name)) && !mayChange()) {
          if (CALLBACK_METHODS.includes(String(name))) return undefined
          throw new DiskError('EIO', 'the machine has crashed')
        }
        const result: unknown = Reflect.apply(member, object, parameters)
        return name === 'open'
          ? interceptChanges(result as DiskFile, FILE_CHANGES, mayChange)
          : result
      }
    },
  })
}

/** Runs successive broker processes, and can crash before a chosen disk change. */
class Machine {
  readonly clock = new VirtualClock(START_MS)
  readonly #disk: SimulatedDisk
  #process: ProcessClock | undefined
  /** The number of disk changes until the crash, or undefined if none is planned. */
  changesLeft: number | undefined
  hasCrashed = false

  constructor(seed: number) {
    this.#disk = new SimulatedDisk(seededRandom(seed))
  }

  async until(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      await new Promise((resolve) => setImmediate(resolve))
      if (!isDone()) this.clock.runNext()
    }
  }

  async finish<T>(promise: Promise<T>): Promise<T> {
    let ended = false
    const end = (): void => {
      ended = true
    }
    promise.then(end, end)
    await this.until(() => ended)
    return promise
  }

  async boot(): Promise<{ manager: LogManager; disk: Disk; log: Log }> {
    this.changesLeft = undefined
    this.hasCrashed = false
    const clock = new ProcessClock(this.clock)
    this.#process = clock
    const disk = interceptChanges(this.#disk.mount(clock), DISK_CHANGES, () => {
      if (this.changesLeft === undefined || this.changesLeft-- > 0) return true
      if (!this.hasCrashed) this.crash()
      return false
    })
    const options = managerOptions({
      disk,
      clocks: { logical: clock, pacing: clock },
      random: seededRandom(1),
      defaultConfig: config,
      cleanerConfig: () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: BACKOFF_MS }),
    })
    const manager = await this.finish(openLogManager(options))
    await this.finish(manager.start())
    const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config })
    log.updateHighWatermark(log.logEndOffset)
    return { manager, disk, log }
  }

  crash(): void {
    this.hasCrashed = true
    this.#process?.kill()
    this.#disk.crash()
  }
}

/** Writes and syncs repeated keys, two aborted transactions and a tombstone. */
async function fill(machine: Machine, log: Log): Promise<void> {
  const run = <T>(promise: Promise<T>): Promise<T> => machine.finish(promise)
  for (let round = 0; round < 4; round++) {
    const value = `${round}`.padEnd(30, '.')
    await run(
      append(
        log,
        keyed([
          ['a', value],
          ['b', value],
        ]),
      ),
    )
    const producer = { producerId: 5, producerEpoch: 0, baseSequence: 2 * round }
    const transactional = { ...producer, transactional: true }
    await run(
      append(
        log,
        keyed(
          [
            ['a', 'wrong'],
            ['d', value],
          ],
          transactional,
        ),
      ),
    )
    await run(endTxn(log, round % 2 === 0 ? 'ABORT' : 'COMMIT', 5))
    await run(append(log, keyed([['c', round === 2 ? null : value]])))
  }
  log.roll()
  await run(append(log, keyed([['e', 'last']])))
  log.updateHighWatermark(log.logEndOffset)
  await run(flush(log))
}

function flush(log: Log): Promise<void> {
  return new Promise((resolve, reject) => {
    log.flush((error) => (error === null ? resolve() : reject(error)))
  })
}

function latestOf(consumed: readonly ConsumedRecord[]): string {
  const values = new Map<string, string | null>()
  for (const { key, value } of consumed) values.set(key, value)
  return JSON.stringify([...values].sort())
}

interface Content {
  readonly latest: string
  readonly logEndOffset: number
  readonly producers: string
}

async function contentOf(machine: Machine, log: Log): Promise<Content> {
  const consumed = await machine.finish(readCommitted(log, MEGABYTE))
  const producers = log
    .activeProducers()
    .map(({ producerId, producerEpoch, lastSequence }) => [producerId, producerEpoch, lastSequence])
  const { logEndOffset } = log
  return { latest: latestOf(consumed), logEndOffset, producers: JSON.stringify(producers) }
}

/** Runs the cleaner. Returns the number of disk changes, or undefined if it crashed first. */
async function cleanAndCrash(
  machine: Machine,
  log: Log,
  afterChanges: number,
): Promise<number | undefined> {
  machine.changesLeft = afterChanges
  const { segmentCount } = log
  const target = log as PartitionLog
  await machine.until(() => machine.hasCrashed || target.cleanedTo === activeBaseOffset(log))
  if (machine.hasCrashed) return undefined
  // Also cover the deletion of the old segments and the checkpoint write.
  const later = machine.clock.now() + BACKOFF_MS / 2
  await machine.until(() => machine.hasCrashed || machine.clock.now() >= later)
  if (machine.hasCrashed) return undefined
  t.ok(log.segmentCount < segmentCount)
  const changes = afterChanges - machine.changesLeft
  machine.changesLeft = undefined
  return changes
}

/** Returns the base offset of the active segment, where cleaning stops. */
function activeBaseOffset(log: Log): number {
  return (log as PartitionLog).files.segments.active!.baseOffset
}

t.test('a crash at any point of a cleaning loses no data', async (t) => {
  let crashes = 0
  for (let seed = 1; seed <= SEEDS; seed++) {
    for (let crashPoint = 0; ; crashPoint++) {
      const machine = new Machine(1000 * seed + crashPoint)
      const first = await machine.boot()
      await fill(machine, first.log)
      const expected = await contentOf(machine, first.log)
      first.log.config = compacted
      const changes = await cleanAndCrash(machine, first.log, crashPoint)
      if (changes === undefined) crashes++
      else machine.crash()
      for (let restart = 0; restart < 2; restart++) {
        const { log, disk, manager } = await machine.boot()
        const found = await contentOf(machine, log)
        if (JSON.stringify(found) !== JSON.stringify(expected)) {
          t.strictSame(
            found,
            expected,
            `draw ${seed}, crash before change ${crashPoint}, restart ${restart}`,
          )
          return
        }
        // A complete cleaning after recovery must preserve the content too.
        log.config = compacted
        await machine.finish(flush(log))
        await machine.until(() => (log as PartitionLog).cleanedTo === activeBaseOffset(log))
        t.strictSame(await contentOf(machine, log), expected)
        const names = namesIn(disk, '/data/pets-0')
        const remaining = names.filter((name) => /\.(cleaned|swap)$/.test(name))
        if (remaining.length > 0)
          t.fail(`crash before change ${crashPoint} left ${remaining.join()}`)
        await machine.finish(manager.close())
        machine.crash()
      }
      if (changes !== undefined) break
    }
  }
  t.ok(crashes > 30 * SEEDS, `${crashes} crashes`)
})
