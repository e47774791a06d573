// Finds how old a group's lag is, whether it shrinks, and where it comes from. It works with any Kafka cluster.

import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { GroupMemberView } from '../views.ts'
import { hasUnread, MAX_SEARCHED_BYTES } from './lag.ts'
import { type LagRow, type LagTrend, type OffsetSamples, total, trendOf } from './lag-rates.ts'
import {
  firstUnread,
  type KeySample,
  MAX_PARTITIONS,
  type OldestRecord,
  oldestUnread,
  sampleKeys,
} from './lag-records.ts'
import { offsetsAt, partitionIndexes } from './offsets.ts'

/** The lag is concentrated if some partitions each have this multiple of the next one's. */
const LAG_GAP = 3
/** A partition is hot if it receives this multiple of the records of those with little lag. */
const HOT_FACTOR = 2
/** Fewer records show neither a hot partition nor a hot key. */
const MIN_RECORDS = 50
/** The age in ms up to which a record can await the next commit, at the default interval of 5 s. */
const RECENT_MS = 6000

/** The states in which partitions can be between two owners. */
const REBALANCING = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']
const NOT_CATCHING_UP: readonly LagTrend['kind'][] = ['no-commits', 'growing', 'steady']

type Member = Pick<GroupMemberView, 'memberId' | 'clientId'>

export interface LagInput {
  readonly rows: readonly LagRow[]
  readonly members: readonly Member[]
  /** The group's state when its members and owners were read. */
  readonly state: string
  readonly samples: OffsetSamples | undefined
  /** The time for record ages, in ms since the Unix epoch. */
  readonly wallMs: number
}

export interface LagCause {
  /**
   * - `recent`: the unread records are too new to show a cause.
   * - `deleted-offset`: the group's position precedes the log start.
   * - `hot-key`, `hot-partition`: a partition with most of the lag also receives more records.
   * - `member`, `partition`: it does not, or that is unknown.
   * - `spread`: no partition stands out.
   */
  readonly kind:
    | 'recent'
    | 'open-transaction'
    | 'no-members'
    | 'deleted-offset'
    | 'rebalancing'
    | 'unassigned'
    | 'hot-key'
    | 'hot-partition'
    | 'member'
    | 'partition'
    | 'spread'
  /** The partitions that it concerns, the largest lag first, with their first unread offsets and their times without a commit. */
  readonly partitions: readonly (TopicPartition & {
    readonly offset: number
    readonly quietMs: number
  })[]
  /** Their fraction of the group's lag. */
  readonly lagShare: number
  /** The client id of the first one's owner. */
  readonly clientId: string | null
  /** Whether the rates show that this owner is not catching up. */
  readonly isOwnerBehind: boolean
  /** Whether, in addition, the first one has had no commit for at least 10 s. */
  readonly isStalled: boolean
  /** The numbers of partitions and consumers of the topic with the largest lag. */
  readonly topicPartitions: number
  readonly topicConsumers: number
  /** For a hot partition, its fraction of the topic's records since its oldest unread one. */
  readonly recordShare?: number
  readonly keys?: KeySample
}

export interface LagAnalysis {
  /** Null if no unread record can be read. */
  readonly oldest: OldestRecord | null
  readonly trend: LagTrend
  readonly cause: LagCause
}

/** Returns undefined for a group without lag. */
export async function analyzeLag(
  brokers: Brokers,
  input: LagInput,
): Promise<LagAnalysis | undefined> {
  const { rows, samples, wallMs } = input
  if (rows.every(({ lag }) => lag === 0)) return undefined
  const oldest = (await oldestUnread(brokers, rows, wallMs)) ?? null
  const trend = trendOf(rows, samples)
  const cause = await causeOf(brokers, input)
  const isBehind = trend.kind === 'growing' || trend.kind === 'no-commits'
  if (isRecent(oldest) && !isBehind && cause.kind !== 'no-members')
    return { oldest, trend, cause: { ...cause, kind: 'recent' } }
  if (cause.kind !== 'hot-partition') return { oldest, trend, cause }
  const [first] = cause.partitions
  const row = rows.find(
    (each) => each.topic === first!.topic && each.partition === first!.partition,
  )
  const keys = await sampleKeys(brokers, row!)
  if (keys === undefined || keys.records < MIN_RECORDS) return { oldest, trend, cause }
  const kind = keys.key !== null && keys.share > 0.5 ? 'hot-key' : 'hot-partition'
  return { oldest, trend, cause: { ...cause, kind, keys } }
}

/** Whether a consumer that keeps up can have this lag between two commits. */
const isRecent = (oldest: OldestRecord | null): boolean =>
  oldest?.isExact === true && oldest.ageMs < RECENT_MS

const lagOf = (rows: readonly LagRow[]): number => total(rows, ({ lag }) => lag)

async function causeOf(
  brokers: Brokers,
  { rows, members, state, samples }: LagInput,
): Promise<LagCause> {
  const sorted = rows.toSorted((a, b) => b.lag - a.lag)
  const topics = [...Map.groupBy(sorted, ({ topic }) => topic).values()]
  const topic = topics.reduce((a, b) => (lagOf(b) > lagOf(a) ? b : a))
  const hasCommits = (some: readonly LagRow[]): boolean =>
    samples?.progressOf(some)?.hasCommits === true
  // librdkafka catches up one partition at a time, so only all partitions of a member show a fault.
  const isOwnerBehind = ({ owner }: LagRow): boolean => {
    const owned = rows.filter((row) => row.owner === owner)
    return NOT_CATCHING_UP.includes(trendOf(owned, samples).kind)
  }
  const quietMs = (row: LagRow): number => samples?.progressOf([row])?.quietMs ?? 0
  const cause = (kind: LagCause['kind'], some: readonly LagRow[]): LagCause => ({
    kind,
    partitions: some.map((row) => ({
      topic: row.topic,
      partition: row.partition,
      offset: firstUnread(row),
      quietMs: quietMs(row),
    })),
    lagShare: lagOf(some) / lagOf(rows),
    clientId: members.find(({ memberId }) => memberId === some[0]!.owner)?.clientId ?? null,
    isOwnerBehind: isOwnerBehind(some[0]!),
    isStalled: isOwnerBehind(some[0]!) && quietMs(some[0]!) > 0,
    topicPartitions: topic.length,
    topicConsumers: new Set(topic.flatMap(({ owner }) => owner ?? [])).size,
  })
  const lagging = sorted.filter(({ lag }) => lag > 0)
  const holdMost = (some: readonly LagRow[]): boolean => lagOf(some) > lagOf(rows) / 2
  // Consumers that assign partitions themselves commit without being members.
  if (members.length === 0 && !hasCommits(rows)) return cause('no-members', lagging)
  const deleted = lagging.filter((row) => row.position < row.logStartOffset && !hasCommits([row]))
  if (holdMost(deleted)) return cause('deleted-offset', deleted)
  const blocked = await blockedPartitions(brokers, lagging)
  if (holdMost(blocked)) return cause('open-transaction', blocked)
  const ownerless = lagging.filter(({ owner }) => owner === null)
  if (REBALANCING.includes(state) && holdMost(ownerless)) return cause('rebalancing', ownerless)
  const unowned = ownerless.filter((row) => !hasCommits([row]))
  if (members.length > 0 && holdMost(unowned)) return cause('unassigned', unowned)
  const heavy = heavyPartitions(topic)
  if (heavy.length === 0)
    return cause(
      'spread',
      topic.filter(({ lag }) => lag > 0),
    )
  const recordShare = await hotShare(brokers, topic, heavy.length)
  if (recordShare !== undefined) return { ...cause('hot-partition', heavy), recordShare }
  if (topic.length === 1) return cause('spread', heavy)
  const { owner } = heavy[0]!
  const owned = topic.filter((row) => row.owner === owner)
  const isMember =
    owner !== null && owned.length === heavy.length && owned.every((row) => heavy.includes(row))
  return cause(isMember ? 'member' : 'partition', heavy)
}

/**
 * Returns the partitions before the first large gap in the lags.
 *
 * @param topic one topic's partitions, the largest lag first
 */
function heavyPartitions(topic: readonly LagRow[]): readonly LagRow[] {
  if (topic.length === 1) return topic
  const half = lagOf(topic) / 2
  let lag = 0
  for (let count = 1; count <= Math.ceil(topic.length / 2); count++) {
    lag += topic[count - 1]!.lag
    if (lag >= half && topic[count - 1]!.lag >= LAG_GAP * topic[count]!.lag)
      return topic.slice(0, count)
  }
  return []
}

/** Returns the partitions whose next record is in or after an open transaction. */
async function blockedPartitions(
  brokers: Brokers,
  lagging: readonly LagRow[],
): Promise<readonly LagRow[]> {
  const open = lagging.filter((row) => row.lastStableOffset < row.highWatermark)
  const budget = { bytes: MAX_SEARCHED_BYTES }
  const blocked: LagRow[] = []
  for (const row of open.filter((each) => firstUnread(each) <= each.lastStableOffset)) {
    // Markers and aborted records can lie between a commit and the last stable offset.
    const range = { ...row, from: firstUnread(row), to: row.lastStableOffset }
    if (range.from < range.to && open.indexOf(row) >= MAX_PARTITIONS) continue
    if (!(await hasUnread(brokers, range, budget).catch(() => true))) blocked.push(row)
  }
  return blocked
}

/**
 * Returns the first partition's fraction of the records since its oldest unread one, if it has received far
 * more than the partitions with little lag.
 */
async function hotShare(
  brokers: Brokers,
  topic: readonly LagRow[],
  heavyCount: number,
): Promise<number | undefined> {
  const [first, ...rest] = topic
  if (first!.lag < MIN_RECORDS || topic.length === heavyCount) return undefined
  const oldest = await oldestUnread(brokers, [first!], Infinity)
  if (oldest === undefined) return undefined
  const starts = await offsetsAt(brokers, partitionIndexes(rest), BigInt(oldest.timestampMs))
  if (starts.size < rest.length) return undefined
  const counts = rest.map((row) => {
    const start = starts.get(partitionName(row))!
    return start < 0 ? 0 : Math.max(0, row.highWatermark - start)
  })
  const others = counts.slice(heavyCount - 1)
  const isHot = first!.lag >= (HOT_FACTOR * total(others, Number)) / others.length
  return isHot ? first!.lag / (first!.lag + total(counts, Number)) : undefined
}
