// Lists groups or transactions across their coordinators, and records what the result lacks.

import type { RequestClient } from '../../../client/node-client.ts'
import { hasCode, isRetriable } from '../../../client/retry.ts'
import { partitionForKey } from '../../../coordinator/partition-for-key.ts'
import { pause } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { counted, listed } from '../../../util/format.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'

/** Maximum time in ms to wait for a coordinator that is loading or moving. */
const LOAD_TIMEOUT_MS = 5000
const LOAD_POLL_MS = 20
/** The start of the made-up keys with which a listing tests a coordinator. */
export const PROBE_PREFIX = 'samsa-probe-'
const MAX_REASONS = 4

/** A part that a listing lacks. */
export interface ListingGap {
  /** LEADER_NOT_AVAILABLE if no broker was queried for this part. */
  readonly error: Error
  /** The broker whose request has failed. */
  readonly nodeId?: number
  /** The affected partitions of the coordinator's internal topic, if they are known. */
  readonly partitions?: readonly number[]
  /** A listed group that cannot be described. */
  readonly groupId?: string
}

export interface Listing<T> {
  readonly items: readonly T[]
  /** Empty if the listing is complete. */
  readonly gaps: readonly ListingGap[]
}

/** The requests with which the coordinators of one internal topic are listed. */
export interface CoordinatorQuery<T> {
  readonly topic: string
  /** Lists the items of one broker. @throws KafkaError for any error code in a response */
  readonly list: (client: RequestClient) => Promise<readonly T[]>
  /** Describes items that need not exist, and returns their error codes. */
  readonly describe: (client: RequestClient, keys: string[]) => Promise<readonly number[]>
  readonly keyOf: (item: T) => string
}

/** The leader of each partition, and the partitions that have failed over from their first replica. */
interface Leadership {
  readonly leaders: readonly number[]
  readonly failedOver: readonly number[]
}

/**
 * Queries every broker, and waits briefly for a coordinator that is loading or moving.
 *
 * @throws the first error if all brokers fail, and a retry cannot help
 */
export async function listFromCoordinators<T>(
  brokers: Brokers,
  query: CoordinatorQuery<T>,
): Promise<Listing<T>> {
  const { clock } = brokers
  const deadlineMs = clock.monotonicMs() + LOAD_TIMEOUT_MS
  for (;;) {
    const listing = await listOnce(brokers, query)
    const isSettled = !listing.gaps.some(({ error }) => isLoadingOrMoving(error))
    if (isSettled || clock.monotonicMs() >= deadlineMs) return listing
    await pause(clock, LOAD_POLL_MS)
  }
}

export const isLoadingOrMoving = (error: unknown): boolean =>
  hasCode(error, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.NOT_COORDINATOR)

async function listOnce<T>(brokers: Brokers, query: CoordinatorQuery<T>): Promise<Listing<T>> {
  const { topic } = query
  const before = await leadershipOf(brokers, topic)
  const { clients, nodeIds } = brokers
  const outcomes = await Promise.allSettled(
    clients.map(async (client, i) => {
      if (before && brokers.withFailover) await requireLoaded(client, nodeIds[i]!, before, query)
      return query.list(client)
    }),
  )
  const failures = outcomes.flatMap((each, i) =>
    each.status === 'rejected' ? { nodeId: nodeIds[i]!, error: each.reason as Error } : [],
  )
  const [first] = failures
  if (first && failures.length === clients.length && !isRetriable(first.error)) throw first.error

  const leaders = (await leadershipOf(brokers, topic))?.leaders
  const partitionsWhere = (isAffected: (leader: number, partition: number) => boolean): number[] =>
    (leaders ?? []).flatMap((leader, partition) => (isAffected(leader, partition) ? partition : []))
  const gaps: ListingGap[] = []
  for (const { nodeId, error } of failures.toSorted((a, b) => a.nodeId - b.nodeId)) {
    const partitions = partitionsWhere((leader) => leader === nodeId)
    const coordinatesNothing = leaders !== undefined && partitions.length === 0
    if (coordinatesNothing && hasCode(error, ErrorCode.BROKER_NOT_AVAILABLE)) continue
    gaps.push({ nodeId, error, ...(leaders && { partitions }) })
  }
  const offline = partitionsWhere((leader) => !nodeIds.includes(leader))
  const isElsewhere = brokers.isLocalOnly && offline.some((each) => leaders![each]! >= 0)
  const problem = isElsewhere ? 'has no leader in this process' : 'has no reachable leader'
  if (offline.length > 0) gaps.push(gapIn(topic, offline, ErrorCode.LEADER_NOT_AVAILABLE, problem))
  // Neither the old nor the new leader may have listed such a partition.
  const moved = partitionsWhere(
    (leader, partition) => leader !== (before?.leaders[partition] ?? leader),
  )
  if (moved.length > 0)
    gaps.push(gapIn(topic, moved, ErrorCode.NOT_COORDINATOR, 'has changed its leader'))
  const items = new Map<string, T>()
  for (const [i, outcome] of outcomes.entries()) {
    for (const item of outcome.status === 'fulfilled' ? outcome.value : []) {
      const key = query.keyOf(item)
      // A deposed coordinator still lists its items until it receives the new metadata.
      const isLeader = () => leaders?.[partitionForKey(key, leaders.length)] === nodeIds[i]
      if (!items.has(key) || isLeader()) items.set(key, item)
    }
  }
  return { items: [...items.values()], gaps }
}

/**
 * Apache Kafka omits a partition that is not loaded yet from a list, without an error. Only a description reports it.
 * @throws KafkaError if the broker has not loaded a partition that it has taken over
 */
async function requireLoaded<T>(
  client: RequestClient,
  nodeId: number,
  { leaders, failedOver }: Leadership,
  { describe }: CoordinatorQuery<T>,
): Promise<void> {
  const unkeyed = new Set(failedOver.filter((partition) => leaders[partition] === nodeId))
  const keys: string[] = []
  for (let number = 0; unkeyed.size > 0; number++) {
    const key = `${PROBE_PREFIX}${number}`
    if (unkeyed.delete(partitionForKey(key, leaders.length))) keys.push(key)
  }
  if (keys.length === 0) return
  const errors = (await describe(client, keys)).map((code) => new KafkaError(code as ErrorCode))
  const loading = errors.find(isLoadingOrMoving)
  if (loading !== undefined) throw loading
}

/** Returns undefined if the leaders are unknown, as without the Describe permission. */
async function leadershipOf(brokers: Brokers, topic: string): Promise<Leadership | undefined> {
  const { errorCode, partitions } = (await fetchMetadata(brokers, [topic])).topics[0]!
  if (partitions.length === 0 && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return undefined
  const inOrder = partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
  const failedOver = inOrder.filter(({ leaderId, replicaNodes }) => leaderId !== replicaNodes[0])
  return {
    leaders: inOrder.map(({ leaderId }) => leaderId),
    failedOver: failedOver.map(({ partitionIndex }) => partitionIndex),
  }
}

function gapIn(topic: string, partitions: number[], code: ErrorCode, problem: string): ListingGap {
  const others = partitions.length - 1
  const more = others === 0 ? '' : `, like ${counted(others, 'other partition')}`
  return { partitions, error: new KafkaError(code, `${topic}-${partitions[0]} ${problem}${more}`) }
}

/** Returns the items of a complete listing. @throws the error of its first gap */
export function requireComplete<T>({ items, gaps }: Listing<T>): readonly T[] {
  if (gaps.length > 0) throw gaps[0]!.error
  return items
}

/** Like {@link requireComplete}, but accepts the absence of coordinators that are down or in another process. */
export function requireResponses<T>({ items, gaps }: Listing<T>): readonly T[] {
  const failures = gaps.filter(({ error }) => !hasCode(error, ErrorCode.LEADER_NOT_AVAILABLE))
  return requireComplete({ items, gaps: failures })
}

/** Describes a gap. An error code alone names neither its broker nor its group. */
export function gapText({ error, nodeId, groupId }: ListingGap): string {
  if (groupId !== undefined) return `group ${groupId} cannot be described (${error.message})`
  if (nodeId === undefined || hasCode(error, ErrorCode.BROKER_NOT_AVAILABLE)) return error.message
  return `the request to broker ${nodeId} failed (${error.message})`
}

/** @param subject `groups` or `transactions` */
export const incompleteText = (subject: string, reasons: readonly string[]): string =>
  `list of ${subject} is incomplete: ${listed(reasons, MAX_REASONS)}`
