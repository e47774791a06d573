import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import type { Listing } from '../../admin/inspect/coordinators.ts'
import { groupListing } from '../../admin/inspect/groups.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { diagnoseGroup } from '../../diagnostics/diagnosis/checks/group-diagnosis.ts'
import {
  type GroupDetail,
  groupDetails,
} from '../../diagnostics/diagnosis/evidence/group-detail.ts'
import { totalLag } from '../../diagnostics/diagnosis/evidence/group-lag.ts'
import type { LocalStateLookup } from '../../diagnostics/diagnosis/evidence/local-group-state.ts'
import { findingsOf, type Observation } from '../../diagnostics/diagnosis/report/diagnose.ts'
import type { Finding } from '../../diagnostics/diagnosis/rules/finding.ts'
import { describeRows } from '../describe-rows.ts'

/** Maximum number of groups whose members and lag are fetched at a time. */
export const MAX_DESCRIBED_GROUPS = 200
/** Maximum number of groups that are examined to find the consumers of a topic. */
const MAX_EXAMINED_GROUPS = 2000

export interface GroupSummary {
  readonly groupId: string
  /** `classic`, `consumer`, `share` or `streams`; empty if the broker does not report it. */
  readonly type: string
  /** `consumer` for consumers, `connect` for Kafka Connect workers. */
  readonly protocolType: string
  readonly state: string
  /** Undefined if the group was not described. */
  readonly members?: number
  /** Null if the group has no partitions, or a lag is unknown. */
  readonly lag?: number | null
  readonly topics?: readonly string[]
  /** The most severe finding, if any. */
  readonly finding?: Finding
}

const MAX_LISTED_GROUPS = 5000

export interface GroupsOverview {
  /** Sorted by ID. */
  readonly groups: readonly GroupSummary[]
  /** Number of matching groups beyond the limit of a response. */
  readonly omitted: number
  /** Number of groups before filtering. */
  readonly total: number
  /** Whether a group coordinator is unreachable, so that groups may be missing. */
  readonly isCoordinatorMissing: boolean
}

/**
 * @param filter substring of the group IDs to include
 * @param all whether to fetch the members and lag of every group
 */
export async function groupsOverview(
  observation: Observation,
  filter = '',
  all = false,
): Promise<GroupsOverview> {
  const { brokers, localState } = observation.evidence
  // A group with a problem is listed even if the coordinator has deleted it.
  const included = observation.diagnosis.problems.flatMap(({ groups }) => groups)
  const { items: existing, gaps } = await groupSummaries(brokers)
  const deleted = [...new Set(included)]
    .filter((id) => existing.every(({ groupId }) => groupId !== id))
    .map((groupId) => ({ groupId, type: '', protocolType: '', state: 'Dead' }))
  const listed = [...existing, ...deleted].sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
  const found = listed.filter(({ groupId }) => groupId.includes(filter))
  const matching = found.slice(0, MAX_LISTED_GROUPS)
  const ids = matching.filter(({ type }) => DESCRIBED.has(type)).map(({ groupId }) => groupId)
  const details = await describeRows(ids, { limit: MAX_DESCRIBED_GROUPS, all }, (some) =>
    groupDetails(brokers, some, localState),
  )
  const seen = new Map(details.map((each) => [each.groupId, each]))
  const groups = matching.map((group) => {
    const detail = seen.get(group.groupId)
    if (detail === undefined) return group
    const { members, partitions } = detail
    const [finding] = groupFindings(detail, observation)
    return {
      ...group,
      members: members.length,
      lag: totalLag(partitions),
      topics: [...new Set(partitions.map(({ topic }) => topic))],
      ...(finding && { finding }),
    }
  })
  const omitted = found.length - matching.length
  return { groups, omitted, total: listed.length, isCoordinatorMissing: gaps.length > 0 }
}

/** A group beyond the limit of the diagnosis gets only the findings about its own state. */
export function groupFindings(
  group: GroupDetail,
  { evidence, diagnosis }: Observation,
): readonly Finding[] {
  const isOmitted = evidence.omittedGroups.includes(group.groupId)
  return isOmitted ? diagnoseGroup(group, evidence) : findingsOf(diagnosis, group.groupId)
}

/** A group's progress in one topic. */
export interface TopicGroup extends Pick<GroupSummary, 'groupId' | 'type' | 'state'> {
  /** Number of members that are assigned a partition of the topic. */
  readonly members: number
  /** Null if no partition has a known lag. */
  readonly lag: number | null
}

export interface TopicGroups extends Pick<GroupsOverview, 'isCoordinatorMissing'> {
  readonly groups: readonly TopicGroup[]
  /** Number of groups that were not examined because the cluster has too many. */
  readonly skipped: number
}

/** Lists the groups that subscribe to a topic or have committed offsets for it. */
export async function groupsOfTopic(
  brokers: Brokers,
  topic: string,
  localState?: LocalStateLookup,
): Promise<TopicGroups> {
  const { items, gaps } = await groupSummaries(brokers)
  const listed = items.filter(({ type }) => DESCRIBED.has(type))
  const examined = listed.slice(0, MAX_EXAMINED_GROUPS)
  const groups: TopicGroup[] = []
  for (let start = 0; start < examined.length; start += MAX_DESCRIBED_GROUPS) {
    const some = examined.slice(start, start + MAX_DESCRIBED_GROUPS)
    const details = await groupDetails(
      brokers,
      some.map(({ groupId }) => groupId),
      localState,
    )
    for (const [i, { groupId, type, state }] of some.entries()) {
      const partitions = details[i]!.partitions.filter((each) => each.topic === topic)
      if (partitions.length === 0) continue
      const members = details[i]!.members.filter(({ assignment }) =>
        assignment.some((each) => each.topic === topic && each.partitions.length > 0),
      )
      groups.push({ groupId, type, state, members: members.length, lag: totalLag(partitions) })
    }
    await yieldToEventLoop()
  }
  return { groups, skipped: listed.length - examined.length, isCoordinatorMissing: gaps.length > 0 }
}

async function groupSummaries(brokers: Brokers): Promise<Listing<GroupSummary>> {
  const { items, gaps } = await groupListing(brokers)
  const summaries = items.map(({ groupId, groupType, groupState, protocolType }) => {
    return { groupId, type: groupType.toLowerCase(), protocolType, state: groupState }
  })
  return { items: summaries.sort((a, b) => (a.groupId < b.groupId ? -1 : 1)), gaps }
}

/** Other group types need APIs that the console does not use. */
const DESCRIBED: ReadonlySet<string> = new Set(['', 'classic', 'consumer', 'share', 'streams'])
