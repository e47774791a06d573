import { t } from '#tap'
import { deleteRecords } from '../../../src/broker/api/delete-records.ts'
import { fetch } from '../../../src/broker/api/fetch.ts'
import { listOffsets } from '../../../src/broker/api/list-offsets.ts'
import { produce } from '../../../src/broker/api/produce.ts'
import type { MetadataRecord } from '../../../src/metadata/record.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  type Body,
  DataPlane,
  type HandlerOutcome,
  NODE_ID,
} from '../../support/broker/data-plane-fixture.ts'
import { bodyOf, VERSION, valuesIn } from '../../support/broker/fetch-fixture.ts'
import { FEATURES, isrController } from '../../support/broker/replication/isr-controller.ts'
import { batchOf } from '../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../support/teardown.ts'

/** The epoch with which the fixture registers all brokers. */
const BROKER_EPOCH = 5

/** Creates the topic `pets`, which this broker leads and broker 2 follows. */
async function createFixture(t: Teardown, configs: Readonly<Record<string, string>> = {}) {
  const plane = await DataPlane.start(t)
  plane.registerOther(2, 9192)
  const topicId = plane.createTopic('pets', 1, configs, NODE_ID, [NODE_ID, 2])
  const produceHandler = produce(plane)
  const deleteHandler = deleteRecords(plane)
  const send = async (acks = -1) => {
    const partitionData = [{ index: 0, records: batchOf(['a', 'b']) }]
    const body = { acks, timeoutMs: 1000, topicData: [{ name: 'pets', partitionData }] }
    return produceResult(await plane.request(produceHandler, 12, body))
  }
  const deleteUpTo = async (offset: number) => {
    const topics = [{ name: 'pets', partitions: [{ partitionIndex: 0, offset }] }]
    const response = (await plane.request(deleteHandler, 2, { topics, timeoutMs: 1000 })) as Body
    const { lowWatermark, errorCode } = response.topics[0].partitions[0]
    return [errorCode, lowWatermark]
  }
  const fetchHandler = fetch(plane)
  /** Fetches as broker 2. */
  const follow = async (fetchOffset: number, more: object = {}, request: object = {}) => {
    const replicaState = { replicaId: 2, replicaEpoch: BROKER_EPOCH }
    const requested = { topicId, fetchOffset, currentLeaderEpoch: 0, logStartOffset: 0, ...more }
    const body = bodyOf([requested], { replicaState, ...request })
    const response = (await plane.request(fetchHandler, VERSION, body)) as Body
    return response.responses[0].partitions[0] as Body
  }
  const partition = plane.replicas.partition('pets', 0)
  return { plane, topicId, send, deleteUpTo, follow, partition }
}

/** Starts a controller that handles ISR changes and publishes them as metadata. */
function startController(plane: DataPlane): void {
  const commit = (records: readonly MetadataRecord[]): void => plane.replay(...records)
  const channel = isrController(plane.metadata, plane.config.current, commit)
  plane.replay(...FEATURES)
  plane.isrChanges.start({ nodeId: NODE_ID, brokerEpoch: () => BROKER_EPOCH, channel })
  plane.replicas.watchIsr()
}

/** Returns the error code and base offset of a Produce response. */
function produceResult(outcome: HandlerOutcome): number[] {
  const { errorCode, baseOffset } = (outcome as Body).responses[0].partitionResponses[0]
  return [errorCode, baseOffset]
}

t.test('acks=all waits for the followers until the request timeout', async (t) => {
  const { plane, send, partition } = await createFixture(t)
  t.strictSame(await send(1), [ErrorCode.NONE, 0])
  t.equal(partition.highWatermark, 0)
  const response = send()
  await new Promise(setImmediate)
  t.equal(plane.replicas.purgatory.size, 1)
  plane.clock.advance(1000)
  t.strictSame(await response, [ErrorCode.REQUEST_TIMED_OUT, 2])
})

t.test('a produce that waits for followers is notified of a leader change', async (t) => {
  const { plane, topicId, send, deleteUpTo } = await createFixture(t)
  const response = send()
  const deleted = deleteUpTo(0)
  await new Promise(setImmediate)
  t.equal(plane.replicas.purgatory.size, 2)
  plane.electLeader(topicId, 0, 2)
  t.strictSame(await response, [ErrorCode.NOT_LEADER_OR_FOLLOWER, 0])
  t.strictSame(await deleted, [ErrorCode.NOT_LEADER_OR_FOLLOWER, -1])
})

t.test('a follower reads uncommitted records, and its fetches commit them', async (t) => {
  const { send, follow, partition } = await createFixture(t)
  const response = send()
  await new Promise(setImmediate)
  const first = await follow(0)
  t.strictSame([valuesIn(first.records), first.highWatermark], [['a', 'b'], 0])
  t.equal(partition.highWatermark, 0)
  const second = await follow(2)
  t.strictSame([valuesIn(second.records), second.highWatermark], [[], 0])
  t.equal(partition.highWatermark, 2)
  t.strictSame(await response, [ErrorCode.NONE, 0])
  t.equal((await follow(2)).highWatermark, 2)
})

t.test('a waiting follower receives appended records before they are committed', async (t) => {
  const { plane, send, follow, partition } = await createFixture(t)
  const waiting = follow(0, {}, { maxWaitMs: 500 })
  await new Promise(setImmediate)
  t.equal(plane.replicas.purgatory.size, 1)
  await send(1)
  t.strictSame(valuesIn((await waiting).records), ['a', 'b'])
  t.equal(partition.highWatermark, 0)
})

t.test('a diverged follower does not advance the high watermark', async (t) => {
  const { plane, topicId, send, follow, partition } = await createFixture(t)
  await send(1)
  await follow(2)
  t.equal(partition.highWatermark, 2)
  plane.electLeader(topicId, 0, NODE_ID, [NODE_ID, 2])
  await send(1)
  const { divergingEpoch } = await follow(4, { lastFetchedEpoch: 0, currentLeaderEpoch: 1 })
  t.strictSame(divergingEpoch, { epoch: 0, endOffset: 2 })
  t.equal(partition.highWatermark, 2)
})

t.test('an unassigned follower or a stale broker epoch is rejected', async (t) => {
  const { follow, partition, send } = await createFixture(t)
  await send(1)
  const codeOf = async (...args: Parameters<typeof follow>) => (await follow(...args)).errorCode
  const unassigned = { replicaState: { replicaId: 3, replicaEpoch: BROKER_EPOCH } }
  t.equal(await codeOf(2, {}, unassigned), ErrorCode.UNKNOWN_LEADER_EPOCH)
  const before = { replicaState: { replicaId: 2, replicaEpoch: BROKER_EPOCH - 1 } }
  t.equal(await codeOf(2, {}, before), ErrorCode.NOT_LEADER_OR_FOLLOWER)
  t.equal(await codeOf(3), ErrorCode.OFFSET_OUT_OF_RANGE)
  t.equal(await codeOf(2, { currentLeaderEpoch: 1 }), ErrorCode.UNKNOWN_LEADER_EPOCH)
  t.equal(partition.highWatermark, 0)
})

t.test('records are deleted when every replica has deleted them', async (t) => {
  const { send, deleteUpTo, follow } = await createFixture(t)
  await send(1)
  await follow(2)
  const deleted = deleteUpTo(2)
  t.equal((await follow(2)).logStartOffset, 2)
  await follow(2, { logStartOffset: 2 })
  t.strictSame(await deleted, [ErrorCode.NONE, 2])
})

t.test('an unresponsive follower leaves the ISR and later rejoins', async (t) => {
  const { plane, topicId, send, follow, partition } = await createFixture(t)
  startController(plane)
  const isr = () => plane.metadata.topicsById.get(topicId)!.partitions.get(0)!.isr
  await send(1)
  plane.clock.advance(45_000)
  await new Promise(setImmediate)
  t.strictSame(isr(), [NODE_ID])
  t.match(plane.replicas.counts, { isrShrinks: 1, isrExpands: 0 })
  t.equal(partition.highWatermark, 2)
  t.strictSame(await send(), [ErrorCode.NONE, 2])
  await follow(2)
  t.strictSame(isr(), [NODE_ID], 'the follower has not caught up')
  await follow(4)
  await new Promise(setImmediate)
  t.strictSame(isr(), [NODE_ID, 2])
  t.match(plane.replicas.counts, { isrShrinks: 1, isrExpands: 1 })
  await send(1)
  t.equal(partition.highWatermark, 4)
  await follow(6)
  t.equal(partition.highWatermark, 6)
})

t.test('acks=all checks min.insync.replicas before and after the append', async (t) => {
  const { plane, topicId, send } = await createFixture(t, { 'min.insync.replicas': '2' })
  startController(plane)
  const response = send()
  await new Promise(setImmediate)
  plane.clock.advance(900)
  plane.electLeader(topicId, 0, NODE_ID, [NODE_ID, 2], [NODE_ID])
  plane.clock.advance(100)
  t.strictSame(await response, [ErrorCode.REQUEST_TIMED_OUT, 0], 'nothing more is committed')
  t.strictSame(await send(), [ErrorCode.NOT_ENOUGH_REPLICAS, -1])
  t.strictSame(await send(1), [ErrorCode.NONE, 2])
  const { leadership } = plane.replicas.partition('pets', 0)
  const code = ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
  t.throws(() => leadership.isCommitted(0), { code }, 'also for committed records')
})

t.test(
  'consumers see only committed records and wait for the high watermark after an election',
  async (t) => {
    const { plane, topicId, send, follow } = await createFixture(t)
    const fetchHandler = fetch(plane)
    const consume = async (fetchOffset: number) => {
      const body = bodyOf([{ topicId, fetchOffset }])
      const response = (await plane.request(fetchHandler, VERSION, body)) as Body
      const { errorCode, records } = response.responses[0].partitions[0]
      return [errorCode, valuesIn(records)]
    }
    const latest = async () => {
      const partitions = [{ partitionIndex: 0, timestamp: -1n }]
      const body = { replicaId: -1, isolationLevel: 0, topics: [{ name: 'pets', partitions }] }
      const response = (await plane.request(listOffsets(plane), 7, body)) as Body
      const { errorCode, offset } = response.topics[0].partitions[0]
      return [errorCode, offset]
    }
    await send(1)
    t.strictSame(await consume(0), [ErrorCode.NONE, []])
    t.strictSame(
      await consume(2),
      [ErrorCode.NONE, []],
      'an offset above the high watermark is not an error',
    )
    t.strictSame(await latest(), [ErrorCode.NONE, 0])
    plane.electLeader(topicId, 0, NODE_ID)
    plane.electLeader(topicId, 0, NODE_ID, [NODE_ID, 2])
    await send(1)
    t.strictSame(await consume(0), [ErrorCode.NONE, ['a', 'b']])
    plane.electLeader(topicId, 0, NODE_ID, [NODE_ID, 2])
    t.strictSame(await latest(), [ErrorCode.OFFSET_NOT_AVAILABLE, -1])
    await follow(4, { currentLeaderEpoch: plane.replicas.partition('pets', 0).leaderEpoch })
    t.strictSame(await latest(), [ErrorCode.NONE, 4])
  },
)

t.test("only a follower's fetch from an earlier offset wakes idle sessions", async (t) => {
  const { send, follow, partition } = await createFixture(t)
  await send(1)
  await follow(2)
  const { count } = partition.changes
  await follow(2)
  t.equal(partition.changes.count, count)
  await follow(0)
  t.ok(partition.changes.count > count)
})

t.test(
  'under continuous writes, a fetching follower leaves the ISR only if it falls behind',
  async (t) => {
    for (const keepsUp of [true, false]) {
      const { plane, send, follow, partition } = await createFixture(t)
      startController(plane)
      for (let round = 0; round < 12; round++) {
        const previousEndOffset = partition.log.logEndOffset
        await send(1)
        await follow(keepsUp ? previousEndOffset : previousEndOffset / 2)
        plane.clock.advance(5000)
        await new Promise(setImmediate)
      }
      t.equal(partition.leadership.isInSync(2), keepsUp)
      t.equal(plane.replicas.counts.isrShrinks, keepsUp ? 0 : 1)
    }
  },
)
