import type { Logger } from '../../../env/logger.ts'
import type {
  HttpHandler,
  HttpHead,
  HttpRefusal,
  HttpRequest,
  HttpResponse,
} from '../../../env/net/http.ts'
import { promptClock } from '../../../env/time/clock.ts'
import { Scheduler } from '../../../env/time/scheduler.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type {
  RegistryErrorCode,
  RegistryHistory,
  RegistryRequest,
} from '../../diagnostics/history/registry-history.ts'
import { BrokerFailedError, NotRunningError } from '../../diagnostics/local-broker.ts'
import { HttpError } from '../../http/http-error.ts'
import { matches, parametersOf, splitPath } from '../../http/matching.ts'
import type { Call } from '../../http/route.ts'
import { RegistryError, registryError } from '../registry-error.ts'
import { TextCache } from '../text-cache.ts'
import { DeniedError, type RegistryAccess } from './access.ts'
import { inContext, qualified } from './contexts.ts'
import { acceptable, DEFAULT_TYPE, isReadable, type MediaType } from './media-types.ts'
import { type RegistryContext, type RegistryRoute, SCHEMA_TEXT } from './registry-route.ts'
import { parseBody, parseQuery } from './request-parsing.ts'
import { serializeResponse } from './response-body.ts'
import { registryRoutes } from './routes/index.ts'

/** Estimated CPU time of a request, in ms. A burst is spread over several event-loop iterations. */
const REQUEST_COST_MS = 1

/** Wraps the handling of a request, and may respond without calling `proceed`. */
export type Around = (
  request: HttpRequest,
  proceed: () => ReturnType<HttpHandler['respond']>,
) => ReturnType<HttpHandler['respond']>

export type RegistryObserver = Pick<RegistryHistory, 'succeeded' | 'failed'>

export interface RegistryHandlerOptions extends RegistryContext {
  /** Called for each request. */
  readonly around: () => Around | undefined
  /** Called for each request. */
  readonly observer?: () => RegistryObserver | undefined
  readonly access: RegistryAccess
  readonly logger: Logger
}

const REJECTIONS: Readonly<Record<HttpRefusal, readonly [status: number, reason: string]>> = {
  malformed: [400, 'malformed HTTP/1.1 request'],
  headersTooLarge: [431, 'the headers are too large'],
  bodyTooLarge: [413, 'the body exceeds 2 MiB; Kafka accepts records of up to 1 MiB'],
  tooSlow: [408, 'timed out while receiving the request'],
  tooMany: [503, 'too many requests are in flight'],
}
/** HTTP reason phrases, which Confluent Schema Registry includes in its messages. */
const REASONS: Readonly<Record<number, string>> = {
  400: 'Bad Request',
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  405: 'Method Not Allowed',
  406: 'Not Acceptable',
  408: 'Request Timeout',
  413: 'Request Entity Too Large',
  415: 'Unsupported Media Type',
  431: 'Request Header Fields Too Large',
  503: 'Service Unavailable',
}

/** Maximum size of the route cache, in characters. */
const MAX_ROUTE_CACHE_LENGTH = 256 * 1024

/** Prompts clients such as browsers for a password. */
const CHALLENGE = { 'www-authenticate': 'Basic realm="schema registry"' }

type AnyCall = Call<RegistryContext, Readonly<Record<string, unknown>>, unknown>

interface RouteMatch {
  readonly route: RegistryRoute
  readonly params: Readonly<Record<string, string>>
  readonly query: string
  /** The context as a subject prefix, such as `:.sales:`. Empty for the default context. */
  readonly context: string
}

/** Implements the REST API of Confluent Schema Registry. */
export class RegistryHandler implements HttpHandler {
  /** Cached because each request is routed twice: before and after its body arrives. */
  readonly #routeCache = new TextCache<RouteMatch>(MAX_ROUTE_CACHE_LENGTH)

  readonly #scheduler = new Scheduler()
  private readonly options: RegistryHandlerOptions

  constructor(options: RegistryHandlerOptions) {
    this.options = options
  }

  admit(head: HttpHead): HttpResponse | undefined {
    try {
      this.options.access.admit(head)
      const { route } = this.#find(head)
      requireMediaTypes(route, head)
      return undefined
    } catch (error) {
      return this.#errorResponse(error, head)
    }
  }

  respond(request: HttpRequest): ReturnType<HttpHandler['respond']> {
    const around = this.options.around()
    return around === undefined
      ? this.#respond(request)
      : around(request, () => this.#respond(request))
  }

  refuse(refusal: HttpRefusal): HttpResponse {
    const [status, reason] = REJECTIONS[refusal]
    return errorResponse(DEFAULT_TYPE, status, status, httpMessage(status, reason))
  }

  async #respond(request: HttpRequest): Promise<HttpResponse> {
    if (!this.#scheduler.tryReserve(REQUEST_COST_MS)) {
      await new Promise<void>((resolve) => this.#scheduler.defer(resolve, REQUEST_COST_MS))
    }
    try {
      const { route, params, query, context } = this.#find(request)
      await this.options.access.requireAllowed(request, route)
      const { subject } = params
      const call: AnyCall = {
        context: this.options,
        params:
          subject === undefined ? params : { ...params, subject: qualified(context, subject) },
        query: parseQuery(route, query, context),
        body: await parseBody(route, request.body, this.options.registry.formats),
        mediaType: '',
        onAbandoned: (listener) => request.onAbandoned(listener),
      }
      const reply = await route.handle(call)
      this.#report(request)
      if (reply === undefined) return response(typeFor(request), 204, '')
      const text =
        route.responseSchema === SCHEMA_TEXT
          ? String(reply)
          : await serializeResponse(reply, promptClock)
      return response(typeFor(request), 200, text)
    } catch (error) {
      return this.#errorResponse(error, request)
    }
  }

  /** @throws HttpError 400, 404, 405 */
  #find({ method, target }: HttpHead): RouteMatch {
    const key = `${method} ${target}`
    let found = this.#routeCache.get(key)
    if (found === undefined) {
      found = findRoute(method, target)
      this.#routeCache.set(key, found, target.length)
    }
    return found
  }

  #errorResponse(error: unknown, head: HttpHead): HttpResponse {
    const { status, errorCode, message } = this.#toRegistryError(error)
    const denial = error instanceof DeniedError ? error.denial : undefined
    this.#report(head, { status, errorCode, denial })
    const result = errorResponse(typeFor(head), status, errorCode, message)
    return status === 401 ? { ...result, headers: { ...result.headers, ...CHALLENGE } } : result
  }

  /** Omits unknown routes, with which clients probe for features. */
  #report(head: HttpHead, error?: RegistryErrorCode): void {
    const observer = this.options.observer?.()
    if (observer === undefined) return
    let match: RouteMatch
    try {
      match = this.#find(head)
    } catch {
      return
    }
    if (error === undefined) observer.succeeded(summaryOf(head, match))
    else observer.failed(summaryOf(head, match), error)
  }

  #toRegistryError(error: unknown): RegistryError {
    if (error instanceof RegistryError) return error
    if (error instanceof HttpError) {
      const { status, message } = error
      return new RegistryError(status, status, httpMessage(status, message))
    }
    const isBrokerError = [NotRunningError, BrokerFailedError, KafkaError].some(
      (known) => error instanceof known,
    )
    if (isBrokerError) {
      return registryError('STORE_ERROR', (error as Error).message)
    }
    this.options.logger.error(
      { err: error },
      'Unexpected error while handling a schema registry request',
    )
    return registryError('STORE_ERROR', 'internal schema registry error')
  }
}

function summaryOf({ headers, client }: HttpHead, match: RouteMatch): RegistryRequest {
  const { route, params, context } = match
  return {
    client: headers['user-agent']?.split(/[ /]/, 1)[0] || `at ${client.address}`,
    method: route.method,
    route: route.path,
    subject: params.subject && qualified(context, params.subject),
    id: params.id ?? params.guid,
  }
}

/** @throws HttpError 400, 404, 405 */
function findRoute(method: string, target: string): RouteMatch {
  const [path = '', query = ''] = target.split('?', 2)
  const { parts, context } = inContext(withoutLastSlash(splitPath(path)))
  const candidates = registryRoutes.filter((each) => matches(each, parts))
  if (candidates.length === 0) throw httpError(404, `no route matches ${path}`)
  const route = candidates.find((each) => each.method === (method === 'HEAD' ? 'GET' : method))
  if (route === undefined) {
    const methods = [...new Set(candidates.map((each) => each.method))]
    throw httpError(405, `${path} allows only ${methods.join(', ')}`)
  }
  return { route, params: parametersOf(route, parts), query, context }
}

const withoutLastSlash = (parts: readonly string[]): readonly string[] =>
  parts.length > 1 && parts.at(-1) === '' ? parts.slice(0, -1) : parts

/** @throws HttpError 406, 415 */
function requireMediaTypes({ body }: RegistryRoute, { headers }: HttpHead): void {
  const { accept, 'content-type': type, 'content-encoding': coding = 'identity' } = headers
  if (acceptable(accept) === undefined)
    throw httpError(406, `cannot produce ${accept}; accept ${DEFAULT_TYPE} instead`)
  if (body !== undefined && !isReadable(type)) {
    throw httpError(415, `Content-Type must be ${DEFAULT_TYPE}, not ${type}`)
  }
  if (coding.toLowerCase() === 'identity') return
  throw httpError(415, `Content-Encoding ${coding} is not supported`)
}

const typeFor = ({ headers }: HttpHead): MediaType => acceptable(headers.accept) ?? DEFAULT_TYPE

const httpError = (status: number, reason: string): HttpError => new HttpError(status, '', reason)

/** Formats a message such as `HTTP 404 Not Found: no route matches /subject`. */
const httpMessage = (status: number, reason: string): string =>
  `HTTP ${status} ${REASONS[status]}: ${reason}`

const errorResponse = (
  type: MediaType,
  status: number,
  code: number,
  message: string,
): HttpResponse => response(type, status, JSON.stringify({ error_code: code, message }))

const response = (type: MediaType, status: number, body: string | Buffer): HttpResponse => ({
  status,
  headers: { 'content-type': type, 'x-content-type-options': 'nosniff' },
  body,
})
