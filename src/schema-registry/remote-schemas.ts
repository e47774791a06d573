import type { SchemaSource } from './format.js'
import type { SchemaContent, SchemaReference, SubjectSchema } from './model.js'
import { RegistryError } from './registry-error.js'

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'
/** Defaults for the fields that responses omit. */
const BY_DEFAULT = { schemaType: 'AVRO', references: [] } as const
/** Maximum number of direct and transitive references of one schema. */
const MAX_REFERENCES = 1000

interface ErrorBody {
  readonly error_code?: number
  readonly message?: string
}

/** Reads schemas from a registry over HTTP, as Confluent clients do. */
export class RemoteSchemas {
  readonly #url: string
  readonly #headers: Readonly<Record<string, string>>

  /** @param url may include credentials: `http://user:password@host:8081` */
  constructor(url: string) {
    const { username, password, origin, pathname } = new URL(url)
    this.#url = `${origin}${pathname.replace(/\/$/, '')}`
    const login = [username, password].map(decodeURIComponent).join(':')
    this.#headers = {
      accept: MEDIA_TYPE,
      ...(username === '' ? {} : { authorization: `Basic ${btoa(login)}` }),
    }
  }

  async schemaById(id: number, { subject }: { subject?: string } = {}): Promise<SubjectSchema> {
    const query = subject === undefined ? '' : `?subject=${encodeURIComponent(subject)}`
    return { ...(await this.#schema(`/schemas/ids/${id}${query}`)), id }
  }

  schemaByGuid(guid: string): Promise<SubjectSchema> {
    return this.#schema(`/schemas/guids/${guid}`)
  }

  version(subject: string, version: number | 'latest'): Promise<SubjectSchema> {
    return this.#schema(`/subjects/${encodeURIComponent(subject)}/versions/${version}`)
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
      const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`
      const schema = await this.#schema(path)
      await this.#collect(schema.references, found)
      found.set(name, schema.schema)
    }
  }

  /** @throws RegistryError with the registry's error, or with status 503 if it is unreachable */
  async #schema(path: string): Promise<SubjectSchema> {
    let response: Response
    try {
      response = await fetch(`${this.#url}${path}`, { headers: this.#headers })
    } catch (error) {
      const { cause = error } = error as Error
      const reason = (cause as NodeJS.ErrnoException).code ?? (cause as Error).message
      throw new RegistryError(
        503,
        503,
        `cannot reach the schema registry at ${this.#url}: ${reason}`,
        { cause },
      )
    }
    const result = (await response.json().catch(() => ({}))) as SubjectSchema & ErrorBody
    if (response.ok) return { ...BY_DEFAULT, ...result }
    const { error_code: code = response.status, message = `status ${response.status}` } = result
    throw new RegistryError(response.status, code, `${this.#url} responded: ${message}`)
  }
}
