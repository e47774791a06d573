import type { Slices } from '../../env/time/scheduler.ts'
import type { AbortedTxn } from '../index/transaction-index.ts'
import type { LogSegment } from '../segment/segment.ts'

/** Number of segments whose files are read or renamed between two yields to the event loop. */
export const SEGMENTS_PER_SLICE = 4

/** Returns whether to yield after `count` segments. */
export const isSliceEnd = (count: number): boolean => count > 0 && count % SEGMENTS_PER_SLICE === 0

/** A log's segments, ordered by base offset. */
export class LogSegments {
  readonly #segments: LogSegment[] = []

  get count(): number {
    return this.#segments.length
  }

  get all(): readonly LogSegment[] {
    return this.#segments
  }

  get first(): LogSegment | undefined {
    return this.#segments[0]
  }

  /** The segment that receives appends. */
  get active(): LogSegment | undefined {
    return this.#segments[this.#segments.length - 1]
  }

  /** Total size in bytes. */
  get size(): number {
    let size = 0
    for (const segment of this.#segments) size += segment.visibleSize
    return size
  }

  /** Adds a segment at the end. */
  push(segment: LogSegment): void {
    this.#segments.push(segment)
  }

  /** Returns the index of the segment whose range contains `offset`, or -1 if it is before the first. */
  indexOf(offset: number): number {
    let low = -1
    let high = this.#segments.length - 1
    // Most reads are at the end of the log.
    if (high >= 0 && this.#segments[high]!.baseOffset <= offset) return high
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.#segments[middle]!.baseOffset <= offset) low = middle
      else high = middle - 1
    }
    return low
  }

  /** See `Log.bytesBetween`. */
  bytesBetween(offset: number, upToOffset: number): number {
    const index = this.indexOf(offset)
    if (index !== this.indexOf(upToOffset)) return Number.POSITIVE_INFINITY
    const segment = this.#segments[index]
    if (segment === undefined || offset >= upToOffset) return 0
    return segment.positionOf(upToOffset) - segment.positionOf(offset)
  }

  /** See `Log.bytesThrough`. */
  bytesThrough(offset: number, lastOffset: number): number {
    const index = this.indexOf(offset)
    if (index !== this.indexOf(lastOffset)) return Number.POSITIVE_INFINITY
    const segment = this.#segments[index]
    if (segment === undefined || offset > lastOffset) return 0
    return segment.positionAfter(lastOffset) - segment.positionOf(offset)
  }

  at(index: number): LogSegment | undefined {
    return this.#segments[index]
  }

  has(segment: LogSegment): boolean {
    return this.#segments[this.indexOf(segment.baseOffset)] === segment
  }

  /**
   * Loads the largest timestamps of the leading segments that satisfy the predicate, yielding between file
   * reads. A synchronous pass over these segments then needs almost no I/O.
   */
  *loadTimestampsWhile(shouldContinue: (segment: LogSegment) => boolean): Slices<void> {
    let reads = 0
    for (const segment of this.#segments) {
      const wasKnown = segment.isMaxKnown
      const isLast = !shouldContinue(segment)
      if (segment.isMaxKnown !== wasKnown && reads++ % SEGMENTS_PER_SLICE === 0) yield
      if (isLast) return
    }
  }

  /** Replaces consecutive segments with one. */
  replace(old: readonly LogSegment[], by: LogSegment): void {
    this.#segments.splice(this.#segments.indexOf(old[0]!), old.length, by)
  }

  removeFirst(count: number): LogSegment[] {
    return this.#segments.splice(0, count)
  }

  /** Removes the segments that start at or after `offset`. */
  removeFrom(offset: number): LogSegment[] {
    const first = this.#segments.findIndex((segment) => segment.baseOffset >= offset)
    return first === -1 ? [] : this.#segments.splice(first)
  }
}

/**
 * Returns the aborted transactions that overlap `[offset, upToOffset)`, from the transaction indexes of the
 * segment at `index` and later ones.
 */
export function collectAbortedTxns(
  segments: LogSegments,
  index: number,
  offset: number,
  upToOffset: number,
): AbortedTxn[] {
  const found: AbortedTxn[] = []
  for (let i = Math.max(0, index); i < segments.count; i++) {
    const { transactions, isComplete } = segments.at(i)!.txnIndex.search(offset, upToOffset)
    found.push(...transactions)
    if (isComplete) break
  }
  return found
}

/**
 * Returns the aborted transactions that may overlap a read of `bytes` at `offset`. As in Kafka's
 * `LocalLog.addAbortedTransactions`, the end of the read comes from the sparse index, so the result may
 * include transactions that start shortly after it.
 */
export function abortedTxnsOfSlice(
  segments: LogSegments,
  offset: number,
  bytes: number,
  logEndOffset: number,
): AbortedTxn[] {
  const first = Math.max(0, segments.indexOf(offset))
  if (!segments.all.some((segment, i) => i >= first && !segment.txnIndex.isEmpty)) return []
  // If compaction removed the rest of a segment, the slice comes from a later one.
  for (let index = first; index < segments.count; index++) {
    const segment = segments.at(index)!
    const position = segment.positionOf(offset)
    if (position === segment.visibleSize && index + 1 < segments.count) continue
    const end = segment.offsetIndex.offsetFrom(position + bytes)
    const upToOffset = end ?? segments.at(index + 1)?.baseOffset ?? logEndOffset
    return collectAbortedTxns(segments, index, offset, upToOffset)
  }
  return []
}
