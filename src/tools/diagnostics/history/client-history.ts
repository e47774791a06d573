import type { Clock } from '../../../env/time/clock.ts'
import type { MetadataDelta } from '../../../metadata/delta.ts'
import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  NO_RESPONSE,
  type Peer,
  PooledResponse,
  type RequestContext,
} from '../../../network/handler.ts'
import type { RefusalCode } from '../../../network/refusal-code.ts'
import type { RequestObserver } from '../../../network/request-observer.ts'
import { ApiKey, apiName } from '../../../protocol/api-keys.ts'
import { errorName } from '../../../protocol/errors.ts'
import { fetchingReplica } from '../../../protocol/fetch-replica.ts'
import { hasError } from '../../../protocol/response-errors.ts'
import type { ApiVersionsResponse } from '../../../protocol/schema/api-versions.ts'
import type { DeleteTopicsResponse } from '../../../protocol/schema/delete-topics.ts'
import type { EndTxnRequest } from '../../../protocol/schema/end-txn.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import type { InitProducerIdRequest } from '../../../protocol/schema/init-producer-id.ts'
import type { JoinGroupRequest } from '../../../protocol/schema/join-group.ts'
import type { MetadataResponse } from '../../../protocol/schema/metadata.ts'
import type { ProduceRequest, ProduceResponse } from '../../../protocol/schema/produce.ts'
import type { ShareFetchResponse } from '../../../protocol/schema/share-fetch.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import type { DecisionObserver } from '../../../security/acl/observed-authorizer.ts'
import type {
  AclOperation,
  Permission,
  ResourceType,
  Subject,
} from '../../../security/authorizer.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { PROBE_PREFIX } from '../../admin/inspect/coordinators.ts'
import { isBrokerApi, isBrokerClientId } from '../../capture/inter-broker.ts'
import { AccessHistory } from './access-history.ts'
import { bounded } from './bounds.ts'
import { ConnectionHistory } from './connection-history.ts'
import { DiscardedWrites } from './discarded-writes.ts'
import { type FailureEvent, failuresIn, RecentFailures } from './failures.ts'
import {
  DEFAULT_TRACKING,
  FetchSessions,
  type FetchTracker,
  type FetchTracking,
  type TopicLookup,
} from './fetch-tracker.ts'
import { MemberHistories } from './member-history.ts'
import { RegistryHistory } from './registry-history.ts'
import { type RejectedBatch, RejectedWrites } from './rejected-writes.ts'

/** Maximum number of closed connections of consumers, of producers, and of other clients. */
export const MAX_CLOSED = 200
const MAX_EVICTED_IDS = 1000
const MAX_NEW_PARTITIONS = 1000
const MAX_DELETED_TOPICS = 1000
/** Maximum number of denials that are recorded for one request. */
const MAX_DENIALS = 100
/** The errors of a Produce request whose records can be in the log. */
const ERRORS_AFTER_APPEND: ReadonlySet<string> = new Set([
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
])

/**
 * A bounded summary of one broker's clients, which is always recorded, so that a diagnosis can start
 * after a failure. It holds names, offsets and times, but no payloads or secrets.
 */
export class ClientHistory implements RequestObserver, DecisionObserver {
  /** A reset keeps it, so that it covers all tests of a run. An isolated broker uses that of its parent. */
  access = new AccessHistory()
  /** Whether the option `acls` replaces the ACLs at each start. */
  hasDeclaredAcls = false
  /** Only the first broker of a cluster records these. */
  readonly registry = new RegistryHistory(() => this.#nowMs)
  readonly failures = new RecentFailures()
  /** The brokers of a cluster share these, because a group's coordinator can move. */
  members = new MemberHistories()
  /** False for a proxy, which other clients can bypass. */
  seesAllClients = true
  /** The time in ms by which {@link advance} has moved its clock. */
  aheadMs = 0
  readonly discardedWrites = new DiscardedWrites(() => this.mayReadLogs())
  readonly rejectedWrites = new RejectedWrites()
  /** By client id, the time at which its last evicted consumer or producer connection had closed. */
  readonly evictedMs = new Map<string, number>()
  /** The creation times of the newest partitions, by name. */
  readonly createdMs = new Map<string, number>()
  /** The names of deleted topics, by id. A reset keeps them, because clients can still use the ids. */
  readonly deletedTopics = new Map<string, string>()
  /** The names of the topics that a client has deleted, unlike a reset. */
  readonly deletedByClients = new Set<string>()
  tracking: FetchTracking = DEFAULT_TRACKING
  /** The event with which the recording began, and its monotonic time in ms. */
  origin: { readonly event: 'start' | 'reset'; readonly atMs: number }
  readonly #sessions = new FetchSessions()
  readonly #byPeer = new WeakMap<Peer, ConnectionHistory>()
  /** The denials of the requests in flight. */
  readonly #denials = new WeakMap<Subject, Permission[]>()
  /** The connection limits bound their number. */
  readonly #open = new Set<ConnectionHistory>()
  /** These are separate, so that short-lived clients evict only those of their own kind. */
  readonly #closedReaders = new Set<ConnectionHistory>()
  readonly #closedWriters = new Set<ConnectionHistory>()
  readonly #closedOthers = new Set<ConnectionHistory>()
  readonly nodeId: number
  private readonly clock: Clock
  readonly mayReadLogs: () => boolean
  private readonly findTopic: TopicLookup
  private readonly controllerListeners: readonly string[]

  /**
   * @param clock the pacing clock
   * @param mayReadLogs returns false while a read could fire an injected disk fault
   */
  constructor(
    nodeId: number,
    clock: Clock,
    mayReadLogs: () => boolean = () => true,
    findTopic: TopicLookup = () => undefined,
    controllerListeners: readonly string[] = [],
  ) {
    this.nodeId = nodeId
    this.clock = clock
    this.mayReadLogs = mayReadLogs
    this.findTopic = findTopic
    this.controllerListeners = controllerListeners
    this.origin = { event: 'start', atMs: clock.monotonicMs() }
  }

  get connections(): readonly ConnectionHistory[] {
    return [...this.#closedOthers, ...this.#closedWriters, ...this.#closedReaders, ...this.#open]
  }

  /** Lets time pass for the history and its diagnosis, but not for the broker. */
  advance(ms: number): void {
    this.aheadMs += ms
  }

  get #nowMs(): number {
    return this.clock.monotonicMs() + this.aheadMs
  }

  /** Must be called when the broker's contents are replaced. */
  clear(): void {
    this.origin = { event: 'reset', atMs: this.#nowMs }
    this.failures.clear()
    this.registry.clear()
    this.members.clear()
    this.discardedWrites.clear()
    this.rejectedWrites.clear()
    this.evictedMs.clear()
    this.createdMs.clear()
    this.#closedReaders.clear()
    this.#closedWriters.clear()
    this.#closedOthers.clear()
    for (const connection of this.#open) connection.clear()
  }

  metadataChanged({ partitions, createdTopics, deletedTopics }: MetadataDelta): void {
    this.failures.resolveTopics([...createdTopics, ...deletedTopics].map(({ name }) => name))
    for (const { id, name } of deletedTopics) {
      evictOldest(this.deletedTopics.set(id, name), MAX_DELETED_TOPICS)
      for (const { fetches } of this.#open) fetches.endReads({ id, name }, this.#nowMs)
    }
    for (const { topicName: topic, partition, before } of partitions) {
      if (before !== undefined) continue
      this.createdMs.set(partitionName({ topic, partition }), this.#nowMs)
      evictOldest(this.createdMs, MAX_NEW_PARTITIONS)
    }
  }

  decided(
    subject: Subject,
    operation: AclOperation,
    type: ResourceType,
    resourceName: string,
    isAllowed: boolean,
  ): void {
    this.access.add(subject, operation, type, resourceName, isAllowed)
    if (isAllowed) return
    const denials = this.#denials.get(subject) ?? []
    const isRepeated = denials.some(
      (each) => each.resourceName === resourceName && each.type === type,
    )
    if (isRepeated || denials.length === MAX_DENIALS) return
    this.#denials.set(subject, [...denials, { operation, type, resourceName }])
  }

  refused(peer: Peer, reason: string, refusal?: RefusalCode): void {
    const connection = this.#connectionOf(peer)
    connection.refusalReason = bounded(reason)
    this.failures.add(connection, { refusal, detail: connection.refusalReason })
  }

  explained(peer: Peer, mistake: string): void {
    const connection = this.#connectionOf(peer)
    connection.mistake = mistake
    this.failures.explain(connection)
  }

  /** Records a consumer's position and subscription before its request waits for records or a rebalance. */
  received(context: RequestContext, request: unknown): void {
    const { apiKey, peer, clientId } = context
    if (apiKey === ApiKey.Produce) return
    const isFetch = apiKey === ApiKey.Fetch
    if (isFetch && fetchingReplica(request as FetchRequest) >= 0) return
    const connection = this.#connectionOf(peer)
    if (connection.clientId === '' && clientId) connection.clientId = bounded(clientId)
    if (isFetch) {
      this.#sessions.requested(connection.fetches, request as FetchRequest, this.tracking)
      connection.fetches.convertTopics(request as FetchRequest, this.findTopic)
      connection.addFetchRequest(request as FetchRequest, this.tracking)
      return
    }
    connection.lookups.addRequest(apiKey, request, connection.lastMs)
    this.access.addRequest(context, request)
    if (apiKey === ApiKey.JoinGroup) connection.addJoinRequest(request as JoinGroupRequest)
  }

  /** Records that a request or a response was only partly available. */
  truncated(peer: Peer): void {
    this.#connectionOf(peer).hasOmissions = true
  }

  fetchesOf(peer: Peer): FetchTracker {
    return (this.#byPeer.get(peer) ?? this.#connectionOf(peer)).fetches
  }

  responded(context: RequestContext, request: unknown, sent: HandlerResponse<unknown>): void {
    const { peer, apiKey, clientId } = context
    const connection = this.#connectionOf(peer)
    if (connection.clientId === '' && clientId) connection.clientId = bounded(clientId)
    connection.isNode ||= connection.controllerPort !== undefined && isBrokerApi(apiName(apiKey))
    if (connection.isNode) return
    connection.lastApiKey = apiKey
    if (apiKey === ApiKey.JoinGroup) connection.pendingJoin = undefined
    connection.principal = context.principal
    connection.hasProduced ||= apiKey === ApiKey.Produce
    connection.maxThrottleMs = Math.max(context.throttleTimeMs, connection.maxThrottleMs)
    if (context.rejections) this.failures.addDataLosses(connection, context)
    if (sent === CLOSE_CONNECTION) {
      this.#addUnanswered(connection, request as Partial<ProduceRequest>, context)
      return
    }
    const message = sent instanceof PooledResponse ? sent.message : sent
    if (message === NO_RESPONSE && apiKey !== ApiKey.Produce) return
    const response = message === NO_RESPONSE ? {} : (message as object)
    if (this.#add(connection, context, request, response)) {
      connection.succeededMs[apiKey] = connection.lastMs
    } else if (connection.closedMs === undefined) {
      const denials = this.#denials.get(context) ?? []
      for (const event of failuresIn(
        context,
        request as object,
        response,
        denials,
        this.findTopic,
      )) {
        const isProbe = (event.groupId ?? event.transactionalId)?.startsWith(PROBE_PREFIX)
        if (!isProbe) this.failures.add(connection, event)
      }
    }
  }

  /**
   * Records a request. The frequent and the large responses avoid the generic search for errors.
   *
   * @returns whether it succeeded
   */
  #add(
    connection: ConnectionHistory,
    context: RequestContext,
    request: unknown,
    response: object,
  ): boolean {
    switch (context.apiKey) {
      case ApiKey.Produce:
        return this.#addProduce(connection, context, request as ProduceRequest, response)
      case ApiKey.Fetch:
        this.#sessions.responded(connection.fetches, response as FetchResponse)
        return addFetch(connection, request as FetchRequest, response as FetchResponse)
      case ApiKey.Metadata:
        return (response as MetadataResponse).topics.every(({ errorCode }) => !errorCode)
      case ApiKey.ApiVersions:
        connection.software = bounded(context.peer.clientSoftwareName)
        connection.isOfferedConsumerProtocol = (response as ApiVersionsResponse).apiKeys.some(
          ({ apiKey, maxVersion }) => apiKey === ApiKey.ConsumerGroupHeartbeat && maxVersion > 0,
        )
        return !(response as ApiVersionsResponse).errorCode
      case ApiKey.EndTxn:
      case ApiKey.InitProducerId:
        connection.transactionalId = bounded(
          (request as InitProducerIdRequest).transactionalId ?? '',
        )
        break
      case ApiKey.ShareFetch:
        connection.addShareFetch(response as ShareFetchResponse)
        break
      case ApiKey.DeleteTopics:
        for (const { name, errorCode } of (response as DeleteTopicsResponse).responses)
          if (!errorCode) evictOldest(this.deletedByClients.add(name ?? ''), MAX_DELETED_TOPICS)
    }
    if (hasError(response)) return false
    if (context.apiKey === ApiKey.EndTxn) {
      const { committed, producerId, producerEpoch } = request as EndTxnRequest
      if (committed) connection.commits++
      else {
        connection.aborts++
        connection.abortedMs = connection.lastMs
      }
      if ('producerEpoch' in response) connection.endedProducer = `${producerId}:${producerEpoch}`
    }
    connection.lookups.addResponse(context.apiKey, request, response, connection.lastMs)
    this.members.add(connection, request, response)
    return true
  }

  #addProduce(
    connection: ConnectionHistory,
    { duplicates }: RequestContext,
    { topicData, transactionalId, acks }: ProduceRequest,
    response: Partial<ProduceResponse>,
  ): boolean {
    connection.acks = acks
    if (transactionalId) connection.transactionalId ||= bounded(transactionalId)
    const errors = produceErrors(response)
    let rejected: RejectedBatch[] | undefined
    for (const { name, topicId, partitionData } of topicData) {
      const topic = name || topicId
      for (const { index: partition, records: batch } of partitionData) {
        if (!batch) continue
        const errorCode = errors?.get(`${partition} ${topic}`)
        if (errorCode === undefined) connection.addWrite(topic, partition, batch)
        else {
          connection.hasUncertainWrite ||= ERRORS_AFTER_APPEND.has(errorName(errorCode))
          rejected ??= []
          rejected.push({ topic, partition, errorCode, batch })
        }
      }
    }
    // A client that has disconnected does not receive the response.
    if (connection.closedMs !== undefined) return errors === undefined
    if (rejected) this.rejectedWrites.add(connection, transactionalId, rejected)
    duplicates?.forEach((each) => {
      const hasFailed = [each.topic, each.topicId].some((id) =>
        errors?.has(`${each.partition} ${id}`),
      )
      if (!hasFailed) this.discardedWrites.add(connection, each)
    })
    return errors === undefined
  }

  #addUnanswered(
    connection: ConnectionHistory,
    { acks, topicData }: Partial<ProduceRequest>,
    { rejections: [rejection] = [] }: RequestContext,
  ): void {
    const api = apiName(connection.lastApiKey)!
    connection.hasUncertainWrite ||= topicData !== undefined && acks !== 0
    const [only, other] = topicData ?? []
    const topic = only && !other ? bounded(only.name || only.topicId) : undefined
    const detail = `a write with acks=0 was rejected${rejection ? ` with ${errorName(rejection.code)}` : ''}`
    const cause: FailureEvent =
      acks === 0 ? { refusal: 'unacknowledged-write', detail, rejection } : { rejection }
    this.failures.add(connection, { api, topic, ...cause })
  }

  #connectionOf(peer: Peer): ConnectionHistory {
    const nowMs = this.#nowMs
    const connection = this.#byPeer.get(peer) ?? this.#opened(peer, nowMs)
    connection.lastMs = nowMs
    return connection
  }

  #opened(peer: Peer, nowMs: number): ConnectionHistory {
    const connection = new ConnectionHistory(this.nodeId, peer, nowMs)
    if (this.controllerListeners.includes(peer.listener)) connection.controllerPort = peer.localPort
    this.#byPeer.set(peer, connection)
    this.#open.add(connection)
    if (peer.hasEnded) this.#closed(connection, peer)
    else peer.endListeners.add(() => this.#closed(connection, peer))
    return connection
  }

  #closed(connection: ConnectionHistory, peer: Peer): void {
    connection.isClosedByClient = peer.clientClosedMs !== undefined
    connection.closedMs = this.#nowMs
    this.#open.delete(connection)
    const closed = this.#closedSetFor(connection).add(connection)
    if (closed.size > MAX_CLOSED && closed !== this.#closedOthers) {
      const { clientId, closedMs } = closed.values().next().value!
      const lastMs = Math.max(closedMs!, this.evictedMs.get(clientId) ?? closedMs!)
      evictOldest(this.evictedMs.set(clientId, lastMs), MAX_EVICTED_IDS)
    }
    evictOldest(closed, MAX_CLOSED)
  }

  #closedSetFor({ reads, writes, transactionalId }: ConnectionHistory): Set<ConnectionHistory> {
    if (reads.length > 0) return this.#closedReaders
    return writes.size > 0 || transactionalId ? this.#closedWriters : this.#closedOthers
  }
}

/** Returns the error codes by `PARTITION TOPIC`, with the topic's name and with its id. */
function produceErrors({
  responses = [],
}: Partial<ProduceResponse>): ReadonlyMap<string, number> | undefined {
  let errors: Map<string, number> | undefined
  for (const { name, topicId, partitionResponses } of responses) {
    for (const { index, errorCode } of partitionResponses) {
      if (!errorCode) continue
      errors ??= new Map()
      errors.set(`${index} ${name}`, errorCode).set(`${index} ${topicId}`, errorCode)
    }
  }
  return errors
}

function addFetch(
  connection: ConnectionHistory,
  request: FetchRequest,
  response: FetchResponse,
): boolean {
  if (fetchingReplica(request) < 0) return !connection.addFetch(request, response)
  // A consumer can send a replica id by mistake.
  return isBrokerClientId(connection.clientId) || !hasError(response)
}
