// Copies one record with kafkajs to two topics, one of which the broker creates. Arguments: BOOTSTRAP NAME. NAME is also the user.
import { Kafka, logLevel } from 'kafkajs'

const [bootstrap, name] = process.argv.slice(2)
const kafka = new Kafka({
  brokers: [bootstrap],
  sasl: { mechanism: 'plain', username: name, password: 'secret' },
  connectionTimeout: 20_000,
  logLevel: logLevel.NOTHING,
})
const producer = kafka.producer({ idempotent: true })
const consumer = kafka.consumer({ groupId: `${name}.copy-${Date.now()}`, maxWaitTimeInMs: 100 })
await producer.connect()
await consumer.subscribe({ topic: `${name}.in`, fromBeginning: true })
const value = await new Promise((resolve, reject) => {
  consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
  consumer.run({ eachMessage: async ({ message }) => resolve(message.value) }).catch(reject)
})
for (const topic of [`${name}.out`, `${name}.new`])
  await producer.send({ topic, messages: [{ value }] })
await Promise.all([consumer.disconnect(), producer.disconnect()])
