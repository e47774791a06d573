import { epochNanos, parseDateTime, parseTime } from '../../../util/iso-8601.ts'
import { type Json, JsonNumber } from '../../../util/json.ts'
import { unitNanos } from '../decoding/typed-json.ts'
import { type DecimalSchema, decimalBytes, decimalWarning } from './decimals.ts'
import { isLogical } from './logical.ts'
import type { Primitive, Schema } from './schema.ts'

const UUID = /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i
const UUID_BYTES = 16
/** 9999-12-31, in days since the Unix epoch. */
const LAST_DAY = 2_932_896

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
  if (type === 'decimal') return decimalBytes(schema as DecimalSchema, value)
  if (typeof value !== 'string') return undefined
  if (type === 'uuid') return uuidBytes(schema, value)
  // A long beyond 2^53 is decoded as a string of digits.
  const isTemporal = /date|time/.test(type) && !/^-?\d{16,19}$/.test(value)
  return isTemporal ? temporalNumber(type, value) : undefined
}

/** Tests whether a value with a {@link logicalWarning} has a second reading, as the date 20260115 does. */
export const isAmbiguous = (type: string, value: Json): boolean =>
  type === 'decimal' ||
  (value instanceof JsonNumber && /^(19|2\d)\d\d(0[1-9]|1[0-2])[0-3]\d$/.test(value.text))

/** Returns a warning about a value that a logical type accepts although it may be a mistake. */
export function logicalWarning(schema: Schema, value: Json): string | undefined {
  const type = logicalTypeOf(schema)
  if (type === 'date' && value instanceof JsonNumber && Number(value.text) > LAST_DAY) {
    return 'is after the year 9999 as a number of days since 1970. Write a date such as "2026-01-15"'
  }
  if (typeof value !== 'string') return undefined
  if (type === 'decimal') return decimalWarning(schema as DecimalSchema, value)
  if (type !== 'uuid' || schema.type !== 'string' || isUuid(value)) return undefined
  return 'is not a UUID. It is stored as written, but a consumer that parses UUIDs will reject it'
}

export const isUuid = (text: string): boolean => UUID.test(text)

function uuidBytes({ type }: Schema, text: string): Converted | undefined {
  if (type !== 'fixed' || text.length === UUID_BYTES) return undefined
  return isUuid(text)
    ? Buffer.from(text.replaceAll('-', ''), 'hex')
    : { problem: 'it is not a UUID' }
}

function temporalNumber(type: string, text: string): Converted {
  const [nanos, example] = nanosOf(type, text)
  if (nanos === undefined) return { problem: `expected a valid ISO 8601 value such as ${example}` }
  const unit = unitNanos(type)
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
