// Usage: node test/golden/released/make.ts DIST
// Uses the built package of an earlier release (DIST/index.js) to generate the fixtures in this
// folder: a data directory, its expected content and a snapshot. Later releases must open them.
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { serialize } from 'node:v8'
import { Kafka, type Producer } from 'kafkajs'
import type { RunningBroker, startBroker } from '../../../src/index.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import { contentOf } from './content.ts'

const HERE = 'test/golden/released'
const MEMBER = 'sV2Jmo2tTxKbnVfmRfdxRQ'
/** The number of records to compact, spread over three keys. */
const COMPACTED = 12

async function createTopics(kafka: Kafka): Promise<void> {
  const admin = kafka.admin()
  const topic = (name: string, configs: Record<string, string> = {}) => ({
    topic: name,
    numPartitions: 1,
    configEntries: Object.entries(configs).map(([name, value]) => ({ name, value })),
  })
  const compaction = { 'min.cleanable.dirty.ratio': '0', 'segment.ms': '60000' }
  await admin.connect()
  await admin.createTopics({
    topics: [
      topic('compacted', { 'cleanup.policy': 'compact', ...compaction }),
      topic('mixed', { 'cleanup.policy': 'compact,delete', 'retention.ms': '-1' }),
      topic('transactions'),
      topic('prepared'),
    ],
  })
  await admin.disconnect()
}

async function compact(broker: RunningBroker, producer: Producer): Promise<void> {
  const send = (i: number) => {
    const timestamp = String(broker.clock.now())
    const message = { key: `${i % 3}`, value: `value ${i}`, timestamp }
    return producer.send({ topic: 'compacted', messages: [message] })
  }
  for (let i = 0; i < COMPACTED; i++) await send(i)
  await broker.clock.advance('2m')
  await send(COMPACTED)
  await until(async () => {
    await broker.clock.advance('1m')
    return (await broker.topic('compacted').count()) < COMPACTED / 2
  }, 'the topic to be compacted')
  await producer.send({ topic: 'mixed', messages: [{ key: 'a', value: '1' }] })
}

/** Commits, aborts and leaves open one transaction each, and commits a fourth in its own topic. */
async function transact(kafka: Kafka): Promise<void> {
  for (const [transactionalId, topic, end] of [
    ['committed', 'transactions', 'commit'],
    ['aborted', 'transactions', 'abort'],
    ['open', 'transactions', undefined],
    ['prepared', 'prepared', 'commit'],
  ] as const) {
    const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: [{ value: `${transactionalId} 1` }] })
    await transaction.send({ topic, messages: [{ value: `${transactionalId} 2` }] })
    if (end !== undefined) await transaction[end]()
    await producer.disconnect()
  }
}

async function consume(broker: RunningBroker, kafka: Kafka): Promise<void> {
  const consumer = kafka.consumer({ groupId: 'classic' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: () => Promise.resolve() })
  await until(async () => (await broker.group('classic').offsets()).length === 2, 'both offsets')
  await consumer.disconnect()

  const client = WireClient.to(broker.bootstrapServers)
  const group = { groupId: 'consumer', memberId: MEMBER }
  const joined = await client.send(ApiKey.ConsumerGroupHeartbeat, 1, {
    ...group,
    memberEpoch: 0,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: ['orders'],
    topicPartitions: [],
  })
  if (joined.kind !== 'response') throw new Error(`no response: ${joined.kind}`)
  const partition = { partitionIndex: 1, committedOffset: 1n, committedMetadata: 'by hand' }
  await client.send(ApiKey.OffsetCommit, 9, {
    groupId: 'consumer',
    memberId: MEMBER,
    generationIdOrMemberEpoch: joined.body.memberEpoch,
    topics: [{ name: 'orders', partitions: [partition] }],
  })
  client.close()
}

const [dist] = process.argv.slice(2)
if (dist === undefined) throw new Error('usage: make.ts DIST')
const released: { startBroker: typeof startBroker } = await import(resolve(dist, 'index.js'))
const directory = mkdtempSync(join(tmpdir(), 'released-'))
const broker = await released.startBroker({
  directory,
  clock: 'virtual',
  seed: `${HERE}/seed.yaml`,
  config: { 'log.cleaner.backoff.ms': '100' },
})
const kafka = new Kafka(broker.clients.kafkajs())
const producer = kafka.producer()
await createTopics(kafka)
await producer.connect()
await compact(broker, producer)
await producer.disconnect()
await transact(kafka)
await consume(broker, kafka)
writeFileSync(`${HERE}/content.json`, `${JSON.stringify(await contentOf(broker), null, 1)}\n`)
writeFileSync(`${HERE}/snapshot.bin`, serialize(await broker.snapshot()))
await broker.close()
rmSync(`${HERE}/data`, { recursive: true, force: true })
cpSync(directory, `${HERE}/data`, { recursive: true })
rmSync(directory, { recursive: true })
