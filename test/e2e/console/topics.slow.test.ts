// @tools chromium kcat
// @weight 2
// @timeout 900

import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Kafka } from 'kafkajs'
import type { Page } from 'playwright-core'
import { expectWarning, t } from '#tap'
import { type RunningBroker, type Seed, startBroker } from '../../../src/index.ts'
import { KAFKA_EXPIRATION } from '../../../src/tools/embedded/options/expiration.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { run } from '../../support/run.ts'
import type { Teardown } from '../../support/teardown.ts'
import { closeBrowser, openPage } from './browser.ts'

t.teardown(closeBrowser)

const ORDERS = 30_000

async function start(t: Teardown, seed: Seed = {}): Promise<RunningBroker> {
  const broker = await startBroker({ controlPort: 0, seed })
  t.teardown(() => broker.close())
  return broker
}

const rowOf = (page: Page, text: string | RegExp) =>
  page.getByRole('grid', { name: 'Records of' }).getByRole('row').filter({ hasText: text })

t.test('creates a topic, then produces, edits and resends messages that kcat reads', async (t) => {
  const broker = await start(t)
  const page = await openPage(t, broker.controlUrl!, 'topics')
  await page.getByText('No topics yet').waitFor()
  await page.getByRole('button', { name: 'New topic' }).click()
  await page.getByLabel('Name').fill('orders')
  await page.getByLabel('Partitions').fill('2')
  await page.getByRole('button', { name: 'Create topic' }).click()
  await page.getByRole('heading', { name: 'No records' }).waitFor()

  await page.getByRole('button', { name: 'Produce' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Key', { exact: true }).fill('a\nkey')
  await dialog.getByLabel('Value', { exact: true }).fill('{"note": <b>}')
  await dialog.getByLabel('Value format').selectOption('JSON')
  await dialog.getByRole('button', { name: 'Produce' }).click()
  await dialog.getByText('The value is not valid JSON').waitFor()
  await dialog.getByLabel('Value', { exact: true }).fill('{"note": "<b>"}')
  await dialog.getByRole('button', { name: 'Add a header' }).click()
  await dialog.getByLabel('Header', { exact: true }).fill('trace')
  await dialog.getByLabel('Header value', { exact: true }).fill('1')
  await dialog.getByRole('button', { name: 'Produce' }).click()

  const message = page.getByRole('article')
  await message.getByText('"<b>"').waitFor()
  await message.getByRole('button', { name: 'Edit and resend' }).click()
  await dialog.getByLabel('Value', { exact: true }).fill('{"note": "second"}')
  await dialog.getByRole('button', { name: 'Produce' }).click()
  await rowOf(page, 'second').waitFor()
  const options = [
    '-b',
    broker.bootstrapServers,
    '-t',
    'orders',
    '-C',
    '-e',
    '-q',
    '-f',
    '%k|%s|%h;',
  ]
  const { stdout } = await run('kcat', options)
  t.equal(stdout, 'a\nkey|{"note": "<b>"}|trace=1;a\nkey|{"note": "second"}|trace=1;')

  await page.getByRole('tab', { name: 'Partitions' }).click()
  await page.getByRole('button', { name: 'Delete topic' }).click()
  await dialog.getByText('orders and all its records will be deleted').waitFor()
  await dialog.getByRole('button', { name: 'Delete topic' }).click()
  await page.getByText('No topics yet').waitFor()
})

t.test('navigates a long topic by scrolling, offset, filter and live mode', async (t) => {
  const records = Array.from({ length: ORDERS }, (_, i) => ({ key: `k${i}`, value: { n: i } }))
  const broker = await start(t, { topics: { orders: { records } } })
  const page = await openPage(t, broker.controlUrl!, 'topics/orders')
  await rowOf(page, `"n":${ORDERS - 1}}`).waitFor()
  const table = page.getByRole('grid', { name: 'Records of' })
  await table.evaluate((element) => {
    element.scrollTop = element.scrollHeight / 2
  })
  await rowOf(page, `"n":${ORDERS / 2}}`).waitFor()
  t.ok((await table.getByRole('row').count()) < 100, 'only visible rows are in the DOM')

  await page.getByLabel('Offset or time').fill('12345')
  await page.getByRole('button', { name: 'Go' }).click()
  await rowOf(page, '"n":12345}').click()
  await table.press('ArrowDown')
  await page.getByRole('heading', { name: 'Offset 12346' }).waitFor()
  await page.getByRole('article').getByRole('button', { name: 'Close' }).click()

  await page.getByLabel('Search in').selectOption('JSON field')
  await page.getByLabel('Path').fill('n')
  await page.getByLabel('Operator').selectOption('is')
  await page.getByLabel('Text', { exact: true }).fill('777')
  await page.getByText(/^Found 0 in/).waitFor()
  await page.getByRole('button', { name: 'Search older records' }).click()
  await page.getByText(/Found 1 in .*Search complete/).waitFor()
  await rowOf(page, 'k777').waitFor()
  await page.getByLabel('Text', { exact: true }).fill('')

  await page.getByRole('button', { name: 'Live' }).click()
  const producer = new Kafka(broker.clients.kafkajs()).producer()
  await producer.connect()
  t.teardown(() => producer.disconnect())
  for (const value of ['one', 'two']) {
    await producer.send({ topic: 'orders', messages: [{ value: `live ${value}` }] })
    await rowOf(page, `live ${value}`).waitFor()
  }
})

t.test('exports and imports messages, and changes a topic config', async (t) => {
  const records = [{ key: 'a', value: { b: [1] }, headers: { h: '1' } }, { value: null }]
  const broker = await start(t, { topics: { from: { records }, to: {} } })
  const page = await openPage(t, broker.controlUrl!, 'topics/from')
  await page.getByRole('button', { name: 'Export' }).click()
  const saving = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Save as JSONL' }).click()
  const saved = await saving
  t.equal(saved.suggestedFilename(), 'from.jsonl')
  const lines = (await readFile(await saved.path(), 'utf8')).trim().split('\n')
  assertMatch(t, JSON.parse(lines[0]!), { key: 'a', value: { b: [1] }, headers: { h: '1' } })

  const file = join(t.testdir(), 'from.jsonl')
  await writeFile(file, lines.join('\n'))
  await page.goto(`${broker.controlUrl}/console/#/topics/to`)
  await page.getByRole('button', { name: 'Import' }).click()
  await page.getByRole('dialog').locator('input[type=file]').setInputFiles(file)
  await page.getByRole('button', { name: 'Preview' }).click()
  await page.getByRole('button', { name: 'Produce all' }).click()
  await page.getByText('Produced 2 records to to.').waitFor()
  await page.getByRole('button', { name: 'Done' }).click()
  await rowOf(page, '{"b":[1]}').waitFor()
  t.equal(await broker.topic('to').count(), 2)

  await page.getByRole('tab', { name: 'Configuration' }).click()
  await page.getByLabel('Find configurations').fill('retention.ms')
  await page.getByRole('row', { name: /^retention.ms/ }).dblclick()
  await page.getByLabel('Value', { exact: true }).fill('60000')
  await page.getByRole('button', { name: 'Set' }).click()
  await page.getByRole('button', { name: 'Change anyway' }).click()
  await page.getByRole('row', { name: /^retention.ms 60000 1 min topic override/ }).waitFor()
})

t.test('an import checks the whole file first, and refuses expired records', async (t) => {
  const seed = { topics: { to: {} } }
  const broker = await startBroker({ controlPort: 0, config: KAFKA_EXPIRATION, seed })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'topics/to')
  const dialog = page.getByRole('dialog')
  const preview = async (...lines: object[]) => {
    const buffer = Buffer.from(lines.map((line) => JSON.stringify(line)).join('\n'))
    const file = { name: 'old.jsonl', mimeType: 'text/plain', buffer }
    await dialog.locator('input[type=file]').setInputFiles(file)
    await page.getByRole('button', { name: 'Preview' }).click()
  }
  const send = async (...lines: object[]) => {
    await preview(...lines)
    await page.getByRole('button', { name: 'Produce all' }).click()
  }
  await page.getByRole('button', { name: 'Import' }).click()
  // The invalid line is in a later request.
  const large = { value: 'x'.repeat(600_000) }
  await send(...Array(18).fill(large), { partition: 2 })
  await dialog.getByText(/old.jsonl: line 19: the record: to-2/).waitFor()
  t.equal(await broker.topic('to').count(), 0)
  const old = { value: 'old', timestamp: 1577836800000 }
  await preview(old)
  await dialog.getByText(/older than the retention.ms of topic to .*set retention.ms=-1/s).waitFor()
  expectWarning(t, /The seed changed retention.ms of the existing topic to /)
  await broker.seed({ topics: { to: { configs: { 'retention.ms': -1 } } } })
  await send(old)
  await rowOf(page, 'old').waitFor()
})

t.test('an import offers the readings of an unclear file', async (t) => {
  const broker = await start(t, { topics: { to: {} } })
  const page = await openPage(t, broker.controlUrl!, 'topics/to')
  await page.getByRole('button', { name: 'Import' }).click()
  const file = { name: 'x.txt', mimeType: 'text/plain', buffer: Buffer.from('a:one\nb:two') }
  await page.getByRole('dialog').locator('input[type=file]').setInputFiles(file)
  await page.getByRole('button', { name: 'Preview' }).click()
  await page.getByLabel(/Split each line/).check()
  await page.getByRole('button', { name: 'Preview' }).click()
  await page.getByText('key b, value two').waitFor()
  t.equal(await broker.topic('to').count(), 0)
  await page.getByRole('button', { name: 'Produce all' }).click()
  await rowOf(page, 'two').waitFor()
  t.strictSame(
    (await broker.topic('to').records()).map(({ key }) => key),
    ['a', 'b'],
  )
})
