import { invalid } from './record-error.ts'

const TWO_28 = 2 ** 28
const TWO_31 = 2 ** 31

/**
 * A cursor that reads zigzag varints (protobuf's `sint32` and `sint64`, as in v2 records) without
 * allocating. Reading past `end` or beyond the type's range throws a KafkaError with code
 * INVALID_RECORD.
 */
export class VarintReader {
  position = 0
  end = 0
  buffer: Buffer

  constructor(buffer: Buffer) {
    this.buffer = buffer
  }

  /** Points the reader at `buffer`, from `position` (inclusive) to `end` (exclusive). */
  reset(buffer: Buffer, position: number, end: number): void {
    this.buffer = buffer
    this.position = position
    this.end = end
  }

  int8(): number {
    if (this.position >= this.end) throw invalid('Record is truncated')
    return (this.buffer[this.position++]! << 24) >> 24
  }

  varint(): number {
    const short = this.#short()
    const raw = short < 0 ? this.#unsigned32() : short
    return (raw >>> 1) ^ -(raw & 1)
  }

  /** Saturates to ±(2^53 - 1). */
  varlong(): number {
    const short = this.#short()
    return short < 0 ? this.#long() : (short >>> 1) ^ -(short & 1)
  }

  skip(length: number): void {
    if (length < 0 || length > this.end - this.position) throw invalid('Record is truncated')
    this.position += length
  }

  /** A view of the next bytes. */
  bytes(length: number): Buffer {
    const start = this.position
    this.skip(length)
    return this.buffer.subarray(start, start + length)
  }

  /**
   * Reads a varint of up to three bytes, the common case, without zigzag decoding. Returns -1
   * otherwise.
   */
  #short(): number {
    const { buffer, position } = this
    if (position + 3 > this.end) return -1
    const first = buffer[position]!
    if (first < 0x80) {
      this.position = position + 1
      return first
    }
    const second = buffer[position + 1]!
    if (second < 0x80) {
      this.position = position + 2
      return (first & 0x7f) | (second << 7)
    }
    const third = buffer[position + 2]!
    if (third >= 0x80) return -1
    this.position = position + 3
    return (first & 0x7f) | ((second & 0x7f) << 7) | (third << 14)
  }

  #unsigned32(): number {
    let value = 0
    for (let shift = 0; shift < 35; shift += 7) {
      if (this.position >= this.end) throw invalid('Record is truncated')
      const byte = this.buffer[this.position++]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value >>> 0
    }
    throw invalid('Varint is longer than 5 bytes')
  }

  // Three parts of 28, 28 and 8 bits: a double holds the sum exactly as long as it is a safe integer.
  #long(): number {
    let low = 0
    let middle = 0
    let high = 0
    for (let index = 0; index < 10; index++) {
      if (this.position >= this.end) throw invalid('Record is truncated')
      const byte = this.buffer[this.position++]!
      const bits = byte & 0x7f
      if (index < 4) low |= bits << (7 * index)
      else if (index < 8) middle |= bits << (7 * index - 28)
      else high |= bits << (7 * index - 56)
      if (byte < 0x80) return unzigzag(low, middle, high)
    }
    throw invalid('Varlong is longer than 10 bytes')
  }
}

function unzigzag(low: number, middle: number, high: number): number {
  const negative = (low & 1) === 1
  const half = (low >>> 1) + middle * (TWO_28 / 2) + (high & 0xff) * (TWO_28 * TWO_28 * 0.5)
  const value = negative ? -half - 1 : half
  if (value > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER
  return Math.max(value, Number.MIN_SAFE_INTEGER)
}

/** Returns the encoded size of a 32-bit integer in bytes. */
export function sizeOfVarint(value: number): number {
  let rest = ((value << 1) ^ (value >> 31)) >>> 0
  let size = 1
  while (rest > 0x7f) {
    rest >>>= 7
    size++
  }
  return size
}

/** Returns the encoded size of a safe integer in bytes. */
export function sizeOfVarlong(value: number): number {
  if (value >= -TWO_31 && value < TWO_31) return sizeOfVarint(value)
  let half = value < 0 ? -(value + 1) : value
  let size = 1
  for (half = Math.floor(half / 64); half > 0; half = Math.floor(half / 128)) size++
  return size
}

/** Writes a 32-bit integer as a zigzag varint; returns the position after it. */
export function writeVarint(buffer: Buffer, position: number, value: number): number {
  let rest = ((value << 1) ^ (value >> 31)) >>> 0
  let at = position
  while (rest > 0x7f) {
    buffer[at++] = (rest & 0x7f) | 0x80
    rest >>>= 7
  }
  buffer[at++] = rest
  return at
}

/** Writes a safe integer as a zigzag varlong; returns the position after it. */
export function writeVarlong(buffer: Buffer, position: number, value: number): number {
  if (value >= -TWO_31 && value < TWO_31) return writeVarint(buffer, position, value)
  const negative = value < 0
  const half = negative ? -(value + 1) : value
  let at = position
  buffer[at++] = ((half % 64) << 1) | (negative ? 1 : 0) | 0x80
  let rest = Math.floor(half / 64)
  while (rest > 0x7f) {
    buffer[at++] = (rest % 128) | 0x80
    rest = Math.floor(rest / 128)
  }
  buffer[at++] = rest
  return at
}
