import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { type Test, t } from '#tap'
import { systemRandom } from '../../../../../src/env/random.ts'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { readClientConfig } from '../../../../../src/tools/cli/context/command-config.ts'
import { clientSecurity } from '../../../../../src/tools/cluster-client/login/client-config.ts'
import { commandLine } from '../../../../support/command-line.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const OAUTH = 'org.apache.kafka.common.security.oauthbearer'
const OAUTH_MODULE = `sasl.jaas.config=${OAUTH}.OAuthBearerLoginModule required`
const IAM = 'software.amazon.msk.auth.iam'
const SASL = 'security.protocol=SASL_PLAINTEXT'

function fileOf(t: Test, ...lines: string[]): string {
  const file = join(temporaryDirectory(t), 'client.properties')
  writeFileSync(file, `${lines.join('\n')}\n`)
  return file
}

const topics = (t: Test, { bootstrapServers }: RunningBroker, file: string, variables = {}) =>
  commandLine(t).run(['topics', '-b', bootstrapServers, '--command-config', file], variables)

/** Returns the first message of the login that a file describes. */
async function firstMessage(file: string, variables = {}, host = 'localhost'): Promise<string> {
  const environment = { clock: systemClock, random: systemRandom, variables }
  const security = await clientSecurity(readClientConfig(file), environment)
  return String(await security!.login!.begin(host).next())
}

t.test("a file with librdkafka's names logs in over TLS", async (t) => {
  const password = 'a\\n"b=c'
  await using broker = await startBroker({ tls: true, users: { alice: password } })
  const ca = fileOf(t, broker.clients.kafkajs().ssl!.ca)
  for (const mechanism of ['PLAIN', 'scram-sha-512']) {
    const file = fileOf(
      t,
      '# A comment',
      'security.protocol=sasl_ssl',
      `ssl.ca.location=${ca}`,
      `sasl.mechanisms=${mechanism}`,
      'sasl.username=alice',
      `sasl.password=${password}`,
    )
    await t.resolves(topics(t, broker, file), mechanism)
  }
})

t.test('OAuth client credentials get a token, and send their extensions', async (t) => {
  const requests: string[] = []
  const server = createServer(async (request, response) => {
    requests.push(`${request.headers.authorization} ${await text(request)}`)
    response.end('{"access_token":"a.b.c"}')
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const common = [
    SASL,
    'sasl.mechanism=OAUTHBEARER',
    `sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
  ]
  const java = [
    `sasl.login.callback.handler.class=${OAUTH}.OAuthBearerLoginCallbackHandler`,
    `${OAUTH_MODULE} clientId="app" clientSecret="s3" scope="kafka" extension_pool="p-1";`,
  ]
  const librdkafka = [
    'method=oidc',
    'client.id=app',
    'client.secret=s3',
    'scope=kafka',
    'extensions=pool=p-1',
  ]
  for (const lines of [java, librdkafka.map((line) => `sasl.oauthbearer.${line}`)]) {
    const message = await firstMessage(fileOf(t, ...common, ...lines))
    t.equal(message, 'n,,\x01auth=Bearer a.b.c\x01pool=p-1\x01\x01')
    t.strictSame(requests.splice(0), [
      `Basic ${btoa('app:s3')} grant_type=client_credentials&scope=kafka`,
    ])
  }
})

t.test("MSK IAM signs with AWS's environment variables", async (t) => {
  await using broker = await startBroker({ iamUsers: { AKIAEXAMPLE: 'secret' } })
  const keys = { AWS_ACCESS_KEY_ID: 'AKIAEXAMPLE', AWS_SECRET_ACCESS_KEY: 'secret' }
  const variables = { ...keys, AWS_REGION: 'eu-west-1', AWS_SESSION_TOKEN: 'a+b/c=' }
  const bearer = fileOf(
    t,
    SASL,
    'sasl.mechanism=OAUTHBEARER',
    `${OAUTH_MODULE};`,
    `sasl.login.callback.handler.class=${IAM}.IAMOAuthBearerLoginCallbackHandler`,
  )
  const native = fileOf(
    t,
    SASL,
    'sasl.mechanism=AWS_MSK_IAM',
    `sasl.jaas.config=${IAM}.IAMLoginModule required;`,
    `sasl.client.callback.handler.class=${IAM}.IAMClientCallbackHandler`,
  )
  for (const file of [bearer, native]) {
    await t.resolves(topics(t, broker, file, variables))
    const wrong = { ...variables, AWS_SECRET_ACCESS_KEY: 'wrong' }
    await t.rejects(topics(t, broker, file, wrong), /signature of AKIAEXAMPLE does not match/)
    await t.rejects(topics(t, broker, file), /needs the variables AWS_ACCESS_KEY_ID/)
    await t.rejects(topics(t, broker, file, keys), /needs AWS_REGION/)
  }
  const host = 'b-1.shop.abc123.c2.kafka.us-east-2.amazonaws.com'
  t.match(JSON.parse(await firstMessage(native, variables, host)), {
    host,
    'x-amz-credential': /\/us-east-2\//,
    'x-amz-security-token': 'a+b/c=',
  })
})

t.test('a login that samsa cannot do is named', async (t) => {
  const bearer = ['sasl.mechanism=OAUTHBEARER', `${OAUTH_MODULE};`]
  const cases: [string[], RegExp][] = [
    [[], /sasl.mechanism is missing/],
    [
      [...bearer, 'sasl.login.callback.handler.class=a.B'],
      /handler.class with the value a.B is not/,
    ],
    [['sasl.mechanisms=OAUTHBEARER'], /needs sasl.oauthbearer.method=oidc/],
    [['sasl.mechanisms=PLAIN', 'sasl.username=a'], /sasl.password is required/],
    [['sasl.mechanisms=GSSAPI'], /Unsupported sasl.mechanisms GSSAPI/],
    [
      [
        'sasl.mechanism=AWS_MSK_IAM',
        `sasl.jaas.config=${IAM}.IAMLoginModule required awsRoleArn="a";`,
      ],
      /option awsRoleArn .* is not supported/,
    ],
  ]
  for (const [lines, message] of cases)
    await t.rejects(firstMessage(fileOf(t, SASL, ...lines)), message)
})
