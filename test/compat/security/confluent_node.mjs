// Runs the cases of cases.ts from standard input and prints each result as JSON.
import { KafkaJS } from '../confluent-node/client.mjs'
import { runAllCases } from './logins.mjs'

/** The client retries forever, so failures appear only in its log. */
const loggerTo = (onError) => {
  const logger = { error: (message) => /brokers? .*down/.test(message) || onError(message) }
  for (const name of ['info', 'warn', 'debug', 'setLogLevel']) logger[name] = () => {}
  return { ...logger, namespace: () => logger }
}

const configOf = ({ bootstrap, tls, mechanism, username, password, token }, onError) => ({
  kafkaJS: {
    brokers: [bootstrap],
    logger: loggerTo(onError),
    ssl: tls !== undefined,
    ...(mechanism && {
      sasl: {
        mechanism: mechanism.toLowerCase(),
        ...(token === undefined
          ? { username, password }
          : {
              oauthBearerProvider: async () => ({
                value: token,
                principal: 'alice',
                lifetime: Date.now() + 3_600_000,
              }),
            }),
      },
    }),
  },
  ...(tls && { 'ssl.ca.location': tls.authority }),
  ...(tls?.key && { 'ssl.certificate.location': tls.certificate, 'ssl.key.location': tls.key }),
})

async function write(testCase, onError) {
  const producer = new KafkaJS.Kafka(configOf(testCase, onError)).producer()
  await producer.connect()
  await producer.send({ topic: testCase.topic, messages: [{ value: 'confluent' }] })
  await producer.disconnect()
  return 'written'
}

async function read(testCase, onError) {
  const consumer = new KafkaJS.Kafka(configOf(testCase, onError)).consumer({
    kafkaJS: { groupId: testCase.group, fromBeginning: true },
  })
  await consumer.connect()
  await consumer.subscribe({ topic: testCase.topic })
  await new Promise((resolve) => consumer.run({ eachMessage: async () => resolve() }))
  await consumer.disconnect()
  return 'read'
}

await runAllCases(
  (testCase) =>
    new Promise((resolve, reject) => {
      ;(testCase.group ? read : write)(testCase, resolve).then(resolve, reject)
    }),
)
