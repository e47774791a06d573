import t from 'tap'
import { type Executor, inlineExecutor } from '../../../../src/env/threads/executor.js'
import {
  CompressionType,
  compressionType,
  TimestampType,
} from '../../../../src/protocol/records/batch.js'
import {
  MAX_INLINE_PLAIN_BYTES,
  MAX_INLINE_PLAIN_RECORDS,
} from '../../../../src/storage/inline-limits.js'
import { prepareBatch } from '../../../../src/storage/validation/batch-preparation.js'
import { batchOf, START_MS } from '../../../support/storage/storage-fixture.js'

const CONFIG = {
  maxMessageBytes: 2 * MAX_INLINE_PLAIN_BYTES,
  compact: false,
  messageTimestampType: TimestampType.CREATE_TIME,
  messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER,
  compressionType: undefined,
}

/** Creates an executor that counts its jobs. */
function countingExecutor(): Executor & { jobs: number } {
  const executor: Executor & { jobs: number } = {
    ...inlineExecutor,
    jobs: 0,
    run: (job, input) => {
      executor.jobs++
      return inlineExecutor.run(job, input)
    },
  }
  return executor
}

t.test('a batch is recompressed in a thread unless it is small for the codec', async (t) => {
  const jobsFor = async (size: number, type: CompressionType, level?: number): Promise<number> => {
    const executor = countingExecutor()
    const config = { ...CONFIG, compressionType: type }
    const rules = { topicPartition: 'pets-0', config, nowMs: START_MS }
    const batch = batchOf(['x'.repeat(size)])
    const { records } = await prepareBatch(executor, batch, batch.length, rules, level)
    t.equal(compressionType(records, 0), type)
    return executor.jobs
  }
  t.equal(await jobsFor(2000, CompressionType.ZSTD), 0)
  t.equal(await jobsFor(2000, CompressionType.ZSTD, 19), 1)
  t.equal(await jobsFor(100_000, CompressionType.GZIP), 1)
  t.equal(await jobsFor(100_000, CompressionType.LZ4), 0)
  t.equal(await jobsFor(1_000_000, CompressionType.LZ4), 1)
})

t.test('a plain batch goes to a thread when it has many records, or very large ones', async (t) => {
  const executor = countingExecutor()
  const jobsFor = async (values: readonly string[]): Promise<number> => {
    const batch = batchOf(values)
    const before = executor.jobs
    const rules = { topicPartition: 'pets-0', config: CONFIG, nowMs: START_MS }
    const { records } = await prepareBatch(executor, batch, batch.length, rules, undefined)
    t.ok(records.equals(batch))
    return executor.jobs - before
  }
  t.equal(await jobsFor(Array<string>(10).fill('x'.repeat(MAX_INLINE_PLAIN_BYTES / 16))), 0)
  t.equal(await jobsFor(Array<string>(MAX_INLINE_PLAIN_RECORDS).fill('')), 0)
  t.equal(await jobsFor(Array<string>(MAX_INLINE_PLAIN_RECORDS + 1).fill('')), 1)
  t.equal(await jobsFor(['x'.repeat(MAX_INLINE_PLAIN_BYTES)]), 1)
})
