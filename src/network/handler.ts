import type { Message } from '../protocol/codec/index.ts'
import type { KafkaError } from '../protocol/errors.ts'
import type { SaslAuthenticateResponse } from '../protocol/schema/sasl-authenticate.ts'
import type { SaslHandshakeResponse } from '../protocol/schema/sasl-handshake.ts'
import type { Rejections } from './rejections.ts'

/** The principal of unauthenticated clients. */
export const ANONYMOUS = 'User:ANONYMOUS'

/** A connection's SASL state, as the SaslHandshake and SaslAuthenticate handlers see it. */
export interface PeerLogin {
  /** Whether SCRAM failed because the client repeated its nonce, which the response does not state. */
  readonly hasRepeatedNonce?: boolean
  /** @returns undefined if no handshake is expected */
  handshake(mechanism: string, version: number): HandlerResponse<SaslHandshakeResponse> | undefined
  /**
   * Evaluates a SASL token.
   *
   * @returns undefined if no token is expected
   */
  authenticate(token: Buffer): Promise<HandlerResponse<SaslAuthenticateResponse> | undefined>
}

/** The connection on which a request arrived. */
export interface Peer {
  /** Kafka's form: `local address:port-remote address:port-number`. */
  readonly connectionId: string
  /** Name of the listener, e.g. `PLAINTEXT`. */
  readonly listener: string
  /** The current principal, such as `User:ANONYMOUS`. */
  principal: string
  /** Whether the client authenticated with a delegation token. */
  tokenAuthenticated: boolean
  /** Undefined on listeners without SASL. */
  login?: PeerLogin
  /** IP address. */
  readonly clientAddress: string
  readonly clientPort: number
  readonly localAddress: string
  readonly localPort: number
  /** From the client's ApiVersions request (KIP-511); `unknown` until then. */
  clientSoftwareName: string
  clientSoftwareVersion: string
  /** Whether the client had already sent further requests when the latest one was dispatched. */
  isPipelining: boolean
  /** Whether the connection could send file regions when the latest request was dispatched. */
  acceptsRegions?: boolean
  /** The client has ended its side of the connection. It has usually disconnected, but may still read (`nc -N`). */
  hasEnded: boolean
  /** When the client closed the connection, on the monotonic pacing clock. Undefined if the server closed it first. */
  clientClosedMs?: number | undefined
  /** The ConsumerGroupHeartbeat that had no response when the client closed the connection. A queued one was behind another request. */
  abandonedHeartbeat?: { readonly waitedMs: number; readonly isQueued: boolean } | undefined
  /** Each is called once when the client ends its side of the connection. */
  readonly endListeners: Set<() => void>
  /** Each is called once when the connection closes and responses can no longer be delivered. */
  readonly closeListeners: Set<() => void>
}

/** An API as ApiVersions lists it. */
export interface ListedApi {
  readonly apiKey: number
  readonly minVersion: number
  readonly maxVersion: number
}

/** A client's fetch quota. */
export interface FetchQuota {
  /** A larger response would always exceed the quota. */
  readonly maxBytes: number
  /**
   * Records a response of this size.
   *
   * @returns false if the client is throttled and must get an empty response instead
   */
  allows(bytes: number): boolean
}

/** An interceptor's control over a Fetch or ShareFetch request. */
export interface FetchControl {
  /** Called once, after `refusePartition` has seen all partitions and before any is read. */
  checked(): void
  /** Returns whether a partition must return no records. Called before each read. */
  withholds(topic: string, partition: number): boolean
  /** Whether the fetch must not wait for records. */
  readonly mustRespond: boolean
  /** Set by the handler while it waits. Called when `mustRespond` becomes true. */
  onMustRespond: (() => void) | undefined
}

/** A produced batch that was not appended, because its partition has one with the same sequence numbers. */
export interface DuplicateBatch {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** The offset of the original. */
  readonly baseOffset: number
  /** Valid until the response. */
  readonly batch: Buffer
  /**
   * Compares a copy of {@link batch} with the original, and rejects if that is unreadable.
   *
   * @returns a digest of its keys and values if they differ
   */
  readonly compare: (copy: Buffer) => Promise<string | undefined>
}

/** A request's header and connection state. */
export interface RequestContext extends Rejections {
  readonly peer: Peer
  readonly connectionId: string
  readonly listener: string
  /** The principal at the time the request was read. */
  readonly principal: string
  readonly tokenAuthenticated: boolean
  readonly clientAddress: string
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
  /** The APIs of the request's listener; empty for the broker's internal requests. */
  readonly apis: readonly ListedApi[]
  /**
   * The throttle time in ms, which handlers and quotas may set. The response reports it, and the connection is not
   * read for this long (KIP-219).
   */
  throttleTimeMs: number
  /** Set by a handler once nothing refers to the request's buffer, which may then be reused after the response. */
  isDoneWithBytes?: boolean | undefined
  /** Whether the response's records may stay in their file, because no code needs their bytes. */
  readonly acceptsRegions?: boolean | undefined
  /** Set if the request's bytes are invalid although they decode. The server analyzes them and logs this message. */
  malformed?: string
  /** Set by the Produce handler. */
  duplicates?: DuplicateBatch[]
  /** Set by an interceptor to fail partitions of a fetch. Returns the error code for a partition, if any. */
  refusePartition?: (topic: string | undefined, partition: number) => number | undefined
  fetchControl?: FetchControl
  /** Undefined while no quota is configured. */
  fetchQuota?: FetchQuota
}

/** Returned by a handler to send no response (Produce with acks=0). */
export const NO_RESPONSE = Symbol('no response')
/** Returned by a handler to close the connection without a response. */
export const CLOSE_CONNECTION = Symbol('close the connection')

/** A response that refers to pooled buffers. */
export class PooledResponse<R> {
  readonly message: R
  readonly release: () => void

  /** @param release called once, when the bytes have been written or discarded */
  constructor(message: R, release: () => void) {
    this.message = message
    this.release = release
  }
}

/** Releases the buffers of a response that will not be sent. */
export function releaseResponse(response: unknown): void {
  if (response instanceof PooledResponse) response.release()
}

export type HandlerResponse<R> =
  R | PooledResponse<R> | typeof NO_RESPONSE | typeof CLOSE_CONNECTION

export interface HandlerOptions<Request, Response> {
  /**
   * Handles a request. A thrown error becomes a response through {@link refuse}. Errors other than KafkaError are
   * logged and reported as UNKNOWN_SERVER_ERROR.
   */
  readonly handle: (
    context: RequestContext,
    request: Request,
  ) => HandlerResponse<Response> | Promise<HandlerResponse<Response>>
  /** Builds the response that fails every part of the request (Kafka's `getErrorResponse`). */
  readonly refuse: (
    request: Request,
    error: KafkaError,
    context: RequestContext,
  ) => HandlerResponse<Response>
  /**
   * Allows pipelining: the connection's next request may start before this one completes, if it also has this flag.
   * By the time `handle` returns, the request's order relative to later ones must be fixed.
   */
  readonly overlaps?: boolean
}

/** The handler of one API. */
export interface Handler {
  readonly request: Message<unknown, unknown>
  readonly response: Message<unknown, unknown>
  readonly handle: (
    context: RequestContext,
    request: unknown,
  ) => HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>
  readonly refuse: (
    request: unknown,
    error: KafkaError,
    context: RequestContext,
  ) => HandlerResponse<unknown>
  readonly overlaps: boolean
}

/**
 * Declares the handler of an API. Each handler's file exports a function that takes its dependencies and returns
 * this. The list of handlers is the dispatch table.
 *
 *     export const heartbeat = ({ groups }: { groups: GroupCoordinator }): Handler =>
 *       handler(HeartbeatRequest, HeartbeatResponse, {
 *         handle: (context, request) => groups.heartbeat(context, request),
 *         refuse: (_, { code }) => ({ errorCode: code }),
 *       })
 */
export function handler<RequestValue, RequestInput, ResponseValue, ResponseInput>(
  request: Message<RequestValue, RequestInput>,
  response: Message<ResponseValue, ResponseInput>,
  options: HandlerOptions<RequestValue, ResponseInput>,
): Handler {
  const typed = { request, response, overlaps: false, ...options }
  // The dispatcher passes each handler only requests that its own schema has decoded.
  return typed as unknown as Handler
}
