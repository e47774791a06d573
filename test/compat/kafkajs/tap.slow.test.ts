import { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { preciseNow, systemClock } from '../../../src/env/time/clock.ts'
import { startBroker, startCluster } from '../../../src/index.ts'
import { Capture } from '../../../src/tools/capture/capture.ts'
import { Tap } from '../../../src/tools/capture/tap/tap.ts'
import { openTap } from '../../../src/tools/cli/commands/traffic/open-tap.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { clientOf, producerOf, readAll, unique } from '../../support/clients/kafkajs.ts'
import { findExchanges } from '../../support/find-exchanges.ts'

const RECORDS = 60
const PASSWORD = 'wonderland-secret'

t.test('clients reach every broker of a cluster through a tap', async (t) => {
  const cluster = await startCluster({ brokers: 3 })
  const [host, port] = cluster.bootstrapServers.split(',')[0]!.split(':')
  const capture = new Capture({ clock: systemClock, nowMs: preciseNow() })
  const tap = await Tap.open({
    network: systemNetwork,
    clock: systemClock,
    logger: silentLogger,
    upstream: [{ host: host!, port: Number(port) }],
    host: '127.0.0.1',
    port: 0,
    frameListenerFor: (broker) => capture.listener(broker),
  })
  t.teardown(async () => {
    await tap.close()
    await cluster.close()
  })
  const kafka = clientOf(`127.0.0.1:${tap.address.port}`)
  const admin = kafka.admin()
  await admin.connect()
  const topic = unique('tapped')
  await admin.createTopics({ topics: [{ topic, numPartitions: 6, replicationFactor: 3 }] })
  const { brokers } = await admin.describeCluster()
  await admin.disconnect()
  t.equal(brokers.length, 3)
  const own = cluster.bootstrapServers
  t.notOk(brokers.some((each) => own.includes(`${each.host}:${each.port}`)))
  const producer = producerOf(kafka)
  await producer.connect()
  const messages = Array.from({ length: RECORDS }, (_, i) => ({ value: `${i}`, partition: i % 6 }))
  await producer.send({ topic, messages })
  await producer.disconnect()
  t.equal((await readAll(kafka, topic, RECORDS)).length, RECORDS)
  const requests = capture.exchanges.filter(({ api }) => api === 'Produce')
  t.strictSame([...new Set(requests.map(({ connection }) => connection.broker))].sort(), [0, 1, 2])
  t.ok(requests.every(({ outcome, topics }) => outcome === 'answered' && topics.includes(topic)))
})

t.test('clients authenticate through a TLS tap, also after a broker outage', async (t) => {
  const broker = await startBroker({
    tls: true,
    users: { alice: PASSWORD },
    seed: { topics: { orders: {} } },
  })
  const [host, port] = broker.bootstrapServers.split(':')
  const tap = await openTap({
    upstream: [{ host: host!, port: Number(port) }],
    properties: new Map(Object.entries(broker.clients.java({ user: 'alice' }))),
    listen: { host: '127.0.0.1', port: 0 },
    consolePort: 0,
    logger: silentLogger,
  })
  t.teardown(async () => {
    await tap.close()
    await broker.close()
  })
  const { ssl: _, ...options } = broker.clients.kafkajs({ user: 'alice' })
  const brokers = [`127.0.0.1:${tap.address.port}`]
  const kafka = new Kafka({ ...options, brokers } as KafkaConfig)
  const producer = producerOf(kafka)
  await producer.connect()
  const send = (value: string) => producer.send({ topic: 'orders', messages: [{ value }] })
  await send('first')
  await broker.restart()
  await send('second')
  await producer.disconnect()
  t.equal((await readAll(kafka, 'orders', 2)).length, 2)

  const page = new URL(tap.consoleUrl)
  const headers = { authorization: `Bearer ${page.searchParams.get('token')}` }
  const request = async (path: string) => {
    const response = await fetch(new URL(`api/${path}`, page), { headers })
    return response.text()
  }
  const exchanges = await findExchanges(
    async (path) => JSON.parse(await request(path)),
    'filter=api:SaslAuthenticate',
  )
  t.ok(exchanges.length >= 2)
  const details = await Promise.all(
    exchanges.map(({ number }: { number: number }) => request(`exchanges/${number}`)),
  )
  const bytes = details.map((each) => Buffer.from(JSON.parse(each).request.bytes, 'base64'))
  t.notOk(bytes.some((each) => each.includes(PASSWORD)))
  t.match(
    await request('groups'),
    /groups/,
    'the console authenticates with the credentials of the tap',
  )
  t.equal((await fetch(new URL('api/groups', page))).status, 401)
})

t.test('the console of a tap describes its clients, and reports their errors', async (t) => {
  const small = { configs: { 'max.message.bytes': 1000 } }
  const seed = { topics: { orders: { records: [{ value: 'old' }] }, small, large: {} } }
  const broker = await startBroker({ seed })
  const [host, port] = broker.bootstrapServers.split(':')
  const tap = await openTap({
    upstream: [{ host: host!, port: Number(port) }],
    properties: new Map(),
    listen: { host: '127.0.0.1', port: 0 },
    consolePort: 0,
    logger: silentLogger,
  })
  const kafkaOf = (clientId: string) =>
    new Kafka({ clientId, brokers: [`127.0.0.1:${tap.address.port}`], logLevel: logLevel.NOTHING })
  const [shop, bulk] = [producerOf(kafkaOf('shop')), producerOf(kafkaOf('bulk'))]
  const consumer = kafkaOf('billing').consumer({ groupId: 'billers', maxWaitTimeInMs: 100 })
  t.teardown(async () => {
    await Promise.all([shop, bulk, consumer].map((each) => each.disconnect()))
    await tap.close()
    await broker.close()
  })
  await Promise.all([shop, bulk, consumer].map((each) => each.connect()))
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForAssignment('billers')
  await shop.send({ topic: 'orders', acks: 0, messages: [{ value: 'a' }, { value: 'b' }] })
  await t.rejects(shop.send({ topic: 'small', messages: [{ value: 'x'.repeat(2000) }] }))
  await bulk.send({ topic: 'large', messages: [{ value: 'x'.repeat(300_000) }] })
  await broker.waitForProcessed('billers')
  const overview = await (await fetch(new URL('api/clients', tap.consoleUrl))).json()
  assertMatch(t, overview, {
    problems: [{ id: 'record-too-large:topic:small' }],
    hints: [],
    clients: [
      { name: 'shop', hasProblem: true, sentences: [{ text: /^wrote 2 records to orders/ }] },
      {
        name: 'billing',
        groups: ['billers'],
        lag: 0,
        sentences: [{ text: /^received 2 records from orders: it started at the end/ }],
      },
      { name: 'bulk', sentences: [{ text: /^wrote at least 1 record.*may be incomplete/ }] },
    ],
  })
})
