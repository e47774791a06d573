import { once } from 'node:events'
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http'
import { text as textOf } from 'node:stream/consumers'
import type { BrokerOptions, RunningBroker } from '../../../src/index.ts'
import { startBroker } from '../../../src/index.ts'
import type { Teardown } from '../teardown.ts'
import { undeclaredFields } from './java-entities.ts'

export const V1 = 'application/vnd.schemaregistry.v1+json'

export interface RegistryResponse {
  readonly status: number
  readonly type: string | null
  readonly text: string
  // biome-ignore lint/suspicious/noExplicitAny: tests pick fields of any response
  readonly body: any
}

/** A broker with a schema registry, and an HTTP client for it. */
export class RegistryFixture {
  static async start(t: Teardown, options: BrokerOptions = {}): Promise<RegistryFixture> {
    const broker = await startBroker({ schemaRegistry: true, ...options })
    t.teardown(() => broker.close())
    return new RegistryFixture(broker)
  }

  /** Some tests send 100,000 requests, which takes three times as long with `fetch`. */
  readonly #agent = new Agent({ keepAlive: true })
  readonly broker: RunningBroker

  private constructor(broker: RunningBroker) {
    this.broker = broker
  }

  get url(): string {
    return this.broker.schemaRegistry!.url
  }

  /** @param body sent as JSON, unless it is text or bytes */
  async request(
    method: string,
    path: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<RegistryResponse> {
    const isRaw = typeof body === 'string' || body instanceof Uint8Array
    const sent = isRaw ? body : JSON.stringify(body)
    const request = httpRequest(this.url + path, {
      method,
      agent: this.#agent,
      headers: { ...(body === undefined ? {} : { 'content-type': V1 }), ...headers },
    })
    request.end(sent)
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    const text = await textOf(response)
    const status = response.statusCode!
    const result = asJson(text)
    const unknown = undeclaredFields(method, path, status, result)
    if (unknown.length > 0)
      throw new Error(`${method} ${path} returned undeclared fields: ${unknown.join(', ')}`)
    return { status, type: response.headers['content-type'] ?? null, text, body: result }
  }

  /** Returns the body of a successful GET, or throws. */
  async get(path: string): Promise<unknown> {
    const { status, text, body } = await this.request('GET', path)
    if (status !== 200) throw new Error(`GET ${path}: ${status} ${text}`)
    return body
  }

  /** Registers a schema and returns its id. */
  async register(subject: string, schema: unknown, more: object = {}): Promise<number> {
    const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
    const path = `/subjects/${encodeURIComponent(subject)}/versions`
    const result = await this.request('POST', path, { schema: text, ...more })
    if (result.status !== 200) throw new Error(`${subject}: ${result.status} ${result.text}`)
    return result.body.id
  }
}

function asJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
