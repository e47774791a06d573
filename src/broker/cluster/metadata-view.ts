import type { BrokerRegistration } from '../../metadata/cluster.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { hasOnlineDirectory } from '../../metadata/partition-record.ts'
import type { PartitionImage, TopicImage } from '../../metadata/topic.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type { DescribeTopicPartitionsResponse } from '../../protocol/schema/describe-topic-partitions.ts'
import type { MetadataResponse } from '../../protocol/schema/metadata.ts'
import { AUTHORIZED_OPERATIONS_OMITTED } from '../authorized-operations.ts'
import { isInternalTopic } from '../internal-topic.ts'

export const NO_LEADER_ID = -1
const NONE: readonly number[] = []

/** A broker's address on one listener. */
export interface Node {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

export type TopicMetadata = Input<typeof MetadataResponse>['topics'][number]
type PartitionMetadata = TopicMetadata['partitions'][number]

/** Returns a broker's address on a listener, or undefined if it has none or is not registered. */
export function nodeOf(image: MetadataImage, id: number, listener: string): Node | undefined {
  const broker = image.brokers.get(id)
  const endpoint = broker?.listeners.find(({ name }) => name === listener)
  if (!broker || !endpoint) return undefined
  return { nodeId: id, host: endpoint.host, port: endpoint.port, rack: broker.rack }
}

/** Like {@link nodeOf}, but returns undefined for a fenced broker. */
export function aliveNodeOf(image: MetadataImage, id: number, listener: string): Node | undefined {
  return image.brokers.get(id)?.fenced === false ? nodeOf(image, id, listener) : undefined
}

/** Returns the registered, unfenced brokers that have this listener. */
export function aliveNodes(image: MetadataImage, listener: string): Node[] {
  return [...image.brokers.keys()].flatMap((id) => aliveNodeOf(image, id, listener) ?? [])
}

/**
 * Returns the broker to report as controller, or -1 if none is alive. Clients send admin requests
 * to it, and any broker can forward them (Kafka's `KRaftMetadataCache.getRandomAliveBrokerId`).
 */
export function controllerIdFor(image: MetadataImage): number {
  for (const broker of image.brokers.values()) if (!broker.fenced) return broker.id
  return -1
}

type Brokers = ReadonlyMap<number, BrokerRegistration>

/**
 * Returns the registered brokers that have this listener. Computed once per response, which can
 * have thousands of partitions.
 */
export function reachableBrokers(image: MetadataImage, listener: string): Brokers {
  const listens = ({ listeners }: BrokerRegistration) =>
    listeners.some(({ name }) => name === listener)
  return new Map([...image.brokers].filter(([, broker]) => listens(broker)))
}

/** Returns the replicas that are fenced, lack this listener, or are in a failed directory. */
function offlineReplicas(partition: PartitionImage, brokers: Brokers): readonly number[] {
  const isOffline = (id: number, index: number): boolean => {
    const broker = brokers.get(id)
    return !broker || broker.fenced || !hasOnlineDirectory(broker, partition.directories[index])
  }
  return partition.replicas.some(isOffline) ? partition.replicas.filter(isOffline) : NONE
}

/** How a Metadata version reports missing brokers and listeners. */
export interface Availability {
  /** v0: omit unavailable replicas and report an error. */
  readonly errorUnavailableEndpoints: boolean
  /** v6+: use LISTENER_NOT_FOUND to distinguish a missing listener from a missing leader. */
  readonly errorUnavailableListeners: boolean
}

/** Builds the topics of one Metadata response (Kafka's `KRaftMetadataCache.getTopicMetadata`). */
export class TopicView {
  readonly #image: MetadataImage
  readonly #availability: Availability
  readonly #brokers: Brokers

  constructor(image: MetadataImage, listener: string, availability: Availability) {
    this.#image = image
    this.#availability = availability
    this.#brokers = reachableBrokers(image, listener)
  }

  metadataOf(topic: TopicImage): TopicMetadata {
    const partitions: PartitionMetadata[] = []
    for (const [index, partition] of topic.partitions) {
      partitions.push(this.#partition(index, partition))
    }
    return {
      errorCode: ErrorCode.NONE,
      name: topic.name,
      topicId: topic.id,
      isInternal: isInternalTopic(topic.name),
      partitions,
      topicAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
    }
  }

  #partition(partitionIndex: number, partition: PartitionImage): PartitionMetadata {
    const replicaNodes = this.#available(partition.replicas)
    const isrNodes = this.#available(partition.isr)
    const hasLeader = this.#brokers.has(partition.leader)
    let errorCode: ErrorCode = ErrorCode.NONE
    if (!hasLeader) {
      const listenerMissing =
        this.#image.brokers.has(partition.leader) && this.#availability.errorUnavailableListeners
      errorCode = listenerMissing ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE
    } else if (
      replicaNodes.length < partition.replicas.length ||
      isrNodes.length < partition.isr.length
    ) {
      errorCode = ErrorCode.REPLICA_NOT_AVAILABLE
    }
    return {
      errorCode,
      partitionIndex,
      leaderId: hasLeader ? partition.leader : NO_LEADER_ID,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes,
      isrNodes,
      offlineReplicas: offlineReplicas(partition, this.#brokers),
    }
  }

  #available(ids: readonly number[]): readonly number[] {
    if (!this.#availability.errorUnavailableEndpoints) return ids
    return ids.filter((id) => this.#brokers.get(id)?.fenced === false)
  }
}

/** Describes an existing partition for DescribeTopicPartitions (KIP-966). */
export function describedPartition(
  topic: TopicImage,
  partitionIndex: number,
  brokers: Brokers,
): Input<typeof DescribeTopicPartitionsResponse>['topics'][number]['partitions'][number] {
  const partition = topic.partitions.get(partitionIndex)!
  return {
    errorCode: ErrorCode.NONE,
    partitionIndex,
    leaderId: brokers.has(partition.leader) ? partition.leader : NO_LEADER_ID,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: partition.replicas,
    isrNodes: partition.isr,
    eligibleLeaderReplicas: partition.elr,
    lastKnownElr: partition.lastKnownElr,
    offlineReplicas: offlineReplicas(partition, brokers),
  }
}
