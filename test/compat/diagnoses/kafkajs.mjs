// An at-least-once copier and a slow consumer, which share the default client id.
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'

const brokers = process.argv[2].split(',')
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 8 } })

async function consume(groupId, topic, eachMessage) {
  const consumer = kafka.consumer({
    groupId,
    maxWaitTimeInMs: 500,
    heartbeatInterval: 500,
    sessionTimeout: 10_000,
  })
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage })
  return consumer
}

const producer = kafka.producer()
await producer.connect()
const copy = ({ message: { key, value } }) =>
  producer.send({ topic: 'copies', messages: [{ key, value }] })

const instances = []
for await (const command of createInterface({ input: process.stdin })) {
  if (command === 'start') {
    instances.push(
      await Promise.all([
        consume('kafkajs', 'orders', copy),
        consume('kafkajs-slow', 'ledger', () => sleep(400)),
      ]),
    )
  } else await Promise.all(instances.shift().map((each) => each.disconnect()))
}
process.exit()
