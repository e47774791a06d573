import { WireType } from '@bufbuild/protobuf/wire'
import { isUtf8Range } from '../decoding/utf8.ts'

/** Eight bytes of a varint hold every safe integer. */
const MAX_NUMBER_SCALE = 2 ** 56
const MAX_TAG = 2 ** 32 - 1
/** The default recursion limit of Protobuf parsers. */
export const MAX_DEPTH = 100

/**
 * Reads the wire format in a range of a buffer. Unlike the library's reader, it allocates nothing for a
 * field. The methods throw an Error for malformed data.
 */
export class WireReader {
  /** The field number of the last tag. */
  number = 0
  wireType: WireType = WireType.Varint
  bytes: Buffer
  position
  end

  constructor(bytes: Buffer, position = 0, end = bytes.length) {
    this.bytes = bytes
    this.position = position
    this.end = end
  }

  get isAtEnd(): boolean {
    return this.position >= this.end
  }

  /** Reads the next tag. @returns false at the end */
  nextTag(): boolean {
    if (this.isAtEnd) return false
    const tag = Number(this.varint())
    this.number = tag >>> 3
    this.wireType = tag & 7
    if (tag <= MAX_TAG && this.number > 0 && this.wireType <= WireType.Bit32) return true
    throw new Error(`illegal tag: field no ${this.number} wire type ${this.wireType}`)
  }

  /** Reads an unsigned varint. It is a bigint only if it is long, because BigInt arithmetic is slow. */
  varint(): number | bigint {
    const byte = this.bytes[this.advance(1)]!
    return byte < 0x80 ? byte : this.#longerVarint(byte)
  }

  #longerVarint(firstByte: number): number | bigint {
    const first = this.position - 1
    let value = firstByte & 0x7f
    for (let scale = 0x80; scale < MAX_NUMBER_SCALE; scale *= 0x80) {
      const byte = this.bytes[this.advance(1)]!
      value += (byte & 0x7f) * scale
      if (byte >= 0x80) continue
      if (value > Number.MAX_SAFE_INTEGER) break
      return value
    }
    this.position = first
    let long = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.bytes[this.advance(1)]!
      long |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asUintN(64, long)
    }
    throw new Error('invalid varint')
  }

  /** Reads the low 32 bits of a varint, with a sign. */
  int32(): number {
    const value = this.varint()
    return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value))
  }

  /** Passes a length-delimited value. @returns the index of its first byte */
  skipDelimited(): number {
    return this.advance(Number(this.varint()))
  }

  /** Limits the reader to a length-delimited value. @returns the previous end, which the caller restores */
  enter(): number {
    const { end } = this
    const start = this.skipDelimited()
    this.end = this.position
    this.position = start
    return end
  }

  /** Passes a string. @returns whether it is valid UTF-8 */
  skipString(): boolean {
    const start = this.skipDelimited()
    return isUtf8Range(this.bytes, start, this.position)
  }

  /** Passes the value of the last tag, or a packed value. */
  skip(wireType = this.wireType, depth = 0): void {
    if (wireType === WireType.Varint) this.varint()
    else if (wireType === WireType.Bit64) this.advance(8)
    else if (wireType === WireType.Bit32) this.advance(4)
    else if (wireType === WireType.LengthDelimited) this.skipDelimited()
    else if (wireType === WireType.StartGroup) this.skipGroup(depth)
    else throw new Error('unmatched end-group tag')
  }

  /** Passes the group that the last tag has started. @returns the end of its fields */
  skipGroup(depth = 0): number {
    if (depth >= MAX_DEPTH)
      throw new Error(`the record is nested more than ${MAX_DEPTH} levels deep`)
    const { number, position: start } = this
    for (let end = start; this.nextTag(); end = this.position) {
      if (this.wireType !== WireType.EndGroup) this.skip(this.wireType, depth + 1)
      else if (this.number === number) return end
      else throw new Error('invalid end group tag')
    }
    throw new Error('premature EOF')
  }

  /** Returns the previous position. */
  advance(length: number): number {
    const start = this.position
    if (start + length > this.end) throw new Error('premature EOF')
    this.position = start + length
    return start
  }
}
