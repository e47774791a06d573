import { Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import type { ClusterOptions } from '../../../../../src/index.ts'
import { reassign } from '../../../../../src/tools/admin/reassignments.ts'
import { IDLE_MS } from '../../../../../src/tools/capture/recording.ts'
import { openTap } from '../../../../../src/tools/cli/commands/traffic/open-tap.ts'
import { type DiagramState, TAIL_OFFSETS } from '../../../../../src/tools/console/diagram/model.ts'
import { PartitionSelector } from '../../../../../src/tools/console/diagram/selection.ts'
import { localConsole } from '../../../../../src/tools/console/local-console.ts'
import type { ControlContext } from '../../../../../src/tools/embedded/control/context.ts'
import { EmbeddedCluster } from '../../../../../src/tools/embedded/embedded-cluster.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { clientOf, producerOf, safeDisconnect } from '../../../../support/clients/kafkajs.ts'
import { startBroker } from '../../../../support/full-waits.ts'
import { until } from '../../../../support/until.ts'

function consoleAt(url: string) {
  const call = (path: string, init?: RequestInit) =>
    fetch(new URL(`/console/api/${path}`, url), init)
  const get = async <T>(path: string) => (await (await call(path)).json()) as T
  const frame = (query = '') => get<DiagramState>(`diagram?${query}`)
  const post = (path: string) =>
    call(path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' })
  const frameWith = (condition: (state: DiagramState) => unknown) =>
    until(() => frame().then((state) => (condition(state) ? state : undefined)), `${condition}`)
  return { call, get, post, frame, frameWith }
}

/** Starts a cluster, and exposes the context of its console. */
async function observedCluster(t: Test, options: ClusterOptions) {
  let context: ControlContext | undefined
  const cluster = await EmbeddedCluster.start(
    { controlPort: 0, ...options },
    async () => (given, failureOf) => {
      context = given
      return localConsole(given, failureOf)
    },
  )
  t.teardown(() => cluster.close())
  const api = consoleAt(cluster.controlUrl!)
  await api.get('about')
  return { cluster, context: context!, ...api }
}

async function tapConsole(t: Test, address: string) {
  const tap = await openTap({
    upstream: [{ host: '127.0.0.1', port: Number(address.split(':').at(-1)) }],
    properties: new Map(),
    listen: { host: '127.0.0.1', port: 0 },
    consolePort: 0,
    logger: silentLogger,
  })
  t.teardown(() => tap.close())
  return consoleAt(tap.consoleUrl)
}

const eventsOf = ({ events }: DiagramState): string =>
  events
    .map(({ text }) => text)
    .reverse()
    .join('\n')
const ORDERS = { topics: { orders: { partitions: 1, records: [{ value: 'first' }] } } }

t.test('observes nothing before the diagram opens, or after it closes', async (t) => {
  const { cluster, context, frame } = await observedCluster(t, { brokers: 2, seed: ORDERS })
  const { capture } = context.recording
  const { nowMs } = capture
  let skippedMs = 0
  Object.assign(capture, { nowMs: () => nowMs() + skippedMs })
  const observers = () =>
    [capture.observer, ...context.nodes.map((node) => node.logObserver)].filter(Boolean).length
  t.equal(observers(), 0)
  await frame()
  t.equal(observers(), 3)
  skippedMs = IDLE_MS
  await until(() => observers() === 0)
  await cluster.brokers[1]!.stop()
  const { events, partitions } = await frame()
  t.strictSame(events, [])
  t.strictSame(partitions[0]!.replicas[1], { nodeId: 1, isLastKnown: false })
})

t.test('shows an append, a restart and a truncation that fall between two frames', async (t) => {
  const { cluster, frame, get } = await observedCluster(t, { seed: ORDERS })
  await cluster.waitForInSync('orders')
  const producer = producerOf(clientOf(cluster.bootstrapServers))
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const send = (value: string, acks: number) =>
    producer.send({ topic: 'orders', acks, messages: [{ value }] })
  await send('second', -1)
  await frame()
  const leader = cluster.leaderOf('orders')!
  cluster.isolate(leader.nodeId)
  await send('lost', 1)
  await leader.kill()
  await cluster.waitForLeader('orders', 0, { not: leader.nodeId })
  await cluster.topic('orders').produce('replacement')
  cluster.heal()
  await leader.start()
  await cluster.waitForInSync('orders')
  const state = await frame()
  const { truncation, records } = state.partitions[0]!.replicas[leader.nodeId]!
  assertMatch(t, truncation, { fromOffset: 2, toOffset: 3, records: [{ preview: 'lost' }] })
  t.match(eventsOf(state), /ISR shrank.*elected leader.*truncated offset 2.*ISR expanded/s)
  t.match(eventsOf(state), /was killed.*was started.*unfenced/s)
  for (const { leaderEpoch, preview } of [truncation!.records[0]!, records![2]!]) {
    const { bytes } = await get<{ bytes: string }>(
      `diagram/records/${leader.nodeId}/orders/0/${leaderEpoch}/2`,
    )
    t.ok(Buffer.from(bytes, 'base64').includes(preview!))
  }
  const epochStarts = async () =>
    (await frame()).partitions[0]!.replicas[cluster.leaderOf('orders')!.nodeId]!.records!.filter(
      ({ startsEpoch }) => startsEpoch,
    ).map(({ offset }) => offset)
  await cluster.topic('orders').produce(...Array(TAIL_OFFSETS - 1).fill('more'))
  t.strictSame(await epochStarts(), [2], 'the epoch starts at the first described record')
  await cluster.topic('orders').produce('more')
  t.strictSame(await epochStarts(), [], 'the epoch starts before the described records')
})

t.test('shows an election, and continues without any controller', async (t) => {
  const { cluster, context, get, post, frame, frameWith } = await observedCluster(t, {
    brokers: 1,
    controllers: 3,
    seed: ORDERS,
  })
  const leaderIn = ({ nodes }: DiagramState) =>
    nodes.find(({ quorum }) => quorum?.name === 'leader')
  await post(`cluster/controllers/${leaderIn(await frameWith(leaderIn))!.nodeId}/kill`)
  await until(() =>
    context.clusterParts!.controllers.some(({ raft }) => raft.core.state.name === 'leader'),
  )
  const state = await frame()
  t.match(eventsOf(state), /is a candidate.*voted for.*won the election/s)
  t.match(
    state.requests.find(({ api }) => api === 'Vote'),
    { from: /^controller/, to: /^controller/, summary: { text: /vote in epoch/ } },
  )
  t.notOk(state.requests.some(({ api, summary }) => api === 'BrokerHeartbeat' && summary))
  assertMatch(t, await get('clients'), { clients: [] })
  for (const nodeId of [3000, 3001, 3002]) await post(`cluster/controllers/${nodeId}/kill`)
  t.equal((await frame()).partitions[0]!.replicas[0]!.offsets!.logEndOffset, 1)
  t.match(eventsOf(await frame()), /No active controller: a majority is not reachable/)
  assertMatch(t, await get('about'), {
    faults: [3000, 3001, 3002].map((nodeId) => ({
      nodeId,
      kind: 'stopped',
      text: `Controller ${nodeId} was killed.`,
    })),
  })
  t.equal((await post('cluster/controllers/0/kill')).status, 404)
  await cluster.reset()
  t.equal(context.clusterParts!.controllers.length, 3, 'a reset starts the controllers')
})

t.test('describes transactions, large batches and a rebalance', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: ORDERS })
  t.teardown(() => broker.close())
  const { call, get, frame, frameWith } = consoleAt(broker.controlUrl!)
  await frame()
  await broker.topic('orders').produce('x'.repeat(50_000), 'y')
  await broker.topic('orders').produce({ key: 'k', value: null })
  const producer = producerOf(clientOf(broker.bootstrapServers), { transactionalId: 'shop' })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  for (const end of ['commit', 'abort', undefined] as const) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'orders', messages: [{ value: 'v' }] })
    if (end) await transaction[end]()
  }
  await broker.group('billing').commit({ orders: 2 })
  for (const clientId of ['one', 'two']) {
    const consumer = new Kafka(broker.clients.kafkajs(clientId)).consumer({
      groupId: 'billing',
      maxWaitTimeInMs: 50,
      heartbeatInterval: 50,
    })
    t.teardown(safeDisconnect(consumer))
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ autoCommit: false, eachMessage: async () => {} })
  }
  const state = await frameWith(({ groups }) => groups[0]?.progress[0]?.position === 8)
  const { records, offsets } = state.partitions[0]!.replicas[0]!
  t.equal(
    records!.map(({ kind }) => kind).join(' '),
    'data data data tombstone data commit aborted abort open',
  )
  t.strictSame(offsets, {
    logStartOffset: 0,
    logEndOffset: 9,
    highWatermark: 9,
    lastStableOffset: 8,
  })
  assertMatch(t, state.groups, [{ generation: 2, progress: [{ committed: 2, lag: 7 }] }])
  assertMatch(t, state.clients, [{ clientId: 'compat', role: 'producer', acks: -1 }])
  t.match(
    eventsOf(state),
    /one joined.*two joined.*is rebalancing.*has its members in generation 2.*is stable/s,
  )
  t.match(await get('groups/billing'), { storedIn: { leader: state.groups[0]!.coordinator } })
  t.strictSame((await frame('topics=absent')).notes, ['No such topic yet: absent.'])
  t.equal((await call('diagram?topics=a,b,c,d,e,f,g,h,i')).status, 400)
  t.equal((await call(`diagram/records/${state.nodes[0]!.nodeId}/orders/0/0/99`)).status, 404)
})

t.test('a commit advances the position before the next Fetch', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: ORDERS })
  const consumer = new Kafka(broker.clients.kafkajs('one')).consumer({ groupId: 'billing' })
  let resume = (): void => {}
  const resumed = new Promise<void>((resolve) => {
    resume = resolve
  })
  t.teardown(async () => {
    resume()
    await safeDisconnect(consumer)()
    await broker.close()
  })
  const { frame, frameWith } = consoleAt(broker.controlUrl!)
  await frame()
  const committed = Promise.withResolvers<void>()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ topic, partition }) => {
      await consumer.commitOffsets([{ topic, partition, offset: '1' }])
      committed.resolve()
      await resumed
    },
  })
  // The committed offset is visible before its response is recorded.
  await committed.promise
  const { groups } = await frameWith(({ groups }) => groups[0]?.progress[0]?.committed === 1)
  t.equal(groups[0]!.progress[0]!.position, 1)
})

t.test('describes another cluster through the protocol, and leaves the rest unknown', async (t) => {
  const broker = await startBroker({ seed: ORDERS })
  t.teardown(() => broker.close())
  await broker.group('billing').commit({ orders: 0 })
  const state = await (await tapConsole(t, broker.bootstrapServers)).frameWith(
    ({ groups, nodes }) => groups[0]?.progress[0]?.lag === 1 && nodes.length === 2,
  )
  assertMatch(t, state, {
    controls: 'none',
    nodes: [{ state: 'remote' }, { quorum: { name: 'leader' } }],
  })
  t.strictSame(state.partitions[0]!.replicas, [
    {
      nodeId: state.nodes[0]!.nodeId,
      offsets: { logStartOffset: 0, highWatermark: 1, lastStableOffset: 1 },
    },
  ])
})

t.test('an adding replica does not cause under-replication, also in the tap', async (t) => {
  const own = await observedCluster(t, { brokers: 2 })
  const { cluster } = own
  await cluster.createTopic('orders', { partitions: 1, replicas: 1 })
  const { nodeId, address } = cluster.leaderOf('orders')!
  await cluster.brokers[1 - nodeId]!.stop()
  await reassign(cluster.parts.running, [{ topic: 'orders', partition: 0, replicas: [1 - nodeId] }])
  const partitions = [{ addingReplicas: [1 - nodeId], removingReplicas: [nodeId] }]
  const tap = await tapConsole(t, address)
  for (const { get, frameWith } of [tap, own]) {
    const state = await frameWith((each) => each.partitions[0]?.replicas.length === 2)
    assertMatch(t, state, { partitions })
    assertMatch(t, await get('topics/orders'), { underReplicated: 0, replicas: 1, partitions })
    assertMatch(t, await get('cluster?topic=orders&underReplicated=true'), { partitions: [] })
  }
  await own.post('cluster/controllers/3000/kill')
  t.match(await tap.get('topics/orders'), { name: 'orders' }, 'responds without a controller')
})

t.test('an active partition replaces an idle one, and the other rows stay', async (t) => {
  const indexes = Array.from({ length: 50 }, (_, index) => index)
  const activity = indexes.map(() => 1)
  const selector = new PartitionSelector(undefined, (_, index) => activity[index!]!)
  const partitions = new Map(indexes.map((index) => [index, {} as never]))
  const topics = new Map([['wide', { name: 'wide', id: 'id', partitions }]])
  const drawnAt = (ms: number) => selector.select(topics, new Map(), ms).partitions.get('wide')
  t.strictSame(drawnAt(0), indexes.slice(0, 24))
  activity[42] = 10
  t.strictSame(drawnAt(300), indexes.slice(0, 24))
  t.strictSame(drawnAt(5000), [42, ...indexes.slice(0, 23)])
  activity[30] = 1.5
  activity[7] = 20
  t.strictSame(drawnAt(10_000), [42, ...indexes.slice(0, 23)])
})
