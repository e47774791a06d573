import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { TimestampType } from '../../../src/protocol/records/index.ts'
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
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  atEpoch,
  awaitCompleted,
  endTransaction,
  initProducer,
  type Producer,
  produceBody,
  type Topic,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'

/** Edge cases of transactions: invalid batches, deleted records, topic configs and epoch exhaustion. */
export const transactionalEdges: Script = {
  name: 'transactional-edges',
  config: WITHOUT_RETENTION,
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    for (const version of [11, 12, 13]) await invalidRequests(t, version)
    for (const version of [11, 12]) await afterRejection(t, version)
    for (const version of [11, 12]) await deleted(t, version)
    await waitForMinBytes(t)
    await topicSettings(t)
    for (const transactionVersion of [0, 2]) await lastEpochs(t, transactionVersion)
    await markersOfOffsets(t)
    await sharedPartition(t)
  },
}

async function topicOf(
  t: Session,
  name: string,
  partitions = 1,
  configs: Readonly<Record<string, string>> = {},
): Promise<Topic> {
  return { name, topicId: await createTopic(t, name, partitions, configs) }
}

/** Adds partitions to the transaction, unless this version of Produce does so implicitly. */
async function addIfNeeded(
  t: Session,
  version: number,
  producer: Producer,
  { name }: Topic,
  partitions: number[] = [0],
): Promise<void> {
  if (version < 12) await addPartitions(t, producer, [{ name, partitions }])
}

function writerOf(t: Session, version: number, topic: Topic) {
  return (label: string, records: Buffer, more: object = {}, options: RequestOptions = {}) => {
    const body = produceBody(version, topic, records, more)
    return t.request(label, ApiKey.Produce, version, body, options)
  }
}

/** Invalid Produce requests and batches from a transactional producer. */
async function invalidRequests(t: Session, version: number): Promise<void> {
  const topic = await topicOf(t, `edges-refused-v${version}`, 1, { 'max.message.bytes': '300' })
  const write = writerOf(t, version, topic)
  const id = `${topic.name}-id`
  const producer = await initProducer(t, id)
  const txn = { transactionalId: id }
  const batch = () => transactionalBatch(producer, 0)
  await write('acks 2 [TRANSACTION_ABORTABLE, v12+ INVALID_REQUIRED_ACKS]', batch(), {
    ...txn,
    acks: 2,
  })
  await write('acks -2 [TRANSACTION_ABORTABLE, v12+ INVALID_REQUIRED_ACKS]', batch(), {
    ...txn,
    acks: -2,
  })
  await addIfNeeded(t, version, producer, topic)
  await write('acks 2 in a transaction [INVALID_REQUIRED_ACKS]', batch(), { ...txn, acks: 2 })
  const large = transactionalBatch(producer, 0, ['x'.repeat(400)])
  await write('too large [MESSAGE_TOO_LARGE]', large, txn)
  await write('without a sequence [INVALID_RECORD]', transactionalBatch(producer, -1), txn)
  await write(
    'without an epoch [INVALID_PRODUCER_EPOCH]',
    transactionalBatch(atEpoch(producer, -1), 0),
    txn,
  )
  const unknownProducer = { ...producer, producerId: -1 }
  await write('without a producer [NONE]', transactionalBatch(unknownProducer, 0), txn)
  const withoutIdentity = { ...producer, producerId: -1, producerEpoch: -1 }
  await write('without a producer or an epoch [NONE]', transactionalBatch(withoutIdentity, -1), txn)
  const broken = batch()
  broken[broken.length - 1]! ^= 1
  await write('a wrong checksum [CORRUPT_MESSAGE]', broken, txn)
  await write('a truncated batch [INVALID_RECORD]', batch().subarray(0, 70), txn)
  await write('two batches [INVALID_RECORD]', Buffer.concat([batch(), batch()]), txn)
  await write(
    'a valid batch after a negative sequence [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    batch(),
    txn,
  )
  const fresh = await initProducer(t, `${id}-fresh`)
  await addIfNeeded(t, version, fresh, topic)
  await write('a valid batch [NONE]', transactionalBatch(fresh, 0), {
    transactionalId: fresh.transactionalId,
  })
  const offsets = { name: '__consumer_offsets', topicId: topic.topicId }
  if (version < 13)
    await writerOf(t, version, offsets)(
      'to an internal topic [TRANSACTION_ABORTABLE, v12+ INVALID_TOPIC_EXCEPTION]',
      batch(),
      txn,
    )
  const state = { name: '__transaction_state', topicId: topic.topicId }
  if (version < 13)
    await writerOf(t, version, state)(
      'to the transaction state topic [TRANSACTION_ABORTABLE, v12+ INVALID_TOPIC_EXCEPTION]',
      batch(),
      txn,
    )
  await t.request('active producers', ApiKey.DescribeProducers, 0, {
    topics: [{ name: topic.name, partitionIndexes: [0] }],
  })
  const other = await initProducer(t, `${id}-0`)
  await write(
    'acks 0, rejected [CLOSED]',
    transactionalBatch(other, 5),
    {
      transactionalId: null,
      acks: 0,
    },
    { on: `acks-0-v${version}` },
  )
  await endTransaction(t, producer, true)
}

/** A batch that is rejected after transaction verification does not block later batches. */
async function afterRejection(t: Session, version: number): Promise<void> {
  const topic = await topicOf(t, `edges-after-v${version}`, 1, {
    ...ONE_SEGMENT,
    'max.message.bytes': '300',
  })
  const write = writerOf(t, version, topic)
  const id = `${topic.name}-id`
  const producer = await initProducer(t, id)
  const txn = { transactionalId: id }
  await addIfNeeded(t, version, producer, topic)
  await write(
    'too large [MESSAGE_TOO_LARGE]',
    transactionalBatch(producer, 0, ['x'.repeat(400)]),
    txn,
  )
  await write(
    'the next sequence [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    transactionalBatch(producer, 1),
    txn,
  )
  await write('the first again', transactionalBatch(producer, 0, ['x']), txn)
  await write('the next sequence again', transactionalBatch(producer, 1), txn)
  await t.request('commit', ApiKey.EndTxn, 4, { ...producer, committed: true })
  await awaitCompleted(t, id)
  await write('late [TRANSACTION_ABORTABLE, v12+ NONE]', transactionalBatch(producer, 3), txn)
  await write(
    'a late retry [TRANSACTION_ABORTABLE, v12+ NONE]',
    transactionalBatch(producer, 1),
    txn,
  )
  await t.request('all', ApiKey.Fetch, 12, fetchBody(12, { topic: topic.name }, [{}]))
}

/** DeleteRecords within an open transaction. */
async function deleted(t: Session, version: number): Promise<void> {
  const topic = await topicOf(t, `edges-deleted-v${version}`)
  const { name } = topic
  const id = `${name}-id`
  const producer = await initProducer(t, id)
  const write = writerOf(t, version, topic)
  const txn = { transactionalId: id }
  await addIfNeeded(t, version, producer, topic)
  await write('one', transactionalBatch(producer, 0), txn)
  await write('two', transactionalBatch(producer, 2), txn)
  await produceTo(t, name, batchOf(['plain']))
  const inspect = async (label: string, fetchOffset: number, options: RequestOptions = {}) => {
    const body = fetchBody(12, { topic: name }, [{ fetchOffset }], { isolationLevel: 1 })
    await t.request(label, ApiKey.Fetch, 12, body, options)
    const at = (timestamp: bigint) => ({
      replicaId: -1,
      isolationLevel: 1,
      topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
    })
    await t.request(`${label}, latest`, ApiKey.ListOffsets, 5, at(-1n), options)
    await t.request(`${label}, earliest`, ApiKey.ListOffsets, 5, at(-2n))
    await t.request(label, ApiKey.DescribeProducers, 0, {
      topics: [{ name, partitionIndexes: [0] }],
    })
  }
  const remove = (offset: number) =>
    t.request(`before ${offset}`, ApiKey.DeleteRecords, 2, {
      topics: [{ name, partitions: [{ partitionIndex: 0, offset }] }],
      timeoutMs: 5000,
    })
  const withinBatch = { deviation: 'offsets-in-range' }
  await inspect('nothing deleted', 0)
  await remove(1)
  await inspect('one deleted', 1, withinBatch)
  await remove(3)
  await inspect('three deleted', 3, withinBatch)
  await remove(-1)
  await inspect('all deleted', 5)
  await write('three', transactionalBatch(producer, 4), txn)
  await inspect('after another batch', 5)
  await t.request('abort', ApiKey.EndTxn, 4, { ...producer, committed: false })
  await awaitCompleted(t, id)
  await inspect('aborted', 5)
}

/** A `read_committed` fetch waits until completed transactions satisfy its `minBytes`. */
async function waitForMinBytes(t: Session): Promise<void> {
  const topic = await topicOf(t, 'edges-enough')
  const producer = await initProducer(t, 'edges-enough')
  const other = await initProducer(t, 'edges-enough-other')
  const write = writerOf(t, 12, topic)
  const txn = { transactionalId: producer.transactionalId }
  await write('one', transactionalBatch(producer, 0, ['x'.repeat(2000)]), txn)
  await write('other', transactionalBatch(other, 0, ['y'.repeat(2000)]), {
    transactionalId: other.transactionalId,
  })
  const more = { isolationLevel: 1, maxWaitMs: 20_000, minBytes: 1500 }
  const longPoll = fetchBody(12, { topic: topic.name }, [{}], more)
  const waiting = t.connection('patient').send(ApiKey.Fetch, 12, longPoll)
  await endTransaction(t, producer, true)
  t.record('completed by the commit', await waiting)
  const next = fetchBody(12, { topic: topic.name }, [{ fetchOffset: 1 }], {
    ...more,
    minBytes: 2100,
  })
  const second = t.connection('patient').send(ApiKey.Fetch, 12, next)
  await endTransaction(t, other, false)
  t.record('completed by the abort', await second)
}

/** Topic configs that make the broker rewrite or reject a batch. */
async function topicSettings(t: Session): Promise<void> {
  const compact = await topicOf(t, 'edges-compact', 1, { 'cleanup.policy': 'compact' })
  const appendTime = await topicOf(t, 'edges-stamped', 1, {
    'message.timestamp.type': 'LogAppendTime',
  })
  const recompressed = await topicOf(t, 'edges-packed', 1, { 'compression.type': 'gzip' })
  const producer = await initProducer(t, 'edges-settings')
  const txn = { transactionalId: producer.transactionalId }
  const { producerId, producerEpoch } = producer
  const identity = { producerId, producerEpoch, baseSequence: 0, transactional: true }
  const keyless = batchOf([], { ...identity, records: [{ value: Buffer.from('x') }] })
  await writerOf(t, 12, compact)('without a key [INVALID_RECORD]', keyless, txn)
  await writerOf(t, 12, compact)('with a key', transactionalBatch(producer, 0), txn)
  await writerOf(t, 12, appendTime)('LogAppendTime', transactionalBatch(producer, 0), txn)
  await writerOf(t, 12, appendTime)('LogAppendTime, retried', transactionalBatch(producer, 0), txn)
  const withAppendTime = batchOf(['x'], {
    ...identity,
    baseSequence: 2,
    timestampType: TimestampType.LOG_APPEND_TIME,
    timestamp: 1,
  })
  await writerOf(t, 12, appendTime)(
    'LogAppendTime set by the producer [INVALID_TIMESTAMP]',
    withAppendTime,
    txn,
  )
  await writerOf(t, 12, recompressed)('recompressed', transactionalBatch(producer, 0), txn)
  await writerOf(t, 12, recompressed)('recompressed, retried', transactionalBatch(producer, 0), txn)
  await endTransaction(t, producer, true)
  const body = (name: string) => fetchBody(12, { topic: name }, [{}], { isolationLevel: 1 })
  const fetchResponse = await t.requestUnrecorded(ApiKey.Fetch, 12, body(recompressed.name))
  const { records, ...rest } = fetchResponse.responses[0].partitions[0] as Body
  const [attributes, length] = [records[22] & 0x3f, records.length > 0]
  t.record('recompressed', {
    kind: 'response',
    body: { ...rest, attributes, length },
    bytes: records,
  })
  await t.request('LogAppendTime', ApiKey.ListOffsets, 5, {
    replicaId: -1,
    isolationLevel: 1,
    topics: [{ name: appendTime.name, partitions: [{ partitionIndex: 0, timestamp: -1n }] }],
  })
}

/** Markers at and just below the maximum producer epoch. */
async function lastEpochs(t: Session, transactionVersion: number): Promise<void> {
  const name = `edges-epochs-${transactionVersion}`
  await topicOf(t, name)
  const { producerId } = await initProducer(t, name)
  const writeMarker = (label: string, producerEpoch: number) =>
    t.request(`${label}, version ${transactionVersion}`, ApiKey.WriteTxnMarkers, 2, {
      markers: [
        {
          producerId,
          producerEpoch,
          transactionResult: true,
          coordinatorEpoch: 0,
          transactionVersion,
          topics: [{ name, partitionIndexes: [0] }],
        },
      ],
    })
  await writeMarker('epoch 32766 [NONE]', 32_766)
  await writeMarker('epoch 32767 [NONE]', 32_767)
  await writeMarker('epoch 32767 again [NONE]', 32_767)
  await writeMarker('epoch 32766 again [INVALID_PRODUCER_EPOCH]', 32_766)
  const body = { topics: [{ name, partitionIndexes: [0] }] }
  await t.request('epoch 32767', ApiKey.DescribeProducers, 0, body)
}

/** Manual markers also complete pending offset commits. */
async function markersOfOffsets(t: Session): Promise<void> {
  const name = 'edges-offsets'
  const groupId = 'edges-offsets-group'
  await topicOf(t, name, 2)
  const producer = await initProducer(t, name)
  const commit = (label: string, partitionIndex: number, more: object = {}) =>
    t.request(label, ApiKey.TxnOffsetCommit, 5, {
      ...producer,
      groupId,
      topics: [
        { name, partitions: [{ partitionIndex, committedOffset: 7n, committedMetadata: '' }] },
      ],
      ...more,
    })
  const fetchOffsets = (label: string) =>
    t.request(
      label,
      ApiKey.OffsetFetch,
      8,
      { groups: [{ groupId, topics: [{ name, partitionIndexes: [0, 1] }] }], requireStable: true },
      { unordered: true },
    )
  await commit('one', 0)
  await commit('other', 1)
  await fetchOffsets('pending [UNSTABLE_OFFSET_COMMIT]')
  const allPartitions = Array.from({ length: 50 }, (_, index) => index)
  const writeMarker = (label: string, more: object) =>
    t.request(
      label,
      ApiKey.WriteTxnMarkers,
      2,
      {
        markers: [
          {
            ...producer,
            transactionResult: true,
            coordinatorEpoch: 0,
            transactionVersion: 0,
            topics: [{ name: '__consumer_offsets', partitionIndexes: allPartitions }],
            ...more,
          },
        ],
      },
      { unordered: true },
    )
  await writeMarker('a commit [NONE]', {})
  await writeMarker('an old coordinator [TRANSACTION_COORDINATOR_FENCED]', { coordinatorEpoch: -1 })
  await fetchOffsets('after the requests')
  await commit('after a marker', 0)
  await fetchOffsets('after the next commit')
  await writeMarker('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', {
    topics: [{ name: '__consumer_offsets', partitionIndexes: [50] }],
  })
  await writeMarker('the same epoch, version 2 [INVALID_PRODUCER_EPOCH]', { transactionVersion: 2 })
  await fetchOffsets('at the end')
  await t.request('abort', ApiKey.EndTxn, 5, { ...producer, committed: false })
  await awaitCompleted(t, name)
  await fetchOffsets('aborted')
}

/** Two transactional ids, and idempotent batches, share a partition. */
async function sharedPartition(t: Session): Promise<void> {
  const topic = await topicOf(t, 'edges-both', 2)
  const [a, b] = [await initProducer(t, 'edges-both-a'), await initProducer(t, 'edges-both-b')]
  const idOf = (each: Producer) => ({ transactionalId: each.transactionalId })
  const write = writerOf(t, 12, topic)
  // The broker verifies the transactional id only for the first batch in a partition.
  await write(
    'the first batch of b, with the transactional id of a [INVALID_PRODUCER_ID_MAPPING]',
    transactionalBatch(b, 0),
    idOf(a),
  )
  await write('a', transactionalBatch(a, 0), idOf(a))
  await write('b', transactionalBatch(b, 0), idOf(b))
  await write(
    'a later batch of b, with the transactional id of a [NONE]',
    transactionalBatch(b, 2),
    idOf(a),
  )
  await write(
    'a later batch of a, with the transactional id of b [NONE]',
    transactionalBatch(a, 2),
    idOf(b),
  )
  const plain = { producerId: a.producerId, producerEpoch: a.producerEpoch, baseSequence: 4 }
  await write('a, non-transactional [INVALID_TXN_STATE]', batchOf(['x'], plain), idOf(a))
  await write('a, non-transactional, without an id [INVALID_TXN_STATE]', batchOf(['x'], plain))
  await t.request('commit', ApiKey.EndTxn, 5, { ...a, committed: true })
  await awaitCompleted(t, a.transactionalId)
  await write(
    'a, non-transactional, with its old epoch [INVALID_PRODUCER_EPOCH]',
    batchOf(['x'], plain),
  )
  const next = { ...plain, producerEpoch: a.producerEpoch + 1, baseSequence: 0 }
  await write('a, non-transactional, with its next epoch', batchOf(['x'], next))
  await write('a, sequence 1', transactionalBatch(atEpoch(a, next.producerEpoch), 1), idOf(a))
  await write(
    'a, sequence 0 [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    transactionalBatch(atEpoch(a, next.producerEpoch), 0),
    idOf(a),
  )
  await t.request(
    'both',
    ApiKey.DescribeProducers,
    0,
    {
      topics: [{ name: topic.name, partitionIndexes: [0] }],
    },
    { unordered: true },
  )
}
