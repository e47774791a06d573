import { bool, className, double, int, LONG_MAX, list, long, string } from '../config-def.ts'
import { atLeast, between, betweenDoubles, betweenOr, listOf, oneOf } from '../validators.ts'

/** Logs, topics and their defaults. */
export const logConfigs = {
  'alter.config.policy.class.name': className(null, 'LOW', {
    description: 'Java class that validates configuration changes.',
    ignored: true,
  }),
  'auto.create.topics.enable': bool(true, 'HIGH', {
    description: 'Whether a topic is created when a client requests its metadata.',
  }),
  'compression.gzip.level': int(-1, 'MEDIUM', {
    validator: betweenOr(1, 9, -1),
    update: 'cluster-wide',
  }),
  'compression.lz4.level': int(9, 'MEDIUM', {
    validator: between(1, 17),
    update: 'cluster-wide',
    ignored: true,
  }),
  'compression.type': string('producer', 'HIGH', {
    validator: oneOf('uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'),
    update: 'cluster-wide',
  }),
  'compression.zstd.level': int(3, 'MEDIUM', {
    validator: between(-131_072, 22),
    update: 'cluster-wide',
  }),
  'cordoned.log.dirs': list([], 'MEDIUM', {
    description: 'Log directories that receive no new partitions; `*` selects all.',
    validator: listOf({ emptyAllowed: true, nullAllowed: true }),
    update: 'per-broker',
  }),
  'create.topic.policy.class.name': className(null, 'LOW', {
    description: 'Java class that validates topic creation.',
    ignored: true,
  }),
  'default.replication.factor': int(1, 'MEDIUM', {
    description: 'Default replication factor for new topics.',
  }),
  'delete.topic.enable': bool(true, 'HIGH', { description: 'Whether topics can be deleted.' }),
  'log.cleaner.backoff.ms': long(15_000, 'MEDIUM', {
    description: 'Time in ms that the cleaner sleeps when there is nothing to compact.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'log.cleaner.dedupe.buffer.size': long(134_217_728, 'MEDIUM', {
    description: 'Memory in bytes for deduplicating keys during compaction.',
    update: 'cluster-wide',
  }),
  'log.cleaner.delete.retention.ms': long(86_400_000, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'log.cleaner.enable': bool(true, 'MEDIUM', { description: 'Whether log compaction is enabled.' }),
  'log.cleaner.io.buffer.load.factor': double(0.9, 'MEDIUM', {
    description: 'Maximum load factor of the deduplication buffer, from 0 to 1.',
    update: 'cluster-wide',
  }),
  'log.cleaner.io.buffer.size': int(524_288, 'MEDIUM', {
    description: 'Memory in bytes for I/O buffers during compaction.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'log.cleaner.io.max.bytes.per.second': double(Number.MAX_VALUE, 'MEDIUM', {
    description: 'Maximum combined read and write rate of the cleaner.',
    update: 'cluster-wide',
  }),
  'log.cleaner.max.compaction.lag.ms': long(LONG_MAX, 'MEDIUM', {
    validator: atLeast(1),
    update: 'cluster-wide',
  }),
  'log.cleaner.min.cleanable.ratio': double(0.5, 'MEDIUM', {
    validator: betweenDoubles(0, 1),
    update: 'cluster-wide',
  }),
  'log.cleaner.min.compaction.lag.ms': long(0, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'log.cleaner.threads': int(1, 'MEDIUM', {
    description: 'Number of log cleaner threads.',
    validator: atLeast(0),
    update: 'cluster-wide',
    ignored: true,
  }),
  'log.cleanup.policy': list(['delete'], 'MEDIUM', {
    validator: listOf({ allowed: ['compact', 'delete'], emptyAllowed: true }),
    update: 'cluster-wide',
  }),
  'log.dir': list(['/tmp/kafka-logs'], 'HIGH', {
    description: 'The log directory, used if log.dirs is not set.',
    validator: listOf({}),
  }),
  'log.dir.failure.timeout.ms': long(30_000, 'LOW', {
    description:
      'Time in ms after which a broker shuts down if it cannot report a failed directory to the controller.',
    validator: atLeast(1),
    ignored: true,
  }),
  'log.dirs': list(null, 'HIGH', {
    description: 'Comma-separated list of log directories.',
    validator: listOf({ nullAllowed: true }),
  }),
  'log.flush.interval.messages': long(LONG_MAX, 'HIGH', {
    validator: atLeast(1),
    update: 'cluster-wide',
  }),
  'log.flush.interval.ms': long(null, 'HIGH', { update: 'cluster-wide' }),
  'log.flush.offset.checkpoint.interval.ms': int(60_000, 'HIGH', {
    description: 'Interval in ms between checkpoints of the log recovery points.',
    validator: atLeast(0),
  }),
  'log.flush.scheduler.interval.ms': long(LONG_MAX, 'HIGH', {
    description: 'Interval in ms between checks for logs to flush.',
  }),
  'log.flush.start.offset.checkpoint.interval.ms': int(60_000, 'HIGH', {
    description: 'Interval in ms between checkpoints of the log start offsets.',
    validator: atLeast(0),
  }),
  'log.index.interval.bytes': int(4096, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'log.index.size.max.bytes': int(10_485_760, 'MEDIUM', {
    validator: atLeast(4),
    update: 'cluster-wide',
  }),
  'log.initial.task.delay.ms': long(30_000, 'LOW', {
    description:
      'Milliseconds from startup to the first retention check and log checkpoint. If unset, a shorter task interval applies instead.',
    validator: atLeast(0),
    internal: true,
  }),
  'log.message.timestamp.after.max.ms': long(3_600_000, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'log.message.timestamp.before.max.ms': long(LONG_MAX, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'log.message.timestamp.type': string('CreateTime', 'MEDIUM', {
    validator: oneOf('CreateTime', 'LogAppendTime'),
    update: 'cluster-wide',
  }),
  'log.preallocate': bool(false, 'MEDIUM', { update: 'cluster-wide', ignored: true }),
  'log.retention.bytes': long(-1, 'HIGH', { update: 'cluster-wide' }),
  'log.retention.check.interval.ms': long(300_000, 'MEDIUM', {
    description: 'Interval in ms between checks for segments to delete.',
    validator: atLeast(1),
  }),
  'log.retention.hours': int(168, 'HIGH', {
    description:
      'Retention time in hours, used if neither log.retention.ms nor log.retention.minutes is set.',
  }),
  'log.retention.minutes': int(null, 'HIGH', {
    description: 'Retention time in minutes, used if log.retention.ms is not set.',
  }),
  'log.retention.ms': long(null, 'HIGH', { update: 'cluster-wide' }),
  'log.roll.hours': int(168, 'HIGH', {
    description: 'Segment roll time in hours, used if log.roll.ms is not set.',
    validator: atLeast(1),
  }),
  'log.roll.jitter.hours': int(0, 'HIGH', {
    description: 'Segment roll jitter in hours, used if log.roll.jitter.ms is not set.',
    validator: atLeast(0),
  }),
  'log.roll.jitter.ms': long(null, 'HIGH', { update: 'cluster-wide' }),
  'log.roll.ms': long(null, 'HIGH', { update: 'cluster-wide' }),
  'log.segment.bytes': int(1_073_741_824, 'HIGH', {
    validator: atLeast(1_048_576),
    update: 'cluster-wide',
  }),
  'log.segment.delete.delay.ms': long(60_000, 'HIGH', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'max.decompressed.message.bytes': int(2_147_483_639, 'MEDIUM', {
    description: 'Maximum size in bytes of one record in a compressed batch, after decompression.',
    validator: between(1, 2_147_483_639),
    update: 'cluster-wide',
  }),
  'message.max.bytes': int(1_048_588, 'HIGH', { validator: atLeast(0), update: 'cluster-wide' }),
  'min.insync.replicas': int(1, 'HIGH', { validator: atLeast(1), update: 'cluster-wide' }),
  'num.partitions': int(1, 'MEDIUM', {
    description: 'Default number of partitions for new topics.',
    validator: atLeast(1),
  }),
  'num.recovery.threads.per.data.dir': int(2, 'HIGH', {
    description: 'Number of threads per directory for recovering and closing logs.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'unclean.leader.election.enable': bool(false, 'HIGH', { update: 'cluster-wide' }),
  'unclean.leader.election.interval.ms': long(300_000, 'MEDIUM', {
    description:
      'Interval in ms between checks for partitions that need an unclean leader election.',
    validator: atLeast(1),
    internal: true,
  }),
}
