// @tools chromium kcat
// @weight 2
// @timeout 900

import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { avro } from '../../../src/tools/schema-registry/avro/index.ts'
import { parseJson } from '../../../src/util/json.ts'
import { closeBrowser, openPage } from './browser.ts'
import { enter, tabTo } from './keys.ts'

t.after(closeBrowser)

const ORDER = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'total', type: 'double' },
  ],
}
const note = { name: 'note', type: ['null', 'string'], default: null }
const CUSTOMER = 'syntax = "proto3";\nmessage Customer {\n  string name = 1;\n}\n'

/** Adds the Confluent wire format header. */
const framed = (id: number, data: Buffer | string): Buffer => {
  const head = Buffer.alloc(5)
  head.writeInt32BE(id, 1)
  return Buffer.concat([head, Buffer.from(data)])
}

async function start() {
  const broker = await startBroker({
    controlPort: 0,
    schemaRegistry: true,
    seed: {
      schemas: {
        'orders-value': {
          versions: [{ schema: ORDER }, { schema: { ...ORDER, fields: [...ORDER.fields, note] } }],
        },
        'customers-value': { versions: [{ schema: CUSTOMER, schemaType: 'PROTOBUF' }] },
        'events-value': { versions: [{ schema: { title: 'Event' }, schemaType: 'JSON' }] },
      },
    },
  })
  const source = { schema: JSON.stringify(ORDER), references: [] }
  const order = framed(1, avro.encode(source, parseJson('{"id": "a1", "total": 12.5}')))
  await broker.topic('orders').produce({ value: order }, { value: framed(99, 'unknown') })
  await broker.topic('customers').produce({ value: framed(3, '\u0000\n\u0003Ada') })
  await broker.topic('events').produce({ value: framed(4, '{"at": 5}') })
  return broker
}

t.test('browses subjects, versions and diffs with only the keyboard', async (t) => {
  const broker = await start()
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!)
  await enter(page, page.getByRole('link', { name: 'Schemas', exact: true }))
  const row = page.getByRole('row', { name: /^orders-value/ })
  t.match(await row.textContent(), /AVRO2.*BACKWARD by default/)
  await tabTo(page, page.getByRole('grid', { name: 'Subjects' }))
  await page.keyboard.press('End')
  await page.keyboard.press('Enter')

  const version = page.getByRole('article')
  await version.getByText('"default": null').waitFor()
  await tabTo(page, version.getByLabel('Compare with'))
  await page.keyboard.press('ArrowDown')
  const verdict = page.getByRole('list', { name: 'Compatibility' })
  await verdict.getByText('Consumers with version 2 can read data written with version 1').waitFor()
  await verdict.getByText('Consumers with version 1 can read data written with version 2').waitFor()
  t.match((await version.locator('ins').allTextContents()).join(''), /^\+ +"name": "note",$/m)
  t.match(page.url(), /#\/schemas\/orders-value\?version=2&since=1$/)
})

t.test('decodes messages with their schemas', async (t) => {
  const broker = await start()
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'topics/orders')
  const row = page.getByRole('row').filter({ hasText: '{"id":"a1","total":12.5}' })
  await row.click()
  const message = page.getByRole('article')
  await message.getByRole('button', { name: 'Avro', pressed: true }).waitFor()
  t.equal(
    await message.getByRole('link', { name: 'orders-value, version 1' }).getAttribute('href'),
    '#/schemas/orders-value?version=1',
  )
  await message.getByRole('button', { name: 'Hex' }).click()
  await message.getByLabel('Bytes of the value').waitFor()
  await page.goto(`${broker.controlUrl}/console/#/topics/customers`)
  await page.getByRole('row').filter({ hasText: '{"name":"Ada"}' }).waitFor()
  await page.goto(`${broker.controlUrl}/console/#/topics/events`)
  await page.getByRole('row').filter({ hasText: '{"at": 5}' }).waitFor()
})
