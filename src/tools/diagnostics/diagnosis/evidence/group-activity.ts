import { ApiKey } from '../../../../protocol/api-keys.ts'
import type { ListedGroup } from '../../../admin/groups.ts'
import type { ClientHistory } from '../../history/client-history.ts'
import { endOf, isOpen } from './history-view.ts'

const STATES_WITHOUT_MEMBERS: ReadonlySet<string> = new Set(['Empty', 'Dead'])

export interface GroupActivity {
  readonly groupId: string
  /** False if its coordinator has deleted it or is unavailable. */
  readonly isListed: boolean
  /**
   * The monotonic time in ms of its last member, or of the last commit on an open connection.
   * Infinity while it has members, and -Infinity if no activity is known.
   */
  readonly activeMs: number
}

/** Lists the existing groups and those in the histories, the most recently active first. */
export function groupsByActivity(
  existing: readonly ListedGroup[],
  histories: readonly ClientHistory[],
): readonly GroupActivity[] {
  const times = new Map<string, number>()
  const add = (groupId: string, atMs = -Infinity): void => {
    times.set(groupId, Math.max(atMs, times.get(groupId) ?? -Infinity))
  }
  for (const { groupId, groupState } of existing) {
    add(groupId, STATES_WITHOUT_MEMBERS.has(groupState) ? -Infinity : Infinity)
  }
  const listed = new Set(times.keys())
  for (const { members, connections } of histories) {
    // A member whose session has expired can still have an open connection.
    for (const member of members.all)
      add(member.groupId, Math.min(endOf(member), member.connection.lastMs))
    // A consumer with a manual assignment commits without being a member.
    for (const { groupIds, succeededMs } of connections.filter(isOpen)) {
      for (const id of groupIds)
        add(id, succeededMs[ApiKey.TxnOffsetCommit] ?? succeededMs[ApiKey.OffsetCommit])
    }
  }
  return [...times]
    .map(([groupId, activeMs]) => ({ groupId, activeMs, isListed: listed.has(groupId) }))
    .sort(byActivity)
}

function byActivity(a: GroupActivity, b: GroupActivity): number {
  if (a.activeMs !== b.activeMs) return a.activeMs > b.activeMs ? -1 : 1
  return a.groupId < b.groupId ? -1 : 1
}
