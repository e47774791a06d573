import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import { clientMetricsConfigs } from '../../metadata/config/client-metrics-configs.ts'
import { Config } from '../../metadata/config/config.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import { groupConfigs, STREAMS_ASSIGNOR } from '../../metadata/config/group-configs.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { groupConfigSynonyms } from '../../metadata/config/synonyms.ts'
import { compactionLagConflict } from '../../metadata/config/tolerated-values.ts'
import { TopicConfig } from '../../metadata/config/topic-config.ts'
import { requireTopicName } from '../../metadata/topic-name.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { compileRe2 } from '../../protocol/java/re2.ts'

type Settings = ReadonlyMap<string, string>

function invalidRequest(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REQUEST, message)
}

/**
 * Validates a resource's configs (Kafka's `ControllerConfigurationValidator`).
 *
 * @param settings all configs that the resource would have
 * @throws KafkaError or ConfigException if they are invalid
 */
export function validateConfigs(
  type: number,
  name: string,
  settings: Settings,
  broker: BrokerConfig,
): void {
  switch (type) {
    case ConfigResourceType.TOPIC:
      if (name === '') throw invalidRequest('Default topic resources are not allowed.')
      requireTopicName(name)
      validateTopicConfigs(settings, broker)
      break
    case ConfigResourceType.BROKER:
      requireBrokerName(name)
      break
    case ConfigResourceType.CLIENT_METRICS:
      if (name === '') throw invalidRequest("Subscription name can't be empty")
      validateClientMetrics(settings)
      break
    case ConfigResourceType.GROUP:
      if (name === '') throw invalidRequest('Default group resources are not allowed.')
      validateGroupConfigs(settings, broker)
      break
    default:
      throw invalidRequest(`Unknown resource type ${resourceTypeName(type)}`)
  }
}

/** Returns the name of the type in Kafka's `ConfigResource.Type`. */
export function resourceTypeName(type: number): string {
  const known = Object.entries(ConfigResourceType).find(([, id]) => id === type)
  return known?.[0] ?? 'UNKNOWN'
}

function requireBrokerName(name: string): void {
  if (name === '') return
  if (!/^[+-]?\d+$/.test(name)) {
    throw invalidRequest('Unable to parse broker name as a base 10 number.')
  }
  if (Number(name) < 0) throw invalidRequest('Invalid negative broker ID.')
}

/** Kafka's `LogConfig.validate`. */
function validateTopicConfigs(settings: Settings, broker: BrokerConfig): void {
  for (const name of settings.keys()) {
    if (!Object.hasOwn(broker.topicTable, name)) {
      throw new KafkaError(ErrorCode.INVALID_CONFIG, `Unknown topic config name: ${name}`)
    }
  }
  const config = new TopicConfig(broker, settings)
  const [min, max] = ['min.compaction.lag.ms', 'max.compaction.lag.ms'] as const
  if (config.get(min) > config.get(max)) {
    throw new ConfigException(compactionLagConflict(config.text(min)!, config.text(max)!))
  }
  if (config.get('remote.storage.enable')) {
    throw new ConfigException(
      'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.',
    )
  }
}

const GROUP_BOUNDS = [
  ['consumer.heartbeat.interval.ms', 'group.consumer.', 'heartbeat.interval.ms'],
  ['consumer.session.timeout.ms', 'group.consumer.', 'session.timeout.ms'],
  ['consumer.assignment.interval.ms', 'group.consumer.', 'assignment.interval.ms'],
  ['share.heartbeat.interval.ms', 'group.share.', 'heartbeat.interval.ms'],
  ['share.session.timeout.ms', 'group.share.', 'session.timeout.ms'],
  ['share.record.lock.duration.ms', 'group.share.', 'record.lock.duration.ms'],
  ['share.delivery.count.limit', 'group.share.', 'delivery.count.limit'],
  ['share.partition.max.record.locks', 'group.share.', 'partition.max.record.locks'],
  ['share.assignment.interval.ms', 'group.share.', 'assignment.interval.ms'],
  ['streams.heartbeat.interval.ms', 'group.streams.', 'heartbeat.interval.ms'],
  ['streams.session.timeout.ms', 'group.streams.', 'session.timeout.ms'],
  ['streams.num.standby.replicas', 'group.streams.', 'standby.replicas'],
  ['streams.assignment.interval.ms', 'group.streams.', 'assignment.interval.ms'],
  ['streams.task.offset.interval.ms', 'group.streams.', 'task.offset.interval.ms'],
  ['streams.num.warmup.replicas', 'group.streams.', 'warmup.replicas'],
] as const

/** Checks group configs against the broker's bounds (Kafka's `GroupConfig.validate`). */
function validateGroupConfigs(settings: Settings, broker: BrokerConfig): void {
  for (const name of settings.keys()) {
    if (!Object.hasOwn(groupConfigs, name)) {
      throw new KafkaError(ErrorCode.INVALID_CONFIG, `Unknown group config name: ${name}`)
    }
  }
  requireDistinctTags(settings)
  const inherited = Object.entries(groupConfigSynonyms).flatMap(([name, brokerName]) => {
    const text = broker.text(brokerName)
    return text ? [[name, text] as const] : []
  })
  const config = new Config(groupConfigs, new Map([...inherited, ...settings]))
  for (const [name, prefix, suffix] of GROUP_BOUNDS) {
    if (!settings.has(name)) continue
    const [min, max] = ['min', 'max']
      .map((end) => `${prefix}${end}.${suffix}`)
      .map((bound) => (Object.hasOwn(broker.table, bound) ? Number(broker.text(bound)) : undefined))
    requireWithin(name, config.get(name), min, max)
  }
  requireStreamsAssignor(settings)
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const session = `${kind}.session.timeout.ms` as const
    const heartbeat = `${kind}.heartbeat.interval.ms` as const
    if (config.get(session) > config.get(heartbeat)) continue
    throw new KafkaError(ErrorCode.INVALID_CONFIG, `${session} must be greater than ${heartbeat}`)
  }
  const deadLetterTopic = 'errors.deadletterqueue.topic.name'
  if (config.get(deadLetterTopic).startsWith('__')) {
    throw invalidConfig(`${deadLetterTopic}: DLQ topic name must not start with '__'`)
  }
}

const invalidConfig = (message: string): KafkaError =>
  new KafkaError(ErrorCode.INVALID_CONFIG, message)

function requireWithin(name: string, value: number, min?: number, max?: number): void {
  if (value >= (min ?? value) && value <= (max ?? value)) return
  if (min === undefined) throw invalidConfig(`${name} must be less than or equal to ${max}`)
  if (max === undefined) throw invalidConfig(`${name} must be greater than or equal to ${min}`)
  throw invalidConfig(`${name} must be in the range ${min} to ${max} inclusive.`)
}

function requireDistinctTags(settings: Settings): void {
  const tags = settings.get('streams.rack.aware.assignment.tags')?.split(',') ?? []
  if (new Set(tags.map((tag) => tag.trim())).size < tags.length) {
    throw invalidConfig('streams.rack.aware.assignment.tags must not contain duplicate tag keys.')
  }
}

function requireStreamsAssignor(settings: Settings): void {
  const assignor = settings.get('streams.assignor.name')?.trim() ?? STREAMS_ASSIGNOR
  if (assignor === STREAMS_ASSIGNOR) return
  throw invalidConfig(
    `streams.assignor.name '${assignor}' is not a registered task assignor. Registered assignors are: [${STREAMS_ASSIGNOR}].`,
  )
}

const CLIENT_MATCH_KEYS = new Set([
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
])

/** Kafka's `ClientMetricsConfigs.validate` (KIP-714). */
function validateClientMetrics(settings: Settings): void {
  for (const name of settings.keys()) {
    if (!Object.hasOwn(clientMetricsConfigs, name)) {
      throw invalidRequest(`Unknown client metrics configuration: ${name}`)
    }
  }
  const config = new Config(clientMetricsConfigs, settings)
  const intervalMs = config.get('interval.ms')
  if (settings.has('interval.ms') && (intervalMs < 100 || intervalMs > 3_600_000)) {
    throw invalidRequest(
      `Invalid value ${intervalMs} for interval.ms, interval must be between 100 and 3600000 (1 hour)`,
    )
  }
  for (const pattern of config.get('match')) {
    const [key, expression, ...rest] = pattern.split('=').map((part) => part.trim())
    const legal = rest.join('') === '' && CLIENT_MATCH_KEYS.has(key!) && isRegExp(expression)
    if (!legal) {
      throw new KafkaError(ErrorCode.INVALID_CONFIG, `Illegal client matching pattern: ${pattern}`)
    }
  }
}

/** Approximates Java's syntax, which has both JavaScript's lookahead and RE2's inline flags. */
function isRegExp(text: string | undefined): boolean {
  if (text === undefined) return false
  return [RegExp, compileRe2].some((compile) => {
    try {
      compile(text)
      return true
    } catch {
      return false
    }
  })
}
