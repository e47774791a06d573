import { badRequest } from './http-error.ts'
import { isParameter, parameterName, type Route } from './route.ts'

/**
 * Splits a path before decoding it, because a segment may contain an encoded slash.
 *
 * @throws HttpError 400
 */
export const splitPath = (path: string): readonly string[] =>
  path.split('/').slice(1).map(decodeSegment)

/** Tests a path against a route. A parameter matches any non-empty segment. */
export function matches<C>({ segments }: Route<C>, parts: readonly string[]): boolean {
  if (segments.length !== parts.length) return false
  return segments.every((segment, i) => {
    return isParameter(segment) ? parts[i] !== '' : parts[i] === segment
  })
}

/** Extracts the path parameters by name. */
export function parametersOf<C>(
  { segments }: Route<C>,
  parts: readonly string[],
): Readonly<Record<string, string>> {
  const found = segments.flatMap((segment, i) =>
    isParameter(segment) ? [[parameterName(segment), parts[i]!] as const] : [],
  )
  return Object.fromEntries(found)
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch (error) {
    throw badRequest(`invalid percent-encoding in the path segment ${segment}`, error)
  }
}
