import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listText } from '../../../../util/format.ts'
import { outsideLogText } from '../../../admin/inspect/outside-log.ts'
import { ago, type Evidence } from '../evidence/evidence.ts'
import type { GroupDetail, ReadPartition } from '../evidence/group-detail.ts'
import { hasUnknownLag, knownLag } from '../evidence/group-lag.ts'
import { clientName, endOf, isOpen } from '../evidence/history-view.ts'
import { namesOf } from '../evidence/rebalance.ts'
import { bySeverity, type Finding, finding } from '../rules/finding.ts'

/** Duration of a rebalance, or of a pause in acknowledgements, that is worth reporting. */
const INACTIVE_MS = 10_000
/** States in which the coordinator waits for members to rejoin. */
const WAITING: ReadonlySet<string> = new Set(['PreparingRebalance', 'CompletingRebalance'])

type GroupEvidence = Pick<Evidence, 'history' | 'nowMs'>

/** Reports the observations that affect a group's progress, most severe first. */
export function diagnoseGroup(group: GroupDetail, evidence: GroupEvidence): readonly Finding[] {
  const names = namesOf(
    new Map(group.members.map(({ memberId, clientId }) => [memberId, clientId])),
  )
  const context = { group, evidence, nameOf: (id: string) => names.get(id) ?? id }
  const rules =
    group.type === 'share'
      ? [emptyGroup, sharingFindings]
      : [
          emptyGroup,
          pendingRebalance,
          pendingRevocations,
          withoutAssignment,
          openTransactions,
          withoutCommittedOffset,
          outsideLog,
          skewedPartitions,
        ]
  const { coordinatorReports = [] } = group
  const reported = coordinatorReports.map(({ kind, text, ...links }) => finding(kind, text, links))
  return [...reported, ...rules.flatMap((rule) => rule(context))].sort(bySeverity)
}

interface DiagnosisContext {
  readonly group: GroupDetail
  readonly evidence: GroupEvidence
  readonly nameOf: (memberId: string) => string
}

/** Reports an empty group with lag. Consumers with manual assignment commit without being members. */
function emptyGroup({ group, evidence }: DiagnosisContext): readonly Finding[] {
  const { groupId, members, partitions } = group
  const lag = knownLag(partitions)
  if (members.length > 0 || lag === 0) return []
  const bound = partitions.some(hasUnknownLag) ? 'at least ' : ''
  const state = `The group has no members, and a lag of ${bound}${lag}.`
  const last = evidence.history.members
    .get(groupId)
    ?.toSorted((a, b) => endOf(a) - endOf(b))
    .at(-1)
  if (last?.leftMs === undefined) return [finding('no-members', state)]
  const reason = last.leaveReason ? `: “${last.leaveReason}”` : ''
  const text = `${state} ${clientName(last.connection)} left ${ago(evidence, last.leftMs)}${reason}.`
  return [finding('no-members', text)]
}

/** Reports a rebalance, and the members that it waits for. */
function pendingRebalance({ group, evidence, nameOf }: DiagnosisContext): readonly Finding[] {
  if (!WAITING.has(group.state)) return []
  const { history, nowMs } = evidence
  const joins = history.connections
    .filter((each) => isOpen(each) && each.pendingJoin?.groupId === group.groupId)
    .map(({ clientId, pendingJoin }) => ({ clientId, ...pendingJoin! }))
    .sort((a, b) => a.atMs - b.atMs)
  const [first] = joins
  if (first === undefined) return [finding('rebalancing', 'The group is rebalancing.')]
  // A static member, or a client before JoinGroup v4, first joins without a member id.
  const here = new Set(joins.map(({ memberId, clientId }) => memberId || clientId))
  const missing = group.members.filter(
    (each) => !here.has(each.memberId) && !here.has(each.clientId),
  )
  const memberNames = listText(missing.map(({ memberId }) => nameOf(memberId)))
  const waitMs = nowMs - first.atMs
  const state = `The group is rebalancing, and ${first.clientId} has waited ${formatDuration(waitMs)} to join.`
  const isKnown = missing.length > 0 && history.isRecorded
  const text = isKnown ? `${state} No JoinGroup request is pending from ${memberNames}.` : state
  return [finding(waitMs < INACTIVE_MS ? 'rebalancing' : 'long-rebalance', text)]
}

/** Reports the members of the consumer protocol that have not released their revoked partitions. */
function pendingRevocations({ group, evidence, nameOf }: DiagnosisContext): readonly Finding[] {
  const { history, nowMs } = evidence
  return group.members.flatMap(({ memberId }) => {
    const { revocation, rebalanceTimeoutMs = 0 } = history.member(group.groupId, memberId) ?? {}
    if (revocation === undefined || nowMs - revocation.atMs < INACTIVE_MS) return []
    const waitMs = nowMs - revocation.atMs
    const places = listText(revocation.partitions.map((each) => history.nameOf(each)))
    const text = `${nameOf(memberId)} has not acknowledged the revocation of ${places} for ${formatDuration(waitMs)}. The coordinator removes it in ${formatDuration(Math.max(0, rebalanceTimeoutMs - waitMs))}.`
    return finding('long-rebalance', text, { members: [memberId] })
  })
}

const hasMore = ({ lag, committed, highWatermark = 0, logStartOffset = 0 }: ReadPartition) =>
  committed === null ? highWatermark > logStartOffset : lag !== null && lag > 0

function openTransactions({ group: { partitions } }: DiagnosisContext): readonly Finding[] {
  const held = partitions.filter(
    ({ lastStableOffset = 0, highWatermark = 0 }) => lastStableOffset < highWatermark,
  )
  if (held.length === 0) return []
  const text = `A transaction is open in ${listText(held.map(partitionName))}. Consumers with isolation.level=read_committed cannot read past its first offset until it commits or aborts.`
  return [finding('open-transaction', text, { see: ['transactions'] })]
}

/** Ignores members without a subscription, such as Kafka Connect workers. */
function withoutAssignment({ group, nameOf }: DiagnosisContext): readonly Finding[] {
  const { members, partitions, state } = group
  const idle = members.filter(
    ({ subscription, assignment }) =>
      subscription.length > 0 && assignment.every((each) => each.partitions.length === 0),
  )
  if (state !== 'Stable' || idle.length === 0) return []
  const links = { members: idle.map(({ memberId }) => memberId) }
  const start = `${listText(links.members.map(nameOf))} ${idle.length === 1 ? 'has' : 'have'} no assigned partitions`
  const topics = new Set(idle.flatMap(({ subscription }) => subscription))
  const count = partitions.filter(({ topic }) => topics.has(topic)).length
  if (count === 0) {
    return [
      finding(
        'missing-topic',
        `${start}: the cluster's metadata does not list ${listText([...topics])}.`,
        links,
      ),
    ]
  }
  // The coordinator assigns a new topic's partitions at the next heartbeat.
  if (idle.length === members.length && group.type === 'consumer') return []
  const subscriptions = new Set(
    members.map(({ subscription }) => subscription.toSorted().join(', ')),
  )
  let detail = ''
  if (subscriptions.size > 1) {
    detail = `. The members subscribe to different topics (${listText([...subscriptions])})`
  } else if (members.length > count) {
    detail = `: ${members.length} members share ${count === 1 ? 'one partition' : `${count} partitions`}, and each partition is assigned to only one member`
  }
  return [finding('no-assignment', `${start}${detail}.`, links)]
}

function withoutCommittedOffset({
  group: { partitions, startOffsets },
}: DiagnosisContext): readonly Finding[] {
  const mayHaveSkipped = (place: ReadPartition): boolean =>
    (startOffsets?.[partitionName(place)] ?? Infinity) > (place.logStartOffset ?? 0)
  const unread = partitions
    .filter(
      (each) =>
        each.owner !== null && each.committed === null && !each.isLagUnreported && hasMore(each),
    )
    .filter(mayHaveSkipped)
  if (unread.length === 0) return []
  const text = `No offset is committed for ${listText(unread.map(partitionName))}. Without one, auto.offset.reset decides where a consumer starts.`
  return [finding('no-committed-offset', text)]
}

function outsideLog({ group: { partitions, members } }: DiagnosisContext): readonly Finding[] {
  return partitions.flatMap((place) => {
    const { topic, committed, logStartOffset = 0, highWatermark = Infinity } = place
    const state = outsideLogText(committed ?? -1, { logStartOffset, highWatermark })
    // A running member can have read the deleted records since this commit, as Kafka Streams has before a purge.
    if (state === undefined || (members.length > 0 && committed! < logStartOffset)) return []
    const text = `The group has committed offset ${committed} of ${partitionName(place)}: ${state}.`
    const facts = { unreadPartitions: [{ topic, partition: place.partition }] }
    return finding('commit-outside-log', text, { see: ['topics', topic], facts })
  })
}

/** Fewer records are too small a sample to show skew. */
const MANY_RECORDS = 100
/**
 * A partition is skewed if it has at least half of the records and this multiple of an even share.
 */
const SKEW_FACTOR = 1.6
/** With a smaller share, it needs this multiple of the records of every other partition. */
const LEAD_FACTOR = 2.5

/** Reports topics whose records are concentrated in one partition. */
function skewedPartitions({ group: { partitions } }: DiagnosisContext): readonly Finding[] {
  const sizeOf = ({ highWatermark = 0, logStartOffset = 0 }: ReadPartition) =>
    highWatermark - logStartOffset
  return [...new Set(partitions.map(({ topic }) => topic))].flatMap((topic) => {
    const all = partitions.filter((each) => each.topic === topic)
    if (all.some(({ leader }) => leader < 0)) return []
    const total = all.reduce((sum, each) => sum + sizeOf(each), 0)
    const most = all.reduce((a, b) => (sizeOf(b) > sizeOf(a) ? b : a))
    const share = sizeOf(most) / total
    const leads = all.every((each) => each === most || sizeOf(most) >= LEAD_FACTOR * sizeOf(each))
    const minShare = Math.max(leads ? 0.25 : 0.5, SKEW_FACTOR / all.length)
    if (total < MANY_RECORDS || all.length < 2 || share < minShare) return []
    const text = `${partitionName(most)} has ${Math.round(share * 100)} % of the offsets of ${topic}.`
    return [finding('skewed-partitions', text, { see: ['topics', topic] })]
  })
}

/** Returns the findings specific to share groups. */
function sharingFindings({ group, nameOf }: DiagnosisContext): readonly Finding[] {
  const { sharing, members, groupId } = group
  if (sharing === undefined) return []
  const { holdings, available, givenUp, maxDeliveries, passedOver } = sharing
  const found: Finding[] = []
  if (givenUp > 0) {
    const were = givenUp === 1 ? 'One record was' : `${givenUp} records were`
    const text = `${sharing.hasEvicted ? `At least ${were.toLowerCase()}` : were} delivered ${counted(maxDeliveries, 'time')} without being accepted, which is the delivery limit (\`share.delivery.count.limit\`).`
    found.push(finding('delivery-limit', text, { see: ['groups', groupId, 'records'] }))
  }
  for (const { memberId, records, forMs, leftMs } of holdings) {
    if (forMs < INACTIVE_MS) continue
    const text = `${nameOf(memberId)} has held ${counted(records, 'record')} for ${formatDuration(forMs)} without acknowledging. The acquisition lock expires in ${formatDuration(leftMs)}, and other members can then acquire the records.`
    found.push(
      finding('records-held', text, { members: [memberId], see: ['groups', groupId, 'records'] }),
    )
  }
  const without = members.filter((each) => holdings.every((one) => one.memberId !== each.memberId))
  const isExhausted = available === 0 && group.partitions.every(({ leader }) => leader >= 0)
  if (holdings.length > 0 && isExhausted && without.length > 0) {
    const memberNames = listText(holdings.map(({ memberId }) => nameOf(memberId)))
    const isAre = without.length === 1 ? 'is' : 'are'
    const text = `${listText(without.map((each) => nameOf(each.memberId)))} ${isAre} idle: all remaining records are acquired by ${memberNames}.`
    found.push(finding('all-acquired', text, { members: without.map(({ memberId }) => memberId) }))
  }
  if (passedOver.length > 0 && members.length > 0) {
    const places = passedOver.map(({ topic, partition }) => `\`${topic}-${partition}\``)
    const text = `The group's start offset is the end of ${listText(places)}, which \`share.auto.offset.reset\` has selected (default: \`latest\`).`
    found.push(finding('share-at-end', text, { see: ['groups', groupId] }))
  }
  return found
}
