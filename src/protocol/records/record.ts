import {
  baseOffset,
  baseSequence,
  baseTimestamp,
  batchSize,
  CompressionType,
  compressionType,
  HEADER_SIZE,
  incrementSequence,
  maxTimestamp,
  NO_SEQUENCE,
  recordsCount,
  TimestampType,
  timestampType,
} from './batch.ts'
import { DEFAULT_MAX_DECOMPRESSED_BYTES, decompress } from './compression.ts'
import { invalid } from './record-error.ts'
import { VarintReader } from './varint.ts'

export interface RecordHeader {
  readonly key: string
  readonly value: Buffer | null
}

/** A decoded record. Its buffers are views of the batch or of the decompressed records. */
export interface LogRecord {
  readonly offset: number
  /** Milliseconds since the Unix epoch, -1 if none. */
  readonly timestamp: number
  /** -1 if the batch has no producer. */
  readonly sequence: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

/** The place of a record that has not been decoded. It is valid only during the call that receives it. */
export interface RecordSpan {
  /** The uncompressed records of the batch, to which the positions refer. */
  readonly bytes: Buffer
  /** A buffer, and the position of the record's batch in it. */
  readonly batch: Buffer
  readonly at: number
  /** The range of the key, the value and the headers. */
  start: number
  end: number
  offset: number
  timestamp: number
  /** -1 if the key has no bytes. */
  keyStart: number
  valueStart: number
  /** -1 if the key is null. */
  keyLength: number
  valueLength: number
  hasHeaders: boolean
  /** The position of the number of headers. */
  headersStart: number
  /** The total size of the key, the value and the headers. */
  contentBytes: number
}

/** Returns true to omit a record, which saves the cost of decoding it. */
export type SkipRecord = (span: RecordSpan) => boolean

/** Returns the total size of a record's key, value and headers. */
export function contentBytes({
  key,
  value,
  headers,
}: Pick<LogRecord, 'key' | 'value' | 'headers'>): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}

const NO_HEADERS: readonly RecordHeader[] = []

/**
 * Returns the uncompressed bytes of a batch's records; a view if the batch is not compressed.
 *
 * @throws KafkaError as {@link decompress}
 */
export function recordBytes(
  buffer: Buffer,
  at: number,
  maxBytes = DEFAULT_MAX_DECOMPRESSED_BYTES,
): Buffer {
  const bytes = buffer.subarray(at + HEADER_SIZE, at + batchSize(buffer, at))
  const type = compressionType(buffer, at)
  return type === CompressionType.NONE ? bytes : decompress(type, bytes, maxBytes)
}

/**
 * Calls `visit` for each record of the batch at `at`. The batch must be complete (see
 * `nextBatch`). Its checksum is not verified.
 *
 * @param maxBytes limit for the decompressed size
 * @throws KafkaError CORRUPT_MESSAGE, or INVALID_RECORD if the records do not match the header. The
 *   records before the invalid one have been visited by then.
 */
export function forEachRecord(
  buffer: Buffer,
  at: number,
  visit: (record: LogRecord) => void,
  maxBytes?: number,
): void {
  for (const record of recordsOf(buffer, at, maxBytes)) visit(record)
}

/**
 * Yields the records of the batch at `at`; see {@link forEachRecord}.
 *
 * @param isLenient whether to read a negative header count as zero
 * @param skips a skipped record is still validated
 */
export function* recordsOf(
  buffer: Buffer,
  at: number,
  maxBytes?: number,
  isLenient = false,
  skips?: SkipRecord,
): Generator<LogRecord, void, undefined> {
  const count = recordsCount(buffer, at)
  if (count < 0) throw invalid(`Found invalid record count ${count}`)
  const bytes = recordBytes(buffer, at, maxBytes)
  const reader = new VarintReader(bytes)
  reader.reset(bytes, 0, bytes.length)
  const firstOffset = baseOffset(buffer, at)
  const firstSequence = baseSequence(buffer, at)
  const firstTimestamp = baseTimestamp(buffer, at)
  const appendTime =
    timestampType(buffer, at) === TimestampType.LOG_APPEND_TIME
      ? maxTimestamp(buffer, at)
      : undefined
  const span = skips && emptySpan(bytes, buffer, at)
  for (let index = 0; index < count; index++) {
    const end = enterRecord(reader)
    const timestampDelta = reader.varlong()
    const offsetDelta = reader.varint()
    const offset = firstOffset + offsetDelta
    const timestamp = appendTime ?? firstTimestamp + timestampDelta
    if (span !== undefined) {
      span.offset = offset
      span.timestamp = timestamp
      if (measureContent(reader, span) && skips!(span)) {
        leaveRecord(reader, end, bytes.length)
        continue
      }
      reader.position = span.start
    }
    const { key, value, headers } = readContent(reader, isLenient)
    leaveRecord(reader, end, bytes.length)
    yield {
      offset,
      timestamp,
      sequence:
        firstSequence === NO_SEQUENCE ? NO_SEQUENCE : incrementSequence(firstSequence, offsetDelta),
      key,
      value,
      headers,
    }
  }
  if (reader.position !== bytes.length) {
    throw invalid(`${bytes.length - reader.position} bytes follow the last record of a batch`)
  }
}

/**
 * Like {@link recordsOf}, but reads a negative header count as zero, as librdkafka does. Brokers
 * and Java clients reject such a record, but a log that other software wrote may contain one.
 */
export const shownRecords = (
  buffer: Buffer,
  at: number,
  skips?: SkipRecord,
): Generator<LogRecord, void, undefined> => recordsOf(buffer, at, undefined, true, skips)

const emptySpan = (bytes: Buffer, batch: Buffer, at: number): RecordSpan => ({
  bytes,
  batch,
  at,
  start: 0,
  end: 0,
  offset: 0,
  timestamp: 0,
  keyStart: -1,
  valueStart: -1,
  keyLength: -1,
  valueLength: -1,
  hasHeaders: false,
  headersStart: 0,
  contentBytes: 0,
})

/** Moves past a record's key, value and headers. @returns false if decoding must judge its headers */
function measureContent(reader: VarintReader, span: RecordSpan): boolean {
  span.start = reader.position
  span.end = reader.end
  span.keyLength = skipNullable(reader)
  const keyBytes = Math.max(0, span.keyLength)
  span.keyStart = keyBytes > 0 ? reader.position - keyBytes : -1
  span.valueLength = skipNullable(reader)
  const valueBytes = Math.max(0, span.valueLength)
  span.valueStart = valueBytes > 0 ? reader.position - valueBytes : -1
  span.contentBytes = keyBytes + valueBytes
  span.headersStart = reader.position
  const count = reader.varint()
  span.hasHeaders = count > 0
  if (count < 0 || count > (reader.end - reader.position) / 2) return false
  for (let index = 0; index < count; index++) {
    const nameBytes = reader.varint()
    if (nameBytes < 0) return false
    reader.skip(nameBytes)
    span.contentBytes += nameBytes + Math.max(0, skipNullable(reader))
  }
  return true
}

/** @returns the number of bytes of the content, or -1 for null */
function skipNullable(reader: VarintReader): number {
  const length = reader.varint()
  if (length < 0) return -1
  reader.skip(length)
  return length
}

/** Decodes the record of a span. */
export function spanRecord({
  bytes,
  start,
  end,
  offset,
  timestamp,
}: RecordSpan): Omit<LogRecord, 'sequence'> {
  const reader = new VarintReader(bytes)
  reader.reset(bytes, start, end)
  const { key, value, headers } = readContent(reader, true)
  return { offset, timestamp, key, value, headers }
}

/** Reads a record's length and attributes, limits the reader to the record, and returns its end. */
export function enterRecord(reader: VarintReader): number {
  const size = reader.varint()
  if (size < 0 || size > reader.end - reader.position) {
    throw invalid(`Record declares ${size} bytes, but only ${reader.end - reader.position} remain`)
  }
  const end = reader.position + size
  reader.end = end
  reader.int8()
  return end
}

/** Verifies that a record was read to its end, and restores the reader's limit. */
export function leaveRecord(reader: VarintReader, end: number, bound: number): void {
  if (reader.position !== end) {
    throw invalid(`Record has ${end - reader.position} bytes after its last field`)
  }
  reader.end = bound
}

/** Reads a record's key, value and headers. */
export function readContent(
  reader: VarintReader,
  isLenient: boolean,
): Pick<LogRecord, 'key' | 'value' | 'headers'> {
  const key = nullableBytes(reader)
  const value = nullableBytes(reader)
  return { key, value, headers: readHeaders(reader, isLenient) }
}

function nullableBytes(reader: VarintReader): Buffer | null {
  const length = reader.varint()
  return length < 0 ? null : reader.bytes(length)
}

/** Reads the headers that follow a record's value. */
export function readHeaders(reader: VarintReader, isLenient: boolean): readonly RecordHeader[] {
  const count = reader.varint()
  if (count === 0 || (isLenient && count < 0)) return NO_HEADERS
  // A header takes at least two bytes, which bounds the allocation.
  if (count < 0 || count > (reader.end - reader.position) / 2) {
    throw invalid(`Found invalid number of record headers ${count}`)
  }
  const headers: RecordHeader[] = []
  for (let index = 0; index < count; index++) {
    const keyLength = reader.varint()
    if (keyLength < 0) throw invalid(`Invalid negative header key size ${keyLength}`)
    headers.push({ key: reader.bytes(keyLength).toString('utf8'), value: nullableBytes(reader) })
  }
  return headers
}
