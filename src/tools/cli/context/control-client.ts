import { API_HEADER, BINARY_TYPE, COMMAND_USER_AGENT } from '../../embedded/control/endpoint.ts'
import type { BrokerState } from '../discovery/broker-record.ts'
import type { Environment } from '../parsing/environment.ts'
import { UsageError } from '../parsing/usage.ts'

const LOCALHOST = 'http://127.0.0.1'
const CONTROL_VARIABLE = 'SAMSA_CONTROL_URL'
const HOST_AND_PORT = /^(\[[^\]/]+\]|[^:/]+):\d{1,5}$/

/** The control API is unreachable or rejected a request. */
export class ControlApiError extends Error {
  readonly code: string | undefined

  /** @param code the API's error code; undefined if there was no valid response */
  constructor(message: string, code: string | undefined, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.name = 'ControlApiError'
  }
}

export interface ControlEndpoint {
  readonly url: string
  readonly token?: string | undefined
  /** The local broker, if the command has found it without a URL. */
  readonly broker?: BrokerState
}

/** An HTTP client for a broker's control API. The caller names each response's model as `T`. */
export class ControlClient {
  /** Called for each request. */
  readonly locate: () => Promise<ControlEndpoint>

  /** @param endpoint a URL, or a function that finds the API */
  constructor(endpoint: string | (() => Promise<ControlEndpoint>)) {
    this.locate = typeof endpoint === 'string' ? async () => ({ url: endpoint }) : endpoint
  }

  get<T>(path: string, query: Readonly<Record<string, unknown>> = {}): Promise<T> {
    return this.#request('GET', `${path}${queryText(query)}`)
  }

  /** Like {@link get}, but yields the text of the response as it arrives. @throws ControlApiError */
  async *stream(path: string, query: Readonly<Record<string, unknown>>): AsyncGenerator<string> {
    const response = await this.#send('GET', `${path}${queryText(query)}`)
    try {
      yield* response.body!.pipeThrough(new TextDecoderStream())
    } catch (cause) {
      const message = `the control API at ${new URL(response.url).origin} closed the connection before the end of its response`
      throw new ControlApiError(message, undefined, { cause })
    }
  }

  post<T>(path: string, body?: unknown): Promise<T> {
    return this.#request('POST', path, body)
  }

  put<T>(path: string, body: unknown): Promise<T> {
    return this.#request('PUT', path, body)
  }

  delete<T>(path: string): Promise<T> {
    return this.#request('DELETE', path)
  }

  /** Posts a raw body. */
  send<T>(
    path: string,
    content: Buffer,
    mediaType: string,
    query: Readonly<Record<string, unknown>> = {},
  ): Promise<T> {
    return this.#request('POST', `${path}${queryText(query)}`, content, mediaType)
  }

  /** @throws ControlApiError */
  async #request(method: string, path: string, body?: unknown, mediaType?: string) {
    const response = await this.#send(method, path, body, mediaType)
    if (response.headers.get('content-type') === BINARY_TYPE)
      return Buffer.from(await response.arrayBuffer())
    const text = await response.text()
    return isJson(response) ? JSON.parse(text) : text
  }

  /** Returns a successful response, whose body has not been read. @throws ControlApiError */
  async #send(
    method: string,
    path: string,
    body?: unknown,
    mediaType = 'application/json',
  ): Promise<Response> {
    const { url, token } = await this.locate()
    const response = await this.#fetch({ url, token }, path, {
      method,
      headers: {
        'content-type': mediaType,
        'user-agent': COMMAND_USER_AGENT,
      },
      ...(body === undefined ? {} : { body: body instanceof Buffer ? body : JSON.stringify(body) }),
    })
    if (response.ok && response.headers.has(API_HEADER)) return response
    const text = await response.text()
    if (response.status === 401 && !response.headers.has(API_HEADER)) {
      const advice = "pass the one from its console's URL with --control-token"
      throw new ControlApiError(`the server at ${url} requires a token: ${advice}`, undefined)
    }
    if (!response.headers.has(API_HEADER)) {
      const problem = `the server at ${url} is not a samsa control API`
      throw new ControlApiError(`${problem} (status ${response.status})`, undefined)
    }
    if (!isJson(response)) {
      throw new ControlApiError(`${url} returned status ${response.status}`, undefined)
    }
    const { message, code, advice } = JSON.parse(text).error
    throw Object.assign(new ControlApiError(message, code), { advice })
  }

  async #fetch(
    { url, token }: ControlEndpoint,
    path: string,
    init: RequestInit,
  ): Promise<Response> {
    const headers = new Headers(init.headers)
    if (token !== undefined) headers.set('authorization', `Bearer ${token}`)
    try {
      return await fetch(`${url}${path}`, { ...init, headers })
    } catch (error) {
      const { cause } = error as { readonly cause?: NodeJS.ErrnoException }
      // System errors are best described by their code, and fetch errors by their message.
      const systemCode = cause?.code?.startsWith('E') === true ? cause.code : undefined
      const reason = systemCode ?? cause?.message ?? (error as Error).message
      throw new ControlApiError(`no control API at ${url}: ${reason}`, undefined, {
        cause: error,
      })
    }
  }
}

const isJson = ({ headers }: Response): boolean =>
  headers.get('content-type')?.startsWith('application/json') === true

/** Tests whether the command line or the environment specifies a control API. */
export const hasControlUrl = (text: string | undefined, environment: Environment): boolean =>
  (text ?? environment[CONTROL_VARIABLE] ?? '') !== ''

/**
 * Resolves the control API's URL from the command line or the environment, if {@link hasControlUrl}.
 *
 * @param text a URL, `host:port` or a local port
 * @throws UsageError
 */
export function controlUrl(text: string | undefined, environment: Environment): string {
  const given = text ?? environment[CONTROL_VARIABLE] ?? ''
  const full = fullUrl(given)
  const url = URL.canParse(full) ? new URL(full) : undefined
  if (url?.protocol !== 'http:') {
    throw new UsageError(`${given} is neither a port nor a URL starting with http://`)
  }
  return url.origin
}

function fullUrl(given: string): string {
  if (/^\d{1,5}$/.test(given)) return `${LOCALHOST}:${given}`
  return HOST_AND_PORT.test(given) ? `http://${given}` : given
}

/** Template tag that URL-encodes the interpolated path segments. */
export function path(strings: TemplateStringsArray, ...parts: readonly string[]): string {
  return strings.map((text, i) => text + encodeURIComponent(parts[i] ?? '')).join('')
}

function queryText(query: Readonly<Record<string, unknown>>): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined)
  if (given.length === 0) return ''
  return `?${new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)]))}`
}
