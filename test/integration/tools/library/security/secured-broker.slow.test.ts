import { inspect } from 'node:util'
import { Kafka, type KafkaConfig } from 'kafkajs'
import { type Test, t } from '#tap'
import { type BrokerOptions, startBroker, startCluster } from '../../../../../src/index.ts'
import { ConfigResourceType } from '../../../../../src/metadata/config/resource.ts'

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const

/** Produces a record without retries. */
async function produce(t: Test, config: KafkaConfig, topic = 'orders'): Promise<void> {
  const producer = new Kafka({ ...config, retry: { retries: 0 } }).producer()
  t.teardown(() => producer.disconnect())
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'a' }] })
}

async function start(t: Test, options: BrokerOptions) {
  const broker = await startBroker(options)
  t.teardown(() => broker.close())
  return broker
}

for (const tls of [false, true]) {
  t.test(`users authenticate with every mechanism, with tls: ${tls}`, async (t) => {
    const broker = await start(t, { tls, users: { alice: 'secret', 'zoe, "z"': 'p=ä"\\;\n$' } })
    for (const mechanism of MECHANISMS) {
      await produce(t, broker.clients.kafkajs({ user: 'alice', mechanism }))
      await produce(t, broker.clients.kafkajs({ user: 'zoe, "z"', mechanism }))
      const wrong = broker.clients.kafkajs({ user: 'alice', password: 'wrong', mechanism })
      await t.rejects(produce(t, wrong), { name: 'KafkaJSSASLAuthenticationError' })
    }
    t.equal(await broker.topic('orders').count(), 2 * MECHANISMS.length)
    await t.rejects(produce(t, broker.clients.kafkajs({ user: null })))
  })
}

t.test('users can be added and removed', async (t) => {
  const broker = await start(t, { users: { alice: 'secret' } })
  const alice = broker.clients.kafkajs()
  broker.users!.set('bob', 'other')
  await produce(t, broker.clients.kafkajs({ user: 'bob' }))
  broker.users!.remove('alice')
  await t.rejects(produce(t, alice))
  await broker.reset()
  await produce(t, alice)
  t.strictSame(broker.users!.names(), ['alice'])
})

t.test('a client certificate determines the principal', async (t) => {
  const broker = await start(t, {
    tls: { clientCertificates: 'required' },
    acls: [{ user: 'alice', allow: ['write', 'create', 'describe'], topic: 'orders' }],
  })
  await produce(t, broker.clients.kafkajs({ user: 'alice' }))
  await t.rejects(produce(t, broker.clients.kafkajs({ user: 'bob' })), {
    message: /[Nn]ot authorized/,
  })
  await t.rejects(produce(t, broker.clients.kafkajs({ user: null })))
})

t.test('a cluster enforces security, and its nodes still communicate', async (t) => {
  const cluster = await startCluster({
    brokers: 2,
    tls: true,
    users: { alice: 'secret', bob: 'other' },
    acls: [{ user: 'alice', allow: 'all' }],
  })
  t.teardown(() => cluster.close())
  await cluster.createTopic('orders', { partitions: 4, replicas: 2 })
  await produce(t, cluster.clients.kafkajs({ user: 'alice' }))
  await cluster.waitForInSync('orders')
  await t.rejects(produce(t, cluster.clients.kafkajs({ user: 'bob' })), {
    message: /[Nn]ot authorized/,
  })
})

t.test('passwords and keys are never exposed', async (t) => {
  const log: unknown[] = []
  const record = (...args: unknown[]): void => void log.push(...args)
  const broker = await start(t, {
    tls: true,
    users: { alice: 'hushhush' },
    controlPort: 0,
    logger: { debug: record, info: record, warn: record, error: record },
  })
  for (const mechanism of MECHANISMS) await produce(t, broker.clients.kafkajs({ mechanism }))
  const wrong = broker.clients.kafkajs({ password: 'hushhush2' })
  await t.rejects(produce(t, wrong), { message: /^(?!.*hush)/ })
  const admin = new Kafka(broker.clients.kafkajs()).admin()
  t.teardown(() => admin.disconnect())
  await admin.connect()
  const resources = [{ type: ConfigResourceType.BROKER, name: `${broker.nodeId}` }]
  const outputs = [
    log,
    broker.journal.entries(),
    await admin.describeConfigs({ includeSynonyms: true, resources }),
    JSON.stringify(await broker.snapshot()),
    ...(await Promise.all(
      ['health', 'journal', 'metrics'].map(async (path) =>
        (await fetch(`${broker.controlUrl}/${path}`)).text(),
      ),
    )),
  ]
  const text = inspect(outputs, { depth: 20, maxArrayLength: null, maxStringLength: null })
  t.match(text, /SaslAuthenticate/)
  t.match(text, /ssl\.keystore\.key/)
  for (const secret of [
    'hushhush',
    Buffer.from('hushhush').toString('base64').slice(0, 8),
    'PRIVATE KEY',
  ]) {
    t.notOk(text.includes(secret), secret)
  }
})
