// A test that has tested nothing fails, and a correct one does not: docs/reference/testing/warnings.md.

import { type Consumer, Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { type BrokerOptions, startBroker } from '../../../../src/index.ts'
import { KAFKA_EXPIRATION } from '../../../../src/tools/embedded/options/expiration.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { disconnectPermanently } from '../../../support/clients/kafkajs.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { waitUntilFetching } from '../../../support/wait-until-fetching.ts'

const ONE = { records: [{ value: 'seeded' }] }
const EMPTY = { topics: { orders: {}, refunds: {} } }
const HISTORY = { topics: { orders: ONE, refunds: {} } }
const SOON = { timeoutMs: 20 }

const skipped = (message: RegExp) => ({ name: 'SkippedRecordsError', message })

async function start(t: Test, options: BrokerOptions) {
  const warnings: string[] = []
  const warn = (fields: object, text: string): void => {
    if ('usage' in fields) warnings.push(text)
  }
  const logger = { ...silentLogger, warn }
  const broker = await startBroker({ profile: 'fast', logger, ...options })
  const consumers: Consumer[] = []
  const handled: string[] = []
  const disconnect = () => Promise.all(consumers.splice(0).map(disconnectPermanently))
  const close = () => disconnect().then(() => broker.close())
  t.teardown(close)
  /** As by default in kafkajs, the consumer starts at the end. */
  const consume = async (
    groupId: string,
    topics: string | string[] = 'orders',
    fromBeginning = false,
  ) => {
    const consumer = new Kafka(broker.clients.kafkajs()).consumer({ groupId, maxWaitTimeInMs: 20 })
    consumers.push(consumer)
    await consumer.subscribe({ topics: [topics].flat(), fromBeginning })
    await consumer.run({
      eachMessage: async ({ message }) => void handled.push(`${message.value}`),
    })
    await waitUntilFetching(broker, groupId)
  }
  const bothReject = async (groupId: string, message: RegExp): Promise<void> => {
    await t.rejects(broker.waitForProcessed(groupId), skipped(message))
    await t.rejects(broker.waitForProcessed(groupId, 'orders'), skipped(message))
    await t.rejects(broker.waitForIdle(), skipped(message))
    await broker.waitForProcessed(groupId, { allowSkipped: true })
    await broker.waitForIdle({ allowSkipped: true, settleMs: 0 })
  }
  const bothPass = async (groupId: string, values: readonly string[]): Promise<void> => {
    await broker.waitForProcessed(groupId)
    await broker.waitForIdle({ settleMs: 0 })
    t.strictSame({ handled, warnings }, { handled: values, warnings: [] })
  }
  const orders = broker.topic('orders')
  return { broker, orders, consume, disconnect, close, bothReject, bothPass, warnings }
}

for (const reset of [undefined, 'all', 'keep-topics', 'none'] as const) {
  const mode = reset ? `in a scope with the reset ${reset}` : 'without a scope'
  const begin = async (t: Test, options: BrokerOptions) => {
    const started = await start(t, options)
    if (reset) await started.broker.beginTest({ reset })
    return started
  }

  t.test(`${mode}, a skipped startup seed fails until a record is processed`, async (t) => {
    const { orders, consume, bothReject, bothPass } = await begin(t, { seed: HISTORY })
    await consume('billing')
    await bothReject('billing', /^Group billing skipped the seeded orders-0@\d\. .*fromBeginning/)
    await orders.produce('new')
    await bothPass('billing', ['new'])
  })

  t.test(`${mode}, a group may start after the seed at its seeded offsets`, async (t) => {
    const seed = { ...HISTORY, groups: { billing: { offsets: { orders: 1 } } } }
    const { consume, bothPass } = await begin(t, { seed })
    await consume('billing')
    await bothPass('billing', [])
  })

  if (reset === 'keep-topics' || reset === 'none') continue

  t.test(`${mode}, a skipped seed of the test fails`, async (t) => {
    const { broker, orders, consume, bothReject, warnings } = await begin(t, { seed: EMPTY })
    await broker.seed({ topics: { orders: ONE } })
    await consume('billing')
    await bothReject('billing', reset ? /orders-0@0, which this test seeded/ : /seeded orders-0@0/)
    await orders.produce('new')
    await broker.waitForProcessed('billing')
    assertMatch(t, warnings, reset ? [/orders-0@0, which this test seeded/] : [])
  })

  t.test(`${mode}, a processed record does not hide a skipped one`, async (t) => {
    const { orders, consume, bothReject } = await begin(t, { seed: EMPTY })
    await orders.produce('early')
    await consume('billing')
    await orders.produce('late')
    await bothReject('billing', /orders-0@0, which this test wrote, and a later commit passed/)
  })

  t.test(`${mode}, input that no group reads fails beside input that one does`, async (t) => {
    const { broker, orders, consume } = await begin(t, { seed: EMPTY })
    await consume('billing')
    await orders.produce('read')
    await broker.waitForProcessed('billing')
    await broker.topic('refunds').produce('unread')
    await t.rejects(broker.waitForIdle(SOON), skipped(/^No group reads refunds,/))
    await (await broker.createTopic('allowed')).produce('unread')
    await broker.waitForIdle({ allowSkipped: true, settleMs: 0 })
    await t.resolves(broker.waitForIdle(SOON), 'allowSkipped lasts')
  })

  t.test(`${mode}, a wait allows for a consumer that starts late`, async (t) => {
    const { broker, consume, bothPass } = await begin(t, { seed: EMPTY })
    await consume('billing')
    await broker.topic('refunds').produce('a')
    let hasEnded = false
    const waiting = broker.waitForProcessed('billing').finally(() => {
      hasEnded = true
    })
    for (let i = 0; i < 2; i++)
      await broker.waitForRequest('Fetch', () => true, { after: broker.journal.lastNumber })
    t.notOk(hasEnded)
    await consume('refunder', 'refunds', true)
    await waiting
    await bothPass('refunder', ['a'])
  })

  t.test(`${mode}, waitForIdle needs one group that has processed the seed`, async (t) => {
    const { broker, consume } = await begin(t, { seed: { topics: { orders: ONE, refunds: ONE } } })
    await consume('audit', 'refunds')
    await consume('billing', 'orders', true)
    await t.resolves(broker.waitForIdle({ settleMs: 0 }))
    await t.rejects(broker.waitForProcessed('audit'), skipped(/seeded refunds-0@0/))
  })
}

t.test('the records of an earlier run are neither input nor a seed', async (t) => {
  const options = { seed: HISTORY, directory: temporaryDirectory(t) }
  const first = await start(t, options)
  await first.consume('billing', 'orders', true)
  await first.orders.produce('old')
  await first.bothPass('billing', ['seeded', 'old'])
  await first.close()

  const { broker, orders, consume, disconnect, bothPass, bothReject } = await start(t, options)
  await consume('billing')
  await consume('audit')
  await bothPass('billing', [])
  await bothPass('audit', [])
  await disconnect()
  await broker.reset({ keepTopics: true })
  await consume('shipping')
  await bothReject('shipping', /skipped the seeded orders-0@2/)
  await orders.produce('new')
  await bothPass('shipping', ['new'])
})

t.test('a restart does not turn a processed seed into a skipped one', async (t) => {
  const { broker, consume, disconnect, bothPass } = await start(t, { seed: HISTORY })
  await consume('billing', 'orders', true)
  await bothPass('billing', ['seeded'])
  await disconnect()
  await broker.restart()
  await consume('billing')
  await bothPass('billing', ['seeded'])
})

t.test("a snapshot's records count as a seed, unless it has the group's offsets", async (t) => {
  const { broker, orders, consume, disconnect, bothPass, bothReject } = await start(t, {
    seed: EMPTY,
  })
  await consume('billing')
  await orders.produce('old')
  await broker.waitForProcessed('billing')
  await disconnect()
  await broker.restore(await broker.snapshot())
  await consume('billing')
  await bothPass('billing', ['old'])
  await consume('audit')
  await bothReject('audit', /audit skipped the seeded orders-0@0/)
})

for (const reader of ['a group', 'the test'] as const) {
  t.test(`without a scope, a new group may skip the records that ${reader} has read`, async (t) => {
    const { broker, orders, consume, disconnect, warnings } = await start(t, { seed: HISTORY })
    if (reader === 'a group') await consume('first')
    await orders.produce('of the first test')
    await (reader === 'a group' ? broker.waitForProcessed('first') : orders.records())
    await disconnect()

    await consume('second')
    await orders.produce('of the second test')
    await broker.waitForProcessed('second')
    assertMatch(t, warnings, [/second skipped orders-0@1,/])
    await t.resolves(broker.waitForIdle({ settleMs: 0 }))
  })
}

t.test("without a scope, an earlier test's records do not excuse later ones", async (t) => {
  const { broker, orders, consume, disconnect } = await start(t, {
    seed: { topics: { orders: { partitions: 2 } } },
  })
  await consume('first')
  await orders.produce({ partition: 0, value: 'of the first test' })
  await broker.waitForProcessed('first')
  await disconnect()

  await orders.produce({ partition: 1, value: 'early' })
  await consume('second')
  await orders.produce({ partition: 0, value: 'late' }, { partition: 1, value: 'late' })
  await t.rejects(broker.waitForProcessed('second'), skipped(/orders-1@0/))
})

t.test(
  'the offsets that a test has set for one topic do not excuse a skip in another',
  async (t) => {
    const { broker, orders, consume, bothReject } = await start(t, { seed: EMPTY })
    await broker.group('billing').commit({ refunds: 0 })
    await orders.produce('early')
    await consume('billing')
    await orders.produce('late')
    await bothReject('billing', /orders-0@0, which this test wrote/)
  },
)

t.test('in a scope, a group must not skip the records that another has read', async (t) => {
  const { broker, orders, consume } = await start(t, { seed: EMPTY })
  await broker.beginTest()
  await consume('audit')
  await orders.produce('early')
  await broker.waitForProcessed('audit')
  await orders.records()
  await consume('billing')
  await orders.produce('late')
  await t.rejects(broker.waitForProcessed('billing'), skipped(/billing skipped orders-0@0/))
})

t.test('the control API fails a skipped seed, and the end of a test', async (t) => {
  const { broker, consume } = await start(t, { seed: HISTORY, controlPort: 0 })
  const call = async (method: string, path: string, body?: object) => {
    const headers = { 'content-type': 'application/json' }
    const init = { method, ...(body && { headers, body: JSON.stringify(body) }) }
    const response = await fetch(broker.controlUrl + path, init)
    return { status: response.status, body: (await response.json()) as { id?: number } }
  }
  await consume('billing')
  for (const [wait, options] of [
    ['processed', { groupId: 'billing' }],
    ['idle', { settleMs: 0 }],
  ] as const) {
    assertMatch(t, await call('POST', `/wait/${wait}`, options), {
      status: 409,
      body: { error: { code: 'SKIPPED_RECORDS', message: /skipped the seeded orders-0@0/ } },
    })
    t.equal((await call('POST', `/wait/${wait}`, { ...options, allowSkipped: true })).status, 200)
  }
  const { id } = (await call('POST', '/tests', { reset: 'none' })).body
  await call('POST', '/faults', { kind: 'drop', api: 'Produce', topic: 'odrers' })
  assertMatch(t, await call('DELETE', `/tests/${id}`), {
    status: 409,
    body: { error: { code: 'TEST_WARNINGS', message: /topic=odrers\) never fired/ } },
  })
})

t.test('the report names the advance that has evicted a member', async (t) => {
  const { broker, consume } = await start(t, { seed: EMPTY, clock: 'virtual' })
  const evicted = /billing: an advance of the clock expired the session of a connected member/
  await consume('billing')
  await broker.clock.advance('1s')
  await broker.faults.evict('billing')
  await broker.waitForAssignment('billing')
  t.notMatch(await broker.report(), evicted)
  await broker.clock.advance('8d')
  await broker.waitForAssignment('billing')
  t.match(await broker.report(), evicted)
  await broker.beginTest({ reset: 'none' })
  t.notMatch(await broker.report(), evicted)
})

t.test('the report names only the topics that have an error', async (t) => {
  const { broker } = await start(t, {
    seed: EMPTY,
    config: { 'auto.create.topics.enable': 'false' },
  })
  const admin = new Kafka({
    ...broker.clients.kafkajs('shop'),
    retry: { retries: 0 },
    logLevel: 0,
  }).admin()
  await admin.connect()
  await t.rejects(admin.fetchTopicMetadata({ topics: ['orders', 'refnuds'] }))
  await admin.disconnect()
  t.match(await broker.report(), /Metadata from shop for refnuds: UNKNOWN_TOPIC_OR_PARTITION/)
  t.notMatch(await broker.report(), /orders and refnuds/)
})

t.test("a client's skipped record is not attributed to the test", async (t) => {
  const { broker, consume } = await start(t, { seed: { topics: { 'retry-1': {}, 'retry-2': {} } } })
  const producer = new Kafka(broker.clients.kafkajs('shop')).producer()
  await producer.connect()
  await producer.send({ topic: 'retry-1', messages: [{ value: 'a' }] })
  await producer.disconnect()
  await consume('billing', 'retry-1')
  await t.rejects(broker.waitForProcessed('billing'), skipped(/skipped retry-1-0@0\. Without/))
  t.match(await broker.report(), /^ {2}retry-1: 1 record$/m)
})

t.test('a topic with skipped records is not also reported as unread', async (t) => {
  const { broker, orders, consume, disconnect, warnings } = await start(t, { seed: EMPTY })
  const scope = await broker.beginTest()
  await orders.produce('early')
  await consume('billing')
  await t.rejects(broker.waitForIdle(), skipped(/orders-0@0, which this test wrote/))
  await disconnect()
  t.notMatch(await broker.report(), /No group reads/)
  await scope.end()
  t.strictSame(warnings, [])
})

for (const fault of [
  { kind: 'disconnect' },
  { kind: 'error', error: 'REQUEST_TIMED_OUT' },
] as const) {
  t.test(`the report does not deny a write that was applied before a ${fault.kind}`, async (t) => {
    const { broker, orders } = await start(t, { seed: EMPTY })
    broker.faults.add({ ...fault, api: 'Produce', when: 'after' })
    const kafka = new Kafka({ ...broker.clients.kafkajs('shop'), logLevel: 0 })
    const producer = kafka.producer({ retry: { retries: 0 } })
    await producer.connect()
    await t.rejects(producer.send({ topic: 'orders', messages: [{ value: 'a' }] }))
    await producer.disconnect()
    t.equal(await orders.count(), 1)
    t.match(await broker.report(), /shop sent records that were not acknowledged/)
  })
}

t.test('a group that only has seeded offsets does not excuse a skipped record', async (t) => {
  const seed = { ...EMPTY, groups: { other: { offsets: { orders: 0 } } } }
  const { broker, orders, consume } = await start(t, { seed })
  await orders.produce('early')
  await consume('billing')
  await orders.produce('late')
  await t.rejects(broker.waitForProcessed('billing'), skipped(/orders-0@0/))
})

t.test('a group that has expired has no offsets, until a reset', async (t) => {
  const seed = { ...EMPTY, groups: { seeded: { offsets: { orders: 0 } } } }
  const options = { seed, clock: 'virtual', config: KAFKA_EXPIRATION } as const
  const { broker, orders, consume, disconnect } = await start(t, options)
  await broker.group('committed').commit({ orders: 0 })
  await consume('billing')
  await orders.produce('a')
  await broker.waitForProcessed('billing')
  await disconnect()
  await broker.clock.advance('8d')
  t.strictSame(await broker.groups(), [])
  for (const id of ['seeded', 'committed', 'billing'])
    t.strictSame(await broker.group(id).offsets(), [], id)
  await t.rejects(broker.group('biling').offsets(), /Group biling does not exist/)
  await broker.reset()
  await t.rejects(broker.group('committed').offsets(), /Group committed does not exist/)
})

t.test('a group that has processed other records may ignore a shared seed', async (t) => {
  const { broker, consume, disconnect, warnings } = await start(t, { seed: HISTORY })
  await consume('billing', ['orders', 'refunds'])
  await t.rejects(broker.waitForIdle(), skipped(/or add the group's offsets to the seed/))
  await broker.topic('refunds').produce('in another topic')
  await broker.waitForProcessed('billing')
  await disconnect()

  await broker.beginTest({ reset: 'none' })
  await consume('billing', ['orders', 'refunds'])
  await broker.waitForProcessed('billing', 'orders')
  await broker.waitForIdle({ settleMs: 0 })
  t.strictSame(warnings, [])
})

t.test('so may a group whose only input is aborted', async (t) => {
  const { broker, consume, bothPass } = await start(t, { seed: HISTORY })
  await consume('billing')
  const producer = new Kafka(broker.clients.kafkajs('shop')).producer({ transactionalId: 'shop' })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ value: 'aborted' }] })
  await transaction.abort()
  await producer.disconnect()
  await bothPass('billing', [])
})

for (const earlier of ['a request', 'a wait', 'a deleted group'] as const) {
  t.test(`without a scope, a new group may skip the records of ${earlier}`, async (t) => {
    const { broker, orders, consume, disconnect, warnings } = await start(t, { seed: EMPTY })
    const kafka = new Kafka(broker.clients.kafkajs('shop'))
    if (earlier === 'a deleted group') await consume('first')
    const producer = kafka.producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'of the first test' }] })
    await producer.disconnect()
    if (earlier === 'a request') await broker.waitForRequest('Produce')
    else if (earlier === 'a wait') await broker.waitForIdle({ groups: [], settleMs: 0 })
    else {
      await broker.waitForCommit('first', { topic: 'orders' })
      await disconnect()
      const admin = kafka.admin()
      await admin.connect()
      await admin.deleteGroups(['first'])
      await admin.disconnect()
    }

    await consume('second')
    await orders.produce('of the second test')
    await broker.waitForProcessed('second')
    assertMatch(t, warnings, [/second skipped orders-0@0,/])
    await t.resolves(broker.waitForIdle({ settleMs: 0 }))
  })
}

t.test("without a scope, a wait after a group's start does not excuse its skip", async (t) => {
  const { broker, orders, consume } = await start(t, { seed: EMPTY })
  await orders.produce('early')
  await consume('billing')
  await consume('refunder', 'refunds')
  await orders.produce('late')
  await broker.waitForProcessed('refunder')
  await t.rejects(broker.waitForProcessed('billing'), skipped(/orders-0@0/))
})

for (const moment of ['late', 'late, at the earliest offset', 'first'] as const) {
  t.test(`in a scope, an observer of the output starts ${moment}`, async (t) => {
    const { broker, consume, warnings } = await start(t, { seed: EMPTY })
    await broker.beginTest()
    const producer = new Kafka(broker.clients.kafkajs('shop')).producer()
    await producer.connect()
    const send = () => producer.send({ topic: 'orders', messages: [{ value: 'output' }] })
    if (moment === 'first') await consume('observer')
    await send()
    if (moment !== 'first') await consume('observer', 'orders', moment !== 'late')
    await send()
    await producer.disconnect()
    if (moment === 'late') await t.rejects(broker.waitForIdle(), skipped(/orders-0@0, and a later/))
    await broker.waitForIdle({ settleMs: 0, allowSkipped: moment === 'late' })
    t.strictSame(warnings, [])
  })
}
