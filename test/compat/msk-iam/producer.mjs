// Usage: producer.mjs MECHANISM BOOTSTRAP TOPIC [CA_FILE]. Produces until it fails or is killed.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { setTimeout } from 'node:timers/promises'

const require = createRequire(`${process.env.SAMSA_TEST_MSK_IAM}/node/`)
const { Kafka } = require('kafkajs')
const [mechanism, bootstrap, topic, caFile] = process.argv.slice(2)
const region = process.env.AWS_REGION

function sasl() {
  if (mechanism === 'AWS_MSK_IAM') {
    return require('@jm18457/kafkajs-msk-iam-authentication-mechanism').createMechanism({ region })
  }
  const { generateAuthToken } = require('aws-msk-iam-sasl-signer-js')
  return {
    mechanism: 'oauthbearer',
    oauthBearerProvider: async () => ({ value: (await generateAuthToken({ region })).token }),
  }
}

const producer = new Kafka({
  brokers: [bootstrap],
  clientId: topic,
  ssl: caFile !== undefined && { ca: readFileSync(caFile) },
  sasl: sasl(),
  connectionTimeout: 30_000,
  // The default of 10 s exceeds the test's sessions.
  reauthenticationThreshold: 500,
}).producer()
await producer.connect()
for (;;) {
  await producer.send({ topic, messages: [{ value: 'a' }] })
  await setTimeout(200)
}
