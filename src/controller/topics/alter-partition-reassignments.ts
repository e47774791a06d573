import type { NewRecord } from '../../metadata/record.ts'
import type { PartitionImage, TopicImage } from '../../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../protocol/schema/alter-partition-reassignments.ts'
import type {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '../../protocol/schema/list-partition-reassignments.ts'
import { type ApiError, NO_ERROR, toApiError } from '../api-error.ts'
import { type Decision, type DecisionContext, MAX_RECORDS_PER_USER_OP } from '../decision.ts'
import { acceptableLeader, leadershipRules } from './leadership.ts'
import { directoryOf, requireReplicas } from './new-partition.ts'
import { partitionChange } from './partition-change.ts'
import { beginReassignment, isReassigning, revertReassignment } from './reassignment.ts'

type PartitionRequest = AlterPartitionReassignmentsRequest['topics'][number]['partitions'][number]

/**
 * Starts or cancels partition reassignments (KIP-455, Kafka's
 * `ReplicationControlManager.alterPartitionReassignments`).
 */
export function alterPartitionReassignments(
  context: DecisionContext,
  { topics, allowReplicationFactorChange }: AlterPartitionReassignmentsRequest,
): Decision<AlterPartitionReassignmentsResponse> {
  // Kafka responds to an empty request without calling the controller, with a non-null message.
  if (topics.length === 0) {
    const empty = { errorCode: ErrorCode.NONE, errorMessage: '', responses: [] }
    return { records: [], response: { allowReplicationFactorChange: true, ...empty } }
  }
  const records: NewRecord[] = []
  const changed = new Set<PartitionImage>()
  const alter = (name: string, target: PartitionRequest): ApiError => {
    try {
      const record = recordFor(context, name, target, allowReplicationFactorChange, changed)
      if (record && records.length === MAX_RECORDS_PER_USER_OP) {
        throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR)
      }
      if (record) records.push(record)
      return NO_ERROR
    } catch (error) {
      return toApiError(error)
    }
  }
  const responses = topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((target) => ({
      partitionIndex: target.partitionIndex,
      ...alter(name, target),
    })),
  }))
  return {
    records,
    response: { allowReplicationFactorChange, ...NO_ERROR, responses },
  }
}

function recordFor(
  context: DecisionContext,
  name: string,
  { partitionIndex: partitionId, replicas }: PartitionRequest,
  mayChangeFactor: boolean,
  changed: Set<PartitionImage>,
): NewRecord | undefined {
  const topic = context.image.topicsByName.get(name)
  if (!topic) throw unknown(`Unable to find a topic named ${name}.`)
  const partition = topic.partitions.get(partitionId)
  if (!partition) throw unknown(`Unable to find partition ${name}:${partitionId}.`)
  const rules = leadershipRules(context, topic)
  if (replicas) validateTarget(context, partition, replicas, mayChangeFactor)
  const target = replicas
    ? { ...beginReassignment(partition, replicas), isr: partition.isr }
    : cancelReassignment(partition, `${name}:${partitionId}`, rules.uncleanElection)
  const directories = target.replicas.map(
    (id) => partition.directories[partition.replicas.indexOf(id)] ?? directoryOf(context.image, id),
  )
  const record = partitionChange({
    topicId: topic.id,
    partitionId,
    partition,
    assignment: { ...target, directories },
    isr: target.isr,
    isAcceptableLeader: acceptableLeader(context.image, partition),
    ...rules,
    // New replicas are empty, so they must not be elected for a leaderless partition.
    uncleanElection: rules.uncleanElection && replicas === null,
  })
  if (record === undefined) return undefined
  // Two changes of the same state could combine into a leader outside the ISR.
  if (changed.has(partition)) {
    throw new KafkaError(
      ErrorCode.INVALID_REQUEST,
      `The request changes partition ${name}:${partitionId} more than once.`,
    )
  }
  changed.add(partition)
  return record
}

function unknown(message: string): KafkaError {
  return new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
}

function validateTarget(
  { image }: DecisionContext,
  partition: PartitionImage,
  replicas: readonly number[],
  mayChangeFactor: boolean,
): void {
  requireReplicas(image, replicas)
  const { removingReplicas } = partition
  const factor = partition.replicas.filter((id) => !removingReplicas.includes(id)).length
  if (mayChangeFactor || replicas.length === factor) return
  throw new KafkaError(
    ErrorCode.INVALID_REPLICATION_FACTOR,
    `The replication factor is changed from ${factor} to ${replicas.length}`,
  )
}

function cancelReassignment(partition: PartitionImage, name: string, mayBeUnclean: boolean) {
  if (!isReassigning(partition)) throw new KafkaError(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS)
  const { replicas, isr, isUnclean } = revertReassignment(partition)
  if (isUnclean && !mayBeUnclean) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Unable to revert partition assignment for ${name} because it would require an unclean leader election.`,
    )
  }
  return { replicas, isr, removingReplicas: [], addingReplicas: [] }
}

type TopicResponse = ListPartitionReassignmentsResponse['topics'][number]

/**
 * Lists the ongoing reassignments of the requested topics, or of all topics (KIP-455, Kafka's
 * `ReplicationControlManager.listPartitionReassignments`).
 */
export function listPartitionReassignments(
  { image }: DecisionContext,
  { topics }: ListPartitionReassignmentsRequest,
): Decision<ListPartitionReassignmentsResponse> {
  const found =
    topics === null
      ? [...image.topicsById.values()].map((topic) => ongoing(topic, topic.partitions.keys()))
      : topics.flatMap(({ name, partitionIndexes }) => {
          const topic = image.topicsByName.get(name)
          return topic ? [ongoing(topic, partitionIndexes)] : []
        })
  const response = { ...NO_ERROR, topics: found.filter(({ partitions }) => partitions.length > 0) }
  return { records: [], response }
}

function ongoing({ name, partitions }: TopicImage, indexes: Iterable<number>): TopicResponse {
  return {
    name,
    partitions: [...indexes].flatMap((partitionIndex) => {
      const partition = partitions.get(partitionIndex)
      if (!partition || !isReassigning(partition)) return []
      return [
        {
          partitionIndex,
          replicas: [...partition.replicas],
          addingReplicas: [...partition.addingReplicas],
          removingReplicas: [...partition.removingReplicas],
        },
      ]
    }),
  }
}
