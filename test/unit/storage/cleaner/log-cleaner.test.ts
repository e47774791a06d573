import { t } from '#tap'
import { DiskError, type DiskFile } from '../../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { deleteHorizonMs } from '../../../../src/protocol/records/batch.ts'
import {
  type CleanerConfig,
  DEFAULT_CLEANER_CONFIG,
} from '../../../../src/storage/cleaner/cleaner-config.ts'
import { OffsetMap, offsetTable } from '../../../../src/storage/cleaner/offset-map.ts'
import type { LogManager } from '../../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import type { LogConfig } from '../../../../src/storage/log/log-config.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import {
  BACKOFF_MS,
  clean,
  endTxn,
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
  START_MS,
  startManager,
  TOPIC_ID,
} from '../../../support/storage/storage-fixture.ts'

const FIRST = '/data/pets-0/00000000000000000000'
const compact = {
  compact: true,
  delete: false,
  segmentBytes: 400,
  indexIntervalBytes: 100,
  minCleanableDirtyRatio: 0,
  fileDeleteDelayMs: 10,
}

interface Fixture {
  readonly disk: MemoryDisk
  readonly clock: ManualClock
  readonly manager: LogManager
  readonly log: PartitionLog
}

async function open(
  changes: Partial<LogConfig> = {},
  cleaner: Partial<CleanerConfig> = {},
  disk = new MemoryDisk(64 * MEGABYTE),
  clock = new ManualClock(),
): Promise<Fixture> {
  const config = logConfig({ ...compact, ...changes })
  const manager = await startManager(
    managerOptions({
      disk,
      clocks: manualClocks(clock),
      defaultConfig: config,
      cleanerConfig: () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: BACKOFF_MS, ...cleaner }),
    }),
  )
  const log = logOf(manager, 'pets', config)
  log.updateHighWatermark(log.logEndOffset)
  return { disk, clock, manager, log }
}

function logOf(manager: LogManager, topic: string, config: LogConfig): PartitionLog {
  return manager.getOrCreateLog(
    { topic, partition: 0 },
    { topicId: TOPIC_ID, config },
  ) as PartitionLog
}

/** Appends a record and rolls the segment. */
async function put(log: Log, key: string, value: string | null, timestamp = START_MS) {
  await append(log, keyed([[key, value]], { timestamp }))
  log.roll()
  log.updateHighWatermark(log.logEndOffset)
}

async function pairs(log: Log): Promise<string[]> {
  return (await readCommitted(log, MEGABYTE)).map(({ key, value }) => `${key}=${value}`)
}

/** Lets the cleaner run, so that a test can check that it changed nothing. */
async function wait(clock: ManualClock, ms = BACKOFF_MS): Promise<void> {
  clock.advance(ms)
  for (let i = 0; i < 30; i++) await nextTurn()
}

t.test('the offset map finds every entry, up to its last slot', (t) => {
  const first = 2 ** 40 + 2 ** 31
  const map = new OffsetMap(offsetTable(50), first)
  t.equal(map.slots, 50)
  const key = (i: number) => Buffer.from(`key ${i}`)
  for (let i = 0; i < 50; i++) map.put(key(i), first + i)
  t.ok(map.holds(50))
  for (let i = 0; i < 50; i++) t.equal(map.get(key(i)), first + i)
  t.equal(map.get(Buffer.from('another')), -1)
  map.put(key(7), first + 99)
  t.notOk(map.holds(51))
  t.equal(map.get(key(7)), first + 99)
  map.put(Buffer.from('another'), first + 100)
  t.throws(() => map.flush(), /full with 50 keys/)
  const outdated = [7, 8, 99].map((i) => map.isOutdated(key(7), first + i))
  t.strictSame(outdated, [true, false, false])
  t.ok(map.isOutdated(key(7), 5), 'an offset below the first mapped offset is outdated')
  t.notOk(map.isOutdated(Buffer.from('another'), 5))
  t.ok(map.reaches(first + 799))
  t.notOk(map.reaches(first + 800))
  t.end()
})

t.test(
  'compaction keeps the last value of a key, merges segments and skips the active one',
  async (t) => {
    const { log, clock, manager, disk } = await open()
    for (const value of ['1', '2', '3']) await put(log, 'a', value)
    await put(log, 'b', '1')
    await append(log, keyed([['a', 'active']]))
    await append(log, keyed([['a', 'active too']]))
    log.updateHighWatermark(log.logEndOffset)
    await clean(log, clock)
    t.strictSame(await pairs(log), ['a=3', 'b=1', 'a=active', 'a=active too'])
    t.equal(log.segmentCount, 2)
    t.equal(log.logStartOffset, 0)
    t.equal(log.cleanedTo, 4)
    t.ok(namesIn(disk, '/data/pets-0').includes('00000000000000000000.log.deleted'))
    clock.advance(10)
    const names = namesIn(disk, '/data/pets-0')
    t.strictSame(
      names.filter((name) => /deleted|cleaned|swap/.test(name)),
      [],
    )
    t.strictSame(
      names.filter((name) => name.endsWith('.snapshot')),
      ['00000000000000000004.snapshot'],
    )
    await manager.close()
  },
)

t.test('a tombstone is retained for delete.retention.ms after its first cleaning', async (t) => {
  const { log, clock, manager, disk } = await open({ deleteRetentionMs: 5000 })
  await put(log, 'a', '1')
  await put(log, 'a', null)
  await clean(log, clock)
  t.strictSame(await pairs(log), ['a=null'])
  t.equal(deleteHorizonMs(disk.readFile(`${FIRST}.log`)!, 0), clock.now() + 5000)
  const [first] = await readCommitted(log, MEGABYTE)
  t.equal(first?.offset, 1)
  await put(log, 'b', '1')
  await clean(log, clock, 4000)
  t.strictSame(await pairs(log), ['a=null', 'b=1'], 'retained before the delete horizon')
  await put(log, 'c', '1')
  await clean(log, clock, 1000)
  t.strictSame(await pairs(log), ['b=1', 'c=1'])
  await manager.close()
})

t.test('records newer than min.compaction.lag.ms are retained', async (t) => {
  const { log, clock, manager } = await open({ minCompactionLagMs: 10_000 })
  await put(log, 'a', '1', START_MS)
  await put(log, 'a', '2', START_MS)
  await put(log, 'a', '3', START_MS + 5000)
  await wait(clock)
  t.equal(log.cleanedTo, undefined)
  await wait(clock, 10_000)
  await clean(log, clock)
  t.strictSame(await pairs(log), ['a=2', 'a=3'])
  await wait(clock, 5000)
  await clean(log, clock)
  t.strictSame(await pairs(log), ['a=3'])
  await manager.close()
})

t.test('max.compaction.lag.ms triggers cleaning regardless of the dirty ratio', async (t) => {
  const { log, clock, manager } = await open({
    minCleanableDirtyRatio: 1,
    maxCompactionLagMs: 10_000,
  })
  await put(log, 'a', '1')
  await put(log, 'a', '2')
  await wait(clock)
  t.equal(log.cleanedTo, undefined)
  await wait(clock, 10_000)
  await clean(log, clock)
  t.strictSame(await pairs(log), ['a=2'])
  await manager.close()
})

t.test('cleaning stops at the first open transaction', async (t) => {
  const { log, clock, manager } = await open()
  await put(log, 'a', '1')
  await put(log, 'a', '2')
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0, transactional: true }
  await append(log, keyed([['a', 'undecided']], producer))
  log.roll()
  await put(log, 'a', '3')
  await clean(log, clock)
  t.equal(log.cleanedTo, 2)
  await endTxn(log, 'ABORT', 5)
  log.roll()
  log.updateHighWatermark(log.logEndOffset)
  await clean(log, clock)
  t.equal(log.cleanedTo, 5)
  t.strictSame(await pairs(log), ['a=3'])
  await manager.close()
})

t.test('a corrupt log is skipped, and others are cleaned', async (t) => {
  const { log, clock, manager, disk } = await open()
  const other = logOf(manager, 'others', log.config)
  for (const each of [log, other]) for (const value of ['1', '2']) await put(each, 'a', value)
  const bytes = disk.readFile(`${FIRST}.log`)!
  bytes[66]! ^= 1
  disk.open(`${FIRST}.log`).write([bytes], 0, () => {})
  await clean(other, clock)
  await wait(clock)
  t.equal(log.cleanedTo, undefined)
  t.notOk(log.offline)
  t.equal(other.cleanedTo, 2)
  t.notOk(namesIn(disk, '/data/pets-0').some((name) => name.endsWith('.cleaned')))
  await manager.close()
})

t.test('the cleaner checkpoint survives a restart and follows truncation', async (t) => {
  const first = await open()
  for (const value of ['1', '2', '3']) await put(first.log, 'a', value)
  await clean(first.log, first.clock)
  const checkpoint = '/data/cleaner-offset-checkpoint'
  t.equal(String(first.disk.readFile(checkpoint)), '0\n1\npets 0 3\n')
  await first.manager.close()
  const second = await open({}, {}, first.disk, first.clock)
  t.equal(second.log.cleanedTo, 3)
  await new Promise<void>((resolve, reject) => {
    second.log.truncateTo(1, (error) => (error === null ? resolve() : reject(error)))
  })
  t.equal(second.log.cleanedTo, 1)
  second.manager.deleteLog('pets', 0)
  await second.manager.close()
  t.equal(String(first.disk.readFile(checkpoint)), '0\n0\n')
})

t.test('without log.cleaner.enable nothing is compacted', async (t) => {
  const { log, clock, manager } = await open({}, { enabled: false })
  for (const value of ['1', '2']) await put(log, 'a', value)
  await wait(clock)
  t.strictSame(await pairs(log), ['a=1', 'a=2'])
  await manager.close()
})

t.test('compact,delete applies both policies', async (t) => {
  const { log, clock, manager } = await open({
    delete: true,
    retentionMs: 10_000,
    segmentBytes: 100,
  })
  for (const value of ['1', '2']) await put(log, 'a', value)
  await clean(log, clock)
  t.strictSame(await pairs(log), ['a=2'])
  await put(log, 'b', '1', START_MS + 15_000)
  await wait(clock, 15_000)
  await wait(clock)
  t.strictSame(await pairs(log), ['b=1'])
  t.ok(log.logStartOffset >= 2)
  await manager.close()
})

/** A disk on which opening files under `/bad` can fail. */
class PartlyFailingDisk extends MemoryDisk {
  hasFailed = false

  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    if (this.hasFailed && path.startsWith('/bad/')) throw new DiskError('EIO', `${path}: I/O error`)
    return super.open(path, options)
  }
}

t.test('a log on a failed disk does not block the cleaning of others', async (t) => {
  const disk = new PartlyFailingDisk(64 * MEGABYTE)
  const clock = new ManualClock()
  const config = logConfig({ ...compact, minCompactionLagMs: 1 })
  const directories = ['/bad', '/good']
  const cleanerConfig = () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: BACKOFF_MS })
  const start = () =>
    startManager(
      managerOptions({
        disk,
        clocks: manualClocks(clock),
        directories,
        defaultConfig: config,
        cleanerConfig,
      }),
    )
  const first = await start()
  for (const topic of ['lost', 'kept']) {
    const log = logOf(first, topic, config)
    for (const value of ['1', '2']) await put(log, 'a', value)
  }
  await first.close()
  const second = await start()
  const lost = logOf(second, 'lost', config)
  const kept = logOf(second, 'kept', config)
  for (const log of [lost, kept]) log.updateHighWatermark(log.logEndOffset)
  disk.hasFailed = true
  await wait(clock)
  await clean(kept, clock)
  t.strictSame(await pairs(kept), ['a=2'])
  t.equal(lost.offline, true)
  await second.close()
})

for (const hasOlderRecord of [false, true]) {
  const where = hasOlderRecord ? 'before an older record' : 'alone in its segment'
  t.test(`retention uses the timestamp of an empty batch ${where}`, async (t) => {
    const config = { delete: true, retentionMs: -1, segmentBytes: hasOlderRecord ? 200 : 100 }
    const { log, clock, disk, manager } = await open(config)
    const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0 }
    await append(log, keyed([['a', '1']], { ...producer, timestamp: START_MS - 1000 }))
    await put(log, 'a', '2', START_MS - 2000)
    await put(log, 'b', '3')
    await clean(log, clock)
    t.equal(log.files.segments.first!.largestTimestamp, START_MS - 1000)
    await manager.close()
    const pairsAfterRetention = async (ageMs: number): Promise<string[]> => {
      const retentionMs = clock.now() - START_MS + ageMs
      const reopened = await open({ ...config, retentionMs }, {}, disk, clock)
      reopened.log.deleteOldSegments()
      return pairs(reopened.log).finally(() => reopened.manager.close())
    }
    t.strictSame(await pairsAfterRetention(1500), ['a=2', 'b=3'])
    t.strictSame(await pairsAfterRetention(500), ['b=3'])
  })
}

t.test('the maximum timestamp can be in another segment than the latest empty batch', async (t) => {
  const { log, clock, manager } = await open({ segmentBytes: 200 })
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0 }
  await put(log, 'b', '1', START_MS + 100)
  await append(log, keyed([['a', '1']], { ...producer, timestamp: START_MS + 500 }))
  await put(log, 'a', '2')
  await put(log, 'c', '1', START_MS + 100)
  await clean(log, clock)
  const found = { timestamp: START_MS + 100, offset: 0, leaderEpoch: 0 }
  t.strictSame(await log.offsetForMaxTimestamp(), found)
  await manager.close()
})

t.test('timestamp lookups skip a retained empty batch', async (t) => {
  const { log, clock, manager } = await open()
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0 }
  await append(log, keyed([['a', '1']], { ...producer, timestamp: START_MS + 500 }))
  for (const value of ['2', '3']) await put(log, 'a', value)
  await clean(log, clock)
  t.strictSame(await pairs(log), ['a=3'])
  t.strictSame(
    log.activeProducers().map(({ lastSequence }) => lastSequence),
    [0],
  )
  const found = { timestamp: START_MS, offset: 2, leaderEpoch: 0 }
  t.strictSame(await log.offsetForMaxTimestamp(), found)
  t.equal(await log.offsetForTimestamp(START_MS + 1), undefined)
  await manager.close()
})

t.test('a read continues while its segment is replaced', async (t) => {
  const { log, clock, manager } = await open({ fileDeleteDelayMs: 0 })
  for (const value of ['1', '2', '3']) await put(log, 'a', value)
  const slice = await log.read(0, MEGABYTE, log.logEndOffset, true)
  await clean(log, clock)
  clock.advance(1)
  t.ok(slice.records.length > 0)
  slice.release()
  t.strictSame(await pairs(log), ['a=3'])
  t.strictSame(await log.offsetForTimestamp(START_MS), {
    timestamp: START_MS,
    offset: 2,
    leaderEpoch: 0,
  })
  await manager.close()
})
