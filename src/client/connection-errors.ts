import { NetworkError } from '../env/net/network.ts'
import type { TlsAdvice, TlsClient } from '../env/net/tls-client.ts'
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
  const problem = describeCertificateError(error, security?.tls)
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
    ? 'the listener may require SASL: try security.protocol=SASL_SSL. If it requires a client certificate or rejected yours, the broker log has the reason'
    : 'check the broker log for the reason'
}

const JAVA_ADVICE: TlsAdvice = {
  trust: 'ssl.truststore.location',
  skipHostCheck: 'set ssl.endpoint.identification.algorithm to an empty string',
}
const UNTRUSTED_CODES: ReadonlySet<string> = new Set([
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
])

/** Explains why the server's certificate was rejected. Returns undefined for other errors. */
export function describeCertificateError(
  { code, message }: Pick<NetworkError, 'code' | 'message'>,
  tls?: Pick<TlsClient, 'advice'>,
): string | undefined {
  const remedy = remedyOf(code, tls?.advice ?? JAVA_ADVICE)
  return remedy && `server certificate rejected: ${message}; ${remedy}`
}

function remedyOf(code: string, { trust, skipHostCheck, place }: TlsAdvice): string | undefined {
  const where = place === undefined ? '' : ` in ${place}`
  const untrusted = `add the issuing CA to ${trust}${where}`
  switch (code) {
    case 'CERT_HAS_EXPIRED':
    case 'CERT_REVOKED':
      return 'renew the server certificate'
    case 'UNABLE_TO_GET_CRL':
    case 'CRL_HAS_EXPIRED':
      return 'ssl.crl.location needs a current revocation list of each CA in the chain'
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
      return (
        `${untrusted}. If the certificate has the same subject as its CA, OpenSSL treats it as self-signed: ` +
        'reissue it with another subject, or add the certificate itself to the truststore'
      )
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return `connect with a host name from the certificate${skipHostCheck ? `, or ${skipHostCheck}${where}` : ''}`
    default:
      return UNTRUSTED_CODES.has(code) ? untrusted : undefined
  }
}

/** Explains a disconnect on a connection that had already served other requests. */
export const CLOSED_WITHOUT_RESPONSE =
  'the broker closed the connection without a response, which happens when authentication is required, ' +
  'the API version is unsupported or the request is malformed'
