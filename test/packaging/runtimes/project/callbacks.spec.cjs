// For Jest and node:test. Only the second test must fail, with the listener's error.
const assert = require('node:assert')
const { Kafka } = require('kafkajs')
const { startBroker } = require('samsa')

const { test } = globalThis.test ? globalThis : require('node:test')
let broker
let producer
const send = () => producer.send({ topic: 'orders', messages: [{ value: 'a' }] })

test('concurrent writes', async () => {
  broker = await startBroker()
  await Promise.all(['a', 'b'].map((value) => broker.topic('orders').produce(value)))
  producer = new Kafka(broker.clients.kafkajs()).producer()
  await producer.connect()
})

test('a failing listener', async () => {
  const stop = broker.journal.listen(({ api, outcome }) => {
    if (api !== 'Produce' || outcome === undefined) return
    stop()
    assert.fail('wrong client')
  })
  await send()
})

test('the next test', async () => {
  await send()
  assert.strictEqual(await broker.topic('orders').count(), 4)
  await producer.disconnect()
  await broker.close()
})
