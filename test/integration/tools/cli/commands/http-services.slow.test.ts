// The token endpoint and the schema registry, as a command reaches them with a user's properties.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { Authority } from '../../../../../src/security/authority/authority.ts'
import { truststore } from '../../../../../src/security/tls/stores/truststore.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { commandLine } from '../../../../support/command-line.ts'
import {
  type MockResponse,
  OAUTH_MODULE,
  oauthProperties,
  registryProxy,
  serve,
  signedToken,
  startOauthBroker,
} from '../../../../support/http-services.ts'
import { fileWriter } from '../../../../support/schema-registry/schema-commands.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const file = fileWriter(t)
const authority = Authority.create()
const server = authority.forServer(['127.0.0.1'])
const client = authority.forUser('app')
const TLS = { key: server.key, cert: server.certificate }
const MUTUAL_TLS = { ...TLS, ca: authority.certificate, requestCert: true }
const CA = file('ca.pem', authority.certificate).replaceAll('\\', '/')
const IDENTITY = file('app.pem', client.key + client.certificate).replaceAll('\\', '/')
const CA_STORE = file('ca.p12', truststore(authority.certificate, 'changeit')).replaceAll('\\', '/')
/** No server listens on this port. */
const DOWN = 'http://127.0.0.1:1'

const oauthBroker = await startOauthBroker(t)
const seed = { schemas: { 'orders-value': { versions: [{ schema: '"int"' }] } } }
const plainBroker = await startBroker({ schemaRegistry: true, seed })
t.teardown(() => plainBroker.close())
const REGISTRY = plainBroker.schemaRegistry!.url

function run(t: Test, broker: RunningBroker, lines: readonly string[], ...args: string[]) {
  const config = fileWriter(t)('client.properties', lines.join('\n'))
  return commandLine(t).run([...args, '-b', broker.bootstrapServers, '--command-config', config])
}

const logIn = (t: Test, ...lines: string[]) => run(t, oauthBroker, lines, 'topics')

const listSubjects = async (t: Test, ...lines: string[]) =>
  JSON.stringify(await run(t, plainBroker, lines, 'schemas'))

const issued = (): MockResponse => ({ body: { access_token: signedToken() } })

const librdkafkaOauth = (url: string): string[] => [
  'security.protocol=sasl_plaintext',
  'sasl.mechanisms=OAUTHBEARER',
  'sasl.oauthbearer.method=oidc',
  `sasl.oauthbearer.token.endpoint.url=${url}`,
  'sasl.oauthbearer.client.id=app',
  'sasl.oauthbearer.client.secret=s3',
]

const strimziOauth = (url: string, options = ''): string[] => [
  'security.protocol=SASL_PLAINTEXT',
  'sasl.mechanism=OAUTHBEARER',
  'sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler',
  `sasl.jaas.config=${OAUTH_MODULE} oauth.client.id="app" oauth.client.secret="s3" oauth.token.endpoint.uri="${url}" ${options};`,
]

t.test("the token endpoint is trusted by each client's own settings", async (t) => {
  const { url, requests } = await serve(t, issued, TLS)
  const pem = `ssl.truststore.type="PEM" ssl.truststore.location="${CA}"`
  const store = `oauth.ssl.truststore.location="${CA_STORE}" oauth.ssl.truststore.password="changeit"`
  await t.resolves(logIn(t, ...oauthProperties(url, pem)))
  await t.resolves(logIn(t, ...librdkafkaOauth(url), `https.ca.location=${CA}`))
  await t.resolves(logIn(t, ...strimziOauth(url, `${store} oauth.audience="kafka"`)))
  t.equal(requests.length, 3, 'a command requests one token')
  t.equal(requests[2]!.body, 'grant_type=client_credentials&audience=kafka')

  const failures: [string[], RegExp][] = [
    [oauthProperties(url), /add the issuing CA to ssl.truststore.location in sasl.jaas.config$/],
    [
      [...librdkafkaOauth(url), `ssl.ca.location=${CA}`],
      /add the issuing CA to https.ca.location$/,
    ],
    [strimziOauth(url), /^oauth.token.endpoint.uri: .* to oauth.ssl.truststore.location in/],
    [[...librdkafkaOauth(url), 'https.ca.location=no.pem'], /^https.ca.location=no.pem: no such/],
    [librdkafkaOauth(url).slice(0, -1), /option sasl.oauthbearer.client.secret is required/],
    [strimziOauth(url, 'oauth.refresh.token="a"'), /oauth.refresh.token .* is not supported/],
    [oauthProperties(url, 'a="pass"word"'), /^Invalid sasl.jaas.config(?!.*word)/],
  ]
  for (const [lines, message] of failures) await t.rejects(logIn(t, ...lines), { message })
  t.equal(requests.length, 3, 'an untrusted server receives no secret')
})

t.test('a token request is repeated after a transient failure', async (t) => {
  const statuses = [503, 500, 429]
  const { url, requests } = await serve(t, () =>
    statuses.length > 0 ? { status: statuses.shift()! } : issued(),
  )
  await t.resolves(logIn(t, ...oauthProperties(url)))
  statuses.push(...Array(9).fill(503))
  const limit = 'sasl.login.retry.backoff.max.ms=250'
  await t.rejects(logIn(t, ...oauthProperties(url), limit), /no access token \(status 503\)/)
  t.equal(requests.length, 4 + 3, 'after 100 and 150 ms')
  await t.rejects(logIn(t, ...oauthProperties(`${DOWN}/t?key=hidden`), limit), {
    message: `sasl.oauthbearer.token.endpoint.url: cannot reach the token endpoint at ${DOWN}/t: ECONNREFUSED`,
  })
})

t.test('a clone outlasts its token, although renewals fail', async (t) => {
  const statuses = [200, 503, 400]
  const { url } = await serve(t, () => {
    const status = statuses.shift() ?? 200
    return status === 200 ? { body: { access_token: signedToken(15) } } : { status }
  })
  const values = Array.from({ length: 16 }, () => Buffer.alloc(100_000))
  await oauthBroker.createTopic('long')
  for (const value of values) await oauthBroker.topic('long').produce({ value })
  const directory = join(temporaryDirectory(t), 'incident')
  const args = ['clone', directory, '--topics', 'long', '--max-rate', '100kB']
  const { topics } = await run(t, oauthBroker, oauthProperties(url), ...args)
  assertMatch(t, topics, [{ records: values.length }])
  t.strictSame(statuses, [])
  t.notMatch(readFileSync(join(directory, 'clone.json'), 'utf8'), /ab\+c/)
})

t.test('the error of a token endpoint is shown without secrets', async (t) => {
  const { url, requests } = await serve(t, ({ headers }) => ({
    status: 400,
    body: {
      error: 'invalid_scope',
      error_description: `No scope for ab+c/d= (${headers.authorization})`,
      refresh_token: 'other',
    },
  }))
  for (const encoding of [[], ['sasl.oauthbearer.header.urlencode=true']]) {
    await t.rejects(logIn(t, ...oauthProperties(url), ...encoding), {
      message: /\(status 400\): invalid_scope: No scope for \[hidden\] \(Basic \[hidden\]\)$/,
    })
  }
  t.strictSame(
    requests.map(({ headers }) => atob(headers.authorization!.slice('Basic '.length))),
    ['app:ab+c/d=', 'app:ab%2Bc%2Fd%3D'],
  )
})

t.test("the registry is trusted by the serializers' settings", async (t) => {
  const { url } = await registryProxy(t, REGISTRY, undefined, TLS)
  const mutual = await registryProxy(t, REGISTRY, undefined, MUTUAL_TLS)
  const list = (address: string, ...lines: string[]) =>
    listSubjects(
      t,
      `schema.registry.url=${address}`,
      ...lines.map((l) => `schema.registry.ssl.${l}`),
    )
  const pem = ['truststore.type=PEM', `truststore.location=${CA}`]
  const working: [string, ...string[]][] = [
    [url, ...pem],
    [url, `truststore.location=${CA_STORE}`, 'truststore.password=changeit'],
    [url, `ca.location=${CA}`],
    [mutual.url, ...pem, 'keystore.type=PEM', `keystore.location=${IDENTITY}`],
    [
      mutual.url,
      `ca.location=${CA}`,
      `key.location=${IDENTITY}`,
      `certificate.location=${IDENTITY}`,
    ],
    [url.replace('127.0.0.1', 'localhost'), ...pem, 'endpoint.identification.algorithm='],
  ]
  for (const each of working) t.match(await list(...each), /orders-value/, each.join(' '))
  await t.rejects(list(url), /add the issuing CA to schema.registry.ssl.truststore.location$/)
  await t.rejects(
    listSubjects(t, `schema.registry.url=${url}`, `ssl.ca.location=${CA}`),
    /add the issuing CA to schema.registry.ssl.ca.location$/,
  )
  await t.rejects(list(url, 'truststore.location=no.jks'), {
    message: 'schema.registry.ssl.truststore.location=no.jks: no such file',
  })
  await t.rejects(
    list(url.replace('127.0.0.1', 'localhost'), ...pem),
    /set schema.registry.ssl.endpoint.identification.algorithm to an empty string/,
  )
})

t.test('the next address of a registry replaces one that fails', async (t) => {
  const unavailable = await serve(t, () => ({ status: 503 }))
  const up = await registryProxy(t, REGISTRY)
  const addresses = `${DOWN}, ${unavailable.url},${up.url.replace('//', '//u:a,b@')}`
  t.match(await listSubjects(t, `schema.registry.url=${addresses}`), /orders-value/)
  t.equal(unavailable.requests.length, 1, 'later requests go to the address that responded')
  t.equal(unavailable.requests[0]!.headers.authorization, undefined)
  t.equal(up.requests[0]!.headers.authorization, `Basic ${btoa('u:a,b')}`)
  await t.resolves(run(t, plainBroker, [], 'schemas', '--schema-registry', `${DOWN},${up.url}`))

  const [first, second] = [await serve(t, issued, TLS), await serve(t, issued, TLS)]
  await t.rejects(listSubjects(t, `schema.registry.url=${first.url},${second.url}`), {
    message: new RegExp(`at ${first.url}: .* at ${second.url}: `),
  })
})

t.test("the registry gets the login of the serializers' settings", async (t) => {
  const registry = await registryProxy(t, REGISTRY)
  const endpoint = await serve(t, () => ({ body: { access_token: 'issued' } }), TLS)
  const headersOf = async (...lines: string[]) => {
    await listSubjects(t, `schema.registry.url=${registry.url}`, ...lines)
    return registry.requests.at(-1)!.headers
  }
  t.has(await headersOf('bearer.auth.credentials.source=STATIC_TOKEN', 'bearer.auth.token=a.b'), {
    authorization: 'Bearer a.b',
  })
  t.has(await headersOf('bearer.auth.token=a.b'), { authorization: 'Bearer a.b' })
  t.has(await headersOf('bearer.auth.token=a.b', 'basic.auth.user.info=u:p'), {
    authorization: `Basic ${btoa('u:p')}`,
  })
  const oauth = [
    'credentials.source=OAUTHBEARER',
    `issuer.endpoint.url=${endpoint.url}`,
    'client.id=sr',
    'client.secret=s3',
    'scope=read',
    'logical.cluster=lsrc-1',
    'identity.pool.id=pool-1',
  ].map((line) => `bearer.auth.${line}`)
  const trust = ['type=PEM', `location=${CA}`].map((l) => `schema.registry.ssl.truststore.${l}`)
  t.has(await headersOf(...oauth, ...trust), {
    authorization: 'Bearer issued',
    'target-sr-cluster': 'lsrc-1',
    'confluent-identity-pool-id': 'pool-1',
  })
  assertMatch(t, endpoint.requests, [
    { headers: { authorization: `Basic ${btoa('sr:s3')}` }, body: /scope=read$/ },
  ])
  const inherited = [
    ...librdkafkaOauth(endpoint.url),
    'sasl.oauthbearer.extensions=logicalCluster=lkc-1,identityPoolId=pool-2',
    `https.ca.location=${CA}`,
    'schema.registry.bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT',
  ]
  t.has(await headersOf(...inherited), {
    authorization: 'Bearer issued',
    'confluent-identity-pool-id': 'pool-2',
  })
  t.notOk(registry.requests.at(-1)!.headers['target-sr-cluster'], "the brokers' cluster is another")
  const sasl = ['security.protocol=SASL_SSL', 'sasl.mechanism=PLAIN', 'sasl.username=u']
  t.has(
    await headersOf(...sasl, 'sasl.password=пароль', 'basic.auth.credentials.source=SASL_INHERIT'),
    {
      authorization: `Basic ${Buffer.from('u:пароль').toString('base64')}`,
    },
  )
  await t.rejects(headersOf(oauth[0]!), /option bearer.auth.issuer.endpoint.url is required/)
})

t.test('credentials follow a redirect only within their origin', async (t) => {
  const target = await registryProxy(t, REGISTRY)
  const moved = await registryProxy(t, REGISTRY, ({ url }) => {
    const [, kind, rest] = /^\/(near|far|loop)(.*)/.exec(url) ?? []
    const location = { near: rest, far: `${target.url}${rest}`, loop: url }[kind!]
    return location === undefined ? undefined : { status: 307, headers: { location } }
  })
  const login = 'basic.auth.user.info=u:p'
  t.match(await listSubjects(t, `schema.registry.url=${moved.url}/near`, login), /orders-value/)
  t.ok(moved.requests.every(({ headers }) => headers.authorization === `Basic ${btoa('u:p')}`))
  const refusal = new RegExp(`redirects to ${target.url}, and credentials are not sent`)
  await t.rejects(listSubjects(t, `schema.registry.url=${moved.url}/far`, login), refusal)
  await t.rejects(logIn(t, ...oauthProperties(`${moved.url}/far`)), refusal)
  t.strictSame(target.requests, [])
  t.match(await listSubjects(t, `schema.registry.url=${moved.url}/far`), /orders-value/)
  await t.rejects(listSubjects(t, `schema.registry.url=${moved.url}/loop`), /more than 5 times/)

  const mutual = await registryProxy(t, REGISTRY, undefined, MUTUAL_TLS)
  const redirect = ({ url }: { url: string }) => ({
    status: 307,
    headers: { location: mutual.url + url },
  })
  const lines = [
    `ca.location=${CA}`,
    `key.location=${IDENTITY}`,
    `certificate.location=${IDENTITY}`,
  ]
  const address = `schema.registry.url=${(await serve(t, redirect, TLS)).url}`
  await t.rejects(listSubjects(t, address, ...lines.map((l) => `schema.registry.ssl.${l}`)))
  t.strictSame(mutual.requests, [], 'nor does a client certificate')
})

t.test('a compressed response and a 303 work', async (t) => {
  const zipped = { headers: { 'content-encoding': 'gzip' }, body: gzipSync('[]') }
  const proxy = await registryProxy(t, REGISTRY, ({ url }) => {
    if (url.startsWith('/zipped')) return zipped
    if (!url.startsWith('/other')) return undefined
    return { status: 303, headers: { location: url.slice('/other'.length) } }
  })
  await t.resolves(listSubjects(t, `schema.registry.url=${proxy.url}/zipped`))
  t.match(await listSubjects(t, `schema.registry.url=${proxy.url}/other`), /orders-value/)
})

t.test('a response of another shape names its route', async (t) => {
  const cases: [route: RegExp, body: unknown, message: RegExp][] = [
    [/^\/subjects(\?|$)/, '<html>', /to GET \/subjects: the body is not JSON/],
    [/^\/subjects(\?|$)/, { subjects: [] }, /to GET \/subjects: the body must be/],
    [
      /value\/versions(\?|$)/,
      ['one'],
      /to GET \/subjects\/orders-value\/versions: the body\[0\] must be/,
    ],
    [/versions\/1/, { id: 1, version: 1, schema: null }, /versions\/1: the body requires schema/],
    [
      /^\/config/,
      { compatibilityLevel: 'ANY' },
      /to GET \/config\/orders-value: .*compatibilityLevel/,
    ],
  ]
  await plainBroker.createTopic('orders')
  for (const [route, body, message] of cases) {
    const { url } = await registryProxy(t, REGISTRY, (r) =>
      route.test(r.url) ? { body } : undefined,
    )
    const args = ['clone', join(temporaryDirectory(t), 'c'), '--topics', 'orders']
    await t.rejects(run(t, plainBroker, [`schema.registry.url=${url}`], ...args), message)
  }
})
