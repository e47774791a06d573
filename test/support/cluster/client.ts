import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import { NodeClients } from '../../../src/client/node-clients.ts'
import { type Network, type NetworkAddress, NetworkError } from '../../../src/env/net/network.ts'
import type { Random } from '../../../src/env/random.ts'
import type { Clock } from '../../../src/env/time/clock.ts'
import type { Message } from '../../../src/protocol/codec/index.ts'
import { ErrorCode, errorName } from '../../../src/protocol/errors.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../src/protocol/schema/create-topics.ts'
import { MetadataRequest, MetadataResponse } from '../../../src/protocol/schema/metadata.ts'

const REQUEST_TIMEOUT_MS = 4_000
const RETRY_MS = 100

/** The environment of a client: a simulated cluster or a real one. */
export interface ClientEnvironment {
  readonly clock: Clock
  readonly random: Random
  readonly brokerIds: readonly number[]
  /** Returns an independent source of randomness for one client. */
  fork(): Random
  /** Returns the network as seen from a client's machine. */
  clientNetwork(name: string): Network
  brokerAddress(nodeId: number): NetworkAddress
  trace(text: string): void
  /** The request timeout of clients in ms (default: 4000). */
  readonly requestTimeoutMs?: number
  /** Whether an I/O error has been injected. */
  readonly hasDiskErrors?: boolean
}

/** A client's cached metadata for a topic. */
export interface Topic {
  readonly id: string
  /** The leader of each partition. */
  readonly leaders: ReadonlyMap<number, number>
}

/** A cluster client on its own machine, which discovers leaders and retries requests. */
export class Client {
  readonly random: Random
  /** The request timeout in ms. */
  readonly timeoutMs: number
  readonly #clients: NodeClients
  readonly #topics = new Map<string, Topic>()
  /** The latest leader epoch of each partition. */
  readonly #leaderEpochs = new Map<string, number>()
  private readonly environment: ClientEnvironment
  readonly name: string

  constructor(environment: ClientEnvironment, name: string) {
    this.environment = environment
    this.name = name
    this.random = environment.fork()
    this.timeoutMs = environment.requestTimeoutMs ?? REQUEST_TIMEOUT_MS
    this.#clients = new NodeClients({
      network: environment.clientNetwork(name),
      clock: environment.clock,
      random: this.random,
      clientId: name,
      requestTimeoutMs: this.timeoutMs,
    })
  }

  /** Sends a request to one node. Returns undefined if there is no response. */
  async request<V, I, RV, RI>(
    nodeId: number,
    request: Message<V, I>,
    response: Message<RV, RI>,
    body: I,
    version = LATEST_VERSION,
  ): Promise<RV | undefined> {
    try {
      const address = this.environment.brokerAddress(nodeId)
      return await this.#clients.to(nodeId, address).send(request, response, version, body)
    } catch (error) {
      if (error instanceof NetworkError) return undefined
      throw error
    }
  }

  /** Sends a request to a random broker. */
  requestAny<V, I, RV, RI>(
    request: Message<V, I>,
    response: Message<RV, RI>,
    body: I,
  ): Promise<RV | undefined> {
    const { brokerIds } = this.environment
    return this.request(brokerIds[this.random.int(brokerIds.length)]!, request, response, body)
  }

  /** Closes all connections. The next request reconnects. */
  disconnect(): void {
    this.#clients.retainOnly(-1)
  }

  trace(text: string): void {
    this.environment.trace(`${this.name} ${text}`)
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.random.int(choices.length)]!
  }

  shuffle<T>(items: readonly T[]): T[] {
    const rest = [...items]
    return items.map(() => rest.splice(this.random.int(rest.length), 1)[0]!)
  }

  /** Creates a topic, retrying until it exists. */
  async createTopic(
    name: string,
    numPartitions: number,
    replicationFactor: number,
    config: Readonly<Record<string, string | number | boolean>> = {},
  ): Promise<void> {
    const configs = Object.entries(config).map(([key, value]) => ({ name: key, value: `${value}` }))
    await this.until(async () => {
      const response = await this.requestAny(CreateTopicsRequest, CreateTopicsResponse, {
        topics: [{ name, numPartitions, replicationFactor, assignments: [], configs }],
      })
      const errorCode = response?.topics[0]?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT
      // The first broker may respond before the others have registered.
      if (errorCode === ErrorCode.INVALID_REPLICATION_FACTOR) return undefined
      return (
        errorCode === ErrorCode.TOPIC_ALREADY_EXISTS ||
        succeeded(errorCode, 'CreateTopics') ||
        undefined
      )
    })
  }

  /** Returns whether an error code reports an injected disk failure, after which a client retries. */
  isDiskFailure(errorCode: number | undefined): boolean {
    return errorCode === ErrorCode.KAFKA_STORAGE_ERROR && this.environment.hasDiskErrors === true
  }

  now(): number {
    return Math.floor(this.environment.clock.now())
  }

  pause(ms = RETRY_MS): Promise<void> {
    return new Promise((resolve) => this.environment.clock.after(ms, resolve))
  }

  /** Retries `attempt` until it returns a value. */
  async until<T>(attempt: () => Promise<T | undefined>): Promise<T> {
    for (;;) {
      const result = await attempt()
      if (result !== undefined) return result
      await this.pause()
    }
  }

  /** Returns the metadata of a topic, retrying until every partition has a leader. */
  async topic(name: string): Promise<Topic> {
    return this.#topics.get(name) ?? this.until(() => this.#findTopic(name))
  }

  /** Looks a topic up once. Returns undefined if it does not exist or a partition has no leader. */
  async tryTopic(name: string): Promise<Topic | undefined> {
    return this.#topics.get(name) ?? this.#findTopic(name)
  }

  /** Drops the cached metadata of a topic, because its leaders may have changed. */
  evictMetadata(topic: string): void {
    this.#topics.delete(topic)
  }

  async #findTopic(name: string): Promise<Topic | undefined> {
    const reply = await this.requestAny(MetadataRequest, MetadataResponse, {
      topics: [{ name }],
      allowAutoTopicCreation: false,
    })
    const found = reply?.topics[0]
    if (found === undefined || found.errorCode !== ErrorCode.NONE) return undefined
    const leaders = new Map(found.partitions.map((each) => [each.partitionIndex, each.leaderId]))
    if ([...leaders.values()].some((leader) => leader < 0)) return undefined
    if (
      found.partitions.some(
        (each) => !this.#isCurrent(`${found.topicId}-${each.partitionIndex}`, each),
      )
    ) {
      return undefined
    }
    const topic = { id: found.topicId, leaders }
    this.#topics.set(name, topic)
    return topic
  }

  /** Rejects the stale metadata of a partitioned node, as real clients do. */
  #isCurrent(partition: string, { leaderEpoch }: { readonly leaderEpoch: number }): boolean {
    if (leaderEpoch < (this.#leaderEpochs.get(partition) ?? -1)) return false
    this.#leaderEpochs.set(partition, leaderEpoch)
    return true
  }
}

const RETRIABLE: ReadonlySet<number> = new Set([
  // A broker can learn of a new topic later than the broker that answered the Metadata request.
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.CONCURRENT_TRANSACTIONS,
])

export const isRetriable = (errorCode: number): boolean => RETRIABLE.has(errorCode)

/** Returns true on success and false for a retriable error. Throws for any other error. */
export function succeeded(errorCode: number, operation: string): boolean {
  if (errorCode === ErrorCode.NONE) return true
  if (isRetriable(errorCode)) return false
  throw new Error(`${operation}: ${errorName(errorCode)}`)
}
