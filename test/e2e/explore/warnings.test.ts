// Each risky behaviour next to its safe counterpart, with a real client.
import { type Consumer, type EachMessagePayload, Kafka, logLevel, Partitioners } from 'kafkajs'
import t, { type Test } from 'tap'
import { type ClientWarning, startBroker } from '../../../src/index.js'
import { samsa } from '../../support/samsa-command.js'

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
    return warnings.map(({ kind }) => kind)
  }
  return { broker, producer, consume, kinds }
}

const RESULT = { topic: 'results', messages: [{ value: 'x' }] }
const TRANSACTIONAL = { transactionalId: 'tx', idempotent: true, maxInFlightRequests: 1 }
const commit = ({ topic, partition, message }: EachMessagePayload, consumer: Consumer, add = 1) =>
  consumer.commitOffsets([{ topic, partition, offset: `${Number(message.offset) + add}` }])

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
        : 'no warnings',
    )
  })

  t.test(`${variant}: offsets and transactions`, async (t) => {
    const { broker, producer, consume, kinds } = await setUp(t)
    const sender = await producer(TRANSACTIONAL)
    await consume('orders', async (payload, consumer) => {
      const transaction = await sender.transaction()
      await transaction.send(RESULT)
      const partitions = [{ partition: 0, offset: `${Number(payload.message.offset) + 1}` }]
      const topics = [{ topic: 'orders', partitions }]
      if (!isRisky) await transaction.sendOffsets({ consumerGroupId: 'billing', topics })
      await transaction.commit()
      if (isRisky) await commit(payload, consumer)
    })
    await broker.waitForProcessed('billing', 'orders', { timeoutMs: 30_000 })
    t.same(await kinds(), expected('offsets-outside-transaction'))
  })

  // The safe variant also commits one before the end, where the transaction marker is.
  t.test(`${variant}: isolation`, async (t) => {
    const { broker, producer, consume, kinds } = await setUp(t)
    const transaction = await (await producer(TRANSACTIONAL)).transaction()
    await transaction.send(RESULT)
    await transaction.commit()
    await consume('results', commit, { readUncommitted: isRisky })
    await broker.waitForRequest('OffsetCommit')
    t.same(await kinds(), expected('read-uncommitted'))
  })

  t.test(`${variant}: committed offset`, async (t) => {
    const { broker, consume, kinds } = await setUp(t)
    await consume('orders', (payload, consumer) => commit(payload, consumer, isRisky ? 0 : 1))
    await broker.waitForCommit('billing', { topic: 'orders', offset: isRisky ? 2 : 3 })
    t.same(await kinds(), expected('commit-one-short'))
  })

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
