// Regenerates docs/images/console.png from a running broker. It needs `npm run build` and Chromium.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import kafkajs from 'kafkajs'
import { chromium } from 'playwright-core'
import type * as Samsa from '../src/index.ts'

// The types come from the sources, so that type checking needs no build.
const samsa: typeof Samsa = createRequire(import.meta.url)('../dist/index.cjs')

const IMAGE = join(import.meta.dirname, '../docs/images/console.png')

const broker = await samsa.startBroker({
  profile: 'fast',
  seed: { topics: { orders: { partitions: 3 }, images: {} } },
})
const clientOf = (clientId: string) =>
  new kafkajs.Kafka({ ...broker.clients.kafkajs(clientId), logLevel: kafkajs.logLevel.NOTHING })

for (const groupId of ['billing', 'shipping']) {
  const consumer = clientOf(`${groupId}-1`).consumer({ groupId })
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
}
const checkout = clientOf('checkout').producer()
await checkout.connect()
await checkout.send({ topic: 'orders', messages: Array(12).fill({ value: 'order' }) })
await broker.waitForIdle({ groups: ['billing', 'shipping'] })

const uploads = clientOf('uploads').producer()
await uploads.connect()
// The broker rejects this record, which is the problem in the picture.
await uploads.send({ topic: 'images', messages: [{ value: Buffer.alloc(2e6) }] }).catch(() => {})

const browser = await chromium.launch({
  executablePath: process.env.SAMSA_TEST_CHROMIUM ?? '/usr/bin/chromium',
})
const page = await browser.newPage({
  viewport: { width: 1180, height: 470 },
  deviceScaleFactor: 1.5,
})
await page.goto(broker.consoleUrl!)
await page.getByText('Record is too large').waitFor()
await page.screenshot({ path: IMAGE })
await browser.close()
// The broker is in memory, so neither it nor its clients need a clean shutdown.
process.exit()
