// @tools confluent-kafka kcat
// @timeout 600

// Faults that need a broker with other settings, an old protocol version or a long wait.
import { spawn } from 'node:child_process'
import { expectWarning, type Test, t } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import { Fixture } from '../../support/broker-fixture.ts'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import { diagnoseLater } from '../../support/problems.ts'
import { until } from '../../support/until.ts'

const seed = { topics: { orders: { records: [{ value: 'a' }] } } }

function kcat(t: Test, { bootstrapServers }: { bootstrapServers: string }, args: string) {
  const child = spawn('kcat', ['-b', bootstrapServers, ...args.split(' ')], {
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  child.stdin.end('b\n')
  t.teardown(() => child.kill('SIGKILL'))
  return child
}

/** Waits for the first problems, and returns their rules. */
const rulesOf = (broker: RunningBroker) =>
  until(
    async () => {
      const { problems } = await diagnoseLater(broker, 10_000)
      return problems.length > 0 && problems.map(({ rule }) => rule)
    },
    'a problem',
    60_000,
  )

t.test('a client with the protocol of Kafka 0.9', async (t) => {
  await using broker = await startBroker({ seed })
  // Without -E, kcat can exit at the first closed connection.
  kcat(
    t,
    broker,
    '-C -E -t orders -o 0 -X api.version.request=false -X broker.version.fallback=0.9.0',
  )
  const failures = async () => (await diagnoseLater(broker)).recentFailures
  await until(async () => (await failures()).length > 1, 'a reconnection')
  t.strictSame(await rulesOf(broker), ['unsupported-version'])
})

t.test('an offsets topic with more replicas than brokers', async (t) => {
  expectWarning(t, /^offsets.topic.replication.factor=3 is larger than the number of brokers/)
  await using broker = await startBroker({
    seed,
    profile: 'kafka',
    config: { 'offsets.topic.replication.factor': '3' },
  })
  kcat(t, broker, '-G billing orders')
  t.strictSame(await rulesOf(broker), ['no-coordinator'])
})

t.test('a write with too few replicas in sync', async (t) => {
  await using cluster = await startCluster({ seed, config: { 'min.insync.replicas': '3' } })
  await cluster.leaderOf('orders', 0)!.stop()
  kcat(t, cluster, '-P -t orders -X acks=all')
  t.strictSame(await rulesOf(cluster as unknown as RunningBroker), [
    'broker-down',
    'not-enough-replicas',
  ])
})

t.test('a stopped broker without replicas is only a note', async (t) => {
  await using cluster = await startCluster()
  await cluster.brokers[2]!.stop()
  const { problems, notes } = await until(async () => {
    const diagnosis = await diagnoseLater(cluster as unknown as RunningBroker)
    return diagnosis.problems.length + diagnosis.notes.length > 0 ? diagnosis : undefined
  })
  t.strictSame(problems, [])
  t.strictSame(
    notes.map(({ rule }) => rule),
    ['broker-down'],
  )
})

t.test('a killed consumer gets a note only if records are waiting', async (t) => {
  await using broker = await startBroker({ seed, config: { 'group.min.session.timeout.ms': '1' } })
  const settings =
    '-X auto.offset.reset=earliest -X session.timeout.ms=3000 -X heartbeat.interval.ms=300'
  const consumer = kcat(t, broker, `${settings} -G billing orders`)
  await broker.waitForProcessed('billing', 'orders', { timeoutMs: 60_000 })
  consumer.kill('SIGKILL')
  await broker.waitForGroup('billing', { members: 0 })
  t.strictSame((await diagnoseLater(broker, 80_000)).notes, [])
  await broker.topic('orders').produce('b')
  const { problems, notes } = await diagnoseLater(broker, 80_000)
  t.strictSame([problems, notes.map(({ rule }) => rule)], [[], ['no-progress']])
})

/** No client library writes these batches on demand. */
async function writeBatches(t: Test, sequences: readonly number[], transactional: boolean) {
  const config = { 'transaction.partition.verification.enable': 'false' }
  const fixture = await Fixture.start(t, { config, seed })
  const client = fixture.client()
  for (const baseSequence of sequences) {
    const records = buildBatch({
      timestamp: Date.now(),
      producerId: 4711,
      producerEpoch: 0,
      baseSequence,
      transactional,
      records: [{ value: Buffer.from('b') }],
    })
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
    await client.request('Produce', 11, {
      transactionalId: transactional ? 'gone' : null,
      acks: -1,
      timeoutMs: 10_000,
      topicData,
    })
  }
  return fixture.broker
}

t.test('a skipped sequence number', async (t) => {
  t.strictSame(await rulesOf(await writeBatches(t, [0, 2], false)), ['out-of-order-sequence'])
})

t.test('a transaction that no coordinator knows', async (t) => {
  t.strictSame(await rulesOf(await writeBatches(t, [0], true)), ['hanging-transaction'])
})
