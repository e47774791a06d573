import type { Chunk } from '../env/disk/disk.ts'
import type { Logger } from '../env/logger.ts'
import { ApiKey, apiName } from '../protocol/api-keys.ts'
import { readInt16 } from '../protocol/big-endian.ts'
import {
  decodeRequestHeader,
  isLibrdkafkaPadding,
  type RequestHeader,
  writeResponse,
} from '../protocol/codec/headers.ts'
import {
  type Decoded,
  DecodeError,
  decode,
  includes,
  type Versions,
} from '../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { credentialsOffset, withoutLengths } from '../protocol/mistakes/credentials.ts'
import { isPromise } from '../util/is-promise.ts'
import { isRangeError } from '../util/realms.ts'
import {
  CLOSE_CONNECTION,
  type Handler,
  type HandlerResponse,
  type ListedApi,
  NO_RESPONSE,
  type Peer,
  PooledResponse,
  type RequestContext,
} from './handler.ts'
import { type Exchange, InterceptorChain, type RequestInterceptor } from './interceptor.ts'
import type { RequestQuotas } from './quotas.ts'
import type { RefusalCode } from './refusal-code.ts'
import { addRejection } from './rejections.ts'
import type { RequestObserver } from './request-observer.ts'
import { asKafkaError } from './unexpected-error.ts'
import { listedApis, servedVersions } from './versions.ts'

/** The result of a request, for its connection. */
export interface Reply {
  /** The encoded response in pieces, with its size prefix; empty if nothing is sent. */
  readonly frame: readonly Buffer[]
  /** The whole response, if it has file regions. {@link frame} is then only its start. */
  readonly chunks?: readonly Chunk[]
  /** Must be called once the frame has been written or discarded. */
  readonly release: (() => void) | undefined
  /** Close the connection after sending the frame, if there is one. */
  readonly close: boolean
  /** Time in ms during which the connection must not be read. */
  readonly throttleMs: number
  /** The request's buffer may be reused. */
  readonly isDoneWithBytes?: boolean | undefined
  /** The reason for closing, for the log. */
  readonly reason?: string
  /** Like `reason`, but already logged, so it is only reported to the frame listener. */
  readonly loggedReason?: string
  /** Classifies `reason` or `loggedReason`. */
  readonly code?: RefusalCode | undefined
  /** The log message, if the request is malformed. */
  readonly malformed?: string | undefined
  /** The request, if it has rejections to log. */
  readonly rejected?: RequestContext
}

export interface DispatcherOptions {
  /** The listener's handlers. ApiVersions advertises exactly these. */
  readonly handlers: readonly Handler[]
  readonly logger: Logger
  /** Also serve the older versions that Kafka 3.9 supports. */
  readonly legacyVersions?: boolean
  /** Outermost first. */
  readonly interceptors?: readonly RequestInterceptor[]
  readonly observer?: RequestObserver | undefined
  readonly quotas?: RequestQuotas
  /** The node ID that interceptors see. */
  readonly nodeId?: number
}

/** The setting that enables the older versions of Kafka 3.9. */
const LEGACY_VERSIONS = 'samsa.legacy.api.versions.enable'

const UNKNOWN_NODE = -1
/** The maximum of the int32 response field. A small quota can produce a longer throttle time. */
const MAX_THROTTLE_TIME_MS = 2 ** 31 - 1
/** Closes the connection without a response. */
export const CLOSE: Reply = { frame: [], release: undefined, close: true, throttleMs: 0 }
export const MALFORMED = 'Malformed request'
const EMPTY_REPLY: Reply = { frame: [], release: undefined, close: false, throttleMs: 0 }

/** The listener does not serve the API or the version of a request. */
class UnservedRequestError extends DecodeError {}

/** Serves one listener's APIs: decodes each request, calls its handler and encodes the response. */
export class RequestDispatcher {
  readonly #handlers: ReadonlyMap<number, Handler>
  readonly #served: ReadonlyMap<number, Versions>
  readonly #apis: readonly ListedApi[]
  readonly #logger: Logger
  #interceptors: InterceptorChain | undefined
  readonly #quotas: RequestQuotas | undefined
  readonly #observer: RequestObserver | undefined
  readonly #nodeId: number

  constructor(options: DispatcherOptions) {
    const { handlers, logger, legacyVersions, interceptors = [], nodeId = UNKNOWN_NODE } = options
    this.#handlers = new Map(handlers.map((each) => [each.request.key, each]))
    this.#served = new Map(
      handlers.map((each) => [each.request.key, servedVersions(each, legacyVersions)]),
    )
    this.#apis = listedApis(handlers, legacyVersions)
    this.#logger = logger
    this.#quotas = options.quotas
    this.#observer = options.observer
    this.#nodeId = nodeId
    this.intercept(interceptors)
  }

  /** Replaces the interceptors. In-flight requests keep the previous ones. */
  intercept(interceptors: readonly RequestInterceptor[]): void {
    this.#interceptors = interceptors.length === 0 ? undefined : new InterceptorChain(interceptors)
  }

  /** Returns whether the request in `frame` may be pipelined with other such requests of its connection. */
  overlaps(frame: Buffer): boolean {
    if (frame.length < 2 || this.#handlers.get(readInt16(frame, 0))?.overlaps !== true) return false
    return this.#interceptors?.isOrdering !== true
  }

  /** Handles the request in `frame`, which has no size prefix. Never throws or rejects. */
  dispatch(frame: Buffer, peer: Peer): Reply | Promise<Reply> {
    let header: RequestHeader
    let handler: Handler
    let body: Decoded<unknown>
    try {
      const decoded = decodeRequestHeader(frame)
      header = decoded.header
      handler = this.#handlerOf(header)
      if (!this.#serves(handler, header)) return this.#refuseVersion(handler, header, peer, frame)
      body = decode(handler.request, header.requestApiVersion, frame, decoded.bodyOffset)
    } catch (error) {
      return this.#closeFor(error, peer, frame)
    }
    const request = body.value
    const context = this.#contextOf(header, peer)
    if (body.end < frame.length && !isLibrdkafkaPadding(frame, body.end))
      context.malformed = `Ignored the end of a ${handler.request.name}`
    this.#observeRequest(context, request)
    if (this.#interceptors !== undefined) {
      return this.#intercept(this.#interceptors, {
        nodeId: this.#nodeId,
        context,
        handler,
        request,
        frame,
      })
    }
    // Bypass `#handle` to save a promise. Only quotas and interceptors need its conversion of errors to responses.
    let response: HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>
    try {
      response = this.#quotas?.areSet
        ? this.#handleWithQuotas(handler, context, request, frame.length)
        : handler.handle(context, request)
    } catch (error) {
      response = this.#refuse(handler, context, request, error)
    }
    if (!isPromise(response)) return this.#reply(handler, context, request, response)
    return response.then(
      (settled) => this.#reply(handler, context, request, settled),
      (error) =>
        this.#reply(handler, context, request, this.#refuse(handler, context, request, error)),
    )
  }

  #reply(
    handler: Handler,
    context: RequestContext,
    request: unknown,
    response: HandlerResponse<unknown>,
  ): Reply {
    this.#observe(context, request, response)
    const throttled =
      context.throttleTimeMs === 0 ? response : withThrottleTime(handler, context, response)
    return withLogEvents(this.#encode(handler, context, throttled), context)
  }

  #observeRequest(context: RequestContext, request: unknown): void {
    try {
      this.#observer?.received(context, request)
    } catch (error) {
      this.#logger.error({ ...logFields(context), err: error }, 'Failed to record a request')
    }
  }

  #observe(context: RequestContext, request: unknown, response: HandlerResponse<unknown>): void {
    try {
      this.#observer?.responded(context, request, response)
    } catch (error) {
      this.#logger.error({ ...logFields(context), err: error }, 'Failed to record a request')
    }
  }

  #intercept(chain: InterceptorChain, exchange: Exchange): Reply | Promise<Reply> {
    const { handler, context, frame } = exchange
    const handle = (
      request: unknown,
    ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> =>
      this.#handleWithQuotas(handler, context, request, frame.length)
    const refuse = (error: unknown): HandlerResponse<unknown> =>
      this.#refuse(handler, context, exchange.request, error)
    const finish = (response: HandlerResponse<unknown>): Reply => {
      this.#observe(context, exchange.request, response)
      const throttled = withThrottleTime(handler, context, response)
      const reply = this.#encode(handler, context, throttled)
      chain.responded(exchange, throttled, reply.frame)
      return withLogEvents(reply, context)
    }
    const response = chain.run(exchange, handle, refuse)
    return isPromise(response) ? response.then(finish) : finish(response)
  }

  /** Responds to the request in `frame` with an error, without handling it. */
  refuse(frame: Buffer, peer: Peer, error: KafkaError): Reply {
    try {
      const { header, bodyOffset } = decodeRequestHeader(frame)
      const handler = this.#handlerOf(header)
      if (!this.#serves(handler, header)) return this.#refuseVersion(handler, header, peer, frame)
      const { value } = decode(handler.request, header.requestApiVersion, frame, bodyOffset)
      const context = this.#contextOf(header, peer)
      return this.#encode(handler, context, this.#refuse(handler, context, value, error))
    } catch (cause) {
      return this.#closeFor(cause, peer, frame)
    }
  }

  #handleWithQuotas(
    handler: Handler,
    context: RequestContext,
    request: unknown,
    bytes: number,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    if (this.#quotas?.areSet !== true) return this.#handle(handler, context, request)
    const measured = { context, request, bytes }
    return this.#quotas.measure(measured, () => this.#handle(handler, context, request))
  }

  /** Calls the handler, converting errors to responses. */
  #handle(
    handler: Handler,
    context: RequestContext,
    request: unknown,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    try {
      const response = handler.handle(context, request)
      if (!isPromise(response)) return response
      return response.catch((error: unknown) => this.#refuse(handler, context, request, error))
    } catch (error) {
      return this.#refuse(handler, context, request, error)
    }
  }

  #refuse(
    handler: Handler,
    context: RequestContext,
    request: unknown,
    error: unknown,
  ): HandlerResponse<unknown> {
    const details = error instanceof KafkaError ? undefined : logFields(context)
    const kafkaError = asKafkaError(
      error,
      this.#logger,
      'Unexpected error handling request',
      details,
    )
    addRejection(context, kafkaError)
    try {
      return handler.refuse(request, kafkaError, context)
    } catch (cause) {
      this.#logger.error({ ...logFields(context), err: cause }, 'Failed to build an error response')
      return CLOSE_CONNECTION
    }
  }

  #encode(
    handler: Handler,
    context: RequestContext,
    response: HandlerResponse<unknown>,
    version = context.apiVersion,
  ): Reply {
    const { correlationId, throttleTimeMs: throttleMs, isDoneWithBytes } = context
    if (response === NO_RESPONSE) return { ...EMPTY_REPLY, throttleMs, isDoneWithBytes }
    if (response === CLOSE_CONNECTION) return CLOSE
    const isPooled = response instanceof PooledResponse
    const message = isPooled ? response.message : response
    const release = isPooled ? response.release : undefined
    try {
      const writer = writeResponse(handler.response, version, correlationId, message)
      if (!writer.hasRegions) {
        return { frame: writer.frame(), release, close: false, throttleMs, isDoneWithBytes }
      }
      const chunks = writer.frameWithRegions()
      const frame = [chunks[0] as Buffer]
      return { frame, chunks, release, close: false, throttleMs, isDoneWithBytes }
    } catch (error) {
      release?.()
      this.#logger.error({ ...logFields(context), err: error }, 'Failed to encode a response')
      return CLOSE
    }
  }

  #handlerOf({ requestApiKey, requestApiVersion }: RequestHeader): Handler {
    const handler = this.#handlers.get(requestApiKey)
    if (handler === undefined) {
      throw new UnservedRequestError(
        `${apiName(requestApiKey)} v${requestApiVersion} is not served here`,
        0,
      )
    }
    return handler
  }

  #serves(
    handler: Handler,
    { requestApiKey, requestApiVersion, clientId }: RequestHeader,
  ): boolean {
    const usual = this.#served.get(requestApiKey)!
    const served = this.#interceptors?.versions(handler, usual, clientId) ?? usual
    return includes(served, requestApiVersion)
  }

  /**
   * Closes the connection for an unsupported version, as Kafka does. ApiVersions instead gets a version 0 error
   * response, because clients send it before they know the supported versions (KIP-511).
   */
  #refuseVersion(handler: Handler, header: RequestHeader, peer: Peer, frame: Buffer): Reply {
    const { requestApiKey, requestApiVersion } = header
    const error = new KafkaError(ErrorCode.UNSUPPORTED_VERSION)
    if (requestApiKey !== ApiKey.ApiVersions) {
      const unsupported = `${apiName(requestApiKey)} v${requestApiVersion} is not served`
      const usual = this.#served.get(requestApiKey)!
      const isLegacy =
        includes(handler.request.legacy, requestApiVersion) && !includes(usual, requestApiVersion)
      const reason = isLegacy
        ? `${unsupported}; enable it with ${LEGACY_VERSIONS}=true`
        : `${unsupported}; use a version from the ApiVersions response`
      return this.#closeFor(new UnservedRequestError(reason, 0), peer, frame)
    }
    const context = this.#contextOf(header, peer)
    const response = handler.refuse(undefined, error, context)
    if (this.#interceptors === undefined) return this.#encode(handler, context, response, 0)
    const { min, max } = this.#interceptors.versions(handler, this.#served.get(requestApiKey)!)
    const apiKeys = [{ apiKey: requestApiKey, minVersion: min, maxVersion: max }]
    return this.#encode(handler, context, { ...(response as object), apiKeys }, 0)
  }

  #closeFor(error: unknown, peer: Peer, frame: Buffer): Reply {
    const { connectionId } = peer
    if (error instanceof DecodeError || isRangeError(error)) {
      const secretAt = credentialsOffset(frame)
      if (secretAt === 0) return { ...CLOSE, reason: 'a raw SASL token where a request must start' }
      const reason = secretAt === undefined ? error.message : withoutLengths(error.message)
      const code = error instanceof UnservedRequestError ? 'unsupported-version' : undefined
      return { ...CLOSE, reason, code, malformed: MALFORMED }
    }
    this.#logger.error(
      { connectionId, err: error },
      'Closing connection after an unexpected error while decoding a request',
    )
    return CLOSE
  }

  #contextOf(header: RequestHeader, peer: Peer): RequestContext {
    return {
      peer,
      connectionId: peer.connectionId,
      listener: peer.listener,
      principal: peer.principal,
      tokenAuthenticated: peer.tokenAuthenticated,
      clientAddress: peer.clientAddress,
      apiKey: header.requestApiKey,
      apiVersion: header.requestApiVersion,
      correlationId: header.correlationId,
      clientId: header.clientId,
      apis: this.#apis,
      throttleTimeMs: 0,
      isDoneWithBytes: false,
      acceptsRegions: peer.acceptsRegions && this.#interceptors?.acceptsRegions !== false,
    }
  }
}

function withLogEvents(reply: Reply, context: RequestContext): Reply {
  const { malformed, rejections } = context
  if (rejections !== undefined) return { ...reply, malformed, rejected: context }
  return malformed === undefined ? reply : { ...reply, malformed }
}

/** Adds the throttle time to a response that has such a field. */
function withThrottleTime(
  handler: Handler,
  context: RequestContext,
  response: HandlerResponse<unknown>,
): HandlerResponse<unknown> {
  if (handler.response.fields.throttleTimeMs === undefined) return response
  const throttleTimeMs = Math.min(context.throttleTimeMs, MAX_THROTTLE_TIME_MS)
  if (response === NO_RESPONSE || response === CLOSE_CONNECTION) return response
  if (!(response instanceof PooledResponse)) return { ...(response as object), throttleTimeMs }
  return new PooledResponse({ ...(response.message as object), throttleTimeMs }, response.release)
}

function logFields(context: RequestContext): Record<string, unknown> {
  const { connectionId, apiVersion, correlationId, clientId } = context
  return { api: apiName(context.apiKey), apiVersion, connectionId, correlationId, clientId }
}
