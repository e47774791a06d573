// Fetches from one partition, in a request that it shares with the concurrent fetches from the same leader.

import { ErrorCode } from '../../../protocol/errors.ts'
import { LOG_OVERHEAD } from '../../../protocol/records/index.ts'
import type { Mutex } from '../../../util/mutex.ts'
import type { Brokers, PartitionQuery, RouteOptions } from '../brokers.ts'
import { queryPartition } from '../partition-query.ts'
import {
  type FetchedPartition,
  type FetchLimits,
  type FetchPosition,
  fetchOnce,
  fetchPartitions,
  isRetriableFetchError,
} from './fetch.ts'

const MAX_RESPONSE_BYTES = 16 * 1024 * 1024

export type Leaders = Pick<Brokers, 'leader' | 'queryLeader'>

interface Limits extends Pick<FetchLimits, 'isolation' | 'maxBytes' | 'maxWaitMs'> {
  /** Orders the separate fetches that replace a request which a quota has rejected. */
  readonly separateFetches?: Mutex | undefined
}

interface SharedResult {
  /** Undefined if a quota has rejected the request, which any of its partitions can have caused. */
  readonly fetched: FetchedPartition | undefined
  /** The size of the largest first batch of any partition in the response; 0 if none has a whole batch. */
  readonly largestBatchBytes: number
}

/** Returns the size of a partition's first batch, or 0 unless the response has all of it. */
export function firstBatchBytes({ records }: FetchedPartition): number {
  if (!records || records.length < LOG_OVERHEAD) return 0
  // The reader reports a size that is too small.
  const bytes = LOG_OVERHEAD + Math.max(0, records.readInt32BE(LOG_OVERHEAD - 4))
  return bytes <= records.length ? bytes : 0
}

const fetchQuery = ({
  isolation,
  maxWaitMs = 0,
}: Limits): PartitionQuery<FetchPosition, SharedResult> => ({
  key: `Fetch ${isolation} ${maxWaitMs}`,
  send: async (leader, positions) => {
    const wantedBytes = positions.reduce((sum, { maxBytes }) => sum + maxBytes!, 0)
    const limits = { isolation, maxWaitMs, maxBytes: Math.min(wantedBytes, MAX_RESPONSE_BYTES) }
    const { results } = await fetchOnce(leader, positions, limits)
    if (results === undefined)
      return positions.map(() => ({ fetched: undefined, largestBatchBytes: 0 }))
    const largestBatchBytes = results.reduce((max, each) => Math.max(max, firstBatchBytes(each)), 0)
    return results.map((fetched) => ({ fetched, largestBatchBytes }))
  },
})

const routeOf = ({ topicId }: FetchPosition): RouteOptions => ({
  topicId,
  isRetriable: isRetriableFetchError,
})

/**
 * Only the first batch of a response may exceed a size limit, so the result can lack records that the leader has.
 *
 * @throws KafkaError
 */
export function tryFetchShared(
  brokers: Leaders,
  position: FetchPosition,
  limits: Limits,
): Promise<SharedResult> {
  return queryPartition(
    brokers,
    fetchQuery(limits),
    { ...position, maxBytes: limits.maxBytes },
    routeOf(position),
  )
}

/**
 * Like {@link tryFetchShared}, but repeats the fetch while other partitions may have displaced its records.
 *
 * @param onDiscarded receives the size of an incomplete batch, and is awaited before the next attempt
 */
export async function fetchShared(
  brokers: Leaders,
  position: FetchPosition,
  limits: Limits,
  onDiscarded?: (bytes: number) => Promise<void>,
): Promise<FetchedPartition> {
  let { maxBytes } = limits
  for (;;) {
    const result = await tryFetchShared(brokers, position, { ...limits, maxBytes })
    const { fetched, largestBatchBytes } = result
    if (fetched === undefined) {
      const leader = brokers.leader(position.topic, position.partition, routeOf(position))
      const fetchAlone = () => fetchPartitions(leader, [position], limits)
      return (await (limits.separateFetches?.run(fetchAlone) ?? fetchAlone()))[0]!
    }
    const hasResult = fetched.errorCode !== ErrorCode.NONE || firstBatchBytes(fetched) > 0
    if (hasResult || largestBatchBytes === 0) return fetched
    await onDiscarded?.(fetched.records?.length ?? 0)
    // The partitions of a topic usually have batches of similar sizes.
    maxBytes = Math.max(maxBytes, Math.ceil(1.25 * largestBatchBytes))
  }
}
