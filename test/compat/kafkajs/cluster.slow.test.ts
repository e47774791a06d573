// Checks Kafka's replication guarantees on one shared cluster.
import type { Kafka, Message } from 'kafkajs'
import { t } from '#tap'
import { startCluster } from '../../../src/index.ts'
import {
  clientOf,
  errorOf,
  producerOf,
  readAll,
  topicOf,
  unique,
} from '../../support/clients/kafkajs.ts'

const ALL = -1
const LEADER = 1

const cluster = await startCluster({ brokers: 3 })
t.teardown(() => cluster.close())
const bootstrap = cluster.brokers.map(({ address }) => address).join()
const kafka = clientOf(bootstrap, 20)
const admin = kafka.admin()
t.before(() => admin.connect())
t.teardown(() => admin.disconnect())

async function topicWith(replicationFactor: number, minIsr: number, partitions = 1) {
  const topic = unique('topic')
  const configEntries = [{ name: 'min.insync.replicas', value: `${minIsr}` }]
  await admin.createTopics({
    topics: [{ topic, numPartitions: partitions, replicationFactor, configEntries }],
  })
  await cluster.waitForInSync(topic)
  return topic
}

async function send(client: Kafka, topic: string, acks: number, ...values: string[]) {
  const producer = producerOf(client)
  await producer.connect()
  try {
    const messages = values.map((value): Message => ({ value, partition: 0 }))
    await producer.send({ topic, acks, timeout: 1000, messages })
  } finally {
    await producer.disconnect()
  }
}

const valuesOf = async (topic: string, count: number): Promise<string[]> =>
  (await readAll(kafka, topic, count)).map(({ message }) => `${message.value}`)

/** Heals the network and restarts stopped brokers. */
async function heal(): Promise<void> {
  cluster.heal()
  for (const broker of cluster.brokers) if (broker.state === 'stopped') await broker.start()
  await cluster.waitForInSync()
}

t.test('any broker can be the bootstrap server', async (t) => {
  const topic = await topicOf(kafka, 3)
  for (const { address } of cluster.brokers) {
    const other = clientOf(address).admin()
    await other.connect()
    t.equal((await other.describeCluster()).brokers.length, 3)
    const { topics } = await other.fetchTopicMetadata({ topics: [topic] })
    t.equal(new Set(topics[0]!.partitions.map(({ leader }) => leader)).size, 3, 'each leads one')
    await other.disconnect()
  }
})

t.test('a topic with three replicas is readable after two brokers fail', async (t) => {
  const topic = await topicWith(3, 1)
  await send(kafka, topic, ALL, 'a', 'b')
  for (let lost = 0; lost < 2; lost++) {
    const { nodeId } = await cluster.waitForLeader(topic)
    await cluster.brokers[nodeId]!.kill()
    await cluster.waitForLeader(topic, 0, { not: nodeId })
  }
  t.strictSame(
    await cluster.waitForMessages(topic, 2).then((all) => all.map(({ value }) => value)),
    ['a', 'b'],
  )
  await heal()
})

t.test('acks=all requires min.insync.replicas', async (t) => {
  const topic = await topicWith(2, 2)
  await send(kafka, topic, ALL, 'both')
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
  const { leader, replicas } = topics[0]!.partitions[0]!
  await cluster.brokers[replicas.find((id) => id !== leader)!]!.stop()
  const failFast = clientOf(cluster.brokers[leader]!.address, 0)
  const error = await errorOf(send(failFast, topic, ALL, 'one'))
  t.match(error, { cause: { type: 'NOT_ENOUGH_REPLICAS' } })
  await send(kafka, topic, LEADER, 'the leader')
  await heal()
  await send(kafka, topic, ALL, 'both again')
  t.strictSame(await valuesOf(topic, 3), ['both', 'the leader', 'both again'])
})

/** Produces to an isolated leader, then kills it. Returns whether the record was acknowledged. */
async function sendToIsolatedLeader(topic: string, acks: number, value: string): Promise<boolean> {
  const producer = producerOf(clientOf(bootstrap, 0))
  await producer.connect()
  await producer.send({ topic, acks: ALL, messages: [{ value: 'before' }] })
  const old = await cluster.waitForLeader(topic)
  cluster.isolate(old.nodeId)
  const sent = producer.send({ topic, acks, timeout: 500, messages: [{ value }] })
  const isAcknowledged = await sent.then(
    () => true,
    () => false,
  )
  await old.kill()
  await producer.disconnect()
  await cluster.waitForLeader(topic, 0, { not: old.nodeId })
  await heal()
  return isAcknowledged
}

t.test(
  'unreplicated records of a failed leader are lost: acks=1 acknowledges them, acks=all does not',
  async (t) => {
    for (const acks of [LEADER, ALL]) {
      const topic = await topicWith(3, 2)
      t.equal(await sendToIsolatedLeader(topic, acks, 'lost'), acks === LEADER, `acks=${acks}`)
      await send(kafka, topic, ALL, 'after')
      t.strictSame(await valuesOf(topic, 2), ['before', 'after'])
    }
  },
)

t.test('partitions grow and never shrink', async (t) => {
  const topic = await topicWith(3, 1, 2)
  await admin.createPartitions({ topicPartitions: [{ topic, count: 4 }] })
  await cluster.waitForInSync(topic)
  t.equal((await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!.partitions.length, 4)
  const shrink = admin.createPartitions({ topicPartitions: [{ topic, count: 3 }] })
  t.match(await errorOf(shrink), { type: 'INVALID_PARTITIONS' })
})
