import type { GroupConfigName } from '../synonyms.js'

export const groupDocumentation: Readonly<Record<GroupConfigName, string>> = {
  'consumer.assignment.interval.ms':
    'Minimum interval in ms between assignments of a consumer group.',
  'consumer.assignor.offload.enable':
    'Whether assignments of consumer groups are computed in a background thread.',
  'consumer.heartbeat.interval.ms': 'Heartbeat interval in ms for members of a consumer group.',
  'consumer.session.timeout.ms':
    'Time in ms without a heartbeat after which a consumer group member is removed.',
  'errors.deadletterqueue.copy.record.enable':
    'Whether dead-letter records contain the key and value of the original record.',
  'errors.deadletterqueue.topic.name':
    'Topic that receives the records that a share group rejects or fails to process. Requires share.version 2.',
  'share.assignment.interval.ms': 'Minimum interval in ms between assignments of a share group.',
  'share.assignor.offload.enable':
    'Whether assignments of share groups are computed in a background thread.',
  'share.auto.offset.reset':
    'Start position of a share group without offsets: latest, earliest, or a duration such as by_duration:PT1H.',
  'share.delivery.count.limit':
    'Maximum number of delivery attempts for a record in a share group.',
  'share.heartbeat.interval.ms': 'Heartbeat interval in ms for members of a share group.',
  'share.isolation.level':
    'Whether a share group reads uncommitted transactional records: read_uncommitted or read_committed.',
  'share.partition.max.record.locks':
    'Maximum number of in-flight records per partition in a share group.',
  'share.record.lock.duration.ms':
    'Duration in ms of the acquisition lock on a record in a share group.',
  'share.renew.acknowledge.enable': 'Whether members of a share group can renew acquisition locks.',
  'share.session.timeout.ms':
    'Time in ms without a heartbeat after which a share group member is removed.',
  'streams.acceptable.recovery.lag':
    'Lag in records up to which a streams member treats a task as caught up.',
  'streams.assignment.interval.ms':
    'Minimum interval in ms between assignments of a streams group.',
  'streams.assignor.name': 'Task assignor of a streams group, from group.streams.assignors.',
  'streams.assignor.offload.enable':
    'Whether assignments of streams groups are computed in a background thread.',
  'streams.heartbeat.interval.ms': 'Heartbeat interval in ms for members of a streams group.',
  'streams.initial.rebalance.delay.ms':
    'Time in ms that a new streams group waits for more members before assigning tasks.',
  'streams.num.standby.replicas':
    'Number of standby replicas for each stateful task of a streams group.',
  'streams.num.warmup.replicas':
    'Maximum number of warm-up tasks in a streams group. Kafka 4.4 does not assign any yet.',
  'streams.rack.aware.assignment.tags':
    'Client tags that members of streams groups should set. Members without them receive a warning.',
  'streams.session.timeout.ms':
    'Time in ms without a heartbeat after which a streams group member is removed.',
  'streams.task.offset.interval.ms':
    'Interval in ms at which streams members report the offsets of their tasks.',
}

type ClientMetricsConfigName = 'interval.ms' | 'match' | 'metrics'

export const clientMetricsDocumentation: Readonly<Record<ClientMetricsConfigName, string>> = {
  'interval.ms': 'Interval in ms at which clients push their metrics.',
  match: 'Client selectors of the form name=pattern. A client must match all of them.',
  metrics: 'Name prefixes of the metrics that clients push.',
}
