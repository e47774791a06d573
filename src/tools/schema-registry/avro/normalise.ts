import { shortestFloat } from '../decoding/numbers.ts'
import { deeper, isArray, isObject, type Json, type JsonObject } from './json.ts'
import { isLogical } from './logical.ts'
import { sorted } from './same.ts'
import type { Field, Name, NamedSchema, Schema } from './schema.ts'

/**
 * Normalizes a schema as Confluent Schema Registry does: full names, sorted attributes, and no empty
 * documentation. The result must be parsed and printed again.
 *
 * @param known full names of the types to refer to by name; each type written out is added
 */
export function normaliseSchema(schema: Schema, known: Set<string>, depth = 0): Json {
  const inner = deeper(depth)
  switch (schema.type) {
    case 'record':
    case 'enum':
    case 'fixed':
      return normaliseNamed(schema, known, inner)
    case 'union':
      return schema.branches.map((branch) => normaliseSchema(branch, known, inner))
    case 'array':
      return object({ type: 'array', items: normaliseSchema(schema.items, known, inner) }, schema)
    case 'map':
      return object({ type: 'map', values: normaliseSchema(schema.values, known, inner) }, schema)
    case 'later':
      throw new TypeError(`${schema.fullName} is not resolved yet`)
    default:
      return object({ type: schema.type }, schema)
  }
}

function normaliseNamed(schema: NamedSchema, known: Set<string>, depth: number): Json {
  const { full } = schema.name
  if (known.has(full)) return full
  known.add(full)
  const named = { name: full, type: schema.type }
  const rest = {
    doc: schema.doc || undefined,
    aliases: aliasesOf(schema.aliases.map((alias) => fullAlias(alias, schema.name))),
  }
  switch (schema.type) {
    case 'record': {
      const fields = schema.fields.map((field) => normaliseField(field, known, depth))
      return object({ ...named, fields, ...rest }, schema)
    }
    case 'enum':
      return object({ ...named, symbols: schema.symbols, ...rest, default: schema.default }, schema)
    case 'fixed':
      return object({ ...named, size: BigInt(schema.size), ...rest }, schema)
  }
}

const normaliseField = (field: Field, known: Set<string>, depth: number): Json => {
  const { name, type, order, doc, aliases } = field
  const value = field.default === undefined ? undefined : defaultOf(field.default, type)
  return new Map([
    ...defined({
      name,
      type: normaliseSchema(type, known, depth),
      order,
      doc,
      aliases: aliasesOf(aliases),
    }),
    ...defined({ default: value === undefined ? undefined : sorted(value) }),
    ...(sorted(field.attributes) as JsonObject),
  ])
}

/** An alias without a namespace gets a leading dot if its owner has a namespace. */
const fullAlias = ({ namespace, full }: Name, owner: Name): string =>
  namespace === undefined && owner.namespace !== undefined ? `.${full}` : full

const aliasesOf = (aliases: readonly string[]): Json | undefined =>
  aliases.length === 0 ? undefined : [...aliases].sort()

type Properties = Readonly<Record<string, Json | undefined>>

const defined = (properties: Properties): [string, Json][] =>
  Object.entries(properties).filter((entry): entry is [string, Json] => entry[1] !== undefined)

/** Appends the attributes: those of a logical type first, then the others sorted by name. */
function object(
  properties: Properties,
  schema: Exclude<Schema, { type: 'union' | 'later' }>,
): Json {
  const attributes = sorted(schema.attributes) as JsonObject
  const logical = isLogical(schema) ? ['logicalType'] : []
  if (logical.length > 0 && attributes.get('logicalType') === 'decimal') {
    logical.push('precision', ...(attributes.get('scale') === 0n ? [] : ['scale']))
  }
  const first = logical.filter((name) => attributes.has(name))
  return new Map([
    ...defined(properties),
    ...first.map((name): [string, Json] => [name, attributes.get(name)!]),
    ...attributes,
  ])
}

/**
 * Converts a default to its type, or to the first branch of a union. This drops defaults that belong
 * to other branches, except for arrays and objects.
 */
function defaultOf(value: Json, schema: Schema | undefined): Json | undefined {
  if (schema?.type === 'union') return defaultOf(value, schema.branches[0])
  if (value === null || typeof value === 'boolean') return value
  if (isArray(value)) {
    const items = schema?.type === 'array' ? schema.items : undefined
    return value.map((item) => defaultOf(item, items) ?? item)
  }
  if (isObject(value)) {
    const fields = schema?.type === 'record' ? schema.fields : []
    const types = new Map(fields.map(({ name, type }) => [name, type]))
    const typeOf = (name: string) => (schema?.type === 'map' ? schema.values : types.get(name))
    return new Map([...value].map(([name, item]) => [name, defaultOf(item, typeOf(name)) ?? item]))
  }
  if (schema === undefined) return value
  const { type } = schema
  if (typeof value === 'string') {
    if (type === 'bytes' || type === 'fixed') return value.replace(/[^\0-\xff]/gu, '?')
    return type === 'string' || type === 'enum' ? value : undefined
  }
  if (typeof value === 'bigint' && BigInt.asIntN(64, value) !== value) return undefined
  if (type === 'double') return Number(value)
  if (type === 'float') return shortestFloat(Number(value))
  return typeof value === 'bigint' && (type === 'int' || type === 'long') ? value : undefined
}
