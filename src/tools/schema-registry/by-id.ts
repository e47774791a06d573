import type { SubjectSchema } from './model.ts'
import { registryError } from './registry-error.ts'
import type { SchemaState } from './state/schema-state.ts'
import { contextOf, DEFAULT_CONTEXT } from './state/subject-name.ts'
import { inContext } from './subjects.ts'

/**
 * Returns all versions that have an id.
 *
 * @param hint a subject that selects the context. For an unqualified subject, other contexts are
 *   searched if the default context does not have that subject with this id
 * @throws RegistryError SCHEMA_NOT_FOUND
 */
export function findById(state: SchemaState, id: number, hint = ''): readonly SubjectSchema[] {
  const context = contextOf(hint)
  const found = [...state.withId(context, id)]
  const hasSubject = (each: string) => {
    const name = inContext(hint, each)
    return [...state.withId(each, id)].some(({ subject }) => subject === name)
  }
  if (context === DEFAULT_CONTEXT && hint !== '' && !hasSubject(context)) {
    const other = state.contexts.find(hasSubject)
    if (other !== undefined) return [...state.withId(other, id)]
  }
  if (found.length > 0) return found
  throw registryError('SCHEMA_NOT_FOUND', `Schema ${id} not found`)
}

/** @throws RegistryError SCHEMA_NOT_FOUND */
export function findByGuid(state: SchemaState, guid: string): readonly SubjectSchema[] {
  const found = [...state.withGuid(guid.toLowerCase())]
  if (found.length > 0) return found
  throw registryError('SCHEMA_NOT_FOUND', `Schema ${guid} not found`)
}

/** Returns the distinct ids of the schemas, each with its context. */
export function idsOf(
  schemas: readonly SubjectSchema[],
): readonly { context: string; id: number }[] {
  const ids = schemas.map(({ subject, id }) => ({ context: contextOf(subject), id }))
  const each = new Map(ids.map((one) => [`${one.context} ${one.id}`, one]))
  return [...each.values()].sort((a, b) => compareText(a.context, b.context) || a.id - b.id)
}

export const namesOf = (
  schemas: readonly SubjectSchema[],
): readonly { subject: string; version: number }[] =>
  schemas
    .map(({ subject, version }) => ({ subject, version }))
    .sort((a, b) => compareText(a.subject, b.subject) || a.version - b.version)

const compareText = (a: string, b: string): number => (a < b ? -1 : Number(a > b))
