import type { RefusalCode } from './refusal-code.ts'

/** The first four bytes of HTTP/1 and HTTP/2 requests. */
const HTTP: ReadonlySet<string> = new Set([
  'GET ',
  'HEAD',
  'POST',
  'PUT ',
  'DELE',
  'OPTI',
  'PATC',
  'CONN',
  'TRAC',
  'PRI ',
])
/** The first two bytes of a TLS handshake record. */
const TLS_HANDSHAKE = 0x1603
const CONTROL_API = "the control API on the console's port"

/** Returns the code for refusing the bytes that should be a request size, if they start a TLS handshake. */
export const foreignProtocolCode = (start: Buffer): RefusalCode | undefined =>
  start.length >= 4 && start.readUInt16BE(0) === TLS_HANDSHAKE ? 'tls-not-enabled' : undefined

/**
 * Recognizes HTTP or TLS in the four bytes that should be a request size, and describes the remedy. Returns
 * undefined for anything else.
 *
 * @param forBrowsers the page that a browser should open instead
 */
export function foreignProtocol(start: Buffer, forBrowsers = CONTROL_API): string | undefined {
  if (HTTP.has(start.toString('latin1', 0, 4))) {
    return `an HTTP request on a Kafka protocol port: use ${forBrowsers}`
  }
  if (foreignProtocolCode(start) === 'tls-not-enabled') {
    return (
      'a TLS handshake on a plaintext listener: disable TLS in the client ' +
      '(security.protocol=PLAINTEXT, or ssl: false)'
    )
  }
  return undefined
}
