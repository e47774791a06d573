import { absolutePath } from '../../../env/disk/absolute-path.ts'
import type { Disk } from '../../../env/disk/disk.ts'
import { MemoryStore } from '../../../env/disk/memory-disk.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import type { Network } from '../../../env/net/network.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { resolveConfigVariables } from '../../../metadata/config/config-providers.ts'
import { registrySettings } from '../../../metadata/config/schema-validation.ts'
import {
  DEFAULT_MEMORY_BYTES,
  directoriesIn,
  hasControllerListener,
  MEMORY_DIRECTORY,
  type NodeConfiguration,
  nodeProperties,
} from '../../../node/node-properties.ts'
import { configTexts } from '../../admin/config-texts.ts'
import type { LocalBroker, LocalBrokers } from '../../diagnostics/local-broker.ts'
import { isolateCallback } from '../checks/user-callback.ts'
import type { FaultSpec } from '../faults/fault-spec.ts'
import { FaultyDisk } from '../faults/faulty-disk.ts'
import { releaseSettings } from '../faults/release-versions.ts'
import { producerIdDefaults } from '../options/producer-ids.ts'
import { DEFAULT_PROFILE, profileProperties } from '../options/profiles.ts'
import type { BrokerOptions } from '../options/start-options.ts'
import { loggerOf } from '../options/user-logger.ts'
import { CleanupHold } from '../seed/cleanup-hold.ts'
import type { LoadedSeed } from '../seed/loaded-seed.ts'
import { brokerClocks } from './broker-clock.ts'
import { BrokerNode } from './broker-node.ts'
import { Instruments } from './instruments.ts'
import { BrokerSecurity } from './security/broker-security.ts'
import type { Instrumented } from './server-faults.ts'

const LOCALHOST = 'localhost'

/** A node configured by the CLI. Overrides the `directory`, `port` and `config` options. */
export interface CliNodeOptions extends NodeConfiguration {
  readonly disk: Disk
  /** Cluster id for a new directory (default: random). */
  readonly clusterId?: string | undefined
  /** The topics of `KAFKA_CREATE_TOPICS`, which are created before the seeds are applied. */
  readonly declaredTopics?: LoadedSeed | undefined
  readonly cleanupHold?: CleanupHold | undefined
  /** Runs before the seeds. A reset keeps the broker configs that it sets. */
  readonly prepare?: ((running: LocalBrokers) => Promise<void>) | undefined
  /** Whether to start the journal and the metrics now, instead of at the first use of the control API. */
  readonly isForTests?: boolean | undefined
  /** Faults to inject at startup. */
  readonly faults?: readonly FaultSpec[]
  /** Must match the properties (default: no security). */
  readonly security?: BrokerSecurity
  /** Whether the console listens on all interfaces, as in a container. */
  readonly bindsAllInterfaces?: boolean
  /** Whether the schema registry listens on all interfaces. */
  readonly registryBindsAllInterfaces?: boolean
  /** Tests whether a peer may use the schema registry (default: any that can connect). */
  readonly registryAdmits?: (host: string) => boolean
  /** Default: the system's network. */
  readonly network?: Network
}

/** Creates the node of a standalone broker. */
function newNode(
  options: BrokerOptions,
  security: BrokerSecurity,
  setting?: CliNodeOptions,
): BrokerNode {
  const { directory, memoryBytes = DEFAULT_MEMORY_BYTES, clock, asVersion, logger } = options
  const own = (): Disk => (directory === undefined ? new MemoryStore(memoryBytes) : new NodeDisk())
  const disk = new FaultyDisk(setting?.disk ?? own())
  const configuration = setting ?? configurationOf(options, security, disk)
  return new BrokerNode({
    cleanupHold: setting === undefined && directory !== undefined ? new CleanupHold() : undefined,
    ...configuration,
    properties: new Map([
      ...releaseSettings(asVersion),
      ...registrySettings(Boolean(options.schemaRegistry)),
      ...configuration.properties,
    ]),
    disk,
    clocks: brokerClocks(clock, disk),
    logger: loggerOf(logger),
    network: () => setting?.network ?? systemNetwork,
    security,
    clusterId: () => setting?.clusterId,
    // The address must not change when a command's broker attaches its interceptors later.
    followsLoopback: setting === undefined || setting.isForTests === true,
    onFailure: isolateCallback((error) => options.onFailure?.(error)),
  })
}

/** The components of a standalone broker that survive a restart. */
export class BrokerParts implements Instrumented {
  readonly instruments: Instruments

  /** Creates the components without starting the broker. */
  static create(
    options: BrokerOptions,
    setting?: CliNodeOptions,
    security = new BrokerSecurity(options),
  ): BrokerParts {
    return new BrokerParts(newNode(options, security, setting), options, security)
  }
  readonly node: BrokerNode
  readonly security: BrokerSecurity

  constructor(node: BrokerNode, options: BrokerOptions, security: BrokerSecurity) {
    this.node = node
    this.security = security
    this.instruments = new Instruments(options, this)
  }

  get nodes(): readonly BrokerNode[] {
    return [this.node]
  }

  get running(): LocalBroker {
    return this.node.running
  }

  get usable(): LocalBroker {
    return this.node.usable
  }

  get working(): LocalBroker {
    return this.node.usable
  }

  get failure(): Error | undefined {
    return this.node.failure
  }

  /** @throws Error with a user-facing message */
  start(): Promise<void> {
    return this.node.start()
  }

  async stop(): Promise<void> {
    if (!this.node.isRunning) return
    const stopped = this.node.stop()
    this.instruments.faults.release()
    await stopped
  }
}

/** Configures an in-memory node from the options alone. */
export function memoryNodeOptions(
  options: BrokerOptions,
  security: BrokerSecurity,
): CliNodeOptions {
  const disk = new MemoryStore(options.memoryBytes ?? DEFAULT_MEMORY_BYTES)
  return { ...configurationOf(options, security, disk), disk, security }
}

function configurationOf(
  options: BrokerOptions,
  { settings, protocol }: BrokerSecurity,
  disk: Disk,
): NodeConfiguration {
  const { config = {}, port = 0, profile = DEFAULT_PROFILE, directory } = options
  const given = resolveConfigVariables(
    new Map([
      ...producerIdDefaults(port),
      ...profileProperties(profile),
      ...settings,
      ...configTexts(config),
    ]),
  )
  const own = directory === undefined ? MEMORY_DIRECTORY : absolutePath(directory)
  const directories = directoriesIn(given) ?? [own]
  return {
    properties: nodeProperties(given, { disk, directories, host: LOCALHOST, port, protocol }),
    directories,
    opensControllerListeners: hasControllerListener(given),
  }
}
