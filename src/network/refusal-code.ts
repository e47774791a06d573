/** The cause for which the broker has closed a connection. Other causes have only a message. */
export type RefusalCode =
  | 'tls-not-enabled'
  | 'tls-required'
  | 'tls-handshake-failed'
  | 'tls-handshake-abandoned'
  | 'sasl-required'
  | 'authentication-failed'
  | 'unsupported-version'
  | 'unacknowledged-write'
