// Reads subjects with all their versions from another registry.

import { listed } from '../../../util/format.ts'
import { mapInBatches } from '../../../util/map-in-batches.ts'
import type { CompatibilityLevel, Config, SubjectSchema } from '../../schema-registry/model.ts'
import { ifReadable, isDenied, unlessAbsent } from '../../schema-registry/registry-error.ts'
import { referredSubject } from '../../schema-registry/state/subject-name.ts'
import type { CopiedSubject, CopiedVersion } from './schema-copy.ts'
import type { IdLookup } from './schema-holders.ts'

export const DEFAULT_LEVEL: CompatibilityLevel = 'BACKWARD'

export type Note = (message: string) => void
type DeletedFilter = Readonly<Record<'deleted', boolean>>

/** The lookups of a `SchemaRegistry` or `RemoteSchemas` that a copy needs. */
export interface SubjectSource extends IdLookup {
  subjects(filter: DeletedFilter): Promise<readonly string[]>
  versions(subject: string, filter: DeletedFilter): Promise<readonly number[]>
  version(subject: string, version: number, filter: DeletedFilter): Promise<SubjectSchema>
  config(subject: string, options: { defaultToGlobal: true }): Promise<Config>
}

/** Reads subjects, and all subjects that they reference. @throws RegistryError */
export async function readSubjects(
  source: SubjectSource,
  names: readonly string[],
  note: Note,
): Promise<CopiedSubject[]> {
  const reader = new SubjectReader(source)
  const named = (await mapInBatches(names, (name) => reader.subject(name))).flat()
  const subjects = await reader.withReferences(named, (name) => reader.subject(name))
  for (const message of reader.notes(subjects)) note(message)
  return subjects
}

/** Reads each subject once. A lookup returns no subject if the registry lacks or denies it. */
export class SubjectReader {
  readonly #source: SubjectSource
  readonly #subjects = new Map<string, Promise<CopiedSubject[]>>()
  readonly #denied: string[] = []
  readonly #withoutLevel = new Set<string>()

  constructor(source: SubjectSource) {
    this.#source = source
  }

  /** Describes the denied requests. */
  notes(copied: readonly CopiedSubject[]): string[] {
    const names = copied.map(({ name }) => name)
    const omitted = this.#denied.filter((name) => !names.includes(name)).toSorted()
    const withoutLevel = names.filter((name) => this.#withoutLevel.has(name))
    const notes: string[] = []
    if (omitted.length > 0)
      notes.push(`omitted subjects that this user cannot read: ${listed(omitted)}`)
    if (withoutLevel.length > 0) {
      notes.push(
        `used the compatibility level ${DEFAULT_LEVEL} for ${listed(withoutLevel)}, because this user cannot read the registry's config`,
      )
    }
    return notes
  }

  subject(name: string): Promise<CopiedSubject[]> {
    return this.#subjects.getOrInsertComputed(name, () => this.#read(name))
  }

  /** Returns the subject with only one version. @param number -1 for the latest */
  async version(name: string, number: number): Promise<CopiedSubject[]> {
    return (await this.subject(name)).flatMap((subject) => {
      const found = subject.versions.findLast(({ version, deleted }) =>
        number < 0 ? !deleted : version === number,
      )
      return found === undefined ? [] : [{ ...subject, versions: [found] }]
    })
  }

  /** Merges the parts of each subject, and adds the result of `read` for each direct or indirect reference. */
  async withReferences(
    parts: readonly CopiedSubject[],
    read = (name: string, version: number): Promise<CopiedSubject[]> => this.version(name, version),
  ): Promise<CopiedSubject[]> {
    const merged = new Map<string, CopiedSubject>()
    let pending = parts
    while (pending.length > 0) {
      const references: [name: string, version: number][] = []
      for (const subject of pending) {
        const known = merged.get(subject.name)?.versions ?? []
        const numbers = new Set(known.map(({ version }) => version))
        const added = subject.versions.filter(({ version }) => !numbers.has(version))
        const versions = [...known, ...added].toSorted((a, b) => a.version - b.version)
        merged.set(subject.name, { ...subject, versions })
        for (const each of added.flatMap((version) => version.references))
          references.push([referredSubject(subject.name, each.subject), each.version])
      }
      pending = (await mapInBatches(references, (each) => read(...each))).flat()
    }
    return [...merged.values()]
  }

  async #read(name: string): Promise<CopiedSubject[]> {
    try {
      const versions = await this.#versions(name)
      if (versions.length === 0) return []
      const config = await ifReadable(this.#source.config(name, { defaultToGlobal: true }))
      if (config === undefined) this.#withoutLevel.add(name)
      return [{ name, compatibility: config?.compatibilityLevel ?? DEFAULT_LEVEL, versions }]
    } catch (error) {
      if (!isDenied(error)) throw error
      this.#denied.push(name)
      return []
    }
  }

  async #versions(name: string): Promise<CopiedVersion[]> {
    const source = this.#source
    const live = (await unlessAbsent(source.versions(name, { deleted: false }))) ?? []
    const all = (await unlessAbsent(source.versions(name, { deleted: true }))) ?? live
    const versions: CopiedVersion[] = []
    for (const version of all.toSorted((a, b) => a - b)) {
      const found = await source.version(name, version, { deleted: true })
      versions.push({ ...copiedVersion(found), ...(!live.includes(version) && { deleted: true }) })
    }
    return versions
  }
}

export function copiedVersion(found: SubjectSchema): CopiedVersion {
  const { version, id, schemaType, schema, references, metadata, ruleSet } = found
  return {
    version,
    id,
    schemaType,
    schema,
    references: references.map((each) => {
      return { name: each.name, subject: each.subject, version: each.version }
    }),
    ...(metadata && { metadata }),
    ...(ruleSet && { ruleSet }),
  }
}
