import {
  LATEST_VERSION,
  type SchemaSeed,
  type SubjectSeed,
} from '../../../harness/seed/schema-seed.js'
import type { SchemaReference, SchemaType, SubjectSchema } from '../../../schema-registry/model.js'
import type { SchemaRegistry } from '../../../schema-registry/registry.js'
import { RegistryError } from '../../../schema-registry/registry-error.js'
import type { RemoteSchemas } from '../../../schema-registry/remote-schemas.js'
import { listed } from '../../../util/format.js'
import { indentJson } from '../../../util/json.js'
import { mapInBatches } from '../../../util/map-in-batches.js'

const EXTENSIONS: Readonly<Record<SchemaType, string>> = {
  AVRO: 'avsc',
  JSON: 'json',
  PROTOBUF: 'proto',
}
const MAX_FILE_NAME_LENGTH = 120
/** Windows reserves these file names, with any extension. */
const RESERVED_NAME = /^(con|prn|aux|nul|com\d|lpt\d)(?=\.|$)/
const CONTEXT_PREFIX = /^:\.[^:]*:/
/** The end of a subject's name with TopicNameStrategy, or TopicRecordNameStrategy and a namespace. */
const SUBJECT_SUFFIX = /-(key|value|\w+(\.\w+)+)$/

export interface CopiedSchemas {
  /** Each subject comes after those that it references. */
  readonly subjects: Map<string, SubjectSeed>
  /** The text of the schema files, by path. */
  readonly files: Map<string, string>
  /** Sentences about the differences from the source. */
  readonly notes: string[]
}

/** The versions to copy, oldest first, by subject. */
type Versions = ReadonlyMap<string, readonly SubjectSchema[]>

/** The version number that an empty registry gave each accepted schema. Equal schemas share one. */
type TrialNumbers = Map<SubjectSchema, number>

export interface SubjectSelection {
  readonly topics: readonly string[]
  /** Whether to omit the subjects that are not named after one of the topics. */
  readonly isFiltered: boolean
}

/**
 * Reads the latest schemas of a registry, and the versions that they reference.
 * @param trial an empty registry, which shows the schemas that a start would reject or merge
 */
export async function copySchemas(
  registry: RemoteSchemas,
  trial: SchemaRegistry,
  { topics, isFiltered }: SubjectSelection,
): Promise<CopiedSchemas> {
  const all = await registry.subjects({})
  const selected = all.filter(
    (name) => !isFiltered || topics.includes(withoutContext(name).replace(SUBJECT_SUFFIX, '')),
  )
  const aliases = await findAliases(registry, topics, all)
  const versions = await readVersions(registry, [...selected, ...aliases])
  const copied: CopiedSchemas = { subjects: new Map(), files: new Map(), notes: [] }
  if (aliases.length > 0)
    copied.notes.push(`copied aliases as separate subjects: ${listed(aliases)}`)
  const numbers: TrialNumbers = new Map()
  for (const subject of inDependencyOrder(versions)) {
    const rejection = await tryToRegister(trial, subject, versions, numbers)
    if (rejection !== undefined) {
      for (const each of versions.get(subject)!) numbers.delete(each)
      copied.notes.push(`omitted the subject ${subject}, because ${rejection}`)
      continue
    }
    const own = distinct(versions.get(subject)!, numbers)
    const seeds = own.map((schema) => addFile(schema, versions, numbers, copied.files))
    if (own.length === 1) copied.subjects.set(subject, { versions: seeds })
    else {
      // The source checked each version against neighbours that may not be among these.
      copied.subjects.set(subject, { compatibility: 'NONE', versions: seeds })
      copied.notes.push(
        `copied ${own.length} versions of ${subject} with compatibility NONE, because other schemas reference them`,
      )
    }
    if (versions.get(subject)!.some(({ metadata, ruleSet }) => metadata || ruleSet)) {
      copied.notes.push(`omitted the metadata and rules of ${subject}`)
    }
  }
  const omitted = all.filter((subject) => !versions.has(subject))
  if (omitted.length > 0)
    copied.notes.push(
      `omitted subjects that are not named after a selected topic: ${listed(omitted)}`,
    )
  return copied
}

const withoutContext = (subject: string): string => subject.replace(CONTEXT_PREFIX, '')

const isRejection = (error: unknown): error is RegistryError =>
  error instanceof RegistryError && [403, 404, 409, 422].includes(error.status)

/** Returns the subjects of topics that a registry resolves but does not list. */
async function findAliases(
  registry: RemoteSchemas,
  topics: readonly string[],
  subjects: readonly string[],
): Promise<string[]> {
  const known = new Set(subjects.map(withoutContext))
  const unlisted = topics
    .flatMap((topic) => [`${topic}-key`, `${topic}-value`])
    .filter((name) => !known.has(name))
  const found = await mapInBatches(unlisted, async (name) => {
    try {
      await registry.version(name, 'latest')
      return [name]
    } catch (error) {
      if (isRejection(error)) return []
      throw error
    }
  })
  return found.flat()
}

/** Adds a subject's versions to `numbers`. @returns the reason if it cannot be loaded */
async function tryToRegister(
  trial: SchemaRegistry,
  subject: string,
  versions: Versions,
  numbers: TrialNumbers,
): Promise<string | undefined> {
  try {
    await trial.updateConfig(subject, { compatibilityLevel: 'NONE' })
    for (const source of versions.get(subject)!) {
      const references: SchemaReference[] = []
      for (const reference of source.references) {
        const version = numbers.get(referencedBy(source, reference, versions))
        if (version === undefined) return `it references the omitted subject ${reference.subject}`
        references.push({ ...reference, version })
      }
      const { schemaType, schema } = source
      numbers.set(
        source,
        (await trial.register(subject, { schemaType, schema, references })).version,
      )
    }
    return undefined
  } catch (error) {
    if (isRejection(error)) return `samsa rejects it: ${error.message}`
    throw error
  }
}

const referencedBy = (
  source: SubjectSchema,
  reference: SchemaReference,
  versions: Versions,
): SubjectSchema =>
  versions.get(targetOf(source, reference))!.find(({ version }) => version === reference.version)!

/** Keeps the last of the versions that differ only in their metadata or rules. */
const distinct = (own: readonly SubjectSchema[], numbers: TrialNumbers): readonly SubjectSchema[] =>
  own.filter(
    (schema) => own.findLast((each) => numbers.get(each) === numbers.get(schema)) === schema,
  )

async function readVersions(
  registry: RemoteSchemas,
  subjects: readonly string[],
): Promise<Versions> {
  // The response for an alias names its target.
  const pending = await mapInBatches(subjects, async (subject) => ({
    ...(await registry.version(subject, 'latest')),
    subject,
  }))
  const versions = new Map(pending.map((schema) => [schema.subject, [schema]]))
  // The loop also visits the schemas that it adds.
  for (const schema of pending) {
    for (const reference of schema.references) {
      const subject = targetOf(schema, reference)
      const known = versions.get(subject) ?? []
      if (known.some(({ version }) => version === reference.version)) continue
      const found = {
        ...(await registry.version(subject, reference.version, { deleted: true })),
        subject,
      }
      versions.set(
        subject,
        [...known, found].sort((a, b) => a.version - b.version),
      )
      pending.push(found)
    }
  }
  return versions
}

/** Returns the referenced subject, which is in the referrer's context unless it names one. */
function targetOf(referrer: SubjectSchema, { subject }: SchemaReference): string {
  if (CONTEXT_PREFIX.test(subject)) return subject.replace(/^:\.:/, '')
  return (CONTEXT_PREFIX.exec(referrer.subject)?.[0] ?? '') + subject
}

function inDependencyOrder(versions: Versions): Iterable<string> {
  const ordered = new Set<string>()
  const visit = (subject: string, referrers: readonly string[]): void => {
    if (ordered.has(subject) || referrers.at(-1) === subject) return
    if (referrers.includes(subject)) {
      throw new Error(
        `a seed cannot express the circular references ${[...referrers, subject].join(' -> ')}. Exclude their topics with --topics`,
      )
    }
    for (const schema of versions.get(subject)!) {
      for (const each of schema.references) visit(targetOf(schema, each), [...referrers, subject])
    }
    ordered.add(subject)
  }
  for (const subject of versions.keys()) visit(subject, [])
  return ordered
}

/** Adds a schema's file, and returns its seed, in which versions are numbered from 1. */
function addFile(
  source: SubjectSchema,
  versions: Versions,
  numbers: TrialNumbers,
  files: Map<string, string>,
): SchemaSeed {
  const { subject, version, schemaType, schema } = source
  const isLast = versions.get(subject)!.at(-1) === source
  const path = unusedPath(
    isLast ? subject : `${subject}.v${version}`,
    EXTENSIONS[schemaType],
    files,
  )
  files.set(path, `${schemaType === 'PROTOBUF' ? schema.trimEnd() : indentJson(schema)}\n`)
  const references = source.references.map((reference) => {
    const targets = distinct(versions.get(targetOf(source, reference))!, numbers)
    const wanted = numbers.get(referencedBy(source, reference, versions))
    const number = targets.findIndex((each) => numbers.get(each) === wanted) + 1
    // A reference to the latest version follows the edits of its file.
    return { ...reference, version: number === targets.length ? LATEST_VERSION : number }
  })
  return { schema: path, ...(references.length > 0 && { references }) }
}

/** A subject can have any characters, and some file systems ignore case. */
function unusedPath(name: string, extension: string, files: ReadonlyMap<string, string>): string {
  const base = name
    .toLowerCase()
    .replace(/\.(avsc|json|proto)$/, '')
    .replace(/^\.|[^\w.-]/g, '_')
    .replace(RESERVED_NAME, '_$&')
    .slice(0, MAX_FILE_NAME_LENGTH)
  for (let number = 1; ; number++) {
    const path = `schemas/${base}${number === 1 ? '' : `-${number}`}.${extension}`
    if (!files.has(path)) return path
  }
}
