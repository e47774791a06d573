import { t } from '#tap'
import { describeProducers } from '../../../../src/broker/api/describe-producers.ts'
import { writeTxnMarkers } from '../../../../src/broker/api/write-txn-markers.ts'
import { TransactionMarkers } from '../../../../src/broker/transactions/transaction-markers.ts'
import type { TransactionEnd } from '../../../../src/coordinator/runtime/transaction.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, DataPlane } from '../../../support/broker/data-plane-fixture.ts'
import { abortedTransactionsOf, batchOf } from '../../../support/storage/storage-fixture.ts'
import { ReplicaCluster } from '../replication/replica-cluster.ts'

const VERSION = 2

async function createFixture(t: Parameters<typeof DataPlane.start>[0]) {
  const plane = await DataPlane.start(t)
  plane.createTopic('pets', 2)
  plane.createTopic('__consumer_offsets', 3)
  const ended: (readonly [number, TransactionEnd])[] = []
  const groups = {
    completeTransaction: async (partition: number, end: TransactionEnd) => {
      if (partition === 2) throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER)
      ended.push([partition, end])
    },
  }
  const { replicas, clock, logger, authorizer } = plane
  const transactionMarkers = new TransactionMarkers({
    replicas,
    groups,
    clock,
    timeoutMs: 1000,
    logger,
  })
  const handler = writeTxnMarkers({ transactionMarkers, authorizer })
  const write = async (topics: Record<string, number[]>, more: object = {}) => {
    const marker = {
      producerId: 5,
      producerEpoch: 0,
      transactionResult: true,
      coordinatorEpoch: 3,
      topics: Object.entries(topics).map(([name, partitionIndexes]) => ({
        name,
        partitionIndexes,
      })),
      ...more,
    }
    return (await plane.request(handler, VERSION, { markers: [marker] })) as Body
  }
  return { plane, ended, write }
}

function codesOf({ markers }: Body): number[] {
  return markers.flatMap(({ topics }: Body) =>
    topics.flatMap(({ partitions }: Body) => partitions.map(({ errorCode }: Body) => errorCode)),
  )
}

function begin(plane: DataPlane, partition: number): Promise<void> {
  const batch = { producerId: 5, producerEpoch: 0, baseSequence: 0, transactional: true }
  return plane.append('pets', batchOf(['x'], batch), partition)
}

t.test('a marker ends a transaction in each of its partitions', async (t) => {
  const { plane, write } = await createFixture(t)
  for (const partition of [0, 1]) await begin(plane, partition)
  const logs = [0, 1].map((partition) => plane.replicas.partition('pets', partition).log)
  const [first, second] = [logs[0]!, logs[1]!]
  t.strictSame(codesOf(await write({ pets: [0] })), [0])
  t.strictSame([first.lastStableOffset, second.lastStableOffset], [2, 0])
  t.strictSame(codesOf(await write({ pets: [1] }, { transactionResult: false })), [0])
  t.equal(second.lastStableOffset, 2)
  t.strictSame(abortedTransactionsOf(first, 0, 1000), [])
  assertMatch(t, abortedTransactionsOf(second, 0, 1000), [
    { producerId: 5, firstOffset: 0, lastOffset: 1 },
  ])
})

t.test('each partition gets its own error code', async (t) => {
  const { plane, write } = await createFixture(t)
  plane.createTopic('elsewhere', 1, {}, 2)
  plane.registerOther(2, 9192)
  await write({ pets: [0] })
  const {
    TRANSACTION_COORDINATOR_FENCED,
    UNKNOWN_TOPIC_OR_PARTITION,
    NOT_LEADER_OR_FOLLOWER,
    INVALID_PRODUCER_EPOCH,
  } = ErrorCode
  const old = await write({ pets: [0, 1, 9], none: [0], elsewhere: [0] }, { coordinatorEpoch: 2 })
  t.strictSame(codesOf(old), [
    TRANSACTION_COORDINATOR_FENCED,
    0,
    UNKNOWN_TOPIC_OR_PARTITION,
    UNKNOWN_TOPIC_OR_PARTITION,
    NOT_LEADER_OR_FOLLOWER,
  ])
  await begin(plane, 0)
  const same = await write({ pets: [0] }, { transactionVersion: 2 })
  t.strictSame(codesOf(same), [INVALID_PRODUCER_EPOCH])
})

t.test('the group coordinator completes transactions on the offsets topic', async (t) => {
  const { plane, ended, write } = await createFixture(t)
  const response = await write({ __consumer_offsets: [1, 2, 7] }, { transactionVersion: 2 })
  t.strictSame(codesOf(response), [
    0,
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ])
  const end = { producerId: 5, producerEpoch: 0, coordinatorEpoch: 3, committed: true }
  t.strictSame(ended, [[1, { ...end, transactionVersion: 2 }]])
  t.equal(plane.replicas.partition('__consumer_offsets', 1).log.nextOffset, 0)
})

t.test('an invalid producer fails all partitions, and an empty marker is omitted', async (t) => {
  const { plane, write } = await createFixture(t)
  const invalid = await write({ pets: [0, 1] }, { producerEpoch: -1 })
  t.strictSame(codesOf(invalid), [ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.UNKNOWN_SERVER_ERROR])
  t.equal(plane.replicas.partition('pets', 0).log.nextOffset, 0)
  t.strictSame((await write({ pets: [] })).markers, [])
})

t.test('producers are described', async (t) => {
  const { plane, write } = await createFixture(t)
  await begin(plane, 0)
  const handler = describeProducers(plane)
  const describe = async (name: string, partitionIndexes: number[]) => {
    const response = (await plane.request(handler, 0, {
      topics: [{ name, partitionIndexes }],
    })) as Body
    return response.topics[0].partitions as Body[]
  }
  const producer = { producerId: 5, producerEpoch: 0, lastSequence: 0 }
  assertMatch(t, await describe('pets', [0, 1, 9]), [
    {
      errorCode: 0,
      activeProducers: [{ ...producer, coordinatorEpoch: -1, currentTxnStartOffset: 0 }],
    },
    { errorCode: 0, activeProducers: [] },
    { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, activeProducers: [] },
  ])
  await write({ pets: [0] })
  assertMatch(t, await describe('pets', [0]), [
    { activeProducers: [{ ...producer, coordinatorEpoch: 3, currentTxnStartOffset: -1 }] },
  ])
  assertMatch(t, await describe('a b', [0]), [{ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION }])
})

t.test('a follower describes producers, too', async (t) => {
  const { plane } = await createFixture(t)
  const topicId = plane.createTopic('toys')
  await plane.append('toys', batchOf(['x'], { producerId: 5, producerEpoch: 0, baseSequence: 0 }))
  plane.electLeader(topicId, 0, 2)
  plane.createTopic('elsewhere', 1, {}, 2)
  const topics = ['toys', 'elsewhere'].map((name) => ({ name, partitionIndexes: [0] }))
  const response = (await plane.request(describeProducers(plane), 0, { topics })) as Body
  assertMatch(t, response.topics, [
    { partitions: [{ errorCode: 0, activeProducers: [{ producerId: 5 }] }] },
    { partitions: [{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, activeProducers: [] }] },
  ])
})

t.test('a marker is acknowledged only when the followers have replicated it', async (t) => {
  const cluster = await ReplicaCluster.start(t, 2)
  const { world } = cluster
  const leader = cluster.brokers[0]!
  const markers = new TransactionMarkers({
    replicas: leader.replicas,
    groups: { completeTransaction: async () => {} },
    clock: world.clock,
    timeoutMs: 100,
    logger: silentLogger,
  })
  const marker = {
    producerId: 5,
    producerEpoch: 0,
    transactionResult: true,
    coordinatorEpoch: 0,
    transactionVersion: 0,
    topics: [{ name: 'pets', partitionIndexes: [0] }],
  }
  const write = async () => codesOf(await world.run(markers.writeMarkers({ markers: [marker] })))
  // Limit each step to 1 ms, or time would jump to the timeout while the disk needs the event loop.
  const tick = (): void => void world.clock.after(1, tick)
  tick()
  await world.run(leader.append('a'))
  await world.runUntil(() => leader.partition.highWatermark === 1)
  t.strictSame(await write(), [ErrorCode.NONE])
  t.equal(leader.partition.highWatermark, 2)
  cluster.isolate(2)
  t.strictSame(await write(), [ErrorCode.REQUEST_TIMED_OUT])
})
