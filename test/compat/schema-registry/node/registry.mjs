import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

/** The clients are large, so they are installed in a separate directory. */
export const require = createRequire(join(process.env.SAMSA_TEST_REGISTRY_NODE, 'package.json'))

/** Per format: the schema type, file extension and reference name of Money. */
const formats = {
  avro: { type: 'AVRO', ending: 'avsc', money: 'shop.Money' },
  json: { type: 'JSON', ending: 'json', money: 'money.json' },
  protobuf: { type: 'PROTOBUF', ending: 'proto', money: 'shop/money.proto' },
}
export const kinds = Object.keys(formats)

export const textOf = (path) =>
  readFileSync(new URL(`../schemas/${path}`, import.meta.url), 'utf8').trim()

/** Loads a schema with a reference to the Money schema's subject. */
export function schemaOf(name, kind, moneySubject) {
  const { type, ending, money } = formats[kind]
  const references = moneySubject ? [{ name: money, subject: moneySubject, version: 1 }] : []
  return { type, schema: textOf(`${kind}/${name}.${ending}`), references }
}

/** Status and error code that a promise is rejected with, null if it isn't. */
export async function errorOf(promise) {
  try {
    await promise
    return null
  } catch (error) {
    if (error.status === undefined) throw error
    return error.errorCode === undefined ? [error.status] : [error.status, error.errorCode]
  }
}

/**
 * Consumes and decodes the topics NAME-avro, NAME-json and NAME-protobuf.
 * @param counts records per topic: `5,5,4`
 */
export async function readOrders(bootstrap, name, counts, decode) {
  const { Kafka, logLevel } = require('kafkajs')
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: `${name}-${process.pid}`, maxWaitTimeInMs: 50 })
  const wanted = counts.split(',').map(Number)
  const seen = Object.fromEntries(kinds.map((kind) => [kind, []]))
  await consumer.connect()
  await consumer.subscribe({
    topics: kinds.map((kind) => `${name}-${kind}`),
    fromBeginning: true,
  })
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
    consumer.run({
      eachMessage: async ({ topic, message }) => {
        const kind = topic.slice(name.length + 1)
        seen[kind].push(await decode(kind, topic, message.value).catch(reject))
        if (kinds.every((each, i) => seen[each].length >= wanted[i])) resolve()
      },
    })
  })
  await consumer.disconnect()
  return seen
}

/** Produces each value to the topic of its format. */
export async function writeOrders(bootstrap, name, values) {
  const { Kafka, logLevel, Partitioners } = require('kafkajs')
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  for (const [kind, value] of Object.entries(values)) {
    await producer.send({ topic: `${name}-${kind}`, messages: [{ value }] })
  }
  await producer.disconnect()
  return { left: 0 }
}
