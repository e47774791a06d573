/** The upper bound of Java's `long`. JavaScript integers are exact only up to 2 ** 53. */
const LONG_END = 2 ** 63

/**
 * A reviver for `JSON.parse` that rejects 64-bit integers, which would be rounded silently.
 *
 * @throws TypeError
 */
export function rejectUnsafeIntegers(_: unknown, value: unknown): unknown {
  if (!Number.isInteger(value) || Number.isSafeInteger(value)) return value
  if (Math.abs(value as number) >= LONG_END) return value
  throw new TypeError(
    `a number near ${value} would lose precision: put the whole value in quotes, as a string`,
  )
}
