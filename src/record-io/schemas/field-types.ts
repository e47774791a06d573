/** Lists the top-level fields of a schema, which the columns of a table fill. */
import type { SchemaSource } from '../../schema-registry/format.js'
import type { SchemaType } from '../../schema-registry/model.js'

export interface SchemaFields {
  /** The types that each field accepts. All types that are written as text are `string`. */
  readonly types: ReadonlyMap<string, readonly string[]>
  /** Tests whether the schema may accept an object with these names, of which some are not fields. */
  mayAccept(names: readonly string[]): boolean
}

export async function schemaFields(
  type: SchemaType,
  source: SchemaSource,
  message: string | undefined,
): Promise<SchemaFields> {
  if (type === 'JSON') return jsonFields(JSON.parse(source.schema))
  if (type === 'AVRO') {
    const { avro } = await import('../../schema-registry/avro/index.js')
    return { types: avro.fieldTypes(source), mayAccept: () => false }
  }
  const { protobuf } = await import('../../schema-registry/protobuf/index.js')
  return { types: protobuf.fieldTypes(source, message), mayAccept: () => false }
}

const COMBINATIONS = ['anyOf', 'oneOf', 'allOf'] as const
type Combination = (typeof COMBINATIONS)[number]

interface JsonSchema extends Partial<Record<Combination, JsonSchema[]>> {
  readonly type?: string | string[]
  readonly $ref?: string
  readonly properties?: Record<string, JsonSchema>
  readonly required?: unknown
  readonly additionalProperties?: unknown
  readonly patternProperties?: unknown
}

function jsonFields(root: JsonSchema): SchemaFields {
  const fields = expand(root, root).flatMap(({ properties = {} }) => Object.entries(properties))
  const typesOf = (field: JsonSchema): string[] =>
    expand(root, field).flatMap(({ type = [] }) => type)
  return {
    types: new Map(fields.map(([name, field]) => [name, typesOf(field)])),
    mayAccept: (names) => !expand(root, root, ['allOf']).some((each) => rejects(each, names)),
  }
}

function rejects(schema: JsonSchema, names: readonly string[]): boolean {
  const { required, additionalProperties, patternProperties } = schema
  if (additionalProperties === false && patternProperties === undefined) return true
  return Array.isArray(required) && required.some((name) => !names.includes(name))
}

/** Follows combinations and references within the document. */
function expand(
  root: JsonSchema,
  schema: JsonSchema,
  combinations: readonly Combination[] = COMBINATIONS,
): JsonSchema[] {
  const found = new Set([schema])
  for (const each of found) {
    for (const part of combinations.flatMap((name) => each[name] ?? [])) found.add(part)
    if (!each.$ref?.startsWith('#/')) continue
    const steps = each.$ref.split('/').slice(1)
    found.add(steps.reduce<JsonSchema>((node, step) => Object(node)[step] ?? {}, root))
  }
  return [...found]
}
