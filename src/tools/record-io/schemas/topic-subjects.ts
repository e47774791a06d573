// Finds the subjects that are named after topics.

import { listed } from '../../../util/format.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import { isDenied, isRejection } from '../../schema-registry/registry-error.ts'
import { parseSubject } from '../../schema-registry/state/subject-name.ts'
import type { Note, SubjectSource } from './subject-history.ts'

/** The end of a subject's name with TopicNameStrategy, or TopicRecordNameStrategy and a namespace. */
const SUBJECT_SUFFIX = /-(key|value|\w+(\.\w+)+)$/

const withoutContext = (subject: string): string => parseSubject(subject).name

export const topicOfSubject = (subject: string): string =>
  withoutContext(subject).replace(SUBJECT_SUFFIX, '')

/** Returns the subjects of TopicNameStrategy. */
export const keyAndValueSubjects = (topics: readonly string[]): string[] =>
  topics.flatMap((topic) => [`${topic}-key`, `${topic}-value`])

/** Returns undefined if the registry denies the list. */
export async function listSubjects(
  source: SubjectSource,
  deleted: boolean,
): Promise<readonly string[] | undefined> {
  try {
    return await source.subjects({ deleted })
  } catch (error) {
    if (isDenied(error)) return undefined
    throw error
  }
}

/** Divides a registry's subjects into those that are named after one of the topics, and the others. */
export async function subjectsOfTopics(
  source: SubjectSource,
  topics: readonly string[],
  note: Note,
): Promise<{ readonly selected: readonly string[]; readonly others: readonly string[] }> {
  const all = await listSubjects(source, false)
  const unlisted = await findUnlisted(source, topics, all ?? [])
  if (all === undefined) {
    note(
      'the registry denies GET /subjects, so samsa searched by name only for TOPIC-key and TOPIC-value',
    )
    return { selected: unlisted, others: [] }
  }
  if (unlisted.length > 0) note(`copied aliases as separate subjects: ${listed(unlisted)}`)
  const names = new Set(topics)
  const isOfTopic = (subject: string): boolean => names.has(topicOfSubject(subject))
  return {
    selected: [...all.filter(isOfTopic), ...unlisted],
    others: all.filter((subject) => !isOfTopic(subject)),
  }
}

/** Returns the subjects of topics that a registry resolves but does not list. */
async function findUnlisted(
  schemas: SubjectSource,
  topics: readonly string[],
  subjects: readonly string[],
): Promise<string[]> {
  const known = new Set(subjects.map(withoutContext))
  const unlisted = keyAndValueSubjects(topics).filter((name) => !known.has(name))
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

/**
 * Verifies that the user can read the key and value subjects of the topics.
 *
 * @throws Error if the registry denies one that it lists, or RegistryError
 */
export async function checkRegistryAccess(
  source: SubjectSource,
  topics: readonly string[],
): Promise<void> {
  const all = new Set(await listSubjects(source, false))
  const required = keyAndValueSubjects(topics).filter((name) => all.has(name))
  const denied = await mapInBatches(required, async (name) => {
    try {
      await source.versions(name, { deleted: false })
      return []
    } catch (error) {
      if (!isRejection(error)) throw error
      return isDenied(error) ? [name] : []
    }
  })
  if (denied.flat().length === 0) return
  throw new Error(
    `the schema registry denies access to ${listed(denied.flat())}. The user needs Read on the subjects of the topics`,
  )
}
