import type { Disk } from '../../../../env/disk/disk.ts'
import { MAX_PORT } from '../../../../env/net/address-text.ts'
import { systemRandom } from '../../../../env/random.ts'
import type { NewRecord } from '../../../../metadata/record.ts'
import {
  directoriesIn,
  isAlone,
  type NodeConfiguration,
  storedNodeId,
} from '../../../../node/node-properties.ts'
import { parseProperties } from '../../../../protocol/java/properties.ts'
import { parseScramArgument } from '../../../../security/sasl/scram/scram-argument.ts'
import { isAnyFormatted } from '../../../../storage/directories/meta-properties.ts'
import { DEFAULT_PORT, DEFAULT_REGISTRY_PORT } from '../../discovery/default-address.ts'
import type { Environment } from '../../parsing/environment.ts'
import { LOG_LEVELS, type LogLevel } from '../../terminal/log-levels.ts'
import {
  addBitnamiDefaults,
  addBitnamiTls,
  BITNAMI_PREFIX,
  isBitnamiVariable,
  isForBitnami,
  withBitnamiAliases,
  withFileVariables,
} from '../image/bitnami.ts'
import { addBitnamiSasl, writeBitnamiClientFiles } from '../image/bitnami-sasl.ts'
import { LEGACY_ADDRESS, upgradeSettings } from '../image/kafka-3.ts'
import {
  controllerNames,
  listenerProtocols,
  onAllInterfaces,
  setDefault,
} from '../image/listeners.ts'
import { addSecrets, SECRET_VARIABLES } from '../image/secrets.ts'
import { replaceZooKeeper, scramUsersIn } from '../image/zookeeper.ts'
import type { StartArguments } from './arguments.ts'

const PREFIX = 'KAFKA_'
const ALL_INTERFACES = '0.0.0.0'

/** The cluster ID of the Apache Kafka image. */
const DEFAULT_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw'
const JAAS_SETTING = 'java.security.auth.login.config'
/** Variables whose Java options reach the broker, in order of precedence. */
const JAVA_OPTIONS = ['EXTRA_ARGS', 'KAFKA_JMX_OPTS', 'KAFKA_HEAP_OPTS', 'JAVA_TOOL_OPTIONS']

const DENIES_ALL_CLIENTS =
  'An authorizer is configured, but all listeners are PLAINTEXT, so every client is User:ANONYMOUS and is denied ' +
  'unless an ACL allows it. Add a SASL listener, or set KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND=true'

const NO_JMX =
  'samsa supports neither JMX nor Java agents, so their ports stay closed. See docs/reference/metrics.md'

/** Variables of the other images that are not broker settings. */
const NON_SETTINGS: ReadonlySet<string> = new Set([
  'KAFKA_CFG_CLUSTER_ID',
  'KAFKA_CLUSTER_ID',
  'KAFKA_CREATE_TOPICS',
  'KAFKA_CREATE_TOPICS_SEPARATOR',
  'KAFKA_GC_LOG_OPTS',
  'KAFKA_HEAP_OPTS',
  'KAFKA_HOME',
  'KAFKA_JMX_HOSTNAME',
  'KAFKA_JMX_OPTS',
  'KAFKA_JMX_PORT',
  'KAFKA_JVM_PERFORMANCE_OPTS',
  'KAFKA_LOG4J_LOGGERS',
  'KAFKA_LOG4J_OPTS',
  'KAFKA_LOG4J_ROOT_LOGLEVEL',
  'KAFKA_OPTS',
  'KAFKA_TOOLS_LOG4J_LOGLEVEL',
  'KAFKA_VERSION',
  ...Object.keys(SECRET_VARIABLES),
])

/** A variable that Kubernetes or a Docker link sets for a service whose name starts with `kafka`. */
const SERVICE_LINK = /^\w+_(SERVICE_(HOST|PORT\w*)=|PORT_\d+_(TCP|UDP)\w*=|PORT=(tcp|udp):)/

/** The listeners and directories, for which an empty variable counts as unset. */
const UNSET_IF_EMPTY = /listener(s|\.names?|\.security\.protocol\.map)$|log\.dirs?$/

/** Extra defaults for containers, because the image being replaced may predate Apache Kafka 4. */
export const CONTAINER_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['samsa.legacy.api.versions.enable', 'true'],
])

/**
 * Converts variables to settings like the Apache Kafka image (`KafkaDockerWrapper` and `configure`):
 * `KAFKA_LOG_RETENTION_MS` is `log.retention.ms`, `__` is an underscore and `___` a dash. If only advertised
 * listeners are set, the broker listens on their ports on all interfaces. Bitnami's `KAFKA_CFG_*` variables
 * are read too, but those without `CFG` win, because Apache Kafka reads only them. Legacy host and port
 * settings are converted to listeners.
 */
export function containerProperties(environment: Environment): Map<string, string> {
  const settings = Object.entries(withBitnamiAliases(environment)).filter(([variable, value]) => {
    if (!variable.startsWith(PREFIX) || value === undefined) return false
    const isLink = SERVICE_LINK.test(`${variable}=${value}`)
    return !isLink && !NON_SETTINGS.has(variable) && !isBitnamiVariable(variable)
  })
  const toLine =
    (prefix: string, toName: (variable: string) => string) =>
    (setting: (typeof settings)[number]) =>
      `${toName(setting[0].slice(prefix.length))}=${setting[1]}`
  const isBitnami = ([variable]: (typeof settings)[number]) => variable.startsWith(BITNAMI_PREFIX)
  const lines = [
    ...settings.filter(isBitnami).map(toLine(BITNAMI_PREFIX, bitnamiConfigurationName)),
    ...settings.filter((setting) => !isBitnami(setting)).map(toLine(PREFIX, configurationName)),
  ]
  // The image writes them to a properties file, so backslashes are escapes.
  const properties = parseProperties(lines.join('\n'))
  for (const [name, value] of properties) {
    if (value === '' && UNSET_IF_EMPTY.test(name)) properties.delete(name)
  }
  addLegacyListeners(properties)
  const advertised = properties.get('advertised.listeners')
  if (advertised !== undefined && !properties.has('listeners')) {
    properties.set('listeners', onAllInterfaces(advertised))
  }
  return properties
}

/** Converts `advertised.host.name` and the ports, which Kafka before 3.0 used when no listeners were set. */
function addLegacyListeners(properties: Map<string, string>): void {
  const host = properties.get('advertised.host.name')
  if (!host || properties.has('advertised.listeners')) return
  const port = [properties.get('port')].find((text) => /^\d+$/.test(text ?? '')) ?? DEFAULT_PORT
  const advertisedPort = properties.get('advertised.port') || port
  properties.set('advertised.listeners', `PLAINTEXT://${host}:${advertisedPort}`)
  properties.getOrInsert('listeners', `PLAINTEXT://${ALL_INTERFACES}:${port}`)
  for (const name of LEGACY_ADDRESS) properties.delete(name)
}

/**
 * Returns the lines that Apache Kafka logs when it is ready: as a KRaft broker, a KRaft node and a ZooKeeper
 * broker. Tools such as Testcontainers wait for one of them.
 */
export function startedLines(nodeId = '1'): readonly string[] {
  return [
    `[BrokerLifecycleManager id=${nodeId}] The broker has been unfenced. Transitioning from RECOVERY to RUNNING.`,
    `[KafkaRaftServer nodeId=${nodeId}] Kafka Server started`,
    `[KafkaServer id=${nodeId}] started`,
  ]
}

/** Returns the cluster ID that the variables specify. Empty variables count as unset. */
export function containerClusterId(environment: Environment): string | undefined {
  const { CLUSTER_ID, KAFKA_KRAFT_CLUSTER_ID, KAFKA_CLUSTER_ID, KAFKA_CFG_CLUSTER_ID } = environment
  return (
    CLUSTER_ID || KAFKA_KRAFT_CLUSTER_ID || KAFKA_CLUSTER_ID || KAFKA_CFG_CLUSTER_ID || undefined
  )
}

/**
 * Returns the cluster ID to start with; undefined selects the stored or a random one. Only `CLUSTER_ID` must
 * match an existing directory. Nodes that may form a cluster share a default.
 */
export function selectClusterId(
  environment: Environment,
  { properties, directories = [], opensControllerListeners }: NodeConfiguration,
  disk: Disk,
): string | undefined {
  const paths = [...directories, properties.get('metadata.log.dir') ?? []].flat()
  if (isAnyFormatted(disk, paths)) {
    return environment.CLUSTER_ID || undefined
  }
  const canBeJoined = opensControllerListeners || !isAlone(properties)
  return containerClusterId(environment) ?? (canBeJoined ? DEFAULT_CLUSTER_ID : undefined)
}

/**
 * Returns the schema registry's port if a variable of Confluent's image enables it:
 * `SCHEMA_REGISTRY_LISTENERS`, or `SCHEMA_REGISTRY_HOST_NAME`, which that image requires.
 *
 * @throws Error with a user-facing message
 */
export function containerRegistryPort(environment: Environment): number | undefined {
  const { SCHEMA_REGISTRY_HOST_NAME: name, SCHEMA_REGISTRY_LISTENERS: listeners } = environment
  if (!listeners) return name ? DEFAULT_REGISTRY_PORT : undefined
  const port = Number(/^https?:\/\/[^,/]*:(\d+)\/?$/.exec(listeners.trim())?.[1])
  if (port > 0 && port <= MAX_PORT) return port
  throw new Error(
    `SCHEMA_REGISTRY_LISTENERS=${listeners}: expected one address, such as http://0.0.0.0:8081`,
  )
}

function configurationName(variable: string): string {
  return variable.toLowerCase().replaceAll('_', '.').replaceAll('...', '-').replaceAll('..', '_')
}

/** Bitnami's names use a single underscore also inside listener and mechanism names. */
function bitnamiConfigurationName(variable: string): string {
  return configurationName(variable)
    .replace(/^(listener\.name\.sasl)\.(ssl|plaintext)\./, '$1_$2.')
    .replace(/\.scram\.sha\.(256|512)\./, '.scram-sha-$1.')
}

export interface ImageConventions {
  /** SCRAM credentials for a new cluster. */
  readonly users: readonly NewRecord[]
  readonly warnings: readonly string[]
}

/**
 * Changes the settings as the start scripts of the other images would, and adds those of `--set`.
 *
 * @throws Error with a user-facing message
 */
export function applyImageConventions(
  settings: Map<string, string>,
  args: Pick<StartArguments, 'settings' | 'scramUsers' | 'directory'>,
  given: Environment,
  files: Disk,
): ImageConventions {
  const warnings: string[] = []
  const warn = (message: string): void => void warnings.push(message)
  const environment = withFileVariables(withBitnamiAliases(given), files)
  const isBitnami = isForBitnami(environment)
  const override = (): void => {
    for (const [name, value] of args.settings) settings.set(name, value)
  }
  // The next steps depend on the overrides, but must not replace them.
  override()
  for (const name of JAVA_OPTIONS) setDefault(settings, JAAS_SETTING, jaasFileIn(environment[name]))
  addSecrets(settings, environment, files, warn)
  if (isBitnami) {
    addBitnamiDefaults(settings, environment)
    addBitnamiTls(settings, environment, files)
  }
  override()
  upgradeSettings(settings, warn)
  const users = scramUsersIn(environment).map((text) => parseScramArgument(text, systemRandom))
  const hasScramUsers = isBitnami || users.length + args.scramUsers.length > 0
  const directories =
    directoriesIn(settings) ?? (args.directory === undefined ? [] : [args.directory])
  const storedId = (): string | undefined => storedNodeId({ disk: files, directories })
  replaceZooKeeper(settings, { environment, hasScramUsers, storedId, warn })
  if (deniesAllClients(settings)) warn(DENIES_ALL_CLIENTS)
  const jmx = jmxVariables(environment)
  if (jmx.length > 0) warn(`${jmx.join(', ')}: ${NO_JMX}`)
  if (!isBitnami) return { users, warnings }
  users.unshift(...addBitnamiSasl(settings, environment, files, warn))
  try {
    writeBitnamiClientFiles(settings, environment, files)
  } catch (error) {
    // A read-only root file system is intended, as in Bitnami's Helm chart.
    const { code, message } = error as NodeJS.ErrnoException
    if (code !== 'EROFS') warn(`Failed to write the client configuration files: ${message}`)
  }
  return { users, warnings }
}

/** Returns the names of the variables that enable JMX or a Java agent, such as the JMX exporter. */
const jmxVariables = (environment: Environment): string[] => [
  ...['JMX_PORT', 'KAFKA_JMX_PORT'].filter((name) => /^\d+$/.test(environment[name] ?? '')),
  ...['KAFKA_OPTS', ...JAVA_OPTIONS].filter((name) =>
    /-javaagent:|jmxremote\.port/.test(environment[name] ?? ''),
  ),
]

function deniesAllClients(settings: Map<string, string>): boolean {
  return (
    Boolean(settings.get('authorizer.class.name')) &&
    settings.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() !== 'true' &&
    !settings.get('super.users')?.includes('User:ANONYMOUS') &&
    settings.has('listeners') &&
    settings.get('process.roles')?.trim() !== 'controller' &&
    [...listenerProtocols(settings)].every(
      ([name, protocol]) => controllerNames(settings).includes(name) || !/SSL|SASL/.test(protocol),
    )
  )
}

/** Returns the path of the JAAS file that a list of Java options names. */
export function jaasFileIn(options = ''): string | undefined {
  return /-Djava\.security\.auth\.login\.config==?["']?([^\s"']+)/.exec(options)?.[1]
}

/** Returns the level that `KAFKA_LOG4J_ROOT_LOGLEVEL` selects. */
export function containerLogLevel(environment: Environment): LogLevel | undefined {
  const name = environment.KAFKA_LOG4J_ROOT_LOGLEVEL?.trim().toLowerCase()
  if (name === 'off') return 'silent'
  return name === 'fatal' ? 'error' : LOG_LEVELS.find((level) => level === name)
}
