import type { Rejection, RequestContext } from '../../../network/handler.ts'
import type { RefusalCode } from '../../../network/refusal-code.ts'
import { type ApiName, apiName } from '../../../protocol/api-keys.ts'
import { type ErrorName, errorName } from '../../../protocol/errors.ts'
import { fetchingReplica } from '../../../protocol/fetch-replica.ts'
import { isMemoryFull } from '../../../protocol/memory-full.ts'
import {
  HEADER_SIZE,
  producerEpoch,
  producerId,
  recordsCount,
} from '../../../protocol/records/batch.ts'
import type { FetchRequest } from '../../../protocol/schema/fetch.ts'
import type { ProduceRequest } from '../../../protocol/schema/produce.ts'
import { type Permission, ResourceType } from '../../../security/authorizer.ts'
import { isExpectedError } from '../../capture/routine.ts'
import { bounded, evictOldest } from './bounds.ts'
import type { ConnectionHistory } from './connection-history.ts'
import type { TopicLookup } from './fetch-tracker.ts'

export const MAX_FAILURES = 100
/** Maximum number of errors that are recorded from one response. */
const MAX_ERRORS = 10
/** A failure after a longer pause starts a new series. It exceeds the clients' default backoffs. */
export const SERIES_GAP_MS = 35_000
const MAX_BACKOFF_MS = 1500
/** The error messages of other APIs can quote a record or a password. */
const APIS_WITH_SAFE_MESSAGES: ReadonlySet<string> = new Set([
  'ConsumerGroupHeartbeat',
  'CreatePartitions',
  'CreateTopics',
  'SaslAuthenticate',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
])
const TRANSACTION_KEY_TYPE = 1
const DENIED_TYPES: Readonly<Partial<Record<ErrorName, ResourceType>>> = {
  CLUSTER_AUTHORIZATION_FAILED: ResourceType.CLUSTER,
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: ResourceType.USER,
  GROUP_AUTHORIZATION_FAILED: ResourceType.GROUP,
  TOPIC_AUTHORIZATION_FAILED: ResourceType.TOPIC,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: ResourceType.TRANSACTIONAL_ID,
}

/** An error response, or a connection that the broker closed. */
export interface FailureEvent {
  /** Undefined if the connection failed outside a request. */
  readonly api?: ApiName
  /** Undefined if the broker closed the connection. */
  readonly error?: ErrorName
  /** The cause for closing the connection, if it has a code. */
  readonly refusal?: RefusalCode | undefined
  readonly principal?: string
  /** A name or an id. */
  readonly topic?: string | undefined
  readonly groupId?: string | undefined
  readonly transactionalId?: string | undefined
  readonly detail?: string | undefined
  readonly rejection?: Rejection | undefined
  /** The authorizer's decision that caused the error. */
  readonly denial?: Permission | undefined
  /** The producer id and epoch of the request, as `ID:EPOCH`. */
  readonly producer?: string | undefined
  /** Whether SCRAM failed before the password was checked. */
  readonly hasRepeatedNonce?: boolean | undefined
  /** The rejected batch of a Produce request. */
  readonly batch?: { readonly bytes: number; readonly records: number } | undefined
}

/** The latest of the equal events of one client id. Times are monotonic, in ms. */
export interface Failure extends FailureEvent {
  readonly connection: ConnectionHistory
  readonly count: number
  readonly firstMs: number
  /** The start of the latest series of failures without a success. */
  readonly sinceMs: number
  readonly lastMs: number
  /** Whether the client has repeated the request within a retry backoff, unlike one that polls. */
  readonly isRetry: boolean
  /** Set when a later request is found that shows the end of its cause. */
  isResolved: boolean
  /** The encoding mistake for which the connection was closed. Its analysis ends later. */
  mistake: string | undefined
}

/** A bounded list of failures, without payloads or secrets. */
export class RecentFailures {
  readonly #all = new Map<string, Failure>()

  /** Oldest first. */
  get all(): readonly Failure[] {
    return [...this.#all.values()]
  }

  clear(): void {
    this.#all.clear()
  }

  add(connection: ConnectionHistory, event: FailureEvent): void {
    const { api, error, principal, topic, groupId, transactionalId, detail } = event
    const { clientId, address, lastMs, lastApiKey, succeededMs } = connection
    const key = [
      clientId || address,
      principal,
      api,
      error ?? detail,
      event.rejection?.reason?.kind,
      topic,
      groupId,
      transactionalId,
      event.denial?.operation,
      event.denial?.resourceName,
    ].join('\n')
    const earlier = this.#all.get(key)
    const isSeries =
      earlier !== undefined &&
      lastMs - earlier.lastMs < SERIES_GAP_MS &&
      (succeededMs[lastApiKey] ?? 0) <= earlier.lastMs
    const sinceMs = isSeries ? earlier.sinceMs : lastMs
    const count = (earlier?.count ?? 0) + 1
    const isRetry = earlier?.isRetry || (isSeries && lastMs - earlier.lastMs < MAX_BACKOFF_MS)
    this.#all.delete(key)
    this.#all.set(key, {
      ...event,
      connection,
      count,
      firstMs: earlier?.firstMs ?? lastMs,
      sinceMs,
      lastMs,
      isRetry,
      isResolved: false,
      mistake: earlier?.mistake,
    })
    if (this.#all.size > MAX_FAILURES) this.#evict(clientId)
  }

  /** Adds an encoding mistake to the failure of a closed connection, which a retry may have replaced. */
  explain({ address, refusalReason, mistake }: ConnectionHistory): void {
    for (const failure of this.#all.values()) {
      const isSame = failure.connection.address === address && failure.detail === refusalReason
      if (isSame && refusalReason !== undefined) failure.mistake = mistake
    }
  }

  /** Resolves the failures about topics that have been created or deleted. */
  resolveTopics(names: readonly string[]): void {
    for (const failure of this.#all.values()) {
      if (names.includes(failure.topic!)) failure.isResolved = true
    }
  }

  /** Keeps one client with many failures from evicting those of all others. */
  #evict(clientId: string): void {
    const own = [...this.#all].filter(([, { connection }]) => connection.clientId === clientId)
    if (own.length > MAX_FAILURES / 4) this.#all.delete(own[0]![0])
    else evictOldest(this.#all, MAX_FAILURES)
  }
}

/** The fields of requests and responses, at any depth, that describe a failure. */
interface Fields {
  readonly errorCode?: number
  readonly partitionErrorCode?: number
  readonly errorMessage?: string | null
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly index?: number
  readonly name?: string | null
  readonly topic?: string
  readonly topicName?: string
  readonly resourceName?: string
  readonly topicId?: string
  readonly groupId?: string
  readonly transactionalId?: string | null
  readonly v3AndBelowTransactionalId?: string
  readonly key?: string
  readonly keyType?: number
  readonly mechanisms?: readonly string[]
  readonly sessionTimeoutMs?: number
  readonly transactionTimeoutMs?: number
  readonly validateOnly?: boolean
}

/** Whether a response has an error code at any depth. It allocates nothing. */
export function hasError(response: object): boolean {
  const { errorCode, partitionErrorCode } = response as Fields
  if (errorCode || partitionErrorCode) return true
  for (const name in response) {
    const value: unknown = response[name as keyof object]
    if (isStructArray(value) && value.some(hasError)) return true
  }
  return false
}

const isStructArray = (value: unknown): value is readonly object[] =>
  Array.isArray(value) && typeof value[0] === 'object' && !ArrayBuffer.isView(value[0])

/** Yields each structure that has an error, with the fields of the structures around it. */
function* failedParts(part: Fields, outer: Fields): Iterable<Fields> {
  const fields = { ...outer, ...part }
  if (part.errorCode || part.partitionErrorCode) {
    yield fields
    return
  }
  for (const inner of Object.values(part).filter(isStructArray).flat()) {
    if (hasError(inner)) yield* failedParts(inner, fields)
  }
}

/** Returns the distinct errors of a response, except those that occur in normal operation. */
export function failuresIn(
  { apiKey, principal, peer, rejections }: RequestContext,
  request: object,
  response: object,
  denials: readonly Permission[] = [],
  findTopic: TopicLookup = () => undefined,
): readonly FailureEvent[] {
  const api = apiName(apiKey)!
  const events = new Map<string, FailureEvent>()
  for (const part of failedParts(response, request)) {
    const error = errorName(part.errorCode || part.partitionErrorCode!) as ErrorName
    if (part.validateOnly || isExpectedError(api, error)) continue
    const isTransactionKey = part.keyType === TRANSACTION_KEY_TYPE
    const topic = optional(part.name || part.topic || part.topicName || part.topicId)
    const groupId = optional(isTransactionKey ? undefined : (part.groupId ?? part.key))
    const transactionalId = part.transactionalId || part.v3AndBelowTransactionalId
    const batch = api === 'Produce' ? batchOf(request as ProduceRequest, part) : undefined
    const denial = denialOf(error, part, denials, findTopic)
    events.set(`${error} ${topic} ${groupId} ${denial?.resourceName}`, {
      api,
      error,
      principal: bounded(principal),
      topic,
      groupId,
      transactionalId: optional(isTransactionKey ? part.key : transactionalId),
      detail: optional(detailOf(api, error, part)),
      hasRepeatedNonce: api === 'SaslAuthenticate' && peer.login?.hasRepeatedNonce,
      batch: batch && { bytes: batch.length, records: recordsCount(batch, 0) },
      producer: batch
        ? `${producerId(batch, 0)}:${producerEpoch(batch, 0)}`
        : `${part.producerId}:${part.producerEpoch}`,
      denial: denial && { ...denial, resourceName: bounded(denial.resourceName) },
      rejection: rejections?.find((each) => isRejectionOf(each, part)),
    })
    if (events.size === MAX_ERRORS) break
  }
  return [...events.values()]
}

/** Selects the denial of the resource that a failed part names. An error of the whole request takes the first. */
function denialOf(
  error: ErrorName,
  part: Fields,
  denials: readonly Permission[],
  findTopic: TopicLookup,
): Permission | undefined {
  const type = DENIED_TYPES[error]
  const candidates = denials.filter((each) => each.type === type)
  if (candidates.length === 0) return undefined
  const names =
    type === ResourceType.TOPIC
      ? [part.name, part.topic, part.topicName, part.topicId && findTopic(part.topicId)?.name]
      : [part.groupId, part.key, part.transactionalId]
  names.push(part.resourceName)
  const named = candidates.find(({ resourceName }) => names.includes(resourceName))
  return named ?? (type === ResourceType.TOPIC && names.some(Boolean) ? undefined : candidates[0])
}

const isRejectionOf = ({ code, topic, partition }: Rejection, part: Fields): boolean =>
  code === part.errorCode &&
  (partition === undefined || (partition === part.index && topic === (part.name || topic)))

const optional = (text: string | null | undefined): string | undefined =>
  text ? bounded(text) : undefined

function detailOf(api: ApiName, error: ErrorName, part: Fields): string | null | undefined {
  if (APIS_WITH_SAFE_MESSAGES.has(api) || isMemoryFull(part.errorMessage)) return part.errorMessage
  const replica = api === 'Fetch' ? fetchingReplica(part as FetchRequest) : -1
  if (replica >= 0) return `it fetched as replica ${replica}, but a consumer's replica id is -1`
  if (error === 'UNSUPPORTED_SASL_MECHANISM')
    return `the listener enables ${part.mechanisms?.join(', ')}`
  if (error === 'INVALID_SESSION_TIMEOUT') return `it requested ${part.sessionTimeoutMs} ms`
  if (error === 'INVALID_TRANSACTION_TIMEOUT') return `it requested ${part.transactionTimeoutMs} ms`
  return undefined
}

function batchOf({ topicData }: ProduceRequest, part: Fields): Buffer | undefined {
  const topic = topicData.find(({ name, topicId }) =>
    name ? name === part.name : topicId === part.topicId,
  )
  const batch = topic?.partitionData.find(({ index }) => index === part.index)?.records
  return batch && batch.length >= HEADER_SIZE ? batch : undefined
}
