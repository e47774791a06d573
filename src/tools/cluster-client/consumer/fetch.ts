// The Fetch request of every reader.

import type { RequestClient } from '../../../client/node-client.ts'
import { type ErrorTest, hasCode, isRetriablePartitionError } from '../../../client/retry.ts'
import { ZERO_UUID } from '../../../protocol/codec/field.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import {
  groupByTopic,
  partitionName,
  type TopicPartition,
} from '../../../protocol/topic-partition.ts'
import { listed } from '../../../util/format.ts'
import { READ_COMMITTED, READ_UNCOMMITTED } from '../list-offsets.ts'
import { namedError } from '../response-errors.ts'

const VERSION_WITH_NAMES = 12
/** Topic ids distinguish a recreated topic. */
const VERSION_WITH_IDS = 13
/** A quota never admits a batch that exceeds the bytes of its whole window, so the wait needs a limit. */
const MAX_THROTTLE_MS = 120_000

export type Isolation = 'read_committed' | 'read_uncommitted'
export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number]

export interface FetchPosition extends TopicPartition {
  /** The first returned batch contains or follows this offset. */
  readonly offset: number
  readonly topicId?: string | undefined
  /** The leader epoch of the record before the offset, with which the leader detects a truncation. */
  readonly lastEpoch?: number
  /** Replaces `partitionMaxBytes`. */
  readonly maxBytes?: number
}

export interface FetchLimits {
  readonly isolation: Isolation
  /** Only the first batch may exceed the size limits. */
  readonly maxBytes: number
  readonly partitionMaxBytes?: number
  /** Maximum time in ms to wait for new records (default: 0). */
  readonly maxWaitMs?: number
}

/** A failed read from tiered storage is an UNKNOWN_SERVER_ERROR, after which Kafka's consumers fetch again. */
export const isRetriableFetchError: ErrorTest = (error) =>
  isRetriablePartitionError(error) || hasCode(error, ErrorCode.UNKNOWN_SERVER_ERROR)

export const isolationLevelOf = (isolation: Isolation): number =>
  isolation === 'read_committed' ? READ_COMMITTED : READ_UNCOMMITTED

/**
 * Fetches from partitions with the same leader, and repeats the request while a quota rejects it.
 *
 * @returns the result for each position, which can have an error code
 * @throws KafkaError
 */
export async function fetchPartitions(
  leader: RequestClient,
  positions: readonly FetchPosition[],
  limits: FetchLimits,
): Promise<readonly FetchedPartition[]> {
  let { maxBytes } = limits
  let throttledMs = 0
  while (throttledMs < MAX_THROTTLE_MS) {
    const { results, throttleTimeMs } = await fetchOnce(leader, positions, { ...limits, maxBytes })
    if (results !== undefined) return results
    throttledMs += throttleTimeMs
    maxBytes = Math.ceil(maxBytes / 2)
  }
  throw new KafkaError(
    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
    `${subjectOf(positions)}: THROTTLING_QUOTA_EXCEEDED: a quota delays the next batch by at least ${MAX_THROTTLE_MS / 1000} s. Raise the consumer_byte_rate of this client`,
  )
}

/** Like {@link fetchPartitions}, but has no results if a quota rejects the request. */
export async function fetchOnce(
  leader: RequestClient,
  positions: readonly FetchPosition[],
  limits: FetchLimits,
): Promise<{ readonly results?: readonly FetchedPartition[]; readonly throttleTimeMs: number }> {
  const response = await send(leader, positions, limits)
  const { errorCode, throttleTimeMs } = response
  if (errorCode !== ErrorCode.NONE) throw namedError(subjectOf(positions), errorCode)
  // A throttled response has no topics (KIP-219). The client delays its next request.
  if (response.responses.length === 0 && throttleTimeMs > 0) return { throttleTimeMs }
  return { results: resultsFor(positions, response), throttleTimeMs }
}

function subjectOf(positions: readonly FetchPosition[]): string {
  if (positions.length === 1) return partitionName(positions[0]!)
  return listed([...new Set(positions.map(({ topic }) => topic))])
}

/** Fetches from one partition. @throws KafkaError, also for the partition's error code */
export async function fetchPartition(
  leader: RequestClient,
  position: FetchPosition,
  limits: FetchLimits,
): Promise<FetchedPartition> {
  const [fetched] = await fetchPartitions(leader, [position], limits)
  if (fetched!.errorCode === ErrorCode.NONE) return fetched!
  throw namedError(partitionName(position), fetched!.errorCode)
}

/** Returns the offset to which the log was truncated, if records before the fetch offset are gone. */
export function truncationOffset(
  fetched: FetchedPartition,
  fetchOffset: number,
): number | undefined {
  const { endOffset } = fetched.divergingEpoch
  return endOffset < 0 ? undefined : Math.min(endOffset, fetchOffset)
}

function send(
  leader: RequestClient,
  positions: readonly FetchPosition[],
  { isolation, maxBytes, partitionMaxBytes = maxBytes, maxWaitMs = 0 }: FetchLimits,
): Promise<FetchResponse> {
  const hasIds = positions.every(({ topicId = ZERO_UUID }) => topicId !== ZERO_UUID)
  const topics = groupByTopic(positions).map(([topic, own]) => ({
    topic,
    topicId: own[0]!.topicId ?? ZERO_UUID,
    partitions: own.map(({ partition, offset, lastEpoch = -1, maxBytes = partitionMaxBytes }) => {
      // A broker without topic ids may be too old for this field.
      const lastFetchedEpoch = hasIds ? lastEpoch : -1
      return { partition, fetchOffset: offset, lastFetchedEpoch, partitionMaxBytes: maxBytes }
    }),
  }))
  return leader.send(FetchRequest, FetchResponse, hasIds ? VERSION_WITH_IDS : VERSION_WITH_NAMES, {
    maxWaitMs,
    minBytes: maxWaitMs > 0 ? 1 : 0,
    maxBytes,
    isolationLevel: isolationLevelOf(isolation),
    topics,
    forgottenTopicsData: [],
  })
}

function resultsFor(
  positions: readonly FetchPosition[],
  { responses }: FetchResponse,
): FetchedPartition[] {
  const results = new Map<string, FetchedPartition>()
  for (const { topic, topicId, partitions } of responses) {
    for (const each of partitions) results.set(`${topic || topicId}-${each.partitionIndex}`, each)
  }
  return positions.map((position) => {
    const name = partitionName(position)
    const result = results.get(`${position.topicId}-${position.partition}`) ?? results.get(name)
    if (result !== undefined) return result
    throw new KafkaError(
      ErrorCode.UNKNOWN_SERVER_ERROR,
      `${name} is missing from the Fetch response`,
    )
  })
}
