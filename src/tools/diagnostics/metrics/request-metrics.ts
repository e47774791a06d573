import type { Clock } from '../../../env/time/clock.ts'
import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  NO_RESPONSE,
  type Peer,
  PooledResponse,
  type RequestContext,
} from '../../../network/handler.ts'
import type {
  Exchange,
  Proceed,
  RequestInterceptor,
  SentResponse,
} from '../../../network/interceptor.ts'
import { ApiKey, apiName } from '../../../protocol/api-keys.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { fetchingReplica } from '../../../protocol/fetch-replica.ts'
import { batchesOf, MAGIC_V2, magic, recordsCount } from '../../../protocol/records/index.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import type { ProduceRequest, ProduceResponse } from '../../../protocol/schema/produce.ts'
import { errorsIn } from '../../cluster-client/response-errors.ts'
import { Histogram } from './histogram.ts'

const NO_ERROR = 'NONE'
/** Limit on per-topic counters. The totals include all topics. */
const MAX_TOPICS = 10_000

/** Traffic counters for one topic or for all (Kafka's `BrokerTopicMetrics`). */
export class TopicTraffic {
  messagesIn = 0
  bytesIn = 0
  bytesOut = 0
  produceRequests = 0
  failedProduceRequests = 0
  fetchRequests = 0
  failedFetchRequests = 0
}

/** Records in a response may consist of several buffers. */
type Bytes = Buffer | readonly Buffer[] | null

/** Counts requests, errors and traffic. */
export class RequestMetrics implements RequestInterceptor {
  /** By API and version. */
  readonly requests = new Map<string, Map<number, number>>()
  /** By API and error; `NONE` for a response without one. */
  readonly errors = new Map<string, Map<string, number>>()
  /** Milliseconds from a request's arrival to its response, by API. */
  readonly totalTimes = new Map<string, Histogram>()
  readonly traffic = new TopicTraffic()
  readonly topics = new Map<string, TopicTraffic>()
  /** Follower fetches, which `traffic.bytesOut` excludes. */
  replicationBytesOut = 0
  /** Open connections that have sent a request, by listener. */
  readonly connections = new Map<string, number>()
  readonly #peers = new WeakSet<Peer>()
  readonly #arrivals = new WeakMap<RequestContext, number>()
  private readonly clock: Clock
  private readonly topicName: (id: string) => string | undefined

  /**
   * @param clock the system clock
   * @param topicName resolves a topic id
   */
  constructor(clock: Clock, topicName: (id: string) => string | undefined) {
    this.clock = clock
    this.topicName = topicName
  }

  intercept(
    { context }: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    this.#arrivals.set(context, this.clock.monotonicMs())
    this.#trackConnection(context.peer)
    return proceed()
  }

  responded({ context, request }: Exchange, { response: sent }: SentResponse): void {
    const api = apiName(context.apiKey)!
    const isFetch = context.apiKey === ApiKey.Fetch
    const isFollower = isFetch && fetchingReplica(request as FetchRequest) >= 0
    this.#count(api, context)
    if (isFetch) this.#count(isFollower ? 'FetchFollower' : 'FetchConsumer', context)
    if (sent === CLOSE_CONNECTION) return
    const response = sent instanceof PooledResponse ? sent.message : sent
    if (context.apiKey === ApiKey.Produce) {
      this.#produced(request as ProduceRequest, response as ProduceResponse | typeof NO_RESPONSE)
    }
    // The client has disconnected, so no records are sent.
    if (response === NO_RESPONSE) return
    this.#countErrors(api, response)
    if (isFetch) this.#fetched(response as FetchResponse, isFollower)
  }

  /** Removes the counters of deleted topics. */
  retainTopics(exists: (topic: string) => boolean): void {
    for (const topic of this.topics.keys()) if (!exists(topic)) this.topics.delete(topic)
  }

  #count(name: string, context: RequestContext): void {
    count(inner(this.requests, name), context.apiVersion)
    const times = this.totalTimes.get(name) ?? new Histogram()
    this.totalTimes.set(name, times)
    const nowMs = this.clock.monotonicMs()
    times.add(nowMs - (this.#arrivals.get(context) ?? nowMs))
  }

  #trackConnection(peer: Peer): void {
    if (this.#peers.has(peer)) return
    this.#peers.add(peer)
    count(this.connections, peer.listener)
    peer.closeListeners.add(() => count(this.connections, peer.listener, -1))
  }

  #countErrors(api: string, response: unknown): void {
    // Every connection starts with ApiVersions, whose long lists have no error codes.
    const { errorCode } = response as { readonly errorCode?: number }
    const found = errorsIn(api === 'ApiVersions' ? { errorCode } : response)
    for (const error of found.length === 0 ? [NO_ERROR] : found) {
      count(inner(this.errors, api), error)
    }
  }

  #produced(request: ProduceRequest, response: ProduceResponse | typeof NO_RESPONSE): void {
    // A fault delayed the request until the client disconnected.
    if (response === NO_RESPONSE && request.acks !== 0) return
    const accepted = response === NO_RESPONSE ? undefined : acceptedPartitions(response)
    for (const { name, topicId, partitionData } of request.topicData) {
      const topic = name || this.topicName(topicId)
      for (const { index, records } of partitionData) {
        const isAccepted = accepted?.has(`${name || topicId}/${index}`) ?? true
        const { messages, bytes } = contentOf(records)
        for (const traffic of this.#countersFor(topic)) {
          traffic.produceRequests++
          if (isAccepted) {
            traffic.messagesIn += messages
            traffic.bytesIn += bytes
          } else traffic.failedProduceRequests++
        }
      }
    }
  }

  #fetched({ responses }: FetchResponse, isFollower: boolean): void {
    for (const { topic, topicId, partitions } of responses) {
      const traffics = this.#countersFor(topic || this.topicName(topicId))
      for (const { errorCode, records } of partitions) {
        const bytes = errorCode === ErrorCode.NONE ? lengthOf(records) : 0
        if (isFollower) this.replicationBytesOut += bytes
        for (const traffic of traffics) {
          traffic.fetchRequests++
          if (errorCode !== ErrorCode.NONE) traffic.failedFetchRequests++
          if (!isFollower) traffic.bytesOut += bytes
        }
      }
    }
  }

  /** Returns the counters to update for a topic. */
  #countersFor(topic: string | undefined): readonly TopicTraffic[] {
    if (topic === undefined) return [this.traffic]
    const known = this.topics.get(topic)
    if (known !== undefined) return [this.traffic, known]
    if (this.topics.size >= MAX_TOPICS) return [this.traffic]
    const traffic = new TopicTraffic()
    this.topics.set(topic, traffic)
    return [this.traffic, traffic]
  }
}

function acceptedPartitions({ responses }: ProduceResponse): ReadonlySet<string> {
  const accepted = new Set<string>()
  for (const { name, topicId, partitionResponses } of responses) {
    for (const { index, errorCode } of partitionResponses) {
      if (errorCode === ErrorCode.NONE) accepted.add(`${name || topicId}/${index}`)
    }
  }
  return accepted
}

/** Records in legacy message formats count as bytes only. */
function contentOf(records: Buffer | null): { messages: number; bytes: number } {
  let messages = 0
  for (const at of records === null ? [] : batchesOf(records)) {
    if (magic(records!, at) === MAGIC_V2) messages += recordsCount(records!, at)
  }
  return { messages, bytes: lengthOf(records) }
}

function lengthOf(records: Bytes): number {
  if (records === null) return 0
  if (Buffer.isBuffer(records)) return records.length
  let length = 0
  for (const piece of records) length += piece.length
  return length
}

function inner<K, V>(outer: Map<string, Map<K, V>>, key: string): Map<K, V> {
  let map = outer.get(key)
  if (map === undefined) {
    map = new Map()
    outer.set(key, map)
  }
  return map
}

function count<K>(counts: Map<K, number>, key: K, by = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + by)
}
