import { absoluteMemoryPath, absolutePath } from '../../../../env/disk/absolute-path.ts'
import type { Disk } from '../../../../env/disk/disk.ts'
import { addressText } from '../../../../env/net/address-text.ts'
import { systemRandom } from '../../../../env/random.ts'
import { isLoopback, WILDCARDS } from '../../../../metadata/config/broker-config.ts'
import { ALL_DIRECTORIES } from '../../../../metadata/config/broker-config-rules.ts'
import { resolveConfigVariables } from '../../../../metadata/config/config-providers.ts'
import { singleNodeProperties } from '../../../../metadata/config/defaults.ts'
import {
  directoriesIn,
  entriesOf,
  hasControllerListener,
  isAlone,
  listenerName,
  MEMORY_DIRECTORY,
  type NodeConfiguration,
  nodeProperties,
} from '../../../../node/node-properties.ts'
import { parseProperties } from '../../../../protocol/java/properties.ts'
import { parseScramArgument } from '../../../../security/sasl/scram/scram-argument.ts'
import { textOrLatin1 } from '../../../../util/text.ts'
import { authorizerSettings, protocolOf } from '../../../embedded/nodes/security/client-access.ts'
import { producerIdDefaults } from '../../../embedded/options/producer-ids.ts'
import { profileProperties } from '../../../embedded/options/profiles.ts'
import { DEFAULT_DATA_DIR } from '../../discovery/data-directory.ts'
import { DEFAULT_HOST, DEFAULT_PORT } from '../../discovery/default-address.ts'
import type { Environment } from '../../parsing/environment.ts'
import { UsageError } from '../../parsing/usage.ts'
import { isForBitnami } from '../image/bitnami.ts'
import { onAllInterfaces } from '../image/listeners.ts'
import { hasUsers, isSecured, replacesKafka, type StartArguments } from './arguments.ts'
import {
  applyImageConventions,
  CONTAINER_DEFAULTS,
  containerProperties,
  jaasFileIn,
} from './container.ts'

/** Kafka's default for `log.dir`, which configurations written for Kafka rely on. */
const KAFKA_DATA_DIR = '/tmp/kafka-logs'
/** Kafka's default for `listeners`. */
const KAFKA_LISTENERS = 'PLAINTEXT://:9092'
const METADATA_DIRECTORY = 'metadata.log.dir'
const CORDONED = 'cordoned.log.dirs'
const DIRECTORY_SETTINGS = ['log.dirs', 'log.dir', METADATA_DIRECTORY, CORDONED]
const PROTOCOLS = 'listener.security.protocol.map'
const CONTROLLERS = 'controller.listener.names'
const CONTROLLER = 'CONTROLLER'
/** The listener for local containers, and their name for the host machine. */
export const DOCKER = 'DOCKER'
const DOCKER_HOST = 'host.docker.internal'
const MISSING_ROLES =
  'process.roles is not set. ZooKeeper mode was removed in Apache Kafka 4. Add ' +
  'process.roles=broker,controller; a single node derives the remaining settings. For a YAML project file, use --project'

export interface StartConfiguration extends NodeConfiguration {
  /** Names of the controller listeners that `--tls` and `--user` secure with generated credentials. */
  readonly securedControllerListeners: readonly string[]
  /** Messages about converted settings, for the log. */
  readonly warnings: readonly string[]
}

/**
 * Builds a node's configuration. Precedence, highest first: `--set`, the environment (with `--container`),
 * the properties file, the project file, the profile, single-node defaults.
 *
 * @param disk holds the data directories
 * @param files holds the configuration file
 * @throws Error with a user-facing message
 */
export function buildConfiguration(
  args: StartArguments,
  disk: Disk,
  files: Disk,
  environment: Environment,
): StartConfiguration {
  const { configFile, container, memory, port = DEFAULT_PORT } = args
  const kafkaSettings = readKafkaSettings(args, files, environment)
  const needsRoles = requiresRoles(args, kafkaSettings)
  const { users = [], warnings = [] } = container
    ? applyImageConventions(kafkaSettings, args, environment, files)
    : {}
  const unresolved = new Map([
    ...(container ? CONTAINER_DEFAULTS : []),
    ...(replacesKafka(args) ? [] : producerIdDefaults(port)),
    ...profileProperties(args.profile),
    ...authorizerSettings(args.acls !== undefined),
    ...Object.entries(args.config ?? {}),
    ...kafkaSettings,
    ...(container ? [] : args.settings),
  ])
  const given = resolveConfigVariables(unresolved, { environment })
  const protocol = protocolOf(Boolean(args.tls), hasUsers(args))
  if (isSecured(args)) requireProtocol(given, args, protocol)
  if (needsRoles && !given.has('process.roles')) {
    throw new Error(`--config ${configFile}: ${MISSING_ROLES}`)
  }
  if (args.host !== undefined || args.controllerPort !== undefined) {
    addListeners(given, args, protocol)
  }
  const isWildcard = advertiseWildcard(given, args, protocol)
  if (!given.has('listeners')) addDefaultListener(given, args, protocol, environment)
  const securedControllerListeners = isSecured(args)
    ? secureControllerListeners(given, protocol)
    : []
  if (args.dockerPort !== undefined) addDockerListener(given, port, args.dockerPort, protocol)
  const absolute = memory ? absoluteMemoryPath : absolutePath
  const directories = (directoriesIn(given) ?? [defaultDirectory(args, kafkaSettings)]).map(
    absolute,
  )
  resolveOtherDirectories(given, absolute)
  const options = { disk, directories, host: DEFAULT_HOST, port, protocol }
  const opensControllerListeners = hasControllerListener(given)
  return {
    properties: nodeProperties(given, options),
    directories,
    opensControllerListeners,
    securedControllerListeners,
    wildcardListener: isWildcard ? protocol : undefined,
    warnings: [...warnings, ...exposureWarnings(args, given)],
    initialUsers: [
      ...users,
      ...args.scramUsers.map((text) => parseScramArgument(text, systemRandom)),
    ],
  }
}

/** Reads the settings that Apache Kafka would also get: those of the file and of the environment. */
function readKafkaSettings(
  args: StartArguments,
  files: Disk,
  environment: Environment,
): Map<string, string> {
  const { configFile, container } = args
  return new Map([
    ...(configFile === undefined ? [] : fileProperties(args, configFile, files, environment)),
    ...(container ? containerProperties(environment) : []),
    ...javaProperties(environment),
  ])
}

/** Returns whether `process.roles` must be set. A container converts a ZooKeeper configuration, which has none. */
function requiresRoles(args: StartArguments, kafkaSettings: ReadonlyMap<string, string>): boolean {
  if (args.configFile === undefined) return false
  const usesZooKeeper = new Map([...kafkaSettings, ...args.settings]).has('zookeeper.connect')
  return !(args.container && usesZooKeeper)
}

/** Listens on all interfaces in a container, and on a cluster's node that has `--port`. */
function addDefaultListener(
  given: Map<string, string>,
  args: StartArguments,
  protocol: string,
  environment: Environment,
): void {
  if (args.container) {
    // Bitnami's image advertises the container's host name, and other brokers cannot connect to localhost.
    const host = isForBitnami(environment) || !isAlone(given) ? '' : DEFAULT_HOST
    const listener = `${protocol}://${host}:${args.port ?? DEFAULT_PORT}`
    given.set('listeners', onAllInterfaces(listener))
    given.getOrInsert('advertised.listeners', listener)
  } else if (args.port !== undefined && !isAlone(given)) {
    given.set('listeners', KAFKA_LISTENERS)
    setPort(given, args.port)
  }
}

/** Advertises a usable address for `--host 0.0.0.0` or `::`, unless one is set. Returns whether it did. */
function advertiseWildcard(
  given: Map<string, string>,
  { host, port = DEFAULT_PORT, controllerPort }: StartArguments,
  protocol: string,
): boolean {
  if (!WILDCARDS.includes(host ?? null) || given.has('advertised.listeners')) return false
  // Other brokers use the registered address. Without a host, that is the machine's name.
  const name = isAlone(given) && controllerPort === undefined ? DEFAULT_HOST : ''
  given.set('advertised.listeners', `${protocol}://${name}:${port}`)
  return true
}

function exposureWarnings(args: StartArguments, given: ReadonlyMap<string, string>): string[] {
  const { host = DEFAULT_HOST, tls } = args
  const clientAuth = given.get('listener.name.ssl.ssl.client.auth') ?? given.get('ssl.client.auth')
  if (isLoopback(host) || hasUsers(args) || (tls && clientAuth === 'required')) return []
  return [
    `--host ${host}: authentication is disabled, so any client that can reach the port can read, write and delete all data. Add --tls --user NAME to require it`,
  ]
}

function resolveOtherDirectories(
  given: Map<string, string>,
  absolute: (path: string) => string,
): void {
  const metadataDirectory = given.get(METADATA_DIRECTORY)
  if (metadataDirectory !== undefined) given.set(METADATA_DIRECTORY, absolute(metadataDirectory))
  const cordoned = entriesOf(given.get(CORDONED))
  if (cordoned.length > 0) {
    const paths = cordoned.map((each) => (each === ALL_DIRECTORIES ? each : absolute(each)))
    given.set(CORDONED, paths.join(','))
  }
}

/** Reads the path of the JAAS file, which Kafka gets from a Java system property. */
function javaProperties({ KAFKA_OPTS }: Environment): [string, string][] {
  const path = jaasFileIn(KAFKA_OPTS)
  return path === undefined ? [] : [['java.security.auth.login.config', path]]
}

/** Returns the option that configures the listeners, for error messages. */
function listenersOption({ settings, container, configFile, config }: StartArguments): string {
  if (new Map(settings).has('listeners')) return '--set listeners'
  if (config?.listeners !== undefined) return 'the project file'
  return container ? '--container' : `--config ${configFile}`
}

/** @throws UsageError if a client listener is configured with another security protocol */
function requireProtocol(
  given: ReadonlyMap<string, string>,
  args: StartArguments,
  protocol: string,
): void {
  const protocols = new Map(
    entriesOf(given.get(PROTOCOLS)).map((each) => [listenerName(each), each.split(':')[1]?.trim()]),
  )
  const controllers = entriesOf(given.get(CONTROLLERS) ?? CONTROLLER)
  const other = entriesOf(given.get('listeners')).find((each) => {
    const name = listenerName(each)
    return !controllers.includes(name) && (protocols.get(name) ?? name) !== protocol
  })
  if (other === undefined) return
  const userOption = args.iamUsers !== undefined ? '--iam-user' : '--user'
  throw new UsageError(
    `--tls and ${userOption} require ${protocol} listeners, but ${other} uses another protocol in ${listenersOption(args)}`,
  )
}

/**
 * Adds the listeners for `--host` and `--controller-port`.
 *
 * @throws UsageError if listeners are already configured
 */
function addListeners(given: Map<string, string>, args: StartArguments, protocol: string): void {
  const { container, host = DEFAULT_HOST, port = DEFAULT_PORT, controllerPort } = args
  if (container || given.has('listeners')) {
    throw new UsageError(
      `--host and --controller-port cannot be used with ${listenersOption(args)}, which configures the listeners`,
    )
  }
  const [controllers = CONTROLLER] = entriesOf(given.get(CONTROLLERS))
  const listeners = [`${protocol}://${addressText({ host, port })}`]
  if (controllerPort !== undefined) {
    given.set(CONTROLLERS, controllers)
    listeners.push(`${controllers}://${addressText({ host, port: controllerPort })}`)
  }
  given.set('listeners', listeners.join(','))
}

/**
 * Assigns the clients' security protocol to the controller listeners that have none configured.
 *
 * @returns the names of those listeners
 */
function secureControllerListeners(
  given: Map<string, string>,
  protocol: string,
): readonly string[] {
  if (!hasControllerListener(given)) return []
  const configured = entriesOf(given.get(PROTOCOLS)).map(listenerName)
  const names = entriesOf(given.get(CONTROLLERS))
    .map(listenerName)
    .filter((name) => !configured.includes(name))
  const others = entriesOf(
    given.get(PROTOCOLS) ?? new Map(singleNodeProperties).get(PROTOCOLS),
  ).filter((entry) => !names.includes(listenerName(entry)))
  given.set(PROTOCOLS, [...names.map((name) => `${name}:${protocol}`), ...others].join(','))
  return names
}

/** Adds a listener on all interfaces, advertised as `host.docker.internal`. */
function addDockerListener(
  given: Map<string, string>,
  port: number,
  dockerPort: number,
  protocol: string,
): void {
  const listeners = given.get('listeners') ?? `${protocol}://${DEFAULT_HOST}:${port}`
  const controllers = entriesOf(given.get(CONTROLLERS) ?? CONTROLLER)
  const clientListeners = entriesOf(listeners).filter(
    (each) => !controllers.includes(listenerName(each)),
  )
  const advertised = given.get('advertised.listeners') ?? clientListeners.join(',')
  const protocols = given.get(PROTOCOLS) ?? new Map(singleNodeProperties).get(PROTOCOLS)
  given.set('listeners', `${listeners},${DOCKER}://:${dockerPort}`)
  given.set('advertised.listeners', `${advertised},${DOCKER}://${DOCKER_HOST}:${dockerPort}`)
  given.set(PROTOCOLS, `${protocols},${DOCKER}:${protocol}`)
}

/** Returns a single path that may contain commas, unlike the list in `log.dirs`. */
function defaultDirectory(
  args: StartArguments,
  kafkaSettings: ReadonlyMap<string, string>,
): string {
  if (args.memory) return MEMORY_DIRECTORY
  return args.directory ?? (kafkaSettings.has('process.roles') ? KAFKA_DATA_DIR : DEFAULT_DATA_DIR)
}

function fileProperties(
  args: StartArguments,
  file: string,
  files: Disk,
  environment: Environment,
): Map<string, string> {
  const properties = readProperties(file, files)
  if (args.memory || args.directory !== undefined) {
    for (const name of DIRECTORY_SETTINGS) properties.delete(name)
  }
  if (args.port !== undefined && properties.has('listeners')) {
    // The port to replace may be inside a variable.
    const definitions = new Map([...properties, ...args.settings])
    const listeners = [...properties].filter(([name]) => /^(advertised\.)?listeners$/.test(name))
    const resolved = resolveConfigVariables(new Map(listeners), { definitions, environment })
    for (const [name, value] of resolved) properties.set(name, value)
    const controllers = entriesOf(properties.get(CONTROLLERS) ?? CONTROLLER)
    const taken = entriesOf(properties.get('listeners')).find(
      (each) => controllers.includes(listenerName(each)) && portOf(each) === `${args.port}`,
    )
    if (taken !== undefined && args.port !== 0 && !new Map(args.settings).has('listeners')) {
      throw new UsageError(`--port ${args.port}: --config ${file} uses this port for ${taken}`)
    }
    setPort(properties, args.port)
  }
  return properties
}

/** Reads a properties file. @throws Error with a user-facing message */
export function readProperties(file: string, files: Disk): Map<string, string> {
  const path = absolutePath(file)
  try {
    const bytes = files.readFile(path)
    if (bytes === undefined) throw new Error('no such file')
    return parseProperties(textOrLatin1(bytes))
  } catch (error) {
    throw new Error(`--config ${file}: ${(error as Error).message}`, { cause: error })
  }
}

/** Replaces the port of the first client listener, and its advertised port if that was the same. */
function setPort(properties: Map<string, string>, port: number): void {
  const controllers = entriesOf(properties.get(CONTROLLERS) ?? CONTROLLER)
  const listeners = entriesOf(properties.get('listeners'))
  const first = listeners.find((text) => !controllers.includes(listenerName(text)))
  if (first === undefined) throw new UsageError('--port: the configuration has no client listener')
  const replaced = (texts: readonly string[]): string =>
    texts
      .map((text) =>
        listenerName(text) === listenerName(first) && portOf(text) === portOf(first)
          ? `${text.slice(0, text.lastIndexOf(':'))}:${port}`
          : text,
      )
      .join(',')
  properties.set('listeners', replaced(listeners))
  const advertised = properties.get('advertised.listeners')
  if (advertised !== undefined) {
    properties.set('advertised.listeners', replaced(entriesOf(advertised)))
  }
}

const portOf = (listener: string): string => listener.slice(listener.lastIndexOf(':') + 1)
