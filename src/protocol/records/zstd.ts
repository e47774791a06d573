import { type Codec, join } from './codec.ts'
import { corrupt, TooLargeError } from './record-error.ts'
import type { ZstdBackend } from './zstd-backend.ts'
import { type ZstdFrame, zstdFrames } from './zstd-frame.ts'
import { nodeZstd } from './zstd-node.ts'

/** Kafka's default. */
const DEFAULT_LEVEL = 3

export const zstd: Codec = zstdCodec(nodeZstd)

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
