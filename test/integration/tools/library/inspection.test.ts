import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { WaitTimeoutError } from '../../../../src/index.ts'
import { TestTopic } from '../../../../src/tools/embedded/api/test-topic.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { Fixture, metadataBody } from '../../../support/broker-fixture.ts'
import { until } from '../../../support/until.ts'

const SHORT = { timeoutMs: 30 }

/** Returns the error of a wait that is expected to time out. */
async function timeoutOf(waiting: Promise<unknown>): Promise<WaitTimeoutError> {
  try {
    await waiting
  } catch (error) {
    if (error instanceof WaitTimeoutError) return error
    throw error
  }
  throw new Error('the wait did not time out')
}

t.test('reads decoded records and omits uncommitted ones', async (t) => {
  const { broker } = await Fixture.start(t)
  const kafka = new Kafka(broker.clients.kafkajs('shop'))
  const producer = kafka.producer({
    transactionalId: 'shop',
    maxInFlightRequests: 1,
    idempotent: true,
  })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const topic = broker.topic('orders')
  t.notOk(topic.exists())
  t.strictSame(topic.partitions(), [])
  await t.rejects(topic.records(), /Topic orders does not exist/)
  const send = async (value: string, end: 'commit' | 'abort') => {
    const transaction = await producer.transaction()
    const headers = { kind: 'order', of: value }
    await transaction.send({ topic: 'orders', messages: [{ key: 'k', value, headers }] })
    await transaction[end]()
  }
  await send('first', 'commit')
  await send('second', 'abort')
  await send('third', 'commit')
  const records = await broker.waitForMessages('orders', 2)
  assertMatch(t, records, [
    {
      topic: 'orders',
      partition: 0,
      offset: 0,
      key: 'k',
      value: 'first',
      headers: [
        { name: 'kind', value: 'order' },
        { name: 'of', value: 'first' },
      ],
      isTransactional: true,
      timestampType: 'CreateTime',
    },
    { value: 'third' },
  ])
  t.equal(await topic.count({ isolation: 'read_uncommitted' }), 3)
  t.equal(await topic.count({ from: 1 }), 1)
  t.equal(await topic.count({ max: 1 }), 1)
  await t.rejects(topic.count({ partition: 7 }), /Partition orders-7 does not exist/)
  assertMatch(t, topic.partitions(), [{ partition: 0, leader: broker.nodeId, logStartOffset: 0 }])
  t.strictSame(broker.topics(), ['orders'])
  await until(
    async () => (await broker.transactions())[0]?.state === 'CompleteCommit',
    'the commit',
  )
  assertMatch(t, await broker.transactions(), [{ transactionalId: 'shop', timeoutMs: 60_000 }])
  const open = await producer.transaction()
  await open.send({ topic: 'orders', messages: [{ value: 'fourth' }] })
  assertMatch(t, await broker.transactions(), [
    { state: 'Ongoing', partitions: [{ topic: 'orders', partitions: [0] }] },
  ])
  await open.abort()
})

t.test("describes a group's members, assignments, offsets and lag", async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  await fixture.createTopic('orders', 3)
  const kafka = new Kafka(broker.clients.kafkajs('worker'))
  const group = broker.group('workers')
  assertMatch(t, await group.describe(), { state: 'Dead', type: 'unknown', members: [] })
  await t.rejects(group.offsets(), /Group workers does not exist/)
  t.strictSame(await broker.groups(), [])
  const consumer = kafka.consumer({ groupId: 'workers', maxWaitTimeInMs: 100 })
  await consumer.connect()
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  const stable = broker.waitForGroup('workers', { members: 1, state: 'Stable' })
  await consumer.run({ eachMessage: async () => {} })
  assertMatch(t, await stable, { type: 'classic', members: [{ clientId: 'worker' }] })
  const { members } = await broker.waitForAssignment('workers')
  t.strictSame(members[0]!.assignment, [{ topic: 'orders', partitions: [0, 1, 2] }])
  t.strictSame(members[0]!.subscription, ['orders'])
  await broker.waitForAssignment('workers', { topics: ['orders'], clientId: 'worker' })
  const observed = 'a classic group in state Stable with 1 member: worker with orders-[0,1,2]'
  const more = await timeoutOf(broker.waitForGroup('workers', { members: 2, ...SHORT }))
  t.equal(
    more.message,
    `waited 30 ms for group workers with 2 members, and saw instead: ${observed}`,
  )
  assertMatch(t, more.saw, { state: 'Stable', members: [{ clientId: 'worker' }] })
  const empty = await timeoutOf(broker.waitForGroup('workers', { state: 'Empty', ...SHORT }))
  t.equal(
    empty.message,
    `waited 30 ms for group workers in state Empty, and saw instead: ${observed}`,
  )
  const others = { clientId: 'other', topics: ['payments'], ...SHORT }
  const assignment = await timeoutOf(broker.waitForAssignment('workers', others))
  const wanted = 'an assignment of payments to client other in group workers'
  const state = `${observed}; topic payments does not exist`
  t.equal(assignment.message, `waited 30 ms for ${wanted}, and saw instead: ${state}`)
  await fixture.client().produce({ orders: [1] })
  const commit = await broker.waitForCommit('workers', {
    topic: 'orders',
    partition: 1,
    offset: 1,
  })
  t.match(commit, { topic: 'orders', partition: 1, offset: 1, lag: 0 })
  const later = { topic: 'orders', partition: 1, offset: 2, ...SHORT }
  const early = await timeoutOf(broker.waitForCommit('workers', later))
  t.match(early.message, /of offset 2 or later for orders-1 .*: .*orders-1 at 1, lag 0/)
  await consumer.stop()
  await fixture.client().produce({ orders: [1] })
  t.equal(await group.lag(), 1)
  await fixture.createTopic('other')
  t.equal(await group.lag('other'), 0)
  t.strictSame(await broker.groups(), ['workers'])
})

t.test('waits for a future or past request', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const client = fixture.client('asker')
  const pending = broker.waitForRequest('Metadata', ({ request }) => {
    return (request as { topics: { name: string }[] }).topics[0]?.name === 'second'
  })
  await client.request('Metadata', 9, metadataBody(['first']))
  await client.request('Metadata', 9, metadataBody(['second']))
  assertMatch(t, await pending, {
    number: 2,
    clientId: 'asker',
    errors: ['UNKNOWN_TOPIC_OR_PARTITION'],
  })
  t.match(await broker.waitForRequest('Metadata'), { number: 1 })
  const { lastNumber: after } = broker.journal
  const next = broker.waitForRequest('Metadata', undefined, { after })
  await client.request('Metadata', 9, metadataBody(['third']))
  t.match(await next, { number: 3 })
})

t.test('a timed-out wait reports the observed state', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const none = await timeoutOf(broker.waitForMessages('orders', 1, SHORT))
  t.equal(
    none.message,
    'waited 30 ms for 1 message in orders, and saw instead: the topic does not exist',
  )
  await fixture.createTopic('orders', 2)
  await fixture.client('maker').produce({ orders: [1] })
  const one = await timeoutOf(broker.waitForMessages('orders', 2, SHORT))
  t.match(one.message, /for 2 messages in orders, and saw instead: 1: orders-1@0 key: value$/)
  assertMatch(t, one.saw, [{ offset: 0 }])
  const group = await timeoutOf(broker.waitForGroup('g', { members: 2, state: 'Stable', ...SHORT }))
  t.match(group.message, /group g with 2 members in state Stable, .*: the group does not exist$/)
  const assignment = await timeoutOf(broker.waitForAssignment('g', SHORT))
  t.match(assignment.message, /for an assignment in group g, .*: the group does not exist$/)
  const wanted = { topic: 'orders', offset: 5, ...SHORT }
  const commit = await timeoutOf(broker.waitForCommit('g', wanted))
  t.match(
    commit.message,
    /a commit of offset 5 or later for orders by group g, .*nothing committed/,
  )
  const request = await timeoutOf(broker.waitForRequest('EndTxn', undefined, SHORT))
  t.match(
    request.message,
    /a matching EndTxn request, .*CreateTopics from test; Produce from maker/,
  )
})

t.test('a wait detects changes that no request causes', async (t) => {
  const fixture = await Fixture.start(t, { clock: 'virtual' })
  const { broker } = fixture
  const client = fixture.client()
  await client.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
  const join = { groupId: 'g', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, memberId: '' }
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }]
  const joined = await until(async () => {
    const response = await client.request('JoinGroup', 3, { ...join, protocolType: 'x', protocols })
    return response.errorCode === 0 ? response : undefined
  }, 'the coordinator')
  const { memberId, generationId } = joined
  const assignments = [{ memberId, assignment: Buffer.alloc(0) }]
  await client.request('SyncGroup', 2, { groupId: 'g', generationId, memberId, assignments })
  await broker.waitForGroup('g', { members: 1, state: 'Stable' })
  const empty = broker.waitForGroup('g', { members: 0, state: 'Empty' })
  await broker.clock.advance('11s')
  assertMatch(t, await empty, { members: [] })
})

t.test('a wait does not read records until there can be enough', async (t) => {
  const { broker } = await Fixture.start(t)
  await (await broker.createTopic('orders', { partitions: 2 })).produce(
    { partition: 0 },
    { partition: 0 },
  )
  const reads = t.capture(TestTopic.prototype, 'records', async () => [])
  for (const [n, query] of [
    [3, {}],
    [2, { from: 1 }],
    [1, { partition: 1 }],
  ] as const) {
    await timeoutOf(broker.waitForMessages('orders', n, { ...query, timeoutMs: 100 }))
    t.equal(reads().length, 1, 'one read, for the error message')
  }
})

t.test('counts and waits for all records of a partition', async (t) => {
  const { broker } = await Fixture.start(t)
  const count = 100_001
  await broker.seed({ topics: { orders: { records: Array(count).fill({}) } } })
  const orders = broker.topic('orders')
  t.equal(await orders.count(), count)
  t.equal(await orders.count({ max: 7 }), 7)
  t.equal((await orders.records()).length, count)
  t.equal((await broker.waitForMessages('orders', count)).length, count)
})

t.test('rejects waits that could never succeed', async (t) => {
  const { broker } = await Fixture.start(t)
  for (const timeoutMs of ['30ms', Number.NaN, -1] as number[]) {
    await t.rejects(broker.waitForMessages('a', 1, { timeoutMs }), { message: /^timeoutMs / })
  }
  await t.rejects(broker.waitForRequest('Nope' as 'Fetch'), { message: 'Unknown API Nope' })
  await t.rejects(broker.waitForMessages('a', 'b' as unknown as number), TypeError)
  for (const expected of ['orders', undefined] as unknown as { topic: string }[]) {
    await t.rejects(broker.waitForCommit('billing', expected), /requires a topic/)
  }
  await broker.topic('a').produce('x')
  t.equal((await broker.waitForMessages('a')).length, 1)
})
