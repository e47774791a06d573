import type { Logger } from '../env/logger.js'
import type { BrokerConfig } from '../metadata/config/broker-config.js'
import { type BrokerConfigName, brokerConfigs } from '../metadata/config/broker-configs.js'
import { isProviderSetting } from '../metadata/config/config-providers.js'
import { formatValue, parseKey } from '../metadata/config/parse.js'
import { withoutListenerPrefix } from '../metadata/config/synonyms.js'
import { unknownNamesText } from '../metadata/config/unknown-names.js'
import { isScram } from '../security/sasl/scram/mechanism.js'
import { KNOWN_CLASSES } from './supported-config.js'

/** The settings that samsa implements. Others are accepted and described to clients, but have no effect. */
export const IMPLEMENTED_CONFIGS: ReadonlySet<string> = new Set<BrokerConfigName>([
  'add.partitions.to.txn.retry.backoff.max.ms',
  'add.partitions.to.txn.retry.backoff.ms',
  'advertised.listeners',
  'alter.log.dirs.replication.quota.window.num',
  'alter.log.dirs.replication.quota.window.size.seconds',
  'authorizer.class.name',
  'auto.create.topics.enable',
  'auto.leader.rebalance.enable',
  'broker.heartbeat.interval.ms',
  'broker.id',
  'broker.rack',
  'broker.session.timeout.ms',
  'compression.gzip.level',
  'compression.lz4.level',
  'compression.type',
  'compression.zstd.level',
  'config.providers',
  'connection.failed.authentication.delay.ms',
  'connections.max.idle.ms',
  'connections.max.reauth.ms',
  'controlled.shutdown.enable',
  'controller.listener.names',
  'controller.quorum.auto.join.enable',
  'controller.quorum.bootstrap.servers',
  'controller.quorum.election.backoff.max.ms',
  'controller.quorum.election.timeout.ms',
  'controller.quorum.fetch.max.bytes',
  'controller.quorum.fetch.snapshot.max.bytes',
  'controller.quorum.fetch.timeout.ms',
  'controller.quorum.request.timeout.ms',
  'controller.quorum.retry.backoff.ms',
  'controller.quorum.voters',
  'controller.quota.window.num',
  'controller.quota.window.size.seconds',
  'cordoned.log.dirs',
  'default.replication.factor',
  'delegation.token.expiry.check.interval.ms',
  'delegation.token.expiry.time.ms',
  'delegation.token.max.lifetime.ms',
  'delegation.token.secret.key',
  'delete.topic.enable',
  'errors.deadletterqueue.auto.create.topics.enable',
  'errors.deadletterqueue.topic.name.prefix',
  'fetch.max.bytes',
  'group.consumer.assignment.interval.ms',
  'group.consumer.assignors',
  'group.consumer.heartbeat.interval.ms',
  'group.consumer.max.assignment.interval.ms',
  'group.consumer.max.heartbeat.interval.ms',
  'group.consumer.max.session.timeout.ms',
  'group.consumer.max.size',
  'group.consumer.migration.policy',
  'group.consumer.min.assignment.interval.ms',
  'group.consumer.min.heartbeat.interval.ms',
  'group.consumer.min.session.timeout.ms',
  'group.consumer.regex.refresh.interval.ms',
  'group.consumer.session.timeout.ms',
  'group.coordinator.rebalance.protocols',
  'group.initial.rebalance.delay.ms',
  'group.max.session.timeout.ms',
  'group.max.size',
  'group.min.session.timeout.ms',
  'group.share.assignment.interval.ms',
  'group.share.assignors',
  'group.share.delivery.count.limit',
  'group.share.heartbeat.interval.ms',
  'group.share.initialize.retry.interval.ms',
  'group.share.max.assignment.interval.ms',
  'group.share.max.delivery.count.limit',
  'group.share.max.heartbeat.interval.ms',
  'group.share.max.partition.max.record.locks',
  'group.share.max.record.lock.duration.ms',
  'group.share.max.session.timeout.ms',
  'group.share.max.share.sessions',
  'group.share.max.size',
  'group.share.min.assignment.interval.ms',
  'group.share.min.delivery.count.limit',
  'group.share.min.heartbeat.interval.ms',
  'group.share.min.partition.max.record.locks',
  'group.share.min.record.lock.duration.ms',
  'group.share.min.session.timeout.ms',
  'group.share.partition.max.record.locks',
  'group.share.record.lock.duration.ms',
  'group.share.session.timeout.ms',
  'group.streams.acceptable.recovery.lag',
  'group.streams.assignment.interval.ms',
  'group.streams.assignors',
  'group.streams.heartbeat.interval.ms',
  'group.streams.initial.rebalance.delay.ms',
  'group.streams.max.assignment.interval.ms',
  'group.streams.max.heartbeat.interval.ms',
  'group.streams.max.session.timeout.ms',
  'group.streams.max.size',
  'group.streams.max.standby.replicas',
  'group.streams.min.assignment.interval.ms',
  'group.streams.min.heartbeat.interval.ms',
  'group.streams.min.session.timeout.ms',
  'group.streams.min.task.offset.interval.ms',
  'group.streams.num.standby.replicas',
  'group.streams.rack.aware.assignment.tags',
  'group.streams.session.timeout.ms',
  'group.streams.task.offset.interval.ms',
  'initial.broker.registration.timeout.ms',
  'inter.broker.listener.name',
  'leader.imbalance.check.interval.seconds',
  'listener.security.protocol.map',
  'listeners',
  'log.cleaner.backoff.ms',
  'log.cleaner.dedupe.buffer.size',
  'log.cleaner.delete.retention.ms',
  'log.cleaner.enable',
  'log.cleaner.io.buffer.load.factor',
  'log.cleaner.io.buffer.size',
  'log.cleaner.io.max.bytes.per.second',
  'log.cleaner.max.compaction.lag.ms',
  'log.cleaner.min.cleanable.ratio',
  'log.cleaner.min.compaction.lag.ms',
  'log.cleanup.policy',
  'log.dir',
  'log.dirs',
  'log.flush.interval.messages',
  'log.flush.interval.ms',
  'log.flush.offset.checkpoint.interval.ms',
  'log.flush.scheduler.interval.ms',
  'log.flush.start.offset.checkpoint.interval.ms',
  'log.index.interval.bytes',
  'log.index.size.max.bytes',
  'log.initial.task.delay.ms',
  'log.message.timestamp.after.max.ms',
  'log.message.timestamp.before.max.ms',
  'log.message.timestamp.type',
  'log.retention.bytes',
  'log.retention.check.interval.ms',
  'log.retention.hours',
  'log.retention.minutes',
  'log.retention.ms',
  'log.roll.hours',
  'log.roll.jitter.hours',
  'log.roll.jitter.ms',
  'log.roll.ms',
  'log.segment.bytes',
  'log.segment.delete.delay.ms',
  'max.connection.creation.rate',
  'max.connections',
  'max.connections.per.ip',
  'max.connections.per.ip.overrides',
  'max.decompressed.message.bytes',
  'max.incremental.fetch.session.cache.slots',
  'max.request.partition.size.limit',
  'message.max.bytes',
  'metadata.log.dir',
  'metadata.log.max.record.bytes.between.snapshots',
  'metadata.log.max.snapshot.interval.ms',
  'metadata.log.segment.bytes',
  'metadata.log.segment.ms',
  'metadata.max.idle.interval.ms',
  'metadata.max.retention.bytes',
  'metadata.max.retention.ms',
  'min.insync.replicas',
  'node.id',
  'num.partitions',
  'num.replica.alter.log.dirs.threads',
  'num.replica.fetchers',
  'offset.metadata.max.bytes',
  'offsets.commit.timeout.ms',
  'offsets.load.buffer.size',
  'offsets.retention.check.interval.ms',
  'offsets.retention.minutes',
  'offsets.topic.compression.codec',
  'offsets.topic.num.partitions',
  'offsets.topic.replication.factor',
  'offsets.topic.segment.bytes',
  'principal.builder.class',
  'process.roles',
  'producer.id.expiration.check.interval.ms',
  'producer.id.expiration.ms',
  'queued.max.request.bytes',
  'quota.window.num',
  'quota.window.size.seconds',
  'replica.fetch.backoff.ms',
  'replica.fetch.max.bytes',
  'replica.fetch.min.bytes',
  'replica.fetch.response.max.bytes',
  'replica.fetch.wait.max.ms',
  'replica.high.watermark.checkpoint.interval.ms',
  'replica.lag.time.max.ms',
  'replica.selector.class',
  'replica.socket.timeout.ms',
  'replication.quota.window.num',
  'replication.quota.window.size.seconds',
  'request.timeout.ms',
  'sasl.enabled.mechanisms',
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.mechanism.controller.protocol',
  'sasl.mechanism.inter.broker.protocol',
  'sasl.oauthbearer.allow.unverified.audience',
  'sasl.oauthbearer.allow.unverified.issuer',
  'sasl.oauthbearer.client.credentials.client.id',
  'sasl.oauthbearer.client.credentials.client.secret',
  'sasl.oauthbearer.clock.skew.seconds',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.jwks.endpoint.refresh.ms',
  'sasl.oauthbearer.jwks.endpoint.url',
  'sasl.oauthbearer.scope',
  'sasl.oauthbearer.scope.claim.name',
  'sasl.oauthbearer.sub.claim.name',
  'sasl.oauthbearer.token.endpoint.url',
  'sasl.server.callback.handler.class',
  'sasl.server.max.receive.size',
  'security.inter.broker.protocol',
  'share.coordinator.cold.partition.snapshot.interval.ms',
  'share.coordinator.load.buffer.size',
  'share.coordinator.snapshot.update.records.per.snapshot',
  'share.coordinator.state.topic.compression.codec',
  'share.coordinator.state.topic.min.isr',
  'share.coordinator.state.topic.num.partitions',
  'share.coordinator.state.topic.prune.interval.ms',
  'share.coordinator.state.topic.replication.factor',
  'share.coordinator.state.topic.segment.bytes',
  'share.coordinator.write.timeout.ms',
  'socket.request.max.bytes',
  'ssl.allow.dn.changes',
  'ssl.allow.san.changes',
  'ssl.cipher.suites',
  'ssl.client.auth',
  'ssl.enabled.protocols',
  'ssl.endpoint.identification.algorithm',
  'ssl.engine.factory.class',
  'ssl.key.password',
  'ssl.keystore.certificate.chain',
  'ssl.keystore.key',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.keystore.type',
  'ssl.principal.mapping.rules',
  'ssl.protocol',
  'ssl.truststore.certificates',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.type',
  'telemetry.max.bytes',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms',
  'transaction.max.timeout.ms',
  'transaction.partition.verification.enable',
  'transaction.remove.expired.transaction.cleanup.interval.ms',
  'transaction.state.log.load.buffer.size',
  'transaction.state.log.min.isr',
  'transaction.state.log.num.partitions',
  'transaction.state.log.replication.factor',
  'transaction.state.log.segment.bytes',
  'transaction.two.phase.commit.enable',
  'transactional.id.expiration.ms',
  'unclean.leader.election.enable',
  'unclean.leader.election.interval.ms',
])

/** Settings for which a single node can satisfy only the value 1. */
const REPLICATION_FACTORS: readonly BrokerConfigName[] = [
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'default.replication.factor',
]

const CONTROLLER_MECHANISM = 'sasl.mechanism.controller.protocol'
/** Settings that a `listener.name.NAME.` prefix can override. */
const PER_LISTENER =
  /^(ssl\.|sasl\.|(max\.connections|max\.connection\.creation\.rate|connections\.max\.reauth\.ms)$)/
/** Settings that a `listener.name.NAME.MECHANISM.` prefix can override. */
const PER_MECHANISM = /^(sasl\.|connections\.max\.reauth\.ms$)/
const CALLBACK_HANDLER = /^sasl\.(server|login)\.callback\.handler\.class$/
const JAVA_CLASS = /\.class(\.name)?$/

/** Warns about settings that are unknown, have no effect or cannot work. */
export function reportConfig(config: BrokerConfig, logger: Logger): void {
  const unknown = config.unknownNames()
  if (unknown.length > 0) {
    logger.warn({ configs: unknown }, unknownNamesText(unknown))
  }
  reportIneffective(config.originals, logger)
  if (needsScramToElect(config)) {
    logger.warn(
      { config: CONTROLLER_MECHANISM },
      `Controllers cannot authenticate to each other with SCRAM, because its credentials are available only after a leader election; set ${CONTROLLER_MECHANISM}=PLAIN`,
    )
  }
  for (const name of isSingleBroker(config) ? REPLICATION_FACTORS : []) {
    const factor = Number(config.get(name))
    if (factor <= 1) continue
    logger.warn(
      { config: name, value: factor },
      `${name}=${factor} is larger than the number of brokers (1), so these topics cannot be created; set it to 1`,
    )
  }
}

function needsScramToElect(config: BrokerConfig): boolean {
  const [listener] = config.get('controller.listener.names')
  const protocol = config.securityProtocols.get(listener?.toUpperCase() ?? '')
  return (
    config.hasRole('controller') &&
    !config.isOnlyVoter &&
    protocol?.startsWith('SASL_') === true &&
    isScram(config.get(CONTROLLER_MECHANISM))
  )
}

const isSingleBroker = (config: BrokerConfig): boolean =>
  config.hasRole('broker') && config.isOnlyVoter

/** Warns about dynamic settings that have changed and have no effect. */
export function reportDynamicConfig(
  previous: BrokerConfig,
  current: BrokerConfig,
  logger: Logger,
): void {
  const changed = new Map(
    [...current.originals].filter(([name, value]) => previous.originals.get(name) !== value),
  )
  reportIneffective(changed, logger)
  const configs = [...changed.keys()].filter(isProviderSetting)
  if (configs.length === 0) return
  logger.warn(
    { configs },
    `Config providers must be defined in the static configuration; ignoring: ${configs.join(', ')}`,
  )
}

function reportIneffective(settings: ReadonlyMap<string, string>, logger: Logger): void {
  const names = [...settings].flatMap(([name, value]) => (isIneffective(name, value) ? name : []))
  const report = (configs: readonly string[], message: string): void => {
    if (configs.length > 0) logger.warn({ configs }, `${message}: ${configs.join(', ')}`)
  }
  report(
    names.filter((name) => !JAVA_CLASS.test(name)),
    'samsa does not act on',
  )
  report(
    names.filter((name) => JAVA_CLASS.test(name)),
    'samsa cannot load Java classes, so these settings are not enforced',
  )
}

const isBrokerConfig = (name: string): name is BrokerConfigName =>
  Object.hasOwn(brokerConfigs, name)

function isIneffective(name: string, value: string): boolean {
  const unprefixed = withoutListenerPrefix(name)
  const hasMechanism = unprefixed !== undefined && !isBrokerConfig(unprefixed)
  const base = hasMechanism ? unprefixed.slice(unprefixed.indexOf('.') + 1) : (unprefixed ?? name)
  if (!isBrokerConfig(base)) return false
  const supportedClasses = KNOWN_CLASSES[base]
  if (supportedClasses !== undefined) return !supportedClasses.includes(value.trim())
  if (CALLBACK_HANDLER.test(base)) return !hasMechanism
  if (!IMPLEMENTED_CONFIGS.has(base)) return !isDefault(base, value)
  return unprefixed !== undefined && !(hasMechanism ? PER_MECHANISM : PER_LISTENER).test(base)
}

function isDefault(name: BrokerConfigName, value: string): boolean {
  const key = brokerConfigs[name]
  try {
    return (
      formatValue(parseKey(name, key, value), key.type) ===
      formatValue(key.defaultValue ?? null, key.type)
    )
  } catch {
    // Values with a listener prefix are validated only if that listener is used.
    return false
  }
}
