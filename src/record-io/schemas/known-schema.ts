import type { SchemaSource } from '../../schema-registry/format.js'
import type { SchemaType } from '../../schema-registry/model.js'
import { type ExportedSchema, versionKey } from './exported-schemas.js'

/** A schema with its references, which need not be in a registry. */
export interface KnownSchema {
  readonly schema: { readonly schemaType: SchemaType }
  readonly source: SchemaSource
}

export const avroFileSchema = (schema: string): KnownSchema => ({
  schema: { schemaType: 'AVRO' },
  source: { schema, references: [] },
})

/** Finds a schema of an export by its id or GUID. */
export function exportedSchema(
  name: number | string,
  exported: readonly ExportedSchema[],
): KnownSchema | undefined {
  const schema = exported.find(({ id, guid }) => id === name || guid === name)
  return schema && { schema, source: sourceOf(schema, exported) }
}

/** An export lists each schema after those that it references. */
function sourceOf(root: ExportedSchema, exported: readonly ExportedSchema[]): SchemaSource {
  const wanted = [...root.references]
  const references: { name: string; schema: string }[] = []
  for (const each of exported.toReversed()) {
    const name = wanted.find((reference) => versionKey(reference) === versionKey(each))?.name
    if (name === undefined) continue
    references.unshift({ name, schema: each.schema })
    wanted.push(...each.references)
  }
  return { schema: root.schema, references }
}
