import type { FaultSpec } from 'samsa'
import { useBroker } from 'samsa/vitest'
import { expect, test } from 'vitest'
import { OrderDesk } from '../src/order-desk.js'
import { PaymentService } from '../src/payment-service.js'
import { DEAD_LETTERS, ORDERS, PAYMENTS, RETRIES } from '../src/topics.js'
import { FakeGateway } from '../support/fake-gateway.js'

const GROUP = 'payment-service'
const ORDER = { id: 'o-1', amount: 42 }
const PAID = [{ orderId: 'o-1', amount: 42, receipt: 'receipt-o-1' }]
const REQUEST_TIMEOUT_MS = 1000

const broker = useBroker({
  clock: 'virtual',
  seed: { topics: { [ORDERS]: {}, [RETRIES]: {}, [DEAD_LETTERS]: {}, [PAYMENTS]: {} } },
})

/** Runs the order desk and the payment service until the test ends. */
async function openShop() {
  const gateway = new FakeGateway()
  const desk = new OrderDesk(clientOptions('desk'))
  broker.defer(() => desk.stop())
  const service = await startService(gateway)
  return { gateway, desk, service }
}

async function startService(gateway: FakeGateway) {
  const service = new PaymentService({
    client: clientOptions('payments'),
    gateway,
    transactionalId: 'payment-0',
  })
  broker.defer(() => service.stop().catch(() => {}))
  await broker.waitForAssignment(GROUP)
  return service
}

function clientOptions(clientId: string) {
  return { ...broker.clients.platformatic(clientId), requestTimeout: REQUEST_TIMEOUT_MS }
}

/** Waits until the results of the orders are committed together with their offsets. */
function waitUntilProcessed(orders = 1) {
  return broker.waitForCommit(GROUP, { topic: ORDERS, offset: orders })
}

/** Waits for at least `n` records in a topic and returns their parsed values. */
async function readTopic(topic: string, n = 1): Promise<unknown[]> {
  const records = await broker.waitForMessages(topic, n)
  return records.map(({ value }) => JSON.parse(value!))
}

test('an order is paid', async () => {
  const { desk, gateway } = await openShop()
  await desk.place(ORDER)
  await waitUntilProcessed()
  expect(await readTopic(PAYMENTS)).toEqual(PAID)
  expect([...gateway.charges]).toEqual([['o-1', 42]])
  expect(await broker.group(GROUP).lag()).toBe(0)
})

test('an order whose payment fails is retried', async () => {
  const { desk, gateway } = await openShop()
  gateway.failNext(2)
  await desk.place(ORDER)
  expect(await readTopic(PAYMENTS)).toEqual(PAID)
  expect(await readTopic(RETRIES, 2)).toEqual([ORDER, ORDER])
  expect(gateway.calls).toBe(3)
})

test('an order that can never be paid is a dead letter', async () => {
  const { desk, gateway } = await openShop()
  gateway.failNext(3)
  await desk.place(ORDER)
  const [letter] = await broker.waitForMessages(DEAD_LETTERS, 1)
  expect(letter).toMatchObject({
    key: 'o-1',
    headers: [
      { name: 'attempts', value: '3' },
      { name: 'error', value: 'the gateway is busy' },
    ],
  })
  expect(await broker.topic(PAYMENTS).count()).toBe(0)
})

test('an invalid order is dead-lettered without blocking later orders', async () => {
  const { desk } = await openShop()
  await desk.place({ id: 'o-0', amount: -1 })
  await desk.place(ORDER)
  await waitUntilProcessed(2)
  expect(await readTopic(DEAD_LETTERS)).toEqual([{ id: 'o-0', amount: -1 }])
  expect(await readTopic(PAYMENTS)).toEqual(PAID)
})

const FAULTS: [name: string, fault: FaultSpec][] = [
  [
    'the partition leader moves',
    { kind: 'error', api: 'Produce', topic: ORDERS, error: 'NOT_LEADER_OR_FOLLOWER', times: 2 },
  ],
  [
    'the Produce response is lost',
    { kind: 'disconnect', api: 'Produce', topic: ORDERS, when: 'after', once: true },
  ],
  [
    'the Produce response is late',
    { kind: 'delay', api: 'Produce', topic: ORDERS, ms: 1.5 * REQUEST_TIMEOUT_MS, once: true },
  ],
  ['the broker throttles', { kind: 'throttle', api: 'Produce', ms: 100, times: 2 }],
  [
    'the consumer loses its connection',
    { kind: 'disconnect', api: 'Fetch', when: 'before', once: true },
  ],
  [
    'the group rebalances',
    { kind: 'error', api: 'Heartbeat', error: 'REBALANCE_IN_PROGRESS', once: true },
  ],
  [
    'the transaction coordinator moves',
    { kind: 'error', api: 'AddPartitionsToTxn', error: 'NOT_COORDINATOR', times: 2 },
  ],
  [
    'the group coordinator moves',
    { kind: 'error', api: 'TxnOffsetCommit', error: 'NOT_COORDINATOR', times: 2 },
  ],
  ['the EndTxn response is lost', { kind: 'disconnect', api: 'EndTxn', when: 'after', once: true }],
  [
    'the commit is rejected',
    { kind: 'error', api: 'EndTxn', error: 'INVALID_TXN_STATE', once: true },
  ],
]

test.each(FAULTS)('%s: the order is paid once', async (_, spec) => {
  const { desk } = await openShop()
  const fault = broker.faults.add(spec)
  await desk.place(ORDER)
  await fault.waitForHits()
  await waitUntilProcessed()
  expect(await readTopic(ORDERS)).toEqual([ORDER])
  expect(await readTopic(PAYMENTS)).toEqual(PAID)
})

test('the broker goes down, and comes back', async () => {
  const { desk } = await openShop()
  await broker.faults.down()
  const placed = desk.place(ORDER)
  await broker.faults.up()
  await placed
  await waitUntilProcessed()
  expect(await readTopic(PAYMENTS)).toEqual(PAID)
})

test('the consumer session expires', async () => {
  const { desk } = await openShop()
  const before = await broker.group(GROUP).describe()
  await broker.clock.advance('2m')
  await desk.place(ORDER)
  await waitUntilProcessed()
  const after = await broker.waitForAssignment(GROUP)
  expect(after.members[0]?.memberId).not.toBe(before.members[0]?.memberId)
  expect(await readTopic(PAYMENTS)).toEqual(PAID)
})

test('another instance takes over', async () => {
  const { desk, gateway, service } = await openShop()
  await broker.faults.fenceProducer('payment-0')
  await desk.place(ORDER)
  await expect(service.ended).rejects.toThrow()
  expect(await broker.topic(PAYMENTS).count()).toBe(0)
  await startService(gateway)
  await waitUntilProcessed()
  expect(await readTopic(PAYMENTS)).toEqual(PAID)
})
