// The sentences about a lag, for `samsa groups describe`, the console and the diagnosis.

import { partitionName } from '../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed, plural } from '../../../util/format.ts'
import type { LagAnalysis, LagCause } from './lag-analysis.ts'
import type { LagTrend } from './lag-rates.ts'
import type { OldestRecord } from './lag-records.ts'

/** Backticks mark names. */
export interface LagAnswers {
  readonly age: string
  readonly trend: string
  readonly cause: string
  /** Null if no action follows from the figures. */
  readonly remedy: string | null
}

const DAY_MS = 86_400_000
const FIND_ERROR = "look in the consumer's log for an error at the oldest unread record."

export const lagAnswers = ({ oldest, trend, cause }: LagAnalysis): LagAnswers => ({
  age: ageText(oldest),
  trend: trendText(trend, oldest?.isExact !== false),
  cause: [causeText(cause), stallText(cause)].filter(Boolean).join(' '),
  remedy: trend.kind === 'shrinking' && !cause.isStalled ? null : remedyText(cause),
})

const percent = (fraction: number): string => `${Math.round(fraction * 100)} %`
const rate = (perSecond: number): string =>
  `${perSecond < 10 ? Number(perSecond.toPrecision(2)) : Math.round(perSecond)} records/s`
const duration = (ms: number): string =>
  ms < 2 * DAY_MS ? formatDuration(ms) : `${Math.round(ms / DAY_MS)} days`
const namesOf = ({ partitions }: LagCause): string =>
  listed(partitions.map((each) => `\`${partitionName(each)}\``))

function ageText(oldest: OldestRecord | null): string {
  if (oldest === null)
    return 'The age is unknown, because no unread record with a past timestamp could be read.'
  const { ageMs, isExact, offset } = oldest
  return `The oldest unread record is ${isExact ? '' : 'at least '}${duration(ageMs)} old by its timestamp (offset ${offset} of \`${partitionName(oldest)}\`).`
}

function trendText(trend: LagTrend, isExact: boolean): string {
  const { kind, watchedMs, producedPerSecond, remainingMs, quietMs, consumers } = trend
  if (producedPerSecond === null) return 'The trend has not been measured.'
  switch (kind) {
    case 'unknown':
      return `The trend is unknown: in ${formatDuration(watchedMs)}, the lagging partitions had too few commits for a comparison.`
    case 'no-commits':
      return `${consumers > 1 ? 'A consumer' : 'The group'} has had a lag and committed no progress in the last ${formatDuration(quietMs!)}.`
    case 'growing':
      return changeText(trend, 'grew')
    case 'steady':
      return changeText(trend, 'hardly changed,')
    case 'shrinking':
      return `${changeText(trend, 'fell')} At these rates, the group catches up in ${isExact ? 'about' : 'no less than'} ${duration(Math.ceil(remainingMs! / 1000) * 1000)}.`
  }
}

function changeText(trend: LagTrend, verb: string): string {
  const { from, to, periodMs } = trend.change!
  const subject = trend.consumers > 1 ? 'The lag of the slowest consumer' : 'The lag'
  return `${subject} ${verb} from ${from} to ${to} in the ${formatDuration(periodMs)} up to its last commit. ${rate(trend.producedPerSecond!)} arrived, and the group committed ${rate(trend.consumedPerSecond!)}.`
}

function causeText(cause: LagCause): string {
  const { kind, partitions, lagShare, clientId, topicPartitions, topicConsumers } = cause
  const holds = `${namesOf(cause)} ${plural(partitions.length, 'has', 'have')} ${percent(lagShare)} of the lag`
  const { topic } = partitions[0]!
  switch (kind) {
    case 'recent':
      return 'The unread records are recent, as they are between two commits.'
    case 'no-members':
      return 'The group has no members at this moment.'
    case 'rebalancing':
      return 'The cause is unknown, because the group was rebalancing.'
    case 'open-transaction':
      return `${holds}, which an open transaction holds back from \`read_committed\` consumers.`
    case 'deleted-offset':
      return `${holds}, and a committed offset that precedes the start of the log.`
    case 'unassigned':
      return `${holds}, and no owner.`
    case 'hot-key':
    case 'hot-partition':
      return `${holds}. ${loadText(cause)}`
    case 'member':
      return `${holds}, and ${plural(partitions.length, 'belongs', 'belong')} to \`${clientId}\`.`
    case 'partition':
      return `${holds}.${cause.isOwnerBehind ? '' : ' A consumer that catches up can process one partition at a time.'}`
    case 'spread':
      if (topicPartitions === 1) return `${holds}, and is the only partition of its topic.`
      return `No partition stands out: ${partitions.length} of the ${topicPartitions} partitions of \`${topic}\` lag${topicConsumers > 0 ? `, with ${counted(topicConsumers, 'consumer')}` : ''}.`
  }
}

function loadText({ kind, partitions, recordShare, keys }: LagCause): string {
  const load = `Since its oldest unread record, \`${partitionName(partitions[0]!)}\` has received ${percent(recordShare!)} of the topic's records`
  if (keys === undefined) return `${load}.`
  const sampled = `${percent(keys.share)} of ${keys.records} sampled unread records`
  if (keys.key === null) return `${load}, and ${sampled} have no key.`
  const subject = kind === 'hot-key' ? `the key \`${keys.key}\` has` : 'no key has more than'
  return `${load}, and ${subject} ${sampled}.`
}

const STALL_KINDS: readonly LagCause['kind'][] = [
  'hot-key',
  'hot-partition',
  'member',
  'partition',
  'spread',
]

const isStalled = (cause: LagCause): boolean => cause.isStalled && STALL_KINDS.includes(cause.kind)

function stallText(cause: LagCause): string | undefined {
  if (!isStalled(cause)) return undefined
  const [first] = cause.partitions
  return `The group has stayed at offset ${first!.offset} of \`${partitionName(first!)}\` for ${formatDuration(first!.quietMs)}. Its consumer may be stuck, paused or busy with other partitions, or may commit rarely.`
}

function remedyText(cause: LagCause): string | null {
  const remedy = generalRemedy(cause)
  if (!isStalled(cause)) return remedy
  return `If the offset does not move, look for an error at that record in the consumer's log. Otherwise, ${remedy![0]!.toLowerCase()}${remedy!.slice(1)}`
}

function generalRemedy(cause: LagCause): string | null {
  const { kind, keys, topicPartitions, topicConsumers } = cause
  switch (kind) {
    case 'recent':
      return null
    case 'no-members':
      return `If no consumer is running, start one. If one keeps restarting, ${FIND_ERROR}`
    case 'rebalancing':
      return `If the group keeps rebalancing or a consumer keeps restarting, ${FIND_ERROR}`
    case 'open-transaction':
      return 'Commit or abort the transaction in its producer.'
    case 'deleted-offset':
      return "If the offset does not move, set `auto.offset.reset` in the consumer, or stop it and reset the group's offsets."
    case 'unassigned':
      return 'Subscribe a member to the topic. If the group no longer reads it, ignore this lag.'
    case 'hot-key':
      return 'Make the handler faster, or split this key in the producer. One consumer processes all records of a key, so more partitions cannot help.'
    case 'hot-partition':
      return keys?.key === null
        ? 'Make the handler faster, or let the producer use all partitions. One consumer processes the whole partition.'
        : 'Make the handler faster, or spread the keys evenly in the producer. One consumer processes the whole partition.'
    case 'member':
      return 'Find out whether this consumer is slower than the others, or has started later.'
    case 'partition':
      if (!cause.isOwnerBehind) return null
      return 'Find out why these records take longer, or whether the consumer has paused the partition.'
    case 'spread':
      return topicConsumers < topicPartitions
        ? `Make the handler faster, or run up to ${topicPartitions} consumers.`
        : 'Make the handler faster, or add partitions and consumers. New partitions help only with new records that have different keys or none.'
  }
}
