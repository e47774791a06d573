const { useBroker } = require('samsa/jest')
const { expect, jest: mocks, test } = require('@jest/globals')

mocks.setTimeout(1000)
mocks.retryTimes(1)

const broker = useBroker()

let attempts = 0
test('a retry', async () => {
  await broker.topic('orders').produce('tea')
  expect([++attempts, await broker.topic('orders').count()]).toEqual([2, 1])
})

test('a configured timeout', () => broker.waitForMessages('orders'))

test('a setup file', () => expect(process.env.KAFKA_BROKERS).toBe(broker.bootstrapServers))

test('fake timers', async () => {
  mocks.useFakeTimers()
  broker.defer(() => mocks.useRealTimers())
  await broker.topic('orders').produce('tea')
})

test.concurrent.each(['a', 'b'])('concurrent %s', async (value) => {
  await broker.topic('orders').produce(value)
  expect(await broker.topic('orders').records()).toMatchObject([{ value }])
})
