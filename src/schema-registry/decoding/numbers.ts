import type { JsonNumber } from '../../util/json.js'
import { decimal } from '../json/decimal.js'

/** A number with a larger exponent exceeds every fixed-size integer type. */
const MAX_INTEGER_EXPONENT = 20

/** Returns undefined if the number has a fraction, or is far beyond 64 bits. */
export function exactInteger({ text }: JsonNumber): bigint | undefined {
  const { digits, exponent } = decimal(text)
  if (exponent < 0 || exponent > MAX_INTEGER_EXPONENT) return undefined
  return digits * 10n ** BigInt(exponent)
}

/**
 * Rounds a number to a floating-point type. Returns undefined if it is out of range, or if it is an
 * integer whose digits a double would change.
 */
export function nearestFloat({ text }: JsonNumber, type: 'float' | 'double'): number | undefined {
  const double = Number(text)
  const rounded = type === 'float' ? Math.fround(double) : double
  if (!Number.isFinite(rounded) || (rounded === 0 && decimal(text).digits !== 0n)) return undefined
  const isChanged = /^-?\d+$/.test(text) && BigInt(double) !== BigInt(text) && !fitsDouble(text)
  return isChanged ? undefined : double
}

/** Returns whether the nearest double prints as the same number. */
export function fitsDouble(text: string): boolean {
  const double = Number(text)
  if (!Number.isFinite(double)) return false
  const [written, printed] = [decimal(text), decimal(String(double))]
  return written.digits === printed.digits && written.exponent === printed.exponent
}
