import { javaHashCode } from '../protocol/java/hash.ts'
import type { SecurityImage } from './image.ts'

export const QuotaEntityType = { USER: 'user', CLIENT_ID: 'client-id', IP: 'ip' } as const

/** The target of a quota: a name for each entity type, where null is the default entity. */
export type QuotaEntity = ReadonlyMap<string, string | null>

/** The quotas of one entity, by quota key. */
export interface EntityQuotas {
  readonly entity: QuotaEntity
  readonly quotas: ReadonlyMap<string, number>
}

/** An entity as it appears in requests and records. */
export type EntityData = readonly {
  readonly entityType: string
  readonly entityName: string | null
}[]

/** Builds an entity sorted by type, as in Kafka. If a type is repeated, the last entry wins. */
export function quotaEntity(data: EntityData): QuotaEntity {
  const names = new Map(data.map(({ entityType, entityName }) => [entityType, entityName]))
  return new Map([...names].sort(([a], [b]) => (a < b ? -1 : 1)))
}

export function entityData(
  entity: QuotaEntity,
): { entityType: string; entityName: string | null }[] {
  return [...entity].map(([entityType, entityName]) => ({ entityType, entityName }))
}

/** Returns a map key that is equal for equal entities. */
export function entityKey(entity: QuotaEntity): string {
  return JSON.stringify([...entity])
}

/** Computes Kafka's `ClientQuotaEntity.hashCode`. */
export function entityHashCode(entity: QuotaEntity): number {
  let hash = 31
  for (const [type, name] of entity) hash += javaHashCode(type) ^ javaHashCode(name ?? '')
  return hash | 0
}

/** Returns all quotas, by {@link entityKey}. */
export function clientQuotas({ clientQuotas }: SecurityImage): Map<string, EntityQuotas> {
  const entities = new Map<string, { entity: QuotaEntity; quotas: Map<string, number> }>()
  for (const { entity: data, key, value } of clientQuotas.values()) {
    const entity = quotaEntity(data)
    const name = entityKey(entity)
    const { quotas } = entities.getOrInsertComputed(name, () => ({ entity, quotas: new Map() }))
    quotas.set(key, value)
  }
  return entities
}
