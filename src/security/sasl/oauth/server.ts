import {
  authenticationFailed,
  type MechanismServer,
  NO_TOKEN,
  SaslError,
  type SaslExchange,
  type Step,
} from '../exchange.ts'
import { parseInitialResponse } from './initial-response.ts'

/** The claims of a valid token. */
export interface TokenClaims {
  readonly principalName: string
  readonly expiresAtMs: number
}

/** A rejected token. */
export class TokenError extends Error {
  readonly scope: string | undefined

  /** @param scope the required scope, which is reported to the client */
  constructor(message: string, scope?: string) {
    super(message)
    this.scope = scope
    this.name = 'TokenError'
  }
}

export interface TokenValidator {
  /** @throws TokenError, SaslError */
  validate(token: string): TokenClaims | Promise<TokenClaims>
}

/**
 * Creates an OAUTHBEARER server (RFC 7628).
 * @param now the clock for token expiry
 */
export const oauthServer = (validator: TokenValidator, now: () => number): MechanismServer => ({
  begin: () => new OAuthExchange(validator, now),
})

/** The client's acknowledgement of an error, which SASL requires to complete the exchange. */
const ACKNOWLEDGED = 0x01

class OAuthExchange implements SaslExchange {
  /** The error that was sent to the client. */
  #error: SaslError | undefined
  private readonly validator: TokenValidator
  private readonly now: () => number

  constructor(validator: TokenValidator, now: () => number) {
    this.validator = validator
    this.now = now
  }

  async next(message: Buffer): Promise<Step> {
    if (this.#error !== undefined && message.length === 1 && message[0] === ACKNOWLEDGED) {
      throw this.#error
    }
    const { token, authorizationId } = parseInitialResponse(message)
    try {
      const { principalName: name, expiresAtMs } = await this.validator.validate(token)
      if (authorizationId !== '' && authorizationId !== name) {
        throw authenticationFailed(
          `Authentication failed: Client requested an authorization id (${authorizationId}) that is different from the token's principal name (${name})`,
        )
      }
      return { challenge: NO_TOKEN, authenticated: { name, lifetimeMs: expiresAtMs - this.now() } }
    } catch (error) {
      if (!(error instanceof TokenError)) throw error
      this.#error = new SaslError(errorText(error), 'message', { cause: error })
      return { challenge: Buffer.from(this.#error.message) }
    }
  }
}

const errorText = ({ scope }: TokenError): string =>
  scope === undefined
    ? '{"status":"invalid_token"}'
    : `{"status":"insufficient_scope", "scope":"${scope}"}`
