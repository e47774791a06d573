import { zstdDecompressInto } from '../../env/reused-zlib.js'
import { nativeZstd } from '../../env/zlib.js'
import { type Codec, join } from './codec.js'
import { corrupt, TooLargeError } from './record-error.js'
import {
  decompressThrough,
  exceedsMaxOutput,
  MIN_CHUNK_BYTES,
  pipeThrough,
  STREAM_CHUNK_BYTES,
} from './zlib-stream.js'
import { type ZstdFrame, zstdFrames } from './zstd-frame.js'
import type { ZstdBackend } from './zstd-wasm.js'
import { wasmZstd } from './zstd-wasm.js'

/** Kafka's default. */
const DEFAULT_LEVEL = 3
/** Used to size the output buffer for a frame that does not declare its content size. */
const TYPICAL_RATIO = 6
const MAX_CHUNK_BYTES = 1024 * 1024
/** A reused context keeps a buffer for the largest window that it has seen. Levels up to 19 stay within this. */
const MAX_REUSED_WINDOW_BYTES = 8 * 1024 * 1024

const node = nativeZstd!
const withLevel = (level: number): object => ({
  params: { [node.constants.ZSTD_c_compressionLevel]: level },
})

const nodeZstd: ZstdBackend = {
  compress: (bytes, level) => node.zstdCompressSync(bytes, withLevel(level)),

  compressStream: (chunks, level) => pipeThrough(node.createZstdCompress(withLevel(level)), chunks),

  decompress({ bytes, contentSize = TYPICAL_RATIO * bytes.length }, maxBytes) {
    try {
      const content = node.zstdDecompressSync(bytes, {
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
    decompressThrough(node.createZstdDecompress({ chunkSize: STREAM_CHUNK_BYTES }), bytes),
}

export const zstd: Codec = zstdCodec(nativeZstd ? nodeZstd : wasmZstd)

/** Adds frame splitting and size checks to a backend. */
export function zstdCodec(backend: ZstdBackend): Codec {
  return {
    compress: (bytes, level = DEFAULT_LEVEL) => backend.compress(bytes, level),

    compressStream: (chunks, level = DEFAULT_LEVEL) => backend.compressStream(chunks, level),

    decompress(bytes, maxBytes) {
      let remaining = maxBytes
      const parts = framesWithin(bytes, maxBytes).map((frame) => {
        const content = backend.decompress(frame, remaining)
        if (content === undefined) throw new TooLargeError(maxBytes)
        checkSize(frame, content.length)
        remaining -= content.length
        return content
      })
      return join(parts)
    },

    decompressInto(bytes, output) {
      const frame = onlyFrame(bytes)
      if (frame === undefined || (frame.contentSize ?? 0) >= output.length) return undefined
      const size = backend.decompressInto(frame, output)
      return size !== undefined && hasSize(frame, size) ? size : undefined
    },

    async *decompressStream(bytes, maxBytes) {
      for (const frame of framesWithin(bytes, maxBytes)) {
        let size = 0
        for await (const chunk of backend.decompressStream(frame)) {
          size += chunk.length
          yield chunk
        }
        checkSize(frame, size)
      }
    },
  }
}

/** @throws TooLargeError if the declared content sizes already exceed `maxBytes` */
function framesWithin(bytes: Buffer, maxBytes: number): ZstdFrame[] {
  const frames = zstdFrames(bytes)
  const declared = frames.reduce((sum, { contentSize = 0 }) => sum + contentSize, 0)
  if (declared > maxBytes) throw new TooLargeError(maxBytes)
  return frames
}

/** Returns undefined unless the bytes are one well-formed frame, as clients write it. */
function onlyFrame(bytes: Buffer): ZstdFrame | undefined {
  try {
    const frames = zstdFrames(bytes)
    return frames.length === 1 ? frames[0] : undefined
  } catch {
    return undefined
  }
}

function hasSize({ contentSize = 0, maxSize }: ZstdFrame, size: number): boolean {
  return size >= contentSize && size <= maxSize
}

function checkSize(frame: ZstdFrame, size: number): void {
  if (!hasSize(frame, size)) throw corrupt('zstd frame does not match its declared size')
}
