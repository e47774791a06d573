import { isObject, type Json, JsonNumber } from '../../../util/json.ts'
import { type JsonOutput, MAX_DECIMAL_PLACES, QUOTE } from '../decoding/json-output.ts'
import { decimal } from '../json/decimal.ts'
import type { FixedSchema, Primitive } from './schema.ts'

export type DecimalSchema = Primitive | FixedSchema
export type WriteBytes = (bytes: Buffer, start: number, end: number, output: JsonOutput) => void
type Bytes = Buffer | { readonly problem: string }

/** Limits the digits and the scale of a decimal, because converting it takes superlinear time. */
const MAX_DIGITS = 1000
const NUMERIC = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/
/** Printable ASCII, and the no-break space, currency signs and fractions of Latin-1. */
const PRINTABLE = /^[ -~\xa0\xa2-\xa5\xbc-\xbe]*[\t\r\n]*$/
const PLACEHOLDER = /^ *(-+|\?+|#?n[/.]?a\.?|nan|nil|none|null|tb[ad]|[+-]?inf(inity)?) *$/i
const FORMS = 'Write an amount such as "12.50", or bytes as {"hex":"04e2"}'

export const isNumeric = (text: string): boolean => NUMERIC.test(text)

/**
 * Converts an amount, `{ "hex": … }`, or a string of bytes as in Avro's JSON encoding. Returns undefined
 * for any other value.
 */
export function decimalBytes(schema: DecimalSchema, value: Json): Bytes | undefined {
  if (value instanceof JsonNumber) return fromAmount(schema, value.text)
  if (typeof value === 'string') {
    return isNumeric(value) ? fromAmount(schema, value) : fromByteString(schema, value)
  }
  const hex = isObject(value) && value.size === 1 ? value.get('hex') : undefined
  if (hex === undefined) return undefined
  const isHex = typeof hex === 'string' && hex.length % 2 === 0 && !/[^\da-f]/i.test(hex)
  if (isHex) return withSize(schema, Buffer.from(hex, 'hex'))
  return { problem: 'hex must be a string with two hexadecimal digits per byte' }
}

/** Returns a warning if an accepted string of bytes is also readable text. */
export function decimalWarning(schema: DecimalSchema, text: string): string | undefined {
  if (isNumeric(text) || !PRINTABLE.test(text) || text.trim() === '') return undefined
  const amount = amountOf(schema, Buffer.from(text, 'latin1'))
  return `is not a number, and as bytes it would be the decimal ${amount}. ${FORMS}`
}

/** Returns a warning if a string in Avro's JSON encoding, where it is bytes, resembles an amount. */
export function byteStringWarning(schema: DecimalSchema, text: string): string | undefined {
  if (!isNumeric(text)) return undefined
  const amount = amountOf(schema, Buffer.from(text, 'latin1')) ?? 'beyond its precision'
  return `is read as bytes, as in Avro's JSON encoding, so the decimal is ${amount}. For the amount ${text.slice(0, MAX_DIGITS)}, omit the quotes`
}

/** Writes the amount as text, or `{ "hex": … }` if the bytes are not an amount within the precision. */
export function decimalWriter(schema: DecimalSchema): WriteBytes {
  const scale = scaleOf(schema)
  const maxDigits = Math.min(precisionOf(schema), MAX_DECIMAL_PLACES)
  const smallLimit = scale > MAX_DECIMAL_PLACES ? 0 : Number(`1e${maxDigits}`)
  return (bytes, start, end, output) => {
    const unscaled = nearestInteger(bytes, start, end)
    if (Math.abs(unscaled) < smallLimit) {
      output.note('number')
      output.byte(QUOTE)
      output.decimal(unscaled, scale)
      output.byte(QUOTE)
      return
    }
    const amount = amountOf(schema, bytes.subarray(start, end))
    if (amount !== undefined) output.note('number')
    output.ascii(amount ? `"${amount}"` : `{"hex":"${bytes.toString('hex', start, end)}"}`)
  }
}

/** Reads big-endian two's complement, which is exact for a safe integer. Returns NaN for an invalid length. */
function nearestInteger(bytes: Buffer, start: number, end: number): number {
  if (start === end || end - start > MAX_DIGITS) return Number.NaN
  let value = (bytes[start]! << 24) >> 24
  for (let at = start + 1; at < end; at++) value = 256 * value + bytes[at]!
  return value
}

const scaleOf = ({ attributes }: DecimalSchema): number => Number(attributes.get('scale') ?? 0)

const precisionOf = ({ attributes }: DecimalSchema): number =>
  Math.min(Number(attributes.get('precision')), MAX_DIGITS)

function amountOf(schema: DecimalSchema, bytes: Buffer): string | undefined {
  if (bytes.length === 0 || bytes.length > MAX_DIGITS) return undefined
  const scale = scaleOf(schema)
  const unscaled = BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`))
  const magnitude = String(unscaled < 0n ? -unscaled : unscaled)
  if (magnitude.length > precisionOf(schema)) return undefined
  if (scale === 0) return String(unscaled)
  if (scale > MAX_DIGITS) return `${unscaled}e-${scale}`
  const digits = magnitude.padStart(scale + 1, '0')
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

function fromByteString(schema: DecimalSchema, text: string): Bytes {
  const isMistyped = (PRINTABLE.test(text) && /\d/.test(text)) || PLACEHOLDER.test(text)
  if (isMistyped || /^$|[^\0-\xff]/.test(text)) return { problem: `it is not a number. ${FORMS}` }
  const bytes = Buffer.from(text, 'latin1')
  if (amountOf(schema, bytes) !== undefined) return withSize(schema, bytes)
  return {
    problem: `it is not a number, and as bytes it exceeds the precision of ${precisionOf(schema)} digits. ${FORMS}`,
  }
}

function withSize(schema: DecimalSchema, bytes: Buffer): Bytes {
  if (schema.type !== 'fixed' || bytes.length === schema.size) return bytes
  return { problem: `it is neither a number nor ${schema.size} bytes. ${FORMS}` }
}

/** Returns the unscaled integer in big-endian two's complement. */
function fromAmount(schema: DecimalSchema, text: string): Bytes {
  const [, sign, whole, fraction, power = ''] = NUMERIC.exec(text)!
  const [precision, scale] = [precisionOf(schema), scaleOf(schema)]
  const tooLong = {
    problem: `it exceeds the precision of ${precision} digits at scale ${scale}. ${FORMS}`,
  }
  if (text.length > 2 * MAX_DIGITS) return tooLong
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
