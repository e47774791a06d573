import {
  type ActivityLine,
  type ClientActivity,
  mergeActivity,
} from '../../diagnostics/diagnosis/activity/model.ts'
import { type ClientInstance, STANDALONE, UNATTRIBUTED } from './instances.ts'

export interface Sentences {
  readonly byRow: ReadonlyMap<ClientInstance, readonly ActivityLine[]>
  /** Those of the clients without a row, most of which have disconnected. */
  readonly others: readonly ActivityLine[]
}

export const isWithoutGroup = ({ role, group, possibleGroups }: ClientActivity): boolean =>
  role === 'consumer' && group === null && possibleGroups.length === 0

/** Distributes the sentences of the diagnosis over the rows of the client table. */
export function sentencesFor(
  rows: readonly ClientInstance[],
  activity: readonly ClientActivity[],
): Sentences {
  const rowsByName = Map.groupBy(rows, ({ name }) => name)
  const byRow = new Map<ClientInstance, readonly ActivityLine[]>()
  const shown = new Set<ClientActivity>()
  for (const [row, all] of Map.groupBy(activity, (each) =>
    rowOf(each, rowsByName.get(each.client) ?? []),
  )) {
    if (row === undefined) continue
    const connected = all.filter(({ isConnected }) => isConnected)
    const own =
      connected.length > 0 ? connected : all.toSorted((a, b) => a.ageMs - b.ageMs).slice(0, 1)
    byRow.set(row, mergeActivity(own))
    for (const each of own) shown.add(each)
  }
  return { byRow, others: mergeActivity(activity.filter((each) => !shown.has(each))) }
}

/** @param rows those with its client id */
function rowOf(
  client: ClientActivity,
  rows: readonly ClientInstance[],
): ClientInstance | undefined {
  const isOwn = ({ label, memberId, groupId, producedTopics }: ClientInstance): boolean => {
    if (label === null) return true
    if (memberId !== undefined) return memberId === client.memberId
    if (groupId !== undefined) return groupId === client.group
    if (producedTopics === undefined) return label === STANDALONE && isWithoutGroup(client)
    return (
      client.role === 'producer' && producedTopics.every((each) => client.topics.includes(each))
    )
  }
  return rows.find(isOwn) ?? rows.find(({ label }) => label === UNATTRIBUTED && client.isConnected)
}
