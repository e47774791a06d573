import t from 'tap'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.js'
import { runToCompletion } from '../../../src/env/time/scheduler.js'
import { DEFAULT_CLEANER_CONFIG } from '../../../src/storage/cleaner/cleaner-config.js'
import type { LogConfig } from '../../../src/storage/log/log-config.js'
import { SEGMENTS_PER_SLICE } from '../../../src/storage/log/log-segments.js'
import type { PartitionLog } from '../../../src/storage/log/partition-log.js'
import { completed } from '../../../src/util/completed.js'
import {
  copyOf,
  keyed,
  nextTurn,
  readCommitted,
} from '../../support/storage/cleaner/cleaner-fixture.js'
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
} from '../../support/storage/storage-fixture.js'

const DIRECTORY = '/data/pets-0'
const SEGMENTS = 10 * SEGMENTS_PER_SLICE
const FIRST_MS = START_MS - 1000
const CHECK_MS = 1000
const DELAY_MS = 10
const EXPIRING = { retentionMs: 100 }
const COMPACTED = { compact: true, delete: false, minCleanableDirtyRatio: 0 }

/** Notes whose files are read, renamed or deleted. */
class WatchedDisk extends MemoryDisk {
  readonly baseOffsets = new Set<string>()

  override readFile(path: string) {
    this.#note(path)
    return super.readFile(path)
  }

  override rename(from: string, to: string): void {
    this.#note(from)
    super.rename(from, to)
  }

  override remove(path: string): void {
    this.#note(path)
    super.remove(path)
  }

  #note(path: string): void {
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

/** Just after a start, with a record of the same key in each segment but the last. */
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

/** Gives a new log as many segments, all in this turn. */
function fill(log: PartitionLog) {
  const written = Array.from({ length: SEGMENTS }, (_, i) => {
    const appended = append(log, keyed([['a', `${i}`]]))
    log.roll()
    return appended
  })
  return Promise.all(written)
}

/** Lets turns pass until it is done. @returns of how many segments the files were used in one of them, at most */
async function mostInATurn(disk: WatchedDisk, isDone: () => boolean): Promise<number> {
  let most = 0
  for (let turn = 0; turn < 100 * SEGMENTS; turn++) {
    most = Math.max(most, disk.baseOffsets.size)
    disk.baseOffsets.clear()
    if (isDone()) return most
    await nextTurn()
  }
  throw new Error("it doesn't come to an end")
}

/** The end of one step and the beginning of the next may share a turn. */
const FEW = 3 * SEGMENTS_PER_SLICE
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
      const renamed = await mostInATurn(disk, () => {
        starts.add(log.logStartOffset)
        return log.segmentCount === 1
      })
      t.ok(renamed <= FEW, `${renamed} in a turn`)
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
  async function begun() {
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
    const { manager, log, slices } = await begun()
    await append(log, keyed([['a', 'new']]))
    t.strictSame(await valuesOf(log), [`${SEGMENTS - 1}`, 'new'])
    t.equal(runToCompletion(slices), SEGMENTS - 1)
    t.strictSame(await valuesOf(log), [`${SEGMENTS - 1}`, 'new'])
    await manager.close()
  })

  await t.test('segments written after a concurrent truncation are kept', async (t) => {
    const { manager, log, slices } = await begun()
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
    const { disk, manager, slices } = await begun()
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
    const swapped = await mostInATurn(disk, () => {
      if (log.segmentCount === 2) {
        copies.push(copyOf(disk))
        reads.push(lastOf(log))
        disk.baseOffsets.clear()
      }
      return log.cleanedTo !== undefined
    })
    t.ok(swapped <= FEW, `${swapped} in a turn`)
    clock.advance(DELAY_MS)
    const deleted = await mostInATurn(disk, () => count(disk, /deleted/) === 0)
    t.ok(deleted <= FEW, `${deleted} deleted in a turn`)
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
    await mostInATurn(disk, () => count(disk, /deleted/) > 0)
    manager.deleteLog('pets', 0)
    await fill(pets())
    for (let turn = 0; turn < SEGMENTS; turn++) await nextTurn()
    t.equal(count(disk, /\.log$/), SEGMENTS + 1)
    await manager.close()
  })
}

for (const [name, { cut, left }] of Object.entries({
  'truncated after its second segment': {
    cut: (log: PartitionLog) => completed((done) => log.truncateTo(2, done)),
    left: ['0', '1'],
  },
  'fully truncated': {
    cut: (log: PartitionLog) => completed((done) => log.truncateFullyAndStartAt(1000, done)),
    left: [],
  },
})) {
  t.test(`when the log is ${name}`, async (t) => {
    await t.test(
      'segments are removed incrementally, and a crash leaves a shorter log',
      async (t) => {
        const { disk, manager, log } = await withManySegments()
        const copies: MemoryDisk[] = []
        let isDone = false
        void cut(log).then(() => (isDone = true))
        const removed = await mostInATurn(disk, () => {
          copies.push(copyOf(disk))
          disk.baseOffsets.clear()
          return isDone
        })
        t.ok(removed <= FEW, `${removed} in a turn`)
        await append(log, keyed([['a', 'new']]))
        t.strictSame(await valuesOf(log), [...left, 'new'])
        for (const copy of copies) {
          const next = await open(copy)
          const values = await valuesOf(next.log)
          t.ok(values.length >= left.length && values.every((value, at) => value === `${at}`))
          await next.manager.close()
        }
        await manager.close()
      },
    )

    await t.test('a concurrent compaction aborts', async (t) => {
      const { clock, manager, log } = await withManySegments(COMPACTED)
      const done = cut(log)
      await nextTurn()
      clock.advance(CHECK_MS)
      await done
      await manager.close()
      t.notOk(manager.directories[0]!.offline)
      t.equal(log.cleanedTo, undefined)
    })

    await t.test('a recreated topic stays intact', async (t) => {
      const { disk, manager, log, pets } = await withManySegments()
      const refused = t.rejects(cut(log))
      await nextTurn()
      manager.deleteLog('pets', 0)
      await Promise.all([refused, fill(pets())])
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
    const read = await mostInATurn(disk, () => offset !== undefined)
    t.ok(read <= FEW, `${read} in a turn`)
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
