/** An exact decimal number: `digits * 10 ** exponent`. */
export interface Decimal {
  /** Has no trailing zero, unless it is 0n. */
  readonly digits: bigint
  readonly exponent: number
}

/** Beyond any realistic exponent, and small enough for exact sums. */
const MAX_EXPONENT = 1e12

/** @param text a JSON number */
export function decimal(text: string): Decimal {
  const [, sign, whole, fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text)!
  const significant = (whole! + fraction).replace(/^0+/, '')
  const digits = significant.replace(/0+$/, '')
  if (digits === '') return { digits: 0n, exponent: 0 }
  const power = Math.max(-MAX_EXPONENT, Math.min(MAX_EXPONENT, Number(exponent)))
  return {
    digits: BigInt(sign + digits),
    exponent: power - fraction.length + significant.length - digits.length,
  }
}

const lengthOf = (digits: bigint): number => String(digits < 0n ? -digits : digits).length
const signOf = (digits: bigint): number => (digits > 0n ? 1 : digits < 0n ? -1 : 0)

/** @returns a negative number, 0 or a positive number, as for sorting */
export function compareDecimals(a: Decimal, b: Decimal): number {
  const sign = signOf(a.digits)
  if (sign !== signOf(b.digits) || sign === 0) return sign - signOf(b.digits)
  // Only numbers of equal magnitude are expanded, so that 1e999999999 needs no memory.
  const magnitude = lengthOf(a.digits) + a.exponent - lengthOf(b.digits) - b.exponent
  if (magnitude !== 0) return sign * magnitude
  const exponent = Math.min(a.exponent, b.exponent)
  const difference =
    a.digits * 10n ** BigInt(a.exponent - exponent) -
    b.digits * 10n ** BigInt(b.exponent - exponent)
  return signOf(difference)
}

export function isMultipleOf(multiple: Decimal, of: Decimal): boolean {
  if (multiple.digits === 0n) return true
  if (of.digits === 0n) return false
  const shift = multiple.exponent - of.exponent
  // `digits` has no trailing zero, so it is not divisible by ten.
  if (shift < 0) return false
  // An n-digit number has fewer than 4n factors of 2 or 5, so further powers of ten change nothing.
  const tens = Math.min(shift, 4 * lengthOf(of.digits))
  return (multiple.digits * 10n ** BigInt(tens)) % of.digits === 0n
}

/** Returns the same text for equal numbers, regardless of their spelling. */
export const canonicalDecimal = ({ digits, exponent }: Decimal): string => `${digits}e${exponent}`
