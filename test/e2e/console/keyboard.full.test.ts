// @tools chromium kcat
// @weight 2
// @timeout 900

import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { closeBrowser, openPage } from './browser.ts'
import { enter, tabTo } from './keys.ts'

t.after(closeBrowser)

t.test('the main task of each page works with only the keyboard', async (t) => {
  const records = ['first', 'second'].map((value) => ({ value }))
  const broker = await startBroker({
    controlPort: 0,
    seed: { topics: { orders: { records } }, groups: { billing: { offsets: { orders: 2 } } } },
  })
  t.teardown(() => broker.close())
  const client = new Kafka(broker.clients.kafkajs('shop'))
  const producer = client.producer({ transactionalId: 'payer', maxInFlightRequests: 1 })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ value: 'pending' }] })

  const page = await openPage(t, broker.controlUrl!)
  const { keyboard } = page
  const dialog = page.getByRole('dialog')
  const open = (path: string) => page.goto(`${broker.controlUrl}/console/#/${path}`)

  await enter(page, page.getByRole('table', { name: 'Clients' }).getByRole('button'))
  await enter(page, page.getByRole('link', { name: 'All requests' }))
  await page.getByRole('grid', { name: 'Requests' }).waitFor()

  await open('transactions')
  await enter(page, page.getByRole('button', { name: 'Abort transaction: payer' }))
  await enter(page, dialog.getByRole('button', { name: 'Abort transaction' }))
  await page.getByText('CompleteAbort').waitFor()

  await open('topics/orders')
  await tabTo(page, page.getByRole('grid', { name: 'Records of orders' }))
  await keyboard.press('Home')
  await page.getByRole('heading', { name: 'Offset 0' }).waitFor()
  await enter(page, page.getByRole('button', { name: 'Produce' }))
  await tabTo(page, dialog.getByLabel('Value', { exact: true }))
  await keyboard.type('typed')
  await enter(page, dialog.getByRole('button', { name: 'Produce' }))
  await page.getByRole('article').getByText('typed').waitFor()

  await open('groups/billing')
  await enter(page, page.getByRole('button', { name: 'Reset offsets' }))
  await enter(page, dialog.getByRole('button', { name: 'Preview changes' }))
  await enter(page, dialog.getByRole('button', { name: 'Reset offsets' }))
  await dialog.waitFor({ state: 'detached' })
  assertMatch(t, await broker.group('billing').offsets(), [{ topic: 'orders', offset: 0 }])

  await open('cluster/decisions')
  await tabTo(page, page.getByRole('grid', { name: 'Metadata records' }))
  await keyboard.press('End')
  await page.getByRole('article').waitFor()

  await open('log-files')
  await enter(page, page.getByRole('link', { name: 'orders-0' }))
  await tabTo(page, page.getByRole('grid', { name: 'Record batches' }))
  await keyboard.press('Home')
  await page.getByRole('region', { name: 'Bytes of the batch' }).waitFor()

  await open('faults')
  await enter(page, page.getByRole('button', { name: /next Produce fails with NOT_LEADER/ }))
  await page.getByText('api Produce, error NOT_LEADER_OR_FOLLOWER, times 1').waitFor()
  t.equal(broker.faults.active.length, 1)
  await broker.faults.clear()

  await open('reference')
  await tabTo(page, page.getByLabel('Search'))
  await keyboard.type('ListOffsets')
  await enter(page, page.getByRole('link', { name: 'ListOffsets', exact: true }))
  await page.getByRole('tree', { name: 'Fields' }).getByText('isolationLevel').waitFor()
})
