import type { Random } from '../../env/random.ts'
import type { Clock, Clocks } from '../../env/time/clock.ts'
import { evictOldest } from '../../util/evict-oldest.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { FetchSession, type SessionPartition } from './fetch-session.ts'

export const NO_SESSION_ID = 0

/**
 * A session idle for this long is evicted first. A younger session is never evicted for a larger
 * one, but a consumer's session can always be evicted for a follower's.
 */
const EVICTION_MS = 120_000
/** Limit on the partitions of all sessions together. */
const MAX_PARTITIONS = 1_000_000
/** Maximum number of ended sessions whose cause is retained. */
const MAX_ENDED = 100
const SESSION_ID_BOUND = 0x7fffffff

type SessionPriority = Pick<FetchSession, 'isFollower' | 'size'>

function hasLowerPriority(one: SessionPriority, other: SessionPriority): boolean {
  return one.isFollower === other.isFollower ? one.size < other.size : other.isFollower
}

export interface FetchSessionCacheOptions {
  /** `max.incremental.fetch.session.cache.slots` */
  readonly maxSessions: number
  /** The pacing clock. */
  readonly clock: Clock
  readonly random: Random
  /** Total over all sessions. */
  readonly maxPartitions?: number
}

/**
 * A broker's fetch sessions (KIP-227, Kafka's `FetchSessionCache`). A client without a session
 * sends full fetch requests.
 */
export class FetchSessionCache {
  /** Least recently used first. */
  readonly #sessions = new Map<number, FetchSession>()
  readonly #ends = new Map<number, string>()
  readonly #options: FetchSessionCacheOptions
  readonly #maxPartitions: number
  #partitions = 0

  constructor(options: FetchSessionCacheOptions) {
    this.#options = options
    this.#maxPartitions = options.maxPartitions ?? MAX_PARTITIONS
  }

  get size(): number {
    return this.#sessions.size
  }

  /** Total over all sessions. */
  get partitionCount(): number {
    return this.#partitions
  }

  get(id: number): FetchSession | undefined {
    return this.#sessions.get(id)
  }

  /** Returns why a session has ended, if that was recently. */
  endOf(id: number): string | undefined {
    return this.#ends.get(id)
  }

  /** @param cause completes "because" */
  remove(id: number, cause: string): void {
    const session = this.#sessions.get(id)
    if (session === undefined) return
    evictOldest(this.#ends.set(id, cause), MAX_ENDED)
    this.#take(session)
    session.close()
  }

  /**
   * Marks a session as used and lets `change` add or remove partitions.
   *
   * @returns false if the session no longer fits and was removed
   */
  use(session: FetchSession, change: () => void): boolean {
    this.#take(session)
    change()
    if (this.#partitions + session.size > this.#maxPartitions) {
      session.close()
      return false
    }
    session.lastUsedMs = this.#options.clock.monotonicMs()
    this.#add(session)
    return true
  }

  /** Creates a session if there is capacity or another session can be evicted. */
  create(
    usesTopicIds: boolean,
    partitions: readonly SessionPartition[],
    isFollower = false,
  ): FetchSession | undefined {
    const { clock, maxSessions } = this.#options
    const now = clock.monotonicMs()
    if (this.#partitions + partitions.length > this.#maxPartitions) return undefined
    const priority = { isFollower, size: partitions.length }
    if (this.#sessions.size >= maxSessions && !this.#evict(priority, now)) return undefined
    const session = new FetchSession(
      this.#newSessionId(),
      usesTopicIds,
      now,
      partitions,
      isFollower,
    )
    this.#add(session)
    return session
  }

  #add(session: FetchSession): void {
    this.#sessions.set(session.id, session)
    this.#partitions += session.size
  }

  #take(session: FetchSession): void {
    this.#sessions.delete(session.id)
    this.#partitions -= session.size
  }

  /** Evicts a session with lower priority than the new one. */
  #evict(priority: SessionPriority, now: number): boolean {
    const [oldest] = this.#sessions.values()
    if (oldest === undefined) return false
    const victim = now - oldest.lastUsedMs > EVICTION_MS ? oldest : this.#lowestEvictable(priority)
    if (victim === undefined) return false
    this.remove(victim.id, 'the broker evicted it from its full session cache')
    return true
  }

  #lowestEvictable(bound: SessionPriority): FetchSession | undefined {
    let least: FetchSession | undefined
    for (const session of this.#sessions.values()) {
      // As in Kafka, age is measured at the time of last use.
      const isYoung = session.lastUsedMs - session.createdMs <= EVICTION_MS
      if (isYoung && (session.isFollower || !bound.isFollower)) continue
      if (hasLowerPriority(session, least ?? bound)) least = session
    }
    return least
  }

  #newSessionId(): number {
    for (;;) {
      const id = 1 + this.#options.random.int(SESSION_ID_BOUND - 1)
      if (!this.#sessions.has(id)) return id
    }
  }
}

interface SessionServices {
  readonly config: DynamicBrokerConfig
  readonly clocks: Clocks
  readonly random: Random
}

export const newFetchSessions = ({ config, clocks, random }: SessionServices): FetchSessionCache =>
  new FetchSessionCache({
    maxSessions: config.current.get('max.incremental.fetch.session.cache.slots'),
    clock: clocks.pacing,
    random,
  })
