import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import {
  batchesOf,
  batchSize,
  isChecksumValid,
  partitionLeaderEpoch,
} from '../../protocol/records/batch.js'
import type { FetchResponse } from '../../protocol/schema/fetch.js'
import type { Partition } from '../partition.js'
import { beginningFor, truncateToLeader } from './following.js'

/** Where a follower is, and asks its leader to go on. */
export interface FetchPosition {
  readonly fetchOffset: number
  readonly logStartOffset: number
  readonly currentLeaderEpoch: number
  /** Of the last record; by that the leader sees whether it has the same ones. */
  readonly lastFetchedEpoch: number
}

export type LeaderAnswer = FetchResponse['responses'][number]['partitions'][number]

/** Where the leader's log begins and ends. */
export interface LeaderOffsets {
  readonly startOffset: number
  readonly endOffset: number
}

/**
 * A partition that follows another broker, for one leader epoch: what becomes of its log by what the
 * leader answers (Kafka's `ReplicaFetcherThread`).
 */
export class FollowedPartition {
  readonly leaderEpoch: number
  #lag: number | undefined

  constructor(readonly partition: Partition) {
    this.leaderEpoch = partition.leaderEpoch
  }

  /** With another epoch it begins anew, also under the same leader. */
  get isCurrent(): boolean {
    return this.partition.leaderEpoch === this.leaderEpoch
  }

  /** Committed records that it lacked when the leader last answered; undefined before that. */
  get lag(): number | undefined {
    return this.#lag
  }

  get position(): FetchPosition {
    const { logEndOffset, logStartOffset, latestEpoch = -1 } = this.partition.log
    return {
      fetchOffset: logEndOffset,
      logStartOffset,
      currentLeaderEpoch: this.leaderEpoch,
      lastFetchedEpoch: latestEpoch,
    }
  }

  /**
   * Does what the leader's answer comes to.
   *
   * @param asked what it is the answer to
   * @returns whether the high watermark and the log start were taken over
   * @throws KafkaError CORRUPT_MESSAGE when it was damaged on the way; what the log says
   */
  async take(asked: FetchPosition, answer: LeaderAnswer): Promise<boolean> {
    const { partition } = this
    const { divergingEpoch, highWatermark, logStartOffset } = answer
    if (divergingEpoch.epoch >= 0) {
      const { epoch, endOffset } = divergingEpoch
      await partition.cutLog((log, done) => truncateToLeader(log, epoch, endOffset, done))
      return false
    }
    // What was fetched in an earlier epoch may have been on its way to the log.
    if (asked.fetchOffset !== partition.log.nextOffset) return false
    const records = answer.records && acceptable(answer.records, this.leaderEpoch)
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

  /** The leader has no log where this one ends (Kafka's `fetchOffsetAndTruncate`). */
  async reset({ startOffset, endOffset }: LeaderOffsets): Promise<void> {
    const own = this.partition.log.logEndOffset
    if (endOffset < own) await this.partition.cutLog((log, done) => log.truncateTo(endOffset, done))
    else if (startOffset > own) await this.#restartAt(startOffset)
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
    const beginning = beginningFor(log, records)
    if (beginning !== undefined) {
      await this.#restartAt(beginning)
      if (!this.isCurrent) return
    }
    await this.partition.appendFetched(records)
  }

  #restartAt(offset: number): Promise<void> {
    return this.partition.cutLog((log, done) => log.truncateFullyAndStartAt(offset, done))
  }
}

/**
 * The batches that a follower may take. One that has lost its leadership may send some of its successor's,
 * which it has by then; in that epoch they are to be fetched anew.
 */
function acceptable(records: Buffer, leaderEpoch: number): Buffer {
  let end = 0
  for (const at of batchesOf(records)) {
    if (!isChecksumValid(records, at)) throw new KafkaError(ErrorCode.CORRUPT_MESSAGE)
    if (partitionLeaderEpoch(records, at) > leaderEpoch) break
    end = at + batchSize(records, at)
  }
  return records.subarray(0, end)
}
