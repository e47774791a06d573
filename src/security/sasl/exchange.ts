/** An authenticated client. */
export interface Authenticated {
  /** The principal name without its type, such as `alice`. */
  readonly name: string
  /** Whether the client used a delegation token. */
  readonly tokenAuthenticated?: boolean
  /** The remaining lifetime of the credential in ms; unlimited if omitted. */
  readonly lifetimeMs?: number
}

/** The server's response to a SASL token. */
export interface Step {
  readonly challenge: Buffer
  /** Set when the exchange is complete. */
  readonly authenticated?: Authenticated
}

/** The server side of one SASL exchange (Java's `SaslServer`). */
export interface SaslExchange {
  /** @throws SaslError */
  next(token: Buffer): Step | Promise<Step>
}

/** The server side of a SASL mechanism. */
export interface MechanismServer {
  begin(): SaslExchange
}

/** How much the client learns about a failed authentication. */
export type Disclosure =
  /** The error message. */
  | 'message'
  /** Only that the credentials are invalid. More detail would reveal whether the user exists. */
  | 'invalid'
  /** Nothing: the connection is closed. */
  | 'nothing'

/** A failed authentication. Any `cause` has more detail and is only logged. */
export class SaslError extends Error {
  readonly disclosure: Disclosure

  constructor(message: string, disclosure: Disclosure, options?: ErrorOptions) {
    super(message, options)
    this.disclosure = disclosure
    this.name = 'SaslError'
  }
}

/** A SCRAM client has prefixed the server's nonce with its own. */
export class RepeatedNonceError extends SaslError {}

export const authenticationFailed = (message: string): SaslError =>
  new SaslError(message, 'message')
export const invalidCredentials = (message: string): SaslError => new SaslError(message, 'invalid')
export const protocolViolation = (message: string): SaslError => new SaslError(message, 'nothing')

export const NO_TOKEN = Buffer.alloc(0)
