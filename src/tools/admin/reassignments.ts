import { ErrorCode, errorName, requireNone } from '../../protocol/errors.ts'
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../protocol/schema/alter-partition-reassignments.ts'
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '../../protocol/schema/list-partition-reassignments.ts'
import { groupByTopic, partitionName, type TopicPartition } from '../../protocol/topic-partition.ts'
import type { ClusterClient } from '../cluster-client/cluster-client.ts'

const LIST_VERSION = 0

type Brokers = Pick<ClusterClient, 'client'>

/** The replicas of a partition by node id. The first is the preferred leader. */
export interface Assignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
}

/** An active reassignment. Its `replicas` include those that it adds and removes. */
export interface Reassignment extends Assignment {
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
}

/** @throws KafkaError */
export async function listReassignments({ client }: Brokers): Promise<readonly Reassignment[]> {
  const { errorCode, errorMessage, topics } = await client.send(
    ListPartitionReassignmentsRequest,
    ListPartitionReassignmentsResponse,
    LIST_VERSION,
    {},
  )
  requireNone(errorCode, errorMessage)
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({ ...each, topic: name, partition: each.partitionIndex })),
  )
}

/** A partition's new replicas, or null to cancel its reassignment. */
export interface ReassignmentTarget extends TopicPartition {
  readonly replicas: readonly number[] | null
}

interface PartitionError extends TopicPartition {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/**
 * Starts or cancels reassignments, and returns the partitions that failed.
 *
 * @throws KafkaError if the whole request fails
 */
export async function alterReassignments(
  { client }: Brokers,
  targets: readonly ReassignmentTarget[],
  allowReplicationFactorChange = true,
): Promise<readonly PartitionError[]> {
  const topics = groupByTopic(targets).map(([name, items]) => ({
    name,
    partitions: items.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
  }))
  const { errorCode, errorMessage, responses } = await client.send(
    AlterPartitionReassignmentsRequest,
    AlterPartitionReassignmentsResponse,
    allowReplicationFactorChange ? 0 : 1,
    { topics, allowReplicationFactorChange },
  )
  requireNone(errorCode, errorMessage)
  return responses.flatMap(({ name, partitions }) =>
    partitions
      .filter((each) => each.errorCode !== ErrorCode.NONE)
      .map((each) => ({ ...each, topic: name, partition: each.partitionIndex })),
  )
}

/**
 * Starts reassignments without waiting for them. Skips topics that have been deleted in the meantime.
 *
 * @throws KafkaError
 */
export async function reassign(
  brokers: Brokers,
  assignments: readonly Assignment[],
): Promise<void> {
  for (const each of await alterReassignments(brokers, assignments)) {
    if (each.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) continue
    const reason = each.errorMessage ?? errorName(each.errorCode)
    requireNone(each.errorCode, `${partitionName(each)}: ${reason}`)
  }
}
