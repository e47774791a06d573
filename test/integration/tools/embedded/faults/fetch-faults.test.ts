import { t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import type { FaultSpec } from '../../../../../src/index.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { buildBatch, CompressionType } from '../../../../../src/protocol/records/index.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { valuesIn } from '../../../../support/broker/fetch-fixture.ts'
import { type Body, Fixture, type FixtureClient } from '../../../../support/broker-fixture.ts'
import type { Teardown } from '../../../../support/teardown.ts'

const LONG_POLL_MS = 60_000
const TOPICS = ['orders', 'payments']

async function start(t: Teardown) {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const seed = { topics: { orders: { partitions: 2 }, payments: {} } }
  const fixture = await Fixture.start(t, { seed, logger })
  return { fixture, broker: fixture.broker, client: fixture.client(), warnings }
}

/** Fetches partition 0 of each topic, and returns its values or its error code. */
async function fetchAll(client: FixtureClient, maxWaitMs = 0, offsets: Body = {}) {
  const { responses } = await client.request('Fetch', 12, {
    maxWaitMs,
    minBytes: 1,
    forgottenTopicsData: [],
    topics: TOPICS.map((topic) => ({
      topic,
      partitions: [{ partition: 0, fetchOffset: offsets[topic] ?? 0, partitionMaxBytes: 100_000 }],
    })),
  })
  return Object.fromEntries(
    responses.map(({ topic, partitions: [{ errorCode, records }] }: Body) => [
      topic,
      errorCode || valuesIn(records),
    ]),
  )
}

/** Resolves when the broker has started the client's next request. */
async function waitingFetch({ broker, client }: Awaited<ReturnType<typeof start>>) {
  const probe = broker.faults.throttle('Fetch', 0).once()
  const response = fetchAll(client, LONG_POLL_MS)
  await probe.waitForHits()
  return { response }
}

const record = (value: string, more: object = {}) => ({ value, partition: 0, ...more })

t.test('a record does not bypass a fault that was added during a long poll', async (t) => {
  const specs = [
    { kind: 'error', api: 'Fetch', error: 'NOT_LEADER_OR_FOLLOWER' },
    { kind: 'drop', api: 'Fetch' },
    { kind: 'delay', api: 'Fetch', ms: LONG_POLL_MS },
    { kind: 'disconnect', api: 'Fetch', when: 'after' },
    { kind: 'blackhole' },
    { kind: 'hold' },
  ] as const
  for (const spec of specs) {
    const setup = await start(t)
    const { response } = await waitingFetch(setup)
    const fault = setup.broker.faults.add({ ...spec, topic: 'orders' } as FaultSpec)
    await setup.broker.topic('orders').produce(record('a'))
    t.strictSame(await response, { orders: [], payments: [] }, spec.kind)
    await fault.stop()
    t.strictSame(await fetchAll(setup.client), { orders: ['a'], payments: [] })
  }
})

t.test('a held partition is delivered when the fault stops', async (t) => {
  const { broker, client } = await start(t)
  await broker.topic('orders').produce(record('a'))
  await broker.topic('payments').produce(record('b'))
  const hold = broker.faults.hold('orders', { partition: 0 })
  t.strictSame(await fetchAll(client), { orders: [], payments: ['b'] })
  const waiting = fetchAll(client, LONG_POLL_MS, { payments: 1 })
  await hold.waitForHits(2)
  await hold.stop()
  t.strictSame(await waiting, { orders: ['a'], payments: [] })
})

t.test('a delay for one topic lets another topic overtake it', async (t) => {
  const { broker, client } = await start(t)
  await broker.topic('orders').produce(record('a'))
  await broker.topic('payments').produce(record('b'))
  const long = broker.faults.delay('Fetch', LONG_POLL_MS, { topic: 'orders' }).once()
  t.strictSame(await fetchAll(client), { orders: [], payments: ['b'] })
  t.strictSame(await fetchAll(client), { orders: [], payments: ['b'] }, 'until it has elapsed')
  await long.stop()
  t.strictSame(await fetchAll(client), { orders: ['a'], payments: ['b'] })

  const short = broker.faults.delay('Fetch', 20, { topic: 'orders' })
  for (const hits of [1, 2]) {
    t.strictSame(await fetchAll(client, LONG_POLL_MS, { payments: 1 }), {
      orders: ['a'],
      payments: [],
    })
    t.equal(short.hits, hits)
  }
})

t.test('a group selector applies only to the fetches of its members', async (t) => {
  const { fixture, broker, warnings } = await start(t)
  const heartbeat = (clientId: string, groupId: string) =>
    fixture.client(clientId).request('Heartbeat', 4, { groupId, generationId: 1, memberId: 'm' })
  await heartbeat('biller', 'billing')
  await heartbeat('shipper', 'shipping')
  await heartbeat('shared', 'billing')
  await heartbeat('shared', 'shipping')
  broker.faults.error('Fetch', 'KAFKA_STORAGE_ERROR', { group: 'billing' })
  await using _ = broker.faults.error('*', 'KAFKA_STORAGE_ERROR', { transactionalId: 'any' })
  const errorOf = async (id: string) => (await fixture.client(id).fetch('orders')).errorCode
  t.equal(await errorOf('biller'), ErrorCode.KAFKA_STORAGE_ERROR)
  for (const other of ['shipper', 'no-group', 'shared', 'shared']) t.equal(await errorOf(other), 0)
  assertMatch(t, warnings, [/client id shared, because groups billing, shipping share it/])
  t.equal(warnings.length, 1)
})

t.test('record selectors fail only the partitions of a Produce request that match', async (t) => {
  const { broker, client } = await start(t)
  const batch = (key: string, type: string) =>
    buildBatch({
      compression: CompressionType.GZIP,
      timestamp: Date.now(),
      records: [
        { key: null, value: null },
        {
          key: Buffer.from(key),
          value: Buffer.from(`value of ${key}`),
          headers: [{ key: 'type', value: Buffer.from(type) }],
        },
      ],
    })
  const produce = async (selectors: object, when: 'before' | 'after' = 'before') => {
    await using _ = broker.faults.error('Produce', 'INVALID_RECORD', { ...selectors, when })
    const { responses } = await client.request('Produce', 12, {
      acks: -1,
      timeoutMs: 10_000,
      topicData: [
        {
          name: 'orders',
          partitionData: [
            { index: 0, records: batch('a', 'sale') },
            { index: 1, records: batch('b', 'refund') },
          ],
        },
        { name: 'payments', partitionData: [{ index: 0, records: batch('b', 'sale') }] },
      ],
    })
    const results = responses.flatMap(({ name, partitionResponses }: Body) =>
      partitionResponses.map(({ index, errorCode }: Body) => [`${name}-${index}`, errorCode]),
    )
    t.equal(results.length, 3)
    return results
      .flatMap(([name, errorCode]: [string, number]) => (errorCode ? [name] : []))
      .sort()
  }
  t.strictSame(await produce({ key: 'a' }), ['orders-0'])
  t.equal(await broker.topic('orders').count(), 2)
  t.strictSame(await produce({ value: /of b$/ }, 'after'), ['orders-1', 'payments-0'])
  t.strictSame(await produce({ key: 'b', header: 'type=sale' }), ['payments-0'])
  t.strictSame(await produce({ header: 'type', topic: 'orders' }), ['orders-0', 'orders-1'])
  t.strictSame(await produce({ key: 'c' }), [])
  t.throws(
    () => broker.faults.drop('Heartbeat', { key: 'a' }),
    /needs Produce, Fetch or ShareFetch/,
  )
  t.throws(() => broker.faults.add({ kind: 'hold', key: 'a' }), /unknown option key/)
})

t.test('record selectors apply to fetch responses', async (t) => {
  const { broker, client } = await start(t)
  const failing = broker.faults.error('Fetch', 'CORRUPT_MESSAGE', { value: 'poison' }).once()
  await broker.topic('payments').produce(record('b'))
  t.strictSame(await fetchAll(client), { orders: [], payments: ['b'] })
  t.equal(failing.calls, 0)
  await broker.topic('orders').produce(record('poison'))
  t.strictSame(await fetchAll(client), { orders: ErrorCode.CORRUPT_MESSAGE, payments: ['b'] })
  broker.faults.disconnect('Fetch', 'after', { value: 'poison' })
  t.strictSame(await fetchAll(client, 0, { orders: 1 }), { orders: [], payments: ['b'] })
  await t.rejects(fetchAll(client), /closed/)
})

t.test('a breakpoint pauses each request before or after it is applied', async (t) => {
  const { broker, client } = await start(t)
  const orders = broker.topic('orders')
  for (const [when, applied] of [['before', 0] as const, ['after', 1] as const]) {
    await using breakpoint = broker.faults.breakpoint('Produce', when, { topic: 'orders' })
    for (const hits of [1, 2]) {
      const count = await orders.count()
      const produced = client.produce({ orders: [0] })
      await breakpoint.waitForHits(hits)
      t.equal(await orders.count(), count + applied, when)
      t.equal(breakpoint.paused, 1)
      t.equal(breakpoint.resume(), 1)
      t.equal((await produced).responses[0].partitionResponses[0].baseOffset, count)
      t.equal(breakpoint.paused, 0)
    }
  }
})

t.test('a fault that never fired is reported once, on reset or close', async (t) => {
  const { broker, client, warnings } = await start(t)
  broker.faults.error('Produce', 'INVALID_RECORD', { topic: 'odrers' })
  broker.faults.delay('Produce', 1)
  broker.faults.capVersions('Fetch', 11)
  await client.produce({ orders: [0] })
  await t.rejects(broker.reset(), /^Fault 1 \(.*odrers\) never fired .* a reset removed it[^\n]*$/)
  broker.faults.drop('Heartbeat')
  await broker.faults.drop('JoinGroup').stop()
  await t.rejects(broker.close(), /^Fault 4 \(drop api=Heartbeat\) never fired[^\n]*$/)
  t.strictSame(warnings, [])
})
