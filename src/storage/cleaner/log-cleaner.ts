import { DiskError } from '../../env/disk/disk.ts'
import { ExecutorFullError } from '../../env/threads/executor.ts'
import type { Clocks, Timer } from '../../env/time/clock.ts'
import { visitLogs } from '../directories/log-maintenance.ts'
import type { LogContext } from '../log/log-context.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { CleanerConfig } from './cleaner-config.ts'
import { CleanerThrottler, CleaningAborted } from './cleaner-throttler.ts'
import { LogCompaction } from './log-compaction.ts'
import { type CleanableRange, cleanableRange, isWorthCleaning } from './log-to-clean.ts'

/** The log manager operations that {@link LogCleaner} needs. */
export interface CleanerOwner {
  /** Returns the partition logs. */
  logs(): Iterable<PartitionLog>
  /** Writes the cleaner checkpoint of the log's directory. */
  checkpointCleaned(log: PartitionLog): void
}

interface LogToClean {
  readonly log: PartitionLog
  readonly range: CleanableRange
}

/**
 * Compacts logs one at a time, dirtiest first, and applies retention to them (Kafka's `LogCleaner`). A log
 * whose cleaning fails is marked uncleanable until the next startup.
 */
export class LogCleaner {
  readonly #pace: CleanerThrottler
  readonly #uncleanable = new WeakSet<PartitionLog>()
  #timer: Timer | undefined
  #round: Promise<void> | undefined
  private readonly context: LogContext
  private readonly clocks: Clocks
  private readonly config: () => CleanerConfig
  private readonly owner: CleanerOwner

  constructor(
    context: LogContext,
    clocks: Clocks,
    config: () => CleanerConfig,
    owner: CleanerOwner,
  ) {
    this.context = context
    this.clocks = clocks
    this.config = config
    this.owner = owner
    this.#pace = new CleanerThrottler(context.disk, clocks.pacing, config)
  }

  start(): void {
    this.#schedule(0)
  }

  /** Aborts the current cleaning and waits for it to end. */
  async stop(): Promise<void> {
    this.#timer?.cancel()
    this.#pace.stop()
    await this.#round
  }

  #schedule(delayMs: number): void {
    if (this.#pace.isStopped) return
    const clean = (): void => {
      this.#round = this.#cleanAll().then(() => this.#schedule(this.config().backoffMs))
      // A virtual clock would otherwise skip to the end of its advance before the next round is scheduled.
      this.clocks.logical.waitFor?.(this.#round)
    }
    const isIdle = (): boolean =>
      delayMs === this.config().backoffMs &&
      this.#filthiest(new Set()) === undefined &&
      ![...this.#compactedLogs()].some((log) => log.hasOldSegments || isSealing(log))
    this.#timer = this.clocks.logical.after(delayMs, clean, isIdle)
  }

  async #cleanAll(): Promise<void> {
    // A log that changed during its cleaning waits for the next round.
    const aborted = new Set<PartitionLog>()
    let next: LogToClean | undefined
    do {
      next = this.#filthiest(aborted)
      const isDone = next === undefined || (await this.#clean(next))
      if (this.#pace.isStopped) return
      if (!isDone) aborted.add(next!.log)
      // Apply retention after each cleaning, because a round may never end under load.
      await this.#deleteOldSegments()
    } while (next !== undefined && !this.#pace.isStopped)
  }

  #deleteOldSegments(): Promise<void> {
    return visitLogs(this.context, [...this.#compactedLogs()], {
      run: (log) => log.deleteOldSegmentsInSlices(),
      onError: (log, error) => this.#failed(log, error),
    })
  }

  *#compactedLogs(): Generator<PartitionLog> {
    for (const log of this.owner.logs()) {
      if (!log.config.compact || log.offline || log.segmentCount === 0) continue
      if (!this.#uncleanable.has(log)) yield log
    }
  }

  #filthiest(except: ReadonlySet<PartitionLog>): LogToClean | undefined {
    const nowMs = this.clocks.logical.now()
    let filthiest: LogToClean | undefined
    for (const log of this.#compactedLogs()) {
      if (except.has(log)) continue
      const range = this.#attempt(log, () => cleanableRange(log, nowMs))
      if (range === undefined || !isWorthCleaning(range, log.config)) continue
      if (filthiest !== undefined && filthiest.range.cleanableRatio >= range.cleanableRatio)
        continue
      filthiest = { log, range }
    }
    return filthiest
  }

  /** Returns whether the cleaning completed. */
  async #clean({ log, range }: LogToClean): Promise<boolean> {
    const { logger } = this.context
    try {
      const compaction = new LogCompaction(this.context, log, range, this.config(), this.#pace)
      const { bytesBefore, bytesAfter } = await compaction.run()
      logger.debug(
        { directory: log.directory, cleanedTo: log.cleanedTo, bytesBefore, bytesAfter },
        'Cleaned log',
      )
    } catch (error) {
      this.#failed(log, error)
      return false
    }
    this.owner.checkpointCleaned(log)
    return true
  }

  /** Catches errors, so that one log cannot block the cleaning of the others. */
  #attempt<T>(log: PartitionLog, work: () => T): T | undefined {
    try {
      return work()
    } catch (error) {
      this.#failed(log, error)
      return undefined
    }
  }

  #failed(log: PartitionLog, error: unknown): void {
    if (error instanceof CleaningAborted || log.offline) return
    // The worker queue is full. Retry in the next round.
    if (error instanceof ExecutorFullError) return
    if (error instanceof DiskError) {
      log.availability.fail(error)
      return
    }
    this.#uncleanable.add(log)
    this.context.logger.warn(
      { directory: log.directory, err: error },
      'Log cleaning failed; the partition is uncleanable until the next startup',
    )
  }
}

/** Whether a rolled segment is still being synced, and so becomes cleanable without any timer. */
const isSealing = ({ files }: PartitionLog): boolean =>
  files.segments.all.slice(0, -1).some(({ isSealed }) => !isSealed)
