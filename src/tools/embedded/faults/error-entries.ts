import { type AnyField, structFields, type WireType } from '../../../protocol/codec/field.ts'
import type { AnyMessage, Fields } from '../../../protocol/codec/index.ts'
import { ZERO_UUID } from '../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import {
  type Entity,
  type EntityKind,
  type EntityReader,
  identityOf,
  isEntryArray,
  type Struct,
} from './entities.ts'

/** Fields that hold an entry's result. Other fields that end in `ErrorCode` only add detail. */
const ERROR_CODES = new Set(['errorCode', 'partitionErrorCode'])
const ERROR_MESSAGE = 'errorMessage'
/** Fields that Kafka sets to -1 in a failed entry. */
const UNKNOWN_WHEN_FAILED = /offset|timestamp|leader|watermark|epoch|producerid|timems/i

export interface InjectedError {
  readonly code: number
  /** Null if there is only an error code. */
  readonly message: string | null
  /**
   * The kind of entry that carries the error, instead of its parent. If undefined, the outermost entries with
   * an error field carry it.
   */
  readonly level: EntityKind | undefined
}

const isErrorCode = (name: string): boolean => ERROR_CODES.has(name)

function errorCodeOf(fields: Fields): string | undefined {
  return Object.keys(fields).find(isErrorCode)
}

/** Whether a struct, or one nested in it, has an error field. */
function hasErrorField(type: WireType): boolean {
  if (type.kind === 'array') return hasErrorField(type.element)
  if (type.kind !== 'struct') return false
  return (
    errorCodeOf(type.fields) !== undefined || Object.values(type.fields).some(fieldHasErrorField)
  )
}

/** Returns an entry's error field, or undefined if the error belongs in nested entries. */
function ownErrorOf(
  arrayName: string,
  fields: Fields,
  level: EntityKind | undefined,
): string | undefined {
  const own = errorCodeOf(fields)
  if (own === undefined || level === undefined) return own
  const kinds = kindsOf(arrayName, fields)
  if (kinds.includes(level) || (level === 'topic' && kinds.includes('topicId'))) return own
  const isInside = Object.values(fields).some(
    ({ type }) => type.kind === 'array' && hasErrorField(type),
  )
  return isInside ? undefined : own
}

const kindsOf = (arrayName: string, fields: Fields) =>
  Object.entries(fields).map(([name, field]) => identityOf(arrayName, name, field))

const fieldHasErrorField = ({ type }: AnyField): boolean => hasErrorField(type)

/** Whether a response has error fields in entries that identify an entity. */
export function hasEntryErrors({ fields }: AnyMessage): boolean {
  return hasEntriesWithErrors(fields)
}

function hasEntriesWithErrors(fields: Fields): boolean {
  return Object.entries(fields).some(([name, { type }]) => {
    if (type.kind !== 'array' || type.element.kind !== 'struct' || !hasErrorField(type))
      return false
    const { fields: inside } = type.element
    const kinds = kindsOf(name, inside)
    return kinds.some((kind) => kind !== undefined) || hasEntriesWithErrors(inside)
  })
}

/**
 * Marks all entries as failed. An entry gets the error if it has an error field; otherwise its nested entries
 * do. Identifying fields are kept, and values that a failure leaves unknown are cleared.
 * @param isWhole also set the top-level error code
 */
export function failEntries(
  message: AnyMessage,
  value: unknown,
  error: InjectedError,
  isWhole: boolean,
): Struct {
  const failed: Record<string, unknown> = { ...(value as Struct) }
  for (const [name, { type }] of Object.entries(message.fields)) {
    if (isWhole && isErrorCode(name)) failed[name] = error.code
    if (type.kind !== 'array' || !hasErrorField(type) || !Array.isArray(failed[name])) continue
    failed[name] = failArray(name, type, failed[name] as unknown[], error)
  }
  return failed
}

/** Returns the message without entries and without a top-level error. */
export function withoutFailures(value: Struct): Struct {
  const emptied = Object.entries(value).map(([name, each]) => {
    if (Array.isArray(each)) return [name, []]
    if (isErrorCode(name)) return [name, ErrorCode.NONE]
    return [name, name === ERROR_MESSAGE ? null : each]
  })
  return Object.fromEntries(emptied)
}

function failArray(
  name: string,
  type: WireType,
  values: unknown[],
  error: InjectedError,
): unknown[] {
  const fields = structFields(type)
  if (fields === undefined) return values
  return values.map((value) => failStruct(name, fields, value as Struct, error))
}

function failStruct(
  arrayName: string,
  fields: Fields,
  value: Struct,
  error: InjectedError,
): Struct {
  const ownError = ownErrorOf(arrayName, fields, error.level)
  const failed: Record<string, unknown> = { ...value }
  for (const [name, field] of Object.entries(fields)) {
    const { type } = field
    if (name === ownError) failed[name] = error.code
    else if (name === ERROR_MESSAGE) failed[name] = error.message
    else if (type.kind === 'array' && hasErrorField(type) && Array.isArray(value[name])) {
      failed[name] = ownError === undefined ? failArray(name, type, value[name], error) : []
    } else if (ownError !== undefined && identityOf(arrayName, name, field) === undefined) {
      failed[name] = whenFailed(name, type, value[name])
    }
  }
  return failed
}

function whenFailed(name: string, { kind }: WireType, value: unknown): unknown {
  if (kind === 'records') return null
  if (!UNKNOWN_WHEN_FAILED.test(name)) return value
  if (kind === 'bigint') return -1n
  return kind === 'int64' || kind === 'int32' ? -1 : value
}

/** Builds a failed response entry for each request entry, by matching the entities in the two schemas. */
export function entriesFor(
  request: AnyMessage,
  requested: Struct,
  response: AnyMessage,
  reader: EntityReader,
  error: InjectedError,
): Struct {
  return new EntryMirror(request, response, reader, error).entries(requested)
}

class EntryMirror {
  private readonly request: AnyMessage
  private readonly response: AnyMessage
  private readonly reader: EntityReader
  private readonly error: InjectedError

  constructor(
    request: AnyMessage,
    response: AnyMessage,
    reader: EntityReader,
    error: InjectedError,
  ) {
    this.request = request
    this.response = response
    this.reader = reader
    this.error = error
  }

  entries(requested: Struct): Struct {
    return this.#arrays(this.request.fields, requested, this.response.fields)
  }

  #arrays(from: Fields, requested: Struct, to: Fields): Record<string, unknown> {
    const made: Record<string, unknown> = {}
    for (const [name, { type }] of Object.entries(to)) {
      if (type.kind !== 'array' || type.element.kind !== 'struct' || !hasErrorField(type)) continue
      const { fields } = type.element
      const kind = kindOf(name, fields)
      if (kind === undefined) continue
      made[name] = this.#requestEntries(kind, from, requested).map((entry) =>
        this.#struct(name, fields, entry),
      )
    }
    return made
  }

  /** Returns the request entries that refer to an entity of the given kind. */
  #requestEntries(kind: EntityKind, from: Fields, requested: Struct): RequestEntry[] {
    return Object.entries(from).flatMap(([name, field]): RequestEntry[] => {
      const values = requested[name]
      if (!isEntryArray(this.request.name, name, field) || !Array.isArray(values)) return []
      const element = (field.type as { readonly element: WireType }).element
      return values.flatMap((value): RequestEntry[] => {
        const isStruct = element.kind === 'struct'
        const fields = isStruct ? element.fields : {}
        const entities = isStruct
          ? this.reader.entities(name, fields, value as Struct)
          : [this.reader.valueEntity(name, field, value)].flatMap((each) => each ?? [])
        const isSelected = entities.some((each) => each.kind === kind)
        return isSelected ? [{ entities, fields, value: isStruct ? (value as Struct) : {} }] : []
      })
    })
  }

  #struct(
    arrayName: string,
    fields: Fields,
    { entities, fields: from, value }: RequestEntry,
  ): Struct {
    const ownError = ownErrorOf(arrayName, fields, this.error.level)
    const made: Record<string, unknown> =
      ownError === undefined ? this.#arrays(from, value, fields) : {}
    for (const [name, field] of Object.entries(fields)) {
      if (name in made) continue
      const identity = identityOf(arrayName, name, field)
      if (name === ownError) made[name] = this.error.code
      else if (name === ERROR_MESSAGE) made[name] = this.error.message
      else if (identity === 'topicId') made[name] = value.topicId ?? ZERO_UUID
      else if (identity !== undefined) {
        made[name] = value[name] ?? entities.find(({ kind }) => matches(kind, identity))?.name
      } else made[name] = zeroOf(name, field)
    }
    return made
  }
}

interface RequestEntry {
  readonly entities: readonly Entity[]
  readonly fields: Fields
  readonly value: Struct
}

function matches(kind: EntityKind, identity: string): boolean {
  return identity === kind || identity === 'resource' || identity === 'coordinatorKey'
}

/** Returns the primary entity kind of an array's entries. */
function kindOf(arrayName: string, fields: Fields): EntityKind | undefined {
  const kinds = kindsOf(arrayName, fields)
  if (kinds.includes('topic') || kinds.includes('topicId')) return 'topic'
  return (['partition', 'group', 'transactionalId'] as const).find((kind) => kinds.includes(kind))
}

function zeroOf(name: string, { type, modifiers }: AnyField): unknown {
  const { fallback } = modifiers
  if (fallback !== undefined) return fallback
  switch (type.kind) {
    case 'array':
      return []
    case 'string':
      return ''
    case 'uuid':
      return ZERO_UUID
    case 'bool':
      return false
    case 'bytes':
      return Buffer.alloc(0)
    case 'records':
      return null
    case 'struct':
      return Object.fromEntries(Object.entries(type.fields).map(([n, f]) => [n, zeroOf(n, f)]))
    case 'bigint':
      return UNKNOWN_WHEN_FAILED.test(name) ? -1n : 0n
    default:
      return UNKNOWN_WHEN_FAILED.test(name) ? -1 : 0
  }
}
