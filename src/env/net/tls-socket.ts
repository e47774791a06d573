import type net from 'node:net'
import { TLSSocket } from 'node:tls'
import { RUNTIME } from '../process/runtime.ts'
import {
  type NetworkAddress,
  NetworkError,
  type NetworkSocket,
  type SocketListener,
} from './network.ts'
import { addressesOf, forwardEvents, readBuffered } from './node-socket.ts'
import { RecordGatherer } from './record-gatherer.ts'
import { SocketWriter } from './socket-writer.ts'
import type { ClientAuth, TlsServer } from './tls.ts'
import { plainAlert, TlsAlert, TlsAlerts } from './tls-alert.ts'

/** The first byte of a TLS handshake (RFC 8446, 5.1). */
const HANDSHAKE_RECORD = 22
/** The error for a missing client certificate, with OpenSSL's code. */
const MISSING_CERTIFICATE: NodeJS.ErrnoException = Object.assign(new Error('no certificate'), {
  code: 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE',
})
/** The error for a certificate that OpenSSL takes for self-signed, although another key signed it. */
const SUBJECT_IS_ISSUER: NodeJS.ErrnoException = Object.assign(new Error('subject equals issuer'), {
  code: 'CERT_SUBJECT_IS_ISSUER',
})
const CERTIFICATE_ALERTS: Readonly<Record<string, TlsAlert>> = {
  CERT_HAS_EXPIRED: TlsAlert.CERTIFICATE_EXPIRED,
  [MISSING_CERTIFICATE.code!]: TlsAlert.BAD_CERTIFICATE,
}
/** Error codes for a plaintext client. Node sends it no alert, so the client would assume a network failure. */
const PLAINTEXT_ERRORS: ReadonlySet<string> = new Set([
  'ERR_SSL_WRONG_VERSION_NUMBER',
  'ERR_SSL_HTTP_REQUEST',
])

const UNVERIFIABLE: NodeJS.ErrnoException = Object.assign(
  new Error('this JavaScript runtime cannot verify client certificates'),
  { code: 'ERR_TLS_CERT_VERIFICATION_UNAVAILABLE' },
)

/** The undocumented part of a `TLSSocket` that holds OpenSSL's verification result. */
interface VerifiedSocket {
  readonly _handle?: { verifyError?(): NodeJS.ErrnoException | string | null } | null
}

/**
 * Returns why a client must be rejected after its handshake, or undefined if it is accepted.
 *
 * Node sets `authorized` only on sockets of a `tls.Server`, which cannot take a new `SecureContext` for each
 * connection. So this calls the internal method that `tls.Server` uses. If that method is missing or returns
 * anything unexpected, every client certificate is rejected.
 */
function clientCertificateError(
  secure: TLSSocket,
  clientAuth: ClientAuth,
): NodeJS.ErrnoException | undefined {
  if (clientAuth === 'none') return undefined
  const certificate = secure.getPeerX509Certificate()
  if (certificate === undefined) return clientAuth === 'required' ? MISSING_CERTIFICATE : undefined
  const result = verificationResult(secure)
  if (result === null) return undefined
  if (!result) return UNVERIFIABLE
  const error =
    typeof result === 'string' ? Object.assign(new Error(result), { code: result }) : result
  const isMistaken =
    error.code === 'DEPTH_ZERO_SELF_SIGNED_CERT' && !certificate.verify(certificate.publicKey)
  return isMistaken ? SUBJECT_IS_ISSUER : error
}

/** Returns null if the certificate is trusted, otherwise the error or its code, or undefined if it is unknown. */
function verificationResult(secure: TLSSocket): NodeJS.ErrnoException | string | null | undefined {
  // Bun sets these on every socket.
  if (RUNTIME === 'Bun') return secure.authorized ? null : (secure.authorizationError ?? undefined)
  const handle = (secure as VerifiedSocket)._handle
  const result = typeof handle?.verifyError === 'function' ? handle.verifyError() : undefined
  return RUNTIME === 'Deno' && result === '' ? null : result
}

/** Returns a function that starts TLS on an unread HTTP connection, and destroys it if the client is rejected. */
export const httpsUpgrade =
  ({ context, clientAuth }: TlsServer) =>
  (wire: net.Socket): TLSSocket => {
    const secure = new TLSSocket(wire, {
      isServer: true,
      secureContext: context(),
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: false,
    })
    secure.on('error', () => {})
    secure.once('secure', () => {
      if (clientCertificateError(secure, clientAuth)) secure.destroy()
    })
    return secure
  }

/** The server side of a TLS connection, starting before the handshake. */
export class TlsServerSocket implements NetworkSocket {
  readonly remote: NetworkAddress
  readonly local: NetworkAddress
  #secure: TLSSocket | undefined
  #listener: SocketListener | undefined
  #writer: SocketWriter | undefined
  private readonly wire: net.Socket
  private readonly tls: TlsServer

  constructor(wire: net.Socket, tls: TlsServer) {
    this.wire = wire
    this.tls = tls
    const { remote, local } = addressesOf(wire)
    this.remote = remote
    this.local = local
    wire.setNoDelay(true)
    wire.setKeepAlive(true)
    wire.on('error', () => {})
  }

  get queuedBytes(): number {
    return this.#writer?.queuedBytes ?? 0
  }

  get sentBytes(): number {
    return this.#writer?.sentBytes ?? 0
  }

  start(listener: SocketListener): void {
    if (this.wire.destroyed) {
      listener.onClose()
      return
    }
    this.#listener = listener
    this.wire.once('close', this.#closedEarly)
    // Create no TLS state until the client sends data.
    this.wire.once('readable', () => this.#queueHandshake(listener))
  }

  pause(): void {
    this.#secure?.pause()
  }

  resume(): void {
    this.#secure?.resume()
  }

  write(buffers: readonly Buffer[], done?: () => void): void {
    this.#writer!.write(buffers, done)
  }

  end(): void {
    this.#writer?.end()
  }

  destroy(): void {
    ;(this.#secure ?? this.wire).destroy()
  }

  readonly #closedEarly = (): void => this.#listener!.onClose()

  #queueHandshake(listener: SocketListener): void {
    const { wire } = this
    // Read the data now, because Node emits 'end' only after all earlier data has been read.
    const firstBytes = readBuffered(wire)
    if (firstBytes === null) {
      wire.destroy()
      return
    }
    // Skip the handshake of a client that has disconnected. A plaintext client still goes through it, to be logged.
    const isTls = firstBytes[0] === HANDSHAKE_RECORD
    const drop = () => wire.destroy()
    if (isTls) wire.once('end', drop)
    else wire.unshift(firstBytes)
    const start = (): void => {
      if (wire.destroyed) return
      wire.removeListener('end', drop)
      if (isTls) wire.unshift(firstBytes)
      this.#begin(listener)
    }
    if (listener.onHandshake === undefined) start()
    else listener.onHandshake(start)
  }

  #begin(listener: SocketListener): void {
    this.wire.removeListener('close', this.#closedEarly)
    const secure = this.#startHandshake(listener)
    this.#secure = secure
    this.#writer = new SocketWriter(secure, {
      onDrain: () => listener.onDrain(),
      onFinish: () => secure.end(),
    })
    const gatherer = new RecordGatherer(listener)
    forwardEvents(secure, {
      onData: (bytes) => gatherer.add(bytes),
      onEnd: () => {
        gatherer.flush()
        listener.onEnd()
      },
      onClose: () => {
        gatherer.flush()
        listener.onClose()
      },
    })
  }

  #startHandshake(listener: SocketListener): TLSSocket {
    const { context, clientAuth } = this.tls
    const requestsCertificate = clientAuth !== 'none'
    const secure = new TLSSocket(this.wire, {
      isServer: true,
      secureContext: context(),
      requestCert: requestsCertificate,
      // Otherwise Node closes immediately, and a client that is writing would never learn why.
      rejectUnauthorized: false,
    })
    const alerts = requestsCertificate ? new TlsAlerts(this.wire, secure) : undefined
    let isSettled = false
    let isSecured = false
    const fail = (cause: NodeJS.ErrnoException): void => {
      if (!isSettled) listener.onInsecure?.(new NetworkError(cause.code ?? 'EPROTO', cause.message))
      if (!isSettled && PLAINTEXT_ERRORS.has(cause.code!))
        this.wire.write(plainAlert(TlsAlert.INTERNAL_ERROR))
      isSettled = true
    }
    secure.on('error', fail)
    const end = (): void => {
      if (!isSecured) secure.destroy()
    }
    secure.once('end', end)
    this.wire.once('end', end)
    secure.once('secure', () => {
      const error = clientCertificateError(secure, clientAuth)
      if (error) {
        fail(error)
        alerts!.send(CERTIFICATE_ALERTS[error.code!] ?? TlsAlert.CERTIFICATE_UNKNOWN)
        return
      }
      isSettled = true
      isSecured = true
      listener.onSecured?.(requestsCertificate ? secure.getPeerX509Certificate()?.raw : undefined)
    })
    return secure
  }
}
