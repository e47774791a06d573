import { className, INT_MAX, int, list, long, string } from '../config-def.ts'
import { atLeast, listOf } from '../validators.ts'

/** Listeners, connections, threads, fetching, quotas and metrics. */
export const networkConfigs = {
  'advertised.listeners': list(null, 'HIGH', {
    description: 'Addresses advertised to clients. Defaults to listeners.',
    validator: listOf({ nullAllowed: true }),
  }),
  'alter.log.dirs.replication.quota.window.num': int(11, 'LOW', {
    description: 'Number of samples for the quota on moves between log directories.',
    validator: atLeast(1),
  }),
  'alter.log.dirs.replication.quota.window.size.seconds': int(1, 'LOW', {
    description: 'Sample length in seconds for the quota on moves between log directories.',
    validator: atLeast(1),
  }),
  'background.threads': int(10, 'HIGH', {
    description: 'Number of threads for background tasks.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'client.quota.callback.class': className(null, 'LOW', {
    description: 'Java class that determines client quotas.',
    ignored: true,
  }),
  'config.providers': list([], 'LOW', {
    description:
      'Names of the providers that resolve variables in other settings. Only the value at startup is used.',
    validator: listOf({ emptyAllowed: true }),
    update: 'cluster-wide',
  }),
  'connection.failed.authentication.delay.ms': int(100, 'LOW', {
    description: 'Delay in ms before closing a connection after failed authentication.',
    validator: atLeast(0),
  }),
  'connections.max.idle.ms': long(600_000, 'MEDIUM', {
    description: 'Time in ms after which an idle connection is closed.',
  }),
  'delete.records.purgatory.purge.interval.requests': int(1, 'MEDIUM', {
    description: 'Purge interval of the DeleteRecords purgatory, in requests.',
    ignored: true,
  }),
  'early.start.listeners': list(null, 'HIGH', {
    description: 'Listeners that start before the authorizer is ready.',
    validator: listOf({ emptyAllowed: true, nullAllowed: true }),
    ignored: true,
  }),
  'fetch.max.bytes': int(57_671_680, 'MEDIUM', {
    description: 'Maximum size in bytes of a fetch response.',
    validator: atLeast(1024),
  }),
  'fetch.purgatory.purge.interval.requests': int(1000, 'MEDIUM', {
    description: 'Purge interval of the Fetch purgatory, in requests.',
    ignored: true,
  }),
  'inter.broker.listener.name': string(null, 'MEDIUM', {
    description: 'The listener used for communication between brokers.',
  }),
  'kafka.metrics.polling.interval.secs': int(10, 'LOW', {
    description: 'Polling interval in seconds for legacy metrics reporters.',
    validator: atLeast(1),
    ignored: true,
  }),
  'kafka.metrics.reporters': list([], 'LOW', {
    description: 'Java classes of legacy metrics reporters.',
    validator: listOf({ emptyAllowed: true }),
    ignored: true,
  }),
  'listener.security.protocol.map': string(
    'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'LOW',
    {
      description: 'The security protocol of each listener, as NAME:PROTOCOL.',
      update: 'per-broker',
      ignoresUpdates: true,
    },
  ),
  listeners: list(['PLAINTEXT://:9092'], 'HIGH', {
    description: 'Addresses to listen on, as NAME://host:port.',
    validator: listOf({}),
    update: 'per-broker',
    ignoresUpdates: true,
  }),
  'max.connection.creation.rate': int(INT_MAX, 'MEDIUM', {
    description: 'Maximum number of new connections per second.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'max.connections': int(INT_MAX, 'MEDIUM', {
    description: 'Maximum number of open connections.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'max.connections.per.ip': int(INT_MAX, 'MEDIUM', {
    description: 'Maximum number of open connections per IP address.',
    validator: atLeast(0),
    update: 'cluster-wide',
  }),
  'max.connections.per.ip.overrides': string('', 'MEDIUM', {
    description: 'Per-host overrides of max.connections.per.ip, as host:count.',
    update: 'cluster-wide',
  }),
  'max.incremental.fetch.session.cache.slots': int(1000, 'MEDIUM', {
    description: 'Maximum number of incremental fetch sessions.',
    validator: atLeast(0),
  }),
  'max.request.partition.size.limit': int(2000, 'MEDIUM', {
    description: 'Maximum number of partitions in a DescribeTopicPartitions response.',
    validator: atLeast(1),
  }),
  'metric.reporters': list(['org.apache.kafka.common.metrics.JmxReporter'], 'LOW', {
    description: 'Java classes that report metrics.',
    validator: listOf({ emptyAllowed: true }),
    update: 'cluster-wide',
    ignored: true,
  }),
  'metrics.num.samples': int(2, 'LOW', {
    description: 'Number of samples used to compute metrics.',
    validator: atLeast(1),
    ignored: true,
  }),
  'metrics.recording.level': string('INFO', 'LOW', {
    description: 'The level of detail at which metrics are recorded.',
    ignored: true,
  }),
  'metrics.sample.window.ms': long(30_000, 'LOW', {
    description: 'Length in ms of a metrics sample.',
    validator: atLeast(1),
    ignored: true,
  }),
  'num.io.threads': int(8, 'HIGH', {
    description: 'Number of request handler threads.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'num.network.threads': int(3, 'HIGH', {
    description: 'Number of network threads per listener.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'num.replica.alter.log.dirs.threads': int(null, 'HIGH', {
    description:
      'Maximum number of concurrent replica moves between log directories. Defaults to the number of log directories.',
  }),
  'num.replica.fetchers': int(1, 'HIGH', {
    description: 'Number of replica fetchers per source broker.',
    validator: atLeast(1),
    update: 'cluster-wide',
  }),
  'producer.purgatory.purge.interval.requests': int(1000, 'MEDIUM', {
    description: 'Purge interval of the Produce purgatory, in requests.',
    ignored: true,
  }),
  'queued.max.request.bytes': long(-1, 'MEDIUM', {
    description:
      'Number of queued request bytes at which the broker stops reading; -1 selects 64 MiB.',
  }),
  'queued.max.requests': int(500, 'HIGH', {
    description: 'Number of queued requests at which the broker stops reading.',
    validator: atLeast(1),
    ignored: true,
  }),
  'quota.window.num': int(11, 'LOW', {
    description: 'Number of samples for client quotas.',
    validator: atLeast(1),
  }),
  'quota.window.size.seconds': int(1, 'LOW', {
    description: 'Sample length in seconds for client quotas.',
    validator: atLeast(1),
  }),
  'replica.fetch.backoff.ms': int(1000, 'MEDIUM', {
    description: 'Time in ms that a follower waits after a failed fetch.',
    validator: atLeast(0),
  }),
  'replica.fetch.max.bytes': int(1_048_576, 'MEDIUM', {
    description: 'Maximum number of bytes per partition in a follower fetch.',
    validator: atLeast(0),
  }),
  'replica.fetch.min.bytes': int(1, 'HIGH', {
    description: 'Minimum number of bytes that a follower fetch waits for.',
  }),
  'replica.fetch.response.max.bytes': int(10_485_760, 'MEDIUM', {
    description: 'Maximum total number of bytes in a follower fetch.',
    validator: atLeast(0),
  }),
  'replica.fetch.wait.max.ms': int(500, 'HIGH', {
    description: 'Maximum time in ms that a follower fetch waits for records.',
  }),
  'replica.high.watermark.checkpoint.interval.ms': long(5000, 'HIGH', {
    description: 'Interval in ms between high watermark checkpoints.',
  }),
  'replica.lag.time.max.ms': long(30_000, 'HIGH', {
    description: 'Time in ms that a follower can lag before it is removed from the ISR.',
  }),
  'replica.selector.class': string(null, 'MEDIUM', {
    description:
      'Selects the replica that a consumer reads from. The default is the leader; org.apache.kafka.common.replica.RackAwareReplicaSelector prefers a replica in the same rack.',
  }),
  'replica.socket.receive.buffer.bytes': int(65_536, 'HIGH', {
    description: 'Socket receive buffer size for replication.',
    ignored: true,
  }),
  'replica.socket.timeout.ms': int(30_000, 'HIGH', {
    description: 'Time in ms that a follower waits for a response.',
  }),
  'replication.quota.window.num': int(11, 'LOW', {
    description: 'Number of samples for replication quotas.',
    validator: atLeast(1),
  }),
  'replication.quota.window.size.seconds': int(1, 'LOW', {
    description: 'Sample length in seconds for replication quotas.',
    validator: atLeast(1),
  }),
  'request.timeout.ms': int(30_000, 'HIGH', {
    description: 'Time in ms that this node waits for a response to its own requests.',
  }),
  'socket.connection.setup.timeout.max.ms': long(30_000, 'MEDIUM', {
    description: 'Maximum timeout in ms for establishing a connection.',
    ignored: true,
  }),
  'socket.connection.setup.timeout.ms': long(10_000, 'MEDIUM', {
    description: 'Initial timeout in ms for establishing a connection.',
    ignored: true,
  }),
  'socket.listen.backlog.size': int(50, 'MEDIUM', {
    description: 'Maximum number of connections waiting to be accepted.',
    validator: atLeast(1),
    ignored: true,
  }),
  'socket.receive.buffer.bytes': int(102_400, 'HIGH', {
    description: 'Socket receive buffer size; -1 for the OS default.',
    ignored: true,
  }),
  'socket.request.max.bytes': int(104_857_600, 'HIGH', {
    description: 'Maximum size in bytes of a request.',
    validator: atLeast(1),
  }),
  'socket.send.buffer.bytes': int(102_400, 'HIGH', {
    description: 'Socket send buffer size; -1 for the OS default.',
    ignored: true,
  }),
  'telemetry.max.bytes': int(1_048_576, 'LOW', {
    description: 'Maximum size in bytes of the metrics in one client push.',
    validator: atLeast(1),
  }),
}
