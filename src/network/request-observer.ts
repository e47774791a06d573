import type { HandlerResponse, Peer, RequestContext } from './handler.ts'
import type { RefusalCode } from './refusal-code.ts'

/**
 * Receives the outcome of each client request. Unlike an interceptor, it cannot change anything, and
 * is cheap enough to be always installed. It must not retain the buffers of a request or a response.
 */
export interface RequestObserver {
  /** Called before the request is intercepted or handled. */
  received(context: RequestContext, request: unknown): void
  /** Called before the response is encoded. */
  responded(context: RequestContext, request: unknown, response: HandlerResponse<unknown>): void
  /** Reports why the server closes a connection. The reason contains no secrets. */
  refused(peer: Peer, reason: string, code?: RefusalCode): void
  /** Reports the encoding mistake in a request, after its refusal or its response. */
  explained(peer: Peer, mistake: string): void
}
