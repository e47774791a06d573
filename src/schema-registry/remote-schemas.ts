import type { SchemaSource } from './format.js'
import type { SchemaContent, SchemaReference, SchemaRequest, SubjectSchema } from './model.js'
import type { CompatibilityVerdict } from './registry.js'
import { RegistryTransport } from './registry-transport.js'

/** Defaults for the fields that responses omit. */
const BY_DEFAULT = { schemaType: 'AVRO', references: [] } as const
/** Maximum number of direct and transitive references of one schema. */
const MAX_REFERENCES = 1000

type Query = Readonly<Record<string, string | boolean>>
type Version = number | 'latest'

/** A client of a registry's HTTP API, with the same methods as `SchemaRegistry`. */
export class RemoteSchemas {
  readonly #transport: RegistryTransport

  /** @param url may include credentials: `http://user:password@host:8081` */
  constructor(url: string) {
    this.#transport = new RegistryTransport(url)
  }

  async schemaById(id: number, { subject }: { subject?: string } = {}): Promise<SubjectSchema> {
    const query = subject === undefined ? '' : `?subject=${encodeURIComponent(subject)}`
    return { ...(await this.#schema(`/schemas/ids/${id}${query}`)), id }
  }

  schemaByGuid(guid: string): Promise<SubjectSchema> {
    return this.#schema(`/schemas/guids/${guid}`)
  }

  idsOfGuid(guid: string): Promise<readonly { context: string; id: number }[]> {
    return this.#transport.request('GET', `/schemas/guids/${guid}/ids`)
  }

  versionsOfId(id: number, query: Query): Promise<readonly { subject: string; version: number }[]> {
    return this.#transport.request('GET', `/schemas/ids/${id}/versions${queryText(query)}`)
  }

  /** Reads all pages, because a registry can limit the size of each response. */
  async subjects(query: Query): Promise<readonly string[]> {
    const all = new Set<string>()
    for (;;) {
      const offset = all.size
      const path = `/subjects${queryText({ ...query, offset: offset > 0 && `${offset}` })}`
      for (const name of await this.#transport.request<readonly string[]>('GET', path))
        all.add(name)
      // A registry without pagination ignores the offset, and repeats the list.
      if (all.size === offset) return [...all]
    }
  }

  versions(subject: string, query: Query): Promise<readonly number[]> {
    return this.#transport.request('GET', `${versionsPath(subject)}${queryText(query)}`)
  }

  version(subject: string, version: Version, query: Query = {}): Promise<SubjectSchema> {
    return this.#schema(`${versionsPath(subject, version)}${queryText(query)}`)
  }

  lookUp(subject: string, schema: SchemaRequest, query: Query): Promise<SubjectSchema> {
    return this.#transport.request('POST', `${subjectPath(subject)}${queryText(query)}`, schema)
  }

  async register(
    subject: string,
    schema: SchemaRequest,
    query: Query = {},
  ): Promise<SubjectSchema> {
    const path = `${versionsPath(subject)}${queryText(query)}`
    const registered = await this.#transport.request<SubjectSchema>('POST', path, schema)
    if (registered.version !== undefined) return registered
    // Before version 8, Confluent Schema Registry returns only the id.
    return this.lookUp(subject, schema, query)
  }

  async compatibility(
    subject: string,
    version: Version | undefined,
    schema: SchemaRequest,
    query: Query,
  ): Promise<CompatibilityVerdict> {
    const path = `/compatibility${versionsPath(subject, version)}${queryText({ ...query, verbose: true })}`
    const verdict = await this.#transport.request<{ is_compatible: boolean; messages?: string[] }>(
      'POST',
      path,
      schema,
    )
    return { isCompatible: verdict.is_compatible, messages: verdict.messages ?? [] }
  }

  deleteVersion(subject: string, version: Version, query: Query): Promise<number> {
    return this.#transport.request('DELETE', `${versionsPath(subject, version)}${queryText(query)}`)
  }

  deleteSubject(subject: string, query: Query): Promise<readonly number[]> {
    return this.#transport.request('DELETE', `${subjectPath(subject)}${queryText(query)}`)
  }

  /** Resolves the references, dependencies first. */
  async source({ schema, references }: SchemaContent): Promise<SchemaSource> {
    const found = new Map<string, string>()
    await this.#collect(references, found)
    return { schema, references: [...found].map(([name, text]) => ({ name, schema: text })) }
  }

  async #collect(references: readonly SchemaReference[], found: Map<string, string>) {
    for (const { name, subject, version } of references) {
      if (found.has(name) || found.size >= MAX_REFERENCES) continue
      const schema = await this.version(subject, version, { deleted: true })
      await this.#collect(schema.references, found)
      found.set(name, schema.schema)
    }
  }

  async #schema(path: string): Promise<SubjectSchema> {
    return { ...BY_DEFAULT, ...(await this.#transport.request<SubjectSchema>('GET', path)) }
  }
}

const subjectPath = (subject: string): string => `/subjects/${encodeURIComponent(subject)}`

const versionsPath = (subject: string, version?: Version): string =>
  `${subjectPath(subject)}/versions${version === undefined ? '' : `/${version}`}`

/** Omits flags that are false. */
function queryText(query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== false)
  const pairs = given.map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`
}
