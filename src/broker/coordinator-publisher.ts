import type { CoordinatorLog } from '../coordinator/runtime/coordinator-log.ts'
import type { Logger } from '../env/logger.ts'
import type { MetadataDelta, PartitionChange } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataPublisher } from '../metadata/loader.ts'
import type { TopicImage } from '../metadata/topic.ts'
import { PartitionCoordinatorLog } from './partition-coordinator-log.ts'
import type { ReplicaManager } from './replica-manager.ts'
import type { AddPartitionsToTxnManager } from './transactions/add-partitions-to-txn-manager.ts'

/** A coordinator that stores its state in the partitions of one topic. */
export interface ElectedCoordinator {
  /** Partition count of that topic, which determines the partition of each key. */
  partitionCount: number
  onElection(partition: number, leaderEpoch: number, log: CoordinatorLog): void
  onResignation(partition: number): void
  /** Called when any topics are deleted. */
  onTopicsDeleted?(topics: readonly TopicImage[]): Promise<void>
}

export interface CoordinatorPublisherOptions {
  readonly nodeId: number
  readonly topic: string
  readonly coordinator: ElectedCoordinator
  /** Acks for appending its records: 1 or -1. Either way, records take effect only when committed. */
  readonly acks: number
  readonly replicas: ReplicaManager
  readonly partitionsToTxn: AddPartitionsToTxnManager
  readonly logger: Logger
}

/**
 * Notifies a coordinator when this broker gains or loses leadership of its partitions (Kafka's
 * `BrokerMetadataPublisher`). Install it after the replica manager.
 */
export class CoordinatorPublisher implements MetadataPublisher {
  /** Id of the topic from which `partitionCount` was set. */
  #countedTopicId: string | undefined
  private readonly options: CoordinatorPublisherOptions

  constructor(options: CoordinatorPublisherOptions) {
    this.options = options
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    const { topic, coordinator } = this.options
    const topicImage = image.topicsByName.get(topic)
    // Added partitions are ignored until the next restart, so that keys keep their partition.
    if (topicImage !== undefined && topicImage.id !== this.#countedTopicId) {
      this.#countedTopicId = topicImage.id
      coordinator.partitionCount = topicImage.partitions.size
    }
    for (const change of delta.partitions) {
      if (change.topicName === topic) this.#onPartitionChange(change)
    }
    if (delta.deletedTopics.length > 0) this.#topicsDeleted(delta)
  }

  #topicsDeleted({ deletedTopics }: MetadataDelta): void {
    const { topic, coordinator, logger } = this.options
    coordinator
      .onTopicsDeleted?.(deletedTopics)
      .catch((error: unknown) =>
        logger.error({ err: error, topic }, 'Coordinator failed to handle topic deletion'),
      )
  }

  #onPartitionChange({ partition, before, after }: PartitionChange): void {
    const { nodeId, topic, coordinator, acks, replicas, partitionsToTxn, logger } = this.options
    if (after?.leader !== nodeId) {
      if (before?.leader === nodeId) coordinator.onResignation(partition)
      return
    }
    if (before?.leader === nodeId && before.leaderEpoch === after.leaderEpoch) return
    try {
      const replica = replicas.partition(topic, partition)
      const log = new PartitionCoordinatorLog(replica, acks, partitionsToTxn)
      // Wait until any pending truncation of uncommitted records has finished.
      replica.whenLeading(() => coordinator.onElection(partition, after.leaderEpoch, log))
    } catch (error) {
      logger.error({ err: error, topic, partition }, 'Failed to load coordinator partition')
    }
  }
}
