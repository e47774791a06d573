import { bool, int, list, long, string } from './config-def.ts'
import { atLeast, listOf, oneOf, shareAutoOffsetReset } from './validators.ts'

/** The only task assignor of streams groups. */
export const STREAMS_ASSIGNOR = 'sticky'

/** Group settings (Kafka's `GroupConfig`). */
export const groupConfigs = {
  'consumer.assignment.interval.ms': int(1000, 'MEDIUM', {
    description: 'Minimum interval in ms between assignments of a consumer group.',
    validator: atLeast(0),
    inherits: 'group.consumer.assignment.interval.ms',
  }),
  'consumer.assignor.offload.enable': bool(true, 'MEDIUM', {
    description: 'Whether assignments of consumer groups are computed in a background thread.',
    inherits: 'group.consumer.assignor.offload.enable',
    internal: true,
    ignored: true,
  }),
  'consumer.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    description: 'Heartbeat interval in ms for members of a consumer group.',
    validator: atLeast(1),
    inherits: 'group.consumer.heartbeat.interval.ms',
  }),
  'consumer.session.timeout.ms': int(45_000, 'MEDIUM', {
    description: 'Time in ms without a heartbeat after which a consumer group member is removed.',
    validator: atLeast(1),
    inherits: 'group.consumer.session.timeout.ms',
  }),
  'errors.deadletterqueue.copy.record.enable': bool(false, 'MEDIUM', {
    description: 'Whether dead-letter records contain the key and value of the original record.',
  }),
  'errors.deadletterqueue.topic.name': string('', 'MEDIUM', {
    description:
      'Topic that receives the records that a share group rejects or fails to process. Requires share.version 2.',
  }),
  'share.assignment.interval.ms': int(1000, 'MEDIUM', {
    description: 'Minimum interval in ms between assignments of a share group.',
    validator: atLeast(0),
    inherits: 'group.share.assignment.interval.ms',
  }),
  'share.assignor.offload.enable': bool(true, 'MEDIUM', {
    description: 'Whether assignments of share groups are computed in a background thread.',
    inherits: 'group.share.assignor.offload.enable',
    internal: true,
    ignored: true,
  }),
  'share.auto.offset.reset': string('latest', 'MEDIUM', {
    description:
      'Start position of a share group without offsets: latest, earliest, or a duration such as by_duration:PT1H.',
    validator: shareAutoOffsetReset,
  }),
  'share.delivery.count.limit': int(5, 'MEDIUM', {
    description: 'Maximum number of delivery attempts for a record in a share group.',
    validator: atLeast(2),
    inherits: 'group.share.delivery.count.limit',
  }),
  'share.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    description: 'Heartbeat interval in ms for members of a share group.',
    validator: atLeast(1),
    inherits: 'group.share.heartbeat.interval.ms',
  }),
  'share.isolation.level': string('read_uncommitted', 'MEDIUM', {
    description:
      'Whether a share group reads uncommitted transactional records: read_uncommitted or read_committed.',
    validator: oneOf('read_committed', 'read_uncommitted'),
  }),
  'share.partition.max.record.locks': int(2000, 'MEDIUM', {
    description: 'Maximum number of in-flight records per partition in a share group.',
    validator: atLeast(100),
    inherits: 'group.share.partition.max.record.locks',
  }),
  'share.record.lock.duration.ms': int(30_000, 'MEDIUM', {
    description: 'Duration in ms of the acquisition lock on a record in a share group.',
    validator: atLeast(1000),
    inherits: 'group.share.record.lock.duration.ms',
  }),
  'share.renew.acknowledge.enable': bool(true, 'MEDIUM', {
    description: 'Whether members of a share group can renew acquisition locks.',
  }),
  'share.session.timeout.ms': int(45_000, 'MEDIUM', {
    description: 'Time in ms without a heartbeat after which a share group member is removed.',
    validator: atLeast(1),
    inherits: 'group.share.session.timeout.ms',
  }),
  'streams.acceptable.recovery.lag': long(10_000, 'MEDIUM', {
    description: 'Lag in records up to which a streams member treats a task as caught up.',
    validator: atLeast(0),
    inherits: 'group.streams.acceptable.recovery.lag',
    internal: true,
  }),
  'streams.assignment.interval.ms': int(1000, 'MEDIUM', {
    description: 'Minimum interval in ms between assignments of a streams group.',
    validator: atLeast(0),
    inherits: 'group.streams.assignment.interval.ms',
  }),
  'streams.assignor.name': string(null, 'MEDIUM', {
    description: 'Task assignor of a streams group, from group.streams.assignors.',
    inherits: 'group.streams.assignors',
  }),
  'streams.assignor.offload.enable': bool(true, 'MEDIUM', {
    description: 'Whether assignments of streams groups are computed in a background thread.',
    inherits: 'group.streams.assignor.offload.enable',
    internal: true,
    ignored: true,
  }),
  'streams.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    description: 'Heartbeat interval in ms for members of a streams group.',
    validator: atLeast(1),
    inherits: 'group.streams.heartbeat.interval.ms',
  }),
  'streams.initial.rebalance.delay.ms': int(3000, 'MEDIUM', {
    description:
      'Time in ms that a new streams group waits for more members before assigning tasks.',
    validator: atLeast(0),
    inherits: 'group.streams.initial.rebalance.delay.ms',
  }),
  'streams.num.standby.replicas': int(0, 'MEDIUM', {
    description: 'Number of standby replicas for each stateful task of a streams group.',
    validator: atLeast(0),
    inherits: 'group.streams.num.standby.replicas',
  }),
  'streams.num.warmup.replicas': int(2, 'MEDIUM', {
    description:
      'Maximum number of warm-up tasks in a streams group. Kafka 4.4 does not assign any yet.',
    validator: atLeast(0),
    inherits: 'group.streams.num.warmup.replicas',
    internal: true,
    ignored: true,
  }),
  'streams.rack.aware.assignment.tags': list([], 'LOW', {
    description:
      'Client tags that members of streams groups should set. Members without them receive a warning.',
    validator: listOf({ emptyAllowed: true }),
    inherits: 'group.streams.rack.aware.assignment.tags',
  }),
  'streams.session.timeout.ms': int(45_000, 'MEDIUM', {
    description: 'Time in ms without a heartbeat after which a streams group member is removed.',
    validator: atLeast(1),
    inherits: 'group.streams.session.timeout.ms',
  }),
  'streams.task.offset.interval.ms': int(60_000, 'MEDIUM', {
    description: 'Interval in ms at which streams members report the offsets of their tasks.',
    validator: atLeast(1),
    inherits: 'group.streams.task.offset.interval.ms',
    internal: true,
  }),
}
