import { ZERO_UUID } from '../../../protocol/codec/index.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { bounded } from './bounds.ts'
import { FetchPosition, type RequestOrder } from './fetch-position.ts'
import { ReadHistory } from './read-history.ts'

/** The default size of the broker's session cache. */
const MAX_SESSIONS = 1000

export interface TopicIdentity {
  readonly name: string
  readonly id: string
}

export type TopicLookup = (nameOrId: string) => TopicIdentity | undefined

export interface FetchTracking extends RequestOrder {
  /** Further partitions of a connection are not recorded. */
  readonly maxPartitions: number
}

/** For a broker without test features. Its fetches precede every join that they see later. */
export const DEFAULT_TRACKING: FetchTracking = { now: 0, lastJoin: -1, maxPartitions: 500 }

/** One connection's fetch session, positions and deliveries. The waits, resets and diagnoses all read it. */
export class FetchTracker {
  positions: FetchPosition[] = []
  /** The partitions that a request or a response has listed since the last reset. */
  readonly reads: ReadHistory[] = []
  /** Whether it has fetched more partitions than are recorded. */
  isIncomplete = false
  usesTopicIds = false
  /** When it last fetched a partition from a lower offset than before. */
  rewoundAt = 0
  #lastAt = 0
  readonly #byTopic = new Map<string, Map<number, FetchPosition>>()
  readonly #reads = new Map<FetchPosition, ReadHistory>()

  /** @param topic a name or an id, as in the requests */
  position(topic: string, partition: number): FetchPosition | undefined {
    return this.#byTopic.get(topic)?.get(partition)
  }

  positionsIn({ name, id }: TopicIdentity): readonly FetchPosition[] {
    return [...(this.#byTopic.get(this.usesTopicIds ? id : name)?.values() ?? [])]
  }

  /** Continues the fetch session of another connection, as a client can after it has reconnected. */
  inherit({ positions, usesTopicIds }: FetchTracker, tracking: FetchTracking): void {
    this.usesTopicIds = usesTopicIds
    for (const { topic, partition, offset, isFetched } of positions) {
      if (isFetched) this.#move(topic, partition, offset, tracking)
    }
  }

  /**
   * Keeps the positions of a client that changes between topic names and ids. Java's consumer uses names while its
   * metadata lacks the ids, as after a disconnection. Must be called before {@link requested}.
   */
  convertTopics({ topics: [first] }: FetchRequest, findTopic: TopicLookup): void {
    if (first === undefined || this.usesTopicIds === (first.topicId !== ZERO_UUID)) return
    this.usesTopicIds = !this.usesTopicIds
    this.#byTopic.clear()
    for (const position of this.positions) {
      const topic = findTopic(position.topic)
      if (topic !== undefined) position.topic = this.usesTopicIds ? topic.id : topic.name
      this.#index(position)
    }
  }

  requested(request: FetchRequest, tracking: FetchTracking): void {
    this.#removeFromSession(request)
    for (const listed of request.topics) {
      this.usesTopicIds = listed.topicId !== ZERO_UUID
      const topic = this.#keyOf(listed)
      for (const { partition, fetchOffset } of listed.partitions) {
        this.#move(topic, partition, fetchOffset, tracking)
      }
    }
    if (this.#lastAt <= tracking.lastJoin) this.#startRuns(tracking)
    this.#lastAt = tracking.now
  }

  /** @returns whether the response has an error */
  responded({ errorCode, responses = [] }: FetchResponse, nowMs: number): boolean {
    let hasError = Boolean(errorCode)
    for (const topic of responses) {
      for (const fetched of topic.partitions) {
        if (fetched.errorCode) hasError = true
        const position = this.position(this.#keyOf(topic), fetched.partitionIndex)
        if (position !== undefined) this.#readOf(position).responded(fetched, nowMs)
      }
    }
    // After OFFSET_OUT_OF_RANGE, a session can continue at the same offset without listing it.
    if (hasError) this.#lastAt = Number.NEGATIVE_INFINITY
    return hasError
  }

  /** Restarts the statistics. The positions remain, because a fetch session does not repeat them. */
  clearReads(): void {
    this.reads.length = 0
    this.#reads.clear()
  }

  /** Moves the statistics of a deleted topic from its name to its id, so that a new topic gets its own. */
  endReads({ name, id }: TopicIdentity, nowMs: number): void {
    for (const position of this.#byTopic.get(name)?.values() ?? []) {
      const read = this.#reads.get(position)
      if (!read?.deliveredRecords || this.reads.length >= DEFAULT_TRACKING.maxPartitions) continue
      this.#reads.delete(position)
      read.position = new FetchPosition(id, position.partition, position.firstAt)
      read.position.offset = position.offset
      read.position.isFetched = false
      read.omittedMs = nowMs
    }
  }

  topicDeleted(topic: TopicIdentity): void {
    for (const position of this.positionsIn(topic)) position.forgetDeliveries()
    // The next fetch of a session confirms its positions without listing them.
    this.#lastAt = Number.NEGATIVE_INFINITY
  }

  /** Evicts the ids of deleted topics, once the client has adopted a current one. */
  evictDeleted(isCurrentId: (topicId: string) => boolean): void {
    if (!this.usesTopicIds || !this.positions.some(({ topic }) => isCurrentId(topic))) return
    for (const id of this.#byTopic.keys()) if (!isCurrentId(id)) this.#byTopic.delete(id)
    this.positions = this.positions.filter(({ topic }) => this.#byTopic.has(topic))
  }

  #move(topic: string, partition: number, offset: number, order: FetchTracking): void {
    const position = this.position(topic, partition) ?? this.#add(topic, partition, order)
    if (position === undefined) return
    if (offset < position.offset) this.rewoundAt = order.now
    position.requested(offset, order)
    this.#readOf(position).requested()
  }

  /** An incremental fetch also covers the partitions of its session that it does not list (KIP-227). */
  #startRuns(order: RequestOrder): void {
    for (const position of this.positions) {
      if (position.isFetched) position.requested(position.offset, order)
    }
  }

  #removeFromSession({ sessionEpoch, forgottenTopicsData }: FetchRequest): void {
    const isIncremental = sessionEpoch > 0
    if (!isIncremental) for (const position of this.positions) position.isFetched = false
    for (const topic of forgottenTopicsData) {
      for (const partition of topic.partitions) {
        const position = this.position(this.#keyOf(topic), partition)
        if (position !== undefined) position.isFetched = false
      }
    }
  }

  #keyOf({ topic, topicId }: { readonly topic: string; readonly topicId: string }): string {
    return this.usesTopicIds ? topicId : topic || topicId
  }

  #readOf(position: FetchPosition): ReadHistory {
    const known = this.#reads.get(position)
    if (known !== undefined) return known
    const read = new ReadHistory(position)
    read.requested()
    this.#reads.set(position, read)
    this.reads.push(read)
    return read
  }

  #add(topic: string, partition: number, tracking: FetchTracking): FetchPosition | undefined {
    if (this.positions.length >= tracking.maxPartitions) {
      this.isIncomplete = true
      return undefined
    }
    const position = new FetchPosition(bounded(topic), partition, tracking.now)
    this.#index(position)
    this.positions.push(position)
    return position
  }

  #index(position: FetchPosition): void {
    const known = this.#byTopic.getOrInsertComputed(position.topic, () => new Map())
    known.set(position.partition, position)
  }
}

/** Finds the connection that last used a fetch session. A session belongs to the broker, not to a connection. */
export class FetchSessions {
  readonly #owners = new Map<number, FetchTracker>()

  requested(tracker: FetchTracker, request: FetchRequest, tracking: FetchTracking): void {
    const { sessionId, sessionEpoch } = request
    const owner = this.#owners.get(sessionId)
    if (sessionEpoch <= 0) this.#owners.delete(sessionId)
    else if (owner !== undefined && owner !== tracker) tracker.inherit(owner, tracking)
  }

  responded(tracker: FetchTracker, { sessionId }: FetchResponse): void {
    if (sessionId) evictOldest(this.#owners.set(sessionId, tracker), MAX_SESSIONS)
  }
}
