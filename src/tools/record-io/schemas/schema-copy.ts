// Registers schemas with the ids and version numbers that they have in another registry.

import type {
  CompatibilityLevel,
  SchemaContent,
  SubjectSchema,
} from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError, unlessAbsent } from '../../schema-registry/registry-error.ts'
import { contextOf, referredSubject } from '../../schema-registry/state/subject-name.ts'
import { versionKey } from './exported-schemas.ts'

export interface CopiedVersion extends SchemaContent {
  readonly id: number
  readonly version: number
  /** Whether the version is soft-deleted. Records can still use its id. */
  readonly deleted?: boolean
}

export interface CopiedSubject {
  readonly name: string
  readonly compatibility: CompatibilityLevel
  /** Oldest first. */
  readonly versions: readonly CopiedVersion[]
}

export type VersionOfSubject = CopiedVersion & { readonly subject: string }

/** Registers a schema under a given id, without a compatibility check. @throws RegistryError */
export async function registerWithId(
  registry: SchemaRegistry,
  subject: string,
  schema: SchemaContent & { readonly id: number; readonly version?: number | undefined },
): Promise<SubjectSchema> {
  const mode = await unlessAbsent(registry.mode(subject))
  await registry.setMode(subject, 'IMPORT', { force: true })
  try {
    return await registry.register(subject, { ...schema, version: schema.version ?? null })
  } finally {
    await (mode === undefined ? registry.deleteMode(subject) : registry.setMode(subject, mode))
  }
}

/** Lists all versions, each after those that it references. */
export function inReferenceOrder(subjects: readonly CopiedSubject[]): VersionOfSubject[] {
  const all = subjects.flatMap(({ name, versions }) =>
    versions.map((each) => ({ ...each, subject: name })),
  )
  const unvisited = new Map(all.map((each) => [versionKey(each), each]))
  const ordered: VersionOfSubject[] = []
  const visit = (key: string): void => {
    const schema = unvisited.get(key)
    if (schema === undefined) return
    unvisited.delete(key)
    for (const { subject, version } of schema.references)
      visit(versionKey({ subject: referredSubject(schema.subject, subject), version }))
    ordered.push(schema)
  }
  for (const each of all) visit(versionKey(each))
  return ordered
}

/**
 * Returns the versions that a registry lacks, in the order of their registration.
 *
 * @throws TypeError if it has another schema under one of the ids or version numbers
 */
export async function missingVersions(
  registry: SchemaRegistry,
  subjects: readonly CopiedSubject[],
): Promise<VersionOfSubject[]> {
  const missing: VersionOfSubject[] = []
  for (const schema of inReferenceOrder(subjects)) {
    const { subject, version, id } = schema
    const holder = await unlessAbsent(registry.schemaById(id, { subject }))
    const isInContext = holder !== undefined && contextOf(holder.subject) === contextOf(subject)
    if (isInContext && !(await hasContent(registry, holder, schema))) {
      throw new TypeError(
        `version ${version} of ${subject} needs the schema id ${id}, which the registry already uses for another schema of ${holder.subject}`,
      )
    }
    const existing = await unlessAbsent(registry.version(subject, version, { deleted: true }))
    if (existing === undefined) missing.push(schema)
    else if (existing.id !== id) {
      throw new TypeError(
        `version ${version} of ${subject} needs the schema id ${id}, but the registry already has that version with the id ${existing.id}`,
      )
    }
  }
  return missing
}

/** Registries store the same schema with different white space. */
async function hasContent(
  registry: SchemaRegistry,
  holder: SubjectSchema,
  { schemaType, schema, references }: SchemaContent,
): Promise<boolean> {
  try {
    const content = { schemaType, schema, references }
    const found = await registry.lookUp(holder.subject, content, { deleted: true })
    return found.schema === holder.schema
  } catch (error) {
    if (error instanceof RegistryError && error.status < 500) return false
    throw error
  }
}

/**
 * Adds the versions that a registry lacks. Only a new subject gets its compatibility level.
 *
 * @throws TypeError as {@link missingVersions}, or RegistryError
 */
export async function registerCopies(
  registry: SchemaRegistry,
  subjects: readonly CopiedSubject[],
): Promise<void> {
  const missing = await missingVersions(registry, subjects)
  const existing = new Set(await registry.subjects({ subjectPrefix: ':*:', deleted: true }))
  for (const { name, compatibility } of subjects) {
    if (existing.has(name)) continue
    await registry.updateConfig(name, { compatibilityLevel: compatibility })
  }
  for (const schema of missing) await registerWithId(registry, schema.subject, schema)
  for (const { subject, version, deleted } of missing.toReversed()) {
    // Some registries let a client delete a version that is still referenced.
    if (deleted && (await registry.referencedBy(subject, version)).length === 0)
      await registry.deleteVersion(subject, version)
  }
}
