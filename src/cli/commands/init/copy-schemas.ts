import {
  LATEST_VERSION,
  type SchemaSeed,
  type SubjectSeed,
} from '../../../harness/seed/schema-seed.js'
import type { SchemaReference, SchemaType, SubjectSchema } from '../../../schema-registry/model.js'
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

/**
 * Reads the latest schemas of a registry, and the versions that they reference.
 * @param topics selects the subjects that are named after these topics (default: all subjects)
 */
export async function copySchemas(
  registry: RemoteSchemas,
  topics: readonly string[] | undefined,
): Promise<CopiedSchemas> {
  const all = await registry.subjects({})
  const selected = all.filter((name) => topics?.includes(name.replace(SUBJECT_SUFFIX, '')) ?? true)
  const versions = await readVersions(registry, selected)
  const copied: CopiedSchemas = { subjects: new Map(), files: new Map(), notes: [] }
  for (const subject of inDependencyOrder(versions)) {
    const own = versions.get(subject)!
    const seeds = own.map((schema) => addFile(schema, versions, copied.files))
    if (own.length === 1) copied.subjects.set(subject, { versions: seeds })
    else {
      // The source checked each version against neighbours that may not be among these.
      copied.subjects.set(subject, { compatibility: 'NONE', versions: seeds })
      copied.notes.push(
        `copied ${own.length} versions of ${subject} with compatibility NONE, because other schemas reference them`,
      )
    }
    if (own.some(({ metadata, ruleSet }) => metadata || ruleSet)) {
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

async function readVersions(
  registry: RemoteSchemas,
  subjects: readonly string[],
): Promise<Versions> {
  const pending = await mapInBatches(subjects, (subject) => registry.version(subject, 'latest'))
  const versions = new Map(pending.map((schema) => [schema.subject, [schema]]))
  // The loop also visits the schemas that it adds.
  for (const schema of pending) {
    for (const reference of schema.references) {
      const subject = targetOf(schema, reference)
      const known = versions.get(subject) ?? []
      if (known.some(({ version }) => version === reference.version)) continue
      const found = await registry.version(subject, reference.version, { deleted: true })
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
    const targets = versions.get(targetOf(source, reference))!
    const number = targets.findIndex((each) => each.version === reference.version) + 1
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
    .slice(0, MAX_FILE_NAME_LENGTH)
  for (let number = 1; ; number++) {
    const path = `schemas/${base}${number === 1 ? '' : `-${number}`}.${extension}`
    if (!files.has(path)) return path
  }
}
