import { createHmac, timingSafeEqual } from '../env/crypto.ts'
import type { Random } from '../env/random.ts'
import type { Clock } from '../env/time/clock.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { RecordData } from '../metadata/record.ts'
import type { CreateDelegationTokenRequest } from '../protocol/schema/create-delegation-token.ts'
import type { ScramCredential, TokenLookup } from './sasl/credentials.ts'
import { randomText, scramCredential } from './sasl/scram/formulas.ts'
import { ScramMechanism, type ScramMechanismName } from './sasl/scram/mechanism.ts'

export type DelegationToken = RecordData<'DelegationTokenRecord'>

/**
 * Computes a token's HMAC, which is its password. Each node derives it, so the log never contains it.
 * @param secretKey `delegation.token.secret.key`
 */
export function tokenHmac(secretKey: string, tokenId: string): Buffer {
  return createHmac('sha512', secretKey).update(tokenId).digest()
}

export function tokenOfHmac(
  tokens: Iterable<DelegationToken>,
  secretKey: string,
  hmac: Buffer,
): DelegationToken | undefined {
  for (const token of tokens) {
    const expected = tokenHmac(secretKey, token.tokenId)
    if (expected.length === hmac.length && timingSafeEqual(expected, hmac)) return token
  }
  return undefined
}

export const hasExpired = (token: DelegationToken, nowMs: number): boolean =>
  token.maxTimestamp < nowMs || token.expirationTimestamp < nowMs

/** Returns the owner's principal: the requester, unless the request names another owner (KIP-373). */
export function tokenOwner(
  { ownerPrincipalType, ownerPrincipalName }: CreateDelegationTokenRequest,
  requester: string,
): string {
  return ownerPrincipalName ? `${ownerPrincipalType}:${ownerPrincipalName}` : requester
}

export interface TokenLookupOptions {
  /** `delegation.token.secret.key`; null disables delegation tokens. */
  readonly secretKey: string | null
  /** Returns undefined until the metadata is loaded. */
  readonly image: () => MetadataImage | undefined
  readonly clock: Clock
  readonly random: Random
}

/**
 * Creates the lookup for token authentication: the token id is the user name, and the Base64 HMAC is the
 * password.
 */
export function tokenLookup({ secretKey, image, clock, random }: TokenLookupOptions): TokenLookup {
  if (!secretKey) return () => undefined
  /** Derived on first use and released with the token. */
  const credentials = new WeakMap<DelegationToken, Map<ScramMechanismName, ScramCredential>>()
  const credentialOf = (token: DelegationToken, mechanism: ScramMechanismName): ScramCredential => {
    const cache = credentials.getOrInsertComputed(token, () => new Map())
    let credential = cache.get(mechanism)
    if (credential === undefined) {
      const password = tokenHmac(secretKey, token.tokenId).toString('base64')
      const salt = Buffer.from(randomText(random))
      const iterations = ScramMechanism[mechanism].minIterations
      credential = scramCredential(mechanism, password, { salt, iterations })
      cache.set(mechanism, credential)
    }
    return credential
  }
  return (mechanism, tokenId) => {
    const token = image()?.security.delegationTokens.get(tokenId)
    const nowMs = clock.now()
    if (token === undefined || hasExpired(token, nowMs)) return undefined
    const lifetimeMs = token.expirationTimestamp - nowMs
    return { owner: token.owner, credential: credentialOf(token, mechanism), lifetimeMs }
  }
}
