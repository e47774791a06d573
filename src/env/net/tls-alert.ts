import { createCipheriv, createHmac } from 'node:crypto'
import type net from 'node:net'
import type { TLSSocket } from 'node:tls'

/** Alert descriptions (RFC 8446, 6.2). */
export const TlsAlert = {
  BAD_CERTIFICATE: 42,
  CERTIFICATE_EXPIRED: 45,
  CERTIFICATE_UNKNOWN: 46,
  INTERNAL_ERROR: 80,
} as const
export type TlsAlert = (typeof TlsAlert)[keyof typeof TlsAlert]

const FATAL = 2
const RECORD = { alert: 21, applicationData: 23 }
/** The record version of TLS 1.2, which TLS 1.3 also uses. */
const RECORD_VERSION = [3, 3]
const IV_BYTES = 12
const TAG_BYTES = 16
const SECRET = /^SERVER_TRAFFIC_SECRET_0 \w+ (\w+)/

/**
 * Sends a TLS alert to a client whose certificate is rejected after the handshake. OpenSSL would send it, but Node
 * makes OpenSSL accept every certificate and checks it later. Without an alert, clients assume a network failure and
 * keep retrying.
 *
 * Must be constructed before the handshake.
 */
export class TlsAlerts {
  /** The server's application traffic secret (TLS 1.3 only). */
  #secret: Buffer | undefined
  private readonly wire: net.Socket
  private readonly secure: TLSSocket

  constructor(wire: net.Socket, secure: TLSSocket) {
    this.wire = wire
    this.secure = secure
    secure.on('keylog', (line: Buffer) => {
      const hex = SECRET.exec(line.toString('latin1'))?.[1]
      if (hex !== undefined) this.#secret = Buffer.from(hex, 'hex')
    })
  }

  /** Sends an alert. Must be called before anything else is written after the handshake. */
  send(alert: TlsAlert): void {
    // Up to TLS 1.2, the client is still waiting for the server to start encrypting.
    const record =
      this.#secret === undefined
        ? plainAlert(alert)
        : firstRecord(this.secure.getCipher().standardName, this.#secret, Buffer.of(FATAL, alert))
    this.wire.write(record)
  }
}

/** Builds an unencrypted alert record. */
export const plainAlert = (alert: TlsAlert): Buffer =>
  Buffer.of(RECORD.alert, ...RECORD_VERSION, 0, 2, FATAL, alert)

/** Encrypts an alert as the server's first record after the handshake (RFC 8446, 5.2 and 7.3). */
function firstRecord(cipherSuite: string, secret: Buffer, alert: Buffer): Buffer {
  const hash = cipherSuite.endsWith('SHA384') ? 'sha384' : 'sha256'
  const key = expand(hash, secret, 'key', cipherSuite.includes('AES_128') ? 16 : 32)
  const iv = expand(hash, secret, 'iv', IV_BYTES)
  const plain = Buffer.concat([alert, Buffer.of(RECORD.alert)])
  const header = Buffer.of(RECORD.applicationData, ...RECORD_VERSION, 0, plain.length + TAG_BYTES)
  const cipher = cipherSuite.includes('CHACHA20')
    ? createCipheriv('chacha20-poly1305', key, iv, { authTagLength: TAG_BYTES })
    : createCipheriv(key.length === 16 ? 'aes-128-gcm' : 'aes-256-gcm', key, iv)
  cipher.setAAD(header, { plaintextLength: plain.length })
  return Buffer.concat([header, cipher.update(plain), cipher.final(), cipher.getAuthTag()])
}

/** HKDF-Expand-Label (RFC 8446, 7.1), for outputs no longer than one hash. */
function expand(hash: string, secret: Buffer, name: string, bytes: number): Buffer {
  const label = Buffer.from(`tls13 ${name}`)
  const info = [Buffer.of(0, bytes, label.length), label, Buffer.of(0), Buffer.of(1)]
  return createHmac(hash, secret).update(Buffer.concat(info)).digest().subarray(0, bytes)
}
