import type { Clock } from '../../env/time/clock.ts'
import type { PartitionImage } from '../../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { explained } from '../../protocol/rejection.ts'
import type { Log } from '../../storage/log/log.ts'
import type { ChangeWatchers } from '../change-watchers.ts'
import type { TopicSettings } from '../config/topic-settings.ts'
import type { FetchPartition } from '../fetch/fetch-partition.ts'
import type { IsrOwner } from './alter-partition-manager.ts'
import {
  type ConfirmedIsr,
  type IsrChange,
  LeaderReplicas,
  type LeaderReplicasOptions,
  type ReadableFollower,
} from './leader-replicas.ts'

/** A broker that sends replica fetches. */
export interface Follower {
  readonly id: number
  /** Its registration epoch, or -1 if not sent. */
  readonly brokerEpoch: number
}

/** A follower whose fetches of a partition are skipped, because they would only update its lag timer. */
export interface IdleFollower {
  /** Updates the lag timer to the last skipped fetch. Must be called as soon as the partition changes. */
  caughtUpAt(fetchMs: number): void
}

export interface LeadershipOptions extends LeaderReplicasOptions {
  /** The pacing clock, because follower lag is measured in real time. */
  readonly clock: Clock
  /** Submits a proposed ISR to the controller. */
  readonly onIsrChange: (owner: IsrOwner, change: IsrChange) => void
  readonly counts: ReplicationCounts
}

/** The parts of a `Partition` that its leadership uses. */
interface LeaderPartition {
  readonly topicId: string
  readonly partition: number
  readonly name: string
  readonly leaderEpoch: number
  readonly highWatermark: number
  readonly log: Log
  readonly settings: TopicSettings
  readonly changes: ChangeWatchers
  commit(): boolean
  notifyProgress(): void
}

/** The replication state of a partition while this broker leads it. */
export class Leadership implements IsrOwner {
  readonly topicId: string
  readonly partition: number
  readonly #replica: LeaderPartition
  readonly #options: LeadershipOptions
  readonly #replicas: LeaderReplicas
  /** Whether the last proposed change expands the ISR. */
  #isExpansion = false

  constructor(replica: LeaderPartition, options: LeadershipOptions) {
    this.topicId = replica.topicId
    this.partition = replica.partition
    this.#replica = replica
    this.#options = options
    this.#replicas = new LeaderReplicas(options)
  }

  /** The leader epoch since which no other broker can have been the leader. */
  get firstEpoch(): number {
    return this.#replicas.firstEpoch
  }

  get partitionEpoch(): number {
    return this.#replicas.partitionEpoch
  }

  /** The log end offset at the start of the current leader epoch. */
  get epochStartOffset(): number {
    return this.#replicas.epochStartOffset
  }

  /** The offset up to which the log may be committed, or undefined if nothing can be committed. */
  get committedOffset(): number | undefined {
    const { log, settings } = this.#replica
    const nowMs = this.#options.clock.monotonicMs()
    return this.#replicas.committedOffset(log.logEndOffset, settings.minInsyncReplicas, nowMs)
  }

  /** The lowest log start offset of all live replicas. */
  get lowWatermark(): number {
    return this.#replicas.lowWatermark(this.#replica.log.logStartOffset)
  }

  /** The ISR, including a replica whose addition the controller has not confirmed yet. */
  get maximalIsr(): readonly number[] {
    return this.#replicas.maximalIsr
  }

  /** Returns whether the replica is a follower that lacks some of the leader's records. */
  isBehind(id: number): boolean {
    return this.#replicas.isBehind(id, this.#replica.log.nextOffset)
  }

  hasFetchedWithin(followerId: number, periodMs: number): boolean {
    return this.#options.clock.monotonicMs() - this.#replicas.lastFetchMs(followerId) < periodMs
  }

  isInSync(followerId: number): boolean {
    return this.#replicas.isr.includes(followerId)
  }

  /** Returns the in-sync followers that can serve a fetch at `offset`. */
  readableFrom(offset: number): ReadableFollower[] {
    return this.#replicas.readableFrom(offset)
  }

  /** Applies the partition's latest metadata. */
  update(image: PartitionImage): void {
    this.#replicas.update(image, this.#replica.log.nextOffset, this.#options.clock.monotonicMs())
  }

  /** @throws KafkaError NOT_ENOUGH_REPLICAS if the ISR is too small for `acks=all` */
  requireInSync(): void {
    const { isr } = this.#replicas
    if (isr.length >= this.#minIsr()) return
    throw new KafkaError(
      ErrorCode.NOT_ENOUGH_REPLICAS,
      `${this.#replica.name} has ${isr.length} in-sync replicas, but min.insync.replicas is ${this.#minIsr()}`,
    )
  }

  /**
   * Returns whether all records before `offset` are committed (Kafka's
   * `checkEnoughReplicasReachOffset`).
   *
   * @throws KafkaError NOT_ENOUGH_REPLICAS_AFTER_APPEND if they are, but the ISR is now too small
   */
  isCommitted(offset: number): boolean {
    if (this.#replica.highWatermark < offset) return false
    if (this.maximalIsr.length >= this.#minIsr()) return true
    throw new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND)
  }

  /**
   * Validates a follower's fetch, which implies that it has all records before the fetch offset.
   *
   * @returns a function that records this progress; call it if the read succeeds
   * @throws KafkaError UNKNOWN_LEADER_EPOCH if the broker is not a known replica, or
   * NOT_LEADER_OR_FOLLOWER if it also sent no epoch; NOT_LEADER_OR_FOLLOWER if the broker has
   * restarted since
   */
  followerFetch(
    { id, brokerEpoch }: Follower,
    { fetchOffset, logStartOffset, currentLeaderEpoch }: FetchPartition,
  ): () => void {
    const { UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER } = ErrorCode
    if (!this.#replicas.isFollower(id)) {
      throw explained(
        currentLeaderEpoch >= 0 ? UNKNOWN_LEADER_EPOCH : NOT_LEADER_OR_FOLLOWER,
        `it fetched as replica ${id}, which is not a follower; a consumer's replica id is -1`,
      )
    }
    if (this.#replicas.isOutdated(id, brokerEpoch)) {
      throw explained(NOT_LEADER_OR_FOLLOWER, `broker ${id} has a later epoch than ${brokerEpoch}`)
    }
    const leaderEndOffset = this.#replica.log.logEndOffset
    const nowMs = this.#options.clock.monotonicMs()
    return () => {
      // A late request from an earlier session moves the follower back. Its idle session must correct that.
      const isLate = fetchOffset < leaderEndOffset && this.#replicas.isInSyncAt(id, leaderEndOffset)
      if (isLate) this.#replica.changes.notify()
      const { lowWatermark } = this
      const fetch = { fetchOffset, logStartOffset, brokerEpoch, leaderEndOffset, nowMs }
      this.#replicas.fetched(id, fetch)
      const { highWatermark, log } = this.#replica
      this.#submitIsrChange(this.#replicas.expandIsr(id, highWatermark, log.logStartOffset))
      this.#replica.commit()
      if (this.lowWatermark > lowWatermark) this.#replica.notifyProgress()
    }
  }

  /** Returns undefined unless the follower is in sync, has all records, and all are committed. */
  idle(followerId: number): IdleFollower | undefined {
    const { highWatermark, logEndOffset } = this.#replica.log
    if (highWatermark < logEndOffset || !this.#replicas.isInSyncAt(followerId, logEndOffset)) {
      return undefined
    }
    return { caughtUpAt: (fetchMs) => this.#replicas.caughtUpAt(followerId, fetchMs) }
  }

  /** Removes lagging followers from the ISR. */
  shrinkIsr(stallMs: number): void {
    const nowMs = this.#options.clock.monotonicMs() - stallMs
    this.#submitIsrChange(this.#replicas.shrinkIsr(this.#replica.log.logEndOffset, nowMs))
  }

  isrConfirmed(change: IsrChange, confirmed: ConfirmedIsr): void {
    this.#options.counts[this.#isExpansion ? 'isrExpands' : 'isrShrinks']++
    this.#replica.changes.notify()
    this.#replicas.confirm(change, confirmed)
    this.#replica.commit()
  }

  isrRejected(change: IsrChange, errorCode: ErrorCode): boolean {
    this.#options.counts.failedIsrUpdates++
    return this.#replicas.refuse(change, errorCode)
  }

  #minIsr(): number {
    return this.#replicas.minIsr(this.#replica.settings.minInsyncReplicas)
  }

  #submitIsrChange(change: IsrChange | undefined): void {
    if (change === undefined) return
    this.#isExpansion = change.isr.length > this.#replicas.isr.length
    this.#options.onIsrChange(this, change)
  }
}

/** Replication counters since startup (Kafka's `ReplicaManagerMetrics`). */
export class ReplicationCounts {
  isrExpands = 0
  isrShrinks = 0
  /** ISR changes that the controller rejected. */
  failedIsrUpdates = 0
  /** Bytes of record batches replicated from other brokers. */
  bytesIn = 0
}
