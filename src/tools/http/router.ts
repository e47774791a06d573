import type { Logger } from '../../env/logger.ts'
import type {
  HttpHandler,
  HttpHead,
  HttpRefusal,
  HttpRequest,
  HttpResponse,
} from '../../env/net/http.ts'
import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import {
  adviceOf,
  optionNamesOf,
  resumeTokenOf,
  withOptionNames,
} from '../../util/error-message.ts'
import { exceedsValues } from '../../util/json-size.ts'
import { isBytes } from '../../util/realms.ts'
import { textOf } from '../../util/text.ts'
import { type Admission, requireLocal } from './admission.ts'
import { badRequest, HttpError, notFound, tooLarge } from './http-error.ts'
import { matches, parametersOf, splitPath } from './matching.ts'
import type { Call, Method, Route } from './route.ts'
import { queryValue, validate, validationError } from './schema.ts'
import { StreamedJson } from './streamed-json.ts'

export const JSON_TYPE = 'application/json'
const COMMON_HEADERS = {
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
} as const
const REJECTIONS: Readonly<Record<HttpRefusal, HttpError>> = {
  malformed: badRequest('malformed HTTP/1.1 request'),
  headersTooLarge: new HttpError(431, 'HEADERS_TOO_LARGE', 'the headers are too large'),
  bodyTooLarge: new HttpError(413, 'BODY_TOO_LARGE', 'the body is too large'),
  tooSlow: new HttpError(408, 'REQUEST_TOO_SLOW', 'timed out while receiving the request'),
  tooMany: new HttpError(503, 'TOO_MANY_REQUESTS', 'too many requests are in flight'),
}
/** The limits on the JSON values of a body. One with records is parsed in slices. */
const MAX_BODY_VALUES = 100_000
const MAX_RECORDS_BODY_VALUES = 2_000_000
const LOG_HINT =
  'The stack trace is in the log: the output of the process, or log in the data directory of samsa up.'
const IDENTITY = 'identity'
const CHARSET = /;\s*charset\s*=\s*"?([^\s";]+)/i
/** ASCII is a subset of UTF-8. */
const UTF_8: ReadonlySet<string> = new Set(['utf-8', 'utf8', 'us-ascii'])
/** Kafka errors that map to 404. */
const NOT_FOUND_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
])

interface RouteMatch<C> {
  readonly route: Route<C>
  readonly params: Readonly<Record<string, string>>
  readonly query: string
}

export interface RouterOptions<C> {
  readonly routes: readonly Route<C>[]
  readonly context: C
  /** Decides which requests are accepted (default: local requests that are not cross-origin). */
  readonly admission?: Admission
  /** Headers added to every response. */
  readonly headers?: Readonly<Record<string, string>>
  /** Maps an error from a route to an HTTP error. Returns undefined for unexpected errors. */
  readonly failureOf?: (error: unknown) => HttpError | undefined
  readonly logger: Logger
}

/** Dispatches requests to routes, and converts their results and errors to responses. */
export class Router<C> implements HttpHandler {
  readonly #admission: Admission
  private readonly options: RouterOptions<C>

  constructor(options: RouterOptions<C>) {
    this.options = options
    this.#admission = options.admission ?? requireLocal
  }

  admit(head: HttpHead): HttpResponse | undefined {
    try {
      this.#admission(head)
      const { route } = this.#find(head)
      requireMediaType(route, head)
      return undefined
    } catch (error) {
      return this.#errorResponse(error)
    }
  }

  async respond(request: HttpRequest): Promise<HttpResponse> {
    try {
      const { route, params, query } = this.#find(request)
      const call: Call<C, Readonly<Record<string, unknown>>, unknown> = {
        context: this.options.context,
        params,
        query: parseQuery(route, query),
        body: route.parseJson
          ? await parseRecordsBody(route, request.body)
          : parseBody(route, request.body),
        mediaType: mediaTypeOf(request),
        onAbandoned: (listener) => request.onAbandoned(listener),
      }
      const result = await route.handle(call)
      return this.#withCommonHeaders(
        result instanceof StreamedJson
          ? { ...response(200, JSON_TYPE, ''), chunks: this.#chunksOf(result) }
          : successResponse(route, result),
      )
    } catch (error) {
      return this.#errorResponse(error)
    }
  }

  refuse(refusal: HttpRefusal, maxBodyBytes?: number): HttpResponse {
    const { status, code, message } = REJECTIONS[refusal]
    const limit =
      maxBodyBytes === undefined
        ? ''
        : `: the limit is ${maxBodyBytes / 2 ** 20} MiB (${maxBodyBytes} bytes)`
    return this.#withCommonHeaders(errorResponse(new HttpError(status, code, message + limit)))
  }

  /** @throws HttpError 400, 404, 405 */
  #find({ method, target }: HttpHead): RouteMatch<C> {
    const [path = '', query = ''] = target.split('?', 2)
    const parts = splitPath(path)
    const candidates = this.options.routes.filter(
      (each) => path.startsWith('/') && matches(each, parts),
    )
    if (candidates.length === 0) throw notFound(`no route matches ${path}; see /openapi.json`)
    const route = candidates.find((each) => each.method === (method === 'HEAD' ? 'GET' : method))
    if (route === undefined)
      throw new MethodNotAllowed(path, [...new Set(candidates.map((r) => r.method))])
    return { route, params: parametersOf(route, parts), query }
  }

  async *#chunksOf(json: StreamedJson): AsyncGenerator<string> {
    try {
      yield* json.chunks()
    } catch (error) {
      this.options.logger.error({ err: error }, 'Unexpected error while sending an HTTP response')
      throw error
    }
  }

  #errorResponse(error: unknown): HttpResponse {
    const known = asHttpError(error) ?? this.options.failureOf?.(error)
    if (known !== undefined) return this.#withCommonHeaders(errorResponse(known))
    this.options.logger.error({ err: error }, 'Unexpected error while handling an HTTP request')
    const cause = error instanceof Error ? error.message : String(error)
    const message = `Unexpected error in samsa: ${cause}\n${LOG_HINT}`
    return this.#withCommonHeaders(errorResponse(new HttpError(500, 'INTERNAL_ERROR', message)))
  }

  #withCommonHeaders(response: HttpResponse): HttpResponse {
    return { ...response, headers: { ...this.options.headers, ...response.headers } }
  }
}

class MethodNotAllowed extends HttpError {
  readonly allowed: readonly Method[]

  constructor(path: string, allowed: readonly Method[]) {
    super(405, 'METHOD_NOT_ALLOWED', `${path} allows only ${allowed.join(', ')}`)
    this.allowed = allowed
  }
}

function mediaTypeOf({ headers }: HttpHead): string {
  return (headers['content-type'] ?? '').split(';', 1)[0]!.trim().toLowerCase()
}

/** @throws HttpError 415 */
function requireMediaType<C>(route: Route<C>, head: HttpHead): void {
  const { body, textBody } = route
  const { 'content-length': length, 'transfer-encoding': encoding } = head.headers
  const hasBody = (length !== undefined && length !== '0') || encoding !== undefined
  if (route.binaryType === mediaTypeOf(head)) return
  if ((body ?? textBody ?? route.binaryType) === undefined) return
  // A text body may be empty: an empty seed is valid.
  if (!hasBody && body !== undefined)
    throw badRequest(`${route.method} ${route.path} requires a body`)
  const types = [
    ...(body === undefined ? [] : [JSON_TYPE]),
    ...Object.keys(textBody?.mediaTypes ?? {}),
  ]
  if (!types.includes(mediaTypeOf(head))) {
    throw unsupported(`Content-Type must be ${types.join(', ')}`)
  }
  const { 'content-type': type = '', 'content-encoding': coding = IDENTITY } = head.headers
  const charset = CHARSET.exec(type)?.[1]
  if (charset !== undefined && !UTF_8.has(charset.toLowerCase())) {
    throw unsupported(`the charset must be utf-8, not ${charset}`)
  }
  if (coding.toLowerCase() !== IDENTITY) {
    throw unsupported(`Content-Encoding ${coding} is not supported`)
  }
}

const unsupported = (message: string): HttpError =>
  new HttpError(415, 'UNSUPPORTED_MEDIA_TYPE', message)

/** @throws HttpError 400 */
function parseQuery<C>(route: Route<C>, query: string): Readonly<Record<string, unknown>> {
  const values: Record<string, unknown> = {}
  for (const [name, value] of new URLSearchParams(query)) {
    const schema = Object.hasOwn(route.query, name) ? route.query[name] : undefined
    if (schema === undefined) {
      const names = Object.keys(route.query)
      const expected = names.length === 0 ? 'none' : `one of ${names.join(', ')}`
      const error = badRequest(`unknown query parameter ${name}; expected ${expected}`)
      throw withOptionNames(error, [name, ...names])
    }
    if (Object.hasOwn(values, name)) throw badRequest(`duplicate query parameter ${name}`)
    values[name] = queryValue(schema, value)
    const problem = validationError(schema, values[name], name)
    if (problem !== undefined) throw withOptionNames(badRequest(problem.message), [name])
  }
  return values
}

/** @throws HttpError 400 */
function parseBody<C>({ body, textBody, binaryType }: Route<C>, bytes: Buffer): unknown {
  if (binaryType !== undefined) return bytes
  if (textBody !== undefined) return bodyText(bytes)
  if (body === undefined) return undefined
  const text = jsonText(bytes, MAX_BODY_VALUES)
  let value: unknown
  try {
    value = JSON.parse(text, rejectUnsafeIntegers)
  } catch (error) {
    throw invalidJson(error as Error)
  }
  return validate(body, value, 'the body')
}

/** @throws HttpError 400, 413 */
async function parseRecordsBody<C>({ body, parseJson }: Route<C>, bytes: Buffer): Promise<unknown> {
  const value = await parseJson!(jsonText(bytes, MAX_RECORDS_BODY_VALUES)).catch((error: Error) => {
    throw error instanceof SyntaxError ? invalidJson(error) : badRequest(error.message, error)
  })
  const records = validate(body!, value, 'the body')
  await yieldToEventLoop()
  return records
}

const invalidJson = (error: Error): HttpError =>
  badRequest(`the body is not valid JSON: ${error.message}`, error)

/** @throws HttpError 400, 413 */
function jsonText(bytes: Buffer, maxValues: number): string {
  const text = bodyText(bytes)
  if (!exceedsValues(text, maxValues)) return text
  throw tooLarge(`the body is too large: the limit is ${maxValues} JSON values`)
}

/** @throws HttpError 400 */
function bodyText(bytes: Buffer): string {
  try {
    return textOf(bytes)
  } catch (error) {
    throw badRequest(`the body: ${(error as Error).message}`, error)
  }
}

function successResponse<C>(
  { responseSchema, stringify = JSON.stringify }: Route<C>,
  value: unknown,
): HttpResponse {
  if ('mediaType' in responseSchema) {
    if (!isBytes(value)) return response(200, responseSchema.mediaType, String(value))
    const headers = { ...COMMON_HEADERS, 'content-type': responseSchema.mediaType }
    return { status: 200, headers, body: Buffer.from(value.buffer, value.byteOffset, value.length) }
  }
  return response(200, JSON_TYPE, stringify(value))
}

function asHttpError(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error
  if (!(error instanceof KafkaError)) return undefined
  const status = NOT_FOUND_ERRORS.has(error.code) ? 404 : 409
  return new HttpError(status, errorName(error.code), error.message, undefined, { cause: error })
}

function errorResponse(error: HttpError): HttpResponse {
  const { status, code, message, saw } = error
  const advice = adviceOf(error)
  const body = JSON.stringify({
    error: {
      code,
      message,
      saw,
      optionNames: optionNamesOf(error),
      resumeToken: resumeTokenOf(error),
      ...(advice.length > 0 && { advice }),
    },
  })
  const result = response(status, JSON_TYPE, body)
  if (!(error instanceof MethodNotAllowed)) return result
  return { ...result, headers: { ...result.headers, allow: error.allowed.join(', ') } }
}

const response = (status: number, mediaType: string, body: string): HttpResponse => ({
  status,
  headers: { ...COMMON_HEADERS, 'content-type': `${mediaType}; charset=utf-8` },
  body,
})

/** The upper bound of Java's `long`. JavaScript integers are exact only up to 2 ** 53. */
const LONG_END = 2 ** 63

/**
 * A reviver for `JSON.parse` that rejects 64-bit integers, which would be rounded silently.
 *
 * @throws TypeError
 */
function rejectUnsafeIntegers(_: unknown, value: unknown): unknown {
  if (!Number.isInteger(value) || Number.isSafeInteger(value)) return value
  if (Math.abs(value as number) >= LONG_END) return value
  throw new TypeError(
    `a number near ${value} would lose precision: put the whole value in quotes, as a string`,
  )
}
