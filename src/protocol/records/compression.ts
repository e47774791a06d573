import { ErrorCode, KafkaError } from '../errors.js'
import { CompressionType } from './batch.js'
import { TooLargeError } from './growing-buffer.js'
import { compressGzip, decompressGzip, gzipSlices } from './gzip.js'
import { compressLz4, decompressLz4, lz4Slices } from './lz4.js'
import { compressSnappy, decompressSnappy, snappySlices } from './snappy.js'
import { compressZstd, decompressZstd, zstdSlices } from './zstd.js'

/** What records that are wanted in memory as a whole may come to, bytes. */
export const DEFAULT_MAX_DECOMPRESSED_BYTES = 512 * 1024 * 1024

/** The name of each type in configs such as `compression.type`. */
export const COMPRESSION_NAMES = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const

const ZSTD_DEFAULT_LEVEL = 3

/**
 * Compresses a batch's records.
 *
 * @param level of gzip (1 to 9) and zstd (-131072 to 22); the codec's default if left out
 * @param room bytes that are left free in front of what they come to
 */
export function compress(type: CompressionType, bytes: Buffer, level?: number, room = 0): Buffer {
  const compressed = compressOnce(type, bytes, level)
  const result = Buffer.allocUnsafe(room + compressed.length)
  result.set(compressed, room)
  return result
}

/** The result may be in memory that the next call uses again. */
function compressOnce(type: CompressionType, bytes: Buffer, level: number | undefined): Buffer {
  switch (type) {
    case CompressionType.NONE:
      return bytes
    case CompressionType.GZIP:
      return compressGzip(bytes, level)
    case CompressionType.SNAPPY:
      return compressSnappy(bytes)
    case CompressionType.LZ4:
      return compressLz4(bytes)
    case CompressionType.ZSTD:
      return compressZstd(bytes, level ?? ZSTD_DEFAULT_LEVEL)
  }
}

/**
 * Decompresses a batch's records.
 *
 * @param type as it stands in the batch's attributes
 * @param scratch where the result may stand if it fits; the caller is done with it before the next call
 * @throws KafkaError CORRUPT_MESSAGE when the bytes are cut off or otherwise wrong; TooLargeError when
 *   they come to more than `maxBytes`; UNSUPPORTED_COMPRESSION_TYPE for a number that no type has
 */
export function decompress(
  type: number,
  bytes: Buffer,
  maxBytes = DEFAULT_MAX_DECOMPRESSED_BYTES,
  scratch?: Buffer,
): Buffer {
  switch (type) {
    case CompressionType.NONE:
      return bytes
    case CompressionType.GZIP:
      return decompressGzip(bytes, maxBytes)
    case CompressionType.SNAPPY:
      return decompressSnappy(bytes, maxBytes, scratch)
    case CompressionType.LZ4:
      return decompressLz4(bytes, maxBytes, scratch)
    case CompressionType.ZSTD:
      return decompressZstd(bytes, maxBytes, scratch)
    default:
      throw new KafkaError(
        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
        `Unknown compression type id: ${type}`,
      )
  }
}

/**
 * Decompresses a batch's records piece by piece, in little memory; where zstd is WebAssembly, a frame
 * is one piece. Each is valid until the next one is asked for.
 *
 * @throws KafkaError as {@link decompress}
 */
export async function* decompressSlices(
  type: number,
  bytes: Buffer,
  maxBytes: number,
): AsyncGenerator<Buffer, void> {
  let length = 0
  for await (const slice of slicesOf(type, bytes, maxBytes)) {
    length += slice.length
    if (length > maxBytes) throw new TooLargeError(maxBytes)
    yield slice
  }
}

function slicesOf(
  type: number,
  bytes: Buffer,
  maxBytes: number,
): Iterable<Buffer> | AsyncIterable<Buffer> {
  switch (type) {
    case CompressionType.GZIP:
      return gzipSlices(bytes)
    case CompressionType.SNAPPY:
      return snappySlices(bytes, maxBytes)
    case CompressionType.LZ4:
      return lz4Slices(bytes, maxBytes)
    case CompressionType.ZSTD:
      return zstdSlices(bytes, maxBytes)
    default:
      return [decompress(type, bytes, maxBytes)]
  }
}
