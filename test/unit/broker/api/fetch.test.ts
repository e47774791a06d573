import { t } from '#tap'
import { fetch } from '../../../../src/broker/api/fetch.ts'
import { FetchMemory } from '../../../../src/broker/fetch/fetch-memory.ts'
import { FetchReader } from '../../../../src/broker/fetch/fetch-reader.ts'
import { DiskError } from '../../../../src/env/disk/disk.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  type Body,
  ColdDisk,
  DataPlane,
  type HandlerOutcome,
  newPeer,
} from '../../../support/broker/data-plane-fixture.ts'
import {
  batchOf,
  bodyOf,
  createFixture,
  summary,
  VERSION,
} from '../../../support/broker/fetch-fixture.ts'
import { MEGABYTE } from '../../../support/storage/storage-fixture.ts'

const UNKNOWN_ID = 'ESIzRFVmd4iZqrvM3e7_EA'

t.test('a fetch starts at the batch that contains the offset', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets', 2)
  await plane.append('pets', batchOf('cat', 'dog'))
  await plane.append('pets', batchOf('cow'))
  const whole = await sendFetch([{ topicId, fetchOffset: 1 }])
  t.strictSame(summary(whole), [[0, 0, ['cat', 'dog', 'cow']]])
  const { highWatermark, lastStableOffset, logStartOffset } = whole.responses[0].partitions[0]
  t.strictSame([highWatermark, lastStableOffset, logStartOffset], [3, 3, 0])
  t.strictSame(summary(await sendFetch([{ topicId, fetchOffset: 2 }])), [[0, 0, ['cow']]])
  t.strictSame(summary(await sendFetch([{ topicId, fetchOffset: 3 }])), [[0, 0, []]])
  const outside = await sendFetch([{ topicId, fetchOffset: 4 }])
  t.strictSame(summary(outside), [[0, ErrorCode.OFFSET_OUT_OF_RANGE, []]])
  t.equal(outside.responses[0].partitions[0].highWatermark, -1)
})

t.test('the first batch is returned whole, and later ones are limited by size', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('sizes', 2)
  const batch = batchOf('x'.repeat(500))
  for (const partition of [0, 1, 0, 1]) await plane.append('sizes', Buffer.from(batch), partition)
  const lengths = async (partitionMaxBytes: number, maxBytes: number) => {
    const requested = [0, 1].map((partition) => ({ topicId, partition, partitionMaxBytes }))
    const response = await sendFetch(requested, { maxBytes })
    return response.responses[0].partitions.map((each: Body) => each.records.length)
  }
  const size = batch.length
  t.strictSame(await lengths(1, 1_000_000), [size, 0])
  t.strictSame(await lengths(1_000_000, 1), [size, 0])
  t.strictSame(await lengths(size + 10, 1_000_000), [size + 10, size + 10])
  t.strictSame(await lengths(1_000_000, 3 * size), [2 * size, size])
})

t.test('errors are reported per partition', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('here')
  const elsewhere = plane.createTopic('elsewhere', 1, {}, 2)
  plane.registerOther(2, 9192)
  const response = await sendFetch([
    { topicId: UNKNOWN_ID },
    { topicId: elsewhere },
    { topicId, partition: 7 },
    { topicId },
    { topicId, currentLeaderEpoch: 3 },
  ])
  t.strictSame(
    response.responses.map((topic: Body) => topic.partitions.map((each: Body) => each.errorCode)),
    [
      [ErrorCode.NOT_LEADER_OR_FOLLOWER],
      [ErrorCode.UNKNOWN_LEADER_EPOCH],
      [ErrorCode.UNKNOWN_TOPIC_ID],
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ],
  )
  t.strictSame(response.responses[0].partitions[0].currentLeader, { leaderId: 2, leaderEpoch: 0 })
  assertMatch(t, response.nodeEndpoints, [{ nodeId: 2, host: '127.0.0.1', port: 9192, rack: null }])
  t.equal(response.nodeEndpoints.length, 1)
})

t.test('a waiting fetch learns the new leader and its address', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  plane.registerOther(2, 9192)
  const topicId = plane.createTopic('pets')
  const received = sendFetch([{ topicId, currentLeaderEpoch: 0 }], { maxWaitMs: 500 })
  await new Promise(setImmediate)
  plane.electLeader(topicId, 0, 2)
  const response = await received
  const [{ errorCode, currentLeader }] = response.responses[0].partitions
  t.equal(errorCode, ErrorCode.FENCED_LEADER_EPOCH)
  t.strictSame(currentLeader, { leaderId: 2, leaderEpoch: 1 })
  assertMatch(t, response.nodeEndpoints, [{ nodeId: 2, port: 9192 }])
})

t.test('a fenced leader is reported without its address', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  plane.registerOther(2, 9192)
  const topicId = plane.createTopic('elsewhere', 1, {}, 2)
  plane.replay({ type: 'FenceBrokerRecord', data: { id: 2, epoch: 5 } })
  const response = await sendFetch([{ topicId }])
  const [{ errorCode, currentLeader }] = response.responses[0].partitions
  t.equal(errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER)
  t.strictSame(currentLeader, { leaderId: 2, leaderEpoch: 0 })
  t.strictSame(response.nodeEndpoints, [])
})

t.test('a follower that is not a replica is rejected', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  const replicaState = { replicaId: 5, replicaEpoch: 1 }
  const codes = async (more: object) => {
    const response = await sendFetch([{ topicId, ...more }], { replicaState })
    return response.responses[0].partitions[0].errorCode
  }
  t.equal(await codes({}), ErrorCode.NOT_LEADER_OR_FOLLOWER)
  t.equal(await codes({ currentLeaderEpoch: 0 }), ErrorCode.UNKNOWN_LEADER_EPOCH)
})

t.test('a client with a diverged log gets the diverging epoch (KIP-595)', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('a', 'b', 'c'))
  plane.electLeader(topicId, 0, plane.nodeId)
  await plane.append('pets', batchOf('d'))
  const diverging = await sendFetch([{ topicId, fetchOffset: 4, lastFetchedEpoch: 0 }])
  const [partition] = diverging.responses[0].partitions
  t.strictSame(partition.divergingEpoch, { epoch: 0, endOffset: 3 })
  t.equal(partition.records.length, 0)
  const agreeing = await sendFetch([{ topicId, fetchOffset: 3, lastFetchedEpoch: 0 }])
  t.strictSame(summary(agreeing), [[0, 0, ['d']]])
  const later = await sendFetch([{ topicId, fetchOffset: 3, lastFetchedEpoch: 8 }])
  t.strictSame(summary(later), [[0, ErrorCode.OFFSET_OUT_OF_RANGE, []]])
})

t.test('a fetch waits without holding records in memory', async (t) => {
  const { plane, handler } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('cat'))
  const peer = newPeer()
  const startFetch = (more: object, requested: object = {}) => {
    const received: HandlerOutcome[] = []
    const body = bodyOf([{ topicId, ...requested }], { maxWaitMs: 10_000, ...more })
    void plane.request(handler, VERSION, body, peer).then((response) => received.push(response))
    return received
  }
  const settle = () => new Promise((resolve) => setImmediate(resolve))

  await t.test('until enough bytes are available', async (t) => {
    const received = startFetch({ minBytes: 300 })
    await settle()
    t.equal(plane.replicas.purgatory.size, 1)
    await plane.append('pets', batchOf('dog'))
    await settle()
    t.equal(received.length, 0)
    await plane.append('pets', batchOf('x'.repeat(200)))
    await settle()
    t.strictSame(summary(received[0] as Body), [[0, 0, ['cat', 'dog', 'x'.repeat(200)]]])
    t.equal(plane.replicas.purgatory.size, 0)
  })

  await t.test('at the log end, until any record arrives', async (t) => {
    const received = startFetch({}, { fetchOffset: 3 })
    await settle()
    await plane.append('pets', batchOf('cow'))
    await settle()
    t.strictSame(summary(received[0] as Body), [[0, 0, ['cow']]])
  })

  await t.test('until the timeout, and then returns the available records', async (t) => {
    const received = startFetch({ minBytes: 100_000 })
    plane.clock.advance(9_999)
    await settle()
    t.equal(received.length, 0)
    plane.clock.advance(1)
    await settle()
    t.equal((received[0] as Body).responses[0].partitions[0].highWatermark, 4)
    t.equal(plane.replicas.purgatory.size, 0)
  })

  await t.test('until the client closes its side of the connection', async (t) => {
    const timers = plane.clock.pendingTimers
    const received = startFetch({}, { fetchOffset: 4 })
    await settle()
    t.equal(peer.endListeners.size, 1)
    for (const listener of peer.endListeners) listener()
    await settle()
    t.strictSame(summary(received[0] as Body), [[0, 0, []]])
    t.equal(plane.replicas.purgatory.size, 0)
    t.equal(plane.clock.pendingTimers, timers)
    t.equal(peer.endListeners.size, 0)
  })

  await t.test('until the leader changes', async (t) => {
    const received = startFetch({}, { fetchOffset: 4, currentLeaderEpoch: 0 })
    await settle()
    plane.electLeader(topicId, 0, plane.nodeId)
    await settle()
    t.strictSame(summary(received[0] as Body), [[0, ErrorCode.FENCED_LEADER_EPOCH, []]])
  })

  await t.test('until its topic is deleted', async (t) => {
    const received = startFetch({}, { fetchOffset: 4 })
    await settle()
    plane.deleteTopic(topicId)
    await settle()
    t.strictSame(summary(received[0] as Body), [[0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, []]])
  })
})

t.test('a duplicate partition is read once, from the last requested offset', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('cat'))
  const response = await sendFetch([{ topicId }, { topicId, fetchOffset: 1 }])
  t.strictSame(summary(response), [[0, 0, []]])
})

t.test('uncached data is read off the event loop', async (t) => {
  const disk = new ColdDisk(16 * MEGABYTE)
  const plane = await DataPlane.start(t, {}, disk)
  const handler = fetch(plane)
  const topicId = plane.createTopic('pets', 3)
  for (const [partition, value] of ['cat', 'dog', 'cow'].entries()) {
    await plane.append('pets', batchOf(value), partition)
  }
  const requested = [0, 1, 2].map((partition) => ({ topicId, partition }))
  const sendFetch = (more: object = {}) => plane.request(handler, VERSION, bodyOf(requested, more))
  t.strictSame(summary((await sendFetch()) as Body), [
    [0, 0, ['cat']],
    [1, 0, ['dog']],
    [2, 0, ['cow']],
  ])
  t.strictSame(summary((await sendFetch({ maxBytes: 1 })) as Body), [
    [0, 0, ['cat']],
    [1, 0, []],
    [2, 0, []],
  ])
  disk.failing = {
    suffix: 'pets-1/00000000000000000000.log',
    error: new DiskError('EIO', 'the disk is broken'),
  }
  t.strictSame(summary((await sendFetch()) as Body), [
    [0, 0, ['cat']],
    [1, ErrorCode.KAFKA_STORAGE_ERROR, []],
    [2, ErrorCode.KAFKA_STORAGE_ERROR, []],
  ])
})

t.test('memory for unsent records is bounded', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  for (let i = 0; i < 4; i++) await plane.append('pets', batchOf('x'.repeat(1000)))
  const response = await sendFetch([{ topicId }])
  const [{ records }] = response.responses[0].partitions
  const memory = new FetchMemory(1500)
  const request = {
    topic: 'pets',
    topicId,
    partition: 0,
    fetchOffset: 0,
    logStartOffset: -1,
    maxBytes: 9000,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
  }
  const read = () => {
    const reservation = memory.reserve(9000)
    const { maxBytes } = reservation
    const limits = { maxBytes, reservation, isolation: 'highWatermark', onlyLeader: true } as const
    return new FetchReader(plane, [request], limits).read()
  }
  const first = await read()
  t.equal(first.bytes, 1500)
  const second = await read()
  t.equal(second.bytes, records.length / 4, 'one batch is always returned, to ensure progress')
  t.equal(memory.bytes, first.bytes + second.bytes)
  for (const data of [first, second, first]) data.release()
  t.equal(memory.bytes, 0)
})

t.test('reads in flight count against the memory limit', async (t) => {
  const memory = new FetchMemory(1000)
  const first = memory.reserve(700)
  const second = memory.reserve(700)
  t.strictSame([first.maxBytes, first.isPartial], [700, false])
  t.strictSame([second.maxBytes, second.isPartial], [300, true])
  first.settle(100)
  t.equal(memory.bytes, 400)
  second.release()
  second.settle(50)
  t.equal(memory.bytes, 100)
  t.equal(memory.reserve(-1).maxBytes, 0)
})

t.test('a large fetch yields to the event loop', async (t) => {
  const { plane, handler } = await createFixture(t)
  const topicId = plane.createTopic('pets', 10)
  const value = 'x'.repeat(1_000_000)
  for (let i = 0; i < 10; i++) await plane.append('pets', batchOf(value), i)
  const requested = Array.from({ length: 10 }, (_, partition) => ({ topicId, partition }))
  let hasYielded = false
  setImmediate(() => {
    hasYielded = true
  })
  const body = bodyOf(requested.map((each) => ({ ...each, partitionMaxBytes: 2_000_000 })))
  const pending = plane.request(handler, VERSION, body)
  t.notOk(hasYielded)
  const response = (await pending) as Body
  t.ok(hasYielded)
  t.equal(summary(response).length, 10)
  for (const [, , values] of summary(response) as [number, number, string[]][]) {
    t.strictSame(values, [value])
  }
})

t.test('a fetch of many partitions yields and misses no concurrent appends', async (t) => {
  const { plane, sendFetch } = await createFixture(t)
  const topicId = plane.createTopic('pets', 1000)
  const requested = Array.from({ length: 1000 }, (_, partition) => ({ topicId, partition }))
  const pending = sendFetch(requested, { maxWaitMs: 60_000 })
  const opened = (): number => [...plane.logs.logs()].length
  await new Promise(setImmediate)
  t.ok(opened() > 0 && opened() < 1000, 'logs are opened incrementally')
  await plane.append('pets', batchOf('a'), 0)
  const found = summary(await pending)
  t.equal(found.length, 1000)
  t.strictSame(found[0], [0, ErrorCode.NONE, ['a']])
})
