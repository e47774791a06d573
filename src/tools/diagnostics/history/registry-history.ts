import type { Permission } from '../../../security/authorizer.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { bounded } from './bounds.ts'

export const MAX_REGISTRY_FAILURES = 100

/** A request to the schema registry. */
export interface RegistryRequest {
  /** The product in its User-Agent header, or `at ADDRESS`. */
  readonly client: string
  readonly method: string
  /** The route's pattern, such as `/schemas/ids/{id}`. */
  readonly route: string
  readonly subject: string | undefined
  /** A schema's id or GUID. */
  readonly id: string | undefined
}

export interface RegistryDenial extends Permission {
  readonly principal: string
}

export interface RegistryErrorCode {
  readonly status: number
  /** The `error_code` of the response. */
  readonly errorCode: number
  /** Set if the authorizer has caused the error. */
  readonly denial?: RegistryDenial | undefined
}

/** The latest of one client's equal failures. Times are monotonic, in ms. */
export interface RegistryFailure extends RegistryRequest, RegistryErrorCode {
  readonly count: number
  /** The start of the failures since the last success. */
  readonly sinceMs: number
  readonly lastMs: number
  isResolved: boolean
}

/** The recent failed requests of the schema registry, without schemas or credentials. */
export class RegistryHistory {
  /** The time of the latest request, with any result. */
  lastMs = Number.NEGATIVE_INFINITY
  readonly #failures = new Map<string, RegistryFailure>()
  private readonly nowMs: () => number

  constructor(nowMs: () => number) {
    this.nowMs = nowMs
  }

  get failures(): readonly RegistryFailure[] {
    return [...this.#failures.values()]
  }

  clear(): void {
    this.lastMs = Number.NEGATIVE_INFINITY
    this.#failures.clear()
  }

  succeeded(request: RegistryRequest): void {
    this.lastMs = this.nowMs()
    for (const failure of this.#failures.values()) failure.isResolved ||= resolves(request, failure)
  }

  failed(given: RegistryRequest, { status, errorCode, denial }: RegistryErrorCode): void {
    const lastMs = this.nowMs()
    this.lastMs = lastMs
    const { method, route } = given
    const client = bounded(given.client)
    const subject = given.subject && bounded(given.subject)
    const id = given.id && bounded(given.id)
    const principal = bounded(denial?.principal ?? '')
    const key = [client, method, route, subject, id, errorCode, principal].join('\n')
    const earlier = this.#failures.get(key)
    const count = (earlier?.count ?? 0) + 1
    const sinceMs = earlier === undefined || earlier.isResolved ? lastMs : earlier.sinceMs
    const request = { client, method, route, subject, id }
    this.#failures.delete(key)
    this.#failures.set(key, {
      ...request,
      status,
      errorCode,
      denial: denial && { ...denial, principal },
      count,
      sinceMs,
      lastMs,
      isResolved: false,
    })
    evictOldest(this.#failures, MAX_REGISTRY_FAILURES)
  }
}

export const isRegistration = ({ method, route }: RegistryRequest): boolean =>
  method === 'POST' && route === '/subjects/{subject}/versions'

function resolves(request: RegistryRequest, failure: RegistryFailure): boolean {
  if (request.subject !== failure.subject || request.id !== failure.id) return false
  // Serializers look up a schema, and register it if it is missing.
  if (failure.status === 404 && isRegistration(request)) return true
  const { client, method, route } = failure
  return request.client === client && request.method === method && request.route === route
}
