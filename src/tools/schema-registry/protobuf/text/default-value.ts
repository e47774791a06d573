import {
  type FieldDescriptorProto,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt'
import { bytesLiteral, integerLiteral, stringLiteral } from './literals.ts'
import type { Tokens } from './tokens.ts'

const SIGNED_32 = [-(2n ** 31n), 2n ** 31n - 1n] as const
const SIGNED_64 = [-(2n ** 63n), 2n ** 63n - 1n] as const
const INTEGERS: Readonly<Partial<Record<Type, readonly [bigint, bigint]>>> = {
  [Type.INT32]: SIGNED_32,
  [Type.SINT32]: SIGNED_32,
  [Type.SFIXED32]: SIGNED_32,
  [Type.INT64]: SIGNED_64,
  [Type.SINT64]: SIGNED_64,
  [Type.SFIXED64]: SIGNED_64,
  [Type.UINT32]: [0n, 2n ** 32n - 1n],
  [Type.FIXED32]: [0n, 2n ** 32n - 1n],
  [Type.UINT64]: [0n, 2n ** 64n - 1n],
  [Type.FIXED64]: [0n, 2n ** 64n - 1n],
}

/** Parses a default value and returns it in descriptor format. */
export function defaultValue(tokens: Tokens, { type, typeName }: FieldDescriptorProto): string {
  if (typeName !== '') return tokens.name('the name of a value')
  const limits = INTEGERS[type]
  if (limits) return String(integerLiteral(tokens, 'a default', limits))
  if (type === Type.STRING) return stringLiteral(tokens, 'a string as default')
  if (type === Type.BYTES) return escapedBytes(bytesLiteral(tokens, 'a string as default'))
  if (type === Type.BOOL) {
    const { text } = tokens.peek()
    if (text !== 'true' && text !== 'false') throw tokens.unexpected('"true" or "false"')
    return tokens.next().text
  }
  const sign = tokens.take('-') ? '-' : ''
  const { kind, text } = tokens.peek()
  if (text === 'inf' || text === 'nan') return (text === 'nan' ? '' : sign) + tokens.next().text
  if (kind !== 'integer' && kind !== 'float') throw tokens.unexpected('a number as default')
  tokens.next()
  const number = kind === 'integer' && /^0[0-7]/.test(text) ? Number(`0o${text}`) : Number(text)
  return sign + (type === Type.FLOAT ? floatText(number) : doubleText(number))
}

const ESCAPES: Readonly<Record<number, string>> = {
  9: '\\t',
  10: '\\n',
  13: '\\r',
  34: '\\"',
  39: "\\'",
  92: '\\\\',
}

/** Formats bytes as descriptors do: ASCII with C escapes. */
export function escapedBytes(bytes: Uint8Array): string {
  let text = ''
  for (const byte of bytes) {
    if (ESCAPES[byte]) text += ESCAPES[byte]
    else if (byte >= 32 && byte < 127) text += String.fromCharCode(byte)
    else text += `\\${byte.toString(8).padStart(3, '0')}`
  }
  return text
}

/** Returns the shortest text that round-trips, in the format of C's `%g`. */
const doubleText = (number: number): string => shortest(number, [15, 17], Number)
const floatText = (number: number): string => shortest(Math.fround(number), [6, 9], Math.fround)

function shortest(number: number, digits: number[], round: (text: number) => number): string {
  if (!Number.isFinite(number)) return String(number).replace('Infinity', 'inf')
  const enough = digits.find((count) => round(Number(number.toPrecision(count))) === number)
  return likeC(number, enough ?? digits.at(-1)!)
}

function likeC(number: number, digits: number): string {
  const [mantissa, exponent] = number.toExponential(digits - 1).split('e') as [string, string]
  const short = mantissa.includes('.') ? mantissa.replace(/\.?0+$/, '') : mantissa
  const power = Number(exponent)
  if (power < -4 || power >= digits) {
    return `${short}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`
  }
  const fixed = number.toFixed(Math.max(0, digits - 1 - power))
  return fixed.includes('.') ? fixed.replace(/\.?0+$/, '') : fixed
}
