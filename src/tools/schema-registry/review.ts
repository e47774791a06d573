/** Compares a changed schema with earlier ones, in both directions. */
import { nearestName } from '../../metadata/config/nearest-name.ts'
import { mapInBatches } from '../../util/map-in-batches.ts'
import { agesOf, type SchemaSource } from './format.ts'
import type { Formats } from './formats.ts'
import type {
  CompatibilityLevel,
  Config,
  SchemaContent,
  SchemaType,
  SubjectSchema,
} from './model.ts'
import type { SchemaRegistry } from './registry.ts'
import { RegistryError, registryError, unlessAbsent } from './registry-error.ts'
import type { RemoteSchemas } from './remote-schemas.ts'
import { type Comparison, isSafeAt, passes, type Reading, type Review } from './review-model.ts'
import { reviewText } from './review-text.ts'

export const DEFAULT_LEVEL = 'BACKWARD'

export interface Registry {
  readonly schemas: SchemaRegistry | RemoteSchemas
  readonly formats: Formats
}

export interface ReviewedSchema {
  /** A noun phrase, such as a file name or `version 2 of orders-value`. */
  readonly name: string
  readonly schemaType: SchemaType
  readonly source: SchemaSource
  readonly version?: number
}

/** @param earlier the latest first @throws RegistryError if a schema is invalid */
export async function reviewChange(
  formats: Formats,
  edited: ReviewedSchema,
  earlier: readonly ReviewedSchema[],
  level: CompatibilityLevel,
): Promise<Review> {
  const comparisons: Comparison[] = []
  for (const old of earlier) {
    comparisons.push({
      old: old.name,
      version: old.version,
      backward: await reading(formats, edited, old, true),
      forward: await reading(formats, old, edited, false),
    })
  }
  const isCompatible = comparisons.every((each) => passes(each, level))
  const isSafe = comparisons.every((each) => isSafeAt(each, level))
  return { new: edited.name, level, isSafe, isCompatible, comparisons }
}

async function reading(
  formats: Formats,
  reader: ReviewedSchema,
  writer: ReviewedSchema,
  isReaderNew: boolean,
): Promise<Reading> {
  const ages = agesOf(isReaderNew)
  const type = reader.schemaType
  if (type !== writer.schemaType) {
    const cause = `The ${ages.writer} records are ${writer.schemaType}, but the ${ages.reader} schema is ${type}.`
    const findings = [{ fails: true, cause, remedy: 'Use a new topic for the new format.' }]
    return { canRead: false, isAccepted: false, findings, violations: [cause] }
  }
  const work = { reader: reader.source, writer: writer.source, isReaderNew }
  const violations = (await formats.compare(type, work.reader, work.writer)).map(
    ({ description }) =>
      `${description.replaceAll('{reader}', ages.reader).replaceAll('{writer}', ages.writer)}.`,
  )
  const explained = await formats.explain(type, work)
  const unique = new Map(explained.map((each) => [each.cause, each]))
  const findings = [...unique.values()].sort((a, b) => +b.fails - +a.fails)
  return { canRead: !findings[0]?.fails, isAccepted: violations.length === 0, findings, violations }
}

export async function reviewedVersion(
  schemas: Registry['schemas'],
  schema: SubjectSchema,
): Promise<ReviewedSchema> {
  const { subject, version, schemaType } = schema
  const source = await schemas.source(schema)
  return { name: `version ${version} of ${subject}`, version, schemaType, source }
}

export interface ReviewOptions {
  /** Default: the versions that the level selects. */
  readonly version?: number | 'latest' | undefined
  /** Default: the subject's level. */
  readonly level?: CompatibilityLevel | undefined
}

/** Compares a schema with a subject. @throws RegistryError, also if the subject does not exist */
export async function reviewSubject(
  { schemas, formats }: Registry,
  subject: string,
  edited: ReviewedSchema,
  { version, level: givenLevel }: ReviewOptions = {},
): Promise<Review> {
  const numbers = await requireSubject(schemas, subject)
  const config = await schemas.config(subject, { defaultToGlobal: true })
  const level = givenLevel ?? config.compatibilityLevel ?? DEFAULT_LEVEL
  const byLevel = level.endsWith('_TRANSITIVE') ? numbers.toReversed() : numbers.slice(-1)
  const versions = await mapInBatches<number | 'latest', SubjectSchema>(
    version === undefined ? byLevel : [version],
    (each) => schemas.version(subject, each),
  )
  const earlier = await mapInBatches(inLatestGroup(versions, config), (each) =>
    reviewedVersion(schemas, each),
  )
  return reviewChange(formats, edited, earlier, level)
}

/** A new version inherits the metadata of the latest one, and so its compatibility group. */
function inLatestGroup(
  latestFirst: readonly SubjectSchema[],
  { compatibilityGroup: group }: Config,
): readonly SubjectSchema[] {
  if (group === undefined) return latestFirst
  const groupOf = ({ metadata }: SubjectSchema) => metadata?.properties?.[group]
  return latestFirst.filter((each) => groupOf(each) === groupOf(latestFirst[0]!))
}

/** @returns the subject's versions @throws RegistryError that suggests a similar subject */
export async function requireSubject(
  schemas: Registry['schemas'],
  subject: string,
): Promise<readonly number[]> {
  const numbers = await unlessAbsent(schemas.versions(subject, {}))
  if (numbers?.length) return numbers
  const meant = nearestName(subject, await schemas.subjects({}))
  const hint = meant === undefined ? '' : `; did you mean ${meant}?`
  throw registryError('SUBJECT_NOT_FOUND', `the subject ${subject} does not exist${hint}`)
}

/** Returns the error for a change that its level rejects. */
export const incompatibleError = (review: Review): RegistryError =>
  registryError('INCOMPATIBLE_SCHEMA', reviewText(review))

/** Registers a schema. @throws RegistryError, which explains an incompatibility in plain sentences */
export async function registerReviewed(
  registry: Registry,
  subject: string,
  content: SchemaContent,
  { name = 'the new schema', normalize = false } = {},
): Promise<SubjectSchema> {
  try {
    return await registry.schemas.register(subject, content, { normalize })
  } catch (error) {
    if (!(error instanceof RegistryError) || error.status !== 409) throw error
    const source = await registry.schemas.source({ ...content, subject })
    const edited = { name, schemaType: content.schemaType, source }
    const review = await reviewSubject(registry, subject, edited)
    // Another registry can have stricter rules.
    throw review.isCompatible ? error : incompatibleError(review)
  }
}
