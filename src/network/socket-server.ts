import type { DiskError } from '../env/disk/disk.ts'
import { LogRateLimiter } from '../env/log-rate-limiter.ts'
import type { Logger } from '../env/logger.ts'
import type {
  Network,
  NetworkAddress,
  NetworkError,
  NetworkListener,
  NetworkSocket,
} from '../env/net/network.ts'
import type { Clock, Timer } from '../env/time/clock.ts'
import { Scheduler } from '../env/time/scheduler.ts'
import { BufferPool } from '../util/buffer-pool.ts'
import type { ListenerAuthentication } from './authentication.ts'
import { Connection, type ConnectionOwner } from './connection.ts'
import { ConnectionAdmission, type IpConnectionQuota } from './connection-admission.ts'
import type { ServerLimits } from './connection-limits.ts'
import type { RequestDispatcher } from './dispatcher.ts'
import type { FrameListener } from './frame-listener.ts'
import type { Peer } from './handler.ts'
import { ABANDONED_HANDSHAKE, Handshakes, handshakeFailure } from './handshakes.ts'
import { LargeRequests } from './large-requests.ts'
import { MalformedLog } from './malformed-log.ts'
import { newPeer } from './peer.ts'
import type { RefusalCode } from './refusal-code.ts'
import type { RequestObserver } from './request-observer.ts'

const MIN_IDLE_CHECK_MS = 10
const WARNING_PERIOD_MS = 10_000
/** Maximum number of distinct warnings (address and reason) per period. Further ones are only counted. */
const MAX_WARNINGS = 20

export interface SocketServerOptions {
  readonly network: Network
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
  /** Called for each new connection, so that configuration changes take effect. */
  readonly limits: () => ServerLimits
  readonly observer?: RequestObserver | undefined
  /** Limits the connection rate of each IP address. */
  readonly quota?: IpConnectionQuota
  /** Returns how a listener authenticates its clients (default: not at all). */
  readonly security?: (listener: string) => ListenerAuthentication
}

interface Port {
  /** Name of the listener. */
  readonly listener: string
  readonly opened: NetworkListener
}

/** The open ports of a node and the connections to them (Kafka's `SocketServer`). */
export class SocketServer implements ConnectionOwner {
  readonly largeRequests: LargeRequests
  readonly scheduler: Scheduler
  readonly malformedLog: MalformedLog
  readonly memory = new BufferPool()
  /** May be set or removed at any time. */
  frameListener: FrameListener | undefined
  readonly #options: SocketServerOptions
  readonly #log: ConnectionLog
  readonly #ports: Port[] = []
  /** Ports that {@link resume} reopens. */
  readonly #suspended: Port[] = []
  readonly #connections = new Set<Connection>()
  readonly #admission: ConnectionAdmission
  /** By listener, so that stalled clients do not delay the inter-broker listener. */
  readonly #handshakes = new Map<string, Handshakes>()
  #limits: ServerLimits
  #nextNumber = 0
  #inFlightBytes = 0
  #wasFull = false
  #idleTimer: Timer | undefined
  #onAllClosed: (() => void) | undefined
  #dispatchers: ReadonlyMap<string, RequestDispatcher> | undefined
  #isClosed = false
  #hasWarnedOfFileLimit = false

  constructor(options: SocketServerOptions) {
    this.#options = options
    this.scheduler = new Scheduler({ clock: options.clock })
    this.#log = new ConnectionLog(options.logger, options.clock)
    this.malformedLog = new MalformedLog(options.logger, options.clock)
    this.#limits = options.limits()
    this.#admission = new ConnectionAdmission({
      clock: options.clock,
      limits: () => this.#limits,
      quota: options.quota,
      hasFreeDescriptor: () => this.#hasFreeDescriptor(),
      admit: (socket, listener) => this.#admit(socket, listener),
      evict: (listener) => this.#closeOldest(listener),
    })
    this.largeRequests = new LargeRequests(options.clock, () => this.#limits.queuedMaxRequestBytes)
  }

  dispatcherOf(listener: string): RequestDispatcher | undefined {
    return this.#dispatchers?.get(listener)
  }

  get limits(): ServerLimits {
    return this.#limits
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  /**
   * Binds a port. Requests wait until {@link enableRequests}.
   *
   * @param listener the listener name, such as `PLAINTEXT`
   * @returns the bound address
   * @throws NetworkError
   */
  async listen(listener: string, host: string, port: number): Promise<NetworkAddress> {
    const { network, security } = this.#options
    const accept = (socket: NetworkSocket) => this.#accept(socket, listener)
    const opened = await network.listen(host, port, accept, security?.(listener).tls)
    this.#ports.push({ listener, opened })
    return opened.address
  }

  /** Closes a port that {@link listen} has bound. */
  async unlisten({ host, port }: NetworkAddress): Promise<void> {
    const index = this.#ports.findIndex(
      ({ opened: { address } }) => address.host === host && address.port === port,
    )
    if (index >= 0) await this.#ports.splice(index, 1)[0]!.opened.close()
  }

  /** Closes all ports and connections until {@link resume}. In-flight requests still complete. */
  async suspend(): Promise<void> {
    this.#suspended.push(...this.#ports.splice(0))
    this.#admission.clear()
    await Promise.all(this.#suspended.map(({ opened }) => opened.close()))
    for (const connection of [...this.#connections]) connection.close()
  }

  /**
   * Reopens the suspended ports.
   *
   * @throws NetworkError if one of them is now in use
   */
  async resume(): Promise<void> {
    for (const { listener, opened } of this.#suspended.splice(0)) {
      await this.listen(listener, opened.address.host, opened.address.port)
    }
  }

  /**
   * Starts to process requests, including those already received (Kafka's `enableRequestProcessing`).
   *
   * @param dispatchers by listener name
   */
  enableRequests(dispatchers: ReadonlyMap<string, RequestDispatcher>): void {
    this.#dispatchers = dispatchers
    for (const connection of [...this.#connections]) connection.advance()
  }

  /**
   * Stops accepting connections and requests. Closes each connection after its in-flight requests, and the remaining
   * ones after `graceMs`.
   */
  async close(graceMs: number): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#idleTimer?.cancel()
    this.largeRequests.close()
    this.#admission.clear()
    await Promise.all(this.#ports.map(({ opened }) => opened.close()))
    for (const connection of [...this.#connections]) connection.finish()
    if (this.#connections.size === 0) return
    await new Promise<void>((resolve) => {
      const timer = this.#options.clock.after(graceMs, () => {
        for (const connection of [...this.#connections]) connection.close()
      })
      this.#onAllClosed = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  monotonicMs(): number {
    return this.#options.clock.monotonicMs()
  }

  after(delayMs: number, action: () => void): Timer {
    return this.#options.clock.after(delayMs, action)
  }

  inFlightBytesChanged(bytes: number): void {
    this.#inFlightBytes += bytes
    if (!this.#wasFull || this.isBlocked()) return
    this.#wasFull = false
    for (const connection of [...this.#connections]) connection.advance()
  }

  isBlocked(): boolean {
    if (this.#dispatchers === undefined) return true
    if (this.#inFlightBytes < this.#limits.queuedMaxRequestBytes) return false
    this.#wasFull = true
    return true
  }

  closed(connection: Connection): void {
    if (!this.#connections.delete(connection)) return
    const handshakes = this.#handshakes.get(connection.peer.listener)
    if (handshakes?.isActive(connection) && connection.peer.clientClosedMs !== undefined) {
      this.#options.observer?.refused(
        connection.peer,
        ABANDONED_HANDSHAKE,
        'tls-handshake-abandoned',
      )
    }
    handshakes?.remove(connection)
    this.frameListener?.closed(connection.peer)
    if (this.#connections.size === 0) this.#onAllClosed?.()
    const { clientAddress, listener } = connection.peer
    this.#admission.left(clientAddress, listener)
  }

  queueHandshake(connection: Connection, start: () => void): void {
    this.#handshakes.get(connection.peer.listener)!.enqueue(connection, start)
  }

  secured(connection: Connection, certificate: Buffer | undefined): void {
    this.#handshakes.get(connection.peer.listener)?.remove(connection)
    const { peer } = connection
    const { tls, sasl } = this.#options.security!(peer.listener)
    // On a SASL_SSL listener, SASL determines the principal.
    if (sasl !== undefined) return
    try {
      peer.principal = tls!.principalOf(certificate)
    } catch (error) {
      this.refused(connection, (error as Error).message)
      connection.close()
    }
  }

  insecure(connection: Connection, error: NetworkError): void {
    const reason = handshakeFailure(error)
    const code =
      error.code === 'ERR_SSL_WRONG_VERSION_NUMBER' ? 'tls-required' : 'tls-handshake-failed'
    this.frameListener?.refused(connection.peer, reason, undefined, code)
    this.#options.observer?.refused(connection.peer, `SSL handshake failed: ${reason}`, code)
    this.#log.warn(connection.peer, reason, 'SSL handshake failed')
  }

  refused(connection: Connection, reason: string, bytes?: Buffer, code?: RefusalCode): void {
    this.reportRefusal(connection, reason, bytes, code)
    this.#log.warn(connection.peer, reason, 'Closing connection')
  }

  reportRefusal({ peer }: Connection, reason: string, bytes?: Buffer, code?: RefusalCode): void {
    this.frameListener?.refused(peer, reason, bytes, code)
    this.#options.observer?.refused(peer, reason, code)
  }

  regionFailed({ peer }: Connection, error: DiskError): void {
    const reason = `the records of its Fetch response are no longer readable: ${error.message}`
    this.frameListener?.refused(peer, reason)
    this.#log.warn(peer, reason, 'Closing connection')
  }

  reportIncomplete(peer: Peer, mistake: string): void {
    this.#options.observer?.refused(peer, mistake, 'incomplete-request')
  }

  reportMistake(peer: Peer, mistake: string): void {
    this.#options.observer?.explained(peer, mistake)
  }

  #accept(socket: NetworkSocket, listener: string): void {
    this.#limits = this.#options.limits()
    if (this.#isClosed) {
      socket.destroy()
      return
    }
    const isFull =
      this.#connections.size >= this.#limits.maxConnections || !this.#hasFreeDescriptor()
    if (isFull) [...this.#handshakes.values()].some((each) => each.closeOldest())
    this.#admission.enter(socket, listener)
  }

  #admit(socket: NetworkSocket, listener: string): void {
    const { tls, sasl, principal } = this.#options.security?.(listener) ?? {}
    const { local, remote } = socket
    const peer = newPeer({ local, remote, number: this.#nextNumber++ }, listener, principal)
    const connection = new Connection(peer, socket, this, sasl)
    this.#connections.add(connection)
    if (tls !== undefined) {
      const handshakes = this.#handshakes.getOrInsertComputed(
        listener,
        () => new Handshakes(this.#options.clock),
      )
      handshakes.add(connection)
    }
    this.#watchIdle()
    connection.start()
  }

  /** Closes the least recently active connection of the other listeners. */
  #closeOldest(listener: string): void {
    let oldest: Connection | undefined
    for (const connection of this.#connections) {
      if (connection.peer.listener === listener) continue
      if (oldest === undefined || connection.lastActiveMs < oldest.lastActiveMs) oldest = connection
    }
    oldest?.close()
  }

  #hasFreeDescriptor(): boolean {
    const connections = this.#connections.size
    const canOpen = this.#options.network.canOpenSocket(connections)
    if (!canOpen && !this.#hasWarnedOfFileLimit) {
      this.#hasWarnedOfFileLimit = true
      this.#options.logger.warn(
        { connections },
        'Reached the open file limit (ulimit -n); new connections wait until others close',
      )
    }
    return canOpen
  }

  /** Keeps a timer running for the connection that will reach its idle timeout first. */
  #watchIdle(): void {
    if (this.#idleTimer !== undefined || this.#limits.maxIdleMs < 0) return
    const now = this.monotonicMs()
    let oldest = now
    for (const { lastActiveMs } of this.#connections) oldest = Math.min(oldest, lastActiveMs)
    const delayMs = Math.max(MIN_IDLE_CHECK_MS, oldest + this.#limits.maxIdleMs - now)
    this.#idleTimer = this.#options.clock.after(delayMs, () => this.#closeIdle())
  }

  #closeIdle(): void {
    this.#idleTimer = undefined
    const deadline = this.monotonicMs() - this.#limits.maxIdleMs
    for (const connection of [...this.#connections]) {
      if (connection.isIdleSince(deadline)) connection.close()
    }
    if (this.#connections.size > 0 && !this.#isClosed) this.#watchIdle()
  }
}

/** Logs, with a rate limit, why the server has closed connections. */
export class ConnectionLog {
  readonly #limiter: LogRateLimiter
  private readonly logger: Logger

  constructor(logger: Logger, clock: Clock) {
    this.logger = logger
    this.#limiter = new LogRateLimiter(clock, {
      periodMs: WARNING_PERIOD_MS,
      maxMessages: MAX_WARNINGS,
    })
  }

  warn({ connectionId, clientAddress }: Peer, reason: string, message: string): void {
    const allowed = this.#limiter.next(() => `${clientAddress} ${reason}`)
    if (allowed === undefined) return
    const others = allowed.suppressed > 0 ? { othersSince: allowed.suppressed } : {}
    this.logger.warn({ connectionId, reason, ...others }, message)
  }
}
