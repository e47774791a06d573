import type { Logger } from '../../../env/logger.ts'
import { machineName } from '../../../env/net/host.ts'
import type { Network } from '../../../env/net/network.ts'
import { type Random, systemRandom } from '../../../env/random.ts'
import type { Clock } from '../../../env/time/clock.ts'
import type { MetadataDelta } from '../../../metadata/delta.ts'
import type { TopicImage } from '../../../metadata/topic.ts'
import type { FrameListener } from '../../../network/frame-listener.ts'
import type { RequestInterceptor } from '../../../network/interceptor.ts'
import { BrokerServer } from '../../../node/broker-server.ts'
import {
  advertisedHostName,
  entriesOf,
  listenerName,
  type NodeConfiguration,
} from '../../../node/node-properties.ts'
import { openExecutor } from '../../../node/open-executor.ts'
import { THIS_NODE } from '../../../security/authorizer.ts'
import { CleanupGate } from '../../../storage/directories/cleanup-gate.ts'
import type { TruncationListener } from '../../../storage/log/log.ts'
import { InProcessTransport } from '../../cluster-client/in-process-transport.ts'
import { ClientHistory } from '../../diagnostics/history/client-history.ts'
import type { MemberHistories } from '../../diagnostics/history/member-history.ts'
import { BrokerFailedError, LocalBroker, NotRunningError } from '../../diagnostics/local-broker.ts'
import { LazyValidator } from '../../schema-registry/validation/lazy-validator.ts'
import type { FaultyDisk } from '../faults/faulty-disk.ts'
import type { CleanupHold } from '../seed/cleanup-hold.ts'
import { AdvertisedAddress } from './advertised-address.ts'
import type { MovableClocks } from './broker-clock.ts'
import { cancelRollback, mayRollBack, protectUndoFiles } from './content-files.ts'
import { pendingCommits } from './pending-commits.ts'
import type { BrokerSecurity } from './security/broker-security.ts'
import { StartupGate } from './startup-gate.ts'

/** The listener binds both loopback addresses for this name. */
const LOCALHOST = 'localhost'
const LOOPBACK = new Set([LOCALHOST, '127.0.0.1', '::1'])

export interface BrokerNodeOptions extends NodeConfiguration {
  readonly disk: FaultyDisk
  readonly clocks: MovableClocks
  readonly logger: Logger
  /** Default: the system's randomness. */
  readonly random?: Random
  /** Its owner decides when the clean-up starts. Otherwise, {@link BrokerNode.admitClients} does. */
  readonly cleanupHold?: CleanupHold | undefined
  /** The history of the group members, which the brokers of a cluster share. */
  readonly members?: MemberHistories
  /** Called at each start. */
  readonly network: () => Network
  /** Called at each start, for a new directory. Undefined selects a random id. */
  readonly clusterId: () => string | undefined
  /** See `ServerOptions`. */
  readonly innerListener?: string
  /** See `ServerOptions`. */
  readonly livenessClock?: Clock
  /** Must match the properties (default: no security). */
  readonly security?: BrokerSecurity | undefined
  /**
   * Whether to advertise to local clients the address that they connected to, such as 127.0.0.1 for
   * `localhost`, unless `advertised.listeners` is set or the cluster has other brokers.
   */
  readonly followsLoopback: boolean
  /** Called when the broker has failed. */
  readonly onFailure: (error: Error) => void
}

/** The interceptors between nodes and their clients. */
export interface NodeInstruments {
  /** Returns a node's interceptors, outermost first. */
  around(node: BrokerNode): readonly RequestInterceptor[]
  /** Reapplies hooks and faults after a start. */
  renew(node: BrokerNode): Promise<void>
}

/** Reads a broker's logs before their records become unreadable. */
export interface LogObserver {
  readonly beforeTruncation: TruncationListener
  readonly beforeStop: (running: LocalBroker) => void
}

/** One broker across restarts, with the test instruments once they are attached. */
export class BrokerNode {
  readonly nodeId: number
  readonly address: AdvertisedAddress
  readonly history: ClientHistory
  /** The fatal error, if the broker has failed. */
  failure: Error | undefined
  /** Whether its network traffic is suspended. */
  isPaused = false
  /** Whether it was killed and has not started since. */
  isKilled = false
  logObserver: LogObserver | undefined
  onTopicDeleted: ((topic: TopicImage) => void) | undefined
  readonly #properties: Map<string, string>
  #listener: (() => FrameListener) | undefined
  #running: LocalBroker | undefined
  #instruments: NodeInstruments | undefined
  #startupGate: StartupGate | undefined
  #cleanupGate: CleanupGate | undefined
  #hasRun = false
  #starting: Promise<void> | undefined
  #stopping: Promise<void> | undefined
  #killing: Promise<void> | undefined
  private readonly options: BrokerNodeOptions

  constructor(options: BrokerNodeOptions) {
    this.options = options
    this.#properties = new Map(options.properties)
    this.nodeId = Number(this.#properties.get('node.id'))
    this.address = new AdvertisedAddress(this.nodeId)
    const mayReadLogs = (): boolean => !options.disk.hasFaults
    this.history = new ClientHistory(
      this.nodeId,
      options.clocks.clocks.pacing,
      mayReadLogs,
      (nameOrId) => this.findTopic(nameOrId),
      entriesOf(this.#properties.get('controller.listener.names')?.toUpperCase()),
    )
    if (options.members) this.history.members = options.members
    this.history.hasDeclaredAcls = options.security?.hasDeclaredAcls ?? false
  }

  /** Returns undefined if the topic does not exist, or the broker is not running. */
  findTopic(nameOrId: string): TopicImage | undefined {
    const metadata = this.#running?.services.metadata
    return metadata?.topicsById.get(nameOrId) ?? metadata?.topicsByName.get(nameOrId)
  }

  get clocks(): MovableClocks {
    return this.options.clocks
  }

  get cleanupHold(): CleanupHold | undefined {
    return this.options.cleanupHold
  }

  get disk(): FaultyDisk {
    return this.options.disk
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  get isStarting(): boolean {
    return this.#starting !== undefined && !this.isRunning
  }

  get running(): LocalBroker {
    if (this.#running === undefined) throw new NotRunningError()
    return this.#running
  }

  /** Like `running`, but throws if the broker has failed. @throws NotRunningError, BrokerFailedError */
  get usable(): LocalBroker {
    if (this.failure !== undefined) throw new BrokerFailedError(this.failure)
    return this.running
  }

  /** Installs or refreshes the interceptors, also on a running broker. */
  attach(instruments: NodeInstruments): void {
    this.#instruments = instruments
    this.#running?.server.intercept(this.#interceptors)
  }

  /** Makes clients wait until {@link admitClients} or {@link stop}. Before a start, this also delays the clean-up. */
  holdClients(): void {
    this.#startupGate ??= new StartupGate()
    this.#cleanupGate ??= new CleanupGate()
    this.#running?.server.intercept(this.#interceptors)
  }

  admitClients(): void {
    this.#cleanupGate?.open()
    this.#startupGate?.open()
    this.#startupGate = undefined
    this.#running?.server.intercept(this.#interceptors)
  }

  get #interceptors(): readonly RequestInterceptor[] {
    const rewrites = this.address.followsConnections || this.options.wildcardListener !== undefined
    const others = this.#instruments?.around(this) ?? (rewrites ? [this.address] : [])
    return this.#startupGate === undefined ? others : [this.#startupGate, ...others]
  }

  /** Waits for any start, stop or kill in progress. Their callers receive the errors. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#starting, this.#stopping, this.#killing])
  }

  /** Starts the broker, or joins a start in progress. @throws Error with a user-facing message */
  start(): Promise<void> {
    this.#starting ??= this.#start().finally(() => {
      this.#starting = undefined
    })
    return this.#starting
  }

  async #start(): Promise<void> {
    // The previous run holds the port and the directory until it has stopped.
    await Promise.allSettled([this.#stopping])
    const { options } = this
    const { clocks, logger, security } = options
    const hostName = await advertisedHostName(this.#properties)
    if (hostName === undefined) this.#followConnections()
    const server = await BrokerServer.start({
      ...options,
      properties: this.#properties,
      network: options.network(),
      clusterId: options.clusterId(),
      passwordOf: security?.passwordOf,
      certificateOverride: security?.certificateFaults.next,
      clocks: clocks.clocks,
      random: options.random ?? systemRandom,
      executor: openExecutor(),
      hostName: hostName ?? LOCALHOST,
      interceptors: this.#interceptors,
      observer: this.history,
      decisionObserver: this.history,
      onMetadataLoader: (loader) =>
        loader.install({ onMetadataUpdate: (delta) => this.#onMetadataUpdate(delta) }),
      schemaValidator: new LazyValidator({
        broker: () => this.running,
        clocks: clocks.clocks,
        logger,
      }),
      frameListener: this.#listener?.(),
      beforeTruncation: (log, offset) => this.logObserver?.beforeTruncation(log, offset),
      cleanupGate: options.cleanupHold?.gate ?? this.#cleanupGate,
      onFault: (error) => {
        this.failure = error
        this.#running?.client.fail(new BrokerFailedError(error))
        logger.error({ err: error }, 'Fatal error in the broker')
        options.onFailure(error)
      },
    })
    for (const { path, offline } of server.services.logs.directories) {
      if (offline) continue
      protectUndoFiles(options.disk, path, logger)
      if (this.#hasRun || !mayRollBack(server.services)) cancelRollback(options.disk, path, logger)
    }
    this.#hasRun = true
    // A listener on all interfaces may be behind a forwarded port, so its local address is not reliable.
    const mayFollow =
      options.followsLoopback &&
      !this.#properties.has('advertised.listeners') &&
      server.endpoints.every(({ host }) => LOOPBACK.has(host))
    // Other brokers advertise the registered address, and clients disconnect when an address changes.
    this.address.followsListener = (name) =>
      (mayFollow || name === options.wildcardListener) && server.services.metadata.brokers.size < 2
    this.failure = undefined
    this.isKilled = false
    const listener = server.endpoints[0]!.name
    const client = new InProcessTransport({
      handlers: server.handlers,
      dispatcher: () => server.sockets.dispatcherOf(listener)!,
      listener,
      principal: THIS_NODE,
      prerequisites: (apiKey) => pendingCommits(server.services, apiKey),
    })
    this.#running = new LocalBroker(server, client)
    await this.#instruments?.renew(this)
  }

  #onMetadataUpdate(delta: MetadataDelta): void {
    // A start replays earlier changes.
    if (this.#running === undefined) return
    this.history.metadataChanged(delta)
    for (const topic of delta.deletedTopics) this.onTopicDeleted?.(topic)
    const changed = [...delta.configs, ...delta.createdTopics, ...delta.deletedTopics]
    if (changed.length > 0) this.cleanupHold?.metadataChanged(changed.map(({ name }) => name))
  }

  /** Advertises each connection's local address, because clients could not resolve the host name. */
  #followConnections(): void {
    if (this.address.followsConnections) return
    this.address.followsConnections = true
    const reason = `Cannot resolve the host name ${machineName()}`
    this.options.logger.warn(
      {},
      `${reason}: advertising the address that each client connects to. Set advertised.listeners to override it`,
    )
  }

  /**
   * Reports the frames on the broker's connections.
   * @param listener creates a listener now and at each later start; undefined stops reporting
   */
  setFrameListener(listener: (() => FrameListener) | undefined): void {
    this.#listener = listener
    this.#running?.server.setFrameListener(listener?.())
  }

  /** Stops the broker. {@link start} starts it again with the same data and port. */
  async stop(): Promise<void> {
    const running = this.#running
    if (running === undefined) return
    this.logObserver?.beforeStop(running)
    this.#running = undefined
    for (const { name, port } of running.server.endpoints) this.#keepPort(name, port)
    this.#startupGate?.abort()
    this.#startupGate = undefined
    running.client.close()
    this.#stopping = running.server.close()
    await this.#stopping
  }

  /** Stops the broker as if its process were killed: connections break and there is no controlled shutdown. */
  async kill(): Promise<void> {
    const server = this.#running?.server
    if (server === undefined) return
    this.isKilled = true
    server.lifecycle.close()
    this.#killing = server.sockets.suspend().then(() => this.stop())
    await this.#killing
  }

  /** Pins a port that the system selected, for later starts. */
  #keepPort(name: string, port: number): void {
    const listeners = entriesOf(this.#properties.get('listeners')).map((each) =>
      listenerName(each) === name ? each.replace(/:0$/, `:${port}`) : each,
    )
    this.#properties.set('listeners', listeners.join(','))
  }
}
