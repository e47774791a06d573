import { createHandlers } from '../broker/api/index.ts'
import { BrokerLifecycle } from '../broker/cluster/broker-lifecycle.ts'
import { DeletedTopics } from '../broker/cluster/deleted-topics.ts'
import { LiveMetadata } from '../broker/cluster/live-metadata.ts'
import { type OtherBrokers, RegisteredBrokers } from '../broker/cluster/other-brokers.ts'
import { newFetchSessions } from '../broker/fetch/fetch-session-cache.ts'
import { ReplicaManager } from '../broker/replica-manager.ts'
import { moveLimits } from '../broker/replication/log-moves.ts'
import { ReplicationDrain } from '../broker/replication/replication-drain.ts'
import type { BrokerServices } from '../broker/services.ts'
import { DeadLetterQueue } from '../broker/share/dead-letter-queue.ts'
import { SharePartitions } from '../broker/share/share-partitions.ts'
import { ShareSessions } from '../broker/share/share-sessions.ts'
import { ClientTelemetry } from '../broker/telemetry/client-telemetry.ts'
import { PushedMetrics } from '../broker/telemetry/pushed-metrics.ts'
import { TelemetrySubscriptions } from '../broker/telemetry/subscriptions.ts'
import { ProducerIdManager } from '../broker/transactions/producer-id-manager.ts'
import { NodeClients } from '../client/node-clients.ts'
import type { ControllerChannel } from '../controller/channel.ts'
import type { QuorumController } from '../controller/quorum-controller.ts'
import { randomUuid } from '../env/random.ts'
import type { Endpoint } from '../metadata/cluster.ts'
import { supportedFeatures } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { RequestDispatcher } from '../network/dispatcher.ts'
import type { FrameListener } from '../network/frame-listener.ts'
import type { Handler } from '../network/handler.ts'
import type { RequestInterceptor } from '../network/interceptor.ts'
import type { SocketServer } from '../network/socket-server.ts'
import type { RaftDriver } from '../raft/driver.ts'
import type { ClientQuotas } from '../security/quota/client-quotas.ts'
import type { Log } from '../storage/log/log.ts'
import { reportConfig, reportOldFeatureLevels } from './config-report.ts'
import { ControllerRole } from './controller-role.ts'
import { openListeners } from './endpoints.ts'
import type { NodeSecurity } from './listener-security.ts'
import { type FencedBroker, registerAndLoadLogs, waitForMetadata } from './log-startup.ts'
import type { MetadataQuorum } from './metadata-quorum.ts'
import { metadataLoaded, unfencingLoaded } from './metadata-waiters.ts'
import { startCoordinators } from './node-coordinators.ts'
import { NodeReplication } from './node-replication.ts'
import { type ClusterLog, type ServerOptions, SharedServer } from './shared-server.ts'
import { requireSupported } from './supported-config.ts'

/** Long enough for a controller election. The last node of a cluster finds no controller, and waits this long. */
const CONTROLLED_SHUTDOWN_MS = 4000

/**
 * A node with the broker role, and optionally the controller role. Each component starts after its dependencies and
 * closes before them.
 */
export class BrokerServer {
  readonly #shared: SharedServer
  #sockets: SocketServer | undefined
  #services: BrokerServices | undefined
  #handlers: readonly Handler[] = []
  #others: OtherBrokers | undefined
  #dispatcher: RequestDispatcher | undefined
  #endpoints: readonly Endpoint[] = []
  #controller: QuorumController | undefined
  #quorum: MetadataQuorum | undefined

  private constructor(options: ServerOptions) {
    this.#shared = new SharedServer(options)
  }

  /**
   * Starts a node, and resolves when clients can use it.
   *
   * @throws ConfigException, ListenerError, or Error with a message for the user, after releasing everything
   */
  static async start(options: ServerOptions): Promise<BrokerServer> {
    const server = new BrokerServer(options)
    try {
      await server.#start()
      return server
    } catch (error) {
      await server.#shared.abortStart()
      throw error
    }
  }

  get nodeId(): number {
    return this.#shared.nodeId
  }

  get clusterId(): string {
    return this.#shared.clusterId
  }

  get security(): NodeSecurity {
    return this.#shared.security
  }

  /** The advertised endpoints. */
  get endpoints(): readonly Endpoint[] {
    return this.#endpoints
  }

  get services(): BrokerServices {
    return this.#services!
  }

  /** This node's replica of `__cluster_metadata`, for reading only. */
  get metadataLog(): Log {
    return this.#quorum!.log
  }

  get raft(): RaftDriver {
    return this.#quorum!.raft
  }

  /** Connections to the other brokers, for requests made on behalf of users. */
  get others(): OtherBrokers {
    this.#others ??= connectToBrokers(this.#shared, this.services.metadata, 'users')
    return this.#others
  }

  get handlers(): readonly Handler[] {
    return this.#handlers
  }

  /** Replaces the interceptors for client requests. */
  intercept(interceptors: readonly RequestInterceptor[]): void {
    this.#dispatcher?.intercept(interceptors)
  }

  setFrameListener(listener: FrameListener | undefined): void {
    this.#shared.setFrameListener(listener)
  }

  get quotas(): ClientQuotas {
    return this.#shared.quotas
  }

  get sockets(): SocketServer {
    return this.#sockets!
  }

  get lifecycle(): BrokerLifecycle {
    return this.#shared.lifecycle!
  }

  get isActiveController(): boolean {
    return this.#controller?.isActive ?? false
  }

  /** Notifies the controller, completes in-flight requests and closes everything. */
  close(): Promise<void> {
    return this.#shared.shutdownHooks.run()
  }

  async #start(): Promise<void> {
    const shared = this.#shared
    const { current } = shared.config
    const { logger, hostName, interceptors = [], observer, innerListener } = shared.options
    requireSupported(current)
    if (!current.isOnlyVoter) shared.requireClusterId()
    reportConfig(current, logger)
    await shared.security.open()
    const server = shared.openSockets()
    this.#sockets = server
    const { brokerListeners, advertisedBrokerListeners } = current
    this.#endpoints = await openListeners(
      server,
      brokerListeners,
      advertisedBrokerListeners,
      hostName,
    )
    const role = current.hasRole('controller') ? await ControllerRole.open(shared) : undefined
    const log = await shared.open(role)
    this.#quorum = log.quorum
    this.#controller = role?.start(log)
    const services = await this.#startBroker(log)
    this.#services = services
    reportOldFeatureLevels(current, services.metadata, logger)
    this.#handlers = createHandlers(services)
    const dispatcherOptions = {
      handlers: this.#handlers,
      logger,
      legacyVersions: current.servesLegacyVersions,
      nodeId: shared.nodeId,
      quotas: shared.quotas,
    }
    const inner = new RequestDispatcher(dispatcherOptions)
    const outer = new RequestDispatcher({ ...dispatcherOptions, interceptors, observer })
    this.#dispatcher = outer
    const dispatchers = this.#endpoints.map(
      ({ name }) => [name, name === innerListener ? inner : outer] as const,
    )
    server.enableRequests(new Map(dispatchers))
    // Connections close before the services behind them, and parked requests must not keep them open.
    shared.shutdownHooks.add(async () => {
      // In a cluster, hand over leadership while this broker can still name the new leaders. A single broker serves
      // requests until the end.
      if (services.metadata.brokers.size > 1) await this.#drainAndLeaveCluster()
      const closed = shared.closeSockets(server)
      services.replicas.close()
      services.transactions.close()
      services.shares.close()
      services.sharePersister.close()
      services.shareStates.close()
      services.groups.partitions.close()
      await closed
    })
  }

  async #drainAndLeaveCluster(): Promise<void> {
    const { replicas, metadata, nodeId, clocks, disk } = this.services
    const isEnabled = this.#shared.startConfig.get('controlled.shutdown.enable')
    // Logs in memory have no stray copies, and a simulated kill has closed the lifecycle.
    if (!isEnabled || disk.isMemoryStore || this.lifecycle.isClosed) return this.#leaveCluster()
    const brokers = connectToBrokers(this.#shared, metadata, 'shutdown')
    const drain = new ReplicationDrain(replicas, brokers, nodeId, clocks.pacing, (timeoutMs) =>
      this.#shared.shutdownHooks.limitWait(timeoutMs),
    )
    await drain.finishLeading()
    await this.#leaveCluster()
    await drain.finishFollowing()
    brokers.close()
  }

  /** Stops heartbeats. Without a controlled shutdown, leadership moves only when the session expires. */
  async #leaveCluster(): Promise<void> {
    if (this.#shared.startConfig.get('controlled.shutdown.enable')) {
      await this.lifecycle.shutdown(this.#shared.shutdownHooks.limitWait(CONTROLLED_SHUTDOWN_MS))
    } else this.lifecycle.close()
  }

  async #startBroker(log: ClusterLog): Promise<BrokerServices> {
    const shared = this.#shared
    const { logs, quorum, loader, authorizer } = log
    const { config, shutdownHooks, nodeId } = shared
    const { disk, clocks, random, logger, executor } = shared.options
    await waitForMetadata(shared, metadataLoaded(loader, quorum.raft))
    const controller = shared.controllerChannel(
      log,
      `broker-${nodeId}-to-controller`,
      this.#controller,
    )
    const fenced = await registerAndLoadLogs(shared, log, controller, (previousEpoch) =>
      this.#register(log, controller, previousEpoch),
    )
    const metadata = new LiveMetadata(() => loader.image)
    const { replicas, join } = this.#openReplicas(log, metadata, fenced)
    const producerIds = new ProducerIdManager({ nodeId, metadata, controller, logger })
    const coordinators = startCoordinators({
      nodeId,
      clocks,
      random,
      executor,
      logger,
      brokersFor: (purpose) => connectToBrokers(shared, metadata, purpose),
      config,
      replicas,
      loader,
      controller,
      producerIds,
    })
    shutdownHooks.add(() => this.#leaveCluster())
    // Unfencing elects only the replicas that the metadata assigns to an online directory.
    await shared.failure.race(fenced.assignments.flush())
    await shared.failure.race(fenced.lifecycle.unfence())
    // librdkafka does not ask again soon after a Metadata response without brokers.
    await shared.failure.race(unfencingLoaded(loader, nodeId, clocks.pacing))
    shared.isStarted = true
    join(controller)
    return {
      nodeId,
      clusterId: logs.clusterId,
      clocks,
      random,
      logger,
      authorizer,
      config,
      metadata,
      quorum: quorum.raft.core,
      controller,
      disk,
      logs,
      replicas,
      producerIds,
      schemaValidator: this.#openSchemaValidator(),
      deletedTopics: new DeletedTopics(),
      telemetry: new ClientTelemetry({
        subscriptions: new TelemetrySubscriptions(metadata),
        pushed: new PushedMetrics(clocks.pacing),
        maxBytes: config.current.get('telemetry.max.bytes'),
        clock: clocks.pacing,
        random,
      }),
      fetchSessions: newFetchSessions({ config, clocks, random }),
      shareSessions: new ShareSessions(() => config.current.get('group.share.max.share.sessions')),
      shares: this.#openShares({ replicas, metadata, controller }, coordinators.sharePersister),
      ...coordinators,
    }
  }

  #openSchemaValidator(): BrokerServices['schemaValidator'] {
    const { options, startConfig, shutdownHooks } = this.#shared
    if (!startConfig.own.get('samsa.schema.validation.enable')) return undefined
    shutdownHooks.add(() => options.schemaValidator?.close())
    return options.schemaValidator
  }

  #openShares(
    services: Pick<BrokerServices, 'replicas' | 'metadata' | 'controller'>,
    persister: BrokerServices['sharePersister'],
  ): SharePartitions {
    const { config, nodeId, options } = this.#shared
    const { clocks, logger } = options
    const brokers = connectToBrokers(this.#shared, services.metadata, 'share-dlq')
    const deadLetters = new DeadLetterQueue({
      ...services,
      nodeId,
      config,
      brokers,
      clocks,
      logger,
    })
    return new SharePartitions({ ...services, config, clocks, persister, deadLetters })
  }

  /** Opens the partitions. The caller invokes `join` to start replication once the broker is unfenced. */
  #openReplicas(
    { logs, loader }: ClusterLog,
    metadata: MetadataImage,
    { assignments, withheld }: FencedBroker,
  ): { readonly replicas: ReplicaManager; readonly join: (channel: ControllerChannel) => void } {
    const shared = this.#shared
    const { config, nodeId } = shared
    const { clocks, logger, executor } = shared.options
    const brokerEpoch = () => shared.lifecycle?.brokerEpoch ?? -1
    const replication = new NodeReplication(shared, metadata, brokerEpoch)
    const replicas = new ReplicaManager({
      nodeId,
      clocks,
      executor,
      logger,
      logs,
      replication,
      withheld,
      moves: moveLimits(clocks.pacing, config),
      onPlaced: (placed) => assignments.add(placed),
      topicConfig: (overrides) => config.topicConfig(overrides),
    })
    loader.install(replicas)
    const join = (channel: ControllerChannel): void => {
      const link = { nodeId, brokerEpoch, channel }
      replication.start(link)
      replicas.watchIsr(shared.livenessClock)
    }
    return { replicas, join }
  }

  /** Registers the broker with the controller. It stays fenced. */
  async #register(
    { logs, loader }: ClusterLog,
    channel: ControllerChannel,
    previousEpoch: number,
  ): Promise<BrokerLifecycle> {
    const { config, shutdownHooks, failure } = this.#shared
    const { clocks, random, logger } = this.#shared.options
    const { current } = config
    const lifecycle = new BrokerLifecycle({
      nodeId: current.nodeId,
      clusterId: logs.clusterId,
      incarnationId: randomUuid(random),
      listeners: this.#endpoints,
      features: supportedFeatures,
      rack: current.get('broker.rack'),
      directories: logs.directories.filter((d) => !d.offline).map((d) => d.directoryId),
      cordonedDirectories: () =>
        logs.directories.flatMap(({ path, directoryId }) =>
          config.current.isCordoned(path) ? directoryId : [],
        ),
      previousEpoch,
      channel,
      clock: clocks.pacing,
      logger,
      heartbeatIntervalMs: current.get('broker.heartbeat.interval.ms'),
      registrationTimeoutMs: current.get('initial.broker.registration.timeout.ms'),
      metadataOffset: () => loader.image.provenance.offset,
    })
    this.#shared.lifecycle = lifecycle
    shutdownHooks.add(() => lifecycle.close())
    loader.install({
      onMetadataUpdate: () => lifecycle.metadataUpdated(),
      onControllerChange: () => lifecycle.controllerChanged(),
    })
    await failure.race(lifecycle.register())
    return lifecycle
  }
}

/**
 * Creates connections to the other brokers, which close with the node.
 *
 * @param purpose part of the client ID. Each purpose has its own connections, because responses arrive in order.
 */
function connectToBrokers(
  shared: SharedServer,
  metadata: MetadataImage,
  purpose: string,
): RegisteredBrokers {
  const { options, startConfig, nodeId, shutdownHooks } = shared
  const { network, clocks, random } = options
  const clients = new NodeClients({
    network,
    clock: clocks.pacing,
    random,
    security: shared.security.brokerClient,
    clientId: `broker-${nodeId}-${purpose}`,
    requestTimeoutMs: startConfig.get('request.timeout.ms'),
  })
  shutdownHooks.add(() => clients.close())
  return new RegisteredBrokers({ metadata, listener: startConfig.interBrokerListenerName, clients })
}
