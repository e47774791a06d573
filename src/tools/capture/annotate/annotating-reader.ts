import { plural } from '../../../util/format.ts'
import type { Annotation, AnnotationType } from './annotation.ts'
import type { Content } from './content.ts'
import type { Context } from './context.ts'

/** Aborts the current range, whose remaining bytes become one annotation. */
class RangeAborted extends Error {
  readonly path: string
  readonly type: 'malformed' | 'omitted'

  constructor(path: string, type: 'malformed' | 'omitted', reason: string) {
    super(reason)
    this.path = path
    this.type = type
  }
}

/** Explains a value. */
type Note<Value> = (value: Value) => string | undefined

const VARINT_BYTES = 5
const VARLONG_BYTES = 10

/** Reads consecutive values from a buffer and records an annotation for each. */
export class AnnotatingReader {
  readonly annotations: Annotation[] = []
  /** If set, truncation is expected, and this is reported instead of an error. */
  truncationReason: string | undefined
  #end: number
  readonly bytes: Buffer
  readonly context: Context
  position

  constructor(bytes: Buffer, context: Context, position = 0) {
    this.bytes = bytes
    this.context = context
    this.position = position
    this.#end = bytes.length
  }

  /** The bytes remaining in the current range. */
  get remaining(): number {
    return this.#end - this.position
  }

  int8(path: string, note?: Note<number>): number {
    return this.#read(path, 'int8', 1, (at) => this.bytes.readInt8(at), note)
  }

  int16(path: string, note?: Note<number>): number {
    return this.#read(path, 'int16', 2, (at) => this.bytes.readInt16BE(at), note)
  }

  int32(path: string, note?: Note<number>): number {
    return this.#read(path, 'int32', 4, (at) => this.bytes.readInt32BE(at), note)
  }

  uint32(path: string, note?: Note<number>): number {
    return this.#read(path, 'uint32', 4, (at) => this.bytes.readUInt32BE(at), note)
  }

  int64(path: string, note?: Note<number | bigint>): number | bigint {
    return this.#read(path, 'int64', 8, (at) => toSafeNumber(this.bytes.readBigInt64BE(at)), note)
  }

  /** A zigzag varint of at most 32 bits. */
  varint(path: string, note?: Note<number>): number {
    const zigzag = (raw: bigint) => unzigzag(raw, 32)
    const read = this.#varint(path, 'varint', VARINT_BYTES, zigzag, note as Note<number | bigint>)
    return read as number
  }

  /** A zigzag varint of at most 64 bits. */
  varlong(path: string, note?: Note<number | bigint>): number | bigint {
    return this.#varint(path, 'varlong', VARLONG_BYTES, (raw) => unzigzag(raw, 64), note)
  }

  /** An unsigned varint of at most 64 bits. */
  uvarint(path: string, note?: Note<number | bigint>): number | bigint {
    return this.#varint(path, 'uvarint', VARLONG_BYTES, toSafeNumber, note)
  }

  /** A little-endian 64-bit float or integer, as in Protobuf. */
  littleEndian64(path: string, isFloat: boolean, note?: Note<number | bigint>): number | bigint {
    if (isFloat) return this.#read(path, 'float64', 8, (at) => this.bytes.readDoubleLE(at), note)
    return this.#read(path, 'int64', 8, (at) => toSafeNumber(this.bytes.readBigInt64LE(at)), note)
  }

  text(path: string, length: number): string {
    return this.#read(path, 'string', length, (at) => this.bytes.toString('utf8', at, at + length))
  }

  /** @param content the structure of the bytes, if it is known */
  data(path: string, length: number, content?: Content): Buffer {
    const view = (at: number) => this.bytes.subarray(at, at + length)
    return this.#read(path, 'bytes', length, view, undefined, content)
  }

  /** Marks the rest of the current range as malformed. */
  fail(path: string, reason: string): never {
    throw new RangeAborted(path, 'malformed', reason)
  }

  /** Marks the rest of the current range as omitted. */
  omit(path: string, reason: string): never {
    throw new RangeAborted(path, 'omitted', reason)
  }

  /** Marks the last value and the rest of the current range as malformed. */
  reject(reason: string): never {
    const { path, offset } = this.annotations.pop()!
    this.position = offset
    return this.fail(path, reason)
  }

  /**
   * Runs `read` on a range of the next `length` bytes. If it fails, the rest of the range becomes one
   * annotation with the reason, and reading continues after the range.
   *
   * @returns the result of `read`, or undefined if it failed
   */
  within<T>(length: number, read: () => T): T | undefined {
    const outer = this.#end
    this.#end = this.position + length
    try {
      return read()
    } catch (error) {
      if (!(error instanceof RangeAborted)) throw error
      const { path, type, message: value } = error
      this.annotations.push({ path, offset: this.position, length: this.remaining, type, value })
      this.position = this.#end
      return undefined
    } finally {
      this.#end = outer
    }
  }

  #read<Value extends number | bigint | string | Buffer>(
    path: string,
    type: AnnotationType,
    length: number,
    read: (at: number) => Value,
    note?: Note<Value>,
    content?: Content,
  ): Value {
    if (length > this.remaining) this.#failTruncated(path, length)
    const value = read(this.position)
    this.#add(path, type, length, value, note?.(value), content)
    return value
  }

  #add(
    path: string,
    type: AnnotationType,
    length: number,
    value: unknown,
    note: string | undefined,
    content?: Content,
  ): void {
    if (this.context.annotations <= 0) this.omit(path, LIMIT_REASON)
    this.context.annotations--
    const more = { ...(note !== undefined && { note }), ...(content && { content }) }
    this.annotations.push({ path, offset: this.position, length, type, value, ...more })
    this.position += length
  }

  #failTruncated(path: string, length: number): never {
    if (this.truncationReason !== undefined) this.omit(path, this.truncationReason)
    const unit = plural(length, 'byte')
    return this.fail(path, `${path} needs ${length} ${unit}, but only ${this.remaining} remain`)
  }

  #varint(
    path: string,
    type: 'varint' | 'varlong' | 'uvarint',
    maxBytes: number,
    decode: (raw: bigint) => number | bigint,
    note?: Note<number | bigint>,
  ): number | bigint {
    let raw = 0n
    for (let length = 1; length <= maxBytes; length++) {
      if (length > this.remaining) this.#failTruncated(path, length)
      const byte = this.bytes[this.position + length - 1]!
      raw |= BigInt(byte & 0x7f) << BigInt(7 * (length - 1))
      if (byte >= 0x80) continue
      const value = decode(raw)
      this.#add(path, type, length, value, note?.(value))
      if (type !== 'uvarint' && raw !== 0n) {
        Object.assign(this.annotations.at(-1)!, { encoding: `zigzag: ${raw} means ${value}` })
      }
      return value
    }
    return this.fail(path, `${path} is a ${type} of more than ${maxBytes} bytes`)
  }
}

/** The reason given when the annotation budget is exhausted. */
export const LIMIT_REASON = 'the display limit was reached'

function unzigzag(raw: bigint, bits: number): number | bigint {
  return toSafeNumber(BigInt.asIntN(bits, (BigInt.asUintN(bits, raw) >> 1n) ^ -(raw & 1n)))
}

/** Converts to a number if that is lossless. */
export function toSafeNumber(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}
