import tls, { type SecureContext } from 'node:tls'

export type { SecureContext, SecureContextOptions, SecureVersion } from 'node:tls'
/** Node's TLS functions that do no I/O. */
export { createSecureContext, DEFAULT_CIPHERS, rootCertificates } from 'node:tls'
export type { TlsClient } from './tls-client.ts'

/** `ssl.client.auth`: whether a client certificate is not requested, optional or required. */
export type ClientAuth = 'none' | 'requested' | 'required'

/** The TLS configuration of a listener. */
export interface TlsServer {
  /**
   * Returns the certificates, trusted CAs, protocols and cipher suites. It is called for each connection, so they
   * can change while the port is open.
   */
  readonly context: () => SecureContext
  readonly clientAuth: ClientAuth
}

/** Returns Node's CA certificates and those of the operating system, in PEM format. */
export function systemCertificates(): string[] {
  // Other runtimes can lack this function.
  if (typeof tls.getCACertificates !== 'function') return [...tls.rootCertificates]
  return [...new Set([...tls.getCACertificates('default'), ...tls.getCACertificates('system')])]
}
