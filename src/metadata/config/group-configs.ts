import { bool, int, internal, list, long, string } from './config-def.js'
import { atLeast, listOf, oneOf, shareAutoOffsetReset } from './validators.js'

/** The only task assignor of streams groups. */
export const STREAMS_ASSIGNOR = 'sticky'

/** Group settings (Kafka's `GroupConfig`). */
export const groupConfigs = {
  'consumer.assignment.interval.ms': int(1000, 'MEDIUM', atLeast(0)),
  'consumer.assignor.offload.enable': internal(bool(true, 'MEDIUM')),
  'consumer.heartbeat.interval.ms': int(5000, 'MEDIUM', atLeast(1)),
  'consumer.session.timeout.ms': int(45_000, 'MEDIUM', atLeast(1)),
  'errors.deadletterqueue.copy.record.enable': bool(false, 'MEDIUM'),
  'errors.deadletterqueue.topic.name': string('', 'MEDIUM'),
  'share.assignment.interval.ms': int(1000, 'MEDIUM', atLeast(0)),
  'share.assignor.offload.enable': internal(bool(true, 'MEDIUM')),
  'share.auto.offset.reset': string('latest', 'MEDIUM', shareAutoOffsetReset),
  'share.delivery.count.limit': int(5, 'MEDIUM', atLeast(2)),
  'share.heartbeat.interval.ms': int(5000, 'MEDIUM', atLeast(1)),
  'share.isolation.level': string(
    'read_uncommitted',
    'MEDIUM',
    oneOf('read_committed', 'read_uncommitted'),
  ),
  'share.partition.max.record.locks': int(2000, 'MEDIUM', atLeast(100)),
  'share.record.lock.duration.ms': int(30_000, 'MEDIUM', atLeast(1000)),
  'share.renew.acknowledge.enable': bool(true, 'MEDIUM'),
  'share.session.timeout.ms': int(45_000, 'MEDIUM', atLeast(1)),
  'streams.acceptable.recovery.lag': internal(long(10_000, 'MEDIUM', atLeast(0))),
  'streams.assignment.interval.ms': int(1000, 'MEDIUM', atLeast(0)),
  'streams.assignor.name': string(null, 'MEDIUM'),
  'streams.assignor.offload.enable': internal(bool(true, 'MEDIUM')),
  'streams.heartbeat.interval.ms': int(5000, 'MEDIUM', atLeast(1)),
  'streams.initial.rebalance.delay.ms': int(3000, 'MEDIUM', atLeast(0)),
  'streams.num.standby.replicas': int(0, 'MEDIUM', atLeast(0)),
  'streams.num.warmup.replicas': internal(int(2, 'MEDIUM', atLeast(0))),
  'streams.rack.aware.assignment.tags': list([], 'LOW', listOf({ emptyAllowed: true })),
  'streams.session.timeout.ms': int(45_000, 'MEDIUM', atLeast(1)),
  'streams.task.offset.interval.ms': internal(int(60_000, 'MEDIUM', atLeast(1))),
}
