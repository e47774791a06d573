import { t } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { startBroker } from '../../support/full-waits.ts'
import { ASSIGNMENT, joinBody, syncBody } from '../../support/requests/group-requests.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'

// biome-ignore lint/suspicious/noExplicitAny: a test picks fields of any message
type Body = Record<string, any>

const GROUP = 'group'
const CONFIG = { 'group.initial.rebalance.delay.ms': '0' }

/** A client that returns response bodies without checking their error codes. */
class Client {
  readonly #wire: WireClient

  constructor({ bootstrapServers }: RunningBroker) {
    this.#wire = WireClient.to(bootstrapServers)
  }

  async request(apiKey: number, version: number, body: object): Promise<Body> {
    const response = await this.#wire.send(apiKey, version, body)
    if (response.kind !== 'response') throw new Error(response.kind)
    return response.body
  }

  createTopic(name: string): Promise<Body> {
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
    const request = { topics: [topic], timeoutMs: 10_000, validateOnly: false }
    return this.request(ApiKey.CreateTopics, 7, request)
  }

  commit(topics: readonly string[], member: object = {}): Promise<Body> {
    return this.request(ApiKey.OffsetCommit, 9, {
      groupId: GROUP,
      generationIdOrMemberEpoch: -1,
      memberId: '',
      ...member,
      topics: topics.map((name) => ({
        name,
        partitions: [{ partitionIndex: 0, committedOffset: 42n, committedMetadata: 'note' }],
      })),
    })
  }

  /** Names of the topics for which there are offsets. */
  async committed(): Promise<string[]> {
    const request = { groups: [{ groupId: GROUP, topics: null }], requireStable: true }
    const { groups } = await this.request(ApiKey.OffsetFetch, 8, request)
    if (groups[0].errorCode !== ErrorCode.NONE) return [`error ${groups[0].errorCode}`]
    return groups[0].topics.map(({ name }: Body) => name).sort()
  }

  close(): void {
    this.#wire.close()
  }
}

t.test('a group is usable as soon as its coordinator is found', async (t) => {
  const broker = await startBroker({ config: CONFIG })
  t.teardown(() => broker.close())
  const client = new Client(broker)
  t.teardown(() => client.close())
  t.strictSame(
    await client.committed(),
    [`error ${ErrorCode.NOT_COORDINATOR}`],
    'there is no coordinator before the first FindCoordinator',
  )
  const found = await client.request(ApiKey.FindCoordinator, 4, {
    keyType: 0,
    coordinatorKeys: [GROUP, 'other'],
  })
  const address = { nodeId: broker.nodeId, host: '127.0.0.1', errorCode: ErrorCode.NONE }
  assertMatch(t, found.coordinators, [
    { key: GROUP, ...address },
    { key: 'other', ...address },
  ])
  t.strictSame(await client.committed(), [])
})

t.test('members and offsets survive a broker restart', async (t) => {
  const directory = temporaryDirectory(t)
  const first = await startBroker({ directory, config: CONFIG })
  let client = new Client(first)
  const groupInstanceId = 'static'
  await client.request(ApiKey.FindCoordinator, 3, { key: GROUP, keyType: 0 })
  await client.createTopic('kept')
  await client.createTopic('deleted')
  const joined = await client.request(ApiKey.JoinGroup, 9, joinBody(GROUP, { groupInstanceId }))
  const { memberId, generationId } = joined
  await client.request(ApiKey.SyncGroup, 5, syncBody(GROUP, joined, { groupInstanceId }))
  const member = { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId }
  await client.commit(['kept', 'deleted'], member)
  t.strictSame(await client.committed(), ['deleted', 'kept'])
  client.close()
  await first.close()

  const second = await startBroker({ directory, config: CONFIG })
  t.teardown(() => second.close())
  client = new Client(second)
  t.teardown(() => client.close())
  await until(async () => (await client.committed()).includes('kept'))
  t.strictSame(await client.committed(), ['deleted', 'kept'])
  const alive = { groupId: GROUP, memberId, groupInstanceId, generationId }
  t.match(await client.request(ApiKey.Heartbeat, 4, alive), { errorCode: ErrorCode.NONE })
  const synced = await client.request(
    ApiKey.SyncGroup,
    5,
    syncBody(GROUP, joined, { groupInstanceId, assignments: [] }),
  )
  t.match(synced, { errorCode: ErrorCode.NONE, assignment: ASSIGNMENT })
  assertMatch(t, await client.commit(['kept'], member), {
    topics: [{ partitions: [{ errorCode: 0 }] }],
  })

  await client.request(ApiKey.DeleteTopics, 4, { topicNames: ['deleted'], timeoutMs: 10_000 })
  await until(async () => (await client.committed()).length === 1)
  t.strictSame(await client.committed(), ['kept'], 'offsets of deleted topics are removed')
})
