import { t } from '#tap'
import { type DiskCallback, DiskError } from '../../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../../src/storage/cleaner/cleaner-config.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { completed } from '../../../../src/util/completed.ts'
import {
  BACKOFF_MS,
  clean,
  copyOf,
  keyed,
  nextTurn,
  readCommitted,
} from '../../../support/storage/cleaner/cleaner-fixture.ts'
import {
  append,
  logConfig,
  ManualClock,
  MEGABYTE,
  managerOptions,
  manualClocks,
  namesIn,
  startManager,
  TOPIC_ID,
} from '../../../support/storage/storage-fixture.ts'

const DIRECTORY = '/data/pets-0'
const config = logConfig({
  compact: true,
  delete: false,
  minCleanableDirtyRatio: 0,
  fileDeleteDelayMs: 10,
})

/** A disk that can suspend one sync of the log directory. */
class SlowDisk extends MemoryDisk {
  blockingSyncs = 0
  #syncsLeft = 0
  #hold: ((done: DiskCallback) => void) | undefined

  /** Waits for the given sync (1 is the next), and returns its completion callback. */
  holdSync(number: number): Promise<DiskCallback> {
    this.#syncsLeft = number
    return new Promise((resolve) => {
      this.#hold = resolve
    })
  }

  override syncDirectory(): void {
    this.blockingSyncs++
  }

  override flushDirectory(path: string, done: DiskCallback): void {
    if (path === DIRECTORY && --this.#syncsLeft === 0) this.#hold!(done)
    else done(null)
  }
}

async function open(disk: MemoryDisk) {
  const clock = new ManualClock()
  const manager = await startManager(
    managerOptions({
      disk,
      clocks: manualClocks(clock),
      defaultConfig: config,
      cleanerConfig: () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: BACKOFF_MS }),
    }),
  )
  const pets = (): PartitionLog => {
    const id = { topic: 'pets', partition: 0 }
    const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config }) as PartitionLog
    log.updateHighWatermark(log.logEndOffset)
    return log
  }
  return { clock, manager, pets }
}

/** Appends a record and rolls the segment. */
async function put(log: Log, key: string, value: string): Promise<void> {
  await append(log, keyed([[key, value]]))
  log.roll()
  log.updateHighWatermark(log.logEndOffset)
}

async function pairs(log: Log): Promise<string[]> {
  return (await readCommitted(log, MEGABYTE)).map(({ key, value }) => `${key}=${value}`)
}

/** Returns the records that a restart would recover from the current files. */
async function pairsAfterStart(disk: MemoryDisk): Promise<string[]> {
  const { manager, pets } = await open(copyOf(disk))
  const found = await pairs(pets())
  await manager.close()
  return found
}

async function runPendingTasks(): Promise<void> {
  for (let i = 0; i < 10; i++) await nextTurn()
}

/** Starts replacing three segments with one, and pauses at the given directory sync. */
async function pauseSwapAt(sync: number) {
  const disk = new SlowDisk(64 * MEGABYTE)
  const { clock, manager, pets } = await open(disk)
  const log = pets()
  await put(log, 'a', '1')
  await put(log, 'b', '1')
  await put(log, 'a', '2')
  await runPendingTasks()
  disk.blockingSyncs = 0
  const held = disk.holdSync(sync)
  clock.advance(BACKOFF_MS)
  return { disk, clock, manager, pets, log, endSync: await held }
}

for (const sync of [1, 2, 3]) {
  t.test(`while the directory is synced for step ${sync} of a swap`, async (t) => {
    await t.test('the log is read, appended to and rolled', async (t) => {
      const { disk, clock, manager, log, endSync } = await pauseSwapAt(sync)
      await put(log, 'c', '1')
      t.strictSame(await pairs(log), [...(sync === 1 ? ['a=1'] : []), 'b=1', 'a=2', 'c=1'])
      t.strictSame(await pairsAfterStart(disk), ['b=1', 'a=2', 'c=1'])
      endSync(null)
      await clean(log, clock)
      clock.advance(config.fileDeleteDelayMs)
      t.strictSame(await pairs(log), ['b=1', 'a=2', 'c=1'])
      t.notMatch(namesIn(disk, DIRECTORY).join(), /cleaned|swap|deleted/)
      t.equal(disk.blockingSyncs, 0)
      await manager.close()
    })

    await t.test('a truncation waits', async (t) => {
      const { disk, manager, log, endSync } = await pauseSwapAt(sync)
      const truncated = completed((done) => log.truncateTo(2, done))
      await runPendingTasks()
      t.equal(log.logEndOffset, 3)
      endSync(null)
      await truncated
      await runPendingTasks()
      t.strictSame(await pairs(log), ['b=1'])
      t.strictSame(await pairsAfterStart(disk), ['b=1'])
      t.ok((log.cleanedTo ?? 0) <= 2, 'later records do not count as cleaned')
      t.equal(disk.blockingSyncs, 0)
      await manager.close()
    })

    await t.test('emptying the log waits', async (t) => {
      const { disk, manager, log, endSync } = await pauseSwapAt(sync)
      const emptied = completed((done) => log.truncateFullyAndStartAt(1, done))
      endSync(null)
      await emptied
      await runPendingTasks()
      t.ok((log.cleanedTo ?? 0) <= 1, 'later records do not count as cleaned')
      await put(log, 'c', '1')
      t.strictSame(await pairsAfterStart(disk), ['c=1'])
      await manager.close()
    })

    await t.test('retention and a move to another directory wait', async (t) => {
      const { manager, log, endSync } = await pauseSwapAt(sync)
      log.config = { ...config, delete: true, retentionBytes: 0 }
      t.equal(log.deleteOldSegments(), 0)
      t.equal(log.isQuiet, false)
      endSync(null)
      await runPendingTasks()
      t.equal(log.logStartOffset, 3)
      t.equal(log.isQuiet, true)
      await manager.close()
    })

    await t.test('closing waits', async (t) => {
      const { disk, manager, log, endSync } = await pauseSwapAt(sync)
      const closed = completed((done) => log.close(done))
      await runPendingTasks()
      t.equal(log.offline, false)
      endSync(null)
      await closed
      await manager.close()
      t.notMatch(namesIn(disk, DIRECTORY).join(), /cleaned|swap/)
      t.strictSame(await pairsAfterStart(disk), ['b=1', 'a=2'])
    })

    for (const error of [null, new DiskError('ENOENT', 'the directory is gone')]) {
      await t.test(`a recreated topic stays intact: ${error?.code ?? 'no error'}`, async (t) => {
        const { disk, clock, manager, pets, endSync } = await pauseSwapAt(sync)
        manager.deleteLog('pets', 0)
        const next = pets()
        next.config = { ...config, compact: false }
        await put(next, 'c', '1')
        await put(next, 'd', '1')
        await runPendingTasks()
        const names = namesIn(disk, DIRECTORY)
        endSync(error)
        await runPendingTasks()
        clock.advance(config.fileDeleteDelayMs)
        t.strictSame(namesIn(disk, DIRECTORY), names)
        t.strictSame(await pairs(next), ['c=1', 'd=1'])
        await manager.close()
      })
    }

    await t.test('a disk failure takes the log offline without data loss', async (t) => {
      const { disk, manager, log, endSync } = await pauseSwapAt(sync)
      endSync(new DiskError('EIO', 'the disk has failed'))
      await runPendingTasks()
      t.equal(log.offline, true)
      t.strictSame(await pairsAfterStart(disk), ['b=1', 'a=2'])
      await manager.close()
    })
  })
}
