import assert from 'node:assert/strict'
import { afterEach, beforeEach, test } from 'node:test'
import { Kafka, logLevel } from 'kafkajs'
import { useBroker } from 'samsa/node-test'
import { ORDER, ORDERS, OrderDesk, OrderReader } from '../src/orders.js'

// The subject already exists, as it would in production.
const broker = useBroker({
  seed: {
    topics: { [ORDERS]: {} },
    schemas: { [`${ORDERS}-value`]: { compatibility: 'BACKWARD', versions: [{ schema: ORDER }] } },
  },
})

const registryUrl = broker.schemaRegistry.url
const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING })

/** Returns the order schema with an additional field. */
function withField(field) {
  const schema = JSON.parse(ORDER)
  return JSON.stringify({ ...schema, fields: [...schema.fields, field] })
}

let desk
let reader
let seen

beforeEach(async () => {
  seen = []
  desk = new OrderDesk(kafka, registryUrl)
  reader = new OrderReader(kafka, registryUrl)
  await reader.run((order) => seen.push(order))
})
afterEach(async () => {
  await desk.close()
  await reader.close()
})

/** Waits until all orders have been handled. */
const handled = () => broker.waitForProcessed('kitchen', ORDERS)

test('an order is read back unchanged', async () => {
  await desk.open()
  await desk.place({ id: 'o-1', cents: 4200 })
  await handled()
  assert.deepEqual(seen, [{ id: 'o-1', cents: 4200 }])
})

test('orders of a newer schema are read, too', async () => {
  await desk.open(withField({ name: 'note', type: 'string', default: '' }))
  await desk.place({ id: 'o-2', cents: 100, note: 'no sugar' })
  await handled()
  assert.deepEqual(seen, [{ id: 'o-2', cents: 100 }])
})

test('a schema that breaks readers is rejected', async () => {
  const opening = desk.open(withField({ name: 'customer', type: 'string' }))
  await assert.rejects(opening, { status: 409, message: /customer/ })
})

test('an order that does not fit the schema is not written', async () => {
  await desk.open()
  await assert.rejects(desk.place({ id: 'o-3', cents: 'a lot' }), /invalid "long"/)
})

test('a failed registry request is retried', async () => {
  const fault = broker.faults.error('GET /schemas/ids/*', 50001).once()
  await desk.open()
  await desk.place({ id: 'o-4', cents: 1 })
  await handled()
  await fault.waitForHits()
  assert.equal(seen.length, 1)
})
