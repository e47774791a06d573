import { isRetriablePartitionError, retry } from '../../client/retry.ts'
import { type ControllerChannel, OWN_REQUEST } from '../../controller/channel.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import type { TopicConfig } from '../../metadata/config/topic-config.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import { ProduceRequest, ProduceResponse } from '../../protocol/schema/produce.ts'
import type { OtherBrokers } from '../cluster/other-brokers.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import type { ReplicaManager } from '../replica-manager.ts'
import {
  type DeadLetterSource,
  type DeadLetters,
  deadLetterBatches,
} from './dead-letter-records.ts'

export interface DeadLetterQueueOptions {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly config: DynamicBrokerConfig
  readonly replicas: ReplicaManager
  readonly brokers: OtherBrokers
  readonly controller: ControllerChannel
  readonly clocks: Clocks
  readonly logger: Logger
}

const ENABLE = 'errors.deadletterqueue.group.enable'
const PREFIX = 'errors.deadletterqueue.topic.name.prefix'
const AUTO_CREATE = 'errors.deadletterqueue.auto.create.topics.enable'
const CREATE_TOPICS_VERSION = 7
/** The last version that identifies topics by name. */
const PRODUCE_VERSION = 12
const ALL_REPLICAS = -1
const TIMEOUT_MS = 30_000
const BACKOFF_MS = 200

/**
 * Writes to the dead-letter topics of share groups (KIP-1191, Kafka's `ShareGroupDLQManager`). A failed record is
 * persisted as ARCHIVING, written by its partition's leader, and only then archived.
 */
export class DeadLetterQueue {
  #isClosed = false
  private readonly options: DeadLetterQueueOptions

  constructor(options: DeadLetterQueueOptions) {
    this.options = options
  }

  /**
   * Appends one record for each offset. As in Kafka, a failure is logged and does not hold up the group.
   *
   * @returns false if the broker is shutting down, in which case the next leader must repeat the write
   */
  async write(
    topic: string,
    source: DeadLetterSource,
    ranges: readonly DeadLetters[],
  ): Promise<boolean> {
    const { clocks, logger } = this.options
    try {
      const config = await this.#withRetries(() => this.#open(topic))
      const maxBytes = config.get('max.message.bytes')
      for await (const batch of deadLetterBatches(source, ranges, maxBytes, clocks.logical.now())) {
        await this.#withRetries(() => this.#produce(topic, source.partition, batch))
      }
    } catch (error) {
      if (this.#isClosed) return false
      const { groupId, partition } = source
      const offsets = `${ranges[0]?.firstOffset}-${ranges.at(-1)?.lastOffset}`
      logger.error(
        { groupId, topic: source.topic, partition, offsets, reason: (error as Error).message },
        `Failed to write to dead-letter topic ${topic}; the records are archived without a copy`,
      )
    }
    return true
  }

  /** Stops all retries. */
  close(): void {
    this.#isClosed = true
  }

  #withRetries<T>(attempt: () => Promise<T>): Promise<T> {
    const clock = this.options.clocks.pacing
    const policy = { clock, timeoutMs: TIMEOUT_MS, backoffMs: BACKOFF_MS }
    return retry(attempt, (error) => !this.#isClosed && isRetriablePartitionError(error), policy)
  }

  /** Checks that the topic may be used, since its writes bypass the ACLs of the group's members. */
  async #open(topic: string): Promise<TopicConfig> {
    const { metadata, config } = this.options
    const prefix = config.current.get(PREFIX)
    if (!topic.startsWith(prefix)) throw new Error(`its name must start with ${prefix} (${PREFIX})`)
    if (!metadata.topicsByName.has(topic)) await this.#create(topic)
    if (!metadata.topicsByName.has(topic))
      throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    const settings = config.topicConfig(metadata.configs(ConfigResourceType.TOPIC, topic))
    if (!settings.get(ENABLE)) throw new Error(`the topic needs ${ENABLE}=true`)
    return settings
  }

  async #create(name: string): Promise<void> {
    const { config, controller } = this.options
    if (!config.current.get(AUTO_CREATE)) {
      throw new Error(`the topic does not exist, and ${AUTO_CREATE} is false`)
    }
    const configs = [
      { name: ENABLE, value: 'true' },
      { name: 'message.timestamp.type', value: 'CreateTime' },
    ]
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments: [], configs }]
    const request = { topics, timeoutMs: TIMEOUT_MS, validateOnly: false }
    const response = await controller.request(
      'CreateTopics',
      CREATE_TOPICS_VERSION,
      request,
      OWN_REQUEST,
    )
    const { errorCode, errorMessage } = response.topics[0]!
    if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) requireNone(errorCode, errorMessage)
  }

  async #produce(name: string, sourcePartition: number, records: Buffer): Promise<void> {
    const { nodeId, metadata, brokers } = this.options
    const partitions = metadata.topicsByName.get(name)?.partitions
    if (partitions === undefined) throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    const index = sourcePartition % partitions.size
    const { leader } = partitions.get(index)!
    // An append modifies the batch in place, and a retry needs the original.
    if (leader === nodeId) return this.#append(name, index, Buffer.from(records))
    const client = brokers.to(leader)
    if (client === undefined) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE)
    const topicData = [{ name, partitionData: [{ index, records }] }]
    const request = { acks: ALL_REPLICAS, timeoutMs: TIMEOUT_MS, topicData }
    const { responses } = await client
      .send(ProduceRequest, ProduceResponse, PRODUCE_VERSION, request)
      .catch((cause: Error) => {
        throw new KafkaError(ErrorCode.NETWORK_EXCEPTION, cause.message, { cause })
      })
    const { errorCode, errorMessage } = responses[0]!.partitionResponses[0]!
    requireNone(errorCode, errorMessage)
  }

  async #append(topic: string, index: number, records: Buffer): Promise<void> {
    const { replicas, clocks } = this.options
    const partition = replicas.partition(topic, index)
    const batch = await partition.prepare(
      records,
      records.length,
      ALL_REPLICAS,
      clocks.logical.now(),
    )
    return new Promise((resolve, reject) => {
      const done = (error: KafkaError | null): void => (error === null ? resolve() : reject(error))
      partition.append(batch, ALL_REPLICAS, (error, { endOffset }) => {
        if (error === null) replicas.whenCommitted(partition, endOffset, TIMEOUT_MS, done)
        else reject(error)
      })
    })
  }
}
