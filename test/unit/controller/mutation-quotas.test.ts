import { t } from '#tap'
import type { ControllerApi, ControllerRequestContext } from '../../../src/controller/channel.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { requestOf } from './cluster.ts'
import { ControllerFixture } from './controller-fixture.ts'
import { FakeRaft } from './fake-raft.ts'

const REFUSED = ErrorCode.THROTTLING_QUOTA_EXCEEDED

/** Creates a controller and a client with a quota of one mutation per second and a burst of 11. */
async function setUp() {
  const fixture = new ControllerFixture(new FakeRaft())
  fixture.raft.autoCommit = true
  fixture.raft.elect()
  await fixture.register('first run')
  await fixture.heartbeat()
  const entity = [{ entityType: 'client-id', entityName: 'app' }]
  const ops = [{ key: 'controller_mutation_rate', value: 1, remove: false }]
  await fixture.request('AlterClientQuotas', { entries: [{ entity, ops }] })
  /** Sends a request and returns the error codes, followed by the throttle time. */
  const request = async (api: ControllerApi, apiVersion: number, body: object) => {
    const client: ControllerRequestContext = { principal: 'User:ANONYMOUS', clientId: 'app' }
    const response = await fixture.controller.request(
      api,
      apiVersion,
      requestOf(api, body, apiVersion),
      client,
    )
    const [results] = Object.values(response) as unknown as { errorCode: number }[][]
    return [...results!.map(({ errorCode }) => errorCode), client.throttleTimeMs ?? 0]
  }
  return { fixture, request }
}

const topics = (...partitions: number[]) => ({
  topics: partitions.map((numPartitions, index) => {
    const name = `topic-${index}-${numPartitions}`
    return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }
  }),
})

t.test('strict quota clients are rejected until the quota recovers', async (t) => {
  const { fixture, request } = await setUp()
  t.strictSame(await request('CreateTopics', 7, topics(14, 1)), [0, REFUSED, 3000])
  const more = { topics: [{ name: 'topic-0-14', count: 15, assignments: null }] }
  t.strictSame(await request('CreatePartitions', 3, more), [REFUSED, 3000])
  t.strictSame(await request('DeleteTopics', 6, { topics: [{ name: 'topic-0-14' }] }), [
    REFUSED,
    3000,
  ])
  t.equal(fixture.loader.image.topicsByName.get('topic-0-14')?.partitions.size, 14)
  fixture.advance(3000)
  t.strictSame(await request('CreatePartitions', 3, more), [0, 0])
})

t.test('older clients are throttled instead of rejected', async (t) => {
  const { fixture, request } = await setUp()
  t.strictSame(await request('CreateTopics', 5, topics(14, 1)), [0, 0, 4000])
  const more = { topics: [{ name: 'topic-0-14', count: 16, assignments: null }] }
  t.strictSame(await request('CreatePartitions', 2, more), [0, 6000])
  t.strictSame(await request('DeleteTopics', 4, { topicNames: ['topic-0-14'] }), [0, 22_000])
  t.equal(fixture.loader.image.topicsByName.size, 1)
})
