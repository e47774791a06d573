import { t } from '#tap'
import { fetch } from '../../../../src/broker/api/fetch.ts'
import { partitionKey, SessionPartition } from '../../../../src/broker/fetch/fetch-session.ts'
import {
  FetchSessionCache,
  newFetchSessions,
} from '../../../../src/broker/fetch/fetch-session-cache.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import type { Handler } from '../../../../src/network/handler.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import type { Body } from '../../../support/broker/data-plane-fixture.ts'
import {
  batchOf,
  bodyOf,
  createFixture,
  type FetchTarget,
  summary,
  VERSION,
} from '../../../support/broker/fetch-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

t.test('incremental requests and responses contain only changes (KIP-227)', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets', 3)
  await plane.append('pets', batchOf('cat'))
  const all = [0, 1, 2].map((partition) => ({ topicId, partition }))
  const { sessionId, responses } = await sendFetch(all, { sessionEpoch: 0 })
  t.ok(sessionId > 0)
  t.equal(responses[0].partitions.length, 3)
  const fetchIncremental = async (
    sessionEpoch: number,
    requested: readonly FetchTarget[] = [],
    more: object = {},
  ) => {
    const response = await sendFetch(requested, { sessionId, sessionEpoch, ...more })
    return response.errorCode === 0 ? summary(response) : response.errorCode
  }
  t.strictSame(
    await fetchIncremental(1),
    [[0, 0, ['cat']]],
    'an unchanged offset returns the same records',
  )
  t.strictSame(await fetchIncremental(2, [{ topicId, fetchOffset: 1 }]), [])
  await plane.append('pets', batchOf('dog'), 1)
  t.strictSame(await fetchIncremental(3), [[1, 0, ['dog']]])
  t.equal(await fetchIncremental(3), ErrorCode.INVALID_FETCH_SESSION_EPOCH)
  t.equal(await fetchIncremental(9), ErrorCode.INVALID_FETCH_SESSION_EPOCH)
  await plane.append('pets', batchOf('cow'), 2)
  t.strictSame(
    await fetchIncremental(4),
    [
      [2, 0, ['cow']],
      [1, 0, ['dog']],
    ],
    'the most recently read partition is last',
  )
  const forgottenTopicsData = [{ topicId, partitions: [1, 2] }]
  t.strictSame(await fetchIncremental(5, [], { forgottenTopicsData }), [])
  t.equal((await sendFetch([], { sessionId: 99, sessionEpoch: 1 })).errorCode, 70)
  const other = fetch({ ...plane, fetchSessions: newFetchSessions(plane) })
  const named = await plane.request(other, 12, { ...bodyOf([]), sessionId, sessionEpoch: 6 })
  t.equal(
    (named as Body).errorCode,
    ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    'the session is in another cache',
  )
  t.equal(
    (await sendFetch([], { sessionId, sessionEpoch: 6 }, 12)).errorCode,
    ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
  )
  t.equal(
    (await sendFetch([], { sessionId, sessionEpoch: -1 })).errorCode,
    0,
    'epoch -1 closes the session',
  )
  t.equal(await fetchIncremental(6), ErrorCode.FETCH_SESSION_ID_NOT_FOUND)
})

t.test('a throttled client gets an empty response and misses no records', async (t) => {
  const { plane, handler, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  const { sessionId } = await sendFetch([{ topicId }], { sessionEpoch: 0 })
  await plane.append('pets', batchOf('cat'))
  const sizes: number[] = []
  const fetchQuota = { maxBytes: 1000, allows: (bytes: number) => sizes.push(bytes) > 1 }
  const limited: Handler = {
    ...handler,
    handle: (context, request) => handler.handle(Object.assign(context, { fetchQuota }), request),
  }
  const body = (sessionEpoch: number) => ({ ...bodyOf([]), sessionId, sessionEpoch })
  const refused = (await plane.request(limited, VERSION, body(1))) as Body
  assertMatch(t, refused, { errorCode: 0, sessionId, responses: [] })
  t.strictSame(summary((await plane.request(limited, VERSION, body(2))) as Body), [[0, 0, ['cat']]])
  t.equal(sizes[0], sizes[1])
  t.ok(sizes[0]! > batchOf('cat').length)
})

t.test('a session keeps reporting an error for a deleted topic', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  const { sessionId } = await sendFetch([{ topicId }], { sessionEpoch: 0 })
  plane.deleteTopic(topicId)
  const gone = [[0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, []]]
  t.strictSame(summary(await sendFetch([], { sessionId, sessionEpoch: 1 })), gone)
  plane.createTopic('pets')
  const other = [[0, ErrorCode.INCONSISTENT_TOPIC_ID, []]]
  t.strictSame(summary(await sendFetch([], { sessionId, sessionEpoch: 2 })), other)
})

t.test('the session cache is bounded', async (t) => {
  const clock = new ManualClock()
  const options = { maxSessions: 2, clock, random: seededRandom(3), maxPartitions: 10 }
  const partitions = (count: number) => Array.from({ length: count }, (_, i) => partition(i))

  t.test('an idle session is evicted', async (t) => {
    const cache = new FetchSessionCache(options)
    const first = cache.create(true, partitions(1))!
    clock.advance(60_000)
    const second = cache.create(true, partitions(1))!
    t.equal(cache.create(true, partitions(3)), undefined)
    clock.advance(60_001)
    t.ok(cache.create(true, partitions(1)))
    t.equal(cache.get(first.id), undefined)
    t.equal(cache.get(second.id), second)
    t.equal(cache.partitionCount, 2)
  })

  t.test('an older active session is evicted for a larger one', async (t) => {
    const cache = new FetchSessionCache(options)
    const first = cache.create(true, partitions(2))!
    const second = cache.create(true, partitions(3))!
    clock.advance(120_001)
    for (const session of [first, second]) t.ok(cache.use(session, () => {}))
    t.equal(cache.create(true, partitions(2)), undefined)
    t.ok(cache.create(true, partitions(3)))
    t.equal(cache.get(first.id), undefined)
    t.equal(cache.get(second.id), second)
  })

  t.test('a consumer session is evicted for a follower session, never the reverse', async (t) => {
    const cache = new FetchSessionCache(options)
    const first = cache.create(true, partitions(1), true)!
    const consumer = cache.create(true, partitions(5))!
    const second = cache.create(true, partitions(1), true)!
    t.equal(cache.get(consumer.id), undefined)
    clock.advance(120_001)
    for (const session of [first, second]) t.ok(cache.use(session, () => {}))
    t.equal(cache.create(true, partitions(5)), undefined)
    t.ok(cache.create(true, partitions(2), true))
  })

  t.test('the number of cached partitions is bounded', async (t) => {
    const cache = new FetchSessionCache(options)
    t.equal(cache.create(true, partitions(11)), undefined)
    const session = cache.create(true, partitions(9))!
    const more = new Map(partitions(12).map((each) => [each.key, each]))
    t.notOk(cache.use(session, () => session.update(more, [])))
    t.equal(cache.size, 0)
    t.equal(cache.partitionCount, 0)
  })
})

function partition(index: number) {
  return new SessionPartition(partitionKey('pets', index), {
    topic: 'pets',
    topicId: ZERO_UUID,
    partition: index,
    fetchOffset: 0,
    logStartOffset: -1,
    maxBytes: 1,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
  })
}
