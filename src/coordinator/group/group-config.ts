import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import { assignorsByName } from './consumer/assignors.ts'

/** The group types with server-side assignment, as named in their configs. */
export type ModernGroupKind = 'consumer' | 'share' | 'streams'

/** The broker defaults for one group type, and the bounds for per-group overrides. */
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
  /** Maximum number of members in a group. */
  readonly maxSize: number
}

/** Additional configs of streams groups. */
export interface StreamsGroupConfig extends ModernGroupConfig {
  /** Time to wait for more members before the first assignment. */
  readonly initialRebalanceDelayMs: number
  /** The default and maximum number of standby replicas per stateful task. */
  readonly numStandbyReplicas: number
  readonly maxStandbyReplicas: number
  /** The default and minimum interval at which members report task offsets. */
  readonly taskOffsetIntervalMs: number
  readonly minTaskOffsetIntervalMs: number
  /** Lag in records up to which a task counts as caught up. */
  readonly acceptableRecoveryLag: number
  /** The client tags that members should have. */
  readonly rackAwareTags: readonly string[]
}

/** The broker's group and offset configs. Times are in milliseconds. */
export interface GroupCoordinatorConfig {
  readonly consumer: ModernGroupConfig
  readonly share: ModernGroupConfig
  readonly streams: StreamsGroupConfig
  /** The assignors that members can request. The first is the default. */
  readonly consumerGroupAssignors: readonly string[]
  /** One of disabled, downgrade, upgrade or bidirectional, case-insensitive. */
  readonly consumerGroupMigrationPolicy: string
  readonly consumerGroupRegexRefreshIntervalMs: number
  /** Negative if disabled, like `joinHeartbeatIntervalMs`. */
  readonly disconnectedMemberTimeoutMs: number
  readonly joinHeartbeatIntervalMs: number
  readonly groupInitialRebalanceDelayMs: number
  readonly groupMaxSessionTimeoutMs: number
  readonly groupMaxSize: number
  readonly groupMinSessionTimeoutMs: number
  readonly offsetMetadataMaxBytes: number
  /** Maximum time that a request waits for its records to be committed. */
  readonly offsetsCommitTimeoutMs: number
  readonly offsetsLoadBufferSize: number
  readonly offsetsRetentionCheckIntervalMs: number
  readonly offsetsRetentionMs: number
  /** The numeric id of a compression type. */
  readonly offsetsTopicCompressionCodec: number
  readonly offsetsTopicNumPartitions: number
  readonly offsetsTopicSegmentBytes: number
  /** Time after which a share state initialization is retried. */
  readonly shareGroupInitializeRetryIntervalMs: number
}

const MINUTE_MS = 60_000

/** @param current returns the current config, parts of which are dynamic (KIP-226) */
export function groupCoordinatorConfig(current: () => BrokerConfig): GroupCoordinatorConfig {
  const config = current()
  return {
    consumer: modernGroupConfig('consumer', current),
    share: modernGroupConfig('share', current),
    // Object.assign preserves the getters, which a spread would evaluate.
    streams: Object.assign(modernGroupConfig('streams', current), {
      initialRebalanceDelayMs: config.get('group.streams.initial.rebalance.delay.ms'),
      numStandbyReplicas: config.get('group.streams.num.standby.replicas'),
      maxStandbyReplicas: config.get('group.streams.max.standby.replicas'),
      taskOffsetIntervalMs: config.get('group.streams.task.offset.interval.ms'),
      minTaskOffsetIntervalMs: config.get('group.streams.min.task.offset.interval.ms'),
      acceptableRecoveryLag: config.get('group.streams.acceptable.recovery.lag'),
      rackAwareTags: config.get('group.streams.rack.aware.assignment.tags'),
    }),
    consumerGroupAssignors: [...assignorsByName(config.get('group.consumer.assignors')).keys()],
    consumerGroupMigrationPolicy: config.get('group.consumer.migration.policy'),
    consumerGroupRegexRefreshIntervalMs: config.get('group.consumer.regex.refresh.interval.ms'),
    disconnectedMemberTimeoutMs: config.own.get('samsa.group.disconnected.member.timeout.ms'),
    joinHeartbeatIntervalMs: config.own.get('samsa.group.join.heartbeat.interval.ms'),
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
