import {
  CompressionType,
  compressionType,
  HEADER_SIZE,
  recordsCount,
} from '../protocol/records/batch.ts'
import { zstdFrames } from '../protocol/records/zstd-frame.ts'

/*
 * Limits on the work that one batch may cause on the event loop. Each allows a few milliseconds,
 * because one iteration handles many batches. Larger batches go to a worker thread.
 */

export const MAX_INLINE_PLAIN_RECORDS = 64 * 1024
/** Uncompressed values are skipped, but headers must be parsed. */
export const MAX_INLINE_PLAIN_BYTES = 16 * 1024 * 1024
export const MAX_INLINE_DECOMPRESSED_BYTES = 1024 * 1024
const MAX_INLINE_COMPRESSED_BYTES = 128 * 1024
/** Each frame needs a new decoder context, however small it is. */
const MAX_INLINE_ZSTD_FRAMES = 64
/** Higher zstd levels are up to 30 times slower. */
const MAX_FAST_ZSTD_LEVEL = 3

/**
 * Whether the event loop may read a batch. Decompression must still stop at
 * {@link MAX_INLINE_DECOMPRESSED_BYTES}.
 */
export function canReadInline(batch: Buffer): boolean {
  const type = compressionType(batch, 0)
  if (type === CompressionType.NONE) {
    return (
      batch.length <= MAX_INLINE_PLAIN_BYTES && recordsCount(batch, 0) <= MAX_INLINE_PLAIN_RECORDS
    )
  }
  if (batch.length > MAX_INLINE_COMPRESSED_BYTES) return false
  if (type !== CompressionType.ZSTD) return true
  try {
    return zstdFrames(batch.subarray(HEADER_SIZE)).length <= MAX_INLINE_ZSTD_FRAMES
  } catch {
    // Decompression reports the error.
    return false
  }
}

/** Returns the number of bytes that the event loop may compress with a codec. */
export function maxInlineCompressionBytes(
  type: CompressionType,
  level = MAX_FAST_ZSTD_LEVEL,
): number {
  // Beyond these sizes, gzip and zstd cost more than a round trip to a worker thread.
  if (type === CompressionType.ZSTD && level > MAX_FAST_ZSTD_LEVEL) return 1024
  if (type === CompressionType.ZSTD || type === CompressionType.GZIP) return 8 * 1024
  return 256 * 1024
}
