import { type Network, type NetworkAddress, NetworkError } from '../env/net/network.ts'
import type { Random } from '../env/random.ts'
import type { Clock } from '../env/time/clock.ts'
import type { FrameListener } from '../network/frame-listener.ts'
import { newPeer } from '../network/peer.ts'
import { ApiKey } from '../protocol/api-keys.ts'
import { SIZE_BYTES } from '../protocol/big-endian.ts'
import { decodeRequestHeader, encodeRequestFrame } from '../protocol/codec/headers.ts'
import { DecodeError, decode, type Message } from '../protocol/codec/index.ts'
import { ProduceRequest } from '../protocol/schema/produce.ts'
import { isRangeError } from '../util/realms.ts'
import type { ClientSecurity } from './authentication.ts'
import { CLOSED_WITHOUT_RESPONSE, describeConnectionError } from './connection-errors.ts'
import type { NodeClient } from './node-client.ts'
import { type ReconnectHooks, SocketConnection, sizePrefix } from './socket-connection.ts'

export interface SocketTransportOptions {
  readonly network: Network
  /** The pacing clock. */
  readonly clock: Clock
  readonly random: Random
  /** TLS and SASL settings; plaintext by default. */
  readonly security?: ClientSecurity | undefined
  readonly clientId: string
  /** `request.timeout.ms` */
  readonly requestTimeoutMs: number
  /** Maximum number of requests awaiting a response; further requests fail with EBUSY. */
  readonly maxInFlight?: number
  /** `socket.connection.setup.timeout.ms` */
  readonly setupTimeoutMs?: number
  /** `reconnect.backoff.ms`; doubles with each consecutive failure. */
  readonly reconnectBackoffMs?: number
  /** `reconnect.backoff.max.ms` */
  readonly reconnectBackoffMaxMs?: number
}

export const DEFAULT_MAX_IN_FLIGHT = 100
const SETUP_TIMEOUT_MS = 10_000
const RECONNECT_BACKOFF_MS = 50
const RECONNECT_BACKOFF_MAX_MS = 1000
/** Relative spread of the backoff, so that nodes do not all reconnect at the same time. */
const JITTER = 0.2
const LOOPBACK = { host: '127.0.0.1', port: 0 }

/**
 * Sends requests to one node over one connection, which it opens on demand and reopens after a
 * failure (Kafka's `NetworkClient`).
 *
 * The node responds in request order, so long polls such as Fetch need a transport of their own.
 */
export class SocketTransport implements NodeClient {
  /** Whether any connection has completed its setup. */
  hasConnected = false
  readonly #options: SocketTransportOptions
  readonly #address: NetworkAddress
  #connection: SocketConnection | undefined
  #inFlight = 0
  /** Number of connections closed since the last successful setup. */
  #failures = 0
  #reconnectAtMs = 0
  #framesSent = 0
  #isClosed = false

  constructor(options: SocketTransportOptions, address: NetworkAddress) {
    this.#options = options
    this.#address = address
  }

  /** Whether a request would have to wait for the reconnect backoff. */
  get isBackingOff(): boolean {
    return this.#options.clock.monotonicMs() < this.#reconnectAtMs
  }

  /**
   * @throws NetworkError if the connection fails or the request times out
   * @throws KafkaError UNSUPPORTED_VERSION if the two sides have no version in common
   */
  async send<V, I, RV, RI>(
    request: Message<V, I>,
    response: Message<RV, RI>,
    maxVersion: number,
    body: I,
    timeoutMs = this.#options.requestTimeoutMs,
  ): Promise<RV> {
    const { maxInFlight = DEFAULT_MAX_IN_FLIGHT } = this.#options
    if (this.#isClosed) throw closedError()
    if (this.#inFlight >= maxInFlight) {
      throw new NetworkError('EBUSY', `${maxInFlight} requests to this node are already in flight`)
    }
    this.#inFlight++
    try {
      this.#connection ??= this.#reconnect()
      return await this.#connection.send(request, response, maxVersion, body, timeoutMs)
    } finally {
      this.#inFlight--
    }
  }

  /**
   * Sends a Produce request with acks=0 on a dedicated connection. Resolves when the broker has read it.
   *
   * @throws NetworkError if the broker is unreachable
   */
  async sendOneWay<V, I>(request: Message<V, I>, version: number, body: I): Promise<void> {
    const header = { correlationId: 0, clientId: this.#options.clientId }
    const frame = Buffer.concat(encodeRequestFrame(request, version, header, body))
    const connection = this.#connect()
    try {
      await connection.sendFrame(frame.subarray(SIZE_BYTES), false)
    } catch (error) {
      // A broker closes the connection when such a request fails. Producers do not report that.
      if (!connection.wasClosedByNode) throw error
    } finally {
      connection.close(closedError())
    }
  }

  async sendFrame(frame: Buffer, listener: FrameListener, signal: AbortSignal): Promise<void> {
    const number = `console-${++this.#framesSent}`
    const peer = newPeer({ local: this.#address, remote: LOOPBACK, number })
    const connection = this.#connect()
    const close = () => connection.close(new NetworkError('ECANCELED', 'the request was cancelled'))
    signal.addEventListener('abort', close)
    listener.requested(peer, frame)
    try {
      const response = await connection.sendFrame(frame, expectsResponse(frame))
      listener.responded(peer, response === undefined ? [] : [sizePrefix(response), response])
    } catch (error) {
      const reason = connection.wasClosedByNode
        ? CLOSED_WITHOUT_RESPONSE
        : describeConnectionError(error, this.#options.security)
      listener.refused(peer, reason ?? (error as Error).message)
    } finally {
      listener.closed(peer)
      close()
    }
  }

  /** Closes the connection and fails the requests in flight. */
  close(): void {
    this.#isClosed = true
    this.#connection?.close(closedError())
  }

  #reconnect(): SocketConnection {
    const { clock } = this.#options
    return this.#connect({
      delayMs: this.#reconnectAtMs - clock.monotonicMs(),
      onReady: () => {
        this.hasConnected = true
        this.#failures = 0
      },
      onClose: () => {
        this.#connection = undefined
        this.#reconnectAtMs = clock.monotonicMs() + this.#backoffMs(this.#failures++)
      },
    })
  }

  #connect(hooks?: ReconnectHooks): SocketConnection {
    const { network, clock, security, clientId, setupTimeoutMs = SETUP_TIMEOUT_MS } = this.#options
    const address = this.#address
    return new SocketConnection({
      network,
      clock,
      security,
      address,
      clientId,
      setupTimeoutMs,
      ...hooks,
    })
  }

  #backoffMs(failures: number): number {
    const {
      random,
      reconnectBackoffMs = RECONNECT_BACKOFF_MS,
      reconnectBackoffMaxMs = RECONNECT_BACKOFF_MAX_MS,
    } = this.#options
    const backoffMs = Math.min(reconnectBackoffMs * 2 ** failures, reconnectBackoffMaxMs)
    return Math.round(backoffMs * (1 + JITTER * (2 * random.fraction() - 1)))
  }
}

const closedError = (): NetworkError => new NetworkError('ECANCELED', 'the client is closed')

/** Returns false only for Produce with acks=0. */
export function expectsResponse(frame: Buffer): boolean {
  if (frame.length < SIZE_BYTES || frame.readInt16BE(0) !== ApiKey.Produce) return true
  try {
    const { header, bodyOffset } = decodeRequestHeader(frame)
    return decode(ProduceRequest, header.requestApiVersion, frame, bodyOffset).value.acks !== 0
  } catch (error) {
    // Malformed requests are sent anyway, to show how the broker reacts.
    if (error instanceof DecodeError || isRangeError(error)) return true
    throw error
  }
}
