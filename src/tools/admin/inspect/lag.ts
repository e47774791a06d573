// The lag of a position in a partition, for every entry point except `kafka-consumer-groups`.

import { WorkBudget } from '../../../env/time/scheduler.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { baseOffset, isControl, nextOffset, recordsCount } from '../../../protocol/records/index.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { type FetchedPartition, fetchPartitions } from '../../cluster-client/consumer/fetch.ts'
import {
  FetchedRecords,
  ignoreDamage,
  type OffsetRange,
} from '../../cluster-client/consumer/fetched-records.ts'
import { PartitionScan } from '../../cluster-client/consumer/partition-scan.ts'

/** The bytes after which a bounded search sends no further Fetch request. */
export const MAX_SEARCHED_BYTES = 4 * 1024 * 1024
/** The bytes of each partition in the first Fetch request, which usually decides. */
const HEAD_BYTES = 32 * 1024
const PARTITIONS_PER_FETCH = 100

type Leaders = Pick<Brokers, 'leader'>

/**
 * A `bounded` search, for views of many groups, assumes readable records in a range that it cannot
 * fetch, or that exceeds its byte limit. A `complete` search has no limit, and throws errors.
 */
export type LagSearch = 'complete' | 'bounded'

export interface PartitionBounds extends TopicPartition {
  /** Node id. */
  readonly leader: number
  readonly logStartOffset: number
  readonly highWatermark: number
}

export interface Position {
  readonly place: PartitionBounds
  readonly offset: number
}

/** The search in one partition, which starts at its highest position. */
interface PartitionSearch {
  readonly place: PartitionBounds
  /** The positions that remain to be checked, in ascending order. */
  readonly offsets: number[]
  /** No record from this offset to the high watermark is readable. */
  drainedOffset: number
}

interface SearchBudget {
  readonly search: LagSearch
  bytes: number
}

const startOf = ({ place, offset }: Position): number => Math.max(offset, place.logStartOffset)

/** Returns the number of retained offsets after a position, whether they are readable or not. */
export const offsetsAfter = (position: Position): number =>
  Math.max(0, position.place.highWatermark - startOf(position))

/** Returns {@link offsetsAfter} each position, or 0 if none of them has a readable record. */
export async function lagsAt(
  brokers: Leaders,
  positions: readonly Position[],
  search: LagSearch,
): Promise<ReadonlyMap<Position, number>> {
  const behind = positions.filter((each) => offsetsAfter(each) > 0)
  const searches = [...Map.groupBy(behind, ({ place }) => partitionName(place)).values()].map(
    (own) => {
      const { place } = own[0]!
      const offsets = [...new Set(own.map(startOf))].sort((a, b) => a - b)
      return { own, place, offsets, drainedOffset: place.highWatermark }
    },
  )
  const budget = { search, bytes: search === 'bounded' ? MAX_SEARCHED_BYTES : Infinity }
  await findDrainedOffsets(brokers, searches, budget)
  const lags = new Map(positions.map((each) => [each, 0]))
  for (const { own, drainedOffset } of searches) {
    for (const each of own) if (startOf(each) < drainedOffset) lags.set(each, offsetsAfter(each))
  }
  return lags
}

export const lagAt = async (brokers: Leaders, position: Position): Promise<number> =>
  (await lagsAt(brokers, [position], 'complete')).get(position)!

async function findDrainedOffsets(
  brokers: Leaders,
  searches: readonly PartitionSearch[],
  budget: SearchBudget,
): Promise<void> {
  // Short ranges come first, because they are the most likely to have only transaction markers.
  const sizeOf = ({ offsets, drainedOffset }: PartitionSearch) => drainedOffset - offsets.at(-1)!
  const pending = searches.toSorted((a, b) => sizeOf(a) - sizeOf(b))
  const work = new WorkBudget(PARTITIONS_PER_FETCH)
  while (pending.length > 0 && budget.bytes > 0) {
    const some = pending.splice(0, PARTITIONS_PER_FETCH)
    const byLeader = [...Map.groupBy(some, ({ place }) => place.leader).values()]
    await Promise.all(byLeader.map((led) => checkHighestPositions(brokers, led, budget)))
    pending.unshift(...some.filter(({ offsets }) => offsets.length > 0))
    await work.spend(some.length)
  }
}

/** Checks one position in each partition of one leader. A readable record ends a partition's search. */
async function checkHighestPositions(
  brokers: Leaders,
  searches: readonly PartitionSearch[],
  budget: SearchBudget,
): Promise<void> {
  const ranges = searches.map(({ place: { topic, partition }, offsets, drainedOffset }) => {
    return { topic, partition, from: offsets.at(-1)!, to: drainedOffset }
  })
  const heads = await fetchHeads(brokers, ranges)
  for (const { records } of heads) budget.bytes -= records?.length ?? 0
  await mapInBatches([...searches.entries()], async ([i, search]) => {
    if (await isReadable(brokers, ranges[i]!, heads[i], budget)) search.offsets.length = 0
    else search.drainedOffset = search.offsets.pop()!
  })
}

/** Fetches the start of each range. Returns no results after an error, which a scan retries or reports. */
async function fetchHeads(
  brokers: Leaders,
  ranges: readonly OffsetRange[],
): Promise<readonly FetchedPartition[]> {
  const positions = ranges.map(({ topic, partition, from }) => ({ topic, partition, offset: from }))
  const { topic, partition } = ranges[0]!
  try {
    const leader = brokers.leader(topic, partition, { isRetriable: () => false })
    return await fetchPartitions(leader, positions, {
      isolation: 'read_committed',
      maxBytes: ranges.length * HEAD_BYTES,
      partitionMaxBytes: HEAD_BYTES,
    })
  } catch {
    return []
  }
}

async function isReadable(
  brokers: Leaders,
  range: OffsetRange,
  head: FetchedPartition | undefined,
  budget: SearchBudget,
): Promise<boolean> {
  const verdict = head?.errorCode === ErrorCode.NONE ? verdictOfHeaders(range, head) : undefined
  if (verdict !== undefined) return verdict
  // This also limits the number of scans that fail or return nothing.
  budget.bytes -= HEAD_BYTES
  const scan = hasUnread(brokers, range, budget)
  return budget.search === 'bounded' ? scan.catch(() => true) : scan
}

/** Returns whether a range has a readable record, or undefined if its first batch headers do not decide. */
function verdictOfHeaders(
  { topic, partition, from, to }: OffsetRange,
  head: FetchedPartition,
): boolean | undefined {
  const fetched = new FetchedRecords({ topic, partition, offset: from }, head, ignoreDamage, to)
  for (const [batch, at, isAborted] of fetched.batches()) {
    if (isAborted || isControl(batch, at)) continue
    const isCompacted = recordsCount(batch, at) < nextOffset(batch, at) - baseOffset(batch, at)
    return isCompacted ? undefined : true
  }
  return fetched.nextOffset >= to ? false : undefined
}

/**
 * Whether a range has records that a consumer receives, including those of open transactions.
 *
 * @param budget is reduced by the fetched bytes. Once it is used up, the result is true.
 */
export async function hasUnread(
  brokers: Leaders,
  range: OffsetRange,
  budget = { bytes: Infinity },
): Promise<boolean> {
  let { from } = range
  for (const isolation of ['read_committed', 'read_uncommitted'] as const) {
    if (from >= range.to) return false
    if (budget.bytes <= 0) return true
    const scan = new PartitionScan(
      brokers,
      { ...range, from },
      { isolation, onDamage: ignoreDamage },
    )
    for await (const fetched of scan.responses()) {
      budget.bytes -= fetched.bytes
      const [record] = fetched
      if (record !== undefined) return true
      if (budget.bytes <= 0 && fetched.nextOffset < range.to) return true
    }
    from = scan.offset
  }
  return false
}
