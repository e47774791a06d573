import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, formatDuration, listText } from '../../../../util/format.ts'
import type { Exchange } from '../../../capture/exchange.ts'
import { MEMBERSHIP_APIS, possibleSenders, rivalsOf } from '../../attribution.ts'
import type { GroupDetail, ReadPartition } from '../evidence/group-detail.ts'
import { groupExchanges, memberIdOf } from '../evidence/group-exchanges.ts'
import { hasUnknownLag, knownLag } from '../evidence/group-lag.ts'
import {
  assignedMembers,
  type CapturedReader,
  type GroupTraffic,
} from '../evidence/group-traffic.ts'
import { namesOf } from '../evidence/rebalance.ts'
import { bySeverity, type Finding, finding } from '../rules/finding.ts'

/** Duration of a rebalance, or of a pause in fetches or acknowledgements, that is worth reporting. */
const INACTIVE_MS = 10_000
/** States in which the coordinator waits for members to rejoin. */
const WAITING: ReadonlySet<string> = new Set(['PreparingRebalance', 'CompletingRebalance'])

/** Reports the observations that affect a group's progress, most severe first. */
export function diagnoseGroup(group: GroupDetail, traffic: GroupTraffic): readonly Finding[] {
  const context = createContext(group, traffic)
  const rules =
    group.type === 'share'
      ? [emptyGroup, sharingFindings]
      : [
          emptyGroup,
          pendingRebalance,
          notFetching,
          idleConnection,
          withoutAssignment,
          openTransactions,
          withoutCommittedOffset,
          skewedPartitions,
        ]
  const { coordinatorReports = [] } = group
  const reported = coordinatorReports.map(({ kind, text, ...links }) => finding(kind, text, links))
  return [...reported, ...rules.flatMap((rule) => rule(context))].sort(bySeverity)
}

function createContext(group: GroupDetail, traffic: GroupTraffic): DiagnosisContext {
  const names = namesOf(
    new Map(group.members.map(({ memberId, clientId }) => [memberId, clientId] as const)),
  )
  return { group, traffic, nameOf: (id) => names.get(id) ?? id }
}

interface DiagnosisContext {
  readonly group: GroupDetail
  readonly traffic: GroupTraffic
  readonly nameOf: (memberId: string) => string
}

const ago = ({ nowMs }: GroupTraffic, { atMs }: Exchange): string =>
  `${formatDuration(nowMs - atMs)} ago`

/** Reports an empty group with lag. Consumers with manual assignment commit without being members. */
function emptyGroup({ group, traffic }: DiagnosisContext): readonly Finding[] {
  const { groupId, members, partitions } = group
  const lag = knownLag(partitions)
  if (members.length > 0 || lag === 0) return []
  const bound = partitions.some(hasUnknownLag) ? 'at least ' : ''
  const state = `The group has no members, and a lag of ${bound}${lag}.`
  const last = traffic.requestsOf(groupId).findLast(({ api }) => api !== 'OffsetFetch')
  if (last === undefined) return [finding('no-members', state)]
  const [leave] = last.api === 'LeaveGroup' ? groupExchanges([last], groupId) : []
  const reason = leave?.api === 'LeaveGroup' && leave.request.members[0]?.reason
  const text = `${state} Its last captured request was ${last.api} from ${last.clientId || 'a client without an id'}, ${ago(traffic, last)}${reason ? `: “${reason}”` : ''}.`
  return [finding('no-members', text, { exchange: last.number })]
}

/** Reports a rebalance, and the members that it waits for. */
function pendingRebalance({ group, traffic, nameOf }: DiagnosisContext): readonly Finding[] {
  if (!WAITING.has(group.state)) return []
  const joining = traffic
    .requestsOf(group.groupId)
    .filter(({ api, outcome }) => api === 'JoinGroup' && outcome === 'waiting')
  const [first] = joining
  if (first === undefined) return [finding('rebalancing', 'The group is rebalancing.')]
  // A static member, or a client before JoinGroup v4, first joins without a member id.
  const here = new Set(joining.map((each) => memberIdOf(each) ?? each.clientId))
  const missing = group.members.filter(
    (each) => !here.has(each.memberId) && !here.has(each.clientId),
  )
  const memberNames = listText(missing.map(({ memberId }) => nameOf(memberId)))
  const waitMs = traffic.nowMs - first.atMs
  const state = `The group is rebalancing, and ${first.clientId} has waited ${formatDuration(waitMs)} to join.`
  const text =
    missing.length === 0
      ? state
      : `${state} The capture has no pending JoinGroup request from ${memberNames}.`
  return [
    finding(waitMs < INACTIVE_MS ? 'rebalancing' : 'long-rebalance', text, {
      exchange: first.number,
    }),
  ]
}

/** Reports members that have lag but do not fetch. They may be processing earlier records. */
function notFetching({ group, traffic, nameOf }: DiagnosisContext): readonly Finding[] {
  const { nowMs, completeSinceMs } = traffic
  return assignedMembers(group).flatMap((member, _, members) => {
    const { memberId, clientId } = member
    const behind = group.partitions.filter((each) => each.owner === memberId && hasMore(each))
    const fetches = traffic.fetchesOf(member, members)
    if (behind.length === 0 || fetches.some(({ outcome }) => outcome === 'waiting')) return []
    const requests = traffic.requestsOf(group.groupId)
    const isOwn = (each: Exchange): boolean =>
      each.clientId === clientId && memberIdOf(each) === memberId
    const last = fetches.at(-1)
    const fetchedMs = (last?.atMs ?? 0) + (last?.durationMs ?? 0)
    const idleMs = nowMs - Math.max(completeSinceMs, fetchedMs, requests.find(isOwn)?.atMs ?? 0)
    if (idleMs < INACTIVE_MS) return []
    const heartbeat = requests.findLast((each) => MEMBERSHIP_APIS.has(each.api!) && isOwn(each))
    const commit = requests.findLast((each) => each.api === 'OffsetCommit' && isOwn(each))
    const sentences = [
      `${nameOf(memberId)} has not fetched in the last ${formatDuration(idleMs)}, and its group has not committed the end of ${listText(behind.map(withCommittedOffset))}.`,
      heartbeat
        ? `Its last heartbeat was ${ago(traffic, heartbeat)}.`
        : 'It sent no heartbeat in that time.',
      ...(commit ? [`Its last OffsetCommit request was ${ago(traffic, commit)}.`] : []),
    ]
    return [
      finding('not-fetching', sentences.join(' '), { members: [memberId], exchange: last?.number }),
    ]
  })
}

const withCommittedOffset = (place: ReadPartition): string =>
  place.committed === null
    ? partitionName(place)
    : `${partitionName(place)} (committed offset ${place.committed})`

/** Reports an idle connection that may belong to a member with lag, or to another consumer with its client id. */
function idleConnection({ group, traffic, nameOf }: DiagnosisContext): readonly Finding[] {
  const open = traffic.readers.filter(({ fetches }) => !fetches[0]!.connection.isClosed)
  const isIdle = ({ fetches }: CapturedReader): boolean => {
    const { outcome, atMs, durationMs } = fetches.at(-1)!
    const sinceMs = Math.max(traffic.completeSinceMs, atMs + (durationMs ?? 0))
    return outcome !== 'waiting' && traffic.nowMs - sinceMs >= INACTIVE_MS
  }
  const members = assignedMembers(group)
  const candidates = open
    .filter((each) => isIdle(each) && !rivalsOf(each, open).every(isIdle))
    .flatMap((each) => possibleSenders(each, members))
  return [...new Set(candidates)].flatMap(({ memberId, clientId }) => {
    const behind = group.partitions.filter((each) => each.owner === memberId && hasMore(each))
    const text = `It is unknown whether ${nameOf(memberId)} is fetching ${listText(behind.map(partitionName))}: several connections use the client id ${clientId}, and one has not fetched for over ${formatDuration(INACTIVE_MS)}. Distinct client ids would identify it.`
    return behind.length > 0 ? finding('shared-client-id', text, { members: [memberId] }) : []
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
    const text = `The group's start offset is the end of ${listText(places)}, and no delivery of the earlier records was observed. A new share group starts where \`share.auto.offset.reset\` specifies (default: \`latest\`).`
    found.push(finding('share-at-end', text, { see: ['groups', groupId] }))
  }
  return found
}
