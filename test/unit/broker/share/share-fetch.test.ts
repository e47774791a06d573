import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import {
  buildEndTxnMarker,
  ControlRecordType,
} from '../../../../src/protocol/records/control-records.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { batchOf } from '../../../support/broker/fetch-fixture.ts'
import { settle } from '../../coordinator/tracked-request.ts'
import { GROUP, partitionRequest, ShareFetchFixture, summary } from './share-fetch-fixture.ts'

const ACCEPT = 1
const RELEASE = 2
const RENEW = 4

t.test('two members share a partition', async (t) => {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  await fixture.plane.append('jobs', batchOf('a', 'b'))
  await fixture.plane.append('jobs', batchOf('c'))
  const one = fixture.member('one')
  const two = fixture.member('two')
  const first = await one.fetch([partitionRequest(topicId)], { maxRecords: 1 })
  t.strictSame(summary(first), [[0, 0, [[0, 1, 1]], ['a', 'b']]])
  t.equal(first.acquisitionLockTimeoutMs, 30_000)
  t.strictSame(summary(await two.fetch([partitionRequest(topicId)])), [[0, 0, [[2, 2, 1]], ['c']]])
  t.strictSame(summary(await two.fetch()), [], 'unchanged partitions are omitted')

  const response = await one.acknowledge([partitionRequest(topicId, 0, [0, 1, ACCEPT, RELEASE])])
  assertMatch(t, response, { errorCode: 0, responses: [{ partitions: [{ errorCode: 0 }] }] })
  t.strictSame(summary(await two.fetch()), [[0, 0, [[1, 1, 2]], ['a', 'b']]])
  const both = await two.fetch([partitionRequest(topicId, 0, [1, 2, ACCEPT])])
  t.strictSame(summary(both), [[0, 0, [], []]])
  t.match(both.responses[0].partitions[0], { acknowledgeErrorCode: 0 })
  const late = await one.fetch([partitionRequest(topicId, 0, [2, 3, ACCEPT])])
  t.match(late.responses[0].partitions[0], {
    errorCode: 0,
    acknowledgeErrorCode: ErrorCode.INVALID_RECORD_STATE,
  })
})

t.test('a fetch waits for new or released records', async (t) => {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  const one = fixture.member('one')
  const two = fixture.member('two')
  const waiting = one.fetch([partitionRequest(topicId)], { maxWaitMs: 1000 })
  await fixture.plane.append('jobs', batchOf('a'))
  t.strictSame(summary(await waiting), [[0, 0, [[0, 0, 1]], ['a']]])
  const second = two.fetch([partitionRequest(topicId)], { maxWaitMs: 1000 })
  await one.acknowledge([partitionRequest(topicId, 0, [0, 0, RELEASE])])
  t.strictSame(summary(await second), [[0, 0, [[0, 0, 2]], ['a']]])
  const third = one.fetch([], { maxWaitMs: 60_000 })
  await settle()
  fixture.plane.clock.advance(30_000)
  t.strictSame(summary(await third), [[0, 0, [[0, 0, 3]], ['a']]], 'the lock has expired')
  const emptyFetch = two.fetch([], { maxWaitMs: 1000 })
  await settle()
  fixture.plane.clock.advance(1000)
  t.strictSame(summary(await emptyFetch), [])
})

t.test('the records of a departing member go to other members', async (t) => {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  await fixture.plane.append('jobs', batchOf('a', 'b'))
  const [one, two, three] = ['one', 'two', 'three'].map((id) => fixture.member(id))
  await one!.fetch([partitionRequest(topicId)])
  const second = two!.fetch([partitionRequest(topicId)], { maxWaitMs: 1000 })
  one!.disconnect()
  t.strictSame(summary(await second), [[0, 0, [[0, 1, 2]], ['a', 'b']]])
  const third = three!.fetch([partitionRequest(topicId)], { maxWaitMs: 1000 })
  two!.epoch = -1
  await two!.acknowledge([partitionRequest(topicId, 0, [0, 0, ACCEPT])])
  t.strictSame(summary(await third), [[0, 0, [[1, 1, 3]], ['a', 'b']]])
  t.equal(fixture.shareSessions.size, 1)
})

t.test('a partition that is removed while its state loads delivers no records', async (t) => {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  await fixture.plane.append('jobs', batchOf('a'))
  const persister = fixture.persister.of({ topicId, partition: 0 })
  let release = (): void => {}
  persister.hold = new Promise((resolve) => {
    release = resolve
  })
  const partition = fixture.shares.open(GROUP, { topic: 'jobs', topicId, partition: 0 })
  fixture.shares.evictGroup(GROUP)
  release()
  await partition.load()
  t.equal(partition.isActive, false)
  t.equal(partition.fetchOffset, undefined)
})

t.test('a disk failure is reported, also to waiting fetches', async (t) => {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  const waiting = fixture.member('one').fetch([partitionRequest(topicId)], { maxWaitMs: 1000 })
  await settle()
  const replica = fixture.plane.partition('jobs')
  const { availability } = replica.log as PartitionLog
  const failure = availability.takeOffline(new Error('the disk is gone'))
  replica.log.bytesBetween = () => {
    throw failure
  }
  fixture.plane.replicas.purgatory.checkAndComplete(replica)
  fixture.plane.clock.advance(1000)
  const failed = [[0, ErrorCode.KAFKA_STORAGE_ERROR, [], []]]
  t.strictSame(summary(await waiting), failed)
  t.strictSame(summary(await fixture.member('two').fetch([partitionRequest(topicId)])), failed)
})

t.test('locks are renewed by a request that fetches nothing', async (t) => {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  await fixture.plane.append('jobs', batchOf('a'))
  const one = fixture.member('one')
  await one.fetch([partitionRequest(topicId)])
  fixture.plane.clock.advance(20_000)
  const renewal = { isRenewAck: true, maxBytes: 0, minBytes: 0, maxRecords: 0, maxWaitMs: 0 }
  const renewed = await one.fetch([partitionRequest(topicId, 0, [0, 0, RENEW])], renewal)
  t.match(renewed.responses[0].partitions[0], { acknowledgeErrorCode: 0 })
  fixture.plane.clock.advance(20_000)
  t.strictSame(summary(await fixture.member('two').fetch([partitionRequest(topicId)])), [
    [0, 0, [], []],
  ])
  const wrong = await one.fetch([partitionRequest(topicId, 0, [0, 0, RENEW])], { isRenewAck: true })
  t.equal(wrong.errorCode, ErrorCode.INVALID_REQUEST)
})

t.test('read_committed omits aborted records', async (t) => {
  const fixture = await ShareFetchFixture.start(t, { 'share.isolation.level': 'read_committed' })
  const topicId = fixture.plane.createTopic('jobs')
  const producer = { producerId: 7, producerEpoch: 0 }
  const transactional = { ...producer, baseSequence: 0, transactional: true }
  const records = [{ value: Buffer.from('no') }]
  await fixture.plane.append('jobs', buildBatch({ ...transactional, records }))
  const one = fixture.member('one')
  const waiting = one.fetch([partitionRequest(topicId)], { maxWaitMs: 1000 })
  const marker = buildEndTxnMarker({
    ...producer,
    type: ControlRecordType.ABORT,
    coordinatorEpoch: 0,
    timestamp: 0,
  })
  await new Promise<void>((resolve) => {
    fixture.plane.partition('jobs').appendAsCoordinator(marker, -1, () => resolve())
  })
  await fixture.plane.append('jobs', batchOf('yes'))
  const [[, , acquired]] = summary(await waiting) as [[number, number, number[][]]]
  t.ok(acquired.every(([first]) => first! > 0))
})

t.test('invalid sessions are rejected as in Apache Kafka', async (t) => {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  const one = fixture.member('one')
  one.epoch = 3
  t.equal((await one.fetch()).errorCode, ErrorCode.SHARE_SESSION_NOT_FOUND)
  one.epoch = 0
  const early = await one.fetch([partitionRequest(topicId, 0, [0, 0, ACCEPT])])
  t.equal(early.errorCode, ErrorCode.INVALID_REQUEST)
  const unknown = 'AAAAAAAAAAAAAAAAAAAAAg'
  t.strictSame(
    summary(await one.fetch([partitionRequest(unknown), partitionRequest(topicId, 5)])),
    [
      [0, ErrorCode.UNKNOWN_TOPIC_ID, [], []],
      [5, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, [], []],
    ],
  )
  one.epoch = 5
  t.equal((await one.fetch()).errorCode, ErrorCode.INVALID_SHARE_SESSION_EPOCH)
  one.epoch = 0
  const nothing = await one.acknowledge([partitionRequest(topicId, 0, [0, 0, ACCEPT])])
  t.equal(nothing.errorCode, ErrorCode.INVALID_SHARE_SESSION_EPOCH)
  fixture.maxSessions = 1
  const refused = fixture.member('two').fetch([partitionRequest(topicId)], { maxWaitMs: 500 })
  await settle()
  fixture.plane.clock.advance(500)
  t.equal((await refused).errorCode, ErrorCode.SHARE_SESSION_LIMIT_REACHED)
})
