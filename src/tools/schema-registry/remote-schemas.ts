import type { JsonSchema } from '../http/schema.ts'
import type { SchemaSource } from './format.ts'
import type { Config, ConfigUpdate, SchemaRequest, SubjectSchema } from './model.ts'
import { fetchSource, type Referrer } from './references.ts'
import type { CompatibilityVerdict } from './registry.ts'
import { unlessAbsent } from './registry-error.ts'
import { type RegistryConnection, RegistryTransport } from './registry-transport.ts'
import * as shapes from './response-shapes.ts'
import { contextOf, DEFAULT_CONTEXT } from './state/subject-name.ts'
import { TextCache } from './text-cache.ts'

/** Defaults for the fields that responses omit. */
const BY_DEFAULT = { schemaType: 'AVRO', references: [] } as const
/** Maximum total length of the cached schemas, in characters. */
const MAX_CACHED_LENGTH = 16 * 1024 * 1024

type Query = Readonly<Record<string, string | boolean>>
type Version = number | 'latest'

/**
 * A client of a registry's HTTP API, with the same methods as `SchemaRegistry`. A route or a parameter that only
 * Confluent's registry has falls back to those that Karapace, Apicurio and Redpanda have too.
 */
export class RemoteSchemas {
  readonly #transport: RegistryTransport
  /** The responses that never change, by path. */
  readonly #cache = new TextCache<SubjectSchema>(MAX_CACHED_LENGTH)

  /** @param registry a connection, or a URL that may include credentials: `http://user:password@host:8081` */
  constructor(registry: RegistryConnection | string) {
    this.#transport = new RegistryTransport(registry)
  }

  /** @param options.subject selects the context. Some registries then require the id to be in that subject */
  schemaById(id: number, { subject }: { subject?: string } = {}): Promise<SubjectSchema> {
    const path = `/schemas/ids/${id}`
    const hinted = `${path}${queryText({ subject: subject ?? false })}`
    return this.#cached(hinted, async () => {
      const hasFallback = subject !== undefined && contextOf(subject) === DEFAULT_CONTEXT
      const found = hasFallback
        ? ((await unlessAbsent(this.#schema(hinted))) ?? (await this.#schema(path)))
        : await this.#schema(hinted)
      return { ...found, id }
    })
  }

  schemaByGuid(guid: string): Promise<SubjectSchema> {
    const path = `/schemas/guids/${guid}`
    return this.#cached(path, () => this.#schema(path))
  }

  idsOfGuid(guid: string): Promise<readonly { context: string; id: number }[]> {
    return this.#transport.request('GET', `/schemas/guids/${guid}/ids`, shapes.CONTEXT_IDS)
  }

  versionsOfId(id: number, query: Query): Promise<readonly { subject: string; version: number }[]> {
    const path = `/schemas/ids/${id}/versions${queryText(query)}`
    return this.#transport.request('GET', path, shapes.SUBJECT_VERSIONS)
  }

  async subjects(query: Query): Promise<readonly string[]> {
    const found = await this.#subjectPages(query)
    // A registry without contexts takes this prefix literally.
    if (found.length > 0 || query.subjectPrefix !== ':*:') return found
    return this.#subjectPages({ ...query, subjectPrefix: false })
  }

  /** Reads all pages, because a registry can limit the size of each response. */
  async #subjectPages(query: Query): Promise<readonly string[]> {
    const all = new Set<string>()
    for (;;) {
      const offset = all.size
      const path = `/subjects${queryText({ ...query, offset: offset > 0 && `${offset}` })}`
      const page = await this.#transport.request<readonly string[]>('GET', path, shapes.SUBJECTS)
      for (const name of page) all.add(name)
      // A registry without pagination ignores the offset, and repeats the list.
      if (all.size === offset) return [...all]
    }
  }

  versions(subject: string, query: Query): Promise<readonly number[]> {
    const path = `${versionsPath(subject)}${queryText(query)}`
    return this.#transport.request('GET', path, shapes.VERSION_NUMBERS)
  }

  version(subject: string, version: Version, query: Query = {}): Promise<SubjectSchema> {
    return this.#schema(`${versionsPath(subject, version)}${queryText(query)}`, shapes.VERSION)
  }

  lookUp(subject: string, schema: SchemaRequest, query: Query): Promise<SubjectSchema> {
    const path = `${subjectPath(subject)}${queryText(query)}`
    return this.#transport.request('POST', path, shapes.VERSION, schema)
  }

  async register(
    subject: string,
    schema: SchemaRequest,
    query: Query = {},
  ): Promise<SubjectSchema> {
    const path = `${versionsPath(subject)}${queryText(query)}`
    const registered = await this.#transport.request<SubjectSchema>(
      'POST',
      path,
      shapes.REGISTERED,
      schema,
    )
    if (registered.version !== undefined) return registered
    // Before version 8, Confluent Schema Registry returns only the id.
    return this.lookUp(subject, schema, query)
  }

  async compatibility(
    subject: string,
    version: Version,
    schema: SchemaRequest,
    query: Query,
  ): Promise<CompatibilityVerdict> {
    const path = `/compatibility${versionsPath(subject, version)}${queryText({ ...query, verbose: true })}`
    const verdict = await this.#transport.request<{ is_compatible: boolean; messages?: string[] }>(
      'POST',
      path,
      shapes.VERDICT,
      schema,
    )
    return { isCompatible: verdict.is_compatible, messages: verdict.messages ?? [] }
  }

  deleteVersion(subject: string, version: Version, query: Query): Promise<number> {
    const path = `${versionsPath(subject, version)}${queryText(query)}`
    return this.#transport.request('DELETE', path, shapes.INTEGER)
  }

  deleteSubject(subject: string, query: Query): Promise<readonly number[]> {
    const path = `${subjectPath(subject)}${queryText(query)}`
    return this.#transport.request('DELETE', path, shapes.VERSION_NUMBERS)
  }

  /** Returns the effective settings of a subject, or the global ones. */
  async config(subject?: string, query: Query = {}): Promise<Config> {
    const read = (path: string) => this.#transport.request<Config>('GET', path, shapes.CONFIG)
    const own =
      subject === undefined
        ? undefined
        : await unlessAbsent(read(`${configPath(subject)}${queryText(query)}`))
    if (own?.compatibilityLevel !== undefined) return own
    return { ...(await read(configPath())), ...own }
  }

  /** Changes only the compatibility level. */
  updateConfig(subject: string | undefined, update: ConfigUpdate): Promise<unknown> {
    const body = { compatibility: update.compatibilityLevel }
    return this.#transport.request('PUT', configPath(subject), shapes.CONFIG, body)
  }

  /** Returns a schema with all its references. */
  source(schema: Referrer & { subject?: string }): Promise<SchemaSource> {
    return fetchSource(schema.subject ?? '', schema, ({ subject, version }) => {
      const load = () => this.version(subject, version, { deleted: true })
      return version > 0 ? this.#cached(versionsPath(subject, version), load) : load()
    })
  }

  async #cached(path: string, load: () => Promise<SubjectSchema>): Promise<SubjectSchema> {
    const known = this.#cache.get(path)
    if (known !== undefined) return known
    const found = await load()
    this.#cache.set(path, found, found.schema.length)
    return found
  }

  async #schema(path: string, shape: JsonSchema = shapes.SCHEMA): Promise<SubjectSchema> {
    return { ...BY_DEFAULT, ...(await this.#transport.request<SubjectSchema>('GET', path, shape)) }
  }
}

const configPath = (subject?: string): string =>
  subject === undefined ? '/config' : `/config/${encodeURIComponent(subject)}`

const subjectPath = (subject: string): string => `/subjects/${encodeURIComponent(subject)}`

const versionsPath = (subject: string, version?: Version): string =>
  `${subjectPath(subject)}/versions${version === undefined ? '' : `/${version}`}`

/** Omits flags that are false. */
function queryText(query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value !== false)
  const pairs = given.map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`
}
