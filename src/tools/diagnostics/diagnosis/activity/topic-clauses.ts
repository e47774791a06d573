// Describes a consumer's fetches from one topic: where it started, and why it receives no more.

import { ZERO_UUID } from '../../../../protocol/codec/index.ts'
import { partitionName, type TopicPartition } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listed, plural } from '../../../../util/format.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import { NEVER } from '../../history/read-history.ts'
import { diagnoseIdleConsumer } from '../checks/idle-consumer.ts'
import { newCodec } from '../checks/new-codec.ts'
import { clientName, endOf } from '../evidence/history-view.ts'
import type { RuleName } from '../rules/rules.ts'
import { type ActivityContext, type ObservedClient, similarTopic } from './context.ts'
import { type PartitionRead, type StartKind, sumOf } from './partition-reads.ts'

/** A shorter time without a fetch, in ms, is not mentioned. */
const PAUSE_MS = 3000

/** A part of a sentence, unless it is false or undefined. */
export type Clause = string | false | undefined
type Reads = readonly PartitionRead[]

export const namesOf = (places: readonly TopicPartition[]): string =>
  listed(places.map(partitionName).sort((a, b) => a.length - b.length || (a < b ? -1 : 1)))

const rangeIn = ({ topic, partition }: TopicPartition, from: number, to: number): OffsetRange => ({
  topic,
  partition,
  from,
  to,
})

/** Returns the remaining offsets before a consumer's start. */
export const skippedRange = (read: PartitionRead): OffsetRange =>
  rangeIn(read, read.seen?.logStartOffset ?? read.startOffset, read.startOffset)

/** @param reads those of one topic */
export async function topicClauses(
  reads: Reads,
  client: ObservedClient,
  context: ActivityContext,
): Promise<readonly Clause[]> {
  const { topic } = reads[0]!
  const known = reads.filter(({ now }) => now !== undefined)
  const missing = missingClause(reads, context)
  if (known.length === 0) return [missing]
  // After a leader change, another broker can have the start or the end of its fetches.
  if (known.some(({ isSplit }) => isSplit)) return [missing]
  const idle = idleRules(known, context)
  const has = client.run.isConnected ? 'has' : 'had'
  const started = known.filter(({ startOffset }) => startOffset !== NEVER)
  const isEmpty = idle.has('empty-topic') || idle.has('records-elsewhere')
  return [
    missing,
    outOfRangeClause(known),
    idle.has('empty-topic') && `the topic ${has} no records${similarTopic(topic, context)}`,
    idle.has('records-elsewhere') && `its ${plural(known.length, 'partition')} held no records`,
    ...(isEmpty ? [] : await startClauses(started, context)),
    idle.has('records-deleted') && deletedClause(known),
    seekClause(started),
    await codecClause(started, context),
    abortedClause(started),
    compactionClause(started),
    idle.has('open-transaction') && openTransactionClause(started, client),
    ...(await remainderClauses(started, client, context)),
    !client.isIncomplete && otherPartitionsClause(reads, client, context),
  ]
}

function missingClause(reads: Reads, { evidence }: ActivityContext): Clause {
  const missing = reads.filter(({ now }) => now === undefined)
  if (missing.length === 0) return undefined
  const topic = evidence.metadata.topics.find(({ name }) => name === missing[0]!.topic)
  if (missing[0]!.topic === ZERO_UUID) return 'it sent no topic id'
  if (topic === undefined) return 'the topic does not exist now'
  const former = missing.filter(({ first }) => evidence.history.isFormerId(first.read.topic))
  if (former.some(({ first }) => !evidence.history.isDeletedId(first.read.topic)))
    return 'it fetched a topic id that the broker does not know'
  if (former.length > 0)
    return `it fetched a deleted topic with this name (${counted(
      sumOf(former, ({ received }) => received),
      'record',
    )})`
  const count = topic.partitions.length
  const absent = missing.filter(({ partition }) => partition < 0 || partition >= count)
  return (
    absent.length > 0 &&
    `it fetched ${namesOf(absent)}, but the topic has ${counted(count, 'partition')}`
  )
}

/** Applies the console's explanations of an idle consumer to the state at its last fetch. */
function idleRules(reads: Reads, { evidence }: ActivityContext): ReadonlySet<RuleName> {
  const { topic, last } = reads[0]!
  const seen = new Map(reads.map((each) => [each.partition, each.seen!]))
  const states = evidence.topics.get(topic)!.map((each) => seen.get(each.partition) ?? each)
  const partitions = reads.map(({ partition, last, received, startKind }) => ({
    topic,
    partition,
    fetchOffset: last.read.nextOffset,
    hasReceived: received > 0,
    isStart: startKind === 'end',
  }))
  const findings = diagnoseIdleConsumer(
    { partitions, isCommittedOnly: last.connection.isReadCommitted, groups: [] },
    { topics: new Map([[topic, states]]), heldBack: [], aborted: [] },
  )
  return new Set(findings.map(({ rule }) => rule))
}

function outOfRangeClause(reads: Reads): Clause {
  const read = reads.find(({ outOfRangeOffset }) => outOfRangeOffset !== NEVER)
  if (read === undefined) return undefined
  const { outOfRangeOffset: offset, groupOffset, seen } = read
  const whose = groupOffset?.fetched === offset ? "its group's committed offset" : 'its offset'
  return `${whose} ${offset} was out of range in ${partitionName(read)} (log start ${seen!.logStartOffset}, end ${seen!.highWatermark})`
}

async function startClauses(all: Reads, context: ActivityContext): Promise<readonly string[]> {
  // In an empty partition, the beginning is also the end.
  const relevant = all.filter(({ seen }) => seen!.highWatermark > 0)
  const kinds = Map.groupBy(relevant, ({ startKind }) => startKind)
  const clauses: string[] = []
  for (const [kind, reads] of kinds) {
    const where = kinds.size > 1 ? `in ${namesOf(reads)}, ` : ''
    clauses.push(`${where}it ${await describeStart(kind, reads, context)}`)
  }
  return clauses
}

async function describeStart(
  kind: StartKind,
  reads: Reads,
  { counter }: ActivityContext,
): Promise<string> {
  const offsets = offsetsText(reads, ({ startOffset }) => startOffset)
  const isAtEnd = reads.every(({ startOffset, seen }) => startOffset >= seen!.highWatermark)
  const atEnd = isAtEnd ? ', at the end of the log' : ''
  switch (kind) {
    case 'committed':
      return `resumed at its group's committed ${offsets}${atEnd}`
    case 'beginning':
      if (reads.every(({ startOffset }) => startOffset === 0)) return 'started at the beginning'
      return `started at the beginning (${offsets})${isAtEnd ? '' : ', as earlier records had been deleted'}`
    case 'timestamp':
      return `started at ${offsets}, which it looked up by timestamp`
    case 'end': {
      const { text } = await counter.count(reads.map(skippedRange))
      return `started at the end, after ${text}${groupState(reads)}`
    }
    case 'kept':
      return `kept its position from the deleted topic, and started at ${offsets}`
    case 'other':
      return `started at ${offsets}${atEnd}${groupState(reads)}`
  }
}

/** Formats one offset of each partition, as in `offset 5` or `offsets 2 and 3`. */
export function offsetsText<T extends TopicPartition>(
  places: readonly T[],
  offsetOf: (place: T) => number,
): string {
  const offsets = places.toSorted((a, b) => a.partition - b.partition).map(offsetOf)
  return `${plural(places.length, 'offset')} ${listed(offsets.map(String))}`
}

/** Describes the group's offsets for a consumer that did not start at them. */
function groupState(reads: Reads): string {
  const fetched = ({ groupOffset }: PartitionRead): number => groupOffset?.fetched ?? Number.NaN
  if (reads.every((each) => fetched(each) < 0)) return ' (its group had no committed offset)'
  const isIgnored = reads.every((each) => fetched(each) >= 0 && each.outOfRangeOffset === NEVER)
  return isIgnored ? `, although its group had committed ${offsetsText(reads, fetched)}` : ''
}

const deletedClause = (reads: Reads): Clause =>
  reads.every(({ received }) => received === 0) &&
  'all records were deleted, by retention or a DeleteRecords request'

function seekClause(reads: Reads): Clause {
  const repeated = reads.find(({ last }) => last.read.repeats > 0)
  if (repeated !== undefined) {
    const { repeatedOffset, repeats } = repeated.last.read
    return `it returned ${counted(repeats, 'time')} to offset ${repeatedOffset} of ${partitionName(repeated)}, so the count includes repeats`
  }
  if (reads.some(({ last }) => last.read.hasOverlap))
    return 'it fetched some records again, so the count includes repeats'
  const moved = reads.find(({ last }) => last.read.seekOffset !== NEVER)
  return moved && `it then moved to offset ${moved.last.read.seekOffset} of ${partitionName(moved)}`
}

async function codecClause(reads: Reads, { evidence }: ActivityContext): Promise<Clause> {
  const stuck = reads.find(({ last: { read } }) => read.repeatedOffset === read.highestFetchOffset)
  const codec = stuck && (await newCodec(stuck, stuck.last, evidence))
  return (
    codec &&
    `a repeated batch is compressed with ${codec}, for which its library may need an additional package`
  )
}

function abortedClause(reads: Reads): Clause {
  const count = sumOf(reads, ({ aborted }) => aborted)
  return (
    count > 0 && `it skipped ${counted(count, 'record')} of aborted transactions (read_committed)`
  )
}

function compactionClause(reads: Reads): Clause {
  const count = sumOf(reads, ({ last }) => last.read.compactedOffsets)
  return count > 0 && `compaction had removed the records at ${counted(count, 'offset')}`
}

function openTransactionClause(reads: Reads, { run }: ObservedClient): string {
  const held = reads.filter(({ seen }) => seen!.lastStableOffset < seen!.highWatermark)
  const offsets = offsetsText(held, ({ seen }) => seen!.lastStableOffset)
  return `an open transaction ${run.isConnected ? 'holds' : 'held'} back ${namesOf(held)} from ${offsets} (read_committed)`
}

/** Describes the records after a consumer's position. */
async function remainderClauses(
  all: Reads,
  { run }: ObservedClient,
  { counter, evidence }: ActivityContext,
): Promise<readonly Clause[]> {
  const member = run.members.at(-1)
  const assigned = member?.hasPartitions ? member.assignment : []
  const owned = new Set(assigned.map((each) => evidence.history.nameOf(each)))
  const isRevoked = (read: PartitionRead): boolean =>
    member !== undefined && member.assignments > 1 && !owned.has(partitionName(read))
  const revoked = all.filter(isRevoked)
  // Its last fetch from a former leader does not show where it is now.
  const hasMoved = ({ last, now }: PartitionRead): boolean =>
    run.isConnected && last.connection.broker !== now!.leader
  const reads = all.filter((each) => !isRevoked(each) && !hasMoved(each))
  const unread = await counter.count(reads.map(unreadRange))
  const later = await counter.count(
    reads.map((each) => rangeIn(each, each.seen!.highWatermark, each.now!.highWatermark)),
  )
  const endMs = Math.min(run.closedMs, evidence.nowMs)
  const paused = reads.filter((each) => endMs - lastFetchMs(each) >= PAUSE_MS)
  const pause = formatDuration(endMs - Math.max(...paused.map(lastFetchMs)))
  const which = paused.length < reads.length ? ` ${namesOf(paused)}` : ''
  return [
    revoked.length > 0 && `a rebalance revoked ${namesOf(revoked)}`,
    !run.isConnected &&
      unread.count > 0 &&
      reads.every(({ first, last }) => first === last && last.read.succeededMs === NEVER) &&
      'it disconnected before a fetch succeeded',
    paused.length > 0 &&
      (run.isConnected
        ? `it has not fetched${which} for ${pause}`
        : `it stopped fetching${which} ${pause} before it disconnected`),
    unread.count > 0 &&
      `the log ${reads.some(({ seen, now }) => seen === now) ? 'has' : 'had'} ${unread.text} after its position`,
    later.count > 0 &&
      `${later.text} ${plural(later.count, 'was', 'were')} written after its last completed fetch`,
  ]
}

function unreadRange(read: PartitionRead): OffsetRange {
  const { last, seen } = read
  const end = last.connection.isReadCommitted ? seen!.lastStableOffset : seen!.highWatermark
  return rangeIn(read, last.read.nextOffset, end)
}

/** Returns the end of the consumer's last fetch of the partition, or infinity if that is still waiting. */
function lastFetchMs({ last: { connection, read } }: PartitionRead): number {
  if (!read.isFetched) return read.omittedMs
  const isWaiting = connection.waitingSinceMs !== NEVER
  return isWaiting ? Number.POSITIVE_INFINITY : connection.nextFetchMs - connection.maxWaitMs
}

/** Describes the partitions with records that a consumer has not fetched. */
function otherPartitionsClause(
  reads: Reads,
  client: ObservedClient,
  context: ActivityContext,
): Clause {
  const { topic } = reads[0]!
  const fetched = new Set(reads.map(({ partition }) => partition))
  const others = context.evidence.topics
    .get(topic)!
    .filter((each) => !fetched.has(each.partition) && each.highWatermark > each.logStartOffset)
  if (others.length === 0) return undefined
  const start = `it fetched only ${namesOf(reads)}, and ${namesOf(others)} ${plural(others.length, 'has', 'have')} records`
  const owners = otherOwners(others, client, context)
  return owners === undefined ? start : `${start} (assigned to ${owners})`
}

/** Names the other members of a consumer's group that had some of these partitions while it ran. */
export function otherOwners(
  places: readonly TopicPartition[],
  { run }: ObservedClient,
  { evidence: { history }, groups }: ActivityContext,
): string | undefined {
  const own = run.members.at(-1)
  if (own === undefined) return undefined
  const names = new Set(places.map(partitionName))
  // A member that has disconnected keeps its partitions until its session expires.
  const current = new Set(groups.get(own.groupId)?.members.map(({ memberId }) => memberId))
  const owners = history.members
    .get(own.groupId)!
    .filter(
      (other) =>
        !run.members.includes(other) &&
        other.joinedMs <= run.closedMs &&
        (endOf(other) >= own.assignedMs || current.has(other.memberId)) &&
        other.assignment.some((each) => names.has(history.nameOf(each))),
    )
  if (owners.length === 0) return undefined
  const ids = listed([...new Set(owners.map(({ connection }) => clientName(connection)))])
  return `${counted(owners.length, 'other member')} of its group: ${ids}`
}
