import { t } from '#tap'
import { fetch } from '../../../../src/broker/api/fetch.ts'
import type { Handler } from '../../../../src/network/handler.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { allowEverything } from '../../../../src/security/authorizer.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, DataPlane, newPeer } from '../../../support/broker/data-plane-fixture.ts'
import {
  batchOf,
  bodyOf,
  type FetchTarget,
  summary,
  VERSION,
} from '../../../support/broker/fetch-fixture.ts'
import { MAX_LAG_MS } from '../../../support/broker/replication/test-broker.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { ReplicaCluster } from '../replication/replica-cluster.ts'

const PARTITIONS = 200
const LONG_POLL = { maxWaitMs: 500 }

/** A consumer's session over many partitions, all idle. Partition 0 has one consumed record. */
async function idleSession(t: Teardown, more: object = {}) {
  const plane = await DataPlane.start(t)
  const topicId = plane.createTopic('pets', PARTITIONS)
  await plane.append('pets', batchOf('old'))
  const access = { checks: 0, denied: '' }
  const isAllowed = ({ principal }: { principal: string }) => {
    access.checks++
    return principal !== access.denied
  }
  const handler = fetch({ ...plane, authorizer: { ...allowEverything, isAllowed } })
  const all = Array.from({ length: PARTITIONS }, (_, partition) => {
    return { topicId, partition, fetchOffset: partition === 0 ? 1 : 0 }
  })
  const { sessionId } = (await plane.request(
    handler,
    VERSION,
    bodyOf(all, { sessionEpoch: 0 }),
  )) as Body
  let sessionEpoch = 1
  const next = async (
    requested: readonly FetchTarget[] = [],
    options: object = {},
    peer = newPeer(),
    through: Handler = handler,
  ) => {
    const body = bodyOf(requested, { sessionId, sessionEpoch: sessionEpoch++, ...more, ...options })
    return (await plane.request(through, VERSION, body, peer)) as Body
  }
  await next()
  const session = plane.fetchSessions.get(sessionId)!
  return { plane, topicId, handler, access, next, session }
}

t.test('an incremental fetch reads only the partitions that changed', async (t) => {
  const { plane, topicId, access, next, session } = await idleSession(t)
  t.equal(session.idle.size, PARTITIONS)
  access.checks = 0
  plane.replay({ type: 'NoOpRecord', data: {} })
  t.strictSame(summary(await next()), [])
  t.equal(access.checks, 0)
  await plane.append('pets', batchOf('cat'), 7)
  t.strictSame(summary(await next()), [[7, 0, ['cat']]])
  t.strictSame(summary(await next([{ topicId, partition: 7, fetchOffset: 1 }])), [])
  t.equal(access.checks, 2)
  t.equal(session.idle.size, PARTITIONS)
  t.strictSame(summary(await next([{ topicId, fetchOffset: 0 }])), [[0, 0, ['old']]], 'a seek')
})

t.test('a delayed fetch counts the bytes of partitions that were idle', async (t) => {
  const { plane, next } = await idleSession(t)
  const pending = next([], { ...LONG_POLL, minBytes: 2 * batchOf('cat').length })
  await plane.append('pets', batchOf('cat'), 9)
  t.equal(plane.replicas.purgatory.size, 1)
  await plane.append('pets', batchOf('dog'), 3)
  t.strictSame(summary(await pending), [
    [3, 0, ['dog']],
    [9, 0, ['cat']],
  ])
  t.equal(plane.replicas.purgatory.size, 0)
})

t.test('a fetch of only idle partitions waits for its timeout', async (t) => {
  const { plane, next } = await idleSession(t)
  const pending = next([], LONG_POLL)
  t.equal(plane.replicas.purgatory.size, 1)
  plane.clock.advance(LONG_POLL.maxWaitMs)
  t.strictSame(summary(await pending), [])
})

t.test('a delayed fetch completes when an idle partition gets another leader', async (t) => {
  const { plane, topicId, next } = await idleSession(t)
  const requested = [{ topicId, partition: 5, currentLeaderEpoch: 0 }]
  await next(requested)
  const pending = next([], LONG_POLL)
  plane.registerOther(2, 9093)
  plane.electLeader(topicId, 5, 2)
  t.strictSame(summary(await pending), [[5, ErrorCode.FENCED_LEADER_EPOCH, []]])
})

t.test('a delayed fetch completes when the topic of an idle partition is deleted', async (t) => {
  const { plane, topicId, next } = await idleSession(t)
  const pending = next([], LONG_POLL)
  plane.deleteTopic(topicId)
  t.strictSame(summary(await pending)[0], [0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, []])
  const errors = summary(await next()).map((each) => (each as number[])[1])
  t.strictSame(errors, Array(PARTITIONS).fill(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
})

t.test('an idle partition reports a log start offset that retention advanced', async (t) => {
  const { plane, next } = await idleSession(t)
  const { log } = plane.partition('pets')
  log.config = { ...log.config, retentionBytes: 0 }
  t.equal(log.deleteOldSegments(), 1)
  assertMatch(t, (await next()).responses[0].partitions, [{ partitionIndex: 0, logStartOffset: 1 }])
})

t.test('an idle partition reports that its log is offline', async (t) => {
  const { plane, next } = await idleSession(t)
  plane.logs.deleteLog('pets', 4)
  t.strictSame(summary(await next()), [[4, ErrorCode.KAFKA_STORAGE_ERROR, []]])
})

t.test('idle partitions are authorized again', async (t) => {
  t.test('after a metadata change', async (t) => {
    const { plane, access, next } = await idleSession(t)
    const pending = next([], LONG_POLL)
    access.denied = 'User:ANONYMOUS'
    plane.createTopic('any-change')
    plane.clock.advance(LONG_POLL.maxWaitMs)
    await pending
    const refused = summary(await next())
    t.equal(refused.length, PARTITIONS)
    t.strictSame(refused[0], [0, ErrorCode.TOPIC_AUTHORIZATION_FAILED, []])
  })

  t.test('for another principal', async (t) => {
    const { plane, access, next } = await idleSession(t)
    access.denied = 'User:other'
    const pending = next([], LONG_POLL, { ...newPeer(), principal: access.denied })
    await plane.append('pets', batchOf('secret'))
    t.strictSame(summary(await pending)[0], [0, ErrorCode.TOPIC_AUTHORIZATION_FAILED, []])
  })
})

t.test('an injected fault sees idle partitions', async (t) => {
  const { handler, next } = await idleSession(t)
  const refusePartition = (_: unknown, partition: number) =>
    partition === 8 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : undefined
  const faulty: Handler = {
    ...handler,
    handle: (context, request) => handler.handle({ ...context, refusePartition }, request),
  }
  t.strictSame(summary(await next([], {}, newPeer(), faulty)), [
    [8, ErrorCode.NOT_LEADER_OR_FOLLOWER, []],
  ])
  t.strictSame(summary(await next()), [[8, 0, []]], 'the error clears')
})

t.test('forgotten partitions and removed sessions are no longer watched', async (t) => {
  const { plane, topicId, next, session } = await idleSession(t)
  await next([], { forgottenTopicsData: [{ topicId, partitions: [1] }] })
  t.equal(session.idle.size, PARTITIONS - 1)
  await plane.append('pets', batchOf('cat'), 1)
  t.strictSame(summary(await next()), [])
  plane.fetchSessions.remove(session.id, 'the test removed it')
  t.equal(session.idle.size, 0)
})

t.test('the lag timer of an idle follower runs from its last fetch', async (t) => {
  const cluster = await ReplicaCluster.start(t, 3)
  const { world } = cluster
  const leader = cluster.brokers[0]!
  const elapse = (ms: number) => {
    const until = world.clock.now() + ms
    return world.runUntil(() => world.clock.now() >= until, 60_000)
  }
  await world.run(leader.append('a'))
  await elapse(5 * MAX_LAG_MS)
  await world.run(leader.append('b'))
  leader.partition.shrinkIsr()
  await world.runUntil(() => leader.partition.highWatermark === 2)
  await elapse(5 * MAX_LAG_MS)
  t.equal(leader.replicas.counts.isrShrinks, 0, 'followers that kept fetching stay in the ISR')

  cluster.isolate(3)
  await elapse(2 * MAX_LAG_MS)
  await world.run(leader.append('c'))
  leader.partition.shrinkIsr()
  await elapse(MAX_LAG_MS / 4)
  t.strictSame(cluster.isr, [1, 2], 'a follower that stopped fetching is removed')
})

t.test('a partition that changes during its read does not become idle', async (t) => {
  const { plane, topicId, next } = await idleSession(t)
  const { log } = plane.partition('pets', 7)
  const read = log.read.bind(log)
  log.read = async (...args) => {
    log.read = read
    const slice = await read(...args)
    await plane.append('pets', batchOf('cat'), 7)
    return slice
  }
  t.strictSame(summary(await next([{ topicId, partition: 7 }])), [])
  t.strictSame(summary(await next()), [[7, 0, ['cat']]])
})
