import { encodedData, withSchemaIds } from '../schema-registry/decoding/framing.js'
import type { SchemaContent, SchemaReference, SubjectSchema } from '../schema-registry/model.js'
import type { SchemaRegistry } from '../schema-registry/registry.js'
import { RegistryError } from '../schema-registry/registry-error.js'
import type { RecordContent } from './produce-records.js'
import { objectAt, requireInteger } from './record-seed.js'

const PARTS = ['key', 'value'] as const
const TEXT_FIELDS = ['subject', 'guid', 'schemaType', 'schema']
const FIELDS = [...TEXT_FIELDS, 'id', 'version', 'references', 'metadata', 'ruleSet']
/** Binary data can resemble any number of schema ids. */
const MAX_REMEMBERED_MISSES = 10_000

/** A schema as an export carries it, in the `schemas` field of the first record that needs it. */
export type ExportedSchema = Omit<SubjectSchema, 'timestamp' | 'deleted'>

/** The id or GUID with which a key or value references its schema. */
export interface SchemaUse {
  readonly part: (typeof PARTS)[number]
  readonly schema: number | string
}

export const schemaUses = (record: RecordContent): SchemaUse[] =>
  PARTS.flatMap((part) => {
    const schema = encodedData(record, part)?.schema
    return schema === undefined ? [] : [{ part, schema }]
  })

/** The lookups of a `SchemaRegistry` or `RemoteSchemas` that an export needs. */
interface SchemaLookup extends Pick<SchemaRegistry, 'schemaById' | 'schemaByGuid' | 'idsOfGuid'> {
  version(subject: string, version: number, filter: { deleted: true }): Promise<SubjectSchema>
}

/** Finds the schemas that the records of an export need. */
export class SchemaCollector {
  readonly #found = new Set<number | string>()
  readonly #missing = new Set<number | string>()
  readonly #exported = new Set<string>()

  constructor(
    private readonly registry: () => Promise<SchemaLookup>,
    private readonly topic: string,
  ) {}

  get warnings(): string[] {
    const [first] = this.#missing
    if (first === undefined) return []
    return [
      `Some records seem to use schemas that are not in the registry, such as schema ${first}. The export does not include them`,
    ]
  }

  /** Returns the schemas and their references, except those that an earlier call returned. */
  async collect(uses: readonly SchemaUse[]): Promise<ExportedSchema[]> {
    const schemas: ExportedSchema[] = []
    for (const { part, schema: name } of uses) {
      if (this.#found.has(name) || this.#missing.has(name)) continue
      const registry = await this.registry()
      const schema = await unlessAbsent(
        typeof name === 'string'
          ? withGuid(registry, name)
          : registry.schemaById(name, { subject: `${this.topic}-${part}` }),
      )
      if (this.#missing.size === MAX_REMEMBERED_MISSES && !schema) this.#missing.clear()
      const names = schema === undefined ? this.#missing : this.#found
      names.add(name)
      // Before version 8, Confluent Schema Registry returns no subject, version or GUID.
      const defaults = { subject: `${this.topic}-${part}`, version: schema?.id }
      if (schema !== undefined) await this.#add(registry, { ...defaults, ...schema }, schemas)
    }
    return schemas
  }

  async #add(registry: SchemaLookup, found: SubjectSchema, into: ExportedSchema[]): Promise<void> {
    if (this.#exported.has(versionKey(found))) return
    this.#exported.add(versionKey(found))
    for (const { subject, version } of found.references) {
      await this.#add(registry, await registry.version(subject, version, { deleted: true }), into)
    }
    const {
      id,
      guid = '',
      subject,
      version,
      schemaType,
      schema,
      references,
      metadata,
      ruleSet,
    } = found
    const contract = { ...(metadata && { metadata }), ...(ruleSet && { ruleSet }) }
    into.push({ id, guid, subject, version, schemaType, schema, references, ...contract })
  }
}

/** The HTTP API returns a GUID's schema and its id separately. */
async function withGuid(registry: SchemaLookup, guid: string): Promise<SubjectSchema> {
  const schema = await registry.schemaByGuid(guid)
  return { ...schema, id: schema.id ?? (await registry.idsOfGuid(guid))[0]!.id }
}

/** @throws TypeError */
export function checkExportedSchemas(at: string, value: unknown): readonly ExportedSchema[] {
  if (!Array.isArray(value)) throw new TypeError(`${at} must be a list`)
  for (const [i, each] of value.entries()) {
    const schema = objectAt(`${at}[${i}]`, each, FIELDS)
    for (const name of ['id', 'version']) requireInteger(`${at}[${i}].${name}`, schema[name], 1)
    const wrong = TEXT_FIELDS.find((name) => typeof schema[name] !== 'string')
    if (wrong !== undefined) throw new TypeError(`${at}[${i}].${wrong} must be a string`)
    if (!Array.isArray(schema.references)) {
      throw new TypeError(`${at}[${i}].references must be a list`)
    }
    for (const reference of schema.references) objectAt(`${at}[${i}].references`, reference)
  }
  return value
}

/** The schemas of an export, on their way into a registry. */
export class SchemaImport {
  readonly #schemas = new Map<string, ExportedSchema>()
  readonly #guids = new Map<number, string>()
  readonly #registered = new Map<string, SubjectSchema>()
  /** The registered schemas whose id or GUID differs from the exported one, by the exported one. */
  readonly #renamed = new Map<number | string, SubjectSchema>()

  get schemas(): readonly ExportedSchema[] {
    return [...this.#schemas.values()]
  }

  /** @throws TypeError if two schemas have one id, as in files joined from different registries */
  add(at: string, schemas: readonly ExportedSchema[]): void {
    for (const schema of schemas) {
      const { id, guid } = schema
      if ((this.#guids.get(id) ?? guid) !== guid) {
        throw new TypeError(`${at}.schemas: an earlier record has another schema with id ${id}`)
      }
      this.#guids.set(id, guid)
      this.#schemas.set(versionKey(schema), schema)
    }
  }

  /**
   * Registers the schemas that the registry lacks. A new subject keeps its ids and versions if the ids
   * are free. An existing subject gets ordinary new versions, which must be compatible.
   *
   * @param beforeWrite throws if the registry must not be changed
   * @returns warnings
   * @throws RegistryError
   */
  async register(registry: SchemaRegistry, beforeWrite: () => Promise<void>): Promise<string[]> {
    const existing = new Set(await registry.subjects({ subjectPrefix: ':*:', deleted: true }))
    this.#registered.clear()
    this.#renamed.clear()
    const pending = new Set<ExportedSchema>()
    const visit = async (schema: ExportedSchema): Promise<void> => {
      if (pending.has(schema)) return
      pending.add(schema)
      const references: SchemaReference[] = []
      for (const reference of schema.references) {
        const target = this.#schemas.get(versionKey(reference))
        if (target !== undefined) await visit(target)
        const { version } = this.#registered.get(versionKey(reference)) ?? reference
        references.push({ ...reference, version })
      }
      const adapted = { ...schema, references }
      const same = await unlessAbsent(
        registry.lookUp(schema.subject, contentOf(adapted), { deleted: true }),
      )
      if (same === undefined) await beforeWrite()
      const registered =
        same ?? (await registerOne(registry, adapted, !existing.has(schema.subject)))
      this.#registered.set(versionKey(schema), registered)
      if (registered.id !== schema.id) this.#renamed.set(schema.id, registered)
      if (registered.guid !== schema.guid) this.#renamed.set(schema.guid, registered)
    }
    for (const schema of this.schemas.toSorted((a, b) => a.version - b.version)) await visit(schema)
    return [...this.#renamed]
      .filter(([name]) => typeof name === 'number')
      .map(
        ([id, now]) =>
          `Schema ${id} has id ${now.id} in this registry, so its records now use that id`,
      )
  }

  /** Makes a record reference its schemas as they are registered. */
  adapt<R extends RecordContent>(record: R): R {
    return this.#renamed.size === 0 ? record : withSchemaIds(record, this.#renamed)
  }
}

const contentOf = ({ subject, id, version, guid, ...content }: ExportedSchema): SchemaContent =>
  content

async function registerOne(
  registry: SchemaRegistry,
  schema: ExportedSchema,
  isNewSubject: boolean,
): Promise<SubjectSchema> {
  const { subject, id, version, guid } = schema
  const content = contentOf(schema)
  const isWritable = (await registry.mode(subject, { defaultToGlobal: true })) === 'READWRITE'
  if (!isNewSubject || !isWritable) return registry.register(subject, content)
  const holder = await unlessAbsent(registry.schemaById(id, { subject }))
  const isTaken = holder !== undefined && holder.guid !== guid
  const hasVersion = await unlessAbsent(registry.version(subject, version, { deleted: true }))
  if (isTaken || hasVersion) return registry.register(subject, content)
  const mode = await unlessAbsent(registry.mode(subject))
  await registry.setMode(subject, 'IMPORT', { force: true })
  try {
    return await registry.register(subject, { ...content, id, version })
  } finally {
    await (mode === undefined ? registry.deleteMode(subject) : registry.setMode(subject, mode))
  }
}

const versionKey = ({ subject, version }: Pick<SchemaReference, 'subject' | 'version'>): string =>
  `${version} ${subject}`

/** Resolves to undefined if the registry reports that the object does not exist. */
export async function unlessAbsent<T>(lookup: Promise<T>): Promise<T | undefined> {
  try {
    return await lookup
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return undefined
    throw error
  }
}
