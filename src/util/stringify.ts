/** Like `JSON.stringify`, which drops the sign of -0, but writes that number as `negativeZero`. */
export function stringifySigned(
  value: unknown,
  negativeZero = '-0.0',
  replace: (each: unknown) => unknown = (each) => each,
): string {
  let hasNegativeZero = false
  const plain = JSON.stringify(value, (_, each: unknown) => {
    hasNegativeZero ||= Object.is(each, -0)
    return replace(each)
  })
  if (!hasNegativeZero) return plain
  // Node 20 lacks JSON.rawJSON. The two texts differ only in the digits that stand for -0.
  const marked = JSON.stringify(value, (_, each: unknown) =>
    Object.is(each, -0) ? 1 : replace(each),
  )
  return plain.replace(/0/g, (zero, at: number) => (marked[at] === '1' ? negativeZero : zero))
}
