import { t } from '#tap'
import type { DiskCallback, DiskFile } from '../../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import type { LogConfig } from '../../../../src/storage/log/log-config.ts'
import {
  append,
  batchOf,
  logConfig,
  ManualClock,
  MEGABYTE,
  managerOptions,
  manualClocks,
  namesIn,
  openMemoryLog,
  START_MS,
  startManager,
  TOPIC_ID,
  valuesOf,
} from '../../../support/storage/storage-fixture.ts'
import { until } from '../../../support/until.ts'

/** Appends a batch as a follower, at the offset that the leader assigned. */
function replicate(log: Log, baseOffset: number): Promise<unknown> {
  const records = [{ key: null, value: Buffer.from(`${baseOffset}`), timestamp: START_MS }]
  return new Promise((resolve, reject) => {
    log.appendAsFollower(buildBatch({ records, baseOffset }), (error, info) => {
      if (error === null) resolve(info)
      else reject(error)
    })
  })
}

t.test('a segment rolls when a relative offset would overflow the index', async (t) => {
  const { log, disk } = await openMemoryLog()
  const furthest = 2 ** 31 - 1
  await replicate(log, 0)
  await replicate(log, furthest)
  t.equal(log.segmentCount, 1)
  await replicate(log, furthest + 1)
  t.equal(log.segmentCount, 2)
  t.ok(namesIn(disk, '/data/pets-0').includes('00000000002147483648.log'))
  t.strictSame(await valuesOf(log), ['0', String(furthest), String(furthest + 1)])
})

t.test('segment.jitter.ms rolls each segment earlier by a random amount', async (t) => {
  const ages = new Set<number>()
  const { log } = await openMemoryLog({ segmentMs: 1000, segmentJitterMs: 900 })
  for (let n = 0; n < 4; n++) {
    const initialCount = log.segmentCount
    const first = START_MS + n * 10_000
    if (n > 0) log.roll()
    await append(log, batchOf(['first'], { timestamp: first }))
    let age = 0
    for (const before = log.segmentCount; log.segmentCount === before;) {
      age += 10
      await append(log, batchOf(['next'], { timestamp: first + age }))
    }
    t.ok(log.segmentCount > initialCount)
    t.ok(age > 100 && age <= 1010, `after ${age} ms`)
    ages.add(age)
  }
  t.ok(ages.size > 1, [...ages].join(' '))
})

t.test("a segment without timestamps rolls by the broker's clock", async (t) => {
  const { log, clock } = await openMemoryLog({ segmentMs: 1000 })
  await append(log, batchOf(['a'], { timestamp: -1 }))
  clock.advance(1000)
  await append(log, batchOf(['b'], { timestamp: -1 }))
  t.equal(log.segmentCount, 1)
  clock.advance(1)
  await append(log, batchOf(['c'], { timestamp: -1 }))
  t.equal(log.segmentCount, 2)
})

t.test('a log config change applies from the next append', async (t) => {
  const { log } = await openMemoryLog()
  const change = (changes: Partial<LogConfig>) => {
    log.config = logConfig(changes)
  }
  await append(log, batchOf(['a']))
  change({ segmentBytes: 100 })
  await append(log, batchOf(['b']))
  t.equal(log.segmentCount, 2)
  change({ segmentMs: 10 })
  await append(log, batchOf(['c'], { timestamp: START_MS + 11 }))
  t.equal(log.segmentCount, 3)
  change({ flushMessages: 1 })
  await append(log, batchOf(['d']))
  t.equal(log.recoveryPoint, 4)
})

/** A disk that suspends each sync of a segment until the test releases it. */
class SyncingDisk extends MemoryDisk {
  readonly held: (() => void)[] = []

  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    return new Proxy(super.open(path, options), {
      get: (file, name) => {
        if (name === 'sync' && path.endsWith('.log')) {
          return (done: DiskCallback) => this.held.push(() => file.sync(done))
        }
        const value: unknown = Reflect.get(file, name)
        return typeof value === 'function' ? value.bind(file) : value
      },
    })
  }
}

t.test('data is durable only after flush.messages or flush.ms syncs the file', async (t) => {
  const disk = new SyncingDisk(64 * MEGABYTE)
  const clock = new ManualClock()
  const manager = await startManager(managerOptions({ disk, clocks: manualClocks(clock) }))
  const logWith = (topic: string, changes: Partial<LogConfig>) =>
    manager.getOrCreateLog(
      { topic, partition: 0 },
      { topicId: TOPIC_ID, config: logConfig(changes) },
    )
  const plain = logWith('plain', {})
  await append(plain, batchOf(['a']))
  t.equal(disk.held.length, 0, 'there is no sync by default')

  const counted = logWith('counted', { flushMessages: 2 })
  await append(counted, batchOf(['a']))
  t.equal(disk.held.length, 0)
  const second = append(counted, batchOf(['b']))
  await until(() => disk.held.length === 1, 'the sync')
  t.equal(counted.logEndOffset, 1, 'the record is invisible until it is synced')
  disk.held.shift()!()
  await second
  t.equal(counted.recoveryPoint, 2)

  const timed = logWith('timed', { flushMs: 500 })
  await append(timed, batchOf(['a']))
  clock.advance(500)
  t.equal(disk.held.length, 1)
  t.equal(timed.recoveryPoint, 0)
  disk.held.shift()!()
  t.equal(timed.recoveryPoint, 1)
})

/** A disk that defers file replacements until `replaceAll` is called. */
class SlowDisk extends MemoryDisk {
  readonly #held: (() => void)[] = []

  override replaceFile(path: string, content: Buffer, done: DiskCallback): void {
    this.#held.push(() => super.replaceFile(path, content, done))
  }

  replaceAll(): void {
    while (this.#held.length > 0) this.#held.shift()!()
  }
}

t.test('segments that roll only to be deleted leave no files', async (t) => {
  const clock = new ManualClock()
  const disk = new SlowDisk(64 * MEGABYTE)
  const manager = await startManager(managerOptions({ disk, clocks: manualClocks(clock) }))
  const config = logConfig({ retentionMs: 1000, fileDeleteDelayMs: 60_000 })
  const log = manager.getOrCreateLog({ topic: 'pets', partition: 0 }, { topicId: TOPIC_ID, config })
  clock.advance(2000)
  for (const end of [1, 2]) {
    const appended = append(log, batchOf(['old'], { timestamp: START_MS }))
    // The first append waits for partition.metadata.
    if (end === 1) disk.replaceAll()
    await appended
    log.updateHighWatermark(end)
    t.equal(log.deleteOldSegments(), 1)
  }
  disk.replaceAll()
  const segmentFiles = () => namesIn(disk, '/data/pets-0').filter((name) => /^0+[01]\./.test(name))
  t.strictSame(segmentFiles(), [
    '00000000000000000000.log.deleted',
    '00000000000000000001.log.deleted',
  ])
  clock.advance(60_000)
  t.strictSame(segmentFiles(), [])
})
