import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import {
  SCHEMA_TYPES,
  type SchemaReference,
  type SubjectSchema,
} from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { unlessAbsent } from '../../schema-registry/registry-error.ts'
import { referredSubject } from '../../schema-registry/state/subject-name.ts'
import { objectAt, requireInteger } from '../values/record-seed.ts'
import type { RecordContent } from '../write/packed-records.ts'

const PARTS = ['key', 'value'] as const
const TEXT_FIELDS = ['subject', 'guid', 'schemaType', 'schema']
const FIELDS = [...TEXT_FIELDS, 'id', 'version', 'references', 'metadata', 'ruleSet', 'topic']
/** Binary data can resemble any number of schema ids. */
const MAX_REMEMBERED_MISSES = 10_000

/** A schema as an export carries it, in the `schemas` field of the first record that needs it. */
export interface ExportedSchema extends Omit<SubjectSchema, 'timestamp' | 'deleted'> {
  /** The exported topic. Older exports lack it. */
  readonly topic?: string
}

/** The id or GUID with which a key or value references its schema. */
export interface SchemaUse {
  readonly part: (typeof PARTS)[number]
  readonly schema: number | string
}

export function schemaUses(record: RecordContent): SchemaUse[] {
  const uses: SchemaUse[] = []
  for (const part of PARTS) {
    const schema = encodedData(record, part)?.schema
    if (schema !== undefined) uses.push({ part, schema })
  }
  return uses
}

/** The lookups of a `SchemaRegistry` or `RemoteSchemas` that an export needs. */
interface SchemaLookup extends Pick<SchemaRegistry, 'schemaById' | 'schemaByGuid' | 'idsOfGuid'> {
  version(subject: string, version: number, filter: { deleted: true }): Promise<SubjectSchema>
  versionsOfId(id: number, filter: { deleted: true }): ReturnType<SchemaRegistry['versionsOfId']>
}

/** Finds the schemas that the records of an export need. */
export class SchemaCollector {
  readonly #found = new Set<string>()
  readonly #missing = new Set<number | string>()
  readonly #exported = new Set<string>()
  #denial: string | undefined
  private readonly registry: () => Promise<SchemaLookup>
  private readonly topic: string

  constructor(registry: () => Promise<SchemaLookup>, topic: string) {
    this.registry = registry
    this.topic = topic
  }

  get warnings(): string[] {
    if (this.#denial !== undefined)
      return [`The export lacks the schemas of its records: ${this.#denial}`]
    const [first] = this.#missing
    if (first === undefined) return []
    return [
      `Some records seem to use schemas that are not in the registry, such as schema ${first}. The export does not include them`,
    ]
  }

  /** Returns the schemas and their references, except those that an earlier call returned. */
  async collect(uses: readonly SchemaUse[]): Promise<ExportedSchema[]> {
    try {
      return this.#denial === undefined ? await this.#collect(uses) : []
    } catch (error) {
      const { cause, message } = error as Error
      if (!(cause instanceof KafkaError) || cause.code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED)
        throw error
      this.#denial = message
      return []
    }
  }

  async #collect(uses: readonly SchemaUse[]): Promise<ExportedSchema[]> {
    const schemas: ExportedSchema[] = []
    for (const { part, schema: name } of uses) {
      if (this.#found.has(`${part} ${name}`) || this.#missing.has(name)) continue
      const registry = await this.registry()
      const schema = await unlessAbsent(
        typeof name === 'string'
          ? withGuid(registry, name)
          : registry.schemaById(name, { subject: `${this.topic}-${part}` }),
      )
      if (schema === undefined) {
        if (this.#missing.size === MAX_REMEMBERED_MISSES) this.#missing.clear()
        this.#missing.add(name)
        continue
      }
      this.#found.add(`${part} ${name}`)
      await this.#add(
        registry,
        await withSubject(registry, schema, `${this.topic}-${part}`),
        schemas,
      )
    }
    return schemas
  }

  async #add(registry: SchemaLookup, found: SubjectSchema, into: ExportedSchema[]): Promise<void> {
    if (this.#exported.has(versionKey(found))) return
    this.#exported.add(versionKey(found))
    for (const { subject, version } of found.references) {
      const name = referredSubject(found.subject, subject)
      await this.#add(registry, await registry.version(name, version, { deleted: true }), into)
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
    into.push({
      id,
      guid,
      subject,
      version,
      schemaType,
      schema,
      references,
      ...contract,
      topic: this.topic,
    })
  }
}

/** Before version 8, Confluent Schema Registry returns the schema of an id without a subject and version. */
async function withSubject(
  registry: SchemaLookup,
  schema: SubjectSchema,
  preferred: string,
): Promise<SubjectSchema> {
  if (schema.subject !== undefined) return schema
  const versions = (await unlessAbsent(registry.versionsOfId(schema.id, { deleted: true }))) ?? []
  const found = versions.find(({ subject }) => subject === preferred) ?? versions[0]
  return {
    ...schema,
    subject: found?.subject ?? `schema-${schema.id}`,
    version: found?.version ?? 1,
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
    if (!SCHEMA_TYPES.some((type) => type === schema.schemaType)) {
      throw new TypeError(`${at}[${i}].schemaType must be one of ${SCHEMA_TYPES.join(', ')}`)
    }
    if (!Array.isArray(schema.references)) {
      throw new TypeError(`${at}[${i}].references must be a list`)
    }
    for (const reference of schema.references) objectAt(`${at}[${i}].references`, reference)
  }
  return value
}

/** The schemas that a file carries. */
export class ExportedSchemas {
  readonly #schemas = new Map<string, ExportedSchema>()
  readonly #guids = new Map<number, string>()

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
}

export const versionKey = ({
  subject,
  version,
}: Pick<SchemaReference, 'subject' | 'version'>): string => `${version} ${subject}`
