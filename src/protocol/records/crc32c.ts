import { once } from '../once.js'
import { loadNative, loadSse42 } from './native-binary.js'
import { runtimeRequire } from './runtime-require.js'

type Checksum = (bytes: Uint8Array) => number

/** CRC-32C's polynomial, from its lowest bit on. */
const POLYNOMIAL = 0x82f63b78
/**
 * The packages take 2 to 5 ms to load, which a start doesn't need, nor whoever is the first to send a
 * batch. So long as no more than this was summed in all, it isn't worth it.
 */
const FEW_BYTES = 1024 * 1024

const table = once(() => {
  const sums = new Int32Array(256)
  // A CRC is linear: the sum of a byte is that of its lowest bit, XOR that of the others.
  for (let bit = 128, sum = POLYNOMIAL; bit > 0; bit >>= 1) {
    for (let others = 0; others < 256; others += 2 * bit) sums[others + bit] = sum ^ sums[others]!
    sum = (sum >>> 1) ^ (sum & 1 ? POLYNOMIAL : 0)
  }
  return sums
})

function ofFew(buffer: Buffer, start: number, end: number): number {
  const sums = table()
  let sum = -1
  for (let at = start; at < end; at++) sum = (sum >>> 8) ^ sums[(sum ^ buffer[at]!) & 0xff]!
  return ~sum >>> 0
}

/** For any length. */
let checksum: Checksum | undefined
let summedBytes = 0

function load(): Checksum {
  const native = loadSse42('crc32-sse42') ?? loadNative('@node-rs/crc32')
  if (native !== undefined) return (native as { readonly crc32c: Checksum }).crc32c
  const { buf } = runtimeRequire('crc-32/crc32c') as { buf(bytes: Uint8Array): number }
  return (bytes) => buf(bytes) >>> 0
}

/** CRC-32C (Castagnoli, RFC 3720) of the bytes from `start` to `end`, as an unsigned number. */
export function crc32c(buffer: Buffer, start = 0, end = buffer.length): number {
  if (checksum === undefined) {
    summedBytes += end - start
    if (summedBytes <= FEW_BYTES) return ofFew(buffer, start, end)
    checksum = load()
  }
  return checksum(start === 0 && end === buffer.length ? buffer : buffer.subarray(start, end))
}
