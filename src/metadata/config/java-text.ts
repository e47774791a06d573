import type { ParsedValue } from './config-def.ts'

/** Formats like Java's `Double.toString`: always with a fraction, and with an exponent outside 1e-3..1e7. */
export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return String(value)
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const size = Math.abs(value)
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value)
  const [mantissa, exponent] = value.toExponential().split('e')
  const digits = mantissa!.includes('.') ? mantissa : `${mantissa}.0`
  return `${digits}E${Number(exponent)}`
}

/** Formats like Java's `Float.toString`: the shortest decimal that identifies a 32-bit float. */
export function javaFloat(value: number): string {
  for (let digits = 2; value !== 0 && digits <= 9; digits++) {
    const rounded = Number(value.toPrecision(digits))
    if (Math.fround(rounded) === value) return javaDouble(rounded)
  }
  return javaDouble(value)
}

const BLANK = 0x20

/** Trims like Java's `String.trim`, which removes only characters up to U+0020. */
export function javaTrim(text: string): string {
  let start = 0
  let end = text.length
  while (start < end && text.charCodeAt(start) <= BLANK) start++
  while (start < end && text.charCodeAt(end - 1) <= BLANK) end--
  return text.slice(start, end)
}

/** Splits like Java's `String.split`, which drops trailing empty parts. */
export function javaSplit(text: string, separator: string): string[] {
  const parts = text.split(separator)
  while (text !== '' && parts.at(-1) === '') parts.pop()
  return parts
}

/** Formats a value for Kafka's error messages, with lists in brackets. */
export function toJavaText(value: ParsedValue): string {
  return Array.isArray(value) ? `[${value.join(', ')}]` : String(value)
}

/** Java prints at least two significant digits, which matters for the smallest double. */
export const doubleText = (value: number): string =>
  javaDouble(value).replace('5.0E-324', '4.9E-324')
