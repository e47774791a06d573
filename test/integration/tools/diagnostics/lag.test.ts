import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { Fixture } from '../../../support/broker-fixture.ts'
import { until } from '../../../support/until.ts'

const messages = (n: number) => Array.from({ length: n }, (_, i) => ({ value: String(i) }))

t.test('lag is zero after transactions and deleted records', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const group = broker.group('g')
  await t.rejects(group.lag(), /Group g does not exist/)
  const kafka = new Kafka(broker.clients.kafkajs())
  const producer = kafka.producer({
    transactionalId: 'tx',
    idempotent: true,
    maxInFlightRequests: 1,
  })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const send = async (n: number) => {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'orders', messages: messages(n) })
    return transaction
  }
  const commit = (offset: number) => broker.seed({ groups: { g: { offsets: { orders: offset } } } })

  await (await send(3)).commit()
  await commit(0)
  t.equal(await group.lag(), 4, 'nothing is processed yet')
  t.equal(await group.lag('orders'), 4)
  await commit(2)
  t.equal(await group.lag(), 2)
  await commit(3)
  t.equal(await group.lag(), 0, 'a marker does not count')
  t.match(await broker.waitForCommit('g', { topic: 'orders', offset: 4 }), { offset: 3 })
  await t.rejects(broker.waitForCommit('g', { topic: 'orders', offset: 5, timeoutMs: 1 }))
  t.strictSame((await group.offsets())[0]!.lag, 0)

  const open = await send(2)
  t.equal(await group.lag(), 3, 'an open transaction counts')
  await open.abort()
  t.equal(await group.lag(), 0, 'aborted records do not count')

  await producer.send({ topic: 'orders', messages: messages(2) })
  t.not(await group.lag(), 0)
  const { highWatermark: offset } = broker.topic('orders').partitions()[0]!
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset }] }]
  await fixture.client().request('DeleteRecords', 2, { topics, timeoutMs: 10_000 })
  t.equal(await group.lag(), 0, 'deleted records do not count')
})

t.test('all records count as lag in a partition without a committed offset', async (t) => {
  const records = [0, 0, 1].map((partition) => ({ value: 'x', partition }))
  const { broker } = await Fixture.start(t, {
    seed: {
      topics: { orders: { partitions: 2, records }, others: { partitions: 2, records } },
      groups: { g: { offsets: { orders: { 0: 2 } } } },
    },
  })
  t.equal(await broker.group('g').lag(), 1, 'other topics do not count')
})

t.test("lag counts from a consumer's start position, with or without a commit", async (t) => {
  const { broker } = await Fixture.start(t, {
    seed: {
      topics: {
        orders: {
          partitions: 2,
          records: [
            { value: 'a', partition: 0 },
            { value: 'b', partition: 1 },
          ],
        },
        payments: { records: [{ value: 'c' }] },
      },
    },
  })
  const kafka = new Kafka(broker.clients.kafkajs())
  const consume = async (groupId: string, topics: string[], fromBeginning: boolean) => {
    let isHeld = true
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 50 })
    await consumer.connect()
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topics, fromBeginning })
    await consumer.run({
      partitionsConsumedConcurrently: 3,
      eachMessage: async ({ topic }) => {
        await until(() => !isHeld || topic === 'orders')
      },
    })
    return () => {
      isHeld = false
    }
  }
  await t.rejects(broker.group('latest').lag(), /Group latest does not exist/)
  await consume('latest', ['orders'], false)
  await broker.waitForAssignment('latest')
  t.equal(await broker.group('latest').lag(), 0, 'the consumer starts at the end')
  await broker.seed({ topics: { orders: { records: [{ value: 'd', partition: 1 }] } } })
  await broker.waitForCommit('latest', { topic: 'orders', partition: 1, offset: 2 })
  t.equal(await broker.group('latest').lag(), 0, 'the other partition has no new records')

  const release = await consume('earliest', ['orders', 'payments'], true)
  await broker.waitForCommit('earliest', { topic: 'orders', partition: 1, offset: 2 })
  t.equal(await broker.group('earliest').lag('payments'), 1, 'nothing is committed there yet')
  t.not(await broker.group('earliest').lag(), 0)
  release()
  await until(async () => (await broker.group('earliest').lag()) === 0)
})
