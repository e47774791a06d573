import type { TopicConfigName } from '../synonyms.js'

export const topicDocumentation: Readonly<Record<TopicConfigName, string>> = {
  'cleanup.policy':
    'Retention policy: "delete" removes old segments, and "compact" retains the latest record of each key. Both can be combined; an empty list retains everything.',
  'compression.gzip.level':
    'The gzip level when the broker compresses; -1 selects the codec default.',
  'compression.lz4.level': 'The lz4 level when the broker compresses.',
  'compression.type':
    'Compression of stored batches: a codec name, "uncompressed", or "producer" to retain the original codec.',
  'compression.zstd.level': 'The zstd level when the broker compresses.',
  'delete.retention.ms':
    'Time in ms that a compacted topic retains tombstones, so that consumers can read them.',
  'errors.deadletterqueue.group.enable':
    'Whether share groups may use the topic as their dead-letter topic.',
  'file.delete.delay.ms': 'Delay in ms before the files of a deleted segment are removed.',
  'flush.messages': 'Number of records after which a log is flushed to disk.',
  'flush.ms': 'Time in ms after which unflushed records are flushed to disk.',
  'follower.replication.throttled.replicas':
    'Replicas that are throttled on the follower side: partition:broker pairs, or * for all.',
  'index.interval.bytes': 'Approximate number of bytes between index entries.',
  'internal.segment.bytes': 'Segment size without a lower limit, for tests.',
  'leader.replication.throttled.replicas':
    'Replicas that are throttled on the leader side: partition:broker pairs, or * for all.',
  'local.retention.bytes':
    'Number of bytes per partition retained locally with tiered storage; -2 uses retention.bytes.',
  'local.retention.ms':
    'Time in ms that segments are retained locally with tiered storage; -2 uses retention.ms.',
  'max.compaction.lag.ms': 'Maximum time in ms that a record remains ineligible for compaction.',
  'max.decompressed.message.bytes':
    'Maximum size in bytes of one record in a compressed batch, after decompression.',
  'max.message.bytes': 'Maximum size in bytes of a record batch, after compression.',
  'message.timestamp.after.max.ms':
    'Maximum time in ms that a record timestamp can be ahead of the broker clock.',
  'message.timestamp.before.max.ms':
    'Maximum time in ms that a record timestamp can be behind the broker clock.',
  'message.timestamp.type':
    'Whether record timestamps are set by the producer (CreateTime) or the broker (LogAppendTime).',
  'min.cleanable.dirty.ratio': 'Minimum uncompacted fraction of a log at which it is compacted.',
  'min.compaction.lag.ms': 'Minimum time in ms that a record remains uncompacted.',
  'min.insync.replicas':
    'Minimum number of in-sync replicas required to accept a write with acks=all.',
  preallocate: 'Whether the file of a new segment is preallocated.',
  'remote.copy.lag.bytes':
    'Bytes that must follow a segment before it is copied to remote storage; -1 uses the local retention size.',
  'remote.copy.lag.ms':
    'Age in ms at which a segment is copied to remote storage; -1 uses the local retention time.',
  'remote.log.copy.disable': 'Whether copying segments to remote storage is disabled.',
  'remote.log.delete.on.disable': 'Whether remote data is deleted when tiered storage is disabled.',
  'remote.storage.enable': 'Whether tiered storage is enabled for the topic.',
  'retention.bytes':
    'Maximum size of a partition before its oldest segments are deleted; -1 for no limit.',
  'retention.ms': 'Time in ms that records are retained; -1 for no limit.',
  'segment.bytes': 'Size at which a new segment is rolled.',
  'segment.index.bytes': 'Maximum size of a segment index.',
  'segment.jitter.ms': 'Maximum random time in ms subtracted from segment.ms.',
  'segment.ms':
    'Time in ms after which a new segment is rolled even if the current one is not full.',
  'unclean.leader.election.enable':
    'Whether an out-of-sync replica can become leader as a last resort, at the risk of data loss.',
}
