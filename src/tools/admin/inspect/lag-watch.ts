// Watches the offsets of a lagging group for a few seconds, to measure its rates.

import { pause } from '../../../env/time/clock.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { GroupDescription, GroupReport } from '../views.ts'
import { committedOffsets } from './groups.ts'
import { hasUnread } from './lag.ts'
import { analyzeLag, isRecent, type LagAnalysis } from './lag-analysis.ts'
import { type LagRow, OffsetSamples, trendOf } from './lag-rates.ts'
import { firstUnread, oldestUnread } from './lag-records.ts'
import { offsetsAt, PartitionMap, partitionIndexes, partitionOffsets } from './offsets.ts'

/** The longest default watch, in ms. It includes two commits at the default interval of 5 s. */
export const DEFAULT_WATCH_MS = 12_000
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
  /** By default, only a group with members and older records is watched, and only until its trend is known. */
  readonly watchMs?: number | undefined
  /** Called before the watch, with its longest duration. */
  readonly onWatch?: (watchMs: number) => void
}

/**
 * Returns `caught-up` if the lag has ended meanwhile. Returns undefined for a group without a certain lag,
 * and for a share group, whose unread records are not contiguous.
 */
export async function watchLag(
  brokers: Brokers,
  watch: LagWatch,
): Promise<LagAnalysis | 'caught-up' | undefined> {
  const { group, report, wallMs } = watch
  const hasLag = [...report.offsets, ...(watch.hasStartOffsets ? report.uncommitted : [])].some(
    ({ lag }) => lag,
  )
  if (group.type === 'share' || !hasLag) return undefined
  let rows = await withEstimates(brokers, await firstRows(brokers, watch))
  const samples = new OffsetSamples(MAX_SAMPLES + 1)
  const isWorthWatching = async (): Promise<boolean> =>
    group.members.length > 0 && !isRecent(await oldestUnread(brokers, rows, wallMs()))
  const watchMs = watch.watchMs ?? ((await isWorthWatching()) ? DEFAULT_WATCH_MS : 0)
  if (watchMs > 0) watch.onWatch?.(watchMs)
  const { clock } = brokers
  samples.add(rows, clock.monotonicMs())
  const endMs = clock.monotonicMs() + watchMs
  while (clock.monotonicMs() < endMs && rows.some(({ lag }) => lag > 0)) {
    await pause(clock, Math.max(MIN_INTERVAL_MS, watchMs / MAX_SAMPLES))
    rows = await nextRows(brokers, group.groupId, rows)
    samples.add(rows, clock.monotonicMs())
    if (watch.watchMs === undefined && isMeasured(rows, samples)) break
  }
  const input = { rows, members: group.members, state: group.state, samples, wallMs: wallMs() }
  return (await analyzeLag(brokers, input)) ?? (rows.length > 0 ? 'caught-up' : undefined)
}

/** A partition without a commit takes the whole watch to count as stalled. */
function isMeasured(rows: readonly LagRow[], samples: OffsetSamples): boolean {
  const largest = rows.reduce((a, b) => (b.lag > a.lag ? b : a))
  return (
    trendOf(rows, samples).kind !== 'unknown' && Boolean(samples.progressOf([largest])?.commits)
  )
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
