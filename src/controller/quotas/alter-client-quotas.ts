import {
  clientQuotas,
  entityData,
  entityKey,
  type QuotaEntity,
  QuotaEntityType,
  quotaEntity,
} from '../../metadata/client-quota.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../protocol/schema/alter-client-quotas.ts'
import { type ApiError, apiError, NO_ERROR, toApiError } from '../api-error.ts'
import { type Decision, type DecisionContext, requireBounded } from '../decision.ts'

type Operation = AlterClientQuotasRequest['entries'][number]['ops'][number]

const NO_QUOTAS: ReadonlyMap<string, number> = new Map()

/**
 * Sets and removes quotas. Each entity succeeds or fails independently (Kafka's
 * `ClientQuotaControlManager`).
 */
export function alterClientQuotas(
  { image }: DecisionContext,
  { entries, validateOnly }: AlterClientQuotasRequest,
): Decision<AlterClientQuotasResponse> {
  const current = clientQuotas(image.security)
  const records: NewRecord[] = []
  const results = new Map<string, { entity: QuotaEntity; error: ApiError }>()
  for (const { entity: data, ops } of entries) {
    const entity = quotaEntity(data)
    const key = entityKey(entity)
    const repeatsKey = new Set(ops.map((op) => op.key)).size < ops.length
    if (repeatsKey || results.has(key)) {
      const message = `Ignoring duplicate entity ${entityText(entity)}`
      results.set(key, { entity, error: apiError(ErrorCode.INVALID_REQUEST, message) })
      continue
    }
    try {
      records.push(...recordsFor(entity, ops, current.get(key)?.quotas ?? NO_QUOTAS))
      results.set(key, { entity, error: NO_ERROR })
    } catch (error) {
      results.set(key, { entity, error: toApiError(error) })
    }
  }
  requireBounded(records)
  const responses = [...results.values()].map(({ entity, error }) => ({
    ...error,
    entity: entityData(entity),
  }))
  return { records: validateOnly ? [] : records, response: { entries: responses } }
}

/** Returns the records for the operations that change something. */
function recordsFor(
  entity: QuotaEntity,
  operations: readonly Operation[],
  current: ReadonlyMap<string, number>,
): NewRecord[] {
  const keys = keysOf(entity)
  const records: NewRecord[] = []
  for (const { key, value, remove } of operations) {
    if (!remove) requireValue(keys, key, value)
    if (remove ? !current.has(key) : Object.is(current.get(key), value)) continue
    const data = { entity: entityData(entity), key, value: remove ? 0 : value, remove }
    records.push({ type: 'ClientQuotaRecord', version: 0, data })
  }
  return records
}

/** Formats an entity like Kafka's `ClientQuotaEntity.toString`. */
function entityText(entity: QuotaEntity): string {
  const entries = [...entity].map(([type, name]) => `${type}=${name}`)
  return `ClientQuotaEntity(entries={${entries.join(', ')}})`
}

const { USER, CLIENT_ID, IP } = QuotaEntityType

type ValueType = 'INT' | 'LONG' | 'DOUBLE'

/** The quota keys for users and client ids. */
const CLIENT_KEYS: ReadonlyMap<string, ValueType> = new Map([
  ['producer_byte_rate', 'LONG'],
  ['consumer_byte_rate', 'LONG'],
  ['request_percentage', 'DOUBLE'],
  ['controller_mutation_rate', 'DOUBLE'],
])
const IP_KEYS: ReadonlyMap<string, ValueType> = new Map([['connection_creation_rate', 'INT']])

const MAX_VALUES = { INT: 2 ** 31 - 1, LONG: 2 ** 63, DOUBLE: Number.POSITIVE_INFINITY }
/** Floating-point error tolerated in a value that must be an integer. */
const ROUNDING_ERROR = 1e-6

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REQUEST, message)
}

/**
 * @returns the quota keys that are valid for the entity
 * @throws KafkaError INVALID_REQUEST if the entity is invalid
 */
function keysOf(entity: QuotaEntity): ReadonlyMap<string, ValueType> {
  if (entity.size === 0) throw invalid('Invalid empty client quota entity')
  for (const [type, name] of entity) {
    if (type !== USER && type !== CLIENT_ID && type !== IP) {
      throw invalid(`Unhandled client quota entity type: ${type}`)
    }
    if (name === '') throw invalid(`Empty ${type} not supported`)
  }
  if (!entity.has(IP)) return CLIENT_KEYS
  if (entity.size === 1) return IP_KEYS
  throw invalid(
    'Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId',
  )
}

/** @throws KafkaError INVALID_REQUEST if the key or its value is invalid */
function requireValue(keys: ReadonlyMap<string, ValueType>, key: string, value: number): void {
  const type = keys.get(key)
  if (type === undefined) throw invalid(`Invalid configuration key ${key}`)
  if (!Number.isFinite(value)) throw invalid(`Quota ${key} must be a finite number`)
  if (value <= 0) throw invalid(`Quota ${key} must be greater than 0`)
  if (type === 'DOUBLE') return
  if (value > MAX_VALUES[type]) {
    throw invalid(
      `Proposed value for ${key} is too large for ${type === 'INT' ? 'an' : 'a'} ${type}.`,
    )
  }
  if (value % 1 > ROUNDING_ERROR) throw invalid(`${key} cannot be a fractional value.`)
}
