// The data that the tests of all pages and of all actions start from.

import { Kafka, logLevel, type Producer } from 'kafkajs'
import type { Page } from 'playwright-core'
import type { RunningBroker } from '../../../src/index.ts'
import type { Teardown } from '../../support/teardown.ts'

type Cluster = Pick<RunningBroker, 'bootstrapServers' | 'waitForAssignment'>

const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] }
const records = [0, 1, 2, 0, 1, 2].map((partition) => ({ key: 'k', value: 'v', partition }))

export const SEED = {
  topics: { orders: { partitions: 3, records }, copies: { partitions: 1 } },
  groups: { billing: { offsets: { orders: 1 } } },
  schemas: { 'payments-value': { versions: [{ schema: ORDER }] } },
}

export const kafkaOf = (broker: { readonly bootstrapServers: string }, clientId: string): Kafka =>
  new Kafka({ clientId, brokers: broker.bootstrapServers.split(','), logLevel: logLevel.NOTHING })

/** Opens a transaction with one record in `orders-0`. */
export async function openTransaction(t: Teardown, kafka: Kafka, transactionalId: string) {
  const producer = kafka.producer({ transactionalId })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  return { producer, transaction: await nextTransaction(producer) }
}

export async function nextTransaction(producer: Producer) {
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ value: 'open', partition: 0 }] })
  return transaction
}

/** Loads a page anew, also if only the fragment of its URL differs. */
export async function load(page: Page, controlUrl: string, path: string): Promise<void> {
  await page.goto('about:blank')
  await page.goto(`${controlUrl}/console/#/${path}`)
}

/** Waits until the page has rendered the responses that it has received. */
export const rendered = (page: Page): Promise<unknown> =>
  page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))')

/** Starts a member of the group `billing`. */
export async function joinBilling({ t, broker }: { t: Teardown; broker: Cluster }) {
  const consumer = kafkaOf(broker, 'biller').consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  await consumer.connect()
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForAssignment('billing')
  return consumer
}
