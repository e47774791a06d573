import {
  epochNanos,
  NANOS_PER_DAY,
  NANOS_PER_MS,
  parseDateTime,
  parseTime,
} from '../../util/iso-8601.js'
import { type Json, JsonNumber } from '../../util/json.js'
import { decimal } from '../json/decimal.js'
import { isLogical } from './logical.js'
import type { FixedSchema, Primitive, Schema } from './schema.js'

/** Limits the digits and the scale of a decimal, because converting it takes superlinear time. */
const MAX_DECIMAL_DIGITS = 1000
const NUMERIC = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/
const UUID = /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i
const UUID_BYTES = 16
const UNIT_NANOS: Readonly<Record<string, bigint>> = {
  millis: NANOS_PER_MS,
  micros: 1000n,
  nanos: 1n,
}

/** The value of the underlying type, or the reason why there is none. */
export type Converted = bigint | Buffer | { readonly problem: string }

/** Returns the name of a schema's logical type, if it has a valid one. */
export const logicalTypeOf = (schema: Schema): string | undefined =>
  isLogical(schema) ? ((schema as Primitive).attributes.get('logicalType') as string) : undefined

/**
 * Converts the readable form of a logical type: a decimal number, a UUID, or ISO 8601 text. Returns
 * undefined if the value is to be read as the underlying type.
 */
export function fromReadable(schema: Schema, value: Json): Converted | undefined {
  const type = logicalTypeOf(schema)
  if (type === undefined) return undefined
  if (type === 'decimal') {
    const text = value instanceof JsonNumber ? value.text : value
    return typeof text === 'string' ? decimalBytes(schema as DecimalSchema, text) : undefined
  }
  if (typeof value !== 'string') return undefined
  if (type === 'uuid') return uuidBytes(schema, value)
  // A long beyond 2^53 is decoded as a string of digits.
  const isTemporal = /date|time/.test(type) && !/^-?\d{16,19}$/.test(value)
  return isTemporal ? temporalNumber(type, value) : undefined
}

/** Formats the bytes of a decimal or UUID. Returns undefined for other types. */
export function toReadable(schema: Schema, bytes: Buffer): string | undefined {
  const type = logicalTypeOf(schema)
  if (type === 'uuid') {
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  }
  if (type !== 'decimal' || bytes.length === 0 || bytes.length > MAX_DECIMAL_DIGITS)
    return undefined
  const scale = attribute(schema as DecimalSchema, 'scale')
  const unscaled = BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`))
  if (scale === 0) return String(unscaled)
  if (scale > MAX_DECIMAL_DIGITS) return `${unscaled}e-${scale}`
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

type DecimalSchema = Primitive | FixedSchema

const attribute = ({ attributes }: DecimalSchema, name: string): number =>
  Number(attributes.get(name) ?? 0)

/** Returns the unscaled integer in big-endian two's complement, or undefined if the text is not numeric. */
function decimalBytes(schema: DecimalSchema, text: string): Converted | undefined {
  const [, sign, whole, fraction, power = ''] = NUMERIC.exec(text) ?? []
  if (sign === undefined) return undefined
  const precision = Math.min(attribute(schema, 'precision'), MAX_DECIMAL_DIGITS)
  const scale = attribute(schema, 'scale')
  const tooLong = { problem: `it exceeds the precision of ${precision} digits at scale ${scale}` }
  if (text.length > 2 * MAX_DECIMAL_DIGITS) return tooLong
  const { digits, exponent } = decimal(`${whole || 0}.${fraction || 0}${power}`)
  const zeros = digits === 0n ? 0 : exponent + scale
  if (zeros < 0) return { problem: `it has more than ${scale} decimal places` }
  if (String(digits).length + zeros > precision) return tooLong
  const unscaled = (sign === '-' ? -digits : digits) * 10n ** BigInt(zeros)
  const bits = (unscaled < 0n ? ~unscaled : unscaled).toString(2).length + 1
  const size = schema.type === 'fixed' ? schema.size : Math.ceil(bits / 8)
  const hex = BigInt.asUintN(8 * size, unscaled).toString(16)
  return Buffer.from(hex.padStart(2 * size, '0'), 'hex')
}

function uuidBytes({ type }: Schema, text: string): Converted | undefined {
  if (type === 'fixed' && text.length === UUID_BYTES) return undefined
  if (!UUID.test(text)) return { problem: 'it is not a UUID' }
  return type === 'fixed' ? Buffer.from(text.replaceAll('-', ''), 'hex') : undefined
}

function temporalNumber(type: string, text: string): Converted {
  const [nanos, example] = nanosOf(type, text)
  if (nanos === undefined) return { problem: `expected a valid ISO 8601 value such as ${example}` }
  const unit = UNIT_NANOS[type.slice(type.lastIndexOf('-') + 1)] ?? NANOS_PER_DAY
  return nanos % unit === 0n ? nanos / unit : { problem: 'it is more precise than the type' }
}

function nanosOf(type: string, text: string): [nanos: bigint | undefined, example: string] {
  if (type.startsWith('time-')) return [parseTime(text), '10:00:00']
  const parsed = parseDateTime(text)
  if (type === 'date') return [parsed?.localNanos, '2026-01-15']
  if (!type.startsWith('local-')) return [parsed && epochNanos(parsed), '2026-01-15T10:00:00Z']
  const nanos = parsed?.offsetNanos === undefined ? parsed?.localNanos : undefined
  return [nanos, '2026-01-15T10:00:00, without a time zone']
}
