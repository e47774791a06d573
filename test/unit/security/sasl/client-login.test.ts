import { t } from '#tap'
import { saslAuthenticate } from '../../../../src/broker/api/sasl-authenticate.ts'
import { saslHandshake } from '../../../../src/broker/api/sasl-handshake.ts'
import { LATEST_VERSION } from '../../../../src/client/node-client.ts'
import { SocketTransport } from '../../../../src/client/socket-transport.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { systemNetwork } from '../../../../src/env/net/node-network.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import type { Clock } from '../../../../src/env/time/clock.ts'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.ts'
import { handler } from '../../../../src/network/handler.ts'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../../src/protocol/schema/api-versions.ts'
import { clientLogin } from '../../../../src/security/sasl/client-login.ts'
import type { CredentialSource } from '../../../../src/security/sasl/credentials.ts'
import type { MechanismServer } from '../../../../src/security/sasl/exchange.ts'
import { LOGIN_MODULES } from '../../../../src/security/sasl/jaas-config.ts'
import { oauthServer } from '../../../../src/security/sasl/oauth/server.ts'
import { unsecuredValidator } from '../../../../src/security/sasl/oauth/unsecured-validator.ts'
import { plainServer } from '../../../../src/security/sasl/plain.ts'
import { SaslServer } from '../../../../src/security/sasl/sasl-server.ts'
import { scramCredential } from '../../../../src/security/sasl/scram/formulas.ts'
import { scramServer } from '../../../../src/security/sasl/scram/server.ts'
import { serverWith } from '../../../support/network/server-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'

const SESSION_MS = 60_000
const PASSWORD = 'se,cr=et \u00e4'
const USER = 'al,i=ce'
const random = seededRandom(13)
const salted = { salt: Buffer.from('salt'), iterations: 4096 }

const credentials: CredentialSource = {
  scram: (mechanism, user) =>
    user === USER ? scramCredential(mechanism, PASSWORD, salted) : undefined,
  token: (mechanism, id) =>
    id === 'token'
      ? {
          owner: 'User:bob',
          credential: scramCredential(mechanism, 'hmac', salted),
          lifetimeMs: SESSION_MS,
        }
      : undefined,
}

const recordPrincipal = handler(ApiVersionsRequest, ApiVersionsResponse, {
  handle: ({ peer, apis }) => {
    principals.push(`${peer.principal}${peer.tokenAuthenticated ? ' by token' : ''}`)
    return { errorCode: 0, apiKeys: apis }
  },
  refuse: (_, { code }) => ({ errorCode: code, apiKeys: [] }),
})
const principals: string[] = []

async function nodeWith(t: Teardown, clock: Clock) {
  const now = () => clock.now()
  const servers: Record<string, MechanismServer> = {
    PLAIN: plainServer((user) => (user === USER ? PASSWORD : undefined)),
    'SCRAM-SHA-256': scramServer('SCRAM-SHA-256', credentials, random),
    'SCRAM-SHA-512': scramServer('SCRAM-SHA-512', credentials, random),
    OAUTHBEARER: oauthServer(unsecuredValidator(new Map(), now), now),
  }
  const sasl = new SaslServer({
    mechanisms: new Map(
      Object.entries(servers).map(([name, server]) => [name, { server, maxReauthMs: SESSION_MS }]),
    ),
    maxReceiveBytes: 10_000,
    failureDelayMs: 0,
    clock,
    logger: silentLogger,
  })
  const handlers = [recordPrincipal, saslHandshake({ logger: silentLogger }), saslAuthenticate()]
  const { port } = await serverWith(t, handlers, { maxIdleMs: -1 }, clock, () => ({ sasl }))
  return (mechanism: string, options: Readonly<Record<string, string>>): SocketTransport => {
    const name = mechanism.startsWith('SCRAM')
      ? LOGIN_MODULES.scram
      : mechanism === 'PLAIN'
        ? LOGIN_MODULES.plain
        : LOGIN_MODULES.oauth
    const modules = [{ name, options: new Map(Object.entries(options)) }]
    const client = new SocketTransport(
      {
        network: systemNetwork,
        clock,
        random,
        clientId: 'test',
        requestTimeoutMs: 10_000,
        security: { login: clientLogin({ mechanism, modules, random, clock }) },
      },
      { host: '127.0.0.1', port },
    )
    t.teardown(() => client.close())
    return client
  }
}

const request = (client: SocketTransport) =>
  client.send(ApiVersionsRequest, ApiVersionsResponse, LATEST_VERSION, {
    clientSoftwareName: 'test',
    clientSoftwareVersion: '1',
  })

t.test('a node authenticates with each mechanism', async (t) => {
  const clientWith = await nodeWith(t, new VirtualClock(1_000_000))
  const named = { username: USER, password: PASSWORD }
  const logins: [string, Record<string, string>, string][] = [
    ['PLAIN', named, `User:${USER}`],
    ['SCRAM-SHA-256', named, `User:${USER}`],
    ['SCRAM-SHA-512', named, `User:${USER}`],
    [
      'SCRAM-SHA-256',
      { username: 'token', password: 'hmac', tokenauth: 'true' },
      'User:bob by token',
    ],
    [
      'OAUTHBEARER',
      { unsecuredLoginStringClaim_sub: 'alice', unsecuredLoginExtension_trace: '1' },
      'User:alice',
    ],
  ]
  for (const [mechanism, options, principal] of logins) {
    await request(clientWith(mechanism, options))
    t.equal(principals.at(-1), principal, `${mechanism}: ${principal}`)
  }
})

t.test('a node reports why authentication failed', async (t) => {
  const clientWith = await nodeWith(t, new VirtualClock(1_000_000))
  const wrong = { username: USER, password: 'wrong' }
  await t.rejects(request(clientWith('PLAIN', wrong)), /Invalid username or password/)
  await t.rejects(request(clientWith('SCRAM-SHA-512', wrong)), /invalid credentials/)
  await t.rejects(request(clientWith('PLAIN', {})), /missing the username option/)
  await t.rejects(request(clientWith('OAUTHBEARER', {})), /unsecuredLoginStringClaim_sub/)
  await t.rejects(request(clientWith('GSSAPI', wrong)), /GSSAPI is not enabled/)
})

t.test('a node re-authenticates before its session expires', async (t) => {
  const clock = new VirtualClock(1_000_000)
  const clientWith = await nodeWith(t, clock)
  const client = clientWith('SCRAM-SHA-256', { username: USER, password: PASSWORD })
  for (let session = 0; session < 3; session++) {
    await Promise.all([request(client), request(client)])
    clock.advanceTo(clock.now() + 0.9 * SESSION_MS)
  }
  await request(client)
  t.equal(principals.at(-1), `User:${USER}`)
})
