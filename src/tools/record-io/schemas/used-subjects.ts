// Selects the schemas of a clone: the subjects of its topics, the schemas that its records use, and their references.

import { listed } from '../../../util/format.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import { ifReadable } from '../../schema-registry/registry-error.ts'
import { contextOf, DEFAULT_CONTEXT } from '../../schema-registry/state/subject-name.ts'
import type { SchemaUse } from './exported-schemas.ts'
import type { CopiedSubject } from './schema-copy.ts'
import { holdersOf, type SchemaId, schemaWithId } from './schema-holders.ts'
import {
  copiedVersion,
  DEFAULT_LEVEL,
  type Note,
  SubjectReader,
  type SubjectSource,
} from './subject-history.ts'
import { subjectsOfTopics, topicOfSubject } from './topic-subjects.ts'

export interface TopicSchemaUse extends SchemaUse {
  readonly topic: string
  /** Whether all the data has the size of a 64-bit integer, which can start like a schema id. */
  readonly mayBeLong: boolean
}

/**
 * Reads the subjects of topics with all their versions. Of any other subject, it reads only the versions that the
 * records or those subjects need.
 *
 * @throws RegistryError
 */
export async function readUsedSubjects(
  source: SubjectSource,
  topics: readonly string[],
  uses: readonly TopicSchemaUse[],
  note: Note,
): Promise<CopiedSubject[]> {
  const reader = new SubjectReader(source)
  const { selected } = await subjectsOfTopics(source, topics, note)
  const named = (await mapInBatches(selected, (name) => reader.subject(name))).flat()
  const byTopic = Map.groupBy(named, ({ name }) => topicOfSubject(name))
  const inDefault = named.filter(({ name }) => contextOf(name) === DEFAULT_CONTEXT)
  const finder = new SchemaFinder(source, reader, await reader.withReferences(inDefault))
  const results = await mapInBatches(uses, async (use) => {
    const own = byTopic.get(use.topic) ?? []
    const subjects = await finder.find(use, own)
    return { use, subjects: subjects.filter((each) => !isCoincidence(use, each)) }
  })
  const missing = results.filter(({ use, subjects }) => use.part === 'value' && !subjects.length)
  if (missing.length > 0) {
    const ids = listed([...new Set(missing.map(({ use }) => `${use.schema}`))])
    note(
      `warning: the values seem to use schema ids that the source's registry lacks, or that this user cannot read: ${ids}`,
    )
  }
  // A subject with the topic's name can belong to another team's context.
  const isInUsedContext = ({ name }: CopiedSubject): boolean => {
    const topic = topicOfSubject(name)
    const used = results.flatMap(({ use, subjects }) => (use.topic === topic ? subjects : []))
    return used.length === 0 || used.some((each) => contextOf(each.name) === contextOf(name))
  }
  const subjects = await reader.withReferences([
    ...named.filter((each) => contextOf(each.name) === DEFAULT_CONTEXT || isInUsedContext(each)),
    ...results.flatMap((each) => each.subjects),
  ])
  for (const message of [...reader.notes(subjects), ...finder.notes]) note(message)
  return subjects
}

/** The decoder has the same rule. */
const isCoincidence = ({ part, mayBeLong }: TopicSchemaUse, { name }: CopiedSubject): boolean =>
  part === 'key' && mayBeLong && name.endsWith('-value')

const hasId = ({ name, versions }: CopiedSubject, { context, id }: SchemaId): boolean =>
  contextOf(name) === context && versions.some((each) => each.id === id)

/** Finds the version of a subject that an id or a GUID refers to. Each method returns no subject if there is none. */
class SchemaFinder {
  readonly #source: SubjectSource
  readonly #reader: SubjectReader
  readonly #copied: readonly CopiedSubject[]
  readonly #lookups = new Map<string, Promise<CopiedSubject[]>>()
  readonly #withoutHistory: string[] = []

  /** @param copied the subjects whose ids need no lookup */
  constructor(source: SubjectSource, reader: SubjectReader, copied: readonly CopiedSubject[]) {
    this.#source = source
    this.#reader = reader
    this.#copied = copied
  }

  get notes(): string[] {
    if (this.#withoutHistory.length === 0) return []
    return [
      `the registry denies the subjects of some schemas that the records use, so they were copied by id, as ${listed(this.#withoutHistory.toSorted())}`,
    ]
  }

  /** @param own the subjects that are named after the topic */
  async find(
    { part, schema }: TopicSchemaUse,
    own: readonly CopiedSubject[],
  ): Promise<CopiedSubject[]> {
    const contexts = likelyContexts(own)
    if (typeof schema === 'string') return this.#withGuid(schema, own, contexts)
    const ids = contexts.map((context) => ({ context, id: schema }))
    const otherPart = part === 'key' ? '-value' : '-key'
    return this.#withAnyId(
      ids,
      own.filter(({ name }) => !name.endsWith(otherPart)),
    )
  }

  async #withGuid(
    guid: string,
    own: readonly CopiedSubject[],
    contexts: readonly string[],
  ): Promise<CopiedSubject[]> {
    const ids = await ifReadable(this.#source.idsOfGuid(guid))
    if (ids !== undefined) {
      const likely = contexts.flatMap((context) => ids.filter((each) => each.context === context))
      return this.#withAnyId([...likely, ...ids], own)
    }
    const found = await ifReadable(this.#source.schemaByGuid(guid))
    if (found === undefined) return []
    if (found.subject !== undefined) return this.#reader.version(found.subject, found.version)
    return own.filter(({ versions }) => versions.some(({ schema }) => schema === found.schema))
  }

  /** If the topic's subjects have the id in several contexts, a consumer's settings decide, so all are returned. */
  async #withAnyId(
    ids: readonly SchemaId[],
    own: readonly CopiedSubject[],
  ): Promise<CopiedSubject[]> {
    const holders = own.filter((subject) => ids.some((id) => hasId(subject, id)))
    if (holders.length > 0) return holders
    for (const id of ids) {
      const key = `${id.context} ${id.id}`
      const found = await this.#lookups.getOrInsertComputed(key, () => this.#lookUp(id))
      if (found.length > 0) return found
    }
    return []
  }

  async #lookUp(id: SchemaId): Promise<CopiedSubject[]> {
    const copied = this.#copied.filter((subject) => hasId(subject, id))
    if (copied.length > 0) return copied
    const holders = await holdersOf(this.#source, id)
    if (holders?.length === 0) return []
    for (const { subject, version } of holders ?? []) {
      const found = await this.#reader.version(subject, version)
      if (found.length > 0) return found
    }
    const schema = await schemaWithId(this.#source, id)
    if (schema === undefined) return []
    const found = await this.#reader.version(schema.subject, schema.version)
    if (found.some((subject) => hasId(subject, id))) return found
    this.#withoutHistory.push(schema.subject)
    return [
      { name: schema.subject, compatibility: DEFAULT_LEVEL, versions: [copiedVersion(schema)] },
    ]
  }
}

/** Returns the contexts in which a topic's ids can be, the most likely first. */
function likelyContexts(own: readonly CopiedSubject[]): string[] {
  const contexts = own.map(({ name }) => contextOf(name))
  const first = contexts.includes(DEFAULT_CONTEXT) ? [DEFAULT_CONTEXT] : []
  return [...new Set([...first, ...contexts, DEFAULT_CONTEXT])]
}
