// @tools chromium kcat
// @weight 2
// @timeout 900

import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { startBroker } from '../../support/full-waits.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import { WireClient } from '../../support/wire-client.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

t.teardown(closeBrowser)

t.test("the topic list and a topic's page name the writers and readers", async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: { topics: { orders: {}, unused: {} } } })
  t.teardown(() => broker.close())
  const kafka = (clientId: string) =>
    new Kafka({ ...broker.clients.kafkajs(clientId), logLevel: logLevel.NOTHING })
  const producer = kafka('<b>checkout').producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  await producer.disconnect()
  const consumer = kafka('biller').consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForProcessed('billing')

  const page = await openPage(t, broker.controlUrl!, 'topics')
  const cellsOf = async (topic: string) => {
    const cells = page.getByRole('row').filter({ hasText: topic }).getByRole('gridcell')
    return (await cells.allTextContents()).slice(-2)
  }
  await page
    .getByText(/Covers the Kafka clients of the last .*, since the broker started/)
    .waitFor()
  t.strictSame(await cellsOf('orders'), ['<b>checkout', 'billing'])
  t.strictSame(await cellsOf('unused'), ['no client since the start', 'none'])
  const wire = WireClient.to(broker.bootstrapServers)
  const request = fetchBody(11, { topic: 'unused' }, [{}], { maxWaitMs: 0 })
  await wire.send(ApiKey.Fetch, 11, request, { clientId: 'tail' })
  wire.close()
  await page.getByRole('gridcell', { name: 'no group; tail (inactive)' }).waitFor()
  await screenshot(page, 'topic-clients-list')

  await page.getByRole('link', { name: 'orders' }).click()
  const line = page.getByRole('region', { name: 'Writers and readers' })
  await line.getByText('Written by <b>checkout').waitFor()
  await line.getByText('Read by billing (client biller)').waitFor()
  await screenshot(page, 'topic-clients-page')
  await consumer.disconnect()
  await line.getByText('billing (client biller; inactive)').waitFor()
  await line.getByRole('link', { name: 'billing' }).click()
  await page.getByRole('heading', { name: 'billing' }).waitFor()
})
