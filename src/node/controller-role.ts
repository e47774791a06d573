import { apiVersions } from '../broker/api/api-versions.ts'
import { describeAcls } from '../broker/api/describe-acls.ts'
import { describeConfigs } from '../broker/api/describe-configs.ts'
import { describeControllers } from '../broker/api/describe-controllers.ts'
import { requireDescribeQuorum } from '../broker/api/describe-quorum.ts'
import { saslAuthenticate } from '../broker/api/sasl-authenticate.ts'
import { saslHandshake } from '../broker/api/sasl-handshake.ts'
import { requiringClusterAction } from '../broker/cluster/cluster-alteration.ts'
import { DeletedTopics } from '../broker/cluster/deleted-topics.ts'
import { LiveMetadata } from '../broker/cluster/live-metadata.ts'
import { controllerHandlers } from '../controller/handlers.ts'
import { type Quorum, QuorumController } from '../controller/quorum-controller.ts'
import type { TopicRules } from '../controller/rules/topic-rules.ts'
import { throttledWarnings } from '../env/log-rate-limiter.ts'
import type { Endpoint } from '../metadata/cluster.ts'
import type { MetadataLoader } from '../metadata/loader.ts'
import { RequestDispatcher } from '../network/dispatcher.ts'
import { envelope } from '../network/envelope.ts'
import type { Handler } from '../network/handler.ts'
import type { SocketServer } from '../network/socket-server.ts'
import { describeQuorum, quorumDescription } from '../raft/wire/describe-quorum.ts'
import { quorumHandlers } from '../raft/wire/handlers.ts'
import type { VoterChanges } from '../raft/wire/voter-changes.ts'
import { updateRaftVoter } from '../raft/wire/voter-changes.ts'
import { ControllerRegistration, configuredEndpoints } from './controller-registration.ts'
import { openListeners } from './endpoints.ts'
import { configHandlers, forwardedHandlers, tokenHandlers } from './forwarded-apis.ts'
import { openQuorumVoters } from './quorum-voters.ts'
import type { ClusterLog, SharedServer } from './shared-server.ts'

/** The controller role of a node (Kafka's `ControllerServer`). */
export class ControllerRole {
  private readonly shared: SharedServer
  /** Undefined if the controller listeners are not open. */
  private readonly sockets: SocketServer | undefined
  /** The advertised controller endpoints. */
  readonly endpoints: readonly Endpoint[]
  private readonly topicRules: TopicRules | undefined

  private constructor(
    shared: SharedServer,
    sockets: SocketServer | undefined,
    endpoints: readonly Endpoint[],
    topicRules: TopicRules | undefined,
  ) {
    this.shared = shared
    this.sockets = sockets
    this.endpoints = endpoints
    this.topicRules = topicRules
  }

  /** Whether other nodes can connect to this controller. */
  get isReachable(): boolean {
    return this.sockets !== undefined
  }

  /**
   * Opens the controller listeners if other nodes may need them.
   *
   * @throws ListenerError; ConfigException for invalid topic rules
   */
  static async open(shared: SharedServer): Promise<ControllerRole> {
    const { startConfig, options } = shared
    const { controllerListeners, advertisedControllerListeners, isOnlyVoter } = startConfig
    const topicRules = await topicRulesOf(shared)
    if (!isOnlyVoter || options.opensControllerListeners) {
      const sockets = shared.openSockets()
      try {
        const endpoints = await openListeners(
          sockets,
          controllerListeners,
          advertisedControllerListeners,
          options.hostName,
        )
        return new ControllerRole(shared, sockets, endpoints, topicRules)
      } catch (error) {
        // Several single-node clusters may be started with the same configuration.
        if (!isOnlyVoter || !startConfig.hasRole('broker')) throw error
        options.logger.warn(
          { err: error },
          'Failed to open the controller listener; other nodes cannot join this cluster',
        )
      }
    }
    return new ControllerRole(shared, undefined, configuredEndpoints(startConfig), topicRules)
  }

  /** Starts the controller, serves the controller listeners and registers the controller. */
  start(log: ClusterLog): QuorumController {
    const { shared, sockets, endpoints } = this
    const { shutdownHooks, options } = shared
    const { raft } = log.quorum
    const voters = openQuorumVoters(shared, log, this.isReachable)
    const controller = startController(shared, log, voters.quorum, this.topicRules)
    if (sockets !== undefined) {
      const handlers = listenerHandlers(shared, log, controller, voters.changes)
      const { logger, observer } = options
      const dispatcher = new RequestDispatcher({ handlers, logger, observer })
      sockets.enableRequests(new Map(endpoints.map(({ name }) => [name, dispatcher])))
      shutdownHooks.add(() => {
        // Resigning completes parked Fetch requests, so that their connections can close.
        raft.resign(raft.leaderAndEpoch.epoch)
        return shared.closeSockets(sockets)
      })
    }
    const channel = shared.controllerChannel(
      log,
      `controller-${shared.nodeId}-to-controller`,
      controller,
    )
    const registration = new ControllerRegistration({
      self: { nodeId: shared.nodeId, endpoints },
      channel,
      clock: options.clocks.pacing,
      random: options.random,
      logger: options.logger,
    })
    shutdownHooks.add(() => registration.close())
    log.loader.install(registration)
    return controller
  }
}

async function topicRulesOf({
  startConfig,
  options,
}: SharedServer): Promise<TopicRules | undefined> {
  const source = startConfig.own.get('samsa.topic.rules')
  if (!source) return undefined
  const { loadTopicRules } = await import('../controller/rules/load-rules.ts')
  const warn = throttledWarnings(options.logger, options.clocks.pacing)
  return loadTopicRules(source, startConfig.topicTable, warn)
}

function startController(
  shared: SharedServer,
  { logs, quorum, loader }: ClusterLog,
  replicas: Quorum,
  topicRules: TopicRules | undefined,
): QuorumController {
  const { clocks, random, logger } = shared.options
  const controller = new QuorumController({
    raft: quorum.raft,
    quorum: replicas,
    loader,
    config: shared.startConfig,
    topicRules,
    mutations: shared.quotas.mutations,
    ownsBrokers: shared.options.ownsBrokers,
    hasCaseInsensitiveStorage: logs.directories.some(({ isCaseInsensitive }) => isCaseInsensitive),
    clock: clocks.pacing,
    random,
    logger,
    ...(quorum.bootstrap === undefined ? {} : { bootstrap: quorum.bootstrap }),
    onFault: (error) => shared.fault(error),
  })
  shared.shutdownHooks.add(() => controller.close())
  controller.start()
  return controller
}

/** Lists the handlers of a controller listener. ApiVersions advertises exactly these. */
function listenerHandlers(
  { clusterId, options, config }: SharedServer,
  { quorum: { raft, transport }, loader, authorizer }: ClusterLog,
  controller: QuorumController,
  changes: VoterChanges,
): Handler[] {
  const { clocks, logger } = options
  const metadata = new LiveMetadata(() => loader.image)
  const services = {
    controller,
    clocks,
    isForwarded: true,
    metadata,
    authorizer,
    config,
    deletedTopics: new DeletedTopics(),
    logger,
  }
  const forwarded = [
    ...forwardedHandlers(services),
    describeQuorum((request, context) => {
      requireDescribeQuorum(authorizer, context)
      return quorumDescription(raft, request, clocks.pacing)
    }),
  ]
  const enveloped = [
    ...forwarded,
    ...configHandlers(services, false),
    ...tokenHandlers({ ...services, isEnveloped: true }),
  ]
  const interNode = [
    ...quorumHandlers({
      clusterId,
      raft,
      onLeaderEndpoints: (nodeId, endpoints) => transport?.onLeaderEndpoints(nodeId, endpoints),
    }),
    updateRaftVoter(raft, changes),
    ...controllerHandlers(controller),
    envelope({ handlers: enveloped, logger }, () => controller.isActive),
  ]
  return [
    apiVersions({
      metadata,
      quorum: raft.core,
      featuresEpoch: lastFeatureChange(loader),
    }),
    saslHandshake({ logger }),
    saslAuthenticate(),
    ...interNode.map((each) => requiringClusterAction(authorizer, each)),
    describeAcls({ metadata, authorizer, logger }),
    describeConfigs({ config, metadata, authorizer }),
    describeControllers({ metadata, authorizer, leaderId: () => raft.leaderAndEpoch.leaderId }),
    ...forwarded,
    ...configHandlers(services, true),
    ...tokenHandlers(services),
  ]
}

/**
 * Tracks the offset of the last feature change (Kafka's `FeaturesPublisher`). Everything committed before this node
 * started counts as one change.
 */
function lastFeatureChange(loader: MetadataLoader): () => number {
  let offset = -1
  let isCaughtUp = false
  loader.install({
    onMetadataUpdate: ({ featuresChanged }, { provenance }) => {
      if (featuresChanged) offset = provenance.offset
    },
    onReached: (endOffset) => {
      // An end offset of 0 means that the high watermark is still unknown.
      if (isCaughtUp || endOffset === 0) return
      isCaughtUp = true
      offset = endOffset - 1
    },
  })
  return () => offset
}
