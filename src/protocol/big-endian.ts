/**
 * Big-endian integers, as Kafka stores them on the wire and in files. A request reads dozens, and V8
 * cannot optimize away the argument checks of Buffer's methods. Out-of-range cases still go to those
 * methods, which throw a descriptive RangeError.
 */

const TWO_32 = 2 ** 32
/**
 * Converts between a bigint and two int32 values. Buffer's methods allocate a bigint for each shift
 * and mask.
 */
const HALVES = new DataView(new ArrayBuffer(8))

export function readInt8(buffer: Buffer, at: number): number {
  const byte = buffer[at]
  return byte === undefined ? buffer.readInt8(at) : (byte << 24) >> 24
}

export function readInt16(buffer: Buffer, at: number): number {
  if (at < 0 || at + 2 > buffer.length) return buffer.readInt16BE(at)
  return ((buffer[at]! << 24) >> 16) | buffer[at + 1]!
}

export function readInt32(buffer: Buffer, at: number): number {
  if (at < 0 || at + 4 > buffer.length) return buffer.readInt32BE(at)
  return (buffer[at]! << 24) | (buffer[at + 1]! << 16) | (buffer[at + 2]! << 8) | buffer[at + 3]!
}

/** Saturates to ±(2^53 - 1). */
export function readInt64(buffer: Buffer, at: number): number {
  const value = readInt32(buffer, at) * TWO_32 + (readInt32(buffer, at + 4) >>> 0)
  if (value > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER
  return Math.max(value, Number.MIN_SAFE_INTEGER)
}

export function readBigInt64(buffer: Buffer, at: number): bigint {
  HALVES.setInt32(0, readInt32(buffer, at))
  HALVES.setInt32(4, readInt32(buffer, at + 4))
  return HALVES.getBigInt64(0)
}

export function writeInt32(buffer: Buffer, at: number, value: number): void {
  if ((value | 0) !== value || at < 0 || at + 4 > buffer.length) {
    buffer.writeInt32BE(value, at)
    return
  }
  buffer[at] = value >> 24
  buffer[at + 1] = value >> 16
  buffer[at + 2] = value >> 8
  buffer[at + 3] = value
}

/** @param value a safe integer */
export function writeInt64(buffer: Buffer, at: number, value: number): void {
  writeInt32(buffer, at, Math.floor(value / TWO_32))
  writeInt32(buffer, at + 4, value | 0)
}

/** @param value a signed 64-bit integer */
export function writeBigInt64(buffer: Buffer, at: number, value: bigint): void {
  HALVES.setBigInt64(0, value)
  writeInt32(buffer, at, HALVES.getInt32(0))
  writeInt32(buffer, at + 4, HALVES.getInt32(4))
}

/** Length of a frame's size prefix. */
export const SIZE_BYTES = 4
