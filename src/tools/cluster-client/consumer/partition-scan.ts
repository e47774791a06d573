// The bounded reader of one partition.

import { WorkBudget } from '../../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { LogRecord, SkipRecord } from '../../../protocol/records/index.ts'
import { contentBytes } from '../../../protocol/records/record.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import type { Mutex } from '../../../util/mutex.ts'
import type { RouteOptions } from '../brokers.ts'
import { EARLIEST, listOffset } from '../list-offsets.ts'
import { namedError } from '../response-errors.ts'
import {
  type FetchedPartition,
  type FetchPosition,
  fetchPartitions,
  type Isolation,
  isRetriableFetchError,
  truncationOffset,
} from './fetch.ts'
import {
  FetchedRecords,
  type OffsetRange,
  type OnDamage,
  type OnOmitted,
} from './fetched-records.ts'
import type { MovingEnd } from './moving-end.ts'
import { fetchShared, type Leaders } from './shared-fetch.ts'
import type { TimeRange } from './time-range.ts'

/** The fetch size starts small, because the caller may need only a few records, and then grows. */
const FIRST_FETCH_BYTES = 64 * 1024
const MAX_FETCH_BYTES = 8 * 1024 * 1024
const FETCH_GROWTH = 8
/** One response can hold a million small records, which the caller should not have to buffer. */
const RECORDS_PER_PAUSE = 2000
/** The decompressed bytes after which reading pauses, and yields to the event loop. */
const BYTES_PER_SLICE = 4 * 1024 * 1024
/** The limit on consecutive empty responses for offsets that the leader has, and the pause after each. */
export const MAX_EMPTY_RESPONSES = 20
export const EMPTY_BACKOFF_MS = 250
/** The wait of a fetch after an empty response. Tiered storage can respond without records unless the fetch can wait. */
const MAX_WAIT_MS = 500
/** The approximate size of a record's objects, in addition to its content. */
export const RECORD_OVERHEAD_BYTES = 400

/**
 * Called for each record and its batch, in offset order. Return false to stop, or `pause` to pause now.
 *
 * @param isSkipped whether `skips` has already handled the record. Such a call only lets the visitor stop
 */
export type Visit = (
  batch: Buffer,
  at: number,
  record: LogRecord,
  isSkipped?: boolean,
) => boolean | 'pause'
/** Awaited between fetches and within large responses, for back-pressure. */
export type Pause = () => Promise<void>

export interface ScanOptions {
  /** Defaults to `read_committed`. */
  readonly isolation?: Isolation | undefined
  /** Makes the scan fail if the topic is recreated or its log is truncated. */
  readonly topicId?: string | undefined
  /** Selects the visited records by their timestamps. */
  readonly times?: TimeRange | undefined
  readonly onOmitted?: OnOmitted | undefined
  /** Continues with `read_uncommitted` at the last stable offset. */
  readonly passesOpenTransactions?: boolean
  readonly maxFetchBytes?: number | undefined
  /** Replaces the end of the range. */
  readonly movingEnd?: MovingEnd | undefined
  /** Receives the size of each response, and is awaited before its records are read. */
  readonly pace?: (bytes: number) => Promise<void>
  /** Shares requests with the concurrent scans that have this option. */
  readonly sharesRequests?: boolean
  /** Orders their separate fetches under a quota, of which a connection cannot hold hundreds. */
  readonly separateFetches?: Mutex
  /** The responses to the first fetches, from a `ReadAhead`. The scan removes them. */
  readonly prefetched?: FetchedPartition[]
  /** Omits records from `read` before they are decoded. The visitor must still reject those that it receives. */
  readonly skips?: SkipRecord | undefined
  /** Receives the offsets that were deleted before the scan reached them. */
  readonly onDeleted?: (range: OffsetRange) => void
  /** By default, a damaged batch is an error. */
  readonly onDamage?: OnDamage
}

/**
 * Reads a range of offsets, until its end or an empty response. If records are deleted meanwhile, it
 * continues at the new log start offset. Its methods throw KafkaError.
 */
export class PartitionScan {
  /** The next offset to read. */
  offset: number
  /** The leader epoch of the last batch read, or -1. */
  lastEpoch = -1
  #fetchBytes: number
  /** The offsets of the latest empty response, and of the latest one that was wrongly out of range. */
  #emptyAt = -1
  #outOfRangeAt = -1
  #isolation: Isolation
  private readonly brokers: Leaders
  readonly range: OffsetRange
  private readonly options: ScanOptions

  constructor(brokers: Leaders, range: OffsetRange, options: ScanOptions = {}) {
    this.brokers = brokers
    this.range = range
    this.options = options
    this.offset = range.from
    this.#fetchBytes = Math.min(FIRST_FETCH_BYTES, options.maxFetchBytes ?? MAX_FETCH_BYTES)
    this.#isolation = options.isolation ?? 'read_committed'
  }

  /** The exclusive end of the scan. */
  get end(): number {
    return this.options.movingEnd?.offset ?? this.range.to
  }

  /** Visits the records that a consumer receives. @returns false if the visitor has stopped the scan */
  async read(visit: Visit, pause?: Pause): Promise<boolean> {
    const budget = new WorkBudget(BYTES_PER_SLICE)
    let visited = 0
    let isSkipped = false
    const { skips } = this.options
    // A skipped record counts as work, and one after which a pause is due is visited.
    const skipsUntilPause: SkipRecord = (span) => {
      if (!skips!(span)) return false
      const cost = span.contentBytes + RECORD_OVERHEAD_BYTES
      isSkipped = (visited + 1) % RECORDS_PER_PAUSE === 0 || cost >= budget.remaining
      if (isSkipped) return false
      visited++
      void budget.spend(cost)
      return true
    }
    for await (const fetched of this.responses()) {
      for (const [batch, at, record] of fetched.records(skips && skipsUntilPause)) {
        const next = visit(batch, at, record, isSkipped)
        isSkipped = false
        if (!next) {
          this.lastEpoch = fetched.leaderEpoch
          return false
        }
        const yielded = budget.spend(contentBytes(record) + RECORD_OVERHEAD_BYTES)
        if (next === true && yielded === undefined && ++visited % RECORDS_PER_PAUSE !== 0) continue
        await yielded
        await pause?.()
      }
      // A time range can skip whole responses.
      if (this.options.times) await budget.spend(fetched.bytes)
      await pause?.()
    }
    return true
  }

  /** Whether the rest of the range has a record that a consumer receives. */
  async hasRecord(): Promise<boolean> {
    return !(await this.read(() => false))
  }

  /** Yields each response, which the caller must iterate to its end before the next one. */
  async *responses(): AsyncGenerator<FetchedRecords> {
    while (this.offset < this.end) {
      const fetched = await this.#fetch()
      if (fetched === undefined) continue
      yield fetched
      if (fetched.nextOffset <= this.offset) {
        this.#emptyAt = this.offset
        return
      }
      this.offset = fetched.nextOffset
      this.lastEpoch = fetched.leaderEpoch
    }
  }

  get #route(): RouteOptions {
    return { topicId: this.options.topicId, isRetriable: isRetriableFetchError }
  }

  async #request(position: FetchPosition): Promise<FetchedPartition> {
    const { sharesRequests, separateFetches, pace } = this.options
    const maxWaitMs = this.#emptyAt === position.offset ? MAX_WAIT_MS : 0
    const limits = { isolation: this.#isolation, maxBytes: this.#fetchBytes, maxWaitMs }
    if (sharesRequests)
      return fetchShared(this.brokers, position, { ...limits, separateFetches }, pace)
    const leader = this.brokers.leader(position.topic, position.partition, this.#route)
    return (await fetchPartitions(leader, [position], limits))[0]!
  }

  /** @returns undefined if the fetch must be repeated, as after deleted records */
  async #fetch(): Promise<FetchedRecords | undefined> {
    const { topic, partition } = this.range
    const { maxFetchBytes = MAX_FETCH_BYTES, topicId, onDamage, times, onOmitted } = this.options
    const position = { topic, topicId, partition, offset: this.offset, lastEpoch: this.lastEpoch }
    const fetched = this.options.prefetched?.shift() ?? (await this.#request(position))
    this.#fetchBytes = Math.min(this.#fetchBytes * FETCH_GROWTH, maxFetchBytes)
    await this.options.pace?.(fetched.records?.length ?? 0)
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      await this.#skipDeleted()
      return undefined
    }
    if (fetched.errorCode !== ErrorCode.NONE) throw this.#error(fetched.errorCode)
    const truncatedTo = truncationOffset(fetched, this.offset)
    if (truncatedTo !== undefined) throw new TruncationError(this.range, truncatedTo)
    const isBlocked =
      this.#isolation === 'read_committed' && fetched.lastStableOffset <= this.offset
    if (isBlocked && this.options.passesOpenTransactions && this.offset < fetched.highWatermark) {
      this.#isolation = 'read_uncommitted'
      return undefined
    }
    this.options.movingEnd?.update(this.offset, fetched)
    return new FetchedRecords(position, fetched, onDamage, this.end, times, onOmitted)
  }

  async #skipDeleted(): Promise<void> {
    const start = await listOffset(this.brokers, this.range, EARLIEST, this.#route)
    if (start.errorCode !== ErrorCode.NONE) throw this.#error(start.errorCode)
    if (start.offset <= this.offset) {
      // A new leader can still have the records that the former one has deleted.
      if (this.#outOfRangeAt === this.offset) throw this.#error(ErrorCode.OFFSET_OUT_OF_RANGE)
      this.#outOfRangeAt = this.offset
      return
    }
    const to = Math.min(start.offset, this.end)
    this.options.onDeleted?.({ ...this.range, from: this.offset, to })
    this.offset = to
    this.lastEpoch = -1
  }

  #error(errorCode: number): KafkaError {
    return namedError(`${partitionName(this.range)} at offset ${this.offset}`, errorCode)
  }
}

/** A log has lost records of the range that is being read. */
export class TruncationError extends KafkaError {
  readonly resumeOffset

  /** @param resumeOffset the first offset whose current record has not been read */
  constructor(range: OffsetRange, truncatedTo: number, resumeOffset = truncatedTo) {
    super(
      ErrorCode.OFFSET_OUT_OF_RANGE,
      `${partitionName(range)} was truncated to offset ${truncatedTo} during the read, as after an unclean leader election`,
    )
    this.resumeOffset = resumeOffset
  }
}
