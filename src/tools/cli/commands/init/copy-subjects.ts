// Selects and reads the subjects that `samsa init --from` and `samsa clone` copy.

import { silentLogger } from '../../../../env/logger.ts'
import { systemClocks } from '../../../../env/time/clock.ts'
import { listed } from '../../../../util/format.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import {
  type CopiedSubject,
  inReferenceOrder,
  registerWithId,
} from '../../../record-io/schemas/schema-copy.ts'
import { readSubjects, type SubjectSource } from '../../../record-io/schemas/subject-history.ts'
import { SchemaRegistry } from '../../../schema-registry/registry.ts'
import { RegistryError } from '../../../schema-registry/registry-error.ts'
import { parseSubject, referredSubject } from '../../../schema-registry/state/subject-name.ts'
import { startTrial } from '../../start/trial-start.ts'

/** The end of a subject's name with TopicNameStrategy, or TopicRecordNameStrategy and a namespace. */
const SUBJECT_SUFFIX = /-(key|value|\w+(\.\w+)+)$/

type Note = (message: string) => void

const withoutContext = (subject: string): string => parseSubject(subject).name

const isRejection = (error: unknown): error is RegistryError =>
  error instanceof RegistryError && [403, 404, 409, 422].includes(error.status)

/** Divides a registry's subjects into those that are named after one of the topics, and the others. */
export async function subjectsOfTopics(
  source: SubjectSource,
  topics: readonly string[],
  note: Note,
): Promise<{ readonly selected: readonly string[]; readonly others: readonly string[] }> {
  const all = await source.subjects({ deleted: false })
  const names = new Set(topics)
  const isOfTopic = (subject: string): boolean =>
    names.has(withoutContext(subject).replace(SUBJECT_SUFFIX, ''))
  const aliases = await findAliases(source, topics, all)
  if (aliases.length > 0) note(`copied aliases as separate subjects: ${listed(aliases)}`)
  return {
    selected: [...all.filter(isOfTopic), ...aliases],
    others: all.filter((subject) => !isOfTopic(subject)),
  }
}

/** Returns the subjects of topics that a registry resolves but does not list. */
async function findAliases(
  schemas: SubjectSource,
  topics: readonly string[],
  subjects: readonly string[],
): Promise<string[]> {
  const known = new Set(subjects.map(withoutContext))
  const unlisted = topics
    .flatMap((topic) => [`${topic}-key`, `${topic}-value`])
    .filter((name) => !known.has(name))
  const found = await mapInBatches(unlisted, async (name) => {
    try {
      return (await schemas.versions(name, { deleted: false })).length > 0 ? [name] : []
    } catch (error) {
      if (isRejection(error)) return []
      throw error
    }
  })
  return found.flat()
}

/** Reads subjects with their references, and omits the versions that samsa's registry would reject. */
export async function copySubjects(
  source: SubjectSource,
  names: readonly string[],
  note: Note,
): Promise<CopiedSubject[]> {
  const subjects = await readSubjects(source, names)
  if (subjects.length === 0) return []
  const broker = await startTrial({})
  const trial = new SchemaRegistry({
    brokers: () => broker.parts.usable,
    clocks: systemClocks,
    logger: silentLogger,
  })
  try {
    return await withoutRejected(trial, subjects, note)
  } finally {
    await trial.close()
    await broker.close()
  }
}

/** @param trial an empty registry */
async function withoutRejected(
  trial: SchemaRegistry,
  subjects: readonly CopiedSubject[],
  note: Note,
): Promise<CopiedSubject[]> {
  const rejected = new Set<string>()
  for (const schema of inReferenceOrder(subjects)) {
    const { subject, version, references } = schema
    try {
      await registerWithId(trial, subject, schema)
    } catch (error) {
      if (!isRejection(error)) throw error
      const cause = references.find((each) =>
        rejected.has(`${each.version} ${referredSubject(subject, each.subject)}`),
      )
      const reason = cause
        ? `it references an omitted version of ${cause.subject}`
        : `samsa rejects it: ${error.message}`
      note(`omitted version ${version} of the subject ${subject}, because ${reason}`)
      rejected.add(`${version} ${subject}`)
    }
  }
  return subjects
    .map(({ versions, ...subject }) => ({
      ...subject,
      versions: versions.filter(({ version }) => !rejected.has(`${version} ${subject.name}`)),
    }))
    .filter(({ versions }) => versions.length > 0)
}
