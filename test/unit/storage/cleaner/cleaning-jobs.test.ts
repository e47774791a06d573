import { createHash } from 'node:crypto'
import { t } from '#tap'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import {
  type Executor,
  ExecutorFullError,
  inlineExecutor,
} from '../../../../src/env/threads/executor.ts'
import { openExecutor } from '../../../../src/node/open-executor.ts'
import {
  batchesOf,
  batchSize,
  CompressionType,
  compressionType,
  deleteHorizonMs,
  isChecksumValid,
  setBaseOffset,
} from '../../../../src/protocol/records/batch.ts'
import { cleanBatches } from '../../../../src/storage/cleaner/batch-cleaner.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../../src/storage/cleaner/cleaner-config.ts'
import { KeyHash } from '../../../../src/storage/cleaner/key-hash.ts'
import { noteKeys } from '../../../../src/storage/cleaner/key-notes.ts'
import { offsetTable } from '../../../../src/storage/cleaner/offset-map.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  BACKOFF_MS,
  copiedRecords,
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
  START_MS,
  startManager,
  TOPIC_ID,
} from '../../../support/storage/storage-fixture.ts'

const random = seededRandom(3)
/** Random text that stays large when compressed. */
const noise = Array.from({ length: 20_000 }, () => String.fromCharCode(random.int(128))).join('')

t.test('keys are hashed with MD5', async (t) => {
  const hash = new KeyHash()
  const bytes = Buffer.from(Array.from({ length: 300 }, () => random.int(256)))
  for (let length = 0; length < 200; length++) {
    hash.take(bytes, 7, 7 + length)
    const expected = createHash('md5').update(bytes.subarray(7, 7 + length))
    t.equal(Buffer.from(hash.words.buffer).toString('hex'), expected.digest('hex'), `${length}`)
  }
})

t.test(
  'worker threads and the main thread clean batches identically for every codec',
  async (t) => {
    const threads = openExecutor()
    t.teardown(() => threads.close())
    for (const compression of Object.values(CompressionType)) {
      const batches = Buffer.concat([
        keyed(
          [
            ['a', noise],
            ['b', '1'],
            ['c', null],
          ],
          { compression },
        ),
        keyed(
          [
            ['a', '2'],
            ['b', noise],
          ],
          { compression },
        ),
      ])
      // The second batch follows the first.
      setBaseOffset(batches, batchSize(batches, 0), 3)
      const clean = async (executor: Executor): Promise<Buffer> => {
        const table = offsetTable(10)
        const keys = { table, size: 0, maxSize: 9, firstOffset: 0 }
        const counts = new Uint8Array([1, 1])
        const mapped = await executor.run(noteKeys, { batches, counts, ...keys })
        t.strictSame(mapped, { size: 3, isFull: false, latestOffset: 4 })
        const times = { nowMs: START_MS, deleteRetentionMs: 1000 }
        const rules = { table, firstOffset: 0, latestOffset: mapped.latestOffset, ...times }
        const flags = new Uint8Array(2)
        return (await executor.run(cleanBatches, { batches, flags, ...rules })).batches
      }
      const cleaned = await clean(inlineExecutor)
      const remaining = [...batchesOf(cleaned)].flatMap((at) => copiedRecords(cleaned, at))
      assertMatch(t, remaining, [
        { offset: 2, key: Buffer.from('c'), value: null, timestamp: START_MS },
        { offset: 3, key: Buffer.from('a'), value: Buffer.from('2'), timestamp: START_MS },
        { offset: 4, key: Buffer.from('b'), value: Buffer.from(noise), timestamp: START_MS },
      ])
      t.equal(deleteHorizonMs(cleaned, 0), START_MS + 1000)
      t.ok([...batchesOf(cleaned)].every((at) => compressionType(cleaned, at) === compression))
      t.ok([...batchesOf(cleaned)].every((at) => isChecksumValid(cleaned, at)))
      t.ok(cleaned.equals(await clean(threads)))
    }
  },
)

t.test('cleaning is postponed while no thread is available', async (t) => {
  const clock = new ManualClock()
  let jobs = 0
  const manager = await startManager(
    managerOptions({
      disk: new MemoryDisk(64 * MEGABYTE),
      clocks: manualClocks(clock),
      cleanerConfig: () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: BACKOFF_MS }),
      executor: {
        ...inlineExecutor,
        run: (job, input) =>
          jobs++ === 0 ? Promise.reject(new ExecutorFullError(1)) : inlineExecutor.run(job, input),
      },
    }),
  )
  const log = manager.getOrCreateLog(
    { topic: 'pets', partition: 0 },
    {
      topicId: TOPIC_ID,
      config: logConfig({ compact: true, delete: false, minCleanableDirtyRatio: 0 }),
    },
  ) as PartitionLog
  for (const value of [noise, 'last']) {
    await append(log, keyed([['a', value]], { compression: CompressionType.GZIP }))
    log.roll()
    log.updateHighWatermark(log.logEndOffset)
  }
  const round = async () => {
    clock.advance(BACKOFF_MS)
    for (let i = 0; i < 30; i++) await nextTurn()
  }
  await round()
  t.equal(jobs, 1)
  t.equal(log.cleanedTo, undefined)
  await round()
  assertMatch(t, await readCommitted(log, MEGABYTE), [{ key: 'a', value: 'last' }])
  await manager.close()
})
