import type { SchemaReference } from '../../schema-registry/model.js'
import type { SchemaRegistry } from '../../schema-registry/registry.js'
import { REGISTRY_ERRORS, RegistryError } from '../../schema-registry/registry-error.js'
import {
  LATEST_VERSION,
  type SchemaSeed,
  type SubjectSeed,
  type SubjectSeeds,
  schemaContent,
} from './schema-seed.js'

const OLD_SCHEMA_TEXT = /\{oldSchema: .*(?=\{compatibility: )/s

/**
 * The registered version of each subject's last schema in a seed. It is not the latest one after an edit was
 * reverted, or after a client has registered another schema.
 */
export type SeedVersions = ReadonlyMap<string, number>

/** @throws RegistryError that names the subject */
export async function registerSubjects(
  registry: SchemaRegistry,
  subjects: SubjectSeeds,
): Promise<void> {
  for (const [subject, { compatibility, versions = [] }] of Object.entries(subjects)) {
    if (compatibility !== undefined) {
      await registry.updateConfig(subject, { compatibilityLevel: compatibility })
    }
    for (const [i, version] of versions.entries()) {
      try {
        await registry.register(subject, schemaContent(version))
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        const { status, errorCode, message } = error
        const summary = `schemas.${subject}.versions[${i}]: ${message}`
        throw new RegistryError(status, errorCode, summary, { cause: error })
      }
    }
  }
}

/**
 * Applies the edits of a subject that an earlier start has registered.
 * @returns warnings about each change, and about a schema that the registry rejects
 */
export async function updateSubject(
  registry: SchemaRegistry,
  subject: string,
  { compatibility, versions = [] }: SubjectSeed,
): Promise<string[]> {
  const warnings: string[] = []
  const { compatibilityLevel } = await registry.config(subject, { defaultToGlobal: true })
  if (compatibility !== undefined && compatibility !== compatibilityLevel) {
    await registry.updateConfig(subject, { compatibilityLevel: compatibility })
    warnings.push(
      `the seed changed the compatibility from ${compatibilityLevel} to ${compatibility}`,
    )
  }
  try {
    for (const edited of await editedVersions(registry, subject, versions)) {
      const { version } = await registry.register(subject, schemaContent(edited))
      warnings.push(`registered the changed schema as version ${version}`)
    }
  } catch (error) {
    if (!isRejection(error)) throw error
    const remedy =
      error.errorCode === REGISTRY_ERRORS.INCOMPATIBLE_SCHEMA[1]
        ? `Make it compatible, or add "compatibility: NONE" to the subject ${subject} in the seed's schemas, and to the subjects that import it`
        : 'Correct the problem'
    const reason = error.message.replace(OLD_SCHEMA_TEXT, '')
    warnings.push(`the changed schema was not registered. ${remedy}, and restart. ${reason}`)
  }
  return warnings.map((warning) => `schemas.${subject}: ${warning}`)
}

/**
 * Returns the versions after the last one that the subject has, or else only the newest. An older version
 * must not become the latest, and a deleted one must not return.
 */
async function editedVersions(
  registry: SchemaRegistry,
  subject: string,
  versions: readonly SchemaSeed[],
): Promise<readonly SchemaSeed[]> {
  for (let i = versions.length - 1; i >= 0; i--) {
    try {
      await registry.lookUp(subject, schemaContent(versions[i]!), { deleted: true })
      return versions.slice(i + 1)
    } catch (error) {
      if (!isRejection(error)) throw error
    }
  }
  return versions.slice(-1)
}

/** Returns the version of a subject's last schema, or undefined if it is not registered. */
export async function registeredVersion(
  registry: SchemaRegistry,
  subject: string,
  { versions = [] }: SubjectSeed,
): Promise<number | undefined> {
  if (versions.length === 0) return undefined
  try {
    return (await registry.lookUp(subject, schemaContent(versions.at(-1)!))).version
  } catch (error) {
    if (!isRejection(error)) throw error
    return undefined
  }
}

/** Replaces references to a subject's latest version with references to the seed's own. */
export function withSeedVersions(subject: SubjectSeed, own: SeedVersions): SubjectSeed {
  const pin = (reference: SchemaReference): SchemaReference => {
    if (reference.version !== LATEST_VERSION) return reference
    return { ...reference, version: own.get(reference.subject) ?? LATEST_VERSION }
  }
  const versions = (subject.versions ?? []).map((each) => ({
    ...each,
    references: (each.references ?? []).map(pin),
  }))
  return { ...subject, versions }
}

const isRejection = (error: unknown): error is RegistryError =>
  error instanceof RegistryError && error.status < 500
