import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
} from '../../support/requests/fixtures.ts'
import type { RequestOptions, Session } from '../../support/requests/session.ts'
import {
  type AddedPartitions,
  addBody,
  addPartitions,
  atEpoch,
  awaitCompleted,
  endTransaction,
  initBody,
  initProducer,
  onceCompleted,
  type Producer,
  producerOf,
} from '../../support/requests/transaction-requests.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** The transaction coordinator's APIs in every version: state transitions and errors. */
export const transactions: Script = {
  name: 'transactions',
  async run(t) {
    await createTopic(t, 'txn', 3)
    await beforeStateTopic(t)
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await createTopic(t, 'txn-other', 1)
    for (const version of versionsOf(ApiKey.FindCoordinator)) await find(t, version)
    for (const version of stable(ApiKey.InitProducerId)) await init(t, version)
    for (const version of stable(ApiKey.InitProducerId)) await initOngoing(t, version)
    for (const version of versionsOf(ApiKey.AddPartitionsToTxn)) {
      await (version >= 4 ? addBatched(t, version) : add(t, version))
    }
    for (const version of versionsOf(ApiKey.AddOffsetsToTxn)) await addOffsets(t, version)
    for (const version of versionsOf(ApiKey.EndTxn)) await end(t, version)
    for (const version of versionsOf(ApiKey.EndTxn)) await endAgain(t, version)
    await names(t)
  },
}

/** Version 6 of InitProducerId, for two-phase commit, isn't stable in Apache Kafka 4.4. */
const stable = (apiKey: number): number[] =>
  versionsOf(apiKey).filter((version) => apiKey !== ApiKey.InitProducerId || version <= 5)

/** Requests before the transaction state topic exists. Only FindCoordinator creates it. */
async function beforeStateTopic(t: Session): Promise<void> {
  const unknownProducer: Producer = { transactionalId: UNKNOWN_ID, producerId: 7, producerEpoch: 0 }
  const topics = [{ name: 'txn', partitions: [0] }]
  await t.request('before [NOT_COORDINATOR]', ApiKey.InitProducerId, 4, initBody(UNKNOWN_ID))
  await t.request(
    'before [NOT_COORDINATOR]',
    ApiKey.AddPartitionsToTxn,
    3,
    addBody(3, unknownProducer, topics),
  )
  await t.request('before [NOT_COORDINATOR]', ApiKey.AddOffsetsToTxn, 3, {
    ...unknownProducer,
    groupId: 'g',
  })
  await t.request('before [NOT_COORDINATOR]', ApiKey.EndTxn, 3, {
    ...unknownProducer,
    committed: true,
  })
  await t.request('before [NOT_COORDINATOR]', ApiKey.DescribeTransactions, 0, {
    transactionalIds: [UNKNOWN_ID],
  })
  await t.request('before', ApiKey.ListTransactions, 1, { stateFilters: [], producerIdFilters: [] })
}

async function find(t: Session, version: number): Promise<void> {
  const request = (label: string, keys: string[], keyType = 1, options: RequestOptions = {}) =>
    t.request(
      label,
      ApiKey.FindCoordinator,
      version,
      {
        ...(version < 4 ? { key: keys[0] } : { coordinatorKeys: keys }),
        ...(version >= 1 && { keyType }),
      },
      options,
    )
  if (version === 0) return void (await request('for a group', ['some']))
  await request('a transactional id', ['some'])
  await request('an empty id', [''])
  await request('an id with special characters', ['a b/ü\u0000'])
  await request('a long id', ['x'.repeat(5000)])
  if (version < 4) return
  await request('several ids', ['one', 'two', 'one', ''])
  await request('no ids', [])
}

async function init(t: Session, version: number): Promise<void> {
  const id = topicName('init', version)
  const request = (label: string, more: object = {}, options: RequestOptions = {}) =>
    t.request(label, ApiKey.InitProducerId, version, initBody(id, more), options)
  const first = producerOf(id, await request('a new id'))
  const second = producerOf(id, await request('repeated', { transactionTimeoutMs: 10_000 }))
  await request('an empty id [INVALID_REQUEST]', { transactionalId: '' })
  await request('no timeout [INVALID_TRANSACTION_TIMEOUT]', { transactionTimeoutMs: 0 })
  await request('a negative timeout [INVALID_TRANSACTION_TIMEOUT]', { transactionTimeoutMs: -1 })
  await request('the longest timeout [NONE]', { transactionTimeoutMs: 900_000 })
  await request('a timeout that is too long [INVALID_TRANSACTION_TIMEOUT]', {
    transactionTimeoutMs: 900_001,
  })
  await t.request('begun', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  if (version < 3) return
  const { producerId } = first
  await request('a previous epoch [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]', {
    producerId,
    producerEpoch: second.producerEpoch - 1,
  })
  const current = producerOf(id, await request('reinitialized'))
  const bumped = await request('with the current epoch', atEpoch(current, current.producerEpoch))
  await request('retried [NONE]', atEpoch(current, current.producerEpoch))
  await request('with the bumped epoch', atEpoch(current, bumped.producerEpoch))
  await request(
    'the first again [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]',
    atEpoch(current, current.producerEpoch),
  )
  await request('a future epoch [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]', {
    producerId,
    producerEpoch: 1000,
  })
  await request('an epoch without a producer id [INVALID_REQUEST]', {
    producerId: -1,
    producerEpoch: 3,
  })
  await request('a producer id without an epoch [INVALID_REQUEST]', {
    producerId,
    producerEpoch: -1,
  })
  await request('a negative epoch [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]', {
    producerId,
    producerEpoch: -2,
  })
  await request('a negative producer id [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]', {
    producerId: -2,
    producerEpoch: 0,
  })
  await request('another producer id [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]', {
    producerId: producerId + 500,
    producerEpoch: 0,
  })
  const newId = { transactionalId: `${id}-new` }
  await request('a new id with a producer id and epoch', {
    ...newId,
    producerId: 500,
    producerEpoch: 7,
  })
  await request('the new id again [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]', {
    ...newId,
    producerId: 500,
    producerEpoch: 7,
  })
  await t.request('final state', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
}

/** InitProducerId aborts an ongoing transaction. */
async function initOngoing(t: Session, version: number): Promise<void> {
  const id = topicName('ongoing', version)
  const producer = await initProducer(t, id)
  const topics = [{ name: 'txn', partitions: [0, 2] }]
  const request = (label: string, more: object = {}) =>
    t.request(label, ApiKey.InitProducerId, version, initBody(id, more), onceCompleted)
  await addPartitions(t, producer, topics)
  await request('during a transaction')
  await t.request('a fenced producer [PRODUCER_FENCED]', ApiKey.EndTxn, 4, {
    ...producer,
    committed: true,
  })
  await t.request('a fenced producer [PRODUCER_FENCED]', ApiKey.EndTxn, 5, {
    ...producer,
    committed: true,
  })
  await t.request(
    'a fenced producer [PRODUCER_FENCED]',
    ApiKey.AddPartitionsToTxn,
    3,
    addBody(3, producer, topics),
  )
  await t.request('a fenced producer [PRODUCER_FENCED]', ApiKey.AddOffsetsToTxn, 3, {
    ...producer,
    groupId: 'g',
  })
  await t.request('aborted', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  if (version < 3) return
  const next = await initProducer(t, id)
  await addPartitions(t, next, topics)
  await request("during the producer's own transaction", atEpoch(next, next.producerEpoch))
  await t.request('after the abort', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  await request(
    'the fenced producer [INVALID_PRODUCER_EPOCH, v4+ PRODUCER_FENCED]',
    atEpoch(producer, producer.producerEpoch),
  )
}

async function add(t: Session, version: number): Promise<void> {
  const id = topicName('add', version)
  const producer = await initProducer(t, id)
  const request = (label: string, topics: readonly AddedPartitions[], more: object = {}) =>
    t.request(
      label,
      ApiKey.AddPartitionsToTxn,
      version,
      addBody(version, { ...producer, ...more }, topics),
      { unordered: true },
    )
  const one = [{ name: 'txn', partitions: [0] }]
  await request('an empty request', [])
  await request('a topic without partitions', [{ name: 'txn', partitions: [] }])
  await request('one', one)
  await request('the same', one)
  await request('more', [
    { name: 'txn-other', partitions: [0] },
    { name: 'txn', partitions: [1, 0] },
  ])
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION and OPERATION_NOT_ATTEMPTED]', [
    { name: 'txn', partitions: [0, 9] },
  ])
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION and OPERATION_NOT_ATTEMPTED]', [
    { name: 'txn-no', partitions: [0] },
    { name: 'txn', partitions: [2] },
  ])
  await request('a bad topic [UNKNOWN_TOPIC_OR_PARTITION]', [{ name: 'a b', partitions: [0] }])
  await request('a negative partition [UNKNOWN_TOPIC_OR_PARTITION]', [
    { name: 'txn', partitions: [-1] },
  ])
  await request('an internal topic [TOPIC_AUTHORIZATION_FAILED]', [
    { name: '__consumer_offsets', partitions: [1] },
  ])
  await t.request(
    'added',
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: [id] },
    {
      unordered: true,
    },
  )
  await invalidProducers(producer, (label, more) => request(label, one, more))
  await request(
    'an unknown topic and a wrong epoch [UNKNOWN_TOPIC_OR_PARTITION]',
    [{ name: 'txn-no', partitions: [0] }],
    {
      producerEpoch: 77,
    },
  )
  await endTransaction(t, producer, true)
  await request('after the transaction', one)
}

/** Sends a request with each kind of invalid producer identity. */
async function invalidProducers(
  producer: Producer,
  request: (label: string, more: Partial<Producer>) => Promise<unknown>,
): Promise<void> {
  const { producerId, producerEpoch } = producer
  await request('a future epoch [INVALID_PRODUCER_EPOCH, v2+ PRODUCER_FENCED]', {
    producerEpoch: producerEpoch + 1,
  })
  await request('a previous epoch [INVALID_PRODUCER_EPOCH, v2+ PRODUCER_FENCED]', {
    producerEpoch: producerEpoch - 1,
  })
  await request('another producer [INVALID_PRODUCER_ID_MAPPING]', { producerId: producerId + 1000 })
  await request('no producer [INVALID_PRODUCER_ID_MAPPING]', { producerId: -1, producerEpoch: -1 })
  await request('an unknown transactional id [INVALID_PRODUCER_ID_MAPPING]', {
    transactionalId: UNKNOWN_ID,
  })
  await request('an empty transactional id [INVALID_REQUEST]', { transactionalId: '' })
}

/** From version 4, brokers send this request, and can batch several transactions. */
async function addBatched(t: Session, version: number): Promise<void> {
  const ids = [topicName('batched-a', version), topicName('batched-b', version)]
  const [a, b] = [await initProducer(t, ids[0]!), await initProducer(t, ids[1]!)]
  const one = [{ name: 'txn', partitions: [0] }]
  const request = (label: string, ...all: readonly object[]) =>
    t.request(
      label,
      ApiKey.AddPartitionsToTxn,
      version,
      { transactions: all.map((each) => ({ topics: one, ...each })) },
      { unordered: true },
    )
  await t.request(
    'nothing [SILENCE]',
    ApiKey.AddPartitionsToTxn,
    version,
    { transactions: [] },
    {
      on: 'nothing',
      timeoutMs: 2_000,
      deviation: 'unanswered-requests',
    },
  )
  await request('no topics', { ...a, topics: [] })
  await request('verified before it is added [TRANSACTION_ABORTABLE]', { ...a, verifyOnly: true })
  await request('two', a, b)
  await request('verified', { ...a, verifyOnly: true }, { ...b, verifyOnly: true })
  const more = [{ name: 'txn', partitions: [1, 0] }]
  await request('one of two verified [TRANSACTION_ABORTABLE]', {
    ...a,
    verifyOnly: true,
    topics: more,
  })
  await request('one verified, one added', { ...a, verifyOnly: true }, { ...b, topics: more })
  const unknown = [
    { name: 'txn-no', partitions: [0] },
    { name: 'txn', partitions: [2] },
  ]
  await request(
    'an unknown topic [UNKNOWN_TOPIC_OR_PARTITION and OPERATION_NOT_ATTEMPTED]',
    { ...a, topics: unknown },
    { ...b, topics: more },
  )
  await request(
    'an unknown topic, verified [UNKNOWN_TOPIC_OR_PARTITION and OPERATION_NOT_ATTEMPTED]',
    { ...a, topics: unknown, verifyOnly: true },
  )
  for (const verifyOnly of [false, true]) {
    await invalidProducers(a, (label, more) =>
      request(`${label}${verifyOnly ? ', verified' : ''}`, { ...a, ...more, verifyOnly }),
    )
  }
  await request('one of two fenced [PRODUCER_FENCED]', atEpoch(a, 77), b)
  await t.request(
    'added',
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: ids },
    {
      unordered: true,
    },
  )
  await endTransaction(t, a, true)
  await endTransaction(t, b, false)
  await request(
    'verified after the transaction [TRANSACTION_ABORTABLE]',
    { ...a, verifyOnly: true },
    { ...b, verifyOnly: true },
  )
  await request('after the transaction', a)
  await endTransaction(t, a, false)
}

async function addOffsets(t: Session, version: number): Promise<void> {
  const id = topicName('offsets', version)
  const producer = await initProducer(t, id)
  const groupId = topicName('group', version)
  const request = (label: string, more: object = {}) =>
    t.request(label, ApiKey.AddOffsetsToTxn, version, { ...producer, groupId, ...more })
  await request('a group')
  await request('repeated')
  await request('another', { groupId: 'another group/ü' })
  await request('an empty id', { groupId: '' })
  await invalidProducers(producer, request)
  await t.request(
    'added',
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: [id] },
    {
      unordered: true,
    },
  )
  await endTransaction(t, producer, true)
}

async function end(t: Session, version: number): Promise<void> {
  for (const committed of [true, false]) {
    const [action, opposite] = committed ? ['commit', 'abort'] : ['abort', 'commit']
    const id = topicName(action, version)
    let producer = await initProducer(t, id)
    const request = async (label: string, more: object = {}) => {
      const body = { ...producer, committed, ...more }
      const response = await t.request(label, ApiKey.EndTxn, version, body, onceCompleted)
      // From version 5, the producer continues with the epoch from the response.
      if (version >= 5 && response.errorCode === 0) {
        producer = producerOf(producer.transactionalId, response)
      }
    }
    await invalidProducers(producer, (label, more) => request(`${action}, ${label}`, more))
    await request(
      committed
        ? 'commit without a transaction [INVALID_TXN_STATE]'
        : 'abort without a transaction [INVALID_TXN_STATE, v5+ NONE]',
    )
    await addPartitions(t, producer, [{ name: 'txn', partitions: [0] }])
    await invalidProducers(producer, (label, more) =>
      request(`${action} during a transaction, ${label}`, more),
    )
    const before = producer
    await request(action)
    await awaitCompleted(t, id)
    await request(`${action} with the previous epoch`, before)
    await request(`${opposite} with the previous epoch [INVALID_TXN_STATE]`, {
      ...before,
      committed: !committed,
    })
    await request(`${action} again`)
    await request(`${opposite} after ${action}`, { committed: !committed })
    await awaitCompleted(t, id)
    await t.request(`after ${action}`, ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  }
}

/** Consecutive transactions of one producer, which share an epoch before version 5. */
async function endAgain(t: Session, version: number): Promise<void> {
  const id = topicName('next', version)
  let producer = await initProducer(t, id)
  for (const committed of [true, false, false, true]) {
    await addPartitions(t, producer, [{ name: 'txn', partitions: [1] }])
    const body = { ...producer, committed }
    const response = await t.request('the next transaction', ApiKey.EndTxn, version, body)
    await t.request('retried [NONE]', ApiKey.EndTxn, version, body, onceCompleted)
    await awaitCompleted(t, id)
    if (version >= 5) producer = producerOf(id, response)
    await t.request('ended', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  }
  await t.request('reinitialized', ApiKey.InitProducerId, 5, initBody(id))
}

/** Any non-empty string is a valid transactional id. */
async function names(t: Session): Promise<void> {
  const odd = ['a b', ' ', 'ünï/cødé 🎉', '../..', 'a\nb\u0000c', 'x'.repeat(3000), '__', '-1']
  for (const id of odd) {
    const label = JSON.stringify(id.slice(0, 20))
    const response = await t.request(label, ApiKey.InitProducerId, 5, initBody(id))
    const producer = producerOf(id, response)
    const topics = [{ name: 'txn', partitions: [0] }]
    await t.request(label, ApiKey.AddPartitionsToTxn, 3, addBody(3, producer, topics))
    await t.request(label, ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
    await t.request(label, ApiKey.EndTxn, 4, { ...producer, committed: true })
    await awaitCompleted(t, id)
  }
  await t.request(
    'all',
    ApiKey.ListTransactions,
    0,
    { stateFilters: [], producerIdFilters: [] },
    {
      unordered: true,
    },
  )
}
