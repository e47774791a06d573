// Starts the node or the cluster that the arguments describe.

import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { isDirectoryRemoved } from '../../../env/disk/disk.ts'
import { MemoryStore } from '../../../env/disk/memory-disk.ts'
import { mountPoints, writeDenial } from '../../../env/disk/mounts.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { addressText } from '../../../env/net/address-text.ts'
import { interfaceAddresses } from '../../../env/net/host.ts'
import { systemClock } from '../../../env/time/clock.ts'
import type { Endpoint } from '../../../metadata/cluster.ts'
import {
  DEFAULT_MEMORY_BYTES,
  entriesOf,
  type NodeConfiguration,
} from '../../../node/node-properties.ts'
import type { TopicToCreate } from '../../admin/admin.ts'
import { loadConsole } from '../../console/load-console.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { EmbeddedBroker } from '../../embedded/embedded-broker.ts'
import type { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'
import type { CliNodeOptions } from '../../embedded/nodes/broker-parts.ts'
import type { BrokerSecurity } from '../../embedded/nodes/security/broker-security.ts'
import { OPTION_NAMES, START_OPTIONS } from '../../embedded/options/option-table.ts'
import type { BrokerOptions, ClusterOptions } from '../../embedded/options/start-options.ts'
import { joinExploration } from '../../explore/trial/join.ts'
import { resolveControlToken } from '../discovery/control-token.ts'
import { DEFAULT_CLUSTER_DIR } from '../discovery/data-directory.ts'
import { DEFAULT_PORT } from '../discovery/default-address.ts'
import type { StartResult } from '../discovery/started.ts'
import { NODE_VARIABLE } from '../terminal/log.ts'
import { containerAccess } from './container-access.ts'
import { withFileVariables } from './image/bitnami.ts'
import {
  limitReplicas,
  parseStartupTopics,
  StartupTopics,
  seedOfTopics,
} from './image/startup-topics.ts'
import { checkVolumes } from './image/volumes.ts'
import { isSecured, type StartArguments } from './options/arguments.ts'
import { buildConfiguration, DOCKER } from './options/configuration.ts'
import { selectClusterId } from './options/container.ts'
import { type OwnRecord, selectLocalAddress } from './own-record.ts'
import { protectionOf } from './project-data.ts'
import type { SecuredStartOptions } from './security/start-secured.ts'
import { shareRetention } from './shared-retention.ts'
import { startController } from './start-controller.ts'

/** The options that need a broker, with their flags. */
const BROKER_OPTIONS = {
  schemaRegistryPort: '--schema-registry',
  seeds: '--seed',
  faults: '--fault',
  controlPort: '--control-port',
  clock: '--clock',
} as const

/** The Kafka and HTTP listeners of a started node. Closing them stops the node. */
interface NodeListeners extends Pick<StartResult, 'testBrokers' | 'close'> {
  readonly endpoints: readonly Endpoint[]
}

/** @throws Error with a user-facing message */
export function startNodes(
  args: StartArguments,
  record: OwnRecord,
  logger: Logger,
  onFailure: (error?: Error) => void,
): Promise<StartResult> {
  if (args.brokers === undefined) return startNode(args, record, logger, onFailure)
  return startCluster(args, args.brokers, record, logger, onFailure)
}

async function startNode(
  args: StartArguments,
  record: OwnRecord,
  logger: Logger,
  onFailure: (error?: Error) => void,
): Promise<StartResult> {
  const files = new NodeDisk()
  const disk = args.memory ? new MemoryStore(args.memoryBytes ?? DEFAULT_MEMORY_BYTES) : files
  const configuration = buildConfiguration(args, disk, files, process.env)
  const directories = args.memory ? undefined : configuration.directories
  if (args.container && directories) reportVolumes(configuration, directories, logger)
  const clusterId =
    args.clusterId ??
    (args.container
      ? selectClusterId(withFileVariables(process.env, files), configuration, disk)
      : undefined)
  const topics = args.container
    ? limitReplicas(parseStartupTopics(process.env), configuration, logger)
    : []
  for (const warning of configuration.warnings) logger.warn({}, warning)
  const place = { directory: directories?.[0], configuration, logger, record }
  const protect = protectionOf(args, directories)
  return withSecurity(args, place, async (security, properties = configuration.properties) => {
    const node = {
      ...configuration,
      properties,
      disk,
      clusterId,
      security,
      cleanupHold: args.cleanupHold,
      isForTests: args.isForTests,
      prepare: args.isLocal
        ? (running: LocalBrokers) =>
            shareRetention(running, properties, args.controllerPort !== undefined)
        : undefined,
      ...containerAccess(args, logger),
      isClusterProcess: process.env[NODE_VARIABLE] !== undefined,
    }
    const servesClients = !isControllerOnly(node)
    if (!servesClients) refuseBrokerOptions(args)
    const running = servesClients
      ? await startBrokerNode(args, node, topics, logger, onFailure)
      : await startController({ ...node, logger, onFailure })
    protect()
    return {
      ...describeListeners(running, args, node.wildcardListener && args.host),
      directories,
      servesClients,
      nodeId: properties.get('node.id'),
    }
  })
}

/** @throws Error if an option needs the broker role */
function refuseBrokerOptions(args: StartArguments): void {
  for (const [name, flag] of Object.entries(BROKER_OPTIONS)) {
    const values = [args[name as keyof typeof BROKER_OPTIONS] ?? []].flat()
    if (values.length > 0) throw new Error(`${flag}: requires the broker role`)
  }
}

const servicesOf = (brokers: EmbeddedBroker | EmbeddedCluster) => ({
  controlUrl: brokers.controlUrl,
  controlToken: brokers.controlToken,
  consoleUrl: brokers.consoleUrl,
  schemaRegistryUrl: brokers.schemaRegistry?.url,
  testBrokers: brokers,
  running: () => brokers.parts.running,
})

function describeListeners(
  running: NodeListeners,
  args: StartArguments,
  wildcardHost: string | undefined,
): Omit<StartResult, 'directories' | 'servesClients'> {
  const endpoint = running.endpoints[0]!
  const hosts = wildcardHost === undefined ? [] : interfaceAddresses(wildcardHost)
  const hasOwnListeners = args.config?.listeners !== undefined && !args.container
  const local = hasOwnListeners
    ? selectLocalAddress({ listeners: running.endpoints }, args)
    : undefined
  return {
    addresses: local ?? addressText(endpoint),
    listeners: running.endpoints,
    dockerPort:
      args.dockerPort === undefined
        ? undefined
        : running.endpoints.find(({ name }) => name === DOCKER)?.port,
    otherAddresses: hosts.map((host) => addressText({ ...endpoint, host })),
    ...(running.testBrokers && servicesOf(running.testBrokers)),
    close: () => running.close(),
  }
}

/** @throws Error with a user-facing message if no directory is writable */
function reportVolumes(
  { properties }: NodeConfiguration,
  directories: readonly string[],
  logger: Logger,
): void {
  const all = new Set([...directories, ...entriesOf(properties.get('metadata.log.dir'))])
  for (const warning of checkVolumes([...all], mountPoints(), writeDenial)) logger.warn({}, warning)
}

/** Calls `run` with the credentials and complete node properties for `--tls` and `--user`, if given. */
async function withSecurity(
  args: StartArguments,
  { record, ...options }: Omit<SecuredStartOptions, 'openStateDirectory'> & { record: OwnRecord },
  run: (
    security?: BrokerSecurity,
    properties?: ReadonlyMap<string, string>,
  ) => Promise<StartResult>,
): Promise<StartResult> {
  if (!isSecured(args)) return run()
  const { startSecured } = await import('./security/start-secured.ts')
  return startSecured(args, { ...options, openStateDirectory: () => record.open() }, run)
}

async function startCluster(
  args: StartArguments,
  brokers: number,
  record: OwnRecord,
  logger: Logger,
  onFailure: (error?: Error) => void,
): Promise<StartResult> {
  const { port = DEFAULT_PORT, directory: dataDir = DEFAULT_CLUSTER_DIR, memory } = args
  const protect = protectionOf(args, memory ? undefined : [dataDir])
  if (args.separateProcesses) {
    const { startBrokerProcesses } = await import('./broker-processes.ts')
    const started = await startBrokerProcesses({
      args,
      brokers,
      port,
      directory: dataDir,
      logger,
      onFailure,
    })
    protect()
    return started
  }
  const { EmbeddedCluster } = await import('../../embedded/embedded-cluster.ts')
  const options: ClusterOptions = {
    ...commonOptions(args),
    brokers,
    controllers: args.controllers,
    racks: args.racks,
    port,
    config: { ...args.config, ...Object.fromEntries(args.settings) },
    logger,
    ...(memory ? {} : { directory: dataDir }),
  }
  const { clusterId, cleanupHold, faults, isForTests, brokerPorts: ports } = args
  const directory = memory ? undefined : absolutePath(dataDir)
  return withSecurity(
    args,
    { directory, configuration: undefined, logger, record },
    async (security) => {
      const cluster = await EmbeddedCluster.start(options, loadConsole, {
        clusterId,
        cleanupHold,
        faults,
        isForTests,
        ports,
        security,
        onFailure,
      })
      protect()
      cluster.isolated.onStart = joinExploration
      await joinExploration(cluster)
      return {
        addresses: cluster.bootstrapServers,
        directories: memory ? undefined : [dataDir],
        servesClients: true,
        ...servicesOf(cluster),
        close: () => cluster.close(),
      }
    },
  )
}

/** Starts a broker, and creates the topics that a container's variables declare. */
export async function startBrokerNode(
  args: StartArguments,
  node: Omit<CliNodeOptions, 'faults'>,
  topics: readonly TopicToCreate[],
  logger: Logger,
  onFailure: (error?: Error) => void,
): Promise<NodeListeners> {
  const { faults } = args
  let broker: EmbeddedBroker | undefined
  const options: BrokerOptions = {
    ...commonOptions(args),
    logger,
    onFailure: (error) => {
      // After a fault from the console, the user can inspect and restart the broker there.
      const hasLaterFault = broker?.faults.active.some(({ id }) => id > faults.length)
      if (!hasLaterFault || isDirectoryRemoved(error)) onFailure(error)
    },
  }
  const unreplicated = topics.filter(({ replicationFactor = 1 }) => replicationFactor === 1)
  const declaredTopics = unreplicated.length > 0 ? seedOfTopics(unreplicated) : undefined
  broker = await EmbeddedBroker.start(options, loadConsole, { ...node, faults, declaredTopics })
  const { parts, endpoints } = broker
  // Reports differences, and creates the replicated topics, which a seed cannot describe.
  const remaining = new StartupTopics(topics, () => parts.usable, systemClock, logger)
  const close = (): Promise<void> => {
    remaining.close()
    return broker.close()
  }
  try {
    await remaining.create()
    broker.isolated.onStart = joinExploration
    // The nodes of a multi-process cluster cannot share the state of a trial.
    if (process.env[NODE_VARIABLE] === undefined) await joinExploration(broker)
    return { endpoints, testBrokers: broker, close }
  } catch (error) {
    await close()
    throw error
  }
}

/** Selects the options that both a test broker and a cluster take. */
function commonOptions(args: StartArguments): BrokerOptions {
  const { controlPort, controlToken, consolePort, schemaRegistryPort } = args
  // The variable is often shared with clients, and must not replace the random token of an exposed port.
  const readsVariable = controlPort !== undefined || (consolePort !== false && !args.container)
  const passed = OPTION_NAMES.filter((name) => START_OPTIONS[name].use === 'any')
  return {
    ...Object.fromEntries(passed.map((name) => [name, args[name as keyof StartArguments]])),
    seed: args.seeds,
    ...(schemaRegistryPort !== undefined && { schemaRegistry: { port: schemaRegistryPort } }),
    controlToken: resolveControlToken(controlToken, readsVariable ? process.env : {}),
  }
}

/** Tests whether the node is a controller without the broker role. */
function isControllerOnly({ properties }: NodeConfiguration): boolean {
  const roles = entriesOf(properties.get('process.roles'))
  return roles.length === 1 && roles[0] === 'controller'
}
