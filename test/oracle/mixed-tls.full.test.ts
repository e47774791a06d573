// @tools kafka
// @weight 2

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import kafkajs from 'kafkajs'
import { t } from '#tap'
import { Authority } from '../../src/security/authority/authority.ts'
import { installApacheKafka, missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { NODES } from '../support/node-processes.ts'
import { sameLog } from '../support/same-log.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { MixedNodes } from './support/mixed-nodes.ts'

const missing = missingForApacheKafka()
const TOPIC = 'secured'
const RECORDS = 30

t.test(
  'samsa and Kafka brokers and controllers authenticate each other by certificate',
  { skip: missing && `needs ${missing}`, timeout: 240_000 },
  async (t) => {
    installApacheKafka()
    const directory = temporaryDirectory(t)
    const authority = Authority.create()
    const node = authority.forServer(['127.0.0.1'])
    const keystore = join(directory, 'node.pem')
    const truststore = join(directory, 'authority.pem')
    writeFileSync(keystore, `${node.key}${node.certificate}`)
    writeFileSync(truststore, authority.certificate)
    const nodes = await MixedNodes.start(directory, t, ['samsa', 'kafka', 'samsa'], {
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
      'inter.broker.listener.name': 'PLAINTEXT',
      'ssl.client.auth': 'required',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': keystore,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': truststore,
      'min.insync.replicas': 3,
    })
    const { key, certificate: cert } = authority.forUser('test')
    const kafka = new kafkajs.Kafka({
      brokers: nodes.bootstrap,
      ssl: { ca: authority.certificate, key, cert },
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { retries: 20 },
    })
    const admin = kafka.admin()
    const producer = kafka.producer()
    t.teardown(() => Promise.all([admin.disconnect(), producer.disconnect()]))
    await admin.connect()
    const topic = { topic: TOPIC, numPartitions: NODES.length, replicationFactor: NODES.length }
    await admin.createTopics({ topics: [topic], waitForLeaders: true })
    await producer.connect()
    for (let i = 0; i < RECORDS; i++) {
      const messages = NODES.map((id) => ({ value: `${i}`, partition: id - 1 }))
      await producer.send({ topic: TOPIC, acks: -1, messages })
    }
    const directories = NODES.map((id) => nodes.dataDirectory(id))
    for (const id of NODES) {
      t.ok(
        (await sameLog(directories, `${TOPIC}-${id - 1}`)) >= RECORDS,
        'the replicas are identical',
      )
    }
    t.ok((await sameLog(directories)) > 0, 'the metadata logs are identical')
  },
)
