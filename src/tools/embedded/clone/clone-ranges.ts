import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import {
  boundsOf,
  END,
  FIRST,
  type Position,
  resolvePosition,
  searchWarning,
} from '../../admin/position.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import type { OffsetRange } from '../../cluster-client/consumer/fetched-records.ts'
import type { LogRange } from '../../cluster-client/consumer/topic-reader.ts'
import { READ_COMMITTED } from '../../cluster-client/list-offsets.ts'
import type { ClonedGroup } from '../seed/clone/description.ts'

const SEARCH = { isolation: 'read_uncommitted' } as const

export interface RangeOptions {
  readonly from: Position | undefined
  readonly until: Position
  readonly num: number | undefined
  readonly last: number | undefined
  /** Receives the end offsets of the source, and throws if the options do not fit them. */
  readonly check: (highWatermarks: readonly number[]) => void
}

export interface SourcePartition extends TopicPartition {
  /** Whether the default start is the earliest offset, although a group has committed a later one. */
  readonly isWhole: boolean
}

export interface CloneRange extends LogRange {
  /** The end that the options select. An open transaction can make `to` lower. */
  readonly wantedEnd: number
  /** The lowest offset of the range that the user or a group has named, or Infinity. */
  readonly firstNamed: number
  /** Whether the source had already deleted the offset of `--from`. */
  readonly hasLostStart: boolean
}

/** Selects the offsets to copy from each partition. @throws KafkaError */
export async function selectRanges(
  brokers: ClusterClient,
  partitions: readonly SourcePartition[],
  groups: readonly ClonedGroup[],
  options: RangeOptions,
): Promise<CloneRange[]> {
  const { from: position, until, num = Infinity, last = Infinity } = options
  const bounds = await boundsOf(brokers, partitions)
  const stable = await boundsOf(brokers, partitions, READ_COMMITTED)
  options.check(bounds.map(({ to }) => to))
  const committedOffsets = offsetsByPartition(groups)
  const followsGroups = position === undefined && last === Infinity
  const namedStart = position !== undefined && 'offset' in position ? position.offset : 0
  const endsAtLatest = until === END && num === Infinity && last === Infinity
  const ranges = bounds.map(async (whole, index): Promise<CloneRange> => {
    const committed = committedOffsets.get(partitionName(whole)) ?? []
    const hasGroupStart = followsGroups && committed.length > 0
    const first = hasGroupStart ? { offset: Math.min(...committed) } : (position ?? FIRST)
    // A search that meets an obstacle returns an earlier offset, and the copy then meets it too.
    const { offset: selected } = await resolvePosition(brokers, whole, first, SEARCH)
    const start = followsGroups && partitions[index]!.isWhole ? whole.from : selected
    const wantedEnd = Math.min(await findEnd(brokers, whole, until), selected + num)
    const to = Math.min(wantedEnd, Math.max(whole.from, stable[index]!.to))
    const from = Math.min(to, Math.max(start, to - last))
    const isNamed = from > whole.from || (namedStart > 0 && namedStart === from)
    const firstNamed = isNamed ? from : Math.min(...committed.filter((offset) => offset >= from))
    const hasLostStart = namedStart > 0 && namedStart < whole.from
    const hasNamedEnd = !endsAtLatest
    return { ...whole, from, to, endsAtLatest, hasNamedEnd, wantedEnd, firstNamed, hasLostStart }
  })
  return Promise.all(ranges)
}

function offsetsByPartition(groups: readonly ClonedGroup[]): ReadonlyMap<string, number[]> {
  const byPartition = new Map<string, number[]>()
  for (const each of groups.flatMap(({ offsets }) => offsets))
    byPartition.getOrInsert(partitionName(each), []).push(each.offset)
  return byPartition
}

/** @throws Error if the search for a time cannot be sure */
async function findEnd(
  brokers: ClusterClient,
  bounds: OffsetRange,
  position: Position,
): Promise<number> {
  const found = await resolvePosition(brokers, bounds, position, SEARCH)
  const problem = searchWarning(bounds, position, found)
  if (problem !== undefined) throw new Error(problem)
  return found.offset
}
