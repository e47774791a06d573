import { gunzipInto } from '../../env/reused-zlib.ts'
import { createGunzip, createGzip, gunzipSync, gzipSync } from '../../env/zlib.ts'
import type { Codec } from './codec.ts'
import { corrupt, TooLargeError } from './record-error.ts'
import {
  decompressThrough,
  exceedsMaxOutput,
  MIN_CHUNK_BYTES,
  pipeThrough,
  STREAM_CHUNK_BYTES,
} from './zlib-stream.ts'

/** The highest compression ratio that deflate can reach. */
const MAX_RATIO = 1032
const MAX_CHUNK_BYTES = 1024 * 1024
const DEFAULT_LEVEL = -1
/** The header's operating system (RFC 1952). It is fixed, so that a batch has the same bytes on every platform. */
const OS_AT = 9
const OS_UNIX = 3

export const gzip: Codec = {
  compress(bytes, level = DEFAULT_LEVEL) {
    const compressed = gzipSync(bytes, { level })
    compressed[OS_AT] = OS_UNIX
    return compressed
  },

  decompress(bytes, maxBytes) {
    try {
      return gunzipSync(bytes, { maxOutputLength: maxBytes, chunkSize: chunkSizeFor(bytes) })
    } catch (cause) {
      if (exceedsMaxOutput(cause)) throw new TooLargeError(maxBytes)
      throw corrupt(`Failed to decompress gzip data: ${(cause as Error).message}`)
    }
  },

  decompressInto: (bytes, output) =>
    declaredSize(bytes) < output.length ? gunzipInto(bytes, output) : undefined,

  compressStream: (chunks, level = DEFAULT_LEVEL) => pipeThrough(createGzip({ level }), chunks),

  decompressStream: (bytes) =>
    decompressThrough(createGunzip({ chunkSize: STREAM_CHUNK_BYTES }), bytes),
}

/** Reads the decompressed size of the last member from the trailer. */
const declaredSize = (bytes: Buffer): number =>
  bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4)

/** Sizes the output buffer from the gzip trailer, so that one zlib call usually suffices. */
function chunkSizeFor(bytes: Buffer): number {
  const plausible = Math.min(declaredSize(bytes) + 1, MAX_RATIO * bytes.length, MAX_CHUNK_BYTES)
  return Math.max(plausible, MIN_CHUNK_BYTES)
}
