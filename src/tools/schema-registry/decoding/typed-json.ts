/** JSON that retains the schema types of its values, so that filters need not infer them from text. */
import { NANOS_PER_DAY, NANOS_PER_MS } from '../../../util/iso-8601.ts'
import { buildJson, type Json, type JsonBuilder, JsonNumber, quoted } from '../../../util/json.ts'

/** Avro's logical types for dates and times, whose values are numbers. */
export type TemporalType =
  'date' | `${'time' | 'timestamp' | 'local-timestamp'}-${'millis' | 'micros' | 'nanos'}`

const UNIT_NANOS: Readonly<Record<string, bigint>> = {
  millis: NANOS_PER_MS,
  micros: 1000n,
  nanos: 1n,
}

/** Returns the unit of a {@link TemporalType} in nanoseconds. */
export const unitNanos = (type: string): bigint =>
  UNIT_NANOS[type.slice(type.lastIndexOf('-') + 1)] ?? NANOS_PER_DAY

/** `Timestamp` and `Duration` are the well-known Protobuf types, whose values are text. */
export type ValueType =
  'string' | 'number' | 'enum' | 'uuid' | 'Timestamp' | 'Duration' | TemporalType

/** The names of a Protobuf message's fields, by their ProtoJSON names. */
export type FieldAliases = ReadonlyMap<string, string>

/** The symbols of an enum. */
export type EnumSymbols = readonly string[]

/** The type of a scalar, the mark of a {@link NamedBranch}, or the aliases of an {@link AliasedObject}. */
export type TypeNote = ValueType | EnumSymbols | 'branch' | FieldAliases

export const isEnumNote = (type: TypeNote | undefined): type is EnumSymbols => Array.isArray(type)

/** The types of the values in a JSON text, by their offset. */
export type ValueTypes = ReadonlyMap<number, TypeNote>

export interface JsonText {
  readonly json: string
  readonly types?: ValueTypes
}

/** A string or number with its schema type. `text` is its JSON form. */
export class TypedScalar extends JsonNumber {
  readonly type: ValueType
  readonly value: string | JsonNumber

  constructor(type: ValueType, value: string | JsonNumber) {
    super(typeof value === 'string' ? quoted(value) : value.text)
    this.type = type
    this.value = value
  }
}

export class EnumValue extends TypedScalar {
  readonly symbols: EnumSymbols

  constructor(symbols: EnumSymbols, value: string | JsonNumber) {
    super('enum', value)
    this.symbols = symbols
  }
}

/** A union value in Avro's JSON encoding: an object whose only key names the branch. */
export class NamedBranch extends Map<string, Json> {}

/** An object whose members a path can also select by other names. */
export class AliasedObject extends Map<string, Json> {
  readonly aliases: FieldAliases

  constructor(aliases: FieldAliases) {
    super()
    this.aliases = aliases
  }
}

export const withoutBranchName = (json: Json): Json =>
  json instanceof NamedBranch ? [...json.values()][0]! : json

/** Parses a text and restores the types of its values. @throws JsonError */
export const parseTypedJson = (text: string, types: ValueTypes | undefined): Json =>
  buildJson(text, typedBuilder(types))

export function typedBuilder(types: ValueTypes | undefined): JsonBuilder<Json> {
  const typed = (value: string | JsonNumber, offset: number): Json => {
    const type = types?.get(offset)
    if (isEnumNote(type)) return new EnumValue(type, value)
    return typeof type !== 'string' || type === 'branch' ? value : new TypedScalar(type, value)
  }
  return {
    literal: (value, _, offset) => (typeof value === 'string' ? typed(value, offset) : value),
    number: (digits, offset) => typed(new JsonNumber(digits), offset),
    array: (items) => items,
    object: (entries, offset) => {
      const members = emptyObject(types?.get(offset))
      for (const entry of entries) members.set(entry[0], entry[1])
      return members
    },
  }
}

function emptyObject(type: TypeNote | undefined): Map<string, Json> {
  if (typeof type === 'object' && !isEnumNote(type)) return new AliasedObject(type)
  return type === 'branch' ? new NamedBranch() : new Map()
}
