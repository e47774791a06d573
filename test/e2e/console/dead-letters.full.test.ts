// @tools chromium kcat
// @weight 2
// @timeout 900

import { randomBytes } from 'node:crypto'
import type { Page } from 'playwright-core'
import { expectWarning, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { contentsOf, send, springHeaders } from '../../support/clients/dead-letters.ts'
import { clientOf, producerOf } from '../../support/clients/kafkajs.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

t.after(closeBrowser)

const topics = { dlt: {}, orders: { partitions: 3 }, expected: { partitions: 3 } }
const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()

t.test('resends a linked dead letter to its original topic, unchanged or edited', async (t) => {
  await using broker = await startBroker({ controlPort: 0, seed: { topics } })
  const letter = { key: 'd3', value: '{ "total": 1.0 }', headers: springHeaders('orders', 2) }
  await send(broker, 'dlt', [
    { value: 'before' },
    letter,
    { ...letter, headers: springHeaders('orders', 1) },
  ])
  await send(broker, 'expected', [letter])
  const page = await openPage(t, broker.controlUrl!, 'topics/dlt?record=0-1')
  await page.getByText('9007199254740993 (8-byte integer)').scrollIntoViewIfNeeded()
  await screenshot(page, 'dead-letter')
  await click(page, 'Resend')
  t.equal(await page.getByLabel('Target topic').inputValue(), 'orders')
  await click(page, 'Resend 1 record')
  await click(page, 'Done')
  t.strictSame(await contentsOf(broker, 'orders'), await contentsOf(broker, 'expected'))

  await page.goto(page.url().replace('record=0-1', 'record=0-2'))
  await page.getByRole('heading', { name: 'Offset 2' }).waitFor()
  await click(page, 'Resend')
  await click(page, 'Resend 1 record')
  await click(page, 'Done')

  await click(page, 'Edit and resend')
  await click(page, 'Use the original topic, orders')
  await screenshot(page, 'resend-edited')
  await page.getByRole('dialog').getByRole('button', { name: 'Produce', exact: true }).click()
  await page.getByRole('article', { name: 'Record 1 of partition 1' }).waitFor()
})

t.test('an edited key selects its partition, unless the user has chosen one', async (t) => {
  await using broker = await startBroker({ controlPort: 0, seed: { topics } })
  await broker.topic('orders').produce({ partition: 0, key: 'a', value: 'x' })
  const page = await openPage(t, broker.controlUrl!)
  const resend = async (key: string, partition?: string) => {
    await page.goto(`${broker.controlUrl}/console/#/topics/orders?record=0-0`)
    await page.reload()
    await click(page, 'Edit and resend')
    const dialog = page.getByRole('dialog')
    if (partition) await dialog.getByLabel('Partition').selectOption(partition)
    await dialog.getByLabel('Key', { exact: true }).fill(key)
    await dialog.getByRole('button', { name: 'Produce', exact: true }).click()
    await dialog.waitFor({ state: 'detached' })
  }
  await resend('a')
  await resend('d3')
  await resend('d3', 'Partition 1')
  const records = await broker.topic('orders').records()
  t.strictSame(
    records.map(({ key, partition }) => `${key} ${partition}`),
    ['a 0', 'a 0', 'd3 1', 'd3 2'],
  )
})

t.test('an edited dead letter without a key returns to its partition', async (t) => {
  await using broker = await startBroker({ controlPort: 0, seed: { topics } })
  await send(broker, 'dlt', [{ value: 'x', headers: springHeaders('orders', 2) }])
  const page = await openPage(t, broker.controlUrl!, 'topics/dlt?record=0-0')
  await click(page, 'Edit and resend')
  await click(page, 'Use the original topic, orders')
  await page.getByRole('dialog').getByRole('button', { name: 'Produce', exact: true }).click()
  t.equal((await broker.waitForMessages('orders'))[0]!.partition, 2)
})

t.test('a stack trace in a header keeps its lines', async (t) => {
  await using broker = await startBroker({ controlPort: 0, seed: { topics } })
  const trace = 'IllegalStateException\n\tat Billing.pay\n\tat Main.run'
  await send(broker, 'dlt', [{ value: 'a', headers: { trace } }])
  const page = await openPage(t, broker.controlUrl!, 'topics/dlt?record=0-0')
  t.equal(await page.locator('.headers dd').innerText(), trace)
})

t.test('restores a search from the URL, and resends only the confirmed matches', async (t) => {
  await using broker = await startBroker({ controlPort: 0, seed: { topics } })
  const search = 'why? a&b #é'
  const letters = Array.from({ length: 2200 }, (_, i) => ({
    key: `d${i}`,
    value: i % 2 === 0 ? search : 'other',
    headers: { '__connect.errors.topic': 'orders' },
  }))
  await send(broker, 'dlt', letters)
  await send(
    broker,
    'expected',
    letters.filter(({ value }) => value === search),
  )
  const producer = producerOf(clientOf(broker.bootstrapServers), { transactionalId: 'aborter' })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'dlt', messages: [letters[0]!] })
  await transaction.abort()
  await producer.disconnect()

  const page = await openPage(t, broker.controlUrl!, 'topics/dlt')
  await page.getByLabel('Text', { exact: true }).fill(search)
  await page.waitForURL(/text0=/)
  await page.getByRole('row', { name: /d2199/ }).waitFor({ state: 'detached' })
  await page.getByRole('row', { name: /d2198/ }).click()
  await page.waitForURL(/record=0-2198/)
  await page.reload()
  await page.getByRole('article', { name: 'Record 2198 of partition 0' }).waitFor()
  t.equal(await page.getByLabel('Text', { exact: true }).inputValue(), search)

  await click(page, 'Resend matches')
  await page.getByText('This omits 1 record of open or aborted transactions.').waitFor()
  await screenshot(page, 'resend-matches')
  await send(broker, 'dlt', [letters[0]!])
  await page.getByRole('button', { name: /^Resend 1.100 records$/ }).click()
  await click(page, 'Done')
  t.strictSame(await contentsOf(broker, 'orders'), await contentsOf(broker, 'expected'))

  const stale = await page.request.post(`${broker.controlUrl}/console/api/topics/dlt/resend`, {
    data: { until: { 0: 2 }, confirm: { count: 3 } },
  })
  t.match(await stale.text(), /Nothing was resent.*from 3 to 2/)
})

t.test('imports a file by key', async (t) => {
  await using broker = await startBroker({ controlPort: 0, seed: { topics } })
  const page = await openPage(t, broker.controlUrl!, 'topics/orders')
  await click(page, 'Import')
  const buffer = Buffer.from('{"partition":9,"key":"d3","value":"x"}\n')
  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'dlt.jsonl', mimeType: 'text/plain', buffer })
  await page.getByLabel('Partition by key').check()
  await click(page, 'Preview')
  await click(page, 'Produce all')
  await page.getByRole('row', { name: /d3/ }).waitFor()
  assertMatch(t, await broker.topic('orders').records(), [{ key: 'd3', partition: 2 }])
})

t.test('a failed import or resend continues with the token of its error', async (t) => {
  // With its own codec, the topic's limit on stored batches is not checked in advance.
  const configs = { 'compression.type': 'gzip', 'max.message.bytes': 4_000_000 }
  const record = (partition: number, value: string) => ({ partition, value })
  const ending = [
    record(0, 'a'),
    record(1, randomBytes(1_100_000).toString('base64')),
    record(0, 'b'),
  ]
  const seed = { topics: { dlt: { configs, records: ending.map(({ value }) => ({ value })) } } }
  await using broker = await startBroker({ controlPort: 0, seed })
  const page = await openPage(t, broker.controlUrl!, 'topics')
  expectWarning(t, /^The seed changed segment.bytes of the existing topic /)
  const limit = (topic: string, bytes: number) =>
    broker.seed({
      topics: { [topic]: { partitions: 2, configs: { ...configs, 'segment.bytes': bytes } } },
    })
  const resume = async (topic: string, action: string): Promise<void> => {
    const message = await page.getByRole('alert').filter({ hasText: 'resume token' }).textContent()
    await limit(topic, 2 ** 24)
    const token = await page.getByLabel('Resume token').inputValue()
    t.equal(token, /resume token (\S+)/.exec(message!)![1], 'the dialog enters the token')
    await screenshot(page, `resume-${topic}`)
    await click(page, action)
  }
  const open = (topic: string) => page.goto(page.url().replace(/topics.*/, `topics/${topic}`))
  // The page sends such a large file in several requests.
  const start = Array(18).fill(record(0, 'x'.repeat(600_000)))
  for (const [topic, records] of Object.entries({ small: ending, large: [...start, ...ending] })) {
    await limit(topic, 2 ** 20)
    await open(topic)
    await page.getByRole('heading', { name: topic }).waitFor()
    await click(page, 'Import')
    const buffer = Buffer.from(records.map((each) => JSON.stringify(each)).join('\n'))
    await page
      .locator('input[type=file]')
      .setInputFiles({ name: 'a.jsonl', mimeType: 'text/plain', buffer })
    await click(page, 'Preview')
    await click(page, 'Produce all')
    await resume(topic, 'Produce the rest')
    await click(page, 'Done')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    t.equal(await broker.topic(topic).count(), records.length)
  }

  await limit('orders', 2 ** 20)
  await open('dlt')
  await page.getByRole('heading', { name: 'dlt' }).waitFor()
  await page.getByLabel('Text', { exact: true }).fill('a')
  await click(page, 'Resend matches')
  await page.getByLabel('Target topic').fill('orders')
  await click(page, 'Resend 2 records')
  await resume('orders', 'Resend the rest')
  await click(page, 'Done')
  t.equal(await broker.topic('orders').count(), 2)
})

t.test(
  'imports with a value subject, and reports records that a search cannot decode',
  async (t) => {
    const schema = '{"type":"record","name":"R","fields":[{"name":"name","type":"string"}]}'
    const seed = {
      schemas: { 'orders-value': { versions: [{ schema }] } },
      topics: { orders: { records: [{ value: Buffer.of(0, 0, 0, 0, 1, 2) }] } },
    }
    await using broker = await startBroker({ controlPort: 0, schemaRegistry: true, seed })
    const page = await openPage(t, broker.controlUrl!, 'topics/orders')
    await click(page, 'Import')
    const buffer = Buffer.from('{"name":"pear"}\n')
    await page
      .locator('input[type=file]')
      .setInputFiles({ name: 'a.jsonl', mimeType: 'text/plain', buffer })
    await page.getByLabel('Value subject').fill('orders-value')
    await click(page, 'Preview')
    await click(page, 'Produce all')
    await click(page, 'Done')
    await page.getByRole('row', { name: /pear/ }).waitFor()
    t.equal(String((await broker.topic('orders').records())[1]!.valueBytes), '\0\0\0\0\x01\x08pear')
    await page.getByLabel('Text', { exact: true }).fill('pear')
    await page.getByText(/The filter skipped 1 record/).waitFor()
    await click(page, 'Resend matches')
    await page
      .getByRole('dialog')
      .getByText(/The filter skipped 1 record/)
      .waitFor()
  },
)
