import kafkajs from 'kafkajs'
import { type Test, t } from '#tap'
import { type RunningCluster, startCluster } from '../../../../src/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { FixtureClient, metadataBody } from '../../../support/broker-fixture.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'

const { Kafka } = kafkajs
const TOPIC = 'orders'

async function clusterFor(t: Test, brokers = 3): Promise<RunningCluster> {
  const cluster = await startCluster({
    brokers,
    seed: { topics: { [TOPIC]: { partitions: 1 } } },
  })
  t.teardown(() => cluster.close())
  return cluster
}

/** Returns a function that produces a record with acks=all. */
async function producerFor(t: Test, cluster: RunningCluster) {
  const producer = new Kafka(cluster.clients.kafkajs()).producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  return (value: string) => producer.send({ topic: TOPIC, messages: [{ value }] })
}

const valuesOf = async (cluster: RunningCluster, n: number) =>
  (await cluster.waitForMessages(TOPIC, n)).map(({ value }) => value)

t.test(
  'a stopped broker hands over leadership immediately and catches up on restart',
  async (t) => {
    const cluster = await clusterFor(t)
    const send = await producerFor(t, cluster)
    await send('a')
    const leader = cluster.leaderOf(TOPIC)!
    await leader.stop()
    t.equal(leader.state, 'stopped')
    t.not((await cluster.waitForLeader(TOPIC, 0, { not: leader.nodeId })).nodeId, leader.nodeId)
    await send('b')
    await leader.start()
    t.equal(leader.state, 'running')
    await cluster.waitForInSync()
    t.strictSame(await valuesOf(cluster, 2), ['a', 'b'])
  },
)

t.test('stop, start and waitForLeader wait for brokers with delayed metadata', async (t) => {
  const cluster = await clusterFor(t)
  const leader = cluster.leaderOf(TOPIC)!
  const [early, late] = cluster.brokers.filter((each) => each !== leader)
  cluster.degrade({ from: 3000, to: late!.nodeId, delayMs: 100 })
  const wire = WireClient.to(late!.address)
  t.teardown(() => wire.close())
  const fetchMetadata = () =>
    new FixtureClient(wire, 'test').request('Metadata', 9, metadataBody([TOPIC]))
  await early!.stop()
  t.equal((await fetchMetadata()).brokers.length, 2)
  await early!.start()
  t.equal((await fetchMetadata()).brokers.length, 3)
  await cluster.waitForInSync()
  t.equal((await fetchMetadata()).topics[0].partitions[0].isrNodes.length, 3)
  await leader.kill()
  const { nodeId } = await cluster.waitForLeader(TOPIC)
  t.equal((await fetchMetadata()).topics[0].partitions[0].leaderId, nodeId)
  cluster.heal()
  const stopped = cluster.brokers.map((each) => each.stop())
  await t.resolves(Promise.all(stopped), 'all brokers can stop concurrently')
})

t.test('a killed or paused leader is replaced', async (t) => {
  const cluster = await clusterFor(t)
  const send = await producerFor(t, cluster)
  await send('a')
  const killed = cluster.leaderOf(TOPIC)!
  await killed.kill()
  t.equal(cluster.leaderOf(TOPIC), undefined, 'a dead broker leads nothing')
  const paused = await cluster.waitForLeader(TOPIC)
  await send('b')
  await killed.start()
  await cluster.waitForInSync()
  paused.pause()
  t.equal(paused.state, 'paused')
  t.not(await cluster.waitForLeader(TOPIC), paused)
  paused.resume()
  await send('c')
  await cluster.waitForInSync()
  t.strictSame(await valuesOf(cluster, 3), ['a', 'b', 'c'])
})

t.test('only unreplicated records are lost with the leader', async (t) => {
  const cluster = await clusterFor(t)
  const leader = cluster.leaderOf(TOPIC)!
  const options = { ...cluster.clients.kafkajs(), brokers: [leader.address] }
  const producer = new Kafka(options).producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const send = (value: string) => producer.send({ topic: TOPIC, acks: 1, messages: [{ value }] })
  await send('copied')
  await cluster.waitForInSync()
  cluster.isolate(leader.nodeId)
  await send('lost')
  await cluster.waitForLeader(TOPIC)
  cluster.heal()
  await cluster.waitForInSync()
  t.strictSame(await valuesOf(cluster, 1), ['copied'])
})

t.test('an isolated leader is replaced until the network heals', async (t) => {
  const cluster = await clusterFor(t)
  for (const direction of ['both', 'in', 'out'] as const) {
    const leader = cluster.leaderOf(TOPIC)!
    cluster.isolate(leader.nodeId, direction)
    t.not(await cluster.waitForLeader(TOPIC), leader)
    cluster.heal()
    await cluster.waitForInSync()
  }
})

t.test('reports wait timeouts and invalid options', async (t) => {
  const cluster = await clusterFor(t, 2)
  await t.rejects(cluster.waitForInSync('absent', { timeoutMs: 10 }), {
    message: /the topic does not exist/,
  })
  await t.rejects(cluster.waitForLeader('absent', 0, { timeoutMs: 10 }), { message: /none/ })
  t.throws(() => cluster.isolate(9), { message: /Node 9 does not exist/ })
  t.throws(() => cluster.isolate(1, 'away' as never), { message: /one of both, in, out/ })
  t.throws(() => cluster.degrade({ from: 9 }), { message: /Node 9 does not exist/ })
  t.throws(() => cluster.degrade({ delay: 9 } as never), {
    message: /Unknown option delay. Valid options/,
  })
  t.throws(() => cluster.degrade({ loss: 5 }), { message: /from 0 to 1/ })
  t.throws(() => cluster.degrade({ delayMs: -1 }), { message: /0 or more/ })
  await t.rejects(startCluster({ brokers: 0 }), { message: /brokers must be .*, got 0/ })
  await t.rejects(startCluster({ brokers: 2, port: 65_535 }), { message: /not enough ports/ })
  await t.rejects(startCluster({ port: 65_534 }), { message: /brokers 3: not enough ports/ })
  await t.rejects(startCluster({ replicas: 3 } as never), {
    message: /Unknown option replicas/,
  })
})

t.test('a cluster supports seeds, resets and snapshots', async (t) => {
  const cluster = await clusterFor(t)
  await cluster.seed({
    topics: {
      letters: { partitions: 3, records: [{ value: 'x' }, { value: 'y' }, { value: 'z' }] },
    },
    groups: { readers: { offsets: { letters: 1 } } },
  })
  const snapshot = await cluster.snapshot()
  await cluster.seed({ topics: { letters: { records: [{ value: '!' }] } } })
  await cluster.restore(snapshot)
  t.strictSame((await cluster.waitForMessages('letters', 3)).map(({ value }) => value).sort(), [
    'x',
    'y',
    'z',
  ])
  t.equal((await cluster.group('readers').offsets()).length, 3)
  t.strictSame(cluster.topics(), ['letters', TOPIC])
  await cluster.reset()
  await cluster.waitForInSync()
})

t.test(
  'restored records are readable immediately, from the original log start offset',
  async (t) => {
    const cluster = await clusterFor(t)
    await cluster.seed({ topics: { [TOPIC]: { records: [{ value: 'a' }, { value: 'b' }] } } })
    cluster.degrade({ delayMs: 20 })
    await cluster.reset()
    assertMatch(t, cluster.topic(TOPIC).partitions(), [{ logStartOffset: 0, highWatermark: 2 }])
    const admin = new Kafka(cluster.clients.kafkajs()).admin()
    await admin.connect()
    t.teardown(() => admin.disconnect())
    // kafkajs deletes records only from topics whose metadata it has loaded.
    await admin.fetchTopicOffsets(TOPIC)
    await admin.deleteTopicRecords({ topic: TOPIC, partitions: [{ partition: 0, offset: '1' }] })
    await cluster.restore(await cluster.snapshot())
    assertMatch(t, cluster.topic(TOPIC).partitions(), [{ logStartOffset: 1, highWatermark: 2 }])
  },
)

t.test('each log line names its node', async (t) => {
  const nodes = new Set<unknown>()
  const log = ({ node }: Record<string, unknown>) => nodes.add(node)
  const logger = { debug: log, info: log, warn: log, error: log }
  const cluster = await startCluster({ brokers: 2, logger })
  await cluster.close()
  t.strictSame([...nodes].sort(), [0, 1, 3000])
})

t.test('faults and the journal distinguish brokers', async (t) => {
  const cluster = await clusterFor(t)
  const send = await producerFor(t, cluster)
  const { nodeId } = cluster.leaderOf(TOPIC)!
  const elsewhere = cluster.faults.error('Produce', 'NOT_ENOUGH_REPLICAS', {
    broker: (nodeId + 1) % 3,
  })
  await send('a')
  t.equal(elsewhere.hits, 0)
  const here = cluster.faults.error('Produce', 'NOT_ENOUGH_REPLICAS', {
    broker: nodeId,
    once: true,
  })
  await send('b')
  t.equal(here.hits, 1)
  const entry = await cluster.waitForRequest('Produce', ({ errors }) => errors.length > 0)
  t.equal(entry.broker, nodeId)
  t.equal(elsewhere.hits, 0)
  await elsewhere.stop()
})

t.test('waitForInSync does not trust the old metadata of a broker that has returned', async (t) => {
  const config = { 'broker.session.timeout.ms': '300', 'broker.heartbeat.interval.ms': '30' }
  await using cluster = await startCluster({ config, seed: { topics: { [TOPIC]: {} } } })
  const isr = () => cluster.topic(TOPIC).partitions()[0]!.isr
  cluster.isolate(0)
  await until(() => isr().length === 2, 'the ISR to shrink')
  cluster.heal()
  // The other brokers learn first that broker 0 is unfenced.
  cluster.degrade({ from: 3000, to: 0, delayMs: 100 })
  await cluster.waitForInSync(TOPIC)
  const wire = WireClient.to(cluster.brokers[1]!.address)
  t.teardown(() => wire.close())
  const client = new FixtureClient(wire, 'test')
  const { topics } = await client.request('Metadata', 9, metadataBody([TOPIC]))
  t.strictSame(topics[0].partitions[0].isrNodes.toSorted(), [0, 1, 2])
})

t.test('a broker with a fatal error is failed until it restarts', async (t) => {
  await using cluster = await startCluster({ controlPort: 0 })
  const orders = await cluster.createTopic(TOPIC, { partitions: 1, replicas: 1 })
  const leader = await cluster.waitForLeader(TOPIC, 0)
  const states = async () => {
    const response = await fetch(`${cluster.controlUrl}/brokers`)
    const { brokers } = (await response.json()) as { brokers: { state: string }[] }
    return [leader.state, brokers[leader.nodeId]!.state]
  }
  cluster.faults.diskFull({ broker: leader.nodeId })
  await t.rejects(orders.produce({ value: 'a' }))
  await until(() => leader.state !== 'running')
  t.strictSame(await states(), ['failed', 'failed'])
  await cluster.faults.clear()
  await leader.stop()
  await leader.start()
  t.strictSame(await states(), ['running', 'running'])
})
