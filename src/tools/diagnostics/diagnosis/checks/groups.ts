import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listText } from '../../../../util/format.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import { ago, type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import type { GroupDetail } from '../evidence/group-detail.ts'
import { knownLag, partitionLag } from '../evidence/group-lag.ts'
import { COMMAND_CLIENT_ID, endOf } from '../evidence/history-view.ts'
import {
  about,
  type Finding,
  finding,
  groupSubject,
  type Subject,
  type SubjectFinding,
} from '../rules/finding.ts'
import { separateGroups } from '../rules/remedies/consumers.ts'
import { diagnoseGroup } from './group-diagnosis.ts'
import { unlessRecovered } from './member-recovery.ts'
import { hasKeys } from './partitioners.ts'

/** Partitions have no owner between the two rounds of a cooperative rebalance. */
const SETTLE_MS = 10_000
const REJOIN_WINDOW_MS = 60_000
/** A manual or rolling restart causes a second join of each instance. */
const MAX_JOINS_PER_INSTANCE = 2
const CLOCK_ADVANCED: SubjectFinding['advice'] = {
  cause:
    'The virtual clock was advanced beyond the session timeout, but clients send heartbeats in system time.',
  remedy: 'Wait until the consumer has rejoined, or close it before you advance the clock.',
}
const MIXED_SUBSCRIPTIONS: SubjectFinding['advice'] = {
  cause:
    'The members subscribe to different topics. Some libraries, such as kafkajs, assign only the topics of the group leader.',
  remedy: separateGroups,
}

export async function* groupStates(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const { groups, expiredMembers = [], isClockVirtual } = evidence
  for (const group of groups) {
    const { groupId } = group
    const hasExpired = expiredMembers.some((each) => each.groupId === groupId)
    for (const found of diagnoseGroup(group, evidence)) {
      // Without keys, producers stay on one partition until a batch is full (KIP-794).
      if (found.rule === 'skewed-partitions' && !(await hasKeys(found.see![1]!, evidence))) continue
      if (found.rule !== 'session-expired')
        yield* unlessRecovered(about(subjectOf(found, group), found), evidence)
      else if (!hasExpired)
        yield* unlessRecovered(expiredSession(groupId, found, isClockVirtual), evidence)
    }
  }
}

/** A finding about a topic merges with those of other groups, and with the topic's failed lookups. */
function subjectOf(
  { rule, see, members: affected }: Finding,
  { groupId, members }: GroupDetail,
): Subject {
  if (rule === 'skewed-partitions') return { kind: 'Topic', name: see![1]!, groups: [groupId] }
  if (rule !== 'missing-topic') return groupSubject(groupId)
  const { subscription } = members.find(({ memberId }) => affected!.includes(memberId))!
  return { kind: 'Topic', name: subscription[0]!, groups: [groupId] }
}

function expiredSession(groupId: string, found: Finding, isClockVirtual = false): SubjectFinding {
  return {
    ...about(groupSubject(groupId), found),
    advice: isClockVirtual ? CLOCK_ADVANCED : undefined,
  }
}

export function* expiredSessions({
  expiredMembers = [],
  isClockVirtual,
}: Evidence): Iterable<SubjectFinding> {
  for (const { groupId, memberId, timeoutMs, ageMs, isConnected } of expiredMembers) {
    const state = isConnected
      ? 'Its client is still connected, and has not rejoined.'
      : 'Its client had not rejoined when the broker closed the connection.'
    const text = `The session of member ${memberId} in group ${groupId} expired: no heartbeat arrived within the session timeout of ${timeoutMs} ms. That was ${formatDuration(ageMs)} ago. ${state}`
    yield expiredSession(
      groupId,
      finding('session-expired', text, { members: [memberId] }),
      isClockVirtual,
    )
  }
}

/** Notes client ids with which members repeatedly join and leave. */
export function* repeatedJoins({ groups, history, nowMs }: Evidence): Iterable<SubjectFinding> {
  // The members have to restart for a reset of the offsets.
  const resets = history.connections.filter(
    ({ clientId, memberIds, groupIds }) =>
      clientId === COMMAND_CLIENT_ID && memberIds.size === 0 && groupIds.size > 0,
  )
  for (const { groupId } of groups) {
    const resetTimes = resets
      .filter(({ groupIds }) => groupIds.has(groupId))
      .map(({ openedMs }) => openedMs)
    const sinceMs = Math.max(nowMs - REJOIN_WINDOW_MS, ...resetTimes)
    const recent = (history.members.get(groupId) ?? []).filter(({ joinedMs }) => joinedMs > sinceMs)
    for (const [clientId, joins] of Map.groupBy(recent, ({ connection }) => connection.clientId)) {
      if (joins.length <= MAX_JOINS_PER_INSTANCE * countInstances(joins)) continue
      const firstMs = Math.min(...joins.map(({ joinedMs }) => joinedMs))
      const text = `${clientId} has joined the group ${joins.length} times within ${formatDuration(nowMs - firstMs)}.`
      yield about(
        groupSubject(groupId),
        finding('repeated-joins', text, { clientId, see: ['groups', groupId, 'rebalances'] }),
      )
    }
  }
}

/** Returns the largest number of these members that were connected at the same time. */
function countInstances(members: readonly MemberHistory[]): number {
  const counts = members.map(({ joinedMs }) => {
    const present = members.filter((each) => each.joinedMs <= joinedMs && endOf(each) >= joinedMs)
    return new Set(present.map(({ connection }) => connection)).size
  })
  return Math.max(1, ...counts)
}

/** Finds unread partitions that the leader of a classic group has assigned to no subscriber. */
export function* unownedPartitions(evidence: Evidence): Iterable<SubjectFinding> {
  for (const group of evidence.groups) {
    const { members, type, state } = group
    if (type !== 'classic' || state !== 'Stable') continue
    const subscribersOf = (topic: string) =>
      members.filter(({ subscription }) => subscription.includes(topic))
    const unowned = group.partitions.filter((each) => {
      const subscribers = subscribersOf(each.topic)
      if (subscribers.length === 0 || !partitionLag(each)) return false
      // A client ignores the partitions of a topic that it does not subscribe to.
      if (each.owner !== null) return subscribers.every(({ memberId }) => memberId !== each.owner)
      return isSettled(group, evidence) || isOmitted(each.topic, group)
    })
    for (const own of Map.groupBy(unowned, ({ topic }) => topic).values())
      yield explainUnowned(own, group, evidence)
  }
}

/** @param unowned partitions of one topic */
function explainUnowned(
  unowned: GroupDetail['partitions'],
  { groupId, members }: GroupDetail,
  { history }: Evidence,
): SubjectFinding {
  const { topic } = unowned[0]!
  const subscribers = members.filter(({ subscription }) => subscription.includes(topic))
  const subscriptions = new Set(
    members.map(({ subscription }) => subscription.toSorted().join(', ')),
  )
  const isMixed = subscribers.length < members.length
  const last = history.members.get(groupId)?.at(-1)
  const isNew = (partition: number): boolean =>
    last !== undefined && history.isCreatedAfter({ topic, partition }, last.assignedMs)
  const areNew = unowned.every(({ partition }) => isNew(partition))
  const change = isNew(0) ? 'The topic was created' : 'The partition count was increased'
  const sentences = [
    `No subscriber is assigned ${listText(unowned.map(partitionName))}, with ${counted(knownLag(unowned), 'unread record')}.`,
    areNew && `${change} after the group's last assignment.`,
    isMixed && `The members subscribe to different topics (${listText([...subscriptions])}).`,
  ]
  const found = finding('unowned-partition', sentences.filter(Boolean).join(' '), {
    see: ['topics', topic],
    members: subscribers.map(({ memberId }) => memberId),
  })
  const isKafkajs = last?.subscription !== undefined
  const advice = isMixed && (isKafkajs || !areNew) ? MIXED_SUBSCRIPTIONS : undefined
  return { ...about(groupSubject(groupId), found), advice }
}

/** Finds unread topics that a kafkajs leader had not assigned when their last subscriber exited. */
export function* formerlyUnownedTopics(evidence: Evidence): Iterable<SubjectFinding> {
  for (const group of evidence.groups) {
    const subscriptions = (evidence.history.members.get(group.groupId) ?? []).flatMap((member) =>
      (member.subscription ?? []).map((topic) => [topic, member] as const),
    )
    for (const [topic, member] of new Map(subscriptions)) {
      const { leaderSubscription, connection } = member
      if (leaderSubscription === undefined || leaderSubscription.includes(topic)) continue
      const ageMs = evidence.nowMs - endOf(member)
      if (ageMs < 0 || ageMs > PROBLEM_MS || hasSuccessor(member, topic, evidence)) continue
      const unread = unreadPartitions(topic, group, evidence)
      if (unread.length === 0) continue
      const { clientId } = connection
      const text = `No subscriber was assigned ${listText(unread)} when client ${clientId} exited ${ago(evidence, endOf(member))}. The group leader subscribed only to ${listText(leaderSubscription)}.`
      const found = finding('unowned-partition', text, { clientId, see: ['topics', topic] })
      yield { ...about(groupSubject(group.groupId), found), advice: MIXED_SUBSCRIPTIONS }
    }
  }
}

/** Whether a later member was assigned the topic. The remedy moves it to another group. */
const hasSuccessor = (member: MemberHistory, topic: string, { consumed }: Evidence): boolean =>
  consumed.some(
    (place) =>
      place.topic === topic && place.owners.some(({ joinedMs }) => joinedMs > endOf(member)),
  )

function unreadPartitions(
  topic: string,
  group: GroupDetail,
  { topics }: Evidence,
): readonly string[] {
  const lags = new Map(group.partitions.map((each) => [partitionName(each), each.lag]))
  return (topics.get(topic) ?? [])
    .filter(({ highWatermark, logStartOffset }) => highWatermark > logStartOffset)
    .map(partitionName)
    .filter((name) => lags.get(name) !== 0)
}

/** Whether no further round of a rebalance is due. */
function isSettled({ groupId }: GroupDetail, { history, nowMs }: Evidence): boolean {
  const last = history.members.get(groupId)?.at(-1)
  return last !== undefined && nowMs - last.assignedMs >= SETTLE_MS
}

/** Whether no partition of a topic is assigned, and only some members subscribe to it. */
const isOmitted = (topic: string, { members, partitions }: GroupDetail): boolean =>
  members.some(({ subscription }) => !subscription.includes(topic)) &&
  partitions.every((each) => each.topic !== topic || each.owner === null)
