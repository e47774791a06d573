// @tools chromium kcat
// @weight 2
// @timeout 900

import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { KAFKA_EXPIRATION } from '../../../src/tools/embedded/options/expiration.ts'
import { closeBrowser, openPage } from './browser.ts'

t.teardown(closeBrowser)

t.test('navigates from a log directory to a single byte', async (t) => {
  const records = Array.from({ length: 9000 }, (_, i) => ({ key: `k${i}`, value: 'x'.repeat(200) }))
  const configs = { 'segment.bytes': 1048576 }
  const broker = await startBroker({
    controlPort: 0,
    config: KAFKA_EXPIRATION,
    seed: { topics: { orders: { configs, records } } },
  })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'log-files')
  await page.getByRole('link', { name: 'orders-0' }).click()
  const segments = page.getByRole('grid', { name: 'Segments' })
  t.match(await segments.getByRole('row').nth(1).textContent(), /^0.*deleted.*retention\.ms/)
  await segments.getByRole('row').nth(1).click()
  const batches = page.getByRole('grid', { name: 'Record batches' })
  await batches.getByRole('row', { name: /0 to 999/ }).waitFor()
  await batches.press('ArrowDown')
  await page.getByText(/Index entries: offset 1999 at position \d+/).waitFor()
  await page.getByText('CRC valid').waitFor()
  await page.getByRole('region', { name: 'Bytes of the batch' }).locator('i').first().click()
  await page.getByText('int64, 8 bytes at 0').waitFor()

  await page.getByRole('tab', { name: 'Files' }).click()
  await page.getByRole('row', { name: /^partition.metadata/ }).click()
  await page
    .getByText(/topic_id: /)
    .first()
    .waitFor()
})
