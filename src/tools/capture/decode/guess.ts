import type { ApiName } from '../../../protocol/api-keys.ts'
import { apis } from '../../../protocol/apis.ts'
import { type Explanation, explainResponse } from '../explain/explain.ts'

/** The API and version of the request that a response belongs to. */
export interface RequestVersion {
  readonly api: ApiName
  readonly version: number
}

/** Enough fields to decide whether a response fits an API. */
const GUESSING = { maxAnnotations: 500, maxOpenedBytes: 0 }

/** Checks that the available bytes decoded without errors or leftovers. */
export function isComplete({ parts }: Explanation): boolean {
  const type = parts.at(-1)?.type
  return type !== 'malformed' && type !== 'left over'
}

/** Scores for plausible values. A one-character string counts less than a valid error code. */
const TEXT_SCORE = 2
const ERROR_SCORE = 5
const THROTTLED_SCORE = -10

/**
 * Lists the APIs that a response could belong to, likeliest first. Readable strings, valid error codes and a
 * zero throttle time raise the likelihood.
 */
export function guessRequests(frame: Buffer): RequestVersion[] {
  const found: { readonly requestVersion: RequestVersion; readonly score: number }[] = []
  for (const { name, response } of apis.values()) {
    const { min, max } = response.versions
    for (let version = max; version >= min; version--) {
      const explanation = explainResponse(frame, name, version, GUESSING)
      const score = isComplete(explanation) ? plausibility(explanation) : undefined
      if (score !== undefined) found.push({ requestVersion: { api: name, version }, score })
    }
  }
  return found.sort((a, b) => b.score - a.score).map(({ requestVersion }) => requestVersion)
}

/** Returns undefined for values that no broker would send. */
function plausibility({ parts }: Explanation): number | undefined {
  let score = 0
  for (const { path, type, value, length, note } of parts) {
    if (/errorCode$/i.test(path) && note?.startsWith('ERROR_') === true) return undefined
    if (/(throttleTime|Timeout|Interval)Ms$/.test(path) && Number(value) < 0) return undefined
    if (type === 'unknown tag') return undefined
    if (/errorCode$/i.test(path)) score += ERROR_SCORE
    if (path === 'throttleTimeMs' && value !== 0) score += THROTTLED_SCORE
    if (type !== 'string' || typeof value !== 'string') continue
    if (/\p{Cc}|\ufffd/u.test(value)) return undefined
    score += TEXT_SCORE * length
  }
  return score
}
