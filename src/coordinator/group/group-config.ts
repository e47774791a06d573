import type { BrokerConfig } from '../../metadata/config/broker-config.js'
import { assignorsByName } from './consumer/assignors.js'

/** Groups whose members the coordinator assigns, as their settings name them. */
export type ModernGroupKind = 'consumer' | 'share' | 'streams'

/** What there is for each kind of them: a value, and the limits of what may be set on one group. */
export interface ModernGroupConfig {
  readonly assignmentIntervalMs: number
  readonly minAssignmentIntervalMs: number
  readonly maxAssignmentIntervalMs: number
  readonly heartbeatIntervalMs: number
  readonly minHeartbeatIntervalMs: number
  readonly maxHeartbeatIntervalMs: number
  readonly sessionTimeoutMs: number
  readonly minSessionTimeoutMs: number
  readonly maxSessionTimeoutMs: number
  /** Members that a group may have. */
  readonly maxSize: number
}

/** What there is for streams groups alone. */
export interface StreamsGroupConfig extends ModernGroupConfig {
  /** So long the first members of a group wait for others. */
  readonly initialRebalanceDelayMs: number
  /** Standby tasks of each stateful task, and how many a group may ask for. */
  readonly numStandbyReplicas: number
  readonly maxStandbyReplicas: number
}

/** The broker's settings of groups and offsets, as Kafka names them. Times are in milliseconds. */
export interface GroupCoordinatorConfig {
  readonly consumer: ModernGroupConfig
  readonly share: ModernGroupConfig
  readonly streams: StreamsGroupConfig
  /** The names of those that members can ask for; the first is the one of those who don't ask. */
  readonly consumerGroupAssignors: readonly string[]
  /** In any case: disabled, downgrade, upgrade, bidirectional. */
  readonly consumerGroupMigrationPolicy: string
  readonly consumerGroupRegexRefreshIntervalMs: number
  readonly groupInitialRebalanceDelayMs: number
  readonly groupMaxSessionTimeoutMs: number
  readonly groupMaxSize: number
  readonly groupMinSessionTimeoutMs: number
  readonly offsetMetadataMaxBytes: number
  /** How long a request waits until its records are committed. */
  readonly offsetsCommitTimeoutMs: number
  readonly offsetsLoadBufferSize: number
  readonly offsetsRetentionCheckIntervalMs: number
  readonly offsetsRetentionMs: number
  /** A compression type of record batches, by its number. */
  readonly offsetsTopicCompressionCodec: number
  readonly offsetsTopicNumPartitions: number
  readonly offsetsTopicSegmentBytes: number
  /** So long the share coordinator has to begin with a partition before it is asked again. */
  readonly shareGroupInitializeRetryIntervalMs: number
}

const MINUTE_MS = 60_000

/** @param current what is in force, of which some may change while the broker runs (KIP-226) */
export function groupCoordinatorConfig(current: () => BrokerConfig): GroupCoordinatorConfig {
  const config = current()
  return {
    consumer: modernGroupConfig('consumer', current),
    share: modernGroupConfig('share', current),
    // Its getters have to stay.
    streams: Object.assign(modernGroupConfig('streams', current), {
      initialRebalanceDelayMs: config.get('group.streams.initial.rebalance.delay.ms'),
      numStandbyReplicas: config.get('group.streams.num.standby.replicas'),
      maxStandbyReplicas: config.get('group.streams.max.standby.replicas'),
    }),
    consumerGroupAssignors: [...assignorsByName(config.get('group.consumer.assignors')).keys()],
    consumerGroupMigrationPolicy: config.get('group.consumer.migration.policy'),
    consumerGroupRegexRefreshIntervalMs: config.get('group.consumer.regex.refresh.interval.ms'),
    groupInitialRebalanceDelayMs: config.get('group.initial.rebalance.delay.ms'),
    groupMaxSessionTimeoutMs: config.get('group.max.session.timeout.ms'),
    groupMaxSize: config.get('group.max.size'),
    groupMinSessionTimeoutMs: config.get('group.min.session.timeout.ms'),
    offsetMetadataMaxBytes: config.get('offset.metadata.max.bytes'),
    offsetsCommitTimeoutMs: config.get('offsets.commit.timeout.ms'),
    offsetsLoadBufferSize: config.get('offsets.load.buffer.size'),
    offsetsRetentionCheckIntervalMs: config.get('offsets.retention.check.interval.ms'),
    offsetsRetentionMs: config.get('offsets.retention.minutes') * MINUTE_MS,
    offsetsTopicCompressionCodec: config.get('offsets.topic.compression.codec'),
    offsetsTopicNumPartitions: config.get('offsets.topic.num.partitions'),
    offsetsTopicSegmentBytes: config.get('offsets.topic.segment.bytes'),
    shareGroupInitializeRetryIntervalMs: config.get('group.share.initialize.retry.interval.ms'),
  }
}

function modernGroupConfig(kind: ModernGroupKind, current: () => BrokerConfig): ModernGroupConfig {
  const config = current()
  const assignmentInterval = `group.${kind}.assignment.interval.ms` as const
  return {
    get assignmentIntervalMs() {
      return current().get(assignmentInterval)
    },
    minAssignmentIntervalMs: config.get(`group.${kind}.min.assignment.interval.ms`),
    maxAssignmentIntervalMs: config.get(`group.${kind}.max.assignment.interval.ms`),
    heartbeatIntervalMs: config.get(`group.${kind}.heartbeat.interval.ms`),
    minHeartbeatIntervalMs: config.get(`group.${kind}.min.heartbeat.interval.ms`),
    maxHeartbeatIntervalMs: config.get(`group.${kind}.max.heartbeat.interval.ms`),
    sessionTimeoutMs: config.get(`group.${kind}.session.timeout.ms`),
    minSessionTimeoutMs: config.get(`group.${kind}.min.session.timeout.ms`),
    maxSessionTimeoutMs: config.get(`group.${kind}.max.session.timeout.ms`),
    maxSize: config.get(`group.${kind}.max.size`),
  }
}
