import type { Disk } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { WorkBudget } from '../../env/time/scheduler.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { addRejection } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import {
  type FoundOffset,
  findOffset,
  findSegmentOffsets,
  OffsetLookup,
} from '../fetch/offset-lookup.ts'
import { PARTITIONS_PER_SLICE } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'

const CONSUMER_REPLICA_ID = -1
/** Replica id that queries the local replica, even if it is not the leader. */
const DEBUGGING_REPLICA_ID = -2
const READ_UNCOMMITTED = 0
const READ_COMMITTED = 1
const ISOLATION_LEVELS: readonly number[] = [READ_UNCOMMITTED, READ_COMMITTED]
/** First version that supports OFFSET_NOT_AVAILABLE. */
const VERSION_WITH_OFFSET_NOT_AVAILABLE = 5
/** First version that returns the offset's leader epoch (KIP-320). */
const VERSION_WITH_LEADER_EPOCH = 4

export interface ListOffsetsServices {
  readonly replicas: ReplicaManager
  readonly authorizer: Authorizer
  readonly logger: Logger
  readonly clocks: Clocks
  readonly disk: Disk
}

type ResponseData = Input<typeof ListOffsetsResponse>
type PartitionResponse = ResponseData['topics'][number]['partitions'][number]
type TopicRequest = ListOffsetsRequest['topics'][number]
type PartitionRequest = TopicRequest['partitions'][number]
/** The number of times each partition occurs in a request, by topic. */
type Occurrences = ReadonlyMap<string, ReadonlyMap<number, number>>

/** Looks up offsets by timestamp (Kafka's `KafkaApis.handleListOffsetRequest`). */
export const listOffsets = (services: ListOffsetsServices): Handler =>
  handler(ListOffsetsRequest, ListOffsetsResponse, {
    handle: (context, request) => new ListOffsets(services, context, request).run(),
    refuse: ({ topics }, { code }) => ({
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => failed(partitionIndex, code)),
      })),
    }),
  })

function failed(partitionIndex: number, errorCode: ErrorCode): PartitionResponse {
  return { partitionIndex, errorCode, timestamp: -1n, offset: -1, leaderEpoch: -1 }
}

class ListOffsets {
  readonly #occurrences: Occurrences
  private readonly services: ListOffsetsServices
  private readonly context: RequestContext
  private readonly request: ListOffsetsRequest

  constructor(services: ListOffsetsServices, context: RequestContext, request: ListOffsetsRequest) {
    this.services = services
    this.context = context
    this.request = request
    this.#occurrences = countOccurrences(request)
  }

  async run(): Promise<ResponseData> {
    if (!ISOLATION_LEVELS.includes(this.request.isolationLevel)) {
      throw invalidField(
        ErrorCode.UNKNOWN_SERVER_ERROR,
        'isolationLevel',
        '0 or 1',
        this.request.isolationLevel,
      )
    }
    const refused: ResponseData['topics'][number][] = []
    const listed: ResponseData['topics'][number][] = []
    const budget = new WorkBudget(PARTITIONS_PER_SLICE, this.services.disk)
    for (const { name, partitions } of this.request.topics) {
      if (!this.#mayDescribe(name)) {
        const code = ErrorCode.TOPIC_AUTHORIZATION_FAILED
        const results = partitions.map(({ partitionIndex }) => failed(partitionIndex, code))
        refused.push({ name, partitions: results })
        continue
      }
      const results = new Map<number, PartitionResponse>()
      for (const partition of partitions) {
        await budget.spend()
        results.set(partition.partitionIndex, await this.#partition(name, partition))
      }
      listed.push({ name, partitions: [...results.values()] })
    }
    return { topics: [...listed, ...refused] }
  }

  #mayDescribe(topic: string): boolean {
    const { authorizer } = this.services
    return authorizer.isAllowed(this.context, AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
  }

  async #partition(topic: string, request: PartitionRequest): Promise<PartitionResponse> {
    const { partitionIndex } = request
    try {
      if (this.context.apiVersion === 0) return this.#segments(topic, request)
      const found = await this.#find(topic, request)
      if (found === undefined) return failed(partitionIndex, ErrorCode.NONE)
      const response = { partitionIndex, errorCode: ErrorCode.NONE, ...found }
      const supportsEpochs = this.context.apiVersion >= VERSION_WITH_LEADER_EPOCH
      return supportsEpochs ? response : { ...response, leaderEpoch: -1 }
    } catch (error) {
      return failed(partitionIndex, this.#codeOf(error, topic, partitionIndex))
    }
  }

  #find(topic: string, request: PartitionRequest): Promise<FoundOffset | undefined> {
    const { partitionIndex, timestamp, currentLeaderEpoch } = request
    if (this.#occurrences.get(topic)!.get(partitionIndex)! > 1) {
      throw explained(
        ErrorCode.INVALID_REQUEST,
        `the request lists partition ${partitionIndex} more than once`,
      )
    }
    const lookup = OffsetLookup.of(timestamp, this.context.apiVersion)
    const partition = this.services.replicas.partition(topic, partitionIndex)
    const { replicaId, isolationLevel } = this.request
    return findOffset(partition, lookup, {
      currentLeaderEpoch,
      onlyLeader: replicaId !== DEBUGGING_REPLICA_ID,
      isConsumer: replicaId === CONSUMER_REPLICA_ID,
      readCommitted: isolationLevel === READ_COMMITTED,
    })
  }

  /** Version 0 uses segment modification times instead of record timestamps. */
  #segments(topic: string, request: PartitionRequest): PartitionResponse {
    const { partitionIndex, timestamp, maxNumOffsets } = request
    const partition = this.services.replicas.partition(topic, partitionIndex)
    const oldStyleOffsets = findSegmentOffsets(partition, timestamp, {
      maxCount: maxNumOffsets,
      isConsumer: this.request.replicaId === CONSUMER_REPLICA_ID,
      nowMs: this.services.clocks.logical.now(),
    })
    return { partitionIndex, errorCode: ErrorCode.NONE, oldStyleOffsets }
  }

  #codeOf(cause: unknown, topic: string, partition: number): ErrorCode {
    const { logger } = this.services
    const error = asKafkaError(cause, logger, 'Unexpected error while listing offsets')
    addRejection(this.context, error, { topic, partition })
    const { code } = error
    const isKnownToClient = this.context.apiVersion >= VERSION_WITH_OFFSET_NOT_AVAILABLE
    return code === ErrorCode.OFFSET_NOT_AVAILABLE && !isKnownToClient
      ? ErrorCode.LEADER_NOT_AVAILABLE
      : code
  }
}

function countOccurrences({ topics }: ListOffsetsRequest): Occurrences {
  const byTopic = new Map<string, Map<number, number>>()
  for (const { name, partitions } of topics) {
    const times = byTopic.getOrInsertComputed(name, () => new Map())
    for (const { partitionIndex } of partitions) {
      times.set(partitionIndex, (times.get(partitionIndex) ?? 0) + 1)
    }
  }
  return byTopic
}
