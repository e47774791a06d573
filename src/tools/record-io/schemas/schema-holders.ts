// Finds the subjects that have the schema of an id or a GUID. An id is unique only in its context.

import type { SubjectSchema } from '../../schema-registry/model.ts'
import { ifReadable, isDenied, unlessAbsent } from '../../schema-registry/registry-error.ts'
import { contextText, referredSubject } from '../../schema-registry/state/subject-name.ts'

export interface SchemaId {
  readonly context: string
  readonly id: number
}

export interface SubjectVersion {
  readonly subject: string
  readonly version: number
}

/** The lookups by id of a `SchemaRegistry` or `RemoteSchemas`. */
export interface IdLookup {
  schemaById(id: number, options: { subject?: string }): Promise<SubjectSchema>
  schemaByGuid(guid: string): Promise<SubjectSchema>
  idsOfGuid(guid: string): Promise<readonly SchemaId[]>
  versionsOfId(
    id: number,
    filter: { deleted: true; subject?: string },
  ): Promise<readonly SubjectVersion[]>
}

/** Returns the query that selects a context. A registry without contexts needs none. */
export function contextQuery(context: string): { subject?: string } {
  const subject = contextText(context)
  return subject === '' ? {} : { subject }
}

/** Returns the versions that have an id, or undefined if the registry denies that lookup. */
export async function holdersOf(
  registry: IdLookup,
  { context, id }: SchemaId,
): Promise<SubjectVersion[] | undefined> {
  try {
    const filter = { deleted: true, ...contextQuery(context) } as const
    const found = (await unlessAbsent(registry.versionsOfId(id, filter))) ?? []
    return found.map(({ subject, version }) => {
      return { subject: referredSubject(contextText(context), subject), version }
    })
  } catch (error) {
    if (isDenied(error)) return undefined
    throw error
  }
}

/** Returns the schema of an id under a subject, which is a placeholder if the registry names none. */
export async function schemaWithId(
  registry: IdLookup,
  { context, id }: SchemaId,
): Promise<SubjectSchema | undefined> {
  const schema = await ifReadable(registry.schemaById(id, contextQuery(context)))
  if (schema === undefined) return undefined
  const subject = referredSubject(contextText(context), schema.subject ?? placeholderSubject(id))
  return { ...schema, subject, version: schema.version ?? 1 }
}

export const placeholderSubject = (id: number): string => `schema-${id}`
