import type { SchemaSource } from '../format.ts'
import type { SchemaContent, SchemaReference, SubjectSchema } from '../model.ts'
import { type Referrer, sourceOf } from '../references.ts'
import { invalidSchema } from '../registry-error.ts'
import { isSameContent } from './content.ts'
import { expectedOffset, readKey, readSchema } from './record-reader.ts'
import {
  keyBytes,
  LAST_ID_CONTEXT,
  LAST_ID_HEADER,
  type RegistryKey,
  type RegistryRecord,
  type StoredRecord,
} from './records.ts'
import { RegistrySettings } from './registry-settings.ts'
import {
  contextOf,
  DEFAULT_CONTEXT,
  GLOBAL_CONTEXT,
  parseSubject,
  referredSubject,
} from './subject-name.ts'

/** The registry state, which changes only by replaying the records of `_schemas`. */
export class SchemaState {
  readonly settings = new RegistrySettings()
  /** Sorted by version, including soft-deleted versions. */
  readonly #subjects = new Map<string, SubjectSchema[]>()
  /** The sorted subject names, computed lazily. */
  #names: readonly string[] | undefined
  readonly #byId = new MultiMap<string, SubjectSchema>()
  readonly #byGuid = new MultiMap<string, SubjectSchema>()
  readonly #referrers = new MultiMap<string, SubjectSchema>()
  readonly #lastIds = new Map<string, number>()
  /** Contexts that have an explicit CONTEXT record. */
  readonly #contexts = new Set<string>()
  /** Equivalent key spellings that older registries wrote, by canonical key. */
  readonly #legacyKeys = new MultiMap<string, string>()

  /** The last offset that a writer has expected and received. */
  #lastExpectedOffset = -1

  /** @returns false if the record is not a registry record, which leaves the state unchanged */
  replay(record: StoredRecord): boolean {
    if (record.key === null) return false
    try {
      const key = readKey(record.key)
      if (key === undefined || this.#hasLostRace(record)) return true
      this.#replay(key, record)
      this.#trackKey(String(keyBytes(key)), String(record.key), record.value === null)
      return true
    } catch {
      return false
    }
  }

  /**
   * Adds a tombstone for every other spelling of each deleted key. Otherwise, the value would reappear
   * under those keys after compaction.
   */
  withAllKeys(records: readonly RegistryRecord[]): readonly RegistryRecord[] {
    return records.flatMap((record) => {
      if (record.value !== null) return [record]
      const others = [...this.#legacyKeys.of(String(record.key))]
      return [record, ...others.map((key) => ({ key: Buffer.from(key), value: null }))]
    })
  }

  /** The sorted subjects, including those that have only soft-deleted versions. */
  get subjects(): readonly string[] {
    this.#names ??= [...this.#subjects.keys()].sort()
    return this.#names
  }

  /** Returns the versions in order, including soft-deleted ones. */
  versions(subject: string): readonly SubjectSchema[] {
    return this.#subjects.get(subject) ?? []
  }

  /** Also finds a soft-deleted version. */
  version(subject: string, version: number): SubjectSchema | undefined {
    return this.versions(subject).find((each) => each.version === version)
  }

  /** Returns all versions that have this id in a context. */
  withId(context: string, id: number): Iterable<SubjectSchema> {
    return this.#byId.of(idKey(context, id))
  }

  withGuid(guid: string): Iterable<SubjectSchema> {
    return this.#byGuid.of(guid)
  }

  /** Returns the id that a schema already has in a context. */
  idOf(context: string, schema: SchemaContent & Pick<SubjectSchema, 'guid'>): number | undefined {
    for (const each of this.#byGuid.of(schema.guid)) {
      if (contextOf(each.subject) === context && isSameContent(each, schema)) return each.id
    }
    return undefined
  }

  /** Returns the highest id ever assigned in a context, or 0. */
  lastId(context: string): number {
    return this.#lastIds.get(context) ?? 0
  }

  /** Returns the schemas that reference a version, including soft-deleted ones. */
  referrers(subject: string, version: number): Iterable<SubjectSchema> {
    return this.#referrers.of(versionKey(subject, version))
  }

  get contexts(): readonly string[] {
    const used = [...this.#subjects.keys()].map(contextOf)
    return [...new Set([DEFAULT_CONTEXT, ...this.#contexts, ...used])].sort()
  }

  /** Returns whether a context has an explicit CONTEXT record. */
  isNamedContext(context: string): boolean {
    return this.#contexts.has(context)
  }

  /**
   * Resolves all references of a schema.
   *
   * @param subject supplies the context of unqualified references
   * @param isNew whether to exclude soft-deleted versions
   * @throws RegistryError INVALID_SCHEMA
   */
  source(subject: string, schema: Referrer, isNew = false): SchemaSource {
    return sourceOf(subject, schema, (reference) => this.referred('', reference, isNew))
  }

  /** @throws RegistryError INVALID_SCHEMA */
  referred(referrer: string, reference: SchemaReference, isNew = false): SubjectSchema {
    const subject = referredSubject(referrer, reference.subject)
    const candidates = this.versions(subject).filter(({ deleted }) => !(isNew && deleted))
    const found =
      reference.version === LATEST
        ? (candidates.findLast(({ deleted }) => !deleted) ?? candidates.at(-1))
        : candidates.find(({ version }) => version === reference.version)
    if (found !== undefined) return found
    const which = `subject "${subject}" and version ${reference.version}`
    throw invalidSchema(`No schema reference found for ${which}`)
  }

  /**
   * Redpanda's nodes put the offset that they expect into the key, and ignore a record if another one has
   * taken that offset. In a copy of the topic, the offsets can differ without a race.
   */
  #hasLostRace({ key, value, offset }: StoredRecord): boolean {
    const expected = value === null ? undefined : expectedOffset(key!)
    if (expected === undefined) return false
    if (expected !== offset) return expected <= this.#lastExpectedOffset
    this.#lastExpectedOffset = expected
    return false
  }

  #replay(key: RegistryKey, record: StoredRecord): void {
    switch (key.keytype) {
      case 'SCHEMA': {
        const schema = record.value === null ? undefined : readSchema(key, record)
        this.#remove(key.subject, key.version)
        if (schema !== undefined) this.#add(schema)
        return
      }
      case 'DELETE_SUBJECT':
        this.#deleteUpTo(key.subject, record)
        return
      case 'CONTEXT':
        if (record.value === null) this.#contexts.delete(key.context)
        else if (key.context !== GLOBAL_CONTEXT) this.#contexts.add(key.context)
        return
      case 'CONFIG':
      case 'MODE': {
        const { context, name } = parseSubject(key.subject)
        if (context === LAST_ID_CONTEXT) this.#raiseLastId(name, lastIdIn(record))
        else this.settings.replay(key.keytype, key.subject, record.value)
      }
    }
  }

  #trackKey(canonicalKey: string, key: string, isRemoved: boolean): void {
    if (key === canonicalKey) return
    if (isRemoved) this.#legacyKeys.delete(canonicalKey, key)
    else this.#legacyKeys.add(canonicalKey, key)
  }

  #deleteUpTo(subject: string, { value }: StoredRecord): void {
    if (value === null) return
    const { version } = JSON.parse(value.toString())
    for (const schema of [...this.versions(subject)]) {
      if (schema.deleted || schema.version > version) continue
      this.#remove(subject, schema.version)
      this.#add({ ...schema, deleted: true })
    }
  }

  #add(schema: SubjectSchema): void {
    const { subject, version, id } = schema
    const versions = this.#subjects.get(subject)
    if (versions === undefined) {
      this.#subjects.set(subject, [schema])
      this.#names = undefined
    } else versions.splice(versions.findLastIndex((each) => each.version < version) + 1, 0, schema)
    for (const [groups, key] of this.#indexEntries(schema)) groups.add(key, schema)
    this.#raiseLastId(contextOf(subject), id)
  }

  #remove(subject: string, version: number): void {
    const versions = this.#subjects.get(subject) ?? []
    const at = versions.findIndex((each) => each.version === version)
    if (at < 0) return
    const [schema] = versions.splice(at, 1)
    if (versions.length === 0) {
      this.#subjects.delete(subject)
      this.#names = undefined
    }
    for (const [groups, key] of this.#indexEntries(schema!)) groups.delete(key, schema!)
  }

  #indexEntries(schema: SubjectSchema): [MultiMap<string, SubjectSchema>, string][] {
    const { subject, id, guid, references } = schema
    const context = contextOf(subject)
    return [
      [this.#byId, idKey(context, id)],
      [this.#byGuid, guid],
      ...references.map((each): [MultiMap<string, SubjectSchema>, string] => {
        return [this.#referrers, versionKey(referredSubject(subject, each.subject), each.version)]
      }),
    ]
  }

  #raiseLastId(context: string, id: number): void {
    if (id > this.lastId(context)) this.#lastIds.set(context, id)
  }
}

/** The version number that selects the latest version. */
export const LATEST = -1

const idKey = (context: string, id: number): string => `${id} ${context}`
const versionKey = (subject: string, version: number): string => `${version} ${subject}`

function lastIdIn({ headers }: StoredRecord): number {
  return Number(headers.find(({ key }) => key === LAST_ID_HEADER)?.value ?? 0)
}

/** A map from keys to sets of values, in insertion order. */
class MultiMap<Key, Value> {
  readonly #groups = new Map<Key, Set<Value>>()

  of(key: Key): Iterable<Value> {
    return this.#groups.get(key) ?? []
  }

  add(key: Key, value: Value): void {
    this.#groups.getOrInsertComputed(key, () => new Set()).add(value)
  }

  delete(key: Key, value: Value): void {
    const group = this.#groups.get(key)
    group?.delete(value)
    if (group?.size === 0) this.#groups.delete(key)
  }
}
