import { ErrorCode, KafkaError } from '../errors.ts'
import { CompressionType } from './batch.ts'
import type { Chunks, Codec } from './codec.ts'
import { gzip } from './gzip.ts'
import { lz4 } from './lz4.ts'
import { TooLargeError } from './record-error.ts'
import { snappy } from './snappy.ts'
import { zstd } from './zstd.ts'

/**
 * The largest decompressed size of a batch that Produce accepts, in bytes. Most clients decompress a
 * batch into one buffer and cannot hold more. Kafka has no such limit.
 */
export const MAX_BATCH_CONTENT_BYTES = 2 ** 31 - 1
/** The broker streams a batch whose decompressed size exceeds this, in bytes. */
export const MAX_BUFFERED_BYTES = 16 * 1024 * 1024
/** The limit for callers that need all records of a batch in memory, in bytes. */
export const DEFAULT_MAX_DECOMPRESSED_BYTES = 512 * 1024 * 1024

/** The name of each type in configs such as `compression.type`. */
export const COMPRESSION_NAMES = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const

const none: Codec = {
  compress: (bytes) => bytes,
  decompress: (bytes) => bytes,
  compressStream: (chunks) => chunks,
  decompressStream: (bytes) => [bytes],
}

function codecOf(type: number): Codec {
  switch (type) {
    case CompressionType.NONE:
      return none
    case CompressionType.GZIP:
      return gzip
    case CompressionType.SNAPPY:
      return snappy
    case CompressionType.LZ4:
      return lz4
    case CompressionType.ZSTD:
      return zstd
    default:
      throw new KafkaError(
        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
        `Unknown compression type id: ${type}`,
      )
  }
}

/**
 * Compresses the records of a batch into a new buffer.
 *
 * @param level for gzip (1 to 9) and zstd (-131072 to 22); the codec's default if omitted
 * @param reserved number of bytes to leave for a header at the start of the result
 */
export function compress(
  type: CompressionType,
  bytes: Buffer,
  level?: number,
  reserved = 0,
): Buffer {
  const compressed = codecOf(type).compress(bytes, level)
  const result = Buffer.allocUnsafe(reserved + compressed.length)
  result.set(compressed, reserved)
  return result
}

/**
 * Like {@link compress}, but holds only the compressed bytes in memory.
 *
 * @throws KafkaError MESSAGE_TOO_LARGE as soon as the result exceeds `maxBytes`
 */
export async function compressStream(
  type: CompressionType,
  chunks: Chunks,
  level: number | undefined,
  reserved: number,
  maxBytes = MAX_BATCH_CONTENT_BYTES,
): Promise<Buffer> {
  const parts: Buffer[] = [Buffer.alloc(reserved)]
  let size = reserved
  for await (const part of codecOf(type).compressStream(chunks, level)) {
    size += part.length
    if (size > maxBytes) {
      throw new KafkaError(
        ErrorCode.MESSAGE_TOO_LARGE,
        `The recompressed record batch exceeds the maximum size of ${maxBytes} bytes.`,
      )
    }
    parts.push(part)
  }
  return Buffer.concat(parts)
}

/**
 * Decompresses the records of a batch. The result may be a view of `bytes`.
 *
 * @throws KafkaError CORRUPT_MESSAGE for malformed input, UNSUPPORTED_COMPRESSION_TYPE for an unknown
 *   type; TooLargeError if the result would exceed `maxBytes`
 */
export function decompress(
  type: number,
  bytes: Buffer,
  maxBytes = DEFAULT_MAX_DECOMPRESSED_BYTES,
): Buffer {
  return codecOf(type).decompress(bytes, maxBytes)
}

/**
 * Like {@link decompress}, but writes into `output` and returns the size of the result.
 *
 * @returns undefined if the caller must use `decompress`: the codec or runtime does not support this, or the input is
 *   unusual, malformed or too large
 * @throws KafkaError UNSUPPORTED_COMPRESSION_TYPE
 */
export function decompressInto(type: number, bytes: Buffer, output: Buffer): number | undefined {
  return codecOf(type).decompressInto?.(bytes, output)
}

/**
 * Like {@link decompress}, but in bounded memory.
 *
 * @throws KafkaError as {@link decompress}, with the limit {@link MAX_BATCH_CONTENT_BYTES}
 */
export async function* decompressStream(type: number, bytes: Buffer): AsyncGenerator<Buffer, void> {
  let size = 0
  for await (const chunk of codecOf(type).decompressStream(bytes, MAX_BATCH_CONTENT_BYTES)) {
    size += chunk.length
    if (size > MAX_BATCH_CONTENT_BYTES) throw new TooLargeError(MAX_BATCH_CONTENT_BYTES)
    yield chunk
  }
}
