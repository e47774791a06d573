// A wait judges only the groups and the topic that it names: docs/reference/testing/waits.md.

import { setTimeout as sleep } from 'node:timers/promises'
import { type Consumer, type ConsumerRunConfig, Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { startBroker } from '../../../../src/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { disconnectPermanently } from '../../../support/clients/kafkajs.ts'
import { commandLine } from '../../../support/command-line.ts'

const seed = { topics: { orders: {}, invoices: {}, rates: {} } }
const NOW = { timeoutMs: 0, settleMs: 0 }
const BILLING = { groups: ['billing'], settleMs: 0 }
const SKIPPED = { name: 'SkippedRecordsError' }

async function start(t: Test, hasScope = false) {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const broker = await startBroker({ profile: 'fast', seed, logger })
  if (hasScope) await broker.beginTest()
  const consumers: Consumer[] = []
  const close = async (): Promise<void> => {
    await Promise.all(consumers.splice(0).map(disconnectPermanently))
    await broker.close()
  }
  t.teardown(close)
  /** Starts a consumer at the end. */
  const consume = async (groupId: string, topic: string, run: ConsumerRunConfig = {}) => {
    const kafka = new Kafka(broker.clients.kafkajs(groupId))
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 20 })
    consumers.push(consumer)
    await consumer.subscribe({ topic })
    await consumer.run({ eachMessage: async () => {}, ...run })
    await broker.waitForAssignment(groupId)
    return consumer
  }
  const produce = (topic: string) => broker.topic(topic).produce('a')
  return { broker, consume, produce, close, warnings }
}

for (const hasScope of [false, true]) {
  const mode = hasScope ? 'in a scope' : 'without a scope'

  t.test(`${mode}, unread input beside the named group's is a warning at the end`, async (t) => {
    const { broker, consume, produce, close, warnings } = await start(t, hasScope)
    await consume('billing', 'orders')
    await produce('rates')
    await broker.waitForProcessed('billing', 'orders')
    await t.rejects(broker.waitForIdle({ ...BILLING, ...NOW }), /the groups consume only orders/)
    await produce('orders')
    await broker.waitForProcessed('billing')
    await broker.waitForIdle(BILLING)
    t.strictSame(warnings, [])
    await close()
    assertMatch(t, warnings, [/^No group reads rates/])
  })

  t.test(`${mode}, records before the assignment are history once others follow`, async (t) => {
    const { broker, consume, produce, warnings } = await start(t, hasScope)
    await produce('orders')
    await consume('billing', 'orders')
    await consume('pricing', 'rates')
    await produce('rates')
    await t.rejects(broker.waitForProcessed('billing'), SKIPPED, 'it has skipped all of its input')
    await produce('orders')
    await broker.waitForProcessed('billing')
    await broker.waitForIdle({ settleMs: 0 })
    t.notMatch(await broker.report(), /skipped/)
    t.strictSame(warnings, [])
  })
}

t.test('a second wait for the assignment excuses no record that a restart has lost', async (t) => {
  const { broker, consume, produce } = await start(t, true)
  await (await consume('billing', 'orders')).disconnect()
  await produce('orders')
  await consume('billing', 'orders')
  await produce('orders')
  await t.rejects(broker.waitForProcessed('billing'), /billing skipped orders-0@0/)
})

t.test("another group's lag and skipped records fail only a wait without names", async (t) => {
  const { broker, consume, produce, warnings } = await start(t, true)
  await consume('billing', 'orders')
  await produce('invoices')
  await consume('observer', 'invoices')
  await produce('orders')
  await broker.waitForIdle(BILLING)
  await t.rejects(broker.waitForIdle({ settleMs: 0 }), /observer skipped invoices-0@0/)

  await consume('audit', 'orders', { autoCommit: false })
  await produce('orders')
  await broker.waitForIdle(BILLING)
  await t.rejects(broker.waitForIdle(NOW), /group audit has a lag/)
  t.strictSame(warnings, [])
})

t.test(
  "a wait for the end of a chain includes the group that reads the test's input",
  async (t) => {
    const { broker, consume, produce } = await start(t, true)
    const producer = new Kafka(broker.clients.kafkajs('billing')).producer()
    await producer.connect()
    t.teardown(() => producer.disconnect())
    await consume('billing', 'orders', {
      async eachMessage() {
        await sleep(50)
        await producer.send({ topic: 'invoices', messages: [{ value: 'a' }] })
      },
    })
    await consume('mailer', 'invoices')
    await produce('orders')
    await broker.waitForIdle({ groups: ['mailer'], settleMs: 0 })
    assertMatch(t, await broker.group('mailer').offsets(), [{ offset: 1 }])

    await broker.reset({ keepTopics: true })
    await producer.send({ topic: 'orders', messages: [{ value: 'from a client' }] })
    await broker.waitForIdle({ groups: ['mailer'], settleMs: 0 })
    assertMatch(t, await broker.group('mailer').offsets(), [{ offset: 2 }])
  },
)

t.test('waitForIdle covers the retry of a send that the handler has not awaited', async (t) => {
  const { broker, consume, produce } = await start(t, true)
  const retry = { initialRetryTime: 200 }
  const producer = new Kafka({ ...broker.clients.kafkajs('emitter'), retry }).producer({ retry })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  await producer.send({ topic: 'invoices', messages: [{ value: 'first' }] })
  await consume('billing', 'orders', {
    eachMessage: async () => void producer.send({ topic: 'invoices', messages: [{ value: 'a' }] }),
  })
  broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic: 'invoices', times: 1 })
  await produce('orders')
  await broker.waitForIdle({ groups: ['billing'] })
  t.equal(await broker.topic('invoices').count(), 2)
})

t.test('waitForIdle expects no retry while the fault lasts, or after a final error', async (t) => {
  const { broker, consume, produce } = await start(t, true)
  const producer = new Kafka(broker.clients.kafkajs('emitter')).producer({ retry: { retries: 0 } })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  await consume('billing', 'orders')
  await produce('orders')
  await broker.waitForIdle({ groups: ['billing'] })
  for (const [error, times] of [
    ['INVALID_RECORD', 1],
    ['NOT_LEADER_OR_FOLLOWER', 9],
  ] as const) {
    broker.faults.error('Produce', error, { topic: 'invoices', times })
    await t.rejects(producer.send({ topic: 'invoices', messages: [{ value: 'a' }] }))
    await t.resolves(broker.waitForIdle({ groups: ['billing'], ...NOW }), error)
  }
})

t.test('a committed offset beyond the end satisfies no wait', async (t) => {
  const { broker, consume, produce } = await start(t)
  const consumer = await consume('billing', 'orders', { autoCommit: false })
  await produce('orders')
  const commit = (offset: string) =>
    consumer.commitOffsets([{ topic: 'orders', partition: 0, offset }])
  const waits: readonly (() => Promise<unknown>)[] = [
    () => broker.waitForCommit('billing', { topic: 'orders', timeoutMs: 0 }),
    () => broker.waitForProcessed('billing', { timeoutMs: 0, allowSkipped: true }),
    () => broker.waitForIdle({ ...NOW, allowSkipped: true }),
  ]
  await commit('2')
  for (const wait of waits)
    await t.rejects(wait(), /committed offset 2 in orders-0, beyond the end offset 1/)
  const group = broker.group('billing')
  await t.rejects(
    group.lag(),
    /unknown: its committed offset 2 in orders-0 is beyond the end offset 1/,
  )
  await commit('1')
  for (const wait of waits) await t.resolves(wait())
  t.equal(await group.lag(), 0)
})

t.test('an offset outside the log has a lag if the unread records are known', async (t) => {
  const { broker, produce } = await start(t)
  const group = broker.group('billing')
  await group.commit({ orders: 5 })
  t.equal(await group.lag(), 0, 'the partition is empty')
  for (let count = 0; count < 3; count++) await produce('orders')
  await group.commit({ orders: 0 })
  await commandLine(t).run([
    'topics',
    'trim',
    'orders',
    '--before',
    '1',
    '-b',
    broker.bootstrapServers,
  ])
  t.equal(await group.lag(), 2, 'the first record is deleted')
})
