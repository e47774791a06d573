import type { Json, JsonObject } from './json.ts'
import type { SchemaLocation } from './location.ts'

export const PRIMITIVES = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const

export interface Primitive {
  readonly type: (typeof PRIMITIVES)[number]
  readonly attributes: JsonObject
}

export interface Name {
  readonly name: string
  /** Undefined for the null namespace. */
  readonly namespace: string | undefined
  readonly full: string
}

interface Named {
  readonly name: Name
  readonly doc: string | undefined
  readonly aliases: readonly Name[]
  /** Properties that Avro does not reserve, including logical types. */
  readonly attributes: JsonObject
}

export interface Field {
  readonly name: string
  type: Schema
  readonly doc: string | undefined
  readonly default: Json | undefined
  readonly order: string
  readonly aliases: readonly string[]
  readonly attributes: JsonObject
}

export interface RecordSchema extends Named {
  readonly type: 'record'
  readonly isError: boolean
  readonly fields: readonly Field[]
}

export interface EnumSchema extends Named {
  readonly type: 'enum'
  readonly symbols: readonly string[]
  readonly default: string | undefined
}

export interface FixedSchema extends Named {
  readonly type: 'fixed'
  readonly size: number
}

export interface ArraySchema {
  readonly type: 'array'
  items: Schema
  readonly attributes: JsonObject
}

export interface MapSchema {
  readonly type: 'map'
  values: Schema
  readonly attributes: JsonObject
}

export interface UnionSchema {
  readonly type: 'union'
  readonly branches: Schema[]
}

/** A placeholder for a type that is defined later in the text. */
export interface ForwardReference {
  readonly type: 'later'
  readonly fullName: string
  /** The location of the reference. */
  readonly place: SchemaLocation
}

export type NamedSchema = RecordSchema | EnumSchema | FixedSchema
export type Schema =
  Primitive | NamedSchema | ArraySchema | MapSchema | UnionSchema | ForwardReference

/** Built-in type names. A named type with one of these names needs its namespace in references. */
export const TYPES: ReadonlySet<string> = new Set([
  ...PRIMITIVES,
  'record',
  'enum',
  'array',
  'map',
  'union',
  'fixed',
])

export const isPrimitive = (name: string): name is Primitive['type'] =>
  PRIMITIVES.some((primitive) => primitive === name)

export const isNamed = (schema: Schema): schema is NamedSchema => 'name' in schema
