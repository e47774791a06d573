import type { HandlerResponse, RequestContext } from './handler.ts'

export interface MeasuredRequest {
  readonly context: RequestContext
  readonly request: unknown
  /** The request's size on the wire, including the header. */
  readonly bytes: number
}

/** Measures requests between the dispatcher and its handlers, and throttles clients that exceed a quota. */
export interface RequestQuotas {
  /** Whether any quota is configured. Otherwise nothing is measured. */
  readonly areSet: boolean
  /** Runs `handle`, and stores the resulting throttle time in the request's context. */
  measure(
    request: MeasuredRequest,
    handle: () => HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>
}
