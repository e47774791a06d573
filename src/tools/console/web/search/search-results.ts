import {
  mergeUntested,
  NO_UNTESTED,
  type UntestedRecords,
  untestedWarnings,
} from '../../../record-io/display/untested-records.ts'
import type { SearchedTopics } from '../../search/routes.ts'
import type { SearchCursor, SearchPage } from '../../search/search-step.ts'
import type { MatchedRow } from '../../topics/message-page.ts'

export interface SearchRow extends MatchedRow {
  readonly topic: string
}

export type RecordLocation = Pick<SearchRow, 'topic' | 'partition' | 'offset'>

export const recordId = ({ topic, partition, offset }: RecordLocation): string =>
  `${topic}/${partition}/${offset}`

export interface TopicWarning {
  readonly topic: string
  readonly message: string
}

/** Maximum number of cursors in a request. */
const STEP_CURSORS = 200

/** The state of a search in several topics. The topics take turns, so a large one does not delay the others. */
export class SearchResults {
  /** Ordered by timestamp, and by offset within a partition. */
  rows: readonly SearchRow[] = []
  /** Number of offsets scanned. */
  scanned = 0
  #cursors: readonly SearchCursor[]
  readonly #failures = new Map<string, Set<string>>()
  readonly #untested = new Map<string, UntestedRecords>()
  readonly #mismatches = new Map<string, string>()
  readonly #lookups = new Map<string, boolean>()
  readonly selection: SearchedTopics
  /** Unix time in ms. Records produced later may be missing. */
  readonly startedAtMs: number

  constructor(selection: SearchedTopics, startedAtMs: number) {
    this.selection = selection
    this.startedAtMs = startedAtMs
    this.#cursors = selection.topics.map((topic) => ({ topic }))
  }

  /** The cursors for the next request; none when the search has ended. */
  get nextCursors(): readonly SearchCursor[] {
    return this.#cursors.slice(0, STEP_CURSORS)
  }

  /** Number of topics with records that remain to be searched. */
  get unfinishedTopics(): number {
    return new Set(this.#cursors.map(({ topic }) => topic)).size
  }

  /** Number of topics with records that could not be read or decoded. */
  get failedTopics(): number {
    return new Set([...this.#failures.keys(), ...this.#untested.keys()]).size
  }

  /** The paths in the filter that no tested record had. */
  get absentFields(): readonly string[] {
    return [...this.#lookups].flatMap(([path, isFound]) => (isFound ? [] : path))
  }

  get warnings(): readonly TopicWarning[] {
    const failures = [...this.#failures].flatMap(([topic, messages]) =>
      [...messages].map((message) => ({ topic, message })),
    )
    const untested = [...this.#untested].flatMap(([topic, records]) =>
      untestedWarnings(records, 'console').map((message) => ({ topic, message })),
    )
    const mismatches = [...this.#mismatches].map(([topic, message]) => ({ topic, message }))
    return [...failures, ...untested, ...mismatches]
  }

  /** Adds the response to a request with {@link nextCursors}. */
  add(pages: readonly SearchPage[]): void {
    this.#cursors = [...this.#cursors.slice(pages.length), ...pages.flatMap(({ next }) => next)]
    for (const page of pages) this.#summarize(page)
    const found = pages.flatMap(({ topic, rows }) => rows.map((row) => ({ ...row, topic })))
    if (found.length > 0) this.rows = mergeByTime([...this.rows, ...found])
  }

  #summarize({ topic, scanned, failures, untested, mismatch, lookups = [] }: SearchPage): void {
    this.scanned += scanned
    if (failures.length > 0) {
      this.#failures.set(topic, new Set([...(this.#failures.get(topic) ?? []), ...failures]))
    }
    if (untested !== undefined) {
      this.#untested.set(topic, mergeUntested(this.#untested.get(topic) ?? NO_UNTESTED, untested))
    }
    if (mismatch !== undefined) this.#mismatches.set(topic, mismatch)
    for (const [path, isFound] of lookups) {
      if (!this.#lookups.get(path)) this.#lookups.set(path, isFound)
    }
  }
}

/** Sorts each record by the latest timestamp up to it in its partition, which preserves the partition's order. */
function mergeByTime(rows: readonly SearchRow[]): SearchRow[] {
  const ordered = rows.toSorted(compareLocations)
  const partitions = Map.groupBy(ordered, ({ topic, partition }) => `${topic}/${partition}`)
  const timed = [...partitions.values()].flatMap((own) => {
    let timeMs = Number.NEGATIVE_INFINITY
    return own.map((row) => {
      timeMs = Math.max(timeMs, row.timestampMs)
      return { row, timeMs }
    })
  })
  return timed.sort((a, b) => a.timeMs - b.timeMs).map(({ row }) => row)
}

function compareLocations(a: RecordLocation, b: RecordLocation): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1
  return a.partition - b.partition || a.offset - b.offset
}
