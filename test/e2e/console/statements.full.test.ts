// @tools chromium kcat
// @weight 2
// @timeout 900

// What the pages state about faults and failures is true, and visible in a small window.

import type { Locator, Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../src/index.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'
import { joinBilling, kafkaOf, openTransaction, rendered, SEED } from './scene.ts'

t.teardown(closeBrowser)

const click = (within: Page | Locator, name: string | RegExp) =>
  within.getByRole('button', { name, exact: true }).click()

async function open(t: Test, controlUrl: string | undefined, path: string): Promise<Page> {
  const page = await openPage(t, controlUrl!, path)
  page.setDefaultTimeout(20_000)
  await page.setViewportSize({ width: 1280, height: 720 })
  return page
}

/** Whether neither edge of an element is clipped or covered. */
const isInView = (element: Locator): Promise<boolean> =>
  element.evaluate((node) => {
    const { left, top, bottom } = node.getBoundingClientRect()
    const ys = [top + 2, bottom - 2]
    return ys.every((y) => node.contains(node.ownerDocument.elementFromPoint(left + 8, y)))
  })

async function brokerStates(page: Page, last: string): Promise<string[]> {
  await page.getByRole('tab', { name: 'Brokers' }).click()
  const tags = page.getByRole('list', { name: 'Brokers' }).locator('.tag')
  await tags.getByText(last).first().waitFor()
  return tags.allInnerTexts()
}

t.test('a preset affects only the chosen broker, whose state is shown', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const orders = await cluster.createTopic('orders', { partitions: 3, replicas: 1 })
  const page = await open(t, cluster.controlUrl, 'faults')
  await page.getByLabel('Affected broker').selectOption('2')
  await click(page, 'Broker 2 refuses connections')
  await page.getByRole('status').getByText('Broker 2 refuses connections.').waitFor()
  t.strictSame(await brokerStates(page, 'down'), ['running', 'running', 'down'])
  await cluster.faults.clear()

  await page.getByRole('tab', { name: 'Faults' }).click()
  await page.getByLabel('Affected broker').selectOption('1')
  await screenshot(page, 'presets', [1280])
  await click(page, 'Disk full')
  await page.getByRole('dialog').getByText('The next write of broker 1 fails').waitFor()
  await click(page.getByRole('dialog'), 'Disk full')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await Promise.allSettled([0, 1, 2].map((partition) => orders.produce({ value: 'a', partition })))
  t.strictSame(await brokerStates(page, 'failed'), ['running', 'failed', 'running'])
  await screenshot(page, 'failed-broker', [1280])

  await cluster.faults.clear()
  await click(page, 'Stop: broker 1')
  await click(page.getByRole('dialog'), 'Stop')
  await click(page, 'Start broker 1')
  await page.locator('.cluster-faults').waitFor({ state: 'detached' })
  t.strictSame(await brokerStates(page, 'running'), ['running', 'running', 'running'])
})

t.test('a broker that a fault has failed or fenced is not shown as running', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const orders = await cluster.createTopic('orders', { partitions: 3, replicas: 1 })
  const page = await open(t, cluster.controlUrl, 'faults')
  const fencing = await cluster.faults.fenceBroker()
  t.strictSame(await brokerStates(page, 'fenced'), ['fenced', 'fenced', 'fenced'])
  await fencing.stop()
  for (const partition of [0, 1, 2]) await cluster.waitForLeader('orders', partition)
  cluster.faults.diskFull()
  await Promise.allSettled([0, 1, 2].map((partition) => orders.produce({ value: 'a', partition })))
  await page.locator('.tag:text-is("failed")').nth(2).waitFor()
  t.strictSame(await brokerStates(page, 'failed'), ['failed', 'failed', 'failed'])
})

t.test('the members of a group can be reached below its problems', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: SEED })
  t.teardown(() => broker.close())
  await openTransaction(t, kafkaOf(broker, 'payer'), 'payer')
  await joinBilling({ t, broker })
  const page = await open(t, broker.controlUrl, 'groups/billing')
  const members = page.getByRole('list', { name: 'Partition assignment' })
  await members.getByText('biller').first().waitFor()
  const answers = page.getByRole('region', { name: 'About the lag' })
  const [first, second] = [0, 1].map((index) => answers.locator('p').nth(index))
  const [above, below] = [(await first!.boundingBox())!, (await second!.boundingBox())!]
  t.ok(below.y - above.y - above.height <= 4, 'the lines about the lag are close together')
  // Takes the space of several problem cards.
  for (const height of [250, 600]) {
    await page.locator('.group-head').evaluate((head, px) => {
      head.style.flex = `0 0 ${px}px`
    }, height)
    await members.scrollIntoViewIfNeeded()
    t.ok(await isInView(members.getByRole('listitem').first()), `below ${height} px`)
    await screenshot(page, `members-${height}`, [1280])
  }
})

t.test('a rejected import shows its whole error, with a remedy', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const configs = { 'min.insync.replicas': '3' }
  await cluster.createTopic('orders', { partitions: 1, replicas: 3, configs })
  await cluster.brokers[1]!.stop()
  const page = await open(t, cluster.controlUrl, 'topics/orders')
  await click(page, 'Import')
  const buffer = Buffer.from(`{"text":"${'word '.repeat(40)}"}\n`.repeat(10))
  const file = { name: 'a.jsonl', mimeType: 'text/plain', buffer }
  await page.locator('dialog input[type="file"]').setInputFiles(file)
  await click(page, 'Preview')
  await click(page, 'Produce all')
  const alert = page.getByRole('dialog').getByRole('alert')
  const text = await alert.textContent()
  t.match(text, /NOT_ENOUGH_REPLICAS.*lower the topic's min.insync.replicas/)
  t.notMatch(text, /may also have been written/)
  await rendered(page)
  t.ok(await isInView(alert))
  await screenshot(page, 'rejected-import', [1280])
})

t.test('a configuration with a unit gets the number to enter', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: SEED })
  t.teardown(() => broker.close())
  const page = await open(t, broker.controlUrl, 'topics/orders/configuration')
  await page.getByRole('searchbox').fill('retention.ms')
  await page.getByRole('row', { name: /^retention.ms / }).dblclick()
  await page.getByLabel('Value', { exact: true }).fill('7d')
  await click(page, 'Set')
  t.match(await page.getByRole('alert').textContent(), /7d is 604800000\./)
})
