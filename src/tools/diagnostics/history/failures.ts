import type { RequestContext } from '../../../network/handler.ts'
import type { RefusalCode } from '../../../network/refusal-code.ts'
import type { Rejection } from '../../../network/rejections.ts'
import { type ApiName, apiName } from '../../../protocol/api-keys.ts'
import { ErrorCode, type ErrorName, errorName } from '../../../protocol/errors.ts'
import { isMemoryFull } from '../../../protocol/memory-full.ts'
import {
  HEADER_SIZE,
  producerEpoch,
  producerId,
  recordsCount,
} from '../../../protocol/records/batch.ts'
import type { RejectionReason } from '../../../protocol/rejection.ts'
import {
  type FailedPart,
  failedParts,
  partitionIn,
  topicNameIn,
} from '../../../protocol/response-errors.ts'
import type { ProduceRequest } from '../../../protocol/schema/produce.ts'
import { DENIAL_ERRORS, type Permission, ResourceType } from '../../../security/authorizer.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { isExpectedError, SESSION_ERRORS } from '../../capture/routine.ts'
import { bounded } from './bounds.ts'
import type { ConnectionHistory } from './connection-history.ts'
import type { TopicLookup } from './fetch-tracker.ts'

export const MAX_FAILURES = 100
/** Maximum number of errors that are recorded from one response. */
const MAX_ERRORS = 10
/** A failure after a longer pause starts a new series. It exceeds the clients' default backoffs. */
export const SERIES_GAP_MS = 35_000
const MAX_BACKOFF_MS = 1500
const TRANSACTION_KEY_TYPE = 1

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
  /** The number of consecutive failures on the latest connection. */
  readonly streak: number
  /** Set when a later request is found that shows the end of its cause. */
  isResolved: boolean
  /** The encoding mistake for which the connection was closed. Its analysis ends later. */
  mistake: string | undefined
}

/** A successful request that would have lost data on Apache Kafka. */
export interface DataLoss {
  readonly connection: ConnectionHistory
  readonly api: ApiName
  readonly topic: string
  readonly reason: RejectionReason
  /** Monotonic. */
  readonly atMs: number
}

/** A bounded list of failures, without payloads or secrets. */
export class RecentFailures {
  readonly #all = new Map<string, Failure>()
  readonly #dataLosses = new Map<string, DataLoss>()

  /** Oldest first. */
  get all(): readonly Failure[] {
    return [...this.#all.values()]
  }

  /** The latest of each client id, API and topic. */
  get dataLosses(): readonly DataLoss[] {
    return [...this.#dataLosses.values()]
  }

  clear(): void {
    this.#all.clear()
    this.#dataLosses.clear()
  }

  addDataLosses(connection: ConnectionHistory, { apiKey, rejections = [] }: RequestContext): void {
    for (const { code, reason, topic = '' } of rejections) {
      if (code !== ErrorCode.NONE || reason === undefined) continue
      const loss = { connection, api: apiName(apiKey)!, topic, reason, atMs: connection.lastMs }
      evictOldest(
        this.#dataLosses.set(`${connection.clientId} ${apiKey} ${topic}`, loss),
        MAX_FAILURES,
      )
    }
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
      streak: isSeries && earlier.connection === connection ? earlier.streak + 1 : 1,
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
    const error = errorName(part.errorCode) as ErrorName
    if (!isFailure(api, error, part)) continue
    const isTransactionKey = part.keyType === TRANSACTION_KEY_TYPE
    const topic = optional(topicNameIn(part) ?? part.topicId)
    const groupId = optional(isTransactionKey ? undefined : (part.groupId ?? part.key))
    const transactionalId = part.transactionalId || part.v3AndBelowTransactionalId
    const batch = api === 'Produce' ? batchOf(request as ProduceRequest, part) : undefined
    const denial = denialOf(part, denials, findTopic)
    const key = `${error} ${topic} ${groupId} ${denial?.resourceName}`
    const rejection = rejections?.find((each) => isRejectionOf(each, part, findTopic))
    // Only the first rejections of a request are recorded.
    if (rejection === undefined && events.has(key)) continue
    events.set(key, {
      api,
      error,
      principal: bounded(principal),
      topic,
      groupId,
      transactionalId: optional(isTransactionKey ? part.key : transactionalId),
      detail: isMemoryFull(part.errorMessage) ? optional(part.errorMessage) : undefined,
      hasRepeatedNonce: api === 'SaslAuthenticate' && peer.login?.hasRepeatedNonce,
      batch: batch && { bytes: batch.length, records: recordsCount(batch, 0) },
      producer: batch
        ? `${producerId(batch, 0)}:${producerEpoch(batch, 0)}`
        : `${part.producerId}:${part.producerEpoch}`,
      denial: denial && { ...denial, resourceName: bounded(denial.resourceName) },
      rejection,
    })
    if (events.size === MAX_ERRORS) break
  }
  return [...events.values()]
}

/** A session error is expected once, but not repeatedly. */
const isFailure = (api: ApiName, error: ErrorName, { validateOnly }: FailedPart): boolean =>
  !validateOnly && (!isExpectedError(api, error) || SESSION_ERRORS.includes(error))

/** Selects the denial of the resource that a failed part names. An error of the whole request takes the first. */
function denialOf(
  part: FailedPart,
  denials: readonly Permission[],
  findTopic: TopicLookup,
): Permission | undefined {
  const candidates = denials.filter((each) => DENIAL_ERRORS[each.type] === part.errorCode)
  if (candidates.length === 0) return undefined
  const { type } = candidates[0]!
  const names =
    type === ResourceType.TOPIC
      ? [part.name, part.topic, part.topicName, part.topicId && findTopic(part.topicId)?.name]
      : [part.groupId, part.key, part.transactionalId]
  names.push(part.resourceName)
  const named = candidates.find(({ resourceName }) => names.includes(resourceName))
  return named ?? (type === ResourceType.TOPIC && names.some(Boolean) ? undefined : candidates[0])
}

function isRejectionOf(rejection: Rejection, part: FailedPart, findTopic: TopicLookup): boolean {
  const { code, reason, topic, partition, key } = rejection
  const topics = [topicNameIn(part), part.topicId, part.topicId && findTopic(part.topicId)?.name]
  const keys = [part.groupId, part.transactionalId, part.key, part.resourceName]
  return (
    code === part.errorCode &&
    reason !== undefined &&
    (topic === undefined || topics.includes(topic)) &&
    (partition === undefined || partition === partitionIn(part)) &&
    (key === undefined || keys.includes(key))
  )
}

const optional = (text: string | null | undefined): string | undefined =>
  text ? bounded(text) : undefined

function batchOf({ topicData }: ProduceRequest, part: FailedPart): Buffer | undefined {
  const topic = topicData.find(({ name, topicId }) =>
    name ? name === part.name : topicId === part.topicId,
  )
  const batch = topic?.partitionData.find(({ index }) => index === part.index)?.records
  return batch && batch.length >= HEADER_SIZE ? batch : undefined
}
