// @timeout 600

import kafkajs from 'kafkajs'
import { t } from '#tap'
import { safeDisconnect } from '../../support/clients/kafkajs.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { sameLog } from '../../support/same-log.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const TOPIC = 'orders'
const REPLICATED = {
  'offsets.topic.replication.factor': 3,
  'offsets.topic.num.partitions': 3,
  'group.initial.rebalance.delay.ms': 0,
}

t.test('three brokers lose no records when the leader is killed', async (t) => {
  const nodes = await NodeProcesses.in(temporaryDirectory(t), t, {
    roles: 'broker,controller',
    properties: REPLICATED,
  })
  await nodes.startAll()
  const kafka = new kafkajs.Kafka({
    brokers: nodes.bootstrap,
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { initialRetryTime: 50, retries: 30, maxRetryTime: 500 },
  })
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  t.teardown(() => Promise.all([admin.disconnect(), producer.disconnect()]))
  await admin.createTopics({
    topics: [{ topic: TOPIC, numPartitions: 1, replicationFactor: 3 }],
    waitForLeaders: true,
  })
  const partition = async () => {
    const { topics } = await admin.fetchTopicMetadata({ topics: [TOPIC] })
    return topics[0]!.partitions[0]!
  }
  const send = (from: number): Promise<unknown> =>
    producer.send({
      topic: TOPIC,
      acks: -1,
      messages: Array.from({ length: 100 }, (_, index) => ({ value: `${from + index}` })),
    })

  await send(0)
  const first = (await partition()).leader
  await nodes.kill(first)
  await send(100)
  const second = await partition()
  t.not(second.leader, first)
  await nodes.start(first)
  await until(async () => (await partition()).isr.length === 3, 'a full ISR')
  await send(200)

  const values: string[] = []
  const consumer = kafka.consumer({ groupId: 'readers', maxWaitTimeInMs: 100 })
  t.teardown(safeDisconnect(consumer))
  await consumer.connect()
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      values.push(`${message.value}`)
    },
  })
  await until(() => new Set(values).size === 300, 'all records')
  t.strictSame(
    [...new Set(values)],
    Array.from({ length: 300 }, (_, index) => `${index}`),
  )
  const directories = NODES.map((id) => nodes.dataDirectory(id))
  t.ok((await sameLog(directories, `${TOPIC}-0`)) >= 3, 'replicas are the same')
})
