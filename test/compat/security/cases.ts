import {
  CLOSED_TOPIC,
  type Installation,
  type Listener,
  OPEN_GROUP,
  OPEN_TOPIC,
  PASSWORDS,
  storeOf,
  usesTls,
} from './installation.ts'
import { type Claims, Issuer, unsignedToken, validForOneHour } from './tokens.ts'

/**
 * A security test case: connect with these settings, then produce a record, or consume one if a
 * group is set.
 */
export interface Case {
  readonly name: string
  readonly bootstrap: string
  /** Paths of PEM files. */
  readonly tls?: {
    readonly authority: string
    readonly certificate?: string
    readonly key?: string
    /** The key and the certificate in one file. */
    readonly store?: string
  }
  readonly mechanism?: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER'
  readonly username?: string
  readonly password?: string
  readonly token?: string
  readonly topic: string
  readonly group?: string
  /** Time after which the result is `nothing`. */
  readonly timeoutMs: number
}

const { alice, bob } = PASSWORDS
const HOUR_S = 3600
const TIMEOUT_MS = 30_000
/** Timeout for cases in which the client may get no response. */
const NO_RESPONSE_TIMEOUT_MS = 10_000

export function createCases({ ports, write, issuer, ...authorities }: Installation): Case[] {
  const authority = write('authority.pem', authorities.authority.certificate)
  const untrusted = write('untrusted.pem', authorities.untrusted.certificate)
  const at = (listener: Listener, overrides: Partial<Case> = {}) => ({
    bootstrap: `127.0.0.1:${ports[listener]}`,
    topic: OPEN_TOPIC,
    timeoutMs: TIMEOUT_MS,
    ...(usesTls(listener) && { tls: { authority } }),
    ...overrides,
  })
  const nowS = Math.floor(Date.now() / 1000)
  const signed = (claims: Claims, by: Issuer = issuer) => ({
    mechanism: 'OAUTHBEARER' as const,
    username: 'alice',
    token: by.sign(validForOneHour({ sub: 'alice', aud: 'kafka', ...claims })),
  })
  const certificateOf = (by: 'authority' | 'untrusted') => {
    const own = authorities[by].forUser('Alice')
    const tls = {
      authority,
      certificate: write(`${by}-alice.pem`, own.certificate),
      key: write(`${by}-alice.key`, own.key),
      store: write(`${by}-alice.store`, storeOf(own)),
    }
    return { tls }
  }

  const passwords = (['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).flatMap((mechanism) =>
    (['LOGIN', 'SAFE'] as const).flatMap((listener) => {
      const login = { mechanism, username: 'alice', password: alice }
      return [
        [`${mechanism} at ${listener}`, at(listener, login)],
        [`${mechanism} at ${listener}, wrong password`, at(listener, { ...login, password: bob })],
      ] as const
    }),
  )
  const plain = { mechanism: 'PLAIN', username: 'alice', password: alice } as const
  const token = { mechanism: 'OAUTHBEARER', username: 'alice' } as const
  const expired = { iat: nowS - 2 * HOUR_S, exp: nowS - HOUR_S }
  const cases: readonly (readonly [string, Omit<Case, 'name'>])[] = [
    ...passwords,
    [
      'SCRAM-SHA-512 at LOGIN, no such user',
      at('LOGIN', { mechanism: 'SCRAM-SHA-512', username: 'carol', password: bob }),
    ],
    [
      'OAUTHBEARER at LOGIN',
      at('LOGIN', { ...token, token: unsignedToken(validForOneHour({ sub: 'alice' })) }),
    ],
    [
      'OAUTHBEARER at SAFE',
      at('SAFE', { ...token, token: unsignedToken(validForOneHour({ sub: 'alice' })) }),
    ],
    [
      'OAUTHBEARER at LOGIN, expired',
      at('LOGIN', { ...token, token: unsignedToken({ sub: 'alice', ...expired }) }),
    ],
    ['signed token, keys in a file', at('SIGNED', signed({}))],
    ['signed token, keys from a URL', at('FETCHED', signed({}))],
    ['signed token, expired', at('SIGNED', signed(expired))],
    ['signed token, wrong audience', at('SIGNED', signed({ aud: 'others' }))],
    ['signed token, untrusted issuer', at('SIGNED', signed({}, new Issuer('first')))],
    ['mechanism not enabled', at('SIGNED', plain)],
    ['certificate', at('CERTIFICATE', certificateOf('authority'))],
    ['certificate, none', at('CERTIFICATE')],
    ['certificate, untrusted issuer', at('CERTIFICATE', certificateOf('untrusted'))],
    ['unknown authority', at('SAFE', { ...plain, tls: { authority: untrusted } })],
    ['wrong host name', at('ELSEWHERE')],
    [
      'plain text to TLS',
      { ...at('SAFE', plain), tls: undefined, timeoutMs: NO_RESPONSE_TIMEOUT_MS },
    ],
    [
      'TLS to plain text',
      at('LOGIN', { ...plain, tls: { authority }, timeoutMs: NO_RESPONSE_TIMEOUT_MS }),
    ],
    ['topic without an ACL', at('LOGIN', { ...plain, topic: CLOSED_TOPIC })],
    ['user without an ACL', at('LOGIN', { ...plain, username: 'bob', password: bob })],
    ['group', at('SAFE', { ...plain, group: OPEN_GROUP })],
    ['group without an ACL', at('SAFE', { ...plain, group: 'closed' })],
  ]
  return cases.map(([name, rest]) => ({ name, ...rest }))
}
