import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { Body } from '../../support/requests/session.ts'
import {
  findGroupCoordinator,
  LOAD_TOPIC,
  PARTITIONS,
  type RetryingClient,
} from '../../support/workload/workload.ts'
import type { Acknowledgement, Delivery, ShareLedger } from './share-ledger.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
const VERSION = 1
const FETCH = { maxWaitMs: 100, minBytes: 1, maxBytes: 1_000_000, maxRecords: 500, batchSize: 500 }
const GROUP_RESOURCE = 32
const SET = 0
const MAX_HEARTBEATS = 500
const HEARTBEAT_PAUSE_MS = 20
const MAX_EMPTY_FETCHES = 500
/** Success, and the transient errors of a starting broker. */
const RETRIABLE_ERRORS: readonly number[] = [
  ErrorCode.NONE,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]

const everyPartition = <T>(of: (partition: number) => T): T[] =>
  Array.from({ length: PARTITIONS }, (_, partition) => of(partition))

/** The only member of a share group that reads {@link LOAD_TOPIC}. */
export class ShareMember {
  #topicId = ''
  #sessionEpoch = 0
  readonly group: string
  readonly ledger: ShareLedger

  constructor(group: string, ledger: ShareLedger) {
    this.group = group
    this.ledger = ledger
  }

  /** Configures the group to start at the earliest offset. */
  async prepare(connection: RetryingClient): Promise<void> {
    const configs = [{ name: 'share.auto.offset.reset', configOperation: SET, value: 'earliest' }]
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: this.group, configs }]
    await connection.request(ApiKey.IncrementalAlterConfigs, 1, { resources, validateOnly: false })
    await findGroupCoordinator(connection, this.group)
  }

  /** Sends heartbeats until all partitions are assigned. */
  async join(connection: RetryingClient): Promise<void> {
    this.#sessionEpoch = 0
    for (let left = MAX_HEARTBEATS; left > 0; left--) {
      const { assignment } = await this.heartbeat(connection, JOIN_EPOCH)
      const [topic] = assignment?.topicPartitions ?? []
      if (topic?.partitions.length === PARTITIONS) {
        this.#topicId = topic.topicId
        return
      }
      await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
    }
    throw new Error(`${this.group} has no partitions after ${MAX_HEARTBEATS} heartbeats`)
  }

  async heartbeat(connection: RetryingClient, memberEpoch = JOIN_EPOCH): Promise<Body> {
    const subscribedTopicNames = memberEpoch === JOIN_EPOCH ? [LOAD_TOPIC] : null
    const response = await connection.request(
      ApiKey.ShareGroupHeartbeat,
      VERSION,
      { groupId: this.group, memberId: 'member', memberEpoch, subscribedTopicNames },
      ({ errorCode }) => errorCode,
    )
    if (response.errorCode !== ErrorCode.NONE) {
      throw new Error(`${this.group}: ${response.errorCode} ${response.errorMessage}`)
    }
    return response
  }

  async leave(connection: RetryingClient): Promise<void> {
    await this.heartbeat(connection, LEAVE_EPOCH)
  }

  /** Acquires the records that are currently available. */
  async fetch(connection: RetryingClient): Promise<Delivery[]> {
    const isFirst = this.#sessionEpoch === 0
    const partitions = everyPartition((partitionIndex) => {
      return { partitionIndex, acknowledgementBatches: [] }
    })
    const { errorCode, responses } = await connection.request(ApiKey.ShareFetch, VERSION, {
      ...this.#next(),
      ...FETCH,
      topics: isFirst ? [{ topicId: this.#topicId, partitions }] : [],
      forgottenTopicsData: [],
    })
    if (errorCode !== ErrorCode.NONE) throw new Error(`${this.group}: ${errorCode}`)
    const results: Body[] = responses.flatMap(({ partitions }: Body) => partitions)
    const failed = results.find((each) => !RETRIABLE_ERRORS.includes(each.errorCode))
    if (failed) throw new Error(`${this.group}: ${failed.errorCode} ${failed.errorMessage}`)
    const deliveries = results.flatMap(deliveriesOf)
    for (const delivery of deliveries) this.ledger.onDelivery(delivery)
    return deliveries
  }

  #next() {
    return { groupId: this.group, memberId: 'member', shareSessionEpoch: this.#sessionEpoch++ }
  }

  /** Repeats {@link fetch} until it returns records. */
  async fetchNonEmpty(connection: RetryingClient): Promise<Delivery[]> {
    for (let left = MAX_EMPTY_FETCHES; left > 0; left--) {
      const deliveries = await this.fetch(connection)
      if (deliveries.length > 0) return deliveries
    }
    throw new Error(`${this.group} received no records`)
  }

  async acknowledge(
    connection: RetryingClient,
    acknowledgements: readonly Acknowledgement[],
  ): Promise<void> {
    this.ledger.onAcknowledgeSent(acknowledgements)
    const partitions = everyPartition((partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: acknowledgements
        .filter(({ delivery }) => delivery.partition === partitionIndex)
        .map(({ delivery: { offset }, type }) => {
          return { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] }
        }),
    })).filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
    const topics = [{ topicId: this.#topicId, partitions }]
    const response = await connection.request(ApiKey.ShareAcknowledge, VERSION, {
      ...this.#next(),
      topics,
    })
    const results: Body[] = response.responses.flatMap(({ partitions }: Body) => partitions)
    const failed = [response, ...results].find(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (failed) throw new Error(`${this.group}: ${failed.errorCode} ${failed.errorMessage}`)
    this.ledger.onAcknowledgeConfirmed(acknowledgements)
  }
}

const deliveriesOf = ({ partitionIndex: partition, acquiredRecords }: Body): Delivery[] =>
  acquiredRecords.flatMap(({ firstOffset, lastOffset, deliveryCount }: Body) =>
    Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => {
      return { partition, offset: firstOffset + i, deliveryCount }
    }),
  )
