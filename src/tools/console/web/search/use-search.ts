import { useEffect, useRef, useState } from 'preact/hooks'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import type { Condition } from '../../../record-io/display/record-filter.ts'
import type { SearchedTopics } from '../../search/routes.ts'
import type { SearchPage } from '../../search/search-step.ts'
import type { RecordColumn } from '../../topics/columns.ts'
import type { Deserializers } from '../../topics/standard-deserializers.ts'
import { type ApiError, get, postQuery, toApiError } from '../api.ts'
import { SEARCH_MS } from '../topics/use-messages.ts'
import { SearchResults } from './search-results.ts'

export interface SearchQuery {
  /** A part of the topics' names, or a pattern. */
  readonly topics: string
  readonly conditions: readonly Condition[]
  readonly deserializers: Deserializers
  readonly times: TimeRange
  readonly columns: readonly RecordColumn[]
}

interface SearchState {
  readonly results?: SearchResults | undefined
  readonly isRunning: boolean
  readonly error?: ApiError
}

export interface Search extends SearchState {
  readonly stop: () => void
  readonly resume: () => void
  readonly restart: () => void
}

/** A search pauses after this many new matches, or after `SEARCH_MS`. */
const ENOUGH_ROWS = 1000

/** Runs a search in steps, and restarts it when the query changes. */
export function useSearch({
  topics,
  conditions,
  deserializers,
  columns,
  times,
}: SearchQuery): Search {
  const [state, setState] = useState<SearchState>({ isRunning: true })
  const running = useRef<AbortController | undefined>(undefined)

  const run = async (earlier?: SearchResults): Promise<void> => {
    running.current?.abort()
    running.current = new AbortController()
    const { signal } = running.current
    let results = earlier
    setState({ results, isRunning: true })
    try {
      results ??= await startSearch(topics, signal)
      setState({ results, isRunning: true })
      const maxRows = results.rows.length + ENOUGH_ROWS
      const untilMs = performance.now() + SEARCH_MS
      for (let isRunning = true; isRunning;) {
        const body = { cursors: results.nextCursors, conditions, deserializers, columns, times }
        const pages = await postQuery<readonly SearchPage[]>('api/search/records', body, { signal })
        signal.throwIfAborted()
        results.add(pages)
        const isPaused = results.rows.length >= maxRows || performance.now() >= untilMs
        isRunning = results.unfinishedTopics > 0 && !isPaused
        setState({ results, isRunning })
      }
    } catch (error) {
      if (!signal.aborted) setState({ results, isRunning: false, error: toApiError(error) })
    }
  }
  useEffect(() => {
    void run()
    return () => running.current?.abort()
  }, [topics, conditions, deserializers, columns, times])
  return {
    ...state,
    stop: () => {
      running.current?.abort()
      setState(({ results }) => ({ results, isRunning: false }))
    },
    resume: () => void run(state.results),
    restart: () => void run(),
  }
}

async function startSearch(search: string, signal: AbortSignal): Promise<SearchResults> {
  const startedAtMs = Date.now()
  const selection = await get<SearchedTopics>('api/search/topics', { query: { search }, signal })
  return new SearchResults(selection, startedAtMs)
}
