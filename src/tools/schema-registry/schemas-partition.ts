import type { RequestClient } from '../../client/node-client.ts'
import { ErrorCode, requireNone } from '../../protocol/errors.ts'
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from '../../protocol/schema/describe-producers.ts'
import { MetadataRequest, MetadataResponse } from '../../protocol/schema/metadata.ts'
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '../../protocol/schema/offset-for-leader-epoch.ts'
import { ProduceRequest, ProduceResponse } from '../../protocol/schema/produce.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import { type FetchedPartition, fetchPartition } from '../cluster-client/consumer/fetch.ts'
import { EARLIEST, timestampQuery } from '../cluster-client/list-offsets.ts'

const METADATA_VERSION = 12
/** The first version with topic ids, which distinguish a recreated topic. */
const PRODUCE_VERSION = 13
const DESCRIBE_PRODUCERS_VERSION = 0
const OFFSET_FOR_LEADER_EPOCH_VERSION = 4
const PRODUCE_TIMEOUT_MS = 5000
const ALL_IN_SYNC = -1
const CONSUMER = -1
const PARTITION = 0

/** The current metadata of the topic. */
export interface FoundTopic {
  readonly topicId: string
  readonly leaderEpoch: number
}

const METADATA = [MetadataRequest, MetadataResponse, METADATA_VERSION] as const

/**
 * A client for the single partition of the schemas topic. All methods reject with KafkaError. Methods
 * that take a topic id fail if the topic was deleted and recreated.
 */
export class SchemasPartition {
  private readonly topic: string
  private readonly brokers: () => Brokers

  constructor(topic: string, brokers: () => Brokers) {
    this.topic = topic
    this.brokers = brokers
  }

  /** @returns undefined if the topic does not exist */
  async find(): Promise<FoundTopic | undefined> {
    const request = { topics: [{ name: this.topic }], allowAutoTopicCreation: false }
    const { topics } = await this.brokers().client.send(...METADATA, request)
    const { errorCode, topicId, partitions } = topics[0]!
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined
    requireNone(errorCode)
    const [partition] = partitions
    requireNone(partition!.errorCode)
    return { topicId, leaderEpoch: partition!.leaderEpoch }
  }

  async brokerCount(): Promise<number> {
    const { brokers } = await this.brokers().client.send(...METADATA, { topics: [] })
    return brokers.length
  }

  /** Fetches committed records from an offset without waiting. */
  fetch(topicId: string, offset: number, maxBytes: number): Promise<FetchedPartition> {
    const position = { topic: this.topic, topicId, partition: PARTITION, offset }
    return fetchPartition(this.#leader, position, { isolation: 'read_uncommitted', maxBytes })
  }

  /**
   * Resolves when all in-sync replicas have the batch.
   *
   * @returns its base offset
   */
  async produce(topicId: string, batch: Buffer): Promise<number> {
    const partitionData = [{ index: PARTITION, records: batch }]
    const { responses } = await this.#leader.send(
      ProduceRequest,
      ProduceResponse,
      PRODUCE_VERSION,
      {
        acks: ALL_IN_SYNC,
        timeoutMs: PRODUCE_TIMEOUT_MS,
        topicData: [{ name: this.topic, topicId, partitionData }],
      },
    )
    const { errorCode, errorMessage, baseOffset } = responses[0]!.partitionResponses[0]!
    requireNone(errorCode, errorMessage)
    return baseOffset
  }

  /**
   * Returns the last sequence that the leader accepted from a producer, or undefined if there is none.
   */
  async lastSequence(producerId: number): Promise<number | undefined> {
    const { topics } = await this.#leader.send(
      DescribeProducersRequest,
      DescribeProducersResponse,
      DESCRIBE_PRODUCERS_VERSION,
      { topics: [{ name: this.topic, partitionIndexes: [PARTITION] }] },
    )
    const { errorCode, errorMessage, activeProducers } = topics[0]!.partitions[0]!
    requireNone(errorCode, errorMessage)
    return activeProducers.find((each) => each.producerId === producerId)?.lastSequence
  }

  /** Returns the log start offset, which is 0 unless records were deleted. */
  async startOffset(): Promise<number> {
    const partitions = [{ topic: this.topic, partition: PARTITION }]
    const { errorCode, offset } = (await timestampQuery(EARLIEST)(this.#leader, partitions))[0]!
    requireNone(errorCode)
    return offset
  }

  /** Returns the leader's log end offset, which includes uncommitted records. */
  async endOffset(leaderEpoch: number): Promise<number> {
    const partitions = [{ partition: PARTITION, currentLeaderEpoch: leaderEpoch, leaderEpoch }]
    const { topics } = await this.#leader.send(
      OffsetForLeaderEpochRequest,
      OffsetForLeaderEpochResponse,
      OFFSET_FOR_LEADER_EPOCH_VERSION,
      { replicaId: CONSUMER, topics: [{ topic: this.topic, partitions }] },
    )
    const { errorCode, endOffset } = topics[0]!.partitions[0]!
    requireNone(errorCode)
    return endOffset
  }

  get #leader(): RequestClient {
    return this.brokers().leader(this.topic, PARTITION)
  }
}
