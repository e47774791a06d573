import {
  type Network,
  type NetworkAddress,
  NetworkError,
  type NetworkSocket,
  type SocketListener,
} from '../env/net/network.ts'
import type { Clock, Timer } from '../env/time/clock.ts'
import { FrameReader } from '../network/frame-reader.ts'
import { servedVersions } from '../network/versions.ts'
import { apiName } from '../protocol/api-keys.ts'
import { SIZE_BYTES } from '../protocol/big-endian.ts'
import { decodeResponseFrame, encodeRequestFrame } from '../protocol/codec/headers.ts'
import {
  type AnyMessage,
  EncodeError,
  type Message,
  type Versions,
} from '../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { ApiVersionsRequest, ApiVersionsResponse } from '../protocol/schema/api-versions.ts'
import type { ClientSecurity } from './authentication.ts'
import { type ClientLogin, SaslSession, type SendRequest } from './authentication.ts'
import { sendInVersion } from './older-versions.ts'

/** The largest value of the size prefix. */
const MAX_RESPONSE_BYTES = 0x7fffffff
/** A larger size prefix may be garbage, so memory then grows only as bytes arrive. */
const MAX_RESERVED_BYTES = 64 * 1024 * 1024
const MAX_CORRELATION_ID = 0x7fffffff
/** Later versions add nothing that this client uses, and Azure Event Hubs closes the connection at version 4. */
const API_VERSIONS_VERSION = 3
/** A timer that is this late, in ms, shows that the process was not running. */
const MIN_PAUSE_MS = 100
const PAUSE_GRACE_MS = 1000
const SOFTWARE = { clientSoftwareName: 'samsa', clientSoftwareVersion: 'unknown' }

export interface ReconnectHooks {
  /** Time in ms to wait before connecting. */
  readonly delayMs?: number
  /** Called when the setup is complete. */
  readonly onReady?: () => void
  /** Called once, after all requests in flight have been rejected. */
  readonly onClose?: () => void
}

export interface SocketConnectionOptions extends ReconnectHooks {
  readonly network: Network
  /** The pacing clock. */
  readonly clock: Clock
  readonly security?: ClientSecurity | undefined
  readonly address: NetworkAddress
  readonly clientId: string
  /** Timeout for connecting, version negotiation and authentication. */
  readonly setupTimeoutMs: number
}

interface PendingRequest {
  /** @throws Error if the frame is not the response to this request */
  readonly complete: (frame: Buffer) => void
  readonly fail: (error: Error) => void
}

/** One connection to a node: setup, version negotiation, authentication and request correlation. */
export class SocketConnection implements SocketListener {
  readonly #options: SocketConnectionOptions
  readonly #closed = new AbortController()
  readonly #frames = new FrameReader(MAX_RESPONSE_BYTES)
  /** In send order, which is also response order. */
  readonly #pending: PendingRequest[] = []
  /** The node's supported versions by API key. Rejects if the setup fails. */
  readonly #nodeVersions: Promise<ReadonlyMap<number, Versions>>
  #socket: NetworkSocket | undefined
  /** Undefined without SASL. */
  #session: SaslSession | undefined
  #lastCorrelationId = 0
  #isReady = false

  constructor(options: SocketConnectionOptions) {
    this.#options = options
    this.#nodeVersions = this.#open()
    this.#nodeVersions.then(options.onReady, (error) => {
      options.security?.onRefused?.(options.address, error)
      this.close(error)
    })
  }

  /** Whether the node closed the connection after a successful setup. */
  get wasClosedByNode(): boolean {
    const { reason } = this.#closed.signal
    return this.#isReady && reason instanceof NetworkError && reason.code === 'ECONNRESET'
  }

  /** @throws KafkaError, NetworkError */
  send<V, I, RV, RI>(
    request: Message<V, I>,
    response: Message<RV, RI>,
    maxVersion: number,
    body: I,
    timeoutMs: number,
  ): Promise<RV> {
    return new Promise((resolve, reject) => {
      let isSent = false
      let isTimedOut = false
      const timer = afterTimeout(this.#options.clock, timeoutMs, () => {
        isTimedOut = true
        const error = this.#timeoutError(request.name, timeoutMs)
        reject(error)
        // Responses arrive in order, so a missing one blocks all later ones.
        if (isSent) this.close(error)
      })
      const send = async (): Promise<RV | undefined> => {
        const version = negotiateVersion(request, await this.#nodeVersions, maxVersion)
        const renewal = this.#session?.renewal
        if (renewal !== undefined) await renewal.catch((error) => this.#closeAndThrow(error))
        if (isTimedOut) return undefined
        isSent = true
        const exchange = (each: I) => this.#exchange(request, response, version, each)
        if (version >= Math.min(maxVersion, request.versions.max)) return exchange(body)
        return sendInVersion(request.key, version, body, exchange).catch(asUnsupported)
      }
      // The result is undefined only after a timeout, which has already rejected the promise.
      void send()
        .then((reply) => resolve(reply as RV), reject)
        .finally(() => timer.cancel())
    })
  }

  /**
   * Sends a frame unchanged.
   *
   * @param expectsResponse if false, resolves when the node has processed the frame
   * @returns the response without its size prefix
   * @throws KafkaError, NetworkError
   */
  async sendFrame(frame: Buffer, expectsResponse: boolean): Promise<Buffer | undefined> {
    await this.#nodeVersions
    const reply = expectsResponse ? this.#next() : undefined
    this.#socket!.write([sizePrefix(frame), frame])
    // The node processes requests in order, so this round trip confirms the frame.
    if (!expectsResponse) await this.#requestVersions()
    return reply
  }

  /** Destroys the socket and rejects all requests in flight with the error. */
  close(error: Error): void {
    if (this.#closed.signal.aborted) return
    this.#closed.abort(error)
    this.#socket?.destroy()
    for (const { fail } of this.#pending.splice(0)) fail(error)
    this.#options.onClose?.()
  }

  onData(bytes: Buffer): void {
    try {
      this.#frames.push(bytes, (frame) => {
        // If this throws, the request stays queued and close() rejects it.
        this.#pending[0]?.complete(frame)
        this.#pending.shift()
      })
      // Allocate the whole response at once if its size is plausible.
      if (this.#frames.expectedBytes <= MAX_RESERVED_BYTES) this.#frames.reserve()
    } catch (cause) {
      this.close(new NetworkError('EPROTO', `invalid response: ${cause}`, { cause }))
    }
  }

  onDrain(): void {}

  onEnd(): void {
    this.onClose()
  }

  onClose(): void {
    this.close(new NetworkError('ECONNRESET', 'the remote node closed the connection'))
  }

  #next(): Promise<Buffer> {
    return new Promise((complete, fail) => {
      this.#closed.signal.throwIfAborted()
      this.#pending.push({ complete, fail })
    })
  }

  async #open(): Promise<ReadonlyMap<number, Versions>> {
    const { network, clock, security, address, delayMs = 0, setupTimeoutMs } = this.#options
    if (delayMs > 0) await this.#pause(delayMs)
    const timer = afterTimeout(clock, setupTimeoutMs, () =>
      this.close(this.#timeoutError('connection setup', setupTimeoutMs)),
    )
    const { signal } = this.#closed
    try {
      this.#socket = await network.connect(address.host, address.port, signal, security?.tls)
      if (signal.aborted) this.#socket.destroy()
      signal.throwIfAborted()
      this.#socket.start(this)
      const nodeVersions = await this.#requestVersions()
      if (security?.login !== undefined) await this.#authenticate(security.login, nodeVersions)
      this.#isReady = true
      return nodeVersions
    } catch (error) {
      signal.throwIfAborted()
      throw error
    } finally {
      timer.cancel()
    }
  }

  #timeoutError(subject: string, timeoutMs: number): NetworkError {
    const protocol = this.#options.security?.tls === undefined ? 'TCP' : 'TLS'
    const step =
      this.#socket === undefined
        ? ` without a ${protocol} connection; check the address, DNS and firewalls`
        : ''
    return new NetworkError('ETIMEDOUT', `${subject} timed out after ${timeoutMs} ms${step}`)
  }

  #closeAndThrow(error: Error): never {
    this.close(error)
    throw error
  }

  /** Any failure here closes the connection. */
  async #authenticate(
    login: ClientLogin,
    nodeVersions: ReadonlyMap<number, Versions>,
  ): Promise<void> {
    const send: SendRequest = (request, response, body) => {
      const version = negotiateVersion(request, nodeVersions, Number.POSITIVE_INFINITY)
      return this.#exchange(request, response, version, body)
    }
    const session = new SaslSession(login, send, this.#options.clock, this.#options.address.host)
    await session.begin()
    this.#session = session
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.#options.clock.after(delayMs, resolve)
      this.#closed.signal.addEventListener('abort', () => {
        timer.cancel()
        reject(this.#closed.signal.reason)
      })
    })
  }

  async #requestVersions(): Promise<ReadonlyMap<number, Versions>> {
    const send = (version: number) =>
      this.#exchange(ApiVersionsRequest, ApiVersionsResponse, version, SOFTWARE)
    let reply = await send(API_VERSIONS_VERSION)
    if (reply.errorCode === ErrorCode.UNSUPPORTED_VERSION) reply = await send(0)
    if (reply.errorCode !== ErrorCode.NONE) throw new KafkaError(reply.errorCode as ErrorCode)
    return new Map(
      reply.apiKeys.map(({ apiKey, minVersion: min, maxVersion: max }) => [apiKey, { min, max }]),
    )
  }

  #exchange<V, I, RV, RI>(
    request: Message<V, I>,
    response: Message<RV, RI>,
    version: number,
    body: I,
  ): Promise<RV> {
    return new Promise((resolve, reject) => {
      this.#closed.signal.throwIfAborted()
      const correlationId = this.#lastCorrelationId
      this.#lastCorrelationId = correlationId === MAX_CORRELATION_ID ? 0 : correlationId + 1
      const { clientId } = this.#options
      const frame = encodeRequestFrame(request, version, { correlationId, clientId }, body)
      const complete = (reply: Buffer): void => {
        const decoded = decodeResponseFrame(response, version, reply)
        if (decoded.correlationId === correlationId) resolve(decoded.body)
        else
          throw new Error(
            `expected correlation id ${correlationId}, received ${decoded.correlationId}`,
          )
      }
      this.#pending.push({ complete, fail: reject })
      this.#socket!.write(frame)
    })
  }
}

/**
 * Starts the timer of a timeout. If it fires late, as after Ctrl-Z or a breakpoint, the node gets a grace
 * period: Node runs overdue timers before it reads the responses that arrived during the pause.
 */
function afterTimeout(clock: Clock, timeoutMs: number, onTimeout: () => void): Timer {
  const dueMs = clock.monotonicMs() + timeoutMs
  let timer = clock.after(timeoutMs, () => {
    const lateMs = clock.monotonicMs() - dueMs
    if (lateMs < MIN_PAUSE_MS) onTimeout()
    else timer = clock.after(Math.min(timeoutMs, PAUSE_GRACE_MS), onTimeout)
  })
  return { cancel: () => timer.cancel() }
}

/** Reports a field that the negotiated version lacks as Kafka's clients do. */
function asUnsupported(error: unknown): never {
  if (!(error instanceof EncodeError)) throw error
  const message = `the remote node is too old for this request: ${error.message}`
  throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, message, { cause: error })
}

export function sizePrefix(frame: Buffer): Buffer {
  const size = Buffer.alloc(SIZE_BYTES)
  size.writeInt32BE(frame.length)
  return size
}

/** Returns the highest version up to `maxVersion` that both sides support. */
function negotiateVersion(
  request: AnyMessage,
  nodeVersions: ReadonlyMap<number, Versions>,
  maxVersion: number,
): number {
  const { min, max } = servedVersions({ request })
  const own = { min, max: Math.min(max, maxVersion) }
  const theirs = nodeVersions.get(request.key)
  const version = Math.min(own.max, theirs?.max ?? -1)
  if (theirs !== undefined && version >= Math.max(own.min, theirs.min)) return version
  const offer = theirs === undefined ? 'no version' : `versions ${theirs.min} to ${theirs.max}`
  throw new KafkaError(
    ErrorCode.UNSUPPORTED_VERSION,
    `the remote node supports ${offer} of ${apiName(request.key)}; this client supports ${own.min} to ${own.max}`,
  )
}
