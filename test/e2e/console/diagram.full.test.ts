// @tools chromium kcat
// @weight 2
// @timeout 900

import axe from 'axe-core'
import { Kafka } from 'kafkajs'
import type { Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { clientOf, producerOf, safeDisconnect } from '../../support/clients/kafkajs.ts'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'
import { enter, hasFocus, tabTo } from './keys.ts'

t.after(closeBrowser)

async function act(page: Page, node: string, action: string): Promise<void> {
  await page.getByRole('button', { name: new RegExp(`^${node}`) }).press('Enter')
  await enter(page, page.getByRole('button', { name: action, exact: true }))
}

async function checkAccessibility(t: Test, page: Page): Promise<void> {
  await page.evaluate(axe.source)
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    const { violations } = await page.evaluate(() =>
      (globalThis as unknown as { axe: typeof axe }).axe.run('.diagram', {
        resultTypes: ['violations'],
      }),
    )
    t.strictSame(
      violations.map(({ id, nodes }) => `${id}: ${nodes[0]!.html}`),
      [],
      colorScheme,
    )
  }
}

t.test('a killed leader loses a record with acks=1, but none with acks=all', async (t) => {
  const config = {
    'min.insync.replicas': '2',
    'broker.session.timeout.ms': '4000',
    'replica.lag.time.max.ms': '30000',
  }
  const cluster = await startCluster({
    controlPort: 0,
    config,
    seed: { topics: { orders: { partitions: 1 } } },
  })
  t.teardown(() => cluster.close())
  const page = await openPage(t, cluster.controlUrl!, 'diagram?topics=orders')
  const log = page.getByRole('region', { name: 'orders-0' })
  await log.waitFor()
  const kafka = clientOf(cluster.bootstrapServers)
  const [producer, admin] = [producerOf(kafka), kafka.admin()]
  await producer.connect()
  t.teardown(() => Promise.all([producer.disconnect(), admin.disconnect()]))
  const send = (value: string, acks: number) =>
    producer.send({ topic: 'orders', acks, messages: [{ value }] })
  await send('safe', -1)
  const { nodeId } = cluster.leaderOf('orders')!
  const row = log.locator(`[data-broker="${nodeId}"]`)
  cluster.isolate(nodeId)
  await send('lost', 1)
  await row.getByRole('button', { name: 'Offset 1: record, above the high watermark' }).waitFor()
  await act(page, `Broker ${nodeId}`, 'Kill')
  await row.getByText('last known log').waitFor()
  await page.locator('.cluster-faults').getByText(`Broker ${nodeId} was killed.`).waitFor()
  t.strictSame(await row.getByRole('button').allTextContents(), ['0', '1'])
  await log.getByText('under-replicated').waitFor()
  await checkAccessibility(t, page)
  await send('later', -1)
  await act(page, `Broker ${nodeId}`, 'Heal')
  await act(page, `Broker ${nodeId}`, 'Start')
  const truncated = log.getByRole('button', { name: /truncated/ })
  t.match(await truncated.getAttribute('title'), /^Offset 1: .*\nlost$/)

  await t.test('the drawn offsets equal those of the brokers', async (t) => {
    await cluster.waitForInSync('orders')
    const { high } = (await admin.fetchTopicOffsets('orders'))[0]!
    await log.getByText(`high watermark ${high}`).waitFor()
    for (const broker of cluster.brokers) {
      const replica = log.locator(`[data-broker="${broker.nodeId}"]`)
      await replica.getByText(`end ${high}`).waitFor()
      await replica.getByTitle(/^Offset 1: record, below the high watermark.*\slater$/).waitFor()
      t.match(
        await replica.getByRole('button').first().getAttribute('title'),
        /^Offset 0: record, below the high watermark.*\nsafe$/,
      )
    }
    await screenshot(page, 'diagram')
  })

  await t.test('the keyboard reaches the bytes of records and requests', async (t) => {
    await tabTo(page, row.getByRole('button').last())
    await page.keyboard.press('ArrowLeft')
    t.ok(await hasFocus(row.getByRole('button').first()))
    await enter(page, truncated)
    await page.getByLabel('Bytes of the batch').waitFor()
    await screenshot(page, 'diagram-record')
    await page.keyboard.press('Escape')
    await until(() => hasFocus(truncated))
    await tabTo(page, page.getByRole('tab', { name: 'Events' }))
    await page.keyboard.press('ArrowRight')
    await enter(page, page.getByRole('button', { name: /^Produce to broker/ }).first())
    await page.getByLabel('Bytes of the response').waitFor()
    await screenshot(page, 'diagram-request')
    await page.keyboard.press('Escape')
    await checkAccessibility(t, page)
  })

  await t.test('requests move unless motion is reduced, and 360 px suffice', async (t) => {
    await page.getByLabel('Routine requests').check()
    await until(() => page.evaluate('document.getAnimations().length > 0'))
    await page.emulateMedia({ reducedMotion: 'reduce' })
    await page.locator('.dg-label').first().waitFor()
    t.equal(await page.evaluate('document.getAnimations().length'), 0)
    await page.setViewportSize({ width: 360, height: 800 })
    await until(() => page.evaluate('document.querySelector("main").scrollWidth <= 360'))
    await page.setViewportSize({ width: 1280, height: 800 })
  })

  await t.test('other pages show the minimum ISR and the requests to controllers', async () => {
    for (const broker of cluster.brokers.slice(1)) await broker.stop()
    for (const path of ['diagram', 'topics', 'cluster/partitions', 'topics/orders/partitions']) {
      await page.goto(`${cluster.controlUrl}/console/#/${path}`)
      await page.reload()
      await page.getByText('below minimum ISR').first().waitFor()
    }
    // The first search reaches its time limit before it finds a match.
    const isFirstSearch = ({ pathname, searchParams }: URL) =>
      pathname.endsWith('/exchanges') && !searchParams.has('before') && !searchParams.has('after')
    await page.route(isFirstSearch, async (route) => {
      const list = await (await route.fetch()).json()
      const goOnBefore = (list.exchanges.at(-1)?.number ?? 1e9) + 1
      await route.fulfill({ json: { ...list, exchanges: [], goOnBefore } })
    })
    await page.goto(`${cluster.controlUrl}/console/#/inspector?filter=api:AlterPartition`)
    await page
      .getByRole('row', { name: /3000.*proposes the ISR/ })
      .first()
      .waitFor()
  })
})

t.test('of 2,000 topics, only the busiest or the chosen are drawn', async (t) => {
  const topics = Object.fromEntries(
    Array.from({ length: 2000 }, (_, index) => [`svc-${index}`, { partitions: 1 }]),
  )
  const broker = await startBroker({ controlPort: 0, seed: { topics } })
  t.teardown(() => broker.close())
  const producer = producerOf(clientOf(broker.bootstrapServers))
  await producer.connect()
  t.teardown(() => producer.disconnect())
  await producer.send({ topic: 'svc-999', messages: [{ value: 'busy' }] })
  const page = await openPage(t, broker.controlUrl!, 'diagram')
  await page.getByText('Showing the 3 busiest of 2000 topics').waitFor()
  const drawn = () => page.getByRole('heading', { level: 2 }).allTextContents()
  t.strictSame(await drawn(), ['svc-0-0', 'svc-1-0', 'svc-999-0'])
  await page.getByLabel('Topics, separated by commas').fill('svc-7, svc-8')
  await page.keyboard.press('Enter')
  await page.getByRole('region', { name: 'svc-8-0' }).waitFor()
  t.strictSame(await drawn(), ['svc-7-0', 'svc-8-0'])
})

t.test('of 50 partitions, the active or the chosen are drawn, with whole offsets', async (t) => {
  const records = Array.from({ length: 50 }, (_, partition) => ({
    partition,
    value: 'x'.repeat(partition === 42 ? 1 : 500),
  }))
  const broker = await startBroker({
    controlPort: 0,
    seed: { topics: { wide: { partitions: 50, records } } },
  })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'diagram')
  await page.getByText('Showing 24 of the 50 partitions').waitFor()
  const producer = producerOf(clientOf(broker.bootstrapServers))
  await producer.connect()
  t.teardown(() => producer.disconnect())
  await producer.send({ topic: 'wide', messages: Array(30).fill({ partition: 42, value: '' }) })
  await page.locator('.dg-partition:first-child[aria-label=wide-42]').waitFor()
  await screenshot(page, 'active-partition')
  const choose = async (text: string, result: string) => {
    await page.goto(`${broker.controlUrl}/console/#/diagram?topics=${text}`)
    await page.getByText(result).waitFor()
  }
  await choose('wide:x', 'expected TOPIC or TOPIC:PARTITION')
  await choose('wide:49,wide:42,wide:50', 'wide has no partition 50')
  t.strictSame(await page.locator('.dg-partition h2').allTextContents(), ['wide-42', 'wide-49'])

  for (const base of [1_234_536, 8_888_888_888_888]) {
    await page.route('**/api/diagram?*', async (route) => {
      const json = JSON.parse(await (await route.fetch()).text(), (key, value) =>
        /offset$|watermark$/i.test(key) ? value + base : value,
      )
      await route.fulfill({ json })
    })
    const end = page.locator('.dg-end b', { hasText: `${base + 31}` })
    const cell = page.getByRole('button', { name: `Offset ${base + 30}:` })
    for (const width of [360, 1440]) {
      await page.setViewportSize({ width, height: 800 })
      await until(async () => {
        const [left, right] = [(await cell.boundingBox())!, (await end.boundingBox())!]
        return left.x + left.width <= right.x && right.x + right.width < width
      }, 'the last cell to end before the end offset')
      await screenshot(page, `offset-${base}`, [width])
    }
    await page.unrouteAll({ behavior: 'wait' })
  }
})

t.test('long names retain the part that differs', async (t) => {
  const topics = ['v1', 'v1.dlq'].map((end) => `com.example.payments.settlement-events.${end}`)
  const seed = { topics: Object.fromEntries(topics.map((name) => [name, { partitions: 2 }])) }
  const broker = await startBroker({ controlPort: 0, seed })
  t.teardown(() => broker.close())
  for (const [region, number] of [
    ['eu', 1],
    ['eu', 2],
    ['us', 1],
  ]) {
    const groupId = `settlement-service-${region}-production`
    if (number === 1) await broker.group(groupId).commit({ [topics[0]!]: 0 })
    const kafka = new Kafka(broker.clients.kafkajs(`${groupId}-${number}`))
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 200, heartbeatInterval: 200 })
    t.teardown(safeDisconnect(consumer))
    await consumer.subscribe({ topics })
    await consumer.run({ eachMessage: async () => {} })
  }
  const page = await openPage(t, broker.controlUrl!, 'diagram')
  await page.locator('.dg-client strong').nth(2).waitFor()
  /** Returns the distinct labels, with `…` for each part that is not wholly visible. */
  const labels = (selector: string) =>
    page.evaluate(`[...new Set([...document.querySelectorAll('${selector} .dg-shortened')].map((name) =>
      [...name.children].map((part) => part.scrollWidth > part.clientWidth ||
        part.getBoundingClientRect().right > name.getBoundingClientRect().right + 1 ? '…' : part.textContent).join('')))].sort()`)
  for (const width of [360, 1440]) {
    await page.setViewportSize({ width, height: 800 })
    await screenshot(page, 'long-names', [width])
    t.strictSame(await labels('.dg-client strong'), ['…-eu…-1', '…-eu…-2', '…e-us-p…'])
    t.strictSame(await labels('.dg-client .dg-chip'), ['…v1', '…v1.dlq'])
    t.strictSame(await labels('.dg-progress'), ['…e-eu-p…', '…e-us-p…'])
  }
})
