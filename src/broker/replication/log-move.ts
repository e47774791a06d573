import type { Clock } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { Log, LogSlice } from '../../storage/log/log.ts'
import { completed } from '../../util/completed.ts'
import type { Partition } from '../partition.ts'
import { divergingOffset, restartOffsetFor } from './follower-truncation.ts'
import type { ReplicationQuota } from './replication-quota.ts'

/** Interval for checking whether there are new records or the throttle has ended. */
const CHECK_MS = 100
/** Maximum time that appends are paused for the switch. After that, it is retried later. */
const MAX_PAUSE_MS = 500
const PAUSED_CHECK_MS = 1
/** Epoch of records written before leader epochs existed. */
const NO_EPOCH = -1

/** Limits for moving replicas between log directories. */
export interface MoveLimits {
  /** `replica.alter.log.dirs.io.max.bytes.per.second` */
  readonly quota?: ReplicationQuota
  /** `num.replica.alter.log.dirs.threads`: maximum concurrent moves, or null for one per directory. */
  readonly maxRunning: number | null
  /** `replica.fetch.max.bytes`: bytes copied per read. */
  readonly copyBytes: number
}

export interface LogMoveOptions {
  /** The pacing clock. */
  readonly clock: Clock
  readonly limits: MoveLimits
  /** Called when the copy has almost caught up, to report the new directory to the controller. */
  readonly onCaughtUp: () => void
  /** Returns whether the controller has recorded the new directory. */
  readonly isExpected: () => boolean
  /** Replaces the partition's log with the copy. */
  readonly promote: () => Log | undefined
}

/**
 * Copies a partition's log to another directory while it is in use, then switches to the copy
 * (KIP-113, Kafka's `ReplicaAlterLogDirsThread`).
 */
export class LogMove {
  #isCancelled = false
  #hasCaughtUp = false
  #wake: () => void = () => {}
  private readonly partition: Partition
  private readonly copy: Log
  private readonly options: LogMoveOptions

  constructor(partition: Partition, copy: Log, options: LogMoveOptions) {
    this.partition = partition
    this.copy = copy
    this.options = options
  }

  /** Whether the new directory has been or is being reported to the controller. */
  get hasCaughtUp(): boolean {
    return this.#hasCaughtUp
  }

  /** Rechecks whether the controller has recorded the new directory. */
  wake(): void {
    this.#wake()
  }

  cancel(): void {
    this.#isCancelled = true
    this.#wake()
  }

  /**
   * @returns true if the copy replaced the log, false if the move was cancelled
   * @throws KafkaError if either log fails
   */
  async run(): Promise<boolean> {
    const { limits, isExpected } = this.options
    while (!this.#isCancelled) {
      const failed = [this.partition.log, this.copy].find(({ offline }) => offline)
      if (failed)
        throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, `${failed.directory} is offline`)
      const isThrottled = limits.quota?.isExceeded === true
      const isCopying = !isThrottled && (await this.#copyMore())
      // Under continuous writes there is always a remainder, which is copied during the switch.
      if (this.#bytesLeft <= (isThrottled ? 0 : limits.copyBytes)) {
        if (!this.#hasCaughtUp) await this.#reportCaughtUp()
        if (isExpected() && (await this.#switchToCopy())) return true
      } else if (isCopying) continue
      await this.#sleep(CHECK_MS)
    }
    return false
  }

  /** Flushes first: after a power loss, an assigned directory without a log looks like an unused partition. */
  async #reportCaughtUp(): Promise<void> {
    await completed((done) => this.copy.flush(done))
    if (this.#isCancelled) return
    this.#hasCaughtUp = true
    this.options.onCaughtUp()
  }

  get #bytesLeft(): number {
    const { log } = this.partition
    return log.bytesBetween(this.copy.nextOffset, log.logEndOffset)
  }

  /** @returns whether it made progress */
  async #copyMore(): Promise<boolean> {
    if (await this.#truncateCopy()) return true
    const { copy } = this
    const { limits } = this.options
    const { log } = this.partition
    const { logEndOffset } = log
    if (copy.nextOffset >= logEndOffset) return false
    let slice: LogSlice
    try {
      slice = await log.read(copy.nextOffset, limits.copyBytes, logEndOffset, true)
    } catch (error) {
      // Retention removed the records during the read. The next round restarts the copy after them.
      if (copy.nextOffset < log.logStartOffset) return true
      throw error
    }
    try {
      if (slice.records.length === 0 || this.#isCancelled) return false
      const restartOffset = restartOffsetFor(copy, slice.records)
      if (restartOffset !== undefined) {
        await completed((done) => copy.truncateFullyAndStartAt(restartOffset, done))
      }
      await completed((done) => copy.appendAsFollower(slice.records, done))
      limits.quota?.record(slice.records.length)
    } finally {
      slice.release()
    }
    return true
  }

  /**
   * Truncates records that are not, or no longer, in the source log.
   *
   * @returns whether there were any
   */
  async #truncateCopy(): Promise<boolean> {
    const { copy } = this
    const { log } = this.partition
    const { logStartOffset } = log
    const isEmpty = copy.nextOffset === copy.logStartOffset
    if (copy.nextOffset < logStartOffset || (isEmpty && copy.nextOffset > logStartOffset)) {
      await completed((done) => copy.truncateFullyAndStartAt(logStartOffset, done))
      return true
    }
    if (isEmpty) return false
    const epoch = copy.latestEpoch ?? NO_EPOCH
    const known = log.endOffsetForEpoch(epoch)
    const all = { leaderEpoch: log.latestEpoch ?? NO_EPOCH, endOffset: log.logEndOffset }
    const { leaderEpoch, endOffset } = known.endOffset < 0 ? all : known
    const isShared = leaderEpoch === epoch || epoch === NO_EPOCH
    if (isShared && copy.nextOffset <= endOffset) return false
    const { nextOffset } = copy
    await completed((done) => copy.truncateTo(divergingOffset(copy, leaderEpoch, endOffset), done))
    // A source that restarted at the end of the copy has no epoch to compare with.
    if (copy.nextOffset === nextOffset && copy.latestEpoch === epoch) {
      await completed((done) => copy.truncateFullyAndStartAt(log.logStartOffset, done))
    }
    return true
  }

  async #switchToCopy(): Promise<boolean> {
    const { partition, copy, options } = this
    // The copy must be as durable as the log. Flush most of it before pausing appends.
    await completed((done) => copy.flush(done))
    const resume = partition.pause.begin()
    try {
      const untilMs = options.clock.monotonicMs() + MAX_PAUSE_MS
      while (!this.#isCancelled && options.clock.monotonicMs() < untilMs) {
        if (await this.#copyMore()) continue
        if (partition.log.config.compact) this.#copyEpochs()
        await completed((done) => copy.flush(done))
        const { log } = partition
        const isReady = log.isQuiet && copy.isQuiet && copy.nextOffset === log.nextOffset
        const promoted = isReady && !this.#isCancelled ? options.promote() : undefined
        if (promoted !== undefined) {
          partition.moveTo(promoted)
          return true
        }
        await this.#sleep(PAUSED_CHECK_MS)
      }
      return false
    } finally {
      resume()
    }
  }

  /**
   * Restores the epochs of the records that compaction has removed. Without them, this replica would tell a
   * returning follower that its committed records have diverged.
   */
  #copyEpochs(): void {
    const { log } = this.partition
    let offset = log.logStartOffset
    while (offset < Math.min(this.copy.nextOffset, log.logEndOffset)) {
      const epoch = log.epochForOffset(offset)
      if (epoch === undefined) return
      this.copy.assignEpochStartOffset(epoch, offset)
      offset = log.endOffsetForEpoch(epoch).endOffset
    }
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.options.clock.after(ms, resolve)
      this.#wake = () => {
        timer.cancel()
        resolve()
      }
    })
  }
}
