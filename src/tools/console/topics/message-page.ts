import type { Clock } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { contentBytes } from '../../../protocol/records/record.ts'
import { listed } from '../../../util/format.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { MessageRow, StoredRecord } from '../../record-io/display/message-row.ts'
import type { DecodedParts } from '../../record-io/display/record-filter.ts'
import type { RecordMatch } from '../../record-io/display/record-matches.ts'
import {
  summarizeUntested,
  type UntestedRecord,
  type UntestedRecords,
} from '../../record-io/display/untested-records.ts'
import { FilteredReader, lackingKeysWarning, type RecordCriteria } from './filtered-reader.ts'
import { mergeByTime } from './merge-by-time.ts'
import type { PartitionReader } from './partition-reader.ts'
import { type Limits, type Offsets, offsetsOf, type Position, readable } from './positions.ts'

export interface PageQuery extends Limits, RecordCriteria {
  readonly topic: string
  /** Partitions to read. */
  readonly partitions: readonly number[]
  readonly at: Position
  /** Whether the page ends (`before`) or starts (`after`) at the position. */
  readonly direction: 'before' | 'after'
  /** Maximum number of records. */
  readonly max: number
}

/** The fields that paging needs from each record. */
export interface Row {
  readonly offset: number
  readonly timestampMs: number
}

export interface MatchedRow extends MessageRow {
  /** The parts of the record that match the filter. Undefined without a filter. */
  readonly matches?: readonly RecordMatch[]
  /** The texts of the requested columns. Null stands for an absent field or header. */
  readonly cells?: readonly (string | null)[]
}

/** Converts a record to a row. `decoded` has the data that the filter has decoded, if any. */
type RowOf<R> = (stored: StoredRecord, decoded?: DecodedParts) => R

/** Records ordered by timestamp across partitions, and by offset within a partition. */
export interface MessagePage<R extends Row = MatchedRow> {
  readonly rows: readonly R[]
  /** The page's boundaries. Adjacent pages continue from `before` and `after`. */
  readonly before: Offsets
  readonly after: Offsets
  /** Current start and end offsets of the partitions. */
  readonly starts: Offsets
  readonly ends: Offsets
  /** Amount scanned. With a selective filter, the budget can run out before the page is full. */
  readonly looked: { readonly records: number; readonly bytes: number }
  /** The records within the page's boundaries that the filter could not test, if any. */
  readonly untested?: UntestedRecords
  /** Names the partitions in which records could not be read, if any. */
  readonly warnings?: readonly string[]
  /** Describes a value that the filter could not compare, if any. */
  readonly mismatch?: string | undefined
  /** For each path in the filter, whether any tested record had the field. */
  readonly lookups?: readonly (readonly [path: string, isFound: boolean])[]
}

/** Resource limits for one request. */
export interface Budget {
  readonly bytes: number
  readonly ms: number
}

export const PAGE_BUDGET: Budget = { bytes: 64 * 1024 * 1024, ms: 700 }
/** Maximum bytes of a key or value shown in the table. */
export const MAX_PREVIEW_BYTES = 400
/** Minimum records read per partition, because any partition may supply most of the page. */
const MIN_PER_PARTITION = 20
/** Maximum number of partitions read concurrently. */
const MAX_CONCURRENT_READS = 8
/** Maximum offsets and bytes per step when reading backwards. */
const MAX_STEP = 50_000
const MAX_STEP_BYTES = 4 * 1024 * 1024
/** A page ends with the record that reaches this size after decompression. */
const MAX_PAGE_BYTES = 16 * 1024 * 1024
/** Page size when counting records backwards. */
const COUNTING_ROWS = 1000

/**
 * Reads a page of messages. Stops when the page is full, the partitions end, or the budget runs out.
 *
 * @param clock the pacing clock
 * @throws KafkaError
 */
export async function messagePage<R extends Row>(
  brokers: Brokers,
  clock: Clock,
  query: PageQuery,
  rowOf: RowOf<R>,
  budget = PAGE_BUDGET,
): Promise<MessagePage<R>> {
  const found = await readable(brokers, query.topic, query.partitions, query)
  const from = await offsetsOf(brokers, found, query.at)
  const { readers } = found
  const share = Math.ceil(budget.bytes / readers.length)
  // Each partition gets a share of the page, so the page may not be full.
  const maxPerPartition = Math.min(
    query.max,
    Math.max(MIN_PER_PARTITION, Math.ceil((2 * query.max) / readers.length)),
  )
  const untilMs = clock.monotonicMs() + budget.ms
  const isOver = (bytes: number) => bytes >= share || clock.monotonicMs() >= untilMs
  const parts: PartitionScan<R>[] = []
  for (let i = 0; i < readers.length; i += MAX_CONCURRENT_READS) {
    const some = readers.slice(i, i + MAX_CONCURRENT_READS).map((reader) => {
      const part = new PartitionScan(
        reader,
        from[reader.partition]!,
        maxPerPartition,
        query,
        rowOf,
        isOver,
      )
      return query.direction === 'after' ? part.readForward(share) : part.readBackward(share)
    })
    parts.push(...(await Promise.all(some)))
  }
  const taken = takeRows(parts, query)
  const to = Object.fromEntries(parts.map((part) => [part.reader.partition, part.resumeOffset]))
  const sum = (count: (part: PartitionScan<R>) => number) =>
    parts.reduce((all, each) => all + count(each), 0)
  const untested = parts.flatMap((part) => part.untested)
  const warnings = readers.flatMap(({ warning }) => warning ?? [])
  const offline = query.partitions.filter((each) => !(each in from))
  if (offline.length > 0) warnings.push(offlineWarning(query.topic, offline))
  if (parts.some((part) => part.lacksListedRecord)) warnings.push(lackingKeysWarning(query.topic))
  return {
    rows: taken.map(({ row }) => row()),
    before: query.direction === 'after' ? from : to,
    after: query.direction === 'after' ? to : from,
    starts: Object.fromEntries(readers.map(({ partition, bounds }) => [partition, bounds.start])),
    ends: Object.fromEntries(readers.map(({ partition, bounds }) => [partition, bounds.end])),
    looked: { records: sum((part) => part.filtered.records), bytes: sum((part) => part.bytes) },
    ...(untested.length > 0 && { untested: summarizeUntested(untested) }),
    ...(warnings.length > 0 && { warnings }),
  }
}

function offlineWarning(topic: string, partitions: readonly number[]): string {
  const names = listed(partitions.map((each) => `${topic}-${each}`))
  return `The records of ${names} could not be read, because there was no leader`
}

/** @throws KafkaError if the end offsets lack one of the selected partitions */
export function requireLeaders({ topic, partitions }: PageQuery, ends: Offsets): void {
  const offline = partitions.find((each) => ends[each] === undefined)
  if (offline === undefined) return
  const message = `${topic}-${offline} has no leader. Start the stopped brokers, or select another partition.`
  throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, message)
}

/**
 * Returns the offsets at which the last `count` records of the partitions start.
 *
 * @throws KafkaError
 */
export async function startOfLast(
  brokers: Brokers,
  clock: Clock,
  source: Pick<PageQuery, 'topic' | 'partitions'>,
  count: number,
): Promise<Offsets> {
  const rowOf = ({ record }: StoredRecord): Row => ({
    offset: record.offset,
    timestampMs: record.timestamp,
  })
  let at: Position = { edge: 'newest' }
  for (let left = count; ;) {
    const max = Math.min(left, COUNTING_ROWS)
    const query: PageQuery = { ...source, at, direction: 'before', max }
    const { rows, before, starts } = await messagePage(brokers, clock, query, rowOf)
    left -= rows.length
    const isAtStart = Object.entries(starts).every(([each, start]) => before[+each]! <= start)
    if (left <= 0 || isAtStart) return before
    at = { offsets: before }
  }
}

interface Candidate<R> extends Row {
  /** The record's size after decompression. */
  readonly bytes: number
  readonly row: () => R
}

/** Collects one partition's candidate rows for a page. */
class PartitionScan<R extends Row> {
  rows: Candidate<R>[] = []
  bytes = 0
  /** The offset that the scan has reached. */
  #reached: number
  /** The nearest row that did not fit in the page. */
  #left: Candidate<R> | undefined
  readonly filtered: FilteredReader
  readonly reader: PartitionReader
  private readonly from: number
  private readonly max: number
  private readonly query: PageQuery
  private readonly rowOf: RowOf<R>
  private readonly isOver: (bytes: number) => boolean

  constructor(
    reader: PartitionReader,
    from: number,
    max: number,
    query: PageQuery,
    rowOf: RowOf<R>,
    isOver: (bytes: number) => boolean,
  ) {
    this.reader = reader
    this.filtered = new FilteredReader(reader, query)
    this.from = from
    this.max = max
    this.query = query
    this.rowOf = rowOf
    this.isOver = isOver
    this.#reached = from
  }

  /** Whether the scan stopped at its row limit, so that unread records may also belong in the page. */
  get isAtLimit(): boolean {
    return this.rows.length >= this.max
  }

  /** The offset at which the next page continues. */
  get resumeOffset(): number {
    if (this.#left === undefined) return this.#reached
    return this.query.direction === 'after' ? this.#left.offset : this.#left.offset + 1
  }

  /** Excludes the records that the next page scans again. */
  get untested(): UntestedRecord[] {
    const isForward = this.query.direction === 'after'
    return this.filtered.untested.filter(({ offset }) =>
      isForward ? offset < this.resumeOffset : offset >= this.resumeOffset,
    )
  }

  /** Whether an offset of `only` has no record, among those that the page covers or the log no longer has. */
  get lacksListedRecord(): boolean {
    const from = Math.min(this.from, this.resumeOffset)
    const to = Math.max(this.from, this.resumeOffset)
    return this.filtered.lacksListedRecord(from, to)
  }

  async readForward(share: number): Promise<this> {
    const { max } = this
    const { end } = this.reader.bounds
    const { reached, bytes } = await this.filtered.read(
      this.from,
      end,
      share,
      (stored, decoded) => {
        if (stored !== undefined) this.rows.push(this.#candidate(stored, decoded))
        return this.rows.length < max && !this.isOver(0)
      },
    )
    this.#reached = reached
    this.bytes = bytes
    return this
  }

  /** Reads backwards in ranges, nearest first. Each range is read forwards. */
  async readBackward(share: number): Promise<this> {
    const { start } = this.reader.bounds
    const { max } = this
    let step = max
    while (this.rows.length < max && this.#reached > start) {
      // A first range that was too large is retried, because the next page would start with it again.
      const isFirstRetry = this.bytes > 0 && this.#reached === this.from
      if (!isFirstRetry && this.isOver(this.bytes)) break
      const from = Math.max(start, this.#reached - step)
      const rows: Candidate<R>[] = []
      const maxBytes = step === 1 ? Number.POSITIVE_INFINITY : Math.min(share, MAX_STEP_BYTES)
      const part = await this.filtered.read(from, this.#reached, maxBytes, (stored, decoded) => {
        if (stored === undefined) return true
        rows.push(this.#candidate(stored, decoded))
        if (rows.length > max - this.rows.length) rows.shift()
        return true
      })
      this.bytes += part.bytes
      if (part.reached < this.#reached) {
        // The range exceeded the byte limit. Retry with a smaller one.
        step = Math.max(1, Math.floor((part.reached - from) / 2))
        continue
      }
      this.rows = [...rows, ...this.rows]
      const isFull = this.rows.length >= max
      this.#reached = isFull ? this.rows[0]!.offset : from
      const fitting = Math.floor((MAX_STEP_BYTES / 2) * ((part.reached - from) / (part.bytes + 1)))
      step = Math.max(1, Math.min(step * 4, MAX_STEP, fitting))
    }
    return this
  }

  /** Records the nearest row that did not fit in the page, if any. */
  leave(row: Candidate<R> | undefined): void {
    this.#left = row
  }

  #candidate(stored: StoredRecord, decoded?: DecodedParts): Candidate<R> {
    const { offset, timestamp: timestampMs } = stored.record
    const bytes = contentBytes(stored.record)
    const { filter, only, times } = this.query
    if (filter === undefined && only === undefined && times?.untilMs === undefined) {
      return { offset, timestampMs, bytes, row: () => this.rowOf(stored, decoded) }
    }
    // Convert now: a few lazy matches would retain the buffers of all scanned records.
    const row = this.rowOf(stored, decoded)
    return { offset, timestampMs, bytes, row: () => row }
  }
}

/** Returns the page's rows in ascending order, and passes the remaining ones back to their scans. */
function takeRows<R extends Row>(
  scans: readonly PartitionScan<R>[],
  { direction, max }: PageQuery,
): readonly Candidate<R>[] {
  const isForward = direction === 'after'
  const nearestFirst = <T>(items: readonly T[]) => (isForward ? items : items.toReversed())
  const parts = nearestFirst(scans)
  const lists = parts.map(({ rows }) => nearestFirst(rows))
  const counts = parts.map(() => 0)
  const taken: Candidate<R>[] = []
  let bytes = 0
  for (const { row, list } of mergeByTime(lists, isForward ? 1 : -1)) {
    taken.push(row)
    bytes += row.bytes
    const isUsedUp = ++counts[list]! === lists[list]!.length && parts[list]!.isAtLimit
    if (isUsedUp || taken.length >= max || bytes >= MAX_PAGE_BYTES) break
  }
  for (const [i, part] of parts.entries()) part.leave(lists[i]![counts[i]!])
  return nearestFirst(taken)
}
