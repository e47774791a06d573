import { partitionName, type TopicPartition } from '../../../../protocol/topic-partition.ts'
import { listed } from '../../../../util/format.ts'
import {
  boundsOf,
  END,
  type Position,
  resolvePosition,
  searchWarning,
} from '../../../admin/position.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import {
  LATEST,
  listOffsets,
  offsetIn,
  READ_COMMITTED,
} from '../../../cluster-client/list-offsets.ts'
import type { ClonedGroup } from '../../../embedded/seed/clone/description.ts'
import { UsageError } from '../../parsing/usage.ts'
import { parsePosition, refuseTimestamp } from '../../parsing/values.ts'
import type { CloneCall } from './options.ts'

export interface RangeOptions {
  readonly from: Position | undefined
  readonly until: Position
  readonly num: number | undefined
  readonly last: number | undefined
}

export interface SourcePartition extends TopicPartition {
  readonly isCompacted: boolean
}

/** @throws UsageError */
export function parseRangeOptions({ value, integer, clock }: CloneCall): RangeOptions {
  const [from, until = END] = (['from', 'until'] as const).map((option) => {
    const text = value(option)
    return text === undefined ? undefined : parsePosition(option, text, clock.now())
  })
  const [num, last] = [integer('num'), integer('last')]
  if (num !== undefined && last !== undefined)
    throw new UsageError('--num cannot be used with --last')
  const isReversed =
    from !== undefined &&
    (('offset' in from && 'offset' in until && until.offset < from.offset) ||
      ('timeMs' in from && 'timeMs' in until && until.timeMs < from.timeMs))
  if (isReversed) throw new UsageError('--until is before --from, so no record can match')
  return { from, until, num, last }
}

/** Selects the offsets to copy from each partition. @throws KafkaError */
export async function selectRanges(
  brokers: ClusterClient,
  partitions: readonly SourcePartition[],
  groups: readonly ClonedGroup[],
  options: RangeOptions,
  note: (message: string) => void,
): Promise<OffsetRange[]> {
  const bounds = await boundsOf(brokers, partitions)
  const stable = await listOffsets(brokers, partitions, LATEST, READ_COMMITTED)
  const highWatermarks = bounds.map(({ to }) => to)
  refuseTimestamp('from', options.from, highWatermarks)
  refuseTimestamp('until', options.until, highWatermarks)
  const committed = lowestOffsets(groups)
  const blocked: string[] = []
  const ranges = bounds.map(async (whole, index) => {
    const name = partitionName(whole)
    const groupStart = partitions[index]!.isCompacted ? undefined : committed.get(name)
    const defaultStart = options.last === undefined ? (groupStart ?? 0) : 0
    const start = await offsetOf(brokers, whole, options.from ?? { offset: defaultStart })
    const until = await offsetOf(brokers, whole, options.until)
    const wantedEnd = Math.min(until, start + (options.num ?? Infinity))
    const stableEnd = Math.max(whole.from, offsetIn(stable, whole.topic, whole.partition))
    const to = Math.min(wantedEnd, stableEnd)
    if (to < wantedEnd) blocked.push(`${name} at offset ${to}`)
    const from = Math.min(to, Math.max(start, to - (options.last ?? Infinity)))
    return { ...whole, from, to }
  })
  const selected = await Promise.all(ranges)
  if (blocked.length > 0)
    note(`the clone ends before an open transaction in ${listed(blocked.sort())}`)
  return selected
}

function lowestOffsets(groups: readonly ClonedGroup[]): ReadonlyMap<string, number> {
  const lowest = new Map<string, number>()
  for (const each of groups.flatMap(({ offsets }) => offsets)) {
    const name = partitionName(each)
    lowest.set(name, Math.min(each.offset, lowest.get(name) ?? Infinity))
  }
  return lowest
}

/** @throws Error if the search for a time cannot be sure */
async function offsetOf(
  brokers: ClusterClient,
  bounds: OffsetRange,
  position: Position,
): Promise<number> {
  const found = await resolvePosition(brokers, bounds, position, { isolation: 'read_uncommitted' })
  const problem = searchWarning(bounds, position, found)
  if (problem !== undefined) throw new Error(problem)
  return found.offset
}
