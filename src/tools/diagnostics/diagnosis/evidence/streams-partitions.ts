// A member of a streams group (KIP-1071) is assigned tasks. Its requests for offsets show their partitions.

import type { ConnectionHistory } from '../../history/connection-history.ts'
import type { MemberHistory } from '../../history/member-history.ts'
import { NEVER } from '../../history/read-history.ts'
import { type ConsumedPartition, consumedBy, type Evidence, statesOf } from './evidence.ts'
import type { HistoryView } from './history-view.ts'

/** Returns the partitions that the recent members of streams groups have consumed. */
export function streamsPartitions({
  groups,
  history,
  topics,
}: Evidence): readonly ConsumedPartition[] {
  const streamsGroups = groups.filter(({ type }) => type === 'streams')
  if (streamsGroups.length === 0) return []
  const states = statesOf(topics)
  const members = streamsMembers(history)
  return streamsGroups.flatMap((group) =>
    consumedBy(group, members.get(group.groupId) ?? [], history, states),
  )
}

/** Returns the recent members of streams groups by group id, oldest first. */
export function streamsMembers({
  connections,
}: HistoryView): ReadonlyMap<string, readonly MemberHistory[]> {
  const members = connections
    .flatMap((connection) =>
      [...connection.lookups.groups.keys()].flatMap((id) => memberOn(connection, id) ?? []),
    )
    .sort((a, b) => a.joinedMs - b.joinedMs)
  return Map.groupBy(members, ({ groupId }) => groupId)
}

/** The member's id, timeouts and commits are not recorded. */
function memberOn(connection: ConnectionHistory, groupId: string): MemberHistory | undefined {
  const lookups = connection.lookups.groups.get(groupId)
  if (lookups?.join?.protocolType !== 'streams') return undefined
  return {
    groupId,
    memberId: '',
    isStatic: false,
    rebalanceTimeoutMs: Infinity,
    sessionTimeoutMs: Infinity,
    connection,
    joinedMs: lookups.join.firstMs,
    assignment: [...lookups.offsets.values()],
    assignedMs: lookups.join.firstMs,
    assignments: 1,
    progressMs: NEVER,
    offsetSum: NEVER,
  }
}
