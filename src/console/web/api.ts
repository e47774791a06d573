import { useCallback, useEffect, useRef, useState } from 'preact/hooks'

const UNREACHABLE = 'UNREACHABLE'

/** A failed request to the broker's HTTP server, with a message for the user. */
export class ApiError extends Error {
  /** The lines of the message that give a remedy. */
  advice: readonly string[] = []

  /** @param code Kafka error name or server error code; `UNREACHABLE` if there was no response */
  constructor(
    readonly code: string,
    message: string,
    readonly status = 0,
    /** Unix time in ms of the earlier result that is still displayed, if any. */
    readonly staleSinceMs?: number,
  ) {
    super(message)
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
}

/**
 * Sends a GET request. Relative paths such as `api/topics` address the console API; absolute paths address
 * the control API.
 *
 * @throws ApiError
 */
export const get = <T>(path: string, options: RequestOptions = {}): Promise<T> =>
  request<T>('GET', path, undefined, options)

/** @throws ApiError */
export const post = <T>(
  path: string,
  body: unknown = {},
  options: RequestOptions = {},
): Promise<T> => request<T>('POST', path, body, options)

/** @throws ApiError */
export async function request<T>(...call: Parameters<typeof send>): Promise<T> {
  const text = await (await send(...call)).text()
  return (text === '' ? undefined : JSON.parse(text)) as T
}

/** @throws ApiError */
export const getFile = async (path: string, options?: RequestOptions): Promise<Blob> =>
  (await send('GET', path, undefined, options)).blob()

async function send(
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  body: unknown,
  { query = {}, signal, mediaType }: RequestOptions = {},
): Promise<Response> {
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
  try {
    response = await (inPageTransport ?? fetch)(target, {
      method,
      headers,
      signal: signal ?? null,
      ...sent,
    })
  } catch (error) {
    if (signal?.aborted) throw error
    throw new ApiError(UNREACHABLE, 'Cannot reach samsa. Check that it is still running.')
  }
  if (response.ok) return response
  throw failure(response.status, await response.text())
}

function failure(status: number, text: string): ApiError {
  try {
    const { error } = JSON.parse(text) as {
      error: Pick<ApiError, 'code' | 'message'> & { advice?: string[] }
    }
    return Object.assign(new ApiError(error.code, error.message, status), {
      advice: error.advice ?? [],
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
  /** The last successful result. It is retained when a later request fails. */
  readonly value?: T
  readonly error?: ApiError
  /** Repeats the request immediately. */
  readonly reload: () => void
}

/**
 * Loads data on mount, whenever `deps` change, and every `everyMs` if given. Pauses while the browser tab is
 * hidden, and retries while the server is unreachable.
 */
export function useQuery<T>(
  load: (signal: AbortSignal) => Promise<T>,
  deps: readonly unknown[],
  intervalMs?: number,
): QueryState<T> {
  const [state, setState] = useState<{ value?: T; error?: ApiError }>({})
  const loadedAtMs = useRef(0)
  const [revision, setRevision] = useState(0)
  useEffect(
    () =>
      repeat(
        async (signal) => {
          const overdue = setTimeout(() => {
            if (!signal.aborted) setState((last) => ({ ...last, error: noResponse() }))
          }, OVERDUE_MS)
          const value = await load(signal).finally(() => clearTimeout(overdue))
          loadedAtMs.current = Date.now()
          setState({ value })
        },
        (error) => setState(({ value }) => (value === undefined ? { error } : { value, error })),
        intervalMs,
      ),
    [...deps, revision, intervalMs],
  )
  const reload = useCallback(() => setRevision((last) => last + 1), [])
  const { value, error } = state
  if (value === undefined || error === undefined) return { ...state, reload }
  const stale = new ApiError(error.code, error.message, error.status, loadedAtMs.current)
  return { value, error: stale, reload }
}

/** Time in ms after which a pending query is reported. The query continues. */
const OVERDUE_MS = 5000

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
