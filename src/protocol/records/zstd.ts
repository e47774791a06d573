import type { Duplex } from 'node:stream'
import * as zlib from 'node:zlib'
import { ErrorCode, KafkaError } from '../errors.js'
import { decompressZstdBlocks } from './block-codecs.js'
import { TooLargeError } from './growing-buffer.js'
import { corrupt } from './record-error.js'
import { streamed } from './streamed.js'
import { zstdFrames } from './zstd-frame.js'
import { loadWasmZstd, loadWasmZstdLater } from './zstd-wasm.js'

/** Makes one frame; `level` as libzstd's. */
type Compress = (bytes: Buffer, level: number) => Buffer

/** What node:zlib has from Node 22.15 on. */
interface NodeZstd {
  zstdCompressSync(bytes: Buffer, options: { readonly params: Record<number, number> }): Buffer
  readonly createZstdDecompress: (options: { readonly chunkSize: number }) => Duplex
  readonly constants: { readonly ZSTD_c_compressionLevel: number }
}

function compressByNode(node: NodeZstd): Compress {
  return (bytes, level) =>
    node.zstdCompressSync(bytes, { params: { [node.constants.ZSTD_c_compressionLevel]: level } })
}

const isInNode = 'zstdCompressSync' in zlib

function load(): Compress {
  if (isInNode) return compressByNode(zlib as unknown as NodeZstd)
  try {
    return loadWasmZstd()
  } catch (cause) {
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      'zstd needs Node 22.15 or the package @bokuweb/zstd-wasm',
      { cause },
    )
  }
}

/** Loaded when something is compressed first: the WebAssembly takes milliseconds and megabytes. */
let compress: Compress | undefined
let isLoading = false

/** Whether zstd can compress without delay; until then, another thread had better do it. */
export const isZstdReady = (): boolean => isInNode || compress !== undefined

/** Begins to load what zstd needs to compress, beside the event loop. */
export function prepareZstd(): void {
  if (isZstdReady() || isLoading) return
  isLoading = true
  const keep = (loaded: Compress): void => {
    compress ??= loaded
  }
  // Without the package, who compresses is told so.
  loadWasmZstdLater().then(keep, () => {})
}

/**
 * @param scratch as in `decompress`
 * @throws KafkaError CORRUPT_MESSAGE
 */
export function decompressZstd(bytes: Buffer, maxBytes: number, scratch?: Buffer): Buffer {
  const parts = [...decompressFrames(bytes, maxBytes, scratch)]
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
}

/** @throws TooLargeError where the frames themselves say that they come to more */
function refuseLargeFrames(bytes: Buffer, maxBytes: number): void {
  let size = 0
  for (const { contentSize = 0 } of zstdFrames(bytes)) size += contentSize
  if (size > maxBytes) throw new TooLargeError(maxBytes)
}

/** As {@link decompressZstd}, piece by piece; before Node 22.15, a frame is one piece. */
export function zstdSlices(
  bytes: Buffer,
  maxBytes: number,
): Iterable<Buffer> | AsyncIterable<Buffer> {
  if (!isInNode) return decompressFrames(bytes, maxBytes)
  refuseLargeFrames(bytes, maxBytes)
  return streamed((zlib as unknown as NodeZstd).createZstdDecompress, bytes)
}

function* decompressFrames(
  bytes: Buffer,
  maxBytes: number,
  scratch?: Buffer,
): Generator<Buffer, void> {
  refuseLargeFrames(bytes, maxBytes)
  let left = maxBytes
  for (const { start, end, maxSize, contentSize } of zstdFrames(bytes)) {
    const content = decompressZstdBlocks(bytes.subarray(start, end), Math.min(maxSize, left))
    if (content === undefined) {
      if (maxSize > left) throw new TooLargeError(maxBytes)
      throw corrupt("a zstd frame can't be decompressed")
    }
    if (contentSize !== undefined && content.length !== contentSize) {
      throw corrupt('a zstd frame shorter than its length')
    }
    yield copied(content, scratch?.subarray(maxBytes - left))
    left -= content.length
  }
}

/** @param scratch where the copy stands if it fits */
function copied(content: Buffer, scratch: Buffer | undefined): Buffer {
  if (scratch === undefined || content.length > scratch.length) return Buffer.from(content)
  scratch.set(content)
  return scratch.subarray(0, content.length)
}

/** One frame; `level` as libzstd's, 3 by default as in Kafka. */
export function compressZstd(bytes: Buffer, level: number): Buffer {
  compress ??= load()
  return compress(bytes, level)
}
