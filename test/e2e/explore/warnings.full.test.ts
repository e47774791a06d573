// @weight 2
// @timeout 600

// Each risky behaviour next to its safe counterpart, with a real client.

import { type Consumer, type EachMessagePayload, Kafka, logLevel, Partitioners } from 'kafkajs'
import { type Test, t } from '#tap'
import { type ClientWarning, startBroker, startCluster } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { diagnoseLater } from '../../support/problems.ts'
import { samsa } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'

async function setUp(t: Test) {
  const records = [{ value: 'a' }, { value: 'b' }, { value: 'c' }]
  const seed = { topics: { orders: { records }, results: null } }
  const broker = await startBroker({ seed, controlPort: 0 })
  const clients: Pick<Consumer, 'disconnect'>[] = []
  const disconnect = () => Promise.all(clients.splice(0).map((each) => each.disconnect()))
  t.teardown(async () => {
    await disconnect()
    await broker.close()
  })
  const kafka = new Kafka({
    brokers: [broker.bootstrapServers],
    clientId: 'app',
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 10, maxRetryTime: 20, retries: 20 },
  })
  const producer = async (options = {}) => {
    const each = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...options })
    clients.push(each)
    await each.connect()
    return each
  }
  type Handler = (payload: EachMessagePayload, consumer: Consumer) => Promise<unknown>
  const consume = async (topic: string, handle: Handler, options = {}) => {
    const each = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 20, ...options })
    clients.push(each)
    await each.subscribe({ topic, fromBeginning: true })
    const eachMessage = async (payload: EachMessagePayload) => void (await handle(payload, each))
    await each.run({ autoCommit: false, eachMessage })
  }
  const kinds = async () => {
    await disconnect()
    const response = await fetch(`${broker.controlUrl}/journal/warnings`)
    const { warnings } = (await response.json()) as { warnings: ClientWarning[] }
    for (const { evidence } of warnings) t.ok(evidence.length > 0, 'it has evidence')
    const report = await broker.report()
    for (const { message } of warnings) t.ok(report.includes(message), 'it is in the test report')
    const { problems } = await diagnoseLater(broker)
    t.equal(
      warnings.some(({ kind }) => kind === 'consumer-loop'),
      problems.some(({ rule }) => rule === 'consumer-loop'),
      'the warnings and the diagnosis agree about loops',
    )
    return warnings.map(({ kind }) => kind)
  }
  return { broker, producer, consume, disconnect, kinds }
}

const RESULT = { topic: 'results', messages: [{ value: 'x' }] }
const TRANSACTIONAL = { transactionalId: 'tx', idempotent: true, maxInFlightRequests: 1 }
const commit = ({ topic, partition, message }: EachMessagePayload, consumer: Consumer) =>
  consumer.commitOffsets([{ topic, partition, offset: `${Number(message.offset) + 1}` }])
const offsetsOf = ({ topic, partition, message }: EachMessagePayload, add: number) => ({
  consumerGroupId: 'billing',
  topics: [{ topic, partitions: [{ partition, offset: `${Number(message.offset) + add}` }] }],
})

for (const isRisky of [true, false]) {
  const expected = (kind: ClientWarning['kind']) => (isRisky ? [kind] : [])
  const variant = isRisky ? 'risky' : 'safe'

  t.test(`${variant}: retries`, async (t) => {
    const { broker, producer, kinds } = await setUp(t)
    const sender = await producer({ idempotent: !isRisky })
    await sender.send(RESULT)
    await sender.send(RESULT)
    broker.faults.disconnect('Produce', 'after').once()
    await sender.send(RESULT)
    t.same(await kinds(), expected('retry-without-idempotence'))
    t.match(
      (await samsa(t, '.', 'journal', 'warnings', '--control', broker.controlUrl!)).stdout,
      isRisky
        ? /^Client app retried.*\n {2}#\d+ Produce of 1 record to results-0 \(no response/
        : /no warnings/,
    )
  })

  for (const kind of ['offsets-outside-transaction', 'commit-one-short'] as const) {
    t.test(`${variant}: a restart, for ${kind}`, async (t) => {
      const { broker, producer, consume, disconnect, kinds } = await setUp(t)
      for (const last of ['c', 'd']) {
        const sender = await producer(TRANSACTIONAL)
        let processed = ''
        await consume('orders', async (payload, consumer) => {
          const transaction = await sender.transaction()
          await transaction.send(RESULT)
          const isOutside = isRisky && kind === 'offsets-outside-transaction'
          if (!isOutside) await transaction.sendOffsets(offsetsOf(payload, isRisky ? 0 : 1))
          await transaction.commit()
          // The service stops between the two commits of its last record.
          if (isOutside && `${payload.message.value}` !== last) await commit(payload, consumer)
          processed = `${payload.message.value}`
        })
        await until(() => processed === last)
        await disconnect()
        await broker.topic('orders').produce('d')
      }
      t.same(await kinds(), expected(kind))
    })
  }

  t.test(`${variant}: commits in both ways`, async (t) => {
    const { broker, producer, consume, kinds } = await setUp(t)
    const sender = await producer(TRANSACTIONAL)
    await consume('orders', async (payload, consumer) => {
      const transaction = await sender.transaction()
      await transaction.sendOffsets(offsetsOf(payload, 1))
      if (isRisky) await commit(payload, consumer)
      await transaction.commit()
      await commit(payload, consumer)
    })
    await until(() => broker.journal.entries({ api: 'OffsetCommit' }).length === (isRisky ? 6 : 3))
    t.same(await kinds(), expected('offsets-outside-transaction'))
  })

  for (const isWriteInJournal of [true, false]) {
    t.test(`${variant}: read_uncommitted, write in the journal: ${isWriteInJournal}`, async (t) => {
      const { broker, producer, consume, kinds } = await setUp(t)
      const transaction = await (await producer(TRANSACTIONAL)).transaction()
      await transaction.send(RESULT)
      await (isRisky ? transaction.abort() : transaction.commit())
      await until(async () => (await broker.transactions())[0]?.state.startsWith('Complete'))
      if (!isWriteInJournal) broker.journal.clear()
      await consume('results', commit, { readUncommitted: true })
      await broker.waitForRequest('OffsetCommit')
      t.same(await kinds(), expected('read-uncommitted'))
    })
  }

  t.test(`${variant}: failing handler`, async (t) => {
    const { consume, kinds } = await setUp(t)
    let attempts = 0
    const failed = new Promise<void>((resolve) => {
      void consume('orders', async (payload, consumer) => {
        if (++attempts === 8) resolve()
        if (isRisky || attempts < 6) throw new Error('cannot parse')
        await commit(payload, consumer)
      })
    })
    await failed
    t.same(await kinds(), expected('consumer-loop'))
  })
}

t.test('a retry of a write that was not appended is harmless', async (t) => {
  const { broker, producer, kinds } = await setUp(t)
  const sender = await producer()
  broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER').once()
  await sender.send(RESULT)
  broker.faults.disconnect('Produce', 'before').once()
  await sender.send(RESULT)
  t.same(await kinds(), [])
})

t.test('correct commits and a failure on the last record are only a loop', async (t) => {
  const { consume, kinds } = await setUp(t)
  let failures = 0
  await consume('orders', async (payload, consumer) => {
    if (payload.message.offset !== '2') return commit(payload, consumer)
    throw new Error(`failure ${++failures}`)
  })
  await until(() => failures > 7)
  t.same(await kinds(), ['consumer-loop'])
})

t.test('a loop after the committed offset is a warning until the journal is cleared', async (t) => {
  const { broker, consume, kinds } = await setUp(t)
  let seeks = 0
  await consume('orders', async (payload, consumer) => {
    const { topic, partition, message } = payload
    if (message.offset === '0') await commit(payload, consumer)
    if (message.offset !== '2') return
    seeks++
    consumer.seek({ topic, partition, offset: message.offset })
  })
  await until(() => seeks >= 10)
  t.same(await kinds(), ['consumer-loop'])
  broker.journal.clear()
  const response = await fetch(`${broker.controlUrl}/journal/warnings`)
  t.same(await response.json(), { warnings: [] })
})

t.test('the warning about a loop outlasts its leader and its coordinator', async (t) => {
  const config = {
    'default.replication.factor': '1',
    'offsets.topic.replication.factor': '1',
    'min.insync.replicas': '1',
  }
  const seed = { topics: { orders: { records: [{ value: 'a' }] } } }
  await using cluster = await startCluster({ brokers: 2, config, seed, controlPort: 0 })
  const brokers = cluster.bootstrapServers.split(',')
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 20 })
  let seeks = 0
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ topic, partition }) => {
      seeks++
      consumer.seek({ topic, partition, offset: '0' })
    },
  })
  await until(() => seeks >= 10)
  await consumer.disconnect()
  for (const broker of cluster.brokers) {
    await broker.stop()
    const response = await fetch(`${cluster.controlUrl}/journal/warnings`)
    assertMatch(t, await response.json(), { warnings: [{ kind: 'consumer-loop' }] })
    await broker.start()
  }
})
