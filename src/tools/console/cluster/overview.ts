import { addressText } from '../../../env/net/address-text.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { ConfigSource, configSourceName, describeConfigs } from '../../admin/configs.ts'
import { minIsrOf } from '../../admin/inspect/min-isr.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { describeAllBrokers } from '../../cluster-client/describe-cluster.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'
import { MAX_SORTED_ROWS } from '../describe-rows.ts'
import type { FindReassignments } from '../reassignment-probe.ts'
import { isUnderReplicated, type ReplicaChanges, replicaChanges } from '../replication.ts'

export interface BrokerView {
  readonly nodeId: number
  /** Advertised address as `host:port`. */
  readonly address: string
  readonly rack: string | null
  /** Whether the controller has fenced the broker, during start-up or after missed heartbeats. */
  readonly isFenced: boolean
  /** Number of partitions that the broker leads. */
  readonly leads: number
  readonly replicas: number
}

export interface PartitionState extends ReplicaChanges {
  readonly topic: string
  readonly partition: number
  /** -1 if the partition is offline. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly inSync: readonly number[]
  /** `min.insync.replicas`, if the topic is under-replicated. */
  readonly minIsr: number | undefined
  /** Replicas that are offline. */
  readonly offline: readonly number[]
}

export interface ClusterOverview {
  readonly clusterId: string
  /** The controller of a ZooKeeper-based cluster. With KRaft, it is an arbitrary broker. */
  readonly controllerId: number
  readonly brokers: readonly BrokerView[]
  /** The first partitions that match the query. Internal topics come last. */
  readonly partitions: readonly PartitionState[]
  readonly matchCount: number
  readonly partitionCount: number
  /** Number of under-replicated partitions, including those without a leader. */
  readonly underReplicated: number
  readonly withoutLeader: number
}

export interface PartitionQuery {
  /** Case-insensitive substring of the topic name. */
  readonly topic?: string | undefined
  readonly underReplicated?: boolean | undefined
  /** Whether to list every match, so that the caller can sort them. */
  readonly all?: boolean | undefined
}

const MAX_PARTITIONS = 2000

const isBehind = (each: PartitionState): boolean => each.leader < 0 || isUnderReplicated(each)

export async function clusterOverview(
  brokers: Brokers,
  query: PartitionQuery = {},
  findReassignments?: FindReassignments,
): Promise<ClusterOverview> {
  const [described, { topics }] = await Promise.all([
    describeAllBrokers(brokers.client),
    fetchMetadata(brokers),
  ])
  const minIsr = await minIsrOf(brokers, topics)
  const pending = await findReassignments?.(topics)
  const partitions = topics
    .toSorted((a, b) => Number(a.isInternal) - Number(b.isInternal) || (a.name! < b.name! ? -1 : 1))
    .flatMap(({ name, partitions }) =>
      partitions
        .map(
          (each): PartitionState => ({
            topic: name!,
            partition: each.partitionIndex,
            leader: each.leaderId,
            leaderEpoch: each.leaderEpoch,
            replicas: each.replicaNodes,
            inSync: each.isrNodes,
            ...replicaChanges(pending?.(name!, each.partitionIndex)),
            minIsr: minIsr.get(name!),
            offline: each.offlineReplicas,
          }),
        )
        .sort((a, b) => a.partition - b.partition),
    )
  const wanted = query.topic?.toLowerCase() ?? ''
  const matching = partitions.filter(
    (each) =>
      each.topic.toLowerCase().includes(wanted) && (!query.underReplicated || isBehind(each)),
  )
  return {
    clusterId: described.clusterId,
    controllerId: described.controllerId,
    brokers: described.brokers
      .map(({ brokerId: nodeId, host, port, rack, isFenced }) => ({
        nodeId,
        address: addressText({ host, port }),
        rack,
        isFenced,
        leads: partitions.filter(({ leader }) => leader === nodeId).length,
        replicas: partitions.filter(({ replicas }) => replicas.includes(nodeId)).length,
      }))
      .sort((a, b) => a.nodeId - b.nodeId),
    partitions: matching.slice(0, query.all ? MAX_SORTED_ROWS : MAX_PARTITIONS),
    matchCount: matching.length,
    partitionCount: partitions.length,
    underReplicated: partitions.filter(isBehind).length,
    withoutLeader: partitions.filter(({ leader }) => leader < 0).length,
  }
}

/** A broker configuration entry. */
export interface Setting {
  readonly name: string
  /** Null if the value is sensitive or unset. */
  readonly value: string | null
  readonly isSecret: boolean
  /** Kafka's config source, such as `STATIC_BROKER_CONFIG`. */
  readonly source: string
  readonly isChanged: boolean
  /** The default value; undefined if there is none. */
  readonly default: string | null | undefined
}

/**
 * Returns a broker's configuration, non-default values first. Only that broker can describe it, so the
 * request goes to all.
 *
 * @throws KafkaError
 */
export async function brokerSettings(
  { clients }: Brokers,
  nodeId: number,
): Promise<readonly Setting[]> {
  const requests = clients.map((client) =>
    describeConfigs(client, ConfigResourceType.BROKER, `${nodeId}`),
  )
  const entries = await Promise.any(requests).catch((cause: AggregateError) => {
    const message = `Broker ${nodeId} is not responding`
    throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, message, { cause })
  })
  const settings = entries.map((each) => ({
    name: each.name,
    value: each.value,
    isSecret: each.isSensitive,
    source: configSourceName(each.configSource),
    isChanged: each.configSource !== ConfigSource.DEFAULT_CONFIG,
    default: each.synonyms.find(({ source }) => source === ConfigSource.DEFAULT_CONFIG)?.value,
  }))
  return settings.sort(
    (a, b) => Number(b.isChanged) - Number(a.isChanged) || (a.name < b.name ? -1 : 1),
  )
}
