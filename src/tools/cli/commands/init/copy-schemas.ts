// Converts copied subjects to the seed and the schema files of a project.

import { unusedName } from '../../../../util/file-names.ts'
import { listed } from '../../../../util/format.ts'
import { indentJson } from '../../../../util/json.ts'
import {
  LATEST_VERSION,
  type SchemaSeed,
  type SubjectSeed,
} from '../../../embedded/seed/schema-seed.ts'
import { versionKey } from '../../../record-io/schemas/exported-schemas.ts'
import type { CopiedSubject, CopiedVersion } from '../../../record-io/schemas/schema-copy.ts'
import { readSubjects, type SubjectSource } from '../../../record-io/schemas/subject-history.ts'
import { subjectsOfTopics } from '../../../record-io/schemas/topic-subjects.ts'
import type { SchemaType } from '../../../schema-registry/model.ts'
import { referredSubject } from '../../../schema-registry/state/subject-name.ts'
import { loadableSubjects } from './copy-subjects.ts'

const EXTENSIONS: Readonly<Record<SchemaType, string>> = {
  AVRO: 'avsc',
  JSON: 'json',
  PROTOBUF: 'proto',
}
const DIRECTORY = 'schemas/'

export interface CopiedSchemas {
  /** Each subject comes after those that it references. */
  readonly subjects: Map<string, SubjectSeed>
  /** The text of the schema files, by path. */
  readonly files: Map<string, string>
  /** Sentences about the differences from the source. */
  readonly notes: string[]
}

export interface SubjectSelection {
  readonly topics: readonly string[]
  /** Whether to omit the subjects that are not named after one of the topics. */
  readonly isFiltered: boolean
}

type Subjects = ReadonlyMap<string, CopiedSubject>

/** Reads the subjects of a registry, with their versions, ids and compatibility levels. */
export async function copySchemas(
  source: SubjectSource,
  { topics, isFiltered }: SubjectSelection,
): Promise<CopiedSchemas> {
  const copied: CopiedSchemas = { subjects: new Map(), files: new Map(), notes: [] }
  const note = (message: string): void => void copied.notes.push(message)
  const { selected, others } = await subjectsOfTopics(source, topics, note)
  const names = isFiltered ? selected : [...selected, ...others]
  const all = await loadableSubjects(await readSubjects(source, names, note), note)
  const subjects = withoutDeleted(all)
  for (const { name, compatibility, versions } of inDependencyOrder(subjects)) {
    copied.subjects.set(name, {
      ...(compatibility !== 'BACKWARD' && { compatibility }),
      versions: versions.map((each) => addFile(name, each, subjects, copied.files)),
    })
    if (versions.some(({ metadata, ruleSet }) => metadata || ruleSet))
      note(`omitted the metadata and rules of ${name}`)
  }
  const omitted = isFiltered ? others.filter((name) => !subjects.has(name)) : []
  if (omitted.length > 0)
    note(`omitted subjects that are not named after a selected topic: ${listed(omitted)}`)
  return copied
}

/** A seed has no deleted versions, so it keeps only those that a schema references. */
function withoutDeleted(all: readonly CopiedSubject[]): Subjects {
  const referenced = new Set(
    all.flatMap(({ name, versions }) =>
      versions
        .flatMap(({ references }) => references)
        .map((each) => versionKey({ ...each, subject: referredSubject(name, each.subject) })),
    ),
  )
  const subjects = new Map<string, CopiedSubject>()
  for (const { name, compatibility, versions: own } of all) {
    const versions = own.filter(
      ({ deleted, version }) => !deleted || referenced.has(versionKey({ subject: name, version })),
    )
    if (versions.length > 0) subjects.set(name, { name, compatibility, versions })
  }
  return subjects
}

function inDependencyOrder(subjects: Subjects): Iterable<CopiedSubject> {
  const ordered = new Set<CopiedSubject>()
  const visit = (name: string, referrers: readonly string[]): void => {
    const subject = subjects.get(name)!
    if (ordered.has(subject) || referrers.at(-1) === name) return
    if (referrers.includes(name)) {
      throw new Error(
        `a seed cannot express the circular references ${[...referrers, name].join(' -> ')}. Exclude their topics with --topics`,
      )
    }
    for (const each of subject.versions.flatMap(({ references }) => references))
      visit(referredSubject(name, each.subject), [...referrers, name])
    ordered.add(subject)
  }
  for (const name of subjects.keys()) visit(name, [])
  return ordered
}

/** Adds a schema's file, and returns its seed. */
function addFile(
  subject: string,
  source: CopiedVersion,
  subjects: Subjects,
  files: Map<string, string>,
): SchemaSeed {
  const { id, version, schemaType, schema } = source
  const isLatest = (name: string, number: number): boolean =>
    subjects.get(name)!.versions.at(-1)!.version === number
  const name = isLatest(subject, version) ? subject : `${subject}.v${version}`
  const used = { has: (fileName: string) => files.has(DIRECTORY + fileName) }
  const path = DIRECTORY + unusedName(name, EXTENSIONS[schemaType], used)
  files.set(path, `${schemaType === 'PROTOBUF' ? schema.trimEnd() : indentJson(schema)}\n`)
  const references = source.references.map((reference) => {
    // A reference to the latest version follows the edits of its file.
    const followsEdits = isLatest(referredSubject(subject, reference.subject), reference.version)
    return followsEdits ? { ...reference, version: LATEST_VERSION } : reference
  })
  return { schema: path, id, version, ...(references.length > 0 && { references }) }
}
