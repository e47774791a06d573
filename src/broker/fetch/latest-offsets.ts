import { LATEST_VERSION } from '../../client/node-client.ts'
import type {
  LatestOffset,
  LatestOffsets,
} from '../../coordinator/group/share/offset-descriptions.ts'
import type { Logger } from '../../env/logger.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { failureFields } from '../../network/failure-fields.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { ListOffsetsRequest, ListOffsetsResponse } from '../../protocol/schema/list-offsets.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import type { OtherBrokers } from '../cluster/other-brokers.ts'
import type { ReplicaManager } from '../replica-manager.ts'

const CONSUMER_REPLICA_ID = -1
const LATEST = -1n
const ANY_LEADER_EPOCH = -1
const TIMEOUT_MS = 30_000

export interface LeadersLatestOffsetsOptions {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly replicas: ReplicaManager
  readonly brokers: OtherBrokers
  readonly logger: Logger
}

/** Looks up the high watermarks of partitions on their leaders. */
export class LeadersLatestOffsets implements LatestOffsets {
  private readonly options: LeadersLatestOffsetsOptions

  constructor(options: LeadersLatestOffsetsOptions) {
    this.options = options
  }

  async of(partitions: readonly TopicPartition[]): Promise<readonly LatestOffset[]> {
    const byLeader = Map.groupBy(partitions, (each) => this.#leaderOf(each))
    const found = new Map<TopicPartition, LatestOffset>()
    await Promise.all(
      [...byLeader].map(async ([leader, led]) => {
        const offsets = await this.#fetchOffsets(leader, led)
        for (const [at, partition] of led.entries()) found.set(partition, offsets[at]!)
      }),
    )
    return partitions.map((partition) => found.get(partition)!)
  }

  #leaderOf({ topic, partition }: TopicPartition): number | undefined {
    const { topicsByName, brokers } = this.options.metadata
    const leader = topicsByName.get(topic)?.partitions.get(partition)?.leader
    return leader !== undefined && brokers.get(leader)?.fenced === false ? leader : undefined
  }

  async #fetchOffsets(
    leader: number | undefined,
    partitions: readonly TopicPartition[],
  ): Promise<readonly LatestOffset[]> {
    const { nodeId, brokers, logger } = this.options
    if (leader === nodeId) return partitions.map((each) => this.#localOffset(each))
    const client = leader === undefined ? undefined : brokers.to(leader)
    if (client === undefined) return partitions.map(() => unknown(ErrorCode.LEADER_NOT_AVAILABLE))
    try {
      const response = await client.send(
        ListOffsetsRequest,
        ListOffsetsResponse,
        LATEST_VERSION,
        requestFor(partitions),
      )
      const topics = new Map(response.topics.map((topic) => [topic.name, topic.partitions]))
      return partitions.map(({ topic, partition }) => {
        const of = topics.get(topic)?.find(({ partitionIndex }) => partitionIndex === partition)
        if (of === undefined) return unknown(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        return { errorCode: of.errorCode as ErrorCode, offset: of.offset ?? -1 }
      })
    } catch (error) {
      logger.warn(
        { brokerId: leader, ...failureFields(error) },
        'Failed to list the latest offsets on a broker',
      )
      const code = error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION
      return partitions.map(() => unknown(code))
    }
  }

  #localOffset({ topic, partition }: TopicPartition): LatestOffset {
    try {
      const { highWatermark, isHighWatermarkLagging } = this.options.replicas.partition(
        topic,
        partition,
      )
      if (isHighWatermarkLagging) return unknown(ErrorCode.OFFSET_NOT_AVAILABLE)
      return { errorCode: ErrorCode.NONE, offset: highWatermark }
    } catch (error) {
      return unknown(error instanceof KafkaError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR)
    }
  }
}

function unknown(errorCode: ErrorCode): LatestOffset {
  return { errorCode, offset: -1 }
}

function requestFor(partitions: readonly TopicPartition[]): ListOffsetsRequest {
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic)
  return {
    replicaId: CONSUMER_REPLICA_ID,
    isolationLevel: 0,
    timeoutMs: TIMEOUT_MS,
    topics: [...byTopic].map(([name, requested]) => ({
      name,
      partitions: requested.map(({ partition }) => ({
        partitionIndex: partition,
        currentLeaderEpoch: ANY_LEADER_EPOCH,
        timestamp: LATEST,
        maxNumOffsets: 1,
      })),
    })),
  }
}
