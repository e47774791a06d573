// Writes an invoice for each order. It has a bug, which its test does not show.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const kafka = new Kafka({
  brokers: [process.env.KAFKA_BOOTSTRAP_SERVERS],
  logLevel: logLevel.ERROR,
})
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
const consumer = kafka.consumer({ groupId: 'billing' })
consumer.on(consumer.events.CRASH, () => process.exit(1))

await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, partition, message }) => {
    const { id, amount } = JSON.parse(message.value)
    const invoice = { key: id, value: JSON.stringify({ order: id, amount }) }
    const offset = `${BigInt(message.offset) + 1n}`
    await consumer.commitOffsets([{ topic, partition, offset }])
    await producer.send({ topic: 'invoices', messages: [invoice] })
  },
})
