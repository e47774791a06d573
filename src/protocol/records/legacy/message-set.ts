import { ErrorCode, KafkaError } from '../../errors.ts'
import {
  baseOffset,
  baseTimestamp,
  CompressionType,
  maxTimestamp,
  TimestampType,
} from '../batch.ts'
import type { Chunks } from '../codec.ts'
import { compress, compressStream, decompress } from '../compression.ts'
import { decompressLz4, withHeaderChecksumFrom } from '../lz4.ts'
import { invalid } from '../record-error.ts'
import { ContentReader, scanRecords } from '../record-scan.ts'
import {
  isPlain,
  type LegacyMagic,
  type LegacyMessage,
  MAGIC_V1,
  nextMessage,
  readMessage,
  type StreamedField,
  sizeOfMessage,
  streamMessage,
  writeMessageAt,
} from './message.ts'

/** The fields of a record that formats 0 and 1 can hold. They have no headers. */
export interface MessageInput {
  readonly offset: number
  readonly timestamp: number
  readonly key: Buffer | null
  readonly value: Buffer | null
}

export interface MessageSetFormat {
  readonly magic: LegacyMagic
  readonly compression: CompressionType
  readonly timestampType: TimestampType
}

/**
 * Yields the top-level messages. A trailing partial message, which a fetch may return, is ignored.
 *
 * @throws KafkaError CORRUPT_MESSAGE
 */
export function* messagesOf(bytes: Buffer): Generator<LegacyMessage> {
  let at = 0
  for (let end = nextMessage(bytes, at); end !== -1; end = nextMessage(bytes, at)) {
    yield readMessage(bytes, at, end)
    at = end
  }
}

/**
 * Returns the messages in a wrapper. In format 1, their offsets are relative and the wrapper has
 * the last one's absolute offset. With LogAppendTime, only the wrapper has the timestamp (KIP-31,
 * KIP-32).
 *
 * @throws KafkaError CORRUPT_MESSAGE, INVALID_RECORD, UNSUPPORTED_COMPRESSION_TYPE
 */
export function unwrapMessages(wrapper: LegacyMessage, maxBytes: number): LegacyMessage[] {
  const { magic, compression, value, timestampType, timestamp } = wrapper
  if (value === null) {
    throw invalid(`Found invalid compressed record set with null value (magic = ${magic})`)
  }
  const inner = [...messagesOf(decompressMessages(magic, compression, value, maxBytes))]
  const last = inner.at(-1)
  if (last === undefined) throw invalid('Found invalid compressed record set with no inner records')
  const base = magic === MAGIC_V1 ? wrapper.offset - last.offset : 0
  return inner.map((message, index) => {
    if (message.magic !== magic) {
      throw invalid(
        `Compressed message magic ${message.magic} does not match wrapper magic ${magic}`,
      )
    }
    if (!isPlain(message)) {
      throw invalid(`Record ${index} is compressed inside a compressed wrapper`)
    }
    const appendTime = timestampType === TimestampType.LOG_APPEND_TIME
    return {
      ...message,
      offset: base + message.offset,
      timestampType,
      timestamp: appendTime ? timestamp : message.timestamp,
    }
  })
}

/**
 * Encodes one or more records as a message set, in one wrapper message if it is compressed (Kafka's
 * `MemoryRecordsBuilder` with magic 0 and 1).
 */
export function writeMessageSet(
  { magic, compression, timestampType }: MessageSetFormat,
  records: readonly MessageInput[],
): Buffer {
  const isWrapped = compression !== CompressionType.NONE
  const base = isWrapped && magic === MAGIC_V1 ? records[0]!.offset : 0
  const messages = records.map(
    ({ offset, timestamp, key, value }): LegacyMessage => ({
      offset: offset - base,
      magic,
      compression: CompressionType.NONE,
      timestampType,
      timestamp,
      key,
      value,
    }),
  )
  const plain = concatenated(messages)
  if (!isWrapped) return plain
  let timestamp = -1
  for (const each of records) timestamp = Math.max(timestamp, each.timestamp)
  const value = compressMessages(magic, compression, plain)
  const { offset } = records.at(-1)!
  return concatenated([{ offset, magic, compression, timestampType, timestamp, key: null, value }])
}

/**
 * Like {@link writeMessageSet} for all records of one compressed batch, but holds only the compressed
 * result in memory.
 */
export async function streamMessageSet(format: MessageSetFormat, batch: Buffer): Promise<Buffer> {
  const { magic, compression, timestampType } = format
  const wrapper = { ...format, offset: -1, timestamp: -1, key: null }
  const readers = [new ContentReader(batch), new ContentReader(batch)] as const
  const field = (start: number, size: number): StreamedField => ({
    size,
    read: (pass) => readers[pass].range(start, start + size),
  })
  async function* messages(): AsyncGenerator<Buffer> {
    let base = magic === MAGIC_V1 ? undefined : 0
    for await (const page of scanRecords(batch)) {
      for (const {
        offsetDelta,
        timestampDelta,
        keyStart,
        keySize,
        valueStart,
        valueSize,
      } of page) {
        const timestamp =
          timestampType === TimestampType.LOG_APPEND_TIME
            ? maxTimestamp(batch, 0)
            : baseTimestamp(batch, 0) + timestampDelta
        wrapper.offset = baseOffset(batch, 0) + offsetDelta
        wrapper.timestamp = Math.max(wrapper.timestamp, timestamp)
        base ??= wrapper.offset
        yield* streamMessage(
          {
            ...format,
            compression: CompressionType.NONE,
            offset: wrapper.offset - base,
            timestamp,
          },
          field(keyStart, keySize),
          field(valueStart, valueSize),
        )
      }
    }
  }
  try {
    const value = await compressMessageStream(magic, compression, messages())
    return concatenated([{ ...wrapper, value }])
  } finally {
    for (const reader of readers) await reader.close()
  }
}

function concatenated(messages: readonly LegacyMessage[]): Buffer {
  let size = 0
  for (const message of messages) size += sizeOfMessage(message)
  const bytes = Buffer.allocUnsafe(size)
  let at = 0
  for (const message of messages) at = writeMessageAt(bytes, at, message)
  return bytes
}

/**
 * Decompresses the value of a wrapper message. In format 0, the LZ4 header checksum is wrong
 * (KAFKA-3160) and therefore ignored.
 *
 * @throws KafkaError as {@link decompress}; UNSUPPORTED_COMPRESSION_TYPE for zstd
 */
export function decompressMessages(
  magic: LegacyMagic,
  type: number,
  bytes: Buffer,
  maxBytes: number,
): Buffer {
  requireLegacyCodec(type)
  if (magic === 0 && type === CompressionType.LZ4) return decompressLz4(bytes, maxBytes, true)
  return decompress(type, bytes, maxBytes)
}

/** @throws KafkaError UNSUPPORTED_COMPRESSION_TYPE for zstd */
export function compressMessages(magic: LegacyMagic, type: CompressionType, bytes: Buffer): Buffer {
  requireLegacyCodec(type)
  return withLegacyChecksum(magic, type, compress(type, bytes))
}

/** Like {@link compressMessages}, for a stream of messages. */
export async function compressMessageStream(
  magic: LegacyMagic,
  type: CompressionType,
  chunks: Chunks,
): Promise<Buffer> {
  requireLegacyCodec(type)
  return withLegacyChecksum(magic, type, await compressStream(type, chunks, undefined, 0))
}

function withLegacyChecksum(magic: LegacyMagic, type: CompressionType, compressed: Buffer): Buffer {
  const needsLegacyChecksum = magic === 0 && type === CompressionType.LZ4
  return needsLegacyChecksum ? withHeaderChecksumFrom(compressed, 0) : compressed
}

/** @throws KafkaError UNSUPPORTED_COMPRESSION_TYPE for zstd */
export function requireLegacyCodec(type: number): void {
  if (type !== CompressionType.ZSTD) return
  throw new KafkaError(
    ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
    'Messages of formats 0 and 1 cannot be compressed with zstd',
  )
}
