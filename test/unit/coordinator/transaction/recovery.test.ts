import { t } from '#tap'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { settle, TrackedRequest } from '../tracked-request.ts'
import {
  ABORT_INTERVAL_MS,
  EXPIRATION_INTERVAL_MS,
  EXPIRATION_MS,
  ID,
  TestTransactions,
  TIMEOUT_MS,
} from './transaction-fixture.ts'

const { CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE } =
  ErrorCode
const { INVALID_PRODUCER_EPOCH, KAFKA_STORAGE_ERROR, MESSAGE_TOO_LARGE, NONE } = ErrorCode
const { NOT_COORDINATOR, NOT_ENOUGH_REPLICAS, PRODUCER_FENCED, REQUEST_TIMED_OUT } = ErrorCode
const { TRANSACTION_COORDINATOR_FENCED, TRANSACTIONAL_ID_NOT_FOUND } = ErrorCode
const { UNKNOWN_SERVER_ERROR, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode

/** At least the maximum retry backoff for markers. */
const BACKOFF_MS = 1000
const COMMIT_TIMEOUT_MS = 30_000

t.test('a timed-out transaction is aborted and its producer fenced', async (t) => {
  const transactions = new TestTransactions()
  const producer = await transactions.producer()
  await transactions.addForBroker(producer)
  transactions.logical.advance(TIMEOUT_MS)
  await settle()
  t.equal(await transactions.state(), 'Ongoing', 'just in time')
  transactions.logical.advance(ABORT_INTERVAL_MS)
  await settle()
  t.equal(await transactions.state(), 'CompleteAbort')
  assertMatch(t, transactions.markers.sent, [{ producerEpoch: 1, transactionResult: false }])
  t.strictSame(await transactions.addForBroker(producer), [PRODUCER_FENCED])
  t.equal(await transactions.endClassic(producer), PRODUCER_FENCED)
  t.strictSame(await transactions.producer(), { ...producer, producerEpoch: 2 })
  transactions.logical.advance(10 * TIMEOUT_MS)
  await settle()
  t.equal(await transactions.state(), 'Empty', 'an empty transaction does not time out')
})

t.test('a two-phase commit transaction never times out', async (t) => {
  const transactions = new TestTransactions({ twoPhaseCommitEnable: true })
  await transactions.add(await transactions.producer({ enable2Pc: true }))
  transactions.logical.advance(2 ** 32)
  await settle()
  t.equal(await transactions.state(), 'Ongoing')
})

t.test('an idle transactional id expires', async (t) => {
  const transactions = new TestTransactions()
  await transactions.producer()
  transactions.logical.advance(EXPIRATION_MS - 1)
  await settle()
  const payments = { transactionalId: 'payments', transactionTimeoutMs: 900_000 }
  const producer = await transactions.producer(payments)
  await transactions.add(producer, { events: [0] }, 3, 'payments')
  t.equal((await transactions.list()).transactionStates.length, 2)
  transactions.logical.advance(EXPIRATION_INTERVAL_MS)
  await settle()
  t.equal((await transactions.describe()).errorCode, TRANSACTIONAL_ID_NOT_FOUND)
  t.equal((await transactions.list()).transactionStates.length, 1)
  const tombstones = transactions.log.records.filter(({ value }) => value === null)
  t.strictSame(
    tombstones.map(({ key }) => key),
    [{ transactionalId: ID }],
  )
  const restarted = await transactions.restart()
  t.equal((await restarted.describe()).errorCode, TRANSACTIONAL_ID_NOT_FOUND)
})

t.test('markers are sent until all are written', async (t) => {
  const transactions = new TestTransactions()
  const { markers, pacing } = transactions
  const producer = await transactions.producer()
  await transactions.addForBroker(producer, { events: [0, 1, 2], gone: [0] })
  markers.errors.set('events-1', NOT_ENOUGH_REPLICAS)
  markers.errors.set('gone-0', UNKNOWN_TOPIC_OR_PARTITION)
  markers.errors.set('events-2', INVALID_PRODUCER_EPOCH)
  await transactions.end(producer)
  await settle()
  t.equal(await transactions.state(), 'PrepareCommit')
  t.strictSame((await transactions.describe()).topics, [{ topic: 'events', partitions: [1] }])
  for (let round = 2; round < 12; round++) {
    pacing.advance(BACKOFF_MS)
    await settle()
    t.equal(markers.sent.length, round)
    t.strictSame(markers.lastPartitions, ['events-1'])
  }
  markers.errors.clear()
  pacing.advance(BACKOFF_MS)
  await settle()
  t.equal(await transactions.state(), 'CompleteCommit')
  t.equal(pacing.pendingTimers, 0)
})

t.test('a fenced coordinator leaves the transaction to its successor', async (t) => {
  const transactions = new TestTransactions()
  const { markers, pacing } = transactions
  const producer = await transactions.producer()
  await transactions.addForBroker(producer, { events: [0, 1] })
  markers.errors.set('events-0', TRANSACTION_COORDINATOR_FENCED)
  await transactions.end(producer)
  await settle()
  pacing.advance(BACKOFF_MS)
  await settle()
  t.equal(markers.sent.length, 1)
  t.equal(await transactions.state(), 'PrepareCommit')
  t.strictSame((await transactions.describe()).topics, [{ topic: 'events', partitions: [0] }])
})

t.test('a slow partition leader does not block others', async (t) => {
  const transactions = new TestTransactions()
  const { markers, pacing } = transactions
  const producer = await transactions.producer()
  await transactions.addForBroker(producer, { events: [0], slow: [0] })
  markers.errors.set('events-0', ErrorCode.NOT_LEADER_OR_FOLLOWER)
  markers.holds = 'slow'
  await transactions.end(producer)
  await settle()
  markers.errors.clear()
  pacing.advance(BACKOFF_MS)
  await settle()
  t.strictSame(markers.lastPartitions, ['events-0'])
  assertMatch(t, await transactions.describe(), { topics: [{ topic: 'slow', partitions: [0] }] })
  await markers.release()
  t.equal(markers.sent.length, 2)
  t.equal(await transactions.state(), 'CompleteCommit')
})

t.test('markers are sent only after the prepare record is committed', async (t) => {
  const transactions = new TestTransactions()
  const { log, markers, pacing } = transactions
  const producer = await transactions.producer()
  await transactions.addForBroker(producer)
  log.holdsCommits = true
  const first = new TrackedRequest(transactions.end(producer))
  await settle()
  t.notOk(first.isSettled)
  t.strictSame(markers.sent, [])
  pacing.advance(COMMIT_TIMEOUT_MS)
  await settle()
  t.equal(first.response, COORDINATOR_NOT_AVAILABLE)
  const second = new TrackedRequest(transactions.end(producer))
  await settle()
  t.strictSame(markers.sent, [])
  log.holdsCommits = false
  log.commit()
  await settle()
  t.equal(second.response, CONCURRENT_TRANSACTIONS)
  t.equal(markers.sent.length, 1, 'the marker is sent after the late commit')
  t.equal(await transactions.state(), 'CompleteCommit')
})

t.test('a completion record that times out does not affect the next transaction', async (t) => {
  const transactions = new TestTransactions()
  const { log, markers, pacing } = transactions
  const first = await transactions.producer()
  await transactions.addForBroker(first)
  markers.holds = true
  const second = { ...first, producerEpoch: 1 }
  t.strictSame(await transactions.end(first), second)
  log.holdsCommits = true
  await markers.release()
  pacing.advance(COMMIT_TIMEOUT_MS)
  log.holdsCommits = false
  log.commit()
  t.strictSame(await transactions.addForBroker(second, { events: [5] }), [NONE])
  markers.holds = true
  await transactions.end(second)
  pacing.advance(BACKOFF_MS)
  await settle()
  t.equal(await transactions.state(), 'PrepareCommit')
  await markers.release()
  t.strictSame(markers.lastPartitions, ['events-5'])
  t.equal(await transactions.state(), 'CompleteCommit')
})

t.test('a rejected append fails only its own request', async (t) => {
  const causes = [
    [NOT_ENOUGH_REPLICAS, COORDINATOR_NOT_AVAILABLE],
    [REQUEST_TIMED_OUT, COORDINATOR_NOT_AVAILABLE],
    [MESSAGE_TOO_LARGE, UNKNOWN_SERVER_ERROR],
    [KAFKA_STORAGE_ERROR, NOT_COORDINATOR],
  ] as const
  for (const [cause, code] of causes) {
    const transactions = new TestTransactions()
    const { log } = transactions
    const refused = new KafkaError(cause)
    log.appendError = refused
    t.equal((await transactions.init()).errorCode, code)
    log.appendError = undefined
    const producer = await transactions.producer()
    const other = await transactions.producer({ transactionalId: 'payments' })
    log.appendError = refused
    t.strictSame(await transactions.add(producer), [code])
    log.appendError = undefined
    t.strictSame(await transactions.add(other, { events: [1] }, 3, 'payments'), [NONE])
    t.strictSame(await transactions.add(producer), [NONE])
    log.appendError = refused
    t.equal(await transactions.end(producer), code)
    t.equal((await transactions.init()).errorCode, code, 'fencing fails too')
    await settle()
    t.equal(await transactions.state(), 'Ongoing')
    log.appendError = undefined
    t.strictSame(await transactions.end(producer), { ...producer, producerEpoch: 1 })
    await settle()
    t.equal(await transactions.state(), 'CompleteCommit')
  }
})

t.test('an oversized record fails only its own request', async (t) => {
  const transactions = new TestTransactions()
  const producer = await transactions.producer()
  transactions.log.maxBatchBytes = 1000
  const many = Array.from({ length: 500 }, (_, each) => each)
  const codes = await transactions.add(producer, { events: many })
  t.strictSame([...new Set(codes)], [UNKNOWN_SERVER_ERROR])
  t.strictSame(await transactions.add(producer), [NONE])
})

t.test('the completion record is retried until it is appended', async (t) => {
  const transactions = new TestTransactions()
  const { log, markers, pacing } = transactions
  const producer = await transactions.producer()
  await transactions.add(producer)
  markers.holds = true
  await transactions.endClassic(producer)
  log.appendError = new KafkaError(NOT_ENOUGH_REPLICAS)
  await markers.release()
  pacing.advance(BACKOFF_MS)
  await settle()
  t.equal(await transactions.state(), 'PrepareCommit')
  t.equal((await transactions.init()).errorCode, CONCURRENT_TRANSACTIONS)
  log.appendError = undefined
  pacing.advance(BACKOFF_MS)
  await settle()
  t.equal(await transactions.state(), 'CompleteCommit')
  t.equal(markers.sent.length, 1, 'the markers are not resent')
})

t.test('a request gets a retriable error while no producer ids are available', async (t) => {
  const transactions = new TestTransactions()
  transactions.producerIdError = new KafkaError(COORDINATOR_LOAD_IN_PROGRESS)
  t.equal((await transactions.init()).errorCode, COORDINATOR_LOAD_IN_PROGRESS)
  const idempotent = await transactions.init({ transactionalId: null })
  t.equal(idempotent.errorCode, COORDINATOR_LOAD_IN_PROGRESS)
})

t.test('a new coordinator resumes the transaction', async (t) => {
  await t.test('not started', async (t) => {
    const before = new TestTransactions()
    const first = await before.producer()
    await before.producer(first)
    const after = await before.restart()
    t.equal(
      (await after.init(first)).errorCode,
      PRODUCER_FENCED,
      'the previous epoch is not persisted',
    )
    t.strictSame(await after.producer(), { ...first, producerEpoch: 2 })
  })
  await t.test('ongoing', async (t) => {
    const before = new TestTransactions()
    const producer = await before.producer()
    await before.addForBroker(producer)
    before.logical.advance(TIMEOUT_MS - ABORT_INTERVAL_MS)
    const after = await before.restart()
    t.equal(await after.state(), 'Ongoing')
    t.strictSame(await after.addForBroker(producer, { events: [1] }), [NONE])
    for (let round = 0; round < 2; round++) {
      after.logical.advance(ABORT_INTERVAL_MS)
      await settle()
    }
    t.equal(await after.state(), 'CompleteAbort', 'the timeout counts from the original start')
  })
  for (const committed of [true, false]) {
    await t.test(`to be ${committed ? 'committed' : 'aborted'}`, async (t) => {
      const before = new TestTransactions()
      const { markers } = before
      const producer = await before.producer()
      await before.addForBroker(producer, { events: [0, 1] })
      markers.holds = true
      await before.end(producer, committed)
      const after = await before.restart()
      await markers.release()
      t.equal(await after.state(), committed ? 'CompleteCommit' : 'CompleteAbort')
      t.equal(markers.sent.length, 2, 'the marker is resent')
      assertMatch(t, markers.sent[1]!, { ...markers.sent[0], coordinatorEpoch: 2 })
      t.strictSame(await after.end(producer, committed), { ...producer, producerEpoch: 1 })
    })
  }
  await t.test('completed', async (t) => {
    const before = new TestTransactions()
    const producer = await before.producer()
    await before.addForBroker(producer)
    await before.end(producer)
    await settle()
    const after = await before.restart()
    t.equal(await after.state(), 'CompleteCommit')
    t.equal(after.markers.sent.length, 1)
  })
})

t.test('a loaded but uncommitted prepare record waits for its commit', async (t) => {
  const before = new TestTransactions()
  const { log, markers } = before
  const producer = await before.producer()
  await before.addForBroker(producer)
  log.holdsCommits = true
  void before.end(producer)
  const after = await before.restart()
  t.strictSame(markers.sent, [])
  after.pacing.advance(COMMIT_TIMEOUT_MS)
  await settle()
  log.commit()
  await settle()
  t.equal(markers.sent.length, 1)
})

t.test('resigning fails pending requests and stops sending markers', async (t) => {
  await t.test('before anything is committed', async (t) => {
    const transactions = new TestTransactions()
    const { log } = transactions
    log.holdsCommits = true
    const init = new TrackedRequest(transactions.init())
    await settle()
    transactions.coordinator.onResignation(0)
    await settle()
    t.equal(init.response!.errorCode, NOT_COORDINATOR)
    t.equal((await transactions.init()).errorCode, NOT_COORDINATOR)
    t.equal((await transactions.describe()).errorCode, NOT_COORDINATOR)
    t.strictSame((await transactions.list()).transactionStates, [], 'no transactions are listed')
  })
  await t.test('before the prepare record is appended', async (t) => {
    const transactions = new TestTransactions()
    const { log, markers } = transactions
    const producer = await transactions.producer()
    await transactions.addForBroker(producer)
    log.holdsAppends = true
    const end = new TrackedRequest(transactions.end(producer))
    transactions.coordinator.onResignation(0)
    log.completeAppends()
    await settle()
    t.equal(end.response, NOT_COORDINATOR)
    t.strictSame(markers.sent, [])
  })
  await t.test('while markers are being sent', async (t) => {
    const transactions = new TestTransactions()
    const { log, markers, pacing } = transactions
    const producer = await transactions.producer()
    await transactions.addForBroker(producer, { events: [0, 1] })
    markers.holds = true
    markers.errors.set('events-1', NOT_ENOUGH_REPLICAS)
    await transactions.end(producer)
    const { length } = log.records
    transactions.coordinator.onResignation(0)
    await markers.release()
    pacing.advance(BACKOFF_MS)
    await settle()
    t.equal(markers.sent.length, 1)
    t.equal(log.records.length, length, 'completion is left to the new coordinator')
    transactions.coordinator.close()
    t.equal(pacing.pendingTimers + transactions.logical.pendingTimers, 0)
  })
})

t.test('requests during a slow load', async (t) => {
  const before = new TestTransactions()
  await before.producer()
  before.coordinator.close()
  const after = new TestTransactions({}, before.log)
  after.coordinator.onResignation(0)
  const read = before.log.read.bind(before.log)
  let resume = () => {}
  const gate = new Promise<void>((resolve) => {
    resume = resolve
  })
  Object.assign(before.log, {
    read: async (offset: number, maxBytes: number) => {
      await gate
      return read(offset, maxBytes)
    },
  })
  after.coordinator.onElection(0, 2, before.log)
  t.equal((await after.init()).errorCode, COORDINATOR_LOAD_IN_PROGRESS)
  t.equal((await after.list()).errorCode, COORDINATOR_LOAD_IN_PROGRESS)
  t.equal((await after.describe()).errorCode, COORDINATOR_LOAD_IN_PROGRESS)
  resume()
  await settle()
  t.equal(await after.state(), 'Empty')
})

t.test('a step of the wall clock does not move the transaction timeout', async (t) => {
  for (const stepMs of [-3_600_000, 3_600_000]) {
    const transactions = new TestTransactions()
    const producer = await transactions.producer()
    await transactions.addForBroker(producer)
    transactions.logical.stepWallTime(stepMs)
    await transactions.addForBroker(producer, { events: [5] })
    transactions.logical.advance(TIMEOUT_MS)
    await settle()
    t.equal(await transactions.state(), 'Ongoing')
    transactions.logical.advance(ABORT_INTERVAL_MS)
    await settle()
    t.equal(await transactions.state(), 'CompleteAbort')
  }
})
