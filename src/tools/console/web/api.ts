import { useCallback, useEffect, useMemo, useRef, useState } from 'preact/hooks'

const UNREACHABLE = 'UNREACHABLE'
/** The code of a change that got no response, and may have taken effect. */
export const OUTCOME_UNKNOWN = 'OUTCOME_UNKNOWN'

/** A failed request to the broker's HTTP server, with a message for the user. */
export class ApiError extends Error {
  /** The lines of the message that give a remedy. */
  advice: readonly string[] = []
  /** The token that continues a failed write. */
  resumeToken: string | undefined
  readonly code: string
  readonly status
  /** Unix time in ms of the earlier result that is still displayed, if any. */
  readonly staleSinceMs: number | undefined

  /** @param code Kafka error name or server error code; `UNREACHABLE` or `OUTCOME_UNKNOWN` if there was no response */
  constructor(code: string, message: string, status = 0, staleSinceMs?: number) {
    super(message)
    this.code = code
    this.status = status
    this.staleSinceMs = staleSinceMs
    this.name = 'ApiError'
  }
}

/** Converts any thrown value to an `ApiError`. */
export const toApiError = (error: unknown): ApiError =>
  error instanceof ApiError
    ? error
    : new ApiError('FAILED', error instanceof Error ? error.message : String(error))

/** Sends an HTTP request to a path that is relative to the console's page. */
export type Transport = (
  path: string,
  init: {
    method: string
    headers: Record<string, string>
    body?: string
    signal: AbortSignal | null
  },
) => Promise<Response>

let inPageTransport: Transport | undefined

/** Redirects all requests to a cluster that runs in the browser. */
export function setTransport(transport: Transport): void {
  inPageTransport = transport
}

export const isPlayground = (): boolean => inPageTransport !== undefined

/** Returns the link to a lab in the playground, which is either this page or served beside it. */
export const labLink = (name: string): string =>
  `${inPageTransport ? '' : 'playground/'}#/lab/${name}`

type Query = Readonly<Record<string, string | number | boolean | undefined>>

export interface RequestOptions {
  /** Query parameters. Undefined values are omitted. */
  readonly query?: Query
  readonly signal?: AbortSignal | undefined
  /** Content type of a text body, which is then sent without JSON encoding. */
  readonly mediaType?: string
  /** Sentences that state what a change without a response may have done, and where to look. */
  readonly ifLost?: string
}

/**
 * Sends a GET request. Relative paths such as `api/topics` address the console API; absolute paths address
 * the control API.
 *
 * @throws ApiError
 */
export const get = <T>(path: string, options: RequestOptions = {}): Promise<T> =>
  exchange<T>('GET', path, undefined, options)

/** Sends a POST request that changes nothing. @throws ApiError */
export const postQuery = <T>(
  path: string,
  body: unknown,
  options: RequestOptions = {},
): Promise<T> => exchange<T>('POST', path, body, options)

/** Sends a change as a POST request. @throws ApiError */
export const post = <T>(
  path: string,
  body: unknown = {},
  options: RequestOptions = {},
): Promise<T> => request<T>('POST', path, body, options)

/** Sends a change. @throws ApiError `OUTCOME_UNKNOWN` if there is no response */
export async function request<T>(
  method: 'POST' | 'PUT' | 'DELETE',
  path: string,
  body: unknown,
  options: RequestOptions = {},
): Promise<T> {
  try {
    return await exchange<T>(method, path, body, options)
  } catch (error) {
    if (toApiError(error).code !== UNREACHABLE) throw error
    const { ifLost = 'The action may have taken effect. Check the page before you repeat it.' } =
      options
    throw new ApiError(OUTCOME_UNKNOWN, `No response from samsa. ${ifLost}`)
  }
}

/** Time in ms between the queries for the progress of a write. */
const PROGRESS_MS = 500

/**
 * Sends a write of many records, which the server stops when the signal aborts.
 *
 * @param onProgress receives the number of written records
 * @throws ApiError, which reports the written records
 */
export async function postWrite<T>(
  path: string,
  body: unknown,
  { signal, ...options }: RequestOptions & { readonly signal: AbortSignal },
  onProgress: (written: number) => void,
): Promise<T> {
  signal.throwIfAborted()
  const writeId = crypto.getRandomValues(new BigUint64Array(1)).join()
  const writePath = `api/writes/${writeId}`
  // The write's own response reports a lost connection.
  const stop = () => void post(`${writePath}/stop`).catch(() => {})
  signal.addEventListener('abort', stop)
  const poll = async (polling: AbortSignal) =>
    onProgress((await get<{ written: number }>(writePath, { signal: polling })).written)
  const endPolling = repeat(poll, () => {}, PROGRESS_MS)
  try {
    return await post<T>(path, body, { ...options, query: { writeId } })
  } finally {
    signal.removeEventListener('abort', stop)
    endPolling()
  }
}

async function exchange<T>(...call: Parameters<typeof send>): Promise<T> {
  const text = textOf(await send(...call))
  return (text === '' ? undefined : JSON.parse(text)) as T
}

/** @throws ApiError */
export const getFile = async (path: string, options?: RequestOptions): Promise<Blob> =>
  new Blob([await send('GET', path, undefined, options)])

const textOf = (content: ArrayBuffer): string => new TextDecoder().decode(content)

async function send(
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  body: unknown,
  { query = {}, signal, mediaType }: RequestOptions = {},
): Promise<ArrayBuffer> {
  const search = new URLSearchParams()
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) search.set(name, String(value))
  }
  const target = `${search}` === '' ? path : `${path}${path.includes('?') ? '&' : '?'}${search}`
  const text = mediaType === undefined ? JSON.stringify(body) : String(body)
  const sent = body === undefined ? {} : { body: text }
  const type = mediaType ?? 'application/json'
  const headers: Record<string, string> = body === undefined ? {} : { 'content-type': type }
  let response: Response
  let content: ArrayBuffer
  try {
    response = await (inPageTransport ?? fetch)(target, {
      method,
      headers,
      signal: signal ?? null,
      ...sent,
    })
    content = await response.arrayBuffer()
  } catch (error) {
    if (signal?.aborted) throw error
    throw new ApiError(UNREACHABLE, 'Cannot reach samsa. Check that it is still running.')
  }
  if (response.ok) return content
  throw failure(response.status, textOf(content))
}

function failure(status: number, text: string): ApiError {
  try {
    const { error } = JSON.parse(text) as {
      error: Pick<ApiError, 'code' | 'message' | 'resumeToken'> & { advice?: string[] }
    }
    return Object.assign(new ApiError(error.code, error.message, status), {
      advice: error.advice ?? [],
      resumeToken: error.resumeToken,
    })
  } catch {
    return new ApiError(
      `HTTP_${status}`,
      text || `The server responded with HTTP status ${status}`,
      status,
    )
  }
}

export interface QueryState<T> {
  /** The last result for the current `deps`. It is retained when a later request fails, except with a 404. */
  readonly value?: T
  readonly error?: ApiError
  /** Repeats the request immediately. */
  readonly reload: () => void
}

/** Returns an object whose identity changes whenever one of `deps` does. It labels the results for those values. */
export const useQuestion = (deps: readonly unknown[]): object => useMemo(() => ({}), deps)

interface Answer<T> {
  readonly question?: object
  readonly value?: T
  readonly error?: ApiError
}

/**
 * Loads data on mount, whenever `deps` change, and every `intervalMs` if given. Pauses while the browser tab is
 * hidden, and retries while the server is unreachable. It never returns a result for earlier `deps`.
 *
 * @param refreshOn values whose change repeats the request, while the last result remains valid
 */
export function useQuery<T>(
  load: (signal: AbortSignal) => Promise<T>,
  deps: readonly unknown[],
  intervalMs?: number,
  refreshOn: readonly unknown[] = [],
): QueryState<T> {
  const question = useQuestion(deps)
  const [answer, setAnswer] = useState<Answer<T>>({})
  const loadedAtMs = useRef(0)
  const [revision, setRevision] = useState(0)
  const fail = (error: ApiError) =>
    setAnswer((last) =>
      last.question === question && error.status !== 404 ? { ...last, error } : { question, error },
    )
  const refresh = async (signal: AbortSignal) => {
    const overdue = setTimeout(() => signal.aborted || fail(noResponse()), OVERDUE_MS)
    const value = await load(signal).finally(() => clearTimeout(overdue))
    if (signal.aborted) return
    loadedAtMs.current = Date.now()
    setAnswer({ question, value })
  }
  useEffect(() => repeat(refresh, fail, intervalMs), [question, ...refreshOn, revision, intervalMs])
  const reload = useCallback(() => setRevision((last) => last + 1), [])
  if (answer.question !== question) return { reload }
  const { value, error } = answer
  if (value === undefined || error === undefined) return { ...answer, reload }
  const stale = new ApiError(error.code, error.message, error.status, loadedAtMs.current)
  return { value, error: stale, reload }
}

/** Time in ms after which a pending query is reported. The query continues. */
export const OVERDUE_MS = 5000

const noResponse = (): ApiError =>
  new ApiError('NO_RESPONSE', `Still waiting for a response after ${OVERDUE_MS / 1000} s.`)

/**
 * Long-polls the server. `next` receives its own previous result as a cursor.
 *
 * @returns the current error, if any
 */
export function useFeed<A>(
  next: (after: A | undefined, signal: AbortSignal) => Promise<A>,
  deps: readonly unknown[],
  options: { readonly paused?: boolean } = {},
): ApiError | undefined {
  const [error, setError] = useState<ApiError>()
  const after = useRef<A | undefined>(undefined)
  useEffect(() => {
    after.current = undefined
    setError(undefined)
  }, deps)
  useEffect(() => {
    if (options.paused) return
    const request = async (signal: AbortSignal) => {
      after.current = await next(after.current, signal)
      setError(undefined)
    }
    return repeat(request, setError, FEED_PAUSE_MS)
  }, [...deps, options.paused])
  return error
}

/** Pause between long polls, so that a busy feed does not saturate the browser. */
const FEED_PAUSE_MS = 100
/** Minimum delay before a failed request is retried. */
const RETRY_MS = 2000

/** Runs `task` once the tab is visible, and again `everyMs` after each run. Returns a cancel function. */
function repeat(
  task: (signal: AbortSignal) => Promise<void>,
  failed: (error: ApiError) => void,
  intervalMs: number | undefined,
): () => void {
  const abort = new AbortController()
  const { signal } = abort
  let timer: ReturnType<typeof setTimeout> | undefined
  const run = async () => {
    let waitMs = intervalMs
    try {
      if (document.hidden) await whenVisible(signal)
      await task(signal)
    } catch (thrown) {
      if (signal.aborted) return
      const error = toApiError(thrown)
      failed(error)
      if (error.code === UNREACHABLE) waitMs = RETRY_MS
      else if (waitMs !== undefined) waitMs = Math.max(waitMs, RETRY_MS)
    }
    if (waitMs !== undefined && !signal.aborted) timer = setTimeout(run, waitMs)
  }
  void run()
  return () => {
    abort.abort()
    clearTimeout(timer)
  }
}

/** Resolves when the hidden tab becomes visible. */
const whenVisible = (signal: AbortSignal): Promise<unknown> =>
  new Promise((resolve) => {
    document.addEventListener('visibilitychange', resolve, { once: true, signal })
  })
