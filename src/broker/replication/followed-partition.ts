import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  batchesOf,
  batchSize,
  isChecksumValid,
  partitionLeaderEpoch,
} from '../../protocol/records/batch.ts'
import type { FetchResponse } from '../../protocol/schema/fetch.ts'
import { invariant } from '../../util/invariant.ts'
import type { Partition } from '../partition.ts'
import { divergingOffset, restartOffsetFor } from './follower-truncation.ts'
import type { TruncationGuard } from './truncation-guard.ts'

/**
 * A fetch offset after the end of any log. The leader responds with the end offset of the follower's last
 * epoch, as for any diverged log, and records no progress.
 */
const AFTER_ANY_LOG = Number.MAX_SAFE_INTEGER

/** The position from which a follower fetches. */
export interface FetchPosition {
  readonly fetchOffset: number
  readonly logStartOffset: number
  readonly currentLeaderEpoch: number
  /** Epoch of the last record, which lets the leader detect divergence. */
  readonly lastFetchedEpoch: number
}

export type LeaderResponse = FetchResponse['responses'][number]['partitions'][number]

/** The leader's log start and end offsets. */
export interface LeaderOffsets {
  readonly startOffset: number
  readonly endOffset: number
}

/**
 * Applies the leader's fetch responses to a follower's log, for one leader epoch (Kafka's
 * `ReplicaFetcherThread`).
 *
 * A restarted follower fetches its own last batch for a comparison. The leader takes that fetch offset for the
 * follower's log end offset, and could add it to the ISR. The follower therefore first truncates by epochs.
 */
export class FollowedPartition {
  readonly leaderEpoch: number
  #lag: number | undefined
  /** Whether the leader's epochs are known to require no further truncation. */
  #isTruncated = false
  readonly partition: Partition
  private readonly guard: TruncationGuard

  constructor(partition: Partition, guard: TruncationGuard) {
    this.partition = partition
    this.guard = guard
    this.leaderEpoch = partition.leaderEpoch
    if (partition.isInIsr || !guard.needsComparison(partition)) guard.markCompared(partition)
  }

  /** False after any leader epoch change, even with the same leader. */
  get isCurrent(): boolean {
    return this.partition.leaderEpoch === this.leaderEpoch
  }

  /** Number of committed records missing at the leader's last response. Undefined before the first. */
  get lag(): number | undefined {
    return this.#lag
  }

  get position(): FetchPosition {
    const { logStartOffset, latestEpoch = -1 } = this.partition.log
    return {
      fetchOffset: this.#fetchOffset(),
      logStartOffset,
      currentLeaderEpoch: this.leaderEpoch,
      lastFetchedEpoch: latestEpoch,
    }
  }

  /**
   * Applies the leader's response.
   *
   * @param position the position that was requested
   * @returns whether the high watermark and log start offset were applied
   * @throws KafkaError CORRUPT_MESSAGE if a batch was damaged in transit; any error from the log
   */
  async applyResponse(position: FetchPosition, response: LeaderResponse): Promise<boolean> {
    const { partition } = this
    invariant(!(this.isCurrent && partition.isLeader), 'a leader never follows another replica')
    const { divergingEpoch, highWatermark, logStartOffset } = response
    if (divergingEpoch.epoch >= 0) {
      await this.#truncate(response)
      return false
    }
    if (this.guard.needsComparison(partition)) {
      await this.guard.compareLastBatch(partition, response.records)
      return false
    }
    this.guard.markCompared(partition)
    // An append from an earlier epoch may have been in flight when the request was sent.
    if (position.fetchOffset !== partition.log.nextOffset) return false
    const records = response.records && appendableBatches(response.records, this.leaderEpoch)
    if (this.#hasUnverifiableTail(logStartOffset, records)) {
      await this.#restartAt(logStartOffset)
      return false
    }
    if (records?.length) await this.#append(records)
    this.#lag = Math.max(0, highWatermark - partition.log.nextOffset)
    if (!this.isCurrent) return false
    partition.followLeader(highWatermark, logStartOffset)
    return true
  }

  /** Handles OFFSET_OUT_OF_RANGE from the leader (Kafka's `fetchOffsetAndTruncate`). */
  async reset({ startOffset, endOffset }: LeaderOffsets): Promise<void> {
    const own = this.partition.log.logEndOffset
    if (endOffset < own) await this.guard.truncateTo(this.partition, endOffset)
    else if (startOffset > own) await this.#restartAt(startOffset)
    // The leader has deleted the last batch.
    else this.guard.markCompared(this.partition)
  }

  #fetchOffset(): number {
    const { log } = this.partition
    // The previous leader's records are still being written. The log end offset would hide their divergence.
    if (log.logEndOffset < log.nextOffset) return AFTER_ANY_LOG
    if (!this.guard.needsComparison(this.partition)) return log.logEndOffset
    return this.#isTruncated ? log.lastBatchOffset() : AFTER_ANY_LOG
  }

  async #truncate({ divergingEpoch, logStartOffset }: LeaderResponse): Promise<void> {
    const { log } = this.partition
    if (log.logEndOffset < logStartOffset) return this.#restartAt(logStartOffset)
    const { epoch, endOffset } = divergingEpoch
    this.#isTruncated = epoch === log.latestEpoch && endOffset >= log.nextOffset
    if (this.#isTruncated) return
    await this.guard.truncateTo(this.partition, divergingOffset(log, epoch, endOffset))
  }

  /** Empties the log. It needs no copy, because retention or DeleteRecords has deleted all its offsets. */
  #restartAt(offset: number): Promise<void> {
    return this.partition.truncateLog((log, done) => log.truncateFullyAndStartAt(offset, done))
  }

  /**
   * Returns whether the log ends at the leader's log start offset with records that may have diverged.
   * The leader has deleted their epoch, so it cannot report a divergence. Such records could overlap the
   * leader's first batch, or open a transaction that never ends.
   */
  #hasUnverifiableTail(leaderStartOffset: number, records: Buffer | null): boolean {
    const { highWatermark, logEndOffset, latestEpoch } = this.partition.log
    if (leaderStartOffset < logEndOffset || highWatermark === logEndOffset) return false
    // An in-sync replica has not diverged below the leader's high watermark, and keeps its producer state.
    if (this.partition.isInIsr) return false
    return latestEpoch !== (records?.length ? partitionLeaderEpoch(records, 0) : this.leaderEpoch)
  }

  async #append(records: Buffer): Promise<void> {
    const { log } = this.partition
    const restartOffset = restartOffsetFor(log, records)
    if (restartOffset !== undefined) {
      await this.#restartAt(restartOffset)
      if (!this.isCurrent) return
    }
    await this.partition.appendFetched(records)
  }
}

/**
 * Returns the batches that a follower may append. A former leader may return batches that it has
 * since replicated from its successor. Those must be fetched again in the new epoch.
 */
function appendableBatches(records: Buffer, leaderEpoch: number): Buffer {
  let end = 0
  for (const at of batchesOf(records)) {
    if (!isChecksumValid(records, at)) throw new KafkaError(ErrorCode.CORRUPT_MESSAGE)
    if (partitionLeaderEpoch(records, at) > leaderEpoch) break
    end = at + batchSize(records, at)
  }
  return records.subarray(0, end)
}
