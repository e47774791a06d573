import { type Test, t } from '#tap'
import type { Clock } from '../../../../../src/env/time/clock.ts'
import { startBroker, startCluster } from '../../../../../src/index.ts'
import { ApiKey, type ApiName } from '../../../../../src/protocol/api-keys.ts'
import { errorsIn } from '../../../../../src/tools/cluster-client/response-errors.ts'
import type { EmbeddedBroker } from '../../../../../src/tools/embedded/embedded-broker.ts'
import { StrictProfile } from '../../../../../src/tools/embedded/faults/strict/strict-profile.ts'
import { containing } from '../../../../support/assert-match.ts'
import { batchOf } from '../../../../support/requests/fixtures.ts'
import type { Body } from '../../../../support/requests/session.ts'
import {
  addBody,
  initBody,
  produceBody,
  producerOf,
  transactionalBatch,
} from '../../../../support/requests/transaction-requests.ts'
import { until } from '../../../../support/until.ts'
import { WireClient } from '../../../../support/wire-client.ts'

const UNKNOWN = 'UNKNOWN_TOPIC_OR_PARTITION'
const NOT_LEADER = 'NOT_LEADER_OR_FOLLOWER'
const seed = { topics: { seeded: { partitions: 2 } } }

function connect(t: Test, { bootstrapServers }: { bootstrapServers: string }, clientId = 'shop') {
  const client = WireClient.to(bootstrapServers)
  t.teardown(() => client.close())
  const send = async (api: ApiName, version: number, body: object): Promise<Body> =>
    ((await client.send(ApiKey[api], version, body, { clientId })) as Body).body
  const errors = async (...request: Parameters<typeof send>) =>
    errorsIn(await send(...request)).join()
  const partitions = [{ partitionIndex: 0, timestamp: -1n }]
  return {
    send,
    errors,
    metadata: (name: string) => errors('Metadata', 12, { topics: [{ name }] }),
    lookUp: (name: string) =>
      errors('Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: false }),
    findGroup: () => errors('FindCoordinator', 4, { coordinatorKeys: ['billing'] }),
    create: (name: string) => {
      const topic = { name, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }
      return send('CreateTopics', 3, { topics: [topic] })
    },
    produce: (name: string, batch: Buffer, more = {}) =>
      errors('Produce', 9, produceBody(9, { name, topicId: '' }, batch, more)),
    stableOffset: async (name = 'seeded', isolationLevel = 1) => {
      const body = { replicaId: -1, isolationLevel, topics: [{ name, partitions }] }
      return (await send('ListOffsets', 5, body)).topics[0].partitions[0].offset
    },
  }
}

/** Starts a broker whose transient states expire only when the test changes `time.ms`. */
async function startWithManualTime(t: Test) {
  const broker = (await startBroker({ seed })) as unknown as EmbeddedBroker
  t.teardown(() => broker.close())
  const time = { ms: 0 }
  const strict = new StrictProfile({ monotonicMs: () => time.ms } as Clock, () => {})
  broker.parts.instruments.addInterceptors(strict.around(broker.parts.node))
  return { broker, time, client: connect(t, broker) }
}

/** Returns a function that commits one record to `seeded`, and the request that starts a transaction. */
async function transactions(client: ReturnType<typeof connect>, setup: ReturnType<typeof connect>) {
  await setup.send('FindCoordinator', 3, { key: 'tx', keyType: 1 })
  const producer = producerOf('tx', await setup.send('InitProducerId', 2, initBody('tx')))
  const begin = () =>
    client.errors(
      'AddPartitionsToTxn',
      3,
      addBody(3, producer, [{ name: 'seeded', partitions: [0] }]),
    )
  let count = 0
  const commit = async () => {
    await until(async () => (await begin()) === '')
    await client.produce('seeded', transactionalBatch(producer, count++, ['a']), {
      transactionalId: 'tx',
    })
    await client.send('EndTxn', 3, { ...producer, committed: true })
    await until(async () => (await setup.stableOffset()) === 2 * count)
  }
  return { begin, commit }
}

t.test('an auto-created topic is unknown until a client retries after a back-off', async (t) => {
  const { broker, time, client } = await startWithManualTime(t)
  t.equal(await client.metadata('orders'), UNKNOWN)
  t.equal(await connect(t, broker).metadata('orders'), UNKNOWN, 'without a back-off')
  time.ms += 100
  t.equal(await connect(t, broker, 'other').metadata('orders'), UNKNOWN, 'for another client')
  t.equal(await connect(t, broker).metadata('orders'), '', 'the retry may use another connection')
  t.equal(await connect(t, broker, 'third').metadata('orders'), '')
  t.equal(await client.metadata('not valid'), 'INVALID_TOPIC_EXCEPTION')
})

t.test('states expire if no request observes them', async (t) => {
  const { broker, time, client } = await startWithManualTime(t)
  await client.metadata('orders')
  await client.create('payments')
  await client.findGroup()
  time.ms += 500
  t.equal(await connect(t, broker, 'other').metadata('orders'), '')
  t.equal(await client.produce('payments', batchOf(['a'])), '')
  time.ms += 1500
  t.equal(await client.errors('OffsetFetch', 7, { groupId: 'billing', topics: null }), '')
})

t.test('pipelined idempotent batches cannot overtake a rejected one', async (t) => {
  const { broker, client } = await startWithManualTime(t)
  await client.create('orders')
  const results = []
  for (const baseSequence of [0, 1, 2, 0, 1, 2]) {
    const batch = batchOf([`${baseSequence}`], { producerId: 7, producerEpoch: 0, baseSequence })
    results.push(await client.produce('orders', batch))
  }
  t.strictSame(results, [NOT_LEADER, NOT_LEADER, NOT_LEADER, '', '', ''])
  t.strictSame(
    (await broker.waitForMessages('orders', 3)).map(({ value }) => `${value}`),
    ['0', '1', '2'],
  )
})

t.test('a new topic does not fail the other topics of a Produce request', async (t) => {
  const { client } = await startWithManualTime(t)
  await client.create('orders')
  const topicData = ['seeded', 'orders'].map((name) => ({
    name,
    partitionData: [{ index: 0, records: batchOf(['a']) }],
  }))
  const { responses } = await client.send('Produce', 9, { acks: 1, timeoutMs: 1000, topicData })
  t.strictSame(
    responses.map((each: Body) => [each.name, ...errorsIn(each)]),
    [['seeded'], ['orders', NOT_LEADER]],
  )
})

t.test('a transaction completes when one request has observed it', async (t) => {
  const { broker, client } = await startWithManualTime(t)
  const { begin, commit } = await transactions(client, connect(t, broker, 'samsa'))
  await commit()
  t.strictSame([await client.stableOffset(), await client.stableOffset()], [0, 2])
  await commit()
  t.strictSame([await begin(), await client.stableOffset()], ['CONCURRENT_TRANSACTIONS', 4])
  await commit()
  t.equal(await connect(t, broker).stableOffset(), 6, 'a new connection reads the current offset')
  await commit()
  await client.send('Fetch', 6, { maxWaitMs: 0, minBytes: 0, topics: [] })
  t.equal(await client.stableOffset(), 8, 'so does a client that may have fetched the records')
})

t.test('seeds, the test API and waits leave no transient states', async (t) => {
  await using broker = await startBroker({ profile: 'strict', seed })
  const client = connect(t, broker)
  await broker.createTopic('orders', { partitions: 2 })
  t.equal(await client.metadata('seeded'), '')
  t.equal(await client.produce('orders', batchOf(['a'])), '')
  await (await transactions(client, connect(t, broker, 'samsa'))).commit()
  await broker.waitForMessages('seeded')
  t.equal(await client.stableOffset(), 2)
})

t.test('each test meets the same states, also on a virtual clock, and reports them', async (t) => {
  await using broker = await startBroker({ profile: 'strict', clock: 'virtual' })
  const client = connect(t, broker)
  for (let i = 0; i < 2; i++) {
    await using _ = await broker.beginTest()
    await client.findGroup()
    await client.metadata('orders')
    const [states] = (await broker.report()).split('\nClients:\n')
    t.strictSame(states!.split('\n'), [
      'Transient states (strict profile), latest first:',
      `  Metadata from shop for orders: ${UNKNOWN} (the topic was still being created)`,
      '  FindCoordinator from shop: COORDINATOR_NOT_AVAILABLE (the group coordinator was still starting)',
    ])
    await until(async () => (await client.findGroup()) === '')
  }
  for (let i = 0; i < 3; i++) {
    await broker.reset({ keepTopics: true })
    t.equal(await client.findGroup(), 'COORDINATOR_NOT_AVAILABLE', 'also with keepTopics')
    t.equal(
      await client.errors('OffsetFetch', 7, { groupId: 'billing', topics: null }),
      'NOT_COORDINATOR',
    )
    t.equal(await client.errors('OffsetFetch', 7, { groupId: 'billing', topics: null }), '')
  }
})

t.test('the profile ci has the transient states of strict', async (t) => {
  await using broker = await startBroker({ profile: 'ci' })
  t.equal(await connect(t, broker).findGroup(), 'COORDINATOR_NOT_AVAILABLE')
})

t.test('the report names only the affected topics of a request', async (t) => {
  await using broker = await startBroker({ profile: 'strict', seed })
  await connect(t, broker).send('Metadata', 12, {
    topics: [{ name: 'seeded' }, { name: 'orders' }],
  })
  t.match(await broker.report(), containing(`Metadata from shop for orders: ${UNKNOWN}`))
})

t.test('a created topic is known on every connection', async (t) => {
  const { broker, client } = await startWithManualTime(t)
  const reader = connect(t, broker)
  await reader.lookUp('seeded')
  await client.create('a')
  t.equal(await reader.lookUp('a'), '')
})

t.test('a state ends when any response shows that it is over', async (t) => {
  const { broker, client } = await startWithManualTime(t)
  const other = connect(t, broker, 'other')
  for (const [topic, partition, error] of [
    ['a', 0, ''],
    ['b', 9, NOT_LEADER],
  ] as const) {
    await client.create(topic)
    const partitions = [{ partition, fetchOffset: 0, partitionMaxBytes: 1 }]
    await other.send('Fetch', 6, { maxWaitMs: 0, minBytes: 0, topics: [{ topic, partitions }] })
    t.equal(await client.produce(topic, batchOf(['a'])), error, 'only a successful Fetch')
  }
  t.equal(await client.metadata('listed'), UNKNOWN)
  await other.send('Metadata', 12, { topics: null })
  t.equal(await client.metadata('listed'), '')
  t.equal(await client.findGroup(), 'COORDINATOR_NOT_AVAILABLE')
  for (const each of [other, client])
    t.equal(await each.errors('OffsetFetch', 7, { groupId: 'billing', topics: null }), '')
  await (await transactions(client, connect(t, broker, 'samsa'))).commit()
  t.strictSame([await other.stableOffset('seeded', 0), await client.stableOffset()], [2, 2])
})

t.test('a cluster does not hide a topic that another client has seen', async (t) => {
  await using cluster = await startCluster({ brokers: 2, profile: 'strict' })
  const first = { bootstrapServers: cluster.bootstrapServers.split(',')[0]! }
  const [client, other] = [connect(t, first), connect(t, first, 'other')]
  await client.create('a')
  for (const each of [other, client])
    t.equal((await each.send('Metadata', 12, { topics: null })).topics[0]?.name, 'a')
})

t.test('the leaders are ready for a client that has waited for them', async (t) => {
  const { client } = await startWithManualTime(t)
  for (const name of ['hasty', 'patient']) await client.create(name)
  for (const name of ['hasty', 'patient', 'patient']) await client.lookUp(name)
  t.equal(await client.stableOffset('hasty'), -1)
  t.equal(await client.stableOffset('patient'), 0)
})

t.test('both watermarks of a new partition fail, but not a retry after a back-off', async (t) => {
  const { broker, client, time } = await startWithManualTime(t)
  for (const name of ['pair', 'retried']) await client.create(name)
  const offsets = []
  for (let n = 0; n < 3; n++) offsets.push(await client.stableOffset('pair'))
  t.strictSame(offsets, [-1, -1, 0])
  t.equal(await client.stableOffset('retried'), -1)
  time.ms += 75
  t.equal(await client.stableOffset('retried'), 0)
  await client.create('shared')
  t.equal(await client.stableOffset('shared'), -1)
  t.equal(await connect(t, broker).stableOffset('shared'), 0, 'another connection succeeds')
})

t.test('the first Produce to one of several added partitions fails', async (t) => {
  const { client } = await startWithManualTime(t)
  const grow = (count: number) =>
    client.send('CreatePartitions', 2, {
      topics: [{ name: 'seeded', count, assignments: null }],
      timeoutMs: 30_000,
      validateOnly: false,
    })
  const produce = (index: number) => {
    const topicData = [{ name: 'seeded', partitionData: [{ index, records: batchOf(['a']) }] }]
    return client.errors('Produce', 9, { acks: 1, timeoutMs: 1000, topicData })
  }
  await grow(3)
  t.equal(await produce(2), '', 'a single partition is ready')
  await grow(6)
  t.strictSame([await produce(2), await produce(5), await produce(5)], ['', NOT_LEADER, ''])
})

t.test("librdkafka's resend after its bootstrap connection is not a retry", async (t) => {
  const { broker, time, client: bootstrap } = await startWithManualTime(t)
  for (let i = 0; i < 2; i++) t.equal(await bootstrap.metadata('orders'), UNKNOWN)
  time.ms += 200
  const client = connect(t, broker)
  for (let i = 0; i < 2; i++) t.equal(await client.metadata('orders'), UNKNOWN)
  time.ms += 100
  t.equal(await client.metadata('orders'), '')
})
