import { isArray, isObject, type Json, type JsonObject, printJson } from './json.ts'
import { PairMap } from './pairs.ts'
import type { Field, Schema } from './schema.ts'

type Seen = PairMap<Schema, Schema, true>

/** Sorts the properties of all nested objects by name. */
export function sorted(value: Json): Json {
  if (isArray(value)) return value.map(sorted)
  if (!isObject(value)) return value
  const names = [...value.keys()].sort()
  return new Map(names.map((name) => [name, sorted(value.get(name)!)]))
}

const isSameJson = (one: Json | undefined, other: Json | undefined): boolean =>
  one === undefined || other === undefined
    ? one === other
    : printJson(sorted(one)) === printJson(sorted(other))

const areSameAttributes = (one: JsonObject, other: JsonObject): boolean =>
  (one.size === 0 && other.size === 0) || isSameJson(one, other)

/**
 * Returns whether two definitions of a type are equivalent. Only documentation, aliases and the enum
 * default may differ. As in Avro, a forward reference equals no other type.
 */
export function isSame(one: Schema, other: Schema, seen: Seen = new PairMap()): boolean {
  if (one === other || seen.get(one, other)) return true
  if ('name' in one && 'name' in other && one.name.full !== other.name.full) return false
  if ('attributes' in one && 'attributes' in other) {
    if (!areSameAttributes(one.attributes, other.attributes)) return false
  }
  seen.set(one, other, true)
  switch (one.type) {
    case 'record':
      return (
        other.type === 'record' &&
        one.fields.length === other.fields.length &&
        one.fields.every((field, index) => isSameField(field, other.fields[index]!, seen))
      )
    case 'enum':
      return other.type === 'enum' && one.symbols.join() === other.symbols.join()
    case 'fixed':
      return other.type === 'fixed' && one.size === other.size
    case 'array':
      return other.type === 'array' && isSame(one.items, other.items, seen)
    case 'map':
      return other.type === 'map' && isSame(one.values, other.values, seen)
    case 'union':
      return (
        other.type === 'union' &&
        one.branches.length === other.branches.length &&
        one.branches.every((branch, index) => isSame(branch, other.branches[index]!, seen))
      )
    case 'later':
      return false
    default:
      return one.type === other.type
  }
}

const isSameField = (one: Field, other: Field, seen: Seen): boolean =>
  one.name === other.name &&
  one.order === other.order &&
  isSameJson(one.default, other.default) &&
  areSameAttributes(one.attributes, other.attributes) &&
  isSame(one.type, other.type, seen)
