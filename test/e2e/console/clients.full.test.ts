// @tools chromium kcat
// @weight 2
// @timeout 900

import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../support/full-waits.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

t.teardown(closeBrowser)

t.test('the Clients page explains why a consumer receives no records', async (t) => {
  const records = [{ value: 'first' }, { value: 'second' }]
  const broker = await startBroker({ controlPort: 0, seed: { topics: { orders: { records } } } })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!)
  await page.getByRole('heading', { name: 'No recent client requests' }).waitFor()

  const consumer = new Kafka(broker.clients.kafkajs('billing')).consumer({
    groupId: 'billers',
    maxWaitTimeInMs: 100,
  })
  t.teardown(() => consumer.disconnect())
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  const client = page.getByRole('table', { name: 'Clients' })
  const reason = 'started at the end of orders-0, after the existing records'
  await client.getByRole('button', { name: 'billing' }).click()
  await client.getByText(reason).waitFor()
  t.match(
    await client
      .getByRole('cell')
      .allTextContents()
      .then((cells) => cells.join(' ')),
    /billing note\s+consumer\s+billers\s+orders\s+0\s+\w+, .*it started at the end, after 2 records/,
  )

  await client.getByRole('link', { name: /^billing fetches orders-0 from offset 2/ }).click()
  await page.getByRole('region', { name: 'Details' }).getByText(reason).waitFor()
  await page.getByRole('link', { name: 'Group billers' }).click()
  await page.getByRole('button', { name: 'Reset offsets' }).waitFor()
})

t.test('the Clients page lists warnings with their evidence', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: { topics: { orders: null } } })
  const producer = new Kafka(broker.clients.kafkajs('shop')).producer()
  t.teardown(async () => {
    await producer.disconnect()
    await broker.close()
  })
  await producer.connect()
  broker.faults.disconnect('Produce', 'after').once()
  await producer.send({ topic: 'orders', messages: [{ value: 'first' }] })

  const page = await openPage(t, broker.controlUrl!)
  const text = await page.getByRole('region', { name: 'Problems' }).getByRole('list').textContent()
  t.match(
    text,
    /^Client shop retried .* orders-0 has its records twice.*Journal entry \d+: .* \(no response\)/,
  )
  await screenshot(page, 'warnings')
})

t.test('a page that shows no requests also keeps the capture running', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!)
  await page.getByRole('link', { name: 'Topics', exact: true }).click()
  const [response] = await Promise.all([page.waitForResponse('**/api/capture'), page.reload()])
  t.strictSame(await response.json(), { gaps: [] })
})
