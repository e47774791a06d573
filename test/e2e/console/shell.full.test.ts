// @tools chromium kcat
// @weight 2
// @timeout 900

import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { closeBrowser, newPage, openPage } from './browser.ts'
import { hasFocus, tabTo } from './keys.ts'
import { listTopics } from './list-topics.ts'

t.after(closeBrowser)

/** Returns a script that makes the page see its tab as hidden or visible. */
const hidden = (isHidden: boolean): string =>
  `Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true })`

t.test('the keyboard reaches a byte from the first page and operates a dialog', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!)
  const { keyboard } = page
  await tabTo(page, page.getByRole('link', { name: 'Inspector' }))
  await keyboard.press('Enter')
  await page.getByRole('heading', { name: 'No requests captured yet' }).waitFor()
  await listTopics(broker, 'setup')

  await tabTo(page, page.getByRole('grid', { name: 'Requests' }))
  await keyboard.press('Home')
  await page
    .getByRole('region', { name: 'Details' })
    .getByText(/^setup /)
    .waitFor()
  const fields = page.getByRole('tree', { name: 'Fields' })
  await tabTo(page, fields)
  await keyboard.press('Home')
  await keyboard.press('ArrowLeft')
  t.equal(await fields.getByRole('treeitem', { name: 'correlationId' }).count(), 0)
  await keyboard.press('ArrowRight')
  await keyboard.press('ArrowDown')
  await page.getByText('int32, 4 bytes at 0').waitFor()
  await tabTo(page, page.getByRole('region', { name: 'Bytes of the response' }))
  await keyboard.press('ArrowDown')
  await page.getByText('int32, 4 bytes at 0').waitFor({ state: 'detached' })

  await page.goto(`${broker.controlUrl}/console/#/topics`)
  const button = page.getByRole('button', { name: 'New topic' })
  await tabTo(page, button)
  await keyboard.press('Enter')
  const dialog = page.getByRole('dialog')
  await dialog.waitFor()
  await keyboard.press('Escape')
  await dialog.waitFor({ state: 'detached' })
  t.ok(await hasFocus(button), 'closing a dialog restores focus')
  await keyboard.press('Enter')
  await tabTo(page, dialog.getByLabel('Name'))
  await keyboard.type('orders')
  await keyboard.press('Enter')
  await page.getByRole('heading', { name: 'No records' }).waitFor()
})

t.test('reports a lost broker and reloads when it returns', async (t) => {
  const first = await startBroker({ controlPort: 0 })
  t.teardown(() => first.close())
  const url = first.controlUrl!
  const page = await openPage(t, url, 'inspector')
  await page.getByRole('heading', { name: 'No requests captured yet' }).waitFor()
  await listTopics(first, 'early', 20)
  const early = page.getByRole('row', { name: /^.*early / })
  await early.first().waitFor()
  await first.close()
  await page.getByRole('alert').getByText('Cannot reach samsa').waitFor()
  t.ok((await early.count()) > 0, 'existing rows stay visible')

  const second = await startBroker({ controlPort: Number(new URL(url).port) })
  t.teardown(() => second.close())
  await page.getByRole('heading', { name: 'No requests captured yet' }).waitFor()
  await listTopics(second, 'late')
  await page.getByRole('row', { name: /late / }).first().waitFor()
  t.equal(await early.count(), 0)
  t.equal(await page.getByRole('alert').count(), 0)
})

t.test('a background tab loads its page when it becomes visible', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  const page = await openPage(t, broker.controlUrl!, 'reference/terms')
  await page.getByText('high watermark', { exact: true }).waitFor()
  await page.addInitScript({ content: hidden(true) })
  await page.reload()
  await page.getByRole('link', { name: 'Reference' }).waitFor()
  t.equal(await page.getByText('high watermark', { exact: true }).count(), 0)
  await page.evaluate(`${hidden(false)}; document.dispatchEvent(new Event('visibilitychange'))`)
  await page.getByText('high watermark', { exact: true }).waitFor()
})

t.test('follows a navigation between the first render and the first frame', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  const page = await newPage(t)
  await page.addInitScript({
    content: `new MutationObserver((_, observer) => {
      if (document.querySelector('nav') === null) return
      observer.disconnect()
      location.hash = '#/reference/terms'
    }).observe(document, { childList: true, subtree: true })`,
  })
  await page.goto(`${broker.consoleUrl}#/topics`)
  await page.locator('main > *').first().waitFor()
  t.equal(await page.locator('nav [aria-current=page]').first().textContent(), 'Reference')
})
