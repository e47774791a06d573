import { setTimeout as sleep } from 'node:timers/promises'
import { type Consumer, type ConsumerRunConfig, Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { type BrokerOptions, SkippedRecordsError, startBroker } from '../../../../src/index.ts'
import { Fixture } from '../../../support/broker-fixture.ts'
import { disconnectPermanently } from '../../../support/clients/kafkajs.ts'
import { ShareMember } from '../../../support/share-member.ts'
import { until } from '../../../support/until.ts'
import { waitUntilFetching } from '../../../support/wait-until-fetching.ts'

const seed = { topics: { orders: { records: [{ value: 'seeded' }] }, payments: {}, receipts: {} } }
const NOW = { timeoutMs: 0 }

async function start(t: Test, options: BrokerOptions = {}) {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const broker = await startBroker({ profile: 'fast', seed, logger, ...options })
  const consumers: Consumer[] = []
  t.teardown(async () => {
    await Promise.all(consumers.map(disconnectPermanently))
    await broker.close()
  })
  const consume = async (
    groupId: string,
    topic: string,
    run: ConsumerRunConfig = {},
    clientId = 'test',
  ) => {
    const consumer = new Kafka(broker.clients.kafkajs(clientId)).consumer({
      groupId,
      heartbeatInterval: 50,
    })
    consumers.push(consumer)
    await consumer.connect()
    await consumer.subscribe({ topic })
    await consumer.run({ eachMessage: async () => {}, ...run })
    await waitUntilFetching(broker, groupId)
    return consumer
  }
  return { broker, consume, warnings }
}

t.test('a wait names the records that the test wrote, and a group skipped', async (t) => {
  const { broker, consume } = await start(t)
  await consume('audit', 'orders')
  await broker.topic('orders').produce('a', 'b')
  await broker.waitForProcessed('audit')
  await broker.seed({ topics: { payments: { records: [{ value: 'seeded' }] } } })
  await consume('billing', 'orders')
  await t.rejects(
    broker.waitForProcessed('billing'),
    /billing skipped orders-0@1\.\.2,.* auto.offset.reset/,
  )
  await t.rejects(broker.waitForIdle(), SkippedRecordsError)
  await t.rejects(broker.waitForIdle({ allowSkipped: 'false' as never }), /must be a boolean/)
  await broker.waitForProcessed('billing', { allowSkipped: true })

  await broker.topic('orders').produce('c')
  await broker.waitForIdle()
  t.match(
    await broker.report(),
    /billing skipped orders-0@1\.\.2, .* a later commit passed over them/,
  )
  t.notMatch(await broker.report(), /audit skipped/)

  await using _ = await broker.beginTest({ reset: 'none' })
  await consume('shipping', 'orders')
  await t.resolves(broker.waitForIdle())
})

t.test(
  'skipped records fail a wait, even if the group has processed others of the test',
  async (t) => {
    const { broker, consume } = await start(t)
    const topic = await broker.createTopic('events', { partitions: 2 })
    await topic.produce({ partition: 1, value: 'of an earlier test' })
    await broker.seed({ groups: { billing: { offsets: { events: { 1: 0 } } } } })
    await using _ = await broker.beginTest({ reset: 'none' })
    await topic.produce({ partition: 0, value: 'old' })
    await consume('billing', 'events')
    await t.rejects(broker.waitForProcessed('billing'), SkippedRecordsError)
    await topic.produce({ partition: 1, value: 'new' })
    await broker.waitForCommit('billing', { topic: 'events', partition: 1, offset: 2 })
    await t.rejects(broker.waitForProcessed('billing'), /billing skipped events-0@0,/)
    await t.rejects(broker.waitForIdle(), /billing skipped events-0@0,/)
    t.match(await broker.report(), /billing skipped events-0@0,/)
  },
)

t.test('a consumer that has rejoined is served while another is in its handler', async (t) => {
  const { broker, consume } = await start(t)
  const payments = broker.topic('payments')
  const mailed: string[] = []
  let respond = (): void => {}
  const response = new Promise<void>((resolve) => {
    respond = resolve
  })
  const mail: ConsumerRunConfig['eachMessage'] = ({ message }) => {
    mailed.push(`${message.value}`)
    return response
  }
  // The fetches of consumers that start together cannot be attributed to their groups.
  await Promise.all([
    consume('billing', 'payments'),
    consume('mailer', 'payments', { eachMessage: mail }),
  ])
  const fromStart = { offsets: { payments: 0 } }
  await using seeded = await startBroker({
    seed: { ...seed, groups: { billing: fromStart, mailer: fromStart } },
  })
  try {
    await payments.produce('a')
    await broker.waitForProcessed('billing')
    await broker.restore(await seeded.snapshot())
    await payments.produce('b', 'c')
    await broker.waitForProcessed('billing', { timeoutMs: 20_000 })
  } finally {
    respond()
  }
  await broker.waitForProcessed('mailer', { timeoutMs: 20_000 })
  t.strictSame(mailed, ['a', 'b', 'c'])
})

t.test('a share group skips records too, unless its offsets were set', async (t) => {
  const fixture = await Fixture.start(t, { seed })
  const { broker } = fixture
  await using _ = await broker.beginTest()
  await broker.topic('orders').produce('a')
  await broker.shareGroup('positioned').setOffsets({ orders: 2 })
  for (const groupId of ['workers', 'positioned']) {
    const member = new ShareMember(fixture.client(), groupId, `${groupId}-1`, ['orders'])
    await member.join()
    t.strictSame(await member.fetch(), [])
  }
  await t.rejects(broker.waitForProcessed('workers'), /orders-0@1,.* share.auto.offset.reset/)
  await t.resolves(broker.waitForProcessed('positioned'))
})

t.test('a chain of services is idle only when the last one has finished', async (t) => {
  const { broker, consume } = await start(t)
  // The records of the test API would be input, which a group must read.
  const producer = new Kafka(broker.clients.kafkajs()).producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const forward = (topic: string): ConsumerRunConfig => ({
    eachMessage: async () => {
      await sleep(5)
      await producer.send({ topic, messages: [{ value: 'a' }] })
    },
  })
  // The groups are inspected in alphabetical order, against the flow of the records.
  await consume('b', 'orders', forward('payments'))
  await consume('a', 'payments', forward('receipts'))
  for (let count = 1; count <= 10; count++) {
    await broker.topic('orders').produce('a')
    await broker.waitForIdle({ settleMs: 0 })
    t.equal(await broker.topic('receipts').count(), count)
  }
})

t.test('a timeout names whatever is not idle', async (t) => {
  const { broker, consume } = await start(t)
  await broker.waitForIdle()
  await broker.topic('receipts').produce('a')
  await t.rejects(broker.waitForIdle(NOW), /no group has members/)
  await broker.waitForIdle({ groups: [] })
  await t.rejects(broker.waitForIdle({ groups: 'billing' as never }), /must be an array/)

  await consume('billing', 'orders', { autoCommit: false })
  await t.rejects(
    broker.waitForIdle(NOW),
    /produced to receipts, but the groups consume only orders/,
  )
  await t.rejects(broker.waitForAssignment('bill', NOW), /not exist \(similar: billing\)/)
  await broker.topic('orders').produce('a')
  const producer = new Kafka(broker.clients.kafkajs()).producer({ transactionalId: 'shop' })
  await producer.connect()
  await (await producer.transaction()).send({ topic: 'payments', messages: [{ value: 'a' }] })
  await producer.disconnect()
  await t.rejects(
    broker.waitForIdle({ ...NOW, groups: ['audit', 'billing'] }),
    /audit has no members; group billing has a lag of 1.*; transaction shop is Ongoing/,
  )
})

t.test('output after a commit is awaited for settleMs, and reported after that', async (t) => {
  const fixture = await Fixture.start(t, { seed })
  const { broker } = fixture
  const late = sleep(80).then(() => 'late')
  const idle = broker.waitForIdle({ ...NOW, settleMs: 150 })
  t.equal(await Promise.race([idle, late]), 'late')
  await idle
  await fixture.client().produce({ payments: [0] })
  t.match(await broker.report(), /after the last idle wait.*\n {2}payments/)
  await t.rejects(broker.waitForIdle({ settleMs: -1 }), /settleMs must be an integer/)
})

t.test('a removed share member receives nothing until it has rejoined', async (t) => {
  const fixture = await Fixture.start(t, {
    seed: { ...seed, shareGroups: { workers: { offsets: { orders: 0 } } } },
  })
  const member = new ShareMember(fixture.client(), 'workers', 'a', ['orders'])
  await member.join()
  await fixture.broker.reset()
  t.strictSame(await member.fetch(), [])
  await t.rejects(fixture.broker.waitForIdle(NOW), /workers has not rejoined/)
  await t.rejects(
    fixture.broker.waitForProcessed('workers', NOW),
    /Records are being withheld from client id \S+ until its member of group workers has rejoined/,
  )
  member.memberEpoch = 0
  await member.join()
  t.strictSame(await member.fetch({ maxWaitMs: 5000 }), [0])
  await t.rejects(fixture.broker.waitForProcessed('workers', NOW), /^(?!.*withheld)/)
})

t.test('the report names a consumer that an earlier test left running', async (t) => {
  const { broker, consume } = await start(t)
  await consume('billing', 'orders', {}, 'leaked')
  await using _ = await broker.beginTest()
  await consume('billing', 'orders', {}, 'own')
  await broker.waitForGroup('billing', { members: 2, state: 'Stable' })
  const report = await broker.report()
  t.match(report, /billing: leaked connected before this test began, and own during it/)
  t.notMatch(report, /rebalance.delay/)
})

t.test("a timeout names a topic that kafkajs's leader has not assigned", async (t) => {
  const { broker, consume } = await start(t)
  await consume('billing', 'payments')
  const other = new Kafka(broker.clients.kafkajs()).consumer({ groupId: 'billing' })
  t.teardown(() => disconnectPermanently(other))
  await broker.topic('payments').produce('a')
  await broker.waitForProcessed('billing')
  await other.subscribe({ topic: 'receipts' })
  await other.run({ eachMessage: async () => {} })
  await broker.waitForGroup('billing', { members: 2, state: 'Stable' })
  await broker.topic('receipts').produce('a')
  await t.rejects(broker.waitForProcessed('billing', NOW), /receipts-0 is assigned to no member/)
})

t.test('the default logger repeats a warning for each test, but not within one', async (t) => {
  const { broker, consume } = await start(t, { logger: undefined as never })
  const written = t.capture(process.stderr, 'write', () => true)
  for (let i = 0; i < 2; i++) {
    await using _ = await broker.beginTest()
    await broker.seed({ topics: { payments: { records: [{ value: 'a' }] } } })
    const consumer = await consume('billing', 'payments')
    await broker.topic('payments').produce('b')
    await broker.waitForProcessed('billing')
    await broker.waitForProcessed('billing')
    await consumer.disconnect()
  }
  t.equal(written.args().filter(([text]) => /billing skipped payments/.test(`${text}`)).length, 2)
})

t.test("the offsets that kafkajs's admin client sets are deliberate", async (t) => {
  const { broker, consume, warnings } = await start(t)
  await broker.topic('payments').produce('a', 'b')
  const admin = new Kafka(broker.clients.kafkajs()).admin()
  await admin.setOffsets({
    groupId: 'billing',
    topic: 'payments',
    partitions: [{ partition: 0, offset: '1' }],
  })
  await admin.disconnect()
  await consume('billing', 'payments')
  await broker.waitForIdle()
  t.strictSame(warnings, [])
})

t.test('a share group is not idle before its first fetch', async (t) => {
  const fixture = await Fixture.start(t, { seed })
  await fixture.broker.beginTest()
  const member = new ShareMember(fixture.client(), 'workers', 'a', ['payments'])
  await member.join()
  await fixture.broker.topic('payments').produce('a')
  const rejected = t.rejects(fixture.broker.waitForIdle({ settleMs: 0 }), SkippedRecordsError)
  await member.heartbeat()
  await member.fetch()
  await rejected
})

// Java's consumer fetches by name while its metadata lacks the topic ids, as after a disconnection.
for (const versions of [
  [12, 17],
  [17, 12],
]) {
  t.test(`a consumer with Fetch versions ${versions} has not skipped its record`, async (t) => {
    const fixture = await Fixture.start(t, { seed: { topics: { orders: {} } } })
    const { broker } = fixture
    const [coordinator, reader] = [fixture.client(), fixture.client()]
    const metadata = { topics: [{ name: 'orders' }], allowAutoTopicCreation: false }
    const { topicId } = (await reader.request('Metadata', 12, metadata)).topics[0]
    await coordinator.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
    const member = { groupId: 'g', memberId: 'm', memberEpoch: 0 }
    await until(async () => {
      const { memberEpoch, assignment } = await coordinator.request('ConsumerGroupHeartbeat', 1, {
        ...member,
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: ['orders'],
        topicPartitions: [],
      })
      member.memberEpoch = memberEpoch
      return assignment?.topicPartitions.length > 0
    }, 'the assignment')
    await broker.topic('orders').produce('a')
    for (const [i, version] of versions.entries()) {
      const partition = { partition: 0, fetchOffset: Math.min(i, 1), partitionMaxBytes: 1000 }
      const topics = [{ topic: 'orders', topicId, partitions: [partition] }]
      const limits = { maxWaitMs: 0, minBytes: 1 }
      await reader.request('Fetch', version, { ...limits, topics, forgottenTopicsData: [] })
    }
    await t.rejects(broker.waitForProcessed('g', NOW), /a lag of 1: nothing committed/)
    const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }]
    await coordinator.request('OffsetCommit', 9, {
      ...member,
      generationIdOrMemberEpoch: member.memberEpoch,
      topics: [{ name: 'orders', partitions }],
    })
    await broker.waitForProcessed('g')
    t.notMatch(await broker.report(), /skipped/)
  })
}
