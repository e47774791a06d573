import { t } from '#tap'
import { parseProperties, propertiesText } from '../../../../../src/protocol/java/properties.ts'
import { clientOptions } from '../../../../../src/tools/embedded/api/client-options.ts'
import { BrokerSecurity } from '../../../../../src/tools/embedded/nodes/security/broker-security.ts'
import type { SecurityOptions } from '../../../../../src/tools/embedded/options/security-options.ts'

const PEM = /^-----BEGIN CERTIFICATE-----\n[\s\S]+\n-----END CERTIFICATE-----\n$/

async function clientsOf(options: SecurityOptions) {
  const security = await BrokerSecurity.create(options)
  return clientOptions(
    () => 'localhost:1',
    (client) => security.forClient(client),
  )
}

t.test('clients default to the credentials of the only user', async (t) => {
  const clients = await clientsOf({ users: { alice: 'secret' } })
  t.match(clients.kafkajs(), {
    clientId: 'test',
    sasl: { mechanism: 'plain', username: 'alice', password: 'secret' },
  })
  t.notOk('ssl' in clients.kafkajs())
  t.match(clients.platformatic('billing'), {
    clientId: 'billing',
    sasl: { mechanism: 'PLAIN', username: 'alice', password: 'secret' },
  })
  t.match(clients.librdkafka({ mechanism: 'SCRAM-SHA-512' }), {
    'security.protocol': 'sasl_plaintext',
    'sasl.mechanism': 'SCRAM-SHA-512',
    'sasl.username': 'alice',
    'sasl.password': 'secret',
  })
  t.match(clients.java({ password: 'wr"o\\ng' }), {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="wr\\"o\\\\ng";',
  })
  t.notOk('sasl' in clients.kafkajs({ user: null }))
  t.throws(() => clients.kafkajs({ user: 'bob' }), {
    message: 'Unknown user bob. Known users: alice',
  })
  t.throws(() => clients.kafkajs({ pasword: 'wrong' } as never), {
    message: 'Unknown client option pasword. Valid options: clientId, user, password, mechanism',
  })
})

t.test('with several users, one must be specified', async (t) => {
  const clients = await clientsOf({ users: { alice: 'a', bob: 'b' }, tls: true })
  t.throws(() => clients.kafkajs(), {
    message: "Specify the client's user, such as { user: 'alice' }. Known users: alice, bob",
  })
  const { ssl, sasl } = clients.kafkajs({ user: 'bob', mechanism: 'SCRAM-SHA-256' })
  t.match(ssl!.ca, PEM)
  t.notOk(ssl!.cert)
  t.strictSame(sasl, { mechanism: 'scram-sha-256', username: 'bob', password: 'b' })
  t.match(clients.librdkafka({ user: 'bob' }), {
    'security.protocol': 'sasl_ssl',
    'ssl.ca.pem': PEM,
  })
})

t.test('without users, clients present certificates', async (t) => {
  const clients = await clientsOf({ tls: true })
  t.notOk(clients.kafkajs().ssl!.cert)
  t.match(clients.kafkajs({ user: 'alice' }).ssl, { ca: PEM, cert: PEM, key: /PRIVATE KEY/ })
  t.match(clients.platformatic({ user: 'alice' }).tls, { ca: PEM, cert: PEM })
  t.match(clients.java({ user: 'alice' }), {
    'security.protocol': 'SSL',
    'ssl.truststore.certificates': PEM,
    'ssl.keystore.certificate.chain': PEM,
  })
  const strict = await clientsOf({ tls: { clientCertificates: 'required' } })
  t.throws(() => strict.librdkafka(), {
    message: /client certificate is required: specify its user/,
  })
  t.notOk('ssl.certificate.pem' in strict.librdkafka({ user: null }))
})

t.test('an unsecured broker has no users', async (t) => {
  const clients = await clientsOf({})
  t.strictSame(Object.keys(clients.java()), [
    'bootstrap.servers',
    'client.id',
    'reconnect.backoff.ms',
    'reconnect.backoff.max.ms',
  ])
  t.throws(() => clients.java({ user: 'alice' }), {
    message: /^Cannot authenticate as alice: start the broker with users/,
  })
})

t.test('Java properties round-trip unchanged', async (t) => {
  const entries = [
    ['a', ' \\ü"\n\t#=:$ '],
    ['b.c', ''],
  ] as const
  const text = propertiesText(entries)
  t.match(text, /^[\n -~]+$/)
  t.strictSame([...parseProperties(text)], entries)
})

t.test('every listener has the login modules that Apache Kafka requires', async (t) => {
  const security = await BrokerSecurity.create({ users: { alice: 'secret' } })
  const settings = [...security.settingsOf(['SASL_PLAINTEXT', 'DOCKER'])]
  const names = settings.map(([name]) => name).filter((name) => name.endsWith('jaas.config'))
  t.strictSame(names.sort(), [
    'listener.name.docker.plain.sasl.jaas.config',
    'listener.name.docker.scram-sha-256.sasl.jaas.config',
    'listener.name.docker.scram-sha-512.sasl.jaas.config',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config',
    'listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config',
    'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config',
  ])
  t.notMatch(JSON.stringify(settings), /secret/)
})
