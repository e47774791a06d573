import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { type FetchPartition, fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  batchOf,
  createTopic,
  ONE_SEGMENT,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  RECORD_TIMESTAMP_MS,
  UNKNOWN_ID,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  atEpoch,
  awaitCompleted,
  endTransaction,
  initProducer,
  onceCompleted,
  type Producer,
  produceBody,
  producerOf,
  type Topic,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import { until } from '../../support/until.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Validation of transactional batches, and their visibility to `read_committed` consumers. */
export const transactionalProduce: Script = {
  name: 'transactional-produce',
  config: WITHOUT_RETENTION,
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    for (const version of versionsOf(ApiKey.Produce)) await eachVersion(t, version)
    await sequences(t)
    await mixed(t)
    const aborted = await interleaveTransactions(t)
    for (const version of versionsOf(ApiKey.Fetch)) await readCommitted(t, version, aborted)
    for (const version of versionsOf(ApiKey.ListOffsets)) await listCommitted(t, version, aborted)
    await waitingFetch(t)
  },
}

class Writer {
  private readonly t: Session
  private readonly version: number
  private readonly topic: Topic

  constructor(t: Session, version: number, topic: Topic) {
    this.t = t
    this.version = version
    this.topic = topic
  }

  request(
    label: string,
    producer: Producer,
    baseSequence: number,
    more: object = {},
    options: RequestOptions & { readonly index?: number } = {},
  ): Promise<Body> {
    const records = transactionalBatch(producer, baseSequence)
    const { transactionalId } = producer
    const body = produceBody(
      this.version,
      this.topic,
      records,
      { transactionalId, ...more },
      options.index,
    )
    return this.t.request(label, ApiKey.Produce, this.version, body, options)
  }
}

/** Up to version 11, the client adds the partition to the transaction. Later versions add it implicitly. */
async function eachVersion(t: Session, version: number): Promise<void> {
  const name = topicName('txn-produce', version)
  const topic = { name, topicId: await createTopic(t, name, 3, ONE_SEGMENT) }
  const writer = new Writer(t, version, topic)
  const id = topicName('writer', version)
  let producer = await initProducer(t, id)
  const endVersion = version >= 12 ? 5 : 4
  await writer.request(
    'without a transaction [INVALID_TXN_STATE, v11+ TRANSACTION_ABORTABLE, v12+ NONE]',
    producer,
    0,
  )
  if (version < 12) await addPartitions(t, producer, [{ name, partitions: [0] }])
  await writer.request('first', producer, version < 12 ? 0 : 2)
  await writer.request('a retry [NONE]', producer, version < 12 ? 0 : 2)
  await writer.request('second', producer, version < 12 ? 2 : 4)
  await writer.request('a gap [OUT_OF_ORDER_SEQUENCE_NUMBER]', producer, 90)
  await writer.request(
    'another partition [INVALID_TXN_STATE, v11+ TRANSACTION_ABORTABLE, v12+ NONE]',
    producer,
    0,
    {},
    { index: 1 },
  )
  await writer.request(
    'an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]',
    producer,
    0,
    {},
    { index: 9 },
  )
  // These precede the failed verifications below, after which every sequence above 0 is out of order.
  const next = version < 12 ? 4 : 6
  const plain = batchOf(['x'], { ...producer, baseSequence: next })
  const body = produceBody(version, topic, plain, { transactionalId: id })
  await t.request('a non-transactional batch [INVALID_TXN_STATE]', ApiKey.Produce, version, body)
  await writer.request('verified partition, another id [NONE]', producer, next, {
    transactionalId: UNKNOWN_ID,
  })
  await writer.request('verified partition, an empty id [NONE]', producer, next + 2, {
    transactionalId: '',
  })
  await writer.request(
    'a future epoch [INVALID_PRODUCER_EPOCH]',
    atEpoch(producer, producer.producerEpoch + 1),
    0,
  )
  await writer.request('no producer epoch [INVALID_PRODUCER_EPOCH]', atEpoch(producer, -1), 0)
  const unknownProducer = { ...producer, producerId: producer.producerId + 1000 }
  await writer.request('another producer [INVALID_PRODUCER_ID_MAPPING]', unknownProducer, 0)
  await writer.request(
    'another producer, new partition [INVALID_PRODUCER_ID_MAPPING]',
    unknownProducer,
    0,
    {},
    { index: 2 },
  )
  const elsewhere = { index: 2 }
  await writer.request(
    'new partition, another id [INVALID_PRODUCER_ID_MAPPING]',
    producer,
    0,
    { transactionalId: 'no' },
    elsewhere,
  )
  await writer.request(
    'new partition, an empty id [INVALID_REQUEST]',
    producer,
    0,
    { transactionalId: '' },
    elsewhere,
  )
  await writer.request(
    'after a failed verification [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    producer,
    next + 4,
  )
  await writer.request('no transactional id [TRANSACTIONAL_ID_AUTHORIZATION_FAILED]', producer, 6, {
    transactionalId: null,
  })
  await writer.request(
    'new partition, no id [TRANSACTIONAL_ID_AUTHORIZATION_FAILED]',
    producer,
    0,
    { transactionalId: null },
    { index: 2 },
  )
  await t.request(
    'added',
    ApiKey.DescribeTransactions,
    0,
    { transactionalIds: [id] },
    {
      unordered: true,
    },
  )
  const ended = await t.request('ends', ApiKey.EndTxn, endVersion, { ...producer, committed: true })
  await awaitCompleted(t, id)
  await writer.request(
    'after the transaction [INVALID_TXN_STATE, v11+ TRANSACTION_ABORTABLE, v12+ INVALID_PRODUCER_EPOCH]',
    producer,
    next + 4,
  )
  if (version >= 12) {
    producer = producerOf(id, ended)
    await writer.request('after the transaction, with the next epoch [NONE]', producer, 0)
  }
  await initProducer(t, id)
  await writer.request('fenced [INVALID_PRODUCER_EPOCH]', producer, 2)
  await t.request('all', ApiKey.Fetch, 12, fetchBody(12, { topic: name }, [{}, { partition: 1 }]))
}

/** Sequence numbers restart with a new epoch, and continue across the transactions of one epoch. */
async function sequences(t: Session): Promise<void> {
  const topic = { name: 'sequences', topicId: await createTopic(t, 'sequences') }
  const writer = new Writer(t, 11, topic)
  const producer = await initProducer(t, 'sequences')
  const added = [{ name: 'sequences', partitions: [0] }]
  await addPartitions(t, producer, added)
  await writer.request('a first sequence above 0', producer, 7)
  await writer.request('the next sequence [NONE]', producer, 9)
  await endTransaction(t, producer, true)
  await addPartitions(t, producer, added)
  await writer.request('a continued sequence in the next transaction [NONE]', producer, 11)
  await endTransaction(t, producer, true)
  await addPartitions(t, producer, added)
  await writer.request(
    'sequence 0 in the next transaction [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    producer,
    0,
  )
  await writer.request(
    'a continued sequence after the rejected one [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    producer,
    13,
  )
  await endTransaction(t, producer, false)
  const next = await initProducer(t, 'sequences')
  await addPartitions(t, next, added)
  await writer.request(
    'a continued sequence in a new epoch [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    next,
    13,
  )
  await writer.request('sequence 0 in a new epoch', next, 0)
  await writer.request('the previous epoch [INVALID_PRODUCER_EPOCH]', producer, 13)
  await endTransaction(t, next, true)
  const implicit = new Writer(t, 12, topic)
  const third = await initProducer(t, 'sequences')
  await implicit.request('implicitly, a sequence above 0 [OUT_OF_ORDER_SEQUENCE_NUMBER]', third, 5)
  await implicit.request('implicitly', third, 0)
  await t.request('ends', ApiKey.EndTxn, 5, { ...third, committed: true })
  await awaitCompleted(t, 'sequences')
  const fourth = atEpoch(third, third.producerEpoch + 1)
  await implicit.request('implicitly, the previous epoch [INVALID_PRODUCER_EPOCH]', third, 2)
  await implicit.request(
    'implicitly, the next epoch with a sequence above 0 [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    fourth,
    2,
  )
  await implicit.request('implicitly, the next epoch', fourth, 0)
}

/** Batches of several kinds and partitions in one request. */
async function mixed(t: Session): Promise<void> {
  const name = 'mixed'
  const topicId = await createTopic(t, name, 2)
  const producer = await initProducer(t, name)
  const request = (label: string, version: number, ...batches: readonly Buffer[]) => {
    const partitionData = batches.map((records, index) => ({ index, records }))
    return t.request(
      label,
      ApiKey.Produce,
      version,
      {
        transactionalId: name,
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ ...(version >= 13 ? { topicId } : { name }), partitionData }],
      },
      { unordered: true },
    )
  }
  const batch = transactionalBatch(producer, 0)
  await request('neither added [TRANSACTION_ABORTABLE]', 11, batch, batch)
  await addPartitions(t, producer, [{ name, partitions: [1] }])
  await request('one added [TRANSACTION_ABORTABLE]', 11, batch, batch)
  const plain = batchOf(['plain'])
  await request('a non-transactional batch first', 11, plain, transactionalBatch(producer, 2))
  await request('implicit', 13, batch, transactionalBatch(producer, 4))
  const control = batchOf(['x'], { ...producer, transactional: true, control: true })
  await request('a control batch [INVALID_RECORD]', 12, control)
  await request('both added', 12, transactionalBatch(producer, 2), transactionalBatch(producer, 6))
  await endTransaction(t, producer, true)
}

interface Aborted extends Topic {
  /** The offsets to fetch from, around the transaction boundaries. */
  readonly offsets: readonly number[]
}

/** Creates a partition with interleaved transactions: two aborted, one committed and one open. */
async function interleaveTransactions(t: Session): Promise<Aborted> {
  const name = 'aborted'
  const topic = { name, topicId: await createTopic(t, name) }
  const added = [{ name, partitions: [0] }]
  const producers: Producer[] = []
  const sequence = new Map<Producer, number>()
  for (const each of ['a', 'b', 'c', 'd']) producers.push(await initProducer(t, `aborted-${each}`))
  const [a, b, c, d] = producers as [Producer, Producer, Producer, Producer]
  const write = async (producer: Producer, value: string) => {
    const next = sequence.get(producer) ?? 0
    sequence.set(producer, next + 1)
    if (next === 0) await addPartitions(t, producer, added)
    const batch = transactionalBatch(producer, next, [value])
    const { transactionalId } = producer
    await t.request(value, ApiKey.Produce, 11, produceBody(11, topic, batch, { transactionalId }))
  }
  await produceTo(t, name, batchOf(['plain 0']))
  await write(a, 'a 1')
  await write(b, 'b 2')
  await write(a, 'a 3')
  await endTransaction(t, a, false)
  await write(c, 'c 5')
  await write(b, 'b 6')
  await endTransaction(t, b, true)
  const endedMs = Date.now()
  await produceTo(t, name, batchOf(['plain 8']))
  await write(c, 'c 9')
  // This marker must have the highest timestamp, so wait for the next millisecond.
  await until(() => Date.now() > endedMs)
  await endTransaction(t, c, false)
  await write(d, 'd 11')
  await produceTo(t, name, batchOf(['plain 12', 'plain 13']))
  return { ...topic, offsets: [0, 1, 2, 3, 4, 5, 8, 10, 11, 12, 14] }
}

async function readCommitted(t: Session, version: number, topic: Aborted): Promise<void> {
  const named = version >= 13 ? { topicId: topic.topicId } : { topic: topic.name }
  for (const isolationLevel of [1, 0]) {
    const mode = isolationLevel === 1 ? 'committed' : 'uncommitted'
    const request = (label: string, wanted: FetchPartition, more: object = {}) =>
      t.request(
        `${mode} ${label}`,
        ApiKey.Fetch,
        version,
        fetchBody(version, named, [wanted], { isolationLevel, ...more }),
        { unordered: true },
      )
    for (const fetchOffset of topic.offsets) await request(`from ${fetchOffset}`, { fetchOffset })
    await request('past the end [OFFSET_OUT_OF_RANGE]', { fetchOffset: 15 })
    await request('at most 1 byte', { fetchOffset: 1, partitionMaxBytes: 1 })
    await request('at most 200 bytes', { fetchOffset: 4, partitionMaxBytes: 200 })
  }
}

async function listCommitted(t: Session, version: number, topic: Aborted): Promise<void> {
  for (const isolationLevel of version >= 2 ? [1, 0] : [0]) {
    const mode = isolationLevel === 1 ? 'committed' : 'uncommitted'
    for (const timestamp of [
      -1,
      -2,
      -3,
      -4,
      -5,
      0,
      RECORD_TIMESTAMP_MS,
      RECORD_TIMESTAMP_MS + 1,
      RECORD_TIMESTAMP_MS * 3,
    ]) {
      const partition = { partitionIndex: 0, timestamp: BigInt(timestamp) }
      await t.request(`${mode} at ${timestamp}`, ApiKey.ListOffsets, version, {
        replicaId: -1,
        ...(version >= 2 && { isolationLevel }),
        topics: [{ name: topic.name, partitions: [partition] }],
        ...(version >= 10 && { timeoutMs: 1000 }),
      })
    }
  }
}

/** The end of a transaction completes a waiting `read_committed` fetch. */
async function waitingFetch(t: Session): Promise<void> {
  const name = 'watched'
  const topic = { name, topicId: await createTopic(t, name) }
  for (const committed of [true, false]) {
    const producer = await initProducer(t, name)
    const writer = new Writer(t, 12, topic)
    await writer.request('one', producer, 0)
    const fetchOffset = committed ? 0 : 3
    const more = { isolationLevel: 1, maxWaitMs: 100 }
    const fetch = (waiting: object) => fetchBody(12, { topic: name }, [{ fetchOffset }], waiting)
    await t.request('during the transaction', ApiKey.Fetch, 12, fetch(more))
    const longPoll = fetch({ isolationLevel: 1, maxWaitMs: 30_000 })
    const waiting = t.connection('patient').send(ApiKey.Fetch, 12, longPoll)
    await t.request('ends', ApiKey.EndTxn, 5, { ...producer, committed }, onceCompleted)
    t.record('woken: Fetch v12', await waiting)
  }
}
