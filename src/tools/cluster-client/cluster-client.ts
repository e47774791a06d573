import type { ClientSecurity } from '../../client/authentication.ts'
import { describeConnectionError } from '../../client/connection-errors.ts'
import type { NodeClient, RequestClient } from '../../client/node-client.ts'
import { NodeClients } from '../../client/node-clients.ts'
import { type ErrorTest, isRetriable, RETRY_TIMEOUT_MS, retry } from '../../client/retry.ts'
import { SocketTransport, type SocketTransportOptions } from '../../client/socket-transport.ts'
import { addressText } from '../../env/net/address-text.ts'
import { type Network, type NetworkAddress, NetworkError } from '../../env/net/network.ts'
import type { Random } from '../../env/random.ts'
import type { Clock } from '../../env/time/clock.ts'
import { pause } from '../../env/time/clock.ts'
import { ZERO_UUID } from '../../protocol/codec/field.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../protocol/schema/find-coordinator.ts'
import { MetadataRequest, MetadataResponse } from '../../protocol/schema/metadata.ts'
import type { TopicPartition } from '../../protocol/topic-partition.ts'
import { configuredBroker, isControllerApi, isMisdirected } from './admin-routing.ts'
import type { Brokers, CoordinatorKind, PartitionQuery, RouteOptions } from './brokers.ts'
import { noLeaderError, requireKnown, requireTopicId, type TopicMetadata } from './metadata.ts'
import { RequestCombiner } from './request-combiner.ts'
import { errorCodesIn, namedError } from './response-errors.ts'

const METADATA_VERSION = 12
/** The first version that accepts several keys. */
const FIND_COORDINATOR_VERSION = 4
const KEY_TYPES = { group: 0, transaction: 1 } satisfies Record<CoordinatorKind, number>
/** `request.timeout.ms` */
const REQUEST_TIMEOUT_MS = 30_000
const SETUP_TIMEOUT_MS = 5000
const RETRY_BACKOFF_MS = 50

type BrokerAddress = MetadataResponse['brokers'][number]

export interface ClusterClientOptions {
  readonly network: Network
  /** The pacing clock. */
  readonly clock: Clock
  readonly random: Random
  readonly clientId: string
  /** TLS and SASL settings; plaintext by default. */
  readonly security?: ClientSecurity | undefined
}

/** No broker is reachable at the bootstrap or advertised addresses. */
export class UnreachableError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'UnreachableError'
  }
}

/** Adds the timeouts for interactive use. */
export const withTimeouts = (options: ClusterClientOptions): SocketTransportOptions => ({
  ...options,
  requestTimeoutMs: REQUEST_TIMEOUT_MS,
  setupTimeoutMs: SETUP_TIMEOUT_MS,
})

/**
 * Tries each address in order and returns the first successful result.
 *
 * @param kind names the expected service in the error message
 * @throws UnreachableError
 */
export async function tryBootstrapServers<T>(
  kind: string,
  bootstrap: readonly NetworkAddress[],
  { security }: ClusterClientOptions,
  attempt: (address: NetworkAddress) => Promise<T>,
): Promise<T> {
  const failures: string[] = []
  for (const address of bootstrap) {
    try {
      return await attempt(address)
    } catch (error) {
      const reason = describeConnectionError(error, security)
      if (reason === undefined) throw error
      failures.push(`${addressText(address)} (${reason})`)
    }
  }
  throw new UnreachableError(`cannot connect to ${kind} at ${failures.join(', ')}`)
}

/**
 * Routes requests to the brokers of any Kafka cluster over sockets, and retries across failovers.
 */
export class ClusterClient implements Brokers {
  /**
   * Sends to the bootstrap broker, or to another broker while that one is unreachable. As with
   * Kafka's clients, a resent request may fail because the first attempt took effect. A request that
   * only the controller or one broker can serve goes to that node.
   */
  readonly client: RequestClient = {
    send: (...request) => {
      const [{ key }, , , body] = request
      const nodeId = configuredBroker(key, body)
      if (nodeId !== undefined) return this.broker(nodeId).send(...request)
      return isControllerApi(key) ? this.#sendToController(...request) : this.#sendToAny(...request)
    },
  }
  /** The pacing clock. */
  readonly clock: Clock
  readonly #clients: NodeClients
  readonly #brokers = new Map<number, BrokerAddress>()
  /** Cached node ids of partition leaders and coordinators. An error evicts the entry. */
  readonly #routes = new Map<string, number>()
  readonly #leaders = new Map<number, RequestClient>()
  readonly #topicIds = new Map<string, string>()
  /** By node id and query. An entry is removed when it is idle. */
  readonly #combiners = new Map<string, RequestCombiner<TopicPartition, unknown>>()
  /** After a failover, many partitions need their leader at once. */
  readonly #leaderLookups = new RequestCombiner(async (partitions) => {
    const topics = await this.topics([...new Set(partitions.map(({ topic }) => topic))])
    const byName = new Map(topics.map((each) => [each.name, each]))
    return partitions.map(({ topic }) => byName.get(topic)!)
  })
  /** The monotonic time until which a quota has muted each connection (KIP-219). */
  readonly #throttledUntilMs = new WeakMap<SocketTransport, number>()
  /** Whether a request has timed out, so that the broker for {@link client} must be chosen again. */
  #hasTimedOut = false
  /** That choice while it is in flight. Every request waits for it. */
  #search: Promise<void> | undefined
  /** The node id of that broker, unless it is the bootstrap broker. */
  #responsiveId: number | undefined
  /** Whether any broker has been reached at its advertised address. */
  #isAnyReached = false
  #isConnected = false
  /** From the last Metadata response. With KRaft, it is any broker. */
  #controllerId = -1
  /** The bootstrap address that has responded. */
  #firstAddress: string | undefined
  #otherBootstrap: readonly NetworkAddress[] = []
  private readonly first: SocketTransport

  private constructor(first: SocketTransport, options: SocketTransportOptions) {
    this.first = first
    this.#clients = new NodeClients(options)
    this.clock = options.clock
  }

  /**
   * @param bootstrap broker addresses; the first reachable one is used
   * @throws UnreachableError
   */
  static async connect(
    bootstrap: readonly NetworkAddress[],
    options: ClusterClientOptions,
  ): Promise<ClusterClient> {
    const transportOptions = withTimeouts(options)
    return tryBootstrapServers('a Kafka broker', bootstrap, options, async (address) => {
      const brokers = new ClusterClient(
        new SocketTransport(transportOptions, address),
        transportOptions,
      )
      try {
        // A closed connection usually means wrong security settings, so it is retried only once.
        await brokers.topics([]).catch((error) => {
          if (error instanceof NetworkError && error.code === 'ECONNRESET')
            return brokers.topics([])
          throw error
        })
        brokers.#isConnected = true
        brokers.#firstAddress = addressText(address)
        brokers.#otherBootstrap = bootstrap.filter((each) => each !== address)
        return brokers
      } catch (error) {
        brokers.close()
        throw error
      }
    })
  }

  /** Advertised addresses, sorted by node id. */
  get addresses(): readonly BrokerAddress[] {
    return [...this.#brokers.values()].sort((a, b) => a.nodeId - b.nodeId)
  }

  get clients(): readonly RequestClient[] {
    return this.nodeIds.map((id) => this.broker(id))
  }

  get nodeIds(): readonly number[] {
    return [...this.#brokers.keys()]
  }

  /**
   * Returns a client for one broker.
   *
   * @throws KafkaError BROKER_NOT_AVAILABLE while the broker is down
   * @throws UnreachableError if no broker is reachable at its advertised address
   */
  broker(nodeId: number, { channel, timeoutMs }: RouteOptions = {}): RequestClient {
    return {
      send: async (...request) => {
        const broker = this.#brokers.get(nodeId)
        if (broker === undefined) throw unknownBrokerError(nodeId)
        try {
          const transport = this.#clients.to(nodeId, broker, channel)
          const response = await this.#send(transport, () => transport.send(...request, timeoutMs))
          this.#isAnyReached = true
          return response
        } catch (error) {
          throw error instanceof NetworkError ? await this.#unreachableError(broker, error) : error
        }
      },
    }
  }

  /** Returns the transport to a known broker, without retries. @throws KafkaError BROKER_NOT_AVAILABLE */
  transport(nodeId: number): SocketTransport {
    const broker = this.#brokers.get(nodeId)
    if (broker === undefined) throw unknownBrokerError(nodeId)
    return this.#to(broker)
  }

  /**
   * Refreshes the metadata, because brokers may have moved, and returns the client of a broker.
   *
   * @param wanted a node id; undefined selects the lowest
   */
  async findBroker(wanted: number | undefined): Promise<{ nodeId: number; client: NodeClient }> {
    await this.topics([])
    const nodeId = wanted ?? this.addresses[0]?.nodeId ?? -1
    return { nodeId, client: this.transport(nodeId) }
  }

  /**
   * Returns the reason why a broker's advertised address is unreachable, or undefined if it is
   * reachable.
   */
  async probe(broker: BrokerAddress): Promise<string | undefined> {
    const request = { topics: [] }
    try {
      await this.#to(broker).send(
        MetadataRequest,
        MetadataResponse,
        METADATA_VERSION,
        request,
        SETUP_TIMEOUT_MS,
      )
      return undefined
    } catch (error) {
      if (error instanceof NetworkError) return error.message
      throw error
    }
  }

  leader(topic: string, partition: number, options: RouteOptions = {}): RequestClient {
    return this.#routed(partitionKey(topic, partition), options, async () => {
      return requireLeader(await this.requireTopic(topic, options.topicId), partition)
    })
  }

  knownLeader(topic: string, partition: number): RequestClient | undefined {
    const nodeId = this.#routes.get(partitionKey(topic, partition))
    if (nodeId === undefined) return undefined
    return this.#leaders.getOrInsertComputed(nodeId, () => this.broker(nodeId))
  }

  queryLeader<Item extends TopicPartition, Result>(
    query: PartitionQuery<Item, Result>,
    item: Item,
    options: RouteOptions = {},
  ): Promise<Result> {
    const find = async (): Promise<number> => {
      const topic = await this.#leaderLookups.add(item)
      checkTopic(topic, options.topicId)
      return requireLeader(topic, item.partition)
    }
    const send = (nodeId: number): Promise<Result> => {
      const key = `${nodeId} ${query.key}`
      const sendAll = (items: readonly TopicPartition[]) =>
        query.send(this.broker(nodeId), items as readonly Item[])
      const combiner = this.#combiners.getOrInsertComputed(
        key,
        () =>
          new RequestCombiner<TopicPartition, unknown>(sendAll, () => this.#combiners.delete(key)),
      )
      return combiner.add(item) as Promise<Result>
    }
    return this.#withRoute(partitionKey(item.topic, item.partition), options, find, send)
  }

  coordinator(kind: CoordinatorKind, key: string, options: RouteOptions = {}): RequestClient {
    return this.#routed(`${kind} ${key}`, options, async () => {
      const { coordinators } = await this.#sendToAny(
        FindCoordinatorRequest,
        FindCoordinatorResponse,
        FIND_COORDINATOR_VERSION,
        { keyType: KEY_TYPES[kind], coordinatorKeys: [key] },
      )
      const { errorCode, errorMessage, ...broker } = coordinators[0]!
      requireNone(errorCode, errorMessage)
      this.#brokers.set(broker.nodeId, { ...broker, rack: null })
      return broker.nodeId
    })
  }

  /** Tries the usual broker first: with KRaft, it forwards the request, and then has the change for the next read. */
  async #sendToController<V, I, RV, RI>(
    ...request: Parameters<typeof this.client.send<V, I, RV, RI>>
  ): Promise<RV> {
    const response = await this.#sendToAny(...request)
    if (!isMisdirected(response)) return response
    return this.withFailover(async () => {
      await this.topics([])
      if (this.#controllerId >= 0) {
        const redirected = await this.broker(this.#controllerId).send(...request)
        if (!isMisdirected(redirected)) return redirected
      }
      throw namedError('the cluster has no active controller', ErrorCode.NOT_CONTROLLER)
    })
  }

  async #sendToAny<V, I, RV, RI>(
    ...request: Parameters<typeof this.client.send<V, I, RV, RI>>
  ): Promise<RV> {
    if (this.#hasTimedOut) {
      this.#search ??= this.#findResponsiveBroker().finally(() => {
        this.#hasTimedOut = false
        this.#search = undefined
      })
      await this.#search
    }
    const others = this.#knownNodes()
    const responsive = this.#brokers.get(this.#responsiveId ?? -1)
    const preferred = responsive === undefined ? this.first : this.#to(responsive)
    const nodes = [...new Set([preferred, this.first, ...others])].sort(
      (a, b) => Number(a.isBackingOff) - Number(b.isBackingOff),
    )
    const deadlineMs = this.clock.monotonicMs() + RETRY_TIMEOUT_MS
    let failure: NetworkError | undefined
    for (const node of nodes) {
      // If one broker timed out, for example without a controller, the others will time out too.
      if (this.clock.monotonicMs() > deadlineMs) break
      try {
        return await this.#send(node, () => node.send(...request))
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error
        failure ??= error
      }
    }
    if (!this.#isConnected) throw failure
    const message = `all brokers are unreachable (${failure!.message})`
    throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, message, { cause: failure })
  }

  /** After a Metadata response without brokers, only the bootstrap servers are known. They have no node ids. */
  #knownNodes(): SocketTransport[] {
    if (this.#brokers.size > 0) return this.addresses.map((broker) => this.#to(broker))
    return this.#otherBootstrap.map((address, index) => this.#clients.to(-1 - index, address))
  }

  /** Probes all brokers at once, because the bootstrap address may be that of the unresponsive one. */
  async #findResponsiveBroker(): Promise<void> {
    if (this.#brokers.size < 2) return
    const probes = this.addresses.map(async (broker) => {
      const problem = await this.probe(broker)
      if (problem !== undefined) throw new Error(problem)
      return broker.nodeId
    })
    this.#responsiveId = await Promise.any(probes).catch(() => undefined)
  }

  /** Waits out the connection's throttle time first, which would otherwise count toward the request timeout. */
  async #send<T>(transport: SocketTransport, send: () => Promise<T>): Promise<T> {
    const delayMs = (this.#throttledUntilMs.get(transport) ?? 0) - this.clock.monotonicMs()
    if (delayMs > 0) await pause(this.clock, delayMs)
    try {
      const response = await send()
      const { throttleTimeMs = 0 } = response as { readonly throttleTimeMs?: number }
      this.#throttledUntilMs.set(transport, this.clock.monotonicMs() + throttleTimeMs)
      return response
    } catch (error) {
      this.#hasTimedOut ||= error instanceof NetworkError && error.code === 'ETIMEDOUT'
      throw error
    }
  }

  /** Resolves immediately, because requests to a loading coordinator are retried. */
  waitForGroupsLoaded(): Promise<void> {
    return Promise.resolve()
  }

  /**
   * Resolves immediately: a remote client cannot observe this, so callers poll for their change.
   */
  waitForMetadata(): Promise<void> {
    return Promise.resolve()
  }

  /**
   * Fetches topic metadata, including error codes, and updates the cached routes.
   *
   * @param names all topics by default
   * @param mayCreate allows automatic topic creation
   */
  async topics(names?: readonly string[], mayCreate = false): Promise<readonly TopicMetadata[]> {
    const topics = names?.map((name) => ({ name })) ?? null
    const response = await this.#sendToAny(MetadataRequest, MetadataResponse, METADATA_VERSION, {
      topics,
      allowAutoTopicCreation: mayCreate,
    })
    // A response with only an error has no brokers.
    if (response.brokers.length > 0) this.#brokers.clear()
    this.#controllerId = response.controllerId
    for (const broker of response.brokers) this.#brokers.set(broker.nodeId, broker)
    for (const { name, topicId, partitions } of response.topics) {
      if (partitions.length > 0) this.#topicIds.set(name!, topicId)
      for (const { partitionIndex, leaderId } of partitions) {
        const key = partitionKey(name!, partitionIndex)
        if (leaderId < 0) this.#routes.delete(key)
        else this.#routes.set(key, leaderId)
      }
    }
    return response.topics
  }

  /** Returns the last id that {@link topics} has returned for a topic, or zero. */
  knownTopicId(name: string): string {
    return this.#topicIds.get(name) ?? ZERO_UUID
  }

  /**
   * Waits until the partition (by default, every partition) has a leader. A leaderless partition
   * would appear empty.
   *
   * @throws KafkaError LEADER_NOT_AVAILABLE after the retry timeout, or UNKNOWN_TOPIC_OR_PARTITION
   */
  topicWithLeaders(name: string, partition?: number): Promise<TopicMetadata> {
    return this.withFailover(() => this.requireLeaders(name, partition))
  }

  /** Returns the metadata of an existing topic. @throws TopicGoneError unless it has the given id */
  async requireTopic(name: string, topicId?: string): Promise<TopicMetadata> {
    const [topic] = await this.topics([name])
    checkTopic(topic!, topicId)
    return topic!
  }

  /** Like {@link topicWithLeaders}, without waiting. @throws as {@link requireTopic} */
  async requireLeaders(name: string, partition?: number): Promise<TopicMetadata> {
    const topic = await this.requireTopic(name)
    if (partition !== undefined) {
      requireLeader(topic, partition)
      return topic
    }
    const leaderless = topic.partitions.find(({ leaderId }) => leaderId < 0)
    if (leaderless === undefined) return topic
    throw noLeaderError(name, leaderless.partitionIndex)
  }

  /** Retries an operation that fails during a failover or while metadata propagates. */
  withRetries<T>(
    attempt: () => Promise<T>,
    shouldRetry: ErrorTest = isRetriable,
    timeoutMs = RETRY_TIMEOUT_MS,
  ): Promise<T> {
    const policy = { clock: this.clock, timeoutMs: timeoutMs, backoffMs: RETRY_BACKOFF_MS }
    return retry(attempt, shouldRetry, policy)
  }

  /**
   * Like {@link withRetries}, but the longest attempt does not count, because an unresponsive broker costs a
   * whole request timeout. Use it only for operations without retries of their own.
   */
  withFailover<T>(attempt: () => Promise<T>, shouldRetry: ErrorTest = isRetriable): Promise<T> {
    const policy = { clock: this.clock, timeoutMs: RETRY_TIMEOUT_MS, backoffMs: RETRY_BACKOFF_MS }
    return retry(attempt, shouldRetry, { ...policy, excludesLongestAttempt: true })
  }

  close(): void {
    this.first.close()
    this.#clients.close()
  }

  #to(broker: BrokerAddress): SocketTransport {
    return this.#clients.to(broker.nodeId, broker)
  }

  #routed(routeKey: string, options: RouteOptions, find: () => Promise<number>): RequestClient {
    return {
      send: (...request) =>
        this.#withRoute(routeKey, options, find, (nodeId) =>
          this.broker(nodeId, options).send(...request),
        ),
    }
  }

  /** Sends to the cached leader or coordinator, and looks it up again after a retriable error. */
  #withRoute<Response>(
    routeKey: string,
    options: RouteOptions,
    find: () => Promise<number>,
    send: (nodeId: number) => Promise<Response>,
  ): Promise<Response> {
    const isRetriableResponse = options.isRetriable ?? isRetriable
    let responseError: unknown
    const attempt = async (): Promise<Response> => {
      const nodeId = this.#routes.get(routeKey) ?? (await find())
      this.#routes.set(routeKey, nodeId)
      try {
        const response = await send(nodeId)
        const errors = errorCodesIn(response).map((code) => namedError(routeKey, code))
        const retriable = errors.find(isRetriableResponse)
        if (retriable !== undefined) throw retriable
        return response
      } catch (error) {
        if (isRetriableResponse(error)) responseError = error
        this.#routes.delete(routeKey)
        throw error
      }
    }
    // A partition that the metadata lacks is not retried, unlike one that only its leader lacks.
    return this.withFailover(attempt, (error) => error === responseError || isRetriable(error))
  }

  /** Distinguishes a broker that is down (retriable) from wrong advertised addresses (fatal). */
  async #unreachableError(
    { nodeId, host, port }: BrokerAddress,
    cause: NetworkError,
  ): Promise<Error> {
    if (!this.#isAnyReached) await Promise.all(this.addresses.map((each) => this.probe(each)))
    this.#isAnyReached ||= this.addresses.some(
      (each) => this.#to(each).hasConnected || addressText(each) === this.#firstAddress,
    )
    const where = addressText({ host, port })
    if (this.#isAnyReached) {
      const message = `broker ${nodeId} is unreachable at ${where} (${cause.message})`
      return new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, message, { cause })
    }
    return new UnreachableError(
      `broker ${nodeId} advertises ${where}, which is unreachable from this host (${cause.message}); set its advertised.listeners to an address that clients can reach`,
      { cause },
    )
  }
}

/** @throws KafkaError if the topic does not exist, and TopicGoneError unless it has the given id */
function checkTopic(topic: TopicMetadata, topicId: string | undefined): void {
  if (topicId !== undefined) requireTopicId(topic, topicId)
  requireKnown(topic)
}

/** Returns the node id of a partition's leader. @throws KafkaError if there is none */
function requireLeader({ name, partitions }: TopicMetadata, partition: number): number {
  const found = partitions.find(({ partitionIndex }) => partitionIndex === partition)
  if (found === undefined) throw unknownPartitionError(name!, partition)
  if (found.leaderId < 0) throw noLeaderError(name!, partition)
  return found.leaderId
}

export const unknownPartitionError = (topic: string, partition: number): KafkaError =>
  new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `${topic} has no partition ${partition}`)

const unknownBrokerError = (nodeId: number): KafkaError =>
  new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, `there is no broker ${nodeId}`)

const partitionKey = (topic: string, partition: number): string => `${topic}-${partition}`
