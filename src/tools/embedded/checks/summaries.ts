import { distance } from 'fastest-levenshtein'
import { nearestName } from '../../../metadata/config/nearest-name.ts'
import { isHttpSelector } from '../../diagnostics/http-selector.ts'
import type { JournalEntry } from '../../diagnostics/journal-entry.ts'

/** Limits on the number and length of the observed items in an error message. */
export const MAX_LISTED = 10
const MAX_ITEM_LENGTH = 120

/** Summarizes requests by API, client and errors, for an error message. */
export function describeRequests(entries: readonly JournalEntry[]): string {
  if (entries.length === 0) return 'no requests'
  const counts = new Map<string, number>()
  for (const { api, clientId, errors } of entries) {
    const failed = errors.length === 0 ? '' : ` (${errors.join(', ')})`
    const kind = `${api}${isHttpSelector(api) ? '' : ` from ${clientId}`}${failed}`
    counts.set(kind, (counts.get(kind) ?? 0) + 1)
  }
  return listLast([...counts], ([kind, count]) => (count === 1 ? kind : `${count} × ${kind}`))
}

/** Lists the last items and counts the others. */
export function listLast<T>(all: readonly T[], format: (one: T) => string): string {
  const last = all.slice(-MAX_LISTED).map((each) => {
    const text = format(each)
    return text.length > MAX_ITEM_LENGTH ? `${text.slice(0, MAX_ITEM_LENGTH)}…` : text
  })
  const before = all.length - last.length
  return [...(before > 0 ? [`${before} more`] : []), ...last].join('; ')
}

/** Names are short, so that swapping two letters changes a large part. */
const MAX_TYPOS_PER_CHARACTER = 0.4

/** Whether two names are also similar without the segments that they share, such as the prefix `shop.`. */
function haveSimilarSegments(one: string, other: string): boolean {
  const [a, b] = [one, other].map((name) => new Set(name.split(/[._-]/)))
  const [restOfA, restOfB] = [a!.difference(b!), b!.difference(a!)].map((each) =>
    [...each].join(''),
  )
  const length = Math.max(restOfA!.length, restOfB!.length)
  return distance(restOfA!, restOfB!) <= Math.ceil(length * MAX_TYPOS_PER_CHARACTER)
}

/** Returns the end of a sentence that suggests the most similar name, or nothing. */
export function nearestOf(name: string, names: Iterable<string>): string {
  const similar = [...names].filter((each) => haveSimilarSegments(name, each))
  const nearest = nearestName(name, similar, MAX_TYPOS_PER_CHARACTER)
  return nearest === undefined ? '' : ` (did you mean ${nearest}?)`
}
