import { bool, double, int, LONG_MAX, list, long, string } from './config-def.ts'
import { MIN_SEGMENT_BYTES } from './stored-configs.ts'
import {
  atLeast,
  between,
  betweenDoubles,
  betweenOr,
  listOf,
  oneOf,
  throttledReplicas,
} from './validators.ts'

/** Topic settings in the order of Kafka's `LogConfig`, which determines the order in DescribeConfigs. */
export const topicConfigs = {
  'segment.bytes': int(1_073_741_824, 'MEDIUM', {
    description: 'Size at which a new segment is rolled.',
    validator: atLeast(MIN_SEGMENT_BYTES),
    inherits: 'log.segment.bytes',
  }),
  'segment.ms': long(604_800_000, 'MEDIUM', {
    description:
      'Time in ms after which a new segment is rolled even if the current one is not full.',
    validator: atLeast(1),
    inherits: 'log.roll.ms',
  }),
  'segment.jitter.ms': long(0, 'MEDIUM', {
    description: 'Maximum random time in ms subtracted from segment.ms.',
    validator: atLeast(0),
    inherits: 'log.roll.jitter.ms',
  }),
  'segment.index.bytes': int(10_485_760, 'MEDIUM', {
    description: 'Maximum size of a segment index.',
    validator: atLeast(4),
    inherits: 'log.index.size.max.bytes',
  }),
  'flush.messages': long(LONG_MAX, 'MEDIUM', {
    description: 'Number of records after which a log is flushed to disk.',
    validator: atLeast(1),
    inherits: 'log.flush.interval.messages',
  }),
  'flush.ms': long(LONG_MAX, 'MEDIUM', {
    description: 'Time in ms after which unflushed records are flushed to disk.',
    validator: atLeast(0),
    inherits: 'log.flush.interval.ms',
  }),
  'retention.bytes': long(-1, 'MEDIUM', {
    description:
      'Maximum size of a partition before its oldest segments are deleted; -1 for no limit.',
    inherits: 'log.retention.bytes',
  }),
  'retention.ms': long(604_800_000, 'MEDIUM', {
    description: 'Time in ms that records are retained; -1 for no limit.',
    validator: atLeast(-1),
    inherits: 'log.retention.ms',
  }),
  'max.message.bytes': int(1_048_588, 'MEDIUM', {
    description: 'Maximum size in bytes of a record batch, after compression.',
    validator: atLeast(0),
    inherits: 'message.max.bytes',
  }),
  'max.decompressed.message.bytes': int(2_147_483_639, 'MEDIUM', {
    description: 'Maximum size in bytes of one record in a compressed batch, after decompression.',
    validator: between(1, 2_147_483_639),
    inherits: 'max.decompressed.message.bytes',
  }),
  'index.interval.bytes': int(4096, 'MEDIUM', {
    description: 'Approximate number of bytes between index entries.',
    validator: atLeast(0),
    inherits: 'log.index.interval.bytes',
  }),
  'delete.retention.ms': long(86_400_000, 'MEDIUM', {
    description:
      'Time in ms that a compacted topic retains tombstones, so that consumers can read them.',
    validator: atLeast(0),
    inherits: 'log.cleaner.delete.retention.ms',
  }),
  'min.compaction.lag.ms': long(0, 'MEDIUM', {
    description: 'Minimum time in ms that a record remains uncompacted.',
    validator: atLeast(0),
    inherits: 'log.cleaner.min.compaction.lag.ms',
  }),
  'max.compaction.lag.ms': long(LONG_MAX, 'MEDIUM', {
    description: 'Maximum time in ms that a record remains ineligible for compaction.',
    validator: atLeast(1),
    inherits: 'log.cleaner.max.compaction.lag.ms',
  }),
  'file.delete.delay.ms': long(60_000, 'MEDIUM', {
    description: 'Delay in ms before the files of a deleted segment are removed.',
    validator: atLeast(0),
    inherits: 'log.segment.delete.delay.ms',
  }),
  'min.cleanable.dirty.ratio': double(0.5, 'MEDIUM', {
    description: 'Minimum uncompacted fraction of a log at which it is compacted.',
    validator: betweenDoubles(0, 1),
    inherits: 'log.cleaner.min.cleanable.ratio',
  }),
  'cleanup.policy': list(['delete'], 'MEDIUM', {
    description:
      'Retention policy: "delete" removes old segments, and "compact" retains the latest record of each key. Both can be combined; an empty list retains everything.',
    validator: listOf({ allowed: ['compact', 'delete'], emptyAllowed: true }),
    inherits: 'log.cleanup.policy',
  }),
  'unclean.leader.election.enable': bool(false, 'MEDIUM', {
    description:
      'Whether an out-of-sync replica can become leader as a last resort, at the risk of data loss.',
    inherits: 'unclean.leader.election.enable',
  }),
  'min.insync.replicas': int(1, 'MEDIUM', {
    description: 'Minimum number of in-sync replicas required to accept a write with acks=all.',
    validator: atLeast(1),
    inherits: 'min.insync.replicas',
  }),
  'compression.type': string('producer', 'MEDIUM', {
    description:
      'Compression of stored batches: a codec name, "uncompressed", or "producer" to retain the original codec.',
    validator: oneOf('uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'),
    inherits: 'compression.type',
  }),
  'compression.gzip.level': int(-1, 'MEDIUM', {
    description: 'The gzip level when the broker compresses; -1 selects the codec default.',
    validator: betweenOr(1, 9, -1),
    inherits: 'compression.gzip.level',
  }),
  'compression.lz4.level': int(9, 'MEDIUM', {
    description: 'The lz4 level when the broker compresses.',
    validator: between(1, 17),
    inherits: 'compression.lz4.level',
    ignored: true,
  }),
  'compression.zstd.level': int(3, 'MEDIUM', {
    description: 'The zstd level when the broker compresses.',
    validator: between(-131_072, 22),
    inherits: 'compression.zstd.level',
  }),
  preallocate: bool(false, 'MEDIUM', {
    description: 'Whether the file of a new segment is preallocated.',
    inherits: 'log.preallocate',
    ignored: true,
  }),
  'message.timestamp.type': string('CreateTime', 'MEDIUM', {
    description:
      'Whether record timestamps are set by the producer (CreateTime) or the broker (LogAppendTime).',
    validator: oneOf('CreateTime', 'LogAppendTime'),
    inherits: 'log.message.timestamp.type',
  }),
  'message.timestamp.before.max.ms': long(LONG_MAX, 'MEDIUM', {
    description: 'Maximum time in ms that a record timestamp can be behind the broker clock.',
    validator: atLeast(0),
    inherits: 'log.message.timestamp.before.max.ms',
  }),
  'message.timestamp.after.max.ms': long(3_600_000, 'MEDIUM', {
    description: 'Maximum time in ms that a record timestamp can be ahead of the broker clock.',
    validator: atLeast(0),
    inherits: 'log.message.timestamp.after.max.ms',
  }),
  'leader.replication.throttled.replicas': list([], 'MEDIUM', {
    description:
      'Replicas that are throttled on the leader side: partition:broker pairs, or * for all.',
    validator: throttledReplicas,
  }),
  'follower.replication.throttled.replicas': list([], 'MEDIUM', {
    description:
      'Replicas that are throttled on the follower side: partition:broker pairs, or * for all.',
    validator: throttledReplicas,
  }),
  'remote.storage.enable': bool(false, 'MEDIUM', {
    description: 'Whether tiered storage is enabled for the topic. Only false is accepted.',
  }),
  'local.retention.ms': long(-2, 'MEDIUM', {
    description:
      'Time in ms that segments are retained locally with tiered storage; -2 uses retention.ms.',
    validator: atLeast(-2),
    inherits: 'log.local.retention.ms',
    ignored: true,
  }),
  'local.retention.bytes': long(-2, 'MEDIUM', {
    description:
      'Number of bytes per partition retained locally with tiered storage; -2 uses retention.bytes.',
    validator: atLeast(-2),
    inherits: 'log.local.retention.bytes',
    ignored: true,
  }),
  'remote.log.copy.disable': bool(false, 'MEDIUM', {
    description: 'Whether copying segments to remote storage is disabled.',
    ignored: true,
  }),
  'remote.copy.lag.ms': long(0, 'MEDIUM', {
    description:
      'Age in ms at which a segment is copied to remote storage; -1 uses the local retention time.',
    validator: atLeast(-1),
    inherits: 'log.remote.copy.lag.ms',
    ignored: true,
  }),
  'remote.copy.lag.bytes': long(-1, 'MEDIUM', {
    description:
      'Bytes that must follow a segment before it is copied to remote storage; -1 uses the local retention size.',
    validator: atLeast(-1),
    inherits: 'log.remote.copy.lag.bytes',
    ignored: true,
  }),
  'remote.log.delete.on.disable': bool(false, 'MEDIUM', {
    description: 'Whether remote data is deleted when tiered storage is disabled.',
    ignored: true,
  }),
  'errors.deadletterqueue.group.enable': bool(false, 'MEDIUM', {
    description: 'Whether share groups may use the topic as their dead-letter topic.',
  }),
  'internal.segment.bytes': int(null, 'MEDIUM', {
    description: 'Segment size without a lower limit, for tests.',
    internal: true,
  }),
}
