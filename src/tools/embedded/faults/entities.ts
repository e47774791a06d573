import type { AnyField, EntityType, Fields } from '../../../protocol/codec/field.ts'
import { includes } from '../../../protocol/codec/index.ts'

/** The kind of entity that an entry of a request or response refers to. */
export type EntityKind = 'topic' | 'partition' | 'group' | 'transactionalId'

/**
 * How a field identifies its entry: by name or number, by topic id, or by a name whose kind is in another
 * field.
 */
type IdentityKind = EntityKind | 'topicId' | 'resource' | 'coordinatorKey'

/** Entity kinds by the `entityType` in Kafka's schemas. */
const BY_ENTITY_TYPE: { readonly [E in EntityType]?: EntityKind } = {
  topicName: 'topic',
  groupId: 'group',
  transactionalId: 'transactionalId',
}

/** Fields without an `entityType`. */
const BY_FIELD_NAME: Readonly<Record<string, IdentityKind>> = {
  topicId: 'topicId',
  partition: 'partition',
  partitionIndex: 'partition',
  partitionId: 'partition',
  index: 'partition',
  resourceName: 'resource',
  key: 'coordinatorKey',
}

/** Arrays of primitive values without an `entityType`. */
const BY_ARRAY_NAME: Readonly<Record<string, IdentityKind>> = {
  partitions: 'partition',
  partitionIndexes: 'partition',
  coordinatorKeys: 'coordinatorKey',
}

/**
 * Request arrays that have no corresponding entries in the response: member assignments and subscriptions,
 * forgotten topics, and replica assignments.
 */
const UNANSWERED_ARRAYS = new Set([
  'assignments',
  'forgottenTopicsData',
  'subscribedTopicNames',
  'topicPartitions of ConsumerGroupHeartbeatRequest',
  'topicPartitions of ShareGroupHeartbeatRequest',
])

/** Entity kinds by the `resourceType` of a config or an ACL. */
const RESOURCE_KINDS: Readonly<Record<number, EntityKind>> = {
  2: 'topic',
  3: 'group',
  5: 'transactionalId',
  32: 'group',
}
/** Entity kinds by FindCoordinator's `keyType`. */
const COORDINATOR_KINDS: Readonly<Record<number, EntityKind>> = { 0: 'group', 1: 'transactionalId' }

export type Struct = Readonly<Record<string, unknown>>

/** The entity that an entry refers to. */
export interface Entity {
  readonly kind: EntityKind
  readonly name: string | number
}

/** Resolves a topic id to its name; undefined if the id is unknown. */
export type TopicNames = (topicId: string) => string | undefined

/** Finds the entities that message entries refer to. */
export class EntityReader {
  private readonly topicNames: TopicNames
  private readonly version: number
  private readonly coordinatorKeyType

  /**
   * @param version the API version; fields that it lacks are ignored
   * @param coordinatorKeyType FindCoordinator's `keyType`, which is outside the entries
   */
  constructor(topicNames: TopicNames, version: number, coordinatorKeyType = 0) {
    this.topicNames = topicNames
    this.version = version
    this.coordinatorKeyType = coordinatorKeyType
  }

  /** Returns the entities of a struct in `arrayName`. Topic ids are resolved to names. */
  entities(arrayName: string, fields: Fields, value: Struct): Entity[] {
    const found: Entity[] = []
    for (const [name, field] of Object.entries(fields)) {
      if (!includes(field.modifiers.versions, this.version)) continue
      const kind = identityOf(arrayName, name, field)
      if (kind === undefined) continue
      const entity = this.#entity(kind, value[name], value)
      if (entity !== undefined && !found.some((each) => each.kind === entity.kind)) {
        found.push(entity)
      }
    }
    return found
  }

  /** Returns the entity of an element in an array of primitive values. */
  valueEntity(arrayName: string, array: AnyField, value: unknown): Entity | undefined {
    const kind = valueIdentityOf(arrayName, array)
    return kind && this.#entity(kind, value, {})
  }

  #entity(kind: IdentityKind, value: unknown, owner: Struct): Entity | undefined {
    if (typeof value !== 'string' && typeof value !== 'number') return undefined
    switch (kind) {
      case 'topicId': {
        const name = this.topicNames(value as string)
        return name === undefined ? undefined : { kind: 'topic', name }
      }
      case 'resource':
        return named(RESOURCE_KINDS[owner.resourceType as number], value)
      case 'coordinatorKey':
        return named(COORDINATOR_KINDS[this.coordinatorKeyType], value)
      default:
        return { kind, name: value }
    }
  }
}

function named(kind: EntityKind | undefined, name: string | number): Entity | undefined {
  return kind && { kind, name }
}

/** Returns how a field identifies its struct, if it does. */
export function identityOf(
  arrayName: string,
  name: string,
  { type, modifiers: { entityType } }: AnyField,
): IdentityKind | undefined {
  if (type.kind === 'array' || type.kind === 'struct') return undefined
  if (entityType !== undefined) return BY_ENTITY_TYPE[entityType]
  // `key` has other meanings in other messages.
  if (name === 'key' && arrayName !== '' && arrayName !== 'coordinators') return undefined
  return Object.hasOwn(BY_FIELD_NAME, name) ? BY_FIELD_NAME[name] : undefined
}

/** Returns how the elements of an array of primitive values identify entities, if they do. */
function valueIdentityOf(
  name: string,
  { type, modifiers: { entityType } }: AnyField,
): IdentityKind | undefined {
  if (type.kind !== 'array' || type.element.kind === 'struct') return undefined
  if (entityType !== undefined) return BY_ENTITY_TYPE[entityType]
  return Object.hasOwn(BY_ARRAY_NAME, name) ? BY_ARRAY_NAME[name] : undefined
}

/** Whether an array's elements are requested or answered individually. */
export function isEntryArray(message: string, name: string, array: AnyField): boolean {
  const { type } = array
  if (type.kind !== 'array') return false
  if (UNANSWERED_ARRAYS.has(name) || UNANSWERED_ARRAYS.has(`${name} of ${message}`)) return false
  return type.element.kind === 'struct' || valueIdentityOf(name, array) !== undefined
}
