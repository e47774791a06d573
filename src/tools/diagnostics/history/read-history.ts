import { ErrorCode } from '../../../protocol/errors.ts'
import type { FetchPosition } from './fetch-position.ts'
import type { FetchedPartition } from './sent-records.ts'
import { summarizeRecords } from './sent-records.ts'

/** A longer time in ms between two deliveries is a pause. It exceeds the default commit interval. */
const PAUSE_MS = 10_000

/** The value of an offset or a time before its event. */
export const NEVER = -1
/** Number of deliveries of one offset that count as a loop. */
export const LOOP_DELIVERIES = 5

/** A connection's progress in one partition since the last reset. Times are monotonic, in ms. */
export class ReadHistory {
  /** The offset of the first successful fetch, or until then of the latest one that was in range. */
  startOffset = NEVER
  lowestFetchOffset = Number.POSITIVE_INFINITY
  highestFetchOffset = NEVER
  succeededMs = NEVER
  /** The last offset that failed with OFFSET_OUT_OF_RANGE. {@link startOffset} follows it. */
  outOfRangeOffset = NEVER
  /** The offset at which it continued after that. */
  resetOffset = NEVER
  /** The number of records in the responses, including repeated ones. See {@link summarizeRecords}. */
  deliveredRecords = 0
  /** The fetch offset of the latest response with records. */
  deliveredOffset = NEVER
  deliveredMs = NEVER
  firstDeliveredMs = NEVER
  /** The time and the fetch offset of the latest delivery that followed a pause. */
  resumedMs = NEVER
  resumedOffset = NEVER
  /** The offset to which the consumer last returned, and the number of times that it did. */
  repeatedOffset = NEVER
  repeats = 0
  /** The times of the last {@link LOOP_DELIVERIES} of those returns, oldest first. */
  repeatTimesMs: readonly number[] = []
  /** Whether no request has listed that offset again, so that only its fetch session has repeated it. */
  isRepeatedBySession = false
  /** The time of the first fetch. */
  firstMs = NEVER
  /** The time of the first Fetch that no longer included the partition. */
  omittedMs = NEVER
  /** The number of records in the responses that a `read_committed` consumer skips. */
  abortedRecords = 0
  /** The number of offsets in the responses that had neither a record nor a marker. */
  compactedOffsets = 0
  /** The offset at which the consumer continues unless it seeks. */
  nextOffset = NEVER
  /** The target of its last seek, except a return into the latest response. */
  seekOffset = NEVER
  /** The partition's offsets in the latest response. */
  logStartOffset = NEVER
  lastStableOffset = NEVER
  highWatermark = NEVER
  /** Whether a response has had some of the records of the previous one. */
  hasOverlap = false
  #deliveredEndOffset = NEVER
  #previousOffset = NEVER
  /** Whether a request has listed the partition since its last delivery. */
  #isListed = false
  /** The latest fetch of records that had been delivered. Unlike a repeat, it can start within the last response. */
  #retriedOffset = NEVER
  #retriedMs = NEVER
  /** The time of the last retry that was followed by one at a higher offset. */
  #passedRetryMs = NEVER
  position: FetchPosition

  constructor(position: FetchPosition) {
    this.position = position
  }

  /** A name or an id, depending on the version of the request. */
  get topic(): string {
    return this.position.topic
  }

  get partition(): number {
    return this.position.partition
  }

  get fetchOffset(): number {
    return this.position.offset
  }

  get isFetched(): boolean {
    return this.position.isFetched
  }

  get repeatedMs(): number {
    return this.repeatTimesMs.at(-1) ?? NEVER
  }

  /** Returns the time of the last retry at an offset that the consumer has since passed. */
  recoveredMs(committed: number | null): number {
    return this.#retriedOffset < (committed ?? NEVER) ? this.#retriedMs : this.#passedRetryMs
  }

  requested(): void {
    const offset = this.fetchOffset
    if (this.startOffset === NEVER || this.succeededMs === NEVER) this.startOffset = offset
    else if (offset < this.#previousOffset || offset > this.nextOffset) this.seekOffset = offset
    if (this.outOfRangeOffset !== NEVER && this.resetOffset === NEVER) this.resetOffset = offset
    this.omittedMs = NEVER
    this.#isListed = true
    this.#previousOffset = offset
    this.nextOffset = offset
    this.lowestFetchOffset = Math.min(offset, this.lowestFetchOffset)
    this.highestFetchOffset = Math.max(this.fetchOffset, this.highestFetchOffset)
  }

  responded(fetched: FetchedPartition, nowMs: number): void {
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      this.outOfRangeOffset = this.fetchOffset
      this.resetOffset = NEVER
      if (this.deliveredRecords === 0) this.startOffset = NEVER
      this.position.outOfRange()
    }
    if (fetched.errorCode) return
    this.succeededMs = nowMs
    this.logStartOffset = fetched.logStartOffset
    this.lastStableOffset = fetched.lastStableOffset
    this.highWatermark = fetched.highWatermark
    if (!fetched.records?.length) return
    const { count, aborted, markers, baseOffset, endOffset } = summarizeRecords(
      fetched,
      this.fetchOffset,
    )
    this.position.sent(baseOffset, endOffset)
    this.nextOffset = endOffset
    this.abortedRecords += aborted
    this.compactedOffsets += Math.max(0, endOffset - this.fetchOffset - count - aborted - markers)
    if (count === 0) return
    this.deliveredRecords += count
    this.hasOverlap ||=
      this.fetchOffset < this.#deliveredEndOffset && endOffset > this.deliveredOffset
    if (this.fetchOffset < this.#deliveredEndOffset) this.#addRetry(nowMs)
    this.#deliveredEndOffset = endOffset
    if (this.fetchOffset <= this.deliveredOffset) this.#addRepeat(nowMs)
    if (this.firstDeliveredMs === NEVER) this.firstDeliveredMs = nowMs
    if (nowMs - this.deliveredMs >= PAUSE_MS && this.fetchOffset > this.deliveredOffset) {
      this.resumedMs = nowMs
      this.resumedOffset = this.fetchOffset
    }
    this.deliveredOffset = this.fetchOffset
    this.deliveredMs = nowMs
    this.#isListed = false
  }

  #addRetry(nowMs: number): void {
    if (this.fetchOffset > this.#retriedOffset) this.#passedRetryMs = this.#retriedMs
    this.#retriedOffset = this.fetchOffset
    this.#retriedMs = nowMs
  }

  #addRepeat(nowMs: number): void {
    if (this.fetchOffset !== this.repeatedOffset) {
      this.repeatedOffset = this.fetchOffset
      this.repeats = 0
      this.repeatTimesMs = []
    }
    this.isRepeatedBySession = !this.#isListed && (this.repeats === 0 || this.isRepeatedBySession)
    this.repeats++
    this.repeatTimesMs = [...this.repeatTimesMs, nowMs].slice(-LOOP_DELIVERIES)
  }
}
