// Runs the cases of cases.ts from standard input and prints each result as JSON.
import { readFileSync } from 'node:fs'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { runAllCases } from './logins.mjs'

function saslOf({ mechanism, username, password, token }) {
  if (mechanism === undefined) return undefined
  if (mechanism === 'OAUTHBEARER') {
    return { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: token }) }
  }
  return { mechanism: mechanism.toLowerCase(), username, password }
}

const contents = (path) => path && readFileSync(path)

const kafkaOf = (testCase) =>
  new Kafka({
    brokers: [testCase.bootstrap],
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
    connectionTimeout: testCase.timeoutMs,
    ssl: testCase.tls && {
      ca: contents(testCase.tls.authority),
      cert: contents(testCase.tls.certificate),
      key: contents(testCase.tls.key),
    },
    sasl: saslOf(testCase),
  })

async function write(testCase) {
  const producer = kafkaOf(testCase).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
  })
  await producer.connect()
  await producer.send({ topic: testCase.topic, messages: [{ value: 'kafkajs' }] })
  await producer.disconnect()
  return 'written'
}

async function read(testCase) {
  const consumer = kafkaOf(testCase).consumer({ groupId: testCase.group })
  await consumer.connect()
  await consumer.subscribe({ topic: testCase.topic, fromBeginning: true })
  await new Promise((resolve, reject) => {
    consumer.on('consumer.crash', ({ payload }) => reject(payload.error))
    consumer.run({ eachMessage: async () => resolve() }).catch(reject)
  })
  await consumer.disconnect()
  return 'read'
}

await runAllCases((testCase) => (testCase.group ? read : write)(testCase))
