/** The supported media types, in order of preference. */
const TYPES = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
] as const
export type MediaType = (typeof TYPES)[number]
export const [DEFAULT_TYPE] = TYPES

/** A body without a specific content type is assumed to be JSON. */
const UNNAMED = 'application/octet-stream'

/** Returns whether a body with this `Content-Type` is supported. */
export function isReadable(contentType: string | undefined): boolean {
  const type = nameOf(contentType ?? UNNAMED)
  return type === UNNAMED || TYPES.some((each) => each === type)
}

/** @returns the best media type for an `Accept` header, or undefined if none is acceptable */
export function acceptable(accept: string | undefined): MediaType | undefined {
  if (accept === undefined || accept.trim() === '') return DEFAULT_TYPE
  // Fast path for the header that most clients send.
  if (accept.startsWith(`${DEFAULT_TYPE},`)) return DEFAULT_TYPE
  const ranges = accept.split(',').map(rangeOf)
  let best: MediaType | undefined
  let bestWeight = 0
  for (const type of TYPES) {
    const weight = weightOf(type, ranges)
    if (weight > bestWeight) [best, bestWeight] = [type, weight]
  }
  return best
}

/** A media range of an `Accept` header, such as `application/*;q=0.5`. */
interface Range {
  readonly type: string
  readonly weight: number
}

function rangeOf(text: string): Range {
  const weight = /;\s*q\s*=\s*([\d.]+)/i.exec(text)?.[1]
  return { type: nameOf(text), weight: weight === undefined ? 1 : Number(weight) }
}

/** The most specific matching range decides (RFC 9110, 12.5.1). */
function weightOf(type: MediaType, ranges: readonly Range[]): number {
  for (const name of [type, 'application/*', '*/*']) {
    const range = ranges.find((each) => each.type === name)
    if (range !== undefined) return range.weight
  }
  return 0
}

const nameOf = (text: string): string => text.split(';', 1)[0]!.trim().toLowerCase()
