// Analyzes the lag of a group, and on request watches its offsets to measure the trend.

import { pause } from '../../../env/time/clock.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { GroupDescription, GroupReport } from '../views.ts'
import { committedOffsets } from './groups.ts'
import { hasUnread } from './lag.ts'
import { analyzeLag, type LagAnalysis } from './lag-analysis.ts'
import { type LagRow, OffsetSamples } from './lag-rates.ts'
import { firstUnread, oldestUnread } from './lag-records.ts'
import { offsetsAt, PartitionMap, partitionIndexes, partitionOffsets } from './offsets.ts'

const MIN_INTERVAL_MS = 250
const MAX_SAMPLES = 100
/** Up to this lag, the remaining offsets can all be transaction markers. */
const MAX_MARKERS = 2

export interface LagWatch {
  readonly group: GroupDescription
  readonly report: Pick<GroupReport, 'offsets' | 'uncommitted'>
  /** False if the lags of the partitions without a commit are upper bounds. */
  readonly hasStartOffsets: boolean
  /** Returns the time for record ages, in ms since the Unix epoch. */
  readonly wallMs: () => number
  /** The duration of the measurement (default: 0). It ends early without a lag. */
  readonly watchMs?: number | undefined
}

/**
 * Returns `caught-up` if the lag has ended meanwhile. Returns undefined for a group without a certain lag,
 * and for a share group, whose unread records are not contiguous.
 */
export async function watchLag(
  brokers: Brokers,
  watch: LagWatch,
): Promise<LagAnalysis | 'caught-up' | undefined> {
  const { group, report, wallMs, watchMs = 0 } = watch
  const hasLag = [...report.offsets, ...(watch.hasStartOffsets ? report.uncommitted : [])].some(
    ({ lag }) => lag,
  )
  if (group.type === 'share' || !hasLag) return undefined
  let rows = await withEstimates(brokers, await firstRows(brokers, watch))
  const samples = new OffsetSamples(MAX_SAMPLES + 1)
  const { clock } = brokers
  samples.add(rows, clock.monotonicMs())
  const endMs = clock.monotonicMs() + watchMs
  while (clock.monotonicMs() < endMs && rows.some(({ lag }) => lag > 0)) {
    await pause(clock, Math.max(MIN_INTERVAL_MS, watchMs / MAX_SAMPLES))
    rows = await nextRows(brokers, group.groupId, rows)
    samples.add(rows, clock.monotonicMs())
  }
  const input = { rows, members: group.members, state: group.state, samples, wallMs: wallMs() }
  return (await analyzeLag(brokers, input)) ?? (rows.length > 0 ? 'caught-up' : undefined)
}

async function firstRows(
  brokers: Brokers,
  { group, report, hasStartOffsets }: LagWatch,
): Promise<readonly LagRow[]> {
  const owners = new PartitionMap<string>()
  for (const { memberId, assignment } of group.members) {
    for (const { topic, partitions } of assignment)
      for (const partition of partitions) owners.set(topic, partition, memberId)
  }
  const places: readonly (TopicPartition & { offset?: number; lag: number | null })[] = [
    ...report.offsets,
    ...report.uncommitted,
  ]
  const bounds = await partitionOffsets(brokers, partitionIndexes(places))
  return places.flatMap(({ topic, partition, offset, lag }) => {
    const known = bounds.get(topic, partition)
    if (known === undefined || lag === null) return []
    const owner = owners.get(topic, partition) ?? null
    if (offset === undefined && !hasStartOffsets)
      return {
        topic,
        partition,
        owner,
        position: known.highWatermark,
        lag: 0,
        isEstimate: true,
        ...known,
      }
    const position = offset ?? Math.max(0, known.highWatermark - lag)
    return { topic, partition, owner, position, lag, ...known }
  })
}

/**
 * Estimates the positions without a commit. Wherever the group has started, it needs the records that
 * are as new as its oldest unread one.
 */
async function withEstimates(
  brokers: Brokers,
  rows: readonly LagRow[],
): Promise<readonly LagRow[]> {
  const unknown = rows.filter(({ isEstimate }) => isEstimate)
  const oldest = unknown.length > 0 ? await oldestUnread(brokers, rows, Infinity) : undefined
  if (oldest === undefined) return rows
  const offsets = await offsetsAt(brokers, partitionIndexes(unknown), BigInt(oldest.timestampMs))
  return rows.map((row) => {
    const position = offsets.get(partitionName(row)) ?? -1
    return position < 0 ? row : { ...row, position, lag: Math.max(0, row.highWatermark - position) }
  })
}

/** A partition without a leader keeps its offsets. */
async function nextRows(
  brokers: Brokers,
  groupId: string,
  rows: readonly LagRow[],
): Promise<readonly LagRow[]> {
  const commits = new PartitionMap<number>()
  for (const { topic, partition, offset } of await committedOffsets(brokers, groupId))
    commits.set(topic, partition, offset)
  const bounds = await partitionOffsets(brokers, partitionIndexes(rows))
  const next = rows.map((row) => ({
    ...row,
    ...bounds.get(row.topic, row.partition),
    position: commits.get(row.topic, row.partition) ?? row.position,
    isEstimate: row.isEstimate === true && commits.get(row.topic, row.partition) === undefined,
  }))
  return mapInBatches([...next.entries()], async ([i, row]) => {
    const before = rows[i]!
    const isSame = row.position === before.position && row.highWatermark === before.highWatermark
    if (isSame) return row
    const range = { ...row, from: firstUnread(row), to: row.highWatermark }
    const lag = Math.max(0, range.to - range.from)
    return { ...row, lag: lag > MAX_MARKERS || (await hasUnread(brokers, range)) ? lag : 0 }
  })
}
