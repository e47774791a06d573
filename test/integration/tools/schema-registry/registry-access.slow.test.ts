import https from 'node:https'
import { t } from '#tap'
import { startCluster } from '../../../../src/index.ts'
import { RegistryFixture } from '../../../support/schema-registry/registry-fixture.ts'

const basic = (login: string) => ({
  authorization: `Basic ${Buffer.from(login).toString('base64')}`,
})

/** Returns the status and body, or undefined if the connection fails. */
function getOverTls(url: string, options: https.RequestOptions): Promise<string | undefined> {
  return new Promise((resolve) => {
    const request = https.get(url, { ...options, agent: false }, (response) => {
      response.setEncoding('utf8')
      let text = ''
      response.on('data', (piece) => {
        text += piece
      })
      response.on('end', () => resolve(`${response.statusCode} ${text}`))
    })
    request.on('error', () => resolve(undefined))
  })
}

t.test('the registry requires the same authentication and users as the broker', async (t) => {
  const config = { 'connection.failed.authentication.delay.ms': '0' }
  const registry = await RegistryFixture.start(t, {
    users: { alice: 'sec:ret', bob: 'x' },
    config,
  })
  const sendRequest = (headers: Record<string, string> = {}) =>
    registry.request('GET', '/', undefined, headers)
  const refused = { status: 401, body: { error_code: 401, message: /^HTTP 401 Unauthorized/ } }
  t.match(await sendRequest(), refused)
  t.match((await sendRequest()).body.message, /samsa.schema.registry.anonymous.enable=true/)
  t.match(await sendRequest(basic('alice:sec:ret')), { status: 200 })
  t.match(
    await sendRequest(basic('alice:sec:ret')),
    { status: 200 },
    'again on the same connection',
  )
  t.match(await sendRequest(basic('bob:x')), { status: 200 })
  for (const login of [
    'alice:x',
    'alice:',
    ':sec:ret',
    'unknown:x',
    'alice',
    'alice:sec:ret\0',
    '',
  ]) {
    t.match(await sendRequest(basic(login)), refused, JSON.stringify(login))
  }
  t.match(await sendRequest({ authorization: 'Bearer x' }), refused)
  t.match(await sendRequest({ authorization: 'x' }), refused)
  const response = await fetch(registry.url)
  t.equal(response.headers.get('www-authenticate'), 'Basic realm="schema registry"')
})

t.test('authentication also works with only SCRAM enabled', async (t) => {
  const config = {
    'listener.name.sasl_plaintext.sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'connection.failed.authentication.delay.ms': '0',
  }
  const registry = await RegistryFixture.start(t, { users: { alice: 'secret' }, config })
  const sendRequest = (login: string) => registry.request('GET', '/', undefined, basic(login))
  t.match(await sendRequest('alice:secret'), { status: 200 })
  t.match(await sendRequest('alice:other'), { status: 401 })
})

t.test('ACLs on the _schemas topic control read and write access', async (t) => {
  const registry = await RegistryFixture.start(t, {
    users: { reader: 'r', writer: 'w' },
    acls: [
      { user: 'reader', allow: 'read', topic: '_schemas' },
      { user: 'writer', allow: ['read', 'write'], topic: '_schemas' },
    ],
  })
  const schema = { schema: '"string"' }
  const statusOf = async (login: string, method: string, path: string, body?: object) => {
    const { body: result } = await registry.request(method, path, body, basic(login))
    return result?.error_code === 40301 ? result.message : 'allowed'
  }
  const writing: [string, string, object?][] = [
    ['POST', '/subjects/x/versions', schema],
    ['PUT', '/config', { compatibility: 'NONE' }],
    ['PUT', '/mode/x', { mode: 'READONLY' }],
    ['DELETE', '/subjects/x'],
    ['DELETE', '/config'],
  ]
  const reading: [string, string, object?][] = [
    ['GET', '/subjects'],
    ['POST', '/subjects/x', schema],
    ['POST', '/compatibility/subjects/x/versions/latest', schema],
  ]
  const denied = 'User:reader is denied: the operation WRITE on the topic _schemas is required'
  for (const args of writing) {
    t.equal(await statusOf('reader:r', ...args), denied, args.join(' '))
    t.equal(await statusOf('writer:w', ...args), 'allowed', args.join(' '))
  }
  for (const args of reading) t.equal(await statusOf('reader:r', ...args), 'allowed', `${args}`)
  await registry.broker.acls.remove({ user: 'reader' })
  t.match(await statusOf('reader:r', 'GET', '/subjects'), /READ on the topic _schemas/)
})

t.test('the registry uses TLS if the broker does, also after a restart', async (t) => {
  const registry = await RegistryFixture.start(t, { tls: true, users: { alice: 'secret' } })
  const { broker, url } = registry
  t.match(url, /^https:\/\/localhost:\d+$/)
  const ca = broker.authority!
  t.equal(await getOverTls(url, { ca, auth: 'alice:secret' }), '200 {}')
  t.match(await getOverTls(url, { ca }), /^401 /)
  t.equal(
    await getOverTls(url, { auth: 'alice:secret' }),
    undefined,
    'the CA is not trusted by default',
  )
  await t.rejects(fetch(url.replace('https', 'http')), 'plain text')
  await broker.restart()
  t.equal(await getOverTls(url, { ca, auth: 'alice:secret' }), '200 {}')
})

t.test('a client certificate determines the principal', async (t) => {
  const registry = await RegistryFixture.start(t, {
    tls: { clientCertificates: 'required' },
    acls: [{ user: 'alice', allow: 'read', topic: '_schemas' }],
  })
  const { broker, url } = registry
  const ca = broker.authority!
  const certificateOf = (user: string) => {
    const options = broker.clients.librdkafka({ user })
    return { cert: options['ssl.certificate.pem'], key: options['ssl.key.pem'] }
  }
  t.equal(await getOverTls(url, { ca, ...certificateOf('alice') }), '200 {}')
  t.match(await getOverTls(url, { ca, ...certificateOf('bob') }), /^403 .*User:bob is denied/)
  t.equal(await getOverTls(url, { ca }), undefined, 'no client certificate')
})

t.test('the registry of a cluster enforces the same access rules', async (t) => {
  const cluster = await startCluster({ brokers: 2, users: { alice: 'x' }, schemaRegistry: true })
  t.teardown(() => cluster.close())
  const { url } = cluster.schemaRegistry!
  t.equal((await fetch(url)).status, 401)
  t.equal((await fetch(url, { headers: basic('alice:x') })).status, 200)
  await cluster.brokers[0]!.stop()
  t.equal((await fetch(url, { headers: basic('alice:x') })).status, 200)
})

t.test('a setting admits anonymous clients, subject to ACLs', async (t) => {
  const registry = await RegistryFixture.start(t, {
    users: { writer: 'w' },
    acls: [
      { user: 'ANONYMOUS', allow: 'read', topic: '_schemas' },
      { user: 'writer', allow: 'write', topic: '_schemas' },
    ],
    config: { 'samsa.schema.registry.anonymous.enable': 'true' },
  })
  const register = (headers = {}) =>
    registry.request('POST', '/subjects/x/versions', { schema: '"string"' }, headers)
  t.match(await registry.request('GET', '/subjects'), { status: 200 })
  t.match(await register(basic('writer:w')), { status: 200 })
  t.match(await register(), { status: 403, body: { message: /^User:ANONYMOUS is denied/ } })
  t.match(await register(basic('writer:wrong')), { status: 401 })
})
