import type { SchemaSource } from '../../schema-registry/format.ts'
import { sourceOf } from '../../schema-registry/references.ts'
import { type ExportedSchema, versionKey } from './exported-schemas.ts'
import type { WriterSchema } from './schema-serializer.ts'

/** A schema with its references, which need not be in a registry. */
export interface KnownSchema {
  readonly schema: Pick<WriterSchema, 'schemaType' | 'file'>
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
  return schema && { schema, source: exportedSource(schema, exported) }
}

/** A reference that the export lacks has no text, so a decoder reports the types that it defines. */
function exportedSource(root: ExportedSchema, exported: readonly ExportedSchema[]): SchemaSource {
  const byVersion = new Map(exported.map((each) => [versionKey(each), each]))
  const { schema, references } = sourceOf(
    root.subject,
    root,
    (reference) => byVersion.get(versionKey(reference)) ?? { schema: '', references: [] },
  )
  return { schema, references: references.filter((each) => each.schema !== '') }
}
