import type { Partition } from '../partition.ts'
import { type FetchIsolation, viewOf } from '../partition.ts'
import type { DelayedOperation } from '../purgatory.ts'
import type { ReplicaManager } from '../replica-manager.ts'
import type { LeaderThrottle } from '../replication/leader-throttle.ts'
import type { ReadPosition } from './read-position.ts'

export interface DelayedFetchOptions {
  readonly replicas: ReplicaManager
  readonly positions: readonly ReadPosition[]
  readonly minBytes: number
  readonly isolation: FetchIsolation
  readonly onlyLeader: boolean
  /** Set for a follower. Throttled partitions do not count toward `minBytes`. */
  readonly throttle: LeaderThrottle | undefined
  /** Called when `minBytes` are available or the wait times out. */
  readonly onComplete: () => void
}

interface WatchedPosition {
  readonly position: ReadPosition
  bytes: number
}

/** A fetch that waits for more data (Kafka's `DelayedFetch`). It holds no records. */
export class DelayedFetch implements DelayedOperation<Partition> {
  /** The position in each partition, with the bytes that were readable at the last check. */
  readonly #watched = new Map<Partition, WatchedPosition>()
  #bytes = 0
  private readonly options: DelayedFetchOptions

  constructor(options: DelayedFetchOptions) {
    this.options = options
    for (const position of options.positions) this.add(position)
  }

  /** Adds a partition, which counts from its next change. */
  add(position: ReadPosition): void {
    this.#watched.set(position.partition, { position, bytes: 0 })
  }

  get partitions(): Partition[] {
    return [...this.#watched.keys()]
  }

  tryComplete(changed?: Partition): boolean {
    if (!this.#isSatisfied(changed)) return false
    this.options.onComplete()
    return true
  }

  onExpiration(): void {
    this.options.onComplete()
  }

  /** Checks only the changed partition, because a follower can wait for thousands. */
  #isSatisfied(changed: Partition | undefined): boolean {
    for (const watched of changed ? [this.#watched.get(changed)!] : this.#watched.values()) {
      const readable = this.#readableBytes(watched.position)
      if (readable === undefined) return true
      this.#bytes += readable - watched.bytes
      watched.bytes = readable
    }
    return this.#bytes >= this.options.minBytes
  }

  /** Returns undefined if the read would fail, which completes the fetch immediately. */
  #readableBytes(position: ReadPosition): number | undefined {
    const { partition, request } = position
    try {
      const current = this.options.replicas.partition(partition.topic, partition.partition)
      if (this.options.onlyLeader) current.leaderLog(request.currentLeaderEpoch)
      else current.replicaLog(request.currentLeaderEpoch)
      return current === partition ? this.#bytesOf(position) : undefined
    } catch {
      return undefined
    }
  }

  #bytesOf(position: ReadPosition): number {
    const { partition, request, readableBytes, view } = position
    if (this.options.throttle?.shouldThrottle(partition)) return 0
    const { endOffset, bytes } = viewOf(partition, this.options.isolation)
    if (endOffset === view.endOffset) return Math.min(request.maxBytes, readableBytes)
    const isCounted = bytes !== undefined && view.bytes !== undefined
    const readable = isCounted
      ? readableBytes + bytes - view.bytes
      : partition.log.bytesBetween(request.fetchOffset, endOffset)
    return Math.min(request.maxBytes, readable)
  }
}
