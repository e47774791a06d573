import t from 'tap'
import { ErrorCode } from '../../../src/protocol/errors.js'
import { SESSION_MS } from './cluster.js'
import { codeOf, leading } from './leading.js'

t.test('partition changes that exceed one batch are split into several', async (t) => {
  const world = leading({ 'metadata.max.idle.interval.ms': '0' })
  await world.register('run 1')
  await world.heartbeat()
  const topic = { numPartitions: 9_990, replicationFactor: 1, assignments: [], configs: [] }
  await world.long(world.request('CreateTopics', { topics: [{ ...topic, name: 'many' }] }))
  await world.long(world.request('CreateTopics', { topics: [{ ...topic, name: 'more' }] }))
  const before = world.raft.appended.length
  world.pass(SESSION_MS)
  t.strictSame(
    world.raft.appended.slice(before).map((batch) => batch.length),
    [10_000, 9_981],
  )
  t.equal(world.loader.image.brokers.get(1)!.fenced, true)
})

t.test(
  'a large decision does not block other requests and becomes visible atomically',
  async (t) => {
    const world = leading()
    await world.register('run 1')
    await world.heartbeat()
    const large = { numPartitions: 1000, replicationFactor: 1, assignments: [], configs: [] }
    const topics = [{ ...large, name: 'large' }]
    const created = world.long(world.request('CreateTopics', { topics }))
    await world.create('small')
    t.strictSame([...world.loader.image.topicsByName.keys()], ['small'])
    t.equal((await created).topics[0]!.errorCode, ErrorCode.NONE)
    t.equal(world.loader.image.topicsByName.get('large')!.partitions.size, 1000)
    t.equal(world.raft.appended.at(-1)!.length, 1001, 'in one batch')
  },
)

t.test('a large decision accounts for concurrent decisions', async (t) => {
  const world = leading()
  await world.register('run 1')
  await world.heartbeat()
  const topic = { numPartitions: 1000, replicationFactor: 1, assignments: [], configs: [] }
  const late = world.long(world.request('CreateTopics', { topics: [{ ...topic, name: 'orders' }] }))
  t.equal((await world.create('orders')).topics[0]!.errorCode, ErrorCode.NONE)
  t.equal((await late).topics[0]!.errorCode, ErrorCode.TOPIC_ALREADY_EXISTS)
  t.equal(world.loader.image.topicsByName.get('orders')!.partitions.size, 1)

  const lost = codeOf(
    world.long(world.request('CreateTopics', { topics: [{ ...topic, name: 'lost' }] })),
  )
  world.raft.lose()
  t.equal(await lost, ErrorCode.NOT_CONTROLLER)
  t.equal(world.loader.image.topicsByName.has('lost'), false)
})
