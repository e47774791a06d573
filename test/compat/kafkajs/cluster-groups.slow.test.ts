import { type Test, t } from '#tap'
import { startCluster } from '../../../src/index.ts'
import { clientOf, safeDisconnect, unique } from '../../support/clients/kafkajs.ts'
import { until } from '../../support/until.ts'

const GROUP = 'group'

const cluster = await startCluster({
  brokers: 3,
  config: { 'offsets.topic.num.partitions': '1' },
})
t.teardown(() => cluster.close())
const kafka = clientOf(cluster.brokers.map(({ address }) => address).join(), 20)
const admin = kafka.admin()
t.before(() => admin.connect())
t.teardown(() => admin.disconnect())

/** Each member's assignment, as `topic-partition`. */
const owned = new Map<string, string[]>()

/** Joins the group and returns a function that leaves it. */
async function join(member: string, ...topics: string[]): Promise<() => Promise<void>> {
  const consumer = kafka.consumer({
    groupId: GROUP,
    heartbeatInterval: 100,
    sessionTimeout: 6000,
    metadataMaxAge: 200,
    maxWaitTimeInMs: 50,
  })
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    const assignment = Object.entries(payload.memberAssignment)
    owned.set(
      member,
      assignment.flatMap(([name, ids]) => ids.map((id) => `${name}-${id}`)),
    )
  })
  const disconnect = safeDisconnect(consumer)
  await consumer.connect()
  await consumer.subscribe({ topics, fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  return async () => {
    await disconnect()
    owned.delete(member)
  }
}

/** Waits for disjoint assignments of the given sizes. */
async function assertAssignmentSizes(t: Test, ...counts: number[]): Promise<void> {
  const isShared = () => {
    const all = [...owned.values()]
    const sizes = all.map(({ length }) => length).sort()
    return `${sizes}` === `${counts}` && new Set(all.flat()).size === all.flat().length
  }
  t.ok(await until(isShared, `shares of ${counts}`), `shares of ${counts}`)
}

t.test('a group rebalances when members, topics and partitions change', async (t) => {
  const [topic, another] = [unique('topic'), unique('topic')]
  await admin.createTopics({
    topics: [
      { topic, numPartitions: 2 },
      { topic: another, numPartitions: 1 },
    ],
  })
  const leaveFirst = await join('first', topic)
  await assertAssignmentSizes(t, 2)
  const leaveSecond = await join('second', topic)
  await assertAssignmentSizes(t, 1, 1)
  await admin.createPartitions({ topicPartitions: [{ topic, count: 4 }] })
  await assertAssignmentSizes(t, 2, 2)
  await leaveFirst()
  await assertAssignmentSizes(t, 4)
  await leaveSecond()
  const leaveThird = await join('third', topic, another)
  await assertAssignmentSizes(t, 5)

  await t.test('the group continues after losing its coordinator', async (t) => {
    const coordinator = cluster.leaderOf('__consumer_offsets')!
    await coordinator.kill()
    const leaveFourth = await join('fourth', topic, another)
    await assertAssignmentSizes(t, 2, 3)
    await coordinator.start()
    await leaveFourth()
  })
  await leaveThird()
})
