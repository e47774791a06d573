import type { MetadataImage } from '../../metadata/image.ts'
import { scramKey } from '../../metadata/security-state.ts'
import { ScramMechanism, type ScramMechanismName } from './scram/mechanism.ts'

/** A stored SCRAM credential (RFC 5802). It can verify a password but cannot be used to authenticate. */
export interface ScramCredential {
  readonly salt: Buffer
  readonly storedKey: Buffer
  readonly serverKey: Buffer
  readonly iterations: number
}

/** The data needed to authenticate with a delegation token. */
export interface TokenCredential {
  /** The token owner in Kafka's format, such as `User:alice`. */
  readonly owner: string
  /** Derived from the token's HMAC, which is its password. */
  readonly credential: ScramCredential
  /** The remaining lifetime in ms. */
  readonly lifetimeMs: number
}

/** Looks up the credentials that clients are verified against. */
export interface CredentialSource {
  /** Returns a user's plaintext password, if it is known. */
  password?(user: string): string | undefined
  /** Returns undefined if the user has no credential for the mechanism. */
  scram(mechanism: ScramMechanismName, user: string): ScramCredential | undefined
  /** Returns undefined for an unknown or expired token. */
  token(mechanism: ScramMechanismName, tokenId: string): TokenCredential | undefined
}

/** Looks up delegation tokens. Implemented in `src/security/delegation-tokens.ts`. */
export type TokenLookup = CredentialSource['token']

/** Serves SCRAM credentials and tokens from the metadata log. Finds nothing until the log is loaded. */
export function metadataCredentials(
  image: () => MetadataImage | undefined,
  token: TokenLookup,
): CredentialSource {
  return {
    scram: (mechanism, user) =>
      image()?.security.scramCredentials.get(
        scramKey({ mechanism: ScramMechanism[mechanism].type, name: user }),
      ),
    token,
  }
}
