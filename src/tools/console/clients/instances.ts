// Separates the consumers and producers that share a client id.

import { listed } from '../../../util/format.ts'
import type { Exchange } from '../../capture/exchange.ts'
import { type AssignedMember, attribute, MEMBERSHIP_APIS } from '../../diagnostics/attribution.ts'
import type { RecentClient } from '../../diagnostics/diagnosis/checks/recent-clients.ts'
import { isDefaultClientId } from '../../diagnostics/diagnosis/checks/recent-clients.ts'
import { memberIdOf } from '../../diagnostics/diagnosis/evidence/group-exchanges.ts'
import type { CapturedReader } from '../../diagnostics/diagnosis/evidence/group-traffic.ts'

export const UNATTRIBUTED = 'other connections'
export const STANDALONE = 'without a group'

interface Identity {
  /** Distinguishes it from the others with its client id; null if there are none. */
  readonly label: string | null
  readonly groupId?: string
  readonly memberId?: string
  readonly producedTopics?: readonly string[]
}

export interface ClientInstance extends RecentClient, Identity {}

export interface Attribution {
  /** The members with the client id. */
  readonly members: readonly AssignedMember[]
  /** The open connections that have fetched. */
  readonly readers: readonly CapturedReader[]
  /** Whether the history shows a connected consumer with the client id and without a group. */
  readonly hasStandalone: boolean
  readonly topicName: (topic: string) => string
}

/** Returns one instance for each member, for each set of produced topics, and for the remaining connections. */
export function instancesOf(
  client: RecentClient,
  attribution: Attribution,
): readonly ClientInstance[] {
  const { members } = attribution
  const instances = new Map<string | null, ClientInstance>()
  const add = (identity: Identity, added: readonly Exchange[]): void => {
    const key = identity.memberId ?? identity.label
    const exchanges = [...(instances.get(key)?.exchanges ?? []), ...added]
    instances.set(key, {
      ...client,
      ...identity,
      exchanges: exchanges.sort((a, b) => a.number - b.number),
    })
  }
  for (const member of members) add(memberIdentity(member, members), [])
  if (attribution.hasStandalone) add({ label: STANDALONE }, [])
  for (const exchanges of Map.groupBy(
    client.exchanges,
    ({ connection }) => connection.id,
  ).values()) {
    add(identify(exchanges, attribution), exchanges)
  }
  const all = [...instances.values()]
  const distinct = all.filter(({ label, groupId }) =>
    isDefaultClientId(client.name)
      ? label !== UNATTRIBUTED
      : groupId !== undefined || label === STANDALONE,
  )
  if (distinct.length < 2) return [{ ...client, label: null }]
  return all.sort((a, b) => (a.label! < b.label! ? -1 : 1))
}

function memberIdentity(
  { groupId, memberId }: AssignedMember,
  members: readonly AssignedMember[],
): Identity {
  const isOnly = members.filter((each) => each.groupId === groupId).length === 1
  return {
    label: isOnly ? `in ${groupId}` : `…${memberId.slice(-4)} in ${groupId}`,
    groupId,
    memberId,
  }
}

/** @param exchanges the requests of one connection */
function identify(
  exchanges: readonly Exchange[],
  { members, readers, hasStandalone, topicName }: Attribution,
): Identity {
  const membership = exchanges.findLast(
    ({ api }) => MEMBERSHIP_APIS.has(api!) || api === 'OffsetCommit',
  )
  const groupId = membership?.groups[0]
  if (membership !== undefined && groupId !== undefined) {
    const memberId = memberIdOf(membership)
    const inGroup = members.filter((each) => each.groupId === groupId)
    const member = inGroup.find((each) => each.memberId === memberId)
    if (member !== undefined) return memberIdentity(member, members)
    // A consumer that has restarted is already listed as a member.
    if (inGroup.length > 0 && membership.connection.isClosed) return { label: UNATTRIBUTED }
    return { label: `of ${groupId}, not a member`, groupId }
  }
  const reader = readers.find(
    ({ fetches }) => fetches[0]!.connection.id === exchanges[0]!.connection.id,
  )
  const senders = reader && attribute(reader, readers, members)
  if (senders?.certain !== undefined) return memberIdentity(senders.certain, members)
  if (hasStandalone && senders?.possible.length === 0) return { label: STANDALONE }
  const produced = exchanges.filter(({ api }) => api === 'Produce').flatMap(({ topics }) => topics)
  if (produced.length === 0) return { label: UNATTRIBUTED }
  const producedTopics = [...new Set(produced.map(topicName))].sort()
  return { label: `producing to ${listed(producedTopics)}`, producedTopics }
}
