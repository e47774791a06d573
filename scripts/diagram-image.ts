// Regenerates docs/images/diagram.png from a running cluster. It needs `npm run build` and Chromium.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import kafkajs from 'kafkajs'
import { chromium } from 'playwright-core'
import type * as Samsa from '../src/index.ts'

// The types come from the sources, so that type checking needs no build.
const samsa: typeof Samsa = createRequire(import.meta.url)('../dist/index.cjs')

const IMAGE = join(import.meta.dirname, '../docs/images/diagram.png')
const topic = 'orders'

const browser = await chromium.launch({
  executablePath: process.env.SAMSA_TEST_CHROMIUM ?? '/usr/bin/chromium',
})
const cluster = await samsa.startCluster({
  controllers: 3,
  controlPort: 0,
  config: {
    'min.insync.replicas': '2',
    'broker.session.timeout.ms': '3000',
    'controller.quorum.fetch.timeout.ms': '5000',
    'replica.lag.time.max.ms': '30000',
  },
  seed: { topics: { [topic]: { partitions: 3 } } },
})
const page = await browser.newPage({
  viewport: { width: 1080, height: 740 },
  deviceScaleFactor: 1.5,
})
await page.goto(`${cluster.controlUrl}/console/#/diagram`)
await page.getByRole('region', { name: `${topic}-0` }).waitFor()
await page.locator('#app').evaluate((app) => app.style.setProperty('height', 'auto'))

const clientOf = (clientId: string) =>
  new kafkajs.Kafka({ ...cluster.clients.kafkajs(clientId), logLevel: kafkajs.logLevel.NOTHING })
const producer = clientOf('checkout').producer()
await producer.connect()
const send = (partition: number, acks: number) =>
  producer.send({ topic, acks, messages: [{ partition, value: 'order' }] })
for (let index = 0; index < 13; index++) await send(index % 3, -1)

// A leader loses the records that no follower has fetched.
const leader = cluster.leaderOf(topic, 0)!
cluster.isolate(leader.nodeId)
for (let index = 0; index < 2; index++) await send(0, 1)
await leader.kill()
await cluster.waitForLeader(topic, 0, { not: leader.nodeId })
cluster.heal()
await send(0, -1)
await leader.start()
await cluster.waitForInSync(topic)

await cluster.group('billing').commit({ [topic]: 3 })
for (const clientId of ['billing-1', 'billing-2']) {
  const consumer = clientOf(clientId).consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 500,
    heartbeatInterval: 500,
  })
  await consumer.subscribe({ topic })
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
}
await page.getByText('is stable in generation 2').waitFor()
await page.locator('.dg-label').first().waitFor({ state: 'detached' })

for (const partition of [0, 1, 2, 0, 1, 0, 1]) await send(partition, -1)
// A slow follower holds back the high watermark.
cluster.degrade({ from: cluster.leaderOf(topic, 2)!.nodeId, to: leader.nodeId, delayMs: 20_000 })
for (let index = 0; index < 2; index++) await send(2, 1)
await page.locator('button[data-replication=unreplicated]').nth(3).waitFor()
await page.locator('.diagram').screenshot({ path: IMAGE })
await browser.close()
// The cluster is in memory, so neither it nor its clients need a clean shutdown.
process.exit()
