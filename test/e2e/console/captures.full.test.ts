// @tools chromium kcat
// @weight 2
// @timeout 900

import { readFile } from 'node:fs/promises'
import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { closeBrowser, openPage } from './browser.ts'

t.after(closeBrowser)

t.test('saves a capture as pcapng and opens it again', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'inspector')
  await page.getByRole('heading', { name: 'No requests captured yet' }).waitFor()
  const admin = new Kafka(broker.clients.kafkajs('setup')).admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: 'bills', numPartitions: 2 }] })
  await admin.disconnect()
  const created = page.getByRole('row', { name: /setup creates bills/ })
  await created.waitFor()

  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Save' }).click()
  const file = await (await download).path()
  t.equal((await readFile(file)).readUInt32LE(0), 0x0a0d0d0a, 'starts with a pcapng section header')

  await page.getByRole('link', { name: 'Open' }).click()
  await page.getByLabel(/^A pcap or pcapng file/).setInputFiles(file)
  await page.getByRole('button', { name: 'Open capture' }).click()
  await page.waitForURL(/file=/)
  await created.waitFor()
})

t.test('decodes pasted bytes up to the first malformed field', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'inspector/open')
  const bytes = page.getByLabel('Bytes', { exact: true })
  const explain = page.getByRole('button', { name: 'Decode bytes' })
  const fields = page.getByRole('tree', { name: 'Fields' })

  await bytes.fill('000c 0004 00000007 0002 6d65 00 07 6f7264657273 00000001 02 6d 00 00')
  await explain.click()
  await fields.getByRole('treeitem', { name: /^groupId "orders"/ }).waitFor()

  await bytes.fill('000c 0004 00000007 0002 6d65 00 70 6f7264657273')
  await explain.click()
  await fields.getByText('groupId needs 111 bytes, but only 6 remain').waitFor()
})
