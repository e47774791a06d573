import { useEffect, useRef, useState } from 'preact/hooks'
import type { ExchangeSummary } from '../../../capture/views.ts'
import type { ExchangeList } from '../../capture/routes.ts'
import { type ApiError, get, useFeed } from '../api.ts'

/** Maximum rows per poll. Any excess is skipped. */
const NEW_ROWS = 500
const OLD_ROWS = 200
/** Maximum rows held in the browser. The oldest are evicted first. */
const MAX_ROWS = 50_000
const WAIT_MS = 20_000

interface Listed {
  /** Sorted by exchange number. */
  readonly rows: readonly ExchangeSummary[]
  /** Total number of rows prepended so far. */
  readonly shift: number
}
const NONE: Listed = { rows: [], shift: 0 }

export interface Exchanges extends Listed {
  /** Whether the first response has arrived. */
  readonly isLoaded: boolean
  /** Whether some captured exchanges arrived too fast to be displayed. */
  readonly hasSkipped: boolean
  /** Number of exchanges that arrived too fast to be captured. */
  readonly onlyCounted: number
  readonly gaps: ExchangeList['gaps']
  readonly evictions: ExchangeList['evictions']
  /** Whether the server may have older matches. */
  readonly hasOlder: boolean
  readonly loadOlder: () => void
  /** Clears the displayed rows. */
  readonly clear: () => void
  readonly error: ApiError | undefined
}

/** Loads the exchanges that match a filter, from the live capture or from a capture file. */
export function useExchanges(filter: string, file: string | undefined, paused: boolean): Exchanges {
  const [{ rows, shift }, setListed] = useState(NONE)
  const [hasSkipped, setSkipped] = useState(false)
  const [onlyCounted, setOnlyCounted] = useState(0)
  const [gaps, setGaps] = useState<Exchanges['gaps']>([])
  const [evictions, setEvictions] = useState<Exchanges['evictions']>({})
  const [older, setOlder] = useState<number | null>(null)
  const [isLoaded, setLoaded] = useState(false)
  const loading = useRef<AbortController | undefined>(undefined)
  const clear = () => {
    loading.current?.abort()
    setListed(NONE)
    setSkipped(false)
    setOnlyCounted(0)
    setOlder(null)
  }
  useEffect(
    () => () => {
      clear()
      setLoaded(false)
    },
    [filter, file],
  )
  const add = (updates: readonly ExchangeSummary[]) =>
    setListed((last) => {
      const rows = merged(last.rows, updates)
      return { rows, shift: last.shift + movedBy(last.rows, rows) }
    })

  const error = useFeed<number>(
    async (after, signal) => {
      const isFirst = after === undefined
      const query = { filter, file, after, waitMs: WAIT_MS, limit: NEW_ROWS }
      const list = await (isFirst
        ? searchBackwards({ filter, file }, signal)
        : get<ExchangeList>('api/exchanges', { query, signal }))
      setLoaded(true)
      add(list.exchanges)
      if (isFirst) setOlder(list.goOnBefore)
      setSkipped((last) => last || !(isFirst || list.goOnBefore === null))
      setOnlyCounted(list.onlyCounted)
      setGaps(list.gaps)
      setEvictions(list.evictions)
      return list.revision
    },
    [filter, file],
    // A changed filter loads its first page even while paused.
    { paused: paused && isLoaded },
  )
  const loadOlder = async () => {
    if (loading.current || older === null) return
    const abort = new AbortController()
    loading.current = abort
    try {
      const list = await searchBackwards({ filter, file, before: older }, abort.signal)
      add(list.exchanges)
      setOlder(list.goOnBefore)
    } catch {
      // The feed reports errors. Scrolling to the top again retries.
    } finally {
      loading.current = undefined
    }
  }
  const hasOlder = older !== null
  const missing = { hasSkipped, onlyCounted, gaps, evictions }
  return { rows, shift, isLoaded, ...missing, hasOlder, loadOlder, clear, error }
}

/** Returns the newest page that has a match. The server's search has a time limit, so a page can be empty. */
async function searchBackwards(
  query: { filter: string; file: string | undefined; before?: number },
  signal: AbortSignal,
): Promise<ExchangeList> {
  const pageBefore = (before: number | undefined) =>
    get<ExchangeList>('api/exchanges', { query: { ...query, before, limit: OLD_ROWS }, signal })
  const first = await pageBefore(query.before)
  let page = first
  while (page.exchanges.length === 0 && page.goOnBefore !== null) {
    page = await pageBefore(page.goOnBefore)
  }
  // The feed continues from the first revision, so that it misses nothing that arrived in between.
  return { ...page, revision: first.revision }
}

/** Merges rows by number. The newer row wins if both lists have the same number. */
export function merged<R extends { readonly number: number }>(
  rows: readonly R[],
  updates: readonly R[],
): readonly R[] {
  if (updates.length === 0) return rows
  const last = rows.at(-1)?.number ?? 0
  if (updates[0]!.number > last) return [...rows, ...updates].slice(-MAX_ROWS)
  const all = new Map([...rows, ...updates].map((row) => [row.number, row]))
  return [...all.values()].sort((a, b) => a.number - b.number).slice(-MAX_ROWS)
}

/** Returns how many positions the rows of `from` moved down in `to`. */
function movedBy(
  from: readonly { readonly number: number }[],
  to: readonly { readonly number: number }[],
): number {
  if (from.length === 0) return 0
  const [first, next] = [from[0]!.number, to[0]!.number]
  return (
    to.findIndex(({ number }) => number >= first) - from.findIndex(({ number }) => number >= next)
  )
}
