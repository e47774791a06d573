// Compares the positions of current members with their commits and with the logs.

import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listText } from '../../../../util/format.ts'
import { type ConsumedPartition, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { isOpen, type Reader } from '../evidence/history-view.ts'
import { about, finding, groupSubject, type SubjectFinding } from '../rules/finding.ts'

/** It exceeds the longest default commit interval, which is Kafka Connect's 60 s. */
export const STALL_MS = 70_000
/** Duration of a pause in fetches or commits that is worth reporting. */
export const INACTIVE_MS = 10_000

/** Returns the open connections on which the owner of a partition may fetch it. */
export function currentReaders(place: ConsumedPartition, { history }: Evidence): readonly Reader[] {
  const owner = place.owners.at(-1)!
  if (!place.group.members.some(({ memberId }) => memberId === owner.memberId)) return []
  return history.readersFor(owner, place).filter(({ connection }) => isOpen(connection))
}

/** Notes members that have stopped fetching, or that fetch without committing. */
export function* idleMembers(evidence: Evidence): Iterable<SubjectFinding> {
  const { consumed, nowMs } = evidence
  for (const [member, places] of Map.groupBy(consumed, ({ owners }) => owners.at(-1)!)) {
    const { groupId, memberId, connection, progressMs, joinedMs } = member
    const placesWhere = (
      test: (reader: Reader, place: ConsumedPartition) => boolean,
    ): readonly ConsumedPartition[] =>
      places.filter((place) => {
        const readers = currentReaders(place, evidence)
        return place.lag !== 0 && readers.length > 0 && readers.every((each) => test(each, place))
      })
    const links = { members: [memberId] }
    const paused = placesWhere(
      (reader, place) =>
        isPaused(reader, nowMs) && reader.read.fetchOffset < place.lastStableOffset,
    )
    if (paused.length > 0 && nowMs - connection.lastMs < INACTIVE_MS) {
      const positions = paused.map((place) => describePosition(place, evidence))
      const text = `${connection.clientId} sends heartbeats, but does not fetch the records in ${listText(positions)}.`
      yield about(groupSubject(groupId), finding('not-fetching', text, links))
    }
    const uncommitted = placesWhere(
      (reader, place) =>
        !isPaused(reader, nowMs) &&
        !isHeldBack(reader, place) &&
        nowMs - uncommittedSinceMs(reader, place) >= STALL_MS,
    )
    const idleMs = nowMs - Math.max(progressMs, joinedMs)
    if (uncommitted.length > 0 && idleMs >= STALL_MS) {
      const text = `${connection.clientId} keeps fetching ${listText(uncommitted.map(partitionName))}, and has committed no progress for ${formatDuration(idleMs)}.`
      yield about(groupSubject(groupId), finding('not-committing', text, links))
    }
  }
}

/** Returns the time since which a consumer has had uncommitted records; infinite if it has none. */
function uncommittedSinceMs({ read }: Reader, place: ConsumedPartition): number {
  const committed = place.committed ?? -1
  if (read.deliveredOffset < 0 || committed >= read.nextOffset) return Number.POSITIVE_INFINITY
  // An idle consumer has had nothing to commit.
  return Math.max(read.firstDeliveredMs, committed >= read.resumedOffset ? read.resumedMs : 0)
}

/** A commit is more exact than a fetch, because a consumer can stop within a batch. */
function describePosition(place: ConsumedPartition, evidence: Evidence): string {
  if (place.committed !== null)
    return `${partitionName(place)} (committed offset ${place.committed})`
  const offsets = currentReaders(place, evidence).map(({ read }) => read.fetchOffset)
  return `${partitionName(place)} (last fetch at offset ${Math.min(...offsets)})`
}

/** Whether a consumer has committed into its last delivery, and an open transaction withholds the rest. */
const isHeldBack = ({ connection, read }: Reader, place: ConsumedPartition): boolean =>
  connection.isReadCommitted &&
  place.lastStableOffset < place.highWatermark &&
  (place.committed ?? -1) >= read.deliveredOffset

const isPaused = ({ connection, read }: Reader, nowMs: number): boolean =>
  nowMs - (read.isFetched ? connection.nextFetchMs : read.succeededMs) >= INACTIVE_MS

/** Finds members that skipped records because their offset was out of range. */
export function* skippedRecords(evidence: Evidence): Iterable<SubjectFinding> {
  for (const place of evidence.consumed) {
    const owner = place.owners.at(-1)!
    const reads = evidence.history.readersFor(owner, place).map(({ read }) => read)
    const startOffset = Math.min(...reads.map((read) => read.resetOffset))
    const skipped = startOffset - place.logStartOffset
    if (reads.length === 0 || skipped <= 0 || evidence.nowMs - owner.joinedMs > PROBLEM_MS) continue
    const start = `${owner.connection.clientId} continued at offset ${startOffset} of ${partitionName(place)}, after ${counted(skipped, 'earlier offset')}`
    const links = { members: [owner.memberId] }
    const subject = groupSubject(owner.groupId)
    const text = `${start}, because offset ${reads[0]!.outOfRangeOffset} was out of range.`
    yield about(subject, finding('offset-deleted', text, links))
  }
}
