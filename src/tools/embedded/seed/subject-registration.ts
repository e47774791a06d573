import { problemAt } from '../../../util/key-path.ts'
import { registerWithId } from '../../record-io/schemas/schema-copy.ts'
import type { SchemaContent } from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { RegistryError, unlessAbsent } from '../../schema-registry/registry-error.ts'
import {
  DEFAULT_LEVEL,
  incompatibleError,
  type ReviewedSchema,
  registerReviewed,
  reviewChange,
} from '../../schema-registry/review.ts'
import { contextOf } from '../../schema-registry/state/subject-name.ts'
import { PlannedSubjects } from './planned-subjects.ts'
import { type SubjectSeed, type SubjectSeeds, schemaContent } from './schema-seed.ts'

/** The registry has rejected a seed's schema. The message names its subject and version. */
export class RejectedSchemaError extends RegistryError {}

/** @throws RejectedSchemaError */
export async function registerSubjects(
  registry: SchemaRegistry,
  subjects: SubjectSeeds,
): Promise<void> {
  await checkHistories(registry, subjects)
  const store = { schemas: registry, formats: registry.formats }
  for (const [subject, { compatibility, versions = [] }] of withIdsFirst(subjects)) {
    if (compatibility !== undefined) {
      await registry.updateConfig(subject, { compatibilityLevel: compatibility })
    }
    for (const [i, version] of versions.entries()) {
      await atVersion(subject, i, async () => {
        const content = schemaContent(version)
        const { id } = version
        if (id === undefined || (await isTaken(registry, subject, id, content)))
          await registerReviewed(store, subject, content)
        else await registerWithId(registry, subject, { ...version, ...content, id })
      })
    }
  }
}

/** Puts the subjects that specify their ids first, where their references allow it, so that no other takes those ids. */
function withIdsFirst(subjects: SubjectSeeds): [string, SubjectSeed][] {
  const early = new Set<string>()
  for (const [name, { versions = [] }] of Object.entries(subjects)) {
    const used = versions.flatMap(({ references = [] }) => references.map(({ subject }) => subject))
    const isReady = used.every((each) => early.has(each) || !Object.hasOwn(subjects, each))
    if (isReady && versions.some(({ id }) => id !== undefined)) early.add(name)
  }
  return Object.entries(subjects).sort(([a], [b]) => Number(early.has(b)) - Number(early.has(a)))
}

/** Tests whether another schema has an id, as after an edit of one of two subjects that shared it. */
async function isTaken(
  registry: SchemaRegistry,
  subject: string,
  id: number,
  content: SchemaContent,
): Promise<boolean> {
  const holder = await unlessAbsent(registry.schemaById(id, { subject }))
  if (holder === undefined || contextOf(holder.subject) !== contextOf(subject)) return false
  return (
    (await unlessAbsent(registry.lookUp(holder.subject, content, { deleted: true })))?.id !== id
  )
}

/** Checks the versions of each new subject first. After a partial history, the corrected seed would be skipped. */
async function checkHistories(registry: SchemaRegistry, subjects: SubjectSeeds): Promise<void> {
  const planned = new PlannedSubjects(registry, subjects)
  for (const [subject, { compatibility, versions = [] }] of Object.entries(subjects)) {
    // A copied history is registered as it is.
    if (versions.some(({ id }) => id !== undefined)) continue
    if (versions.length < 2 || (await unlessAbsent(registry.versions(subject)))) continue
    const config = await registry.config(subject, { defaultToGlobal: true })
    const level = compatibility ?? config.compatibilityLevel ?? DEFAULT_LEVEL
    const earlier: ReviewedSchema[] = []
    for (const [i, content] of versions.map(schemaContent).entries()) {
      await atVersion(subject, i, async () => {
        const source = await planned.source(subject, content)
        const edited = { name: `version ${i + 1}`, version: i + 1, ...content, source }
        await registry.formats.print(content.schemaType, source)
        const compared = level.endsWith('_TRANSITIVE') ? earlier : earlier.slice(0, 1)
        const isChecked = level !== 'NONE' && compared.length > 0
        const review = isChecked && (await reviewChange(registry.formats, edited, compared, level))
        if (review && !review.isCompatible) throw incompatibleError(review)
        earlier.unshift(edited)
      })
    }
  }
}

async function atVersion(subject: string, index: number, step: () => Promise<unknown>) {
  try {
    await step()
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const { message, keyPath } = problemAt(`schemas.${subject}.versions[${index}]`, error.message)
    const rejection = new RejectedSchemaError(error.status, error.errorCode, message, {
      cause: error,
    })
    throw Object.assign(rejection, { keyPath })
  }
}
