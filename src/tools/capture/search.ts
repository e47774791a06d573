import { monotonicMs } from '../../env/time/machine-time.ts'
import type { Exchange } from './exchange.ts'

/** A search blocks the event loop, so its duration is limited. */
const MAX_SEARCH_MS = 25
/** The bytes that are searched regardless of the time, which includes pauses of the process. */
const MIN_SEARCH_BYTES = 32 * 1024
/** The fixed cost of an exchange, whose frames can be empty. */
const BYTES_PER_EXCHANGE = 100

export interface Search {
  readonly matches: (exchange: Exchange) => boolean
  /** Includes only exchanges that changed after this capture revision. */
  readonly after: number
  /** Includes only exchanges with a lower number. */
  readonly before: number
  readonly limit: number
}

export interface Found {
  /** The newest matches, sorted by number. */
  readonly exchanges: readonly Exchange[]
  /** The cursor for the next page: lower numbers were not searched. Undefined if the search is complete. */
  readonly goOnBefore: number | undefined
}

/** Searches from newest to oldest with a time limit, because matching requires decoding. */
export function search(all: readonly Exchange[], wanted: Search): Found {
  const { matches, after, before, limit } = wanted
  const endMs = monotonicMs() + MAX_SEARCH_MS
  const exchanges: Exchange[] = []
  let searchedBytes = 0
  for (let i = all.length - 1; i >= 0; i--) {
    const exchange = all[i]!
    if (exchange.revision <= after || exchange.number >= before) continue
    const isOutOfTime = searchedBytes >= MIN_SEARCH_BYTES && monotonicMs() > endMs
    if (exchanges.length === limit || isOutOfTime) {
      return { exchanges: exchanges.reverse(), goOnBefore: exchange.number + 1 }
    }
    if (matches(exchange)) exchanges.push(exchange)
    const { request, response } = exchange
    searchedBytes += BYTES_PER_EXCHANGE + request.bytes.length + (response?.bytes.length ?? 0)
  }
  return { exchanges: exchanges.reverse(), goOnBefore: undefined }
}
