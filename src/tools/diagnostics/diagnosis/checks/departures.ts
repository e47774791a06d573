// Explains members that have left their group or disconnected.

import { partitionName } from '../../../../protocol/topic-partition.ts'
import { formatDuration } from '../../../../util/format.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import { NEVER } from '../../history/read-history.ts'
import {
  ago,
  type ConsumedPartition,
  type Evidence,
  PROBLEM_MS,
  recordAt,
} from '../evidence/evidence.ts'
import { endOf, isOpen, type Reader } from '../evidence/history-view.ts'
import { about, finding, groupSubject, type SubjectFinding } from '../rules/finding.ts'
import { unlessRestarted } from './member-recovery.ts'
import { codecAdvice, newCodec } from './new-codec.ts'
import { STALL_MS } from './progress.ts'

/** Time in ms in which a consumer that closes ends its connections, or one that fails exits. */
const CLOSE_MS = 2000
/** The default `auto.commit.interval.ms`. A commit can follow the last poll by this time. */
const AUTO_COMMIT_MS = 5000
const POLL_TIMEOUT_REASON = /poll timeout|max\.poll\.interval/i
const INFERRED_POLL_TIMEOUT: SubjectFinding['advice'] = {
  title: 'Consumer may have exceeded its poll interval',
  cause:
    'It left the group without a reason, one `max.poll.interval.ms` after it had received records. librdkafka does that if the application does not poll.',
}
const CLOSED: SubjectFinding['advice'] = {
  cause: 'It left the group with uncommitted records, which the next member receives again.',
  remedy: 'If these records should be processed now, start a consumer.',
}

export function* exceededPollIntervals(evidence: Evidence): Iterable<SubjectFinding> {
  for (const [groupId, members] of evidence.history.members) {
    const member = members.findLast((each) => hasExceededPollInterval(each, evidence))
    if (member === undefined) continue
    const { connection, leftMs, leaveReason, rebalanceTimeoutMs } = member
    const { clientId } = connection
    const how = leaveReason
      ? `with the reason “${leaveReason}”`
      : 'with unfinished records, and stayed connected'
    const text = `Client ${clientId} left the group ${ago(evidence, leftMs!)} ${how}. Its \`max.poll.interval.ms\` is ${rebalanceTimeoutMs}.`
    const found = about(
      groupSubject(groupId),
      finding('poll-interval-exceeded', text, { clientId }),
    )
    const advice = leaveReason ? undefined : INFERRED_POLL_TIMEOUT
    yield* unlessRestarted({ ...found, advice }, member, 'rebalanceTimeoutMs', evidence)
  }
}

function hasExceededPollInterval(
  member: MemberHistory,
  { nowMs, consumed, history }: Evidence,
): boolean {
  const { leftMs, leaveReason, rebalanceTimeoutMs, connection, progressMs } = member
  if (leftMs === undefined || nowMs - leftMs > PROBLEM_MS) return false
  if (leaveReason) return POLL_TIMEOUT_REASON.test(leaveReason)
  // librdkafka sends no reason. Unlike a consumer that closes, it stays connected.
  if ((connection.closedMs ?? nowMs) - leftMs < CLOSE_MS / 2) return false
  const polledMs = leftMs - rebalanceTimeoutMs
  if (polledMs < member.joinedMs || progressMs > polledMs + AUTO_COMMIT_MS + CLOSE_MS) return false
  // A consumer that unsubscribes after an idle period has no work left, and leaves at any time.
  const isAtLastPoll = (ms: number): boolean => ms <= polledMs && polledMs - ms < CLOSE_MS
  return consumed
    .filter(({ owners }) => owners.includes(member))
    .some((place) =>
      history.readersFor(member, place).some(({ read }) => {
        if (read.deliveredOffset < 0 || read.firstDeliveredMs > polledMs) return false
        const isUnfinished = Boolean(place.lag) && place.committed! < read.highestFetchOffset
        return (
          isUnfinished ||
          [read.firstDeliveredMs, read.deliveredMs, member.assignedMs].some(isAtLastPoll)
        )
      }),
    )
}

/** Finds partitions whose last owner received records, and ended without committing them. */
export async function* abandonedBatches(evidence: Evidence): AsyncIterable<SubjectFinding> {
  for (const place of evidence.consumed) {
    const member = place.owners.at(-1)!
    const ageMs = evidence.nowMs - endOf(member)
    // A member can reconnect.
    const minAgeMs = member.leftMs === undefined ? CLOSE_MS : 0
    if (ageMs < minAgeMs || ageMs > PROBLEM_MS || place.lag === 0) continue
    // A broker that stops closes the connections of running consumers.
    if (member.leftMs === undefined && !member.connection.isClosedByClient) continue
    const reader = uncommittedRead(member, place, evidence)
    if (reader === undefined || wasReset(member, place, evidence)) continue
    const found = await explainDeparture(place, reader, evidence)
    if (found.rule === 'left-uncommitted' && commitsOnlyOtherTopics(place)) continue
    yield about(groupSubject(place.group.groupId), found)
  }
}

/** Such a group can store its position elsewhere, as Quix Streams does for a changelog topic. */
function commitsOnlyOtherTopics({ group, topic }: ConsumedPartition): boolean {
  const committed = group.partitions.filter((each) => each.committed !== null)
  return committed.length > 0 && committed.every((each) => each.topic !== topic)
}

/** Whether the group's offset was reset or deleted after a member's last commit. */
function wasReset(member: MemberHistory, place: ConsumedPartition, { history }: Evidence): boolean {
  // Without progress, its commits were rejected.
  if (member.progressMs === NEVER) return false
  const commits = history.connections
    .filter((each) => each === member.connection || each.memberIds.has(member.memberId))
    .flatMap(({ lookups }) => [...(lookups.groups.get(member.groupId)?.offsets.values() ?? [])])
    .filter((each) => history.nameOf(each) === partitionName(place))
    .flatMap(({ committed }) => committed ?? [])
  return commits.length > 0 && Math.max(...commits) !== place.committed
}

/** Returns the connection on which a former member received records after the committed offset. */
function uncommittedRead(
  member: MemberHistory,
  place: ConsumedPartition,
  evidence: Evidence,
): Reader | undefined {
  const committed = place.committed ?? -1
  const readers = evidence.history.readersFor(member, place)
  const mayHaveReceivedNothing = readers.some(
    ({ read }) => read.firstMs >= member.joinedMs && read.deliveredOffset === NEVER,
  )
  if (mayHaveReceivedNothing && sharesClientId(member, place, evidence)) return undefined
  return readers
    .filter(({ read }) => read.deliveredMs >= member.joinedMs && read.deliveredMs <= endOf(member))
    .filter(({ read }) => read.deliveredOffset >= committed || read.highestFetchOffset > committed)
    .filter(({ connection }) => !isOpen(connection) || member.leftMs !== undefined)
    .sort((a, b) => a.read.highestFetchOffset - b.read.highestFetchOffset)[0]
}

/** Whether another group reads a partition with a member's client id. */
const sharesClientId = (
  member: MemberHistory,
  place: ConsumedPartition,
  { consumed }: Evidence,
): boolean =>
  consumed.some(
    (other) =>
      other !== place &&
      other.topic === place.topic &&
      other.partition === place.partition &&
      other.owners.some(({ connection }) => connection.clientId === member.connection.clientId),
  )

async function explainDeparture(
  place: ConsumedPartition,
  { connection, read }: Reader,
  evidence: Evidence,
): Promise<Omit<SubjectFinding, 'subject'>> {
  const { owners, committed } = place
  const member = owners.at(-1)!
  const { clientId } = connection
  const isSudden = endOf(member) - read.deliveredMs < CLOSE_MS + AUTO_COMMIT_MS
  const hasStopped =
    isSudden &&
    read.highestFetchOffset === read.deliveredOffset &&
    (committed ?? -1) <= read.deliveredOffset
  const codec = hasStopped ? await newCodec(place, { connection, read }, evidence) : undefined
  const offset =
    codec === undefined ? Math.max(committed ?? 0, read.startOffset) : read.deliveredOffset
  const how = member.leftMs === undefined ? 'disconnected' : 'left the group'
  const omission = member.progressMs === NEVER ? 'a commit' : 'committing a later offset'
  const text = `Client ${clientId} received ${codec ? `a ${codec} batch` : 'records'} at offset ${offset} of ${partitionName(place)}, and ${how} ${ago(evidence, endOf(member))} without ${omission}.`
  const links = { clientId, record: recordAt(place, offset) }
  const advice = codec === undefined ? undefined : codecAdvice(codec)
  // A consumer that only inspects or reloads a topic has no committed offset, and closes normally.
  const attempts = owners.filter(
    (each) =>
      (committed !== null || hasCrashed(each)) &&
      uncommittedRead(each, place, evidence)?.read.startOffset === offset,
  )
  const hasFetchedOn = read.highestFetchOffset > offset
  if (attempts.length > 1) {
    // A reader that never commits can be stopped by a signal after it has read everything.
    const rule = committed === null && hasFetchedOn ? 'left-uncommitted' : 'abandoned-batch'
    const repeated = `${text} ${attempts.length} members in succession have ended there.`
    return { ...finding(rule, repeated, links), advice }
  }
  // A single exit may be intended.
  const hasClosed = member.leftMs !== undefined && (member.progressMs !== NEVER || hasFetchedOn)
  return {
    ...finding('left-uncommitted', text, links),
    advice: advice ?? (hasClosed ? CLOSED : undefined),
  }
}

/** Static members and Kafka Streams also close without leaving. */
const hasCrashed = ({ leftMs, isStatic, connection }: MemberHistory): boolean =>
  leftMs === undefined &&
  connection.isClosedByClient &&
  !isStatic &&
  !connection.clientId.includes('-StreamThread-')

/** Finds empty groups with lag whose last member has not closed normally. */
export function* exitedConsumers({ consumed, history, nowMs }: Evidence): Iterable<SubjectFinding> {
  for (const place of consumed) {
    const { group, committed, lag } = place
    const member = history.members.get(group.groupId)!.at(-1)!
    const ageMs = nowMs - endOf(member)
    if (group.members.length > 0 || !lag || !hasCrashed(member)) continue
    if (ageMs < STALL_MS || ageMs > PROBLEM_MS) continue
    const { clientId } = member.connection
    const text = `Client ${clientId} disconnected ${formatDuration(ageMs)} ago without leaving the group, which has a lag of ${lag} in ${partitionName(place)}.`
    yield about(
      groupSubject(group.groupId),
      finding('no-progress', text, { clientId, record: recordAt(place, committed!) }),
    )
  }
}
