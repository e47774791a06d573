import { t } from '#tap'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { runToCompletion } from '../../../src/env/time/scheduler.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../src/storage/cleaner/cleaner-config.ts'
import type { LogConfig } from '../../../src/storage/log/log-config.ts'
import { SEGMENTS_PER_SLICE } from '../../../src/storage/log/log-segments.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import { completed } from '../../../src/util/completed.ts'
import {
  copyOf,
  keyed,
  nextTurn,
  readCommitted,
} from '../../support/storage/cleaner/cleaner-fixture.ts'
import {
  abortedTransactionsOf,
  append,
  logConfig,
  ManualClock,
  MEGABYTE,
  managerOptions,
  manualClocks,
  namesIn,
  START_MS,
  startManager,
  TOPIC_ID,
  valuesOf,
} from '../../support/storage/storage-fixture.ts'

const DIRECTORY = '/data/pets-0'
const SEGMENTS = 10 * SEGMENTS_PER_SLICE
const FIRST_MS = START_MS - 1000
const CHECK_MS = 1000
const DELAY_MS = 10
const EXPIRING = { retentionMs: 100 }
const COMPACTED = { compact: true, delete: false, minCleanableDirtyRatio: 0 }

/** A disk that records which segments have files read, renamed or deleted. */
class WatchedDisk extends MemoryDisk {
  readonly baseOffsets = new Set<string>()

  override readFile(path: string) {
    this.#record(path)
    return super.readFile(path)
  }

  override rename(from: string, to: string): void {
    this.#record(from)
    super.rename(from, to)
  }

  override remove(path: string): void {
    this.#record(path)
    super.remove(path)
  }

  #record(path: string): void {
    const baseOffset = /\d{20}/.exec(path)?.[0]
    if (baseOffset !== undefined) this.baseOffsets.add(baseOffset)
  }
}

async function open(disk: MemoryDisk, changes: Partial<LogConfig> = {}) {
  const clock = new ManualClock()
  const config = logConfig({ fileDeleteDelayMs: DELAY_MS, ...changes })
  const manager = await startManager(
    managerOptions({
      disk,
      clocks: manualClocks(clock),
      defaultConfig: config,
      retentionCheckIntervalMs: CHECK_MS,
      cleanerConfig: () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: CHECK_MS }),
    }),
  )
  const pets = (): PartitionLog => {
    const id = { topic: 'pets', partition: 0 }
    const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config }) as PartitionLog
    log.updateHighWatermark(log.logEndOffset)
    return log
  }
  return { clock, manager, pets, log: pets() }
}

/** Returns a restarted log with one record of the same key in each inactive segment. */
async function withManySegments(changes: Partial<LogConfig> = {}) {
  const disk = new WatchedDisk(64 * MEGABYTE)
  const before = await open(disk)
  for (let i = 0; i < SEGMENTS; i++) {
    await append(before.log, keyed([['a', `${i}`]], { timestamp: FIRST_MS + i }))
    before.log.roll()
  }
  await before.manager.close()
  const opened = await open(disk, changes)
  disk.baseOffsets.clear()
  return { disk, ...opened }
}

/** Writes {@link SEGMENTS} segments within one event-loop iteration. */
function fill(log: PartitionLog) {
  const written = Array.from({ length: SEGMENTS }, (_, i) => {
    const appended = append(log, keyed([['a', `${i}`]]))
    log.roll()
    return appended
  })
  return Promise.all(written)
}

/** Waits for `isDone`. Returns the most segments accessed in any one event-loop iteration. */
async function maxSegmentsPerIteration(disk: WatchedDisk, isDone: () => boolean): Promise<number> {
  let most = 0
  for (let iteration = 0; iteration < 100 * SEGMENTS; iteration++) {
    most = Math.max(most, disk.baseOffsets.size)
    disk.baseOffsets.clear()
    if (isDone()) return most
    await nextTurn()
  }
  throw new Error('the operation did not finish')
}

/** More than one slice, because consecutive steps can share an event-loop iteration. */
const ITERATION_LIMIT = 3 * SEGMENTS_PER_SLICE
const count = (disk: MemoryDisk, pattern: RegExp) =>
  namesIn(disk, DIRECTORY).filter((name) => pattern.test(name)).length

for (const [policy, changes] of Object.entries({
  delete: EXPIRING,
  'compact,delete': { ...EXPIRING, compact: true, minCleanableDirtyRatio: 1 },
})) {
  t.test(
    `with ${policy}, segments expire incrementally, but the log start offset moves once`,
    async (t) => {
      const { disk, clock, manager, log } = await withManySegments(changes)
      const starts = new Set<number>()
      clock.advance(CHECK_MS)
      const renamed = await maxSegmentsPerIteration(disk, () => {
        starts.add(log.logStartOffset)
        return log.segmentCount === 1
      })
      t.ok(renamed <= ITERATION_LIMIT, `${renamed} in one iteration`)
      t.strictSame([...starts], [0, SEGMENTS])
      clock.advance(DELAY_MS)
      t.equal(count(disk, /deleted/), 0)
      t.equal(count(disk, /\.log$/), 1)
      t.equal(count(disk, /snapshot/), 1)
      await manager.close()
    },
  )
}

t.test('while many segments expire', async (t) => {
  async function startExpiry() {
    const opened = await withManySegments(EXPIRING)
    const { log } = opened
    log.config = { ...log.config, retentionMs: -1 }
    log.advanceLogStartOffset(SEGMENTS - 1)
    const slices = log.deleteOldSegmentsInSlices()
    slices.next()
    slices.next()
    return { ...opened, slices }
  }

  await t.test('the log is read and appended to', async (t) => {
    const { manager, log, slices } = await startExpiry()
    await append(log, keyed([['a', 'new']]))
    t.strictSame(await valuesOf(log), [`${SEGMENTS - 1}`, 'new'])
    t.equal(runToCompletion(slices), SEGMENTS - 1)
    t.strictSame(await valuesOf(log), [`${SEGMENTS - 1}`, 'new'])
    await manager.close()
  })

  await t.test('segments written after a concurrent truncation are kept', async (t) => {
    const { manager, log, slices } = await startExpiry()
    await completed((done) => log.truncateTo(SEGMENTS_PER_SLICE + 1, done))
    for (let i = 0; i < SEGMENTS_PER_SLICE; i++) {
      await append(log, keyed([['a', 'new']]))
      log.roll()
    }
    t.equal(runToCompletion(slices), SEGMENTS_PER_SLICE)
    t.strictSame(await valuesOf(log), Array(SEGMENTS_PER_SLICE).fill('new'))
    await manager.close()
  })

  await t.test('a shutdown leaves the remainder to the next startup', async (t) => {
    const { disk, manager, slices } = await startExpiry()
    await manager.close()
    t.equal(runToCompletion(slices), SEGMENTS_PER_SLICE)
    const next = await open(disk)
    t.equal(next.log.logStartOffset, SEGMENTS - 1)
    t.equal(next.log.deleteOldSegments(), SEGMENTS - 1 - SEGMENTS_PER_SLICE)
    await next.manager.close()
  })
})

t.test(
  'many segments are compacted incrementally, and a crash at any step loses nothing',
  async (t) => {
    const { disk, clock, manager, log } = await withManySegments(COMPACTED)
    const copies: MemoryDisk[] = []
    const reads: Promise<string | null | undefined>[] = []
    const lastOf = async (log: PartitionLog) => (await readCommitted(log, MEGABYTE)).at(-1)?.value
    clock.advance(CHECK_MS)
    const swapped = await maxSegmentsPerIteration(disk, () => {
      if (log.segmentCount === 2) {
        copies.push(copyOf(disk))
        reads.push(lastOf(log))
        disk.baseOffsets.clear()
      }
      return log.cleanedTo !== undefined
    })
    t.ok(swapped <= ITERATION_LIMIT, `${swapped} in one iteration`)
    clock.advance(DELAY_MS)
    const deleted = await maxSegmentsPerIteration(disk, () => count(disk, /deleted/) === 0)
    t.ok(deleted <= ITERATION_LIMIT, `${deleted} deleted in one iteration`)
    t.strictSame(new Set(await Promise.all(reads)), new Set([`${SEGMENTS - 1}`]))
    for (const copy of copies) {
      const next = await open(copy)
      t.strictSame(await valuesOf(next.log), [`${SEGMENTS - 1}`])
      await next.manager.close()
    }
    await manager.close()
  },
)

for (const [name, changes] of Object.entries({ expire: EXPIRING, 'are compacted': COMPACTED })) {
  t.test(`a recreated topic stays intact while the old segments ${name}`, async (t) => {
    const { disk, clock, manager, pets } = await withManySegments(changes)
    clock.advance(CHECK_MS)
    await maxSegmentsPerIteration(disk, () => count(disk, /deleted/) > 0)
    manager.deleteLog('pets', 0)
    await fill(pets())
    for (let iteration = 0; iteration < SEGMENTS; iteration++) await nextTurn()
    t.equal(count(disk, /\.log$/), SEGMENTS + 1)
    await manager.close()
  })
}

for (const [name, { truncate, remaining }] of Object.entries({
  'truncated after its second segment': {
    truncate: (log: PartitionLog) => completed((done) => log.truncateTo(2, done)),
    remaining: ['0', '1'],
  },
  'fully truncated': {
    truncate: (log: PartitionLog) => completed((done) => log.truncateFullyAndStartAt(1000, done)),
    remaining: [],
  },
})) {
  t.test(`when the log is ${name}`, async (t) => {
    await t.test(
      'segments are removed incrementally, and a crash leaves a shorter log',
      async (t) => {
        const { disk, manager, log } = await withManySegments()
        const copies: MemoryDisk[] = []
        let isDone = false
        void truncate(log).then(() => (isDone = true))
        const removed = await maxSegmentsPerIteration(disk, () => {
          copies.push(copyOf(disk))
          disk.baseOffsets.clear()
          return isDone
        })
        t.ok(removed <= ITERATION_LIMIT, `${removed} in one iteration`)
        await append(log, keyed([['a', 'new']]))
        t.strictSame(await valuesOf(log), [...remaining, 'new'])
        for (const copy of copies) {
          const next = await open(copy)
          const values = await valuesOf(next.log)
          t.ok(values.length >= remaining.length && values.every((value, at) => value === `${at}`))
          await next.manager.close()
        }
        await manager.close()
      },
    )

    await t.test('a concurrent compaction aborts', async (t) => {
      const { clock, manager, log } = await withManySegments(COMPACTED)
      const done = truncate(log)
      await nextTurn()
      clock.advance(CHECK_MS)
      await done
      await manager.close()
      t.notOk(manager.directories[0]!.offline)
      t.equal(log.cleanedTo, undefined)
    })

    await t.test('a recreated topic stays intact', async (t) => {
      const { disk, manager, log, pets } = await withManySegments()
      const rejection = t.rejects(truncate(log))
      await nextTurn()
      manager.deleteLog('pets', 0)
      await Promise.all([rejection, fill(pets())])
      t.equal(count(disk, /\.log$/), SEGMENTS + 1)
      t.notOk(manager.directories[0]!.offline)
      await manager.close()
    })
  })
}

for (const [name, search] of Object.entries({
  'a timestamp': (log: PartitionLog) => log.offsetForTimestamp(FIRST_MS + SEGMENTS - 1),
  'the largest timestamp': (log: PartitionLog) => log.offsetForMaxTimestamp(),
})) {
  t.test(`many segments are searched incrementally for ${name}`, async (t) => {
    const { disk, manager, log } = await withManySegments()
    let offset: number | undefined
    void search(log).then((found) => {
      offset = found?.offset ?? -1
    })
    const read = await maxSegmentsPerIteration(disk, () => offset !== undefined)
    t.ok(read <= ITERATION_LIMIT, `${read} in one iteration`)
    t.equal(offset, SEGMENTS - 1)
    await manager.close()
  })
}

t.test('after startup, segments without aborted transactions need no index read', async (t) => {
  const { disk, manager, log } = await withManySegments()
  t.strictSame(abortedTransactionsOf(log, 0, MEGABYTE), [])
  t.equal(disk.baseOffsets.size, 0)
  await manager.close()
})
