// @timeout 600

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import kafkajs from 'kafkajs'
import { t } from '#tap'
import { Authority } from '../../../src/security/authority/authority.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { sameLog } from '../../support/same-log.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const TOPIC = 'orders'
const PASSWORDS = { node: 'node-secret', admin: 'admin-secret', alice: 'alice-secret' }
const PLAIN = [
  'org.apache.kafka.common.security.plain.PlainLoginModule required',
  `username="node" password="${PASSWORDS.node}"`,
  ...Object.entries(PASSWORDS).map(([user, password]) => `user_${user}="${password}"`),
].join(' ')
const SCRAM =
  'org.apache.kafka.common.security.scram.ScramLoginModule required ' +
  `username="node" password="${PASSWORDS.node}"`

/** Controllers authenticate with PLAIN and brokers with SCRAM, both over TLS. */
const PROPERTIES = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${PLAIN};`,
  'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `${SCRAM};`,
  'listener.name.controller.plain.sasl.jaas.config': `${PLAIN};`,
  'listener.name.controller.scram-sha-512.sasl.jaas.config': `${SCRAM};`,
  'ssl.keystore.type': 'PEM',
  'ssl.truststore.type': 'PEM',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:admin',
  'transaction.state.log.num.partitions': 3,
  'transaction.state.log.replication.factor': 3,
  'default.replication.factor': 3,
  'min.insync.replicas': 2,
}

const allowAlice = (
  resourceType: kafkajs.AclResourceTypes,
  resourceName: string,
): kafkajs.AclEntry => ({
  resourceType,
  resourceName,
  resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
  principal: 'User:alice',
  host: '*',
  operation: kafkajs.AclOperationTypes.ALL,
  permissionType: kafkajs.AclPermissionTypes.ALLOW,
})

t.test('nodes authenticate to each other and enforce the ACLs of a user', async (t) => {
  const directory = temporaryDirectory(t)
  const authority = Authority.create()
  const { key, certificate } = authority.forServer(['127.0.0.1'])
  const files = {
    'ssl.keystore.location': join(directory, 'node.pem'),
    'ssl.truststore.location': join(directory, 'authority.pem'),
  }
  writeFileSync(files['ssl.keystore.location'], `${key}${certificate}`)
  writeFileSync(files['ssl.truststore.location'], authority.certificate)
  const nodes = await NodeProcesses.in(directory, t, {
    roles: 'broker,controller',
    properties: { ...PROPERTIES, ...files },
    scramUsers: [`SCRAM-SHA-512=[name=node,password=${PASSWORDS.node}]`],
  })
  await nodes.startAll()
  const clientOf = (username: keyof typeof PASSWORDS, brokers = nodes.bootstrap) =>
    new kafkajs.Kafka({
      brokers,
      ssl: { ca: authority.certificate },
      sasl: { mechanism: 'plain', username, password: PASSWORDS[username] },
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { initialRetryTime: 50, retries: 30, maxRetryTime: 500 },
    })
  const connect = async <T extends kafkajs.Admin | kafkajs.Producer>(client: T): Promise<T> => {
    t.teardown(() => client.disconnect())
    await client.connect()
    return client
  }

  const admin = await connect(clientOf('admin').admin())
  const topic = { topic: TOPIC, numPartitions: NODES.length, replicationFactor: NODES.length }
  await admin.createTopics({ topics: [topic], waitForLeaders: true })
  const alices = await Promise.all(
    nodes.bootstrap.map((address) => connect(clientOf('alice', [address]).admin())),
  )
  const visibleTopics = () => Promise.all(alices.map((alice) => alice.listTopics()))
  t.strictSame(await visibleTopics(), [[], [], []])
  const { TOPIC: TOPICS, TRANSACTIONAL_ID: TRANSACTIONS } = kafkajs.AclResourceTypes
  await admin.createAcls({ acl: [allowAlice(TOPICS, TOPIC), allowAlice(TRANSACTIONS, 'payments')] })
  await until(
    async () => (await visibleTopics()).flat().length === 3,
    'every node to know the ACLs',
  )

  const options = { transactionalId: 'payments', idempotent: true, maxInFlightRequests: 1 }
  const producer = await connect(clientOf('alice').producer(options))
  const commit = async (value: string): Promise<void> => {
    const transaction = await producer.transaction()
    const messages = NODES.map((id) => ({ partition: id - 1, value }))
    await transaction.send({ topic: TOPIC, messages })
    await transaction.commit()
  }
  await commit('before')
  await nodes.kill(3, 'SIGTERM')
  await commit('without one')
  await nodes.start(3)
  await until(async () => {
    const { topics } = await admin.fetchTopicMetadata({ topics: [TOPIC] })
    return topics[0]!.partitions.every(({ isr }) => isr.length === NODES.length)
  }, 'a full ISR')
  await commit('after')
  const directories = NODES.map((id) => nodes.dataDirectory(id))
  for (const id of NODES) {
    // Each transaction is a record and its marker.
    t.ok((await sameLog(directories, `${TOPIC}-${id - 1}`)) >= 5, 'the replicas are identical')
  }
})
