import { randomUUID } from 'node:crypto'
import { ConsumerGroupHeartbeat, Fetch, ListOffsets, OffsetFetch } from './apis.js'
import { readCommitted } from './batches.js'
import { REJOIN, RETRY } from './errors.js'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
const EARLIEST = -2n
const READ_COMMITTED = 1
const REBALANCE_TIMEOUT_MS = 300_000
/** Far below the default of `max.message.bytes`, because one fetch becomes one output batch. */
const FETCH_BYTES = 65_536

/** A member of a group with the consumer protocol, which reads one topic. */
export class Consumer {
  memberId = randomUUID()
  memberEpoch = JOIN_EPOCH
  #cluster
  #coordinator
  /** The owned partitions, as heartbeats list them. */
  #topicPartitions = []
  /** The next offset to fetch, for the owned partitions that have a position. */
  #positions = new Map()
  #nextHeartbeatAt = 0

  constructor(cluster, topic, groupId) {
    this.#cluster = cluster
    this.#coordinator = cluster.groupCoordinator(groupId)
    this.topic = topic
    this.groupId = groupId
  }

  get partitions() {
    return this.#topicPartitions.flatMap(({ partitions }) => partitions).sort((a, b) => a - b)
  }

  /** Sends the heartbeats that are due. This can release partitions, so no transaction may be open. */
  async heartbeat() {
    while (performance.now() >= this.#nextHeartbeatAt) {
      try {
        const request = this.#heartbeatRequest(this.memberEpoch)
        this.#apply(await this.#cluster.send(ConsumerGroupHeartbeat, this.#coordinator, request))
      } catch (error) {
        if (error.action !== REJOIN) throw error
        this.memberEpoch = JOIN_EPOCH
        this.#topicPartitions = []
        this.#positions.clear()
      }
    }
  }

  /** Fetches each partition once. Returns those that have advanced, with their records. */
  async poll() {
    const fetched = []
    for (const partition of this.partitions) {
      try {
        const position = this.#positions.get(partition) ?? (await this.#startOffset(partition))
        const { records, nextOffset } = await this.#fetch(partition, position)
        this.#positions.set(partition, nextOffset)
        if (nextOffset > position) fetched.push({ partition, records, nextOffset })
      } catch (error) {
        // The next poll retries, so that heartbeats continue while an offset is unstable.
        if (error.action !== RETRY) throw error
      }
    }
    return fetched
  }

  /** Returns to the committed offsets, after a heartbeat has confirmed the assignment. */
  rewind() {
    this.#positions.clear()
    this.#nextHeartbeatAt = 0
  }

  async leave() {
    if (this.memberEpoch === JOIN_EPOCH) return
    const request = this.#heartbeatRequest(LEAVE_EPOCH)
    try {
      await this.#cluster.sendOnce(ConsumerGroupHeartbeat, this.#coordinator, request)
    } catch (error) {
      // After these errors, the client is no longer a member.
      if (error.action !== REJOIN) throw error
    }
  }

  /** Has all fields, so that it can be repeated after a lost response. */
  #heartbeatRequest(memberEpoch) {
    return {
      groupId: this.groupId,
      memberId: this.memberId,
      memberEpoch,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
      subscribedTopicNames: [this.topic],
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: this.#topicPartitions,
    }
  }

  #apply({ memberEpoch, assignment, heartbeatIntervalMs }) {
    const before = this.partitions.join()
    this.memberEpoch = memberEpoch
    this.#topicPartitions = assignment?.topicPartitions ?? this.#topicPartitions
    for (const partition of this.#positions.keys()) {
      if (!this.partitions.includes(partition)) this.#positions.delete(partition)
    }
    // A new assignment is acknowledged immediately.
    const isUnchanged = this.partitions.join() === before
    if (isUnchanged) this.#nextHeartbeatAt = performance.now() + heartbeatIntervalMs
  }

  async #startOffset(partition) {
    const name = this.topic
    const { topics } = await this.#cluster.sendOnce(OffsetFetch, this.#coordinator, {
      groupId: this.groupId,
      topics: [{ name, partitionIndexes: [partition] }],
      requireStable: 1,
    })
    const [{ committedOffset }] = topics[0].partitions
    if (committedOffset >= 0n) return committedOffset
    const partitions = [{ partitionIndex: partition, currentLeaderEpoch: -1, timestamp: EARLIEST }]
    const listed = await this.#cluster.sendOnce(
      ListOffsets,
      this.#cluster.leader(name, partition),
      {
        replicaId: -1,
        isolationLevel: READ_COMMITTED,
        topics: [{ name, partitions }],
      },
    )
    return listed.topics[0].partitions[0].offset
  }

  async #fetch(partition, fetchOffset) {
    const wanted = {
      partition,
      currentLeaderEpoch: -1,
      fetchOffset,
      lastFetchedEpoch: -1,
      logStartOffset: -1n,
      partitionMaxBytes: FETCH_BYTES,
    }
    const leader = this.#cluster.leader(this.topic, partition)
    const { responses } = await this.#cluster.sendOnce(Fetch, leader, {
      replicaId: -1,
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: FETCH_BYTES,
      isolationLevel: READ_COMMITTED,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic: this.topic, partitions: [wanted] }],
      forgottenTopicsData: [],
      rackId: '',
    })
    // A throttled response has no topics.
    if (responses.length === 0) return { records: [], nextOffset: fetchOffset }
    return readCommitted(responses[0].partitions[0], fetchOffset)
  }
}
