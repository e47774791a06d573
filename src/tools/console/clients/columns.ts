import { apiName } from '../../../protocol/api-keys.ts'
import { isAdminApi } from '../../diagnostics/diagnosis/checks/error-rules.ts'
import type { Evidence } from '../../diagnostics/diagnosis/evidence/evidence.ts'
import type { GroupDetail } from '../../diagnostics/diagnosis/evidence/group-detail.ts'
import { totalLag } from '../../diagnostics/diagnosis/evidence/group-lag.ts'
import { isOpen } from '../../diagnostics/diagnosis/evidence/history-view.ts'
import type { ClientInstance } from './instances.ts'

export const DATA_APIS: ReadonlySet<string> = new Set(['Fetch', 'Produce', 'ShareFetch'])

/** The columns of the client table. */
export interface ClientColumns {
  /** Empty if the client has only requested metadata. */
  readonly roles: readonly ('producer' | 'consumer' | 'admin')[]
  readonly topics: readonly string[]
  /** The lag of its assigned partitions; null if it has none, or a lag is unknown. */
  readonly lag: number | null
  readonly lastRequest: { readonly api: string; readonly ageMs: number } | null
}

/** Combines the capture with the client history, which covers the time before the console was opened. */
export function columnsOf(
  { name, label, memberId, exchanges }: ClientInstance,
  groups: readonly GroupDetail[],
  { history, capture, nowMs }: Evidence,
): ClientColumns {
  const members = groups
    .flatMap((group) => group.members)
    .filter((each) => (label === null ? each.clientId === name : each.memberId === memberId))
  const connections = history.connections.filter(
    (each) =>
      isOpen(each) && (label === null ? each.clientId === name : each.memberIds.has(memberId!)),
  )
  const requests = [
    ...exchanges.map(({ api, atMs }) => ({ api, ageMs: capture.nowMs - atMs })),
    ...connections.flatMap(({ succeededApiKeys, succeededMs, lastApiKey, lastMs }) => [
      { api: apiName(lastApiKey), ageMs: nowMs - lastMs },
      ...succeededApiKeys.map((key) => ({ api: apiName(key), ageMs: nowMs - succeededMs[key]! })),
    ]),
  ].flatMap(({ api, ageMs }) => (api === undefined ? [] : { api, ageMs: Math.max(0, ageMs) }))
  const topics = [
    ...members.flatMap(({ subscription }) => subscription),
    ...exchanges.filter(({ api }) => DATA_APIS.has(api!)).flatMap((each) => each.topics),
    ...connections.flatMap(({ writes, reads }) => [
      ...writes.keys(),
      ...reads.map(({ topic }) => topic),
    ]),
  ]
  const assigned = groups
    .flatMap(({ partitions }) => partitions)
    .filter(({ owner }) => members.some((each) => each.memberId === owner))
  return {
    roles: rolesOf(new Set(requests.map(({ api }) => api)), groups.length > 0),
    topics: [...new Set(topics.map(history.topicName))].sort(),
    lag: totalLag(assigned),
    lastRequest: requests.sort((a, b) => a.ageMs - b.ageMs)[0] ?? null,
  }
}

function rolesOf(apis: ReadonlySet<string>, hasGroup: boolean): ClientColumns['roles'] {
  const roles: ClientColumns['roles'][number][] = []
  if (apis.has('Produce') || apis.has('InitProducerId')) roles.push('producer')
  if (hasGroup || apis.has('Fetch') || apis.has('JoinGroup')) roles.push('consumer')
  if ([...apis].some(isAdminApi)) roles.push('admin')
  return roles
}
