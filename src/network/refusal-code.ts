/** The cause for which a connection was closed. Other causes have only a message. */
export type RefusalCode =
  | 'tls-not-enabled'
  | 'tls-required'
  | 'tls-handshake-failed'
  | 'tls-handshake-abandoned'
  | 'sasl-required'
  | 'authentication-failed'
  | 'incomplete-request'
  | 'unsupported-version'
  | 'unacknowledged-write'
