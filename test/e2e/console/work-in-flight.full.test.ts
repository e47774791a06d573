// @tools chromium
// @weight 2
// @timeout 900

// The pages stay true while an action runs, and while the data changes below them.

import type { Locator, Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { type BrokerOptions, startBroker, startCluster } from '../../../src/index.ts'
import { clientOf, producerOf } from '../../support/clients/kafkajs.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'
import { rendered, SEED } from './scene.ts'

t.teardown(closeBrowser)

const button = (within: Page | Locator, name: string | RegExp): Locator =>
  within.getByRole('button', { name, exact: true })

async function start(t: Test, path: string, options: BrokerOptions = {}) {
  const broker = await startBroker({ controlPort: 0, seed: SEED, ...options })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, path)
  page.setDefaultTimeout(20_000)
  return { broker, page, dialog: page.getByRole('dialog') }
}

async function preview(page: Page, content: string): Promise<void> {
  await button(page, 'Import').click()
  const file = { name: 'a.jsonl', mimeType: 'text/plain', buffer: Buffer.from(content) }
  await page.locator('dialog input[type="file"]').setInputFiles(file)
  await button(page, 'Preview').click()
  await button(page, 'Produce all').waitFor()
}

t.test('closing a large import stops it, and its token continues it', async (t) => {
  const { broker, page } = await start(t, 'topics/copies')
  const content = `{"key":"a","value":"${'b'.repeat(100_000)}"}\n`.repeat(110)
  const closeAt = async (isDryRun: boolean): Promise<string> => {
    await preview(page, content)
    await page.route('**/import', async (route) => {
      if (route.request().postData()!.includes('"dryRun":true') === isDryRun) {
        await page.keyboard.press('Escape')
        await page.locator('.notice').waitFor()
      }
      await route.fallback()
    })
    await button(page, 'Produce all').click()
    const text = await page.locator('.notice.problem span').textContent()
    t.equal(await button(page, 'Live').getAttribute('aria-pressed'), 'true')
    await screenshot(page, 'stopped-import', [1280])
    if (isDryRun) await button(page, 'Dismiss').click()
    await page.unrouteAll()
    return text!
  }
  t.match(await closeAt(true), /was stopped. Nothing was written to copies/)
  t.equal(await broker.topic('copies').count(), 0)
  const notice = await closeAt(false)
  t.match(notice, new RegExp(`stopped. ${await broker.topic('copies').count()} of 110 records`))

  await preview(page, content)
  await page.getByText('Resume a failed write').click()
  await page.getByLabel('Resume token').fill(/token (\S+)/.exec(notice)![1]!)
  await button(page, 'Produce the rest').click()
  await button(page, 'Done').waitFor()
  t.equal(await broker.topic('copies').count(), 110)
  t.equal(await page.locator('.notice').count(), 0, 'no notice advises the used token')
})

t.test('a flood, a deleted topic and a first subject close nothing', async (t) => {
  const { broker, page, dialog } = await start(t, 'topics/orders', {
    seed: { topics: SEED.topics },
  })
  await page.getByRole('row', { name: / k v$/ }).first().click()
  await button(page.getByRole('article'), 'Resend').click()
  await dialog.getByLabel('Target topic').fill('copies')
  const skipped = page.waitForResponse(
    (each) => each.request().postData()?.includes('"newest"') ?? false,
  )
  // One batch, because the page stops following without a skip if it first sees a small part.
  const producer = producerOf(clientOf(broker.bootstrapServers))
  t.teardown(() => producer.disconnect())
  await producer.connect()
  const messages = Array.from({ length: 9000 }, () => ({ value: 'flood', partition: 0 }))
  await producer.send({ topic: 'orders', messages })
  await (await skipped).finished()
  await rendered(page)
  t.equal(await page.locator('article.message').count(), 1)
  await fetch(`${broker.controlUrl}/console/api/topics/orders`, { method: 'DELETE' })
  await page.locator('.tabs').waitFor({ state: 'detached' })
  t.equal(await dialog.getByLabel('Target topic').inputValue(), 'copies')

  await page.goto(`${broker.controlUrl}/console/#/schemas`)
  await button(page, 'New schema').click()
  await dialog.getByLabel('Subject', { exact: true }).fill('mine')
  await dialog.getByLabel('Schema', { exact: true }).fill('nonsense')
  await broker.seed({ schemas: SEED.schemas })
  await page.locator('a', { hasText: 'payments-value' }).waitFor()
  await button(dialog, 'Register').click()
  await dialog.getByRole('alert').waitFor()
  await dialog.getByLabel('Schema', { exact: true }).fill('"string"')
  await button(dialog, 'Check compatibility').click()
  await dialog.getByRole('list', { name: 'Compatibility check' }).waitFor()
  t.equal(await dialog.getByRole('alert').count(), 0, 'the earlier error is removed')
})

t.test('a second Enter does not confirm a preview', async (t) => {
  const { broker, page, dialog } = await start(t, 'groups/billing')
  const before = await broker.group('billing').offsets()
  await button(page, 'Reset offsets').click()
  // A held key repeats however long the preview takes.
  await page.keyboard.down('Enter')
  await dialog.getByText('New offset').waitFor()
  await page.keyboard.down('Enter')
  await page.keyboard.up('Enter')
  await rendered(page)
  t.equal(await dialog.locator('[aria-busy="false"]').count(), 1)
  t.strictSame(await broker.group('billing').offsets(), before)
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  await dialog.waitFor({ state: 'detached' })
  t.notSame(await broker.group('billing').offsets(), before)
})

t.test('the actions use the filter that is shown, which outlasts another tab', async (t) => {
  const { page, dialog } = await start(t, 'topics/orders')
  await page.getByPlaceholder('Filter records').fill('absent')
  await button(page, /^Resend/).press('Enter')
  await button(dialog, 'Resend 0 records').waitFor()
  await page.keyboard.press('Escape')
  await page.getByRole('tab', { name: 'Configuration' }).click()
  await page.getByRole('tab', { name: 'Records' }).click()
  t.equal(await page.getByPlaceholder('Filter records').inputValue(), 'absent')
})

t.test(
  'a record for another partition is shown, and failed latest values cannot be exported',
  async (t) => {
    const { page, dialog } = await start(t, 'topics/orders?partition=1')
    await button(page, 'Produce').click()
    await dialog.getByLabel('Partition').selectOption('2')
    await dialog.getByLabel('Value', { exact: true }).fill('elsewhere')
    await button(dialog, 'Produce').click()
    await page.getByRole('row', { name: /elsewhere/ }).waitFor()

    const error = { code: 'BAD_REQUEST', message: 'Too many keys' }
    await page.route('**/latest-values', (route) => route.fulfill({ status: 400, json: { error } }))
    await page.getByText('View options').click()
    await page.getByLabel('Latest value of each key').check()
    await page.getByText(error.message).waitFor()
    t.ok(await button(page, 'Export').isDisabled())
  },
)

t.test('a search without one partition is incomplete', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const orders = await cluster.createTopic('orders', { partitions: 3, replicas: 1 })
  await orders.produce(...[0, 1, 2].map((partition) => ({ value: 'a', partition })))
  await cluster.leaderOf('orders', 1)!.stop()
  const page = await openPage(t, cluster.controlUrl!, 'topics/orders')
  await page.getByRole('alert').getByText('orders-1 could not be read').waitFor()
  await page.getByPlaceholder('Filter records').fill('a')
  const status = page.getByRole('status').filter({ hasText: /Search \w*complete/ })
  t.match(await status.textContent(), /Found 2 .*orders-1 could not be read.*Search incomplete/)
})

t.test('a compacted segment is read again', async (t) => {
  const configs = {
    'cleanup.policy': 'compact',
    'segment.ms': '1000',
    'min.cleanable.dirty.ratio': '0',
  }
  const seed = { topics: { kv: { partitions: 1, configs, records: [{ key: 'k', value: 'a' }] } } }
  const { broker, page } = await start(t, 'log-files/kv-0?offset=0', { seed, clock: 'virtual' })
  for (const value of ['b', 'c']) await broker.topic('kv').produce({ key: 'k', value })
  const rows = page
    .getByRole('grid', { name: 'Record batches' })
    .getByRole('row', { name: /bytes/ })
  await rows.nth(2).click()
  await broker.clock.advance('1m')
  await broker.topic('kv').produce({ key: 'other', value: 'd' })
  await until(
    async () => {
      await broker.clock.advance('1m')
      return (await rows.count()) === 1
    },
    'the compacted segment',
    20_000,
  )
  await page.getByText('CRC valid').waitFor()
  t.equal(await page.getByRole('alert').count(), 0)
})

t.test('the dialogs state what a reset and a request will do', async (t) => {
  const { broker, page, dialog } = await start(t, 'faults/data')
  await button(page, 'Reset').click()
  await dialog.getByText(/seeded state, with 3 topics .*orders.* and 1 group \(billing\)/).waitFor()
  await page.goto(`${broker.controlUrl}/console/#/inspector/new?api=DeleteGroups&version=abc`)
  await button(page, 'Send DeleteGroups').click()
  await dialog.getByText('can change or delete data').waitFor()
  await page.goto(`${broker.controlUrl}/console/#/faults`)
  await page.getByText('Custom fault').click()
  t.notMatch(await page.getByLabel('Fault type').textContent(), /certificate/)
  await page.goto(`${broker.controlUrl}/console/#/reference/Fetch?version=abc`)
  t.notMatch(await page.getByRole('article').textContent(), /NaN/)
})

t.test('the import preview distinguishes a tombstone from text', async (t) => {
  const { page, dialog } = await start(t, 'topics/copies')
  await preview(page, '{"key":"a","value":null}\n{"key":"b","value":"null"}\n')
  t.strictSame(await dialog.getByRole('listitem').allInnerTexts(), [
    'key a, value none (null)',
    'key b, value null',
  ])
})
