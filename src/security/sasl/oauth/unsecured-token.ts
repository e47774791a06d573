import { ConfigException } from '../../../metadata/config/config-exception.ts'
import type { JaasOptions } from '../jaas-config.ts'

const PREFIX = 'unsecuredLogin'
const LIFETIME_SECONDS = 3600
const RESERVED = ['iat', 'exp']

/** A token that the client creates itself. */
export interface UnsecuredToken {
  readonly token: string
  /** SASL extensions to send with the token. */
  readonly extensions: ReadonlyMap<string, string>
}

/**
 * Creates an unsigned token, as Kafka clients do by default.
 * @param options the login module options, such as `unsecuredLoginStringClaim_sub`
 * @throws ConfigException
 */
export function unsecuredToken(options: JaasOptions, nowMs: number): UnsecuredToken {
  const option = (name: string) => options.get(`${PREFIX}${name}`)?.trim() || undefined
  const claims = new Map<string, unknown>([
    ['exp', nowMs / 1000 + Number(option('LifetimeSeconds') ?? LIFETIME_SECONDS)],
    ['iat', nowMs / 1000],
    ...claimsOf(options, 'StringClaim_', (text) => text),
    ...claimsOf(options, 'NumberClaim_', Number),
    // The first character is the delimiter.
    ...claimsOf(options, 'ListClaim_', (text) => text.slice(1).split(text.slice(0, 1))),
  ])
  const principal = option('PrincipalClaimName') ?? 'sub'
  if (!claims.get(principal)) {
    throw new ConfigException(
      `The OAUTHBEARER login module is missing the ${PREFIX}StringClaim_${principal} option`,
    )
  }
  const parts = [{ alg: 'none' }, Object.fromEntries(claims)].map((part) =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  )
  return {
    token: `${parts.join('.')}.`,
    extensions: new Map(claimsOf(options, 'Extension_', (text) => text)),
  }
}

function claimsOf<T>(options: JaasOptions, kind: string, read: (text: string) => T): [string, T][] {
  const prefix = `${PREFIX}${kind}`
  return [...options].flatMap(([name, text]): [string, T][] => {
    if (!name.startsWith(prefix) || name === prefix) return []
    const claim = name.slice(prefix.length)
    if (!RESERVED.includes(claim)) return [[claim, read(text)]]
    throw new ConfigException(`Cannot explicitly set the '${claim}' claim`)
  })
}
