import type { ConnectionOptions, SecureContext } from 'node:tls'

/** The TLS configuration of an outgoing connection. */
export interface TlsClient {
  readonly context: () => SecureContext
  /** Whether the server's certificate must match the host name or address. */
  readonly checksHost: boolean
  /** Whether a trusted CA must have issued the server's certificate (default: true). */
  readonly checksIssuer?: boolean
  readonly advice?: TlsAdvice
}

/** The words with which an error refers to the user's own settings. */
export interface TlsAdvice {
  /** The setting that names the trusted CAs. */
  readonly trust: string
  /** The change that disables the host name check, if there is one. */
  readonly skipHostCheck?: string
  /** The property or the option that contains these settings. */
  readonly place?: string
}

export function verificationOptions(tls: TlsClient): ConnectionOptions {
  return {
    secureContext: tls.context(),
    ...(!tls.checksHost && { checkServerIdentity: () => undefined }),
    ...(tls.checksIssuer === false && { rejectUnauthorized: false }),
  }
}
