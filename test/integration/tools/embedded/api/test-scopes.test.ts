import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { type RunningBrokers, startBroker, startCluster } from '../../../../../src/index.ts'
import { assertMatch, containing } from '../../../../support/assert-match.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'

const seed = {
  topics: { orders: { records: [{ value: 'a' }, { value: 'b' }] } },
  groups: { seeded: { offsets: { orders: 1 } } },
}
const kafkaOf = (broker: RunningBrokers, clientId: string) =>
  new Kafka({ ...broker.clients.kafkajs(clientId), logLevel: logLevel.NOTHING })
const valuesIn = async (broker: RunningBrokers, topic: string) =>
  (await broker.topic(topic).records()).map(({ value }) => String(value))

for (const reset of ['all', 'keep-topics', 'none']) {
  t.test(`a test's seed, faults and clock end with it (reset: ${reset})`, async (t) => {
    const control = await ControlFixture.start(t, { seed, clock: 'virtual' })
    const { broker } = control
    const startMs = broker.clock.now()
    const { id } = await control.post('/tests', { reset })
    await broker.clock.advance('1h')
    await broker.seed({ topics: { extra: { records: [{ value: 'x' }] } } })
    await broker.faults.down()
    t.equal((await control.request('DELETE', `/tests/${id}`)).status, 200)
    t.strictSame([broker.clock.now(), broker.faults.active], [startMs, []])
    t.equal((await control.request('DELETE', `/tests/${id}`)).status, 404)
    await control.post('/tests', { reset })
    t.strictSame(broker.topics(), ['orders'])
    t.strictSame(await valuesIn(broker, 'orders'), ['a', 'b'])
  })
}

t.test("a seed between tests does not absorb the previous test's data", async (t) => {
  const control = await ControlFixture.start(t, { seed })
  const { broker } = control
  const { id } = await control.post('/tests', {})
  await broker.topic('orders').produce('leftover')
  await control.request('DELETE', `/tests/${id}`)
  await broker.seed({ topics: { later: {} } })
  await control.post('/tests', {})
  t.strictSame(
    [broker.topics(), await valuesIn(broker, 'orders')],
    [
      ['later', 'orders'],
      ['a', 'b'],
    ],
  )
})

t.test('a reset rewinds the virtual clock, and its timers keep working', async (t) => {
  const { broker } = await ControlFixture.start(t, { clock: 'virtual' })
  const startMs = broker.clock.now()
  await broker.clock.advance('3h')
  await broker.reset()
  t.equal(broker.clock.now(), startMs)
  const topic = await broker.createTopic('hourly', { configs: { 'retention.ms': 3_600_000 } })
  await topic.produce('a')
  await broker.clock.advance('30m')
  t.equal(await topic.count(), 1)
  await broker.clock.advance('1h')
  t.equal(await topic.count(), 0)
})

t.test('a reset that keeps topics does not disturb a running consumer', async (t) => {
  const control = await ControlFixture.start(t, { seed })
  const { broker } = control
  const configs = { 'cleanup.policy': 'compact' }
  const topic = await broker.createTopic('app', { partitions: 2, configs })
  const consumer = kafkaOf(broker, 'app').consumer({ groupId: 'app', maxWaitTimeInMs: 20 })
  await consumer.subscribe({ topic: 'app' })
  const received: string[] = []
  await consumer.run({ eachMessage: async ({ message }) => void received.push(`${message.value}`) })
  const { members } = await broker.waitForAssignment('app')
  for (const value of ['first', 'second']) {
    await topic.produce({ key: 'k', value })
    await broker.waitForProcessed('app')
    await broker.topic('orders').produce(value)
    await broker.group('idle').commit({ orders: 0 })
    assertMatch(t, await control.post('/reset?keepTopics=true'), { groups: ['idle'] })
    t.strictSame([await topic.count(), await valuesIn(broker, 'orders')], [0, ['a', 'b']])
    t.equal(await broker.group('seeded').lag(), 1, 'seeded offsets move with their records')
  }
  t.strictSame(received, ['first', 'second'])
  t.strictSame((await broker.group('app').describe()).members, members)
  await consumer.disconnect()
})

t.test("a test's stopped brokers return when it ends", async (t) => {
  const cluster = await startCluster({ brokers: 2, controlPort: 0, seed })
  t.teardown(() => cluster.close())
  const url = `${cluster.controlUrl}/tests`
  const headers = { 'content-type': 'application/json' }
  const begin = () => fetch(url, { method: 'POST', headers, body: '{"reset":"keep-topics"}' })
  await begin()
  await cluster.brokers[1]!.stop()
  await fetch(`${url}/1`, { method: 'DELETE' })
  t.strictSame(
    cluster.brokers.map(({ state }) => state),
    ['running', 'running'],
  )
  t.equal((await begin()).status, 200)
  t.match(await cluster.report(), /orders: 2 records/, 'replication does not count as reading')
})

t.test('the report explains a failed test, and only that test', async (t) => {
  const broker = await startBroker({ seed, clock: 'virtual' })
  t.teardown(() => broker.close())
  await (await broker.createTopic('read')).produce('a')
  await broker.createTopic('order')
  const kafka = kafkaOf(broker, 'shop\u001b[2J')
  const consumer = kafka.consumer({ groupId: 'reader', maxWaitTimeInMs: 20 })
  await consumer.subscribe({ topic: 'read', fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForProcessed('reader')
  await consumer.disconnect()
  const producer = kafka.producer({ transactionalId: 'payments' })
  await producer.connect()
  await (await producer.transaction()).send({ topic: 'read', messages: [{ value: 'b' }] })
  await producer.disconnect()
  const plain = kafka.producer()
  await plain.connect()
  broker.faults.error('Produce', 'INVALID_RECORD').times(2)
  for (const value of ['x', 'y'])
    await t.rejects(plain.send({ topic: 'orders', messages: [{ value }] }))
  await plain.disconnect()
  await broker.faults.drop('Produce', { topic: 'odrers' }).stop()
  await broker.faults.down()

  const report = await broker.report()
  t.match(
    report,
    containing('  Produce from shop\\x1b[2J for orders: INVALID_RECORD (injected), 2 times\n'),
  )
  t.match(
    report,
    containing('  seeded: Empty, 0 members, lag 1 in orders. The group has no members'),
  )
  t.match(report, /^Open transactions:\n {2}payments: Ongoing for .* in read-0$/m)
  t.match(
    report,
    containing('never read:\n  orders: 2 records. The similar topic order is empty.\nFaults'),
  )
  t.match(report, /never fired:\n {2}drop [^\n]*topic=odrers[^\n]*\nClients:(\n {2}shop.*){3}$/)
  await broker.reset()
  t.notMatch(await broker.report(), /INVALID_RECORD|odrers|payments/)
  broker.faults.drop('Produce', { topic: 'odrers' })
  await broker.stop()
  t.match(await broker.report(), /Groups:\n {2}Unavailable: .*odrers/s)
  await t.rejects(broker.close(), /^Fault 4 \(drop api=Produce topic=odrers\) never fired/)
})
