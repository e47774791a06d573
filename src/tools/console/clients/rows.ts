// Arranges the clients of the diagnosis, and the other group members, as the rows of the client table.

import { listed } from '../../../util/format.ts'
import type { DescribedClient } from '../../diagnostics/diagnosis/activity/activity.ts'
import { RECENT_MS } from '../../diagnostics/diagnosis/checks/captured-requests.ts'
import type { GroupDetail } from '../../diagnostics/diagnosis/evidence/group-detail.ts'
import { isDefaultClientId } from '../../diagnostics/diagnosis/evidence/history-view.ts'
import type { ConnectionHistory } from '../../diagnostics/history/connection-history.ts'

export const UNATTRIBUTED = 'other connections'
export const STANDALONE = 'without a group'

export type Member = GroupDetail['members'][number] & { readonly groupId: string }

export interface ClientRow {
  /** The client id, or the address if it has none. */
  readonly name: string
  /** Distinguishes it from the others with its client id; null if there are none. */
  readonly label: string | null
  readonly clients: readonly DescribedClient[]
  /** Its current memberships. */
  readonly members: readonly Member[]
}

export const connectionsOf = ({ clients }: ClientRow): readonly ConnectionHistory[] =>
  clients.flatMap(({ run }) => [...run.connections])

/**
 * Returns the rows by name. A name without a connection has one for its last run, if that is recent.
 *
 * @param failing the names for which any run is recent enough
 */
export function clientRows(
  clients: readonly DescribedClient[],
  groups: readonly GroupDetail[],
  failing: ReadonlySet<string | undefined>,
): readonly ClientRow[] {
  const members = Map.groupBy(
    groups.flatMap(({ groupId, members }) => members.map((each) => ({ ...each, groupId }))),
    ({ clientId, clientHost }) => clientId || `at ${clientHost.replace(/^\//, '')}`,
  )
  const byName = Map.groupBy(clients, ({ activity }) => activity.client)
  return [...new Set([...byName.keys(), ...members.keys()])].sort().flatMap((name) => {
    const own = (byName.get(name) ?? []).toSorted((a, b) => a.activity.ageMs - b.activity.ageMs)
    const connected = own.filter(({ run }) => run.isConnected)
    const last = own
      .slice(0, 1)
      .filter(({ activity }) => activity.ageMs < RECENT_MS || failing.has(name))
    return rowsOf(name, connected.length > 0 ? connected : last, members.get(name) ?? [])
  })
}

/** Returns a row for each member, for each set of produced topics, and for the remaining clients. */
function rowsOf(
  name: string,
  clients: readonly DescribedClient[],
  members: readonly Member[],
): readonly ClientRow[] {
  if (clients.length + members.length === 0) return []
  const byMember = Map.groupBy(clients, (client) => memberOf(client, members))
  const ofMembers = members.map((member) => {
    const { groupId, memberId } = member
    const isOnly = members.filter((each) => each.groupId === groupId).length === 1
    const label = isOnly ? `in ${groupId}` : `…${memberId.slice(-4)} in ${groupId}`
    return { name, label, clients: byMember.get(member) ?? [], members: [member] }
  })
  const others = [...Map.groupBy(byMember.get(undefined) ?? [], labelOf)].map(([label, same]) => {
    return { name, label, clients: same, members: [] }
  })
  // An application often has one client id for its consumer and its producers.
  const distinct = others.filter(
    ({ label, clients: [first] }) =>
      label !== UNATTRIBUTED && (isDefaultClientId(name) || first!.run.role === 'consumer'),
  )
  if (ofMembers.length + distinct.length < 2) return [{ name, label: null, clients, members }]
  return [...ofMembers, ...others].sort((a, b) => (a.label < b.label ? -1 : 1))
}

function memberOf(
  { run, activity }: DescribedClient,
  members: readonly Member[],
): Member | undefined {
  const inGroup = members.filter(({ groupId }) => groupId === run.groupId)
  const id = activity.memberId ?? run.join?.shareMemberId
  if (id === undefined) return inGroup.length === 1 && run.join ? inGroup[0] : undefined
  return inGroup.find(({ memberId }) => memberId === id)
}

function labelOf({ activity: { role, group, possibleGroups, topics } }: DescribedClient): string {
  if (group !== null) return `of ${group}, not a member`
  if (role === 'producer' && topics.length > 0) return `producing to ${listed(topics)}`
  return role === 'consumer' && possibleGroups.length === 0 ? STANDALONE : UNATTRIBUTED
}
