import { t } from '#tap'
import { deleteRecords } from '../../../../src/broker/api/delete-records.ts'
import { describeLogDirs } from '../../../../src/broker/api/describe-log-dirs.ts'
import { describeProducers } from '../../../../src/broker/api/describe-producers.ts'
import { fetch } from '../../../../src/broker/api/fetch.ts'
import { listOffsets } from '../../../../src/broker/api/list-offsets.ts'
import { offsetForLeaderEpoch } from '../../../../src/broker/api/offset-for-leader-epoch.ts'
import { findSegmentOffsets } from '../../../../src/broker/fetch/offset-lookup.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, DataPlane } from '../../../support/broker/data-plane-fixture.ts'
import { endTxn } from '../../../support/storage/cleaner/cleaner-fixture.ts'
import { batchOf, MEGABYTE, START_MS } from '../../../support/storage/storage-fixture.ts'

const LATEST = -1n
const EARLIEST = -2n
const MAX_TIMESTAMP = -3n
const EARLIEST_LOCAL = -4n

async function offsetsOf(plane: DataPlane, version = 11) {
  const handler = listOffsets(plane)
  return async (timestamp: bigint, more: object = {}, request: object = {}): Promise<unknown> => {
    const partitions = [{ partitionIndex: 0, timestamp, ...more }]
    const topics = [{ name: 'pets', partitions }]
    const response = (await plane.request(handler, version, {
      replicaId: -1,
      topics,
      ...request,
    })) as Body
    const [found] = response.topics[0].partitions
    if (found.errorCode !== 0) return found.errorCode
    return [found.timestamp, found.offset, found.leaderEpoch]
  }
}

t.test('offsets are found by special timestamp or by time', async (t) => {
  const plane = await DataPlane.start(t)
  const topicId = plane.createTopic('pets')
  const find = await offsetsOf(plane)
  t.strictSame(await find(LATEST), [-1n, 0, 0])
  t.strictSame(await find(MAX_TIMESTAMP), [-1n, -1, -1])
  await plane.append('pets', batchOf(['a', 'b'], { timestamp: START_MS + 5 }))
  plane.electLeader(topicId, 0, plane.nodeId)
  await plane.append('pets', batchOf(['c'], { timestamp: START_MS + 3 }))
  t.strictSame(await find(LATEST), [-1n, 3, 1])
  t.strictSame(await find(EARLIEST), [-1n, 0, 0])
  t.strictSame(await find(EARLIEST_LOCAL), [-1n, 0, 0])
  t.strictSame(await find(MAX_TIMESTAMP), [BigInt(START_MS + 5), 0, 0])
  t.strictSame(await find(BigInt(START_MS)), [BigInt(START_MS + 5), 0, 0])
  t.strictSame(await find(BigInt(START_MS + 6)), [-1n, -1, -1])
  t.equal(await find(-7n), ErrorCode.UNSUPPORTED_VERSION)
  t.equal(await find(LATEST, { currentLeaderEpoch: 0 }), ErrorCode.FENCED_LEADER_EPOCH)
  t.equal(await find(LATEST, { currentLeaderEpoch: 2 }), ErrorCode.UNKNOWN_LEADER_EPOCH)
  t.equal(await find(LATEST, { partitionIndex: 4 }), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const older = await offsetsOf(plane, 6)
  t.equal(await older(MAX_TIMESTAMP), ErrorCode.UNSUPPORTED_VERSION)
})

t.test('a follower returns its log end offset only to the debugging replica id', async (t) => {
  const plane = await DataPlane.start(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf(['a', 'b']))
  plane.electLeader(topicId, 0, 2)
  const find = await offsetsOf(plane)
  t.equal(await find(LATEST), ErrorCode.NOT_LEADER_OR_FOLLOWER)
  t.strictSame(await find(LATEST, {}, { replicaId: -2 }), [-1n, 2, 1])
})

t.test('no offset lookup sees records that are still being written', async (t) => {
  const plane = await DataPlane.start(t)
  plane.createTopic('pets')
  const find = await offsetsOf(plane)
  await plane.append('pets', batchOf(['a'], { timestamp: START_MS }))
  const written = plane.append('pets', batchOf(['b'], { timestamp: START_MS + 9 }))
  const partition = plane.replicas.partition('pets', 0)
  partition.log.roll()
  const lookup = { maxCount: 9, isConsumer: true, nowMs: START_MS }
  t.strictSame(findSegmentOffsets(partition, LATEST, lookup), [1, 0])
  const found = await Promise.all([MAX_TIMESTAMP, LATEST, EARLIEST].map((kind) => find(kind)))
  t.strictSame(found[0], [BigInt(START_MS), 0, 0])
  await written
  t.strictSame(await find(MAX_TIMESTAMP), [BigInt(START_MS + 9), 1, 0])
  t.strictSame(findSegmentOffsets(partition, LATEST, lookup), [2, 0])
})

t.test('an open transaction hides later offsets from read_committed', async (t) => {
  const plane = await DataPlane.start(t)
  plane.createTopic('pets')
  const find = await offsetsOf(plane)
  await plane.append('pets', batchOf(['a']))
  const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true }
  await plane.append('pets', batchOf(['b'], producer))
  await plane.append('pets', batchOf(['c']))
  t.strictSame(await find(LATEST), [-1n, 3, 0])
  t.strictSame(await find(LATEST, {}, { isolationLevel: 1 }), [-1n, 1, 0])
  const read = (isolationLevel: number) =>
    plane.request(fetch(plane), 12, {
      maxWaitMs: 0,
      minBytes: 1,
      isolationLevel,
      topics: [
        { topic: 'pets', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 9999 }] },
      ],
      forgottenTopicsData: [],
    }) as Promise<Body>
  const [seen] = (await read(0)).responses[0].partitions
  t.ok(seen.records.length > 0)
  const [hidden] = (await read(1)).responses[0].partitions
  t.strictSame([hidden.highWatermark, hidden.lastStableOffset], [3, 1])
  t.equal(hidden.records.length, 0)
  t.strictSame(hidden.abortedTransactions, [])
  const log = plane.replicas.partition('pets', 0).leaderLog(-1)
  await endTxn(log, 'ABORT', 7)
  log.updateHighWatermark(log.logEndOffset)
  t.strictSame(await find(LATEST, {}, { isolationLevel: 1 }), [-1n, 4, 0])
  const [aborted] = (await read(1)).responses[0].partitions
  t.equal(aborted.lastStableOffset, 4)
  t.ok(aborted.records.length > 0)
  assertMatch(t, aborted.abortedTransactions, [{ producerId: 7, firstOffset: 1 }])
  const [uncommitted] = (await read(0)).responses[0].partitions
  t.equal(uncommitted.abortedTransactions, null)
})

t.test('epoch end offsets are returned', async (t) => {
  const plane = await DataPlane.start(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf(['a', 'b']))
  plane.electLeader(topicId, 0, plane.nodeId)
  await plane.append('pets', batchOf(['c']))
  const handler = offsetForLeaderEpoch(plane)
  const endOf = async (leaderEpoch: number, more: object = {}) => {
    const partitions = [{ partition: 0, leaderEpoch, ...more }]
    const topics = [{ topic: 'pets', partitions }]
    const response = (await plane.request(handler, 4, { replicaId: -1, topics })) as Body
    const [end] = response.topics[0].partitions
    return end.errorCode === 0 ? [end.leaderEpoch, end.endOffset] : end.errorCode
  }
  t.strictSame(await endOf(0), [0, 2])
  t.strictSame(await endOf(1), [1, 3])
  t.strictSame(await endOf(2), [-1, -1])
  t.equal(await endOf(1, { currentLeaderEpoch: 0 }), ErrorCode.FENCED_LEADER_EPOCH)
  t.equal(await endOf(0, { partition: 3 }), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
})

t.test('records before an offset are deleted', async (t) => {
  const plane = await DataPlane.start(t)
  plane.createTopic('pets')
  plane.createTopic('kept', 1, { 'cleanup.policy': 'compact' })
  plane.createTopic('__consumer_offsets')
  await plane.append('pets', batchOf(['a', 'b', 'c']))
  const handler = deleteRecords(plane)
  const deleteUpTo = async (offset: number, name = 'pets') => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, offset }] }]
    const response = (await plane.request(handler, 2, { topics, timeoutMs: 1000 })) as Body
    const [{ lowWatermark, errorCode }] = response.topics[0].partitions
    return errorCode === 0 ? lowWatermark : [errorCode]
  }
  t.equal(await deleteUpTo(2), 2)
  t.equal(await deleteUpTo(1), 2, 'the log start offset never decreases')
  t.strictSame(await deleteUpTo(4), [ErrorCode.OFFSET_OUT_OF_RANGE])
  t.strictSame(await deleteUpTo(-2), [ErrorCode.OFFSET_OUT_OF_RANGE])
  t.strictSame(await deleteUpTo(0, 'kept'), [ErrorCode.POLICY_VIOLATION])
  plane.createTopic('unlimited', 1, { 'cleanup.policy': '' })
  t.equal(await deleteUpTo(0, 'unlimited'), 0, 'an empty policy allows it')
  t.strictSame(await deleteUpTo(0, '__consumer_offsets'), [ErrorCode.INVALID_TOPIC_EXCEPTION])
  t.strictSame(await deleteUpTo(0, 'none'), [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION])
  t.equal(await deleteUpTo(-1), 3)
  const find = await offsetsOf(plane)
  t.strictSame(await find(EARLIEST), [-1n, 3, 0])
})

t.test('log directories are described, with partitions that have no files yet', async (t) => {
  const plane = await DataPlane.start(t)
  plane.createTopic('pets', 2)
  plane.createTopic('elsewhere', 1, {}, 2)
  const batch = batchOf(['a'])
  await plane.append('pets', batch, 1)
  const handler = describeLogDirs(plane)
  const describe = async (topics: object[] | null) => {
    const response = (await plane.request(handler, 5, { topics })) as Body
    t.equal(response.results.length, 1)
    return response.results[0]
  }
  const all = await describe(null)
  t.equal(all.logDir, '/data')
  t.equal(all.errorCode, 0)
  t.equal(all.totalBytes, 64 * MEGABYTE)
  t.ok(all.usableBytes > 0 && all.usableBytes < all.totalBytes)
  const size = (partitionIndex: number, partitionSize: number) => {
    return { partitionIndex, partitionSize, offsetLag: 0, isFutureKey: false }
  }
  assertMatch(t, all.topics, [{ name: 'pets', partitions: [size(0, 0), size(1, batch.length)] }])
  t.equal(all.topics.length, 1)
  t.strictSame((await describe([{ topic: 'none', partitions: [0] }])).topics, [])
  const one = await describe([{ topic: 'pets', partitions: [1, 9] }])
  assertMatch(t, one.topics, [{ name: 'pets', partitions: [size(1, batch.length)] }])
})

t.test('an offset lookup for many partitions yields to the event loop', async (t) => {
  const plane = await DataPlane.start(t)
  plane.createTopic('pets', 1000)
  await plane.append('pets', batchOf(['a', 'b']), 999)
  const partitions = Array.from({ length: 1000 }, (_, partitionIndex) => {
    return { partitionIndex, timestamp: LATEST }
  })
  const opened = (): number => [...plane.logs.logs()].length
  const body = { replicaId: -1, topics: [{ name: 'pets', partitions }] }
  const pending = plane.request(listOffsets(plane), 11, body)
  await new Promise(setImmediate)
  t.ok(opened() > 1 && opened() < 1000)
  const response = (await pending) as Body
  t.strictSame(
    response.topics[0].partitions.map(({ offset }: Body) => offset),
    [...Array(999).fill(0), 2],
  )
})

t.test('other requests also open many partitions incrementally', async (t) => {
  const indexes = [...Array(1000).keys()]
  const ends = indexes.map((partition) => ({ partition, leaderEpoch: 0 }))
  const starts = indexes.map((partitionIndex) => ({ partitionIndex, offset: -1 }))
  const requests = [
    [offsetForLeaderEpoch, 4, { topic: 'pets', partitions: ends }, 'endOffset'],
    [deleteRecords, 2, { name: 'pets', partitions: starts }, 'lowWatermark'],
    [describeProducers, 0, { name: 'pets', partitionIndexes: indexes }, 'errorCode'],
  ] as const
  for (const [api, version, topic, field] of requests) {
    const plane = await DataPlane.start(t)
    plane.createTopic('pets', 1000)
    await plane.append('pets', batchOf(['a', 'b']), 999)
    const pending = plane.request(api(plane), version, { topics: [topic], timeoutMs: 1000 })
    await new Promise(setImmediate)
    t.ok([...plane.logs.logs()].length < 1000, api.name)
    const { partitions } = ((await pending) as Body).topics[0]
    t.strictSame(
      partitions.map((each: Body) => each[field]),
      [...Array(999).fill(0), api === describeProducers ? ErrorCode.NONE : 2],
    )
  }
})
