import { DiskError } from '../env/disk.js'
import { ErrorCode, KafkaError } from '../protocol/errors.js'
import { abortedTxnsOfSlice } from './aborted-transactions.js'
import type { BufferPool } from './buffer-pool.js'
import type { LogSlice, TimestampAndOffset } from './log.js'
import type { LogAvailability } from './log-availability.js'
import type { LogContext } from './log-context.js'
import type { LogFiles } from './log-files.js'
import type { LogOffsets } from './log-offsets.js'
import type { LogSegments } from './log-segments.js'
import type { LogSegment } from './segment.js'
import { EMPTY_SLICE, readSegment } from './segment-reader.js'
import { runInSlices } from './slices.js'
import { storageError } from './storage-error.js'
import { findByTimestamp, findMaxTimestamp } from './timestamp-lookup.js'
import type { AbortedTxn } from './transaction-index.js'

/** How often a search begins, at most. */
const MAX_SEARCHES = 3

/** What to read out of a log. */
interface LogRead {
  readonly offset: number
  readonly maxBytes: number
  /** Nothing from this offset on. */
  readonly upToOffset: number
  readonly minOneBatch: boolean
  readonly logEndOffset: number
}

/** What the reader asks of its log. */
export interface ReadableLog {
  readonly directory: string
  readonly files: LogFiles
  readonly offsets: LogOffsets
  readonly availability: LogAvailability
}

/** Reads a log, and finds records in it. What each method does is said in `Log`. */
export class LogReader {
  readonly #segments: LogSegments

  constructor(
    private readonly context: LogContext,
    private readonly log: ReadableLog,
  ) {
    this.#segments = log.files.segments
  }

  read(
    offset: number,
    maxBytes: number,
    upToOffset: number,
    minOneBatch: boolean,
  ): LogSlice | Promise<LogSlice> {
    const { availability, offsets } = this.log
    availability.needOnline()
    if (offset < offsets.start || offset > offsets.end) {
      throw new KafkaError(
        ErrorCode.OFFSET_OUT_OF_RANGE,
        `offset ${offset} is not within ${offsets.start} to ${offsets.end}`,
      )
    }
    if (offset >= upToOffset || offset >= offsets.end) return EMPTY_SLICE
    const read = { offset, maxBytes, upToOffset, minOneBatch, logEndOffset: offsets.end }
    return availability.attempt(() => {
      const slice = readLog(this.context.buffers, this.#segments, read)
      if (!(slice instanceof Promise)) return slice
      return slice.catch((error: Error) => Promise.reject(availability.fail(error)))
    })
  }

  abortedTransactions(offset: number, bytes: number): AbortedTxn[] {
    const { availability, offsets } = this.log
    availability.needOnline()
    return availability.attempt(() => {
      return abortedTxnsOfSlice(this.#segments, offset, bytes, offsets.end)
    })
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
      await this.#readAgesBefore(timestamp)
      return findByTimestamp(this.context, this.#segments, timestamp, offsets.start)
    })
  }

  offsetForMaxTimestamp(): Promise<TimestampAndOffset | undefined> {
    return this.#search(async () => {
      await this.#readAgesBefore(Number.POSITIVE_INFINITY)
      return findMaxTimestamp(this.context, this.#segments)
    })
  }

  async #readAgesBefore(timestamp: number): Promise<void> {
    const { availability } = this.log
    const isBefore = (segment: LogSegment): boolean => {
      return availability.failure === undefined && segment.largestTimestamp < timestamp
    }
    await runInSlices(this.context.disk, this.#segments.readAgesWhile(isBefore))
    availability.needOnline()
  }

  /** Begins again where segments went under it: others have taken their place by then. */
  async #search<T>(begin: () => Promise<T>, attempts = MAX_SEARCHES): Promise<T> {
    this.log.availability.needOnline()
    try {
      return await begin()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      // That doesn't take the log offline: it may have been bad luck, and a failed disk shows elsewhere.
      if (attempts === 1) throw storageError(this.log.directory, error)
      return this.#search(begin, attempts - 1)
    }
  }
}

/**
 * Reads from the segment that `offset` is in, or from a later one if it has nothing there: compaction
 * may have taken what the segment had at its end.
 *
 * @throws DiskError, or rejects with it
 */
function readLog(
  pool: BufferPool,
  segments: LogSegments,
  read: LogRead,
  index = segments.indexOf(read.offset),
): LogSlice | Promise<LogSlice> {
  const { offset, maxBytes, upToOffset, minOneBatch } = read
  const segment = segments.at(index)
  if (segment === undefined || segment.baseOffset >= upToOffset) return EMPTY_SLICE
  const next = segments.at(index + 1)
  const endsHere = upToOffset < (next?.baseOffset ?? read.logEndOffset)
  const slice = readSegment(pool, {
    segment,
    offset,
    maxBytes,
    endPosition: endsHere ? segment.positionOf(upToOffset) : segment.visibleSize,
    minOneBatch,
    isOld: next !== undefined,
  })
  if (!(slice instanceof Promise)) return slice ?? readLog(pool, segments, read, index + 1)
  return slice.then((found) => {
    if (found !== undefined || next === undefined) return found ?? EMPTY_SLICE
    // The next one may have another place by now, or be part of one that begins earlier.
    return readLog(pool, segments, read, Math.max(0, segments.indexOf(next.baseOffset)))
  })
}
