import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from '../../../protocol/schema/describe-log-dirs.ts'
import { configSourceName, describeConfigs } from '../../admin/configs.ts'
import { minIsrOf } from '../../admin/inspect/min-isr.ts'
import {
  broadcast,
  type PartitionIndexes,
  PartitionMap,
  partitionOffsets,
} from '../../admin/inspect/offsets.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { fetchMetadata, requireKnown, type TopicMetadata } from '../../cluster-client/metadata.ts'
import {
  hasInternalName,
  isTopicPattern,
  matchesTopicPattern,
  splitTopicList,
} from '../../cluster-client/topic-selection.ts'
import { describeRows } from '../describe-rows.ts'
import type { FindReassignments } from '../reassignment-probe.ts'
import {
  isBelowMinIsr,
  isUnderReplicated,
  type ReplicaChanges,
  replicaChanges,
  replicationFactor,
} from '../replication.ts'

const DESCRIBE_LOG_DIRS_VERSION = 4
/** Default number of topics per response. */
export const MAX_TOPICS = 500

export interface TopicOverview {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: number
  readonly replicas: number
  /** Sum of end offset minus start offset over all partitions: an upper bound of the record count. */
  readonly messages: number
  /** Size of one replica. */
  readonly bytes: number
  /** Number of partitions without a leader, which `messages` does not count. */
  readonly unavailable: number
  /** Number of available partitions whose ISR is smaller than the replication factor. */
  readonly underReplicated: number
  /** Number of available partitions whose ISR is smaller than `min.insync.replicas`. */
  readonly belowMinIsr: number
}

export interface PartitionDetail extends ReplicaChanges {
  readonly partition: number
  /** Node ID; -1 if there is no leader. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly inSync: readonly number[]
  /** `min.insync.replicas`, if the topic is under-replicated. */
  readonly minIsr: number | undefined
  /** False if no leader reported the offsets, which are then 0. */
  readonly isAvailable: boolean
  readonly start: number
  /** The last stable offset. */
  readonly stable: number
  /** The high watermark. */
  readonly end: number
  readonly bytes: number
}

export interface TopicConfig {
  readonly name: string
  /** Null if the value is sensitive or unset. */
  readonly value: string | null
  /** Kafka's config source, such as `DYNAMIC_TOPIC_CONFIG`. */
  readonly source: string
  readonly isReadOnly: boolean
  readonly documentation: string | null
}

export interface TopicDetail extends Omit<TopicOverview, 'partitions'> {
  readonly topicId: string
  readonly partitions: readonly PartitionDetail[]
  readonly configs: readonly TopicConfig[]
}

/** Describes up to {@link MAX_TOPICS} results of {@link findTopics}, or `all` of them. */
export async function topicsOverview(
  brokers: Brokers,
  search = '',
  all = false,
  findReassignments?: FindReassignments,
): Promise<{ readonly total: number; readonly topics: readonly TopicOverview[] }> {
  const found = await findTopics(brokers, search)
  const shown = await describeRows(found, { limit: MAX_TOPICS, all }, (some) =>
    detailsOf(brokers, some, findReassignments),
  )
  return {
    total: found.length,
    topics: shown.map(({ partitions, ...topic }) => ({ ...topic, partitions: partitions.length })),
  }
}

/**
 * Lists topics by name, with the internal ones last.
 *
 * @param search comma-separated substrings of the names to include, or patterns for whole names with `*` and `?`
 */
export async function findTopics(
  brokers: Brokers,
  search: string,
): Promise<readonly TopicMetadata[]> {
  const { topics } = await fetchMetadata(brokers)
  const wanted = splitTopicList(search.toLowerCase())
  return topics
    .filter(
      ({ name }) =>
        wanted.length === 0 || wanted.some((each) => matchesSearch(name!.toLowerCase(), each)),
    )
    .sort((a, b) => rankOf(a) - rankOf(b) || (a.name! < b.name! ? -1 : 1))
}

const rankOf = ({ name }: TopicMetadata): number => Number(hasInternalName(name!))

const matchesSearch = (name: string, search: string): boolean =>
  isTopicPattern(search) ? matchesTopicPattern(name, search) : name.includes(search)

/** @throws KafkaError */
export async function topicDetail(
  brokers: Brokers,
  name: string,
  findReassignments?: FindReassignments,
): Promise<TopicDetail> {
  const { topics } = await fetchMetadata(brokers, [name])
  const metadata = topics[0]!
  requireKnown(metadata)
  const [[detail], configs] = await Promise.all([
    detailsOf(brokers, [metadata], findReassignments),
    describeConfigs(brokers.client, ConfigResourceType.TOPIC, name, true),
  ])
  return {
    ...detail!,
    topicId: metadata.topicId,
    configs: configs.map((each) => ({
      name: each.name,
      value: each.value,
      source: configSourceName(each.configSource),
      isReadOnly: each.readOnly,
      documentation: each.documentation || null,
    })),
  }
}

async function detailsOf(
  brokers: Brokers,
  topics: readonly TopicMetadata[],
  findReassignments?: FindReassignments,
): Promise<readonly Omit<TopicDetail, 'configs' | 'topicId'>[]> {
  const places: PartitionIndexes = new Map(
    topics.map((each) => [each.name!, each.partitions.map((one) => one.partitionIndex)]),
  )
  const [offsets, sizes, minIsr, pending] = await Promise.all([
    partitionOffsets(brokers, places),
    partitionSizes(brokers, places),
    minIsrOf(brokers, topics),
    findReassignments?.(topics),
  ])
  return topics.map((topic) => {
    const name = topic.name!
    const partitions = topic.partitions
      .map((each) => {
        const partition = each.partitionIndex
        const known = offsets.get(name, partition)
        return {
          partition,
          leader: each.leaderId,
          leaderEpoch: each.leaderEpoch,
          replicas: each.replicaNodes,
          inSync: each.isrNodes,
          ...replicaChanges(pending?.(name, partition)),
          minIsr: minIsr.get(name),
          isAvailable: known !== undefined,
          start: known?.logStartOffset ?? 0,
          stable: known?.lastStableOffset ?? 0,
          end: known?.highWatermark ?? 0,
          bytes: sizes.get(name, partition) ?? 0,
        }
      })
      .sort((a, b) => a.partition - b.partition)
    const available = partitions.filter((each) => each.isAvailable)
    return {
      name,
      isInternal: topic.isInternal,
      replicas: Math.max(0, ...partitions.map(replicationFactor)),
      messages: partitions.reduce((sum, { start, end }) => sum + end - start, 0),
      bytes: partitions.reduce((sum, { bytes }) => sum + bytes, 0),
      unavailable: partitions.filter(({ isAvailable }) => !isAvailable).length,
      underReplicated: available.filter(isUnderReplicated).length,
      belowMinIsr: available.filter(isBelowMinIsr).length,
      partitions,
    }
  })
}

/** Returns the size in bytes of each partition's largest replica. Skips brokers that do not respond. */
async function partitionSizes(
  { clients }: Brokers,
  places: PartitionIndexes,
): Promise<PartitionMap<number>> {
  const sizes = new PartitionMap<number>()
  const topics = [...places].map(([topic, partitions]) => ({ topic, partitions: [...partitions] }))
  const responses = await broadcast(clients, (client) =>
    client.send(DescribeLogDirsRequest, DescribeLogDirsResponse, DESCRIBE_LOG_DIRS_VERSION, {
      topics,
    }),
  )
  for (const { name, partitions } of responses.flatMap(({ results }) =>
    results.flatMap((directory) => directory.topics),
  )) {
    for (const { partitionIndex, partitionSize } of partitions) {
      const known = sizes.get(name, partitionIndex) ?? 0
      sizes.set(name, partitionIndex, Math.max(known, partitionSize))
    }
  }
  return sizes
}
