import type { coordinatorConfigs } from '../broker/coordinator.js'

/** Descriptions of the coordinator settings that have no group-level equivalent. */
export const coordinatorDocumentation: Readonly<
  Partial<Record<keyof typeof coordinatorConfigs, string>>
> = {
  'add.partitions.to.txn.retry.backoff.max.ms':
    'Maximum time in ms that a broker retries adding a partition to a transaction.',
  'add.partitions.to.txn.retry.backoff.ms':
    'Delay in ms between attempts to add a partition to a transaction.',
  'errors.deadletterqueue.auto.create.topics.enable':
    'Whether the dead-letter topic of a share group is created if it does not exist.',
  'errors.deadletterqueue.topic.name.prefix': 'Required prefix of the names of dead-letter topics.',
  'group.consumer.assignor.offload.enable':
    'Whether assignments of consumer groups are computed in a background thread.',
  'group.consumer.assignors':
    'Server-side assignors for consumer groups: uniform, range. The first is the default.',
  'group.consumer.migration.policy':
    'Allowed online conversions between the classic and consumer protocols: bidirectional, upgrade, downgrade or disabled.',
  'group.consumer.regex.refresh.interval.ms':
    'Interval in ms at which regular expression subscriptions are resolved again.',
  'group.coordinator.append.linger.ms':
    'Time in ms that the group coordinator batches records before appending them; -1 is adaptive.',
  'group.coordinator.background.threads': 'Number of background threads for the group coordinator.',
  'group.coordinator.cached.buffer.max.bytes':
    'Maximum size in bytes of an append buffer that the group coordinator reuses.',
  'group.coordinator.rebalance.protocols':
    'Enabled rebalance protocols: classic, consumer, share, streams.',
  'group.coordinator.threads': 'Number of group coordinator threads.',
  'group.initial.rebalance.delay.ms':
    'Time in ms that a new classic group waits for more members before its first rebalance.',
  'group.max.session.timeout.ms': 'Maximum session timeout in ms for members of classic groups.',
  'group.max.size': 'Maximum number of members in a classic group.',
  'group.min.session.timeout.ms': 'Minimum session timeout in ms for members of classic groups.',
  'group.share.assignor.offload.enable':
    'Whether assignments of share groups are computed in a background thread.',
  'group.share.assignors': 'The assignor of share groups: simple.',
  'group.share.dlq.manager.class.name': 'Java class that writes to dead-letter topics.',
  'group.share.initialize.retry.interval.ms':
    'Delay in ms between attempts to initialize a share partition.',
  'group.share.max.share.sessions': 'Maximum number of share sessions per broker.',
  'group.share.persister.class.name': 'Java class that persists share group state.',
  'group.streams.acceptable.recovery.lag':
    'Lag in records up to which a streams member treats a task as caught up.',
  'group.streams.assignor.offload.enable':
    'Whether assignments of streams groups are computed in a background thread.',
  'group.streams.assignors': 'Task assignors for streams groups. Only sticky is supported.',
  'group.streams.max.warmup.replicas':
    'Highest number of warm-up tasks that a streams group may configure.',
  'group.streams.min.task.offset.interval.ms':
    'Lowest task offset interval in ms that a streams group may configure.',
  'group.streams.num.warmup.replicas':
    'Maximum number of warm-up tasks in a streams group. Kafka 4.4 does not assign any yet.',
  'group.streams.rack.aware.assignment.tags':
    'Client tags that members of streams groups should set. Members without them receive a warning.',
  'group.streams.task.offset.interval.ms':
    'Interval in ms at which streams members report the offsets of their tasks.',
  'group.streams.topology.description.plugin.class':
    'Java class that stores the topology descriptions of streams groups.',
  'offset.metadata.max.bytes': 'Maximum size in bytes of the metadata in an offset commit.',
  'offsets.commit.timeout.ms': 'Time in ms to wait for an offset commit to be replicated.',
  'offsets.load.buffer.size': 'Read size in bytes when loading groups and offsets.',
  'offsets.retention.check.interval.ms': 'Interval in ms between checks for expired offsets.',
  'offsets.retention.minutes':
    'Time in minutes that committed offsets are retained after a group becomes empty.',
  'offsets.topic.compression.codec':
    'Compression codec of __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  'offsets.topic.num.partitions':
    'Number of partitions of __consumer_offsets. Do not change it after deployment.',
  'offsets.topic.replication.factor': 'Replication factor of __consumer_offsets.',
  'offsets.topic.segment.bytes': 'Segment size of __consumer_offsets.',
  'producer.id.expiration.check.interval.ms':
    'Interval in ms between checks for expired producer ids.',
  'producer.id.expiration.ms':
    'Time in ms after its last write that a producer id expires from a partition.',
  'share.coordinator.append.linger.ms':
    'Time in ms that the share coordinator batches records before appending them; -1 is adaptive.',
  'share.coordinator.cached.buffer.max.bytes':
    'Maximum size in bytes of an append buffer that the share coordinator reuses.',
  'share.coordinator.cold.partition.snapshot.interval.ms':
    'Interval in ms between snapshots of idle share partitions.',
  'share.coordinator.load.buffer.size': 'Read size in bytes when loading share group state.',
  'share.coordinator.snapshot.update.records.per.snapshot':
    'Number of state updates between snapshots of a share partition.',
  'share.coordinator.state.topic.compression.codec':
    'Compression codec of __share_group_state: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  'share.coordinator.state.topic.min.isr': 'min.insync.replicas of __share_group_state.',
  'share.coordinator.state.topic.num.partitions': 'Number of partitions of __share_group_state.',
  'share.coordinator.state.topic.prune.interval.ms':
    'Interval in ms at which obsolete records are pruned from __share_group_state.',
  'share.coordinator.state.topic.replication.factor': 'Replication factor of __share_group_state.',
  'share.coordinator.state.topic.segment.bytes': 'Segment size of __share_group_state.',
  'share.coordinator.threads': 'Number of share coordinator threads.',
  'share.coordinator.write.timeout.ms':
    'Time in ms to wait for a share coordinator write to be replicated.',
  'share.fetch.purgatory.purge.interval.requests':
    'Purge interval of the ShareFetch purgatory, in requests.',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms':
    'Interval in ms between checks for timed-out transactions.',
  'transaction.max.timeout.ms': 'Maximum transaction timeout in ms that a producer can request.',
  'transaction.partition.verification.enable':
    'Whether a leader verifies with the coordinator that a transaction is open before appending its records.',
  'transaction.remove.expired.transaction.cleanup.interval.ms':
    'Interval in ms between checks for expired transactional ids.',
  'transaction.state.log.load.buffer.size': 'Read size in bytes when loading transactions.',
  'transaction.state.log.min.isr': 'min.insync.replicas of __transaction_state.',
  'transaction.state.log.num.partitions':
    'Number of partitions of __transaction_state. Do not change it after deployment.',
  'transaction.state.log.replication.factor': 'Replication factor of __transaction_state.',
  'transaction.state.log.segment.bytes': 'Segment size of __transaction_state.',
  'transaction.two.phase.commit.enable':
    'Whether producers can use two-phase commit, whose transactions do not time out.',
  'transactional.id.expiration.ms':
    'Time in ms without a transaction after which a transactional id expires.',
}
