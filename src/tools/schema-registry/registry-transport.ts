import {
  type HttpAddress,
  HttpClient,
  type HttpService,
  jsonOf,
  NoResponseError,
  routeOf,
  type ServiceResponse,
} from '../../client/http-client.ts'
import { basicLogin } from '../../client/http-credentials.ts'
import { type Random, systemRandom } from '../../env/random.ts'
import { type Clock, systemClock } from '../../env/time/clock.ts'
import { excerpt } from '../../util/format.ts'
import { type JsonSchema, validationError } from '../http/schema.ts'
import { RegistryError } from './registry-error.ts'

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'

// The defaults of Confluent's Java client.
const TIMEOUT_MS = 60_000
const MAX_RETRIES = 3
const FIRST_BACKOFF_MS = 1000

/** Karapace repeats a whole invalid schema in its message. */
const MAX_SHOWN = 400
const INVALID = 422
const UNAUTHORIZED = 401

export interface RegistryConnection extends Pick<HttpService, 'addresses' | 'tls'> {
  /** Is added to the error if the registry requires a login. */
  readonly loginAdvice?: string | undefined
}

/** Moves the credentials of a URL such as `http://user:password@host:8081` to a login. */
export function registryAddress(text: string): HttpAddress {
  const { username, password, origin, pathname } = new URL(text)
  const url = new URL(`${origin}${pathname}`)
  if (username === '') return { url }
  return { url, login: basicLogin(decodeURIComponent(`${username}:${password}`)) }
}

/** Sends requests to a schema registry, and checks the responses. */
export class RegistryTransport {
  readonly #client: HttpClient
  readonly #loginAdvice: string | undefined

  /** @param registry a connection, or a URL that may include credentials */
  constructor(
    registry: RegistryConnection | string,
    clock: Clock = systemClock,
    random: Random = systemRandom,
  ) {
    const { loginAdvice, ...connection }: RegistryConnection =
      typeof registry === 'string' ? { addresses: [registryAddress(registry)] } : registry
    // Only half of the delay is random, so that the retries always outlast a short outage.
    const backoffMs = (retries: number): number | undefined => {
      const halfMs = (FIRST_BACKOFF_MS * 2 ** retries) / 2
      return retries < MAX_RETRIES ? halfMs + random.int(halfMs) : undefined
    }
    const service = { ...connection, name: 'the schema registry', timeoutMs: TIMEOUT_MS, backoffMs }
    this.#client = new HttpClient(service, clock)
    this.#loginAdvice = loginAdvice
  }

  /** @throws RegistryError with the registry's error, with status 503 if it does not respond, or 502 for another shape */
  async request<T>(method: string, path: string, shape: JsonSchema, body?: object): Promise<T> {
    const response = await this.#send(method, path, body)
    const route = routeOf(method, path)
    if (response.status >= 300) throw this.#errorOf(response, route)
    const result = jsonOf(response)
    const problem =
      result === undefined
        ? 'the body is not JSON'
        : validationError(shape, result, 'the body')?.message
    if (problem === undefined) return result as T
    const message = `${response.address} sent an unexpected response to ${route}: ${problem}. Check that this is the address of a schema registry`
    throw new RegistryError(502, 502, message)
  }

  async #send(method: string, path: string, body: object | undefined): Promise<ServiceResponse> {
    const headers = { accept: MEDIA_TYPE, ...(body && { 'content-type': MEDIA_TYPE }) }
    try {
      return await this.#client.request(path, { method, headers, body: JSON.stringify(body) })
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error
      throw new RegistryError(503, 503, error.message, { cause: error.cause })
    }
  }

  #errorOf(response: ServiceResponse, route: string): RegistryError {
    const { address, status, statusText, retryAfterMs } = response
    const body = (jsonOf(response) ?? {}) as { error_code?: unknown; message?: unknown }
    const code = typeof body.error_code === 'number' ? body.error_code : status
    const message = typeof body.message === 'string' ? body.message : statusText
    const shown = status === INVALID ? excerpt(message, MAX_SHOWN) : message
    const retry = retryAfterMs > 0 ? `; retry after ${Math.ceil(retryAfterMs / 1000)} s` : ''
    const login = status === UNAUTHORIZED && this.#loginAdvice ? `. ${this.#loginAdvice}` : ''
    const text = `${address} responded: ${shown} (status ${status} for ${route}${retry})${login}`
    return new RegistryError(status, code, text)
  }
}
