import type { Body, FixtureClient } from './broker-fixture.ts'

const JOIN = 0
const LEAVE = -1
const ACCEPT = 1

/** An acknowledgement of a range of offsets. */
export interface Acknowledgement {
  readonly topic: string
  readonly partition?: number
  readonly first: number
  readonly last?: number
  /** Kafka's `AcknowledgeType` (default: ACCEPT). */
  readonly type?: number
}

/** A share group member whose requests the test sends one at a time. */
export class ShareMember {
  memberEpoch = JOIN
  #sessionEpoch = 0
  readonly #topicIds = new Map<string, string>()
  private readonly client: FixtureClient
  private readonly groupId: string
  readonly memberId: string
  private readonly topics: readonly string[]

  constructor(client: FixtureClient, groupId: string, memberId: string, topics: readonly string[]) {
    this.client = client
    this.groupId = groupId
    this.memberId = memberId
    this.topics = topics
  }

  /** Sends heartbeats until partitions are assigned, and returns the assignment. */
  async join(): Promise<Body> {
    await this.client.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: [this.groupId] })
    for (;;) {
      const response = await this.heartbeat()
      if (response.errorCode !== 0)
        throw new Error(`${response.errorCode}: ${response.errorMessage}`)
      if (response.assignment?.topicPartitions.length > 0) return response.assignment
    }
  }

  async heartbeat(memberEpoch = this.memberEpoch): Promise<Body> {
    const { groupId, memberId, topics } = this
    const subscribedTopicNames = memberEpoch === LEAVE ? null : topics
    const body = { groupId, memberId, memberEpoch, rackId: null, subscribedTopicNames }
    const response = await this.client.request('ShareGroupHeartbeat', 1, body)
    if (response.errorCode === 0) this.memberEpoch = response.memberEpoch
    return response
  }

  leave(): Promise<Body> {
    return this.heartbeat(LEAVE)
  }

  /** Fetches records and returns the acquired offsets. */
  async fetch({ maxWaitMs = 0, maxRecords = 100 } = {}): Promise<number[]> {
    const names = this.#sessionEpoch === 0 ? this.topics : []
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: [] }]
    const topics = []
    for (const name of names) topics.push({ topicId: await this.#topicId(name), partitions })
    const limits = {
      maxWaitMs,
      minBytes: 1,
      maxBytes: 1_000_000,
      maxRecords,
      batchSize: maxRecords,
    }
    const fetchRequest = { ...this.#member, ...limits, topics, forgottenTopicsData: [] }
    const response = await this.client.request('ShareFetch', 2, fetchRequest)
    if (response.errorCode !== 0) throw new Error(`${response.errorCode}: ${response.errorMessage}`)
    this.#sessionEpoch++
    return response.responses.flatMap(({ partitions }: Body) =>
      partitions.flatMap(({ acquiredRecords }: Body) =>
        acquiredRecords.flatMap(({ firstOffset, lastOffset }: Body) =>
          Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => firstOffset + i),
        ),
      ),
    )
  }

  /** Acknowledges records and returns the partition error codes. */
  async acknowledge(...acknowledgements: readonly Acknowledgement[]): Promise<number[]> {
    const topics = await Promise.all(
      acknowledgements.map(async ({ topic, partition = 0, first, last = first, type = ACCEPT }) => {
        const batch = { firstOffset: first, lastOffset: last, acknowledgeTypes: [type] }
        const partitions = [{ partitionIndex: partition, acknowledgementBatches: [batch] }]
        return { topicId: await this.#topicId(topic), partitions }
      }),
    )
    const response = await this.client.request('ShareAcknowledge', 2, { ...this.#member, topics })
    this.#sessionEpoch++
    return response.responses.flatMap(({ partitions }: Body) =>
      partitions.map(({ errorCode }: Body) => errorCode),
    )
  }

  get #member() {
    const { groupId, memberId } = this
    return { groupId, memberId, shareSessionEpoch: this.#sessionEpoch }
  }

  async #topicId(name: string): Promise<string> {
    const cached = this.#topicIds.get(name)
    if (cached !== undefined) return cached
    const body = { topics: [{ name }], allowAutoTopicCreation: false }
    const { topics } = await this.client.request('Metadata', 12, body)
    this.#topicIds.set(name, topics[0].topicId)
    return topics[0].topicId
  }
}
