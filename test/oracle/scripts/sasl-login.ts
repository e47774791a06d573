import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { clientProof, saltedPassword } from '../../../src/security/sasl/scram/formulas.ts'
import type { ScramMechanismName } from '../../../src/security/sasl/scram/mechanism.ts'
import { parseServerFirst } from '../../../src/security/sasl/scram/messages.ts'
import { parseLabel } from '../../support/requests/expected-errors.ts'
import type { Session } from '../../support/requests/session.ts'
import { frame, type RequestOutcome } from '../../support/wire-client.ts'
import type { Script } from '../support/script.ts'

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
/** A longer session lifetime comes from a token's expiry, and so depends on the current time. */
const LONG_MS = 600_000

/** One client connection, which collects its responses. */
class SaslConnection {
  readonly outcomes: RequestOutcome[] = []
  private readonly t: Session
  private readonly name: string

  constructor(t: Session, name: string) {
    this.t = t
    this.name = name
  }

  async request(apiKey: number, version: number, body: object): Promise<Buffer> {
    return this.#record(await this.t.connection(this.name).send(apiKey, version, body))
  }

  handshake(mechanism: string, version = 1): Promise<Buffer> {
    return this.request(ApiKey.SaslHandshake, version, { mechanism })
  }

  /** Sends a SASL token, and returns the broker's token. */
  token(token: string | Buffer, version = 2): Promise<Buffer> {
    return this.request(ApiKey.SaslAuthenticate, version, { authBytes: Buffer.from(token) })
  }

  apiVersions(clientSoftwareName = 'oracle'): Promise<Buffer> {
    return this.request(ApiKey.ApiVersions, 4, { clientSoftwareName, clientSoftwareVersion: '1' })
  }

  /** Sends a request that requires authentication. */
  listGroups(): Promise<Buffer> {
    return this.request(ApiKey.ListGroups, 4, {})
  }

  async raw(bytes: string): Promise<void> {
    const client = this.t.connection(this.name)
    await client.write(frame([Buffer.from(bytes)]))
    const response = await client.readFrame(15_000)
    const body = Buffer.isBuffer(response) ? { raw: response } : undefined
    this.#record(body ? { kind: 'response', body, bytes: body.raw } : (response as RequestOutcome))
  }

  #record(response: RequestOutcome): Buffer {
    if (response.kind !== 'response') {
      this.outcomes.push(response)
      return Buffer.alloc(0)
    }
    const { authBytes, sessionLifetimeMs, apiKeys, ...body } = response.body
    const isLong = Number(sessionLifetimeMs) > LONG_MS
    this.outcomes.push({
      ...response,
      body: {
        ...body,
        ...(apiKeys === undefined ? {} : { lists: (apiKeys as object[]).length > 0 }),
        ...(authBytes === undefined ? {} : { token: maskRandomParts(String(authBytes)) }),
        ...(sessionLifetimeMs === undefined
          ? {}
          : { session: isLong ? '<long>' : Number(sessionLifetimeMs) }),
      },
    })
    return (authBytes as Buffer | undefined) ?? Buffer.alloc(0)
  }
}

/** Replaces the random parts of a SCRAM message with placeholders. */
const maskRandomParts = (token: string): string =>
  token
    .replace(/^r=abc[a-z0-9]+,s=[^,]+/, 'r=<nonce>,s=<salt>')
    .replace(/^v=.{20,}/, 'v=<signature>')

type Scenario = (client: SaslConnection) => Promise<unknown>

const requestOrder: Readonly<Record<string, Scenario>> = {
  'a request before authentication [CLOSED]': (client) => client.listGroups(),
  'a token before the handshake [CLOSED]': (client) => client.token(ALICE),
  'successful authentication': async (client) => {
    await client.apiVersions()
    await client.handshake('PLAIN')
    await client.token(ALICE)
    await client.listGroups()
    await client.token(ALICE)
    await client.handshake('PLAIN')
    await client.listGroups()
  },
  'ApiVersions twice [CLOSED]': async (client) => {
    await client.apiVersions()
    await client.apiVersions()
  },
  'an invalid ApiVersions first': async (client) => {
    await client.apiVersions('-')
    await client.apiVersions()
  },
  'ApiVersions after the handshake [ILLEGAL_SASL_STATE]': async (client) => {
    await client.handshake('PLAIN')
    await client.apiVersions()
  },
  'a request after ApiVersions [CLOSED]': async (client) => {
    await client.apiVersions()
    await client.listGroups()
  },
  'a request after the handshake [ILLEGAL_SASL_STATE]': async (client) => {
    await client.handshake('PLAIN')
    await client.listGroups()
  },
  'two handshakes [ILLEGAL_SASL_STATE]': async (client) => {
    await client.handshake('PLAIN')
    await client.handshake('PLAIN')
  },
  'an unsupported mechanism [UNSUPPORTED_SASL_MECHANISM]': (client) => client.handshake('GSSAPI'),
  'a lowercase mechanism [UNSUPPORTED_SASL_MECHANISM]': (client) => client.handshake('plain', 0),
  'a raw token': async (client) => {
    await client.handshake('PLAIN', 0)
    await client.raw(ALICE)
    await client.listGroups()
  },
  'a wrong raw token [CLOSED]': async (client) => {
    await client.handshake('PLAIN', 0)
    await client.raw('\0alice\0wrong')
  },
  'a raw token first [CLOSED]': (client) => client.raw(ALICE),
  'an empty frame first [CLOSED]': (client) => client.raw(''),
  'an old SaslAuthenticate': async (client) => {
    await client.handshake('PLAIN')
    await client.token(ALICE, 0)
  },
}

const login =
  (mechanism: string, ...tokens: readonly (string | Buffer)[]): Scenario =>
  async (client) => {
    await client.handshake(mechanism)
    for (const token of tokens) await client.token(token)
  }

const plainScenarios: Readonly<Record<string, Scenario>> = {
  'a wrong password [SASL_AUTHENTICATION_FAILED]': login('PLAIN', '\0alice\0wrong'),
  'an unknown user [SASL_AUTHENTICATION_FAILED]': login('PLAIN', '\0carol\0wrong'),
  'no user [SASL_AUTHENTICATION_FAILED]': login('PLAIN', '\0\0secret'),
  'no password [SASL_AUTHENTICATION_FAILED]': login('PLAIN', '\0alice\0'),
  'two parts [SASL_AUTHENTICATION_FAILED]': login('PLAIN', 'alice\0alice-secret'),
  'four parts [SASL_AUTHENTICATION_FAILED]': login('PLAIN', `${ALICE}\0`),
  'six parts [SASL_AUTHENTICATION_FAILED]': login('PLAIN', '\0a\0b\0c\0d\0e'),
  'an empty token [SASL_AUTHENTICATION_FAILED]': login('PLAIN', ''),
  'invalid UTF-8 [SASL_AUTHENTICATION_FAILED]': login(
    'PLAIN',
    Buffer.from([0, 0xff, 0xfe, 0, 0x61]),
  ),
  "the user's own authorization id [NONE]": login('PLAIN', `alice${ALICE}`),
  'for another user [SASL_AUTHENTICATION_FAILED]': login('PLAIN', `bob${ALICE}`),
  'for another user, with a wrong password [SASL_AUTHENTICATION_FAILED]': login(
    'PLAIN',
    'bob\0alice\0wrong',
  ),
}

/** Overrides for the client-final message of a SCRAM exchange. */
interface FinalMessage {
  readonly bare?: string
  readonly password?: string
  readonly binding?: string
  readonly nonce?: (nonce: string) => string
  readonly change?: (message: string) => string
}

const scram =
  (
    first: string,
    final?: FinalMessage,
    mechanism: ScramMechanismName = 'SCRAM-SHA-256',
  ): Scenario =>
  async (client) => {
    await client.handshake(mechanism)
    const serverFirst = await client.token(first)
    if (final === undefined) return
    const { bare = first.replace(/^n,[^,]*,/, ''), password = PASSWORD, binding = 'n,,' } = final
    const { nonce, ...salt } = parseServerFirst(serverFirst)
    const withoutProof = `c=${Buffer.from(binding).toString('base64')},r=${final.nonce?.(nonce) ?? nonce}`
    const proof = clientProof(mechanism, await saltedPassword(mechanism, password, salt), {
      clientFirstBare: bare,
      serverFirst: serverFirst.toString(),
      clientFinalWithoutProof: withoutProof,
    })
    const message = `${withoutProof},p=${proof.toString('base64')}`
    await client.token(final.change?.(message) ?? message)
  }

const scramScenarios: Readonly<Record<string, Scenario>> = {
  'SHA-256 [NONE]': scram('n,,n=alice,r=abc', {}),
  'SHA-512 [NONE]': scram('n,,n=alice,r=abc', {}, 'SCRAM-SHA-512'),
  'a wrong password [SASL_AUTHENTICATION_FAILED]': scram('n,,n=alice,r=abc', { password: 'wrong' }),
  'an unknown user [SASL_AUTHENTICATION_FAILED]': scram('n,,n=carol,r=abc'),
  'no user [SASL_AUTHENTICATION_FAILED]': scram('n,,n=,r=abc'),
  'a malformed first message [SASL_AUTHENTICATION_FAILED]': scram('hello'),
  'an empty token [SASL_AUTHENTICATION_FAILED]': scram(''),
  'a channel binding [SASL_AUTHENTICATION_FAILED]': scram('p=tls-unique,,n=alice,r=abc'),
  'a possible channel binding [SASL_AUTHENTICATION_FAILED]': scram('y,,n=alice,r=abc'),
  'another binding in the final message': scram('n,,n=alice,r=abc', { binding: 'y,,' }),
  "the user's own authorization id": scram('n,a=alice,n=alice,r=abc', {}),
  'for another user [SASL_AUTHENTICATION_FAILED]': scram('n,a=bob,n=alice,r=abc'),
  "another exchange's nonce [SASL_AUTHENTICATION_FAILED]": scram('n,,n=alice,r=abc', {
    nonce: () => 'abcdef',
  }),
  'a longer nonce [SASL_AUTHENTICATION_FAILED]': scram('n,,n=alice,r=abc', {
    nonce: (nonce) => `x${nonce}`,
  }),
  'an extension': scram('n,,n=alice,r=abc,foo=bar', {}),
  'an extension in the final message': scram('n,,n=alice,r=abc', {
    change: (message) => message.replace(',p=', ',foo=bar,p='),
  }),
  'a reserved attribute, signed [SASL_AUTHENTICATION_FAILED]': scram('n,,m=x,n=alice,r=abc', {}),
  'a reserved attribute, not signed': scram('n,,m=x,n=alice,r=abc', { bare: 'n=alice,r=abc' }),
  'a name that is not ASCII [SASL_AUTHENTICATION_FAILED]': scram('n,,n=\u00e4lice,r=abc'),
  'a name that is not escaped [SASL_AUTHENTICATION_FAILED]': scram('n,,n=al=ice,r=abc'),
  'an unknown delegation token [SASL_AUTHENTICATION_FAILED]': scram(
    'n,,n=alice,r=abc,tokenauth=true',
  ),
  'no delegation token': scram('n,,n=alice,r=abc,tokenauth=false', {}),
  'a malformed final message [SASL_AUTHENTICATION_FAILED]': scram('n,,n=alice,r=abc', {
    change: () => 'hello',
  }),
  'a short proof [CLOSED]': scram('n,,n=alice,r=abc', {
    change: (m) => m.replace(/p=.*/, 'p=YWJj'),
  }),
}

const encodeJson = (value: unknown): string =>
  Buffer.from(JSON.stringify(value)).toString('base64url')
const nowSeconds = Math.floor(Date.now() / 1000)

/** Builds a valid unsigned JWT, with `claims` as overrides. */
function unsigned(claims: object = {}, header: object = { alg: 'none' }): string {
  const good = { sub: 'alice', iat: nowSeconds, exp: nowSeconds + 3600, scope: ['kafka', 'more'] }
  return `${encodeJson(header)}.${encodeJson({ ...good, ...claims })}.`
}

const bearer = (token: string, name = '', extensions = ''): string =>
  `n,${name},\x01auth=Bearer ${token}\x01${extensions}\x01`
/** Sends an OAUTHBEARER message, and replies to an error challenge with `next`. */
const oauth =
  (message: string, next = '\x01'): Scenario =>
  async (client) => {
    await client.handshake('OAUTHBEARER')
    if ((await client.token(message)).length > 0) await client.token(next)
  }
const expired = unsigned({ iat: nowSeconds - 20, exp: nowSeconds - 10 })

const oauthScenarios: Readonly<Record<string, Scenario>> = {
  'a good token [NONE]': oauth(bearer(unsigned())),
  extensions: oauth(bearer(unsigned(), '', 'traceId=123\x01foo=b r\x01')),
  "the user's own authorization id": oauth(bearer(unsigned(), 'a=alice')),
  'for another user [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned(), 'a=bob')),
  'an expired token [SASL_AUTHENTICATION_FAILED]': oauth(bearer(expired)),
  'another token after an expired one': oauth(bearer(expired), bearer(unsigned())),
  'no token after an expired one [SASL_AUTHENTICATION_FAILED]': oauth(bearer(expired), 'hello'),
  'a missing scope [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned({ scope: 'other' }))),
  'one scope as a string': oauth(bearer(unsigned({ scope: 'kafka' }))),
  'two scopes as a string [SASL_AUTHENTICATION_FAILED]': oauth(
    bearer(unsigned({ scope: 'kafka more' })),
  ),
  'a scope that is a number [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned({ scope: 1 }))),
  'a token issued in the future [SASL_AUTHENTICATION_FAILED]': oauth(
    bearer(unsigned({ iat: nowSeconds + 600 })),
  ),
  'no subject [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned({ sub: undefined }))),
  'a numeric subject [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned({ sub: 5 }))),
  'a blank subject [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned({ sub: ' ' }))),
  'a boolean subject': oauth(bearer(unsigned({ sub: true }))),
  'no expiration [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned({ exp: undefined }))),
  'an expiration as a string [SASL_AUTHENTICATION_FAILED]': oauth(
    bearer(unsigned({ exp: String(nowSeconds + 600) })),
  ),
  'a signed token [SASL_AUTHENTICATION_FAILED]': oauth(
    bearer(`${unsigned({}, { alg: 'HS256' })}abc`),
  ),
  'a malformed JWT [SASL_AUTHENTICATION_FAILED]': oauth(bearer('abc')),
  'no algorithm [CLOSED]': oauth(bearer(unsigned({}, {}))),
  'invalid JSON [SASL_AUTHENTICATION_FAILED]': oauth(bearer('YWJj.YWJj.')),
  'another scheme [CLOSED]': oauth(bearer(unsigned()).replace('Bearer', 'Basic')),
  'no authorization [SASL_AUTHENTICATION_FAILED]': oauth('n,,\x01foo=bar\x01\x01'),
  'two authorizations [SASL_AUTHENTICATION_FAILED]': oauth(bearer(unsigned(), '', 'auth=x\x01')),
  'a malformed message [SASL_AUTHENTICATION_FAILED]': oauth('hello'),
  'an error acknowledgement without an error [SASL_AUTHENTICATION_FAILED]': oauth('\x01'),
}

const reauthenticate =
  (mechanism: string, token: string, first = ALICE): Scenario =>
  async (client) => {
    await login('PLAIN', first)(client)
    await client.handshake(mechanism)
    await client.token(token)
    await client.listGroups()
  }

const reauthentications: Readonly<Record<string, Scenario>> = {
  'the same user': async (client) => {
    await reauthenticate('PLAIN', ALICE)(client)
    // A second re-authentication follows too soon after the first.
    await client.handshake('PLAIN')
    await client.listGroups()
  },
  'another user [CLOSED]': reauthenticate('PLAIN', '\0bob\0bob-secret'),
  'a wrong password [CLOSED]': reauthenticate('PLAIN', '\0alice\0wrong'),
  'another mechanism [CLOSED]': reauthenticate('SCRAM-SHA-256', 'n,,n=alice,r=abc'),
  'an unsupported mechanism [CLOSED]': reauthenticate('GSSAPI', ''),
  'a request before the token [ILLEGAL_SASL_STATE]': async (client) => {
    await login('PLAIN', ALICE)(client)
    await client.handshake('PLAIN')
    await client.listGroups()
  },
  'a raw token': async (client) => {
    for (const _ of [1, 2]) {
      await client.handshake('PLAIN', 0)
      await client.raw(ALICE)
    }
    await client.listGroups()
  },
}

/** Records each response under its scenario's name. An expected error applies to the last one. */
async function runScenarios(
  t: Session,
  category: string,
  scenarios: Readonly<Record<string, Scenario>>,
): Promise<void> {
  for (const [name, scenario] of Object.entries(scenarios)) {
    const title = `${category}: ${name}`
    const { label } = parseLabel(title)
    const client = new SaslConnection(t, label)
    await scenario(client)
    for (const outcome of client.outcomes.slice(0, -1)) t.record(label, outcome)
    t.record(title, client.outcomes.at(-1)!)
  }
}

/** Creates SCRAM credentials for alice. */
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

/** Valid and invalid SASL exchanges for each mechanism. */
export const saslLogin: Script = {
  name: 'sasl-login',
  config,
  async run(t) {
    await addUser(t)
    await runScenarios(t, 'request order', requestOrder)
    await runScenarios(t, 'PLAIN', plainScenarios)
    await runScenarios(t, 'SCRAM', scramScenarios)
    await runScenarios(t, 'OAUTHBEARER', oauthScenarios)
  },
}

/** Re-authentication on an existing connection (KIP-368). */
export const saslReauthentication: Script = {
  name: 'sasl-reauthentication',
  config: { ...config, 'connections.max.reauth.ms': '60000' },
  run: (t) => runScenarios(t, 're-authentication', reauthentications),
}
