import type { JsonNumber } from '../../../util/json.ts'
import type { JsonIndex } from '../../../util/json-index.ts'
import { decimal } from '../json/decimal.ts'

/** A number with a larger exponent exceeds every fixed-size integer type. */
const MAX_INTEGER_EXPONENT = 20
/** In this range, multiplying a float by the powers of ten that yield its nine digits is exact. */
const MIN_SCALED_FLOAT = 1e-3
const MAX_SCALED_FLOAT = 1e6
/** A float holds all integers below this one. */
const FLOAT_INTEGER_LIMIT = 2 ** 24

/** Returns undefined if the number has a fraction, or is far beyond 64 bits. */
export function exactInteger({ text }: JsonNumber): bigint | undefined {
  const { digits, exponent } = decimal(text)
  if (exponent < 0 || exponent > MAX_INTEGER_EXPONENT) return undefined
  return digits * 10n ** BigInt(exponent)
}

/**
 * Rounds a number to a floating-point type. Returns undefined if it is out of range, or if it is an
 * integer whose digits the type would change.
 */
export function nearestFloat({ text }: JsonNumber, type: 'float' | 'double'): number | undefined {
  const double = Number(text)
  const rounded = type === 'float' ? Math.fround(double) : double
  if (!Number.isFinite(rounded) || (rounded === 0 && decimal(text).digits !== 0n)) return undefined
  if (Number.isSafeInteger(rounded) && rounded === double) return double
  const isChanged = /^-?\d+$/.test(text) && BigInt(rounded) !== BigInt(text) && !fits(text, type)
  return isChanged ? undefined : double
}

/** Returns {@link nearestFloat} of a number's node. Most numbers need no text for that. */
export function nearestFloatAt(
  json: JsonIndex,
  node: number,
  type: 'float' | 'double',
): number | undefined {
  const rounded = type === 'float' ? json.floatOf(node) : json.doubleOf(node)
  const limit = type === 'float' ? FLOAT_INTEGER_LIMIT : Number.MAX_SAFE_INTEGER
  const isInRange = rounded === 0 ? json.shortNumberOf(node) === 0 : Math.abs(rounded) < limit
  return isInRange ? rounded : nearestFloat(json.outlineOf(node) as JsonNumber, type)
}

/** Returns whether the nearest value of a type prints as the same number. */
export function fits(text: string, type: 'float' | 'double'): boolean {
  const double = Number(text)
  const written = decimal(text)
  // A float is printed in its shortest form, or as the double with the same value.
  const forms = type === 'float' ? [shortestFloat(double), Math.fround(double)] : [double]
  return forms.filter(Number.isFinite).some((each) => {
    const printed = decimal(String(each))
    return written.digits === printed.digits && written.exponent === printed.exponent
  })
}

/** Returns the shortest decimal that has the same 32-bit float value. */
export function shortestFloat(value: number): number {
  const float = Math.fround(value)
  const size = Math.abs(float)
  if (size >= MIN_SCALED_FLOAT && size < MAX_SCALED_FLOAT) {
    for (let scale = 1; ; scale *= 10) {
      const shorter = Math.round(size * scale) / scale
      if (Math.fround(shorter) === size) return Math.sign(float) * shorter
    }
  }
  for (let digits = 1; digits <= 9; digits++) {
    const shorter = Number(float.toPrecision(digits))
    if (Math.fround(shorter) === float) return shorter
  }
  return float
}
