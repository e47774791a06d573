import type { RequestClient } from '../../client/node-client.ts'
import { isRetriablePartitionError } from '../../client/retry.ts'
import { MAX_RECORDS_PER_USER_OP } from '../../controller/decision.ts'
import { pause } from '../../env/time/clock.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from '../../protocol/schema/alter-share-group-offsets.ts'
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../protocol/schema/create-partitions.ts'
import { CreateTopicsRequest, CreateTopicsResponse } from '../../protocol/schema/create-topics.ts'
import { DeleteGroupsRequest, DeleteGroupsResponse } from '../../protocol/schema/delete-groups.ts'
import { DeleteTopicsRequest, DeleteTopicsResponse } from '../../protocol/schema/delete-topics.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../protocol/schema/find-coordinator.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../protocol/schema/init-producer-id.ts'
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../protocol/schema/write-txn-markers.ts'
import { groupByTopic } from '../../protocol/topic-partition.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import { commitOffsets } from '../cluster-client/group-offsets.ts'
import { listLogEnd } from '../cluster-client/list-offsets.ts'
import { queryPartition } from '../cluster-client/partition-query.ts'
import { applyConcurrently, type Outcome, requireAllApplied } from './changes.ts'
import { alterConfigs } from './configs.ts'
import { DELETE_RECORDS } from './delete-records.ts'
import { requireEmpty } from './groups.ts'
import { removeMembers } from './remove-members.ts'
import type { GroupDescription, OffsetToCommit } from './views.ts'

const CREATE_TOPICS_VERSION = 7
const CREATE_PARTITIONS_VERSION = 3
/** The last version that identifies topics only by name. */
const DELETE_TOPICS_VERSION = 5
/** Time in ms that a purge waits for the replication of the last records. */
const REPLICATION_MS = 3000
const REPLICATION_POLL_MS = 100
/** The DeleteRecords offset that stands for the high watermark. */
const HIGH_WATERMARK = -1
const DELETE_GROUPS_VERSION = 2
const FIND_COORDINATOR_VERSION = 4
const INIT_PRODUCER_ID_VERSION = 2
const WRITE_TXN_MARKERS_VERSION = 1
/** FindCoordinator key types. */
const GROUP = 0
const TRANSACTION = 1
const TRANSACTION_TIMEOUT_MS = 60_000
const TIMEOUT_MS = 30_000
/** Selects the broker's default (KIP-464). */
const DEFAULT_PARTITIONS = -1
const DEFAULT_REPLICATION = -1

export interface TopicToCreate {
  readonly name: string
  /** Undefined selects the broker's default. */
  readonly partitions: number | undefined
  readonly configs: ReadonlyMap<string, string>
  /** Undefined selects the broker's default. */
  readonly replicationFactor?: number | undefined
  /** The brokers of each partition, in place of `partitions` and `replicationFactor`. */
  readonly replicas?: readonly number[][]
}

export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** An open transaction as a partition leader reports it. */
export interface OpenTransaction extends ProducerIdentity {
  readonly topic: string
  readonly partition: number
  /** -1 before the producer's first transaction has ended. */
  readonly coordinatorEpoch: number
}

/** Administrative operations on a cluster. Error responses are thrown as KafkaError. */
export class Admin {
  private readonly brokers: () => Brokers

  constructor(brokers: () => Brokers) {
    this.brokers = brokers
  }

  async createTopics(topics: readonly TopicToCreate[], client?: RequestClient): Promise<void> {
    if (topics.length === 0) return
    for (const batch of creationBatches(topics)) await this.#createTopics(batch, false, client)
    await this.brokers().waitForMetadata()
  }

  /** Returns the partition count and the configs that a new topic would have, without creating it. */
  async validateTopic(
    topic: TopicToCreate,
    client?: RequestClient,
  ): Promise<CreateTopicsResponse['topics'][number]> {
    return (await this.#createTopics([topic], true, client)).topics[0]!
  }

  async #createTopics(
    topics: readonly TopicToCreate[],
    validateOnly: boolean,
    client: RequestClient = this.#client,
  ): Promise<CreateTopicsResponse> {
    const response = await client.send(
      CreateTopicsRequest,
      CreateTopicsResponse,
      CREATE_TOPICS_VERSION,
      {
        topics: topics.map(({ name, partitions, replicationFactor, configs, replicas = [] }) => ({
          name,
          numPartitions: partitions ?? DEFAULT_PARTITIONS,
          replicationFactor: replicationFactor ?? DEFAULT_REPLICATION,
          assignments: replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
          configs: [...configs].map(([key, value]) => ({ name: key, value })),
        })),
        timeoutMs: TIMEOUT_MS,
        validateOnly,
      },
    )
    for (const { name, errorCode, errorMessage } of response.topics) {
      require(errorCode, `topic ${name}`, errorMessage)
    }
    return response
  }

  /** @param count the new total number of partitions */
  async createPartitions(name: string, count: number, validateOnly = false): Promise<void> {
    const { results } = await this.#client.send(
      CreatePartitionsRequest,
      CreatePartitionsResponse,
      CREATE_PARTITIONS_VERSION,
      { topics: [{ name, count, assignments: null }], timeoutMs: TIMEOUT_MS, validateOnly },
    )
    for (const { errorCode, errorMessage } of results) {
      require(errorCode, `topic ${name}`, errorMessage)
    }
    await this.brokers().waitForMetadata()
  }

  /** Accepts a topic that does not exist. */
  async deleteTopics(names: readonly string[]): Promise<void> {
    const failed = (await this.tryDeleteTopics(names)).find(({ error }) => error !== undefined)
    if (failed !== undefined) throw failed.error
  }

  /**
   * Like {@link deleteTopics}, but returns the errors. Each request has as many topics as the controller allows.
   *
   * @returns the outcomes in order. They end with the first request that has an error.
   */
  async tryDeleteTopics(names: readonly string[]): Promise<Outcome[]> {
    const outcomes: Outcome[] = []
    for (let start = 0; start < names.length; start += MAX_RECORDS_PER_USER_OP) {
      const batch = names.slice(start, start + MAX_RECORDS_PER_USER_OP)
      const failAll = (error: unknown): Outcome[] => batch.map((name) => ({ name, error }))
      outcomes.push(...(await this.#deleteTopics(batch).catch(failAll)))
      if (outcomes.some(({ error }) => error !== undefined)) return outcomes
      await this.brokers().waitForMetadata()
    }
    return outcomes
  }

  async #deleteTopics(topicNames: string[]): Promise<Outcome[]> {
    const { responses } = await this.#client.send(
      DeleteTopicsRequest,
      DeleteTopicsResponse,
      DELETE_TOPICS_VERSION,
      { topicNames, topics: [], timeoutMs: TIMEOUT_MS },
    )
    // Kafka shuffles the responses.
    const errorCodes = new Map(responses.map(({ name, errorCode }) => [name, errorCode]))
    return topicNames.map((name) => {
      const errorCode = errorCodes.get(name) ?? ErrorCode.UNKNOWN_SERVER_ERROR
      // An earlier attempt of the request may have deleted the topic.
      const isAbsent = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      return { name, error: isAbsent ? undefined : errorOf(errorCode, `topic ${name}`) }
    })
  }

  /** Deletes all records. @throws KafkaError, also if some are not replicated and therefore remain */
  purge(name: string, partitions: readonly number[]): Promise<void> {
    return applyConcurrently(
      'emptied',
      partitions.map((each) => ({
        name: `${name}-${each}`,
        apply: () => this.#empty(name, each),
      })),
    )
  }

  async #empty(topic: string, partition: number): Promise<void> {
    const brokers = this.brokers()
    const end = await this.#logEnd(topic, partition)
    const deadlineMs = brokers.clock.monotonicMs() + REPLICATION_MS
    for (;;) {
      const start = await this.deleteRecords(topic, partition, HIGH_WATERMARK)
      if (start >= end) return
      if (brokers.clock.monotonicMs() >= deadlineMs) {
        throw new KafkaError(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          `${topic}-${partition} still has the offsets ${start} to ${end - 1}, which cannot be deleted until they are replicated. Start the stopped brokers, and try again`,
        )
      }
      await pause(brokers.clock, REPLICATION_POLL_MS)
    }
  }

  /** Returns 0 if the broker refuses the query permanently. It may not support it, or refuse the deletion too. */
  async #logEnd(topic: string, partition: number): Promise<number> {
    try {
      const { errorCode, offset } = await listLogEnd(this.brokers(), { topic, partition })
      require(errorCode, `${topic}-${partition}`)
      return offset
    } catch (error) {
      if (isRetriablePartitionError(error)) throw error
      return 0
    }
  }

  /** Deletes the records before an offset. Concurrent calls share their requests. @returns the new low watermark */
  async deleteRecords(topic: string, partition: number, offset: number): Promise<number> {
    const deletion = { topic, partition, offset }
    const { errorCode, lowWatermark } = await queryPartition(
      this.brokers(),
      DELETE_RECORDS,
      deletion,
    )
    require(errorCode, `${topic}-${partition}`)
    return lowWatermark
  }

  /** @param remove configs to reset to their defaults */
  setTopicConfigs(
    topic: string,
    configs: ReadonlyMap<string, string>,
    remove: readonly string[] = [],
  ): Promise<void> {
    return this.changeConfigs(ConfigResourceType.TOPIC, topic, configs, remove)
  }

  /** Checks a change of a topic's configs without applying it. @throws KafkaError */
  validateTopicConfigs(topic: string, configs: ReadonlyMap<string, string>): Promise<void> {
    return this.validateConfigs(ConfigResourceType.TOPIC, topic, configs)
  }

  /** Checks a change of configs without applying it. @throws KafkaError */
  async validateConfigs(
    resourceType: ConfigResourceType,
    resourceName: string,
    configs: ReadonlyMap<string, string>,
  ): Promise<void> {
    const result = await alterConfigs(this.#client, resourceType, resourceName, [...configs], true)
    require(result.errorCode, resourceName, result.errorMessage)
  }

  /** @param remove configs to reset to their defaults */
  async changeConfigs(
    resourceType: ConfigResourceType,
    resourceName: string,
    set: ReadonlyMap<string, string>,
    remove: readonly string[] = [],
  ): Promise<void> {
    const changes = [...remove.map((name) => [name, null] as const), ...set]
    if (changes.length === 0) return
    const result = await alterConfigs(this.#client, resourceType, resourceName, changes)
    require(result.errorCode, resourceName, result.errorMessage)
    await this.brokers().waitForMetadata()
  }

  /** Commits offsets for a group without members. */
  async commitOffsets(groupId: string, commits: readonly OffsetToCommit[]): Promise<void> {
    if (commits.length === 0) return
    await this.#findCoordinator(GROUP, groupId)
    await this.brokers().waitForGroupsLoaded()
    const outcomes: Outcome[] = []
    await commitOffsets(this.brokers(), { groupId }, commits, (errorCode, name) => {
      outcomes.push({ name, error: errorOf(errorCode, `offset of group ${groupId} for ${name}`) })
    })
    requireAllApplied('committed', outcomes)
  }

  /** Sets a group's committed offsets, or a share group's start offsets. @throws KafkaError */
  async resetOffsets(group: GroupDescription, offsets: readonly OffsetToCommit[]): Promise<void> {
    const { groupId, type } = group
    requireEmpty(group)
    if (type === 'share') await this.setShareOffsets(groupId, offsets)
    else await this.commitOffsets(groupId, offsets)
  }

  /** Sets the start offsets of a share group without members, creating the group if necessary. */
  async setShareOffsets(groupId: string, offsets: readonly OffsetToCommit[]): Promise<void> {
    if (offsets.length === 0) return
    await this.#findCoordinator(GROUP, groupId)
    await this.brokers().waitForGroupsLoaded()
    const response = await this.brokers()
      .coordinator('group', groupId)
      .send(AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse, 0, {
        groupId,
        topics: groupByTopic(offsets).map(([topicName, items]) => ({
          topicName,
          partitions: items.map(({ partition, offset }) => {
            return { partitionIndex: partition, startOffset: Number(offset) }
          }),
        })),
      })
    require(response.errorCode, `share group ${groupId}`, response.errorMessage)
    const outcomes = response.responses.flatMap(({ topicName, partitions }) =>
      partitions.map(({ partitionIndex, errorCode, errorMessage }) => {
        const name = `${topicName}-${partitionIndex}`
        const subject = `offset of share group ${groupId} for ${name}`
        return { name, error: errorOf(errorCode, subject, errorMessage) }
      }),
    )
    requireAllApplied('changed', outcomes)
  }

  /** Removes all members from a group. Each finds out with its next request. */
  async removeMembers(group: GroupDescription): Promise<void> {
    if (group.members.length === 0) return
    await removeMembers(this.brokers().coordinator('group', group.groupId), group)
  }

  async deleteGroups(groupsNames: readonly string[]): Promise<void> {
    const coordinators = Map.groupBy(groupsNames, (groupId) =>
      this.brokers().coordinator('group', groupId),
    )
    for (const [coordinator, items] of coordinators) {
      const { results } = await coordinator.send(
        DeleteGroupsRequest,
        DeleteGroupsResponse,
        DELETE_GROUPS_VERSION,
        { groupsNames: items },
      )
      for (const { groupId, errorCode } of results) {
        if (errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) require(errorCode, `group ${groupId}`)
      }
    }
  }

  /** @param transactionalId null for an idempotent producer, which any broker can serve */
  async initProducerId(
    transactionalId: string | null,
    transactionTimeoutMs = TRANSACTION_TIMEOUT_MS,
  ): Promise<ProducerIdentity> {
    if (transactionalId !== null) await this.#findCoordinator(TRANSACTION, transactionalId)
    const client =
      transactionalId === null
        ? this.#client
        : this.brokers().coordinator('transaction', transactionalId)
    const { errorCode, producerId, producerEpoch } = await client.send(
      InitProducerIdRequest,
      InitProducerIdResponse,
      INIT_PRODUCER_ID_VERSION,
      { transactionalId, transactionTimeoutMs },
    )
    require(errorCode, transactionalId ?? 'a new producer')
    return { producerId, producerEpoch }
  }

  /**
   * Aborts a hanging transaction in one partition, bypassing the coordinator, as
   * `kafka-transactions abort` does.
   */
  async abortTransaction(transaction: OpenTransaction): Promise<void> {
    const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction
    const { markers } = await this.brokers()
      .leader(topic, partition)
      .send(WriteTxnMarkersRequest, WriteTxnMarkersResponse, WRITE_TXN_MARKERS_VERSION, {
        markers: [
          {
            producerId,
            producerEpoch,
            transactionResult: false,
            topics: [{ name: topic, partitionIndexes: [partition] }],
            coordinatorEpoch: Math.max(0, coordinatorEpoch),
          },
        ],
      })
    for (const { errorCode } of markers.flatMap(({ topics }) => topics[0]?.partitions ?? [])) {
      require(errorCode, `transaction of producer ${producerId} in ${topic}-${partition}`)
    }
  }

  /** Sends FindCoordinator for its side effect: it creates the coordinator's internal topic. */
  async #findCoordinator(keyType: number, key: string): Promise<void> {
    await this.#client.send(
      FindCoordinatorRequest,
      FindCoordinatorResponse,
      FIND_COORDINATOR_VERSION,
      { keyType, coordinatorKeys: [key] },
    )
    await this.brokers().waitForMetadata()
  }

  get #client() {
    return this.brokers().client
  }
}

/** @param reason defaults to the name of the error */
function errorOf(
  errorCode: number,
  subject: string,
  reason: string | null = null,
): KafkaError | undefined {
  if (errorCode === ErrorCode.NONE) return undefined
  return new KafkaError(errorCode as ErrorCode, `${subject}: ${reason || errorName(errorCode)}`)
}

function require(errorCode: number, subject: string, reason: string | null = null): void {
  const error = errorOf(errorCode, subject, reason)
  if (error !== undefined) throw error
}

/** Splits topics into requests that stay within the controller's limit on metadata records. */
function* creationBatches(topics: readonly TopicToCreate[]): Generator<TopicToCreate[]> {
  let batch: TopicToCreate[] = []
  let batchRecords = 0
  for (const topic of topics) {
    const records = 1 + topic.configs.size + (topic.partitions ?? topic.replicas?.length ?? 1)
    if (batch.length > 0 && batchRecords + records > MAX_RECORDS_PER_USER_OP) {
      yield batch
      batch = []
      batchRecords = 0
    }
    batch.push(topic)
    batchRecords += records
  }
  yield batch
}
