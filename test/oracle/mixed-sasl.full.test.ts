// @tools kafka
// @weight 2

import kafkajs from 'kafkajs'
import { t } from '#tap'
import { installApacheKafka, missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { sameLog } from '../support/same-log.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { MixedNodes } from './support/mixed-nodes.ts'

const missing = missingForApacheKafka()
const TOPIC = 'secured'
const SESSION_MS = 3000
const NODE = { username: 'node', password: 'node-secret' }
const JAAS =
  'org.apache.kafka.common.security.plain.PlainLoginModule required ' +
  'username="node" password="node-secret" user_node="node-secret";'

/** Every listener requires SASL, and only the nodes' own user is authorized. */
const PROPERTIES = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': JAAS,
  'listener.name.controller.plain.sasl.jaas.config': JAAS,
  'connections.max.reauth.ms': SESSION_MS,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node',
  'min.insync.replicas': 3,
  'default.replication.factor': 3,
}

t.test(
  'samsa and Kafka nodes authenticate to each other and re-authenticate before sessions expire',
  { skip: missing && `needs ${missing}`, timeout: 200_000 },
  async (t) => {
    installApacheKafka()
    const kinds = ['samsa', 'kafka', 'samsa'] as const
    const nodes = await MixedNodes.start(temporaryDirectory(t), t, kinds, PROPERTIES)
    const kafka = new kafkajs.Kafka({
      brokers: nodes.bootstrap,
      logLevel: kafkajs.logLevel.NOTHING,
      sasl: { mechanism: 'plain', ...NODE },
      retry: { retries: 20 },
      reauthenticationThreshold: SESSION_MS / 3,
    })
    const admin = kafka.admin()
    const producer = kafka.producer()
    await Promise.all([admin.connect(), producer.connect()])
    t.teardown(() => Promise.all([admin.disconnect(), producer.disconnect()]))
    await admin.createTopics({
      topics: [{ topic: TOPIC, numPartitions: 3, replicationFactor: 3 }],
      waitForLeaders: true,
    })
    const end = Date.now() + 2 * SESSION_MS
    let records = 0
    while (Date.now() < end) {
      const messages = [0, 1, 2].map((partition) => ({ partition, value: `${records}` }))
      await producer.send({ topic: TOPIC, messages, acks: -1 })
      records++
    }
    const directories = [1, 2, 3].map((id) => nodes.dataDirectory(id))
    for (const partition of [0, 1, 2]) {
      t.ok(
        (await sameLog(directories, `${TOPIC}-${partition}`)) >= records,
        'the replicas are identical',
      )
    }
  },
)
