import { type Codec, join, rechunk, split } from './codec.ts'
import { type Lz4BlockCodec, nativeLz4, portableLz4 } from './lz4-block.ts'
import { corrupt, TooLargeError } from './record-error.ts'

/*
 * LZ4's frame format as Kafka's `Lz4BlockInputStream` reads it: version 1, independent blocks and no
 * dictionary. Bytes after the first frame are ignored, and the content checksum is not verified.
 */

const FRAME_MAGIC = 0x184d2204

const VERSION_1 = 0x40
const VERSION_MASK = 0xc0
const INDEPENDENT_BLOCKS = 0x20
const BLOCK_CHECKSUM = 0x10
const CONTENT_SIZE = 0x08
const CONTENT_CHECKSUM = 0x04
const RESERVED = 0x03

const UNCOMPRESSED_BLOCK = 0x80000000
/** Id 4 means 64 KiB. Each further id, up to 7, means four times as much. */
const BLOCK_SIZE_ID = 4
const BLOCK_BYTES = 64 * 1024
/** The highest compression ratio of a block. */
const MAX_RATIO = 255
const END_MARK = Buffer.alloc(4)

export const lz4: Codec = {
  compress(bytes) {
    const codec = nativeLz4() ?? portableLz4
    const blocks = [...split(bytes, BLOCK_BYTES)].flatMap((part) => writeBlock(part, codec))
    return Buffer.concat([frameHeader(), ...blocks, END_MARK])
  },

  decompress: (bytes, maxBytes) => decompressLz4(bytes, maxBytes, false),

  async *compressStream(chunks) {
    yield frameHeader()
    for await (const part of rechunk(chunks, BLOCK_BYTES)) {
      yield Buffer.concat(writeBlock(part, portableLz4))
    }
    yield END_MARK
  },

  decompressStream: (bytes, maxBytes) => readFrame(bytes, maxBytes, false, portableLz4),
}

/** @param ignoreHeaderChecksum for message format 0, whose clients computed it incorrectly */
export function decompressLz4(
  bytes: Buffer,
  maxBytes: number,
  ignoreHeaderChecksum: boolean,
): Buffer {
  const codec = nativeLz4() ?? portableLz4
  return join([...readFrame(bytes, maxBytes, ignoreHeaderChecksum, codec)])
}

/**
 * Recomputes the frame's header checksum in place, from position `start`. The format specifies 4,
 * after the magic number; message format 0 uses 0 (KAFKA-3160).
 */
export function withHeaderChecksumFrom(frame: Buffer, start: number): Buffer {
  const end = endOfDescriptor(frame[4]!)
  frame[end] = headerChecksum(frame, start, end)
  return frame
}

function frameHeader(): Buffer {
  const header = Buffer.from([0, 0, 0, 0, VERSION_1 | INDEPENDENT_BLOCKS, BLOCK_SIZE_ID << 4, 0])
  header.writeUInt32LE(FRAME_MAGIC)
  return withHeaderChecksumFrom(header, 4)
}

function writeBlock(bytes: Buffer, codec: Lz4BlockCodec): Buffer[] {
  const block = codec.compress(bytes)
  const isSmaller = block.length < bytes.length
  const prefix = Buffer.allocUnsafe(4)
  prefix.writeUInt32LE(isSmaller ? block.length : UNCOMPRESSED_BLOCK + bytes.length)
  return [prefix, isSmaller ? block : bytes]
}

/** Yields the content of each block. */
function* readFrame(
  bytes: Buffer,
  maxBytes: number,
  ignoreHeaderChecksum: boolean,
  codec: Lz4BlockCodec,
): Generator<Buffer> {
  if (readUInt(bytes, 0, 4) !== FRAME_MAGIC) throw corrupt('Invalid LZ4 frame magic')
  const flags = readUInt(bytes, 4, 1)
  const maxBlockBytes = readDescriptor(flags, readUInt(bytes, 5, 1))
  let at = endOfDescriptor(flags)
  const stored = readUInt(bytes, at, 1)
  if (!ignoreHeaderChecksum && headerChecksum(bytes, 4, at) !== stored) {
    throw corrupt('LZ4 frame header checksum mismatch')
  }
  at++
  let total = 0
  for (;;) {
    const prefix = readUInt(bytes, at, 4)
    const size = prefix & ~UNCOMPRESSED_BLOCK
    at += 4
    if (size === 0) break
    if (size > maxBlockBytes) {
      throw corrupt(`LZ4 block has ${size} bytes, more than ${maxBlockBytes}`)
    }
    requireBytes(bytes, at, size)
    const block = bytes.subarray(at, at + size)
    at += size
    const content =
      prefix & UNCOMPRESSED_BLOCK
        ? block
        : codec.decompress(block, Math.min(maxBlockBytes, MAX_RATIO * size))
    if (content === undefined) throw corrupt('Malformed LZ4 block')
    total += content.length
    if (total > maxBytes) throw new TooLargeError(maxBytes)
    if (flags & BLOCK_CHECKSUM) {
      if (readUInt(bytes, at, 4) !== xxHash32(block)) throw corrupt('LZ4 block checksum mismatch')
      at += 4
    }
    yield content
  }
  if (flags & CONTENT_CHECKSUM) requireBytes(bytes, at, 4)
}

/** Validates the frame descriptor and returns the maximum block size in bytes. */
function readDescriptor(flags: number, blockDescriptor: number): number {
  if ((flags & VERSION_MASK) !== VERSION_1) throw corrupt('Unsupported LZ4 frame version')
  if (flags & RESERVED) throw corrupt('LZ4 frame has reserved flags set')
  if (!(flags & INDEPENDENT_BLOCKS)) throw corrupt('LZ4 frame has dependent blocks')
  const blockSizeId = blockDescriptor >>> 4
  if (blockDescriptor & 0x0f || blockSizeId < BLOCK_SIZE_ID || blockSizeId > 7) {
    throw corrupt('LZ4 frame has an invalid block size')
  }
  return BLOCK_BYTES << (2 * (blockSizeId - BLOCK_SIZE_ID))
}

function endOfDescriptor(flags: number): number {
  return 6 + (flags & CONTENT_SIZE ? 8 : 0)
}

function headerChecksum(bytes: Buffer, start: number, end: number): number {
  return (xxHash32(bytes, start, end) >>> 8) & 0xff
}

function readUInt(bytes: Buffer, at: number, size: number): number {
  requireBytes(bytes, at, size)
  return bytes.readUIntLE(at, size)
}

function requireBytes(bytes: Buffer, at: number, size: number): void {
  if (size > bytes.length - at) throw corrupt('Truncated LZ4 frame')
}

const PRIME_1 = 0x9e3779b1
const PRIME_2 = 0x85ebca77
const PRIME_3 = 0xc2b2ae3d
const PRIME_4 = 0x27d4eb2f
const PRIME_5 = 0x165667b1

/** Computes the unsigned XXH32 hash with seed 0, which LZ4 frames use as their checksum. */
export function xxHash32(bytes: Buffer, start = 0, end = bytes.length): number {
  let at = start
  let hash: number
  if (end - start >= 16) {
    let a = (PRIME_1 + PRIME_2) | 0
    let b = PRIME_2 | 0
    let c = 0
    let d = -PRIME_1 | 0
    for (; at <= end - 16; at += 16) {
      a = round(a, bytes.readInt32LE(at))
      b = round(b, bytes.readInt32LE(at + 4))
      c = round(c, bytes.readInt32LE(at + 8))
      d = round(d, bytes.readInt32LE(at + 12))
    }
    hash = rotate(a, 1) + rotate(b, 7) + rotate(c, 12) + rotate(d, 18)
  } else {
    hash = PRIME_5
  }
  hash = (hash + (end - start)) | 0
  for (; at <= end - 4; at += 4) {
    const mixed = (hash + Math.imul(bytes.readInt32LE(at), PRIME_3)) | 0
    hash = Math.imul(rotate(mixed, 17), PRIME_4)
  }
  for (; at < end; at++) {
    const mixed = (hash + Math.imul(bytes[at]!, PRIME_5)) | 0
    hash = Math.imul(rotate(mixed, 11), PRIME_1)
  }
  hash = Math.imul(hash ^ (hash >>> 15), PRIME_2)
  hash = Math.imul(hash ^ (hash >>> 13), PRIME_3)
  return (hash ^ (hash >>> 16)) >>> 0
}

function round(lane: number, word: number): number {
  return Math.imul(rotate((lane + Math.imul(word, PRIME_2)) | 0, 13), PRIME_1)
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits))
}
