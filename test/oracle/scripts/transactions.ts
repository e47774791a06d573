import { ApiKey } from '../../../src/protocol/api-keys.js'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
} from '../../support/requests/fixtures.js'
import type { RequestOptions, Session } from '../../support/requests/session.js'
import {
  type Added,
  addBody,
  addQuietly,
  atEpoch,
  completed,
  endQuietly,
  initBody,
  initProducer,
  onceCompleted,
  type Producer,
  producerOf,
} from '../../support/requests/transaction-requests.js'
import { type Script, topicName, versionsOf } from '../script.js'

/** What a transaction's coordinator answers, in every version: its states and each refusal. */
export const transactions: Script = {
  name: 'transactions',
  async run(t) {
    await beforeThereIsOne(t)
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await createTopic(t, 'txn', 3)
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

/** Their topic is created when somebody looks for a coordinator, and not before. */
async function beforeThereIsOne(t: Session): Promise<void> {
  const nobody: Producer = { transactionalId: 'nobody', producerId: 7, producerEpoch: 0 }
  const topics = [{ name: 'txn', partitions: [0] }]
  await t.request('before', ApiKey.InitProducerId, 4, initBody('nobody'))
  await t.request('before', ApiKey.AddPartitionsToTxn, 3, addBody(3, nobody, topics))
  await t.request('before', ApiKey.AddOffsetsToTxn, 3, { ...nobody, groupId: 'g' })
  await t.request('before', ApiKey.EndTxn, 3, { ...nobody, committed: true })
  await t.request('before', ApiKey.DescribeTransactions, 0, { transactionalIds: ['nobody'] })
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
  if (version === 0) return void (await request('of a group', ['some']))
  await request('of a transactional id', ['some'])
  await request('of an empty one', [''])
  await request('of an odd one', ['a b/ü\u0000'])
  await request('of a long one', ['x'.repeat(5000)])
  if (version < 4) return
  await request('of several', ['one', 'two', 'one', ''])
  await request('of none', [])
}

async function init(t: Session, version: number): Promise<void> {
  const id = topicName('init', version)
  const request = (label: string, more: object = {}, options: RequestOptions = {}) =>
    t.request(label, ApiKey.InitProducerId, version, initBody(id, more), options)
  const first = producerOf(id, await request('a new one'))
  const second = producerOf(id, await request('it again', { transactionTimeoutMs: 10_000 }))
  await request('an empty one', { transactionalId: '' })
  await request('no timeout', { transactionTimeoutMs: 0 })
  await request('a negative timeout', { transactionTimeoutMs: -1 })
  await request('the longest timeout', { transactionTimeoutMs: 900_000 })
  await request('a timeout that is too long', { transactionTimeoutMs: 900_001 })
  await t.request('begun', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  if (version < 3) return
  const { producerId } = first
  await request('an epoch of before', { producerId, producerEpoch: second.producerEpoch - 1 })
  const current = producerOf(id, await request('it begins anew'))
  const bumped = await request('with its epoch', atEpoch(current, current.producerEpoch))
  await request('the same again', atEpoch(current, current.producerEpoch))
  await request('with the next', atEpoch(current, bumped.producerEpoch))
  await request('the first again', atEpoch(current, current.producerEpoch))
  await request('an epoch to come', { producerId, producerEpoch: 1000 })
  await request('an epoch alone', { producerId: -1, producerEpoch: 3 })
  await request('a producer alone', { producerId, producerEpoch: -1 })
  await request('a negative epoch', { producerId, producerEpoch: -2 })
  await request('a negative producer', { producerId: -2, producerEpoch: 0 })
  await request("another's producer", { producerId: producerId + 500, producerEpoch: 0 })
  const newId = { transactionalId: `${id}-new` }
  await request('a new one that knows its producer', {
    ...newId,
    producerId: 500,
    producerEpoch: 7,
  })
  await request('that again', { ...newId, producerId: 500, producerEpoch: 7 })
  await t.request('after all that', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
}

/** Who begins while a transaction is going on ends it. */
async function initOngoing(t: Session, version: number): Promise<void> {
  const id = topicName('ongoing', version)
  const producer = await initProducer(t, id)
  const topics = [{ name: 'txn', partitions: [0, 2] }]
  const request = (label: string, more: object = {}) =>
    t.request(label, ApiKey.InitProducerId, version, initBody(id, more), onceCompleted)
  await addQuietly(t, producer, topics)
  await request('one that goes on')
  await t.request('it was fenced', ApiKey.EndTxn, 4, { ...producer, committed: true })
  await t.request('it was fenced', ApiKey.EndTxn, 5, { ...producer, committed: true })
  await t.request('it was fenced', ApiKey.AddPartitionsToTxn, 3, addBody(3, producer, topics))
  await t.request('it was fenced', ApiKey.AddOffsetsToTxn, 3, { ...producer, groupId: 'g' })
  await t.request('aborted', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  if (version < 3) return
  const next = await initProducer(t, id)
  await addQuietly(t, next, topics)
  await request('its own that goes on', atEpoch(next, next.producerEpoch))
  await t.request('it was ended', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  await request('the fenced one', atEpoch(producer, producer.producerEpoch))
}

async function add(t: Session, version: number): Promise<void> {
  const id = topicName('add', version)
  const producer = await initProducer(t, id)
  const request = (label: string, topics: readonly Added[], more: object = {}) =>
    t.request(
      label,
      ApiKey.AddPartitionsToTxn,
      version,
      addBody(version, { ...producer, ...more }, topics),
      { unordered: true },
    )
  const one = [{ name: 'txn', partitions: [0] }]
  await request('nothing', [])
  await request('a topic without partitions', [{ name: 'txn', partitions: [] }])
  await request('one', one)
  await request('the same', one)
  await request('more', [
    { name: 'txn-other', partitions: [0] },
    { name: 'txn', partitions: [1, 0] },
  ])
  await request('an unknown partition', [{ name: 'txn', partitions: [0, 9] }])
  await request('an unknown topic', [
    { name: 'txn-no', partitions: [0] },
    { name: 'txn', partitions: [2] },
  ])
  await request('a bad topic', [{ name: 'a b', partitions: [0] }])
  await request('a negative partition', [{ name: 'txn', partitions: [-1] }])
  await request('a topic of the broker', [{ name: '__consumer_offsets', partitions: [1] }])
  await t.request(
    'added',
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: [id] },
    {
      unordered: true,
    },
  )
  await refusedProducers(producer, (label, more) => request(label, one, more))
  await request('an unknown topic of an old epoch', [{ name: 'txn-no', partitions: [0] }], {
    producerEpoch: 77,
  })
  await endQuietly(t, producer, true)
  await request('after the end', one)
}

/** Producers that no request of a transaction is taken from. */
async function refusedProducers(
  producer: Producer,
  request: (label: string, more: Partial<Producer>) => Promise<unknown>,
): Promise<void> {
  const { producerId, producerEpoch } = producer
  await request('an epoch to come', { producerEpoch: producerEpoch + 1 })
  await request('an epoch of before', { producerEpoch: producerEpoch - 1 })
  await request('another producer', { producerId: producerId + 1000 })
  await request('no producer', { producerId: -1, producerEpoch: -1 })
  await request('an unknown transactional id', { transactionalId: 'nobody' })
  await request('an empty transactional id', { transactionalId: '' })
}

/** From version 4 on it is brokers that ask, for several transactions at once. */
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
    'nothing',
    ApiKey.AddPartitionsToTxn,
    version,
    { transactions: [] },
    {
      on: 'nothing',
      timeoutMs: 2_000,
      deviation: 'unanswered-requests',
    },
  )
  await request('none of it', { ...a, topics: [] })
  await request('verified before it is there', { ...a, verifyOnly: true })
  await request('two', a, b)
  await request('verified', { ...a, verifyOnly: true }, { ...b, verifyOnly: true })
  const more = [{ name: 'txn', partitions: [1, 0] }]
  await request('one of two verified', { ...a, verifyOnly: true, topics: more })
  await request('one verified, one added', { ...a, verifyOnly: true }, { ...b, topics: more })
  const unknown = [
    { name: 'txn-no', partitions: [0] },
    { name: 'txn', partitions: [2] },
  ]
  await request('an unknown topic', { ...a, topics: unknown }, { ...b, topics: more })
  await request('an unknown topic, verified', { ...a, topics: unknown, verifyOnly: true })
  for (const verifyOnly of [false, true]) {
    await refusedProducers(a, (label, more) =>
      request(`${label}${verifyOnly ? ', verified' : ''}`, { ...a, ...more, verifyOnly }),
    )
  }
  await request('one of two fenced', atEpoch(a, 77), b)
  await t.request(
    'added',
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: ids },
    {
      unordered: true,
    },
  )
  await endQuietly(t, a, true)
  await endQuietly(t, b, false)
  await request('verified after the end', { ...a, verifyOnly: true }, { ...b, verifyOnly: true })
  await request('after the end', a)
  await endQuietly(t, a, false)
}

async function addOffsets(t: Session, version: number): Promise<void> {
  const id = topicName('offsets', version)
  const producer = await initProducer(t, id)
  const groupId = topicName('group', version)
  const request = (label: string, more: object = {}) =>
    t.request(label, ApiKey.AddOffsetsToTxn, version, { ...producer, groupId, ...more })
  await request('a group')
  await request('it again')
  await request('another', { groupId: 'another group/ü' })
  await request('an empty one', { groupId: '' })
  await refusedProducers(producer, request)
  await t.request(
    'added',
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: [id] },
    {
      unordered: true,
    },
  )
  await endQuietly(t, producer, true)
}

async function end(t: Session, version: number): Promise<void> {
  for (const committed of [true, false]) {
    const [how, opposite] = committed ? ['commit', 'abort'] : ['abort', 'commit']
    const id = topicName(how, version)
    let producer = await initProducer(t, id)
    const request = async (label: string, more: object = {}) => {
      const body = { ...producer, committed, ...more }
      const response = await t.request(label, ApiKey.EndTxn, version, body, onceCompleted)
      // From version 5 on a producer goes on with the epoch that it is given.
      if (version >= 5 && response.errorCode === 0) {
        producer = producerOf(producer.transactionalId, response)
      }
    }
    await request(`${how} of nothing`)
    await refusedProducers(producer, (label, more) => request(`${how}, ${label}`, more))
    await addQuietly(t, producer, [{ name: 'txn', partitions: [0] }])
    await refusedProducers(producer, (label, more) => request(`${how} with one, ${label}`, more))
    const before = producer
    await request(how)
    await completed(t, id)
    await request(`${how} by the epoch of before`, before)
    await request(`${opposite} by the epoch of before`, { ...before, committed: !committed })
    await request(`${how} again`)
    await request(`${opposite} after ${how}`, { committed: !committed })
    await completed(t, id)
    await t.request(`after ${how}`, ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  }
}

/** The next transaction of a producer, which old versions begin with the same epoch. */
async function endAgain(t: Session, version: number): Promise<void> {
  const id = topicName('next', version)
  let producer = await initProducer(t, id)
  for (const committed of [true, false, false, true]) {
    await addQuietly(t, producer, [{ name: 'txn', partitions: [1] }])
    const body = { ...producer, committed }
    const response = await t.request('one more', ApiKey.EndTxn, version, body)
    await t.request('its retry', ApiKey.EndTxn, version, body, onceCompleted)
    await completed(t, id)
    if (version >= 5) producer = producerOf(id, response)
    await t.request('ended', ApiKey.DescribeTransactions, 0, { transactionalIds: [id] })
  }
  await t.request('it begins anew', ApiKey.InitProducerId, 5, initBody(id))
}

/** Transactional ids may be anything but empty. */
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
    await completed(t, id)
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
