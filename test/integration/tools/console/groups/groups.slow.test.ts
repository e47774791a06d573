import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { Admin } from '../../../../../src/tools/admin/admin.ts'
import { END, FIRST, type Position } from '../../../../../src/tools/admin/position.ts'
import type { Brokers } from '../../../../../src/tools/cluster-client/brokers.ts'
import { groupsOverview } from '../../../../../src/tools/console/groups/overview.ts'
import { planReset, reset } from '../../../../../src/tools/console/groups/reset.ts'
import { gatherEvidence } from '../../../../../src/tools/diagnostics/diagnosis/evidence/evidence.ts'
import { groupDetail } from '../../../../../src/tools/diagnostics/diagnosis/evidence/group-detail.ts'
import { observe } from '../../../../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { startKafka } from '../../../../support/client/kafka-fixture.ts'

const records = [0, 0, 0, 1].map((partition) => ({ value: 'x', partition, timestamp: 1000 }))

async function overview(brokers: Brokers, filter?: string) {
  const evidence = await gatherEvidence({ brokers, wallMs: 0, nowMs: 0 })
  return groupsOverview(await observe(evidence), filter)
}

t.test('describes the members, assignment and lag of a group', async (t) => {
  const { broker, kafka } = await startKafka(t, {
    seed: {
      topics: { orders: { partitions: 2, records } },
      groups: { idle: { offsets: { orders: { 0: 1 } } }, billing: { offsets: { orders: 0 } } },
    },
  })
  const { brokers } = kafka
  assertMatch(t, await overview(brokers), {
    total: 2,
    groups: [
      { groupId: 'billing', state: 'Empty', members: 0, lag: 4, topics: ['orders'] },
      { groupId: 'idle', lag: await broker.group('idle').lag() },
    ],
  })
  t.equal((await overview(brokers, 'bill')).groups.length, 1)

  const consumer = new Kafka(broker.clients.kafkajs('biller')).consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 50,
  })
  await consumer.connect()
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForProcessed('billing')
  const { members, partitions, state } = await groupDetail(brokers, 'billing')
  const owner = members[0]!.memberId
  t.equal(state, 'Stable')
  assertMatch(t, members, [{ clientId: 'biller', subscription: ['orders'] }])
  assertMatch(t, partitions, [
    { topic: 'orders', partition: 0, owner, committed: 3, highWatermark: 3, lag: 0 },
    { topic: 'orders', partition: 1, owner, committed: 1, highWatermark: 1, lag: 0 },
  ])
})

t.test('resets offsets unless the group has members', async (t) => {
  const { broker, kafka } = await startKafka(t, {
    seed: {
      topics: { orders: { partitions: 2, records } },
      groups: { billing: { offsets: { orders: { 0: 1 } } } },
    },
  })
  const { brokers } = kafka
  const admin = new Admin(() => brokers)
  const plan = (...args: [number[] | undefined, Parameters<typeof planReset>[4]]) =>
    planReset(brokers, 'billing', 'orders', ...args)
  assertMatch(t, await plan(undefined, END), [
    { partition: 0, from: 1, to: 3 },
    { partition: 1, from: null, to: 1 },
  ])
  assertMatch(t, await plan([0], { offset: 99 }), [{ to: 3 }])
  assertMatch(t, await plan([0], { timeMs: 1000 }), [{ to: 0, timestampMs: 1000 }])
  assertMatch(t, await plan([0], { timeMs: 1001 }), [{ to: 3, timestampMs: null }])
  await t.rejects(plan([7], FIRST), { code: 3 })
  await t.rejects(planReset(brokers, 'billing', 'none', undefined, FIRST), {
    code: 3,
    message: 'there is no topic none',
  })

  await reset(brokers, admin, 'billing', await plan(undefined, FIRST))
  assertMatch(t, await broker.group('billing').offsets(), [{ offset: 0 }, { offset: 0 }])

  const consumer = new Kafka(broker.clients.kafkajs('biller')).consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 50,
  })
  await consumer.connect()
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForAssignment('billing')
  const steps = await plan(undefined, END)
  await t.rejects(reset(brokers, admin, 'billing', steps), {
    code: 68,
    message: /Stop them first: biller/,
  })
})

t.test('a reset to a time has no plan if the records cannot be read', async (t) => {
  const transactional = [1000, 2000].map((timestamp) => ({
    value: 'x',
    timestamp,
    transaction: 'committed' as const,
  }))
  const { broker, kafka } = await startKafka(t, {
    seed: { topics: { orders: { records: transactional } } },
  })
  const plan = (position: Position) => planReset(kafka.brokers, 'g', 'orders', undefined, position)
  await broker.faults.error('Fetch', 'TOPIC_AUTHORIZATION_FAILED').ready
  await t.rejects(plan({ timeMs: 2000 }), /No offset was changed: .*TOPIC_AUTHORIZATION_FAILED/)
  assertMatch(t, await plan({ offset: 1 }), [{ to: 1, timestampMs: null }])
})

t.test('rejects an unknown group', async (t) => {
  const { kafka } = await startKafka(t)
  await t.rejects(groupDetail(kafka.brokers, 'none'), { message: 'there is no group none' })
})

t.test('a trailing transaction marker does not count as lag', async (t) => {
  const { broker, kafka } = await startKafka(t, {
    seed: { topics: { paid: {} }, groups: { g: { offsets: { paid: 0 } } } },
  })
  const producer = new Kafka(broker.clients.kafkajs()).producer({ transactionalId: 'tx' })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'paid', messages: [{ value: 'a' }] })
  await transaction.commit()
  await broker.topic('paid').count()
  const lag = async () => (await groupDetail(kafka.brokers, 'g')).partitions[0]!.lag
  t.equal(await lag(), 2)
  await broker.group('g').commit({ paid: 1 })
  t.equal(await lag(), 0)
  assertMatch(t, await overview(kafka.brokers), { groups: [{ lag: 0 }] })
})
