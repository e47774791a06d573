// @tools chromium kcat
// @weight 2
// @timeout 900

import { t } from '#tap'
import { startBroker, startCluster } from '../../../src/index.ts'
import { containing } from '../../support/assert-match.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

t.teardown(closeBrowser)

/** Well below the time after which a broker abandons a forwarded request. */
const PROMPTLY = { timeout: 20_000 }

t.test('reports an unreachable controller, also after a reload', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const page = await openPage(t, cluster.controlUrl!, 'cluster')
  const quorum = page.getByRole('grid', { name: 'Quorum' })
  const alert = page.getByText('No active controller is reachable')
  await quorum.waitFor()
  cluster.isolate(3000)
  await alert.waitFor(PROMPTLY)
  await page.reload()
  await alert.waitFor(PROMPTLY)
  t.equal(await quorum.count(), 0)
  t.match(await page.locator('.cluster-head').textContent(), /Active controllerunknown/)
  await screenshot(page, 'no-controller')
  cluster.heal()
  await quorum.waitFor(PROMPTLY)
})

t.test('follows the election of another controller', async (t) => {
  const cluster = await startCluster({ controlPort: 0, controllers: 3 })
  t.teardown(() => cluster.close())
  const page = await openPage(t, cluster.controlUrl!, 'cluster')
  const active = page.locator('.cluster-head').getByText(/^300\d$/)
  const first = (await active.textContent())!
  cluster.isolate(Number(first))
  t.match(await active.filter({ hasNotText: first }).textContent(PROMPTLY), /^300\d$/)
})

t.test('shows network faults, and the metadata that an isolated broker lacks', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const page = await openPage(t, cluster.controlUrl!, 'faults/brokers')
  cluster.degrade({ to: 2, delayMs: 5, loss: 0.001 })
  await page.getByRole('button', { name: 'Isolate broker 0' }).click()
  await page.getByRole('listitem').getByText('isolated').waitFor()
  const banner = page.locator('.cluster-faults')
  t.match(
    await banner.textContent(),
    containing(
      'Traffic of broker 0 is blocked to and from all other nodes. Traffic from any node to broker 2 has 5 ms of added latency and 0.1% packet loss.',
    ),
  )
  await screenshot(page, 'network-faults')
  await cluster.createTopic('later', { replicas: 1, partitions: 1 })
  await page.getByRole('link', { name: 'Cluster', exact: true }).click()
  await page.getByRole('tab', { name: 'Metadata log' }).click()
  await page.getByText('topic later was created').waitFor()
  await page.getByRole('tab', { name: 'Nodes' }).click()
  await page.getByRole('row', { name: /isolated fenced/ }).waitFor()
  await screenshot(page, 'fenced')
  await page.getByRole('link', { name: 'fenced' }).click()
  t.equal(await page.locator('.terms [aria-current] dt').textContent(), 'fenced')
  await screenshot(page, 'glossary')
  cluster.heal()
  await banner.waitFor({ state: 'hidden' })
})

t.test('sorts and filters before it limits, and marks a list that is not updated', async (t) => {
  const topics = Object.fromEntries(
    Array.from({ length: 510 }, (_, i) => [`svc-${i}`, { partitions: 4 }]),
  )
  const broker = await startBroker({ controlPort: 0, seed: { topics } })
  t.teardown(() => broker.close())
  await (await broker.createTopic('web-clicks')).produce('a', 'b')
  const page = await openPage(t, broker.controlUrl!, 'cluster/partitions')
  await page.getByText('Showing the first').waitFor()
  await page.getByRole('searchbox').fill('web-clicks')
  await page.getByRole('link', { name: 'web-clicks-0' }).waitFor()
  await page.getByRole('link', { name: 'Topics', exact: true }).click()
  await page.getByRole('button', { name: 'Records' }).click()
  await page.getByRole('button', { name: 'Records' }).click()
  t.equal(
    await page.getByRole('row', { name: 'web-clicks ≤ 2' }).getAttribute('aria-rowindex'),
    '2',
  )
  await page.route(/api\/topics/, () => {})
  await page.getByText('stale: last updated at').waitFor()
  await screenshot(page, 'stale')
})

t.test('marks a record that compaction removes from the open page', async (t) => {
  const broker = await startBroker({ controlPort: 0, clock: 'virtual' })
  t.teardown(() => broker.close())
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': 60_000 }
  const prices = await broker.createTopic('prices', { partitions: 1, configs })
  await prices.produce(
    { key: 'fig', value: 'only' },
    { key: 'pear', value: 'old' },
    { key: 'pear', value: 'new' },
  )
  const page = await openPage(t, broker.controlUrl!, 'topics/prices')
  await page.getByRole('row', { name: 'pear old' }).waitFor()
  await broker.clock.advance('2m')
  await prices.produce({ key: 'plum', value: 'last' })
  await broker.clock.advance('1m')
  t.match(await page.getByRole('row', { name: 'removed' }).textContent(), /pear.*old/)
  await page.getByText('at most 4 records').waitFor()
  await screenshot(page, 'removed')
  await page.getByRole('tab', { name: 'Configuration' }).click()
  await page.getByRole('row', { name: /delete.retention.ms 86400000 1 day/ }).waitFor()
  await screenshot(page, 'config-units')
})

t.test('reports a missing group coordinator instead of an empty list', async (t) => {
  const config = { 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '1' }
  const cluster = await startCluster({ controlPort: 0, config })
  t.teardown(() => cluster.close())
  await cluster.createTopic('orders')
  await cluster.group('billing').commit({ orders: 0 })
  await cluster.leaderOf('__consumer_offsets')!.stop()
  const page = await openPage(t, cluster.controlUrl!, 'groups')
  await page.getByText('A group coordinator is unavailable').waitFor()
  t.match(await page.locator('.cluster-faults').textContent(), /Broker \d is stopped/)
  await screenshot(page, 'no-coordinator')
})

const waitForExample = (page: Awaited<ReturnType<typeof openPage>>) =>
  until(async () => (await page.getByRole('dialog').locator('textarea').last().inputValue()) !== '')

t.test(
  'the produce form starts with a valid example, and lists the symbols of an enum',
  async (t) => {
    const method = { type: 'enum', name: 'Method', symbols: ['CARD', 'BANK'] }
    const fields = [
      { name: 'method', type: method },
      { name: 'email', type: ['null', 'string'] },
    ]
    const schemas = {
      'payments-value': { versions: [{ schema: { type: 'record', name: 'Payment', fields } }] },
    }
    const broker = await startBroker({
      controlPort: 0,
      seed: { schemas, topics: { payments: {} } },
    })
    t.teardown(() => broker.close())
    const page = await openPage(t, broker.controlUrl!, 'topics/payments')
    await page.getByRole('button', { name: 'Produce' }).first().click()
    await waitForExample(page)
    const dialog = page.getByRole('dialog')
    const [field, send] = [
      dialog.locator('textarea').last(),
      dialog.getByRole('button', { name: 'Produce' }),
    ]
    const example = await field.inputValue()
    t.match(JSON.parse(example), { method: /^(CARD|BANK)$/, email: /@example/ })
    await field.fill('{"method": "card"}')
    await send.click()
    await dialog.getByText("the enum's symbols are CARD and BANK").waitFor()
    await field.fill(example)
    await send.click()
    t.same((await broker.waitForMessages('payments'))[0]!.decodedValue, JSON.parse(example))
  },
)

t.test('the produce form shows serializer warnings before it writes', async (t) => {
  const schemas = {
    'ids-value': { versions: [{ schema: '{"type":"string","logicalType":"uuid"}' }] },
  }
  const broker = await startBroker({ controlPort: 0, seed: { schemas, topics: { ids: {} } } })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'topics/ids')
  await page.getByRole('button', { name: 'Produce' }).first().click()
  const dialog = page.getByRole('dialog')
  await waitForExample(page)
  await dialog.locator('textarea').last().fill('"order-1"')
  await dialog.getByRole('button', { name: 'Produce', exact: true }).click()
  await dialog.getByText('Warning for the value').waitFor()
  t.equal(await broker.topic('ids').count(), 0)
  await dialog.getByRole('button', { name: 'Produce anyway' }).click()
  t.equal((await broker.waitForMessages('ids'))[0]!.decodedValue, 'order-1')
})
