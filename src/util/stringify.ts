/** Like `JSON.stringify`, which drops the sign of -0, but writes that number as `negativeZero`. */
export function stringifySigned(
  value: unknown,
  negativeZero = '-0.0',
  replace: (each: unknown) => unknown = (each) => each,
): string {
  return JSON.stringify(value, (_, each: unknown) =>
    Object.is(each, -0) ? JSON.rawJSON(negativeZero) : replace(each),
  )
}
