import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../src/protocol/records/index.ts'
import { LOGS_PER_SLICE } from '../../../../src/storage/directories/log-maintenance.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, Fixture } from '../../../support/broker-fixture.ts'
import { request } from '../../../support/samsa-command.ts'
import { until } from '../../../support/until.ts'

const MINUTE_MS = 60_000
const CONSUMER_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** Retries a request until the coordinator has loaded. */
const retryUntilSuccess = (request: () => Promise<Body>): Promise<Body> =>
  until(async () => {
    const response = await request()
    return response.errorCode === ErrorCode.NONE ? response : undefined
  }, 'the coordinator')

t.test('offsets.retention.minutes expires groups of both protocols', async (t) => {
  const fixture = await Fixture.start(t, {
    clock: 'virtual',
    config: {
      'offsets.retention.minutes': '10',
      'offsets.retention.check.interval.ms': String(MINUTE_MS),
      'group.consumer.session.timeout.ms': '45000',
    },
  })
  const { broker } = fixture
  await fixture.createTopic('orders')
  const client = fixture.client()
  const commit = async (groupId: string, memberId: string, generationIdOrMemberEpoch: number) => {
    const offset = { partitionIndex: 0, committedOffset: 0n, committedMetadata: '' }
    const topics = [{ name: 'orders', partitions: [offset] }]
    const member = { groupId, memberId, generationIdOrMemberEpoch }
    const response = await client.request('OffsetCommit', 9, { ...member, topics })
    return response.topics[0].partitions[0].errorCode
  }
  await client.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['modern', 'simple'] })
  const { memberEpoch } = await retryUntilSuccess(() =>
    client.request('ConsumerGroupHeartbeat', 1, {
      groupId: 'modern',
      memberId: CONSUMER_ID,
      memberEpoch: 0,
      rebalanceTimeoutMs: 30_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    }),
  )
  t.equal(await commit('modern', CONSUMER_ID, memberEpoch), ErrorCode.NONE)
  t.equal(await commit('modern', '', -1), ErrorCode.UNKNOWN_MEMBER_ID, 'a non-member cannot commit')
  t.equal(await commit('simple', '', -1), ErrorCode.NONE)
  // The member sends no heartbeats, so its session expires.
  await broker.clock.advance('9m')
  t.match(await broker.group('modern').describe(), { type: 'consumer', state: 'Empty' })
  t.strictSame((await broker.groups()).toSorted(), ['modern', 'simple'])
  await broker.clock.advance('3m')
  await until(async () => (await broker.groups()).length === 0, 'the groups to expire')
})

t.test('transactional.id.expiration.ms expires idle transactional ids', async (t) => {
  const fixture = await Fixture.start(t, {
    clock: 'virtual',
    config: {
      'transactional.id.expiration.ms': String(60 * MINUTE_MS),
      'transaction.remove.expired.transaction.cleanup.interval.ms': String(MINUTE_MS),
    },
  })
  const { broker } = fixture
  const client = fixture.client()
  await client.request('FindCoordinator', 4, { keyType: 1, coordinatorKeys: ['payments'] })
  const init = { transactionalId: 'payments', transactionTimeoutMs: 60_000 }
  await retryUntilSuccess(() => client.request('InitProducerId', 4, init))
  await broker.clock.advance('58m')
  assertMatch(t, await broker.transactions(), [{ transactionalId: 'payments', state: 'Empty' }])
  await broker.clock.advance('4m')
  await until(async () => (await broker.transactions()).length === 0, 'the id to expire')
})

t.test("producer.id.expiration.ms expires a partition's producer state", async (t) => {
  const fixture = await Fixture.start(t, {
    clock: 'virtual',
    config: {
      'producer.id.expiration.ms': String(2 * MINUTE_MS),
      'producer.id.expiration.check.interval.ms': String(MINUTE_MS),
    },
  })
  const { broker } = fixture
  await fixture.createTopic('orders')
  const client = fixture.client()
  const records = buildBatch({
    timestamp: 0,
    producerId: 5,
    producerEpoch: 0,
    baseSequence: 0,
    records: [{ key: null, value: Buffer.from('value') }],
  })
  const { responses } = await client.request('Produce', 9, {
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
  })
  t.equal(responses[0].partitionResponses[0].errorCode, ErrorCode.NONE)
  const producers = async (): Promise<unknown[]> => {
    const topics = [{ name: 'orders', partitionIndexes: [0] }]
    const response = await client.request('DescribeProducers', 0, { topics })
    return response.topics[0].partitions[0].activeProducers
  }
  assertMatch(t, await producers(), [{ producerId: 5 }])
  await broker.clock.advance('4m')
  await until(async () => (await producers()).length === 0, 'the producer to expire')
})

t.test('retention.ms: a log with many segments does not delay the others', async (t) => {
  const { broker } = await Fixture.start(t, { clock: 'virtual' })
  const nowMs = broker.clock.now()
  const configs = { 'retention.ms': MINUTE_MS, 'segment.ms': 1 }
  await broker.createTopic('long', { partitions: 1, configs })
  await broker.createTopic('short', { partitions: 1, configs })
  for (let i = 0; i < 100; i++) {
    await broker.topic('long').produce({ value: 'a', timestamp: nowMs + 2 * i })
  }
  await broker.topic('short').produce('a')
  await broker.clock.advance('7m')
  t.strictSame([await broker.topic('long').count(), await broker.topic('short').count()], [0, 0])
})

for (const policy of ['delete', 'compact,delete']) {
  t.test(
    `retention.ms: with ${policy}, advancing the clock completes all partitions`,
    async (t) => {
      const { broker } = await Fixture.start(t, { clock: 'virtual' })
      const partitions = 2 * LOGS_PER_SLICE
      const configs = { 'retention.ms': 4.9 * MINUTE_MS, 'cleanup.policy': policy }
      await broker.createTopic('wide', { partitions, configs })
      const topic = broker.topic('wide')
      for (let partition = 0; partition < partitions; partition++) {
        await topic.produce({ key: 'a', value: 'a', partition, timestamp: broker.clock.now() })
      }
      await broker.clock.advance('4m')
      t.equal(await topic.count(), partitions)
      await broker.clock.advance('1m')
      t.equal(await topic.count(), 0)
    },
  )
}

for (const cause of ['retention', 'a topic deletion']) {
  t.test(`${cause} removes more offsets than fit in one batch`, async (t) => {
    const topic = 'com.example.orders.order-events.v1'
    const config = { 'message.max.bytes': '2000', 'offsets.retention.minutes': '1' }
    const seed = { topics: { [topic]: { partitions: 100 } } }
    const broker = await startBroker({ clock: 'virtual', config, seed })
    t.teardown(() => broker.close())
    const send = (api: ApiKey, version: number, body: object) =>
      request(Number(broker.bootstrapServers.split(':')[1]), api, version, body)
    for (let first = 0; first < 100; first += 10) {
      const offsets = Object.fromEntries(Array.from({ length: 10 }, (_, i) => [first + i, 0]))
      await broker.seed({ groups: { service: { offsets: { [topic]: offsets } } } })
    }
    const hasOffsets = async () =>
      ((await send(ApiKey.OffsetFetch, 5, { groupId: 'service', topics: null })).topics as [])
        .length > 0
    t.ok(await hasOffsets())
    if (cause === 'retention') await broker.clock.advance('11m')
    else await send(ApiKey.DeleteTopics, 4, { topicNames: [topic], timeoutMs: 10_000 })
    await until(async () => !(await hasOffsets()), 'the removal of the offsets')
  })
}
