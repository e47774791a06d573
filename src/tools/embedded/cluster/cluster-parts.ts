import { absolutePath } from '../../../env/disk/absolute-path.ts'
import type { Disk } from '../../../env/disk/disk.ts'
import { MemoryStore } from '../../../env/disk/memory-disk.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { withFields } from '../../../env/logger.ts'
import { randomUuid, systemRandom } from '../../../env/random.ts'
import { systemClocks } from '../../../env/time/clock.ts'
import { LivenessClock } from '../../../env/time/liveness-clock.ts'
import { registrySettings } from '../../../metadata/config/schema-validation.ts'
import { ControllerServer } from '../../../node/controller-server.ts'
import { DEFAULT_MEMORY_BYTES, MEMORY_DIRECTORY } from '../../../node/node-properties.ts'
import { openExecutor } from '../../../node/open-executor.ts'
import { META_PROPERTIES_FILE } from '../../../storage/file-names.ts'
import { MemberHistories } from '../../diagnostics/history/member-history.ts'
import {
  BrokerFailedError,
  type LocalBroker,
  NotRunningError,
} from '../../diagnostics/local-broker.ts'
import { FaultyDisk } from '../faults/faulty-disk.ts'
import { releaseSettings } from '../faults/release-versions.ts'
import { brokerClocks, type MovableClocks } from '../nodes/broker-clock.ts'
import { BrokerNode } from '../nodes/broker-node.ts'
import { Instruments } from '../nodes/instruments.ts'
import type { BrokerSecurity } from '../nodes/security/broker-security.ts'
import type { Instrumented } from '../nodes/server-faults.ts'
import { DEFAULT_PROFILE } from '../options/profiles.ts'
import type { ClusterOptions } from '../options/start-options.ts'
import { DEFAULT_BROKERS } from '../options/start-options.ts'
import { loggerOf } from '../options/user-logger.ts'
import type { CleanupHold } from '../seed/cleanup-hold.ts'
import { checkClusterDirectory } from './cluster-directory.ts'
import { ClusterNetwork } from './cluster-network.ts'
import {
  ClusterSettings,
  CONTROLLER_LISTENER,
  type ExtraListener,
  FIRST_CONTROLLER,
  INTER_BROKER_LISTENER,
  idsFrom,
  machineOf,
} from './cluster-settings.ts'
import { ClusterView } from './cluster-view.ts'
import { ControllerNode } from './controller-node.ts'

const CONTROLLERS = 1
/** The shortest failure timeout must span the event-loop iterations of several round trips. */
const LIVENESS_TICK_MS = { kafka: 100, test: 16 }

/** The components of a cluster that survive a restart. */
export class ClusterParts implements Instrumented {
  readonly instruments: Instruments
  readonly network = new ClusterNetwork()
  /** The brokers, indexed by node id. Other components share this array, and see added brokers. */
  readonly nodes: BrokerNode[]
  readonly controllerNodes: readonly ControllerNode[]
  /** Ids of the isolated nodes. */
  readonly isolated = new Set<number>()
  /** A combined view of all reachable brokers. */
  readonly view: ClusterView
  readonly #workingView: ClusterView
  /** Called when all brokers or all controllers have failed. A stopped node has not failed. */
  onFailure: (error: Error) => void = () => {}
  readonly #members = new MemberHistories()
  readonly #failedControllers = new Set<number>()
  readonly #options: ClusterOptions
  readonly #settings: ClusterSettings
  readonly #clocks: MovableClocks
  readonly #livenessClock: LivenessClock
  #clusterId: string
  readonly security: BrokerSecurity
  private readonly cleanupHold: CleanupHold | undefined

  constructor(
    options: ClusterOptions,
    security: BrokerSecurity,
    clusterId = randomUuid(systemRandom),
    ports?: readonly number[],
    extraListener?: ExtraListener,
    cleanupHold?: CleanupHold,
  ) {
    this.security = security
    this.cleanupHold = cleanupHold
    this.#clusterId = clusterId
    const {
      brokers = DEFAULT_BROKERS,
      controllers = CONTROLLERS,
      profile = DEFAULT_PROFILE,
    } = options
    const { port = 0, config = {}, racks = [] } = options
    this.#options = options
    if (options.directory)
      checkClusterDirectory(options.directory, brokers, controllers, loggerOf(options.logger))
    this.#livenessClock = new LivenessClock(
      LIVENESS_TICK_MS[profile === 'kafka' ? 'kafka' : 'test'],
    )
    this.#settings = new ClusterSettings({
      brokers,
      controllers,
      profile,
      port,
      ports,
      extraListener,
      racks,
      config: {
        ...Object.fromEntries(releaseSettings(options.asVersion)),
        ...Object.fromEntries(registrySettings(Boolean(options.schemaRegistry))),
        ...config,
      },
      security,
    })
    this.#settings.reportOverridden(loggerOf(options.logger))
    this.controllerNodes = idsFrom(FIRST_CONTROLLER, controllers).map((id) => {
      const disk = this.#newDisk()
      return new ControllerNode(id, this.network, () => this.#startController(id, disk))
    })
    const disks = idsFrom(0, brokers).map(() => new FaultyDisk(this.#newDisk()))
    this.#clocks = brokerClocks(options.clock, disks[0]!)
    this.nodes = disks.map((disk, id) => this.#node(id, disk))
    this.instruments = new Instruments(options, this)
    this.view = this.#viewOf(() => this.#reachable(this.nodes))
    this.#workingView = this.#viewOf(() => this.#working())
  }

  #viewOf(reachable: () => readonly LocalBroker[]): ClusterView {
    return new ClusterView({
      reachable,
      controllerOffset: () =>
        Math.max(
          ...this.controllers
            .filter(({ nodeId }) => !this.isolated.has(nodeId))
            .map(({ metadata }) => metadata.provenance.offset),
        ),
      minBrokerOffset: () =>
        Math.min(
          ...this.nodes
            .filter(({ nodeId, failure }) => this.isReachable(nodeId) && failure === undefined)
            .map(({ running }) => running.services.metadata.provenance.offset),
        ),
      clock: systemClocks.pacing,
    })
  }

  get running(): ClusterView {
    this.#reachable(this.nodes)
    return this.view
  }

  /** @throws NotRunningError, BrokerFailedError */
  get usable(): ClusterView {
    for (const node of this.nodes) if (node.isRunning) node.usable
    return this.running
  }

  get working(): ClusterView {
    this.#working()
    return this.#workingView
  }

  /** The running controllers. */
  get controllers(): readonly ControllerServer[] {
    return this.controllerNodes.flatMap(({ server }) => server ?? [])
  }

  get failure(): Error | undefined {
    return this.nodes.find(({ failure }) => failure !== undefined)?.failure
  }

  /** Whether a broker or a controller has this id. */
  hasNode(nodeId: number): boolean {
    return [...this.nodes, ...this.controllerNodes].some((each) => each.nodeId === nodeId)
  }

  /** Whether the node is a running broker that the others can reach. */
  isReachable(nodeId: number): boolean {
    const node = this.nodes[nodeId]
    return node?.isRunning === true && !node.isPaused && !this.isolated.has(nodeId)
  }

  /** Whether the broker is isolated, or at least half of the controllers are isolated or stopped. */
  isIsolatedFromQuorum(nodeId: number): boolean {
    const reachable = this.controllers.filter((each) => !this.isolated.has(each.nodeId)).length
    return this.isolated.has(nodeId) || reachable * 2 <= this.controllerNodes.length
  }

  /** Starts all nodes that are not running. @throws Error with a user-facing message */
  async start(): Promise<void> {
    this.#livenessClock.start()
    await this.startControllers()
    await Promise.all(this.nodes.filter((each) => !each.isRunning).map((each) => each.start()))
    await this.view.waitForMetadata()
  }

  /** Starts an empty broker with the next node id. Calls must not overlap. */
  async addNode(): Promise<BrokerNode> {
    const nodeId = this.nodes.length
    if (this.isIsolatedFromQuorum(nodeId)) {
      throw new Error(`Cannot add broker ${nodeId}: the controller quorum is unavailable`)
    }
    const node = this.#node(nodeId, new FaultyDisk(this.#newDisk()))
    this.nodes.push(node)
    node.attach(this.instruments)
    this.instruments.recording.include(node)
    try {
      await node.start()
    } catch (error) {
      this.nodes.pop()
      throw error
    }
    return node
  }

  async startControllers(): Promise<void> {
    await Promise.all(this.controllerNodes.map((each) => each.start()))
  }

  heal(): void {
    this.isolated.clear()
    this.network.heal()
  }

  resume(node: BrokerNode): void {
    if (!node.isPaused) return
    node.isPaused = false
    this.network.resume(machineOf(node.nodeId))
  }

  async stop(): Promise<void> {
    // Controlled shutdown needs a working network and a quorum.
    this.heal()
    if (
      this.nodes.some(({ nodeId, isRunning }) => isRunning && this.isIsolatedFromQuorum(nodeId))
    ) {
      await Promise.allSettled([this.startControllers()])
    }
    for (const node of this.nodes) this.resume(node)
    const stopped = this.nodes.map(async (node) => {
      if (!node.isRunning) await node.settled()
      await node.stop()
    })
    this.instruments.faults.release()
    await Promise.all(stopped).finally(() => this.#livenessClock.stop())
    await Promise.all(this.controllerNodes.map((each) => each.stop()))
    this.network.discardDelayed()
  }

  #newDisk(): Disk {
    const { directory, memoryBytes = DEFAULT_MEMORY_BYTES } = this.#options
    return directory === undefined ? new MemoryStore(memoryBytes) : new NodeDisk()
  }

  #directoryOf(nodeId: number): string {
    const { directory } = this.#options
    return `${directory === undefined ? MEMORY_DIRECTORY : absolutePath(directory)}/${machineOf(nodeId)}`
  }

  #node(nodeId: number, disk: FaultyDisk): BrokerNode {
    const directory = this.#directoryOf(nodeId)
    return new BrokerNode({
      properties: this.#settings.broker(nodeId, directory),
      directories: [directory],
      disk,
      clocks: this.#clocks,
      livenessClock: this.#livenessClock,
      logger: withFields(loggerOf(this.#options.logger), { node: nodeId }),
      network: () => this.network.node(machineOf(nodeId)),
      clusterId: () => this.#clusterId,
      innerListener: INTER_BROKER_LISTENER,
      cleanupHold: this.cleanupHold,
      members: this.#members,
      security: this.security,
      followsLoopback: true,
      onFailure: (error) => {
        if (this.nodes.every(({ failure }) => failure !== undefined)) this.onFailure(error)
      },
    })
  }

  async #startController(nodeId: number, disk: Disk): Promise<ControllerServer> {
    const directory = this.#directoryOf(nodeId)
    this.#failedControllers.delete(nodeId)
    const isFormatted = disk.stat(`${directory}/${META_PROPERTIES_FILE}`) !== undefined
    const { clocks } = this.instruments
    const logger = withFields(this.instruments.logger, { node: nodeId })
    const controller = await ControllerServer.start({
      properties: this.#settings.controller(nodeId, directory),
      directories: [directory],
      disk,
      network: this.network.node(machineOf(nodeId)),
      innerListener: CONTROLLER_LISTENER,
      ownsBrokers: true,
      clusterId: isFormatted ? undefined : this.#clusterId,
      clocks: { ...clocks.clocks, pacing: this.#livenessClock },
      random: systemRandom,
      executor: openExecutor(),
      logger,
      hostName: machineOf(nodeId),
      onFault: (error) => {
        logger.error({ err: error }, 'Fatal error in the controller')
        this.#failedControllers.add(nodeId)
        if (this.#failedControllers.size === this.controllerNodes.length) this.onFailure(error)
      },
    })
    // An existing directory keeps its cluster id.
    this.#clusterId = controller.clusterId
    return controller
  }

  /** @throws NotRunningError if no broker is running */
  #reachable(nodes: readonly BrokerNode[]): readonly LocalBroker[] {
    const running = nodes.filter(({ isRunning }) => isRunning)
    const reachable = running.filter(({ nodeId }) => this.isReachable(nodeId))
    const found = reachable.length > 0 ? reachable : running
    if (found.length === 0) throw new NotRunningError()
    return found.map((node) => node.running)
  }

  /** @throws NotRunningError, or BrokerFailedError if all running brokers have failed */
  #working(): readonly LocalBroker[] {
    const working = this.nodes.filter(
      ({ isRunning, failure }) => isRunning && failure === undefined,
    )
    if (working.length > 0) return this.#reachable(working)
    const failure = this.nodes.find(({ isRunning }) => isRunning)?.failure
    throw failure === undefined ? new NotRunningError() : new BrokerFailedError(failure)
  }
}
