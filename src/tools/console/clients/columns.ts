import { apiName } from '../../../protocol/api-keys.ts'
import { isAdminApi } from '../../diagnostics/diagnosis/checks/error-rules.ts'
import type { Evidence } from '../../diagnostics/diagnosis/evidence/evidence.ts'
import { totalLag } from '../../diagnostics/diagnosis/evidence/group-lag.ts'
import { type ClientRow, connectionsOf } from './rows.ts'

/** The columns of the client table. */
export interface ClientColumns {
  /** Empty if the client has only requested metadata. */
  readonly roles: readonly ('producer' | 'consumer' | 'admin')[]
  readonly topics: readonly string[]
  /** The lag of its assigned partitions; null if it has none, or a lag is unknown. */
  readonly lag: number | null
  readonly lastRequest: { readonly api: string; readonly ageMs: number } | null
}

export function columnsOf(row: ClientRow, { groups, nowMs }: Evidence): ClientColumns {
  const { clients, members } = row
  const connections = connectionsOf(row).toSorted((a, b) => b.lastMs - a.lastMs)
  const apis = connections.flatMap((each) => [each.lastApiKey, ...each.succeededApiKeys])
  const last = connections.find(({ lastApiKey }) => apiName(lastApiKey) !== undefined)
  const topics = [
    ...members.flatMap(({ subscription }) => subscription),
    ...clients.flatMap(({ run, activity }) => (run.role === 'other' ? [] : activity.topics)),
  ]
  const assigned = groups
    .filter(({ groupId }) => members.some((each) => each.groupId === groupId))
    .flatMap(({ partitions }) => partitions)
    .filter(({ owner }) => members.some(({ memberId }) => memberId === owner))
  const isConsumer = members.length > 0 || clients.some(({ run }) => run.role === 'consumer')
  return {
    roles: rolesOf(new Set(apis.flatMap((key) => apiName(key) ?? [])), isConsumer),
    topics: [...new Set(topics)].sort(),
    lag: totalLag(assigned),
    lastRequest: last
      ? { api: apiName(last.lastApiKey)!, ageMs: Math.max(0, nowMs - last.lastMs) }
      : null,
  }
}

function rolesOf(apis: ReadonlySet<string>, isConsumer: boolean): ClientColumns['roles'] {
  const roles: ClientColumns['roles'][number][] = []
  if (apis.has('Produce') || apis.has('InitProducerId')) roles.push('producer')
  if (isConsumer) roles.push('consumer')
  if ([...apis].some(isAdminApi)) roles.push('admin')
  return roles
}
