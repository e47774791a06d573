import { CompressionTypes } from 'kafkajs'
import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { bootstrapFor } from '../../support/bootstrap.ts'
import {
  clientOf,
  errorOf,
  producerOf,
  readAll,
  topicOf,
  unique,
} from '../../support/clients/kafkajs.ts'

const DELIBERATE_PROBLEMS = [
  /^invalid-topic/,
  /^record-too-large/,
  /^invalid-record/,
  /^missing-topic/,
]
const kafka = clientOf(await bootstrapFor(t, {}, DELIBERATE_PROBLEMS))

t.test('records round-trip with key, headers and timestamp', async (t) => {
  const topic = await topicOf(kafka)
  const producer = producerOf(kafka)
  await producer.connect()
  const sent = await producer.send({
    topic,
    messages: [
      {
        key: 'a',
        value: 'one',
        headers: { trace: 'x', list: ['y', 'z'] },
        timestamp: '1700000000000',
      },
      { key: null, value: 'zwei ✓' },
      { key: 'tombstone', value: null },
    ],
  })
  assertMatch(t, sent, [
    {
      topicName: topic,
      partition: 0,
      errorCode: 0,
      baseOffset: '0',
      logAppendTime: '-1',
      logStartOffset: '0',
    },
  ])
  assertMatch(t, await producer.send({ topic, messages: [{ value: 'later' }] }), [
    { baseOffset: '3' },
  ])
  await producer.disconnect()

  const received = await readAll(kafka, topic, 4)
  t.strictSame(
    received.map(({ message }) => [
      message.offset,
      message.key?.toString(),
      message.value?.toString(),
    ]),
    [
      ['0', 'a', 'one'],
      ['1', undefined, 'zwei ✓'],
      ['2', 'tombstone', undefined],
      ['3', undefined, 'later'],
    ],
  )
  const { headers = {}, timestamp } = received[0]!.message
  t.equal(timestamp, '1700000000000')
  t.strictSame(
    { trace: String(headers.trace), list: (headers.list as Buffer[]).map(String) },
    { trace: 'x', list: ['y', 'z'] },
  )
})

t.test('records keep their order per key with any compression and acks', async (t) => {
  for (const compression of [CompressionTypes.None, CompressionTypes.GZIP]) {
    for (const acks of [-1, 1, 0]) {
      const topic = await topicOf(kafka, 3)
      const producer = producerOf(kafka)
      await producer.connect()
      for (let round = 0; round < 5; round++) {
        const messages = Array.from({ length: 30 }, (_, i) => ({
          key: `key-${i % 7}`,
          value: `${round}-${i}`.padEnd(200, '.'),
        }))
        const responses = await producer.send({ topic, messages, acks, compression })
        if (acks === 0) t.strictSame(responses, [], 'acks=0 has no response')
        else {
          const earlierRecords = responses.reduce(
            (sum, { baseOffset }) => sum + Number(baseOffset),
            0,
          )
          t.equal(
            earlierRecords,
            round * messages.length,
            'the base offsets count the earlier rounds',
          )
        }
      }
      const received = await readAll(kafka, topic, 150)
      await producer.disconnect()
      for (let key = 0; key < 7; key++) {
        const values = received
          .filter(({ message }) => String(message.key) === `key-${key}`)
          .map(({ message }) => String(message.value).replace(/\.+$/, ''))
        const expected = [0, 1, 2, 3, 4].flatMap((round) =>
          Array.from({ length: 30 }, (_, i) => i)
            .filter((i) => i % 7 === key)
            .map((i) => `${round}-${i}`),
        )
        t.strictSame(values, expected, `compression ${compression}, acks ${acks}, key ${key}`)
      }
      t.equal(received.length, 150)
    }
  }
})

t.test('one call can produce to several topics', async (t) => {
  const topics = [await topicOf(kafka), await topicOf(kafka, 2)]
  const producer = producerOf(kafka)
  await producer.connect()
  const responses = await producer.sendBatch({
    topicMessages: [
      { topic: topics[0]!, messages: [{ value: 'a' }] },
      {
        topic: topics[1]!,
        messages: [
          { value: 'b', partition: 0 },
          { value: 'c', partition: 1 },
        ],
      },
    ],
  })
  t.strictSame(
    responses
      .map(({ topicName, partition, baseOffset }) => [topicName, partition, Number(baseOffset)])
      .sort(),
    [
      [topics[0], 0, 0],
      [topics[1], 0, 0],
      [topics[1], 1, 0],
    ].sort(),
  )
  await producer.disconnect()
})

t.test('an idempotent producer writes each message once and in order', async (t) => {
  const topic = await topicOf(kafka)
  const producer = producerOf(kafka, { idempotent: true })
  await producer.connect()
  const rounds = Array.from({ length: 20 }, (_, round) => round)
  for (const round of rounds) {
    await producer.send({ topic, messages: [{ value: `${round}a` }, { value: `${round}b` }] })
  }
  await producer.disconnect()
  const received = await readAll(kafka, topic, 40)
  t.strictSame(
    received.map(({ message }) => String(message.value)),
    rounds.flatMap((round) => [`${round}a`, `${round}b`]),
  )
  // The types of kafkajs omit the header of a message's batch.
  const batches = received.map(({ message }) => Reflect.get(message, 'batchContext'))
  t.ok(Number(batches[0].producerId) >= 0, 'the broker has assigned and stored a producer id')
  t.strictSame(
    batches.map(({ firstSequence }) => firstSequence),
    rounds.flatMap((round) => [2 * round, 2 * round]),
  )
})

t.test('producing to an unknown topic creates it', async (t) => {
  const topic = unique('auto')
  const producer = producerOf(kafka)
  await producer.connect()
  assertMatch(t, await producer.send({ topic, messages: [{ value: 'first' }] }), [
    { topicName: topic, errorCode: 0, baseOffset: '0' },
  ])
  await producer.disconnect()
})

t.test('the producer can disable auto-creation', async (t) => {
  const producer = producerOf(kafka, {
    allowAutoTopicCreation: false,
    retry: { retries: 1, initialRetryTime: 20 },
  })
  await producer.connect()
  const error = await errorOf(
    producer.send({ topic: unique('missing'), messages: [{ value: 'x' }] }),
  )
  t.match(error, {
    name: 'KafkaJSNumberOfRetriesExceeded',
    message: 'This server does not host this topic-partition',
    cause: { type: 'UNKNOWN_TOPIC_OR_PARTITION', code: 3 },
  })
  await producer.disconnect()
})

t.test('an illegal topic name is rejected', async (t) => {
  const producer = producerOf(kafka)
  await producer.connect()
  const error = await errorOf(producer.send({ topic: 'not legal!', messages: [{ value: 'x' }] }))
  t.match(error, {
    name: 'KafkaJSNonRetriableError',
    cause: { type: 'INVALID_TOPIC_EXCEPTION', code: 17 },
  })
  await producer.disconnect()
})

t.test('a batch above max.message.bytes is rejected', async (t) => {
  const topic = await topicOf(kafka)
  const producer = producerOf(kafka)
  await producer.connect()
  const error = await errorOf(
    producer.send({ topic, messages: [{ value: Buffer.alloc(1_100_000) }] }),
  )
  t.match(error, { type: 'MESSAGE_TOO_LARGE', code: 10, retriable: false })
  await producer.disconnect()
})

t.test('a compacted topic rejects a message without a key', async (t) => {
  const topic = unique('compacted')
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({
    topics: [{ topic, configEntries: [{ name: 'cleanup.policy', value: 'compact' }] }],
  })
  await admin.disconnect()
  const producer = producerOf(kafka)
  await producer.connect()
  const error = await errorOf(producer.send({ topic, messages: [{ value: 'no key' }] }))
  t.match(error, { name: 'KafkaJSProtocolError', type: 'INVALID_RECORD', code: 87 })
  assertMatch(t, await producer.send({ topic, messages: [{ key: 'k', value: 'v' }] }), [
    { errorCode: 0 },
  ])
  await producer.disconnect()
})
