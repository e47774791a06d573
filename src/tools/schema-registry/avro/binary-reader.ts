import { isUtf8Range } from '../decoding/utf8.ts'

/** A varint of up to this number of bits is exact as a `number`. */
const MAX_NUMBER_SCALE = 2 ** 49

/** Reads the primitives of Avro's binary encoding. The methods throw an Error for malformed data. */
export class BinaryReader {
  #at: number
  private readonly bytes: Buffer
  private readonly start
  private readonly end
  private readonly maxBytes

  /** @param maxBytes limits a file's row, whose end is unknown */
  constructor(bytes: Buffer, start = 0, end = bytes.length, maxBytes = Number.POSITIVE_INFINITY) {
    this.bytes = bytes
    this.start = start
    this.end = end
    this.maxBytes = maxBytes
    this.#at = start
  }

  /** The number of bytes read. */
  get position(): number {
    return this.#at - this.start
  }

  requireEnd(): void {
    const left = this.end - this.#at
    if (left > 0) throw new Error(`${left} trailing bytes after the value`)
  }

  boolean(): boolean {
    const byte = this.bytes[this.advance(1)]!
    if (byte <= 1) return byte === 1
    throw new Error(`invalid boolean ${byte} at byte ${this.position}`)
  }

  int(): number {
    const value = this.long()
    const int = Number(value)
    if (int === (int | 0)) return int
    throw new Error(`invalid int ${value} at byte ${this.position}`)
  }

  /** Returns a bigint only for a long varint, because BigInt arithmetic is slow. */
  long(): number | bigint {
    const first = this.#at
    let value = 0
    for (let scale = 1; scale < MAX_NUMBER_SCALE; scale *= 0x80) {
      const byte = this.bytes[this.advance(1)]!
      value += (byte & 0x7f) * scale
      if (byte >= 0x80) continue
      const isNegative = (this.bytes[first]! & 1) === 1
      return isNegative ? -(value + 1) / 2 : value / 2
    }
    this.#at = first
    return this.#bigLong()
  }

  #bigLong(): bigint {
    let value = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.bytes[this.advance(1)]!
      value |= BigInt(byte & 0x7f) << shift
      if (byte >= 0x80) continue
      if (value >> 64n > 0n) throw new Error(`the varint at byte ${this.position} exceeds 64 bits`)
      return (value >> 1n) ^ -(value & 1n)
    }
    throw new Error(`unterminated varint at byte ${this.position}`)
  }

  float(type: 'float' | 'double'): number {
    if (type === 'float') return this.bytes.readFloatLE(this.advance(4))
    return this.bytes.readDoubleLE(this.advance(8))
  }

  /** Reads the length of a string or of bytes. */
  length(): number {
    const count = this.long()
    if (count >= 0 && count <= this.end - this.start) return Number(count)
    throw new Error(`invalid length ${count} at byte ${this.position}`)
  }

  string(): string {
    const from = this.skipString()
    return this.bytes.toString(undefined, from, this.#at)
  }

  /** Checks a string. @returns the index of its first byte */
  skipString(): number {
    const from = this.advance(this.length())
    if (isUtf8Range(this.bytes, from, this.#at)) return from
    throw new Error(`invalid UTF-8 in the string that ends at byte ${this.position}`)
  }

  /** Reads the number of items in a block. A negative count is followed by the size in bytes. */
  blockCount(): number {
    const count = Number(this.long())
    if (count < 0) this.long()
    return Math.abs(count)
  }

  /** Reads an enum symbol or a union branch. */
  oneOf<Item>(items: readonly Item[]): Item {
    const index = this.long()
    const item = items[Number(index)]
    if (item !== undefined) return item
    throw new Error(`invalid enum or union index ${index} at byte ${this.position}`)
  }

  /** Returns the bytes that were read after a {@link position}. */
  since(position: number): Buffer {
    return this.bytes.subarray(this.start + position, this.#at)
  }

  take(length: number): Buffer {
    return this.bytes.subarray(this.advance(length), this.#at)
  }

  /** Returns the index of the first byte that it has passed. */
  advance(length: number): number {
    const from = this.#at
    if (from + length > this.end) throw new Error('unexpected end of data')
    if (from + length - this.start > this.maxBytes)
      throw new Error(`the row exceeds the limit of ${this.maxBytes / 2 ** 20} MiB`)
    this.#at = from + length
    return from
  }
}
