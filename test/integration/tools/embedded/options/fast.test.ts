import { t } from '#tap'
import { startBroker, startCluster } from '../../../../../src/index.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { until } from '../../../../support/until.ts'
import { WireClient } from '../../../../support/wire-client.ts'

const HOUR_MS = 3_600_000
const seed = { topics: { orders: null } }
// Sessions never expire on the virtual clock.
const OPTIONS = { profile: 'fast', clock: 'virtual', seed } as const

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

async function join(
  address: string,
  kind: Kind,
  memberId: string,
  instanceId: string | null = null,
) {
  const client = WireClient.to(address)
  t.teardown(() => client.close())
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

t.test('only idle consumer fetches for one byte return early', async (t) => {
  await using broker = await startBroker(OPTIONS)
  await using cluster = await startCluster({ ...OPTIONS, brokers: 1 })
  await using unchanged = await startBroker({ seed })
  const fetch = async (address: string, minBytes: number, timeoutMs: number) => {
    const client = WireClient.to(address)
    const topics = [
      { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] },
    ]
    const request = { replicaId: -1, maxWaitMs: HOUR_MS, minBytes, topics }
    const { kind } = await client.send(ApiKey.Fetch, 4, request, { timeoutMs })
    client.close()
    return kind
  }
  t.equal(await fetch(broker.bootstrapServers, 1, 15_000), 'response')
  t.equal(await fetch(cluster.bootstrapServers, 1, 15_000), 'response')
  t.equal(await fetch(broker.bootstrapServers, 2, 200), 'silence')
  t.equal(await fetch(unchanged.bootstrapServers, 1, 200), 'silence')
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
