// @tools chromium firefox
// @weight 2
// @timeout 900

// Leaves a view of the playground, and returns to it.

import { t } from '#tap'
import { until } from '../../support/until.ts'
import { closeBrowser, screenshot } from '../console/browser.ts'
import { buildSite, finishLab, openSite, press, textOf } from './site.ts'

t.after(closeBrowser)
const url = buildSite(t.testdir())

t.test('the sandbox retains its state and its events', async (t) => {
  const page = await openSite(t, url)
  const seconds = async () => Number.parseFloat(await textOf(page.getByRole('timer')))
  await page.getByLabel('continuously').uncheck()
  await page.getByLabel('Speed').selectOption('fast')
  const consumer = page.locator('fieldset[aria-label="billing"]')
  await consumer.getByText(/Received|Assigned/).waitFor()
  await press(page.locator('.dg-map'), /^Broker 1(?!\d)/)
  await press(page.getByRole('dialog'), 'Kill')
  const diagram = page.locator('.diagram')
  const event = diagram.getByText(/Broker 1 was killed/i).first()
  await event.waitFor()
  await page.getByRole('link', { name: 'Reference', exact: true }).click()
  const leftAt = await seconds()
  await until(async () => (await seconds()) > leftAt + 100, 'the clock', 120_000)
  await page.getByRole('link', { name: 'Diagram', exact: true }).click()
  await event.waitFor()
  t.notMatch(await textOf(consumer), /ECONNREFUSED/)

  await page.goto(`${url}#/lab/no-key`)
  await page.getByRole('button', { name: 'Run step 1' }).waitFor()
  await page.goBack()
  await event.waitFor()
  t.ok((await seconds()) > leftAt + 100)
})

t.test("a lab's clock stops again after a visit to a page of the console", async (t) => {
  const page = await openSite(t, `${url}#/lab/assignors`)
  await page.getByLabel('Speed').selectOption('fast')
  t.equal(await finishLab(page), 'passed')
  await page.locator('.dg-partition[aria-label="clicks-8"]').waitFor()
  t.equal(await page.locator('.dg-partition[aria-label^="clicks"]').count(), 9)
  await page.getByRole('link', { name: 'Topics', exact: true }).click()
  await page.getByRole('button', { name: 'Pause' }).waitFor()
  await page.getByRole('link', { name: 'Diagram', exact: true }).click()
  await page.getByRole('button', { name: 'Play' }).waitFor()
})

t.test(
  'a lab shows the routine request that it teaches, and retains its predictions',
  async (t) => {
    const page = await openSite(t, `${url}#/lab/long-polling`)
    await page.getByRole('radio').first().check()
    await press(page, 'Run step 1')
    await page.getByRole('button', { name: 'Run step 2' }).waitFor()
    t.match(await textOf(page.locator('.caption')), /pager fetches/)
    await page.getByRole('tab', { name: 'Requests' }).click()
    await page
      .locator('.dg-activity')
      .getByText(/pager fetches/)
      .first()
      .waitFor()
    await screenshot(page, 'long-polling', [1280])
    await page.getByRole('link', { name: 'Sandbox' }).click()
    await page.locator('.control-card').first().waitFor()
    await page.goBack()
    await page.getByText('Your prediction').waitFor()
  },
)
