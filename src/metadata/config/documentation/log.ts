import type { logConfigs } from '../broker/log.js'

/** Descriptions of the log settings that have no topic-level equivalent. */
export const logDocumentation: Readonly<Partial<Record<keyof typeof logConfigs, string>>> = {
  'alter.config.policy.class.name': 'Java class that validates configuration changes.',
  'auto.create.topics.enable': 'Whether a topic is created when a client requests its metadata.',
  'cordoned.log.dirs': 'Log directories that receive no new partitions; `*` selects all.',
  'create.topic.policy.class.name': 'Java class that validates topic creation.',
  'default.replication.factor': 'Default replication factor for new topics.',
  'delete.topic.enable': 'Whether topics can be deleted.',
  'log.cleaner.backoff.ms': 'Time in ms that the cleaner sleeps when there is nothing to compact.',
  'log.cleaner.dedupe.buffer.size': 'Memory in bytes for deduplicating keys during compaction.',
  'log.cleaner.enable': 'Whether log compaction is enabled.',
  'log.cleaner.io.buffer.load.factor':
    'Maximum load factor of the deduplication buffer, from 0 to 1.',
  'log.cleaner.io.buffer.size': 'Memory in bytes for I/O buffers during compaction.',
  'log.cleaner.io.max.bytes.per.second': 'Maximum combined read and write rate of the cleaner.',
  'log.cleaner.threads': 'Number of log cleaner threads.',
  'log.dir': 'The log directory, used if log.dirs is not set.',
  'log.dir.failure.timeout.ms':
    'Time in ms after which a broker shuts down if it cannot report a failed directory to the controller.',
  'log.dirs': 'Comma-separated list of log directories.',
  'log.flush.offset.checkpoint.interval.ms':
    'Interval in ms between checkpoints of the log recovery points.',
  'log.flush.scheduler.interval.ms': 'Interval in ms between checks for logs to flush.',
  'log.flush.start.offset.checkpoint.interval.ms':
    'Interval in ms between checkpoints of the log start offsets.',
  'log.initial.task.delay.ms':
    'Milliseconds from startup to the first retention check and log checkpoint. If unset, a shorter task interval applies instead.',
  'log.retention.check.interval.ms': 'Interval in ms between checks for segments to delete.',
  'log.retention.hours':
    'Retention time in hours, used if neither log.retention.ms nor log.retention.minutes is set.',
  'log.retention.minutes': 'Retention time in minutes, used if log.retention.ms is not set.',
  'log.roll.hours': 'Segment roll time in hours, used if log.roll.ms is not set.',
  'log.roll.jitter.hours': 'Segment roll jitter in hours, used if log.roll.jitter.ms is not set.',
  'max.decompressed.message.bytes':
    'Maximum size in bytes of one record in a compressed batch, after decompression.',
  'num.partitions': 'Default number of partitions for new topics.',
  'num.recovery.threads.per.data.dir':
    'Number of threads per directory for recovering and closing logs.',
  'unclean.leader.election.interval.ms':
    'Interval in ms between checks for partitions that need an unclean leader election.',
}
