import { crc32 } from '../../../env/zlib.ts'
import { readInt64, writeInt64 } from '../../big-endian.ts'
import { COMPRESSION_MASK, CompressionType, TIMESTAMP_TYPE_MASK, TimestampType } from '../batch.ts'
import { corrupt } from '../record-error.ts'

/**
 * A message of format 0 or 1, which preceded record batches (KIP-98). Compressed messages are
 * nested in a wrapper message, whose value holds their compressed bytes (Kafka's `LegacyRecord`
 * and `AbstractLegacyRecordBatch`).
 *
 *     offset int64, size int32, crc int32, magic int8, attributes int8,
 *     [timestamp int64, from format 1 on (KIP-32)], key bytes, value bytes
 */
export interface LegacyMessage {
  readonly offset: number
  readonly magic: LegacyMagic
  readonly compression: number
  readonly timestampType: TimestampType
  /** Milliseconds since the Unix epoch; -1 in format 0. */
  readonly timestamp: number
  readonly key: Buffer | null
  readonly value: Buffer | null
}

export type LegacyMagic = 0 | 1

/** Size of the offset and size fields, which the size field does not count. */
export const LOG_OVERHEAD = 12
/** The size field of a format 0 message with no key and no value. */
export const MIN_MESSAGE_SIZE = 14
export const MAGIC_V1 = 1

const SIZE = 8
const CRC = 12
const MAGIC = 16
const ATTRIBUTES = 17
const TIMESTAMP = 18
const LENGTH_BYTES = 4
const NULL_LENGTH = -1
const NO_TIMESTAMP = -1

/**
 * Returns the position after the message at `at`, or -1 if it is incomplete.
 *
 * @throws KafkaError CORRUPT_MESSAGE if its size is invalid
 */
export function nextMessage(bytes: Buffer, at: number): number {
  const left = bytes.length - at
  if (left < LOG_OVERHEAD) return -1
  const size = bytes.readInt32BE(at + SIZE)
  if (size < MIN_MESSAGE_SIZE) {
    throw corrupt(
      `Record size ${size} is less than the minimum record overhead (${MIN_MESSAGE_SIZE})`,
    )
  }
  return size > left - LOG_OVERHEAD ? -1 : at + LOG_OVERHEAD + size
}

/** Returns the format of the complete message at `at`. */
export function messageMagic(bytes: Buffer, at: number): number {
  return bytes.readInt8(at + MAGIC)
}

/**
 * Reads the message from `at` to `end`; key and value are views of `bytes`.
 *
 * @throws KafkaError CORRUPT_MESSAGE if the checksum or a length is wrong
 */
export function readMessage(bytes: Buffer, at: number, end: number): LegacyMessage {
  const magic = messageMagic(bytes, at)
  if (magic !== 0 && magic !== MAGIC_V1) throw corrupt(`Invalid magic found in record: ${magic}`)
  const stored = bytes.readUInt32BE(at + CRC)
  const computed = crc32(bytes.subarray(at + MAGIC, end))
  if (stored !== computed) {
    throw corrupt(`Record is corrupt (stored crc = ${stored}, computed crc = ${computed})`)
  }
  const attributes = bytes.readInt8(at + ATTRIBUTES)
  const hasTimestamp = magic === MAGIC_V1
  const keyAt = at + TIMESTAMP + (hasTimestamp ? 8 : 0)
  const key = readNullable(bytes, keyAt, end)
  const valueAt = keyAt + LENGTH_BYTES + (key?.length ?? 0)
  const value = readNullable(bytes, valueAt, end)
  if (valueAt + LENGTH_BYTES + (value?.length ?? 0) !== end) {
    throw corrupt('Message has bytes after its value')
  }
  const isAppendTime = hasTimestamp && (attributes & TIMESTAMP_TYPE_MASK) !== 0
  return {
    offset: readInt64(bytes, at),
    magic,
    compression: attributes & COMPRESSION_MASK,
    timestampType: isAppendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
    timestamp: hasTimestamp ? readInt64(bytes, at + TIMESTAMP) : NO_TIMESTAMP,
    key,
    value,
  }
}

function readNullable(bytes: Buffer, at: number, end: number): Buffer | null {
  if (end - at < LENGTH_BYTES) throw corrupt('Message is truncated')
  const length = bytes.readInt32BE(at)
  if (length === NULL_LENGTH) return null
  const start = at + LENGTH_BYTES
  if (length < 0 || length > end - start) {
    throw corrupt(`Invalid message key or value size ${length}`)
  }
  return bytes.subarray(start, start + length)
}

/** Returns the encoded size in bytes, including the offset and size fields. */
export function sizeOfMessage({ magic, key, value }: LegacyMessage): number {
  const overhead = LOG_OVERHEAD + MIN_MESSAGE_SIZE + (magic === MAGIC_V1 ? 8 : 0)
  return overhead + (key?.length ?? 0) + (value?.length ?? 0)
}

/** Writes a message; returns the position after it. */
export function writeMessageAt(target: Buffer, at: number, message: LegacyMessage): number {
  const { offset, magic, compression, timestampType, timestamp, key, value } = message
  const end = at + sizeOfMessage(message)
  const isAppendTime = magic === MAGIC_V1 && timestampType === TimestampType.LOG_APPEND_TIME
  writeInt64(target, at, offset)
  target.writeInt32BE(end - at - LOG_OVERHEAD, at + SIZE)
  target.writeInt8(magic, at + MAGIC)
  target.writeInt8(compression | (isAppendTime ? TIMESTAMP_TYPE_MASK : 0), at + ATTRIBUTES)
  if (magic === MAGIC_V1) writeInt64(target, at + TIMESTAMP, timestamp)
  const keyAt = at + TIMESTAMP + (magic === MAGIC_V1 ? 8 : 0)
  writeNullable(target, writeNullable(target, keyAt, key), value)
  target.writeUInt32BE(crc32(target.subarray(at + MAGIC, end)), at + CRC)
  return end
}

/**
 * Encodes a message without holding its key or value in memory.
 *
 * @param key the size (negative for null) and the bytes
 * @param value the same. The checksum precedes the data, so both are read twice: in pass 0 and in pass 1
 */
export async function* streamMessage(
  header: Omit<LegacyMessage, 'key' | 'value'>,
  key: StreamedField,
  value: StreamedField,
): AsyncGenerator<Buffer> {
  const empty = { ...header, key: null, value: null }
  const bytes = Buffer.allocUnsafe(sizeOfMessage(empty))
  writeMessageAt(bytes, 0, empty)
  const valueAt = bytes.length - LENGTH_BYTES
  const size = bytes.length - LOG_OVERHEAD + Math.max(0, key.size) + Math.max(0, value.size)
  bytes.writeUInt32BE(size, SIZE)
  bytes.writeInt32BE(Math.max(NULL_LENGTH, key.size), valueAt - LENGTH_BYTES)
  bytes.writeInt32BE(Math.max(NULL_LENGTH, value.size), valueAt)
  let checksum = crc32(bytes.subarray(MAGIC, valueAt))
  for await (const chunk of key.read(0)) checksum = crc32(chunk, checksum)
  checksum = crc32(bytes.subarray(valueAt), checksum)
  for await (const chunk of value.read(0)) checksum = crc32(chunk, checksum)
  bytes.writeUInt32BE(checksum, CRC)
  yield bytes.subarray(0, valueAt)
  yield* key.read(1)
  yield bytes.subarray(valueAt)
  yield* value.read(1)
}

export interface StreamedField {
  readonly size: number
  read(pass: 0 | 1): AsyncIterable<Buffer>
}

function writeNullable(target: Buffer, at: number, bytes: Buffer | null): number {
  target.writeInt32BE(bytes?.length ?? NULL_LENGTH, at)
  return at + LENGTH_BYTES + (bytes?.copy(target, at + LENGTH_BYTES) ?? 0)
}

/** Whether the message is uncompressed, and so not a wrapper. */
export function isPlain({ compression }: LegacyMessage): boolean {
  return compression === CompressionType.NONE
}
