import { ApiKey } from '../../../src/protocol/api-keys.js'
import { clientProof, saltedPassword } from '../../../src/security/sasl/scram/formulas.js'
import type { ScramMechanismName } from '../../../src/security/sasl/scram/mechanism.js'
import { parseServerFirst } from '../../../src/security/sasl/scram/messages.js'
import type { Session } from '../../support/requests/session.js'
import { type Answer, frame } from '../../support/wire-client.js'
import type { Script } from '../script.js'

const MODULES = 'org.apache.kafka.common.security'
const JAAS = {
  plain: `${MODULES}.plain.PlainLoginModule required username="admin" password="admin-secret" user_admin="admin-secret" user_alice="alice-secret" user_bob="bob-secret";`,
  'scram-sha-256': `${MODULES}.scram.ScramLoginModule required;`,
  'scram-sha-512': `${MODULES}.scram.ScramLoginModule required;`,
  oauthbearer: `${MODULES}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker" unsecuredValidatorRequiredScope="kafka";`,
}
const ALICE = '\0alice\0alice-secret'
const ADMIN = '\0admin\0admin-secret'
const PASSWORD = 'alice-secret'
/** A session that lasts so long is that of a token, and its end is a time of day. */
const LONG_MS = 600_000

/** One connection, from its first byte to its end. */
class Story {
  constructor(
    private readonly t: Session,
    private readonly name: string,
  ) {}

  async request(apiKey: number, version: number, body: object): Promise<Buffer> {
    return this.#tell(await this.t.connection(this.name).send(apiKey, version, body))
  }

  shake(mechanism: string, version = 1): Promise<Buffer> {
    return this.request(ApiKey.SaslHandshake, version, { mechanism })
  }

  /** @returns what the broker says to the token */
  token(token: string | Buffer, version = 2): Promise<Buffer> {
    return this.request(ApiKey.SaslAuthenticate, version, { authBytes: Buffer.from(token) })
  }

  versions(clientSoftwareName = 'oracle'): Promise<Buffer> {
    return this.request(ApiKey.ApiVersions, 4, { clientSoftwareName, clientSoftwareVersion: '1' })
  }

  /** Something that takes a login. */
  groups(): Promise<Buffer> {
    return this.request(ApiKey.ListGroups, 4, {})
  }

  async raw(bytes: string): Promise<void> {
    const client = this.t.connection(this.name)
    await client.write(frame([Buffer.from(bytes)]))
    const response = await client.readFrame(15_000)
    const body = Buffer.isBuffer(response) ? { raw: response } : undefined
    this.#tell(body ? { kind: 'response', body, bytes: body.raw } : (response as Answer))
  }

  #tell(response: Answer): Buffer {
    if (response.kind !== 'response') {
      this.t.record(this.name, response)
      return Buffer.alloc(0)
    }
    const { authBytes, sessionLifetimeMs, apiKeys, ...body } = response.body
    const isLong = Number(sessionLifetimeMs) > LONG_MS
    this.t.record(this.name, {
      ...response,
      body: {
        ...body,
        ...(apiKeys === undefined ? {} : { lists: (apiKeys as object[]).length > 0 }),
        ...(authBytes === undefined ? {} : { token: withoutChance(String(authBytes)) }),
        ...(sessionLifetimeMs === undefined
          ? {}
          : { session: isLong ? '<long>' : Number(sessionLifetimeMs) }),
      },
    })
    return (authBytes as Buffer | undefined) ?? Buffer.alloc(0)
  }
}

/** A token of SCRAM without what is drawn for it. */
const withoutChance = (token: string): string =>
  token
    .replace(/^r=abc[a-z0-9]+,s=[^,]+/, 'r=<nonce>,s=<salt>')
    .replace(/^v=.{20,}/, 'v=<signature>')

type Tell = (story: Story) => Promise<unknown>

const inOrder: Readonly<Record<string, Tell>> = {
  'a request before the login': (s) => s.groups(),
  'a token before the mechanism': (s) => s.token(ALICE),
  'a login': async (s) => {
    await s.versions()
    await s.shake('PLAIN')
    await s.token(ALICE)
    await s.groups()
    await s.token(ALICE)
    await s.shake('PLAIN')
    await s.groups()
  },
  'versions twice': async (s) => {
    await s.versions()
    await s.versions()
  },
  'versions of a nameless client first': async (s) => {
    await s.versions('-')
    await s.versions()
  },
  'versions after the mechanism': async (s) => {
    await s.shake('PLAIN')
    await s.versions()
  },
  'a request after versions': async (s) => {
    await s.versions()
    await s.groups()
  },
  'a request after the mechanism': async (s) => {
    await s.shake('PLAIN')
    await s.groups()
  },
  'two mechanisms': async (s) => {
    await s.shake('PLAIN')
    await s.shake('PLAIN')
  },
  'a mechanism that there is not': (s) => s.shake('GSSAPI'),
  'a mechanism in small letters': (s) => s.shake('plain', 0),
  'a raw token': async (s) => {
    await s.shake('PLAIN', 0)
    await s.raw(ALICE)
    await s.groups()
  },
  'a wrong raw token': async (s) => {
    await s.shake('PLAIN', 0)
    await s.raw('\0alice\0wrong')
  },
  'a raw token first': (s) => s.raw(ALICE),
  'nothing first': (s) => s.raw(''),
  'an old SaslAuthenticate': async (s) => {
    await s.shake('PLAIN')
    await s.token(ALICE, 0)
  },
}

const login =
  (mechanism: string, ...tokens: readonly (string | Buffer)[]): Tell =>
  async (s) => {
    await s.shake(mechanism)
    for (const token of tokens) await s.token(token)
  }

const plain: Readonly<Record<string, Tell>> = {
  'a wrong password': login('PLAIN', '\0alice\0wrong'),
  'an unknown user': login('PLAIN', '\0carol\0wrong'),
  'no user': login('PLAIN', '\0\0secret'),
  'no password': login('PLAIN', '\0alice\0'),
  'two parts': login('PLAIN', 'alice\0alice-secret'),
  'four parts': login('PLAIN', `${ALICE}\0`),
  'six parts': login('PLAIN', '\0a\0b\0c\0d\0e'),
  'an empty token': login('PLAIN', ''),
  'bytes that are no UTF-8': login('PLAIN', Buffer.from([0, 0xff, 0xfe, 0, 0x61])),
  'for oneself': login('PLAIN', `alice${ALICE}`),
  'for somebody else': login('PLAIN', `bob${ALICE}`),
  'for somebody else, with a wrong password': login('PLAIN', 'bob\0alice\0wrong'),
}

/** How a client ends its SCRAM exchange, right or wrong. */
interface Final {
  readonly bare?: string
  readonly password?: string
  readonly binding?: string
  readonly nonce?: (nonce: string) => string
  readonly change?: (message: string) => string
}

const scram =
  (first: string, final?: Final, mechanism: ScramMechanismName = 'SCRAM-SHA-256'): Tell =>
  async (s) => {
    await s.shake(mechanism)
    const said = await s.token(first)
    if (final === undefined) return
    const { bare = first.replace(/^n,[^,]*,/, ''), password = PASSWORD, binding = 'n,,' } = final
    const { nonce, ...salt } = parseServerFirst(said)
    const withoutProof = `c=${Buffer.from(binding).toString('base64')},r=${final.nonce?.(nonce) ?? nonce}`
    const proof = clientProof(mechanism, await saltedPassword(mechanism, password, salt), {
      clientFirstBare: bare,
      serverFirst: said.toString(),
      clientFinalWithoutProof: withoutProof,
    })
    const message = `${withoutProof},p=${proof.toString('base64')}`
    await s.token(final.change?.(message) ?? message)
  }

const scrams: Readonly<Record<string, Tell>> = {
  'SHA-256': scram('n,,n=alice,r=abc', {}),
  'SHA-512': scram('n,,n=alice,r=abc', {}, 'SCRAM-SHA-512'),
  'a wrong password': scram('n,,n=alice,r=abc', { password: 'wrong' }),
  'an unknown user': scram('n,,n=carol,r=abc'),
  'no user': scram('n,,n=,r=abc'),
  'no SCRAM': scram('hello'),
  'an empty token': scram(''),
  'a channel binding': scram('p=tls-unique,,n=alice,r=abc'),
  'a possible channel binding': scram('y,,n=alice,r=abc'),
  'another binding at the end': scram('n,,n=alice,r=abc', { binding: 'y,,' }),
  'for oneself': scram('n,a=alice,n=alice,r=abc', {}),
  'for somebody else': scram('n,a=bob,n=alice,r=abc'),
  "another exchange's nonce": scram('n,,n=alice,r=abc', { nonce: () => 'abcdef' }),
  'a longer nonce': scram('n,,n=alice,r=abc', { nonce: (nonce) => `x${nonce}` }),
  'an extension': scram('n,,n=alice,r=abc,foo=bar', {}),
  'an extension at the end': scram('n,,n=alice,r=abc', {
    change: (message) => message.replace(',p=', ',foo=bar,p='),
  }),
  'what is reserved, signed': scram('n,,m=x,n=alice,r=abc', {}),
  'what is reserved, not signed': scram('n,,m=x,n=alice,r=abc', { bare: 'n=alice,r=abc' }),
  'a name that is not ASCII': scram('n,,n=\u00e4lice,r=abc'),
  'a name that is not escaped': scram('n,,n=al=ice,r=abc'),
  'an unknown delegation token': scram('n,,n=alice,r=abc,tokenauth=true'),
  'no delegation token': scram('n,,n=alice,r=abc,tokenauth=false', {}),
  'no SCRAM at the end': scram('n,,n=alice,r=abc', { change: () => 'hello' }),
  'a short proof': scram('n,,n=alice,r=abc', { change: (m) => m.replace(/p=.*/, 'p=YWJj') }),
}

const coded = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url')
const nowSeconds = Math.floor(Date.now() / 1000)

/** A token that nobody has signed; its claims are good but for `claims`. */
function unsigned(claims: object = {}, header: object = { alg: 'none' }): string {
  const good = { sub: 'alice', iat: nowSeconds, exp: nowSeconds + 3600, scope: ['kafka', 'more'] }
  return `${coded(header)}.${coded({ ...good, ...claims })}.`
}

const bearer = (token: string, name = '', extensions = ''): string =>
  `n,${name},\x01auth=Bearer ${token}\x01${extensions}\x01`
/** With what the client has to say to an error. */
const oauth =
  (message: string, next = '\x01'): Tell =>
  async (s) => {
    await s.shake('OAUTHBEARER')
    if ((await s.token(message)).length > 0) await s.token(next)
  }
const expired = unsigned({ iat: nowSeconds - 20, exp: nowSeconds - 10 })

const oauths: Readonly<Record<string, Tell>> = {
  'a good token': oauth(bearer(unsigned())),
  extensions: oauth(bearer(unsigned(), '', 'traceId=123\x01foo=b r\x01')),
  'for oneself': oauth(bearer(unsigned(), 'a=alice')),
  'for somebody else': oauth(bearer(unsigned(), 'a=bob')),
  'an expired token': oauth(bearer(expired)),
  'another token after an expired one': oauth(bearer(expired), bearer(unsigned())),
  'no token after an expired one': oauth(bearer(expired), 'hello'),
  'a missing scope': oauth(bearer(unsigned({ scope: 'other' }))),
  'one scope as a text': oauth(bearer(unsigned({ scope: 'kafka' }))),
  'two scopes as a text': oauth(bearer(unsigned({ scope: 'kafka more' }))),
  'a scope that is a number': oauth(bearer(unsigned({ scope: 1 }))),
  'a token of the future': oauth(bearer(unsigned({ iat: nowSeconds + 600 }))),
  'no subject': oauth(bearer(unsigned({ sub: undefined }))),
  'a number for a subject': oauth(bearer(unsigned({ sub: 5 }))),
  'a blank subject': oauth(bearer(unsigned({ sub: ' ' }))),
  'true for a subject': oauth(bearer(unsigned({ sub: true }))),
  'no expiration': oauth(bearer(unsigned({ exp: undefined }))),
  'an expiration that is a text': oauth(bearer(unsigned({ exp: String(nowSeconds + 600) }))),
  'a signed token': oauth(bearer(`${unsigned({}, { alg: 'HS256' })}abc`)),
  'no JWT': oauth(bearer('abc')),
  'no algorithm': oauth(bearer(unsigned({}, {}))),
  'no JSON': oauth(bearer('YWJj.YWJj.')),
  'another scheme': oauth(bearer(unsigned()).replace('Bearer', 'Basic')),
  'no authorization': oauth('n,,\x01foo=bar\x01\x01'),
  'two authorizations': oauth(bearer(unsigned(), '', 'auth=x\x01')),
  'no OAUTHBEARER': oauth('hello'),
  'an answer to no error': oauth('\x01'),
}

const again =
  (mechanism: string, token: string, first = ALICE): Tell =>
  async (s) => {
    await login('PLAIN', first)(s)
    await s.shake(mechanism)
    await s.token(token)
    await s.groups()
  }

const reauthentications: Readonly<Record<string, Tell>> = {
  'the same user': async (s) => {
    await again('PLAIN', ALICE)(s)
    // Too soon.
    await s.shake('PLAIN')
    await s.groups()
  },
  'another user': again('PLAIN', '\0bob\0bob-secret'),
  'a wrong password': again('PLAIN', '\0alice\0wrong'),
  'another mechanism': again('SCRAM-SHA-256', 'n,,n=alice,r=abc'),
  'a mechanism that there is not': again('GSSAPI', ''),
  'a request before the token': async (s) => {
    await login('PLAIN', ALICE)(s)
    await s.shake('PLAIN')
    await s.groups()
  },
  'a raw token': async (s) => {
    for (const _ of [1, 2]) {
      await s.shake('PLAIN', 0)
      await s.raw(ALICE)
    }
    await s.groups()
  },
}

async function tellAll(
  t: Session,
  topic: string,
  stories: Readonly<Record<string, Tell>>,
): Promise<void> {
  for (const [name, tell] of Object.entries(stories)) await tell(new Story(t, `${topic}: ${name}`))
}

/** Gives alice a password for SCRAM. */
async function addUser(t: Session): Promise<void> {
  const on = 'admin'
  await t.requestUnrecorded(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' }, { on })
  await t.requestUnrecorded(ApiKey.SaslAuthenticate, 2, { authBytes: Buffer.from(ADMIN) }, { on })
  for (const [index, name] of (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).entries()) {
    const salt = Buffer.from('salt')
    const iterations = 4096
    const salted = await saltedPassword(name, PASSWORD, { salt, iterations })
    const upsertions = [
      { name: 'alice', mechanism: index + 1, iterations, salt, saltedPassword: salted },
    ]
    await t.requestUnrecorded(
      ApiKey.AlterUserScramCredentials,
      0,
      { deletions: [], upsertions },
      { on },
    )
  }
}

const config = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'connection.failed.authentication.delay.ms': '0',
  ...Object.fromEntries(
    Object.entries(JAAS).map(([mechanism, jaas]) => [
      `listener.name.plaintext.${mechanism}.sasl.jaas.config`,
      jaas,
    ]),
  ),
}

/** Everything that a client can say before it has logged in. */
export const saslLogin: Script = {
  name: 'sasl-login',
  config,
  async run(t) {
    await addUser(t)
    await tellAll(t, 'in order', inOrder)
    await tellAll(t, 'PLAIN', plain)
    await tellAll(t, 'SCRAM', scrams)
    await tellAll(t, 'OAUTHBEARER', oauths)
  },
}

/** Clients whose session ends log in again on the same connection (KIP-368). */
export const saslAgain: Script = {
  name: 'sasl-again',
  config: { ...config, 'connections.max.reauth.ms': '60000' },
  run: (t) => tellAll(t, 'again', reauthentications),
}
