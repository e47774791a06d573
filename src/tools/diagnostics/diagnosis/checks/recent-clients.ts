import { FetchRequest, FetchResponse } from '../../../../protocol/schema/fetch.ts'
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../../protocol/schema/list-offsets.ts'
import { ShareFetchRequest } from '../../../../protocol/schema/share-fetch.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { Exchange } from '../../../capture/exchange.ts'
import type { KnownPartition } from '../../../capture/explain/story/fetch-sessions.ts'
import { readExchange, readRequest } from '../../../capture/explain/story/reading.ts'
import type { Background } from '../../../capture/explain/story/sentence.ts'
import { clientNameOf } from '../../../capture/explain/story/story.ts'
import { isFromBroker } from '../../../capture/inter-broker.ts'
import { MEMBERSHIP_APIS } from '../../attribution.ts'
import type { FetchPosition } from './idle-consumer.ts'

/** Older requests say nothing about a client's current state. */
export const RECENT_MS = 30_000
/** Maximum number of recent exchanges to scan. */
const MAX_SCANNED = 5000
const ANY_SUBJECT = ''
const READ_COMMITTED = 1
const LATEST_TIMESTAMP = -1n

/** Whether a client id is empty or the default of a library, so that unrelated clients share it. */
export const isDefaultClientId = (clientId: string): boolean =>
  /^(|kafkajs|rdkafka|sarama|kgo|(aiokafka-|kafka-python-)?producer-\d+)$/.test(clientId)

/** A client and its recent requests. */
export interface RecentClient {
  /** The client ID, or the address if it has none. */
  readonly name: string
  readonly clientId: string | undefined
  /** Oldest first. */
  readonly exchanges: readonly Exchange[]
}

/** Groups recent requests by client name. Brokers are only listed by name. */
export function recentClients(
  exchanges: readonly Exchange[],
  nowMs: number,
): { readonly clients: ReadonlyMap<string, RecentClient>; readonly brokers: readonly string[] } {
  const clients = new Map<string, RecentClient & { exchanges: Exchange[] }>()
  const brokers = new Set<string>()
  const readers = new Set<string>()
  for (const exchange of exchanges.slice(-MAX_SCANNED)) {
    const isOld = nowMs - exchange.atMs > RECENT_MS && exchange.outcome !== 'waiting'
    if (isOld || exchange.content !== 'request') continue
    const name = clientNameOf(exchange)
    if (brokers.has(name)) continue
    // A client that fetched as a consumer once is never a follower, so skip decoding its requests.
    if (!readers.has(name) && isFromBroker(exchange)) {
      brokers.add(name)
      clients.delete(name)
      continue
    }
    if (exchange.api === 'Fetch') readers.add(name)
    const known = clients.get(name)
    if (known === undefined) {
      clients.set(name, { name, clientId: exchange.clientId || undefined, exchanges: [exchange] })
    } else known.exchanges.push(exchange)
  }
  for (const exchange of olderProduceFailures(exchanges, nowMs)) {
    const name = clientNameOf(exchange)
    const later = clients.get(name)?.exchanges ?? []
    clients.set(name, {
      name,
      clientId: exchange.clientId || undefined,
      exchanges: [exchange, ...later],
    })
  }
  return { clients, brokers: [...brokers].sort() }
}

/** Returns the failures of connected producers that have not produced to those topics since, newest first. */
function olderProduceFailures(exchanges: readonly Exchange[], nowMs: number): readonly Exchange[] {
  const produced = exchanges.filter(({ api }) => api === 'Produce')
  const isOldFailure = (each: Exchange): boolean =>
    nowMs - each.atMs > RECENT_MS && !each.connection.isClosed && each.errors.length > 0
  if (!produced.some(isOldFailure)) return []
  return latestAttempts(produced).filter(isOldFailure).reverse()
}

/** Omits each request that its client followed with one of the same API for the same group or topic. */
export function latestAttempts(exchanges: readonly Exchange[]): readonly Exchange[] {
  const laterSubjects = new Map<string, Set<string>>()
  const latest: Exchange[] = []
  for (const each of exchanges.toReversed()) {
    const key = `${each.api} ${clientNameOf(each)}`
    const subjects = each.groups.length > 0 ? each.groups : each.topics
    const later = laterSubjects.get(key) ?? new Set()
    // A request without a subject, such as an incremental Fetch, can concern any.
    const isRepeated =
      subjects.length === 0
        ? later.size > 0
        : [ANY_SUBJECT, ...subjects].some((name) => later.has(name))
    if (!isRepeated) latest.push(each)
    for (const name of subjects.length === 0 ? [ANY_SUBJECT] : subjects) later.add(name)
    laterSubjects.set(key, later)
  }
  return latest.reverse()
}

const requestOf = (exchange: Exchange): FetchRequest =>
  readExchange(FetchRequest, FetchResponse, exchange).request

/** Returns the group IDs in the client's latest request to a group coordinator. */
export const lastGroups = ({ exchanges }: RecentClient): readonly string[] =>
  exchanges.findLast(({ api }) => MEMBERSHIP_APIS.has(api!))?.groups ?? []

/** A refused request may have a version that cannot be decoded. */
const isFetch = ({ api, refusal }: Exchange): boolean => api === 'Fetch' && refusal === undefined

/** Returns the last Fetch on each connection that was not closed during it, oldest first. */
export function lastFetches({ exchanges }: RecentClient): readonly Exchange[] {
  const last = new Map<string, Exchange>()
  for (const each of exchanges) if (isFetch(each)) last.set(each.connection.id, each)
  return [...last.values()]
    .filter(({ outcome }) => outcome !== 'closed')
    .sort((a, b) => a.number - b.number)
}

/** Returns how long the broker may delay a request while waiting for records. */
export function fetchMaxWaitMs(exchange: Exchange): number {
  const { api, version, request, refusal } = exchange
  if (isFetch(exchange)) return requestOf(exchange).maxWaitMs
  if (api !== 'ShareFetch' || refusal !== undefined) return 0
  return readRequest(ShareFetchRequest, version!, request).maxWaitMs
}

export const isCommittedOnly = (fetch: Exchange): boolean =>
  requestOf(fetch).isolationLevel === READ_COMMITTED

/**
 * Derives a client's fetch positions from its latest Fetch requests.
 *
 * @param earlier its earlier requests, which show whether it has received records
 * @returns undefined if a fetch session predates the capture
 */
export function fetchPositions(
  fetches: readonly Exchange[],
  earlier: readonly Exchange[],
  background: Background,
): readonly FetchPosition[] | undefined {
  const known = fetches.map((fetch) => background.sessionPartitions?.(fetch))
  if (known.some((each) => each === undefined)) return undefined
  const topicOf = ({ topic, topicId }: KnownPartition) => topic || background.topicName(topicId)
  const keyOf = (place: KnownPartition) =>
    partitionName({ topic: topicOf(place), partition: place.partition })
  // For each partition, the newest connection supersedes older ones.
  const last = new Map(known.flatMap((all) => all!.map((each) => [keyOf(each), each] as const)))
  const first = new Map<string, number>()
  const lookups = new Map<string, number>()
  const unseen = new Set(last.keys())
  for (const each of earlier) {
    if (unseen.size === 0) break
    for (const [key, offset] of latestOffsetsIn(each)) if (unseen.has(key)) lookups.set(key, offset)
    if (!isFetch(each) || each.errors.includes('OFFSET_OUT_OF_RANGE')) continue
    for (const place of background.sessionPartitions?.(each) ?? []) {
      if (unseen.delete(keyOf(place))) first.set(keyOf(place), place.fetchOffset)
    }
  }
  return [...last].map(([key, each]) => {
    const { partition, fetchOffset } = each
    const hasReceived = first.get(key)! < fetchOffset
    const isStart = !hasReceived && lookups.get(key) === fetchOffset
    return { topic: topicOf(each), partition, fetchOffset, hasReceived, isStart }
  })
}

/** Returns the results of a lookup of the latest offsets, by partition name. */
function latestOffsetsIn(exchange: Exchange): readonly (readonly [string, number])[] {
  if (exchange.api !== 'ListOffsets' || exchange.outcome !== 'answered') return []
  const { request, response } = readExchange(ListOffsetsRequest, ListOffsetsResponse, exchange)
  const wanted = request.topics.flatMap(({ partitions }) => partitions)
  if (wanted.some(({ timestamp }) => timestamp !== LATEST_TIMESTAMP)) return []
  return response!.topics.flatMap(({ name, partitions }) =>
    partitions.map(
      ({ partitionIndex, offset }) =>
        [partitionName({ topic: name, partition: partitionIndex }), offset] as const,
    ),
  )
}
