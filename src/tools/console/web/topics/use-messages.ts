import { useEffect, useRef, useState } from 'preact/hooks'
import { parseInteger } from '../../../../util/input-values.ts'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import type { Condition } from '../../../record-io/display/record-filter.ts'
import type { RecordColumn } from '../../topics/columns.ts'
import type { LatestValues } from '../../topics/latest-values.ts'
import type { MessagePage } from '../../topics/message-page.ts'
import type { Offsets, Position } from '../../topics/positions.ts'
import type { Deserializers } from '../../topics/standard-deserializers.ts'
import { type ApiError, postQuery, toApiError, useFeed, useQuery, useQuestion } from '../api.ts'
import { type Direction, type LoadPage, MessageWindow } from './message-window.ts'

/** The topic, partitions and filter to read. */
export interface Selection {
  readonly topic: string
  /** Undefined selects all partitions. */
  readonly partition: number | undefined
  readonly conditions: readonly Condition[]
  readonly deserializers: Deserializers
  readonly withControl: boolean
  /** Hides the messages before these offsets. */
  readonly floor: Offsets | undefined
  readonly times: TimeRange
  /** The offsets of the latest values, if only those are selected. */
  readonly only: LatestValues['only'] | undefined
  readonly columns: readonly RecordColumn[]
}

/** Whether each record is tested, so that the number of rows is unknown. */
export const isSearch = ({ conditions, times, only }: Selection): boolean =>
  conditions.length > 0 || only !== undefined || times.untilMs !== undefined

/** Start position. A new object identity reloads the table. */
export interface Start {
  readonly at: Position
  readonly direction: Direction
}

interface Shown {
  readonly run?: MessageWindow
  /** The selection that the window belongs to. */
  readonly question?: object
  /** Index of the initial row. */
  readonly first: number
  /** Incremented whenever the window is replaced. */
  readonly number: number
}

/** The server's limit for the last N records. */
const MAX_LAST = 10_000
const PAGE_ROWS = 200
/** Live mode skips to the end when it falls further behind than this many offsets. */
const MAX_BEHIND = 1000
const LIVE_WAIT_MS = 10_000
/** A search pauses after this many new matches, or after `SEARCH_MS`. */
const ENOUGH_ROWS = 50
export const SEARCH_MS = 20_000

export const bodyOf = ({
  partition,
  conditions,
  withControl,
  floor,
  times,
  deserializers,
  only,
}: Selection) => ({
  only,
  deserializers,
  conditions,
  floor,
  times,
  ...(partition === undefined ? {} : { partitions: [partition] }),
  ...(withControl ? { withControl } : {}),
})

export const pathOf = (topic: string): string => `api/topics/${encodeURIComponent(topic)}`

/** Finds the offsets at which the last `count` messages start. An empty count selects all messages. */
export function useFloor(topic: string, partition: number | undefined, count: string) {
  return useQuery(
    async (signal) => {
      if (count.trim() === '') return undefined
      const partitions = partition === undefined ? undefined : [partition]
      return postQuery<Offsets>(
        `${pathOf(topic)}/last`,
        { count: parseInteger('Last N', count, { min: 1, max: MAX_LAST }), partitions },
        { signal },
      )
    },
    [topic, partition, count],
  )
}

/**
 * Loads messages for a virtual table.
 *
 * @param isLive whether to append new messages as they arrive
 * @param onBehind called when messages arrive too fast to display individually
 */
export function useMessages(
  selection: Selection,
  start: Start,
  isLive: boolean,
  onBehind: () => void,
) {
  const [shown, setShown] = useState<Shown>({ first: 0, number: 0 })
  const { times, ...others } = selection
  const question = useQuestion([...Object.values(others), times.fromMs, times.untilMs])
  const { first, number } = shown
  const run = shown.question === question ? shown.run : undefined
  const [error, setError] = useState<ApiError>()
  const [, setRevision] = useState(0)
  const [isSearching, setSearching] = useState(false)
  const searching = useRef<MessageWindow | undefined>(undefined)
  const { topic, columns } = selection

  const fetchPage = (body: object, signal?: AbortSignal) =>
    postQuery<MessagePage>(
      `${pathOf(topic)}/messages`,
      { ...bodyOf(selection), columns, ...body },
      { signal },
    )
  const changed = (failure?: unknown) => {
    setError(failure === undefined ? undefined : toApiError(failure))
    setRevision((last) => last + 1)
  }
  const search = async (run: MessageWindow, direction: Direction) => {
    searching.current = run
    setSearching(true)
    const { count } = run
    const untilMs = performance.now() + SEARCH_MS
    const isWanted = () =>
      searching.current === run && run.count < count + ENOUGH_ROWS && performance.now() < untilMs
    while (isWanted() && !run.isAt(direction) && (await run.search(direction)));
    if (searching.current === run) stop()
  }
  const stop = () => {
    searching.current = undefined
    setSearching(false)
  }
  useEffect(() => {
    setError(undefined)
    const load: LoadPage = (at, direction) =>
      fetchPage({ at, direction, max: PAGE_ROWS, ...knownStarts(selection, next) })
    const next = new MessageWindow(load, isSearch(selection), changed)
    void next.start(start.at, start.direction).then((index) => {
      if (index < 0 && next.end === undefined) return
      setShown((last) => ({ run: next, question, first: index, number: last.number + 1 }))
      if (isSearch(selection)) void search(next, start.direction)
    })
    return () => {
      next.stop()
      stop()
    }
  }, [question, start])
  const fetchNew: FetchPage = (body, signal) =>
    fetchPage({ ...body, ...knownStarts(selection, run!) }, signal)
  const feedError = useLive(run, fetchNew, isLive, onBehind)
  return {
    run,
    first,
    number,
    error: error ?? feedError,
    isSearching,
    searchOn: (direction: Direction) => run && void search(run, direction),
    stop,
  }
}

/** Saves the server the search for the start time. */
const knownStarts = ({ times }: Selection, { starts }: MessageWindow) =>
  times.fromMs === undefined ? {} : { starts }

type FetchPage = (body: object, signal?: AbortSignal) => Promise<MessagePage>

/** Appends new messages to a window that has reached the end. Returns the current error, if any. */
function useLive(
  run: MessageWindow | undefined,
  fetchPage: FetchPage,
  isLive: boolean,
  onBehind: () => void,
): ApiError | undefined {
  return useFeed(
    async (_: unknown, signal) => {
      if (run?.end === undefined || !run.isAt('after')) return
      const at = { offsets: run.end }
      const page = await fetchPage(
        { at, direction: 'after', max: PAGE_ROWS, waitMs: LIVE_WAIT_MS },
        signal,
      )
      if (remaining(page) > MAX_BEHIND) onBehind()
      else run.append(page)
    },
    [run],
    { paused: !isLive },
  )
}

/** Returns the number of offsets after a page. */
const remaining = ({ after, ends }: MessagePage): number =>
  Object.entries(ends).reduce((sum, [each, end]) => sum + end - (after[+each] ?? end), 0)

/** Explains a write that got no response. */
export const mayBeWritten = (topic: string): string =>
  `The records may have been written. Look at the newest records of ${topic} before you repeat this, because that can write them twice.`
