import { WireType } from '@bufbuild/protobuf/wire'
import { isUtf8Range } from '../decoding/utf8.ts'

/** A varint below this value is exact as a `number`. */
const MAX_NUMBER_SCALE = 2 ** 49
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
  readonly bytes: Buffer
  position
  readonly end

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
    const first = this.position
    let value = 0
    for (let scale = 1; scale < MAX_NUMBER_SCALE; scale *= 0x80) {
      const byte = this.bytes[this.advance(1)]!
      value += (byte & 0x7f) * scale
      if (byte < 0x80) return value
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

  /** Returns a reader of a length-delimited value. */
  delimited(): WireReader {
    const start = this.skipDelimited()
    return new WireReader(this.bytes, start, this.position)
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
    else if (wireType === WireType.StartGroup) this.group(depth)
    else throw new Error('unmatched end-group tag')
  }

  /** Returns a reader of the fields of the group that the last tag has started. */
  group(depth = 0): WireReader {
    if (depth >= MAX_DEPTH)
      throw new Error(`the record is nested more than ${MAX_DEPTH} levels deep`)
    const { number, position: start } = this
    for (let end = start; this.nextTag(); end = this.position) {
      if (this.wireType !== WireType.EndGroup) this.skip(this.wireType, depth + 1)
      else if (this.number === number) return new WireReader(this.bytes, start, end)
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

  /** The bytes that are left, as a view. */
  get rest(): Buffer {
    return this.bytes.subarray(this.position, this.end)
  }
}
