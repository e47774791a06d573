import { t } from '#tap'
import { fetch } from '../../../../src/broker/api/fetch.ts'
import { RACK_AWARE_SELECTOR } from '../../../../src/broker/replication/nearest-replica.ts'
import { type Body, DataPlane, NODE_ID } from '../../../support/broker/data-plane-fixture.ts'
import { batchOf, bodyOf, VERSION, valuesIn } from '../../../support/broker/fetch-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'

/** The epoch with which the fixture registers all brokers. */
const BROKER_EPOCH = 5
const NO_REPLICA = -1

/** Creates `pets` with its leader in rack `a`, followers 2 and 3 in `b`, and follower 4 in `c`. */
async function createFixture(t: Teardown, selector = RACK_AWARE_SELECTOR) {
  const plane = await DataPlane.start(t, { 'replica.selector.class': selector })
  plane.registerOther(NODE_ID, 9092, 'a')
  plane.registerOther(2, 9192, 'b')
  plane.registerOther(3, 9292, 'b')
  plane.registerOther(4, 9392, 'c')
  const replicas = [NODE_ID, 2, 3, 4]
  const topicId = plane.createTopic('pets', 1, {}, NODE_ID, replicas)
  for (const value of ['x', 'y', 'z']) await plane.append('pets', batchOf(value))
  const handler = fetch(plane)
  const sendFetch = async (requested: object, request: object, version = VERSION) => {
    const body = bodyOf([{ topicId, ...requested }], request)
    return (await plane.request(handler, version, body)) as Body
  }
  const follow = (id: number, fetchOffset: number, logStartOffset = 0) =>
    sendFetch(
      { fetchOffset, logStartOffset },
      { replicaState: { replicaId: id, replicaEpoch: BROKER_EPOCH } },
    )
  const consume = async (rackId: string, fetchOffset = 0, request: object = {}) => {
    const response = await sendFetch({ fetchOffset }, { rackId, ...request })
    const { preferredReadReplica, records } = response.responses[0].partitions[0]
    return [preferredReadReplica, valuesIn(records)]
  }
  return { plane, topicId, replicas, sendFetch, follow, consume }
}

t.test('a consumer is directed to the most up-to-date replica in its rack', async (t) => {
  const { follow, consume } = await createFixture(t)
  await follow(2, 1)
  await follow(3, 2)
  await follow(4, 1)
  t.strictSame(await consume('b'), [3, []])
  t.strictSame(await consume('c'), [4, []])
  t.strictSame(await consume('a'), [NO_REPLICA, ['x']], 'the leader is in its rack')
  t.strictSame(await consume('d'), [NO_REPLICA, ['x']], 'no replica is in its rack')
  t.strictSame(await consume(''), [NO_REPLICA, ['x']], 'the consumer has no rack')
})

t.test('ties go to the replica that caught up most recently', async (t) => {
  const { plane, follow, consume } = await createFixture(t)
  await follow(3, 3)
  plane.clock.advance(1)
  await follow(2, 3)
  t.strictSame(await consume('b'), [2, []])
  await follow(3, 3)
  t.strictSame(await consume('b'), [3, []])
})

t.test('a replica is skipped if it lacks the offset, is out of sync or is fenced', async (t) => {
  const { plane, topicId, replicas, follow, consume } = await createFixture(t)
  for (const id of [2, 3, 4]) await follow(id, 2, 1)
  t.strictSame(await consume('b', 3), [NO_REPLICA, []])
  t.strictSame(await consume('b', 0), [NO_REPLICA, ['x', 'y']])
  t.strictSame(await consume('b', 1), [3, []])
  plane.electLeader(topicId, 0, NODE_ID, replicas, [NODE_ID, 2])
  t.strictSame(await consume('b', 1), [2, []], 'broker 3 has left the ISR')
  plane.replay({ type: 'FenceBrokerRecord', data: { id: 2, epoch: BROKER_EPOCH } })
  t.strictSame(await consume('b', 1), [NO_REPLICA, ['y']])
})

t.test('a waiting fetch is redirected immediately, also within a session', async (t) => {
  const { sendFetch, follow } = await createFixture(t)
  for (const id of [2, 3, 4]) await follow(id, 3)
  const initial = await sendFetch({ fetchOffset: 3 }, { sessionEpoch: 0 })
  const { sessionId } = initial
  const request = { sessionId, sessionEpoch: 1, rackId: 'b', maxWaitMs: 500 }
  const response = await sendFetch({ fetchOffset: 3 }, request)
  t.equal(response.responses[0].partitions[0].preferredReadReplica, 3)
})

t.test('without a selector, all consumers read from the leader', async (t) => {
  const { sendFetch, follow } = await createFixture(t, '')
  for (const id of [2, 3, 4]) await follow(id, 3)
  const response = await sendFetch({}, { rackId: 'b' })
  const { preferredReadReplica, records } = response.responses[0].partitions[0]
  t.strictSame([preferredReadReplica, valuesIn(records)], [NO_REPLICA, ['x', 'y', 'z']])
})
