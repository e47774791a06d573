import { NetworkError } from '../env/net/network.ts'
import type { Clock, Timer } from '../env/time/clock.ts'
import { Scheduler } from '../env/time/scheduler.ts'
import type { Connection } from './connection.ts'

/** The TLS handshake timeout in ms. Kafka waits for `connections.max.idle.ms`. */
const MAX_HANDSHAKE_MS = 60_000
/** The timeout in ms while other clients are waiting. */
const CONTENDED_HANDSHAKE_MS = 5000
const CHECK_INTERVAL_MS = 250
/** Estimated CPU time of a handshake, in ms. Node spends it after the task that starts it has returned. */
const HANDSHAKE_COST_MS = 2
/**
 * Maximum number of handshakes in progress. Each holds about 60 KB. With a lower limit, stalled handshakes would
 * time out much more slowly than the CPU can start new ones, and would delay other clients.
 */
export const MAX_ACTIVE_HANDSHAKES = 2000

/** Starts the TLS handshakes of a listener in FIFO order, and limits their duration, CPU time and memory. */
export class Handshakes {
  /** Accept times of the unsecured connections, oldest first. The connection limits bound their number. */
  readonly #accepted = new Map<Connection, number>()
  readonly #waiting = new Map<Connection, () => void>()
  /** Start times, oldest first. */
  readonly #active = new Map<Connection, number>()
  #timer: Timer | undefined
  private readonly clock: Clock
  private readonly scheduler: Pick<Scheduler, 'defer'>

  constructor(clock: Clock, scheduler: Pick<Scheduler, 'defer'> = new Scheduler()) {
    this.clock = clock
    this.scheduler = scheduler
  }

  /** Starts the timeout of a new connection. */
  add(connection: Connection): void {
    this.#accepted.set(connection, this.clock.monotonicMs())
    this.#timer ??= this.clock.after(CHECK_INTERVAL_MS, () => this.#closeExpired())
  }

  /** Calls `start` when a slot is free, unless the connection is removed first. */
  enqueue(connection: Connection, start: () => void): void {
    if (!this.#accepted.has(connection)) return
    this.#waiting.set(connection, start)
    this.#scheduleNext()
  }

  isActive(connection: Connection): boolean {
    return this.#active.has(connection)
  }

  /** Reports that a handshake has completed or its connection has closed. */
  remove(connection: Connection): void {
    const wasFull = this.#excess > 0
    this.#waiting.delete(connection)
    if (this.#active.delete(connection) && wasFull) this.#scheduleNext()
    if (!this.#accepted.delete(connection) || this.#accepted.size > 0) return
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /** Closes the oldest unsecured connection if it has exceeded the shorter timeout, and returns whether it had. */
  closeOldest(): boolean {
    return this.#expireOldest(this.#accepted, CONTENDED_HANDSHAKE_MS)
  }

  /** The number of waiting handshakes that have no slot. */
  get #excess(): number {
    return this.#active.size + this.#waiting.size - MAX_ACTIVE_HANDSHAKES
  }

  #scheduleNext(): void {
    this.scheduler.defer(() => {
      const [next] = this.#waiting
      if (next === undefined || this.#active.size >= MAX_ACTIVE_HANDSHAKES) return
      const [connection, start] = next
      this.#waiting.delete(connection)
      this.#active.set(connection, this.clock.monotonicMs())
      start()
    }, HANDSHAKE_COST_MS)
  }

  #closeExpired(): void {
    this.#timer = this.clock.after(CHECK_INTERVAL_MS, () => this.#closeExpired())
    while (this.#expireOldest(this.#accepted, MAX_HANDSHAKE_MS));
    while (this.#excess > 0 && this.#expireOldest(this.#active, CONTENDED_HANDSHAKE_MS));
  }

  #expireOldest([oldest]: ReadonlyMap<Connection, number>, timeoutMs: number): boolean {
    if (oldest === undefined || this.clock.monotonicMs() - oldest[1] < timeoutMs) return false
    const [connection] = oldest
    if (this.#active.has(connection)) {
      const reason = `timed out after ${timeoutMs} ms`
      connection.onInsecure(new NetworkError('ERR_TLS_HANDSHAKE_TIMEOUT', reason))
    }
    this.remove(connection)
    connection.close()
    return true
  }
}

/** Node's clients reject a certificate in this way, without an alert. A client that exits can look the same. */
export const ABANDONED_HANDSHAKE = 'SSL handshake failed: the client disconnected before its end'

/** Explanations and remedies for Node's handshake error codes. */
const REASONS: Readonly<Record<string, string>> = {
  ERR_SSL_HTTP_REQUEST:
    'the client sent an HTTP request to a Kafka TLS listener: the control API is on ' +
    "the console's port",
  ERR_SSL_WRONG_VERSION_NUMBER:
    'the client sent plaintext to a TLS listener: enable TLS in the client ' +
    '(security.protocol=SSL or SASL_SSL, or ssl: true)',
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE:
    'the client sent no certificate (it may have none signed by a CA in the truststore), but ' +
    'ssl.client.auth=required',
  ERR_SSL_NO_SHARED_CIPHER:
    'no cipher suites in common; check ssl.cipher.suites and that the listener has a certificate',
  ERR_SSL_UNSUPPORTED_PROTOCOL: 'the client supports no TLS version in ssl.enabled.protocols',
  CERT_HAS_EXPIRED: 'the client certificate has expired',
  CERT_SUBJECT_IS_ISSUER:
    'the client certificate has the same subject as its CA and no key identifiers, so OpenSSL treats it as ' +
    'self-signed: reissue it with another subject, or add the certificate itself to the truststore',
  CERT_NOT_YET_VALID: 'the client certificate is not yet valid',
}
const REJECTED_BY_CLIENT =
  /ALERT_(UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_UNKNOWN|CERTIFICATE_EXPIRED)/
const UNTRUSTED_ISSUER = /^(UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_)/

/** Describes a handshake failure for the log. */
export function handshakeFailure({ code, message }: NetworkError): string {
  const known = REASONS[code]
  if (known !== undefined) return known
  if (REJECTED_BY_CLIENT.test(code)) {
    return `the client does not trust this listener's certificate: add the CA to its truststore, and connect to a host name that is in the certificate (${code})`
  }
  if (UNTRUSTED_ISSUER.test(code))
    return `the client certificate is not signed by a CA in the truststore (${code})`
  return `${code}: ${message.trim()}`
}
