import type { Disk } from '../../env/disk/disk.ts'
import { WorkBudget } from '../../env/time/scheduler.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { requireTopicName } from '../../metadata/topic-name.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from '../../protocol/schema/describe-producers.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { PARTITIONS_PER_SLICE } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'

export interface DescribeProducersServices {
  readonly replicas: ReplicaManager
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  readonly disk: Disk
}

type ResponseData = Input<typeof DescribeProducersResponse>
type PartitionResponse = ResponseData['topics'][number]['partitions'][number]

/** Describes the active producers and open transactions of partitions (KIP-664). */
export const describeProducers = (services: DescribeProducersServices): Handler =>
  handler(DescribeProducersRequest, DescribeProducersResponse, {
    handle: async (context, { topics }) => {
      const budget = new WorkBudget(PARTITIONS_PER_SLICE, services.disk)
      const results: ResponseData['topics'][number][] = []
      for (const { name, partitionIndexes } of topics) {
        const topicError = validateTopic(services, context, name)
        const partitions = await budget.map(partitionIndexes, (index) =>
          topicError === undefined
            ? describePartition(services, name, index)
            : failed(index, topicError),
        )
        results.push({ name, partitions })
      }
      return { topics: results }
    },
    refuse: ({ topics }, error) => ({
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((index) => failed(index, error)),
      })),
    }),
  })

/** Returns the topic-level error, if any. */
function validateTopic(
  { metadata, authorizer }: DescribeProducersServices,
  context: RequestContext,
  topic: string,
): KafkaError | undefined {
  try {
    requireTopicName(topic)
    if (!authorizer.isAllowed(context, AclOperation.READ, ResourceType.TOPIC, topic)) {
      throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.')
    }
    if (!metadata.topicsByName.has(topic)) {
      throw new KafkaError(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        'This server does not host this topic-partition.',
      )
    }
    return undefined
  } catch (error) {
    if (error instanceof KafkaError) return error
    throw error
  }
}

function describePartition(
  { replicas }: DescribeProducersServices,
  topic: string,
  partitionIndex: number,
): PartitionResponse {
  try {
    const activeProducers = replicas.partition(topic, partitionIndex).log.activeProducers()
    return { partitionIndex, errorCode: ErrorCode.NONE, activeProducers }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    // Kafka sends no message for a partition-level error.
    return { partitionIndex, errorCode: error.code, activeProducers: [] }
  }
}

function failed(partitionIndex: number, { code, message }: KafkaError): PartitionResponse {
  return { partitionIndex, errorCode: code, errorMessage: message, activeProducers: [] }
}
