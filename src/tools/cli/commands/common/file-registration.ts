// Registers a schema file, after the files that it imports.

import { LATEST_VERSION } from '../../../embedded/seed/schema-seed.ts'
import type {
  SchemaContent,
  SchemaReference,
  SubjectSchema,
} from '../../../schema-registry/model.ts'
import { RegistryError, unlessAbsent } from '../../../schema-registry/registry-error.ts'
import {
  incompatibleError,
  registerReviewed,
  reviewSubject,
} from '../../../schema-registry/review.ts'
import { referredSubject } from '../../../schema-registry/state/subject-name.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import type { SchemaFile } from './schema-file.ts'

export interface Registered {
  readonly schema: SubjectSchema
  /** The versions of the imported files. */
  readonly imported: readonly SubjectSchema[]
}

/** Changes nothing if the subject already has the schema. @throws RegistryError */
export async function registerFile(
  store: SchemaStore,
  subject: string,
  file: SchemaFile,
  normalize = false,
): Promise<Registered> {
  const registration = new FileRegistration(store, subject, file)
  const content = await registration.withVersions(file.content, subject)
  const schema = await registration.register(subject, content, file.name, normalize)
  return { schema, imported: [...registration.imported.values()] }
}

/** An Avro full name or a Protobuf path with a directory identifies one schema everywhere. */
const isGlobalName = ({ schemaType }: SchemaContent, name: string): boolean =>
  schemaType === 'AVRO' || (schemaType === 'PROTOBUF' && name.includes('/'))

class FileRegistration {
  /** By the keys of the file's imports. */
  readonly imported = new Map<string, SubjectSchema>()
  #isReviewed = false
  private readonly store: SchemaStore
  private readonly subject: string
  private readonly file: SchemaFile

  constructor(store: SchemaStore, subject: string, file: SchemaFile) {
    this.store = store
    this.subject = subject
    this.file = file
  }

  /** Registers the imports of a schema. @param subject its likely subject, whose references are reused */
  async withVersions(content: SchemaContent, subject: string): Promise<SchemaContent> {
    if (content.references.every(({ version }) => version !== LATEST_VERSION)) return content
    const latest = await unlessAbsent(this.store.schemas.version(subject, 'latest'))
    const references: SchemaReference[] = []
    for (const reference of content.references) {
      const earlier = latest?.references.find(({ name }) => name === reference.name)
      const target =
        reference.version === LATEST_VERSION
          ? await this.#import(reference, earlier?.subject)
          : reference
      references.push({ name: reference.name, subject: target.subject, version: target.version })
    }
    return { ...content, references }
  }

  /** @param earlier the subject that the importer's latest version has for this import */
  async #import(reference: SchemaReference, earlier: string | undefined): Promise<SubjectSchema> {
    const known = this.imported.get(reference.subject)
    if (known !== undefined) return known
    const given = this.file.imports.get(reference.subject)!
    const proposed = referredSubject(this.subject, earlier ?? reference.subject)
    const content = await this.withVersions(given, proposed)
    const isSame = earlier !== undefined || isGlobalName(given, reference.name)
    const subject = isSame ? proposed : await this.#ownSubject(proposed, content)
    const schema = await this.register(
      subject,
      content,
      `the import ${reference.name}`,
      false,
    ).catch((error: unknown) => {
      if (error instanceof RegistryError && error.status === 422)
        error.message = `the import ${reference.name}: ${error.message}`
      throw error
    })
    this.imported.set(reference.subject, schema)
    return schema
  }

  /** Adds a number if an unrelated file of the same name has taken the subject. */
  async #ownSubject(name: string, content: SchemaContent): Promise<string> {
    const { schemas } = this.store
    for (let number = 1; ; number++) {
      const subject = number === 1 ? name : `${name}-${number}`
      if (!(await unlessAbsent(schemas.versions(subject, {})))) return subject
      if (await unlessAbsent(schemas.lookUp(subject, content, {}))) return subject
    }
  }

  async register(
    subject: string,
    content: SchemaContent,
    name: string,
    normalize: boolean,
  ): Promise<SubjectSchema> {
    const { store } = this
    const same = await unlessAbsent(store.schemas.lookUp(subject, content, { normalize }))
    if (same !== undefined) return same
    await store.requireWritable()
    if (subject !== this.subject) await this.#requireCompatibleFile()
    return { ...(await registerReviewed(store, subject, content, { name, normalize })), subject }
  }

  /** A rejected file must leave no new versions of its imports behind. */
  async #requireCompatibleFile(): Promise<void> {
    if (this.#isReviewed) return
    this.#isReviewed = true
    const review = await unlessAbsent(reviewSubject(this.store, this.subject, this.file))
    if (review?.isCompatible === false) throw incompatibleError(review)
  }
}
