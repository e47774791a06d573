import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { type Executor, inlineExecutor } from '../../../../src/env/threads/executor.ts'
import {
  CompressionType,
  compressionType,
  HEADER_SIZE,
  TimestampType,
} from '../../../../src/protocol/records/batch.ts'
import { buildBatch, updateChecksum } from '../../../../src/protocol/records/index.ts'
import { recordBytes } from '../../../../src/protocol/records/record.ts'
import {
  MAX_INLINE_DECOMPRESSED_BYTES,
  MAX_INLINE_PLAIN_BYTES,
  MAX_INLINE_PLAIN_RECORDS,
} from '../../../../src/storage/inline-limits.ts'
import {
  prepareBatch,
  prepareRecords,
} from '../../../../src/storage/validation/batch-preparation.ts'
import { batchOf, START_MS } from '../../../support/storage/storage-fixture.ts'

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

const RULES = { topicPartition: 'pets-0', config: CONFIG, nowMs: START_MS }

const compressedBatch = (compression: CompressionType, values: readonly Buffer[]): Buffer =>
  buildBatch({ compression, records: values.map((value) => ({ value, timestamp: START_MS })) })

for (const codec of ['GZIP', 'ZSTD'] as const) {
  t.test(`${codec}: damaged and oversized batches have the outcome of a new context`, async (t) => {
    const random = seededRandom(1)
    const outcomeOf = (prepare: () => unknown): Promise<string> =>
      Promise.resolve()
        .then(prepare)
        .then(
          () => 'accepted',
          (error) => `${error.code} ${error.message}`,
        )
    const outcomes: string[] = []
    const expected: string[] = []
    for (let index = 0; index < 200; index++) {
      const size = index % 50 === 0 ? MAX_INLINE_DECOMPRESSED_BYTES : random.int(3000)
      const values = [Buffer.alloc(size, random.bytes(50)), random.bytes(random.int(50))]
      const batch = compressedBatch(CompressionType[codec], values)
      if (random.int(2) === 0) {
        batch[HEADER_SIZE + random.int(batch.length - HEADER_SIZE)] = random.int(256)
        updateChecksum(batch, 0)
      }
      const job = { batch: Buffer.from(batch), rules: RULES, compressionLevel: undefined }
      expected.push(await outcomeOf(() => prepareRecords.run(job)))
      outcomes.push(
        await outcomeOf(() => prepareBatch(inlineExecutor, batch, batch.length, RULES, undefined)),
      )
    }
    t.strictSame(outcomes, expected)
    t.ok(new Set(outcomes).size > 3, 'there are several kinds of errors')
  })

  t.test(`${codec}: the content for schema validation outlives the next batch`, async (t) => {
    const batches = ['cat', 'dog'].map((pet) =>
      compressedBatch(CompressionType[codec], [Buffer.from(pet)]),
    )
    const prepared = await Promise.all(
      batches.map((batch) =>
        prepareBatch(inlineExecutor, batch, batch.length, RULES, undefined, true),
      ),
    )
    t.strictSame(
      prepared.map(({ content }) => content),
      batches.map((batch) => recordBytes(batch, 0)),
    )
  })
}
