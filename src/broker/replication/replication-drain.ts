import { LATEST_VERSION, type RequestClient } from '../../client/node-client.ts'
import { type Clock, pause } from '../../env/time/clock.ts'
import { NO_LEADER } from '../../metadata/topic.ts'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.ts'
import { MetadataRequest, MetadataResponse } from '../../protocol/schema/metadata.ts'
import { partitionName } from '../../protocol/topic-partition.ts'
import type { OtherBrokers } from '../cluster/other-brokers.ts'
import type { Partition } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'

/** Maximum wait in ms before leadership moves. It spans a follower's default backoff and long poll. */
const MAX_LEADING_MS = 2000
/** Maximum wait in ms after the controlled shutdown. */
const MAX_FOLLOWING_MS = 1000
const POLL_MS = 5
const LATEST_TIMESTAMP = -1n

/**
 * Finishes replication around a controlled shutdown, so that the replicas that can be elected are equal. If the
 * whole cluster stops, the next start then has no unreplicated records to set aside.
 */
export class ReplicationDrain {
  /** The local log end offsets when the drain started, by partition name. */
  readonly #initialEndOffsets = new Map<string, number>()
  /** The leaders' log end offsets after they learned of the shutdown, by partition name. */
  readonly #leaderEndOffsets = new Map<string, number>()
  /** The leaders with a query in flight or a failed query. */
  readonly #queriedLeaders = new Set<number>()
  private readonly replicas: ReplicaManager
  private readonly brokers: OtherBrokers
  private readonly nodeId: number
  private readonly clock: Clock
  /** Shortens a timeout in ms to the deadline of the whole shutdown. */
  private readonly limitWait: (timeoutMs: number) => number

  constructor(
    replicas: ReplicaManager,
    brokers: OtherBrokers,
    nodeId: number,
    clock: Clock,
    limitWait: (timeoutMs: number) => number,
  ) {
    this.replicas = replicas
    this.brokers = brokers
    this.nodeId = nodeId
    this.clock = clock
    this.limitWait = limitWait
  }

  /** Rejects further appends, and waits for the followers. Call it before leadership moves. */
  finishLeading(): Promise<void> {
    this.replicas.isDraining = true
    for (const { name, log } of this.replicas.onlinePartitions()) {
      this.#initialEndOffsets.set(name, log.nextOffset)
    }
    return this.#waitWhile(
      MAX_LEADING_MS,
      () =>
        this.replicas.onlinePartitions().some(hasUnreplicatedRecords) || this.#mayNeedTruncation(),
    )
  }

  /**
   * Returns whether a follower with uncommitted records has not reached its new leader yet. It can discard a
   * diverged tail now, but would have to set it aside after a restart.
   */
  #mayNeedTruncation(): boolean {
    const fetching = new Set([...this.replicas.lags()].map(({ partition }) => partition.name))
    return this.replicas
      .onlinePartitions()
      .some(
        ({ name, isLeader, isInIsr, log }) =>
          isInIsr && !isLeader && log.highWatermark < log.nextOffset && !fetching.has(name),
      )
  }

  /**
   * Waits while this broker follows a busy partition that it is still eligible to lead. The leader accepts records
   * until it learns that the ISR has become too small, and its log end offset omits the writes in flight.
   */
  finishFollowing(): Promise<void> {
    return this.#waitWhile(MAX_FOLLOWING_MS, () => {
      const followed = this.replicas.onlinePartitions().filter((each) => this.#isElectable(each))
      const unknown = followed.filter(({ name }) => !this.#leaderEndOffsets.has(name))
      for (const [leaderId, partitions] of Map.groupBy(unknown, ({ leader }) => leader)) {
        this.#startQuery(leaderId, partitions)
      }
      return unknown.length > 0 || followed.some((each) => this.#isBusy(each))
    })
  }

  #isElectable({ isLeader, image }: Partition): boolean {
    if (isLeader || image.leader === NO_LEADER) return false
    return image.isr.includes(this.nodeId) || image.elr.includes(this.nodeId)
  }

  #isBusy({ name }: Partition): boolean {
    return this.#leaderEndOffsets.get(name) !== this.#initialEndOffsets.get(name)
  }

  /** Queries in the background, so that an unresponsive leader cannot extend the wait. */
  #startQuery(leaderId: number, partitions: readonly Partition[]): void {
    const leader = this.brokers.to(leaderId)
    if (leader === undefined || this.#queriedLeaders.has(leaderId)) return
    this.#queriedLeaders.add(leaderId)
    this.#queryEndOffsets(leader, partitions).then(
      () => this.#queriedLeaders.delete(leaderId),
      // Without a result, the wait lasts until the leader changes or the timeout expires.
      () => {},
    )
  }

  async #queryEndOffsets(leader: RequestClient, partitions: readonly Partition[]): Promise<void> {
    const { brokers } = await leader.send(MetadataRequest, MetadataResponse, LATEST_VERSION, {
      topics: [],
    })
    // The leader lists this broker until it has applied the shutdown.
    if (brokers.some(({ nodeId }) => nodeId === this.nodeId)) return
    const topics = [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition, leaderEpoch }) => ({
        partitionIndex: partition,
        currentLeaderEpoch: leaderEpoch,
        timestamp: LATEST_TIMESTAMP,
      })),
    }))
    const response = await leader.send(ListOffsetsRequest, ListOffsetsResponse, LATEST_VERSION, {
      replicaId: this.nodeId,
      isolationLevel: 0,
      topics,
    })
    for (const { name: topic, partitions: results } of response.topics) {
      for (const { partitionIndex: partition, offset } of results) {
        if (offset >= 0) this.#leaderEndOffsets.set(partitionName({ topic, partition }), offset)
      }
    }
  }

  async #waitWhile(timeoutMs: number, isPending: () => boolean): Promise<void> {
    const { clock } = this
    const deadlineMs = clock.monotonicMs() + this.limitWait(timeoutMs)
    while (clock.monotonicMs() < deadlineMs && isPending()) await pause(clock, POLL_MS)
  }
}

function hasUnreplicatedRecords(partition: Partition): boolean {
  const { isLeader, image, log } = partition
  if (!isLeader || log.nextOffset === 0) return false
  const { leadership } = partition
  // This includes a follower that has not fetched in this epoch, and may have to truncate.
  if (image.isr.some((id) => leadership.isBehind(id))) return true
  if (log.highWatermark === log.nextOffset) return false
  // Inherited records were drained by the previous leader when it stopped.
  if (log.nextOffset === leadership.epochStartOffset) return false
  // An eligible replica outside the ISR is either draining or has stopped.
  return image.elr.some(
    (id) => leadership.isBehind(id) && leadership.hasFetchedWithin(id, MAX_FOLLOWING_MS),
  )
}
