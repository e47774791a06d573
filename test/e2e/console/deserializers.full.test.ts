// @tools chromium kcat
// @weight 2
// @timeout 900

import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

t.teardown(closeBrowser)

t.test('shows and filters numbers and committed offsets', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  const value = Buffer.alloc(8)
  value.writeBigInt64BE(1767225600000n)
  await (await broker.createTopic('times')).produce({ value }, 'text')
  const page = await openPage(t, broker.controlUrl!, 'topics/times')
  await page.getByRole('row', { name: '00 00 01 9b' }).click()
  t.notMatch(await page.getByRole('article').textContent(), /schema/)
  await page.getByRole('button', { name: 'View options' }).click()
  await page.getByLabel('Value deserializer').selectOption('Long')
  await page.getByRole('article').getByText('1767225600000').waitFor()
  await page.getByRole('row', { name: 'invalid Long text' }).waitFor()
  await screenshot(page, 'long')
  await page.getByPlaceholder('Filter records').fill('17672256')
  await page.getByText('Found 1 in 2 offsets').waitFor()

  await broker.group('billing').commit({ times: 2 })
  const offsets = await openPage(t, broker.controlUrl!, 'topics/__consumer_offsets')
  const commit = offsets.getByRole('row', {
    name: '{"group":"billing","topic":"times","partition":0}',
  })
  t.match(await commit.textContent(), /\{"offset":2,/)
  await commit.click()
  await offsets.getByRole('button', { name: 'OffsetCommitValue' }).waitFor()
  await screenshot(offsets, 'consumer-offsets')
})
