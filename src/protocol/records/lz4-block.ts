import { loadAddon } from '../../env/process/native-addon.ts'
import { once } from '../once.ts'

/** A codec for LZ4's block format. */
export interface Lz4BlockCodec {
  /** Compresses at most 64 KiB. */
  compress(bytes: Buffer): Buffer
  /** Returns undefined if the block is malformed or decompresses to more than `maxBytes`. */
  decompress(block: Buffer, maxBytes: number): Buffer | undefined
}

interface Lz4Addon {
  compressSync(bytes: Buffer): Buffer
  uncompressSync(block: Buffer): Buffer
}

/** lz4-napi prefixes a block with its uncompressed size, and treats that size as an upper bound. */
const SIZE_PREFIX_BYTES = 4

/** The `lz4-napi` addon, or undefined if it cannot be loaded. */
export const nativeLz4 = once((): Lz4BlockCodec | undefined => {
  const addon = loadAddon<Lz4Addon>('lz4-napi', '@antoniomuso/lz4-napi')
  if (addon === undefined) return undefined
  return {
    compress: (bytes) => addon.compressSync(bytes).subarray(SIZE_PREFIX_BYTES),
    decompress(block, maxBytes) {
      const prefixed = Buffer.allocUnsafe(SIZE_PREFIX_BYTES + block.length)
      prefixed.writeUInt32LE(maxBytes)
      prefixed.set(block, SIZE_PREFIX_BYTES)
      try {
        return addon.uncompressSync(prefixed)
      } catch {
        return undefined
      }
    },
  }
})

export const portableLz4: Lz4BlockCodec = { compress, decompress }

const MIN_MATCH = 4
/** A length of 15 in a token continues in the following bytes. */
const EXTENDED = 15
/** No match may start in the last 12 bytes of a block, and the last 5 bytes must be literals. */
const MATCH_START_MARGIN = 12
const LAST_LITERALS = 5
const HASH_BITS = 13
/** Below this length, a loop is faster than a native copy. */
const MIN_NATIVE_COPY = 48

function decompress(block: Buffer, maxBytes: number): Buffer | undefined {
  const output = Buffer.allocUnsafe(maxBytes)
  let from = 0
  let to = 0
  // Past the end of the block this returns NaN, which fails the bounds checks below.
  const readLength = (nibble: number): number => {
    let length = nibble
    if (nibble === EXTENDED) {
      do length += block[from]!
      while (block[from++] === 255)
    }
    return length
  }
  while (from < block.length) {
    const token = block[from++]!
    const literals = readLength(token >> 4)
    if (!(literals <= block.length - from && literals <= maxBytes - to)) return undefined
    if (literals >= MIN_NATIVE_COPY) block.copy(output, to, from, from + literals)
    else for (let index = 0; index < literals; index++) output[to + index] = block[from + index]!
    from += literals
    to += literals
    if (from === block.length) return output.subarray(0, to)
    if (block.length - from < 2) return undefined
    const offset = block[from++]! | (block[from++]! << 8)
    const end = to + MIN_MATCH + readLength(token & EXTENDED)
    if (offset === 0 || offset > to || !(end <= maxBytes)) return undefined
    // A match may overlap its own output, which repeats the pattern.
    if (end - to >= MIN_NATIVE_COPY) output.fill(output.subarray(to - offset, to), to, end)
    else for (let at = to; at < end; at++) output[at] = output[at - offset]!
    to = end
  }
  return undefined
}

/** Greedily matches each position against the last one whose first four bytes had the same hash. */
function compress(bytes: Buffer): Buffer {
  const output = Buffer.allocUnsafe(bytes.length + Math.ceil(bytes.length / 255) + 16)
  const positions = new Uint16Array(1 << HASH_BITS)
  let to = 0
  const writeLength = (length: number): void => {
    if (length < EXTENDED) return
    let rest = length - EXTENDED
    for (; rest >= 255; rest -= 255) output[to++] = 255
    output[to++] = rest
  }
  const writeLiterals = (start: number, end: number, matchLength: number): void => {
    output[to++] = (Math.min(end - start, EXTENDED) << 4) | Math.min(matchLength, EXTENDED)
    writeLength(end - start)
    for (let at = start; at < end; at++) output[to++] = bytes[at]!
  }
  let anchor = 0
  for (let at = 1; at + MATCH_START_MARGIN <= bytes.length;) {
    const word = bytes.readInt32LE(at)
    const slot = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS)
    const offset = at - positions[slot]!
    positions[slot] = at
    if (bytes.readInt32LE(at - offset) !== word) {
      at++
      continue
    }
    let end = at + MIN_MATCH
    while (end < bytes.length - LAST_LITERALS && bytes[end] === bytes[end - offset]) end++
    writeLiterals(anchor, at, end - at - MIN_MATCH)
    to = output.writeUInt16LE(offset, to)
    writeLength(end - at - MIN_MATCH)
    anchor = at = end
  }
  writeLiterals(anchor, bytes.length, 0)
  return output.subarray(0, to)
}
