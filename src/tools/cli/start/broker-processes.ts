import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { MemoryStore } from '../../../env/disk/memory-disk.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { type Logger, withFields } from '../../../env/logger.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { type OwnProcess, startOwnProcess } from '../../../env/process/child-processes.ts'
import { randomUuid, systemRandom } from '../../../env/random.ts'
import { pause, systemClock } from '../../../env/time/clock.ts'
import { singleNodeProperties } from '../../../metadata/config/defaults.ts'
import type { ControllerServer } from '../../../node/controller-server.ts'
import { DEFAULT_MEMORY_BYTES, MEMORY_DIRECTORY } from '../../../node/node-properties.ts'
import { META_PROPERTIES_FILE } from '../../../storage/file-names.ts'
import { ClusterClient } from '../../cluster-client/cluster-client.ts'
import { checkClusterDirectory } from '../../embedded/cluster/cluster-directory.ts'
import {
  ClusterSettings,
  FIRST_CONTROLLER,
  idsFrom,
  machineOf,
} from '../../embedded/cluster/cluster-settings.ts'
import { bootstrapAddresses } from '../discovery/bootstrap.ts'
import { BACKGROUND_VARIABLE } from '../discovery/broker-record.ts'
import type { Started } from '../discovery/started.ts'
import { NODE_VARIABLE } from '../terminal/log.ts'
import type { StartArguments } from './options/arguments.ts'
import { startController } from './start-controller.ts'

const METADATA_TIMEOUT_MS = 5000
const METADATA_POLL_MS = 5
/** All brokers exit with this process, so replication would only cost time. */
const ONE_REPLICA = Object.fromEntries([
  ['default.replication.factor', '1'],
  ...[...singleNodeProperties].filter(([name]) => /\.(replication\.factor|min\.isr)$/.test(name)),
])

export interface BrokerProcessOptions {
  readonly args: StartArguments
  readonly brokers: number
  /** Port of the first broker. */
  readonly port: number
  /** Contains one directory per node, in the same layout as a single-process cluster. */
  readonly directory: string
  readonly logger: Logger
  /** Called when a node exits unexpectedly. */
  readonly onFailure: () => void
}

/**
 * Starts each broker in its own process, so that the cluster can use several cores. This process runs the
 * controller.
 *
 * @throws Error with a user-facing message
 */
export async function startBrokerProcesses(
  options: BrokerProcessOptions,
): Promise<Started & { close(): Promise<void> }> {
  const { brokers, logger, onFailure } = options
  if (!options.args.memory) checkClusterDirectory(options.directory, brokers, 1, logger)
  clusterSettings(options, 0).reportOverridden(logger)
  const controller = await startOwnController(options)
  const processes = idsFrom(0, brokers).map((id) => startBroker(options, controller, id))
  let isClosing = false
  const close = async (): Promise<void> => {
    isClosing = true
    for (const process of processes) process.terminate()
    await Promise.all(processes.map(({ ended }) => ended))
    await controller.close()
  }
  const lines = await Promise.all(processes.map(({ firstLine }) => firstLine))
  const addresses = lines.map(
    (line): string | undefined => line && JSON.parse(line).bootstrapServers,
  )
  const failed = addresses.indexOf(undefined)
  if (failed !== -1) {
    await close()
    throw new Error(`broker ${failed} failed to start`)
  }
  for (const [id, { ended }] of processes.entries()) {
    void ended.then((exitCode) => {
      if (isClosing) return
      logger.error({ node: id, exitCode }, 'Broker process exited unexpectedly')
      onFailure()
    })
  }
  await Promise.all(addresses.map((address) => waitForMetadata(address!, brokers)))
  const directories = options.args.memory ? undefined : [options.directory]
  return { addresses: addresses.join(), directories, servesClients: true, close }
}

/** Waits until a broker's metadata lists all brokers. Each becomes ready independently of the others. */
async function waitForMetadata(address: string, brokers: number): Promise<void> {
  const clock = systemClock
  const options = { network: systemNetwork, clock, random: systemRandom, clientId: 'samsa' }
  const deadlineMs = clock.monotonicMs() + METADATA_TIMEOUT_MS
  let client: ClusterClient | undefined
  try {
    client = await ClusterClient.connect(bootstrapAddresses(address), options)
    while (client.addresses.length < brokers && clock.monotonicMs() < deadlineMs) {
      await pause(clock, METADATA_POLL_MS)
      await client.topics([])
    }
  } catch {
    // The user's settings may reject anonymous clients. A broker that exited is reported elsewhere.
  } finally {
    client?.close()
  }
}

function startOwnController(options: BrokerProcessOptions): Promise<ControllerServer> {
  const { args, logger, onFailure } = options
  const directory = nodeDirectory(options, FIRST_CONTROLLER)
  const disk = args.memory ? new MemoryStore(DEFAULT_MEMORY_BYTES) : new NodeDisk()
  const isNew = disk.stat(`${directory}/${META_PROPERTIES_FILE}`) === undefined
  return startController({
    properties: clusterSettings(options, 0).controller(FIRST_CONTROLLER, directory),
    directories: [directory],
    ownsBrokers: true,
    disk,
    clusterId: args.clusterId ?? (isNew ? randomUuid(systemRandom) : undefined),
    logger: withFields(logger, { node: FIRST_CONTROLLER }),
    onFailure,
  })
}

function startBroker(
  options: BrokerProcessOptions,
  { clusterId, endpoints }: ControllerServer,
  id: number,
): OwnProcess {
  const { memory, profile, logLevel, asVersion, acceptsDataLoss } = options.args
  const directory = nodeDirectory(options, id)
  const settings = clusterSettings(options, endpoints[0]!.port).broker(id, directory)
  // log.dirs is a comma-separated list, so it cannot hold every path.
  settings.delete('log.dirs')
  const args = [
    'start',
    '--json',
    '--exit-with-parent',
    '--no-console',
    '--no-project',
    '--cluster-id',
    clusterId,
    '--profile',
    profile,
    ...(memory ? ['--memory'] : ['--data-dir', directory]),
    ...(acceptsDataLoss ? ['--accept-data-loss'] : []),
    ...(asVersion === undefined ? [] : ['--as-version', asVersion]),
    ...(logLevel === undefined ? [] : ['--log-level', logLevel]),
    ...[...settings].flatMap(([name, value]) => ['--set', `${name}=${value}`]),
  ]
  return startOwnProcess(args, { [BACKGROUND_VARIABLE]: undefined, [NODE_VARIABLE]: `${id}` })
}

function nodeDirectory({ args, directory }: BrokerProcessOptions, id: number): string {
  return `${args.memory ? MEMORY_DIRECTORY : absolutePath(directory)}/${machineOf(id)}`
}

function clusterSettings(
  { args, brokers, port }: BrokerProcessOptions,
  controllerPort: number,
): ClusterSettings {
  return new ClusterSettings({
    brokers,
    controllers: 1,
    profile: args.profile,
    port,
    ports: args.brokerPorts,
    racks: [],
    config: { ...ONE_REPLICA, ...args.config, ...Object.fromEntries(args.settings) },
    security: { settings: new Map(), protocol: 'PLAINTEXT' },
    addresses: { inner: () => 'localhost:0', controller: () => `localhost:${controllerPort}` },
  })
}
