import type { BrokerConfig } from '../../metadata/config/broker-config.ts'

/** The internal topic that stores share partition state. */
export const SHARE_STATE_TOPIC = '__share_group_state'

/** The broker's `share.coordinator.*` settings. Times are in milliseconds. */
export interface ShareCoordinatorConfig {
  /** An idle share partition gets a new snapshot when its last one is this old. */
  readonly coldPartitionSnapshotIntervalMs: number
  readonly loadBufferSize: number
  readonly snapshotUpdateRecordsPerSnapshot: number
  /** The numeric id of a compression type. */
  readonly stateTopicCompressionCodec: number
  readonly stateTopicNumPartitions: number
  readonly stateTopicPruneIntervalMs: number
  /** Maximum time that a request waits for its records to be committed. */
  readonly writeTimeoutMs: number
}

export function shareCoordinatorConfig(config: BrokerConfig): ShareCoordinatorConfig {
  return {
    coldPartitionSnapshotIntervalMs: config.get(
      'share.coordinator.cold.partition.snapshot.interval.ms',
    ),
    loadBufferSize: config.get('share.coordinator.load.buffer.size'),
    snapshotUpdateRecordsPerSnapshot: config.get(
      'share.coordinator.snapshot.update.records.per.snapshot',
    ),
    stateTopicCompressionCodec: config.get('share.coordinator.state.topic.compression.codec'),
    stateTopicNumPartitions: config.get('share.coordinator.state.topic.num.partitions'),
    stateTopicPruneIntervalMs: config.get('share.coordinator.state.topic.prune.interval.ms'),
    writeTimeoutMs: config.get('share.coordinator.write.timeout.ms'),
  }
}
