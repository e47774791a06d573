import { DiskError } from '../../env/disk/disk.ts'
import { runInSlices } from '../../env/time/scheduler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type { RecordRegion } from '../../protocol/records/record-region.ts'
import { RejectionError } from '../../protocol/rejection.ts'
import { isPromise } from '../../util/is-promise.ts'
import { readRegion } from '../segment/region-reader.ts'
import type { LogSegment } from '../segment/segment.ts'
import { readSegment } from '../segment/segment-reader.ts'
import type {
  CommittedSlice,
  LogSlice,
  RegionRequest,
  RegionSlice,
  TimestampAndOffset,
} from './log.ts'
import type { LogAvailability } from './log-availability.ts'
import { storageError } from './log-availability.ts'
import type { LogContext } from './log-context.ts'
import type { LogFiles, LogOffsets } from './log-files.ts'
import type { LogSegments } from './log-segments.ts'
import { abortedTxnsOfSlice } from './log-segments.ts'
import { findByTimestamp, findMaxTimestamp } from './timestamp-lookup.ts'

/** Maximum number of attempts of a timestamp search. */
const MAX_SEARCHES = 3

export interface LogRead {
  readonly offset: number
  readonly maxBytes: number
  /** Exclusive upper bound. The reader lowers it if the log is truncated during the read. */
  upToOffset: number
  readonly minOneBatch: boolean
  /** Whether the result is a {@link CommittedSlice}. */
  readonly isCommitted: boolean
}

const EMPTY_SLICE: CommittedSlice = {
  records: Buffer.alloc(0),
  firstEntryIncomplete: false,
  abortedTransactions: [],
  release: () => {},
}

/** The parts of a log that {@link LogReader} uses. */
export interface ReadableLog {
  readonly directory: string
  readonly files: LogFiles
  readonly offsets: LogOffsets
  readonly availability: LogAvailability
  readonly truncations: number
}

/** Reads and searches a log. `Log` documents the methods. */
export class LogReader {
  readonly #segments: LogSegments
  readonly #inFlight = new Set<LogRead>()
  private readonly context: LogContext
  private readonly log: ReadableLog

  constructor(context: LogContext, log: ReadableLog) {
    this.context = context
    this.log = log
    this.#segments = log.files.segments
  }

  read(read: LogRead): LogSlice | Promise<LogSlice> {
    const { availability, offsets } = this.log
    const { offset } = read
    availability.requireOnline()
    if (offset < offsets.start || offset > offsets.end) {
      throw new RejectionError(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        { kind: 'offset-out-of-range', offset, startOffset: offsets.start, endOffset: offsets.end },
        `Offset ${offset} is outside the log's range of ${offsets.start} to ${offsets.end}`,
      )
    }
    read.upToOffset = Math.min(read.upToOffset, read.isCommitted ? offsets.lastStable : offsets.end)
    if (offset >= read.upToOffset) return EMPTY_SLICE
    const index = Math.max(0, this.#segments.indexOf(offset))
    return availability.attempt(() => this.#readFrom(index, read))
  }

  readRegion(read: RegionRequest): RegionSlice | undefined {
    const { availability, offsets } = this.log
    const { offset, maxBytes, isCommitted, precedingBytes } = read
    const upToOffset = Math.min(read.upToOffset, isCommitted ? offsets.lastStable : offsets.end)
    if (offset < offsets.start || offset >= upToOffset) return undefined
    availability.requireOnline()
    const index = this.#segments.indexOf(offset)
    const segment = this.#segments.at(index)
    if (segment === undefined || segment.isDeleted) return undefined
    return availability.attempt(() => {
      const endPosition = () => this.#endPosition(index, upToOffset)
      const records = readRegion({ segment, offset, maxBytes, precedingBytes, endPosition })
      return records && this.#completeRegion(records, read)
    })
  }

  #completeRegion(records: RecordRegion, { offset, isCommitted }: RegionRequest): RegionSlice {
    const { end } = this.log.offsets
    const abortedTransactions = isCommitted
      ? abortedTxnsOfSlice(this.#segments, offset, records.length, end)
      : []
    const release = (): void => records.region.release()
    return { records, firstEntryIncomplete: false, abortedTransactions, release }
  }

  /** Returns the position in the segment at `index` up to which a read may go. */
  #endPosition(index: number, upToOffset: number): number {
    const segment = this.#segments.at(index)!
    const endOffset = this.#segments.at(index + 1)?.baseOffset ?? this.log.offsets.end
    return upToOffset < endOffset ? segment.positionOf(upToOffset) : segment.visibleSize
  }

  /** Keeps reads in flight from returning the records that will replace the truncated ones. */
  onTruncated(endOffset: number): void {
    for (const read of this.#inFlight) read.upToOffset = Math.min(read.upToOffset, endOffset)
  }

  /** Reads from the segment at `first`, or from a later one if compaction removed its last records. */
  #readFrom(first: number, read: LogRead): LogSlice | Promise<LogSlice> {
    const { offset, maxBytes, upToOffset, minOneBatch } = read
    for (let index = first; ; index++) {
      const segment = this.#segments.at(index)
      if (segment === undefined || segment.baseOffset >= upToOffset) return EMPTY_SLICE
      const slice = readSegment(this.context.buffers, {
        segment,
        offset,
        maxBytes,
        endPosition: this.#endPosition(index, upToOffset),
        minOneBatch,
        isOld: segment !== this.#segments.active,
      })
      if (isPromise(slice)) return this.#awaitSegment(segment, slice, read)
      if (slice !== undefined) return this.#complete(slice, read)
    }
  }

  /** Waits for an asynchronous read, and retries it if its segment changed in the meantime. */
  async #awaitSegment(
    segment: LogSegment,
    pending: Promise<LogSlice | undefined>,
    read: LogRead,
  ): Promise<LogSlice> {
    const { availability, truncations } = this.log
    this.#inFlight.add(read)
    const [result] = await Promise.allSettled([pending])
    this.#inFlight.delete(read)
    const isStale =
      availability.failure !== undefined ||
      this.log.truncations !== truncations ||
      !this.#segments.has(segment)
    if (isStale) {
      if (result.status === 'fulfilled') result.value?.release()
      return read.offset < read.upToOffset ? this.read(read) : EMPTY_SLICE
    }
    if (result.status === 'rejected') throw availability.fail(result.reason as Error)
    return availability.attempt(() => {
      if (result.value !== undefined) return this.#complete(result.value, read)
      return this.#readFrom(this.#segments.indexOf(segment.baseOffset) + 1, read)
    })
  }

  /** Adds the aborted transactions. The slice's segment must still be part of the log. */
  #complete(slice: LogSlice, { offset, isCommitted }: LogRead): LogSlice | CommittedSlice {
    if (!isCommitted) return slice
    const { records, firstEntryIncomplete } = slice
    const { end } = this.log.offsets
    const abortedTransactions = abortedTxnsOfSlice(this.#segments, offset, records.length, end)
    return { records, firstEntryIncomplete, abortedTransactions, release: () => slice.release() }
  }

  bytesBetween(offset: number, upToOffset: number): number {
    return this.log.availability.attempt(() => this.#segments.bytesBetween(offset, upToOffset))
  }

  bytesThrough(offset: number, lastOffset: number): number {
    return this.log.availability.attempt(() => this.#segments.bytesThrough(offset, lastOffset))
  }

  offsetForTimestamp(timestamp: number): Promise<TimestampAndOffset | undefined> {
    const { offsets } = this.log
    return this.#search(async () => {
      await this.#loadTimestampsBefore(timestamp)
      return findByTimestamp(this.context, this.#segments, timestamp, offsets.start)
    })
  }

  offsetForMaxTimestamp(): Promise<TimestampAndOffset | undefined> {
    return this.#search(async () => {
      await this.#loadTimestampsBefore(Number.POSITIVE_INFINITY)
      return findMaxTimestamp(this.context, this.#segments)
    })
  }

  async #loadTimestampsBefore(timestamp: number): Promise<void> {
    const { availability } = this.log
    const isBefore = (segment: LogSegment): boolean => {
      return availability.failure === undefined && segment.largestTimestamp < timestamp
    }
    await runInSlices(this.context.disk, this.#segments.loadTimestampsWhile(isBefore))
    availability.requireOnline()
  }

  /** Retries a search whose segment was deleted or replaced. */
  async #search<T>(begin: () => Promise<T>, attempts = MAX_SEARCHES): Promise<T> {
    this.log.availability.requireOnline()
    try {
      return await begin()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      // Keep the log online: this may be a race, and a real disk failure shows up elsewhere.
      if (attempts === 1) throw storageError(this.log.directory, error)
      return this.#search(begin, attempts - 1)
    }
  }
}
