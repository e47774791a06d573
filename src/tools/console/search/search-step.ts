// One request of a search in several topics. The browser holds the cursors, so the server retains nothing.

import { systemClock } from '../../../env/time/clock.ts'
import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { knownTopic, requireTopicId, TopicGoneError } from '../../cluster-client/metadata.ts'
import { HttpError } from '../../http/http-error.ts'
import { decodedRows } from '../../record-io/display/decoded-rows.ts'
import { MAX_PREVIEW_BYTES, type MessagePage, messagePage } from '../topics/message-page.ts'
import { type PageRequest, previewRows, queryOf, type ReadContext } from '../topics/page-query.ts'
import type { Offsets } from '../topics/positions.ts'

/** The records of a topic that remain to be searched. A search reads backwards from the newest record. */
export interface SearchCursor {
  readonly topic: string
  /** Reveals a topic that was recreated during the search. */
  readonly topicId?: string
  /** Defaults to all partitions. */
  readonly partitions?: readonly number[]
  /** The search continues before these offsets (default: the high watermarks). */
  readonly offsets?: Offsets
}

export type SearchFilter = Pick<PageRequest, 'conditions' | 'deserializers' | 'columns' | 'times'>

/** The result of reading one page at a cursor. */
export interface SearchPage extends Pick<MessagePage, 'rows' | 'untested' | 'lookups'> {
  readonly topic: string
  /** Number of offsets scanned. */
  readonly scanned: number
  /** The cursors that continue this one. */
  readonly next: readonly SearchCursor[]
  /** The reasons why records were not searched, and are in none of the next cursors. */
  readonly failures: readonly string[]
  /** Describes a value that the filter could not compare. A field can have another type in each topic. */
  readonly mismatch?: string | undefined
}

/** A step starts no further page after this time in ms, or after this number of matches. */
const STEP_MS = 300
const STEP_ROWS = 200
/** Maximum number of matches in a page. The other topics are searched before the next page. */
const PAGE_ROWS = 100
/** A page collects matches in each of its partitions, and the next one reads the surplus again. */
const PAGE_PARTITIONS = 8

/**
 * Reads one page at each of the first cursors, at least at one.
 *
 * @returns the pages, in the order of their cursors
 */
export async function searchStep(
  context: ReadContext,
  cursors: readonly SearchCursor[],
  filter: SearchFilter,
  signal: AbortSignal,
): Promise<readonly SearchPage[]> {
  const untilMs = systemClock.monotonicMs() + STEP_MS
  const pages: SearchPage[] = []
  let rows = 0
  for (const cursor of cursors) {
    const page = await searchPage(context, cursor, filter)
    pages.push(page)
    rows += page.rows.length
    // An in-process broker responds without I/O, so an empty topic would not yield.
    await yieldToEventLoop()
    if (signal.aborted || rows >= STEP_ROWS || systemClock.monotonicMs() >= untilMs) break
  }
  return pages
}

/** Reports a topic that cannot be read in its page. */
async function searchPage(
  context: ReadContext,
  cursor: SearchCursor,
  filter: SearchFilter,
): Promise<SearchPage> {
  const { topic } = cursor
  const empty: SearchPage = { topic, rows: [], scanned: 0, next: [], failures: [] }
  let resolved: ResolvedCursor | undefined
  try {
    resolved = await resolveCursor(context, cursor)
    if (resolved.partitions.length > PAGE_PARTITIONS) {
      return { ...empty, next: splitCursor(resolved, PAGE_PARTITIONS) }
    }
    return await readPage(context, resolved, filter)
  } catch (error) {
    if (error instanceof KafkaError && resolved !== undefined && resolved.partitions.length > 1) {
      // The partitions without the error are still searched.
      return { ...empty, next: splitCursor(resolved, 1) }
    }
    const isAboutTopic =
      error instanceof KafkaError || error instanceof TopicGoneError || error instanceof HttpError
    if (!isAboutTopic) throw error
    return { ...empty, failures: [error.message] }
  }
}

type ResolvedCursor = SearchCursor & Required<Pick<SearchCursor, 'topicId' | 'partitions'>>

/** @throws KafkaError, TopicGoneError */
async function resolveCursor(context: ReadContext, cursor: SearchCursor): Promise<ResolvedCursor> {
  const metadata = await knownTopic(context.brokers(), cursor.topic)
  if (cursor.topicId !== undefined) requireTopicId(metadata, cursor.topicId)
  const partitions = cursor.partitions ?? metadata.partitions.map((each) => each.partitionIndex)
  return { ...cursor, topicId: metadata.topicId, partitions }
}

/** Divides a cursor into cursors of at most `size` partitions. */
function splitCursor(cursor: ResolvedCursor, size: number): SearchCursor[] {
  const cursors: SearchCursor[] = []
  for (let start = 0; start < cursor.partitions.length; start += size) {
    cursors.push({ ...cursor, partitions: cursor.partitions.slice(start, start + size) })
  }
  return cursors
}

/** @throws KafkaError, HttpError */
async function readPage(
  context: ReadContext,
  cursor: ResolvedCursor,
  filter: SearchFilter,
): Promise<SearchPage> {
  const { topic, partitions, offsets } = cursor
  const query = await queryOf(context, topic, {
    ...filter,
    partitions,
    at: offsets === undefined ? { edge: 'newest' } : { offsets },
    direction: 'before',
    max: PAGE_ROWS,
  })
  const page = await messagePage(
    context.brokers(),
    systemClock,
    query,
    previewRows(context, topic, filter),
  )
  const { before, after, starts, untested, warnings = [] } = page
  const available = partitions.filter((each) => each in starts)
  const unfinished = available.filter((each) => before[each]! > starts[each]!)
  return {
    topic,
    rows: await decodedRows(context, topic, page.rows, MAX_PREVIEW_BYTES),
    scanned: available.reduce((sum, each) => sum + after[each]! - before[each]!, 0),
    next: unfinished.length === 0 ? [] : [{ ...cursor, partitions: unfinished, offsets: before }],
    failures: warnings,
    ...(untested && { untested }),
    lookups: query.mismatches.lookups,
    mismatch: query.mismatches.notices[0],
  }
}
