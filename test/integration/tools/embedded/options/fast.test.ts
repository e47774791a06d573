import { setTimeout as sleep } from 'node:timers/promises'
import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../../../src/index.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { SILENCE_MS } from '../../../../support/broker-fixture.ts'
import { until } from '../../../../support/until.ts'
import { WireClient } from '../../../../support/wire-client.ts'

const HOUR_MS = 3_600_000
const PATIENCE_MS = 15_000
const NO_RECONNECTION_TIME = { 'samsa.group.disconnected.member.timeout.ms': '0' }
const seed = { topics: { orders: null } }
// Sessions never expire on the virtual clock.
const OPTIONS = { clock: 'virtual', seed } as const

const subtopology = {
  subtopologyId: '0',
  sourceTopics: ['orders'],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
}
const JOINS = {
  Consumer: { rebalanceTimeoutMs: HOUR_MS, subscribedTopicNames: ['orders'], topicPartitions: [] },
  Share: { subscribedTopicNames: ['orders'] },
  Streams: {
    rebalanceTimeoutMs: HOUR_MS,
    topology: { epoch: 0, subtopologies: [subtopology] },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: 'process',
    endpointInformationEpoch: -1,
  },
}
type Kind = keyof typeof JOINS

async function call(client: WireClient, apiKey: number, version: number, request: object) {
  const outcome = await client.send(apiKey, version, request)
  if (outcome.kind !== 'response') throw new Error(`no response: ${outcome.kind}`)
  return outcome.body
}

function connect(address: string): WireClient {
  const client = WireClient.to(address)
  t.teardown(() => client.close())
  return client
}

async function join(
  address: string,
  kind: Kind,
  memberId: string,
  instanceId: string | null = null,
) {
  const client = connect(address)
  await call(client, ApiKey.FindCoordinator, 0, { key: 'group' })
  const request = { groupId: 'group', memberId, memberEpoch: 0, instanceId, ...JOINS[kind] }
  const version = kind === 'Streams' ? 0 : 1
  const response = await call(client, ApiKey[`${kind}GroupHeartbeat`], version, request)
  const members = async () => {
    const describe = { groupIds: ['group'], includeAuthorizedOperations: false }
    const { groups } = await call(client, ApiKey[`${kind}GroupDescribe`], version, describe)
    return (groups as { members: { memberId: string }[] }[])[0]!.members
      .map((each) => each.memberId)
      .sort()
  }
  return { client, response, members }
}

for (const kind of ['Consumer', 'Share', 'Streams'] as const) {
  t.test(`${kind} group: a join removes only the member whose client disconnected`, async (t) => {
    await using broker = await startBroker(OPTIONS)
    const address = broker.bootstrapServers
    await join(address, kind, 'silent')
    const dropped = await join(address, kind, 'dropped')
    await dropped.client.write(Buffer.alloc(8, 0xff))
    t.same(await dropped.client.readFrame(10_000), { kind: 'closed' })
    ;(await join(address, kind, 'dead')).client.close()
    const { response, members } = await join(address, kind, 'new')
    t.ok(Number(response.heartbeatIntervalMs) < 400)
    await until(async () => !(await members()).includes('dead'), 'the removal')
    t.same(await members(), ['dropped', 'new', 'silent'])
  })
}

// librdkafka closes its connection when a heartbeat takes longer than the heartbeat interval.
t.test('a member whose heartbeat timed out is removed later, or not at all', async (t) => {
  await using broker = await startBroker({ ...OPTIONS, config: NO_RECONNECTION_TIME })
  const address = broker.bootstrapServers
  const names = ['late', 'queued', 'answered', 'committing', 'java']
  const clients: Record<string, WireClient> = {}
  const rejoin = (memberId: string) => ({
    groupId: 'group',
    memberId,
    memberEpoch: 0,
    ...JOINS.Consumer,
  })
  for (const name of names) {
    const { client } = await join(address, 'Consumer', name)
    const clientSoftwareName = name === 'java' ? 'apache-kafka-java' : 'confluent-kafka-python'
    await call(client, ApiKey.ApiVersions, 3, { clientSoftwareName, clientSoftwareVersion: '1' })
    await call(client, ApiKey.ConsumerGroupHeartbeat, 1, rejoin(name))
    clients[name] = client
  }
  const drops = [
    broker.faults.drop('ConsumerGroupHeartbeat').times(2),
    broker.faults.drop('OffsetCommit').times(2),
  ]
  const abandon = (name: string, apiKey: number, version: number, request: object) =>
    void clients[name]!.send(apiKey, version, request)
  const commit = (name: string) =>
    abandon(name, ApiKey.OffsetCommit, 9, { groupId: 'other', topics: [] })
  const heartbeat = (name: string) => abandon(name, ApiKey.ConsumerGroupHeartbeat, 1, rejoin(name))
  for (const name of ['late', 'java']) heartbeat(name)
  for (const name of ['queued', 'committing']) commit(name)
  await until(() => drops.every(({ hits }) => hits === 2), 'the dropped requests')
  heartbeat('queued')
  await sleep(SILENCE_MS)
  for (const name of names) clients[name]!.close()

  const { members } = await join(address, 'Consumer', 'new')
  await until(async () => (await members()).length <= 3, 'the removals', PATIENCE_MS)
  await sleep(SILENCE_MS)
  t.same(await members(), ['late', 'new', 'queued'])
  await until(async () => (await members()).length < 3, 'the later removal', PATIENCE_MS)
  await sleep(SILENCE_MS)
  t.same(await members(), ['late', 'new'])
})

t.test('under fast, librdkafka gets its assignment again after a lost response', async (t) => {
  const cases = [
    ['fast', 'librdkafka', true],
    ['fast', 'apache-kafka-java', false],
    ['test', 'librdkafka', false],
  ] as const
  for (const [profile, clientSoftwareName, isRepeated] of cases) {
    await using broker = await startBroker({ ...OPTIONS, profile })
    const { client, response } = await join(broker.bootstrapServers, 'Consumer', 'first')
    await call(client, ApiKey.ApiVersions, 3, { clientSoftwareName, clientSoftwareVersion: '1' })
    const request = { groupId: 'group', memberId: 'first', memberEpoch: response.memberEpoch }
    const heartbeat = (each: WireClient) => call(each, ApiKey.ConsumerGroupHeartbeat, 1, request)
    t.equal((await heartbeat(client)).assignment, null)
    const drop = broker.faults.drop('ConsumerGroupHeartbeat').once()
    void client.send(ApiKey.ConsumerGroupHeartbeat, 1, request)
    await drop.waitForHits()
    await sleep(SILENCE_MS)
    client.close()
    await sleep(SILENCE_MS)
    const { assignment } = await heartbeat(connect(broker.bootstrapServers))
    t.equal(assignment !== null, isRepeated, `${profile}, ${clientSoftwareName}`)
  }
})

t.test('a static member is replaced although its heartbeat was unanswered', async (t) => {
  await using broker = await startBroker(OPTIONS)
  const { client } = await join(broker.bootstrapServers, 'Consumer', 'first', 'instance')
  const software = { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '1' }
  await call(client, ApiKey.ApiVersions, 3, software)
  const drop = broker.faults.drop('ConsumerGroupHeartbeat').once()
  void client.send(ApiKey.ConsumerGroupHeartbeat, 1, { groupId: 'group', memberId: 'first' })
  await drop.waitForHits()
  await sleep(SILENCE_MS)
  client.close()
  const { members } = await join(broker.bootstrapServers, 'Consumer', 'second', 'instance')
  t.same(await members(), ['second'])
})

for (const kind of ['Consumer', 'Streams'] as const) {
  t.test(`${kind} group: a static member is replaced once it has disconnected`, async (t) => {
    await using broker = await startBroker(OPTIONS)
    const joinAs = (memberId: string) => join(broker.bootstrapServers, kind, memberId, 'instance')
    const first = await joinAs('first')
    t.equal((await joinAs('second')).response.errorCode, ErrorCode.UNRELEASED_INSTANCE_ID)
    first.client.close()
    t.same(await (await joinAs('third')).members(), ['third'])
  })
}

for (const kind of ['Consumer', 'Streams'] as const) {
  t.test(`${kind} group: only a new member removes a disconnected static member`, async (t) => {
    await using broker = await startBroker({ ...OPTIONS, config: NO_RECONNECTION_TIME })
    const address = broker.bootstrapServers
    const [a, b] = [await join(address, kind, 'a1', 'a'), await join(address, kind, 'b1', 'b')]
    const dynamic = await join(address, kind, 'dynamic')
    // This join is rejected. It ends the effect of the previous one, which was a new member's.
    await join(address, kind, 'a2', 'a')
    for (const each of [a, b, dynamic]) each.client.close()
    const { members } = await until(async () => {
      const returned = await join(address, kind, 'a2', 'a')
      return returned.response.errorCode === 0 ? returned : undefined
    }, 'the return')
    await until(async () => !(await members()).includes('dynamic'), 'the removal')
    await sleep(SILENCE_MS)
    t.same(await members(), ['a2', 'b1'])
    await join(address, kind, 'new')
    await until(async () => !(await members()).includes('b1'), 'the removal')
    t.same(await members(), ['a2', 'new'])
  })
}

/** Connects a member of a classic group, which has not joined yet. */
async function classicMember(address: string, groupInstanceId: string | null) {
  const client = connect(address)
  await call(client, ApiKey.FindCoordinator, 0, { key: 'group' })
  // Version 0 of a subscription to `orders`, without user data.
  const metadata = Buffer.from('\0\0\0\0\0\x01\0\x06orders\xff\xff\xff\xff', 'latin1')
  const request = {
    groupId: 'group',
    sessionTimeoutMs: 60_000,
    rebalanceTimeoutMs: HOUR_MS,
    memberId: '',
    groupInstanceId,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata }],
  }
  const joinAs = (memberId: unknown) =>
    call(client, ApiKey.JoinGroup, groupInstanceId === null ? 3 : 5, { ...request, memberId })
  const sync = ({ memberId, generationId }: Record<string, unknown>) =>
    call(client, ApiKey.SyncGroup, 3, {
      groupId: 'group',
      generationId,
      memberId,
      groupInstanceId,
      assignments: [],
    })
  return { client, joinAs, sync }
}

async function describeClassic(address: string) {
  const request = { groups: ['group'], includeAuthorizedOperations: false }
  const { groups } = await call(connect(address), ApiKey.DescribeGroups, 4, request)
  return (groups as { groupState: string; members: { groupInstanceId: string }[] }[])[0]!
}

t.test('classic group: a returning static member removes no other', async (t) => {
  await using broker = await startBroker({ ...OPTIONS, config: NO_RECONNECTION_TIME })
  const address = broker.bootstrapServers
  const instances = async () =>
    (await describeClassic(address)).members.map((each) => each.groupInstanceId).sort()
  const [a, b] = [await classicMember(address, 'a'), await classicMember(address, 'b')]
  const { memberId } = await a.joinAs('')
  const joiningB = b.joinAs('')
  await until(async () => (await instances()).length === 2, 'the second member')
  await a.sync(await a.joinAs(memberId))
  await b.sync(await joiningB)
  const returned = await classicMember(address, 'a')
  // The connections close while the group is stable, and after the checks that follow a join.
  await sleep(SILENCE_MS)
  for (const each of [a, b]) each.client.close()
  await sleep(20)
  await returned.sync(await returned.joinAs(''))
  await sleep(SILENCE_MS)
  t.same(await instances(), ['a', 'b'])
})

/** Sends a Fetch that asks to wait for an hour, and tests whether it returns early. */
async function returnsEarly(
  address: string,
  timeoutMs: number,
  more: object = {},
  topic = 'orders',
) {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const request = {
    replicaId: -1,
    maxWaitMs: HOUR_MS,
    minBytes: 1,
    topics: [{ topic, partitions }],
    forgottenTopicsData: [],
    ...more,
  }
  const outcome = await connect(address).send(ApiKey.Fetch, 11, request, { timeoutMs })
  if (outcome.kind !== 'response') return false
  if (/"errorCode":[^0]/.test(JSON.stringify(outcome.body))) throw new Error('The fetch failed')
  return true
}

t.test('a fetch outside a group returns early only if it continues a session', async (t) => {
  await using broker = await startBroker(OPTIONS)
  const address = broker.bootstrapServers
  const first = {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 1,
    sessionEpoch: 0,
    forgottenTopicsData: [],
  }
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const topics = [{ topic: 'orders', partitions }]
  const { sessionId } = await call(connect(address), ApiKey.Fetch, 11, { ...first, topics })
  const results = await Promise.all([
    returnsEarly(address, SILENCE_MS),
    returnsEarly(address, SILENCE_MS, { sessionEpoch: 0 }),
    returnsEarly(address, PATIENCE_MS, { sessionId, sessionEpoch: 1 }),
  ])
  t.same(results, [false, false, true])
})

t.test('a share group, and the profile test, shorten no Fetch', async (t) => {
  await using broker = await startBroker(OPTIONS)
  await using unchanged = await startBroker({ ...OPTIONS, profile: 'test' })
  await join(broker.bootstrapServers, 'Share', 'member')
  await join(unchanged.bootstrapServers, 'Consumer', 'member')
  const results = [broker, unchanged].map((each) => returnsEarly(each.bootstrapServers, SILENCE_MS))
  t.same(await Promise.all(results), [false, false])
})

/** Each adds a member that consumes `orders`, and returns a function that removes it. */
const MEMBERS: Record<string, (address: string) => Promise<() => Promise<unknown>>> = {
  async classic(address) {
    const { client, joinAs, sync } = await classicMember(address, null)
    const joined = await joinAs('')
    await sync(joined)
    return () => call(client, ApiKey.LeaveGroup, 0, { groupId: 'group', memberId: joined.memberId })
  },
  consumer: (address) => modernMember(address, 'Consumer'),
  streams: (address) => modernMember(address, 'Streams'),
}

async function modernMember(address: string, kind: Kind) {
  const { client } = await join(address, kind, 'member')
  const leave = { groupId: 'group', memberId: 'member', memberEpoch: -1 }
  return () => call(client, ApiKey[`${kind}GroupHeartbeat`], kind === 'Streams' ? 0 : 1, leave)
}

/** Starts two brokers. The one that leads the topics does not coordinate the group. */
async function startApart(t: Test) {
  const cluster = await startCluster({ clock: 'virtual', brokers: 2, controllers: 1 })
  t.teardown(() => cluster.close())
  const addresses = cluster.bootstrapServers.split(',')
  const client = connect(addresses[0]!)
  const nodeId = await until(async () => {
    const found = await call(client, ApiKey.FindCoordinator, 0, { key: 'group' })
    return found.errorCode === 0 ? found : undefined
  }, 'the coordinator').then((found) => Number(found.nodeId))
  const assignments = [{ partitionIndex: 0, brokerIds: [1 - nodeId] }]
  const [coordinator, leader] = [addresses[nodeId], addresses[1 - nodeId]]
  for (const name of ['orders', 'other']) {
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
    await call(client, ApiKey.CreateTopics, 7, { topics, timeoutMs: PATIENCE_MS })
    await until(() => returnsEarly(leader!, PATIENCE_MS, { maxWaitMs: 0 }, name).catch(() => false))
  }
  await until(async () => (await describeClassic(coordinator!)).groupState === 'Dead')
  return { cluster, coordinator: coordinator!, leader: leader! }
}

for (const [type, addMember] of Object.entries(MEMBERS)) {
  t.test(`a fetch returns early while a ${type} group consumes its topic`, async (t) => {
    await using broker = await startBroker({
      ...OPTIONS,
      seed: { topics: { orders: null, other: null } },
    })
    const address = broker.bootstrapServers
    const leave = await addMember(address)
    const results = await Promise.all([
      returnsEarly(address, PATIENCE_MS),
      returnsEarly(address, SILENCE_MS, { minBytes: 2 }),
      returnsEarly(address, SILENCE_MS, {}, 'other'),
    ])
    t.same(results, [true, false, false])
    await leave()
    t.equal(await returnsEarly(address, SILENCE_MS), false)
  })

  t.test(`a fetch returns early for a ${type} group on another broker`, async (t) => {
    const { cluster, coordinator, leader } = await startApart(t)
    t.equal(await returnsEarly(leader, SILENCE_MS), false)
    await addMember(coordinator)
    const results = [
      returnsEarly(leader, PATIENCE_MS),
      returnsEarly(leader, SILENCE_MS, {}, 'other'),
    ]
    t.same(await Promise.all(results), [true, false])
    t.notMatch(await cluster.report(), /consumed-topics/)
  })
}

t.test('a fetch returns early while a classic group on another broker rebalances', async (t) => {
  const { coordinator, leader } = await startApart(t)
  await MEMBERS.classic!(coordinator)
  t.equal(await returnsEarly(leader, PATIENCE_MS), true)
  void (await classicMember(coordinator, null)).joinAs('').catch(() => {})
  await until(async () => (await describeClassic(coordinator)).groupState === 'PreparingRebalance')
  // Another topic makes the leader repeat its query.
  t.equal(await returnsEarly(leader, SILENCE_MS, {}, 'other'), false)
  t.equal(await returnsEarly(leader, PATIENCE_MS), true)
})

t.test('a fetch waits in full after the members on another broker have left', async (t) => {
  const { coordinator, leader } = await startApart(t)
  const leave = await MEMBERS.consumer!(coordinator)
  t.equal(await returnsEarly(leader, PATIENCE_MS), true)
  await leave()
  t.equal(await returnsEarly(leader, SILENCE_MS), false)
})

t.test('an idle ShareFetch returns early', async (t) => {
  await using broker = await startBroker(OPTIONS)
  const { client } = await join(broker.bootstrapServers, 'Share', 'member')
  const { topics } = await call(client, ApiKey.Metadata, 12, {
    topics: null,
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: false,
  })
  const { topicId } = (topics as { name: string; topicId: string }[]).find(
    ({ name }) => name === 'orders',
  )!
  const response = await call(client, ApiKey.ShareFetch, 1, {
    groupId: 'group',
    memberId: 'member',
    shareSessionEpoch: 0,
    maxWaitMs: HOUR_MS,
    minBytes: 1,
    maxRecords: 1,
    batchSize: 1,
    topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }],
    forgottenTopicsData: [],
  })
  assertMatch(t, response, { errorCode: 0, responses: [{ partitions: [{ errorCode: 0 }] }] })
})
