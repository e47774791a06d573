import type { RequestClient } from '../../../client/node-client.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { ErrorCode, KafkaError, requireNone } from '../../../protocol/errors.ts'
import {
  bucketsOfCapacity,
  bucketsOfGrownMap,
  inHashOrder,
  javaHashCode,
} from '../../../protocol/java/hash.ts'
import {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from '../../../protocol/schema/describe-topic-partitions.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { ConfigSource, describeConfigs } from '../../admin/configs.ts'
import { ifSupported } from '../../admin/if-supported.ts'
import { listReassignments, type Reassignment } from '../../admin/reassignments.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'
import type { ToolCall } from './tool.ts'

const PARTITIONS_PER_RESPONSE = 2000

type Partition = DescribeTopicPartitionsResponse['topics'][number]['partitions'][number]

interface Health {
  readonly hasLeader: boolean
  readonly isrSize: number
  readonly minIsr: number
  readonly replicationFactor: number
}

/** The options that select partitions by their health. */
export const PARTITION_FILTERS: Readonly<Record<string, (health: Health) => boolean>> = {
  'under-replicated-partitions': ({ isrSize, replicationFactor }) => isrSize < replicationFactor,
  'unavailable-partitions': ({ hasLeader }) => !hasLeader,
  'under-min-isr-partitions': ({ hasLeader, isrSize, minIsr }) => !hasLeader || isrSize < minIsr,
  'at-min-isr-partitions': ({ isrSize, minIsr }) => isrSize === minIsr,
}

/** Prints the output of `kafka-topics --describe`, in the order of Kafka's hash maps. */
export async function describeTopics(
  { options, print }: ToolCall,
  { client, addresses }: ClusterClient,
  names: readonly string[],
): Promise<void> {
  const filters = Object.entries(PARTITION_FILTERS).filter(([name]) => options.has(name))
  const onlyOverrides = options.has('topics-with-overrides')
  const limit = options.integer('partition-size-limit-per-response', 1) ?? PARTITIONS_PER_RESPONSE
  const reassignments = await visibleReassignments(client)
  const buckets = bucketsOfGrownMap(names.length, bucketsOfCapacity(names.length))
  for (const topic of inHashOrder(names, javaHashCode, buckets)) {
    const { topicId, partitions } = await describePartitions(client, topic, limit)
    const configs = await describeConfigs(client, ConfigResourceType.TOPIC, topic)
    const overrides = inHashOrder(
      configs.filter(({ configSource }) => configSource !== ConfigSource.DEFAULT_CONFIG),
      ({ name }) => javaHashCode(name),
      bucketsOfGrownMap(configs.length),
    )
    const reassignmentOf = ({ partitionIndex: partition }: Partition) =>
      reassignments.get(partitionName({ topic, partition }))
    const replicasOf = (partition: Partition): number =>
      partition.replicaNodes.length - (reassignmentOf(partition)?.addingReplicas.length ?? 0)
    if (filters.length === 0 && (!onlyOverrides || overrides.length > 0)) {
      const fields = [
        `Topic: ${topic}`,
        `TopicId: ${topicId}`,
        `PartitionCount: ${partitions.length}`,
        `ReplicationFactor: ${replicasOf(partitions[0]!)}`,
        `Configs: ${overrides.map(({ name, value }) => `${name}=${value}`).join(',')}`,
      ]
      print(fields.join('\t'))
    }
    const minIsr = Number(configs.find(({ name }) => name === 'min.insync.replicas')?.value)
    for (const partition of onlyOverrides ? [] : partitions) {
      const health = {
        hasLeader: addresses.some(({ nodeId }) => nodeId === partition.leaderId),
        isrSize: partition.isrNodes.length,
        minIsr,
        replicationFactor: replicasOf(partition),
      }
      if (filters.length > 0 && !filters.some(([, matches]) => matches(health))) continue
      print(partitionLine(topic, partition, reassignmentOf(partition)))
    }
  }
}

/** Like Kafka's admin client, falls back to Metadata, which has no eligible leader replicas. */
async function describePartitions(client: RequestClient, name: string, limit: number) {
  const described = await ifSupported(describePages(client, name, limit))
  if (described !== undefined) return described
  const { errorCode, topicId, partitions } = (await fetchMetadata({ client }, [name])).topics[0]!
  requireNone(errorCode)
  const all = partitions.map((each) => ({
    ...each,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  }))
  return { topicId, partitions: all.sort((a, b) => a.partitionIndex - b.partitionIndex) }
}

/** Requests all pages of a topic's partitions. */
async function describePages(client: RequestClient, name: string, limit: number) {
  const partitions: Partition[] = []
  let cursor: DescribeTopicPartitionsResponse['nextCursor'] = null
  for (;;) {
    const { topics, nextCursor }: DescribeTopicPartitionsResponse = await client.send(
      DescribeTopicPartitionsRequest,
      DescribeTopicPartitionsResponse,
      0,
      { topics: [{ name }], responsePartitionLimit: limit, cursor },
    )
    const { errorCode, topicId, partitions: page } = topics[0]!
    requireNone(errorCode)
    partitions.push(...page)
    if (nextCursor === null) return { topicId, partitions }
    cursor = nextCursor
  }
}

/** Returns the ongoing reassignments by partition name, or none if the user may not list them. */
async function visibleReassignments(
  client: RequestClient,
): Promise<ReadonlyMap<string, Reassignment>> {
  try {
    const all = (await ifSupported(listReassignments({ client }))) ?? []
    return new Map(all.map((each) => [partitionName(each), each]))
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      return new Map()
    throw error
  }
}

function partitionLine(topic: string, partition: Partition, reassignment?: Reassignment): string {
  const { partitionIndex, leaderId, replicaNodes, isrNodes } = partition
  const { eligibleLeaderReplicas, lastKnownElr } = partition
  return [
    `\tTopic: ${topic}`,
    `Partition: ${partitionIndex}`,
    `Leader: ${leaderId < 0 ? 'none' : leaderId}`,
    `Replicas: ${replicaNodes.join(',')}`,
    `Isr: ${isrNodes.join(',')}`,
    ...(reassignment === undefined
      ? []
      : [
          `Adding Replicas: ${reassignment.addingReplicas.join(',')}`,
          `Removing Replicas: ${reassignment.removingReplicas.join(',')}`,
        ]),
    `Elr: ${eligibleLeaderReplicas?.join(',') ?? 'N/A'}`,
    `LastKnownElr: ${lastKnownElr?.join(',') ?? 'N/A'}`,
  ].join('\t')
}
