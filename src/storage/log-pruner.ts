import { completed } from '../env/completed.js'
import { canBeReplaced, swapSegments } from './cleaner/segment-swap.js'
import type { LogAvailability } from './log-availability.js'
import type { LogContext } from './log-context.js'
import type { LogOffsets } from './log-offsets.js'
import type { LogTimers } from './log-timers.js'
import type { LogWriter } from './log-writer.js'
import {
  deletableSegments,
  logDeletions,
  type RetainedLog,
  removeFirstSegments,
} from './retention.js'
import type { LogSegment } from './segment.js'

/** What the pruner asks of its log. */
export interface PrunedLog extends RetainedLog {
  readonly offsets: LogOffsets
  readonly availability: LogAvailability
  readonly timers: LogTimers
  readonly isClosed: boolean
}

/** Takes whole segments out of a log, for retention and for compaction, and deletes their files later. */
export class LogPruner {
  #isSwapping = false

  constructor(
    private readonly context: LogContext,
    private readonly log: PrunedLog,
    private readonly writer: LogWriter,
  ) {}

  /** Segments may be taken out: the log isn't being cut or closed, and no swap is under way. */
  get isFree(): boolean {
    return this.log.availability.isWritable && !this.#isSwapping
  }

  /** See `Log.deleteOldSegments`. */
  deleteOldSegments(): number {
    const { context, log } = this
    const { segments } = log.files
    if (!this.isFree || segments.count === 0) return 0
    return log.availability.attempt(() => {
      const reasons = deletableSegments(segments, log, context.clock.now())
      const count = reasons.length
      if (count === 0) return 0
      logDeletions(context.logger, log, reasons)
      if (count === segments.count) this.writer.roll()
      // First of all, so that nobody is sent to what is gone.
      log.offsets.advanceStart(segments.at(count)!.baseOffset)
      this.#removeLater(removeFirstSegments(log.files, count))
      return count
    })
  }

  maySwap(old: readonly LogSegment[]): boolean {
    return this.isFree && canBeReplaced(this.log.files, old)
  }

  /**
   * Puts a cleaned segment in the place of others, if {@link maySwap} has just allowed it.
   *
   * @throws KafkaError KAFKA_STORAGE_ERROR, or why the log went offline meanwhile
   */
  async swap(old: readonly LogSegment[], cleaned: LogSegment): Promise<void> {
    const { context, log } = this
    this.#isSwapping = true
    try {
      for (const _step of swapSegments(log.files, old, cleaned)) {
        await completed((done) => context.disk.flushDirectory(log.directory, done))
        // After a deletion, the directory of that name may be another log's.
        log.availability.needOnline()
      }
    } catch (error) {
      throw log.availability.fail(error as Error)
    } finally {
      this.#isSwapping = false
    }
    // Otherwise the next start removes them.
    if (!log.isClosed) this.#removeLater(old)
  }

  /** Whoever reads at them may finish first. */
  #removeLater(segments: readonly LogSegment[]): void {
    const { availability, config, timers } = this.log
    timers.after(config.fileDeleteDelayMs, () => {
      const discard = (path: string): void => {
        this.context.disk.discard(path, (error) => error && availability.fail(error))
      }
      for (const segment of segments) segment.removeFiles(discard)
    })
  }
}
