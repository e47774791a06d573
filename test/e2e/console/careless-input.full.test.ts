// @tools chromium kcat
// @weight 2
// @timeout 900

// Careless input, and results that must not outlast their question.

import { readFileSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../src/index.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'
import { kafkaOf, load, SEED } from './scene.ts'

t.teardown(closeBrowser)

const click = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true }).last().click()
const field = (page: Page, label: string) => page.getByLabel(label, { exact: true }).last()

async function start(t: Test, path: string) {
  const broker = await startBroker({ controlPort: 0, seed: SEED })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, path)
  page.setDefaultTimeout(20_000)
  return { broker, page, go: (to: string) => load(page, broker.controlUrl!, to) }
}

t.test('a reset changes only the listed partitions, to the previewed offsets', async (t) => {
  const { broker, page } = await start(t, 'groups/billing')
  await click(page, 'Reset offsets')
  await page.getByRole('textbox', { name: 'Partitions' }).fill('2 ')
  await field(page, 'Reset to').selectOption('time')
  await field(page, 'Time').fill('1h')
  await click(page, 'Preview changes')
  await page
    .getByRole('dialog')
    .getByRole('row', { name: /^orders-2 1 0/ })
    .waitFor()
  await field(page, 'Reset to').selectOption('latest')
  await click(page, 'Preview changes')
  await page
    .getByRole('dialog')
    .getByRole('row', { name: /^orders-2 1 2/ })
    .waitFor()
  await broker.topic('orders').produce({ value: 'later', partition: 2 })
  await click(page, 'Reset offsets')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  t.strictSame(
    (await broker.group('billing').offsets()).map(({ offset }) => offset),
    [1, 1, 2],
  )
})

t.test('only a stricter clean-up needs a confirmation', async (t) => {
  const { broker, page, go } = await start(t, 'topics/orders/configuration')
  const change = async (name: string) => {
    await page.getByRole('searchbox').fill(name)
    await page.getByRole('row', { name: new RegExp(`^${name} `) }).dblclick()
  }
  await change('retention.ms')
  await field(page, 'Value').fill('-1')
  await click(page, 'Set')
  await page.getByRole('row', { name: /^retention.ms -1 .*topic override/ }).waitFor()
  await change('retention.ms')
  await field(page, 'Value').fill('3600000 ')
  await click(page, 'Set')
  await page.getByText('can delete records that orders retains now').waitFor()
  await screenshot(page, 'stricter')
  t.equal(await page.getByRole('row', { name: /^retention.ms -1/, includeHidden: true }).count(), 1)
  await click(page, 'Change anyway')
  await page.getByRole('row', { name: /^retention.ms 3600000/ }).waitFor()

  const configs = { 'cleanup.policy': 'compact', 'retention.ms': 604_800_000 }
  const kv = await broker.createTopic('kv', { configs })
  await kv.produce({ key: 'a', value: 'b' })
  await go('topics/kv/configuration')
  await change('cleanup.policy')
  await click(page, 'Reset to default')
  await page.getByText('This change of cleanup.policy can delete records').waitFor()
  await go('topics/kv/partitions')
  await click(page, 'Delete all records')
  await page.getByText('cleanup.policy includes delete').waitFor()
  t.ok(await page.locator('dialog [type="submit"]').isDisabled())
  await go('topics/_schemas/partitions')
  await click(page, 'Delete topic')
  await page.getByText('every schema is lost').waitFor()
})

t.test(
  'a confirmation reports by itself that its target has ended, and closes with its page',
  async (t) => {
    const { broker, page } = await start(t, 'topics/orders/partitions')
    await click(page, 'Delete topic')
    await fetch(`${broker.controlUrl}/console/api/topics/orders`, { method: 'DELETE' })
    await page.getByText('This has changed or ended').waitFor()
    t.ok(await page.locator('dialog [type="submit"]').isDisabled())
    await page.goto(page.url().replace('orders', 'copies'))
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  },
)

t.test('a subject is trimmed, and is live while one of its versions is', async (t) => {
  const { page, go } = await start(t, 'schemas')
  await click(page, 'New schema')
  await field(page, 'Subject').fill('payments-value ')
  await field(page, 'Schema').fill('"string"')
  await click(page, 'Check compatibility')
  await page.getByText(/not compatible/).waitFor()
  await field(page, 'Schema').fill('{"type":"record","name":"Order","fields":[]}')
  await click(page, 'Register')
  await page.getByRole('heading', { name: 'Version 2' }).waitFor()
  await click(page, 'Delete version')
  await click(page, 'Delete version')
  await page.getByText('deleted', { exact: true }).waitFor()
  await go('schemas')
  t.match(
    await page.getByRole('row', { name: /payments-value/ }).textContent(),
    /^payments-value AVRO11/,
  )
})

t.test(
  'the faults page keeps its selection, accepts a fraction, and shows an active fault',
  async (t) => {
    const { broker, page } = await start(t, 'faults')
    await page.getByText('No injected faults are active').waitFor()
    for (const clientId of ['zebra', 'ant']) {
      const admin = kafkaOf(broker, clientId).admin()
      await admin.listTopics().finally(() => admin.disconnect())
      await page.getByRole('option', { name: clientId }).first().waitFor({ state: 'attached' })
    }
    t.equal(await field(page, 'Client').inputValue(), 'zebra')
    await page.getByText('Custom fault').click()
    await field(page, 'Broker').fill('9')
    await click(page, 'Add fault')
    await page.getByText('there is no broker 9').waitFor()
    await field(page, 'Broker').fill('')
    await field(page, 'Probability').fill('0.5')
    await click(page, 'Add fault')
    await page.getByRole('row', { name: /probability 0.5/ }).waitFor()
    t.teardown(() => broker.faults.clear())
    await click(page, 'The broker refuses connections')
    await page
      .locator('header')
      .getByText(/Broker \d+ refuses connections/)
      .waitFor()
    await screenshot(page, 'injected')
    await click(page, 'Stop all')
    await page.locator('.cluster-faults').waitFor({ state: 'detached' })
  },
)

t.test(
  'a filter shows only its own rows, and reports the values that it cannot compare',
  async (t) => {
    const { broker, page, go } = await start(t, '')
    const rows = [
      { 'Order ID': 'a', Total: 150 },
      { 'Order ID': 'b', Total: '1,234.50' },
    ]
    await broker.topic('copies').produce(...rows.map((row) => JSON.stringify(row)))
    await go('topics/copies?in0=json&name0=Order+ID&op0=is&text0=b')
    await page.getByText('Found 1 in 2 offsets').waitFor()
    await go('topics/copies?in0=json&name0=Total&op0=greater+than&text0=100')
    await page.getByText(/cannot compare Total with 100: the value "1,234.50"/).waitFor()
    await field(page, 'Path').fill('Total[')
    await page.getByText('not a valid JSON path').waitFor()
    t.equal(await page.getByText(/^Found|1,234|150/).count(), 0)
  },
)

t.test("a stopped broker does not show another one's configuration", async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const page = await openPage(t, cluster.controlUrl!, 'cluster/settings')
  await page.getByRole('searchbox').fill('node.id')
  const row = page.getByRole('row', { name: /^node.id/ })
  await row.waitFor()
  await cluster.brokers[2]!.stop()
  await field(page, 'Broker').selectOption('2')
  t.match(await page.getByRole('alert').textContent(), /broker 2/i)
  t.equal(await row.count(), 0)
})

t.test('the decoder opens from an example, and shows only its last input', async (t) => {
  const { page } = await start(t, 'reference/Fetch?version=2')
  await page.getByText('The broker serves v4–').waitFor()
  await page.getByRole('link', { name: 'Edit in the decoder' }).click()
  await click(page, 'Decode bytes')
  await page.getByRole('tab', { name: /Fetch/ }).waitFor()
  const frame = '00 00 00 0d 00 12 00 00 00 00 00 01 00 03 61 70 70 '
  await field(page, 'Bytes').fill(frame + frame)
  await click(page, 'Decode bytes')
  await page.getByRole('tab').nth(1).click()
  await field(page, 'Bytes').fill(frame)
  await click(page, 'Decode bytes')
  await until(async () => (await page.getByRole('tab').count()) === 1)
  await field(page, 'Bytes').fill('not bytes!')
  await click(page, 'Decode bytes')
  await page.getByRole('alert').waitFor()
  t.equal(await page.getByRole('tab').count(), 0)
})

t.test('opens a large capture that it has saved, and reports a truncated one', async (t) => {
  const { broker, page, go } = await start(t, 'inspector?filter=error:*')
  await page.getByText('No requests match').waitFor()
  const producer = kafkaOf(broker, 'writer').producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  broker.faults.disconnect('Produce', 'before', { times: 1 })
  const send = () => producer.send({ topic: 'copies', messages: [{ value: 'x'.repeat(200_000) }] })
  await send()
  await page.getByRole('row', { name: /closed/ }).waitFor()
  await go('inspector')
  const [download] = await Promise.all([page.waitForEvent('download'), click(page, 'Save')])
  const saved = readFileSync(await download.path())
  const open = async (buffer: Buffer) => {
    await go('inspector/open')
    await page
      .locator('#capture')
      .setInputFiles({ name: 'saved.pcapng', mimeType: 'application/x-pcapng', buffer })
    await click(page, 'Open capture')
    await page.getByText('saved.pcapng').waitFor()
  }
  await open(saved)
  await page.getByRole('row', { name: /Produce.*closed/ }).waitFor()
  await open(saved.subarray(0, saved.length / 2))
  await page.getByText('The file is truncated.').waitFor()
  await screenshot(page, 'truncated-capture')
  // A pcapng file can have several sections.
  await open(Buffer.concat(Array.from({ length: Math.ceil(2 ** 24 / saved.length) }, () => saved)))
  t.equal(await page.getByText('The file is truncated.').count(), 0)
})

t.test('an import shows its count, and names the remedy for missing partitions', async (t) => {
  const { page } = await start(t, 'topics/copies')
  await click(page, 'Import')
  const preview = async (content: string) => {
    await page
      .locator('[type="file"]')
      .setInputFiles({ name: 'a.jsonl', mimeType: 'text/plain', buffer: Buffer.from(content) })
    await click(page, 'Preview')
  }
  await preview('')
  await page.getByText('The file has no records.').waitFor()
  t.ok(await page.getByRole('button', { name: 'Produce all' }).isDisabled())
  await preview('{"key":"a","value":"b","partition":2}\n')
  await page.getByText('Select Partition by key').waitFor()
  await page.getByLabel('Partition by key').check()
  await click(page, 'Preview')
  await page.getByText('and has 1 record.').waitFor()
  await screenshot(page, 'import-preview')
})

t.test('the reference handles unusual searches and names', async (t) => {
  const { broker, page, go } = await start(t, 'reference/errors?search=-1')
  await page.getByRole('heading', { name: /^UNKNOWN_SERVER_ERROR/ }).waitFor()
  await page.getByRole('searchbox').fill('no such words')
  await page.getByText('No errors match').waitFor()
  await go('reference/constructor')
  await page.getByText('Unknown API constructor').waitFor()
  await page.goto(broker.controlUrl!)
  t.match(page.url(), /\/console\/$/)
})
