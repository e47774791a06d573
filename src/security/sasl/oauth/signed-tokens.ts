import {
  createLocalJWKSet,
  errors,
  type JSONWebKeySet,
  type JWTPayload,
  type JWTVerifyGetKey,
  jwtVerify,
} from 'jose'
import { TokenError } from './server.ts'

/** The requirements for a signed token, in addition to a valid signature. */
export interface SignedTokenRules {
  /** The token must name one of these audiences. If empty, it must not name any. */
  readonly audience: readonly string[]
  /** Whether an empty `audience` accepts any audience instead. */
  readonly allowsAnyAudience?: boolean
  readonly issuer: string | null
  readonly clockSkewSeconds: number
}

export const localKeys = (keys: JSONWebKeySet): JWTVerifyGetKey => createLocalJWKSet(keys)

/** @throws TokenError */
export async function verifiedClaims(
  token: string,
  keys: JWTVerifyGetKey,
  { audience, allowsAnyAudience, issuer, clockSkewSeconds }: SignedTokenRules,
  nowMs: number,
): Promise<JWTPayload> {
  try {
    const { payload } = await jwtVerify(token, keys, {
      ...(audience.length > 0 && { audience: [...audience] }),
      ...(issuer !== null && { issuer }),
      clockTolerance: clockSkewSeconds,
      currentDate: new Date(nowMs),
      requiredClaims: ['exp', 'iat'],
    })
    if (audience.length === 0 && !allowsAnyAudience && payload.aud !== undefined) {
      throw new TokenError(
        'the token has an audience, but sasl.oauthbearer.expected.audience is not set',
      )
    }
    return payload
  } catch (error) {
    if (error instanceof TokenError) throw error
    const where = error instanceof errors.JOSEError ? '' : 'cannot retrieve the JWKS: '
    throw new TokenError(`${where}${(error as Error).message}`)
  }
}
