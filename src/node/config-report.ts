import type { Logger } from '../env/logger.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import { type BrokerConfigName, brokerConfigs } from '../metadata/config/broker-configs.ts'
import type { ConfigKey, ConfigTable } from '../metadata/config/config-def.ts'
import { isProviderSetting } from '../metadata/config/config-providers.ts'
import { groupConfigs } from '../metadata/config/group-configs.ts'
import { formatValue, parseKey } from '../metadata/config/parse.ts'
import { removedTopicConfigs } from '../metadata/config/release-configs.ts'
import { ConfigResourceType } from '../metadata/config/resource.ts'
import { ENABLE_VALIDATION, VALIDATION_SETTING } from '../metadata/config/schema-validation.ts'
import { withoutListenerPrefix } from '../metadata/config/synonyms.ts'
import {
  brokerProblems,
  dynamicValueProblems,
  resourceProblems,
} from '../metadata/config/tolerated-values.ts'
import { topicConfigs } from '../metadata/config/topic-configs.ts'
import { unknownNamesText } from '../metadata/config/unknown-names.ts'
import { GROUP_VERSION, METADATA_VERSION } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { defaultVersion, versionOfLevel } from '../metadata/metadata-versions.ts'
import { isDefaultClass } from '../security/sasl/default-classes.ts'
import { isScram } from '../security/sasl/scram/mechanism.ts'
import { KNOWN_CLASSES } from './supported-config.ts'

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
  reportIneffective(config.table, config.originals, logger)
  reportTolerated('the broker', brokerProblems(config), logger)
  if (needsScramToElect(config)) {
    logger.warn(
      { config: CONTROLLER_MECHANISM },
      `Controllers cannot authenticate to each other with SCRAM, because its credentials are available only after a leader election; set ${CONTROLLER_MECHANISM}=PLAIN`,
    )
  }
  for (const { name, port } of config.advertisedBrokerListeners) {
    const controller = config.controllerListeners.find((each) => each.port === port)
    if (port === 0 || controller === undefined) continue
    // A container's published port cannot lead to a controller on localhost, such as the one that samsa adds.
    const own = config.listeners.find((each) => each.name === name)
    if (controller.host === 'localhost' && own?.host !== 'localhost') continue
    logger.warn(
      { config: 'advertised.listeners' },
      `Listener ${name} advertises port ${port}, which belongs to a controller listener and serves no clients; correct advertised.listeners, unless that port is forwarded`,
    )
  }
  const payloadSetting = 'samsa.schema.validation.payload.enable'
  if (config.own.get(payloadSetting) && !config.own.get(VALIDATION_SETTING)) {
    logger.warn({ config: payloadSetting }, `${payloadSetting} has no effect; ${ENABLE_VALIDATION}`)
  }
  const reduces = config.own.get('samsa.reduce.replication.factor')
  for (const name of isSingleBroker(config) && !reduces ? REPLICATION_FACTORS : []) {
    const factor = Number(config.get(name))
    if (factor <= 1) continue
    logger.warn(
      { config: name, value: factor },
      `${name}=${factor} is larger than the number of brokers (1), so these topics cannot be created; add brokers to this cluster, or set it to 1`,
    )
  }
}

function reportTolerated(resource: string, problems: readonly string[], logger: Logger): void {
  for (const problem of new Set(problems)) {
    logger.warn({}, `Correct a setting of ${resource}, which Apache Kafka can reject: ${problem}`)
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
  reportIneffective(current.table, changed, logger)
  const known = brokerProblems(previous)
  const added = brokerProblems(current).filter((problem) => !known.includes(problem))
  reportTolerated('the broker', [...dynamicValueProblems(current.table, changed), ...added], logger)
  for (const name of [...changed.keys()].filter(isBrokerConfig)) {
    if (!brokerConfigs[name].ignoresUpdates) continue
    logger.warn(
      { configs: [name] },
      `samsa does not act on a dynamic update of ${name}; change the static configuration and restart`,
    )
  }
  const configs = [...changed.keys()].filter(isProviderSetting)
  if (configs.length === 0) return
  logger.warn(
    { configs },
    `Config providers must be defined in the static configuration; ignoring: ${configs.join(', ')}`,
  )
}

const RESOURCES: Readonly<Record<number, readonly [kind: string, table: ConfigTable]>> = {
  [ConfigResourceType.TOPIC]: ['topic', { ...topicConfigs, ...removedTopicConfigs }],
  [ConfigResourceType.GROUP]: ['group', groupConfigs],
  [ConfigResourceType.CLIENT_METRICS]: ['client metrics subscription', {}],
}

/** Warns about a resource's tolerated values, and once about each setting that has no effect. */
export class ResourceConfigReporter {
  readonly #reported = new Set<ConfigKey>()

  /** @param type a {@link ConfigResourceType} */
  report(
    type: number,
    resource: string,
    settings: ReadonlyMap<string, string>,
    logger: Logger,
  ): void {
    const [kind, table] = RESOURCES[type] ?? []
    reportTolerated(`${kind} ${resource}`, resourceProblems(type, settings), logger)
    for (const [name, value] of settings) {
      const key = table?.[name]
      if (!key?.ignored || this.#reported.has(key) || isDefault(name, key, value)) continue
      this.#reported.add(key)
      logger.warn(
        { configs: [name] },
        `samsa does not act on: ${name} (set on ${kind} ${resource})`,
      )
    }
  }
}

/** Warns if a topic requires schema validation, which this broker does not perform. */
export function reportUnvalidatedTopic(
  topic: string,
  settings: ReadonlyMap<string, string>,
  config: BrokerConfig,
  logger: Logger,
): void {
  if (config.own.get(VALIDATION_SETTING) || !config.hasRole('broker')) return
  const configs = ['confluent.key.schema.validation', 'confluent.value.schema.validation'].filter(
    (name) => settings.get(name)?.trim().toLowerCase() === 'true',
  )
  if (configs.length === 0) return
  logger.warn(
    { configs },
    `This broker does not validate the schemas of topic ${topic}; ${ENABLE_VALIDATION}`,
  )
}

function reportIneffective(
  table: ConfigTable,
  settings: ReadonlyMap<string, string>,
  logger: Logger,
): void {
  const names = [...settings].flatMap(([name, value]) =>
    isIneffective(table, name, value) ? name : [],
  )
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

function isIneffective(table: ConfigTable, name: string, value: string): boolean {
  const unprefixed = withoutListenerPrefix(name)
  const hasMechanism = unprefixed !== undefined && !isBrokerConfig(unprefixed)
  const base = hasMechanism ? unprefixed.slice(unprefixed.indexOf('.') + 1) : (unprefixed ?? name)
  if (!isBrokerConfig(base)) return table[base]?.ignored === true
  const supportedClasses = KNOWN_CLASSES[base]
  if (supportedClasses !== undefined) return !supportedClasses.includes(value.trim())
  if (hasMechanism && isDefaultClass(base, unprefixed.split('.')[0]!, value)) return false
  if (CALLBACK_HANDLER.test(base)) return !hasMechanism
  if (brokerConfigs[base].ignored) return !isDefault(base, table[base]!, value)
  return unprefixed !== undefined && !(hasMechanism ? PER_MECHANISM : PER_LISTENER).test(base)
}

function isDefault(name: string, key: ConfigKey, value: string): boolean {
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

/** Warns if the cluster has the feature levels of Kafka 3, although the node does not act as that release. */
export function reportOldFeatureLevels(
  config: BrokerConfig,
  { features }: MetadataImage,
  logger: Logger,
): void {
  const version = versionOfLevel(features.get(METADATA_VERSION) ?? 0)?.name
  if (config.oldRelease || features.get(GROUP_VERSION) || !version?.startsWith('3.')) return
  const [release] = defaultVersion.name.split('-')
  logger.warn(
    {},
    `The cluster has the feature levels of Kafka ${version}, so the consumer, share and streams group protocols are disabled. ` +
      `To enable them, run: samsa tool kafka-features --bootstrap-server HOST:PORT upgrade --release-version ${release}`,
  )
}
