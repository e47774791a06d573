import { zstdDecompressInto } from '../../env/reused-zlib.ts'
import {
  constants,
  createZstdCompress,
  createZstdDecompress,
  zstdCompressSync,
  zstdDecompressSync,
} from '../../env/zlib.ts'
import { corrupt } from './record-error.ts'
import {
  decompressThrough,
  exceedsMaxOutput,
  MIN_CHUNK_BYTES,
  pipeThrough,
  STREAM_CHUNK_BYTES,
} from './zlib-stream.ts'
import type { ZstdBackend } from './zstd-backend.ts'

/** Used to size the output buffer for a frame that does not declare its content size. */
const TYPICAL_RATIO = 6
const MAX_CHUNK_BYTES = 1024 * 1024
/** A reused context keeps a buffer for the largest window that it has seen. Levels up to 19 stay within this. */
const MAX_REUSED_WINDOW_BYTES = 8 * 1024 * 1024

const withLevel = (level: number): object => ({
  params: { [constants.ZSTD_c_compressionLevel]: level },
})

/** libzstd in node:zlib. The playground's build replaces this module with `zstd-wasm.ts`. */
export const nodeZstd: ZstdBackend = {
  compress: (bytes, level) => zstdCompressSync(bytes, withLevel(level)),

  compressStream: (chunks, level) => pipeThrough(createZstdCompress(withLevel(level)), chunks),

  decompress({ bytes, contentSize = TYPICAL_RATIO * bytes.length }, maxBytes) {
    try {
      const content = zstdDecompressSync(bytes, {
        maxOutputLength: Math.max(1, maxBytes),
        chunkSize: Math.min(contentSize + MIN_CHUNK_BYTES, MAX_CHUNK_BYTES),
      })
      return content.length > maxBytes ? undefined : content
    } catch (cause) {
      if (exceedsMaxOutput(cause)) return undefined
      throw corrupt(`Failed to decompress zstd frame: ${(cause as Error).message}`)
    }
  },

  decompressInto({ bytes, contentSize, windowSize }, output) {
    if (windowSize > MAX_REUSED_WINDOW_BYTES) return undefined
    const size = zstdDecompressInto(bytes, output)
    if (contentSize !== undefined) return size
    // With the buffer of an earlier frame, the context accepts references beyond this frame's window.
    return size !== undefined && size <= windowSize ? size : undefined
  },

  decompressStream: ({ bytes }) =>
    decompressThrough(createZstdDecompress({ chunkSize: STREAM_CHUNK_BYTES }), bytes),
}
