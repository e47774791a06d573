import type { DiskError } from '../env/disk/disk.ts'
import type { NetworkError, NetworkSocket, SocketListener } from '../env/net/network.ts'
import type { Timer } from '../env/time/clock.ts'
import type { Scheduler } from '../env/time/scheduler.ts'
import { ApiKey } from '../protocol/api-keys.ts'
import { readInt16 } from '../protocol/big-endian.ts'
import type { BufferPool } from '../util/buffer-pool.ts'
import { isPromise } from '../util/is-promise.ts'
import { Queue } from '../util/queue.ts'
import type { FrameDispatcher, SaslAuthenticator } from './authentication.ts'
import type { ServerLimits } from './connection-limits.ts'
import { MALFORMED, type Reply, type RequestDispatcher } from './dispatcher.ts'
import { foreignProtocolCode } from './foreign-protocol.ts'
import type { FrameListener } from './frame-listener.ts'
import { FrameError, FrameReader } from './frame-reader.ts'
import type { Peer } from './handler.ts'
import type { LargeRequestReader, LargeRequests } from './large-requests.ts'
import { type MalformedLog, mayLackSizePrefix, type SuspectRequest } from './malformed-log.ts'
import type { RefusalCode } from './refusal-code.ts'
import { reportedReasons } from './rejections.ts'

/** Time that a client gets to close its side after the server has ended the connection, in ms. */
const LINGER_MS = 500
/** A client that pauses this long within a request is probably waiting for the response. */
const WAITING_MS = 1000

/** The server, as its connections see it. */
export interface ConnectionOwner {
  /** Returns a listener's dispatcher; undefined until requests are enabled. */
  dispatcherOf(listener: string): RequestDispatcher | undefined
  readonly limits: ServerLimits
  readonly largeRequests: LargeRequests
  readonly malformedLog: MalformedLog
  /** The buffers for request frames. */
  readonly memory: BufferPool
  /** Observes the frames of every connection, if set. */
  readonly frameListener: FrameListener | undefined
  /** Limits how long the requests of all connections block the event loop. */
  readonly scheduler: Scheduler
  monotonicMs(): number
  after(delayMs: number, action: () => void): Timer
  /** Calls `start` when the TLS handshake may run. */
  queueHandshake(connection: Connection, start: () => void): void
  /** Reports a completed TLS handshake, before any data. The certificate is in DER. */
  secured(connection: Connection, certificate: Buffer | undefined): void
  /** Reports a failed TLS handshake. The connection then closes. */
  insecure(connection: Connection, error: NetworkError): void
  /** Adds `bytes`, which may be negative, to the size of the in-flight requests of all connections. */
  inFlightBytesChanged(bytes: number): void
  /** Returns whether no request may start now. The server calls {@link Connection.advance} when that changes. */
  isBlocked(): boolean
  /** Reports that the connection is closed and all its requests have been dispatched. */
  closed(connection: Connection): void
  /**
   * Reports why the server closes a connection.
   *
   * @param bytes the start of the invalid data, if any
   */
  refused(connection: Connection, reason: string, bytes?: Buffer, code?: RefusalCode): void
  /** Logs that a connection closes because the records of its response have become unreadable. */
  regionFailed(connection: Connection, error: DiskError): void
  /** Reports the encoding mistake that has left a client's last request incomplete. */
  reportIncomplete(peer: Peer, mistake: string): void
  reportMistake(peer: Peer, mistake: string): void
  /** Like {@link refused}, for a reason that has been logged. */
  reportRefusal(connection: Connection, reason: string, bytes?: Buffer, code?: RefusalCode): void
}

/** A dispatched request. Responses are sent in the order of these entries. */
interface InFlight {
  readonly bytes: number
  readonly overlaps: boolean
  reply: Reply | undefined
}

/**
 * One connection's pipeline: it reads frames, dispatches them in order and sends the responses in the same order. A
 * request that has arrived is processed even if the client disconnects.
 *
 * Like Kafka, it processes one request at a time. The exception is Produce, which takes effect in order when it is
 * dispatched, so several may wait for their writes concurrently.
 */
export class Connection implements SocketListener, LargeRequestReader {
  readonly borrowsBytes = true
  lastActiveMs: number
  readonly #frames: FrameReader
  /** Undefined on listeners without SASL. */
  readonly #sasl: FrameDispatcher | undefined
  /** Complete frames that have not been dispatched. */
  readonly #queued = new Queue<Buffer>()
  #queuedBytes = 0
  readonly #inFlight = new Queue<InFlight>()
  /** The oldest ConsumerGroupHeartbeat that is queued or in flight. */
  #heartbeat: { readonly frame: Buffer; readonly receivedMs: number; isQueued: boolean } | undefined
  /** The incoming frame is counted by {@link LargeRequests}. */
  #isLarge = false
  /** The incoming frame is waiting for memory. */
  #isWaitingForMemory = false
  #isPaused = false
  /** No more requests are read. The connection ends after the pending responses. */
  #isEnding = false
  /** The socket is closed, so responses are discarded. */
  #isClosed = false
  /** A request has closed the connection, so the responses to later requests are discarded. */
  #isDropping = false
  #isAdvancing = false
  /** Deferred by the scheduler. */
  #isDeferred = false
  /** The socket's `sentBytes` at the last idle check. */
  #sentBytes = 0
  /** Runs while the client is throttled. */
  #throttle: Timer | undefined
  /** Runs from the moment the server ends its side of the connection. */
  #linger: Timer | undefined
  readonly peer: Peer
  private readonly socket: NetworkSocket
  private readonly owner: ConnectionOwner

  constructor(peer: Peer, socket: NetworkSocket, owner: ConnectionOwner, sasl?: SaslAuthenticator) {
    this.peer = peer
    this.socket = socket
    this.owner = owner
    this.lastActiveMs = owner.monotonicMs()
    const { requestMaxBytes } = owner.limits
    const maxBytes = sasl?.maxReceiveBytes ?? requestMaxBytes
    this.#frames = new FrameReader(maxBytes, owner.memory)
    this.#sasl = sasl?.begin(
      peer,
      () => owner.dispatcherOf(peer.listener)!,
      () => {
        this.#frames.maxFrameBytes = requestMaxBytes
      },
    )
  }

  start(): void {
    this.socket.start(this)
  }

  onHandshake(start: () => void): void {
    this.owner.queueHandshake(this, start)
  }

  onSecured(certificate: Buffer | undefined): void {
    this.owner.secured(this, certificate)
  }

  onInsecure(error: NetworkError): void {
    this.owner.insecure(this, error)
    this.#isEnding = true
    // Give the client time to read the TLS alert and close.
    this.#startLinger()
  }

  onData(bytes: Buffer): void {
    if (this.#isEnding) return
    this.lastActiveMs = this.owner.monotonicMs()
    const isAtStart = this.#frames.expectedBytes === 0
    if (isAtStart && mayLackSizePrefix(bytes)) this.#reportSize(bytes)
    try {
      this.#frames.push(bytes, this.#onFrame)
      this.#enterIfLarge()
    } catch (error) {
      if (!(error instanceof FrameError)) throw error
      this.owner.refused(this, error.message, error.bytes, foreignProtocolCode(error.bytes))
      this.#reportSize(error.bytes)
      this.#isEnding = true
    }
    this.advance()
  }

  onDrain(): void {
    this.lastActiveMs = this.owner.monotonicMs()
    this.advance()
  }

  onRegionFailed(error: DiskError): void {
    this.owner.regionFailed(this, error)
    // The client is not at fault, even if it is in the middle of a request.
    this.#isEnding = true
    this.close()
  }

  onEnd(): void {
    this.#reportIncomplete()
    if (!this.#isEnding) this.#recordClientClose()
    this.#isEnding = true
    this.#leaveLarge()
    this.#notifyEnded()
    this.advance()
  }

  onClose(): void {
    this.#reportIncomplete()
    if (!this.#isEnding) this.#recordClientClose()
    if (!this.#isClosed) {
      this.#isClosed = true
      this.#isEnding = true
      this.#linger?.cancel()
      this.#endThrottle()
      this.#leaveLarge()
      this.#notifyEnded()
    }
    this.advance()
  }

  /** Closes immediately. In-flight requests complete, and their responses are discarded. */
  close(): void {
    this.#reportIncomplete()
    this.#isEnding = true
    this.#discardQueued()
    this.onClose()
    this.socket.destroy()
  }

  /** Closes after responding to the in-flight requests. */
  finish(): void {
    this.#isEnding = true
    this.#discardQueued()
    this.#endIfDone()
  }

  /** Returns whether there has been no traffic since the deadline. Progress on a large response is traffic. */
  isIdleSince(deadlineMs: number): boolean {
    if (this.lastActiveMs > deadlineMs) return false
    const { queuedBytes, sentBytes } = this.socket
    if (queuedBytes === 0 || sentBytes === this.#sentBytes) return true
    this.#sentBytes = sentBytes
    this.lastActiveMs = this.owner.monotonicMs()
    return false
  }

  /**
   * Dispatches the requests that may start. Reading continues unless too much is queued, because a disconnect is
   * detected only by reading.
   */
  advance(): void {
    if (this.#isAdvancing) return
    this.#isAdvancing = true
    while (!this.#isDeferred && this.#queued.size > 0 && this.#canDispatch(this.#queued.first!)) {
      if (!this.owner.scheduler.tryReserve()) {
        this.#isDeferred = true
        this.owner.scheduler.defer(this.#resume)
        break
      }
      const frame = this.#queued.shift()!
      this.#dequeued(frame)
      if (this.#heartbeat?.frame === frame) this.#heartbeat.isQueued = false
      this.peer.isPipelining = this.#queued.size > 0
      this.peer.acceptsRegions =
        this.socket.writeRegions !== undefined && this.owner.frameListener === undefined
      this.#dispatch(frame)
    }
    this.#isAdvancing = false
    this.#setPaused(
      this.#queuedBytes > this.owner.limits.maxQueuedBytes ||
        this.#isWaitingForMemory ||
        this.#throttle !== undefined ||
        this.owner.isBlocked(),
    )
    if (this.#isClosed) this.#notifyClosed()
    this.#endIfDone()
  }

  readonly #resume = (): void => {
    this.#isDeferred = false
    this.advance()
  }

  admitted(): void {
    this.#isWaitingForMemory = false
    this.lastActiveMs = this.owner.monotonicMs()
    this.advance()
  }

  stalled(): void {
    // The server has stopped reading, so the client is not at fault.
    if (this.#isPaused) return
    this.owner.refused(
      this,
      'the client stalled in a large request while other clients are waiting for memory',
    )
    this.close()
  }

  #recordClientClose(): void {
    const nowMs = this.owner.monotonicMs()
    this.peer.clientClosedMs = nowMs
    if (this.#heartbeat === undefined) return
    const { receivedMs, isQueued } = this.#heartbeat
    this.peer.abandonedHeartbeat = { waitedMs: nowMs - receivedMs, isQueued }
  }

  #reportSize(bytes: Buffer): void {
    this.#reportMalformed({ bytes, hasSize: true, event: MALFORMED, level: 'debug' })
  }

  #reportMalformed(request: SuspectRequest): void {
    const { owner, peer } = this
    const onAnalyzed: SuspectRequest['onAnalyzed'] = (found) => {
      if (found?.mistake || found?.candidates.length) owner.reportMistake(peer, found.description)
    }
    owner.malformedLog.report(peer, { ...request, onAnalyzed })
  }

  /** Reports a request whose end has not arrived, unless the server had stopped reading. */
  #reportIncomplete(): void {
    if (this.#isEnding || this.#isPaused || this.#frames.expectedBytes === 0) return
    const { owner, peer } = this
    const bytes = this.#frames.unfinished
    owner.frameListener?.incomplete?.(peer, 'request', bytes, bytes.length)
    const level = owner.monotonicMs() - this.lastActiveMs >= WAITING_MS ? 'warn' : 'info'
    const event = 'Connection closed with an incomplete request'
    const onAnalyzed: SuspectRequest['onAnalyzed'] = (found) => {
      // A client that is killed during a write also leaves an incomplete request.
      if (found?.mistake) owner.reportIncomplete(peer, found.description)
    }
    owner.malformedLog.report(peer, { bytes, hasSize: true, event, level, onAnalyzed })
  }

  readonly #onFrame = (frame: Buffer): void => {
    this.owner.frameListener?.requested(this.peer, frame)
    this.#queued.push(frame)
    this.#queuedBytes += frame.length
    if (frame.length >= 2 && readInt16(frame, 0) === ApiKey.ConsumerGroupHeartbeat) {
      this.#heartbeat ??= { frame, receivedMs: this.lastActiveMs, isQueued: true }
    }
    if (frame.length <= this.owner.limits.maxQueuedBytes) return
    const { largeRequests } = this.owner
    if (this.#isLarge) largeRequests.complete(this)
    else largeRequests.take(frame.length)
    this.#isLarge = false
  }

  #dequeued({ length }: Buffer): void {
    this.#queuedBytes -= length
    if (length > this.owner.limits.maxQueuedBytes) this.owner.largeRequests.free(length)
  }

  #discardQueued(): void {
    while (this.#queued.size > 0) {
      const frame = this.#queued.shift()!
      this.#dequeued(frame)
      this.owner.memory.release(frame)
    }
  }

  #enterIfLarge(): void {
    const { expectedBytes } = this.#frames
    if (expectedBytes <= this.owner.limits.maxQueuedBytes) return
    if (!this.#isLarge) {
      this.#isLarge = true
      this.#isWaitingForMemory = !this.owner.largeRequests.enter(this, expectedBytes)
    }
    // A client that had to wait may have disconnected, so its memory is allocated only when more data arrives.
    if (!this.#isWaitingForMemory) this.#frames.reserve()
  }

  #leaveLarge(): void {
    if (this.#isLarge) this.owner.largeRequests.leave(this)
    this.#isLarge = false
    this.#isWaitingForMemory = false
  }

  #canDispatch(frame: Buffer): boolean {
    const { limits } = this.owner
    if (this.#throttle !== undefined || this.owner.isBlocked()) return false
    if (!this.#isClosed && this.socket.queuedBytes > limits.maxUnsentBytes) return false
    const last = this.#inFlight.last
    if (last === undefined) return true
    if (!last.overlaps || this.#inFlight.size >= limits.maxInFlight) return false
    return this.#dispatcher().overlaps(frame)
  }

  #dispatcher(): FrameDispatcher {
    return this.#sasl ?? this.owner.dispatcherOf(this.peer.listener)!
  }

  #dispatch(frame: Buffer): void {
    const dispatcher = this.#dispatcher()
    const request: InFlight = {
      bytes: frame.length,
      overlaps: dispatcher.overlaps(frame),
      reply: undefined,
    }
    this.#inFlight.push(request)
    this.owner.inFlightBytesChanged(request.bytes)
    const reply = dispatcher.dispatch(frame, this.peer)
    if (!isPromise(reply)) {
      this.#settle(request, frame, reply)
      return
    }
    void reply.then((settled) => {
      this.#settle(request, frame, settled)
      this.advance()
    })
  }

  #settle(request: InFlight, frame: Buffer, reply: Reply): void {
    request.reply = reply
    if (this.#heartbeat?.frame === frame) this.#heartbeat = undefined
    if (reply.malformed !== undefined) {
      // The reason for closing is logged in any case.
      const level = reply.reason === undefined ? 'warn' : 'debug'
      const event = reply.malformed
      this.#reportMalformed({ bytes: frame, hasSize: false, event, level })
    }
    const { rejected } = reply
    if (rejected !== undefined) {
      const { malformedLog, frameListener } = this.owner
      malformedLog.reportRejections(rejected, frame)
      frameListener?.rejected?.(this.peer, rejected.correlationId, reportedReasons(rejected))
    }
    if (reply.isDoneWithBytes) this.owner.memory.release(frame)
    this.owner.inFlightBytesChanged(-request.bytes)
    while (this.#inFlight.first?.reply !== undefined) {
      this.#send(this.#inFlight.shift()!.reply!)
    }
    this.#endIfDone()
  }

  #send(reply: Reply): void {
    const { frame, release, close, throttleMs, reason, loggedReason, code } = reply
    if (this.#isClosed || this.#isDropping) {
      release?.()
      return
    }
    if (!close || frame.length > 0) this.#write(reply)
    if (close) {
      if (reason !== undefined) this.owner.refused(this, reason, undefined, code)
      if (loggedReason !== undefined) this.owner.reportRefusal(this, loggedReason, undefined, code)
      this.#isDropping = true
      this.finish()
      return
    }
    if (throttleMs > 0) this.#throttleFor(throttleMs)
  }

  #write({ frame, chunks, release }: Reply): void {
    const { frameListener } = this.owner
    this.lastActiveMs = this.owner.monotonicMs()
    if (chunks === undefined) {
      frameListener?.responded(this.peer, frame)
      this.socket.write(frame, release)
      return
    }
    // A listener that was set during the request gets a truncated frame.
    frameListener?.responded(this.peer, frame, frame[0]!.readInt32BE(0))
    this.socket.writeRegions!(chunks, release)
  }

  /** Stops reading for the throttle time (KIP-219), because the client may ignore the time in the response. */
  #throttleFor(ms: number): void {
    this.#throttle?.cancel()
    this.#throttle = this.owner.after(ms, () => {
      this.#throttle = undefined
      this.advance()
    })
  }

  #endThrottle(): void {
    this.#throttle?.cancel()
    this.#throttle = undefined
  }

  #endIfDone(): void {
    if (!this.#isEnding || this.#queued.size > 0) return
    if (this.#isClosed) {
      this.owner.closed(this)
      return
    }
    if (this.#linger !== undefined || (!this.#isDropping && this.#inFlight.size > 0)) return
    this.#startLinger()
    // Closing with unread data resets the connection. A client that is writing then loses responses that it has not
    // read yet, and a producer would resend batches that were already appended.
    this.#setPaused(false)
    this.#end()
  }

  /** Uses the scheduler, because thousands of clients may disconnect at once and each close takes time. */
  readonly #end = (): void => {
    if (this.owner.scheduler.tryReserve()) this.socket.end()
    else this.owner.scheduler.defer(this.#end)
  }

  /** Waits until the client has read its responses and closed its side. */
  #startLinger(): void {
    this.#linger = this.owner.after(LINGER_MS, () => {
      if (this.socket.queuedBytes > 0) this.#startLinger()
      else this.close()
    })
  }

  #notifyEnded(): void {
    const { peer } = this
    peer.hasEnded = true
    for (const listener of takeAll(peer.endListeners)) listener()
  }

  #notifyClosed(): void {
    for (const listener of takeAll(this.peer.closeListeners)) listener()
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused || this.#isClosed) return
    this.#isPaused = isPaused
    if (isPaused) this.socket.pause()
    else this.socket.resume()
  }
}

/** Removes and returns the listeners, so that each is called once. Later requests may add new ones. */
function takeAll(listeners: Set<() => void>): (() => void)[] {
  const all = [...listeners]
  listeners.clear()
  return all
}
