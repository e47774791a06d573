// @tools chromium kcat
// @weight 2
// @timeout 900

import type { Page } from 'playwright-core'
import { t } from '#tap'
import { type RunningBroker, startBroker } from '../../../src/index.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

const PAYMENT = { type: 'record', name: 'Payment', fields: [{ name: 'cents', type: 'long' }] }
const ACCOUNT = {
  type: 'record',
  name: 'Account',
  fields: [
    { name: 'bank', type: 'string' },
    { name: 'number', type: 'long' },
  ],
}
const TRACE_ID = '4bf92f3577b34da6a3ce929d0e0e4736'
const traced = (parentId: string) => ({ traceparent: `00-${TRACE_ID}-${parentId.repeat(16)}-01` })
const ODD_KEY = 'a&b=c?#%+ "주문"'
const LONG_KEY = Buffer.from('7fffffffffffff01', 'hex')
const START_MS = Date.now() - 60_000

let broker: RunningBroker
t.before(async () => {
  const account = { key: { bank: 'b', number: 7 }, value: 'account' }
  broker = await startBroker({
    controlPort: 0,
    seed: {
      schemas: {
        'payments-value': { versions: [{ schema: PAYMENT }] },
        'accounts-key': { versions: [{ schema: ACCOUNT }] },
      },
      topics: {
        orders: {
          records: [
            { key: '42', value: 'tea', timestamp: START_MS, headers: traced('1') },
            { key: '142', value: 'coffee', headers: { tenant: 'acme' } },
            { key: ODD_KEY, value: 'odd' },
            { key: LONG_KEY, value: 'binary' },
          ],
        },
        payments: {
          valueSchema: 'payments-value',
          records: [
            { key: '42', value: { cents: 2554 }, timestamp: START_MS + 1, headers: traced('2') },
          ],
        },
        audit: {
          records: [
            { key: 'x', value: 'paid', timestamp: START_MS + 2, headers: traced('3') },
            { key: 'y', value: 'acme', headers: { tenant: 'acme-2' } },
            { key: 'z', value: 'signed', headers: { tenant: 'acme' } },
            { key: LONG_KEY, value: 'binary' },
          ],
        },
        accounts: { keySchema: 'accounts-key', records: [account] },
        many: { records: Array.from({ length: 1050 }, (_, n) => ({ value: `bulk ${n}` })) },
      },
      groups: { billing: { offsets: { orders: 1 } }, shipping: { offsets: { payments: 0 } } },
    },
  })
})
t.after(async () => {
  await closeBrowser()
  await broker.close()
})

const link = (page: Page, name: string | RegExp) =>
  page.getByRole('article').getByRole('link', { name, exact: true })
const results = (page: Page) =>
  page.getByRole('grid', { name: 'Search results' }).locator('[aria-rowindex]')

/** Waits for the end of the search for a text, and returns the topic of each result. */
async function resultTopics(page: Page, text: string): Promise<string[]> {
  const field = page.getByPlaceholder(/^Find records/)
  await until(async () => (await field.inputValue()) === text, `the search for ${text}`)
  await page.getByText(/Search (in)?complete/).waitFor()
  await results(page).first().waitFor()
  const topics = await results(page).locator('> :first-child').allInnerTexts()
  return topics.map((topic) => topic.trim())
}

t.test('follows a record by its key, its trace id and a header', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/orders')
  await page.getByRole('row', { name: 'tea' }).click()
  await link(page, '42').waitFor()
  const headings = await page.getByRole('article').getByRole('heading').allInnerTexts()
  t.strictSame(headings, ['Offset 0', 'Key', 'Value', 'Headers'])
  await link(page, '42').click()
  t.strictSame(await resultTopics(page, '42'), ['orders', 'payments'])
  t.equal(await page.getByText('Warning').count(), 0, 'keys of other types are no mistake')
  const payment = results(page).filter({ hasText: '{"cents":2554}' })
  await payment.getByRole('link', { name: 'shipping' }).waitFor()
  await results(page).first().getByText('all have committed').waitFor()
  await screenshot(page, 'search-key')

  await payment.getByText('payments').click()
  await page.waitForURL(/topic=payments&record=0-0/)
  await page.reload()
  const property = (text: string) =>
    page.getByRole('article').locator('.facts > div', { hasText: new RegExp(`^${text}$`) })
  await property('Not committed byshipping').waitFor()
  await screenshot(page, 'search-details')
  await broker.group('shipping').commit({ payments: 1 })
  await property('Committed byshipping').waitFor()

  await link(page, /^00-4bf9/).click()
  t.strictSame(await resultTopics(page, TRACE_ID), ['orders', 'payments', 'audit'])
  t.strictSame(await results(page).locator('mark').allInnerTexts(), Array(3).fill(TRACE_ID))
  await results(page).last().getByText('topic has no group').waitFor()
  await page.goBack()
  t.strictSame(await resultTopics(page, '42'), ['orders', 'payments'])

  await page.goto(`${broker.consoleUrl}#/topics/orders?record=0-1`)
  await link(page, 'acme').click()
  t.strictSame((await resultTopics(page, 'acme')).sort(), ['audit', 'orders'])
  t.equal(await results(page).first().locator('.match').textContent(), 'tenant: acme')

  await results(page).getByText('audit').click()
  await page.getByRole('button', { name: 'Edit and resend' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Produce', exact: true }).click()
  await page.getByText('Found 3 in').waitFor()
})

t.test('the link of each kind of key finds its records', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics')
  for (const [path, text, topics] of [
    ['orders?record=0-2', ODD_KEY, ['orders']],
    ['orders?record=0-3', '9223372036854775553', ['audit', 'orders']],
    ['accounts?record=0-0', '{"bank":"b","number":7}', ['accounts']],
  ] as const) {
    await page.goto(`${broker.consoleUrl}#/topics/${path}`)
    await link(page, 'Find in all topics').click()
    t.strictSame((await resultTopics(page, text)).sort(), topics)
  }
})

t.test('reports a search that is paused, stopped or cannot decode a record', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics')
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const status = (text: RegExp) => page.getByRole('status').filter({ hasText: text }).waitFor()
  await page.getByLabel('Text', { exact: true }).fill('bulk')
  await status(/Found 1.000 .*Search incomplete Records remain to be searched in 1 topic/)
  await button('Continue search').click()
  await status(/Found 1.050 .*Search complete/)

  await broker.topic('payments').produce({ value: Buffer.from([0, 0, 0, 0, 1, 0xff]) })
  await page.getByLabel('Text', { exact: true }).fill('binary')
  await status(/Found 2 .*Search incomplete Records could not be read or decoded in 1 topic/)
  t.match(await page.getByRole('listitem').textContent(), /payments: .*partition 0, offset 1/)
  await screenshot(page, 'search-incomplete')

  await page.route('**/search/records', () => {})
  await button('Search again').click()
  await status(/Searching: 5 topics left/)
  await button('Stop').click()
  await status(/Search incomplete Records remain to be searched in 5 topics/)
  await page.unrouteAll()
  await button('Continue search').click()
  await status(/Found 2 /)

  await page.getByLabel('Find topics').fill('ord*')
  await status(/Found 1 in 4 offsets of 1 topic/)
  t.match(page.url(), /#\/topics\?topics=ord\*&in0=any&op0=contains&text0=binary$/)
  await page.getByLabel('Text', { exact: true }).fill('(binary ')
  await status(/Found 0 .*The text starts or ends with a space/)
  await page.getByLabel('Operator').selectOption('matches')
  await page.getByText('is not a valid regular expression').waitFor()
  t.equal(await button('Continue search').count(), 0)
})

t.test('finds what the table shows, in every form of a key', async (t) => {
  const topics = {
    people: {
      records: [
        {
          key: '{"id": 9}',
          value: String.raw`{"name": "\uae40", "tier": "tin"}`,
          headers: { v: '1.1' },
        },
        {
          key: '{"id": 9}',
          value: String.raw`{"name": "\uae40", "tier": "gold"}`,
          headers: { v: '1.10' },
        },
        { key: '{"id": 8}', value: '{"name": "Ann", "tier": "gold"}' },
        { key: '{"id": 8}', value: null },
      ],
    },
    ledger: { records: [{ key: Buffer.of(0, 0, 0, 9), value: 'debit' }] },
  }
  const own = await startBroker({ controlPort: 0, seed: { topics } })
  t.teardown(() => own.close())
  const page = await openPage(t, own.controlUrl!, 'topics/people?record=0-1')
  await page.getByRole('article').getByText('"김"').waitFor()
  await link(page, '1.10').click()
  t.strictSame(await resultTopics(page, '1.10'), ['people'])
  await page.goto(`${own.consoleUrl}#/topics/people?record=0-1`)
  await link(page, 'Find in all topics').click()
  t.strictSame((await resultTopics(page, '9')).sort(), ['ledger', 'people', 'people'])
  await results(page).getByText('key as integer').waitFor()
  await results(page).getByText('9 (integer)').waitFor()

  await page.goto(`${own.consoleUrl}#/topics/people`)
  const rows = page.getByRole('grid').locator('[aria-rowindex]')
  const found = (count: number) =>
    page.getByText(new RegExp(`Found ${count} in.*Search complete`)).waitFor()
  await page.getByLabel('Text', { exact: true }).fill('김')
  await found(2)
  await page.getByLabel('Search in').selectOption('value')
  await page.getByLabel('Operator').selectOption('is null')
  await found(1)
  await page.getByLabel('Operator').selectOption('exists')
  await found(3)

  await page.getByRole('button', { name: 'View options' }).click()
  await page.getByLabel('Latest value of each key').check()
  await page.getByLabel('Column', { exact: true }).fill('tier')
  await page.getByRole('button', { name: 'Add column' }).click()
  await page.getByLabel('Column from').selectOption('header')
  await page.getByLabel('Column', { exact: true }).fill('v')
  await page.keyboard.press('Enter')
  await page.waitForURL(/latest=true.*column0=tier&column1=v&columnIn1=header/)
  await page.reload()
  await page.getByText('1 key with a value').waitFor()
  await found(1)
  await rows.getByText('1.10', { exact: true }).waitFor()
  await rows.getByText('gold', { exact: true }).waitFor()
  await screenshot(page, 'latest-values')
  await own.topic('people').produce({ key: '{"id": 8}', value: '{"tier": "iron"}' })
  await page.getByRole('button', { name: 'Refresh' }).click()
  await rows.getByText('iron', { exact: true }).waitFor()
})

t.test('has a time range, marks equal times, and links a dead letter to its origin', async (t) => {
  const origin = {
    '__connect.errors.topic': 'a',
    '__connect.errors.partition': '0',
    '__connect.errors.offset': '1',
  }
  const at = (ms: number, value: string) => ({ key: 'k', value, timestamp: START_MS + ms })
  const topics = {
    a: { records: [at(0, 'early'), at(1000, 'original'), at(2000, 'late')] },
    dead: { records: [{ ...at(1000, 'letter'), headers: origin }] },
  }
  const own = await startBroker({ controlPort: 0, seed: { topics } })
  t.teardown(() => own.close())
  const range = `from=${START_MS + 1000}&until=${START_MS + 2000}`
  const page = await openPage(t, own.controlUrl!, `topics?in0=key&op0=is&text0=k&${range}`)
  t.strictSame(await resultTopics(page, 'k'), ['a', 'dead'])
  await results(page).last().getByText('same time').waitFor()
  await page.getByLabel('End time').fill('')
  await page.getByRole('button', { name: 'Apply' }).click()
  await page.getByText('Found 3 in').waitFor()
  await results(page).getByText('letter').click()
  await link(page, 'a-0, offset 1').click()
  await page.getByRole('article').getByText('original', { exact: true }).waitFor()
  t.equal(await page.title(), 'a · Topics · samsa')
  await page.keyboard.press('Escape')
  await page.getByRole('article').waitFor({ state: 'detached' })
})

t.test('the first arrow key selects a visible row', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/many')
  await page.getByText('bulk 1049').waitFor()
  const header = () => page.getByRole('banner').boundingBox()
  const before = await header()
  await page.keyboard.press('Tab')
  t.strictSame(await header(), before, 'the skip button does not resize the header')
  await page.keyboard.press('Enter')
  await page.keyboard.press('ArrowUp')
  await page.getByRole('heading', { name: 'Offset 1049' }).waitFor()
  t.equal(await page.getByRole('row', { selected: true }).count(), 1)
})
