// Produces to every topic with kafkajs, and consumes the topics whose codecs kafkajs can read.
// As a program, it reads the client options from its argument.
const { CompressionTypes, Kafka, logLevel } = require('kafkajs')

const CODECS = ['uncompressed', 'gzip', 'snappy', 'lz4', 'zstd']
/** The broker recompresses a small batch on the event loop, and large ones in a worker thread. */
const VALUES = [10, 100_000, 100_000].map((count) => 'order-'.repeat(count))

async function consume(kafka, topics) {
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  await consumer.subscribe({ topics, fromBeginning: true })
  const values = []
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
    const eachMessage = async ({ topic, message }) => {
      values.push([topic, String(message.value) === VALUES[message.offset]])
      if (values.length === topics.length * VALUES.length) resolve()
    }
    consumer.run({ eachMessage }).catch(reject)
  })
  await consumer.disconnect()
  const wrong = values.find(([, isEqual]) => !isEqual)
  if (wrong) throw new Error(`Consumed a wrong value from ${wrong[0]}`)
}

async function runClient({ brokers, ssl, sasl }) {
  const kafka = new Kafka({ brokers, ssl, sasl, retry: { retries: 1 }, logLevel: logLevel.NOTHING })
  const producer = kafka.producer()
  await producer.connect()
  for (const topic of CODECS) {
    for (const [index, value] of VALUES.entries()) {
      const compression = index === 1 ? CompressionTypes.GZIP : CompressionTypes.None
      await producer.send({ topic, compression, messages: [{ value }] })
    }
  }
  await producer.disconnect()
  await consume(kafka, ['uncompressed', 'gzip'])
}

module.exports = { CODECS, VALUES, runClient }
