import type { Versions } from '../protocol/codec/index.ts'
import { isPromise } from '../util/is-promise.ts'
import type { Handler, HandlerResponse, RequestContext } from './handler.ts'

/** One request on its way through the broker. */
export interface Exchange {
  /** The node that received the request. */
  readonly nodeId: number
  readonly context: RequestContext
  readonly handler: Handler
  /** The decoded request. Its buffers are views of the connection's, and must not be retained after the response. */
  readonly request: unknown
  /** The request frame without its size prefix. It must not be retained either. */
  readonly frame: Buffer
}

/** The outcome of a request. */
export interface SentResponse {
  /** The response, NO_RESPONSE or CLOSE_CONNECTION. Its buffers must not be retained. */
  readonly response: HandlerResponse<unknown>
  /** The encoded response with its size prefix; empty if nothing is sent. */
  readonly frame: readonly Buffer[]
}

/** Calls the next interceptor or the handler. It never throws or rejects: errors become responses. */
export type Proceed = (
  request?: unknown,
) => HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>

/**
 * Middleware for all APIs, such as the journal, fault injection, metrics and address rewriting. The first
 * interceptor is the outermost.
 */
export interface RequestInterceptor {
  /** Disables pipelining while true, so that a request that `intercept` delays cannot be overtaken. */
  readonly isOrdering?: boolean
  /** Set if it reads neither the records nor the frame of a Fetch response, whose records can then stay in their file. */
  readonly acceptsRegions?: true
  /** Overrides the versions of an API that are served and advertised. `NO_VERSIONS` disables the API. */
  versions?(handler: Handler, usual: Versions, clientId?: string | null): Versions
  /**
   * Wraps the handler. It may wait before or after `proceed`, change the request or response, or not call `proceed`
   * at all. It must release a `PooledResponse` that it drops. Errors are treated as the handler's.
   */
  intercept?(
    exchange: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>
  /** Called after the response is encoded and before it is written. Must not throw. */
  responded?(exchange: Exchange, sent: SentResponse): void
}

/** Runs a broker's interceptors in order. */
export class InterceptorChain {
  private readonly interceptors: readonly RequestInterceptor[]

  constructor(interceptors: readonly RequestInterceptor[]) {
    this.interceptors = interceptors
  }

  get isOrdering(): boolean {
    return this.interceptors.some((each) => each.isOrdering === true)
  }

  get acceptsRegions(): boolean {
    return this.interceptors.every((each) => each.acceptsRegions)
  }

  versions(handler: Handler, usual: Versions, clientId?: string | null): Versions {
    let versions = usual
    for (const each of this.interceptors)
      versions = each.versions?.(handler, versions, clientId) ?? versions
    return versions
  }

  /**
   * @param handle calls the handler, converting errors to responses
   * @param refuse converts an interceptor's error to a response
   */
  run(
    exchange: Exchange,
    handle: (request: unknown) => HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>,
    refuse: (error: unknown) => HandlerResponse<unknown>,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const from = (index: number, request: unknown): ReturnType<Proceed> => {
      const interceptor = this.interceptors[index]
      if (interceptor === undefined) return handle(request)
      if (interceptor.intercept === undefined) return from(index + 1, request)
      const seen = request === exchange.request ? exchange : { ...exchange, request }
      try {
        const response = interceptor.intercept(seen, (changed = request) =>
          from(index + 1, changed),
        )
        return isPromise(response) ? response.catch(refuse) : response
      } catch (error) {
        return refuse(error)
      }
    }
    return from(0, exchange.request)
  }

  responded(
    exchange: Exchange,
    response: HandlerResponse<unknown>,
    frame: readonly Buffer[],
  ): void {
    for (const each of this.interceptors) each.responded?.(exchange, { response, frame })
  }
}
