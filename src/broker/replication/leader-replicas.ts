import type { BrokerRegistration } from '../../metadata/cluster.ts'
import type { PartitionImage } from '../../metadata/topic.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { invariant } from '../../util/invariant.ts'
import {
  afterFetch,
  atNewEpoch,
  type FollowerFetch,
  type FollowerProgress,
  isCaughtUp,
  NEVER_FETCHED,
} from './follower-progress.ts'

/** An ISR that the leader proposes to the controller. */
export interface IsrChange {
  readonly leaderEpoch: number
  /** Partition epoch of the state that the change is based on. */
  readonly partitionEpoch: number
  readonly isr: readonly IsrMember[]
}

export interface IsrMember {
  readonly brokerId: number
  /** -1 if unknown, which skips the controller's check. */
  readonly brokerEpoch: number
}

/** The partition state after the controller accepted a change. */
export type ConfirmedIsr = Pick<PartitionImage, 'leaderEpoch' | 'partitionEpoch' | 'isr'>

/** A follower that consumers may read from. */
export interface ReadableFollower extends Pick<FollowerProgress, 'endOffset' | 'lastCaughtUpMs'> {
  readonly id: number
}

export interface LeaderReplicasOptions {
  readonly nodeId: number
  /** `replica.lag.time.max.ms` */
  readonly maxLagMs: number
  /** Returns the currently registered brokers. */
  readonly brokers: () => ReadonlyMap<number, BrokerRegistration>
}

/** Errors that mean the change was not applied and the previous state still holds. */
const NOT_APPLIED: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.INELIGIBLE_REPLICA,
  ErrorCode.OPERATION_NOT_ATTEMPTED,
])
/**
 * Errors that mean the local state is stale or uncertain. The metadata log will deliver the current
 * state.
 */
const STALE_STATE: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.NEW_LEADER_ELECTED,
])

/**
 * A leader's view of its followers, from which it derives the high watermark and the ISR (the rules
 * of Kafka's `Partition`). The caller supplies the time.
 *
 * While an ISR change is pending, there are two sets: the committed ISR, and the maximal ISR, which
 * is the larger of the committed and proposed ones. A record is committed when the maximal ISR has
 * it. A joining replica thus holds back the high watermark immediately, and a leaving replica does
 * so until the controller accepts the change.
 */
export class LeaderReplicas {
  #leaderEpoch = -1
  #firstEpoch = 0
  #epochStartOffset = -1
  #partitionEpoch = -1
  #isr: readonly number[] = []
  #change: IsrChange | undefined
  #followers = new Map<number, FollowerProgress>()
  private readonly options: LeaderReplicasOptions

  constructor(options: LeaderReplicasOptions) {
    this.options = options
  }

  /** The leader epoch since which no other broker can have been the leader. */
  get firstEpoch(): number {
    return this.#firstEpoch
  }

  /** The log end offset at the start of the current leader epoch. */
  get epochStartOffset(): number {
    return this.#epochStartOffset
  }

  /** The latest known epoch, from the metadata log or an AlterPartition response. */
  get partitionEpoch(): number {
    return this.#partitionEpoch
  }

  /** The ISR committed by the controller. */
  get isr(): readonly number[] {
    return this.#isr
  }

  /** The replicas that must have a record before it is committed. */
  get maximalIsr(): readonly number[] {
    const proposed = this.#change?.isr
    if (proposed === undefined || proposed.length < this.#isr.length) return this.#isr
    return proposed.map(({ brokerId }) => brokerId)
  }

  isFollower(id: number): boolean {
    return this.#followers.has(id)
  }

  /** Returns whether a fetch with this broker epoch comes from an earlier incarnation of the broker. */
  isOutdated(followerId: number, brokerEpoch: number): boolean {
    const broker = this.options.brokers().get(followerId)
    return brokerEpoch !== -1 && broker?.fenced === false && broker.epoch > brokerEpoch
  }

  /** Returns the effective `min.insync.replicas`, which is capped at the replica count. */
  minIsr(configured: number): number {
    return Math.min(configured, this.#followers.size + 1)
  }

  /** Applies the latest metadata of the partition, which this broker leads. */
  update(image: PartitionImage, endOffset: number, nowMs: number): void {
    const { leaderEpoch, partitionEpoch, isr, replicas } = image
    invariant(leaderEpoch >= this.#leaderEpoch, 'the leader epoch never decreases')
    const isNewEpoch = leaderEpoch !== this.#leaderEpoch
    // One metadata update can span the epoch of another leader, for which followers truncated their logs.
    if (leaderEpoch > this.#leaderEpoch + 1) {
      this.#followers.clear()
      this.#firstEpoch = leaderEpoch
    }
    const others = replicas.filter((id) => id !== this.options.nodeId)
    const progress = (id: number): FollowerProgress => {
      const known = this.#followers.get(id) ?? NEVER_FETCHED
      return isNewEpoch ? atNewEpoch(known, isr.includes(id), endOffset, nowMs) : known
    }
    this.#followers = new Map(others.map((id) => [id, progress(id)]))
    if (isNewEpoch) this.#epochStartOffset = endOffset
    // The AlterPartition response may have arrived first, and another change may be pending by now.
    if (isNewEpoch || partitionEpoch > this.#partitionEpoch) this.#applyState(image)
  }

  /** Records a follower's progress. */
  fetched(followerId: number, fetch: FollowerFetch): void {
    const before = this.#followers.get(followerId)
    if (before !== undefined) this.#followers.set(followerId, afterFetch(before, fetch))
  }

  /** Returns whether the replica is a follower that has not reached `endOffset`. */
  isBehind(id: number, endOffset: number): boolean {
    return (this.#followers.get(id)?.endOffset ?? endOffset) < endOffset
  }

  lastFetchMs(followerId: number): number {
    return (this.#followers.get(followerId) ?? NEVER_FETCHED).lastFetchMs
  }

  /** Returns whether the follower is in the ISR and has fetched from `endOffset`. */
  isInSyncAt(followerId: number, endOffset: number): boolean {
    return (
      this.#followers.get(followerId)?.endOffset === endOffset && this.#isr.includes(followerId)
    )
  }

  /** Records that a follower was still at the log end offset when it fetched at `fetchMs`. */
  caughtUpAt(followerId: number, fetchMs: number): void {
    const before = this.#followers.get(followerId)
    if (before === undefined || fetchMs <= before.lastFetchMs) return
    this.#followers.set(followerId, { ...before, lastFetchMs: fetchMs, lastCaughtUpMs: fetchMs })
  }

  /**
   * Returns the offset up to which the log may be committed (Kafka's `maybeIncrementLeaderHW`).
   * Waits for a replica that is about to join the ISR, which might otherwise never reach the high
   * watermark.
   *
   * @param minInsyncReplicas the configured value; nothing is committed while the ISR is smaller
   * @returns undefined if nothing can be committed; the offset may be below the high watermark
   */
  committedOffset(endOffset: number, minInsyncReplicas: number, nowMs: number): number | undefined {
    if (this.#isr.length < this.minIsr(minInsyncReplicas)) return undefined
    const { maximalIsr } = this
    let committed = endOffset
    for (const [id, follower] of this.#followers) {
      if (follower.endOffset >= committed) continue
      if (maximalIsr.includes(id) || this.#isAboutToJoin(id, follower, endOffset, nowMs)) {
        committed = follower.endOffset
      }
    }
    return committed
  }

  /** Returns the lowest log start offset of all live replicas (Kafka's `lowWatermarkIfLeader`). */
  lowWatermark(logStartOffset: number): number {
    let low = logStartOffset
    for (const [id, { startOffset }] of this.#followers) {
      if (startOffset < low && this.#isAlive(id)) low = startOffset
    }
    return low
  }

  /** Returns the in-sync followers that can serve a fetch at `offset`. */
  readableFrom(offset: number): ReadableFollower[] {
    return [...this.#followers].flatMap(([id, { startOffset, endOffset, lastCaughtUpMs }]) => {
      const hasOffset = startOffset <= offset && offset <= endOffset
      return hasOffset && this.#isr.includes(id) ? [{ id, endOffset, lastCaughtUpMs }] : []
    })
  }

  /** Proposes adding a follower to the ISR if it is eligible (Kafka's `maybeExpandIsr`). */
  expandIsr(
    followerId: number,
    highWatermark: number,
    logStartOffset: number,
  ): IsrChange | undefined {
    const follower = this.#followers.get(followerId)
    if (follower === undefined || this.#change || this.#isr.includes(followerId)) return undefined
    // Records committed in an earlier epoch may be above this leader's high watermark.
    const hasCommitted = follower.endOffset >= Math.max(highWatermark, this.#epochStartOffset)
    if (!hasCommitted || !this.#isEligible(followerId, follower)) return undefined
    // The epochs before the log start offset are gone, so a log that ends there may have diverged. The
    // follower must first adopt that start offset, or it could be elected and serve those records.
    const { startOffset, endOffset } = follower
    if (endOffset === logStartOffset && startOffset >= 0 && startOffset < endOffset)
      return undefined
    // Kafka's set iterates in this order, which is visible in tools.
    return this.#propose([...this.#isr, followerId].sort((a, b) => a - b))
  }

  /** Proposes removing lagging followers from the ISR (Kafka's `maybeShrinkIsr`). */
  shrinkIsr(endOffset: number, nowMs: number): IsrChange | undefined {
    if (this.#change) return undefined
    const isInSync = (id: number): boolean => {
      const follower = this.#followers.get(id) ?? NEVER_FETCHED
      const { nodeId, maxLagMs } = this.options
      return id === nodeId || isCaughtUp(follower, endOffset, nowMs, maxLagMs)
    }
    const isr = this.#isr.filter(isInSync)
    return isr.length < this.#isr.length ? this.#propose(isr) : undefined
  }

  /** Applies a change that the controller accepted, unless a newer state is known. */
  confirm(change: IsrChange, confirmed: ConfirmedIsr): void {
    if (change !== this.#change || confirmed.leaderEpoch !== this.#leaderEpoch) return
    if (confirmed.partitionEpoch >= this.#partitionEpoch) this.#applyState(confirmed)
  }

  /**
   * Handles a change that the controller rejected.
   *
   * @returns whether to retry it
   */
  refuse(change: IsrChange, errorCode: ErrorCode): boolean {
    if (change !== this.#change) return false
    if (NOT_APPLIED.has(errorCode)) this.#change = undefined
    return !NOT_APPLIED.has(errorCode) && !STALE_STATE.has(errorCode)
  }

  #applyState({ leaderEpoch, partitionEpoch, isr }: ConfirmedIsr): void {
    this.#leaderEpoch = leaderEpoch
    this.#partitionEpoch = partitionEpoch
    this.#isr = isr
    this.#change = undefined
  }

  #propose(isr: readonly number[]): IsrChange {
    const { nodeId, brokers } = this.options
    invariant(this.#change === undefined, 'one ISR change is in flight at a time')
    invariant(isr.includes(nodeId) === this.#isr.includes(nodeId), 'the leader stays in the ISR')
    invariant(
      isr.every((id) => this.#isr.includes(id) || this.isFollower(id)),
      'only replicas join the ISR',
    )
    const epochOf = (id: number): number | undefined =>
      id === nodeId ? brokers().get(id)?.epoch : this.#followers.get(id)?.brokerEpoch
    this.#change = {
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: epochOf(brokerId) ?? -1 })),
    }
    return this.#change
  }

  #isAboutToJoin(
    id: number,
    follower: FollowerProgress,
    endOffset: number,
    nowMs: number,
  ): boolean {
    return (
      isCaughtUp(follower, endOffset, nowMs, this.options.maxLagMs) &&
      this.#isEligible(id, follower)
    )
  }

  /** A broker that restarted since its last fetch may have lost the records it reported. */
  #isEligible(id: number, { brokerEpoch }: FollowerProgress): boolean {
    const broker = this.options.brokers().get(id)
    if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false
    return brokerEpoch === -1 || brokerEpoch === broker.epoch
  }

  #isAlive(id: number): boolean {
    return this.options.brokers().get(id)?.fenced === false
  }
}
