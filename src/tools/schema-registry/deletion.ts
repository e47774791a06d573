import type { SubjectSchema } from './model.ts'
import { requireWritable } from './registration.ts'
import { ReferencedSchemaError, registryError } from './registry-error.ts'
import {
  configRecord,
  deletedSubject,
  lastIdRecord,
  modeRecord,
  type RegistryRecord,
  removedSchema,
  schemaRecord,
} from './state/records.ts'
import type { SchemaState } from './state/schema-state.ts'
import { contextOf } from './state/subject-name.ts'
import { findVersion, type VersionName, versionsOf } from './subjects.ts'
import type { Decision } from './writer.ts'

export function decideVersionDeletion(
  state: SchemaState,
  subject: string,
  name: VersionName,
  isPermanent: boolean,
): Decision<number> {
  requireWritable(state, subject)
  const isLatest = name === 'latest' || Number(name) === -1
  const which = isLatest && !isPermanent ? {} : { deleted: true }
  const schema = findVersion(state, subject, name, which)
  const { version } = schema
  const what = `Subject '${subject}' Version ${version}`
  requireUnreferenced(state, [schema])
  const result = () => version
  if (isPermanent) {
    if (schema.deleted) return { records: hardDeleteRecords(state, [schema]), result }
    const message = `${what} was not deleted first before being permanently deleted`
    throw registryError('SCHEMA_VERSION_NOT_SOFT_DELETED', message)
  }
  if (!schema.deleted) return { records: [schemaRecord({ ...schema, deleted: true })], result }
  const message = `${what} was soft deleted. Set permanent=true to delete permanently`
  throw registryError('SCHEMA_VERSION_SOFT_DELETED', message)
}

/** Also deletes the subject's config and mode. */
export function decideSubjectDeletion(
  state: SchemaState,
  subject: string,
  isPermanent: boolean,
): Decision<readonly number[]> {
  requireWritable(state, subject)
  const all = versionsOf(state, subject, { deleted: true })
  const live = all.filter(({ deleted }) => !deleted)
  if (isPermanent && live.length > 0) {
    const message = `Subject '${subject}' was not deleted first before being permanently deleted`
    throw registryError('SUBJECT_NOT_SOFT_DELETED', message)
  }
  if (!isPermanent && live.length === 0) {
    const message = `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`
    throw registryError('SUBJECT_SOFT_DELETED', message)
  }
  const gone = isPermanent ? all : live
  requireUnreferenced(state, gone)
  const { settings } = state
  return {
    records: [
      ...(isPermanent
        ? hardDeleteRecords(state, all)
        : [deletedSubject(subject, live.at(-1)!.version)]),
      ...(settings.config(subject) ? [configRecord(subject, null)] : []),
      ...(settings.mode(subject) ? [modeRecord(subject, null)] : []),
    ],
    result: () => gone.map(({ version }) => version),
  }
}

/** Deletes versions permanently. The highest id is recorded so that it is never reused. */
function hardDeleteRecords(
  state: SchemaState,
  schemas: readonly SubjectSchema[],
): readonly RegistryRecord[] {
  const context = contextOf(schemas[0]!.subject)
  const lastId = state.lastId(context)
  const isLastGone = schemas.some(({ id }) => id === lastId)
  return [
    ...(isLastGone ? [lastIdRecord(context, lastId)] : []),
    ...schemas.map(({ subject, version }) => removedSchema(subject, version)),
  ]
}

/**
 * Rejects deleting a referenced schema, unless its referrers are deleted with it.
 *
 * @throws RegistryError REFERENCE_EXISTS
 */
function requireUnreferenced(state: SchemaState, schemas: readonly SubjectSchema[]): void {
  for (const { subject, version } of schemas) {
    for (const referrer of state.referrers(subject, version)) {
      if (referrer.deleted || schemas.includes(referrer)) continue
      throw new ReferencedSchemaError({ subject, version }, referrer)
    }
  }
}
