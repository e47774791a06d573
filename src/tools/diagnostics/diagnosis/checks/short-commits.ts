import { partitionName } from '../../../../protocol/topic-partition.ts'
import { formatDuration, listText } from '../../../../util/format.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import {
  type ConsumedPartition,
  type Evidence,
  PROBLEM_MS,
  recordAt,
} from '../evidence/evidence.ts'
import { endOf } from '../evidence/history-view.ts'
import { about, finding, groupSubject, type SubjectFinding } from '../rules/finding.ts'
import { currentReaders, INACTIVE_MS, STALL_MS } from './progress.ts'

/** Finds members that have fetched everything, and then committed the offset of each last record. */
export function* shortCommits(evidence: Evidence): Iterable<SubjectFinding> {
  const committed = evidence.consumed.filter(
    (each) => each.committed !== null && each.highWatermark > 0,
  )
  for (const [member, places] of Map.groupBy(committed, ({ owners }) => owners.at(-1)!)) {
    if (evidence.nowMs - endOf(member) > PROBLEM_MS || places.some(({ lag }) => lag !== 1)) continue
    const detail = describeIdleTime(member, places, evidence) ?? describeRestarts(places, evidence)
    if (detail === undefined) continue
    const offsets = places.map((each) => `offset ${each.committed} of ${partitionName(each)}`)
    const text = `${member.connection.clientId} has fetched all records and committed ${listText(offsets)}. ${detail}`
    const links = {
      members: [member.memberId],
      record: recordAt(places[0]!, places[0]!.committed!),
    }
    yield about(groupSubject(member.groupId), finding('commit-one-short', text, links))
  }
}

/** Returns a sentence if the member had enough time to commit its last records. */
function describeIdleTime(
  member: MemberHistory,
  places: readonly ConsumedPartition[],
  evidence: Evidence,
): string | undefined {
  const { history, nowMs } = evidence
  const hasEnded = endOf(member) <= nowMs
  if (hasEnded && !isOwnCommit(member, places)) return undefined
  const hasFetchedAll = places.every((place) => {
    const readers = hasEnded ? history.readersFor(member, place) : currentReaders(place, evidence)
    return readers.some(
      ({ read }) =>
        read.fetchOffset === place.highWatermark && read.deliveredMs <= member.progressMs,
    )
  })
  // Java and librdkafka fetch in the background, so a slow handler can still have one last record.
  const mayBeProcessing = places.length === 1 && member.connection.software !== 'unknown'
  const idleMs = Math.min(nowMs, endOf(member)) - member.progressMs
  if (!hasFetchedAll || idleMs < (mayBeProcessing ? STALL_MS : INACTIVE_MS)) return undefined
  return `The lag has remained 1 in each partition for ${formatDuration(nowMs - member.progressMs)}.`
}

/** Returns a sentence if successive members received the last records, and repeated the commit. */
function describeRestarts(
  places: readonly ConsumedPartition[],
  { history }: Evidence,
): string | undefined {
  const hasRepeated = (member: MemberHistory, place: ConsumedPartition): boolean =>
    history
      .readersFor(member, place)
      .some(
        ({ read }) =>
          read.startOffset === place.committed &&
          read.deliveredMs >= member.joinedMs &&
          read.deliveredMs <= member.progressMs,
      )
  const { length } = places[0]!.owners
    // Java also commits an unchanged position automatically, as after a deserialization error.
    .filter(({ connection }) => connection.software !== 'apache-kafka-java')
    .filter(
      (member) =>
        isOwnCommit(member, places) && places.every((place) => hasRepeated(member, place)),
    )
  if (length < 2) return undefined
  return `${length} members in succession received the last record again, and repeated that commit.`
}

/** Whether a member's last commit matches one or all of the offsets, which a tool can have reset since. */
const isOwnCommit = ({ offsetSum }: MemberHistory, places: readonly ConsumedPartition[]): boolean =>
  places.some(({ committed }) => committed === offsetSum) ||
  places.reduce((sum, { committed }) => sum + committed!, 0) === offsetSum
