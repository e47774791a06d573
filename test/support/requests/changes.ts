import { isDeepStrictEqual } from 'node:util'

/**
 * Summarizes several users' responses: the first one in full, and for the others only the differing
 * fields, by path. A response equal to the first is omitted, and one equal to another user's becomes `as
 * USER`.
 */
export function comparedToFirst(
  responses: readonly (readonly [string, unknown])[],
): Record<string, unknown> {
  const [[first, base] = ['', undefined], ...others] = responses
  const summary: Record<string, unknown> = { [first]: base }
  const known = new Map<string, string>()
  for (const [name, response] of others) {
    if (isDeepStrictEqual(response, base)) continue
    const text = JSON.stringify(response)
    const same = known.get(text)
    if (same === undefined) known.set(text, name)
    summary[name] =
      same === undefined ? Object.fromEntries(changes(base, response, '')) : `as ${same}`
  }
  return summary
}

/** Yields the path and new value of each changed field. An array whose length changed counts as one value. */
function* changes(before: unknown, after: unknown, path: string): Generator<[string, unknown]> {
  if (isDeepStrictEqual(before, after)) return
  if (!isTree(before) || !isTree(after) || !isSameShape(before, after)) {
    yield [path, after]
    return
  }
  for (const [name, value] of Object.entries(after)) {
    const next = Array.isArray(after) ? `${path}[${name}]` : path ? `${path}.${name}` : name
    yield* changes((before as Record<string, unknown>)[name], value, next)
  }
}

const isTree = (value: unknown): value is object => typeof value === 'object' && value !== null

/** Objects at the same path always have the same fields, but arrays can differ in length. */
const isSameShape = (before: object, after: object): boolean =>
  Array.isArray(before)
    ? Array.isArray(after) && before.length === after.length
    : !Array.isArray(after)
