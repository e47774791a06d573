import type { t } from '#tap'

type Test = Pick<typeof t, 'currentAssert' | 'fail' | 'match'>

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

/** Returns a pattern for any string that contains the text. A string pattern must be equal. */
export const containing = (text: string): RegExp =>
  new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
