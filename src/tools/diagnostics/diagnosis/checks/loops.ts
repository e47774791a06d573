import { partitionName, type TopicPartition } from '../../../../protocol/topic-partition.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import { LOOP_DELIVERIES, NEVER } from '../../history/read-history.ts'
import {
  ago,
  type ConsumedPartition,
  type Evidence,
  PROBLEM_MS,
  recordAt,
} from '../evidence/evidence.ts'
import { clientName, type HistoryView, type Reader } from '../evidence/history-view.ts'
import { streamsPartitions } from '../evidence/streams-partitions.ts'
import { about, finding, groupSubject, type SubjectFinding } from '../rules/finding.ts'
import { codecAdvice, newCodec } from './new-codec.ts'

/** Number of returns to one offset that are worth a note after the group has moved on. */
const MIN_RETRIES = 2
const RETAINED_OFFSET: SubjectFinding['advice'] = {
  cause: 'Its Fetch requests omit the partition, so the fetch session retains the earlier offset.',
  remedy:
    'In a client of your own, list the partition with its new `fetchOffset` after each response with records. With a library, look for an error in its log.',
}

/** A group's progress in a partition, which can be deleted or offline. */
export type OwnedPartition = TopicPartition &
  Pick<ConsumedPartition, 'owners' | 'committed' | 'lag'>

/** A record that a group repeatedly receives and does not commit. */
export interface Loop<Place extends OwnedPartition = OwnedPartition> {
  readonly place: Place
  readonly offset: number
  /** The partition's latest owner. */
  readonly member: MemberHistory
  readonly deliveries: number
  /** The connection of the last delivery. */
  readonly reader: Reader
}

export async function* consumerLoops(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const places = currentPartitions(evidence, evidence.history)
  for (const loop of findLoops(places, evidence.history, evidence.nowMs - PROBLEM_MS)) {
    const { place, offset, member, reader } = loop
    const { deliveredMs, highestFetchOffset, isRepeatedBySession } = reader.read
    const codec =
      highestFetchOffset === offset ? await newCodec(place, reader, evidence) : undefined
    const compression = codec ? ` The response has a batch that is compressed with ${codec}.` : ''
    const text = `${describeLoop(loop)} The last time was ${ago(evidence, deliveredMs)}.${compression}`
    // A consumer that restarts is not a member between its attempts.
    const client =
      place.group.members.length === 0 || place.group.type === 'streams'
        ? { clientId: member.connection.clientId }
        : { members: [member.memberId] }
    const found = finding('consumer-loop', text, { record: recordAt(place, offset), ...client })
    yield {
      ...about(groupSubject(place.group.groupId), found),
      advice: isRepeatedBySession ? RETAINED_OFFSET : codec ? codecAdvice(codec) : undefined,
    }
  }
}

/** Returns the consumed partitions whose state describes the records that their group received. */
export const currentPartitions = (
  evidence: Evidence,
  history: HistoryView,
): readonly ConsumedPartition[] =>
  [...evidence.consumed, ...streamsPartitions(evidence)].filter(
    (place) => !isRecreated(place, history),
  )

/** Whether a group received all its records from an earlier topic with the same name. */
function isRecreated(place: OwnedPartition, history: HistoryView): boolean {
  const deliveredMs = place.owners
    .flatMap((member) => history.readersFor(member, place))
    .reduce((latestMs, { read }) => Math.max(latestMs, read.deliveredMs), 0)
  return history.isCreatedAfter(place, deliveredMs)
}

export const describeLoop = ({ member, offset, place, deliveries }: Loop): string =>
  `Client ${clientName(member.connection)} fetched offset ${offset} of ${partitionName(place)} repeatedly (${deliveries} times), and its group has not committed a later offset.`

/**
 * Finds the loops for both the diagnosis and the journal's warnings.
 *
 * @param sinceMs excludes the connections without a delivery after this monotonic time
 */
export function* findLoops<Place extends OwnedPartition>(
  places: readonly Place[],
  history: HistoryView,
  sinceMs = Number.NEGATIVE_INFINITY,
): Iterable<Loop<Place>> {
  const recoveries = new Map<MemberHistory, number>()
  for (const place of places) {
    const { owners, committed, lag } = place
    if (lag === 0) continue
    const readers = [...new Set(owners.flatMap((member) => history.readersFor(member, place)))]
      .filter(({ read }) => read.deliveredOffset >= 0 && read.deliveredMs > sinceMs)
      .sort((a, b) => b.read.deliveredMs - a.read.deliveredMs)
    // A consumer that reloads a topic on purpose also fetches the later offsets.
    const stuck = readers.find(({ read }) => read.repeatedOffset === read.highestFetchOffset)
    const offset = Math.max(committed ?? -1, stuck?.read.repeatedOffset ?? -1)
    const deliveries = deliveriesOf(offset, place, readers)
    const member = owners.at(-1)!
    const rebalances = Math.max(0, member.assignments - 1)
    if (offset < 0 || deliveries - rebalances < LOOP_DELIVERIES) continue
    if (offset !== committed && hasOtherSuspect(place, offset, places)) continue
    // A consumer can rewind all its partitions after a failure in one, as after an aborted transaction.
    const recoveredMs = recoveries.getOrInsertComputed(member, () =>
      lastRecoveredMs(member, places, history),
    )
    if (deliveriesOf(offset, place, readers, recoveredMs) < LOOP_DELIVERIES) continue
    yield { place, offset, member, deliveries, reader: stuck ?? readers[0]! }
  }
}

/** Notes records that a member retried before it moved on, as Spring's default error handler does. */
export function* retriedRecords(evidence: Evidence): Iterable<SubjectFinding> {
  const { history, nowMs } = evidence
  for (const place of evidence.consumed) {
    const member = place.owners.at(-1)!
    const isRetried = ({ read }: Reader): boolean =>
      read.repeats - (member.assignments - 1) >= MIN_RETRIES &&
      read.repeatedOffset < (place.committed ?? -1) &&
      nowMs - read.repeatedMs < PROBLEM_MS
    // Any one of these connections can belong to another group with the same client id.
    const readers = history
      .readersFor(member, place)
      .filter(({ read }) => read.deliveredOffset >= 0)
    if (readers.length === 0 || !readers.every(isRetried)) continue
    const { repeatedOffset, repeats, repeatedMs } = readers[0]!.read
    const text = `Client ${clientName(member.connection)} fetched offset ${repeatedOffset} of ${partitionName(place)} at least ${repeats + 1} times, last ${ago(evidence, repeatedMs)}. Its group then committed a later offset.`
    const links = { members: [member.memberId], record: recordAt(place, repeatedOffset) }
    yield about(groupSubject(member.groupId), finding('retried-record', text, links))
  }
}

/** Returns the time of a member's last successful retry in any of its partitions. */
function lastRecoveredMs(
  member: MemberHistory,
  places: readonly OwnedPartition[],
  history: HistoryView,
): number {
  let latestMs = NEVER
  for (const place of places.filter(({ owners }) => owners.includes(member))) {
    const times = history
      .readersFor(member, place)
      .filter(({ read }) => read.deliveredOffset >= 0)
      .map(({ read }) => read.recoveredMs(place.committed))
    // Any one of these connections can belong to another group with the same client id.
    if (times.length > 0) latestMs = Math.max(latestMs, Math.min(...times))
  }
  return latestMs
}

/** @param sinceMs counts only the recorded returns after this monotonic time */
function deliveriesOf(
  offset: number,
  { owners }: OwnedPartition,
  readers: readonly Reader[],
  sinceMs?: number,
): number {
  const reads = readers.map(({ read }) => read)
  const repeats = reads
    .filter((read) => read.repeatedOffset === offset)
    .map(({ repeats, repeatTimesMs }) =>
      sinceMs === undefined ? repeats : repeatTimesMs.filter((atMs) => atMs > sinceMs).length,
    )
    .reduce((sum, count) => sum + count, 0)
  const starts = reads.filter(
    (read) => read.startOffset === offset || read.repeatedOffset === offset,
  )
  // The other connections belong to other groups with the same client id.
  return repeats + Math.min(starts.length, owners.length)
}

/** Whether another group with the same client id has stopped exactly at the offset, or restarts more often. */
function hasOtherSuspect(
  place: OwnedPartition,
  offset: number,
  places: readonly OwnedPartition[],
): boolean {
  const clientOf = ({ owners }: OwnedPartition): string => owners.at(-1)!.connection.clientId
  return places
    .filter(
      (other) =>
        other !== place &&
        partitionName(other) === partitionName(place) &&
        clientOf(other) === clientOf(place),
    )
    .some(
      ({ committed, owners }) =>
        committed === offset ||
        ((committed ?? -1) < offset && owners.length >= place.owners.length),
    )
}
