import t from 'tap'
import type { ControllerApi, ControllerRequestContext } from '../../../src/controller/channel.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import { requestOf } from './cluster.js'
import { FakeRaft } from './fake-raft.js'
import { World } from './world.js'

const REFUSED = ErrorCode.THROTTLING_QUOTA_EXCEEDED

/** A controller, and a client that may change one partition a second, and eleven at once. */
async function setUp() {
  const world = new World(new FakeRaft())
  world.raft.commitsAtOnce = true
  world.raft.elect()
  await world.register('first run')
  await world.heartbeat()
  const entity = [{ entityType: 'client-id', entityName: 'app' }]
  const ops = [{ key: 'controller_mutation_rate', value: 1, remove: false }]
  await world.request('AlterClientQuotas', { entries: [{ entity, ops }] })
  /** @returns the codes, and how long the client has to pause */
  const request = async (api: ControllerApi, apiVersion: number, body: object) => {
    const client: ControllerRequestContext = { principal: 'User:ANONYMOUS', clientId: 'app' }
    const response = await world.controller.request(
      api,
      apiVersion,
      requestOf(api, body, apiVersion),
      client,
    )
    const [results] = Object.values(response) as unknown as { errorCode: number }[][]
    return [...results!.map(({ errorCode }) => errorCode), client.throttleTimeMs ?? 0]
  }
  return { world, request }
}

const topics = (...partitions: number[]) => ({
  topics: partitions.map((numPartitions, index) => {
    const name = `topic-${index}-${numPartitions}`
    return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }
  }),
})

t.test('strict quota clients are rejected until the quota recovers', async (t) => {
  const { world, request } = await setUp()
  t.strictSame(await request('CreateTopics', 7, topics(14, 1)), [0, REFUSED, 3000])
  const more = { topics: [{ name: 'topic-0-14', count: 15, assignments: null }] }
  t.strictSame(await request('CreatePartitions', 3, more), [REFUSED, 3000])
  t.strictSame(await request('DeleteTopics', 6, { topics: [{ name: 'topic-0-14' }] }), [
    REFUSED,
    3000,
  ])
  t.equal(world.loader.image.topicsByName.get('topic-0-14')?.partitions.size, 14)
  world.pass(3000)
  t.strictSame(await request('CreatePartitions', 3, more), [0, 0])
})

t.test('older clients are throttled instead of rejected', async (t) => {
  const { world, request } = await setUp()
  t.strictSame(await request('CreateTopics', 5, topics(14, 1)), [0, 0, 4000])
  const more = { topics: [{ name: 'topic-0-14', count: 16, assignments: null }] }
  t.strictSame(await request('CreatePartitions', 2, more), [0, 6000])
  t.strictSame(await request('DeleteTopics', 4, { topicNames: ['topic-0-14'] }), [0, 22_000])
  t.equal(world.loader.image.topicsByName.size, 1)
})
