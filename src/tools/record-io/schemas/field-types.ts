/** Lists the top-level fields of a schema, which the columns of a table fill. */
import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaType } from '../../schema-registry/model.ts'

export interface SchemaFields {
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
    return { types: avro.fieldTypes(source) }
  }
  const { protobuf } = await import('../../schema-registry/protobuf/index.ts')
  return { types: protobuf.fieldTypes(source, message) }
}

const COMBINATIONS = ['anyOf', 'oneOf', 'allOf'] as const
type Combination = (typeof COMBINATIONS)[number]

interface JsonSchema extends Partial<Record<Combination, JsonSchema[]>> {
  readonly type?: string | string[]
  readonly $ref?: string
  readonly properties?: Record<string, JsonSchema>
}

function jsonFields(root: JsonSchema): SchemaFields {
  const fields = expand(root, root).flatMap(({ properties = {} }) => Object.entries(properties))
  const typesOf = (field: JsonSchema): string[] =>
    expand(root, field).flatMap(({ type = [] }) => type)
  return {
    types: new Map(fields.map(([name, field]) => [name, typesOf(field)])),
  }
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
