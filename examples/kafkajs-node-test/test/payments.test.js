import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from 'kafkajs'
import { useBroker } from 'samsa/node-test'
import { OrderDesk } from '../src/order-desk.js'
import { PaymentService } from '../src/payment-service.js'
import { DEAD_LETTERS, ORDERS, PAYMENTS, RETRIES } from '../src/topics.js'
import { FakeGateway } from '../support/fake-gateway.js'

const GROUP = 'payment-service'
const ORDER = { id: 'o-1', amount: 42 }

const broker = useBroker({
  clock: 'virtual',
  seed: { topics: { [ORDERS]: {}, [RETRIES]: {}, [DEAD_LETTERS]: {}, [PAYMENTS]: {} } },
})

/** Runs the order desk and the payment service until the test ends. */
async function openShop() {
  const gateway = new FakeGateway()
  const desk = new OrderDesk(new Kafka(broker.clients.kafkajs('desk')))
  broker.defer(() => desk.stop())
  const [{ fenced }] = await Promise.all([startService(gateway), desk.start()])
  return { desk, gateway, fenced }
}

async function startService(gateway) {
  const kafka = new Kafka(broker.clients.kafkajs('payments'))
  let service
  const fenced = new Promise((resolve) => {
    service = new PaymentService(kafka, gateway, { onFenced: resolve })
  })
  broker.defer(() => service.stop())
  await service.start()
  await broker.waitForAssignment(GROUP)
  return { service, fenced: fenced.then(() => service.stop()) }
}

/** Waits until the results of the orders are committed together with their offsets. */
function waitUntilProcessed(orders = 1) {
  return broker.waitForCommit(GROUP, { topic: ORDERS, offset: orders })
}

/** Waits for at least `n` records in a topic and returns their parsed values. */
async function readTopic(topic, n = 1) {
  const records = await broker.waitForMessages(topic, n)
  return records.map(({ value }) => JSON.parse(value))
}

const PAID = [{ orderId: 'o-1', amount: 42, receipt: 'receipt-o-1' }]

test('an order is paid', async () => {
  const { desk, gateway } = await openShop()
  await desk.place(ORDER)
  await waitUntilProcessed()
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
  assert.deepEqual([...gateway.charges], [['o-1', 42]])
  assert.equal(await broker.group(GROUP).lag(), 0)
})

test('an order whose payment fails is retried', async () => {
  const { desk, gateway } = await openShop()
  gateway.failNext(2)
  await desk.place(ORDER)
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
  assert.deepEqual(await readTopic(RETRIES, 2), [ORDER, ORDER])
  assert.equal(gateway.calls, 3)
})

test('an order that can never be paid is a dead letter', async () => {
  const { desk, gateway } = await openShop()
  gateway.failNext(3)
  await desk.place(ORDER)
  const [letter] = await broker.waitForMessages(DEAD_LETTERS, 1)
  assert.deepEqual(letter.headers, [
    { name: 'attempts', value: '3' },
    { name: 'error', value: 'the gateway is busy' },
  ])
  assert.deepEqual(await broker.topic(PAYMENTS).records(), [])
})

test('an invalid order is dead-lettered without blocking later orders', async () => {
  const { desk } = await openShop()
  const producer = new Kafka(broker.clients.kafkajs()).producer()
  broker.defer(() => producer.disconnect())
  await producer.connect()
  await producer.send({ topic: ORDERS, messages: [{ value: 'not JSON' }] })
  await desk.place(ORDER)
  await waitUntilProcessed(2)
  const [letter] = await broker.waitForMessages(DEAD_LETTERS, 1)
  assert.equal(letter.value, 'not JSON')
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
})

test('the partition leader moves', async () => {
  const { desk } = await openShop()
  const moved = broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', {
    topic: ORDERS,
    times: 2,
  })
  await desk.place(ORDER)
  await waitUntilProcessed()
  assert.equal(moved.hits, 2)
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
})

test('the order is written, but the response is lost', async () => {
  const { desk } = await openShop()
  const lost = broker.faults.disconnect('Produce', 'after', { topic: ORDERS, once: true })
  await desk.place(ORDER)
  await waitUntilProcessed()
  assert.equal(lost.hits, 1)
  assert.deepEqual(await readTopic(ORDERS), [ORDER], 'it is there once')
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
})

test('the payment is committed, but the response is lost', async () => {
  const { desk } = await openShop()
  const lost = broker.faults.disconnect('EndTxn', 'after', {
    transactionalId: 'payment-0',
    once: true,
  })
  await desk.place(ORDER)
  await desk.place({ id: 'o-2', amount: 7 })
  await waitUntilProcessed(2)
  assert.equal(lost.hits, 1)
  const orderIds = (await readTopic(PAYMENTS, 2)).map(({ orderId }) => orderId)
  assert.deepEqual(orderIds, ['o-1', 'o-2'], 'each is there once')
})

test('the transaction fails midway', async () => {
  const { desk } = await openShop()
  broker.faults.error('AddOffsetsToTxn', 'NOT_COORDINATOR', { once: true })
  broker.faults.error('TxnOffsetCommit', 'GROUP_AUTHORIZATION_FAILED', { once: true })
  await desk.place(ORDER)
  await waitUntilProcessed()
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
  const written = await broker.topic(PAYMENTS).records({ isolation: 'read_uncommitted' })
  assert.equal(written.length, 3, 'two of which were aborted')
})

test('the broker goes down, and comes back', async () => {
  const { desk } = await openShop()
  await broker.faults.down()
  const placed = desk.place(ORDER)
  await broker.faults.up()
  await placed
  await waitUntilProcessed()
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
})

test('the consumer session expires', async () => {
  const { desk } = await openShop()
  const before = await broker.group(GROUP).describe()
  await broker.clock.advance('60s')
  await desk.place(ORDER)
  await waitUntilProcessed()
  const after = await broker.waitForAssignment(GROUP)
  assert.notEqual(after.members[0].memberId, before.members[0].memberId, 'it has joined again')
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
})

test('another instance takes over', async () => {
  const { desk, gateway, fenced } = await openShop()
  await broker.faults.fenceProducer('payment-0')
  await desk.place(ORDER)
  await fenced
  assert.deepEqual(
    await broker.topic(PAYMENTS).records(),
    [],
    'the fenced producer commits nothing',
  )
  await startService(gateway)
  await waitUntilProcessed()
  assert.deepEqual(await readTopic(PAYMENTS), PAID)
})
