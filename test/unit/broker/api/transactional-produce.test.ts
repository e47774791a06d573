import { t } from '#tap'
import { fetch } from '../../../../src/broker/api/fetch.ts'
import { produce } from '../../../../src/broker/api/produce.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { buildEndTxnMarker, ControlRecordType } from '../../../../src/protocol/records/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, DataPlane, newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { type BatchOptions, batchOf, START_MS } from '../../../support/storage/storage-fixture.ts'
import { settle, TrackedRequest } from '../../coordinator/tracked-request.ts'

/** The Produce versions that differ in transaction handling. */
const VERIFIES = 10
const KNOWS_ABORTABLE = 11
const ADDS_PARTITION = 12

type Teardown = Parameters<typeof DataPlane.start>[0]

async function createFixture(t: Teardown, properties: Record<string, string> = {}) {
  const plane = await DataPlane.start(t, properties)
  plane.createTopic('pets', 2)
  plane.createTopic('__transaction_state')
  const handler = produce(plane)
  const peer = newPeer()
  const send = async (
    records: readonly Buffer[],
    version: number,
    more: object = {},
    name = 'pets',
  ) => {
    const partitionData = records.map((batch, index) => ({ index, records: batch }))
    const body = { transactionalId: 'txn', acks: -1, timeoutMs: 1000, ...more }
    const topicData = [{ name, partitionData }]
    return (await plane.request(handler, version, { ...body, topicData }, peer)) as Body
  }
  const sendOne = async (batch: Buffer, version = ADDS_PARTITION, more: object = {}) =>
    partitionsOf(await send([batch], version, more))[0]!
  const end = (producerEpoch: number, type: 'ABORT' | 'COMMIT' = 'COMMIT') => {
    const marker = buildEndTxnMarker({
      type: ControlRecordType[type],
      producerId: 5,
      producerEpoch,
      coordinatorEpoch: 0,
      timestamp: START_MS,
    })
    return new Promise((resolve) => {
      plane.replicas.partition('pets', 0).appendAsCoordinator(marker, -1, resolve)
    })
  }
  return { plane, send, sendOne, end, log: plane.replicas.partition('pets', 0).log }
}

function partitionsOf(response: Body): Body[] {
  return response.responses[0].partitionResponses
}

function txnBatch(baseSequence: number, more: BatchOptions = {}): Buffer {
  return batchOf(['x'], {
    producerId: 5,
    producerEpoch: 0,
    baseSequence,
    transactional: true,
    ...more,
  })
}

t.test('the coordinator is queried once, before the first batch of a transaction', async (t) => {
  const { plane, sendOne, log } = await createFixture(t)
  t.match(await sendOne(txnBatch(0)), { errorCode: ErrorCode.NONE, baseOffset: 0 })
  t.match(await sendOne(txnBatch(1)), { errorCode: ErrorCode.NONE, baseOffset: 1 })
  t.strictSame(plane.transactions.requests, [
    {
      transactionalId: 'txn',
      producerId: 5,
      producerEpoch: 0,
      verifyOnly: false,
      topics: [{ name: 'pets', partitions: [0] }],
    },
  ])
  t.equal(log.lastStableOffset, 0)
})

t.test('older clients add the partition themselves', async (t) => {
  const { plane, sendOne } = await createFixture(t)
  await sendOne(txnBatch(0), KNOWS_ABORTABLE)
  assertMatch(t, plane.transactions.requests, [{ verifyOnly: true }])
})

t.test('coordinator errors are mapped for each Produce version', async (t) => {
  const {
    NOT_COORDINATOR,
    CONCURRENT_TRANSACTIONS,
    TRANSACTION_ABORTABLE,
    PRODUCER_FENCED,
    INVALID_TXN_STATE,
    NOT_ENOUGH_REPLICAS,
    INVALID_PRODUCER_EPOCH,
    INVALID_PRODUCER_ID_MAPPING,
  } = ErrorCode
  const same = (code: ErrorCode) => [code, code, code]
  const expected: readonly (readonly [ErrorCode, readonly ErrorCode[]])[] = [
    [NOT_COORDINATOR, same(NOT_ENOUGH_REPLICAS)],
    [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, same(NOT_ENOUGH_REPLICAS)],
    [PRODUCER_FENCED, same(INVALID_PRODUCER_EPOCH)],
    [INVALID_PRODUCER_ID_MAPPING, same(INVALID_PRODUCER_ID_MAPPING)],
    [INVALID_TXN_STATE, same(INVALID_TXN_STATE)],
    [TRANSACTION_ABORTABLE, [INVALID_TXN_STATE, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE]],
    [CONCURRENT_TRANSACTIONS, [NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS, CONCURRENT_TRANSACTIONS]],
  ]
  const { plane, sendOne, log } = await createFixture(t, {
    'add.partitions.to.txn.retry.backoff.max.ms': '0',
  })
  for (const [code, codes] of expected) {
    plane.transactions.errorCode = code
    for (const [i, version] of [VERIFIES, KNOWS_ABORTABLE, ADDS_PARTITION].entries()) {
      const response = await sendOne(txnBatch(0), version)
      t.equal(response.errorCode, codes[i], `${code} in version ${version}`)
      t.equal(response.logStartOffset, -1)
    }
  }
  t.equal(log.nextOffset, 0)
  plane.transactions.errorCode = ErrorCode.NOT_COORDINATOR
  t.match((await sendOne(txnBatch(0))).errorMessage, /added to the transaction.*NOT_COORDINATOR$/)
})

t.test('verification fails when the transaction state topic does not exist', async (t) => {
  const plane = await DataPlane.start(t)
  plane.createTopic('pets')
  const body = { transactionalId: 'txn', acks: 1, timeoutMs: 1000 }
  const partitionData = [{ index: 0, records: txnBatch(0) }]
  const response = (await plane.request(produce(plane), ADDS_PARTITION, {
    ...body,
    topicData: [{ name: 'pets', partitionData }],
  })) as Body
  assertMatch(t, partitionsOf(response), [{ errorCode: ErrorCode.NOT_ENOUGH_REPLICAS }])
})

t.test('a transaction waits briefly for the markers of the previous one', async (t) => {
  const { plane, sendOne } = await createFixture(t)
  plane.transactions.errorCode = ErrorCode.CONCURRENT_TRANSACTIONS
  const response = sendOne(txnBatch(0))
  await settle()
  plane.clock.advance(20)
  await settle()
  plane.transactions.errorCode = ErrorCode.NONE
  plane.clock.advance(20)
  t.match(await response, { errorCode: ErrorCode.NONE })
  t.equal(plane.transactions.requests.length, 3)
  t.equal(plane.transactions.waiting.size, 0)
})

t.test('a transaction proceeds as soon as the previous one has ended', async (t) => {
  const { plane, sendOne } = await createFixture(t)
  plane.transactions.errorCode = ErrorCode.CONCURRENT_TRANSACTIONS
  const response = sendOne(txnBatch(0))
  await settle()
  plane.transactions.errorCode = ErrorCode.NONE
  for (const ended of plane.transactions.waiting) ended()
  t.match(await response, { errorCode: ErrorCode.NONE })
  t.equal(plane.transactions.requests.length, 2)
})

t.test('a connection keeps its order while one of its batches is verified', async (t) => {
  const { plane, sendOne, log } = await createFixture(t)
  let release = (): void => {}
  plane.transactions.hold = new Promise((resolve) => {
    release = resolve
  })
  const responses = [sendOne(txnBatch(0)), sendOne(txnBatch(1)), sendOne(batchOf(['plain']))]
  await settle()
  t.equal(log.nextOffset, 0)
  release()
  assertMatch(t, await Promise.all(responses), [
    { baseOffset: 0 },
    { baseOffset: 1 },
    { baseOffset: 2 },
  ])
  t.equal(plane.transactions.requests.length, 1)
})

t.test('a verification from before a marker admits no batch after it', async (t) => {
  const { plane, sendOne, end } = await createFixture(t)
  let release = (): void => {}
  plane.transactions.hold = new Promise((resolve) => {
    release = resolve
  })
  const response = sendOne(txnBatch(0), KNOWS_ABORTABLE)
  await settle()
  await end(0, 'ABORT')
  release()
  t.match(await response, { errorCode: ErrorCode.INVALID_TXN_STATE })
})

t.test('transactional epochs and sequences are validated', async (t) => {
  const { sendOne, end, log } = await createFixture(t)
  await sendOne(txnBatch(0))
  t.match(await sendOne(batchOf(['x'], { producerId: 5, producerEpoch: 0, baseSequence: 1 })), {
    errorCode: ErrorCode.INVALID_TXN_STATE,
  })
  await end(1)
  t.equal(log.lastStableOffset, 2)
  t.match(await sendOne(txnBatch(1)), { errorCode: ErrorCode.INVALID_PRODUCER_EPOCH })
  const next = { producerEpoch: 1 }
  t.match(await sendOne(txnBatch(1, next)), { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER })
  t.match(await sendOne(txnBatch(0, next)), { errorCode: ErrorCode.NONE, baseOffset: 2 })
  t.match(await sendOne(txnBatch(0, next)), { errorCode: ErrorCode.NONE, baseOffset: 2 })
})

t.test('a request may belong to only one transaction', async (t) => {
  const { send } = await createFixture(t)
  const { INVALID_PRODUCER_ID_MAPPING, TRANSACTIONAL_ID_AUTHORIZATION_FAILED } = ErrorCode
  const mixed = await send([txnBatch(0), txnBatch(0, { producerId: 6 })], ADDS_PARTITION)
  assertMatch(t, partitionsOf(mixed), Array(2).fill({ errorCode: INVALID_PRODUCER_ID_MAPPING }))
  const nameless = await send([txnBatch(0)], ADDS_PARTITION, { transactionalId: null })
  assertMatch(t, partitionsOf(nameless), [{ errorCode: TRANSACTIONAL_ID_AUTHORIZATION_FAILED }])
})

t.test('with verification disabled, batches of older clients are accepted unchecked', async (t) => {
  const { plane, sendOne } = await createFixture(t, {
    'transaction.partition.verification.enable': 'false',
  })
  t.match(await sendOne(txnBatch(0), VERIFIES), { errorCode: ErrorCode.NONE })
  t.equal(plane.transactions.requests.length, 0)
})

t.test('a read_committed fetch waits for transactions to end', async (t) => {
  const { plane, sendOne, end } = await createFixture(t)
  await sendOne(txnBatch(0))
  await sendOne(batchOf(['y'.repeat(500)]))
  const read = (minBytes: number) => {
    const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 9999 }
    return new TrackedRequest(
      plane.request(fetch(plane), 12, {
        maxWaitMs: 1000,
        minBytes,
        isolationLevel: 1,
        topics: [{ topic: 'pets', partitions: [partition] }],
        forgottenTopicsData: [],
      }),
    )
  }
  const [small, medium, large] = [read(1), read(500), read(5000)]
  await settle()
  t.notOk(small.isSettled)
  await sendOne(batchOf(['more']))
  await settle()
  t.notOk(small.isSettled, 'the last stable offset has not advanced')
  await end(0, 'ABORT')
  await settle()
  t.ok(small.isSettled && medium.isSettled)
  t.notOk(large.isSettled, 'fewer than minBytes are readable')
  const [partition] = (medium.response as Body).responses[0].partitions
  t.strictSame(partition.abortedTransactions, [{ producerId: 5, firstOffset: 0 }])
  plane.clock.advance(1000)
  await settle()
  t.ok(large.isSettled)
})

t.test('many partitions are opened over several iterations and verified together', async (t) => {
  const { plane, send } = await createFixture(t)
  plane.createTopic('wide', 1000)
  const batches = Array.from({ length: 1000 }, () => txnBatch(0))
  const all = send(batches, ADDS_PARTITION, {}, 'wide')
  const next = send([txnBatch(1)], ADDS_PARTITION, {}, 'wide')
  await new Promise(setImmediate)
  t.ok([...plane.logs.logs()].length < 500)
  const outcome = ({ errorCode, baseOffset }: Body) => [errorCode, baseOffset]
  t.strictSame(partitionsOf(await all).map(outcome), Array(1000).fill([ErrorCode.NONE, 0]))
  t.strictSame(partitionsOf(await next).map(outcome), [[ErrorCode.NONE, 1]])
  t.strictSame(
    plane.transactions.requests.map(({ topics }) => topics),
    [[{ name: 'wide', partitions: [...batches.keys()] }]],
  )
})
