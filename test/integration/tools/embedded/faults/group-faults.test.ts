import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { startCluster } from '../../../../../src/index.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { type Body, Fixture } from '../../../../support/broker-fixture.ts'
import type { Teardown } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const seed = { topics: { orders: { records: ['a', 'b', 'c'].map((value) => ({ value })) } } }

/** A kafkajs member of the group `billing` that has processed and committed all records. */
async function classicMember(t: Teardown, broker: Body, clientId = 'biller') {
  const brokers = broker.bootstrapServers.split(',')
  const retry = { initialRetryTime: 10 }
  const kafka = new Kafka({ brokers, clientId, retry, logLevel: logLevel.NOTHING })
  const options = { groupId: 'billing', maxWaitTimeInMs: 20, heartbeatInterval: 20, retry }
  const consumer = kafka.consumer(options)
  t.teardown(() => consumer.disconnect())
  const memberIds: string[] = []
  const values: string[] = []
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => memberIds.push(payload.memberId))
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void values.push(`${message.value}`) })
  await broker.waitForProcessed('billing')
  return { memberIds, values }
}

t.test('classic group', async (t) => {
  const { broker } = await Fixture.start(t, { seed })
  const { faults } = broker
  const { memberIds, values } = await classicMember(t, broker)
  const waitForJoins = (count: number) => until(() => memberIds.length === count)

  t.equal(await faults.rebalance('billing'), 1)
  await waitForJoins(2)
  t.equal(memberIds[1], memberIds[0], 'a rebalance keeps the member')

  await t.rejects(faults.evict('billing', { clientId: 'other' }), /No member of group billing/)
  t.equal(await faults.evict('billing', { clientId: /^bill/ }), 1)
  await waitForJoins(3)
  t.not(memberIds[2], memberIds[1], 'an evicted member rejoins under a new id')

  await faults.error('Heartbeat', 'UNKNOWN_MEMBER_ID').once().waitForHits()
  await waitForJoins(4)
  t.equal((await broker.group('billing').describe()).members.length, 1, 'no stale member remains')
  t.strictSame(values, ['a', 'b', 'c'])

  // A member that is still looking up its offsets would get the records twice more: before and after rejoining.
  await broker.waitForAssignment('billing')
  t.equal(await faults.redeliver('billing', { topic: 'orders', offset: 1 }), 1)
  await until(() => values.length === 5)
  t.equal(await faults.redeliver('billing'), 1)
  await until(() => values.length === 8)
  t.strictSame(values.join(''), 'abcbcabc')
  await t.rejects(faults.redeliver('billing', { topic: 'other' }), /other does not exist/)
  await broker.createTopic('other')
  t.equal(await faults.redeliver('billing', { topic: 'other' }), 0)
})

t.test('consumer group (KIP-848)', async (t) => {
  const fixture = await Fixture.start(t, { seed })
  const { broker } = fixture
  const client = fixture.client()
  await client.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['billing'] })
  const member = { memberEpoch: 0, topicPartitions: [] as Body[] }
  /** Sends a heartbeat that acknowledges the last assignment, and returns the partitions or the error. */
  const heartbeat = async (): Promise<number[] | number> => {
    const response = await client.request('ConsumerGroupHeartbeat', 1, {
      groupId: 'billing',
      memberId: 'm',
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders'],
      ...member,
    })
    if (response.errorCode !== ErrorCode.NONE) return response.errorCode
    member.memberEpoch = response.memberEpoch
    member.topicPartitions = response.assignment?.topicPartitions ?? member.topicPartitions
    return member.topicPartitions.flatMap(({ partitions }) => partitions)
  }
  const waitForPartition = () => until(async () => `${await heartbeat()}` === '0')
  await waitForPartition()

  t.equal(await broker.faults.rebalance('billing'), 1)
  t.strictSame(await heartbeat(), [], 'the partition is revoked')
  await waitForPartition()
  await broker.waitForGroup('billing', { state: 'Stable', members: 1 })

  t.equal(await broker.faults.redeliver('billing', { offset: 2 }), 1)
  t.equal(await heartbeat(), ErrorCode.UNKNOWN_MEMBER_ID)
  assertMatch(t, await broker.group('billing').offsets(), [{ topic: 'orders', offset: 2 }])

  Object.assign(member, { memberEpoch: 0, topicPartitions: [] })
  await waitForPartition()
  t.equal(await broker.faults.evict('billing', { memberId: 'm' }), 1)
  t.equal(await heartbeat(), ErrorCode.UNKNOWN_MEMBER_ID)
})

t.test('a cluster finds the coordinator', async (t) => {
  const cluster = await startCluster({ seed })
  const stops: (() => unknown)[] = [() => cluster.close()]
  t.teardown(async () => {
    for (const stop of stops.reverse()) await stop()
  })
  const { memberIds, values } = await classicMember(
    { teardown: (stop) => stops.push(stop) },
    cluster,
  )
  t.equal(await cluster.faults.rebalance('billing'), 1)
  await until(() => memberIds.length === 2)
  const fetches = () => cluster.journal.entries({ api: 'Fetch', clientId: 'biller' }).length
  const fetchesBefore = fetches() + 1
  await until(() => fetches() > fetchesBefore)
  t.equal(await cluster.faults.redeliver('billing'), 1)
  await until(() => values.length === 6)
})

t.test('unknown groups and options are rejected', async (t) => {
  const { faults } = (await Fixture.start(t)).broker
  for (const act of ['rebalance', 'evict', 'redeliver'] as const) {
    await t.rejects(faults[act]('missing'), /missing does not exist/)
  }
  await t.rejects(faults.evict('g', { member: 'm' } as object), /unknown option member/)
  await t.rejects(faults.redeliver('g', { offset: -1 }), /offset must be an integer from 0/)
})
