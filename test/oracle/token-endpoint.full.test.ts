// @tools kafka confluent-kafka

// Gives the same token endpoint and properties to the Java client or librdkafka, and to samsa.

import { once } from 'node:events'
import { type Test, t } from '#tap'
import { Authority } from '../../src/security/authority/authority.ts'
import {
  installApacheKafka,
  shortLivedJvmFlags,
  spawnTool,
  tools,
} from '../support/apache-kafka/apache-kafka.ts'
import { commandLine } from '../support/command-line.ts'
import {
  type MockResponse,
  type MockServer,
  oauthProperties,
  serve,
  signedToken,
  startOauthBroker,
} from '../support/http-services.ts'
import { run } from '../support/run.ts'
import { fileWriter } from '../support/schema-registry/schema-commands.ts'

const LIBRDKAFKA = `
import sys
from confluent_kafka import Producer
lines = open(sys.argv[1]).read().splitlines()
Producer(dict(line.split('=', 1) for line in lines)).list_topics(timeout=30)
`

const file = fileWriter(t)
const authority = Authority.create()
const { key, certificate } = authority.forServer(['127.0.0.1'])
const CA = file('ca.pem', authority.certificate)
const { bootstrapServers } = await startOauthBroker(t)

/** Starts an endpoint with a private CA that fails every other request. */
function flakyEndpoint(t: Test, success: MockResponse): Promise<MockServer> {
  let count = 0
  return serve(t, () => (count++ % 2 === 0 ? { status: 503 } : success), { key, cert: certificate })
}

/** Checks that samsa sends the same two requests as the other client did. */
async function compare(t: Test, { requests }: MockServer, config: string): Promise<void> {
  const sent = () => requests.splice(0).map(({ headers, body }) => [headers.authorization, body])
  const expected = sent()
  t.equal(expected.length, 2)
  await commandLine(t).run(['topics', '-b', bootstrapServers, '--command-config', config])
  t.strictSame(sent(), expected)
}

t.test(
  'the Java client retries, encodes its secret, and accepts 201 with an id_token',
  async (t) => {
    installApacheKafka()
    const endpoint = await flakyEndpoint(t, { status: 201, body: { id_token: signedToken() } })
    const options = `scope="a b" ssl.truststore.type="PEM" ssl.truststore.location="${CA}"`
    const lines = [
      ...oauthProperties(endpoint.url, options),
      'sasl.oauthbearer.header.urlencode=true',
    ]
    const config = file('java.properties', lines.join('\n'))
    const tool = spawnTool(
      'topics',
      ['--list', '--bootstrap-server', bootstrapServers, '--command-config', config],
      [
        ...shortLivedJvmFlags(tools.topics),
        `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${endpoint.url}`,
      ],
    )
    tool.stdout.resume()
    tool.stderr.resume()
    t.strictSame(await once(tool, 'close'), [0, null])
    await compare(t, endpoint, config)
  },
)

t.test('librdkafka retries, and trusts https.ca.location', async (t) => {
  const headers = { 'content-type': 'application/json' }
  const endpoint = await flakyEndpoint(t, { headers, body: { access_token: signedToken() } })
  const lines = [
    `bootstrap.servers=${bootstrapServers}`,
    'security.protocol=sasl_plaintext',
    'sasl.mechanisms=OAUTHBEARER',
    'sasl.oauthbearer.method=oidc',
    `sasl.oauthbearer.token.endpoint.url=${endpoint.url}`,
    'sasl.oauthbearer.client.id=app',
    'sasl.oauthbearer.client.secret=ab+c/d=',
    'sasl.oauthbearer.scope=kafka',
    `https.ca.location=${CA}`,
  ]
  const config = file('librdkafka.properties', lines.join('\n'))
  const { code, stderr } = await run(process.env.SAMSA_TEST_PYTHON!, ['-c', LIBRDKAFKA, config])
  t.equal(code, 0, stderr)
  await compare(t, endpoint, config)
})
