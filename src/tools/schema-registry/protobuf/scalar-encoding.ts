/** Checks and writes scalars in the forms that ProtoJSON allows. */
import { type JsonValue, ScalarType } from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import type { FieldLayout } from './layout.ts'
import type { Integer, WireWriter } from './wire-writer.ts'

const { INT32, UINT32, SINT32, FIXED32, SFIXED32, INT64, UINT64, SINT64, FIXED64, SFIXED64 } =
  ScalarType
const { FLOAT, DOUBLE, BOOL, STRING, BYTES } = ScalarType
const MAX_SHOWN_LENGTH = 30
const SHORT_INTEGER = /^-?\d{1,15}$/

/** A JSON value, or decoded Base64. */
export type Scalar = JsonValue | Uint8Array

interface IntegerType {
  readonly name: string
  readonly isLong: boolean
  readonly min: number
  /** The first integer after the range. */
  readonly limit: number
}

const SIGNED_32: IntegerType = {
  name: 'number (int32)',
  isLong: false,
  min: -(2 ** 31),
  limit: 2 ** 31,
}
const UNSIGNED_32: IntegerType = { name: 'number (uint32)', isLong: false, min: 0, limit: 2 ** 32 }
const SIGNED_64: IntegerType = {
  name: 'bigint (int64)',
  isLong: true,
  min: -(2 ** 63),
  limit: 2 ** 63,
}
const UNSIGNED_64: IntegerType = { name: 'bigint (uint64)', isLong: true, min: 0, limit: 2 ** 64 }
const INTEGER_TYPES: Partial<Record<ScalarType, IntegerType>> = {
  [INT32]: SIGNED_32,
  [SINT32]: SIGNED_32,
  [SFIXED32]: SIGNED_32,
  [UINT32]: UNSIGNED_32,
  [FIXED32]: UNSIGNED_32,
  [INT64]: SIGNED_64,
  [SINT64]: SIGNED_64,
  [SFIXED64]: SIGNED_64,
  [UINT64]: UNSIGNED_64,
  [FIXED64]: UNSIGNED_64,
}

export const isLong = (type: ScalarType): boolean => INTEGER_TYPES[type]?.isLong === true

/** Describes a value as the library's errors for the well-known types do. */
export function describeValue(value: Scalar): string {
  if (Array.isArray(value)) return `Array(${value.length})`
  if (typeof value !== 'string')
    return value !== null && typeof value === 'object' ? 'object' : String(value)
  return value.length > MAX_SHOWN_LENGTH ? 'string' : `"${value.replaceAll('"', '\\"')}"`
}

const mismatch = (name: string, value: Scalar): string =>
  `expected ${name}, got ${describeValue(value)}`

const outOfRange = (name: string, text: string): string => `expected ${name}: ${text} out of range`

/** Returns the number that a string contains, or else the value. */
function unquoted<Value extends Scalar>(value: Value): Value | number {
  if (typeof value !== 'string' || value === '' || value.trim() !== value) return value
  const number = Number(value)
  return Number.isNaN(number) ? value : number
}

/** Converts the name of a map's member to a value, which is equal for equal keys. */
export function mapKeyOf(name: string, type: ScalarType): string | number | boolean {
  if (type === STRING) return name
  if (type === BOOL) return name === 'true' || name === 'false' ? name === 'true' : name
  if (!isLong(type)) return unquoted(name)
  return name.replace(/^-?0+$/, '0').replace(/^(-?)0+(?=\d)/, '$1')
}

/**
 * Writes a value without its tag. An enum's value is its number.
 *
 * @returns the reason why the value does not match the type, if it does not
 */
export function writeScalar(
  output: WireWriter,
  field: FieldLayout,
  value: Scalar,
): string | undefined {
  switch (field.scalar) {
    case STRING:
      if (typeof value !== 'string') return mismatch('string', value)
      if (!value.isWellFormed()) return 'expected string: invalid UTF8'
      output.sized(Buffer.from(value))
      return undefined
    case BYTES:
      if (!(value instanceof Uint8Array)) return mismatch('Uint8Array', value)
      output.sized(value)
      return undefined
    case BOOL:
      if (typeof value !== 'boolean') return mismatch('boolean', value)
      output.varint(value ? 1 : 0)
      return undefined
    case FLOAT:
    case DOUBLE:
      return writeFloat(output, field.scalar === FLOAT, value)
    default: {
      const integer = checkedInteger(field, value)
      if (typeof integer === 'string') return integer
      if (field.wireType === WireType.Bit32) output.fixed32(integer)
      else if (field.wireType === WireType.Bit64) output.fixed64(integer)
      else if (field.scalar === SINT32 || field.scalar === SINT64) output.zigZag(integer)
      else output.varint(integer)
      return undefined
    }
  }
}

function writeFloat(output: WireWriter, isFloat: boolean, value: Scalar): string | undefined {
  const name = isFloat ? 'number (float32)' : 'number (float64)'
  const isWord = value === 'NaN' || value === 'Infinity' || value === '-Infinity'
  const number = isWord ? Number(value) : unquoted(value)
  if (typeof number !== 'number' || !(isWord || Number.isFinite(number)))
    return mismatch(name, value)
  if (isFloat && !isWord && !Number.isFinite(Math.fround(number)))
    return outOfRange(name, number.toFixed(0))
  if (isFloat) output.float(number)
  else output.double(number)
  return undefined
}

/** Returns an integer, or the reason for a mismatch. */
function checkedInteger(field: FieldLayout, value: Scalar): Integer | string {
  const type = INTEGER_TYPES[field.scalar ?? INT32]!
  if (type.isLong) return checkedLong(type, value)
  const number = unquoted(value)
  const isUnknownSymbol =
    field.enum?.open === false && field.enum.value[number as number] === undefined
  if (typeof number !== 'number' || !Number.isInteger(number) || isUnknownSymbol)
    return mismatch(String(field.enum ?? type.name), number)
  if (number >= type.min && number < type.limit) return number
  return outOfRange(String(field.enum ?? type.name), number.toFixed(0))
}

function checkedLong({ name, min, limit }: IntegerType, value: Scalar): Integer | string {
  if (typeof value !== 'number' && (typeof value !== 'string' || value === ''))
    return mismatch(name, value)
  const integer = typeof value === 'number' ? value : parseLong(value)
  const isInRange = integer !== undefined && integer >= min && integer < limit
  return isInRange ? integer : outOfRange(name, String(value))
}

function parseLong(text: string): Integer | undefined {
  if (SHORT_INTEGER.test(text)) return Number(text)
  try {
    return BigInt(text)
  } catch {
    return undefined
  }
}
