import { type Clocks, pause } from '../../env/time/clock.ts'
import {
  type Handler,
  type HandlerResponse,
  handler,
  PooledResponse,
  type RequestContext,
} from '../../network/handler.ts'
import { addRejection } from '../../network/rejections.ts'
import { SIZE_BYTES } from '../../protocol/big-endian.ts'
import { encode, type Input } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import { ShareFetchRequest, ShareFetchResponse } from '../../protocol/schema/share-fetch.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { CurrentLeaders, NO_LEADER_HINT } from '../current-leader.ts'
import { FetchMemory } from '../fetch/fetch-memory.ts'
import type { FetchReaderServices } from '../fetch/fetch-reader.ts'
import { FINAL_EPOCH, INITIAL_EPOCH } from '../fetch/fetch-session.ts'
import { IdleFetches } from '../fetch/idle-fetches.ts'
import {
  type Acknowledged,
  acknowledgeAll,
  VERSION_WITH_RENEWAL,
} from '../share/acknowledgements.ts'
import {
  endShareSession,
  requireReadable,
  requireShareMember,
  type ShareAccess,
  type ShareMember,
} from '../share/share-access.ts'
import { type SharedRecords, ShareFetch, type ShareFetched } from '../share/share-fetch.ts'
import type { TopicIdPartition } from '../share/share-partitions.ts'
import type { SessionPartitionId, ShareSession } from '../share/share-sessions.ts'

/** Values of `shareAcquireMode` (KIP-1206). */
const BATCH_OPTIMIZED = 0
const RECORD_LIMIT = 1
const NO_RECORDS = Buffer.alloc(0)
const FETCH_LIMITS = ['maxWaitMs', 'minBytes', 'maxBytes', 'maxRecords'] as const

type FetchResponseData = Input<typeof ShareFetchResponse>
type PartitionResponse = FetchResponseData['responses'][number]['partitions'][number]

export interface ShareFetchServices extends ShareAccess, FetchReaderServices {
  readonly config: DynamicBrokerConfig
  readonly clocks: Clocks
}

interface Resources extends ShareFetchServices {
  readonly memory: FetchMemory
  readonly idle: IdleFetches
}

/** Acquires records for a share group member under a time-limited lock (KIP-932). */
export function shareFetch(services: ShareFetchServices): Handler {
  const idle = new IdleFetches(services.clocks.pacing, services.config)
  const resources = { ...services, memory: new FetchMemory(), idle }
  return handler(ShareFetchRequest, ShareFetchResponse, {
    handle: (context, request) => {
      const member = requireShareMember(services, context, request)
      return new ShareFetchCall(resources, context, request, member).run()
    },
    refuse: (_, { code }) => ({ errorCode: code, responses: [], nodeEndpoints: [] }),
  })
}

class ShareFetchCall {
  private readonly services: Resources
  private readonly context: RequestContext
  private readonly request: ShareFetchRequest
  private readonly member: ShareMember

  constructor(
    services: Resources,
    context: RequestContext,
    request: ShareFetchRequest,
    member: ShareMember,
  ) {
    this.services = services
    this.context = context
    this.request = request
    this.member = member
  }

  async run(): Promise<HandlerResponse<FetchResponseData>> {
    const { request, services, context, member } = this
    this.#requireKnownMode()
    this.#requireNothingToFetch()
    const session = await this.#session()
    const acknowledging = this.#hasAcknowledgements
      ? acknowledgeAll(services, context, member, request)
      : Promise.resolve([])
    const isFinal = request.shareSessionEpoch === FINAL_EPOCH
    const fetched = isFinal || this.#isRenewal ? undefined : await this.#fetch(session)
    const acknowledged = await acknowledging
    if (isFinal) void endShareSession(services, session)
    const response = this.#buildResponse(session, fetched, acknowledged)
    return fetched === undefined ? response : new PooledResponse(response, fetched.release)
  }

  get #isRenewal(): boolean {
    return this.context.apiVersion >= VERSION_WITH_RENEWAL && this.request.isRenewAck
  }

  get #hasAcknowledgements(): boolean {
    return this.request.topics.some(({ partitions }) =>
      partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
    )
  }

  #requireKnownMode(): void {
    const { shareAcquireMode: mode } = this.request
    if (mode === BATCH_OPTIMIZED || mode === RECORD_LIMIT) return
    throw invalidField(ErrorCode.INVALID_REQUEST, 'shareAcquireMode', '0 or 1', mode)
  }

  /**
   * A request that renews locks must not also fetch records (KIP-1222).
   *
   * @throws KafkaError INVALID_REQUEST
   */
  #requireNothingToFetch(): void {
    if (!this.#isRenewal) return
    const field = FETCH_LIMITS.find((each) => this.request[each] !== 0)
    if (field === undefined) return
    const expected = `0 with isRenewAck, like all of ${FETCH_LIMITS.join(', ')}`
    throw invalidField(ErrorCode.INVALID_REQUEST, field, expected, this.request[field])
  }

  async #session(): Promise<ShareSession> {
    const { shareSessions } = this.services
    const { groupId, memberId } = this.member
    const { shareSessionEpoch: epoch, topics, forgottenTopicsData, maxWaitMs } = this.request
    if (epoch === FINAL_EPOCH) return shareSessions.require(groupId, memberId)
    const requested = topics.flatMap(({ topicId, partitions }) =>
      partitions.map(({ partitionIndex }) => ({ topicId, partition: partitionIndex })),
    )
    if (epoch !== INITIAL_EPOCH) {
      const session = shareSessions.continue(groupId, memberId, epoch)
      const forgotten = forgottenTopicsData.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topicId, partition })),
      )
      session.update(requested, forgotten)
      return session
    }
    if (this.#hasAcknowledgements) {
      throw explained(
        ErrorCode.INVALID_REQUEST,
        'a request with the session epoch 0 must not have acknowledgements',
      )
    }
    try {
      const session = shareSessions.create(groupId, memberId, requested)
      this.#endWithConnection(session)
      return session
    } catch (error) {
      // Delay the error so that the client does not retry in a tight loop.
      await pause(this.services.clocks.pacing, maxWaitMs)
      throw error
    }
  }

  #endWithConnection(session: ShareSession): void {
    const { shareSessions, shares } = this.services
    shareSessions.watch(this.context.peer, session, async (last) => {
      await endShareSession(this.services, last, 'the connection that opened it was closed')
      if (!shareSessions.hasGroup(last.groupId)) shares.evictGroup(last.groupId)
    })
  }

  async #fetch(session: ShareSession): Promise<ShareFetched> {
    const { services, context, request, member } = this
    const partitions: TopicIdPartition[] = []
    const refused: SharedRecords[] = []
    for (const id of rotated(session.partitions, request.shareSessionEpoch)) {
      const checked = this.#check(id)
      if (typeof checked === 'object') partitions.push(checked)
      else {
        const empty = { records: NO_RECORDS, acquiredRecords: [] }
        refused.push({ id: { ...id, topic: '' }, errorCode: checked, ...empty })
      }
    }
    context.fetchControl?.checked()
    if (partitions.length === 0) return { partitions: refused, release: () => {} }
    const maxBytes = Math.min(
      request.maxBytes,
      services.config.current.get('fetch.max.bytes'),
      context.fetchQuota?.maxBytes ?? Number.POSITIVE_INFINITY,
    )
    const { maxRecords, batchSize } = request
    const maxWaitMs = services.idle.waitMs(context.peer, request)
    const isExact = request.shareAcquireMode === RECORD_LIMIT
    const { isolation } = services.shares.settingsOf(member.groupId)
    const params = { ...member, partitions, isolation, maxWaitMs, maxRecords, batchSize, isExact }
    const minBytes = Math.min(request.minBytes, maxBytes)
    const resources = { ...services, clock: services.clocks.pacing }
    const fetch = new ShareFetch(resources, { ...params, minBytes, maxBytes }, context)
    const fetched = await fetch.run()
    if (fetched.partitions.some(({ records }) => records.length > 0))
      services.idle.reset(context.peer)
    return { ...fetched, partitions: [...fetched.partitions, ...refused] }
  }

  /** Returns the partition with its topic's name, or the error code if it cannot be fetched. */
  #check(id: SessionPartitionId): TopicIdPartition | ErrorCode {
    const topic = this.services.metadata.topicsById.get(id.topicId)?.name
    const injected = this.context.refusePartition?.(topic, id.partition)
    if (injected !== undefined) return injected as ErrorCode
    try {
      return requireReadable(this.services, this.context, id)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      addRejection(this.context, error, { topic: topic ?? id.topicId, partition: id.partition })
      return error.code
    }
  }

  #buildResponse(
    session: ShareSession,
    fetched: ShareFetched | undefined,
    acknowledged: readonly Acknowledged[],
  ): FetchResponseData {
    const { shares, metadata } = this.services
    const isFirst = this.request.shareSessionEpoch === INITIAL_EPOCH
    const leaders = new CurrentLeaders(metadata, this.context.listener)
    const topics = new TopicResponses()
    for (const { id, errorCode, records, acquiredRecords } of fetched?.partitions ?? []) {
      if (!isFirst && !session.shouldInclude(id, errorCode, records.length)) continue
      const isNotLeader = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
      const currentLeader = isNotLeader ? leaders.of(id.topic, id.partition) : NO_LEADER_HINT
      topics.add(id, { errorCode, records, acquiredRecords, currentLeader })
    }
    for (const { errorCode, errorMessage, ...id } of acknowledged) {
      const acknowledgeErrorMessage = errorCode === ErrorCode.NONE ? null : errorMessage
      topics.add(id, { acknowledgeErrorCode: errorCode, acknowledgeErrorMessage })
    }
    const response = {
      errorCode: ErrorCode.NONE,
      acquisitionLockTimeoutMs: shares.settingsOf(this.member.groupId).recordLockMs,
      responses: topics.responses,
      nodeEndpoints: leaders.nodeEndpoints,
    }
    return this.#isWithinQuota(response) ? response : { ...response, responses: [] }
  }

  /** Returns whether the response fits within the client's quota. */
  #isWithinQuota(response: FetchResponseData): boolean {
    const { fetchQuota, apiVersion } = this.context
    if (fetchQuota === undefined) return true
    let bytes = SIZE_BYTES
    for (const piece of encode(ShareFetchResponse, apiVersion, response)) bytes += piece.length
    return fetchQuota.allows(bytes)
  }
}

/** Rotates the partition order with each request, so that no partition is starved. */
function rotated<T>(partitions: readonly T[], epoch: number): T[] {
  const at = partitions.length === 0 ? 0 : epoch % partitions.length
  return [...partitions.slice(at), ...partitions.slice(0, at)]
}

/** Merges the fetch and acknowledgement results of each partition. */
class TopicResponses {
  readonly #topics = new Map<string, Map<number, PartitionResponse>>()

  get responses(): FetchResponseData['responses'] {
    return [...this.#topics].map(([topicId, partitions]) => ({
      topicId,
      partitions: [...partitions.values()],
    }))
  }

  add({ topicId, partition }: SessionPartitionId, fields: Partial<PartitionResponse>): void {
    const partitions = this.#topics.getOrInsertComputed(topicId, () => new Map())
    const known = partitions.get(partition) ?? {
      partitionIndex: partition,
      errorCode: ErrorCode.NONE,
      acknowledgeErrorCode: ErrorCode.NONE,
      currentLeader: NO_LEADER_HINT,
      records: NO_RECORDS,
      acquiredRecords: [],
    }
    partitions.set(partition, { ...known, ...fields })
  }
}
