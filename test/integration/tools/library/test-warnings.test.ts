import { type Consumer, type ConsumerRunConfig, Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { type BrokerOptions, SkippedRecordsError, startBroker } from '../../../../src/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { Fixture } from '../../../support/broker-fixture.ts'
import { disconnectPermanently } from '../../../support/clients/kafkajs.ts'
import { waitUntilFetching } from '../../../support/wait-until-fetching.ts'

const ONE = { records: [{ value: 'a' }] }
const seed = { topics: { orders: {}, refunds: {}, payments: {}, rates: ONE } }
const KEEP = { reset: 'keep-topics' } as const
const NOW = { timeoutMs: 0 }

async function start(t: Test, options: BrokerOptions = {}) {
  const warnings: string[] = []
  const warn = (fields: object, text: string): void => {
    if ('usage' in fields) warnings.push(text)
  }
  const logger = { ...silentLogger, warn }
  const broker = await startBroker({ profile: 'fast', seed, logger, ...options })
  const kafka = new Kafka(broker.clients.kafkajs())
  const consumers: Consumer[] = []
  t.teardown(async () => {
    await Promise.all(consumers.map(disconnectPermanently))
    await broker.close()
  })
  const consume = async (groupId: string, topic: string, run: ConsumerRunConfig = {}) => {
    const consumer = kafka.consumer({ groupId, heartbeatInterval: 50 })
    consumers.push(consumer)
    await consumer.subscribe({ topic })
    await consumer.run({ eachMessage: async () => {}, ...run })
    await waitUntilFetching(broker, groupId)
    return consumer
  }
  const send = async (topic: string): Promise<void> => {
    const producer = kafka.producer()
    await producer.connect()
    await producer.send({ topic, messages: [{ value: 'a' }] })
    await producer.disconnect()
  }
  return { broker, consume, send, warnings }
}

function latch() {
  let open = (): void => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return { opened, open: async () => open() }
}

t.test('both waits and the end of a test report input that no group reads', async (t) => {
  const { broker, consume } = await start(t, { failOnWarnings: true })
  await consume('billing', 'orders')
  const unread = /No group reads refunds, which this test wrote/
  const first = await broker.beginTest(KEEP)
  await broker.topic('refunds').produce('a')
  await t.rejects(broker.waitForProcessed('billing', NOW), unread)
  await broker.topic('orders').produce('a')
  await broker.waitForCommit('billing', { topic: 'orders' })
  await t.rejects(broker.waitForIdle(NOW), SkippedRecordsError)
  t.match(await broker.report(), unread)
  await t.resolves(first.end(), 'the end does not repeat it')

  const second = await broker.beginTest(KEEP)
  await broker.topic('refunds').produce('a')
  await t.rejects(second.end(), unread)

  const third = await broker.beginTest(KEEP)
  await broker.topic('refunds').produce('a')
  await broker.waitForProcessed('billing', { allowSkipped: true })
  await t.resolves(third.end())
})

t.test('records that a test has seeded are reported as skipped', async (t) => {
  const { broker, consume, warnings } = await start(t)
  await using _ = await broker.beginTest()
  await broker.seed({ topics: { orders: ONE }, groups: { audit: { offsets: { orders: 1 } } } })
  await consume('audit', 'orders')
  await consume('billing', 'orders')
  await broker.topic('orders').produce('b')
  await broker.waitForIdle()
  t.equal(warnings.length, 1, 'seeded offsets skip records on purpose')
  t.match(warnings[0], /billing skipped orders-0@0, which this test seeded/)
  t.notMatch(warnings[0], /keep-topics/)
  t.match(await broker.report(), /billing skipped orders-0@0/)
})

for (const event of ['ended', 'was reset']) {
  t.test(`a handler that runs after its test ${event} is reported once`, async (t) => {
    const { broker, consume, send, warnings } = await start(t)
    const [started, finished] = [latch(), latch()]
    await consume('billing', 'orders', {
      eachMessage: () => started.open().then(() => finished.opened),
    })
    const scope = event === 'ended' ? await broker.beginTest(KEEP) : undefined
    await send('orders')
    await started.opened
    await scope?.end()
    await broker.beginTest(KEEP)
    await broker.waitForIdle({ settleMs: 0 })
    await send('payments')
    await finished.open()
    t.equal(warnings.length, 1)
    t.match(warnings[0], new RegExp(`${event} while group billing was still processing orders`))
    const report = await broker.report()
    t.match(report, /This test began while group billing/)
    t.notMatch(report, /settleMs/)
  })
}

t.test('a running handler causes no warning if the broker ends with its test', async (t) => {
  const { broker, consume, send, warnings } = await start(t)
  const [started, finished] = [latch(), latch()]
  await consume('billing', 'orders', {
    eachMessage: () => started.open().then(() => finished.opened),
  })
  const options = { ...KEEP, lastTest: true }
  const scope = await broker.beginTest(options)
  await send('orders')
  await started.opened
  await scope.end()
  await finished.open()
  t.strictSame(warnings, [])
})

t.test('healthy tests cause no warnings', async (t) => {
  const { broker, consume, send, warnings } = await start(t)
  const check = async (name: string, body: () => Promise<unknown>): Promise<void> => {
    const scope = await broker.beginTest(KEEP)
    await body()
    await scope.end()
    t.strictSame(warnings.splice(0), [], name)
  }
  await check('only producers', async () => {
    await broker.topic('orders').produce('a')
    await send('payments')
  })
  await broker.reset()
  await consume('billing', 'orders', { eachMessage: () => send('payments') })
  await check('reference data, and output without a consumer', async () => {
    await broker.seed({ topics: { customers: ONE, orders: ONE } })
    await broker.waitForIdle()
  })
  await check('a seeded lag', async () => {
    await broker.seed({ topics: { refunds: ONE }, groups: { audit: { offsets: { refunds: 0 } } } })
  })
  await check('a commit just after the awaited output', async () => {
    await broker.topic('orders').produce('a')
    await broker.waitForMessages('payments')
  })
  await check('records that the test reads itself', async () => {
    await broker.topic('refunds').produce('a')
    await broker.topic('refunds').records()
  })
  await check("the test's own consumer, which never commits", async () => {
    const { open, opened } = latch()
    await consume('observer', 'payments', { autoCommit: false, eachMessage: open })
    await broker.topic('orders').produce('a')
    await opened
  })
  await check('a consumer that has closed without a commit', async () => {
    const { open, opened } = latch()
    const consumer = await consume('job', 'refunds', { autoCommit: false, eachMessage: open })
    await broker.topic('refunds').produce('a')
    await opened
    await consumer.disconnect()
  })
})

t.test('a consumer that fetches on without a commit causes one notice', async (t) => {
  const { broker, consume, send, warnings } = await start(t)
  await consume('billing', 'orders', { autoCommit: false })
  const runTest = async (failOnWarnings: boolean): Promise<void> => {
    await using _ = await broker.beginTest({ ...KEEP, failOnWarnings })
    await broker.topic('orders').produce('a')
    await broker.waitForRequest('Fetch', () => true, { after: broker.journal.lastNumber })
  }
  await t.resolves(runTest(true), 'an automatic commit causes the same')
  await runTest(true)
  await runTest(false)
  await broker.beginTest(KEEP)
  t.equal(warnings.length, 1)
  t.match(warnings[0], /ended while group billing had not committed orders/)
  await broker.waitForIdle({ settleMs: 0 })
  await send('payments')
  const report = await broker.report()
  t.match(report, /This test began while group billing had not committed orders/)
  t.match(report, /settleMs/)
})

t.test('records that a paused consumer has not received are not work in progress', async (t) => {
  const { broker, consume } = await start(t, { failOnWarnings: true })
  const consumer = await consume('billing', 'orders', {
    eachMessage: async () => consumer.pause([{ topic: 'orders' }]),
  })
  const scope = await broker.beginTest(KEEP)
  await broker.topic('orders').produce('a')
  await broker.waitForProcessed('billing')
  await broker.topic('orders').produce('b')
  await t.resolves(scope.end())
})

t.test('without a scope, waits report a topic once, unless a test has read it', async (t) => {
  const { broker, consume } = await start(t)
  await consume('billing', 'orders')
  for (const topic of ['refunds', 'payments', 'rates']) await broker.topic(topic).produce('a')
  await broker.topic('rates').records()
  const { message } = await broker.waitForProcessed('billing', NOW).catch((error) => error)
  await t.resolves(broker.waitForProcessed('billing', NOW))
  const topics = [...message.matchAll(/No group reads (\w+)/g)].map(([, topic]) => topic)
  t.strictSame(topics.sort(), ['payments', 'refunds'])
})

t.test('only a consumer of the same test makes its records count as input', async (t) => {
  const { broker, consume } = await start(t, { failOnWarnings: true })
  const first = await broker.beginTest()
  await (await consume('billing', 'orders')).disconnect()
  await broker.topic('refunds').produce('a')
  await t.rejects(first.end(), /No group reads refunds/)
  const second = await broker.beginTest({ reset: 'none' })
  await broker.topic('refunds').produce('a')
  await t.resolves(second.end())
})

t.test('a named group that commits without members is idle at a lag of 0', async (t) => {
  const fixture = await Fixture.start(t, { seed, failOnWarnings: true })
  const { broker } = fixture
  const commit = (offset: number) =>
    fixture.client().request('OffsetCommit', 8, {
      groupId: 'hooks',
      topics: [
        { name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: BigInt(offset) }] },
      ],
    })
  const groups = ['hooks']
  await broker.group('hooks').commit({ orders: 0 })
  await t.rejects(broker.waitForIdle({ ...NOW, groups }), /hooks has no members/)
  await broker.topic('orders').produce('a', 'b')
  await commit(1)
  await t.rejects(broker.waitForIdle({ ...NOW, groups }), /hooks has a lag of 1/)
  await t.rejects(broker.waitForIdle(NOW), /hooks commits without members: name it in groups/)
  await commit(2)
  await t.resolves(broker.waitForIdle({ groups }))
})

t.test('the advice names keep-topics if a reset removed the consumer', async (t) => {
  const { broker, consume } = await start(t)
  const [started, finished] = [latch(), latch()]
  await consume('billing', 'orders', {
    eachMessage: () => started.open().then(() => finished.opened),
  })
  await broker.topic('orders').produce('a')
  await started.opened
  await using _ = await broker.beginTest()
  await broker.topic('orders').produce('b')
  await finished.open()
  await t.rejects(broker.waitForProcessed('billing'), /the reset keep-topics avoids that/)
})

t.test('the control API returns warnings, or fails with them', async (t) => {
  const { broker, consume } = await start(t, { controlPort: 0, failOnWarnings: true })
  await consume('billing', 'orders')
  const runTest = async (options: object): Promise<Response> => {
    const begun = await fetch(`${broker.controlUrl}/tests`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ ...KEEP, ...options }),
    })
    const { id } = (await begun.json()) as { id: number }
    await broker.topic('refunds').produce('a')
    return fetch(`${broker.controlUrl}/tests/${id}`, { method: 'DELETE' })
  }
  const warned = await runTest({ failOnWarnings: false })
  assertMatch(t, await warned.json(), { done: true, warnings: [/No group reads refunds/] })
  const failed = await runTest({})
  t.equal(failed.status, 409)
  t.match(await failed.text(), /TEST_WARNINGS/)
  await t.rejects(startBroker({ failOnWarnings: 'no' as never }), /must be a boolean/)
})

t.test('without a logger, warnings are printed, but are not process warnings', async (t) => {
  const { broker, consume } = await start(t, { logger: undefined as never })
  const emitted = t.capture(process, 'emitWarning').args
  const printed = t.capture(process.stderr, 'write').args
  const scope = await broker.beginTest()
  await broker.seed({ topics: { orders: ONE } })
  await consume('billing', 'orders')
  await broker.topic('orders').produce('b')
  await broker.waitForProcessed('billing')
  await broker.topic('refunds').produce('a')
  await scope.end()
  t.notMatch(emitted().join(), /SamsaWarning/)
  t.match(printed().join(), /SamsaWarning: Group billing skipped.*SamsaWarning: No group reads/s)
})

t.test('a pattern that exceeds its time limit causes a warning', async (t) => {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const { broker, send } = await start(t, { logger })
  const { name } = await broker.createTopic(`${'a'.repeat(60)}-`)
  await using _ = broker.faults.error('Produce', 'INVALID_RECORD', { topic: /^(?!b)(a+)+$/ })
  await send('orders')
  t.strictSame(warnings, [])
  await send(name)
  assertMatch(t, warnings, [/^The pattern .* timed out after 500 ms/])
})

t.test('the report attributes an expired session to the virtual clock', async (t) => {
  const { broker, consume } = await start(t, { clock: 'virtual' })
  await consume('billing', 'orders')
  await using heartbeats = broker.faults.breakpoint('Heartbeat', 'before')
  await heartbeats.waitForHits()
  await broker.clock.advance('1m')
  const report = await broker.report()
  t.match(report, /expired \(group billing\)\. The virtual clock was advanced/)
  t.notMatch(report, /handler/)
})
