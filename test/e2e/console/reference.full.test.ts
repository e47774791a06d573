// @tools chromium kcat
// @weight 2
// @timeout 900

import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { course } from '../../../src/tools/labs/terminal/index.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

t.after(closeBrowser)

t.test(
  'the reference shows APIs by version, rules, errors, request flows, the glossary and labs',
  async (t) => {
    const broker = await startBroker({ controlPort: 0 })
    t.teardown(() => broker.close())
    const page = await openPage(t, broker.controlUrl!, 'reference')
    const open = async (name: string) => {
      const link = page.getByRole('navigation', { name: 'Reference' }).getByRole('link', { name })
      await link.click()
      await link.and(page.locator('[aria-current]')).waitFor()
    }
    const titles = page.getByRole('main').getByRole('heading', { level: 2 })
    const search = page.getByLabel('Search')

    await page.getByRole('link', { name: 'Produce', exact: true }).waitFor()
    const apis = await titles.getByRole('link').allTextContents()
    await search.fill('9')
    await page.getByText(/ 1 of \d+ APIs/).waitFor()
    await page.getByRole('link', { name: 'OffsetFetch', exact: true }).click()
    await page.getByLabel('Version').selectOption('7')
    await page.getByRole('row', { name: /^requireStable new bool/ }).waitFor()
    await page.getByLabel('Version').selectOption('6')
    await page.getByRole('row', { name: /^requireStable/ }).waitFor({ state: 'detached' })
    await page.getByRole('tree', { name: 'Fields' }).getByText('groupId').waitFor()
    await screenshot(page, 'api')
    await page.getByRole('link', { name: 'Offsets in a transaction' }).click()
    await page.getByText(/ 1 of \d+ rules/).waitFor()
    await search.fill('aborted')
    await page.getByRole('heading', { name: 'Filtering aborted records' }).waitFor()
    await screenshot(page, 'rules')
    await page.getByRole('link', { name: 'Fetch', exact: true }).first().click()
    await page.getByRole('link', { name: 'All APIs' }).click()

    await open('Errors')
    await search.fill('27')
    await page.getByRole('heading', { name: 'REBALANCE_IN_PROGRESS 27' }).waitFor()
    t.equal(await titles.count(), 1)

    await open('Request flows')
    const steps = page.getByRole('listitem').getByRole('link')
    await steps.first().waitFor()
    const stepNames = await steps.allTextContents()
    t.strictSame(
      stepNames.filter((name) => !apis.includes(name)),
      [],
      'each step links to an existing API',
    )

    await open('Glossary')
    await page.getByText('high watermark', { exact: true }).waitFor()
    await open('Labs')
    const labTitles = course.flatMap(({ labs }) => labs.map(({ title }) => title))
    await page.getByRole('heading', { name: labTitles[0]! }).waitFor()
    t.strictSame(await titles.allTextContents(), labTitles)
    await page.getByText('samsa lab keys').waitFor()
  },
)
