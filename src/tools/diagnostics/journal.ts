import type { HttpRequest, HttpResponse } from '../../env/net/http.ts'
import type { Clock } from '../../env/time/clock.ts'
import { HIDDEN } from '../../metadata/config/parse.ts'
import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  NO_RESPONSE,
  type Peer,
  PooledResponse,
  type RequestContext,
} from '../../network/handler.ts'
import type {
  Exchange,
  Proceed,
  RequestInterceptor,
  SentResponse,
} from '../../network/interceptor.ts'
import { reportedReasons } from '../../network/rejections.ts'
import { ApiKey, apiName } from '../../protocol/api-keys.ts'
import { SIZE_BYTES } from '../../protocol/big-endian.ts'
import { nameMatcher, type OnPatternTimeout } from '../../protocol/name-matcher.ts'
import type { FetchRequest, FetchResponse } from '../../protocol/schema/fetch.ts'
import { isPromise } from '../../util/is-promise.ts'
import { RequestBuffer } from '../capture/request-buffer.ts'
import { changesFetchSession, hasFailure, hasRecords, isRoutine } from '../capture/routine.ts'
import { errorsIn } from '../cluster-client/response-errors.ts'
import type { Senders } from './attribution.ts'
import { type HttpSelector, httpMatcher, isHttpSelector } from './http-selector.ts'
import type {
  Journal,
  JournalEntry,
  JournalError,
  JournalFilter,
  JournalOutcome,
} from './journal-entry.ts'
import { sanitizeMessage } from './journal-message.ts'
import { SharedFetchTopics } from './shared-fetch-topics.ts'

/** The total capacity of a journal that retains older entries, as a multiple of its limits. */
const CAPACITY_FACTOR = 1.5
const DEFAULT_MAX_ENTRIES = 10_000
const DEFAULT_MAX_BYTES = 64 * 1024 * 1024

type Body = Readonly<Record<string, unknown>>

/** The fields that are known when a request arrives. */
type JournalHead = Pick<
  JournalEntry,
  | 'broker'
  | 'api'
  | 'version'
  | 'correlationId'
  | 'clientId'
  | 'connection'
  | 'listener'
  | 'request'
  | 'requestBytes'
>

class Entry implements JournalEntry {
  readonly broker: number
  readonly api: JournalEntry['api']
  readonly version: number
  readonly correlationId: number
  readonly clientId: string | null
  readonly connection: string
  readonly listener: string
  request: Body
  readonly requestBytes: number
  outcome: JournalOutcome | undefined
  response: Body | undefined
  responseBytes = 0
  durationMs: number | undefined
  faults: readonly number[] = []
  declare reasons?: NonNullable<JournalEntry['reasons']>
  #errors: readonly JournalError[] | undefined
  #senders: Senders | undefined
  #applied: Body | undefined
  #transient: TransientCause | undefined
  readonly number: number
  readonly atMs: number
  readonly monotonicMs: number
  private readonly errorsOf: (response: Body) => readonly JournalError[]

  constructor(
    number: number,
    head: JournalHead,
    atMs: number,
    monotonicMs: number,
    errorsOf: (response: Body) => readonly JournalError[],
  ) {
    this.number = number
    this.atMs = atMs
    this.monotonicMs = monotonicMs
    this.errorsOf = errorsOf
    this.broker = head.broker
    this.api = head.api
    this.version = head.version
    this.correlationId = head.correlationId
    this.clientId = head.clientId
    this.connection = head.connection
    this.listener = head.listener
    this.request = head.request
    this.requestBytes = head.requestBytes
  }

  get errors(): readonly JournalError[] {
    if (this.response === undefined) return []
    this.#errors ??= this.errorsOf(this.response)
    return this.#errors
  }

  get bytes(): number {
    return this.requestBytes + this.responseBytes
  }

  /** An accessor, so that it is not among the entry's public fields. */
  get applied(): Body | undefined {
    return this.#applied
  }

  set applied(response: Body | undefined) {
    this.#applied = response
  }

  get senders(): Senders | undefined {
    return this.#senders
  }

  set senders(senders: Senders | undefined) {
    this.#senders = senders
  }

  get transient(): TransientCause | undefined {
    return this.#transient
  }

  set transient(cause: TransientCause | undefined) {
    this.#transient = cause
  }
}

interface TransientCause {
  readonly text: string
  /** The affected topics. Empty if the state affects the whole request. */
  readonly topics: Set<string>
}

/** Describes the transient state that the strict profile showed in a response, if any. */
export const transientCause = (entry: JournalEntry): TransientCause | undefined =>
  entry instanceof Entry ? entry.transient : undefined

const NO_SENDERS: Senders = { certain: undefined, possible: [], groupIds: [] }

/** Returns the members to which a Fetch delivered its records. Other entries have none. */
export const sendersOf = (entry: JournalEntry): Senders =>
  (entry instanceof Entry ? entry.senders : undefined) ?? NO_SENDERS

/** Returns the result of a Produce or EndTxn request before a fault dropped or replaced it. */
export const appliedResponse = (entry: JournalEntry): Body | undefined =>
  (entry instanceof Entry ? entry.applied : undefined) ?? entry.response

/**
 * Creates a predicate for a filter.
 *
 * @throws SyntaxError if a client id between slashes is not a valid regular expression
 */
export function entryMatcher(
  filter: JournalFilter,
  onTimeout?: OnPatternTimeout,
): (entry: JournalEntry) => boolean {
  const { api, clientId, connection, broker, error, after = 0 } = filter
  const isClient = clientId === undefined ? undefined : nameMatcher(clientId, onTimeout)
  const isApi = api === undefined ? undefined : apiMatcher(api)
  return (entry) =>
    entry.number > after &&
    (isApi === undefined || isApi(entry.api)) &&
    (isClient === undefined || isClient(entry.clientId ?? '')) &&
    (connection === undefined || entry.connection === connection) &&
    (broker === undefined || entry.broker === broker) &&
    (error === undefined || entry.errors.includes(error))
}

function apiMatcher(api: JournalEntry['api']): (name: string) => boolean {
  if (!isHttpSelector(api)) return (name) => name === api
  const matches = httpMatcher(api)
  return (name) => {
    const [method = '', path] = name.split(' ')
    return path !== undefined && matches(method, path)
  }
}

export interface RequestJournalOptions {
  /** Whether entries that are not routine can outlast the limits (default: unless a limit is specified). */
  readonly retainsOlder?: boolean
  /** The system clock. */
  readonly clock: Clock
  /** Attributes a connection to group members. */
  readonly sendersOf?: (peer: Peer) => Senders | undefined
  readonly maxEntries?: number
  /** Limit on the total wire size of the retained requests and responses. */
  readonly maxBytes?: number
}

/** Retains recent requests and responses, and notifies listeners of each. */
export class RequestJournal implements Journal, RequestInterceptor {
  lastNumber = 0
  readonly #clock: Clock
  readonly #entries: RequestBuffer<Entry>
  /** By connection, a Fetch that returned records, until the eviction has examined the next Fetch. */
  readonly #deliveries = new Map<string, Entry>()
  /** The highest number of an evicted entry of each API. */
  readonly #evicted = new Map<string, number>()
  readonly #inFlight = new WeakMap<RequestContext | HttpRequest, Entry>()
  readonly #fetchTopics = new WeakMap<Peer, Record<'request' | 'response', SharedFetchTopics>>()
  readonly #listeners = new Set<(entry: JournalEntry) => void>()
  private readonly options: RequestJournalOptions

  constructor(options: RequestJournalOptions) {
    this.options = options
    const { clock, maxEntries = DEFAULT_MAX_ENTRIES, maxBytes = DEFAULT_MAX_BYTES } = options
    const hasDefaultLimits = options.maxEntries === undefined && options.maxBytes === undefined
    const retainsOlder = options.retainsOlder ?? hasDefaultLimits
    const factor = retainsOlder ? CAPACITY_FACTOR : 1
    this.#clock = clock
    this.#entries = new RequestBuffer({
      maxCount: factor * maxEntries,
      maxBytes: factor * maxBytes,
      maxRecent: maxEntries,
      // Tests rely on the latest entries being complete up to the limits.
      recentShare: 1 / factor,
      isRoutine: (entry) => !retainsOlder || this.#isDispensable(entry),
      isFailed: ({ outcome, errors }) => outcome === 'disconnected' || hasFailure(errors),
      onRetained: (entry) => this.#noteDelivery(entry),
      onEvicted: (entry) => this.#noteEviction(entry),
    })
  }

  entries(filter: JournalFilter = {}, onTimeout?: OnPatternTimeout): readonly JournalEntry[] {
    return this.#entries.all.filter(entryMatcher(filter, onTimeout))
  }

  /** Whether an entry of an API (default: any) with a number above `after` was evicted. */
  hasEvicted(api: JournalEntry['api'] | undefined, after: number): boolean {
    return [...this.#evicted].some(
      ([key, number]) => number > after && (api === undefined || key === evictionKey(api)),
    )
  }

  clear(): void {
    this.#evicted.clear()
    this.#deliveries.clear()
    this.#entries.clear()
  }

  listen(listener: (entry: JournalEntry) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Records that a fault affected a request in flight. */
  recordFault(request: RequestContext | HttpRequest, faultId: number): void {
    const entry = this.#inFlight.get(request)
    if (entry !== undefined) entry.faults = [...entry.faults, faultId]
  }

  /** Records the {@link transientCause} of a request in flight. */
  recordTransient(request: RequestContext, text: string, topic?: string): void {
    const entry = this.#inFlight.get(request)
    if (entry === undefined) return
    entry.transient ??= { text, topics: new Set() }
    if (topic !== undefined) entry.transient.topics.add(topic)
  }

  intercept(
    { nodeId, context, handler, request, frame }: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const head = {
      broker: nodeId,
      api: apiName(context.apiKey)!,
      version: context.apiVersion,
      correlationId: context.correlationId,
      clientId: context.clientId,
      connection: context.connectionId,
      listener: context.listener,
      request: sanitizeMessage(handler.request, request) as Body,
      requestBytes: frame.length,
    }
    this.#inFlight.set(context, this.#begin(head, errorsIn))
    return proceed()
  }

  /** Records each {@link appliedResponse}. It must run inside the faults. */
  readonly insideFaults: RequestInterceptor = {
    intercept: ({ context }, proceed) => {
      if (context.apiKey !== ApiKey.Produce && context.apiKey !== ApiKey.EndTxn) return proceed()
      const record = (response: HandlerResponse<unknown>) => {
        const entry = this.#inFlight.get(context)
        const isMessage = response !== NO_RESPONSE && response !== CLOSE_CONNECTION
        if (entry !== undefined && isMessage) entry.applied = response as Body
        return response
      }
      const response = proceed()
      return isPromise(response) ? response.then(record) : record(response)
    },
  }

  /** Like {@link intercept}, for a schema registry request. */
  async interceptHttp(
    request: HttpRequest,
    proceed: () => Promise<HttpResponse | undefined>,
  ): Promise<HttpResponse | undefined> {
    const entry = this.#begin(httpHead(request), registryErrors)
    this.#inFlight.set(request, entry)
    const result = await proceed()
    if (result === undefined) this.#end(entry, 'disconnected')
    else this.#end(entry, 'answered', httpResponse(result), Buffer.byteLength(result.body))
    return result
  }

  responded({ context, handler }: Exchange, { response: sent, frame }: SentResponse): void {
    const entry = this.#inFlight.get(context)
    if (entry === undefined) return
    const reasons = context.rejections && reportedReasons(context)
    if (reasons?.length) entry.reasons = reasons
    if (sent === NO_RESPONSE) this.#end(entry, 'unanswered')
    else if (sent === CLOSE_CONNECTION) this.#end(entry, 'disconnected')
    else {
      const message = sent instanceof PooledResponse ? sent.message : sent
      const bytes = frame.reduce((sum, { length }) => sum + length, 0)
      const response = sanitizeMessage(handler.response, message) as Body
      const isDelivery = entry.api === 'Fetch' && hasRecords(response)
      if (isDelivery) entry.senders = this.options.sendersOf?.(context.peer)
      this.#end(entry, 'answered', response, Math.max(0, bytes - SIZE_BYTES))
      if (entry.api === 'Fetch' && !isDelivery) this.#shareTopics(entry, context.peer)
    }
  }

  #shareTopics(entry: Entry, peer: Peer): void {
    const { topics } = entry.request as FetchRequest
    const { responses } = entry.response as Partial<FetchResponse>
    if (topics.length === 0 || responses === undefined) return
    const shared = this.#fetchTopics.get(peer) ?? {
      request: new SharedFetchTopics(),
      response: new SharedFetchTopics(),
    }
    this.#fetchTopics.set(peer, shared)
    entry.request = { ...entry.request, topics: shared.request.share(topics) }
    entry.response = { ...entry.response, responses: shared.response.share(responses) }
  }

  #begin(head: JournalHead, errorsOf: (response: Body) => readonly JournalError[]): Entry {
    const entry = new Entry(
      ++this.lastNumber,
      head,
      this.#clock.now(),
      this.#clock.monotonicMs(),
      errorsOf,
    )
    this.#entries.add(entry)
    this.#notify(entry)
    return entry
  }

  #end(entry: Entry, outcome: JournalOutcome, response?: Body, bytes = 0): void {
    entry.durationMs = this.#clock.monotonicMs() - entry.monotonicMs
    entry.outcome = outcome
    entry.response = response
    entry.responseBytes = bytes
    this.#entries.addBytes(entry, bytes)
    this.#notify(entry)
  }

  /** Whether an entry is routine, and the warnings do not depend on it. */
  #isDispensable(entry: Entry): boolean {
    const { api, request, response, faults, connection } = entry
    if (response === undefined || !isRoutine(api, request, response)) return false
    if (faults.length > 0 || entry.errors.length > 0) return false
    if (api !== 'Fetch') return true
    // The Fetch after a delivery shows whether the consumer advanced.
    return !this.#deliveries.has(connection) && !changesFetchSession(request, response)
  }

  #noteDelivery(entry: Entry): void {
    if (entry.api !== 'Fetch') return
    if (hasRecords(entry.response)) this.#deliveries.set(entry.connection, entry)
    else this.#deliveries.delete(entry.connection)
  }

  #noteEviction(entry: Entry): void {
    const key = evictionKey(entry.api)
    this.#evicted.set(key, Math.max(entry.number, this.#evicted.get(key) ?? 0))
    if (this.#deliveries.get(entry.connection) === entry) this.#deliveries.delete(entry.connection)
  }

  #notify(entry: JournalEntry): void {
    for (const listener of [...this.#listeners]) listener(entry)
  }
}

/** Schema registry requests share a key, because the number of their paths is unbounded. */
const evictionKey = (api: string): string => (api.includes(' ') ? LISTENER : api)

/** Longer HTTP bodies are omitted. */
const MAX_BODY_BYTES = 256 * 1024
const LISTENER = 'SCHEMA_REGISTRY'
/** The version in the media type `application/vnd.schemaregistry.v1+json`. */
const VERSION = 1

function httpHead({ method, target, body }: HttpRequest): JournalHead {
  const [path = '', query = ''] = target.split('?', 2)
  return {
    broker: -1,
    api: `${method} ${path}` as HttpSelector,
    version: VERSION,
    correlationId: 0,
    clientId: null,
    connection: '',
    listener: LISTENER,
    request: { query: Object.fromEntries(new URLSearchParams(query)), body: parseBody(body) },
    requestBytes: body.length,
  }
}

const httpResponse = ({ status, body }: HttpResponse): Body => {
  return { status, body: parseBody(body) }
}

function registryErrors({ status, body }: Body): readonly JournalError[] {
  if (Number(status) < 400) return []
  const code = (body as { readonly error_code?: number } | undefined)?.error_code ?? Number(status)
  return [`${code}`]
}

/** Returns undefined if the body is empty, too long or not JSON. */
function parseBody(body: Buffer | string): unknown {
  if (body.length === 0 || body.length > MAX_BODY_BYTES) return undefined
  try {
    return JSON.parse(String(body), withoutSecrets)
  } catch {
    return undefined
  }
}

/** Hides the properties that schema metadata lists as sensitive. */
function withoutSecrets(_: string, value: unknown): unknown {
  const { sensitive, properties } = Object(value) as {
    readonly sensitive?: unknown
    readonly properties?: Readonly<Record<string, unknown>>
  }
  if (!Array.isArray(sensitive) || typeof properties !== 'object') return value
  const redacted = Object.entries(properties ?? {}).map(([name, each]) => [
    name,
    sensitive.includes(name) ? HIDDEN : each,
  ])
  return { ...(value as object), properties: Object.fromEntries(redacted) }
}
