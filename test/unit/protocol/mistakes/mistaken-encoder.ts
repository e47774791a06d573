import crc32 from 'crc-32'
import crc32c from 'crc-32/crc32c.js'
import type { Fields, WireType } from '../../../../src/protocol/codec/field.ts'
import { type AnyMessage, includes } from '../../../../src/protocol/codec/index.ts'
import type { MistakeKind } from '../../../../src/protocol/mistakes/mistake.ts'

type Values = Record<string, unknown>

const SIZES = { bool: 1, int8: 1, int16: 2, uint16: 2, int32: 4, uint32: 4, int64: 8, bigint: 8 }
const NONE = Buffer.alloc(0)
const ZERO = Buffer.of(0)
const join = (...parts: Buffer[]): Buffer => Buffer.concat(parts)

const uvarint = (value: number): Buffer =>
  value >>> 0 < 128 ? Buffer.of(value) : join(Buffer.of((value & 127) | 128), uvarint(value >>> 7))

function bigEndian(value: number | bigint, size: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(value))
  return bytes.subarray(8 - size)
}

/** Encodes a frame with a mistake. It shares only the schemas with the codec and the analysis. */
export class MistakenEncoder {
  /** The number of places so far where the mistake would change the bytes. */
  places = 0
  readonly #isFlexible: boolean
  private readonly message: AnyMessage
  private readonly version: number
  private readonly kind: MistakeKind | undefined
  private readonly place: number | undefined

  /** @param place undefined for everywhere */
  constructor(message: AnyMessage, version: number, kind?: MistakeKind, place?: number) {
    this.message = message
    this.version = version
    this.kind = kind
    this.place = place
    this.#isFlexible = includes(message.flexible, version)
  }

  frame(body: Values): Buffer {
    const { kind, key, name, fields } = this.message
    const header = [this.#int(7, 4)]
    if (kind === 'request') {
      header.unshift(this.#int(key, 2), this.#int(this.version, 2))
      header.push(
        this.#pick(this.#int(6, 2), 'compact-client-id', uvarint(7)),
        Buffer.from('shop-1'),
      )
    }
    const hasTags = this.#isFlexible && name !== 'ApiVersionsResponse'
    header.push(this.#pick(hasTags ? ZERO : NONE, 'header-version', hasTags ? NONE : ZERO))
    const frame = join(...header, this.#struct(fields, body))
    const size = this.#pick(
      this.#int(frame.length, 4),
      'size-includes-itself',
      bigEndian(frame.length + 4, 4),
    )
    return join(this.#pick(size, 'size-missing', NONE), frame)
  }

  batch(): Buffer {
    const varint = (n: number) => this.#pick(uvarint((n << 1) ^ (n >> 31)), 'no-zigzag', uvarint(n))
    const text = (value: string | null) =>
      value === null ? varint(-1) : join(varint(value.length), Buffer.from(value))
    const records = ['order-1', null].map((key, index) => {
      const record = join(
        ZERO,
        varint(5 * index),
        varint(index),
        text(key),
        text('{"total":12}'),
        varint(1),
        text('source'),
        text('web'),
      )
      return join(varint(record.length), record)
    })
    const times = [0, 5].map((delta) => this.#int(1_700_000_000_000 + delta, 8))
    const body = join(
      ZERO,
      ZERO,
      this.#int(1, 4),
      ...times,
      Buffer.alloc(14, 255),
      this.#int(2, 4),
      ...records,
    )
    const crc = this.#pick(this.#int(crc32c.buf(body), 4), 'crc-32', bigEndian(crc32.buf(body), 4))
    return join(Buffer.alloc(8), this.#int(body.length + 9, 4), Buffer.of(0, 0, 0, 0, 2), crc, body)
  }

  #pick(right: Buffer, kind: MistakeKind, wrong: Buffer): Buffer {
    if (kind !== this.kind || right.equals(wrong)) return right
    return this.places++ === this.place || this.place === undefined ? wrong : right
  }

  #int(value: number | bigint, size: number): Buffer {
    return this.#pick(bigEndian(value, size), 'little-endian', bigEndian(value, size).reverse())
  }

  #length(length: number, size: number): Buffer {
    if (!this.#isFlexible)
      return this.#pick(this.#int(length, size), 'compact-length', uvarint(length + 1))
    const compact = this.#pick(uvarint(length + 1), 'no-plus-one', uvarint(Math.max(length, 0)))
    return this.#pick(compact, 'plain-length', bigEndian(length, size))
  }

  #struct(fields: Fields, values: Values): Buffer {
    const parts: Buffer[] = []
    const tagged: Buffer[] = []
    for (const [name, { type, modifiers }] of Object.entries(fields)) {
      const { versions, nullable, tag } = modifiers
      if (!includes(versions, this.version)) continue
      const value = values[name]
      const encode = () => this.#value(type, value, includes(nullable, this.version))
      if (tag === undefined) parts.push(encode())
      // Of the tagged fields, only those with a length can have these mistakes.
      else if (this.#isFlexible && type.kind !== 'uuid' && (value as string | null)?.length) {
        const bytes = encode()
        tagged.push(join(uvarint(tag), uvarint(bytes.length), bytes))
      }
    }
    if (tagged.length > 0) parts.push(uvarint(tagged.length), ...tagged)
    else if (this.#isFlexible) parts.push(this.#pick(ZERO, 'missing-tag-count', NONE))
    return join(...parts)
  }

  #value(type: WireType, value: unknown, isNullable: boolean): Buffer {
    if (type.kind === 'struct') {
      if (value === null) return Buffer.of(255)
      return join(isNullable ? Buffer.of(1) : NONE, this.#struct(type.fields, value as Values))
    }
    const size = type.kind === 'string' ? 2 : 4
    if (value === null) return this.#length(isNullable ? -1 : 0, size)
    switch (type.kind) {
      case 'array': {
        const all = (value as unknown[]).map((each) => this.#value(type.element, each, false))
        return join(this.#length(all.length, size), ...all)
      }
      case 'string':
      case 'bytes':
      case 'records': {
        const bytes = type.kind === 'records' ? this.batch() : Buffer.from(value as string)
        return join(this.#length(bytes.length, size), bytes)
      }
      case 'uuid':
        return Buffer.from(value as string, 'base64url')
      case 'float64':
        return Buffer.from(Float64Array.of(value as number).buffer).reverse()
      default:
        return this.#int(value as number, SIZES[type.kind])
    }
  }
}
