import type { Disk } from '../../env/disk/disk.ts'
import type { Logger } from '../../env/logger.ts'
import type { Executor } from '../../env/threads/executor.ts'
import type { Clocks, Timer } from '../../env/time/clock.ts'
import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import {
  type Handler,
  type HandlerResponse,
  handler,
  PooledResponse,
  type RequestContext,
} from '../../network/handler.ts'
import { addReason, addRejection } from '../../network/rejections.ts'
import { SIZE_BYTES } from '../../protocol/big-endian.ts'
import { encodedSize } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { fetchingReplica } from '../../protocol/fetch-replica.ts'
import { CompressionType } from '../../protocol/records/batch.ts'
import {
  fieldReason,
  invalidField,
  otherReason,
  type RejectionReason,
  unknownTopicId,
} from '../../protocol/rejection.ts'
import { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
} from '../../security/authorizer.ts'
import { isPromise } from '../../util/is-promise.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { CurrentLeaders } from '../current-leader.ts'
import type { ConsumedTopics } from '../fetch/consumed-topics.ts'
import { DelayedFetch } from '../fetch/delayed-fetch.ts'
import { downConvert } from '../fetch/down-conversion.ts'
import { type FetchContext, fetchContext } from '../fetch/fetch-context.ts'
import { FetchMemory } from '../fetch/fetch-memory.ts'
import {
  type FetchedPartition,
  type FetchPartition,
  type FetchResponseData,
  failedPartition,
  toTopicResponses,
} from '../fetch/fetch-partition.ts'
import { type FetchedData, FetchReader } from '../fetch/fetch-reader.ts'
import { INITIAL_EPOCH } from '../fetch/fetch-session.ts'
import { type FetchSessionCache, NO_SESSION_ID } from '../fetch/fetch-session-cache.ts'
import { IdleFetches } from '../fetch/idle-fetches.ts'
import type { ReadConditions } from '../fetch/idle-partitions.ts'
import type { FetchIsolation } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'
import { LeaderThrottle } from '../replication/leader-throttle.ts'
import type { Follower } from '../replication/leadership.ts'
import { NearestReplica, RACK_AWARE_SELECTOR } from '../replication/nearest-replica.ts'
import { type ReplicationQuota, replicationQuota } from '../replication/replication-quota.ts'

const ISOLATION_LEVELS: readonly number[] = [0, 1]
const READ_COMMITTED = 1
/** First version that returns the first batch even if it exceeds the size limit (KIP-74). */
const VERSION_WITH_MAX_BYTES = 3
/** First version with record batches instead of message sets (KIP-98). */
const VERSION_WITH_BATCHES = 4
/** First version whose clients can read zstd (KIP-110). */
const VERSION_WITH_ZSTD = 10
/** First version in which consumers may fetch from followers (KIP-392). */
const VERSION_WITH_RACKS = 11
/** First version with leader hints in error responses (KIP-951). */
const VERSION_WITH_LEADERS = 16
/** First version in which a top-level error response lists no partitions. */
const VERSION_WITH_TOPIC_IDS = 13

export interface FetchServices {
  /** The disk that holds the logs. */
  readonly disk: Disk
  readonly replicas: ReplicaManager
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  readonly config: DynamicBrokerConfig
  readonly clocks: Clocks
  readonly logger: Logger
  readonly fetchSessions: FetchSessionCache
  readonly consumedTopics: Pick<ConsumedTopics, 'check'>
}

interface FetchResources extends FetchServices {
  readonly memory: FetchMemory
  readonly idle: IdleFetches
  /** The leader-side replication quota. */
  readonly quota: ReplicationQuota
}

/** Returns records, waiting for them if necessary (Kafka's `KafkaApis.handleFetchRequest`). */
export function fetch(services: FetchServices): Handler {
  const { clocks, config } = services
  const quota = replicationQuota(clocks.pacing, config, 'leader.replication.throttled.rate')
  const idle = new IdleFetches(clocks.pacing, config)
  const resources = { ...services, memory: new FetchMemory(), idle, quota }
  return handler(FetchRequest, FetchResponse, {
    handle: (context, request) => new Fetch(resources, context, request).run(),
    refuse: (request, { code }, { apiVersion }) => ({
      errorCode: code,
      sessionId: request.sessionId,
      responses: apiVersion >= VERSION_WITH_TOPIC_IDS ? [] : errorResponses(request, code),
    }),
  })
}

function errorResponses({ topics }: FetchRequest, code: ErrorCode): FetchResponseData['responses'] {
  return topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }) => refusedPartition(partition, code)),
  }))
}

/**
 * Builds the response for a partition rejected before the read. Kafka sends an empty list of
 * aborted transactions here, but null after a failed read.
 */
function refusedPartition(partition: number, code: ErrorCode) {
  return { ...failedPartition(partition, code), abortedTransactions: [] }
}

class Fetch {
  readonly #context: FetchContext
  readonly #follower: Follower | undefined
  readonly #throttle: LeaderThrottle | undefined
  readonly #maxBytes: number
  readonly #readable: FetchPartition[] = []
  readonly #refused: FetchedPartition[] = []
  private readonly services: FetchResources
  private readonly requestContext: RequestContext
  private readonly request: FetchRequest

  constructor(services: FetchResources, requestContext: RequestContext, request: FetchRequest) {
    this.services = services
    this.requestContext = requestContext
    this.request = request
    const { replicaState, maxBytes } = request
    const id = fetchingReplica(request)
    this.#follower = id >= 0 ? { id, brokerEpoch: replicaState.replicaEpoch } : undefined
    this.#throttle = id >= 0 ? new LeaderThrottle(services.quota, id) : undefined
    this.#maxBytes = Math.min(
      maxBytes,
      services.config.current.get('fetch.max.bytes'),
      requestContext.fetchQuota?.maxBytes ?? Number.POSITIVE_INFINITY,
    )
    const { fetchSessions, metadata } = services
    const { apiVersion } = requestContext
    this.#context = fetchContext(fetchSessions, metadata, request, apiVersion, id >= 0, () =>
      this.#conditions(),
    )
  }

  /** Returns undefined if injected faults or the choice of a read replica can change the result at any time. */
  #conditions(): ReadConditions | undefined {
    const { refusePartition, principal, clientAddress } = this.requestContext
    if (refusePartition !== undefined || this.#nearest() !== undefined) return undefined
    const { id, brokerEpoch } = this.#follower ?? {}
    const options = `${id} ${brokerEpoch} ${this.request.isolationLevel} ${this.#onlyLeader()}`
    const reader = `${options} ${clientAddress} ${principal}`
    return { metadata: this.services.metadata.revision, reader, followerId: id }
  }

  run(): HandlerResponse<FetchResponseData> | Promise<HandlerResponse<FetchResponseData>> {
    for (const partition of this.#context.partitions) {
      const errorCode = this.#check(partition)
      if (errorCode === ErrorCode.NONE) this.#readable.push(partition)
      else {
        const response = refusedPartition(partition.partition, errorCode)
        this.#refused.push({ request: partition, response })
      }
    }
    this.requestContext.fetchControl?.checked()
    if (this.#readable.length === 0 && !this.#context.skipped) return this.#respond(undefined)
    if (!ISOLATION_LEVELS.includes(this.request.isolationLevel)) {
      throw invalidField(
        ErrorCode.UNKNOWN_SERVER_ERROR,
        'isolationLevel',
        '0 or 1',
        this.request.isolationLevel,
      )
    }
    const data = this.#read(this.#readable, this.#follower)
    return isPromise(data)
      ? data.then((read) => this.#respondOrWait(read))
      : this.#respondOrWait(data)
  }

  #minBytes(): number {
    return Math.min(this.request.minBytes, this.#maxBytes)
  }

  #isolation(): FetchIsolation {
    if (this.#follower !== undefined) return 'logEnd'
    return this.request.isolationLevel === READ_COMMITTED ? 'lastStable' : 'highWatermark'
  }

  #onlyLeader(): boolean {
    return this.#follower !== undefined || this.requestContext.apiVersion < VERSION_WITH_RACKS
  }

  #nearest(): NearestReplica | undefined {
    const { rackId } = this.request
    const { metadata, config } = this.services
    if (rackId === '' || this.#follower !== undefined) return undefined
    if (config.current.get('replica.selector.class') !== RACK_AWARE_SELECTOR) return undefined
    return new NearestReplica(metadata, rackId, this.requestContext.listener)
  }

  #check(requested: FetchPartition): ErrorCode {
    const { topic, topicId, partition } = requested
    const injected = this.requestContext.refusePartition?.(topic, partition)
    if (injected !== undefined) return injected as ErrorCode
    if (this.#follower && !this.#mayReplicate()) {
      const reason = otherReason(
        `it fetched as replica ${this.#follower.id}, which needs CLUSTER_ACTION`,
      )
      return this.#reject(ErrorCode.TOPIC_AUTHORIZATION_FAILED, reason, requested)
    }
    if (topic === undefined)
      return this.#reject(ErrorCode.UNKNOWN_TOPIC_ID, unknownTopicId(topicId), requested)
    if (!this.#follower && !this.#mayRead(topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
    const { replicas } = this.services
    if (!replicas.exists(topic, partition)) {
      const reason = replicas.whyMissing(topic, partition)
      return this.#reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, reason, requested)
    }
    if (this.#supportsCodecOf(topic)) return ErrorCode.NONE
    const reason = fieldReason(
      'the version',
      `${VERSION_WITH_ZSTD} or later for zstd`,
      this.requestContext.apiVersion,
    )
    return this.#reject(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, reason, requested)
  }

  #reject(
    code: ErrorCode,
    reason: RejectionReason,
    { topic, topicId, partition }: FetchPartition,
  ): ErrorCode {
    return addReason(this.requestContext, code, reason, { topic: topic ?? topicId, partition })
  }

  /** Only releases before Kafka 4 check the topic's `compression.type`. */
  #supportsCodecOf(topic: string): boolean {
    const { config, replicas } = this.services
    if (this.requestContext.apiVersion >= VERSION_WITH_ZSTD || !config.current.oldRelease)
      return true
    return replicas.compressionType(topic) !== CompressionType.ZSTD
  }

  #mayReplicate(): boolean {
    const { CLUSTER_ACTION } = AclOperation
    const { authorizer } = this.services
    const { CLUSTER } = ResourceType
    return authorizer.isAllowed(this.requestContext, CLUSTER_ACTION, CLUSTER, CLUSTER_NAME)
  }

  #mayRead(topic: string): boolean {
    const { authorizer } = this.services
    return authorizer.isAllowed(this.requestContext, AclOperation.READ, ResourceType.TOPIC, topic)
  }

  /** @param follower the follower whose progress to record */
  #read(
    partitions: readonly FetchPartition[],
    follower?: Follower,
  ): FetchedData | Promise<FetchedData> {
    let bytes = 0
    for (const { maxBytes } of partitions) bytes += Math.max(0, maxBytes)
    const reservation = this.services.memory.reserve(Math.min(this.#maxBytes, bytes))
    const limit = reservation.isPartial ? reservation.maxBytes : this.#maxBytes
    const { apiVersion, acceptsRegions } = this.requestContext
    return new FetchReader(this.services, partitions, {
      maxBytes: limit,
      reservation,
      isolation: this.#isolation(),
      onlyLeader: this.#onlyLeader(),
      nearest: this.#nearest(),
      follower,
      throttle: this.#throttle,
      control: this.requestContext.fetchControl,
      context: this.requestContext,
      isHardLimit: apiVersion < VERSION_WITH_MAX_BYTES,
      acceptsRegions: acceptsRegions === true && apiVersion >= VERSION_WITH_BATCHES,
    }).read()
  }

  #respondOrWait(
    data: FetchedData,
  ): HandlerResponse<FetchResponseData> | Promise<HandlerResponse<FetchResponseData>> {
    const { maxWaitMs } = this.request
    const { isPartial, maxBytes } = data.reservation
    const minBytes = isPartial ? Math.min(maxBytes, this.#minBytes()) : this.#minBytes()
    const { peer, fetchControl } = this.requestContext
    const isOver = peer.hasEnded || fetchControl?.mustRespond
    const isEnough = data.bytes >= minBytes || data.mustRespondNow || isOver
    if (maxWaitMs <= 0 || isEnough) return this.#respond(data)
    data.release()
    return this.#wait(data)
  }

  /** Waits for more data and then reads again. The first read has already been released. */
  #wait({ positions }: FetchedData): Promise<HandlerResponse<FetchResponseData>> {
    const { replicas } = this.services
    const { peer, fetchControl } = this.requestContext
    const { endListeners } = peer
    return new Promise((resolve, reject) => {
      const stopListening = (): void => {
        endListeners.delete(onEnd)
        earlyEnd?.cancel()
        if (fetchControl) fetchControl.onMustRespond = undefined
      }
      const { purgatory } = replicas
      const changed = this.#context.skipped?.watch((position) => {
        operation.add(position)
        purgatory.watch(operation, position.partition)
      })
      const operation: DelayedFetch = new DelayedFetch({
        replicas,
        positions: changed ? [...positions, ...changed] : positions,
        minBytes: this.#minBytes(),
        isolation: this.#isolation(),
        onlyLeader: this.#onlyLeader(),
        throttle: this.#throttle,
        onComplete: () => {
          stopListening()
          this.#readAndRespond().then(resolve, reject)
        },
      })
      // Stop waiting when the client closes the connection. After a half-close it still gets the
      // available records.
      const onEnd = (): void => {
        stopWaiting()
        stopListening()
        this.#readAndRespond().then(resolve, reject)
      }
      endListeners.add(onEnd)
      if (fetchControl) fetchControl.onMustRespond = onEnd
      const earlyEnd = this.#follower ? undefined : this.#scheduleEarlyEnd(onEnd)
      const { maxWaitMs } = this.request
      const stopWaiting = purgatory.tryCompleteElseWatch(operation, operation.partitions, maxWaitMs)
    })
  }

  /**
   * Ends the idle fetch of a client that will fetch again: it continues a session, or a group member consumes one of
   * its topics. Any other client can have sent a single Fetch, and would take an early response for a timeout.
   */
  #scheduleEarlyEnd(end: () => void): Timer | undefined {
    const { idle, consumedTopics, clocks } = this.services
    const waitMs = idle.waitMs(this.requestContext.peer, this.request)
    if (waitMs >= this.request.maxWaitMs) return undefined
    if (this.request.sessionEpoch > INITIAL_EPOCH) return clocks.pacing.after(waitMs, end)
    let timer: Timer | undefined
    let isCancelled = false
    const topics = new Set(this.#readable.map(({ topic }) => topic!))
    consumedTopics.check([...topics], () => {
      if (!isCancelled) timer ??= clocks.pacing.after(waitMs, end)
    })
    return {
      cancel: () => {
        isCancelled = true
        timer?.cancel()
      },
    }
  }

  async #readAndRespond(): Promise<HandlerResponse<FetchResponseData>> {
    const partitions = this.#context.skipped?.mergedWith(this.#readable) ?? this.#readable
    return this.#respond(await this.#read(partitions))
  }

  #respond(
    data: FetchedData | undefined,
  ): HandlerResponse<FetchResponseData> | Promise<HandlerResponse<FetchResponseData>> {
    const { apiVersion } = this.requestContext
    if (data === undefined || apiVersion >= VERSION_WITH_BATCHES) return this.#finish(data)
    return this.#convertAndFinish(data)
  }

  async #convertAndFinish(data: FetchedData): Promise<HandlerResponse<FetchResponseData>> {
    try {
      const { disk, replicas } = this.services
      await convertFetched(data.partitions, this.requestContext, disk, replicas.executor)
    } catch (error) {
      data.release()
      throw error
    }
    return this.#finish(data)
  }

  #finish(data: FetchedData | undefined): HandlerResponse<FetchResponseData> {
    const read = data?.partitions ?? []
    const fetched = this.#refused.length === 0 ? read : [...read, ...this.#refused]
    const nodeEndpoints = this.#addLeaderHints(fetched)
    if (!this.#isWithinQuota(fetched)) {
      data?.release()
      const { errorCode, sessionId } = this.#context.finishEmpty()
      return { errorCode, sessionId, responses: [], nodeEndpoints }
    }
    const { errorCode, reason, sessionId, partitions } = this.#context.finish(
      fetched,
      data?.positions ?? [],
    )
    if (reason !== undefined) addReason(this.requestContext, errorCode, reason)
    const response: FetchResponseData = {
      errorCode,
      sessionId,
      responses: toTopicResponses(partitions),
      nodeEndpoints,
    }
    if (data !== undefined) this.#throttle?.record(data.positions)
    if (data !== undefined && data.bytes > 0) {
      this.services.idle.reset(this.requestContext.peer)
      return new PooledResponse(response, () => data.release())
    }
    data?.release()
    return response
  }

  /** Returns whether the response fits within the client's quota. */
  #isWithinQuota(fetched: readonly FetchedPartition[]): boolean {
    const { fetchQuota, apiVersion } = this.requestContext
    if (fetchQuota === undefined) return true
    const responses = toTopicResponses(this.#context.preview(fetched))
    const response = { errorCode: ErrorCode.NONE, sessionId: NO_SESSION_ID, responses }
    return fetchQuota.allows(SIZE_BYTES + encodedSize(FetchResponse, apiVersion, response))
  }

  #addLeaderHints(fetched: readonly FetchedPartition[]): FetchResponseData['nodeEndpoints'] {
    if (this.requestContext.apiVersion < VERSION_WITH_LEADERS) return []
    const leaders = new CurrentLeaders(this.services.metadata, this.requestContext.listener)
    for (const { request, response } of fetched) {
      const { errorCode } = response
      const { NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH } = ErrorCode
      if (errorCode !== NOT_LEADER_OR_FOLLOWER && errorCode !== FENCED_LEADER_EPOCH) continue
      response.currentLeader = leaders.of(request.topic!, request.partition)
    }
    // Followers get broker addresses from the metadata log.
    return this.#follower ? [] : leaders.nodeEndpoints
  }
}

/** First version whose messages have timestamps (KIP-32). */
const VERSION_WITH_TIMESTAMPS = 2

/**
 * Down-converts fetched batches to message sets for Fetch versions below 4 (Kafka 3.9's
 * `KafkaApis.maybeDownConvertData`), yielding before each partition. A failed conversion becomes
 * that partition's error.
 */
async function convertFetched(
  fetched: readonly FetchedPartition[],
  context: RequestContext,
  disk: Disk,
  executor: Executor,
): Promise<void> {
  const magic = context.apiVersion < VERSION_WITH_TIMESTAMPS ? 0 : 1
  for (const { request, response } of fetched) {
    if (response.records.length === 0) continue
    await yieldToEventLoop(disk)
    try {
      const { fetchOffset } = request
      response.records = await downConvert(executor, {
        batches: response.records as Buffer,
        magic,
        fetchOffset,
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      addRejection(context, error, { topic: request.topic, partition: request.partition })
      Object.assign(response, failedPartition(request.partition, error.code))
    }
  }
}
