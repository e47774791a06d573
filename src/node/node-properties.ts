import { type Disk, DiskError } from '../env/disk/disk.ts'
import { canonicalName, machineName } from '../env/net/host.ts'
import { singleNodeProperties } from '../metadata/config/defaults.ts'
import type { NewRecord } from '../metadata/record.ts'
import { decodeMetaProperties } from '../storage/directories/meta-properties.ts'
import { META_PROPERTIES_FILE } from '../storage/file-names.ts'
import { rejectClusterMember } from './cluster-member.ts'

/** The virtual log directory of an in-memory node. */
export const MEMORY_DIRECTORY = '/samsa-data'
/** The default capacity of an in-memory node, in bytes. */
export const DEFAULT_MEMORY_BYTES = 1024 * 1024 * 1024
/** The default port of the controller listener, which a single-voter quorum does not open. */
const CONTROLLER_PORT = 9093
const CONTROLLER = 'CONTROLLER'
const PLAINTEXT = 'PLAINTEXT'
const ROLES = 'broker,controller'
const PROTOCOLS = 'listener.security.protocol.map'
const VOTERS = 'controller.quorum.voters'
const BOOTSTRAP = 'controller.quorum.bootstrap.servers'
const INTER_BROKER = 'inter.broker.listener.name'
const WITHOUT_HOST = /:\/\/(0\.0\.0\.0|\[::\])?:\d/

export interface NodeConfiguration {
  /** The complete configuration, with Kafka's setting names. */
  readonly properties: ReadonlyMap<string, string>
  /** Absolute log directories (default: `log.dirs`, which cannot hold paths with commas). */
  readonly directories?: readonly string[] | undefined
  /** Opens the controller listeners even if this node is the only voter, so that other nodes can join. */
  readonly opensControllerListeners?: boolean
  /** Whether the brokers exit with this controller's process, so that no earlier one can still be running. */
  readonly ownsBrokers?: boolean
  /** Whether a parent process configures this broker, and stops the whole cluster if it exits. */
  readonly isClusterProcess?: boolean
  /** The name of a listener on all interfaces that advertises the address that each client connected to. */
  readonly wildcardListener?: string | undefined
  /** Credentials that a new cluster is formatted with, so that its nodes can authenticate to each other. */
  readonly initialUsers?: readonly NewRecord[]
}

export interface NodePropertiesOptions {
  readonly disk: Disk
  /** Absolute log directories. The node ID is read from the first. */
  readonly directories: readonly string[]
  /** The host to listen on if `listeners` is not set, such as `localhost`. */
  readonly host: string
  /** 0 selects a free port. */
  readonly port: number
  /** The security protocol, which also names the listener (default: `PLAINTEXT`). */
  readonly protocol?: string
}

/**
 * Completes a node's configuration. A single node gets Kafka's single-node defaults and the node ID of its existing
 * data directory. For a node of a larger cluster, only `log.dirs` is set.
 *
 * @throws Error with a message for the user if `meta.properties` is invalid, or if those defaults would be
 *   applied to a node of a larger cluster
 */
export function nodeProperties(
  given: ReadonlyMap<string, string>,
  options: NodePropertiesOptions,
): Map<string, string> {
  const properties = new Map(given)
  // Escape commas, which would otherwise split a path.
  const paths = options.directories.map((path) => path.replaceAll(',', '%2C'))
  properties.set('log.dirs', paths.join(','))
  if (!isAlone(given)) return properties
  const defaults = new Map(singleNodeProperties)
  const storedId = storedNodeId(options)
  if (storedId !== undefined && !given.has(VOTERS) && !given.has(BOOTSTRAP)) {
    const directory = given.get('metadata.log.dir') ?? options.directories[0]!
    rejectClusterMember(options.disk, directory, storedId)
  }
  const nodeId = given.get('node.id') ?? given.get('broker.id') ?? storedId
  if (nodeId !== undefined) defaults.set('node.id', nodeId)
  addListeners(properties, defaults, options)
  for (const [name, value] of defaults) properties.getOrInsert(name, value)
  return properties
}

/** Returns the configured log directories as written, or undefined if none are configured. */
export function directoriesIn(given: ReadonlyMap<string, string>): readonly string[] | undefined {
  const text = given.get('log.dirs') ?? given.get('log.dir')
  return text === undefined ? undefined : entriesOf(text)
}

/** Returns whether `listeners` includes a controller listener. */
export function hasControllerListener(given: ReadonlyMap<string, string>): boolean {
  const controllers = entriesOf(given.get('controller.listener.names')?.toUpperCase())
  return entriesOf(given.get('listeners')).some((each) => controllers.includes(listenerName(each)))
}

/** Splits a comma-separated list, dropping empty entries. */
export const entriesOf = (text = ''): string[] =>
  text.split(',').flatMap((entry) => entry.trim() || [])

/** Returns the name in `PLAINTEXT://localhost:9092` or `PLAINTEXT:SSL`, in upper case as Kafka compares it. */
export const listenerName = (entry: string): string => entry.split(':', 1)[0]!.trim().toUpperCase()

/**
 * Returns the host name to advertise for listeners without a host: the machine's canonical name, as in Kafka.
 * Returns undefined if a client listener needs that name and it does not resolve.
 */
export async function advertisedHostName(
  properties: ReadonlyMap<string, string>,
): Promise<string | undefined> {
  const name = machineName()
  const controllers = entriesOf(properties.get('controller.listener.names')?.toUpperCase())
  const isController = (entry: string): boolean => controllers.includes(listenerName(entry))
  const listeners = entriesOf(properties.get('listeners'))
  const advertised = entriesOf(properties.get('advertised.listeners') ?? listeners.join(','))
  if (advertised.some((entry) => !isController(entry) && entry.includes('://:'))) {
    return canonicalName(name)
  }
  // A lookup can take seconds, so skip it unless other nodes need this controller's address.
  const controller = [...advertised, ...listeners].find(isController) ?? ''
  const isNeeded = !isAlone(properties) || properties.has(BOOTSTRAP)
  return isNeeded && WITHOUT_HOST.test(controller) ? ((await canonicalName(name)) ?? name) : name
}

/** Returns whether the configuration describes a single-node cluster. */
export function isAlone(given: ReadonlyMap<string, string>): boolean {
  const roles = entriesOf(given.get('process.roles') ?? ROLES)
  const voters = entriesOf(given.get(VOTERS))
  const controllers = entriesOf(given.get(BOOTSTRAP))
  return (
    entriesOf(ROLES).every((role) => roles.includes(role)) &&
    voters.length <= 1 &&
    controllers.length <= 1 &&
    given.get('controller.quorum.auto.join.enable') !== 'true'
  )
}

/** Adds a controller listener if there is none, and derives the settings that depend on the listeners. */
function addListeners(
  properties: Map<string, string>,
  defaults: Map<string, string>,
  { host, port, protocol = PLAINTEXT }: NodePropertiesOptions,
): void {
  const controllers = entriesOf(properties.get('controller.listener.names') ?? CONTROLLER)
  const isController = (entry: string) => controllers.includes(listenerName(entry))
  const listeners = entriesOf(properties.get('listeners') ?? `${protocol}://${host}:${port}`)
  let controllerPort = portOf(listeners.find(isController))
  if (controllerPort === undefined) {
    const usedPorts = listeners.map(portOf)
    controllerPort = CONTROLLER_PORT
    while (usedPorts.includes(controllerPort)) controllerPort++
    listeners.push(`${controllers[0]}://localhost:${controllerPort}`)
    properties.set('listeners', listeners.join(','))
  }

  const protocols = entriesOf(properties.get(PROTOCOLS) ?? defaults.get(PROTOCOLS))
  const unknown = controllers.filter((name) => !protocols.map(listenerName).includes(name))
  if (unknown.length > 0) {
    properties.set(PROTOCOLS, [...protocols, ...unknown.map((n) => `${n}:${PLAINTEXT}`)].join(','))
  }

  const nodeId = properties.get('node.id') ?? defaults.get('node.id')
  if (properties.has(BOOTSTRAP)) defaults.delete(VOTERS)
  else defaults.set(VOTERS, `${nodeId}@localhost:${controllerPort}`)

  const advertised = entriesOf(properties.get('advertised.listeners') ?? listeners.join(','))
  const names = advertised.filter((entry) => !isController(entry)).map(listenerName)
  if (properties.has('security.inter.broker.protocol')) defaults.delete(INTER_BROKER)
  else if (!names.includes(PLAINTEXT) && names.length > 0) defaults.set(INTER_BROKER, names[0]!)
}

function portOf(listener: string | undefined): number | undefined {
  return listener === undefined ? undefined : Number(listener.slice(listener.lastIndexOf(':') + 1))
}

/** Returns the node ID in the first formatted directory. */
export function storedNodeId({
  disk,
  directories,
}: Pick<NodePropertiesOptions, 'disk' | 'directories'>): string | undefined {
  for (const directory of directories) {
    const path = `${directory}/${META_PROPERTIES_FILE}`
    try {
      const content = disk.readFile(path)
      if (content) return String(decodeMetaProperties(content, path).nodeId)
    } catch (error) {
      // The log manager reports a failed disk.
      if (!(error instanceof DiskError)) throw error
    }
  }
  return undefined
}
