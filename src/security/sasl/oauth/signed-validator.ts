import type { JSONWebKeySet } from 'jose'
import { readNamedFile } from '../../../env/disk/host-files.ts'
import { fileURLToPath } from '../../../env/disk/host-paths.ts'
import type { Logger } from '../../../env/logger.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import type { ListenerConfig } from '../../../metadata/config/listener-config.ts'
import { textOrLatin1 } from '../../../util/text.ts'
import { protocolViolation } from '../exchange.ts'
import { type TokenClaims, TokenError, type TokenValidator } from './server.ts'

const URL_SETTING = 'sasl.oauthbearer.jwks.endpoint.url'
const ANY_ISSUER = 'sasl.oauthbearer.allow.unverified.issuer'
const PROTOCOLS = ['file:', 'http:', 'https:']

/**
 * Creates a validator for tokens signed by a key at `sasl.oauthbearer.jwks.endpoint.url` (Kafka's
 * `BrokerJwtValidator`). The JWT library is loaded only when it is needed.
 * @throws ConfigException
 */
export function signedValidator(
  settings: ListenerConfig,
  clock: Clock,
  logger: Logger,
): TokenValidator {
  const url = urlOf(settings.get(URL_SETTING))
  if (url.protocol === 'file:') keysIn(url)
  const hasIssuer = settings.get('sasl.oauthbearer.expected.issuer') !== null
  if (!hasIssuer && settings.originals.has(ANY_ISSUER) && !settings.get(ANY_ISSUER)) {
    throw new ConfigException(`${ANY_ISSUER}=false requires sasl.oauthbearer.expected.issuer`)
  }
  const rules = {
    audience: settings.get('sasl.oauthbearer.expected.audience'),
    allowsAnyAudience: settings.get('sasl.oauthbearer.allow.unverified.audience'),
    issuer: settings.get('sasl.oauthbearer.expected.issuer'),
    clockSkewSeconds: settings.get('sasl.oauthbearer.clock.skew.seconds'),
  }
  const refreshMs = settings.get('sasl.oauthbearer.jwks.endpoint.refresh.ms')
  const remote =
    url.protocol === 'file:'
      ? undefined
      : import('./remote-keys.ts').then(
          ({ RemoteKeys }) => new RemoteKeys(url, refreshMs, clock, logger),
        )
  // Each authentication reports a failure to load the library.
  remote?.then((keys) => keys.prefetch()).catch(() => {})
  return {
    validate: async (token) => {
      const tokens = await import('./signed-tokens.ts')
      // Reread a file for each authentication, so that new keys take effect.
      const keys = (await remote)?.get ?? tokens.localKeys(keysIn(url))
      const claims = await tokens.verifiedClaims(token, keys, rules, clock.now())
      return claimsOf(claims, settings)
    },
  }
}

function claimsOf(
  claims: Readonly<Record<string, unknown>>,
  settings: ListenerConfig,
): TokenClaims {
  requireScopes(claims[settings.get('sasl.oauthbearer.scope.claim.name')])
  const subject = settings.get('sasl.oauthbearer.sub.claim.name')
  const name = claims[subject]
  if (typeof name !== 'string' || name.trim() === '') {
    throw new TokenError(`the token has no principal in claim ${subject}`)
  }
  return { principalName: name.trim(), expiresAtMs: 1000 * (claims.exp as number) }
}

/** Scopes are ignored, but Kafka rejects a token whose scopes it cannot parse. */
function requireScopes(claim: unknown): void {
  const scopes: unknown[] = typeof claim === 'string' || Array.isArray(claim) ? [claim].flat() : []
  const names = scopes.map((scope) => {
    if (typeof scope === 'string') return scope.trim()
    throw protocolViolation('the token has a scope that is not a string')
  })
  if (names.includes('') || new Set(names).size < names.length) {
    throw new TokenError('the token has a duplicate or empty scope')
  }
}

function urlOf(text: string | null): URL {
  if (text === null) {
    throw new ConfigException(`The OAuth configuration option ${URL_SETTING} is required`)
  }
  if (URL.canParse(text) && PROTOCOLS.includes(new URL(text).protocol)) return new URL(text)
  throw new ConfigException(`${URL_SETTING} must be a file, http or https URL, but is ${text}`)
}

/** @throws ConfigException */
function keysIn(url: URL): JSONWebKeySet {
  try {
    return JSON.parse(textOrLatin1(readNamedFile(fileURLToPath(url))))
  } catch (error) {
    throw new ConfigException(`${URL_SETTING}: ${(error as Error).message}`)
  }
}
