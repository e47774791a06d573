import { isDeepStrictEqual } from 'node:util'

/**
 * What the first was answered as a whole, and of the others the fields that aren't the same, by their
 * paths. Those who were answered the same as the first are left out; those as another are told so.
 */
export function comparedToFirst(
  responses: readonly (readonly [string, unknown])[],
): Record<string, unknown> {
  const [[first, base] = ['', undefined], ...others] = responses
  const told: Record<string, unknown> = { [first]: base }
  const known = new Map<string, string>()
  for (const [name, response] of others) {
    if (isDeepStrictEqual(response, base)) continue
    const text = JSON.stringify(response)
    const same = known.get(text)
    if (same === undefined) known.set(text, name)
    told[name] = same === undefined ? Object.fromEntries(changes(base, response, '')) : `as ${same}`
  }
  return told
}

/** Paths and new values; an array that has become longer or shorter is one value. */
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

/** An answer's fields are always the same, arrays are not. */
const isSameShape = (before: object, after: object): boolean =>
  Array.isArray(before)
    ? Array.isArray(after) && before.length === after.length
    : !Array.isArray(after)
