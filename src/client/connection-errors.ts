import { NetworkError } from '../env/net/network.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import type { ClientSecurity } from './authentication.ts'

/**
 * Explains why a connection to a broker failed. Returns undefined for unrelated errors.
 *
 * @param security the settings used for the attempt
 */
export function describeConnectionError(
  error: unknown,
  security?: ClientSecurity,
): string | undefined {
  if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION) {
    return 'the listener does not serve client requests; it may be a controller listener'
  }
  if (!(error instanceof NetworkError)) return undefined
  const { code, message } = error
  const problem = describeCertificateError(error)
  if (problem !== undefined) return problem
  if (code === 'EPROTO' && security?.tls !== undefined) {
    return `${message}; the listener may not use TLS`
  }
  return code === 'ECONNRESET' ? `${message}; ${likelyCause(error, security)}` : message
}

/** Guesses which security mismatch made the listener close the connection. */
function likelyCause({ message }: NetworkError, security: ClientSecurity | undefined): string {
  if (security === undefined)
    return 'the listener may require TLS or SASL: configure them with --command-config'
  if (/before secure TLS/.test(message)) return 'the listener may not use TLS'
  if (security.tls === undefined)
    return 'the listener may require TLS: try security.protocol=SASL_SSL'
  return security.login === undefined
    ? 'the listener may require SASL: try security.protocol=SASL_SSL. If it rejected the client certificate, the broker log has the reason'
    : 'check the broker log for the reason'
}

const UNTRUSTED = 'add the issuing CA to ssl.truststore.location'
/** Suggested fixes by TLS error code. */
const REMEDIES: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'renew the broker certificate',
  DEPTH_ZERO_SELF_SIGNED_CERT:
    `${UNTRUSTED}. If the certificate has the same subject as its CA, OpenSSL treats it as self-signed: ` +
    'reissue it with another subject, or add the certificate itself to the truststore',
  ERR_TLS_CERT_ALTNAME_INVALID:
    'connect with a host name from the certificate, or set ssl.endpoint.identification.algorithm to an empty string',
}
const UNTRUSTED_CODES: ReadonlySet<string> = new Set([
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
])

/** Explains why the server's certificate was rejected. Returns undefined for other errors. */
export function describeCertificateError({ code, message }: NetworkError): string | undefined {
  const remedy = UNTRUSTED_CODES.has(code) ? UNTRUSTED : REMEDIES[code]
  return remedy && `server certificate rejected: ${message}; ${remedy}`
}

/** Explains a disconnect on a connection that had already served other requests. */
export const CLOSED_WITHOUT_RESPONSE =
  'the broker closed the connection without a response, which happens when authentication is required, ' +
  'the API version is unsupported or the request is malformed'
