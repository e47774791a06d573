import type { DiskCallback } from '../../env/disk/disk.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  batchSize,
  hasProducerId,
  lastOffset,
  partitionLeaderEpoch,
} from '../../protocol/records/batch.ts'
import { invariant } from '../../util/invariant.ts'
import type { ProducerBatch } from '../producer/producer-entry.ts'
import type { LogSegment } from '../segment/segment.ts'
import { SegmentRoller } from '../segment/segment-roller.ts'
import {
  analyzeReplicated,
  assignOffsets,
  type BatchAnalysis,
} from '../validation/batch-analysis.ts'
import { AppendQueue, type AppendQueueOwner } from './append-queue.ts'
import {
  type AppendCallback,
  AppendOrigin,
  type LogAppendInfo,
  type LogCallback,
  type TransactionContext,
} from './log.ts'
import type { LogAvailability, LogTimers } from './log-availability.ts'
import type { LogConfig } from './log-config.ts'
import type { LogContext, LogLocation } from './log-context.ts'
import type { LoadedLog, LogOffsets } from './log-files.ts'
import { type FileContent, LogFlusher } from './log-flusher.ts'

/** The parts of a log that {@link LogWriter} uses. */
export interface WrittenLog extends LogLocation {
  readonly directory: string
  readonly topicId: string | undefined
  readonly config: LogConfig
  readonly files: LoadedLog
  readonly offsets: LogOffsets
  readonly availability: LogAvailability
  readonly timers: LogTimers
  flush(done: LogCallback): void
}

/** Assigns offsets to batches, writes them to the log's segments, and flushes them. */
export class LogWriter implements AppendQueueOwner {
  /** The base offset of the next batch. */
  nextOffset: number
  readonly flusher: LogFlusher
  readonly roller: SegmentRoller
  readonly queue: AppendQueue
  #isFlushScheduled = false
  private readonly context: LogContext
  private readonly log: WrittenLog

  constructor(context: LogContext, log: WrittenLog) {
    this.context = context
    this.log = log
    this.nextOffset = log.offsets.end
    this.flusher = new LogFlusher(context.disk, log.files)
    this.queue = new AppendQueue(context, this)
    this.roller = new SegmentRoller(context, log, this.flusher, this.queue)
  }

  /** See `Log.append`. */
  append(
    batches: Buffer,
    leaderEpoch: number,
    origin: AppendOrigin,
    done: AppendCallback,
    context?: TransactionContext,
  ): LogAppendInfo {
    const { config, files } = this.log
    const { producers } = files
    const analysis = assignOffsets(batches, this.nextOffset, leaderEpoch, config.maxMessageBytes)
    if (analysis.bytes > config.segmentBytes) {
      throw new KafkaError(
        ErrorCode.RECORD_LIST_TOO_LARGE,
        `The records are ${analysis.bytes} bytes, which exceeds segment.bytes (${config.segmentBytes})`,
      )
    }
    for (let at = 0; at < batches.length; at += batchSize(batches, at)) {
      if (!hasProducerId(batches, at)) continue
      const duplicate = producers.check(batches, at, origin, context)
      if (duplicate !== undefined) return this.#appendDuplicate(duplicate, done)
    }
    if (origin === AppendOrigin.CLIENT) this.context.memoryQuota?.requireSpace()
    return this.#submit(batches, analysis, done)
  }

  /** See `Log.appendAsFollower`. */
  appendAsFollower(batches: Buffer, done: AppendCallback): LogAppendInfo {
    const analysis = analyzeReplicated(batches, this.nextOffset)
    return this.#submit(batches.subarray(0, analysis.bytes), analysis, done)
  }

  /** Starts a new segment at the next offset. */
  roll(): void {
    this.roller.rollAt(this.nextOffset)
  }

  /** See `Log.flush`. Also writes `files`. */
  flush(done: LogCallback, files: readonly FileContent[] = []): void {
    const { availability, directory, offsets } = this.log
    if (availability.failure !== undefined) {
      done(availability.failure)
      return
    }
    this.flusher.flush(directory, offsets.end, files, (error) => {
      if (error === null) this.roller.removeRecoveredMarkers()
      else availability.fail(error)
      done(availability.failure ?? null)
    })
  }

  /** Whether no write or flush is pending. */
  get isIdle(): boolean {
    return this.queue.isIdle && this.flusher.isIdle
  }

  /** Resolves when no write or flush is pending. */
  async idle(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.queue.whenIdle(resolve)
    })
    await new Promise<void>((resolve) => {
      this.flusher.whenIdle(resolve)
    })
  }

  /** Applies a truncation to `offset`. No write may be in flight. */
  endAt(offset: number): void {
    this.nextOffset = offset
    this.flusher.endAt(offset)
  }

  written(endOffset: number): void {
    const { config, offsets } = this.log
    invariant(offsets.end <= endOffset && endOffset <= this.nextOffset, 'writes complete in order')
    offsets.end = endOffset
    this.roller.sealWritten()
    if (config.flushMs !== Number.MAX_SAFE_INTEGER) this.#scheduleFlush()
  }

  mustSync(endOffset: number): boolean {
    return endOffset - this.flusher.recoveryPoint >= this.log.config.flushMessages
  }

  syncWritten(segment: LogSegment, endOffset: number, done: DiskCallback): void {
    this.flusher.flushWith(segment, this.log.directory, endOffset, done)
  }

  failed(error: Error): KafkaError {
    return this.log.availability.fail(error)
  }

  #submit(batches: Buffer, analysis: BatchAnalysis, done: AppendCallback): LogAppendInfo {
    const { config, files } = this.log
    const { epochs, producers } = files
    const segment = this.roller.segmentFor(analysis, this.nextOffset)
    for (let at = 0; at < batches.length; at += batchSize(batches, at)) {
      segment.append(batches, at, config)
      epochs.assign(partitionLeaderEpoch(batches, at), this.nextOffset)
      this.nextOffset = lastOffset(batches, at) + 1
      if (hasProducerId(batches, at)) {
        const completed = producers.add(batches, at)
        const aborted = completed && producers.completeTxn(completed)
        if (aborted !== undefined) segment.addAbortedTxn(aborted)
      } else {
        producers.endOffset = this.nextOffset
      }
    }
    const info: LogAppendInfo = {
      firstOffset: analysis.firstOffset,
      lastOffset: analysis.lastOffset,
      maxTimestamp: analysis.maxTimestamp,
      duplicate: false,
    }
    this.queue.submit({ bytes: batches, segment, endOffset: this.nextOffset, info, done })
    return info
  }

  // The original append may still be in flight, so the duplicate is acknowledged after it.
  #appendDuplicate(batch: ProducerBatch, done: AppendCallback): LogAppendInfo {
    const info: LogAppendInfo = {
      firstOffset: batch.lastOffset - batch.offsetDelta,
      lastOffset: batch.lastOffset,
      maxTimestamp: batch.timestamp,
      duplicate: true,
    }
    const segment = this.log.files.segments.active!
    this.queue.submit({ bytes: undefined, segment, endOffset: this.nextOffset, info, done })
    return info
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return
    this.#isFlushScheduled = true
    this.log.timers.after(this.log.config.flushMs, () => {
      this.#isFlushScheduled = false
      this.log.flush(() => {})
    })
  }
}
