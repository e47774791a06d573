import type { brokerConfigs } from './broker-configs.ts'
import type { Config } from './config.ts'
import { ConfigException } from './config-exception.ts'
import type { Listener } from './listeners.ts'

/** The parts of `BrokerConfig` that the rules read. */
interface ValidatedConfig extends Pick<Config<typeof brokerConfigs>, 'get' | 'text'> {
  readonly nodeId: number
  readonly logDirs: readonly string[]
  readonly logRetentionMs: number
  readonly logRollMs: number
  readonly logRollJitterMs: number
  readonly quorumVoters: readonly { readonly id: number }[]
  readonly listeners: readonly Listener[]
  readonly brokerListeners: readonly Listener[]
  readonly controllerListeners: readonly Listener[]
  readonly advertisedBrokerListeners: readonly Listener[]
  readonly advertisedControllerListeners: readonly Listener[]
  readonly interBrokerListenerName: string
  hasRole(role: 'broker' | 'controller'): boolean
}

/** The wildcard of `cordoned.log.dirs`. */
export const ALL_DIRECTORIES = '*'
const MEBIBYTE = 1024 * 1024
/** Special value of `log.retention.*`. */
const UNLIMITED = -1
/** Special value of `log.local.retention.*`. */
export const SAME_AS_RETENTION = -2

function ensure(condition: boolean, message: string): void {
  if (!condition) throw new ConfigException(message)
}

/** Validates constraints between settings (Kafka's `KafkaConfig.validateValues`). */
export function validateBrokerConfig(config: ValidatedConfig): void {
  ensure(
    config.get('broker.id') === config.nodeId,
    'You must set `node.id` to the same value as `broker.id`.',
  )
  requireLogs(config)
  requireFetching(config)
  requireQuorum(config)
  if (config.hasRole('broker')) requireBrokerListeners(config)
  requireRoutable(config)
  requireConnections(config)
  requireGroups(config)
}

function requireLogs(config: ValidatedConfig): void {
  ensure(config.logRollMs >= 1, 'log.roll.ms must be greater than or equal to 1')
  ensure(config.logRollJitterMs >= 0, 'log.roll.jitter.ms must be greater than or equal to 0')
  const retentionMs = config.get('log.retention.ms') ?? config.logRetentionMs
  ensure(
    retentionMs !== 0 && config.logRetentionMs !== 0,
    'log.retention.ms must be unlimited (-1) or, greater than or equal to 1',
  )
  ensure(config.get('log.cleaner.threads') > 0, 'log.cleaner.threads must be at least 1')
  ensure(
    config.get('log.cleaner.dedupe.buffer.size') / config.get('log.cleaner.threads') > MEBIBYTE,
    'log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
  )
  requireCordoned(config)
}

function requireCordoned(config: ValidatedConfig): void {
  const cordoned = config.get('cordoned.log.dirs') ?? []
  if (cordoned.includes(ALL_DIRECTORIES)) {
    ensure(
      cordoned.length === 1,
      `When cordoned.log.dirs is set to ${ALL_DIRECTORIES}, it must not contain other values`,
    )
    return
  }
  const missing = cordoned.filter((path) => !config.logDirs.includes(path))
  ensure(
    missing.length === 0,
    'All entries in cordoned.log.dirs must be present in log.dirs or log.dir. ' +
      `Missing entries : ${missing.join(', ')}`,
  )
}

function requireFetching(config: ValidatedConfig): void {
  const waitMs = config.get('replica.fetch.wait.max.ms')
  ensure(
    waitMs <= config.get('replica.socket.timeout.ms'),
    'replica.socket.timeout.ms should always be at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts',
  )
  ensure(
    waitMs <= config.get('replica.lag.time.max.ms'),
    'replica.fetch.wait.max.ms should always be less than or equal to replica.lag.time.max.ms to prevent frequent changes in ISR',
  )
}

function requireQuorum(config: ValidatedConfig): void {
  const voters = config.quorumVoters.map(({ id }) => id)
  ensure(
    voters.length > 0 || config.get('controller.quorum.bootstrap.servers').length > 0,
    'If using process.roles, either controller.quorum.bootstrap.servers must contain the set of ' +
      'bootstrap controllers or controller.quorum.voters must contain a parseable set of controllers.',
  )
  ensure(
    config.hasRole('controller') || !config.get('controller.quorum.auto.join.enable'),
    "controller.quorum.auto.join.enable is only supported when process.roles contains the 'controller' role.",
  )
  const isVoter = voters.includes(config.nodeId)
  const votersText = `controller.quorum.voters=Set(${voters.join(', ')})`
  if (!config.hasRole('controller')) {
    ensure(
      !isVoter,
      `If process.roles contains just the 'broker' role, the node id ${config.nodeId} must not be included in the set of voters ${votersText}`,
    )
    ensure(
      config.controllerListeners.length === 0,
      "controller.listener.names must not contain a value appearing in the 'listeners' configuration when running KRaft with just the broker role",
    )
    return
  }
  if (!config.hasRole('broker')) {
    ensure(
      config.brokerListeners.length === 0,
      'The listeners config must only contain KRaft controller listeners from controller.listener.names when process.roles=controller',
    )
  }
  ensure(
    isVoter || voters.length === 0,
    `If process.roles contains the 'controller' role, the node id ${config.nodeId} must be included in the set of voters ${votersText}`,
  )
  ensure(
    config.advertisedControllerListeners.length > 0,
    "controller.listener.names must contain at least one value appearing in the 'listeners' configuration when running the KRaft controller role",
  )
  const names = config.listeners.map(({ name }) => name)
  ensure(
    config.get('controller.listener.names').every((name) => names.includes(name)),
    "controller.listener.names must only contain values appearing in the 'listeners' configuration when running the KRaft controller role",
  )
}

function requireBrokerListeners(config: ValidatedConfig): void {
  const advertised = config.advertisedBrokerListeners.map(({ name }) => name)
  const listening = config.listeners.map(({ name }) => name)
  ensure(
    advertised.length > 0,
    'There must be at least one broker advertised listener. Perhaps all listeners appear in controller.listener.names?',
  )
  ensure(
    advertised.includes(config.interBrokerListenerName),
    'inter.broker.listener.name must be a listener name defined in advertised.listeners. ' +
      `The valid options based on currently configured listeners are ${advertised.join(',')}`,
  )
  ensure(
    advertised.every((name) => listening.includes(name)),
    'advertised.listeners listener names must be equal to or a subset of the ones defined in listeners. ' +
      `Found ${advertised.join(',')}. The valid options based on the current configuration are ${listening.join(',')}`,
  )
}

function requireRoutable(config: ValidatedConfig): void {
  const advertised = [...config.advertisedBrokerListeners, ...config.advertisedControllerListeners]
  ensure(
    advertised.every(({ host }) => host !== '0.0.0.0'),
    'advertised.listeners cannot use the nonroutable meta-address 0.0.0.0. Use a routable IP address.',
  )
}

function requireConnections(config: ValidatedConfig): void {
  const queuedBytes = config.get('queued.max.request.bytes')
  ensure(
    queuedBytes <= 0 || queuedBytes >= config.get('socket.request.max.bytes'),
    'queued.max.request.bytes must be larger or equal to socket.request.max.bytes',
  )
  ensure(
    config.get('max.connections.per.ip') !== 0 ||
      config.get('max.connections.per.ip.overrides') !== '',
    'max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set.',
  )
  requireIpOverrides(config.get('max.connections.per.ip.overrides'))
  const delayMs = config.get('connection.failed.authentication.delay.ms')
  const idleMs = config.get('connections.max.idle.ms')
  ensure(
    idleMs < 0 || delayMs < idleMs,
    `connection.failed.authentication.delay.ms=${delayMs} should always be less than connections.max.idle.ms=${idleMs} to prevent failed authentication responses from timing out`,
  )
}

function requireIpOverrides(text: string): void {
  for (const entry of text.split(',').filter((part) => part.trim() !== '')) {
    ensure(
      /:\s*[+-]?\d+\s*$/.test(entry),
      "Error parsing configuration property 'max.connections.per.ip.overrides': " +
        `the entry "${entry.trim()}" isn't of the form host:connections`,
    )
  }
}

/**
 * Rejects values that are valid at startup but not as a dynamic update (Kafka's reconfigurables), such as a
 * connection limit that would lock out all clients.
 */
export function validateDynamicUpdate(config: ValidatedConfig): void {
  for (const name of ['max.connections', 'max.connection.creation.rate'] as const) {
    ensure(config.get(name) > 0, `Invalid ${name} ${config.get(name)}`)
  }
  requireLocalRetention(config, 'ms', config.logRetentionMs)
  requireLocalRetention(config, 'bytes', config.get('log.retention.bytes'))
}

function requireLocalRetention(config: ValidatedConfig, unit: 'ms' | 'bytes', all: number): void {
  const name = `log.local.retention.${unit}` as const
  const local = config.get(name)
  if (all < 0 || local === SAME_AS_RETENTION) return
  const prefix = `Invalid value ${config.text(name)} for configuration ${name}: Value must not be`
  const of = `log.retention.${unit}`
  ensure(local !== UNLIMITED, `${prefix} -1 as ${of} value is set as ${all}.`)
  ensure(local <= all, `${prefix} more than ${of} property value: ${all}`)
}

function requireGroups(config: ValidatedConfig): void {
  ensure(
    config.get('group.coordinator.rebalance.protocols').includes('classic'),
    "Disabling the 'classic' protocol is not supported.",
  )
  for (const codec of [
    config.get('offsets.topic.compression.codec'),
    config.get('share.coordinator.state.topic.compression.codec'),
  ]) {
    ensure(codec >= 0 && codec <= 4, `Unknown compression type id: ${codec}`)
  }
  const [interval, minInterval] = [
    'group.streams.task.offset.interval.ms',
    'group.streams.min.task.offset.interval.ms',
  ] as const
  ensure(
    config.get(interval) >= config.get(minInterval),
    `${interval} must be greater than or equal to ${minInterval}`,
  )
  const [warmups, maxWarmups] = [
    'group.streams.num.warmup.replicas',
    'group.streams.max.warmup.replicas',
  ] as const
  ensure(
    config.get(warmups) <= config.get(maxWarmups),
    `${warmups} must be less than or equal to ${maxWarmups}`,
  )
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    for (const what of ['session.timeout', 'heartbeat.interval', 'assignment.interval'] as const) {
      const name = `group.${kind}.${what}.ms` as const
      const min = `group.${kind}.min.${what}.ms` as const
      const max = `group.${kind}.max.${what}.ms` as const
      ensure(config.get(name) >= config.get(min), `${name} must be greater than or equal to ${min}`)
      ensure(config.get(name) <= config.get(max), `${name} must be less than or equal to ${max}`)
    }
  }
}
