import { Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import {
  type BrokerOptions,
  type FaultSpec,
  startBroker,
  startCluster,
} from '../../../../src/index.ts'
import { loadConsole } from '../../../../src/tools/console/load-console.ts'
import { EmbeddedBroker } from '../../../../src/tools/embedded/embedded-broker.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { Fixture } from '../../../support/broker-fixture.ts'
import { disconnectPermanently } from '../../../support/clients/kafkajs.ts'
import { ShareMember } from '../../../support/share-member.ts'
import { until } from '../../../support/until.ts'

const NEVER_FIRED = { name: 'TestWarningsError', message: /topic=odrers\) never fired/ }

async function start(t: Test, options: BrokerOptions = {}) {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const fixture = await Fixture.start(t, { seed: { topics: { orders: {} } }, logger, ...options })
  const { broker } = fixture
  const inject = (topic = 'odrers') => broker.faults.error('Produce', 'INVALID_RECORD', { topic })
  const produce = () => fixture.client().produce({ orders: [0] })
  return { fixture, broker, inject, produce, warnings }
}

t.test('a fault that never fired fails its scope, which still ends', async (t) => {
  const { broker, inject, produce, warnings } = await start(t)
  const scope = await broker.beginTest({ failOnWarnings: false })
  await broker.seed({ topics: { refunds: {} } })
  inject()
  await produce()
  await t.rejects(scope.end(), NEVER_FIRED)
  t.strictSame(broker.faults.active, [])
  await t.resolves((await broker.beginTest({ failOnWarnings: true })).end(), 'the next test')
  t.strictSame(broker.topics(), ['orders'])
  t.strictSame(warnings, [])
})

t.test('a trigger that was not reached fails too', async (t) => {
  const { broker, inject, produce } = await start(t)
  const scope = await broker.beginTest()
  inject('orders').onCall(2)
  await produce()
  await t.rejects(scope.end(), /never fired \(matching requests: 1\)/)
})

t.test('a fault that fired, was stopped or matched with a probability fails no test', async (t) => {
  const { broker, inject, produce, warnings } = await start(t, { failOnWarnings: true })
  const tests: Readonly<Record<string, () => unknown>> = {
    fired: () => inject('orders'),
    'fired less often than it may': () => inject('orders').times(3),
    stopped: () => inject().stop(),
    disposed: () => inject()[Symbol.asyncDispose](),
    aborted: () => inject().until(AbortSignal.abort()),
    cleared() {
      inject()
      return broker.faults.clear()
    },
    'a probability': () => inject('orders').probability(0),
    'a state, which does not fire': () => broker.faults.capVersions('Fetch', 11),
  }
  for (const [name, test] of Object.entries(tests)) {
    const scope = await broker.beginTest()
    await test()
    await produce()
    await t.resolves(scope.end(), name)
  }
  await broker.close()
  t.strictSame(warnings, [])
})

t.test('a fault with a probability fails if it has matched no request', async (t) => {
  const { broker, inject, produce } = await start(t)
  const scope = await broker.beginTest()
  inject().probability(0.5)
  await produce()
  await t.rejects(scope.end(), /topic=odrers probability=0.5 .*never fired/)
})

t.test('a fault fails only the scope that added it', async (t) => {
  const { broker, inject } = await start(t)
  const outer = await broker.beginTest({ name: 'a' })
  inject()
  await t.resolves((await broker.beginTest({ name: 'a/b', reset: 'none' })).end())
  await t.rejects(outer.end(), NEVER_FIRED)
})

for (const order of ['in order', 'in reverse order']) {
  t.test(`a fault fails neither of two concurrent tests that end ${order}`, async (t) => {
    const { broker, inject } = await start(t)
    const scopes = [await broker.beginTest({ name: 'a' }), await broker.beginTest({ name: 'b' })]
    inject()
    if (order !== 'in order') scopes.reverse()
    for (const scope of scopes) await t.resolves(scope.end())
  })
}

t.test('a reset that removes an unfired fault completes, and fails once', async (t) => {
  const { broker, inject, warnings } = await start(t)
  const removed = { ...NEVER_FIRED, message: /odrers\) never fired .* a reset removed it/ }
  inject()
  await broker.topic('orders').produce('a')
  await t.rejects(broker.reset(), removed)
  t.equal(await broker.topic('orders').count(), 0)
  await t.resolves(broker.reset())

  const outer = await broker.beginTest()
  inject()
  await t.rejects(broker.beginTest(), removed)
  await t.resolves(outer.end())
  t.strictSame(warnings, [])
})

for (const startBrokers of [startBroker, startCluster]) {
  t.test(`after ${startBrokers.name}, close releases the ports, and fails once`, async (t) => {
    const brokers = await startBrokers()
    const port = Number(/:(\d+)/.exec(brokers.bootstrapServers)![1])
    brokers.faults.drop('Produce', { topic: 'odrers' })
    await t.rejects(brokers.close(), NEVER_FIRED)
    await t.resolves(brokers.close())
    await (await startBroker({ port })).close()
  })
}

t.test("a developer's broker only warns, unless a test asks for the check", async (t) => {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const broker = await EmbeddedBroker.start({ logger, controlPort: 0 }, loadConsole)
  t.teardown(() => broker.close())
  const statusOf = async (path: string): Promise<number> => {
    broker.faults.drop('Produce', { topic: 'odrers' })
    return (await fetch(broker.controlUrl + path, { method: 'POST' })).status
  }
  t.equal(await statusOf('/reset'), 200)
  t.equal(await statusOf('/reset?checkFaults=true'), 409)
  t.equal(await statusOf('/check'), 409)
  await broker.beginTest()
  t.equal(await statusOf('/reset'), 409)
  t.equal(await statusOf('/reset?checkFaults=false'), 200)
  broker.faults.drop('Produce', { topic: 'odrers' })
  await t.resolves(broker.close())
  assertMatch(t, warnings, Array(3).fill(NEVER_FIRED.message))
})

t.test('a fault without a count need not fire on a periodic request that it selects', async (t) => {
  const { fixture, broker } = await start(t, {
    profile: 'fast',
    seed: { topics: { orders: {}, jobs: {}, unread: {} } },
  })
  const member = new ShareMember(fixture.client('worker'), 'workers', 'a', ['jobs'])
  await member.join()
  await member.fetch()
  await member.fetch()
  await fixture.client('reader').fetch('orders')
  const end = async (spec: FaultSpec): Promise<void> => {
    const scope = await broker.beginTest({ reset: 'none' })
    broker.faults.add(spec)
    await scope.end()
  }
  const error = { kind: 'error', error: 'KAFKA_STORAGE_ERROR' } as const
  const silent: readonly FaultSpec[] = [
    { kind: 'hold', topic: 'orders' },
    { kind: 'hold', topic: 'jobs', partition: 0, group: 'workers' },
    { kind: 'drop', api: 'ShareGroupHeartbeat', group: 'workers' },
    { kind: 'blackhole', clientId: 'reader' },
    { ...error, api: 'Fetch' },
  ]
  const failing: readonly FaultSpec[] = [
    { kind: 'hold', topic: 'odrers' },
    { kind: 'hold', topic: 'unread' },
    { kind: 'hold', topic: 'orders', partition: 1 },
    { kind: 'hold', topic: 'jobs', group: 'wokrers' },
    { kind: 'drop', api: 'ShareGroupHeartbeat', group: 'wokrers' },
    { kind: 'drop', api: 'Heartbeat' },
    { kind: 'blackhole', clientId: 'raeder' },
    { kind: 'corrupt', topic: 'orders' },
    { ...error, api: 'Fetch', key: 'a' },
    { ...error, api: 'Fetch', once: true },
    { ...error, api: 'Fetch', times: 2 },
    { ...error, api: 'Fetch', onCall: 2 },
    { ...error, api: 'Produce', topic: 'orders' },
  ]
  for (const spec of silent) await t.resolves(end(spec), JSON.stringify(spec))
  for (const spec of failing) await t.rejects(end(spec), /never fired/, JSON.stringify(spec))
  fixture.disconnect()
  await until(
    () => end({ kind: 'hold', topic: 'orders' }).then(() => false, Boolean),
    'a client that has exited to excuse no fault',
  )
})

for (const moment of ['before', 'after'] as const) {
  t.test(`a heartbeat fault that is added ${moment} the join need not fire`, async (t) => {
    const { broker } = await start(t, { profile: 'fast' })
    const scope = await broker.beginTest()
    const drop = () => broker.faults.drop('Heartbeat', { group: 'billing' })
    const kafka = new Kafka(broker.clients.kafkajs())
    const consumer = kafka.consumer({
      groupId: 'billing',
      heartbeatInterval: 20_000,
      maxWaitTimeInMs: 20,
    })
    // kafkajs sends a heartbeat as soon as a fetch returns, so its fetches wait.
    const fetches = broker.faults.breakpoint('Fetch', 'before')
    const early = moment === 'before' ? drop() : undefined
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ eachMessage: async () => {} })
    await fetches.waitForHits()
    t.equal((early ?? drop()).hits, 0)
    await t.resolves(scope.end())
    await disconnectPermanently(consumer)
  })
}
