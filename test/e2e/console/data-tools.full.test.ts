// @tools chromium kcat
// @weight 2
// @timeout 900

import type { Page } from 'playwright-core'
import { t } from '#tap'
import { type RunningBroker, startBroker } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { fileWriter } from '../../support/schema-registry/schema-commands.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'long' }] }
const PROTO =
  'syntax = "proto3"; message Cart { message Line { string sku = 1; int32 count = 2; } }'
const HOUR_MS = 3_600_000
const LONG_NAME = 'com.example.warehouse.inventory.adjustments.reconciliation.v2'

let broker: RunningBroker
t.before(async () => {
  const numbers = Array.from({ length: 3000 }, (_, n) => {
    return {
      partition: n % 3,
      value: `n${n}.`,
      timestamp: Date.now() - (n < 2990 ? 2 * HOUR_MS : 0) + n,
    }
  })
  broker = await startBroker({
    controlPort: 0,
    seed: {
      schemas: {
        'orders-value': { versions: [{ schema: ORDER }] },
        carts: { versions: [{ schema: PROTO, schemaType: 'PROTOBUF' }] },
      },
      topics: {
        orders: {
          valueSchema: 'orders-value',
          records: Array.from({ length: 2500 }, (_, n) => ({ value: { total: 10_000 + n } })),
        },
        numbers: { partitions: 3, records: numbers },
        carts: { partitions: 3 },
        texts: {
          records: [{ key: '주문', value: 'invoice\u202efdp.exe', headers: { 'a\u2066b': 'c' } }],
        },
        [LONG_NAME]: { records: [{ value: 'x' }] },
      },
      groups: {
        billing: { offsets: { orders: 2400, numbers: 0 } },
        audit: { offsets: { orders: 1500 } },
        other: { offsets: { numbers: 1 } },
      },
    },
  })
})
t.after(async () => {
  await closeBrowser()
  await broker.close()
})

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const rows = (page: Page) => page.locator('[role=row][aria-rowindex]')
const rowOf = (page: Page, text: string) => rows(page).filter({ hasText: text })
const firstColumn = (page: Page) => rows(page).locator('> :first-child').allInnerTexts()

t.test('searches and filters decoded Avro fields', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/orders')
  await page.getByLabel('Text', { exact: true }).fill('10042')
  await page.getByText(/Found 1 in 2.500 offsets.*Search complete/).waitFor()
  await page.getByLabel('Search in').selectOption('JSON field')
  await page.getByLabel('Path').fill('total')
  await page.getByLabel('Operator').selectOption('at least')
  await page.getByLabel('Text', { exact: true }).fill('12497')
  await page.getByText(/Found 3 in .*Search complete/).waitFor()
  t.strictSame(await firstColumn(page), ['2497', '2498', '2499'])
  await screenshot(page, 'search')
})

t.test('produces JSON through a schema, and resends to the same partition', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/carts')
  await button(page, 'Produce').click()
  const dialog = page.getByRole('dialog')
  const send = () => dialog.getByRole('button', { name: 'Produce' }).click()
  await dialog.getByLabel('Partition').selectOption('2')
  await dialog.getByLabel('Value format').selectOption('Schema')
  await dialog.getByLabel('Value subject').fill('carts')
  await dialog.getByLabel('Value message type').fill('Cart.Line')
  await dialog.getByLabel('Value', { exact: true }).fill('{"sku": "a", "count": "many"}')
  await send()
  await dialog.getByText(/Cannot serialize the value.*count/).waitFor()
  await screenshot(page, 'produce')
  await dialog.getByLabel('Value', { exact: true }).fill('{"sku": "a", "count": 1}')
  await dialog.getByRole('button', { name: 'Add a header' }).click()
  await dialog.getByLabel('Header', { exact: true }).fill('long')
  await dialog.getByLabel('Header value', { exact: true }).fill('h'.repeat(2000))
  await send()

  await button(page, 'Edit and resend').click()
  t.equal(await dialog.getByLabel('Partition').inputValue(), '2')
  await screenshot(page, 'resend')
  await send()
  await page.getByRole('heading', { name: 'Offset 1' }).waitFor()
  await button(page, 'Edit and resend').click()
  await dialog.getByLabel('Value', { exact: true }).fill('{"sku": "b"}')
  await send()
  await rowOf(page, '{"sku":"b","count":0}').waitFor()
  const [first, copy, edited] = await broker.topic('carts').records({ partition: 2 })
  t.strictSame(copy!.valueBytes, first!.valueBytes)
  t.equal(edited!.headers[0]!.value!.length, 2000)
})

t.test('shows the last N records, and goes to a relative time', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/numbers')
  await rowOf(page, 'n2999.').waitFor()
  await page.getByRole('button', { name: 'View options' }).click()
  await page.getByLabel('last N records').fill('4')
  await page.locator('[aria-rowcount="5"]').waitFor()
  await rowOf(page, 'n2999.').waitFor()
  assertMatch(t, await rows(page).allTextContents(), [/n2996\./, /n2997\./, /n2998\./, /n2999\./])
  await screenshot(page, 'last')
  await page.getByLabel('last N records').fill('')
  await button(page, 'Oldest').click()
  await rowOf(page, 'n0.').waitFor()
  await page.getByLabel('Offset or time').fill('1 hour ago')
  await button(page, 'Go').click()
  await rowOf(page, 'n2990.').waitFor()
})

t.test('registers, checks and deletes schemas', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'schemas')
  const dialog = page.getByRole('dialog')
  const schema = dialog.getByLabel('Schema', { exact: true })
  const confirm = async (name: string) => {
    await button(page, name).click()
    await dialog.getByRole('button', { name }).click()
    await dialog.waitFor({ state: 'detached' })
  }
  await button(page, 'New schema').click()
  await dialog.getByLabel('Subject').fill('a/b')
  await schema.fill('"int"')
  await button(page, 'Register').click()
  await button(page, 'New version').click()
  t.equal(await schema.inputValue(), '"int"')
  await schema.fill('"string"')
  await button(page, 'Check compatibility').click()
  await dialog.getByText('The schema is not compatible with version 1').waitFor()
  await dialog.getByText('is int in old records, but the new schema reads only string').waitFor()
  await screenshot(page, 'check-schema')
  await schema.fill('"long"')
  await button(page, 'Check compatibility').click()
  await dialog.getByText('The schema is compatible').waitFor()
  await button(page, 'Register').click()
  await page.getByRole('heading', { name: 'Version 2' }).waitFor()
  await confirm('Delete version')
  await rowOf(page, 'deleted').waitFor()
  await screenshot(page, 'deleted-version')
  await confirm('Delete version permanently')
  await page.getByRole('heading', { name: 'Version 1' }).waitFor()
  await confirm('Delete subject')
  await rowOf(page, 'deleted').getByRole('link', { name: 'a/b' }).click()
  await confirm('Delete subject permanently')
  await rowOf(page, 'carts').waitFor()
  t.equal(await rowOf(page, 'a/b').count(), 0)
})

t.test("lists a topic's consumer groups, and sorts tables", async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/orders')
  await page.getByRole('tab', { name: 'Consumer groups' }).click()
  await rowOf(page, 'billing').waitFor()
  t.match(await rows(page).allTextContents(), {
    length: 2,
    0: /^audit.*01.000$/,
    1: /^billing.*0100$/,
  })
  for (const order of [
    ['billing', 'audit'],
    ['audit', 'billing'],
  ]) {
    await button(page, 'Lag').click()
    t.strictSame(await firstColumn(page), order)
  }
  await screenshot(page, 'topic-groups')

  await page.getByRole('link', { name: 'Topics' }).first().click()
  await rowOf(page, 'texts').getByRole('gridcell').last().click()
  await button(page, 'Records').press('Enter')
  await button(page, 'Records').press('Enter')
  await page.locator('[aria-sort=descending]').waitFor()
  t.strictSame((await firstColumn(page)).slice(0, 2), ['numbers', 'orders'])
  t.match(await page.getByRole('row', { selected: true }).textContent(), /^texts/)
  await screenshot(page, 'sorted')
  await rows(page).nth(1).getByRole('gridcell').last().dblclick()
  await page.getByRole('heading', { name: 'orders' }).waitFor()
})

t.test('lists and filters ACLs', async (t) => {
  await using secured = await startBroker({
    controlPort: 0,
    users: { alice: 'secret' },
    acls: [
      { user: 'alice', allow: ['write', 'describe'], topic: 'orders' },
      { user: 'bob', deny: 'read', group: 'billing' },
    ],
  })
  const page = await openPage(t, broker.controlUrl!, 'acls')
  await page.getByRole('heading', { name: 'Authorization is disabled' }).waitFor()
  await page.goto(secured.consoleUrl!)
  await page.getByRole('link', { name: 'ACLs' }).click()
  await rowOf(page, 'User:bobDENYREADGROUPbillingLITERAL*').waitFor()
  await screenshot(page, 'acls')
  await page.getByLabel('Filter by principal').fill('alice write')
  await rows(page).first().waitFor()
  t.strictSame(await rows(page).allTextContents(), ['User:aliceALLOWWRITETOPICordersLITERAL*'])
})

t.test('shows bidirectional controls as escapes, and resends them unchanged', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/texts')
  await rowOf(page, 'invoice\\u202efdp.exe').click()
  await page.getByRole('article').getByText('a\\u2066b').waitFor()
  t.notMatch(await page.locator('body').textContent(), /\p{Bidi_Control}/u)
  await screenshot(page, 'bidi')
  await button(page, 'Edit and resend').click()
  await page.getByRole('dialog').getByRole('button', { name: 'Produce' }).click()
  await page.getByRole('heading', { name: 'Offset 1' }).waitFor()
  t.equal((await broker.topic('texts').records())[1]!.value, 'invoice\u202efdp.exe')
})

/** Runs in the page. Lists the parts of the layout that are wider than their space. */
const FIND_OVERFLOW = `[...document.querySelectorAll('html, main, [role=tabpanel], .split > div, .table > .window')]
  .filter((each) => each.scrollWidth > each.clientWidth + 1)
  .map((each) => each.cloneNode().outerHTML)`

t.test('every page fits a narrow window', async (t) => {
  const page = await openPage(t, broker.controlUrl!)
  /** For each page, a text that shows it has loaded. */
  const pages = {
    clients: 'client',
    inspector: 'Open',
    'inspector/new?api=Fetch': 'Send Fetch',
    topics: 'orders',
    [`topics/${LONG_NAME}`]: 'Offset',
    'topics/numbers/partitions': 'Leader',
    'topics/numbers/configuration': 'cleanup.policy',
    schemas: 'carts',
    'schemas/carts': 'GUID',
    groups: 'billing',
    'groups/billing': 'Committed offset',
    transactions: 'ransactions',
    acls: 'Authorization',
    cluster: 'Quorum',
    'cluster/decisions': 'Offset',
    'log-files': 'Segments',
    'log-files/orders-0': 'active',
    faults: 'Inject a fault',
    'reference/Fetch': 'isolationLevel',
  }
  for (const [path, sign] of Object.entries(pages)) {
    await page.goto(`${broker.controlUrl}/console/#/${path}`)
    await page.locator(`main :text("${sign}"):visible`).first().waitFor()
    for (const width of [720, 360]) {
      await page.setViewportSize({ width, height: 700 })
      // Tables select their columns in the frame after a resize.
      await page.evaluate(
        'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))',
      )
      t.strictSame(await page.evaluate(FIND_OVERFLOW), [], `${path} at ${width} px`)
    }
    await screenshot(page, `page-${path.replace(/\W/g, '-')}`, [360])
  }
})

t.test('warns about a plain value in a topic with a subject, and marks it', async (t) => {
  const page = await openPage(t, broker.controlUrl!, 'topics/orders')
  await button(page, 'Produce').click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Value format').selectOption('Text')
  await dialog.getByLabel('Value', { exact: true }).fill('plain')
  await dialog.getByRole('button', { name: 'Produce' }).click()
  await dialog.getByText(/has the subject orders-value/).waitFor()
  await button(page, 'Produce anyway').click()
  t.match(await rowOf(page, 'no schema').textContent(), /plain/)
})

t.test("Produce uses a topic's key schema and its schema file", async (t) => {
  const day = { name: 'day', type: { type: 'int', logicalType: 'date' } }
  const file = fileWriter(t)('visit.avsc', { type: 'record', name: 'Visit', fields: [day] })
  const schemas = { 'visits-key': { versions: [{ schema: '"string"' }] } }
  const topics = { visits: { valueSchema: { file } } }
  await using own = await startBroker({ controlPort: 0, seed: { schemas, topics } })
  const page = await openPage(t, own.controlUrl!, 'topics/visits')
  await button(page, 'Produce').first().click()
  const dialog = page.getByRole('dialog')
  await dialog.getByText(/Schema file .*visit.avsc/).waitFor()
  await dialog.getByLabel('Value', { exact: true }).fill('{"day":"2027-07-01"}')
  await dialog.getByLabel('Key', { exact: true }).fill('ada')
  t.equal(await dialog.getByLabel('Key subject').inputValue(), 'visits-key')
  await dialog.getByLabel('Key format').selectOption('Text')
  await dialog.getByRole('button', { name: 'Produce' }).click()
  await dialog.getByText(/has the subject visits-key/).waitFor()
  await dialog.getByLabel('Key format').selectOption('Schema')
  await dialog.getByRole('button', { name: 'Produce', exact: true }).click()
  await rowOf(page, '2027-07-01').waitFor()
  const [stored] = await own.topic('visits').records()
  t.strictSame([stored!.decodedKey, stored!.valueBytes!.toString('hex')], ['ada', '90c802'])
  await page.close()
})
