import { CONTENDED_HANDSHAKE_MS } from '../env/net/handshake-queue.js'
import type { NetworkError } from '../env/net/network.js'
import type { Clock, Timer } from '../env/time/clock.js'
import type { Connection } from './connection.js'

/** The TLS handshake timeout in ms. Kafka waits for `connections.max.idle.ms`. */
const MAX_HANDSHAKE_MS = 60_000

/**
 * Closes connections whose TLS handshake times out. Pending handshakes count as connections, so `max.connections`
 * and the open file limit bound their number.
 */
export class Handshakes {
  /** Start times, oldest first. */
  readonly #startTimes = new Map<Connection, number>()
  #timer: Timer | undefined

  constructor(private readonly clock: Clock) {}

  begin(connection: Connection): void {
    this.#startTimes.set(connection, this.clock.monotonicMs())
    this.#timer ??= this.clock.after(MAX_HANDSHAKE_MS, () => this.#closeExpired())
  }

  /** Reports that a handshake has completed or its connection has closed. */
  end(connection: Connection): void {
    if (!this.#startTimes.delete(connection) || this.#startTimes.size > 0) return
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /** Frees a connection slot by closing the oldest handshake, if it has exceeded the shorter timeout. */
  closeOldest(): void {
    const [oldest] = this.#startTimes
    if (oldest !== undefined && this.clock.monotonicMs() - oldest[1] >= CONTENDED_HANDSHAKE_MS)
      oldest[0].close()
  }

  #closeExpired(): void {
    this.#timer = undefined
    const now = this.clock.monotonicMs()
    for (const [connection, startMs] of [...this.#startTimes]) {
      const remainingMs = startMs + MAX_HANDSHAKE_MS - now
      if (remainingMs > 0) {
        this.#timer = this.clock.after(remainingMs, () => this.#closeExpired())
        return
      }
      connection.close()
    }
  }
}

/** Explanations and remedies for Node's handshake error codes. */
const REASONS: Readonly<Record<string, string>> = {
  ERR_SSL_HTTP_REQUEST:
    'the client sent an HTTP request to a Kafka TLS listener: the control API is on ' +
    'the port set by --control-port',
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
    return `the client does not trust this listener's certificate: add the CA to its truststore (${code})`
  }
  if (UNTRUSTED_ISSUER.test(code))
    return `the client certificate is not signed by a CA in the truststore (${code})`
  return `${code}: ${message.trim()}`
}
