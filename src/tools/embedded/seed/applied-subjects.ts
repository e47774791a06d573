import { contentDigest, schemasDigest } from './digests.ts'
import type { SubjectSeed } from './schema-seed.ts'
import type { SeedRecord } from './seed-record.ts'

/** The state of a seed's subject, compared with the last start that had it. */
export interface SubjectEdits {
  /** False if no start has recorded the subject, so that edits cannot be detected. */
  readonly isKnown: boolean
  readonly hasNewSchemas: boolean
  readonly hasNewCompatibility: boolean
}

/**
 * Records which schemas and compatibility levels the startup seeds have applied. That distinguishes an edit of a
 * seed from a change that a client has made in the registry.
 */
export class AppliedSubjects {
  readonly #current = new Map<string, readonly string[]>()
  /** The digest of each subject's last applied schemas, which includes that of their references. */
  readonly #digests = new Map<string, string>()
  private readonly record: SeedRecord

  constructor(record: SeedRecord) {
    this.record = record
  }

  editsOf(name: string, seed: SubjectSeed): SubjectEdits {
    const previous = this.record.subjects.get(contentDigest(name))
    const isNew = (entry: string | undefined): boolean =>
      previous !== undefined && entry !== undefined && !previous.includes(entry)
    return {
      isKnown: previous !== undefined,
      hasNewSchemas: isNew(this.#digestOf(seed)),
      hasNewCompatibility: isNew(seed.compatibility),
    }
  }

  /** Records a subject. Several seeds can have the same one. */
  add(name: string, seed: SubjectSeed): void {
    const [key, schemas] = [contentDigest(name), this.#digestOf(seed)]
    const level = seed.compatibility === undefined ? [] : [seed.compatibility]
    this.#digests.set(name, schemas)
    this.#current.set(key, [...(this.#current.get(key) ?? []), schemas, ...level])
  }

  /** @throws DiskError */
  save(): void {
    for (const [key, list] of this.#current) this.record.subjects.set(key, list)
    this.record.save()
  }

  #digestOf(seed: SubjectSeed): string {
    return schemasDigest(seed, (subject) => this.#digests.get(subject))
  }
}
