import snappyjs from 'snappyjs'
import { loadAddon } from '../../env/process/native-addon.ts'
import { once } from '../once.ts'
import { type Codec, join, rechunk, split } from './codec.ts'
import { corrupt, TooLargeError } from './record-error.ts'

/*
 * Kafka's Java client writes snappy-java's "xerial" framing: a header, then blocks that each have a
 * 4-byte big-endian length prefix. librdkafka writes one raw block. Like Kafka, samsa reads both.
 */

/** The magic, the version and the oldest compatible version. */
const XERIAL_HEADER = Buffer.from('82534e41505059000000000100000001', 'hex')
const XERIAL_MAGIC_BYTES = 8
const BLOCK_BYTES = 32 * 1024

/** A codec for raw snappy blocks. */
export interface SnappyBlockCodec {
  compress(bytes: Buffer): Buffer
  /** @throws KafkaError CORRUPT_MESSAGE */
  decompress(block: Buffer): Buffer
}

/**
 * A 3-byte literal. snappyjs requires four bytes after a long-form literal tag even where the format
 * does not. The literal falls beyond the declared length, so it is not part of the output.
 */
const PADDING = Buffer.from([2 << 2, 0, 0, 0])

export const portableSnappy: SnappyBlockCodec = {
  compress: (bytes) => snappyjs.compress(bytes),
  decompress(block) {
    const { size, start } = readPreamble(block)
    // snappyjs returns wrong data instead of an error for truncated or overlong input.
    if (measureElements(block, start) !== size) throw corrupt('Malformed snappy block')
    return snappyjs.uncompress(Buffer.concat([block, PADDING]), size)
  },
}

interface SnappyAddon {
  compressSync(bytes: Buffer): Buffer
  uncompressSync(block: Buffer): Buffer
}

/** The `snappy` addon, or undefined if it cannot be loaded. */
export const nativeSnappy = once((): SnappyBlockCodec | undefined => {
  const addon = loadAddon<SnappyAddon>('snappy', '@napi-rs/snappy')
  if (addon === undefined) return undefined
  return {
    compress: (bytes) => addon.compressSync(bytes),
    decompress(block) {
      try {
        return addon.uncompressSync(block)
      } catch {
        // The addon also rejects some valid encodings, and all brokers must accept the same batches.
        return portableSnappy.decompress(block)
      }
    },
  }
})

export const snappy: Codec = {
  compress(bytes) {
    const codec = nativeSnappy() ?? portableSnappy
    const blocks = [...split(bytes, BLOCK_BYTES)].flatMap((part) => writeBlock(part, codec))
    return Buffer.concat([XERIAL_HEADER, ...blocks])
  },

  decompress: (bytes, maxBytes) =>
    join([...readBlocks(bytes, maxBytes, nativeSnappy() ?? portableSnappy)]),

  async *compressStream(chunks) {
    yield XERIAL_HEADER
    for await (const part of rechunk(chunks, BLOCK_BYTES)) {
      yield Buffer.concat(writeBlock(part, portableSnappy))
    }
  },

  // A block is decompressed as a whole, and expands at most 22 times.
  decompressStream: (bytes, maxBytes) => readBlocks(bytes, maxBytes, portableSnappy),
}

function writeBlock(bytes: Buffer, codec: SnappyBlockCodec): Buffer[] {
  const block = codec.compress(bytes)
  const prefix = Buffer.allocUnsafe(4)
  prefix.writeInt32BE(block.length)
  return [prefix, block]
}

function* readBlocks(bytes: Buffer, maxBytes: number, codec: SnappyBlockCodec): Generator<Buffer> {
  let total = 0
  for (const block of isXerialHeader(bytes, 0) ? xerialBlocks(bytes) : [bytes]) {
    total += readPreamble(block).size
    if (total > maxBytes) throw new TooLargeError(maxBytes)
    yield codec.decompress(block)
  }
}

function* xerialBlocks(bytes: Buffer): Generator<Buffer> {
  // Like snappy-java, ignore trailing bytes that are too few for a length prefix.
  for (let at = 0; bytes.length - at >= 4;) {
    const size = bytes.readInt32BE(at)
    // Streams may be concatenated. The magic reads as a negative length.
    if (size < 0 && isXerialHeader(bytes, at)) {
      at += XERIAL_HEADER.length
      continue
    }
    at += 4
    if (size < 0 || size > bytes.length - at) throw corrupt('Truncated snappy stream')
    yield bytes.subarray(at, at + size)
    at += size
  }
}

export function isXerialHeader(bytes: Buffer, at: number): boolean {
  return (
    bytes.length - at >= XERIAL_HEADER.length &&
    XERIAL_HEADER.compare(bytes, at, at + XERIAL_MAGIC_BYTES, 0, XERIAL_MAGIC_BYTES) === 0
  )
}

/** Reads a block's declared uncompressed size and the position of its first element. */
function readPreamble(block: Buffer): { size: number; start: number } {
  let start = 0
  let size = 0
  for (let shift = 0; ; shift += 7) {
    if (start >= block.length || shift > 28) throw corrupt('Snappy block has no valid length')
    const byte = block[start++]!
    size += (byte & 0x7f) * 2 ** shift
    if (byte < 0x80) break
  }
  // No element produces more than 64 bytes. Reject an impossible size before it is allocated.
  if (size > 64 * (block.length - start)) {
    throw corrupt('Snappy block is shorter than its declared length')
  }
  return { size, start }
}

/** Returns the number of bytes that a block's elements produce, or -1 if one of them is malformed. */
function measureElements(block: Buffer, start: number): number {
  let size = 0
  let at = start
  while (at < block.length) {
    const tag = block[at++]!
    const kind = tag & 3
    let length = (tag >> 2) + 1
    // The operand is a long literal's length, or the offset of a copy.
    const operandBytes = kind === 0 ? Math.max(0, length - 60) : 1 << (kind - 1)
    if (operandBytes > block.length - at) return -1
    let operand = 0
    for (let index = operandBytes - 1; index >= 0; index--) {
      operand = operand * 256 + block[at + index]!
    }
    at += operandBytes
    if (kind === 0) {
      if (operandBytes > 0) length = operand + 1
      at += length
    } else {
      if (kind === 1) {
        length = ((tag >> 2) & 7) + 4
        operand += (tag >> 5) << 8
      }
      if (operand === 0 || operand > size) return -1
    }
    size += length
  }
  return at === block.length ? size : -1
}
