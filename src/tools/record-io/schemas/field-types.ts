/** Lists the top-level fields of a schema, which the columns of a table fill. */
import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaType } from '../../schema-registry/model.ts'

export type JsonKind = 'string' | 'number' | 'boolean' | 'null' | 'object' | 'array'

/** The other types of Avro and JSON Schema are numbers. */
const KINDS: Readonly<Record<string, JsonKind>> = {
  string: 'string',
  enum: 'string',
  boolean: 'boolean',
  null: 'null',
  object: 'object',
  record: 'object',
  map: 'object',
  array: 'array',
}
const ANY_TYPE = ['string', 'number', 'boolean', 'null', 'object', 'array']

const kindsOf = (types: readonly string[]): Set<JsonKind> =>
  new Set(types.map((type) => KINDS[type] ?? 'number'))

export interface SchemaFields {
  /** The kinds of JSON that a whole value can have. */
  readonly kinds: ReadonlySet<JsonKind>
  /** The types that each field accepts. All types that are written as text are `string`. */
  readonly types: ReadonlyMap<string, readonly string[]>
}

export async function schemaFields(
  type: SchemaType,
  source: SchemaSource,
  message: string | undefined,
): Promise<SchemaFields> {
  if (type === 'JSON') return jsonFields(JSON.parse(source.schema))
  if (type === 'AVRO') {
    const { avro } = await import('../../schema-registry/avro/index.ts')
    return { kinds: kindsOf(avro.rootTypes(source)), types: avro.fieldTypes(source) }
  }
  const { protobuf } = await import('../../schema-registry/protobuf/index.ts')
  return { kinds: kindsOf(['object']), types: protobuf.fieldTypes(source, message) }
}

const COMBINATIONS = ['anyOf', 'oneOf', 'allOf'] as const
type Combination = (typeof COMBINATIONS)[number]

interface JsonSchema extends Partial<Record<Combination, JsonSchema[]>> {
  readonly type?: string | string[]
  readonly $ref?: string
  readonly enum?: unknown[]
  readonly properties?: Record<string, JsonSchema>
}

function jsonFields(root: JsonSchema): SchemaFields {
  const fields = expand(root, root).flatMap(({ properties = {} }) => Object.entries(properties))
  const typesOf = (field: JsonSchema): string[] =>
    expand(root, field).flatMap(({ type = [] }) => type)
  const rootTypes = expand(root, root).flatMap(impliedTypes)
  return {
    kinds: kindsOf(rootTypes.length > 0 ? rootTypes : ANY_TYPE),
    types: new Map(fields.map(([name, field]) => [name, typesOf(field)])),
  }
}

/** A schema without `type` accepts every string, but its author means the type that its keywords describe. */
function impliedTypes(schema: JsonSchema): string[] {
  if (schema.type !== undefined) return [schema.type].flat()
  if (schema.enum) return schema.enum.map((each) => (each === null ? 'null' : typeof each))
  return schema.properties ? ['object'] : []
}

/** Follows combinations and references within the document. */
function expand(root: JsonSchema, schema: JsonSchema): JsonSchema[] {
  const found = new Set([schema])
  for (const each of found) {
    for (const part of COMBINATIONS.flatMap((name) => each[name] ?? [])) found.add(part)
    if (!each.$ref?.startsWith('#/')) continue
    const steps = each.$ref.split('/').slice(1)
    found.add(steps.reduce<JsonSchema>((node, step) => Object(node)[step] ?? {}, root))
  }
  return [...found]
}
