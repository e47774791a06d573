import type { SchemaContent, SubjectSchema } from '../model.ts'
import { qualified } from './contexts.ts'

// Responses have exactly the fields of Confluent's Java client (`rest.entities`), because some clients
// reject unknown fields. Empty fields are omitted, as they are there.

/** The `referenceFormat` that qualifies referenced subjects with their context. */
const QUALIFIED = 'qualified'

/** A version of a subject. */
export const versionEntity = (found: SubjectSchema, referenceFormat?: string) => ({
  subject: found.subject,
  version: found.version,
  id: found.id,
  ...contentOf(found, referenceFormat),
})

/** A schema that was requested by id. */
export const schemaEntity = (found: SubjectSchema, referenceFormat?: string) => ({
  subject: found.subject,
  version: found.version,
  ...contentOf(found, referenceFormat),
})

/** A registration result. Confluent Schema Registry omits the timestamp here. */
export function registeredEntity(found: SubjectSchema) {
  const { ts: _, deleted: __, ...content } = contentOf(found)
  return { id: found.id, version: found.version, ...content }
}

function contentOf(found: SubjectSchema, referenceFormat?: string) {
  const { guid, schemaType, schema, metadata, ruleSet, timestamp, deleted } = found
  const references = referencesOf(found, referenceFormat)
  return {
    guid,
    schemaType,
    schema,
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
    ts: timestamp,
    deleted,
  }
}

function referencesOf(
  { subject, references }: SubjectSchema,
  format: string | undefined,
): SchemaContent['references'] {
  if (format !== QUALIFIED) return references
  const [context = ''] = /^:[^:]*:/.exec(subject) ?? []
  return references.map((each) => ({ ...each, subject: qualified(context, each.subject) }))
}
