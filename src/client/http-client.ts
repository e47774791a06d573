import {
  type HttpSender,
  httpSender,
  type IncomingResponse,
  type OutgoingRequest,
} from '../env/net/http-sender.ts'
import { NetworkError } from '../env/net/network.ts'
import type { TlsClient } from '../env/net/tls-client.ts'
import { type Clock, pause } from '../env/time/clock.ts'
import { once } from '../protocol/once.ts'
import { describeCertificateError } from './connection-errors.ts'
import { type HttpLogin, withoutCredentials } from './http-credentials.ts'

/** An HTTP status, or the code of a network error. */
type Reason = number | string

const TOO_MANY_REQUESTS = 429
const TIMED_OUT = 'ABORT_ERR'
/** Temporary failures of a request that had no effect. */
const NOT_PROCESSED: readonly Reason[] = [408, TOO_MANY_REQUESTS, 'ECONNREFUSED', 'EAI_AGAIN']
/** Temporary failures of a request that may have had its effect. */
const MAYBE_PROCESSED: readonly Reason[] = [500, 502, 503, 504, 'ECONNRESET', 'EPIPE']
const SEE_OTHER = 303
const REDIRECTS = [301, 302, SEE_OTHER, 307, 308]
const MAX_REDIRECTS = 5
const NODE_TRUST = { advice: { trust: 'the file of NODE_EXTRA_CA_CERTS' } }

export interface HttpAddress {
  /** Without credentials. */
  readonly url: URL
  readonly login?: HttpLogin | undefined
}

export interface HttpService {
  /** The name in errors, such as "the schema registry". */
  readonly name: string
  /** Equivalent servers. */
  readonly addresses: readonly HttpAddress[]
  /** Loads the settings for HTTPS. */
  readonly tls?: (() => Promise<TlsClient>) | undefined
  /** Maximum time in ms for one attempt, and for a `Retry-After`. */
  readonly timeoutMs: number
  /** Returns the delay in ms after the given number of retries, or undefined to stop. */
  readonly backoffMs: (retries: number) => number | undefined
}

export interface ServiceResponse extends IncomingResponse {
  /** The address that responded, without its query, which can contain a secret. */
  readonly address: string
  /** NaN without a valid `Retry-After`. */
  readonly retryAfterMs: number
}

/** No address of a service has responded. */
export class NoResponseError extends NetworkError {}

type Outcome = ServiceResponse | NoResponseError

/** Sends requests to a token endpoint or a schema registry, with retries and further addresses. */
export class HttpClient {
  readonly #service: HttpService
  readonly #clock: Clock
  readonly #tls: (() => Promise<TlsClient>) | undefined
  readonly #send: HttpSender
  /** The index of the address that responded last. */
  #preferred = 0
  #successes = 0

  constructor(service: HttpService, clock: Clock) {
    this.#service = service
    this.#clock = clock
    this.#tls = service.tls && once(service.tls)
    this.#send = httpSender(this.#tls)
  }

  /**
   * Returns the last response, whatever its status.
   *
   * @param path is appended to the address
   * @throws NoResponseError, or the error of the login or the TLS settings
   */
  async request(path: string, request: OutgoingRequest): Promise<ServiceResponse> {
    let successes = this.#successes
    for (let retries = 0; ; retries++) {
      const outcomes = await this.#tryAddresses(path, request)
      const response = outcomes.findLast(isResponse)
      if (response !== undefined && !isTransient(response)) {
        this.#successes++
        return response
      }
      // Concurrent requests share a rate limit, so each keeps trying while the others advance.
      if (response?.status === TOO_MANY_REQUESTS && this.#successes > successes) retries = 0
      successes = this.#successes
      const backoffMs = this.#service.backoffMs(retries)
      const retryAfterMs = response?.retryAfterMs ?? 0
      const canRetry =
        outcomes.some(isTransient) &&
        outcomes.every((each) => canRepeat(request, each)) &&
        !(retryAfterMs > this.#service.timeoutMs)
      if (backoffMs === undefined || !canRetry) return response ?? failAll(outcomes)
      await pause(this.#clock, retryAfterMs > 0 ? retryAfterMs : backoffMs)
    }
  }

  /** Tries each address at most once, until one gives a final response. */
  async #tryAddresses(path: string, request: OutgoingRequest): Promise<Outcome[]> {
    const { addresses } = this.#service
    const first = this.#preferred
    const outcomes: Outcome[] = []
    for (const offset of addresses.keys()) {
      const index = (first + offset) % addresses.length
      const outcome = await this.#attempt(addresses[index]!, path, request)
      outcomes.push(outcome)
      if (isResponse(outcome) && !isTransient(outcome)) {
        this.#preferred = index
        break
      }
      if (!canRepeat(request, outcome)) break
    }
    return outcomes
  }

  async #attempt(
    { url, login }: HttpAddress,
    path: string,
    request: OutgoingRequest,
  ): Promise<Outcome> {
    const { name, timeoutMs } = this.#service
    const address = `${url.origin}${url.pathname.replace(/\/$/, '')}`
    const tls = url.protocol === 'https:' ? await this.#tls?.() : undefined
    const credentials = await login?.()
    const headers = { 'user-agent': 'samsa-command', ...request.headers, ...credentials }
    const target = path === '' ? url : new URL(`${address}${path}`)
    const abort = new AbortController()
    const timer = this.#clock.after(timeoutMs, () => abort.abort())
    try {
      const response = await this.#follow(target, { ...request, headers }, abort.signal)
      const retryAfterMs = this.#retryAfterMs(response.retryAfter ?? '')
      return { ...withoutCredentials(response, credentials?.authorization), address, retryAfterMs }
    } catch (cause) {
      if (abort.signal.aborted) {
        const route = routeOf(request.method, path || url.pathname)
        const message = `${name} at ${address} timed out after ${timeoutMs} ms (${route})`
        return new NoResponseError(TIMED_OUT, message)
      }
      const { code, message } = cause as NodeJS.ErrnoException
      const problem = describeCertificateError({ code: code ?? '', message }, tls ?? NODE_TRUST)
      const reason = problem ?? code ?? message
      return new NoResponseError(code ?? '', `cannot reach ${name} at ${address}: ${reason}`, {
        cause,
      })
    } finally {
      timer.cancel()
    }
  }

  /** Follows redirects. Neither a login nor a client certificate reaches another origin. */
  async #follow(
    first: URL,
    request: OutgoingRequest,
    signal: AbortSignal,
  ): Promise<IncomingResponse> {
    let url = first
    let current = request
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      const send = url.origin === first.origin ? this.#send : httpSender()
      const response = await send(url, current, signal)
      if (!REDIRECTS.includes(response.status) || response.location === undefined) return response
      url = new URL(response.location, url)
      if (response.status === SEE_OTHER) current = { method: 'GET', headers: request.headers }
      if (url.origin !== first.origin && request.headers.authorization !== undefined) {
        throw new Error(
          `it redirects to ${url.origin}, and credentials are not sent to another origin. If you trust that address, specify it instead`,
        )
      }
    }
    throw new Error(`it redirects more than ${MAX_REDIRECTS} times`)
  }

  /** Converts seconds or an HTTP date. */
  #retryAfterMs(header: string): number {
    return /^[\d.]+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - this.#clock.now()
  }
}

/** Formats a request for an error. */
export const routeOf = (method: string, path: string): string =>
  `${method} ${decodeURIComponent(path.split('?')[0]!)}`

/** Returns the JSON of a response without its null fields, or undefined if it is not JSON. */
export function jsonOf({ text }: IncomingResponse): unknown {
  try {
    return JSON.parse(text, (_, value) => value ?? undefined)
  } catch {
    // The parser's message would quote the body, which can contain a token.
    return undefined
  }
}

const isResponse = (outcome: Outcome): outcome is ServiceResponse => !(outcome instanceof Error)

const reasonOf = (outcome: Outcome): Reason => (isResponse(outcome) ? outcome.status : outcome.code)

const isTransient = (outcome: Outcome): boolean =>
  [...NOT_PROCESSED, ...MAYBE_PROCESSED].includes(reasonOf(outcome))

/** Repeating the deletion of the latest version would delete another one. */
const canRepeat = ({ method }: OutgoingRequest, outcome: Outcome): boolean =>
  method !== 'DELETE' || ![...MAYBE_PROCESSED, TIMED_OUT].includes(reasonOf(outcome))

function failAll(outcomes: readonly Outcome[]): never {
  const errors = outcomes.filter((each) => each instanceof NoResponseError)
  const { code, cause } = errors[0]!
  throw new NoResponseError(code, errors.map(({ message }) => message).join('; '), { cause })
}
