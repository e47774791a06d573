import { readInt8, readInt16, readInt32, readInt64, writeInt32, writeInt64 } from '../big-endian.ts'
import { crc32c } from './crc32c.ts'

/**
 * Accessors for a v2 record batch (KIP-98). Each takes a buffer and the position of the batch's
 * first byte, and allocates nothing. Only {@link nextBatch} checks bounds; the others assume that
 * {@link HEADER_SIZE} bytes are present.
 */

/** Size of the baseOffset and batchLength fields, which batchLength does not count. */
export const LOG_OVERHEAD = 12
/** Bytes before the first record. */
export const HEADER_SIZE = 61
export const MAGIC_V2 = 2

export const NO_PRODUCER_ID = -1
export const NO_PRODUCER_EPOCH = -1
export const NO_SEQUENCE = -1
export const NO_TIMESTAMP = -1
export const NO_PARTITION_LEADER_EPOCH = -1

/** The codec id in a batch's attributes. */
export const CompressionType = { NONE: 0, GZIP: 1, SNAPPY: 2, LZ4: 3, ZSTD: 4 } as const
export type CompressionType = (typeof CompressionType)[keyof typeof CompressionType]

export const TimestampType = { CREATE_TIME: 0, LOG_APPEND_TIME: 1 } as const
export type TimestampType = (typeof TimestampType)[keyof typeof TimestampType]

const BATCH_LENGTH = 8
const PARTITION_LEADER_EPOCH = 12
const MAGIC = 16
const CRC = 17
const ATTRIBUTES = 21
const LAST_OFFSET_DELTA = 23
const BASE_TIMESTAMP = 27
const MAX_TIMESTAMP = 35
const PRODUCER_ID = 43
const PRODUCER_EPOCH = 51
const BASE_SEQUENCE = 53
const RECORDS_COUNT = 57

/** Bits of the attributes. */
export const COMPRESSION_MASK = 0x07
export const TIMESTAMP_TYPE_MASK = 0x08
export const TRANSACTIONAL_MASK = 0x10
export const CONTROL_MASK = 0x20
export const DELETE_HORIZON_MASK = 0x40

/** Offset of the batch's first record. */
export function baseOffset(buffer: Buffer, at: number): number {
  return readInt64(buffer, at)
}

/** Offset of the batch's last record. */
export function lastOffset(buffer: Buffer, at: number): number {
  return readInt64(buffer, at) + readInt32(buffer, at + LAST_OFFSET_DELTA)
}

/** Offset that follows the batch. */
export function nextOffset(buffer: Buffer, at: number): number {
  return lastOffset(buffer, at) + 1
}

/** Returns the declared size of the batch in bytes, including the header. */
export function batchSize(buffer: Buffer, at: number): number {
  return LOG_OVERHEAD + readInt32(buffer, at + BATCH_LENGTH)
}

/** Returns a view of exactly the batch at `at`. */
export function batchAt(buffer: Buffer, at: number): Buffer {
  return buffer.subarray(at, at + batchSize(buffer, at))
}

export function partitionLeaderEpoch(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + PARTITION_LEADER_EPOCH)
}

/** Returns the format version, which has the same position in formats 0, 1 and 2. */
export function magic(buffer: Buffer, at: number): number {
  return readInt8(buffer, at + MAGIC)
}

/** Returns the stored checksum, unsigned. */
export function checksum(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + CRC) >>> 0
}

/** Computes the checksum, which covers everything from the attributes on. */
export function computeChecksum(buffer: Buffer, at: number): number {
  return crc32c(buffer, at + ATTRIBUTES, at + batchSize(buffer, at))
}

export function isChecksumValid(buffer: Buffer, at: number): boolean {
  return checksum(buffer, at) === computeChecksum(buffer, at)
}

export function attributes(buffer: Buffer, at: number): number {
  return readInt16(buffer, at + ATTRIBUTES)
}

/** Returns the id of a {@link CompressionType}. Ids 5 to 7 are unassigned. */
export function compressionType(buffer: Buffer, at: number): number {
  return attributes(buffer, at) & COMPRESSION_MASK
}

export function timestampType(buffer: Buffer, at: number): TimestampType {
  return (attributes(buffer, at) & TIMESTAMP_TYPE_MASK) === 0
    ? TimestampType.CREATE_TIME
    : TimestampType.LOG_APPEND_TIME
}

export function isTransactional(buffer: Buffer, at: number): boolean {
  return (attributes(buffer, at) & TRANSACTIONAL_MASK) !== 0
}

export function isControl(buffer: Buffer, at: number): boolean {
  return (attributes(buffer, at) & CONTROL_MASK) !== 0
}

/** Returns the time after which compaction may remove tombstones and markers (KIP-534). */
export function deleteHorizonMs(buffer: Buffer, at: number): number | undefined {
  return (attributes(buffer, at) & DELETE_HORIZON_MASK) === 0
    ? undefined
    : readInt64(buffer, at + BASE_TIMESTAMP)
}

export function lastOffsetDelta(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + LAST_OFFSET_DELTA)
}

/** Returns the base of the timestamp deltas: the first record's timestamp, or the delete horizon. */
export function baseTimestamp(buffer: Buffer, at: number): number {
  return readInt64(buffer, at + BASE_TIMESTAMP)
}

/** Returns the largest record timestamp. With LOG_APPEND_TIME, all records have this timestamp. */
export function maxTimestamp(buffer: Buffer, at: number): number {
  return readInt64(buffer, at + MAX_TIMESTAMP)
}

/** Like {@link maxTimestamp}, but -1 where compaction has left no record. */
export function maxRecordTime(buffer: Buffer, at: number): number {
  return recordsCount(buffer, at) === 0 ? NO_TIMESTAMP : maxTimestamp(buffer, at)
}

export function producerId(buffer: Buffer, at: number): number {
  return readInt64(buffer, at + PRODUCER_ID)
}

export function hasProducerId(buffer: Buffer, at: number): boolean {
  return producerId(buffer, at) > NO_PRODUCER_ID
}

export function producerEpoch(buffer: Buffer, at: number): number {
  return readInt16(buffer, at + PRODUCER_EPOCH)
}

export function baseSequence(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + BASE_SEQUENCE)
}

/** Returns the last record's sequence number. Sequence numbers wrap to 0 after 2^31 - 1. */
export function lastSequence(buffer: Buffer, at: number): number {
  const base = baseSequence(buffer, at)
  return base === NO_SEQUENCE
    ? NO_SEQUENCE
    : incrementSequence(base, readInt32(buffer, at + LAST_OFFSET_DELTA))
}

/** Adds to a sequence number, wrapping to 0 after 2^31 - 1. */
export function incrementSequence(sequence: number, increment: number): number {
  const sum = sequence + increment
  return sum > 0x7fffffff ? sum - 0x80000000 : sum
}

export function recordsCount(buffer: Buffer, at: number): number {
  return readInt32(buffer, at + RECORDS_COUNT)
}

/** Sets the base offset, in place; the checksum doesn't cover it. */
export function setBaseOffset(buffer: Buffer, at: number, offset: number): void {
  writeInt64(buffer, at, offset)
}

/** Sets the producer id, in place. The caller must update the checksum. */
export function setProducerId(buffer: Buffer, at: number, id: number): void {
  writeInt64(buffer, at + PRODUCER_ID, id)
}

/** Sets the epoch, in place; the checksum doesn't cover it. */
export function setPartitionLeaderEpoch(buffer: Buffer, at: number, epoch: number): void {
  writeInt32(buffer, at + PARTITION_LEADER_EPOCH, epoch)
}

/** Sets the timestamp type and maximum timestamp in place, and updates the checksum if needed. */
export function setMaxTimestamp(
  buffer: Buffer,
  at: number,
  type: TimestampType,
  timestamp: number,
): void {
  if (timestampType(buffer, at) === type && maxTimestamp(buffer, at) === timestamp) return
  const others = attributes(buffer, at) & ~TIMESTAMP_TYPE_MASK
  const flag = type === TimestampType.LOG_APPEND_TIME ? TIMESTAMP_TYPE_MASK : 0
  buffer.writeInt16BE(others | flag, at + ATTRIBUTES)
  writeInt64(buffer, at + MAX_TIMESTAMP, timestamp)
  updateChecksum(buffer, at)
}

/** Sets the codec, length and checksum of a batch that extends to the end of the buffer. */
export function setCompression(buffer: Buffer, at: number, type: CompressionType): void {
  writeInt32(buffer, at + BATCH_LENGTH, buffer.length - at - LOG_OVERHEAD)
  buffer.writeInt16BE((attributes(buffer, at) & ~COMPRESSION_MASK) | type, at + ATTRIBUTES)
  updateChecksum(buffer, at)
}

/** Sets the base timestamp in place. The caller must update the checksum. */
export function setBaseTimestamp(buffer: Buffer, at: number, timestamp: number): void {
  writeInt64(buffer, at + BASE_TIMESTAMP, timestamp)
}

/** Recomputes and stores the checksum. */
export function updateChecksum(buffer: Buffer, at: number): void {
  buffer.writeUInt32BE(computeChecksum(buffer, at), at + CRC)
}

/**
 * Returns the position after the batch, or -1 if it is incomplete before `end` or has an invalid
 * length.
 */
export function nextBatch(buffer: Buffer, at: number, end = buffer.length): number {
  if (end - at < HEADER_SIZE) return -1
  const size = batchSize(buffer, at)
  return size < HEADER_SIZE || size > end - at ? -1 : at + size
}

/** Yields the position of each complete batch, ignoring a trailing partial batch. */
export function* batchesOf(buffer: Buffer, start = 0, end = buffer.length): Generator<number> {
  let at = start
  for (let next = nextBatch(buffer, at, end); next !== -1; next = nextBatch(buffer, at, end)) {
    yield at
    at = next
  }
}

export interface BatchHeader {
  readonly baseOffset: number
  readonly partitionLeaderEpoch: number
  readonly attributes: number
  readonly lastOffsetDelta: number
  readonly baseTimestamp: number
  readonly maxTimestamp: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly recordsCount: number
}

/** Writes the header in front of the records of a batch of `size` bytes, with its checksum. */
export function writeHeader(buffer: Buffer, at: number, size: number, header: BatchHeader): void {
  writeInt64(buffer, at, header.baseOffset)
  writeInt32(buffer, at + BATCH_LENGTH, size - LOG_OVERHEAD)
  writeInt32(buffer, at + PARTITION_LEADER_EPOCH, header.partitionLeaderEpoch)
  buffer.writeInt8(MAGIC_V2, at + MAGIC)
  buffer.writeInt16BE(header.attributes, at + ATTRIBUTES)
  writeInt32(buffer, at + LAST_OFFSET_DELTA, header.lastOffsetDelta)
  writeInt64(buffer, at + BASE_TIMESTAMP, header.baseTimestamp)
  writeInt64(buffer, at + MAX_TIMESTAMP, header.maxTimestamp)
  writeInt64(buffer, at + PRODUCER_ID, header.producerId)
  buffer.writeInt16BE(header.producerEpoch, at + PRODUCER_EPOCH)
  writeInt32(buffer, at + BASE_SEQUENCE, header.baseSequence)
  writeInt32(buffer, at + RECORDS_COUNT, header.recordsCount)
  updateChecksum(buffer, at)
}

/** Encodes the attributes field. */
export function attributesOf(fields: {
  readonly compression: CompressionType
  readonly timestampType: TimestampType
  readonly transactional: boolean
  readonly control: boolean
  /** The base timestamp is a delete horizon (KIP-534). */
  readonly deleteHorizon?: boolean
}): number {
  return (
    fields.compression |
    (fields.timestampType === TimestampType.LOG_APPEND_TIME ? TIMESTAMP_TYPE_MASK : 0) |
    (fields.transactional ? TRANSACTIONAL_MASK : 0) |
    (fields.control ? CONTROL_MASK : 0) |
    (fields.deleteHorizon ? DELETE_HORIZON_MASK : 0)
  )
}
