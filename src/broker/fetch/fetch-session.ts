import { ErrorCode } from '../../protocol/errors.ts'
import {
  type FetchedPartition,
  type FetchPartition,
  type FetchPartitionResponse,
  isRedirected,
} from './fetch-partition.ts'
import { IdlePartitions } from './idle-partitions.ts'

const UNKNOWN_OFFSET = -1
const MAX_EPOCH = 0x7fffffff

/** Epoch of a request that creates a session. */
export const INITIAL_EPOCH = 0
/** Epoch of a sessionless request. It closes the session that it refers to. */
export const FINAL_EPOCH = -1

/** Returns the epoch expected in a session's next request. */
export function nextEpoch(epoch: number): number {
  return epoch === MAX_EPOCH ? 1 : epoch + 1
}

/**
 * Identifies a partition within a session, by topic id if the version has ids and otherwise by
 * name.
 */
export function partitionKey(topicOrId: string, partition: number): string {
  return `${partition}/${topicOrId}`
}

/** A partition in a session: its fetch parameters and the offsets last sent to the client. */
export class SessionPartition implements FetchPartition {
  readonly topicId: string
  readonly partition: number
  topic: string | undefined
  fetchOffset: number
  logStartOffset: number
  maxBytes: number
  currentLeaderEpoch: number
  lastFetchedEpoch: number
  /** Position in the session's read order. */
  order = 0
  #highWatermark: number
  #logStartOffset: number
  readonly key: string

  constructor(key: string, request: FetchPartition, sent?: FetchPartitionResponse) {
    this.key = key
    this.topic = request.topic
    this.topicId = request.topicId
    this.partition = request.partition
    this.fetchOffset = request.fetchOffset
    this.logStartOffset = request.logStartOffset
    this.maxBytes = request.maxBytes
    this.currentLeaderEpoch = request.currentLeaderEpoch
    this.lastFetchedEpoch = request.lastFetchedEpoch
    this.#highWatermark = sent?.highWatermark ?? UNKNOWN_OFFSET
    this.#logStartOffset = sent?.logStartOffset ?? UNKNOWN_OFFSET
  }

  update(request: FetchPartition): void {
    this.fetchOffset = request.fetchOffset
    this.logStartOffset = request.logStartOffset
    this.maxBytes = request.maxBytes
    this.currentLeaderEpoch = request.currentLeaderEpoch
    this.lastFetchedEpoch = request.lastFetchedEpoch
  }

  /** Returns whether the response has anything that the client does not know yet. */
  mustRespond(response: FetchPartitionResponse): boolean {
    return (
      response.records.length > 0 ||
      response.errorCode !== ErrorCode.NONE ||
      isRedirected(response) ||
      response.highWatermark !== this.#highWatermark ||
      response.logStartOffset !== this.#logStartOffset
    )
  }

  recordResponse({ errorCode, highWatermark, logStartOffset }: FetchPartitionResponse): void {
    // An unknown high watermark ensures that the partition is reported again when the error clears.
    this.#highWatermark = errorCode === ErrorCode.NONE ? highWatermark : UNKNOWN_OFFSET
    this.#logStartOffset = logStartOffset
  }
}

/** The state of an incremental fetch session (KIP-227). */
export class FetchSession {
  /** Epoch expected in the next request. */
  epoch = nextEpoch(INITIAL_EPOCH)
  /** Time of last use on the pacing clock. */
  lastUsedMs: number
  readonly idle = new IdlePartitions<SessionPartition>(() => this.lastUsedMs)
  /** Keyed by {@link partitionKey}, in read order. */
  readonly #partitions = new Map<string, SessionPartition>()
  #nextOrder = 0
  readonly id: number
  readonly usesTopicIds: boolean
  readonly createdMs: number
  readonly isFollower

  constructor(
    id: number,
    usesTopicIds: boolean,
    createdMs: number,
    partitions: Iterable<SessionPartition>,
    isFollower = false,
  ) {
    this.id = id
    this.usesTopicIds = usesTopicIds
    this.createdMs = createdMs
    this.isFollower = isFollower
    this.lastUsedMs = createdMs
    for (const partition of partitions) this.#append(partition)
  }

  get size(): number {
    return this.#partitions.size
  }

  get partitions(): Iterable<SessionPartition> {
    return this.#partitions.values()
  }

  /** Adds or updates the requested partitions, then removes the forgotten ones. */
  update(requested: ReadonlyMap<string, FetchPartition>, forgotten: Iterable<string>): void {
    for (const [key, request] of requested) {
      const known = this.#partitions.get(key)
      if (known === undefined) this.#append(new SessionPartition(key, request))
      else {
        this.idle.activate(known)
        known.update(request)
      }
    }
    for (const key of forgotten) {
      const known = this.#partitions.get(key)
      if (known !== undefined) this.idle.delete(known)
      this.#partitions.delete(key)
    }
  }

  /**
   * Selects the partitions to include in the response. Those with records move to the end of the
   * read order.
   */
  select(fetched: readonly FetchedPartition[]): FetchedPartition[] {
    return fetched.filter(({ request, response }) => {
      const partition = request as SessionPartition
      const mustRespond = partition.mustRespond(response)
      partition.recordResponse(response)
      if (response.records.length > 0 && this.#partitions.delete(partition.key)) {
        this.#append(partition)
      }
      return mustRespond
    })
  }

  /** Stops watching the idle partitions. */
  close(): void {
    this.idle.begin(undefined)
  }

  #append(partition: SessionPartition): void {
    partition.order = this.#nextOrder++
    this.#partitions.set(partition.key, partition)
    this.idle.activate(partition)
  }
}
