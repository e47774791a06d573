import { bool, className, INT_MAX, int, list, long, short, string } from '../config-def.ts'
import { atLeast, between, listOf, oneOfIgnoringCase } from '../validators.ts'

/** Group, transaction and share coordinators and their topics. */
export const coordinatorConfigs = {
  'add.partitions.to.txn.retry.backoff.max.ms': int(100, 'HIGH', {
    description: 'Maximum time in ms that a broker retries adding a partition to a transaction.',
    validator: atLeast(0),
  }),
  'add.partitions.to.txn.retry.backoff.ms': int(20, 'HIGH', {
    description: 'Delay in ms between attempts to add a partition to a transaction.',
    validator: atLeast(1),
  }),
  'errors.deadletterqueue.auto.create.topics.enable': bool(false, 'MEDIUM', {
    description: 'Whether the dead-letter topic of a share group is created if it does not exist.',
    update: 'cluster-wide',
  }),
  'errors.deadletterqueue.topic.name.prefix': string('dlq.', 'MEDIUM', {
    description: 'Required prefix of the names of dead-letter topics.',
    update: 'cluster-wide',
  }),
  'group.consumer.assignment.interval.ms': int(1000, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'group.consumer.assignor.offload.enable': bool(true, 'MEDIUM', {
    description: 'Whether assignments of consumer groups are computed in a background thread.',
    update: 'cluster-wide',
    internal: true,
    ignored: true,
  }),
  'group.consumer.assignors': list(['uniform', 'range'], 'MEDIUM', {
    description:
      'Server-side assignors for consumer groups: uniform, range. The first is the default.',
    validator: listOf({}),
  }),
  'group.consumer.heartbeat.interval.ms': int(5000, 'MEDIUM', { validator: atLeast(1) }),
  'group.consumer.max.assignment.interval.ms': int(15_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting consumer.assignment.interval.ms.',
    validator: atLeast(0),
  }),
  'group.consumer.max.heartbeat.interval.ms': int(15_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting consumer.heartbeat.interval.ms.',
    validator: atLeast(1),
  }),
  'group.consumer.max.session.timeout.ms': int(60_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting consumer.session.timeout.ms.',
    validator: atLeast(1),
  }),
  'group.consumer.max.size': int(INT_MAX, 'MEDIUM', {
    description: 'Maximum number of members in a consumer group.',
    validator: atLeast(1),
  }),
  'group.consumer.migration.policy': string('bidirectional', 'MEDIUM', {
    description:
      'Allowed online conversions between the classic and consumer protocols: bidirectional, upgrade, downgrade or disabled.',
    validator: oneOfIgnoringCase('DISABLED', 'DOWNGRADE', 'UPGRADE', 'BIDIRECTIONAL'),
  }),
  'group.consumer.min.assignment.interval.ms': int(0, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting consumer.assignment.interval.ms.',
    validator: atLeast(0),
  }),
  'group.consumer.min.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting consumer.heartbeat.interval.ms.',
    validator: atLeast(1),
  }),
  'group.consumer.min.session.timeout.ms': int(45_000, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting consumer.session.timeout.ms.',
    validator: atLeast(1),
  }),
  'group.consumer.regex.refresh.interval.ms': int(600_000, 'MEDIUM', {
    description: 'Interval in ms at which regular expression subscriptions are resolved again.',
    validator: atLeast(10_000),
    internal: true,
  }),
  'group.consumer.session.timeout.ms': int(45_000, 'MEDIUM', { validator: atLeast(1) }),
  'group.coordinator.append.linger.ms': int(-1, 'MEDIUM', {
    description:
      'Time in ms that the group coordinator batches records before appending them; -1 is adaptive.',
    validator: atLeast(-1),
    ignored: true,
  }),
  'group.coordinator.background.threads': int(2, 'HIGH', {
    description: 'Number of background threads for the group coordinator.',
    validator: atLeast(1),
    ignored: true,
  }),
  'group.coordinator.cached.buffer.max.bytes': int(1_048_588, 'MEDIUM', {
    description: 'Maximum size in bytes of an append buffer that the group coordinator reuses.',
    validator: atLeast(524_288),
    update: 'cluster-wide',
    ignored: true,
  }),
  'group.coordinator.rebalance.protocols': list(['classic', 'consumer', 'streams'], 'MEDIUM', {
    description: 'Enabled rebalance protocols: classic, consumer, share, streams.',
    validator: listOf({ allowed: ['consumer', 'classic', 'share', 'streams'] }),
  }),
  'group.coordinator.threads': int(4, 'HIGH', {
    description: 'Number of group coordinator threads.',
    validator: atLeast(1),
    ignored: true,
  }),
  'group.initial.rebalance.delay.ms': int(3000, 'MEDIUM', {
    description:
      'Time in ms that a new classic group waits for more members before its first rebalance.',
  }),
  'group.max.session.timeout.ms': int(1_800_000, 'MEDIUM', {
    description: 'Maximum session timeout in ms for members of classic groups.',
  }),
  'group.max.size': int(INT_MAX, 'MEDIUM', {
    description: 'Maximum number of members in a classic group.',
    validator: atLeast(1),
  }),
  'group.min.session.timeout.ms': int(6000, 'MEDIUM', {
    description: 'Minimum session timeout in ms for members of classic groups.',
  }),
  'group.share.assignment.interval.ms': int(1000, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'group.share.assignor.offload.enable': bool(true, 'MEDIUM', {
    description: 'Whether assignments of share groups are computed in a background thread.',
    update: 'cluster-wide',
    internal: true,
    ignored: true,
  }),
  'group.share.assignors': list(['simple'], 'MEDIUM', {
    description: 'The assignor of share groups: simple.',
    validator: listOf({}),
  }),
  'group.share.delivery.count.limit': int(5, 'MEDIUM', { validator: between(2, 10) }),
  'group.share.dlq.manager.class.name': string(
    'org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager',
    'MEDIUM',
    { description: 'Java class that writes to dead-letter topics.', internal: true, ignored: true },
  ),
  'group.share.heartbeat.interval.ms': int(5000, 'MEDIUM', { validator: atLeast(1) }),
  'group.share.initialize.retry.interval.ms': int(30_000, 'LOW', {
    description: 'Delay in ms between attempts to initialize a share partition.',
    validator: atLeast(1),
    internal: true,
  }),
  'group.share.max.assignment.interval.ms': int(15_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting share.assignment.interval.ms.',
    validator: atLeast(0),
  }),
  'group.share.max.delivery.count.limit': int(10, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting share.delivery.count.limit.',
    validator: between(5, 25),
  }),
  'group.share.max.heartbeat.interval.ms': int(15_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting share.heartbeat.interval.ms.',
    validator: atLeast(1),
  }),
  'group.share.max.partition.max.record.locks': int(4000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting share.partition.max.record.locks.',
    validator: between(2000, 10_000),
  }),
  'group.share.max.record.lock.duration.ms': int(60_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting share.record.lock.duration.ms.',
    validator: between(30_000, 3_600_000),
  }),
  'group.share.max.session.timeout.ms': int(60_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting share.session.timeout.ms.',
    validator: atLeast(1),
  }),
  'group.share.max.share.sessions': int(2000, 'MEDIUM', {
    description: 'Maximum number of share sessions per broker.',
    validator: atLeast(1),
  }),
  'group.share.max.size': int(200, 'MEDIUM', {
    description: 'Maximum number of members in a share group.',
    validator: between(1, 1000),
  }),
  'group.share.min.assignment.interval.ms': int(0, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting share.assignment.interval.ms.',
    validator: atLeast(0),
  }),
  'group.share.min.delivery.count.limit': int(2, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting share.delivery.count.limit.',
    validator: between(2, 5),
  }),
  'group.share.min.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting share.heartbeat.interval.ms.',
    validator: atLeast(1),
  }),
  'group.share.min.partition.max.record.locks': int(100, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting share.partition.max.record.locks.',
    validator: between(100, 2000),
  }),
  'group.share.min.record.lock.duration.ms': int(15_000, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting share.record.lock.duration.ms.',
    validator: between(1000, 30_000),
  }),
  'group.share.min.session.timeout.ms': int(45_000, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting share.session.timeout.ms.',
    validator: atLeast(1),
  }),
  'group.share.partition.max.record.locks': int(2000, 'MEDIUM', {
    validator: between(100, 10_000),
  }),
  'group.share.persister.class.name': string(
    'org.apache.kafka.server.share.persister.DefaultStatePersister',
    'MEDIUM',
    { description: 'Java class that persists share group state.', internal: true, ignored: true },
  ),
  'group.share.record.lock.duration.ms': int(30_000, 'MEDIUM', {
    validator: between(1000, 3_600_000),
  }),
  'group.share.session.timeout.ms': int(45_000, 'MEDIUM', { validator: atLeast(1) }),
  'group.streams.acceptable.recovery.lag': long(10_000, 'MEDIUM', {
    description: 'Lag in records up to which a streams member treats a task as caught up.',
    validator: atLeast(0),
    internal: true,
  }),
  'group.streams.assignment.interval.ms': int(1000, 'MEDIUM', {
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'group.streams.assignor.offload.enable': bool(true, 'MEDIUM', {
    description: 'Whether assignments of streams groups are computed in a background thread.',
    update: 'cluster-wide',
    internal: true,
    ignored: true,
  }),
  'group.streams.assignors': list(['sticky'], 'MEDIUM', {
    description: 'Task assignors for streams groups. Only sticky is supported.',
    validator: listOf({}),
  }),
  'group.streams.heartbeat.interval.ms': int(5000, 'MEDIUM', { validator: atLeast(1) }),
  'group.streams.initial.rebalance.delay.ms': int(3000, 'MEDIUM', { validator: atLeast(0) }),
  'group.streams.max.assignment.interval.ms': int(15_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting streams.assignment.interval.ms.',
    validator: atLeast(0),
  }),
  'group.streams.max.heartbeat.interval.ms': int(15_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting streams.heartbeat.interval.ms.',
    validator: atLeast(1),
  }),
  'group.streams.max.session.timeout.ms': int(60_000, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting streams.session.timeout.ms.',
    validator: atLeast(1),
  }),
  'group.streams.max.size': int(INT_MAX, 'MEDIUM', {
    description: 'Maximum number of members in a streams group.',
    validator: atLeast(1),
  }),
  'group.streams.max.standby.replicas': int(2, 'MEDIUM', {
    description: 'Maximum allowed value of the group setting streams.num.standby.replicas.',
    validator: atLeast(0),
  }),
  'group.streams.max.warmup.replicas': int(20, 'MEDIUM', {
    description: 'Highest number of warm-up tasks that a streams group may configure.',
    validator: atLeast(0),
    internal: true,
    ignored: true,
  }),
  'group.streams.min.assignment.interval.ms': int(0, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting streams.assignment.interval.ms.',
    validator: atLeast(0),
  }),
  'group.streams.min.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting streams.heartbeat.interval.ms.',
    validator: atLeast(1),
  }),
  'group.streams.min.session.timeout.ms': int(45_000, 'MEDIUM', {
    description: 'Minimum allowed value of the group setting streams.session.timeout.ms.',
    validator: atLeast(1),
  }),
  'group.streams.min.task.offset.interval.ms': int(15_000, 'MEDIUM', {
    description: 'Lowest task offset interval in ms that a streams group may configure.',
    validator: atLeast(1),
    internal: true,
  }),
  'group.streams.num.standby.replicas': int(0, 'MEDIUM', { validator: atLeast(0) }),
  'group.streams.num.warmup.replicas': int(2, 'MEDIUM', {
    description:
      'Maximum number of warm-up tasks in a streams group. Kafka 4.4 does not assign any yet.',
    validator: atLeast(0),
    internal: true,
    ignored: true,
  }),
  'group.streams.rack.aware.assignment.tags': list([], 'LOW', {
    description:
      'Client tags that members of streams groups should set. Members without them receive a warning.',
    validator: listOf({ emptyAllowed: true }),
  }),
  'group.streams.session.timeout.ms': int(45_000, 'MEDIUM', { validator: atLeast(1) }),
  'group.streams.task.offset.interval.ms': int(60_000, 'MEDIUM', {
    description: 'Interval in ms at which streams members report the offsets of their tasks.',
    validator: atLeast(1),
    internal: true,
  }),
  'group.streams.topology.description.plugin.class': className(null, 'MEDIUM', {
    description: 'Java class that stores the topology descriptions of streams groups.',
    ignored: true,
  }),
  'offset.metadata.max.bytes': int(4096, 'HIGH', {
    description: 'Maximum size in bytes of the metadata in an offset commit.',
  }),
  'offsets.commit.timeout.ms': int(5000, 'HIGH', {
    description: 'Time in ms to wait for an offset commit to be replicated.',
    validator: atLeast(1),
  }),
  'offsets.load.buffer.size': int(5_242_880, 'HIGH', {
    description: 'Read size in bytes when loading groups and offsets.',
    validator: atLeast(1),
  }),
  'offsets.retention.check.interval.ms': long(600_000, 'HIGH', {
    description: 'Interval in ms between checks for expired offsets.',
    validator: atLeast(1),
  }),
  'offsets.retention.minutes': int(10_080, 'HIGH', {
    description: 'Time in minutes that committed offsets are retained after a group becomes empty.',
    validator: atLeast(1),
  }),
  'offsets.topic.compression.codec': int(0, 'HIGH', {
    description:
      'Compression codec of __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  }),
  'offsets.topic.num.partitions': int(50, 'HIGH', {
    description: 'Number of partitions of __consumer_offsets. Do not change it after deployment.',
    validator: atLeast(1),
  }),
  'offsets.topic.replication.factor': short(3, 'HIGH', {
    description: 'Replication factor of __consumer_offsets.',
    validator: atLeast(1),
  }),
  'offsets.topic.segment.bytes': int(104_857_600, 'HIGH', {
    description: 'Segment size of __consumer_offsets.',
    validator: atLeast(1),
  }),
  'producer.id.expiration.check.interval.ms': int(600_000, 'LOW', {
    description: 'Interval in ms between checks for expired producer ids.',
    validator: atLeast(1),
    internal: true,
  }),
  'producer.id.expiration.ms': int(86_400_000, 'LOW', {
    description: 'Time in ms after its last write that a producer id expires from a partition.',
    validator: atLeast(1),
    update: 'cluster-wide',
  }),
  'share.coordinator.append.linger.ms': int(-1, 'MEDIUM', {
    description:
      'Time in ms that the share coordinator batches records before appending them; -1 is adaptive.',
    validator: atLeast(-1),
    ignored: true,
  }),
  'share.coordinator.cached.buffer.max.bytes': int(1_048_588, 'MEDIUM', {
    description: 'Maximum size in bytes of an append buffer that the share coordinator reuses.',
    validator: atLeast(524_288),
    update: 'cluster-wide',
    ignored: true,
  }),
  'share.coordinator.cold.partition.snapshot.interval.ms': int(300_000, 'LOW', {
    description: 'Interval in ms between snapshots of idle share partitions.',
    validator: atLeast(1),
    internal: true,
  }),
  'share.coordinator.load.buffer.size': int(5_242_880, 'HIGH', {
    description: 'Read size in bytes when loading share group state.',
    validator: atLeast(1),
  }),
  'share.coordinator.snapshot.update.records.per.snapshot': int(500, 'MEDIUM', {
    description: 'Number of state updates between snapshots of a share partition.',
    validator: between(0, 500),
  }),
  'share.coordinator.state.topic.compression.codec': int(0, 'HIGH', {
    description:
      'Compression codec of __share_group_state: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  }),
  'share.coordinator.state.topic.min.isr': short(2, 'HIGH', {
    description: 'min.insync.replicas of __share_group_state.',
    validator: atLeast(1),
  }),
  'share.coordinator.state.topic.num.partitions': int(50, 'HIGH', {
    description: 'Number of partitions of __share_group_state.',
    validator: atLeast(1),
  }),
  'share.coordinator.state.topic.prune.interval.ms': int(300_000, 'LOW', {
    description: 'Interval in ms at which obsolete records are pruned from __share_group_state.',
    validator: atLeast(1),
    internal: true,
  }),
  'share.coordinator.state.topic.replication.factor': short(3, 'HIGH', {
    description: 'Replication factor of __share_group_state.',
    validator: atLeast(1),
  }),
  'share.coordinator.state.topic.segment.bytes': int(104_857_600, 'HIGH', {
    description: 'Segment size of __share_group_state.',
    validator: atLeast(1),
  }),
  'share.coordinator.threads': int(1, 'MEDIUM', {
    description: 'Number of share coordinator threads.',
    validator: atLeast(1),
    ignored: true,
  }),
  'share.coordinator.write.timeout.ms': int(5000, 'HIGH', {
    description: 'Time in ms to wait for a share coordinator write to be replicated.',
    validator: atLeast(1),
  }),
  'share.fetch.purgatory.purge.interval.requests': int(1000, 'MEDIUM', {
    description: 'Purge interval of the ShareFetch purgatory, in requests.',
    ignored: true,
  }),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': int(10_000, 'LOW', {
    description: 'Interval in ms between checks for timed-out transactions.',
    validator: atLeast(1),
  }),
  'transaction.max.timeout.ms': int(900_000, 'HIGH', {
    description: 'Maximum transaction timeout in ms that a producer can request.',
    validator: atLeast(1),
  }),
  'transaction.partition.verification.enable': bool(true, 'LOW', {
    description:
      'Whether a leader verifies with the coordinator that a transaction is open before appending its records.',
    update: 'cluster-wide',
  }),
  'transaction.remove.expired.transaction.cleanup.interval.ms': int(3_600_000, 'LOW', {
    description: 'Interval in ms between checks for expired transactional ids.',
    validator: atLeast(1),
  }),
  'transaction.state.log.load.buffer.size': int(5_242_880, 'HIGH', {
    description: 'Read size in bytes when loading transactions.',
    validator: atLeast(1),
  }),
  'transaction.state.log.min.isr': int(2, 'HIGH', {
    description: 'min.insync.replicas of __transaction_state.',
    validator: atLeast(1),
  }),
  'transaction.state.log.num.partitions': int(50, 'HIGH', {
    description: 'Number of partitions of __transaction_state. Do not change it after deployment.',
    validator: atLeast(1),
  }),
  'transaction.state.log.replication.factor': short(3, 'HIGH', {
    description: 'Replication factor of __transaction_state.',
    validator: atLeast(1),
  }),
  'transaction.state.log.segment.bytes': int(104_857_600, 'HIGH', {
    description: 'Segment size of __transaction_state.',
    validator: atLeast(1),
  }),
  'transaction.two.phase.commit.enable': bool(false, 'LOW', {
    description: 'Whether producers can use two-phase commit, whose transactions do not time out.',
  }),
  'transactional.id.expiration.ms': int(604_800_000, 'HIGH', {
    description: 'Time in ms without a transaction after which a transactional id expires.',
    validator: atLeast(1),
  }),
}
