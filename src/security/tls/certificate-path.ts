import { X509Certificate } from '../../env/keys.ts'
import { rootCertificates } from '../../env/net/tls.ts'
import { extendedKeyUsageOf, SERVER_AUTH } from '../x509/certificate.ts'
import { subjectName } from './distinguished-name.ts'

/**
 * Returns why a server certificate is not trusted, or undefined if it is.
 * @param chain DER certificates, the server's first
 * @param trusted DER certificates; the public root CAs if undefined
 */
export function trustProblem(
  chain: readonly Buffer[],
  trusted: readonly Buffer[] | undefined,
  nowMs: number,
): string | undefined {
  const path = chain.map((each) => new X509Certificate(each))
  const name = subjectName(chain[0]!)
  if (extendedKeyUsageOf(chain[0]!)?.includes(SERVER_AUTH) === false) {
    return `the certificate of ${name} is not valid for server authentication`
  }
  const anchors = (trusted ?? rootCertificates).map((each) => new X509Certificate(each))
  for (const each of path) {
    const outdated = validityProblem(each, nowMs)
    if (outdated !== undefined) return `the certificate of ${subjectName(each.raw)} ${outdated}`
    const isKnown = anchors.some(
      (anchor) =>
        anchor.raw.equals(each.raw) || (each.checkIssued(anchor) && each.verify(anchor.publicKey)),
    )
    if (isKnown) return undefined
  }
  return `the certificate of ${name} is not signed by a CA in the truststore`
}

/** Returns why a certificate is not valid at the given time, or undefined if it is. */
export function validityProblem(
  { validFrom, validTo }: X509Certificate,
  nowMs: number,
): string | undefined {
  if (Date.parse(validTo) < nowMs) return `expired on ${validTo}`
  return Date.parse(validFrom) > nowMs ? `is not valid until ${validFrom}` : undefined
}
