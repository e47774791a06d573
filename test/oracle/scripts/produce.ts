import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { CompressionType, crc32c } from '../../../src/protocol/records/index.ts'
import {
  batchOf,
  createTopic,
  NO_TOPIC_ID,
  RECORD_TIMESTAMP_MS,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { RequestOptions, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Produce in every version: valid batches, and each reason for a rejection. */
export const produce: Script = {
  name: 'produce',
  config: WITHOUT_RETENTION,
  async run(t) {
    await advertisedOnly(t)
    for (const version of versionsOf(ApiKey.Produce)) await eachVersion(t, version)
    await acks(t)
    await idempotent(t)
    await timestamps(t)
    await compacted(t)
    await limits(t)
    for (const version of versionsOf(ApiKey.InitProducerId)) await producerIds(t, version)
  },
}

class Producer {
  private readonly t: Session
  private readonly version: number
  private readonly name: string
  private readonly topicId: string

  constructor(t: Session, version: number, name: string, topicId: string) {
    this.t = t
    this.version = version
    this.name = name
    this.topicId = topicId
  }

  request(
    label: string,
    records: Buffer | null,
    more: object = {},
    index = 0,
    options: RequestOptions = {},
  ) {
    return this.t.request(label, ApiKey.Produce, this.version, this.body(records, more, index), {
      on: `produce ${label}`,
      ...options,
    })
  }

  body(records: Buffer | null, more: object = {}, index = 0): object {
    const topic = this.version >= 13 ? { topicId: this.topicId } : { name: this.name }
    return {
      transactionalId: null,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ ...topic, partitionData: [{ index, records }] }],
      ...more,
    }
  }
}

function modified(batch: Buffer, change: (copy: Buffer) => void, fixChecksum = true): Buffer {
  const copy = Buffer.from(batch)
  change(copy)
  if (fixChecksum) copy.writeUInt32BE(crc32c(copy, 21, copy.length) >>> 0, 17)
  return copy
}

/** ApiVersions lists versions 0 to 2 for old librdkafka releases, but using them closes the connection. */
async function advertisedOnly(t: Session): Promise<void> {
  for (const version of [0, 1, 2]) {
    const client = t.connection(`produce ${version}`)
    t.record(
      `no longer served: Produce v${version} [CLOSED]`,
      await client.sendBytes(ApiKey.Produce, version, [Buffer.alloc(10)]),
    )
  }
}

async function eachVersion(t: Session, version: number): Promise<void> {
  const name = topicName('produce', version)
  const topicId = await createTopic(t, name, 2)
  const producer = new Producer(t, version, name, topicId)
  const batch = batchOf(['one', 'two', 'three'])
  await producer.request('a batch', batch)
  await producer.request('another', batch)
  await producer.request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', batch, {}, 7)
  const unknownTopic = new Producer(t, version, `${name}-no`, NO_TOPIC_ID)
  await unknownTopic.request(
    'an unknown topic [UNKNOWN_TOPIC_OR_PARTITION, v13+ UNKNOWN_TOPIC_ID]',
    batch,
  )
  const invalidTopic = new Producer(t, version, 'a b', 'AAAAAAAAAAAAAAAAAAAAAA')
  await invalidTopic.request(
    'a bad topic [UNKNOWN_TOPIC_OR_PARTITION, v13+ UNKNOWN_TOPIC_ID]',
    batch,
  )
  await producer.request('no records [SILENCE]', null, {}, 0, {
    timeoutMs: 2_000,
    deviation: 'unanswered-requests',
  })
  await producer.request('empty records [INVALID_RECORD]', Buffer.alloc(0))
  await producer.request('two batches [INVALID_RECORD]', Buffer.concat([batch, batch]))
  await producer.request(
    'a bad checksum [CORRUPT_MESSAGE]',
    modified(batch, (b) => b.writeUInt8(b[60]! ^ 1, 60), false),
  )
  await producer.request('a truncated batch [INVALID_RECORD]', batch.subarray(0, batch.length - 4))
  await producer.request('only a header [INVALID_RECORD]', batch.subarray(0, 61))
  await producer.request('less than a header [INVALID_RECORD]', batch.subarray(0, 30))
  await producer.request('trailing bytes', Buffer.concat([batch, Buffer.alloc(5)]))
  await producer.request(
    'a length of 0 [ANY_ERROR]',
    modified(batch, (b) => b.writeInt32BE(0, 8)),
  )
  await producer.request(
    'a very large length [ANY_ERROR]',
    modified(batch, (b) => b.writeInt32BE(0x7ffffff0, 8)),
  )
  await producer.request(
    'the maximum length [ANY_ERROR]',
    modified(batch, (b) => b.writeInt32BE(0x7fffffff, 8)),
  )
  await producer.request(
    'a negative length [ANY_ERROR]',
    modified(batch, (b) => b.writeInt32BE(-9, 8)),
  )
  for (const magic of [0, 1, 3]) {
    await producer.request(
      `magic ${magic} [ANY_ERROR]`,
      modified(batch, (b) => b.writeInt8(magic, 16)),
    )
  }
  await producer.request(
    'too few records [INVALID_RECORD]',
    modified(batch, (b) => b.writeInt32BE(2, 57)),
  )
  await producer.request(
    'too many records [INVALID_RECORD]',
    modified(batch, (b) => b.writeInt32BE(4, 57)),
  )
  await producer.request(
    'no record [INVALID_RECORD]',
    modified(batch.subarray(0, 61), (b) => {
      b.writeInt32BE(49, 8)
      b.writeInt32BE(0, 57)
    }),
  )
  await producer.request(
    'a wrong last offset [INVALID_RECORD]',
    modified(batch, (b) => b.writeInt32BE(5, 23)),
  )
  await producer.request(
    'a wrong offset of a record [NONE]',
    modified(batch, (b) => b.writeUInt8(8, 64)),
  )
  await producer.request(
    'a record that is too long [INVALID_RECORD]',
    modified(batch, (b) => b.writeUInt8(120, 61)),
  )
  await producer.request(
    'an unknown codec [ANY_ERROR]',
    modified(batch, (b) => b.writeInt16BE(7, 21)),
  )
  await producer.request('a control batch [INVALID_RECORD]', batchOf(['x'], { control: true }))
  await producer.request(
    'marked LogAppendTime',
    modified(batch, (b) => b.writeInt16BE(8, 21)),
  )
  await producer.request(
    'a base offset [INVALID_RECORD]',
    modified(batch, (b) => b.writeBigInt64BE(77n, 0), false),
  )
  for (const [codec, compression] of Object.entries(CompressionType)) {
    await producer.request(`compressed with ${codec}`, batchOf(['a', 'b'], { compression }))
  }
  await producer.request(
    'invalid gzip data [ANY_ERROR]',
    modified(batch, (b) => b.writeInt16BE(1, 21)),
  )
  await t.request(
    'two partitions',
    ApiKey.Produce,
    version,
    {
      transactionalId: null,
      acks: 1,
      timeoutMs: 10_000,
      topicData: [
        {
          ...(version >= 13 ? { topicId } : { name }),
          partitionData: [
            { index: 1, records: batch },
            { index: 0, records: batch },
            { index: 9, records: batch },
          ],
        },
      ],
    },
    { unordered: true },
  )
  await t.request('an empty request', ApiKey.Produce, version, {
    transactionalId: null,
    acks: 1,
    timeoutMs: 10_000,
    topicData: [],
  })
}

async function acks(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'acks')
  const producer = new Producer(t, 11, 'acks', topicId)
  const batch = batchOf(['x'])
  for (const value of [2, -2, 100])
    await producer.request(`acks ${value} [INVALID_REQUIRED_ACKS]`, batch, { acks: value })
  const silent = t.connection('silent')
  const result = await silent.send(ApiKey.Produce, 11, producer.body(batch, { acks: 0 }), {
    timeoutMs: 500,
  })
  t.record('acks 0 has no response [SILENCE]', result)
  const failing = new Producer(t, 11, 'acks-no', NO_TOPIC_ID)
  t.record(
    'acks 0 and an error [CLOSED]',
    await t.connection('closing').send(ApiKey.Produce, 11, failing.body(batch, { acks: 0 })),
  )
}

async function idempotent(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'idempotent')
  const producer = new Producer(t, 11, 'idempotent', topicId)
  const init = { transactionalId: null, transactionTimeoutMs: 60_000 }
  const { producerId } = await t.requestUnrecorded(ApiKey.InitProducerId, 4, init, {
    until: ({ errorCode }) => errorCode === 0,
  })
  const send = (label: string, baseSequence: number, producerEpoch = 0, values = ['a', 'b']) =>
    producer.request(label, batchOf(values, { producerId, producerEpoch, baseSequence }))
  // Kafka accepts this batch, so it needs its own producer: the sequences below would be out of order.
  const other = { producerId: Number(producerId) + 1, producerEpoch: 0, baseSequence: 5 }
  await producer.request('a first sequence above 0', batchOf(['a', 'b'], other))
  await send('first', 0)
  await send('second', 2)
  await send('second again [NONE]', 2)
  await send('first again [NONE]', 0)
  await send('the same sequences with other records', 2, 0, ['c', 'd'])
  await send('a gap [OUT_OF_ORDER_SEQUENCE_NUMBER]', 9)
  for (const sequence of [4, 6, 8, 10, 12]) await send(`sequence ${sequence}`, sequence)
  await send('a duplicate older than the last five batches [OUT_OF_ORDER_SEQUENCE_NUMBER]', 0)
  await send('part of a previous batch [OUT_OF_ORDER_SEQUENCE_NUMBER]', 12, 0, ['a'])
  await send('a newer epoch with a sequence above 0 [OUT_OF_ORDER_SEQUENCE_NUMBER]', 3, 1)
  await send('a newer epoch', 0, 1)
  await send('an older epoch [INVALID_PRODUCER_EPOCH]', 14, 0)
  await send('a negative sequence [INVALID_RECORD]', -1, 1)
  await send('a negative epoch [INVALID_PRODUCER_EPOCH]', 2, -1)
  await producer.request(
    'transactional [TRANSACTIONAL_ID_AUTHORIZATION_FAILED]',
    batchOf(['a'], {
      producerId,
      producerEpoch: 1,
      baseSequence: 2,
      transactional: true,
    }),
    {},
    0,
  )
}

async function timestamps(t: Session): Promise<void> {
  const batch = batchOf(['x', 'y'])
  const limited = { 'message.timestamp.before.max.ms': '1000' }
  const topicId = await createTopic(t, 'before', 1, limited)
  await new Producer(t, 11, 'before', topicId).request('too old [INVALID_TIMESTAMP]', batch)
  const afterId = await createTopic(t, 'after', 1, { 'message.timestamp.after.max.ms': '1000' })
  const future = batchOf(['x'], {
    records: [{ value: Buffer.from('x'), timestamp: RECORD_TIMESTAMP_MS * 3 }],
  })
  await new Producer(t, 11, 'after', afterId).request('too new [INVALID_TIMESTAMP]', future)
  const none = batchOf([], { records: [{ value: Buffer.from('x'), timestamp: -1 }] })
  await new Producer(t, 11, 'after', afterId).request('no timestamp', none)
  const appendId = await createTopic(t, 'append-time', 1, {
    'message.timestamp.type': 'LogAppendTime',
  })
  await new Producer(t, 11, 'append-time', appendId).request('LogAppendTime', batch)
}

async function compacted(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'compacted', 1, { 'cleanup.policy': 'compact' })
  const producer = new Producer(t, 11, 'compacted', topicId)
  const keyless = { value: Buffer.from('x'), timestamp: RECORD_TIMESTAMP_MS }
  const keyed = { ...keyless, key: Buffer.from('k') }
  await producer.request('keyed', batchOf([], { records: [keyed] }))
  await producer.request(
    'keyless [INVALID_RECORD]',
    batchOf([], { records: [keyed, keyless, keyed, keyless] }),
  )
  await producer.request(
    'keyless, compressed [INVALID_RECORD]',
    batchOf([], {
      records: [keyless, keyed],
      compression: CompressionType.GZIP,
    }),
  )
}

async function limits(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'small', 1, { 'max.message.bytes': '200' })
  const producer = new Producer(t, 11, 'small', topicId)
  await producer.request('too large [MESSAGE_TOO_LARGE]', batchOf(['x'.repeat(300)]))
  await producer.request('small enough [NONE]', batchOf(['x'.repeat(20)]))
  const strictId = await createTopic(t, 'strict', 1, { 'min.insync.replicas': '2' })
  const strict = new Producer(t, 11, 'strict', strictId)
  await strict.request('min.insync.replicas above the replica count [NONE]', batchOf(['x']))
  await strict.request(
    'min.insync.replicas above the replica count, acks 1 [NONE]',
    batchOf(['x']),
    { acks: 1 },
  )
  const segmentId = await createTopic(t, 'segment', 1, {
    'segment.bytes': '1048576',
    'max.message.bytes': '3000000',
  })
  await new Producer(t, 11, 'segment', segmentId).request(
    'larger than a segment [RECORD_LIST_TOO_LARGE]',
    batchOf(['x'.repeat(1_500_000)]),
  )
}

async function producerIds(t: Session, version: number): Promise<void> {
  const request = (label: string, more: object = {}) => {
    const body = { transactionalId: null, transactionTimeoutMs: 60_000, ...more }
    return t.request(label, ApiKey.InitProducerId, version, body)
  }
  if (version >= 6) {
    await request('an unstable version [CLOSED]')
    return
  }
  await request('an id')
  await request('another')
  await request('no timeout', { transactionTimeoutMs: 0 })
  if (version >= 3) {
    await request('an existing producer id', { producerId: 5, producerEpoch: 3 })
    await request('an epoch without a producer id [INVALID_REQUEST]', { producerEpoch: 3 })
    await request('a producer id without an epoch [INVALID_REQUEST]', { producerId: 5 })
  }
  await request('an empty transactional id [INVALID_REQUEST]', { transactionalId: '' })
  await request('a transaction without a timeout [INVALID_TRANSACTION_TIMEOUT]', {
    transactionalId: 't',
    transactionTimeoutMs: 0,
  })
  await request('a transaction with a timeout that is too long [INVALID_TRANSACTION_TIMEOUT]', {
    transactionalId: 't',
    transactionTimeoutMs: 900_001,
  })
  await request('a transactional id before the state topic exists [NOT_COORDINATOR]', {
    transactionalId: 't',
  })
}
