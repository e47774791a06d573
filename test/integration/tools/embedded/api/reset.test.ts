import { deserialize, serialize } from 'node:v8'
import { t } from '#tap'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../../src/protocol/records/index.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { type Body, Fixture, type FixtureClient } from '../../../../support/broker-fixture.ts'
import { subscription } from '../../../../support/requests/consumer-requests.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const CONSUMER = subscription(['a'])

const seed = {
  topics: { a: { partitions: 2, records: [{ key: 'k', value: 'seeded', partition: 0 }] } },
  groups: { g: { offsets: { a: { 0: 1 } } } },
}

const produce = (client: FixtureClient, topic: string, records: Buffer, more: object = {}) =>
  client.request('Produce', 11, {
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
    ...more,
  })

const errorOf = ({ responses }: Body): number => responses[0].partitionResponses[0].errorCode

async function join(client: FixtureClient, groupId: string, memberId = ''): Promise<Body> {
  return client.request('JoinGroup', 9, {
    groupId,
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
    memberId,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: CONSUMER }],
  })
}

async function joinAndSync(client: FixtureClient, groupId: string): Promise<Body> {
  const { memberId } = await join(client, groupId)
  const response = await join(client, groupId, memberId)
  const { generationId } = response
  await client.request('SyncGroup', 5, {
    groupId,
    generationId,
    memberId,
    assignments: [{ memberId, assignment: Buffer.alloc(0) }],
  })
  return { memberId, generationId }
}

t.test('reset restores the seed and removes everything else', async (t) => {
  const fixture = await Fixture.start(t, { seed })
  const client = fixture.client()
  await fixture.createTopic('b')
  await client.produce({ a: [0, 1] })
  await client.request('OffsetCommit', 8, {
    groupId: 'h',
    topics: [{ name: 'a', partitions: [{ partitionIndex: 1, committedOffset: 1n }] }],
  })
  await client.request('IncrementalAlterConfigs', 1, {
    resources: [
      {
        resourceType: 4,
        resourceName: '',
        configs: [{ name: 'log.retention.ms', configOperation: 0, value: '1000' }],
      },
    ],
    validateOnly: false,
  })
  fixture.broker.faults.error('Metadata', 'UNKNOWN_SERVER_ERROR')
  await t.rejects(fixture.broker.reset(), /^Fault 1 \(error api=Metadata .*\) never fired/)
  t.strictSame(fixture.broker.topics(), ['a'])
  t.strictSame(await fixture.broker.groups(), ['g'])
  const records = await fixture.broker.topic('a').records()
  assertMatch(t, records, [{ partition: 0, offset: 0, key: 'k', value: 'seeded' }])
  t.equal(records.length, 1)
  assertMatch(t, await fixture.broker.group('g').offsets(), [
    { topic: 'a', partition: 0, offset: 1 },
  ])
  t.strictSame(fixture.broker.faults.active, [])
  t.strictSame(fixture.broker.journal.entries(), [])
  const { results } = await client.request('DescribeConfigs', 4, {
    resources: [{ resourceType: 4, resourceName: '1', configurationKeys: ['log.retention.ms'] }],
  })
  t.equal(results[0].configs[0].value, null, 'dynamic configurations are gone')
  t.equal(fixture.broker.topic('a').partitions().length, 2)
})

t.test(
  'without a seed, reset empties the broker, and a recreated topic gets a new id',
  async (t) => {
    const fixture = await Fixture.start(t)
    const client = fixture.client()
    const idOf = async (): Promise<string> => {
      const { topics } = await client.request('Metadata', 12, {
        topics: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAA', name: 'a' }],
        allowAutoTopicCreation: false,
      })
      return topics[0].topicId
    }
    await fixture.createTopic('a')
    const first = await idOf()
    await fixture.broker.reset()
    t.strictSame(fixture.broker.topics(), [])
    await fixture.createTopic('a')
    t.not(await idOf(), first)
  },
)

t.test('effects of a reset on connected clients', async (t) => {
  const fixture = await Fixture.start(t, { seed })
  const { broker } = fixture

  await t.test('a classic group member is removed and rejoins', async (t) => {
    const client = fixture.client()
    const { memberId, generationId } = await joinAndSync(client, 'g')
    await broker.reset()
    const heartbeat = { groupId: 'g', memberId, generationId }
    const { errorCode } = await client.request('Heartbeat', 4, heartbeat)
    t.equal(errorCode, ErrorCode.UNKNOWN_MEMBER_ID)
    const { generationId: newGeneration } = await joinAndSync(client, 'g')
    t.equal(newGeneration, 1, 'a new group')
  })

  await t.test('a pending JoinGroup gets an error', async (t) => {
    const [leader, other] = [fixture.client(), fixture.client()]
    await joinAndSync(leader, 'w')
    const { memberId } = await join(other, 'w')
    const waiting = join(other, 'w', memberId)
    await broker.waitForGroup('w', { state: 'PreparingRebalance' })
    await broker.reset()
    t.equal((await waiting).errorCode, ErrorCode.UNKNOWN_MEMBER_ID)
  })

  await t.test('a client that has only received its member id does not prevent it', async (t) => {
    await joinAndSync(fixture.client(), 'p')
    t.equal((await join(fixture.client(), 'p')).errorCode, ErrorCode.MEMBER_ID_REQUIRED)
    await broker.reset()
    t.notOk((await broker.groups()).includes('p'))
  })

  await t.test('a consumer-protocol member rejoins too', async (t) => {
    const client = fixture.client()
    const memberId = 'AAAAAAAAAAAAAAAAAAAAAQ'
    const heartbeat = (memberEpoch: number) =>
      client.request('ConsumerGroupHeartbeat', 1, {
        groupId: 'c',
        memberId,
        memberEpoch,
        rebalanceTimeoutMs: 30_000,
        subscribedTopicNames: ['a'],
        topicPartitions: [],
      })
    const { memberEpoch } = await heartbeat(0)
    await broker.reset()
    // A deleted group normally returns GROUP_ID_NOT_FOUND, which is fatal to librdkafka and the Java client.
    t.equal((await heartbeat(memberEpoch)).errorCode, ErrorCode.UNKNOWN_MEMBER_ID)
    t.equal(
      (await heartbeat(memberEpoch)).errorCode,
      ErrorCode.GROUP_ID_NOT_FOUND,
      'only the first error is replaced',
    )
    t.equal((await heartbeat(0)).errorCode, ErrorCode.NONE)
    await broker.reset()
    await broker.reset()
    t.strictSame((await broker.groups()).includes('c'), false)
    t.equal((await heartbeat(1)).errorCode, ErrorCode.UNKNOWN_MEMBER_ID)
  })

  await t.test('a long poll ends, and its old offset may be out of range', async (t) => {
    const client = fixture.client()
    await client.produce({ a: [0] })
    const fetch = (fetchOffset: number, maxWaitMs: number) =>
      client.request('Fetch', 12, {
        maxWaitMs,
        minBytes: 1,
        topics: [
          { topic: 'a', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 100 }] },
        ],
        forgottenTopicsData: [],
      })
    const waiting = fetch(2, 60_000)
    await broker.reset()
    const { responses } = await waiting
    t.not(responses[0].partitions[0].errorCode, ErrorCode.NONE)
    const again = await fetch(2, 0)
    t.equal(again.responses[0].partitions[0].errorCode, ErrorCode.OFFSET_OUT_OF_RANGE)
  })

  await t.test("a member's long poll fails too, and later ones are empty", async (t) => {
    const client = fixture.client('member')
    await joinAndSync(client, 'f')
    const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 100 }]
    const topics = [{ topic: 'a', partitions }]
    const waiting = client.request('Fetch', 12, {
      maxWaitMs: 60_000,
      minBytes: 1,
      topics,
      forgottenTopicsData: [],
    })
    await until(() => broker.journal.entries({ api: 'Fetch', clientId: 'member' }).length)
    await broker.reset()
    t.not((await waiting).responses[0].partitions[0].errorCode, ErrorCode.NONE)
    t.equal((await client.fetch('a')).errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    const { errorCode, records } = await client.fetch('a')
    t.strictSame([errorCode, records.length], [ErrorCode.NONE, 0])
    t.not((await fixture.client('other').fetch('a')).records.length, 0)
  })

  await t.test('an idempotent producer continues; a transactional one is fenced', async (t) => {
    const client = fixture.client()
    const { producerId, producerEpoch } = await client.request('InitProducerId', 4, {
      transactionalId: null,
      transactionTimeoutMs: 0,
    })
    const batch = (baseSequence: number) =>
      buildBatch({
        records: [{ value: Buffer.from('x') }],
        producerId,
        producerEpoch,
        baseSequence,
      })
    t.equal(errorOf(await produce(client, 'a', batch(0))), ErrorCode.NONE)
    await client.request('FindCoordinator', 4, { keyType: 1, coordinatorKeys: ['t'] })
    const init = await client.request('InitProducerId', 4, {
      transactionalId: 't',
      transactionTimeoutMs: 60_000,
    })
    const added = await client.request('AddPartitionsToTxn', 3, {
      v3AndBelowTransactionalId: 't',
      v3AndBelowProducerId: init.producerId,
      v3AndBelowProducerEpoch: init.producerEpoch,
      v3AndBelowTopics: [{ name: 'a', partitions: [1] }],
    })
    t.equal(added.resultsByTopicV3AndBelow[0].resultsByPartition[0].partitionErrorCode, 0)
    await broker.reset()
    t.equal(errorOf(await produce(client, 'a', batch(1))), ErrorCode.NONE)
    const ended = await client.request('EndTxn', 4, {
      transactionalId: 't',
      producerId: init.producerId,
      producerEpoch: init.producerEpoch,
      committed: true,
    })
    t.equal(ended.errorCode, ErrorCode.PRODUCER_FENCED)
  })

  await t.test('requests during a reset are processed after it', async (t) => {
    const client = fixture.client()
    const resetting = broker.reset()
    const produced = await client.produce({ a: [0] })
    await resetting
    t.equal(errorOf(produced), ErrorCode.NONE)
    t.equal(await broker.topic('a').count(), 2)
    await t.rejects(Promise.all([broker.reset(), broker.reset()]), {
      message: /already in progress/,
    })
  })
})

t.test('a snapshot preserves offsets, timestamps, gaps and transaction markers', async (t) => {
  const fixture = await Fixture.start(t)
  const client = fixture.client()
  await fixture.createTopic('a')
  await client.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] })
  for (let i = 0; i < 5; i++) await client.produce({ a: [0] })
  await client.request('DeleteRecords', 2, {
    topics: [{ name: 'a', partitions: [{ partitionIndex: 0, offset: 2 }] }],
    timeoutMs: 10_000,
  })
  await client.request('OffsetCommit', 8, {
    groupId: 'g',
    topics: [
      {
        name: 'a',
        partitions: [{ partitionIndex: 0, committedOffset: 4n, committedMetadata: 'here' }],
      },
    ],
  })
  const records = await fixture.broker.topic('a').records()
  const snapshot = await fixture.broker.snapshot()
  await client.produce({ a: [0] })
  await fixture.createTopic('b')
  await fixture.broker.restore(snapshot)
  t.strictSame(fixture.broker.topics(), ['a'])
  t.strictSame(await fixture.broker.topic('a').records(), records)
  assertMatch(t, fixture.broker.topic('a').partitions(), [
    { logStartOffset: 2, highWatermark: 5, lastStableOffset: 5, logEndOffset: 5 },
  ])
  assertMatch(t, await fixture.broker.group('g').offsets(), [
    { offset: 4, metadata: 'here', lag: 1 },
  ])
  const { responses } = await client.produce({ a: [0] })
  t.equal(responses[0].partitionResponses[0].baseOffset, 5)

  await t.test('on another broker', async (t) => {
    const another = await Fixture.start(t)
    await another.broker.restore(snapshot)
    t.strictSame(await another.broker.topic('a').records(), records)
  })

  await t.test('for an empty log that has had records', async (t) => {
    await client.request('DeleteRecords', 2, {
      topics: [{ name: 'a', partitions: [{ partitionIndex: 0, offset: -1 }] }],
      timeoutMs: 10_000,
    })
    const emptied = await fixture.broker.snapshot()
    await fixture.broker.restore(emptied)
    assertMatch(t, fixture.broker.topic('a').partitions(), [{ logStartOffset: 6, logEndOffset: 6 }])
  })
})

t.test('rejects an invalid snapshot before changing anything', async (t) => {
  const { broker } = await Fixture.start(t, {
    seed: { topics: { a: { records: [{ value: 'x' }] } } },
  })
  const snapshot = await broker.snapshot()
  for (const wrong of [undefined, null, 5, {}, JSON.parse(JSON.stringify(snapshot))]) {
    await t.rejects(broker.restore(wrong), { message: /is not a broker snapshot/ })
  }
  t.equal(await broker.topic('a').count(), 1)
})

t.test('a snapshot survives a structured clone', async (t) => {
  const { broker } = await Fixture.start(t, {
    seed: {
      topics: { a: { configs: { 'retention.ms': 5000 }, records: [{ key: 'k', value: 'x' }] } },
      groups: { g: { offsets: { a: 1 } } },
    },
  })
  const serialized = serialize(await broker.snapshot())
  const another = await Fixture.start(t)
  await another.broker.restore(deserialize(serialized))
  assertMatch(t, await another.broker.topic('a').records(), [{ key: 'k', value: 'x', offset: 0 }])
  t.equal(await another.broker.group('g').lag(), 0)
})

t.test('a reset and its undo can be undone, also after a restart', async (t) => {
  const directory = temporaryDirectory(t)
  const values = async ({ broker }: Fixture) =>
    (await broker.topic('a').records()).map(({ value }) => value)
  const first = await Fixture.start(t, { directory })
  await t.rejects(first.broker.undoReset(), { message: /Nothing to undo/ })
  const { broker: inMemory } = await Fixture.start(t)
  await t.rejects(inMemory.undoReset(), { message: /Take a snapshot\(\) before/ })
  await first.broker.seed({ topics: { a: {} } })
  await first.broker.seed({ topics: { b: {} } })
  await first.broker.close()

  const second = await Fixture.start(t, { directory })
  await second.client().produce({ a: [0] })
  await second.broker.reset()
  t.strictSame(second.broker.topics(), [])
  await second.broker.reset()
  await second.broker.close()

  const third = await Fixture.start(t, { directory })
  await third.createTopic('since')
  await third.broker.undoReset()
  t.strictSame(third.broker.topics(), ['a', 'b'])
  t.strictSame(await values(third), ['value'])
  await third.broker.undoReset()
  t.strictSame(third.broker.topics(), ['since'])
  await third.broker.undoReset()
  t.strictSame(await values(third), ['value'])
})
