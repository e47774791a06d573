// Writes of the test API can be concurrent, with each other and with a client.

import { t } from '#tap'
import { type RunningBrokers, startBroker, startCluster } from '../../../../src/index.ts'
import { Fixture, metadataBody } from '../../../support/broker-fixture.ts'

const SCHEMA = '{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}'
/** Head starts of one write over another, in microtasks. They span the steps of a write. */
const HEAD_STARTS = [0, 1, 2, 3, 5, 8, 13, 21, 34, 55, 89]

async function after<T>(microtasks: number, write: () => Promise<T>): Promise<T> {
  for (let n = 0; n < microtasks; n++) await undefined
  return write()
}

async function valuesOf(brokers: RunningBrokers, topic: string): Promise<(string | null)[]> {
  return (await brokers.topic(topic).records()).map(({ value }) => value).sort()
}

for (const start of [startBroker, startCluster]) {
  t.test(`${start.name}: concurrent writes create a topic and a group`, async (t) => {
    const brokers = await start()
    t.teardown(() => brokers.close())
    await Promise.all(['a', 'b', 'c'].map((value) => brokers.topic('orders').produce(value)))
    t.strictSame(await valuesOf(brokers, 'orders'), ['a', 'b', 'c'])
    await Promise.all(['x', 'y'].map((groupId) => brokers.group(groupId).commit({ orders: 1 })))
    t.strictSame(await brokers.groups(), ['x', 'y'])
  })
}

t.test('produce uses the partitions of a topic that was created meanwhile', async (t) => {
  const { broker } = await Fixture.start(t)
  const records = ['a', 'b', 'c', 'd', 'e', 'f'].map((key) => ({ key, value: key }))
  const placement = async (topic: string): Promise<string[]> =>
    (await broker.topic(topic).records()).map(({ key, partition }) => `${key}${partition}`)
  await (await broker.createTopic('sequential', { partitions: 3 })).produce(...records)
  for (const microtasks of HEAD_STARTS) {
    const name = `orders-${microtasks}`
    await Promise.all([
      broker.createTopic(name, { partitions: 3 }),
      after(microtasks, () => broker.topic(name).produce(...records)),
    ])
    t.strictSame(await placement(name), await placement('sequential'), name)
  }
})

t.test('produce succeeds while a client auto-creates the topic', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const produced = new Promise<void>((resolve) => {
    const stop = broker.journal.listen(({ api }) => {
      if (api !== 'Metadata') return
      stop()
      resolve(broker.topic('orders').produce('a'))
    })
  })
  const body = { ...metadataBody(['orders']), allowAutoTopicCreation: true }
  await Promise.all([produced, fixture.client().request('Metadata', 12, body)])
  t.strictSame(await valuesOf(broker, 'orders'), ['a'])
})

t.test('a seed succeeds while another write creates its topic', async (t) => {
  const { broker } = await Fixture.start(t)
  for (const microtasks of HEAD_STARTS) {
    const name = `orders-${microtasks}`
    const topics = { [name]: { records: [{ value: 'b' }] }, [`other-${name}`]: {} }
    await Promise.all([
      broker.topic(name).produce('a'),
      after(microtasks, () => broker.seed({ topics })),
    ])
    t.strictSame(await valuesOf(broker, name), ['a', 'b'], name)
    t.ok(broker.topic(`other-${name}`).exists())
  }
})

t.test('concurrent seeds share a topic and a schema, and produce waits for them', async (t) => {
  const { broker } = await Fixture.start(t)
  const seed = (id: string): Promise<void> =>
    broker.seed({
      schemas: { 'orders-value': { versions: [{ schema: SCHEMA }] } },
      topics: {
        orders: { partitions: 2, valueSchema: 'orders-value', records: [{ value: { id } }] },
      },
    })
  const ids = async (): Promise<string[]> =>
    (await broker.topic('orders').records())
      .map(({ decodedValue }) => (decodedValue as { id: string }).id)
      .sort()
  await Promise.all([seed('a'), seed('b'), broker.topic('orders').produce({ value: { id: 'c' } })])
  t.strictSame(await ids(), ['a', 'b', 'c'])
  await broker.reset()
  t.strictSame(await ids(), ['a', 'b'])
})

t.test('a rejected write creates no topic, and does not affect the others', async (t) => {
  const { broker } = await Fixture.start(t)
  const results = await Promise.allSettled([
    broker.seed({ topics: { wrong: { configs: { 'retention.ms': 'x' } } } }),
    broker.topic('narrow').produce({ value: 'a', partition: 5 }),
    broker.topic('orders').produce('a'),
  ])
  t.strictSame(
    results.map(({ status }) => status),
    ['rejected', 'rejected', 'fulfilled'],
  )
  t.strictSame(broker.topics(), ['orders'])
})

t.test('the seeds that a failed test leaves behind end with its scope', async (t) => {
  await using broker = await startBroker()
  const scope = await broker.beginTest()
  const seeds = ['a', 'b', 'c'].map((name) =>
    broker.seed({ topics: { [name]: { records: [{ value: 'v' }] } } }),
  )
  await scope.end()
  await broker.beginTest()
  await Promise.all(seeds)
  t.strictSame(broker.topics(), [])
})

t.test('produce follows an earlier seed of a topic that already exists', async (t) => {
  const { broker } = await Fixture.start(t)
  const topic = await broker.createTopic('orders')
  const topics = { orders: { records: [{ value: 'seed' }] } }
  await Promise.all([broker.seed({ topics }), topic.produce('update')])
  const values = (await topic.records()).map(({ value }) => value)
  t.strictSame(values, ['seed', 'update'])
})
