import { counted } from '../../util/format.ts'
import { readBigInt64 } from '../big-endian.ts'
import { type UnknownTag, ZERO_UUID } from './field.ts'

/** Thrown for bytes that are not a valid encoding of the message. */
export class DecodeError extends Error {
  /** Where decoding stopped, in bytes from the start of the buffer. */
  readonly offset: number

  constructor(message: string, offset: number, options?: ErrorOptions) {
    super(message, options)
    this.name = 'DecodeError'
    this.offset = offset
  }
}

/** Thrown when the buffer ends before the message does. */
export class EndOfBytesError extends DecodeError {
  /** The minimum number of missing bytes. */
  readonly shortBy: number

  constructor(message: string, offset: number, shortBy: number) {
    super(message, offset)
    this.shortBy = shortBy
  }
}

/** Kafka's limit on the size of a string in bytes, regardless of the length prefix. */
const MAX_STRING_BYTES = 0x7fff
/** Up to this many bytes, building a string in JavaScript is faster than calling the runtime. */
const SHORT_STRING = 8
const TWO_32 = 2 ** 32

/**
 * Maximum total of array elements and unknown tags in one message. Two bytes on the wire can become an
 * object of a hundred bytes, so the frame size alone does not bound memory.
 */
export const MAX_ELEMENTS = 1 << 20

/**
 * Reads Kafka's primitive types sequentially from a buffer. Every method checks bounds and throws
 * {@link DecodeError}. The `field` argument names the field in error messages.
 */
export class Reader {
  readonly buffer: Buffer
  position
  private elementsLeft
  /** The number of bytes after the buffer that were not captured. */
  readonly missing

  constructor(buffer: Buffer, position = 0, elementsLeft = MAX_ELEMENTS, missing = 0) {
    this.buffer = buffer
    this.position = position
    this.elementsLeft = elementsLeft
    this.missing = missing
  }

  get remaining(): number {
    return this.buffer.length - this.position
  }

  bool(field: string): boolean {
    return this.int8(field) !== 0
  }

  int8(field: string): number {
    const at = this.take(1, field)
    return (this.buffer[at]! << 24) >> 24
  }

  int16(field: string): number {
    const at = this.take(2, field)
    const b = this.buffer
    return ((b[at]! << 24) >> 16) | b[at + 1]!
  }

  uint16(field: string): number {
    return this.int16(field) & 0xffff
  }

  int32(field: string): number {
    const at = this.take(4, field)
    const b = this.buffer
    return (b[at]! << 24) | (b[at + 1]! << 16) | (b[at + 2]! << 8) | b[at + 3]!
  }

  uint32(field: string): number {
    return this.int32(field) >>> 0
  }

  /** Saturates outside the safe integer range. */
  int64(field: string): number {
    const high = this.int32(field)
    const value = high * TWO_32 + (this.int32(field) >>> 0)
    if (value > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER
    if (value < Number.MIN_SAFE_INTEGER) return Number.MIN_SAFE_INTEGER
    return value
  }

  bigint(field: string): bigint {
    return readBigInt64(this.buffer, this.take(8, field))
  }

  float64(field: string): number {
    return this.buffer.readDoubleBE(this.take(8, field))
  }

  uuid(field: string): string {
    const at = this.take(16, field)
    const b = this.buffer
    if (b[at] === 0 && b[at + 15] === 0 && isZero(b, at, at + 16)) return ZERO_UUID
    return b.toString('base64url', at, at + 16)
  }

  /** Reads at most five bytes and keeps the low 32 bits, like Java's `ByteUtils`. */
  uvarint(field: string): number {
    let value = this.uint8(field)
    if (value < 0x80) return value
    value &= 0x7f
    for (let shift = 7; shift <= 28; shift += 7) {
      const byte = this.uint8(field)
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    return this.fail(`${field}: varint of more than five bytes`)
  }

  string(field: string): string {
    return this.text(this.int16(field), field)
  }

  nullableString(field: string): string | null {
    const length = this.int16(field)
    return length < 0 ? null : this.text(length, field)
  }

  compactString(field: string): string {
    return this.text(this.uvarint(field) - 1, field)
  }

  nullableCompactString(field: string): string | null {
    const length = this.uvarint(field) - 1
    return length < 0 ? null : this.text(length, field)
  }

  bytes(field: string): Buffer {
    return this.view(this.int32(field), field)
  }

  nullableBytes(field: string): Buffer | null {
    const length = this.int32(field)
    return length < 0 ? null : this.view(length, field)
  }

  compactBytes(field: string): Buffer {
    return this.view(this.uvarint(field) - 1, field)
  }

  nullableCompactBytes(field: string): Buffer | null {
    const length = this.uvarint(field) - 1
    return length < 0 ? null : this.view(length, field)
  }

  /** Reads the length of an array whose elements take at least `minBytes` each. -1 means null. */
  count(field: string, minBytes: number): number {
    return this.checkCount(this.int32(field), field, minBytes)
  }

  compactCount(field: string, minBytes: number): number {
    return this.checkCount(this.uvarint(field) - 1, field, minBytes)
  }

  unknownTag(tag: number, size: number): UnknownTag {
    if (--this.elementsLeft < 0) this.failElements('tagged fields')
    return { tag, data: this.view(size, `tag ${tag}`) }
  }

  fail(message: string): never {
    throw new DecodeError(message, this.position)
  }

  failNull(field: string): never {
    return this.fail(`${field} is null, which this version doesn't allow`)
  }

  private uint8(field: string): number {
    return this.buffer[this.take(1, field)]!
  }

  /** Advances by `length` bytes and returns their start offset. */
  protected take(length: number, field: string): number {
    const at = this.position
    const end = at + length
    if (end > this.buffer.length) this.failShort(length, field)
    this.position = end
    return at
  }

  private failShort(length: number, field: string): never {
    const { position, remaining } = this
    const message = `${field} needs ${counted(length, 'byte')}, but only ${remaining} remain`
    throw new EndOfBytesError(message, position, length - remaining)
  }

  private text(length: number, field: string): string {
    if (length < 0) this.failNull(field)
    if (length > MAX_STRING_BYTES) this.fail(`${field} is a string of ${length} bytes`)
    const at = this.take(length, field)
    if (length <= SHORT_STRING) {
      const short = ascii(this.buffer, at, at + length)
      if (short !== undefined) return short
    }
    return this.buffer.toString('utf8', at, at + length)
  }

  private view(length: number, field: string): Buffer {
    if (length < 0) this.failNull(field)
    const at = this.take(length, field)
    return this.buffer.subarray(at, at + length)
  }

  private checkCount(count: number, field: string, minBytes: number): number {
    if (count < 0) return -1
    if (count * minBytes > this.remaining + this.missing) {
      this.fail(`${field} claims ${count} elements, but only ${this.remaining} bytes remain`)
    }
    this.elementsLeft -= count
    if (this.elementsLeft < 0) this.failElements(field)
    return count
  }

  private failElements(field: string): never {
    return this.fail(`the message has too many elements; the limit was exceeded in ${field}`)
  }
}

function isZero(bytes: Buffer, from: number, to: number): boolean {
  for (let i = from; i < to; i++) if (bytes[i] !== 0) return false
  return true
}

function ascii(bytes: Buffer, from: number, to: number): string | undefined {
  let text = ''
  for (let i = from; i < to; i++) {
    const byte = bytes[i]!
    if (byte >= 0x80) return undefined
    text += String.fromCharCode(byte)
  }
  return text
}
