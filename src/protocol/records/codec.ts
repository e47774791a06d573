/** A byte stream. Its chunks stay valid after the iteration advances. */
export type Chunks = Iterable<Buffer> | AsyncIterable<Buffer>

/**
 * A compression codec. `level` is the codec's default if undefined. Decompression throws a
 * KafkaError with code CORRUPT_MESSAGE for malformed input, and a TooLargeError when the output
 * would exceed `maxBytes`.
 */
export interface Codec {
  compress(bytes: Buffer, level: number | undefined): Buffer
  decompress(bytes: Buffer, maxBytes: number): Buffer
  /**
   * Decompresses without allocating, and returns the size of the result. Returns undefined for any input that it
   * leaves to {@link decompress}, which includes all that are malformed or do not fit.
   */
  decompressInto?(bytes: Buffer, output: Buffer): number | undefined
  /** Compresses a stream in bounded memory. */
  compressStream(chunks: Chunks, level: number | undefined): Chunks
  /** Decompresses in bounded memory. The caller enforces `maxBytes` on the total. */
  decompressStream(bytes: Buffer, maxBytes: number): Chunks
}

/** Concatenates buffers, without a copy if there is only one. */
export function join(parts: readonly Buffer[]): Buffer {
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
}

/** Splits a buffer into views of `size` bytes; the last one may be shorter. */
export function* split(bytes: Buffer, size: number): Generator<Buffer> {
  for (let start = 0; start < bytes.length; start += size) yield bytes.subarray(start, start + size)
}

/** Regroups a stream into chunks of `size` bytes; the last one may be shorter. */
export async function* rechunk(chunks: Chunks, size: number): AsyncGenerator<Buffer> {
  let block = Buffer.allocUnsafe(size)
  let length = 0
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      const copied = chunk.copy(block, length, at)
      at += copied
      length += copied
      if (length < size) continue
      yield block
      block = Buffer.allocUnsafe(size)
      length = 0
    }
  }
  if (length > 0) yield block.subarray(0, length)
}
