import type t from 'tap'

type Test = Pick<typeof t, 'currentAssert' | 'fail' | 'has' | 'match'>

/**
 * Asserts that a value matches a pattern as in `t.match`, and that each array has its pattern's length.
 * `t.match` alone compares only a prefix, so the pattern `[]` accepts every array.
 */
export function assertMatch(
  t: Test,
  actual: unknown,
  pattern: unknown,
  message = 'should match',
): boolean {
  t.currentAssert = assertMatch
  return checkLengths(t, actual, pattern, message) && t.match(actual, pattern, message)
}

/** Like {@link assertMatch}, for `t.has`: a string in the pattern must be equal, not just contained. */
export function assertHas(
  t: Test,
  actual: unknown,
  pattern: unknown,
  message = 'should match',
): boolean {
  t.currentAssert = assertHas
  return checkLengths(t, actual, pattern, message) && t.has(actual, pattern, message)
}

function checkLengths(t: Test, actual: unknown, pattern: unknown, message: string): boolean {
  const arrays = lengthMismatches(actual, pattern, 'value')
  return arrays.length === 0 || t.fail(message, { arrays, actual })
}

function lengthMismatches(actual: unknown, pattern: unknown, path: string): string[] {
  if (typeof pattern !== 'object' || pattern === null || ArrayBuffer.isView(pattern)) return []
  if (Array.isArray(pattern)) {
    if (!Array.isArray(actual)) return [`${path} is not an array`]
    if (actual.length !== pattern.length) {
      return [`${path} has ${actual.length} elements, expected ${pattern.length}`]
    }
  }
  return Object.entries(pattern).flatMap(([key, inner]) =>
    lengthMismatches(Object(actual)[key], inner, `${path}.${key}`),
  )
}
