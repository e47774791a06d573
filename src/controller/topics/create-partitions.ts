import { partitionRecord } from '../../metadata/partition-record.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import type { PartitionImage, TopicImage } from '../../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../protocol/schema/create-partitions.ts'
import { apiError, duplicates, NO_ERROR, toApiError } from '../api-error.ts'
import type { Decision, DecisionContext } from '../decision.ts'
import { MAX_PARTITIONS_PER_BATCH } from './create-topics.ts'
import { newPartition, requireAssignable } from './new-partition.ts'
import { placeReplicas } from './replica-placement.ts'

type TopicRequest = CreatePartitionsRequest['topics'][number]
type TopicResponse = CreatePartitionsResponse['results'][number]

/** Adds partitions to topics (Kafka's `ReplicationControlManager.createPartitions`). */
export function createPartitions(
  context: DecisionContext,
  { topics, validateOnly }: CreatePartitionsRequest,
): Decision<CreatePartitionsResponse> {
  const repeated = duplicates(topics, ({ name }) => name)
  const results: TopicResponse[] = [...repeated].map((name) => ({
    name,
    ...apiError(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.'),
  }))
  requireBoundedTotal(
    context,
    topics.filter(({ name }) => !repeated.has(name)),
  )
  const records: NewRecord[] = []
  for (const topic of topics) {
    if (repeated.has(topic.name)) continue
    try {
      const topicRecords = recordsFor(context, topic)
      records.push(...topicRecords)
      results.push({ name: topic.name, ...NO_ERROR })
    } catch (error) {
      results.push({ name: topic.name, ...toApiError(error) })
    }
  }
  return { records: validateOnly ? [] : records, response: { results } }
}

/** @throws KafkaError POLICY_VIOLATION, which fails the whole request */
function requireBoundedTotal({ image }: DecisionContext, topics: readonly TopicRequest[]): void {
  let additional = 0
  for (const { name, count } of topics) {
    additional += Math.max(0, count - (image.topicsByName.get(name)?.partitions.size ?? count))
  }
  if (additional <= MAX_PARTITIONS_PER_BATCH) return
  throw new KafkaError(
    ErrorCode.POLICY_VIOLATION,
    'Excessively large number of additional partitions per request.',
  )
}

function recordsFor(context: DecisionContext, request: TopicRequest): NewRecord[] {
  const { image } = context
  const topic = image.topicsByName.get(request.name)
  if (!topic) throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const existing = topic.partitions.size
  requireIncrease(request, existing)
  const additional = request.count - existing
  context.mutations?.change(additional)
  const versions = recordVersions(image.features)
  return partitionsOf(context, request, topic, additional).map((partition, index) =>
    partitionRecord(topic.id, existing + index, partition, versions),
  )
}

function requireIncrease({ name, count, assignments }: TopicRequest, existing: number): void {
  if (count === existing) {
    throw new KafkaError(
      ErrorCode.INVALID_PARTITIONS,
      `Topic already has ${existing} partition(s).`,
    )
  }
  if (count < existing) {
    throw new KafkaError(
      ErrorCode.INVALID_PARTITIONS,
      `The topic ${name} currently has ${existing} partition(s); ${count} would not be an increase.`,
    )
  }
  if (assignments && assignments.length !== count - existing) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Attempted to add ${count - existing} additional partition(s), but only ` +
        `${assignments.length} assignment(s) were specified.`,
    )
  }
}

/** Places the new partitions with the replication factor of the topic's first partition. */
function partitionsOf(
  { image, random }: DecisionContext,
  { assignments }: TopicRequest,
  topic: TopicImage,
  additional: number,
): PartitionImage[] {
  const factor = topic.partitions.get(0)!.replicas.length
  if (!assignments) {
    const placement = placeReplicas(image, additional, factor, random)
    return placement.map((replicas) => newPartition(image, replicas))
  }
  return assignments.map(({ brokerIds }, index) => {
    requireAssignable(image, topic.partitions.size + index, brokerIds, factor)
    return newPartition(image, brokerIds)
  })
}
