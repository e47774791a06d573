import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { protocolViolation } from '../exchange.ts'
import type { JaasOptions } from '../jaas-config.ts'
import { type TokenClaims, TokenError, type TokenValidator } from './server.ts'

const PREFIX = 'unsecuredValidator'
const SCOPE_ITEM = /^[\x21\x23-\x5b\x5d-\x7e]+$/

interface Rules {
  readonly principalClaim: string
  readonly scopeClaim: string
  readonly requiredScope: readonly string[]
  readonly clockSkewMs: number
}

type Claims = Readonly<Record<string, unknown>>

/**
 * Creates a validator for unsigned tokens (`alg: none`), which is Kafka's default. For development only:
 * anyone can forge such a token.
 * @param options the login module options, such as `unsecuredValidatorPrincipalClaimName`
 * @throws ConfigException
 */
export function unsecuredValidator(options: JaasOptions, now: () => number): TokenValidator {
  const rules = rulesOf(options)
  return { validate: (token) => validate(token, rules, now()) }
}

function rulesOf(options: JaasOptions): Rules {
  const option = (name: string) => options.get(`${PREFIX}${name}`)?.trim() ?? ''
  const requiredScope = option('RequiredScope').split(' ').filter(Boolean)
  const wrong = requiredScope.find((item) => !SCOPE_ITEM.test(item))
  if (wrong !== undefined) throw new ConfigException(`Invalid scope value: ${wrong}`)
  const skew = option('AllowableClockSkewMs')
  if (!/^\d*$/.test(skew)) {
    throw new ConfigException(
      `${PREFIX}AllowableClockSkewMs must be a non-negative integer, but is ${skew}`,
    )
  }
  return {
    principalClaim: option('PrincipalClaimName') || 'sub',
    scopeClaim: option('ScopeClaimName') || 'scope',
    requiredScope,
    clockSkewMs: Number(skew),
  }
}

/** @throws TokenError, SaslError */
function validate(token: string, rules: Rules, nowMs: number): TokenClaims {
  const claims = claimsOf(token)
  const scope = scopeOf(claims[rules.scopeClaim])
  const expiresAt = numberOf(claims, 'exp')
  if (expiresAt === undefined) throw new TokenError('the token has no expiration time')
  const principalName = claims[rules.principalClaim]
  if (typeof principalName !== 'string' || principalName.trim() === '') {
    throw new TokenError(`the token has no principal in claim ${rules.principalClaim}`)
  }
  const issuedAt = numberOf(claims, 'iat')
  if (issuedAt !== undefined && 1000 * issuedAt > nowMs + rules.clockSkewMs) {
    throw new TokenError('the token was issued in the future')
  }
  if (nowMs - rules.clockSkewMs >= 1000 * expiresAt) throw new TokenError('the token has expired')
  if (issuedAt !== undefined && expiresAt <= issuedAt) {
    throw new TokenError('the token expires before its issue time')
  }
  if (!rules.requiredScope.every((item) => scope.includes(item))) {
    throw new TokenError('the token lacks a required scope', `[${rules.requiredScope.join(', ')}]`)
  }
  return { principalName, expiresAtMs: Math.round(1000 * expiresAt) }
}

function claimsOf(token: string): Claims {
  const [header, claims, signature, ...more] = token.split('.')
  if (header === '' || !claims || signature === undefined || more.length > 0) {
    throw new TokenError('the token does not have three parts')
  }
  const { alg } = objectOf(header!)
  const values = objectOf(claims)
  // Kafka throws here before it can send a response.
  if (alg === undefined) throw protocolViolation('the token has no algorithm')
  if (alg !== 'none' || signature !== '')
    throw new TokenError('the token is signed, but the listener expects unsecured tokens')
  return values
}

/** Decodes a Base64 JSON object into Kafka's claim types: numbers, lists and strings. */
function objectOf(part: string): Claims {
  let value: unknown
  try {
    value = JSON.parse(Buffer.from(part, 'base64url').toString())
  } catch {
    throw new TokenError('the token is not valid JSON')
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return {}
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [
      name,
      Array.isArray(member)
        ? member.map(textOf)
        : typeof member === 'number'
          ? member
          : textOf(member),
    ]),
  )
}

/** Jackson's `asText`. */
const textOf = (value: unknown): string =>
  typeof value === 'object' && value !== null ? '' : String(value)

function numberOf(claims: Claims, name: string): number | undefined {
  const value = claims[name]
  if (value === undefined || typeof value === 'number') return value
  throw new TokenError(`claim ${name} is not a number`)
}

/** A string is a single scope, even if it contains spaces. */
function scopeOf(value: unknown): readonly string[] {
  if (value === undefined) return []
  if (typeof value === 'number') throw new TokenError('the scope is a number')
  return [value].flat().map((item) => String(item).trim())
}
