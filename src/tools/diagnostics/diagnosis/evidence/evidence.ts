import { WorkBudget, yieldToEventLoop } from '../../../../env/time/scheduler.ts'
import type { MetadataResponse } from '../../../../protocol/schema/metadata.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { formatDuration } from '../../../../util/format.ts'
import { ROWS_PER_SLICE } from '../../../admin/inspect/group-rows.ts'
import { groupListing } from '../../../admin/inspect/groups.ts'
import { PartitionMap } from '../../../admin/inspect/offsets.ts'
import type { CaptureWindow } from '../../../capture/exchange.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import { fetchMetadata } from '../../../cluster-client/metadata.ts'
import type { ClientHistory } from '../../history/client-history.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import type { LocalBrokers } from '../../local-broker.ts'
import { groupsByActivity } from './group-activity.ts'
import { type GroupDetail, groupsWithOffsets } from './group-detail.ts'
import { HistoryView } from './history-view.ts'
import type { LagHistory } from './lag-history.ts'
import type { LocalEvidence } from './local-group-state.ts'
import { formerTopicNames, namesById } from './topic-ids.ts'
import { type PartitionState, type TopicStates, topicStates } from './topic-state.ts'

export const MAX_GROUPS = 200
/** Time in ms for which an event remains a problem, unless a later one resolves it. */
export const PROBLEM_MS = 10 * 60_000
const NO_CAPTURE: CaptureWindow = { exchanges: [], nowMs: 0 }

/** The connection options of the commands in remedies. */
export interface CommandTarget {
  /** Addresses or an alias (default: an advertised address). */
  readonly bootstrap?: string
  readonly commandConfig?: string
}

/** The inputs of a diagnosis. The required ones are available for any Kafka cluster. */
export interface EvidenceSource extends Partial<LocalEvidence> {
  readonly brokers: Brokers
  /** The time of the brokers, in ms since the Unix epoch. */
  readonly wallMs: number
  /** The monotonic time in ms. A test can advance the histories beyond it. */
  readonly nowMs: number
  /** Excludes earlier events of the histories. */
  readonly sinceMs?: number
  readonly capture?: CaptureWindow
  /** Returns whether an injected fault has fired for this API. */
  readonly hasFault?: HasFault | undefined
  /** The injected faults that keep nodes from serving clients. */
  readonly outages?: readonly { readonly nodeId?: number; readonly text: string }[] | undefined
  readonly target?: CommandTarget | undefined
  /** By group id. */
  readonly lagHistories?: ReadonlyMap<string, LagHistory>
}

/** Tests whether an injected fault has affected an API, or with `failure`, has caused that error of that client. */
export type HasFault = (
  api: string,
  failure?: { readonly clientId: string; readonly error: string | undefined },
) => boolean

/** The state of the cluster, which is fetched once for all checks. */
export interface Evidence extends EvidenceSource {
  readonly capture: CaptureWindow
  readonly metadata: MetadataResponse
  readonly topics: TopicStates
  /** Includes groups that the coordinator has deleted, if they had members recently. */
  readonly groups: readonly GroupDetail[]
  /** The ids of the groups beyond the limit. */
  readonly omittedGroups: readonly string[]
  readonly isCoordinatorMissing: boolean
  readonly history: HistoryView
  /** Each partition that a group's recent members were assigned. */
  readonly consumed: readonly ConsumedPartition[]
}

export interface ConsumedPartition extends PartitionState {
  readonly group: GroupDetail
  readonly committed: number | null
  /** Null without a committed offset. */
  readonly lag: number | null
  /** Its successive owners. */
  readonly owners: readonly MemberHistory[]
}

export async function gatherEvidence(source: EvidenceSource): Promise<Evidence> {
  const { brokers, histories = [], capture = NO_CAPTURE, expiredMembers = [] } = source
  const metadata = await fetchMetadata(brokers)
  const names = namesById(metadata)
  const former = formerTopicNames(histories, names)
  const topicName = (id: string): string => names.get(id) ?? former.get(id) ?? id
  const history = new HistoryView(histories, topicName, source.sinceMs, (id) => former.has(id))
  const { items, gaps } = await groupListing(brokers)
  const ranked = groupsByActivity(items, histories)
  const isCoordinatorMissing = gaps.length > 0
  // Without its coordinator, a group would appear to have no members or offsets.
  const isRecent = (groupId: string): boolean =>
    !isCoordinatorMissing && history.members.has(groupId)
  const known = ranked.filter(({ groupId, isListed }) => isListed || isRecent(groupId))
  const existing = new Set(known.filter(({ isListed }) => isListed).map(({ groupId }) => groupId))
  const ids = [...new Set([...expiredMembers, ...known].map(({ groupId }) => groupId))]
  const checked = ids.slice(0, MAX_GROUPS).sort()
  const { groups, offsets } = await groupsWithOffsets(brokers, checked, source.localState, metadata)
  const topics = await topicStates(brokers, metadata, offsets)
  await yieldToEventLoop()
  return {
    ...source,
    nowMs: source.nowMs + (histories[0]?.aheadMs ?? 0),
    capture,
    metadata,
    topics,
    groups,
    omittedGroups: ids.slice(MAX_GROUPS).filter((id) => existing.has(id)),
    isCoordinatorMissing,
    history,
    consumed: await consumedPartitions(groups, history, topics),
  }
}

/** Gathers the evidence for the checks that need only the groups and the client histories. */
export function historyEvidence(
  brokers: LocalBrokers,
  histories: readonly ClientHistory[],
): Promise<Evidence> {
  const { logical, pacing } = brokers.services.clocks
  return gatherEvidence({ brokers, histories, wallMs: logical.now(), nowMs: pacing.monotonicMs() })
}

async function consumedPartitions(
  groups: readonly GroupDetail[],
  history: HistoryView,
  topics: TopicStates,
): Promise<readonly ConsumedPartition[]> {
  const states = statesOf(topics)
  const work = new WorkBudget(ROWS_PER_SLICE)
  const byGroup: (readonly ConsumedPartition[])[] = []
  for (const group of groups) {
    byGroup.push(consumedBy(group, history.members.get(group.groupId) ?? [], history, states))
    await work.spend(group.partitions.length)
  }
  return byGroup.flat()
}

export function statesOf(topics: TopicStates): PartitionMap<PartitionState> {
  const states = new PartitionMap<PartitionState>()
  for (const each of [...topics.values()].flat()) states.set(each.topic, each.partition, each)
  return states
}

export function consumedBy(
  group: GroupDetail,
  members: readonly MemberHistory[],
  history: HistoryView,
  states: PartitionMap<PartitionState>,
): readonly ConsumedPartition[] {
  const assigned = assignedPartitions(members, history)
  if (assigned.length === 0) return []
  const progress = new Map(group.partitions.map((each) => [history.nameOf(each), each]))
  return assigned.flatMap(({ topic, partition, owners }) => {
    const state = states.get(topic, partition)
    if (state === undefined) return []
    const { committed = null, lag = null } = progress.get(history.nameOf(state)) ?? {}
    return { group, committed, lag, owners, ...state }
  })
}

/** Returns the partitions of one group's members, each with its successive owners. */
export function assignedPartitions(
  members: readonly MemberHistory[],
  history: HistoryView,
): readonly Pick<ConsumedPartition, 'topic' | 'partition' | 'owners'>[] {
  const assigned = members.flatMap((member) =>
    member.assignment.map((place) => ({ member, place })),
  )
  return [...Map.groupBy(assigned, ({ place }) => history.nameOf(place)).values()].map((same) => {
    const { topic, partition } = same[0]!.place
    return { topic: history.topicName(topic), partition, owners: same.map(({ member }) => member) }
  })
}

/** Formats the age of a monotonic time, as in `3 s ago`. */
export const ago = ({ nowMs }: Pick<Evidence, 'nowMs'>, atMs: number): string =>
  `${formatDuration(Math.max(0, nowMs - atMs))} ago`

export const recordAt = (
  { topic, partition }: TopicPartition,
  offset: number,
): TopicPartition & { readonly offset: number } => ({ topic, partition, offset })
