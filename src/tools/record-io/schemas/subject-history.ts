// Reads subjects with all their versions from another registry.

import { mapInBatches } from '../../../util/map-in-batches.ts'
import type { Config, SubjectSchema } from '../../schema-registry/model.ts'
import { unlessAbsent } from '../../schema-registry/registry-error.ts'
import { referredSubject } from '../../schema-registry/state/subject-name.ts'
import type { CopiedSubject, CopiedVersion } from './schema-copy.ts'

type DeletedFilter = Readonly<Record<'deleted', boolean>>

/** The lookups of a `SchemaRegistry` or `RemoteSchemas` that a copy needs. */
export interface SubjectSource {
  subjects(filter: DeletedFilter): Promise<readonly string[]>
  versions(subject: string, filter: DeletedFilter): Promise<readonly number[]>
  version(subject: string, version: number, filter: DeletedFilter): Promise<SubjectSchema>
  versionsOfId(id: number, filter: DeletedFilter): Promise<readonly { subject: string }[]>
  idsOfGuid(guid: string): Promise<readonly { id: number }[]>
  config(subject: string, options: { defaultToGlobal: true }): Promise<Config>
}

/** Reads subjects, and all subjects that they reference. @throws RegistryError */
export async function readSubjects(
  source: SubjectSource,
  names: Iterable<string>,
): Promise<CopiedSubject[]> {
  const requested = new Set(names)
  const subjects: CopiedSubject[] = []
  while (subjects.length < requested.size) {
    const pending = [...requested].slice(subjects.length)
    for (const subject of await mapInBatches(pending, (name) => readSubject(source, name))) {
      subjects.push(subject)
      for (const reference of subject.versions.flatMap(({ references }) => references))
        requested.add(referredSubject(subject.name, reference.subject))
    }
  }
  return subjects
}

async function readSubject(schemas: SubjectSource, name: string): Promise<CopiedSubject> {
  const live = (await unlessAbsent(schemas.versions(name, { deleted: false }))) ?? []
  const all = (await unlessAbsent(schemas.versions(name, { deleted: true }))) ?? live
  const versions: CopiedVersion[] = []
  for (const version of all.toSorted((a, b) => a - b)) {
    const found = await schemas.version(name, version, { deleted: true })
    const { id, schemaType, schema, references, metadata, ruleSet } = found
    versions.push({
      version,
      id,
      schemaType,
      schema,
      // Some registries send null for an empty list.
      references: (references ?? []).map((each) => {
        return { name: each.name, subject: each.subject, version: each.version }
      }),
      ...(metadata && { metadata }),
      ...(ruleSet && { ruleSet }),
      ...(!live.includes(version) && { deleted: true }),
    })
  }
  const { compatibilityLevel = 'BACKWARD' } = await schemas.config(name, { defaultToGlobal: true })
  return { name, compatibility: compatibilityLevel, versions }
}

/** Returns the subjects that have a schema id or GUID; none if the registry lacks it. @throws RegistryError */
export async function subjectsWith(
  schemas: SubjectSource,
  schema: number | string,
): Promise<string[]> {
  const id =
    typeof schema === 'number' ? schema : (await unlessAbsent(schemas.idsOfGuid(schema)))?.[0]?.id
  if (id === undefined) return []
  const versions = (await unlessAbsent(schemas.versionsOfId(id, { deleted: true }))) ?? []
  return versions.map(({ subject }) => subject)
}
