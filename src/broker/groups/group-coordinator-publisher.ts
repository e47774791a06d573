import type { GroupPartitions } from '../../coordinator/group/group-partitions.ts'
import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import type { Logger } from '../../env/logger.ts'
import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { MetadataPublisher } from '../../metadata/loader.ts'
import { CoordinatorPublisher } from '../coordinator-publisher.ts'
import type { ReplicaManager } from '../replica-manager.ts'
import type { AddPartitionsToTxnManager } from '../transactions/add-partitions-to-txn-manager.ts'

export interface GroupCoordinatorPublisherOptions {
  readonly nodeId: number
  readonly replicas: ReplicaManager
  readonly groups: GroupPartitions
  readonly partitionsToTxn: AddPartitionsToTxnManager
  readonly logger: Logger
}

/**
 * Notifies the group coordinator of leadership changes in `__consumer_offsets`, and of changed or
 * deleted topics. Install it after the replica manager.
 */
export class GroupCoordinatorPublisher implements MetadataPublisher {
  readonly #leadership: CoordinatorPublisher
  private readonly options: GroupCoordinatorPublisherOptions

  constructor(options: GroupCoordinatorPublisherOptions) {
    this.options = options
    const { groups } = options
    this.#leadership = new CoordinatorPublisher({
      ...options,
      topic: OFFSETS_TOPIC,
      coordinator: groups,
      // Group records are appended even if the ISR is too small (Kafka's
      // `CoordinatorPartitionWriter`).
      acks: 1,
    })
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#leadership.onMetadataUpdate(delta, image)
    this.options.groups.onMetadataUpdate({
      changedTopics: new Set(delta.partitions.map(({ topicName }) => topicName)),
      hasNewTopics: delta.createdTopics.length > 0,
    })
  }
}
