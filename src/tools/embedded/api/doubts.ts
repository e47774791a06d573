// Finds the cases in which a lag of 0 does not show that the test's records were processed.

import { partitionName } from '../../../protocol/topic-partition.ts'
import { listed } from '../../../util/format.ts'
import type { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.ts'
import type { Reader } from '../../diagnostics/watch/fetch-watch.ts'
import type { Absence } from '../nodes/absentee.ts'
import { subscriptionsOf } from './condition-waiter.ts'
import { consumedTopics, type Evidence } from './remaining-lag.ts'
import type { PartitionEnd } from './test-records.ts'
import type { Progress } from './test-warnings.ts'

export interface Doubt {
  readonly text: string
  /** Whether a wait continues until its timeout, before it reports the doubt. */
  readonly canEnd: boolean
  readonly level: 'warnings' | 'notices'
}

/** @param topic the only topic that the wait covers */
export function findDoubts(
  evidence: Evidence,
  all: readonly Progress[],
  absences: readonly Absence[],
  topic?: string,
): readonly Doubt[] {
  const { records, deliveryWatch } = evidence
  const withoutMembers = all.filter(({ group }) => group.members.length === 0)
  const written = records.ofTest().filter((end) => end.topic === (topic ?? end.topic))
  const doubts = all.flatMap((each) => [
    ...obsoleteCommits(deliveryWatch, each, written),
    ...unstartedShares(each, written),
  ])
  if (topic !== undefined) return doubts
  doubts.push(
    ...sharedDeliveries(evidence, all, written),
    ...withoutMembers.flatMap((each) => uncommittedTopics(evidence, each, written)),
    ...all.flatMap((each) => rejoiningMembers(deliveryWatch, each, written)),
    ...absences.flatMap((each) => absentMember(each, all, written)),
  )
  return [...new Map(doubts.map((each) => [each.text, each])).values()]
}

function obsoleteCommits(
  watch: DeliveryWatch,
  { group: { groupId }, report }: Progress,
  written: readonly PartitionEnd[],
): Doubt[] {
  const committed = new Map(report.offsets.map((each) => [partitionName(each), each.offset]))
  const obsolete = written.filter((end) =>
    watch.isRepositioning(groupId, end, committed.get(partitionName(end))),
  )
  if (obsolete.length === 0) return []
  const names = obsolete.map(partitionName)
  const mayBeDeliberate = obsolete.every((end) => watch.mayBeDeliberate(groupId, end))
  const text = `Group ${groupId} may not have processed ${listed(names)}: its committed offset is its position from before the topic was recreated. Use the reset keep-topics, or create the consumer in each test`
  return [{ text, canEnd: true, level: mayBeDeliberate ? 'notices' : 'warnings' }]
}

/** A share group has no lag in a partition until its first fetch sets the start offset. */
function unstartedShares({ group, report }: Progress, written: readonly PartitionEnd[]): Doubt[] {
  if (group.type !== 'share') return []
  const started = new Set(report.offsets.map(partitionName))
  const topics = subscriptionsOf(group)
  const names = written
    .filter(({ topic }) => topics.includes(topic))
    .map(partitionName)
    .filter((name) => !started.has(name))
  if (names.length === 0) return []
  const text = `Group ${group.groupId} may not have processed ${listed(names)}: no member has fetched from there. Wait for the assignment before you produce`
  return [{ text, canEnd: true, level: 'notices' }]
}

/** A group without members has no subscription, so only its fetches show the topics that it has yet to commit. */
function uncommittedTopics(
  { records, deliveryWatch }: Evidence,
  progress: Progress,
  written: readonly PartitionEnd[],
): Doubt[] {
  const { groupId } = progress.group
  const committed = consumedTopics([progress])
  const others = written.filter(({ topic }) => !committed.has(topic))
  if (others.length === 0) return []
  const own = [...records.ends().values()]
    .filter(({ topic }) => committed.has(topic))
    .flatMap((end) => deliveryWatch.readersOf(groupId, end))
  const isFetched = (end: PartitionEnd): boolean =>
    own.length > 0 && own.every(({ connection }) => connection.positionIn(end))
  const topics = topicsOf(others.filter(isFetched))
  if (topics.length === 0) return []
  const text = `Group ${groupId} may not have processed ${listed(topics)}: its consumer has fetched from there, but committed nothing. Pass each topic that it commits to waitForProcessed`
  // A consumer after assign() can read reference data, which it never commits.
  const isBusy = ({ connection }: Reader): boolean =>
    connection.isOpen &&
    others.some((end) => {
      const position = connection.positionIn(end)
      return position?.isFetched && position.offset < end.highWatermark
    })
  return [{ text, canEnd: own.some(isBusy), level: 'notices' }]
}

/** A group's description lacks the subscriptions during a rebalance, and after its last session has expired. */
function rejoiningMembers(
  watch: DeliveryWatch,
  progress: Progress,
  written: readonly PartitionEnd[],
): Doubt[] {
  const { groupId, state } = progress.group
  if (state === 'Stable') return []
  // A member that a reset has removed is an absence.
  if (!watch.evidence.groups.get(groupId)?.hasMembers) return []
  const joined = watch.joinedTopics(groupId)
  const committed = consumedTopics([progress])
  const topics = topicsOf(written).filter((each) => joined.has(each) && !committed.has(each))
  if (topics.length === 0) return []
  const text = `Group ${groupId} may not have processed ${listed(topics)}: a consumer has not rejoined the group. Check whether its handler blocks`
  return [{ text, canEnd: true, level: 'notices' }]
}

/** If the broker has sent a record less often than groups have committed it, one of them has skipped it. */
function sharedDeliveries(
  { records, deliveryWatch }: Evidence,
  all: readonly Progress[],
  written: readonly PartitionEnd[],
): Doubt[] {
  if (all.length < 2) return []
  const commits = Map.groupBy(
    all.flatMap(({ group, report }) => report.offsets.map((each) => ({ ...each, group }))),
    partitionName,
  )
  for (const end of written) {
    const first = records.firstOffset(end)
    const claims = (commits.get(partitionName(end)) ?? [])
      .filter(
        ({ group, offset }) =>
          offset > first &&
          !deliveryWatch.hasChosenOffsets(group.groupId) &&
          deliveryWatch.evidence.deliberateOffset(group.groupId, end, offset) <= first,
      )
      .map(({ group }) => {
        const { sent } = deliveryWatch.deliveries(group, end)
        // An unbounded range stands for unknown deliveries.
        const runs = sent.filter(
          ({ from, endOffset }) => from <= first && first < endOffset && endOffset < Infinity,
        )
        return { groupId: group.groupId, runs }
      })
    const rivals = claims.filter((one) =>
      claims.some((other) => other !== one && other.runs.some((run) => one.runs.includes(run))),
    )
    if (new Set(rivals.flatMap(({ runs }) => runs)).size >= rivals.length) continue
    const text = `One of the groups ${listed(rivals.map(({ groupId }) => groupId))} skipped ${partitionName(end)}@${first}. Give each consumer its own client id to see which`
    return [{ text, canEnd: false, level: 'notices' }]
  }
  return []
}

/** The other members of its group process the records of the topics that they share with it. */
function absentMember(
  { groupId, topics, state }: Absence,
  all: readonly Progress[],
  written: readonly PartitionEnd[],
): Doubt[] {
  const covered = consumedTopics(all.filter(({ group }) => group.groupId === groupId))
  const mayRead = (topic: string): boolean =>
    topics.size === 0 ? covered.size === 0 : topics.has(topic)
  const unread = topicsOf(written).filter((topic) => mayRead(topic) && !covered.has(topic))
  if (unread.length === 0) return []
  const text = `Group ${groupId} may not have processed ${listed(unread)}: a member has neither rejoined nor left since the reset. Close that consumer before the reset, or use keep-topics`
  const canEnd = state !== 'lost'
  return [{ text, canEnd, level: 'notices' }]
}

const topicsOf = (ends: readonly PartitionEnd[]): string[] => [
  ...new Set(ends.map(({ topic }) => topic)),
]
