import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  batchOf,
  createTopic,
  ONE_SEGMENT,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  atEpoch,
  endTransaction,
  initProducer,
  type Producer,
  produceBody,
  type Topic,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** WriteTxnMarkers sent directly by a client, and DescribeProducers. */
export const transactionMarkers: Script = {
  name: 'transaction-markers',
  config: WITHOUT_RETENTION,
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    for (const version of versionsOf(ApiKey.WriteTxnMarkers)) {
      await markers(t, version)
      await markersAgain(t, version)
      await invalidRequests(t, version)
    }
    for (const transactionVersion of [0, 1, 2, 3]) await versions(t, transactionVersion)
    await offsetsMarked(t)
    await producers(t)
  },
}

interface Marker {
  readonly producerId: number
  readonly producerEpoch: number
  readonly transactionResult?: boolean
  readonly coordinatorEpoch?: number
  readonly transactionVersion?: number
  readonly topics: readonly { readonly name: string; readonly partitionIndexes: number[] }[]
}

const markerBody = (...markers: readonly Marker[]): object => ({
  markers: markers.map((each) => ({ transactionResult: false, coordinatorEpoch: 0, ...each })),
})

/** Adds the partitions 0 and 1 of a topic and writes to both. */
async function begin(t: Session, topic: Topic, producer: Producer): Promise<void> {
  await addPartitions(t, producer, [{ name: topic.name, partitions: [0, 1] }])
  for (const index of [0, 1]) {
    const batch = transactionalBatch(producer, 0)
    const { transactionalId } = producer
    await t.requestUnrecorded(
      ApiKey.Produce,
      11,
      produceBody(11, topic, batch, { transactionalId }, index),
    )
  }
}

const describeBody = (name: string, partitionIndexes: number[]): object => ({
  topics: [{ name, partitionIndexes }],
})

async function markers(t: Session, version: number): Promise<void> {
  const name = topicName('marked', version)
  const topic = { name, topicId: await createTopic(t, name, 3, ONE_SEGMENT) }
  const producer = await initProducer(t, name)
  await begin(t, topic, producer)
  const request = (label: string, ...all: readonly Marker[]) =>
    t.request(label, ApiKey.WriteTxnMarkers, version, markerBody(...all), { unordered: true })
  const describeProducers = (label: string) =>
    t.request(label, ApiKey.DescribeProducers, 0, describeBody(name, [0, 1, 2]), {
      unordered: true,
    })
  await describeProducers('begun')
  const to = (...partitionIndexes: number[]) => ({ topics: [{ name, partitionIndexes }] })
  await request('abort on one partition', { ...producer, ...to(0) })
  await describeProducers('one aborted')
  await request('repeated abort', { ...producer, ...to(0) })
  await request('commit on both partitions', { ...producer, transactionResult: true, ...to(0, 1) })
  await describeProducers('both ended')
  await request('a newer epoch', { ...atEpoch(producer, 5), ...to(0) })
  await describeProducers('a newer epoch')
  await request('an older epoch [INVALID_PRODUCER_EPOCH]', { ...atEpoch(producer, 3), ...to(0) })
  await request('a newer coordinator', {
    ...atEpoch(producer, 5),
    coordinatorEpoch: 4,
    ...to(0),
  })
  await describeProducers('a newer coordinator')
  await request('an older coordinator [TRANSACTION_COORDINATOR_FENCED]', {
    ...atEpoch(producer, 5),
    coordinatorEpoch: 3,
    ...to(0),
  })
  await request('a partition without a transaction', { ...producer, ...to(2) })
  await describeProducers('a partition without a transaction')
  const unknownProducer = { producerId: producer.producerId + 1000, producerEpoch: 3 }
  await request('an unknown producer', { ...unknownProducer, ...to(1, 2) })
  await describeProducers('an unknown producer')
  const all = [{}, { partition: 1 }, { partition: 2 }]
  const body = fetchBody(12, { topic: name }, all, { isolationLevel: 1 })
  await t.request('all partitions', ApiKey.Fetch, 12, body)
}

/** The coordinator writes its own markers after a manual one with the opposite result. */
async function markersAgain(t: Session, version: number): Promise<void> {
  for (const committed of [true, false]) {
    const name = topicName(committed ? 'again-commit' : 'again-abort', version)
    const topic = { name, topicId: await createTopic(t, name, 2, ONE_SEGMENT) }
    const producer = await initProducer(t, name)
    await begin(t, topic, producer)
    const to = { topics: [{ name, partitionIndexes: [1] }] }
    const marker = markerBody({ ...producer, transactionResult: !committed, ...to })
    await t.request('a manual marker', ApiKey.WriteTxnMarkers, version, marker)
    await endTransaction(t, producer, committed)
    const describeProducers = describeBody(name, [0, 1])
    await t.request('after both markers', ApiKey.DescribeProducers, 0, describeProducers, {
      unordered: true,
    })
    const body = fetchBody(12, { topic: name }, [{}, { partition: 1 }], { isolationLevel: 1 })
    await t.request('after both markers', ApiKey.Fetch, 12, body)
  }
}

async function invalidRequests(t: Session, version: number): Promise<void> {
  const name = topicName('refused', version)
  const topic = { name, topicId: await createTopic(t, name, 2) }
  const producer = await initProducer(t, name)
  await begin(t, topic, producer)
  const request = (label: string, ...all: readonly Marker[]) =>
    t.request(label, ApiKey.WriteTxnMarkers, version, markerBody(...all), { unordered: true })
  const to = (name: string, ...partitionIndexes: number[]) => ({
    topics: [{ name, partitionIndexes }],
  })
  await request('to an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', {
    ...producer,
    ...to(name, 9),
  })
  await request('to an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', {
    ...producer,
    ...to(`${name}-no`, 0),
  })
  await request('to a bad topic [UNKNOWN_TOPIC_OR_PARTITION]', { ...producer, ...to('a b', 0) })
  await request('to one known and one unknown [UNKNOWN_TOPIC_OR_PARTITION]', {
    ...producer,
    ...to(name, 0, 9),
  })
  await request('to no partition', { ...producer, ...to(name) })
  await request('to no topic', { ...producer, topics: [] })
  await request('to the transaction state topic', { ...producer, ...to('__transaction_state', 0) })
  await request('a negative epoch [ANY_ERROR]', { ...atEpoch(producer, -1), ...to(name, 1) })
  await request('a negative producer id [ANY_ERROR]', {
    producerId: -1,
    producerEpoch: 0,
    ...to(name, 1),
  })
  await request('a negative coordinator epoch', {
    ...producer,
    coordinatorEpoch: -1,
    ...to(name, 1),
  })
  const stale = await initProducer(t, `${name}-other`)
  const other = await initProducer(t, `${name}-other`)
  await begin(t, topic, other)
  const both = { transactionResult: true, ...to(name, 0, 1) }
  await request('two producers', { ...producer, ...both }, { ...other, ...both })
  await request(
    'two producers, one with a stale epoch [INVALID_PRODUCER_EPOCH]',
    { ...producer, ...both },
    { ...stale, ...both },
  )
  await t.request('final state', ApiKey.DescribeProducers, 0, describeBody(name, [0, 1]), {
    unordered: true,
  })
}

/** Version 2 of the request specifies the marker's transaction version. */
async function versions(t: Session, transactionVersion: number): Promise<void> {
  const name = topicName('version', transactionVersion)
  const topic = { name, topicId: await createTopic(t, name, 2) }
  const producer = await initProducer(t, name)
  await begin(t, topic, producer)
  const request = async (label: string, more: object) => {
    const to = { topics: [{ name, partitionIndexes: [0] }] }
    const marker = markerBody({ ...producer, transactionVersion, ...to, ...more })
    await t.request(label, ApiKey.WriteTxnMarkers, 2, marker)
    await t.request(label, ApiKey.DescribeProducers, 0, describeBody(name, [0]))
  }
  await request('the same epoch', {})
  await request('the next epoch', { producerEpoch: 1 })
  await request('the next epoch again', { producerEpoch: 1 })
  await request('the previous epoch', {})
  await request('a later epoch', { producerEpoch: 2, transactionResult: true })
}

/** Manual markers for transactional offset commits. */
async function offsetsMarked(t: Session): Promise<void> {
  const groupId = 'marked-group'
  await createTopic(t, 'marked-offsets')
  const producer = await initProducer(t, groupId)
  await t.requestUnrecorded(ApiKey.AddOffsetsToTxn, 3, { ...producer, groupId })
  const { transactionStates } = await t.requestUnrecorded(ApiKey.DescribeTransactions, 0, {
    transactionalIds: [groupId],
  })
  const [{ topic: name, partitions: partitionIndexes }] = transactionStates[0].topics
  const commit = (committedOffset: bigint) => ({
    ...producer,
    groupId,
    generationId: -1,
    memberId: '',
    topics: [
      {
        name: 'marked-offsets',
        partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }],
      },
    ],
  })
  for (const transactionResult of [true, false]) {
    await t.request('commit', ApiKey.TxnOffsetCommit, 3, commit(transactionResult ? 5n : 6n))
    const marker = { ...producer, transactionResult, topics: [{ name, partitionIndexes }] }
    await t.request('for a group', ApiKey.WriteTxnMarkers, 1, markerBody(marker))
    await t.request('for a group', ApiKey.OffsetFetch, 8, {
      groups: [{ groupId, topics: null }],
      requireStable: true,
    })
  }
  await endTransaction(t, producer, false)
}

async function producers(t: Session): Promise<void> {
  const name = 'producers'
  const topic = { name, topicId: await createTopic(t, name, 3) }
  const request = (label: string, body: object) =>
    t.request(label, ApiKey.DescribeProducers, 0, body, { unordered: true })
  await request('no producers', describeBody(name, [0]))
  await produceTo(t, name, batchOf(['x']))
  await request('a non-idempotent producer', describeBody(name, [0]))
  const init = { transactionalId: null, transactionTimeoutMs: 1000 }
  const { producerId } = await t.requestUnrecorded(ApiKey.InitProducerId, 4, init)
  await produceTo(t, name, batchOf(['x', 'y'], { producerId, producerEpoch: 0, baseSequence: 0 }))
  await request('an idempotent producer', describeBody(name, [0]))
  await produceTo(t, name, batchOf(['z'], { producerId, producerEpoch: 3, baseSequence: 0 }))
  await request('its next epoch', describeBody(name, [0]))
  const producer = await initProducer(t, name)
  await begin(t, topic, producer)
  await request('a transactional producer', describeBody(name, [0, 1]))
  await endTransaction(t, producer, true)
  await request('after its transaction', describeBody(name, [0, 1]))
  await addPartitions(t, producer, [{ name, partitions: [2] }])
  await endTransaction(t, producer, true)
  await request('a transaction without records', describeBody(name, [0, 1, 2]))
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', describeBody(name, [0, 9, -1]))
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', describeBody('producers-no', [0]))
  await request('a bad topic [INVALID_TOPIC_EXCEPTION]', describeBody('a b', [0]))
  await request('an empty topic [INVALID_TOPIC_EXCEPTION]', describeBody('', [0]))
  await request('no partition', describeBody(name, []))
  await request('an empty request', { topics: [] })
}
