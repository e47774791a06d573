import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry'
import kafkajs from 'kafkajs'
import { useBroker } from 'samsa/node-test'

const { ConfigResourceTypes, Kafka, logLevel } = kafkajs
const expected = JSON.parse(readFileSync('test/expected.json', 'utf8'))

// With RUNNING=1, the tests check the broker of `samsa start` or Compose instead of their own.
const broker = process.env.RUNNING ? undefined : useBroker({ project: 'samsa.config.yaml' })
const host = broker?.schemaRegistry.url ?? 'http://127.0.0.1:8081'
const brokers = [broker?.bootstrapServers ?? 'localhost:9192']
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })
const registry = new SchemaRegistry({ host })

test('topics and configs', async (t) => {
  const admin = kafka.admin()
  await admin.connect()
  t.after(() => admin.disconnect())
  const topics = {}
  for (const { name, partitions } of (await admin.fetchTopicMetadata()).topics) {
    if (name.startsWith('_')) continue
    const resource = { type: ConfigResourceTypes.TOPIC, name, configNames: ['cleanup.policy'] }
    const { resources } = await admin.describeConfigs({ resources: [resource] })
    const policy = resources[0].configEntries[0].configValue
    topics[name] = { partitions: partitions.length, 'cleanup.policy': policy }
  }
  assert.deepEqual(topics, expected.topics)
})

test('schemas', async () => {
  const schemas = await (await fetch(`${host}/schemas`)).json()
  const ids = Object.fromEntries(schemas.map(({ subject, id }) => [subject, id]))
  assert.deepEqual(ids, expected.schemaIds)
})

test('records', { timeout: 60_000 }, async (t) => {
  const consumer = kafka.consumer({ groupId: randomUUID() })
  await consumer.connect()
  t.after(() => consumer.disconnect())
  await consumer.subscribe({ topics: ['orders', 'prices'], fromBeginning: true })
  const records = {}
  await new Promise((resolve, reject) => {
    const eachMessage = async ({ topic, message: { key, value } }) => {
      records[`${topic}/${key}`] = topic === 'orders' ? await registry.decode(value) : `${value}`
      if (Object.keys(records).length === Object.keys(expected.records).length) resolve()
    }
    consumer.run({ eachMessage }).catch(reject)
  })
  assert.deepEqual(structuredClone(records), expected.records)
})
