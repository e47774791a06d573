import { digestOf } from '../../env/crypto.js'
import type { Disk } from '../../env/disk/disk.js'
import { type SubjectSeed, schemaContent } from './schema-seed.js'

const FILE_NAME = 'samsa-seeded-subjects'
const LINE = /^(\S+) (\S+)$/gm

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
 *
 * The file has one line per subject: the digest of its name, and a list of schema digests and levels.
 */
export class AppliedSubjects {
  readonly #path: string
  readonly #text: string
  readonly #previous: ReadonlyMap<string, readonly string[]>
  readonly #current = new Map<string, readonly string[]>()
  /** The digest of each subject's last applied schemas, which includes that of their references. */
  readonly #digests = new Map<string, string>()

  constructor(
    private readonly disk: Disk,
    directory: string,
  ) {
    this.#path = `${directory}/${FILE_NAME}`
    this.#text = disk.readFile(this.#path)?.toString() ?? ''
    const lines = [...this.#text.matchAll(LINE)]
    this.#previous = new Map(lines.map(([, key, list]) => [key!, list!.split(',')]))
  }

  editsOf(name: string, seed: SubjectSeed): SubjectEdits {
    const previous = this.#previous.get(digest(name))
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
    const [key, schemas] = [digest(name), this.#digestOf(seed)]
    const level = seed.compatibility === undefined ? [] : [seed.compatibility]
    this.#digests.set(name, schemas)
    this.#current.set(key, [...(this.#current.get(key) ?? []), schemas, ...level])
  }

  /** @throws DiskError */
  save(): void {
    const all = new Map([...this.#previous, ...this.#current])
    const text = [...all].map(([key, list]) => `${key} ${list.join()}\n`).join('')
    if (text !== this.#text) this.disk.replaceFileSync(this.#path, Buffer.from(text))
  }

  #digestOf({ versions = [] }: SubjectSeed): string {
    const contents = versions.map(schemaContent)
    const references = contents.flatMap((content) => content.references)
    const imported = references.map(({ subject }) => this.#digests.get(subject))
    return digest(JSON.stringify([contents, imported]))
  }
}

const digest = (text: string): string => digestOf('sha256', Buffer.from(text)).toString('base64')
