import type { CompatibilityLevel, Mode, SubjectSchema } from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError } from '../../schema-registry/registry-error.ts'
import { describeRows } from '../describe-rows.ts'

/** Default number of subjects per response. */
export const MAX_SUBJECTS = 500
const ALL_CONTEXTS = ':*:'

export interface SubjectOverview extends SubjectLevel {
  readonly subject: string
  /** Number of versions that are not deleted. */
  readonly versions: number
  readonly latest: Pick<SubjectSchema, 'version' | 'id' | 'schemaType' | 'timestamp'>
  /** Whether all versions are soft-deleted. */
  readonly deleted: boolean
}

export interface SubjectsOverview {
  /** Number of matches. {@link subjects} may be truncated. */
  readonly total: number
  readonly subjects: readonly SubjectOverview[]
}

/** @param search substring of the subject names to include */
export async function subjectsOverview(
  registry: SchemaRegistry,
  search = '',
  all = false,
): Promise<SubjectsOverview> {
  const wanted = search.trim().toLowerCase()
  const names = await registry.subjects({ subjectPrefix: ALL_CONTEXTS, deleted: true })
  const found = names.filter((name) => name.toLowerCase().includes(wanted))
  const subjects = await describeRows(found, { limit: MAX_SUBJECTS, all }, (some) =>
    Promise.all(some.map((subject) => overviewOf(registry, subject))),
  )
  return { total: found.length, subjects }
}

async function overviewOf(registry: SchemaRegistry, subject: string): Promise<SubjectOverview> {
  const all = await registry.versions(subject, { deleted: true })
  const versions = await registry.versions(subject).catch((error: unknown): readonly number[] => {
    if (error instanceof RegistryError && error.status === 404) return []
    throw error
  })
  const latest = await registry.version(subject, versions.at(-1) ?? all.at(-1)!, { deleted: true })
  const { version, id, schemaType, timestamp } = latest
  return {
    subject,
    versions: versions.length,
    latest: { version, id, schemaType, timestamp },
    ...(await levelOf(registry, subject)),
    deleted: versions.length === 0,
  }
}

export interface SubjectLevel {
  /** The effective compatibility level. */
  readonly compatibility: CompatibilityLevel | undefined
  /** Whether the level is inherited from the context or the global default. */
  readonly isDefault: boolean
}

async function levelOf(registry: SchemaRegistry, subject: string): Promise<SubjectLevel> {
  const { compatibilityLevel } = await registry.config(subject, { defaultToGlobal: true })
  const own = await ownLevel(registry, subject)
  return { compatibility: compatibilityLevel, isDefault: own === undefined }
}

async function ownLevel(
  registry: SchemaRegistry,
  subject: string,
): Promise<CompatibilityLevel | undefined> {
  try {
    return (await registry.config(subject)).compatibilityLevel
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return undefined
    throw error
  }
}

export interface SubjectDetail extends SubjectLevel {
  readonly subject: string
  readonly mode: Mode
  /** Newest first, including soft-deleted versions. */
  readonly versions: readonly Omit<SubjectSchema, 'schema'>[]
}

/** @throws RegistryError */
export async function subjectDetail(
  registry: SchemaRegistry,
  subject: string,
): Promise<SubjectDetail> {
  const numbers = await registry.versions(subject, { deleted: true })
  const schemas = await Promise.all(
    numbers.map((version) => registry.version(subject, version, { deleted: true })),
  )
  return {
    subject,
    ...(await levelOf(registry, subject)),
    mode: await registry.mode(subject, { defaultToGlobal: true }),
    versions: schemas.reverse().map(({ schema: _, ...rest }) => rest),
  }
}
