// @tools chromium kcat
// @weight 2
// @timeout 900

import { Kafka } from 'kafkajs'
import { t } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { startBroker } from '../../support/full-waits.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage } from './browser.ts'
import { listTopics } from './list-topics.ts'

t.after(closeBrowser)

async function start(t: Teardown): Promise<RunningBroker> {
  const broker = await startBroker({
    controlPort: 0,
    seed: { topics: { orders: { partitions: 1, records: [{ key: 'a', value: 'beetle' }] } } },
  })
  t.teardown(() => broker.close())
  return broker
}

/** Starts a consumer, by default at the end of the log. */
async function read(t: Teardown, broker: RunningBroker, fromBeginning = false) {
  const consumer = new Kafka(broker.clients.kafkajs('billing')).consumer({
    groupId: 'billers',
    maxWaitTimeInMs: 200,
  })
  t.teardown(() => consumer.disconnect())
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning })
  await consumer.run({ eachMessage: async () => {} })
}

t.test('explains why a Fetch returns no records', async (t) => {
  const broker = await start(t)
  const page = await openPage(t, broker.controlUrl!, 'inspector')
  await page.getByRole('heading', { name: 'No requests captured yet' }).waitFor()
  await read(t, broker)
  await page.getByRole('button', { name: 'Routine' }).click()
  const empty = 'billing fetches orders-0 from offset 1: no new records, the high watermark is 1'
  await page.getByRole('row', { name: empty }).first().click()
  const details = page.getByRole('region', { name: 'Details' })
  await details.getByText('started at the end of orders-0').waitFor()
  await details.getByRole('tab', { name: /^Response/ }).waitFor()
})

t.test('links fields and bytes, including those of a record', async (t) => {
  const broker = await start(t)
  const page = await openPage(t, broker.controlUrl!, 'inspector?filter=api:Fetch')
  await page.getByRole('heading', { name: 'No requests match the filter' }).waitFor()
  await read(t, broker, true)
  await page.getByRole('row', { name: /from offset 0: 1 record/ }).click()
  const fields = page.getByRole('tree', { name: 'Fields' })
  await fields.focus()
  await page.keyboard.press('End')
  const value = fields.getByRole('treeitem', { name: /^value .*beetle/ })
  await value.click()
  const bytes = page.getByRole('region', { name: 'Bytes of the response' })
  t.equal((await bytes.locator('.text .active').allTextContents()).join(''), 'beetle')
  await bytes.locator('.bytes i').first().click()
  const chosen = fields.getByRole('treeitem', { selected: true })
  t.match(await chosen.textContent(), /^correlationId/)
  await bytes.press('ArrowRight')
  t.match(await chosen.textContent(), /^correlationId/)
  for (let byte = 2; byte <= 4; byte++) await bytes.press('ArrowRight')
  t.match(await chosen.textContent(), /^throttleTimeMs/)
})

t.test('stops scrolling on hover, and applies a filter while paused', async (t) => {
  const broker = await start(t)
  const page = await openPage(t, broker.controlUrl!, 'inspector')
  await page.getByRole('heading', { name: 'No requests captured yet' }).waitFor()
  await listTopics(broker, 'early', 40)
  await listTopics(broker, 'next')
  const table = page.getByRole('grid', { name: 'Requests' })
  await table
    .getByRole('row', { name: /next requests/ })
    .first()
    .waitFor()
  const row = table.getByRole('row').nth(9)
  // If the row has just moved, Playwright would scroll to it, and scrolling turns off follow mode.
  await row.hover({ scroll: 'none' })
  const before = await row.getAttribute('aria-rowindex')
  await listTopics(broker, 'late', 40)
  await page.getByText(/^\d+ new rows \(paused while hovering\)$/).waitFor()
  t.equal(await row.getAttribute('aria-rowindex'), before)
  await page.getByRole('button', { name: 'Pause' }).hover()
  await table
    .getByRole('row', { name: /late requests/ })
    .first()
    .waitFor()

  await page.getByRole('button', { name: 'Pause' }).click()
  await page.getByRole('combobox', { name: 'Filter' }).fill('api:ApiVersions')
  await page
    .getByRole('row', { name: /ApiVersions/ })
    .first()
    .waitFor()
  t.equal(await page.getByRole('row', { name: /Metadata/ }).count(), 0)
})

t.test('a link to an old request selects its row', async (t) => {
  const broker = await start(t)
  await listTopics(broker, 'early', 230)
  const page = await openPage(t, broker.controlUrl!, 'inspector/1')
  const row = page.getByRole('grid', { name: 'Requests' }).getByRole('row', { selected: true })
  await row.waitFor()
  t.equal(await row.getAttribute('aria-rowindex'), '2')
})

t.test('a linked request stays in view when new rows arrive', async (t) => {
  const broker = await start(t)
  await listTopics(broker, 'early', 40)
  const page = await openPage(t, broker.controlUrl!, 'inspector')
  await page.getByRole('button', { name: 'Follow', pressed: true }).waitFor()
  await page.goto(`${broker.controlUrl}/console/#/inspector/1`)
  const table = page.getByRole('grid', { name: 'Requests' })
  const row = table.getByRole('row', { selected: true })
  await row.waitFor()
  await listTopics(broker, 'late', 40)
  await until(async () => Number(await table.getAttribute('aria-rowcount')) > 80, 'new rows')
  t.ok(await row.isVisible())
})

t.test('ignores a scroll event after the table is unmounted', async (t) => {
  const broker = await start(t)
  await listTopics(broker, 'early', 40)
  const page = await openPage(t, broker.controlUrl!, 'inspector')
  const table = page.getByRole('grid', { name: 'Requests' })
  const gone = await table.elementHandle()
  await page.goto(`${broker.controlUrl}/console/#/topics`)
  await table.waitFor({ state: 'detached' })
  const errors = await gone!.evaluate((element) => {
    const messages: string[] = []
    element.ownerDocument.defaultView.onerror = (message: string) => messages.push(message)
    element.dispatchEvent(new Event('scroll'))
    return messages
  })
  t.strictSame(errors, [])
})

t.test('autocompletes a filter', async (t) => {
  const broker = await start(t)
  const page = await openPage(t, broker.controlUrl!, 'inspector')
  await page.getByRole('heading', { name: 'No requests captured yet' }).waitFor()
  await read(t, broker)
  const filter = page.getByRole('combobox', { name: 'Filter' })
  await filter.pressSequentially('ap')
  await filter.press('ArrowDown')
  await filter.press('Enter')
  await filter.pressSequentially('join')
  await page.getByRole('option', { name: 'api:JoinGroup' }).click()
  t.equal(await filter.inputValue(), 'api:JoinGroup ')
  await page
    .getByRole('row', { name: /billing joins group billers/ })
    .first()
    .waitFor()
  t.equal(await page.getByRole('row', { name: /Metadata/ }).count(), 0)
  await filter.fill('api:Nothing')
  await page.getByText('unknown API "Nothing"').waitFor()
})

t.test('composes, sends, edits and resends a request', async (t) => {
  const broker = await start(t)
  const page = await openPage(t, broker.controlUrl!, 'inspector/new?api=CreateTopics&version=7')
  await page.getByRole('button', { name: 'Add to topics' }).click()
  await page.getByLabel('name · string').fill('bills')
  await page.getByLabel('numPartitions').fill('2')
  await page.getByLabel('replicationFactor').fill('1')
  await page.getByRole('button', { name: 'Send CreateTopics' }).click()
  await page.getByText('samsa-console creates bills with 2 partitions: OK').waitFor()
  t.ok((await broker.topics()).includes('bills'))

  await page.getByRole('link', { name: 'Back to requests' }).click()
  await page.getByRole('row', { name: /creates bills/ }).click()
  await page.getByRole('link', { name: 'Edit and send' }).click()
  await page.getByRole('tab', { name: 'JSON' }).click()
  const body = page.getByLabel('Body')
  await body.fill((await body.inputValue()).replace('bills', 'bad name'))
  await page.getByRole('button', { name: 'Send CreateTopics' }).click()
  await page.getByText('failed with INVALID_TOPIC_EXCEPTION').waitFor()
})
