import { t } from '#tap'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { activeController, codeOf } from './active-controller.ts'
import { SESSION_MS } from './cluster.ts'

t.test('partition changes that exceed one batch are split into several', async (t) => {
  const fixture = activeController({ 'metadata.max.idle.interval.ms': '0' })
  await fixture.register('run 1')
  await fixture.heartbeat()
  const topic = { numPartitions: 5_010, replicationFactor: 1, assignments: [], configs: [] }
  await fixture.runUntilSettled(
    fixture.request('CreateTopics', { topics: [{ ...topic, name: 'many' }] }),
  )
  await fixture.runUntilSettled(
    fixture.request('CreateTopics', { topics: [{ ...topic, name: 'more' }] }),
  )
  const before = fixture.raft.appended.length
  fixture.advance(SESSION_MS)
  t.strictSame(
    fixture.raft.appended.slice(before).map((batch) => batch.length),
    [10_000, 21],
  )
  t.equal(fixture.loader.image.brokers.get(1)!.fenced, true)
})

t.test(
  'a large decision does not block other requests and becomes visible atomically',
  async (t) => {
    const fixture = activeController()
    await fixture.register('run 1')
    await fixture.heartbeat()
    const large = { numPartitions: 1000, replicationFactor: 1, assignments: [], configs: [] }
    const topics = [{ ...large, name: 'large' }]
    const created = fixture.runUntilSettled(fixture.request('CreateTopics', { topics }))
    await fixture.create('small')
    t.strictSame([...fixture.loader.image.topicsByName.keys()], ['small'])
    t.equal((await created).topics[0]!.errorCode, ErrorCode.NONE)
    t.equal(fixture.loader.image.topicsByName.get('large')!.partitions.size, 1000)
    t.equal(fixture.raft.appended.at(-1)!.length, 1001, 'in one batch')
  },
)

t.test('a large decision accounts for concurrent decisions', async (t) => {
  const fixture = activeController()
  await fixture.register('run 1')
  await fixture.heartbeat()
  const topic = { numPartitions: 1000, replicationFactor: 1, assignments: [], configs: [] }
  const late = fixture.runUntilSettled(
    fixture.request('CreateTopics', { topics: [{ ...topic, name: 'orders' }] }),
  )
  t.equal((await fixture.create('orders')).topics[0]!.errorCode, ErrorCode.NONE)
  t.equal((await late).topics[0]!.errorCode, ErrorCode.TOPIC_ALREADY_EXISTS)
  t.equal(fixture.loader.image.topicsByName.get('orders')!.partitions.size, 1)

  const lost = codeOf(
    fixture.runUntilSettled(
      fixture.request('CreateTopics', { topics: [{ ...topic, name: 'lost' }] }),
    ),
  )
  fixture.raft.loseLeadership()
  t.equal(await lost, ErrorCode.NOT_CONTROLLER)
  t.equal(fixture.loader.image.topicsByName.has('lost'), false)
})
