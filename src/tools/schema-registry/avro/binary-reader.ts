import { isUtf8Range } from '../decoding/utf8.ts'

/** Eight bytes of a varint hold every safe integer. */
const MAX_NUMBER_SCALE = 2 ** 56

/** Reads the primitives of Avro's binary encoding. The methods throw an Error for malformed data. */
export class BinaryReader {
  bytes: Buffer
  #at = 0
  #start = 0
  #end: number
  /** The end, or the position at which the maximum size is reached. */
  #limit: number

  constructor(bytes: Buffer) {
    this.bytes = bytes
    this.#end = bytes.length
    this.#limit = bytes.length
  }

  /** @param maxBytes limits a file's row, whose end is unknown */
  reset(bytes: Buffer, start: number, end: number, maxBytes = end - start): void {
    this.bytes = bytes
    this.#at = start
    this.#start = start
    this.#end = end
    this.#limit = Math.min(end, start + maxBytes)
  }

  /** The number of bytes read. */
  get position(): number {
    return this.#at - this.#start
  }

  requireEnd(): void {
    const left = this.#end - this.#at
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
    const byte = this.bytes[this.advance(1)]!
    return byte < 0x80 ? (byte >> 1) ^ -(byte & 1) : this.#longerVarint(byte)
  }

  #longerVarint(firstByte: number): number | bigint {
    const first = this.#at - 1
    // Without the sign bit, the scale of the second byte is 64.
    let size = (firstByte & 0x7f) >> 1
    for (let scale = 0x40; 2 * scale < MAX_NUMBER_SCALE; scale *= 0x80) {
      const byte = this.bytes[this.advance(1)]!
      size += (byte & 0x7f) * scale
      if (byte >= 0x80) continue
      if (size >= Number.MAX_SAFE_INTEGER) break
      return (firstByte & 1) === 1 ? -size - 1 : size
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
    if (count >= 0 && count <= this.#end - this.#start) return Number(count)
    throw new Error(`invalid length ${count} at byte ${this.position}`)
  }

  string(): string {
    const from = this.skipString()
    return this.bytes.toString(undefined, from, this.#at)
  }

  /** Checks a string. @returns the index of its first byte */
  skipString(): number {
    const from = this.advance(this.length())
    this.requireUtf8(from)
    return from
  }

  /** Checks the bytes between an index and the current position. */
  requireUtf8(from: number): void {
    if (isUtf8Range(this.bytes, from, this.#at)) return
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
    return items[this.index(items.length)]!
  }

  /** Reads the index of one of a number of enum symbols or union branches. */
  index(count: number): number {
    const index = this.long()
    if (index >= 0 && index < count) return Number(index)
    throw new Error(`invalid enum or union index ${index} at byte ${this.position}`)
  }

  /** Returns the bytes that were read after a {@link position}. */
  since(position: number): Buffer {
    return this.bytes.subarray(this.#start + position, this.#at)
  }

  /** Returns the index of the first byte that it has passed. */
  advance(length: number): number {
    const from = this.#at
    if (from + length > this.#limit) throw this.#overrun(from + length)
    this.#at = from + length
    return from
  }

  #overrun(position: number): Error {
    if (position > this.#end) return new Error('unexpected end of data')
    return new Error(`the row exceeds the limit of ${(this.#limit - this.#start) / 2 ** 20} MiB`)
  }
}
