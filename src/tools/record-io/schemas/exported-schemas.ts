import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import {
  SCHEMA_TYPES,
  type SchemaContent,
  type SchemaReference,
  type SubjectSchema,
} from '../../schema-registry/model.ts'
import { ifReadable } from '../../schema-registry/registry-error.ts'
import {
  contextOf,
  DEFAULT_CONTEXT,
  referredSubject,
} from '../../schema-registry/state/subject-name.ts'
import { objectAt, requireInteger } from '../values/record-seed.ts'
import type { RecordContent } from '../write/packed-records.ts'
import { holdersOf, type IdLookup, placeholderSubject } from './schema-holders.ts'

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
interface SchemaLookup extends IdLookup {
  version(subject: string, version: number, filter: { deleted: true }): Promise<SubjectSchema>
  lookUp(subject: string, schema: SchemaContent, filter: { deleted: true }): Promise<SubjectSchema>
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
      `Some records seem to use schemas that are not in the registry, such as schema ${first}, or that this user cannot read. The export does not include them`,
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
      const subject = `${this.topic}-${part}`
      const schema = await ifReadable(
        typeof name === 'string'
          ? withGuid(registry, name, subject)
          : withId(registry, name, subject),
      )
      if (schema === undefined) {
        if (this.#missing.size === MAX_REMEMBERED_MISSES) this.#missing.clear()
        this.#missing.add(name)
        continue
      }
      this.#found.add(`${part} ${name}`)
      await this.#add(registry, schema, schemas)
    }
    return schemas
  }

  async #add(registry: SchemaLookup, found: SubjectSchema, into: ExportedSchema[]): Promise<void> {
    if (this.#exported.has(versionKey(found))) return
    this.#exported.add(versionKey(found))
    for (const { subject, version } of found.references) {
      const name = referredSubject(found.subject, subject)
      const referred = await ifReadable(registry.version(name, version, { deleted: true }))
      if (referred === undefined) {
        throw new Error(
          `${found.subject} references version ${version} of ${name}, which the schema registry lacks or denies. Grant Read on that subject, or export without schemas with --skip-schemas`,
        )
      }
      await this.#add(registry, referred, into)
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

async function withId(registry: SchemaLookup, id: number, subject: string): Promise<SubjectSchema> {
  const schema = await registry.schemaById(id, { subject })
  if (schema.subject !== undefined) return schema
  // Before version 8, Confluent Schema Registry returns no subject and version, and so no context.
  const inOwnSubject = await ifReadable(
    registry.lookUp(subject, contentOf(schema), { deleted: true }),
  )
  if (inOwnSubject?.id === id) return { ...schema, subject, version: inOwnSubject.version }
  const holder = (await holdersOf(registry, { context: DEFAULT_CONTEXT, id }))?.at(0)
  return { ...schema, subject: placeholderSubject(id), version: 1, ...holder }
}

const contentOf = ({ schemaType, schema, references }: SubjectSchema): SchemaContent => ({
  schemaType,
  schema,
  references,
})

/** The HTTP API returns a GUID's schema and its ids separately. Each context has its own id. */
async function withGuid(
  registry: SchemaLookup,
  guid: string,
  subject: string,
): Promise<SubjectSchema | undefined> {
  const schema = await registry.schemaByGuid(guid)
  if (schema.id !== undefined) return schema
  if (schema.subject !== undefined) {
    const named = await ifReadable(
      registry.version(schema.subject, schema.version, { deleted: true }),
    )
    if (named?.guid === guid) return named
  }
  const [first] = await registry.idsOfGuid(guid)
  if (first === undefined) return undefined
  const holders = (await holdersOf(registry, first)) ?? []
  const holder = holders.find((each) => each.subject === subject) ?? holders.at(0)
  return { ...schema, id: first.id, subject: placeholderSubject(first.id), version: 1, ...holder }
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
  readonly #guids = new Map<string, string>()

  get schemas(): readonly ExportedSchema[] {
    return [...this.#schemas.values()]
  }

  /** @throws TypeError if two schemas have one id in one context, as in files joined from different registries */
  add(at: string, schemas: readonly ExportedSchema[]): void {
    for (const schema of schemas) {
      const { id, guid } = schema
      const key = `${contextOf(schema.subject)} ${id}`
      if ((this.#guids.get(key) ?? guid) !== guid) {
        throw new TypeError(`${at}.schemas: an earlier record has another schema with id ${id}`)
      }
      this.#guids.set(key, guid)
      this.#schemas.set(versionKey(schema), schema)
    }
  }
}

export const versionKey = ({
  subject,
  version,
}: Pick<SchemaReference, 'subject' | 'version'>): string => `${version} ${subject}`
