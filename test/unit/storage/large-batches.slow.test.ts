// Batches that decompress to more than the broker holds in memory, through every reader.
import { t } from '#tap'
import { downConvert } from '../../../src/broker/fetch/down-conversion.ts'
import { openExecutor } from '../../../src/node/open-executor.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  CompressionType,
  compressionType,
  deleteHorizonMs,
  HEADER_SIZE,
  isChecksumValid,
  maxTimestamp,
  setBaseOffset,
  setCompression,
  TimestampType,
} from '../../../src/protocol/records/batch.ts'
import { buildBatch, type RecordInput } from '../../../src/protocol/records/builder.ts'
import {
  COMPRESSION_NAMES,
  compress,
  MAX_BUFFERED_BYTES,
} from '../../../src/protocol/records/compression.ts'
import { convertDown } from '../../../src/protocol/records/legacy/conversion.ts'
import { messagesOf, unwrapMessages } from '../../../src/protocol/records/legacy/message-set.ts'
import { recordsOf } from '../../../src/protocol/records/record.ts'
import { scanRecords } from '../../../src/protocol/records/record-scan.ts'
import { writeVarint } from '../../../src/protocol/records/varint.ts'
import { cleanBatches } from '../../../src/storage/cleaner/batch-cleaner.ts'
import { noteKeys } from '../../../src/storage/cleaner/key-notes.ts'
import { offsetTable } from '../../../src/storage/cleaner/offset-map.ts'
import { searchBatch } from '../../../src/storage/segment/record-search.ts'
import { prepareBatch } from '../../../src/storage/validation/batch-preparation.ts'
import type { ValidationConfig } from '../../../src/storage/validation/record-check.ts'
import type { RecordValidationError } from '../../../src/storage/validation/record-validation-error.ts'

const MIB = 1024 * 1024
const NOW_MS = 1_700_000_000_000
const { NONE, GZIP, SNAPPY, LZ4, ZSTD } = CompressionType

const executor = openExecutor()
t.teardown(() => executor.close())

async function produce(batch: Buffer, overrides: Partial<ValidationConfig> = {}): Promise<Buffer> {
  const config: ValidationConfig = {
    maxMessageBytes: 4 * MIB,
    compact: false,
    messageTimestampType: TimestampType.CREATE_TIME,
    messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
    messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER,
    compressionType: undefined,
    ...overrides,
  }
  const rules = { topicPartition: 'pets-0', config, nowMs: NOW_MS }
  return (await prepareBatch(executor, batch, batch.length, rules, undefined)).records
}

/** Compacts the batch at offset 0, followed by a small batch that supersedes `key`. */
async function clean(batch: Buffer, key: Buffer): Promise<Buffer> {
  const later = buildBatch({ records: [{ key, value: Buffer.from('new') }] })
  setBaseOffset(later, 0, 5000)
  const table = offsetTable(1000)
  const { latestOffset } = await executor.run(noteKeys, {
    batches: Buffer.concat([batch, later]),
    counts: Uint8Array.of(1, 1),
    table,
    size: 0,
    maxSize: 900,
    firstOffset: 0,
  })
  const rules = { table, firstOffset: 0, latestOffset, nowMs: NOW_MS, deleteRetentionMs: 1000 }
  const input = { batches: batch, flags: Uint8Array.of(0), ...rules }
  return (await executor.run(cleanBatches, input)).batches
}

/** Builds a batch whose header counts `count` records, around the given compressed bytes. */
function batchAround(type: CompressionType, count: number, ...parts: Buffer[]): Buffer {
  const header = buildBatch({ timestamp: NOW_MS, records: Array<RecordInput>(count).fill({}) })
  const batch = Buffer.concat([header.subarray(0, HEADER_SIZE), ...parts])
  setCompression(batch, 0, type)
  return batch
}

const encode = (records: readonly RecordInput[]): Buffer =>
  buildBatch({ timestamp: NOW_MS, records }).subarray(HEADER_SIZE)

/** Whether two batches hold the same records. The values are too large for a diff. */
function sameRecords(actual: Buffer, expected: Buffer): boolean {
  const plain = (batch: Buffer) =>
    encode([...recordsOf(batch, 0)].map((record) => ({ ...record, offsetDelta: record.offset })))
  return isChecksumValid(actual, 0) && plain(actual).equals(plain(expected))
}

const longKey = Buffer.alloc(300_000, 'long key')
const RECORDS: readonly RecordInput[] = [
  { key: Buffer.from('a'), value: Buffer.from('superseded within the batch') },
  { key: longKey, value: Buffer.from('superseded by a small batch') },
  { key: Buffer.from('b'), value: Buffer.alloc(MAX_BUFFERED_BYTES, 'large value') },
  { key: Buffer.from('c'), value: null, headers: [{ key: 'h', value: longKey }] },
  { key: Buffer.from('a'), value: Buffer.alloc(0), headers: [{ key: '', value: null }] },
].map((record, index) => ({ ...record, offsetDelta: index, timestamp: NOW_MS + index }))

for (const compression of [GZIP, SNAPPY, LZ4, ZSTD]) {
  t.test(`every reader streams a large ${COMPRESSION_NAMES[compression]} batch`, async (t) => {
    const batch = buildBatch({ records: RECORDS, compression })
    t.ok((await produce(Buffer.from(batch))).equals(batch), 'Produce')

    const other = (1 + (compression % 4)) as CompressionType
    const recompressed = await produce(Buffer.from(batch), { compressionType: other })
    t.equal(compressionType(recompressed, 0), other)
    t.ok(sameRecords(recompressed, batch), 'recompression')
    await t.rejects(produce(Buffer.from(batch), { compressionType: NONE }), {
      code: ErrorCode.MESSAGE_TOO_LARGE,
    })

    const found = await searchBatch(executor, { batch, timestamp: NOW_MS + 3, fromOffset: 0 })
    t.strictSame(found, { offset: 3, timestamp: NOW_MS + 3 }, 'timestamp lookup')

    const cleaned = await clean(batch, longKey)
    t.ok(sameRecords(cleaned, buildBatch({ records: RECORDS.slice(2) })), 'compaction')
    t.equal(compressionType(cleaned, 0), compression)
    t.equal(deleteHorizonMs(cleaned, 0), NOW_MS + 1000)
    t.equal(maxTimestamp(cleaned, 0), NOW_MS + 4)

    for (const magic of [0, 1] as const) {
      const converting = downConvert(executor, { batches: cleaned, magic, fetchOffset: 0 })
      if (compression === ZSTD) {
        await t.rejects(converting, { code: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE })
        continue
      }
      const unwrap = (set: Buffer) =>
        unwrapMessages([...messagesOf(set)][0]!, 32 * MIB).map(({ value, ...message }) => ({
          ...message,
          valueSize: value?.length,
        }))
      const expected = unwrap(convertDown(cleaned, magic, 0, 32 * MIB))
      t.strictSame(unwrap(await converting), expected, `down-conversion to format ${magic}`)
    }
  })
}

t.test('recompressing a large batch renumbers offsets that have gaps', async (t) => {
  const gaps = encode(RECORDS.map((record, index) => ({ ...record, offsetDelta: 2 * index })))
  const batch = batchAround(LZ4, RECORDS.length, compress(LZ4, gaps))
  const rebuilt = await produce(batch, { compressionType: ZSTD })
  t.ok(sameRecords(rebuilt, buildBatch({ records: RECORDS })))
})

t.test('all frames of a large zstd batch are validated', async (t) => {
  const frames = [RECORDS.slice(0, 3), RECORDS.slice(3)].map((part) => compress(ZSTD, encode(part)))
  await t.resolves(produce(batchAround(ZSTD, 5, ...frames)))
  await t.rejects(produce(batchAround(ZSTD, 3, ...frames)), { code: ErrorCode.INVALID_RECORD })
  await t.rejects(produce(batchAround(ZSTD, 6, ...frames)), { code: ErrorCode.INVALID_RECORD })
})

t.test('wrong record lengths, which Produce accepts, stop no reader', async (t) => {
  const records = ['a', 'b'].map((key) => ({ key: Buffer.from(key), value: Buffer.from('old') }))
  const content = encode(records)
  content[0]! += 2
  const batch = await produce(batchAround(GZIP, 2, compress(GZIP, content)))
  t.match(await searchBatch(executor, { batch, timestamp: 0, fromOffset: 1 }), { offset: 1 })
  const cleaned = await clean(batch, Buffer.from('b'))
  t.ok(sameRecords(cleaned, buildBatch({ timestamp: NOW_MS, records: records.slice(0, 1) })))
  const set = await downConvert(executor, { batches: batch, magic: 1, fetchOffset: 0 })
  t.equal(unwrapMessages([...messagesOf(set)][0]!, MIB).length, 2)
})

t.test('the number of reported record errors is bounded', async (t) => {
  const records = Array<RecordInput>(160_000).fill({})
  const batch = buildBatch({ records, compression: LZ4 })
  const error = await produce(batch, { compact: true }).catch((error: unknown) => error)
  t.equal((error as RecordValidationError).code, ErrorCode.INVALID_RECORD)
  t.equal((error as RecordValidationError).recordErrors.length, 150_000)
})

t.test('memory stays bounded for one zstd frame that holds a value of 1 GiB', async (t) => {
  const valueBytes = 1024 * MIB
  const varint = (value: number) => {
    const bytes = Buffer.alloc(5)
    return bytes.subarray(0, writeVarint(bytes, 0, value))
  }
  const fields = Buffer.concat([Buffer.from([0, 0, 0, 2, 0x61]), varint(valueBytes)])
  const rawBlock = (bytes: Buffer, isLast: boolean) => {
    const header = Buffer.alloc(3)
    header.writeUIntLE((bytes.length << 3) | Number(isLast), 0, 3)
    return Buffer.concat([header, bytes])
  }
  const second = encode([{ key: Buffer.from('b'), value: Buffer.from('old'), offsetDelta: 1 }])
  const batch = batchAround(
    ZSTD,
    2,
    Buffer.from('28b52ffd0058', 'hex'),
    rawBlock(Buffer.concat([varint(fields.length + valueBytes + 1), fields]), false),
    // Run-length blocks of 128 KiB.
    Buffer.alloc((4 * valueBytes) / (128 * 1024), '02001000', 'hex'),
    rawBlock(Buffer.concat([Buffer.from([0]), second]), true),
  )
  const before = process.memoryUsage.rss()
  let peak = before
  const sampler = setInterval(() => {
    peak = Math.max(peak, process.memoryUsage.rss())
  }, 5)
  t.teardown(() => clearInterval(sampler))
  await produce(batch)
  const cleaned = await clean(batch, Buffer.from('a'))
  t.ok(peak - before < 400 * MIB, `resident memory grew by ${(peak - before) / MIB} MiB`)
  const offsets = []
  for await (const page of scanRecords(cleaned)) offsets.push(...page.map((r) => r.offsetDelta))
  t.strictSame(offsets, [1])
})
