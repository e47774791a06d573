import { bool, int, LONG_MAX, list, long, REQUIRED, string } from '../config-def.ts'
import { atLeast, bootstrapServers, listOf, quorumVoters } from '../validators.ts'

/** The node, the controller quorum and the metadata log. */
export const quorumConfigs = {
  'auto.leader.rebalance.enable': bool(true, 'HIGH', {
    description: 'Whether leadership returns to preferred replicas automatically.',
  }),
  'broker.heartbeat.interval.ms': int(2000, 'MEDIUM', {
    description: 'Interval in ms between broker heartbeats to the controller.',
  }),
  'broker.id': int(-1, 'HIGH', { description: 'The older name of node.id.' }),
  'broker.rack': string(null, 'MEDIUM', {
    description: 'The rack of this broker, used for replica placement.',
  }),
  'broker.session.timeout.ms': int(9000, 'MEDIUM', {
    description: 'Time in ms without a heartbeat after which a broker is fenced.',
  }),
  'controlled.shutdown.enable': bool(true, 'MEDIUM', {
    description: 'Whether a broker transfers partition leadership before it shuts down.',
  }),
  'controller.listener.names': list(REQUIRED, 'HIGH', {
    description: 'Names of the controller listeners. Nodes connect to the first.',
    validator: listOf({}),
  }),
  'controller.performance.always.log.threshold.ms': long(2000, 'MEDIUM', {
    description: 'Duration in ms above which a controller event is always logged.',
    validator: atLeast(0),
    internal: true,
    ignored: true,
  }),
  'controller.performance.sample.period.ms': long(60_000, 'MEDIUM', {
    description: 'Interval in ms between reports of the slowest controller event.',
    validator: atLeast(100),
    internal: true,
    ignored: true,
  }),
  'controller.quorum.append.linger.ms': int(25, 'MEDIUM', {
    description: 'Time in ms that the quorum leader batches records before flushing them.',
    validator: atLeast(0),
    ignored: true,
  }),
  'controller.quorum.auto.join.enable': bool(false, 'LOW', {
    description: 'Whether a controller joins the voter set automatically.',
  }),
  'controller.quorum.bootstrap.servers': list([], 'HIGH', {
    description: 'Addresses for discovering the quorum, as host:port.',
    validator: bootstrapServers,
  }),
  'controller.quorum.election.backoff.max.ms': int(1000, 'HIGH', {
    description: 'Maximum delay in ms between elections.',
    validator: atLeast(0),
  }),
  'controller.quorum.election.timeout.ms': int(1000, 'HIGH', {
    description: 'Time in ms after which an undecided election is retried.',
    validator: atLeast(0),
  }),
  'controller.quorum.fetch.max.bytes': int(1_048_576, 'LOW', {
    description: 'Maximum number of bytes in a metadata log fetch.',
    validator: atLeast(1),
  }),
  'controller.quorum.fetch.snapshot.max.bytes': int(1_048_576, 'LOW', {
    description: 'Maximum number of bytes in a metadata snapshot fetch.',
    validator: atLeast(1),
  }),
  'controller.quorum.fetch.timeout.ms': int(2000, 'HIGH', {
    description:
      'Time in ms without a response from the leader after which a voter starts an election.',
    validator: atLeast(0),
  }),
  'controller.quorum.request.timeout.ms': int(2000, 'MEDIUM', {
    description: 'Timeout in ms for quorum requests.',
    validator: atLeast(0),
  }),
  'controller.quorum.retry.backoff.ms': int(20, 'LOW', {
    description: 'Delay in ms before retrying a failed quorum request.',
    validator: atLeast(0),
  }),
  'controller.quorum.voters': list([], 'HIGH', {
    description: 'The voters of a static quorum, as id@host:port.',
    validator: quorumVoters,
  }),
  'controller.quota.window.num': int(11, 'LOW', {
    description: 'Number of samples for controller mutation quotas.',
    validator: atLeast(1),
  }),
  'controller.quota.window.size.seconds': int(1, 'LOW', {
    description: 'Sample length in seconds for controller mutation quotas.',
    validator: atLeast(1),
  }),
  'controller.socket.timeout.ms': int(30_000, 'MEDIUM', {
    description: 'Time in ms that a broker waits for a response from the controller.',
    ignored: true,
  }),
  'initial.broker.registration.timeout.ms': int(60_000, 'MEDIUM', {
    description: 'Time in ms that a starting broker waits to be registered.',
  }),
  'internal.metadata.delete.delay.millis': long(60_000, 'LOW', {
    description: 'Delay in ms before metadata log files are deleted.',
    internal: true,
    ignored: true,
  }),
  'internal.metadata.log.segment.bytes': int(null, 'LOW', {
    description: 'Segment size of the metadata log, for tests.',
    internal: true,
    ignored: true,
  }),
  'internal.metadata.max.batch.size.in.bytes': int(8_388_608, 'LOW', {
    description: 'Maximum size in bytes of a metadata log batch.',
    internal: true,
    ignored: true,
  }),
  'leader.imbalance.check.interval.seconds': long(300, 'HIGH', {
    description: 'Interval in seconds between checks for non-preferred leaders.',
    validator: atLeast(1),
  }),
  'metadata.log.dir': string(null, 'HIGH', {
    description: 'Directory of the metadata log. Defaults to the first of log.dirs.',
  }),
  'metadata.log.max.record.bytes.between.snapshots': long(20_971_520, 'HIGH', {
    description: 'Number of metadata bytes after which a new snapshot is written.',
    validator: atLeast(1),
  }),
  'metadata.log.max.snapshot.interval.ms': long(3_600_000, 'HIGH', {
    description: 'Time in ms after which a new metadata snapshot is written.',
    validator: atLeast(0),
  }),
  'metadata.log.segment.bytes': int(1_073_741_824, 'HIGH', {
    description: 'Segment size of the metadata log. Unless it is set, samsa rolls at 1 MiB.',
    validator: atLeast(8_388_608),
  }),
  'metadata.log.segment.ms': long(604_800_000, 'HIGH', {
    description: 'Time in ms after which the metadata log rolls a new segment.',
  }),
  'metadata.max.idle.interval.ms': int(500, 'LOW', {
    description: 'Idle time in ms after which the controller writes a no-op record.',
    validator: atLeast(0),
  }),
  'metadata.max.retention.bytes': long(104_857_600, 'HIGH', {
    description: 'Maximum combined size of the metadata log and its snapshots.',
  }),
  'metadata.max.retention.ms': long(604_800_000, 'HIGH', {
    description: 'Retention time in ms for the metadata log and its snapshots.',
  }),
  'node.id': int(REQUIRED, 'HIGH', {
    description: 'The unique id of this node.',
    validator: atLeast(0),
  }),
  'process.roles': list(REQUIRED, 'HIGH', {
    description: 'The roles of this node: broker, controller, or both.',
    validator: listOf({ allowed: ['broker', 'controller'] }),
  }),
  'server.max.startup.time.ms': long(LONG_MAX, 'MEDIUM', {
    description: 'Startup timeout of a node in ms.',
    validator: atLeast(0),
    internal: true,
    ignored: true,
  }),
  'unstable.api.versions.enable': bool(false, 'HIGH', {
    description: 'Whether unstable API versions are enabled.',
    internal: true,
    ignored: true,
  }),
  'unstable.feature.versions.enable': bool(false, 'HIGH', {
    description: 'Whether unstable feature levels can be set.',
    internal: true,
    ignored: true,
  }),
}
