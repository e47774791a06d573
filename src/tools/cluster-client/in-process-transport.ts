import type { NodeClient, RequestClient } from '../../client/node-client.ts'
import type { RequestDispatcher } from '../../network/dispatcher.ts'
import type { FrameListener } from '../../network/frame-listener.ts'
import {
  CLOSE_CONNECTION,
  type Handler,
  NO_RESPONSE,
  type Peer,
  PooledResponse,
  type RequestContext,
} from '../../network/handler.ts'
import { endPeer, newPeer } from '../../network/peer.ts'
import { servedVersions } from '../../network/versions.ts'
import { apiName } from '../../protocol/api-keys.ts'
import { decode, EncodeError, encodeToBuffer, type Message } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { isPromise } from '../../util/is-promise.ts'

const CLIENT_ID = 'samsa'
const LOOPBACK = { host: '127.0.0.1', port: 0 }

export interface InProcessTransportOptions {
  readonly handlers: readonly Handler[]
  /** Returns the current dispatcher of the listener. */
  readonly dispatcher: () => RequestDispatcher
  /** Name of the listener that the requests appear to arrive on. */
  readonly listener: string
  readonly principal: string
  /** Returns the promises that `send` awaits before it calls the handler of an API. */
  readonly prerequisites?: (apiKey: number) => readonly Promise<void>[]
}

/**
 * Sends requests to a broker in this process, without sockets or authentication.
 *
 * `send` calls the handlers directly, so the journal, metrics and faults do not see its requests.
 * `sendFrame` goes through the dispatcher and its interceptors.
 */
export class InProcessTransport implements NodeClient {
  readonly #options: InProcessTransportOptions
  readonly #peer: Peer
  /** The reject function of each request in flight. */
  readonly #inFlight = new Set<(error: Error) => void>()
  #correlationId = 0

  constructor(options: InProcessTransportOptions) {
    this.#options = options
    this.#peer = this.#newPeer(CLIENT_ID)
  }

  async send<V, I, RV, RI>(
    request: Message<V, I>,
    response: Message<RV, RI>,
    maxVersion: number,
    body: I,
    clientId = CLIENT_ID,
  ): Promise<RV> {
    const handler = this.#options.handlers.find((each) => each.request.key === request.key)
    if (handler === undefined)
      throw new Error(`${apiName(request.key)} is not supported by this node`)
    const version = Math.min(maxVersion, servedVersions(handler).max)
    const context = this.#context(request.key, version, clientId)
    const decoded = decode(request, version, encodeRequest(request, version, body)).value
    const prerequisites = this.#options.prerequisites?.(request.key) ?? []
    if (prerequisites.length > 0) await this.#track(Promise.all(prerequisites))
    const result = await this.#track(handler.handle(context, decoded))
    if (result === NO_RESPONSE || result === CLOSE_CONNECTION) {
      throw new Error(`${apiName(request.key)} returned no response`)
    }
    const isPooled = result instanceof PooledResponse
    try {
      const message = (isPooled ? result.message : result) as RI
      return decode(response, version, encodeToBuffer(response, version, message)).value
    } finally {
      if (isPooled) result.release()
    }
  }

  /** Returns a client whose requests have another client id. */
  withClientId(clientId: string): RequestClient {
    return {
      send: (request, response, maxVersion, body) =>
        this.send(request, response, maxVersion, body, clientId),
    }
  }

  async sendFrame(frame: Buffer, listener: FrameListener, signal: AbortSignal): Promise<void> {
    const peer = this.#newPeer('console')
    signal.addEventListener('abort', () => endPeer(peer))
    listener.requested(peer, frame)
    const reply = await this.#options.dispatcher().dispatch(frame, peer)
    if (!reply.close || reply.frame.length > 0) listener.responded(peer, reply.frame)
    reply.release?.()
    if (reply.reason !== undefined) listener.refused(peer, reply.reason, undefined, reply.code)
    listener.closed(peer)
    endPeer(peer)
  }

  /** Returns the encoded response to an encoded request, or undefined if the broker would close the connection. */
  async exchange(dispatcher: RequestDispatcher, frame: Buffer): Promise<Buffer | undefined> {
    const reply = await this.#track(dispatcher.dispatch(frame, this.#peer))
    const response = reply.close ? undefined : Buffer.concat(reply.frame)
    reply.release?.()
    return response
  }

  /** Rejects the requests in flight, which a failed broker would never complete. */
  fail(error: Error): void {
    for (const reject of this.#inFlight) reject(error)
  }

  /** Ends pending long polls, as closing a connection does. */
  close(): void {
    endPeer(this.#peer)
  }

  #track<T>(result: T | Promise<T>): T | Promise<T> {
    if (!isPromise(result)) return result
    return new Promise<T>((resolve, reject) => {
      this.#inFlight.add(reject)
      void result.then(resolve, reject).finally(() => this.#inFlight.delete(reject))
    })
  }

  #newPeer(name: string): Peer {
    const { listener, principal } = this.#options
    return newPeer({ local: LOOPBACK, remote: LOOPBACK, number: name }, listener, principal)
  }

  #context(apiKey: number, apiVersion: number, clientId: string): RequestContext {
    const { connectionId, listener, principal, clientAddress } = this.#peer
    return {
      peer: this.#peer,
      connectionId,
      listener,
      principal,
      tokenAuthenticated: false,
      clientAddress,
      apiKey,
      apiVersion,
      correlationId: ++this.#correlationId,
      clientId,
      apis: [],
      throttleTimeMs: 0,
    }
  }
}

/** @throws KafkaError INVALID_REQUEST if a value is out of range, such as a partition above 2^31 */
function encodeRequest<V, I>(request: Message<V, I>, version: number, body: I): Buffer {
  try {
    return encodeToBuffer(request, version, body)
  } catch (error) {
    if (!(error instanceof EncodeError)) throw error
    throw new KafkaError(ErrorCode.INVALID_REQUEST, error.message, { cause: error })
  }
}
