import { runInSlices, type Slices, yieldToEventLoop } from '../../env/time/scheduler.ts'
import { completed } from '../../util/completed.ts'
import { invariant } from '../../util/invariant.ts'
import { canBeReplaced, swapSegments } from '../cleaner/segment-swap.ts'
import type { LogSegment } from '../segment/segment.ts'
import type { LogAvailability, LogTimers } from './log-availability.ts'
import type { LogContext } from './log-context.ts'
import type { LogOffsets } from './log-files.ts'
import { isSliceEnd, SEGMENTS_PER_SLICE } from './log-segments.ts'
import type { LogWriter } from './log-writer.ts'
import {
  type Deletion,
  deletableSegments,
  isExpired,
  logDeletion,
  type RetainedLog,
  removeFirstSegments,
} from './retention.ts'

/** The parts of a log that {@link LogPruner} uses. */
export interface PrunedLog extends RetainedLog {
  readonly offsets: LogOffsets
  readonly availability: LogAvailability
  readonly timers: LogTimers
  readonly isClosed: boolean
}

/** Removes segments from a log for retention and compaction, and deletes their files after a delay. */
export class LogPruner {
  #isSwapping = false
  private readonly context: LogContext
  private readonly log: PrunedLog
  private readonly writer: LogWriter

  constructor(context: LogContext, log: PrunedLog, writer: LogWriter) {
    this.context = context
    this.log = log
    this.writer = writer
  }

  /** Whether segments may be removed: no truncation, close or swap is in progress. */
  get isFree(): boolean {
    return this.log.availability.isWritable && !this.#isSwapping
  }

  /** Whether {@link deleteOldSegments} would delete any. @throws DiskError */
  get hasOldSegments(): boolean {
    const { context, log } = this
    return this.isFree && deletableSegments(log.files.segments, log, context.clock.now()).length > 0
  }

  /**
   * See `Log.deleteOldSegments`. Advances the log start offset in one step, then removes the segments before
   * it. If another operation needs the log in the meantime, the rest is left to the next run.
   */
  *deleteOldSegments(): Slices<number> {
    const { availability, config, files } = this.log
    const nowMs = this.context.clock.now()
    yield* files.segments.loadTimestampsWhile((segment) => {
      return this.isFree && availability.attempt(() => isExpired(segment, config, nowMs))
    })
    if (!this.isFree) return 0
    const deletions = availability.attempt(() => this.#moveStart())
    if (deletions.length > SEGMENTS_PER_SLICE) yield
    let count = 0
    while (count < deletions.length) {
      const some = deletions.slice(count, count + SEGMENTS_PER_SLICE)
      if (!this.isFree || !this.#areBeforeStart(some)) break
      availability.attempt(() => this.#removeFirst(some))
      count += some.length
      yield
    }
    return count
  }

  /**
   * Advances the log start offset first, so that no read reaches a deleted segment. Returns the segments
   * before it.
   */
  #moveStart(): Deletion[] {
    const { context, log } = this
    const { segments } = log.files
    const deletions = deletableSegments(segments, log, context.clock.now())
    if (deletions.length === 0) return deletions
    if (deletions.length === segments.count) this.writer.roll()
    log.offsets.advanceStart(segments.at(deletions.length)!.baseOffset)
    return deletions
  }

  /**
   * Returns whether these are still the first segments and before the log start offset, which a truncation
   * can lower.
   */
  #areBeforeStart(deletions: readonly Deletion[]): boolean {
    const { files, logStartOffset } = this.log
    const next = files.segments.at(deletions.length)
    if (next === undefined || next.baseOffset > logStartOffset) return false
    return deletions.every(({ segment }, i) => segment === files.segments.at(i))
  }

  #removeFirst(deletions: readonly Deletion[]): void {
    for (const deletion of deletions) logDeletion(this.context.logger, this.log, deletion)
    this.#removeLater(removeFirstSegments(this.log.files, deletions.length))
  }

  maySwap(old: readonly LogSegment[]): boolean {
    return this.isFree && canBeReplaced(this.log.files, old)
  }

  /**
   * Replaces segments with their cleaned segment. {@link maySwap} must have just returned true.
   *
   * @throws KafkaError KAFKA_STORAGE_ERROR, or the error that took the log offline
   */
  async swap(old: readonly LogSegment[], cleaned: LogSegment): Promise<void> {
    const { context, log } = this
    this.#isSwapping = true
    try {
      invariant(
        old.every(({ isSealed }) => isSealed) && cleaned.isSealed,
        'compaction swaps only durable segments',
      )
      for (const wait of swapSegments(log.files, old, cleaned)) {
        if (wait === 'turn') await yieldToEventLoop(context.disk)
        else await completed((done) => context.disk.flushDirectory(log.directory, done))
        // After a deletion, the directory may belong to a recreated topic.
        log.availability.requireOnline()
      }
    } catch (error) {
      // Segments that have left the log are not closed with it.
      for (const segment of old) segment.takeOffline()
      throw log.availability.fail(error as Error)
    } finally {
      this.#isSwapping = false
    }
    // If the log is closed, the next startup deletes them.
    if (!log.isClosed) this.#removeLater(old)
  }

  /** Deletes the segments' files after a delay, so that reads in flight can finish. */
  #removeLater(segments: readonly LogSegment[]): void {
    const { availability, config, timers } = this.log
    const discard = (): void => {
      runInSlices(this.context.disk, this.#discard(segments)).catch((error: Error) => {
        availability.fail(error)
      })
    }
    // Reads from memory are synchronous, so a delay would only hold the space.
    if (this.context.disk.isMemoryStore) discard()
    else timers.after(config.fileDeleteDelayMs, discard)
  }

  *#discard(segments: readonly LogSegment[]): Slices<void> {
    const { availability } = this.log
    const discard = (path: string): void => {
      this.context.disk.discard(path, (error) => error && availability.fail(error))
    }
    for (const [count, segment] of segments.entries()) {
      if (isSliceEnd(count)) yield
      // The files are then deleted with their directory, or at the next startup.
      if (availability.failure !== undefined) return
      segment.removeFiles(discard)
    }
  }
}
