import { WaitTimeoutError } from 'samsa'
import { useBroker } from 'samsa/vitest'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { kafka, startBilling } from './billing.cjs'

const broker = useBroker()

describe.concurrent('concurrent', () => {
  test.for(['a', 'b', 'c'])('concurrent %s', async (value) => {
    await broker.topic('orders').produce(value)
    await vi.waitFor(() => broker.topic('orders').count())
    expect(await broker.topic('orders').records()).toMatchObject([{ value }])
  })
})

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires the pattern.
const withBilling = test.extend('billing', async ({}, { onCleanup }) => {
  onCleanup(await startBilling())
  return true
})

withBilling('a fixture', async ({ billing }) => {
  expect(billing).toBe(true)
  await broker.faults.blackhole().waitForHits()
})

test('onTestFinished', async () => {
  onTestFinished(await startBilling())
  await broker.faults.blackhole().waitForHits()
})

test('a soft assertion', () => {
  expect.soft('own').toBe('error')
})

const retry = { count: 1, condition: /first attempt/ }
test('a retry', { retry }, async ({ task }) => {
  await broker.topic('orders').produce('tea')
  if (task.result.retryCount === 0) throw new Error('first attempt')
  expect(await broker.topic('orders').count()).toBe(1)
})

test('a skipped test', ({ skip }) => {
  broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER')
  skip()
})

test('a setup file', () => expect(process.env.KAFKA_BROKERS).toBe(broker.bootstrapServers))

test('fake timers', async () => {
  vi.useFakeTimers()
  broker.defer(() => vi.useRealTimers())
  const waiting = broker.waitForMessages('orders', 1, { timeoutMs: 10 })
  await expect(waiting).rejects.toBeInstanceOf(WaitTimeoutError)
})

const producer = kafka.producer({ idempotent: true })
let connected
test.for([1, 2])('a producer that connects once %d', async () => {
  connected ??= producer.connect()
  await connected
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] })
  expect(await broker.topic('orders').count()).toBe(1)
})
