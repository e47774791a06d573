import { type Random, systemRandom } from '../../env/random.ts'
import { type Clock, pause, systemClock } from '../../env/time/clock.ts'
import { excerpt } from '../../util/format.ts'
import { RegistryError } from './registry-error.ts'

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'

// The defaults of Confluent's Java client.
const TIMEOUT_MS = 60_000
const MAX_RETRIES = 3
const FIRST_BACKOFF_MS = 1000

/** An HTTP status, or the code of a network error. */
type Reason = number | string

/** Karapace repeats a whole invalid schema in its message. */
const MAX_SHOWN = 400
const INVALID = 422
const UNAUTHORIZED = 401
const TOO_MANY_REQUESTS = 429
/** Temporary failures of a request that had no effect. */
const NOT_PROCESSED: readonly Reason[] = [408, TOO_MANY_REQUESTS, 'ECONNREFUSED', 'EAI_AGAIN']
/** Temporary failures of a request that may have had its effect. */
const MAYBE_PROCESSED: readonly Reason[] = [
  500,
  502,
  503,
  504,
  'ECONNRESET',
  'EPIPE',
  'UND_ERR_SOCKET',
]

interface Failure {
  readonly error: RegistryError
  readonly reason?: Reason
  readonly retryAfterMs?: number
}

type Outcome = { readonly result: unknown } | Failure

interface ErrorBody {
  readonly error_code?: number
  readonly message?: string
}

/** Sends requests to a schema registry, with a timeout and retries. */
export class RegistryTransport {
  /** Is added to the error if the registry requires a login. */
  loginAdvice: string | undefined
  readonly #url: string
  readonly #headers: Readonly<Record<string, string>>
  #successes = 0
  private readonly clock: Clock
  private readonly random: Random

  /** @param url may include credentials: `http://user:password@host:8081` */
  constructor(url: string, clock: Clock = systemClock, random: Random = systemRandom) {
    this.clock = clock
    this.random = random
    const { username, password, origin, pathname } = new URL(url)
    this.#url = `${origin}${pathname.replace(/\/$/, '')}`
    const login = [username, password].map(decodeURIComponent).join(':')
    this.#headers = {
      accept: MEDIA_TYPE,
      ...(username === '' ? {} : { authorization: `Basic ${btoa(login)}` }),
    }
  }

  /** @throws RegistryError with the registry's error, or with status 503 if it does not respond */
  async request<T>(method: string, path: string, body?: object): Promise<T> {
    let successes = this.#successes
    for (let retries = 0; ; retries++) {
      const outcome = await this.#send(method, path, body)
      if ('result' in outcome) {
        this.#successes++
        return outcome.result as T
      }
      // Concurrent requests share a rate limit, so each keeps trying while the others advance.
      if (outcome.reason === TOO_MANY_REQUESTS && this.#successes > successes) retries = 0
      successes = this.#successes
      if (retries === MAX_RETRIES || !isRetriable(method, outcome)) throw outcome.error
      await pause(this.clock, outcome.retryAfterMs ?? this.#backoffMs(retries))
    }
  }

  /** Only half of the delay is random, so that the retries always outlast a short outage. */
  #backoffMs(retries: number): number {
    const halfMs = (FIRST_BACKOFF_MS * 2 ** retries) / 2
    return halfMs + this.random.int(halfMs)
  }

  async #send(method: string, path: string, body: object | undefined): Promise<Outcome> {
    const request = `${method} ${decodeURIComponent(path.split('?')[0]!)}`
    const abort = new AbortController()
    const timer = this.clock.after(TIMEOUT_MS, () => abort.abort())
    try {
      const response = await fetch(`${this.#url}${path}`, {
        method,
        headers: {
          'user-agent': 'samsa-command',
          ...this.#headers,
          ...(body && { 'content-type': MEDIA_TYPE }),
        },
        signal: abort.signal,
        ...(body && { body: JSON.stringify(body) }),
      })
      return this.#outcomeOf(request, response, jsonOf(await response.text()))
    } catch (error) {
      if (abort.signal.aborted) {
        const message = `the schema registry at ${this.#url} timed out after ${TIMEOUT_MS} ms (${request})`
        return { error: new RegistryError(503, 503, message) }
      }
      const { cause = error } = error as Error
      const reason = (cause as NodeJS.ErrnoException).code ?? (cause as Error).message
      const message = `cannot reach the schema registry at ${this.#url}: ${reason}`
      return { error: new RegistryError(503, 503, message, { cause }), reason }
    } finally {
      timer.cancel()
    }
  }

  #outcomeOf(request: string, response: Response, result: unknown): Outcome {
    const { ok, status, statusText, headers } = response
    if (ok && result !== null) return { result }
    if (ok) return { error: new RegistryError(502, 502, `${this.#url} is not a schema registry`) }
    const { error_code: code = status, message = statusText } = (result ?? {}) as ErrorBody
    const retryAfterMs = this.#retryAfterMs(headers.get('retry-after') ?? '')
    const advice = retryAfterMs > 0 ? `; retry after ${Math.ceil(retryAfterMs / 1000)} s` : ''
    const text = `${this.#url} responded: ${status === INVALID ? excerpt(String(message), MAX_SHOWN) : message} (status ${status} for ${request}${advice})`
    const login = status === UNAUTHORIZED && this.loginAdvice ? `. ${this.loginAdvice}` : ''
    const error = new RegistryError(status, code, text + login)
    return { error, reason: status, ...(retryAfterMs > 0 && { retryAfterMs }) }
  }

  /** Converts seconds or an HTTP date. Returns NaN for other text. */
  #retryAfterMs(header: string): number {
    return /^[\d.]+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - this.clock.now()
  }
}

function isRetriable(method: string, { reason, retryAfterMs = 0 }: Failure): boolean {
  if (reason === undefined || retryAfterMs > TIMEOUT_MS) return false
  // Repeating the deletion of the latest version would delete another one.
  return NOT_PROCESSED.includes(reason) || (method !== 'DELETE' && MAYBE_PROCESSED.includes(reason))
}

/** Returns null for invalid JSON. */
function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}
