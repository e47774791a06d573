import { type AnyField, structFields } from '../../../protocol/codec/field.ts'
import type { AnyMessage, Fields } from '../../../protocol/codec/index.ts'
import { type EntityKind, type EntityReader, isEntryArray, type Struct } from './entities.ts'

/** A predicate for each kind of entity that has a selector. A partition's also receives its topic. */
export type EntitySelection = Partial<
  Record<EntityKind, (name: string | number, topic?: string) => boolean>
>

/** A message divided into the selected entries and the rest. */
export interface Split<T> {
  /** Undefined if no entry is selected. */
  readonly selectedPart: T | undefined
  /** Undefined if all entries are selected. */
  readonly rest: T | undefined
}

type Pending = readonly EntityKind[]

/**
 * Splits a request or response by entity. Nested entries inherit their parents' entities, and an entry is
 * selected when these match every selector.
 */
export class MessageSplitter {
  private readonly reader: EntityReader
  private readonly selection: EntitySelection

  constructor(reader: EntityReader, selection: EntitySelection) {
    this.reader = reader
    this.selection = selection
  }

  split(message: AnyMessage, value: unknown): Split<Struct> {
    const pending = Object.keys(this.selection) as EntityKind[]
    return this.#struct(message.name, '', message.fields, value as Struct, pending)
  }

  #struct(
    message: string,
    arrayName: string,
    fields: Fields,
    value: Struct,
    pending: Pending,
    parentTopic?: string,
  ): Split<Struct> {
    let left = pending
    let topic = parentTopic
    for (const { kind, name } of this.reader.entities(arrayName, fields, value)) {
      if (kind === 'topic') topic = String(name)
      if (!left.includes(kind)) continue
      if (!this.selection[kind]!(name, topic)) return { selectedPart: undefined, rest: value }
      left = left.filter((each) => each !== kind)
    }
    if (left.length === 0) return { selectedPart: value, rest: undefined }
    const selectedPart: Record<string, unknown> = { ...value }
    const rest: Record<string, unknown> = { ...value }
    let anySelected = false
    let anyRest = false
    for (const [name, field] of Object.entries(fields)) {
      const values = value[name]
      if (!isEntryArray(message, name, field) || !Array.isArray(values)) continue
      const parts = this.#array(message, name, field, values, left, topic)
      selectedPart[name] = parts.selectedPart
      rest[name] = parts.rest
      anySelected ||= parts.selectedPart.length > 0
      anyRest ||= parts.rest.length > 0
    }
    if (!anySelected) return { selectedPart: undefined, rest: value }
    return { selectedPart, rest: anyRest ? rest : undefined }
  }

  #array(
    message: string,
    name: string,
    field: AnyField,
    values: readonly unknown[],
    pending: Pending,
    topic: string | undefined,
  ): { readonly selectedPart: unknown[]; readonly rest: unknown[] } {
    const selectedPart: unknown[] = []
    const rest: unknown[] = []
    const fields = structFields(field.type)
    for (const value of values) {
      const part =
        fields === undefined
          ? this.#value(name, field, value, pending)
          : this.#struct(message, name, fields, value as Struct, pending, topic)
      if (part.selectedPart !== undefined) selectedPart.push(part.selectedPart)
      if (part.rest !== undefined) rest.push(part.rest)
    }
    return { selectedPart, rest }
  }

  #value(name: string, array: AnyField, value: unknown, pending: Pending): Split<unknown> {
    const entity = this.reader.valueEntity(name, array, value)
    const isSelected =
      entity !== undefined &&
      pending.length === 1 &&
      pending[0] === entity.kind &&
      this.selection[entity.kind]!(entity.name)
    return isSelected
      ? { selectedPart: value, rest: undefined }
      : { selectedPart: undefined, rest: value }
  }
}

/**
 * Merges two messages. Entry arrays are concatenated, and entries for the same entity (a topic with
 * partitions in both) are merged. All other fields come from `first`.
 */
export function mergeMessages(
  message: AnyMessage,
  reader: EntityReader,
  first: unknown,
  second: unknown,
): Struct {
  return mergeStructs(message.name, message.fields, reader, first as Struct, second as Struct)
}

function mergeStructs(
  message: string,
  fields: Fields,
  reader: EntityReader,
  first: Struct,
  second: Struct,
): Struct {
  const merged: Record<string, unknown> = { ...first }
  for (const [name, field] of Object.entries(fields)) {
    const added = second[name]
    if (!isEntryArray(message, name, field) || !Array.isArray(added)) continue
    const present = Array.isArray(first[name]) ? (first[name] as unknown[]) : []
    merged[name] = mergeArrays(message, name, field, reader, present, added)
  }
  return merged
}

function mergeArrays(
  message: string,
  name: string,
  field: AnyField,
  reader: EntityReader,
  first: readonly unknown[],
  second: readonly unknown[],
): unknown[] {
  const fields = structFields(field.type)
  if (fields === undefined) return [...first, ...second]
  const keyOf = (value: unknown) => JSON.stringify(reader.entities(name, fields, value as Struct))
  const merged = [...first]
  const places = new Map(merged.map((value, index) => [keyOf(value), index]))
  for (const value of second) {
    const key = keyOf(value)
    const place = places.get(key)
    if (place === undefined || key === '[]') merged.push(value)
    else {
      const present = merged[place] as Struct
      merged[place] = mergeStructs(message, fields, reader, present, value as Struct)
    }
  }
  return merged
}
