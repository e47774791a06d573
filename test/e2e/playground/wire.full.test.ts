// @tools chromium firefox
// @weight 2
// @timeout 900

import axe from 'axe-core'
import type { Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { closeBrowser, screenshot } from '../console/browser.ts'
import { buildSite, finishLab, openSite, press, textOf } from './site.ts'

t.after(closeBrowser)
const url = buildSite(t.testdir())

/** Checks accessibility and overflow in a narrow and a wide window. */
async function checkLayout(t: Test, page: Page, name: string, selector: string): Promise<void> {
  for (const [colorScheme, width] of [
    ['dark', 360],
    ['light', 1366],
  ] as const) {
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize({ width, height: 800 })
    await page
      .locator(selector)
      .first()
      .evaluate((each) => each.scrollIntoView({ block: 'center' }))
    const { violations } = await page.evaluate<axe.AxeResults>(
      "axe.run('.guide', { preload: false })",
    )
    t.strictSame(
      violations.map(({ id, nodes }) => `${id}: ${nodes[0]!.html}`),
      [],
      name,
    )
    const overflows =
      "[...document.querySelectorAll('.guide, dialog, .dump')].some((each) => each.scrollWidth > each.clientWidth)"
    t.equal(await page.evaluate(overflows), false, `${name} at ${width} px`)
    await screenshot(page, name, [width])
  }
}

/** Runs a lab's first step, and opens its request in the editor. */
async function openEditor(t: Test, name: string, query = ''): Promise<Page> {
  const page = await openSite(t, `${url}#/lab/${name}${query}`)
  await page.evaluate(axe.source)
  await page.getByLabel('Speed').selectOption('fast')
  await press(page, 'Run step 1')
  await page.getByText('Run step 2').waitFor()
  await checkLayout(t, page, name, '.dump')
  await press(page, 'Edit and send')
  return page
}

/** Replaces the bytes of the field at an offset, and sends the request. */
async function edit(page: Page, offset: number, hex: string): Promise<void> {
  await page.getByLabel('Bytes of the request').locator(`.bytes [data-at="${offset}"]`).click()
  await page.getByLabel('Hex bytes of').fill(hex)
  await page.keyboard.press('Enter')
}

const waitForResult = (page: Page, hasText: RegExp) =>
  page.locator('dialog [role=status]', { hasText }).waitFor()

async function finish(t: Test, page: Page, name: string): Promise<void> {
  await checkLayout(t, page, `${name}-edited`, 'dialog .main')
  await page.keyboard.press('Escape')
  t.equal(await finishLab(page, 2), 'passed', 'the lab continues')
}

t.test('a learner edits the size with the keyboard', async (t) => {
  const page = await openEditor(t, 'frames')
  await page.getByRole('tree').press('ArrowDown')
  await page.getByLabel('Hex bytes of size').waitFor()
  for (const key of ['Enter', 'End', 'Backspace', 'Enter']) await page.keyboard.press(key)
  t.match(await textOf(page.getByRole('alert')), /two hexadecimal digits/)
  await page.keyboard.type('5\n')
  await waitForResult(page, /waits for more bytes.*size includes itself/)
  await press(page, 'Correct the size')
  await press(page, 'Send')
  await waitForResult(page, /responded without an error/)
  await edit(page, 0, '11 00 00 00')
  await waitForResult(page, /closed the connection.*little-endian/i)
  await finish(t, page, 'frames')
})

t.test('an edited version gets its own response', async (t) => {
  const page = await openEditor(t, 'versions')
  await press(page, 'Send')
  await waitForResult(page, /UNSUPPORTED_VERSION/)
  await edit(page, 7, '0004')
  await page.locator('.reply [role=treeitem]', { hasText: 'errorCode 0' }).waitFor()
  await finish(t, page, 'versions')
})

t.test('a learner edits a field, and then its bytes', async (t) => {
  const page = await openEditor(t, 'compact-types')
  await page.getByRole('tab', { name: 'Fields' }).click()
  await page.getByLabel('name · string').fill('abc')
  await press(page, 'Send Metadata')
  await waitForResult(page, /UNKNOWN_TOPIC_OR_PARTITION/)
  await checkLayout(t, page, 'compact-types-fields', 'dialog .main')
  await page.getByRole('tab', { name: 'Bytes' }).click()
  t.match(await page.getByLabel('Hex bytes of').inputValue(), / 02 04 61 62 63 /)
  await edit(page, 19, '03 61 62 63')
  await waitForResult(page, /closed the connection.*without plus one/)
  await finish(t, page, 'compact-types')
})

t.test(
  'the checksum does not cover the leader epoch, and the lab lists its settings',
  async (t) => {
    const page = await openEditor(t, 'record-batch', '?index.interval.bytes=2048')
    await edit(page, 51, '00 00 00 07')
    await page.locator('.reply [role=treeitem]', { hasText: 'baseOffset 1' }).waitFor()
    await edit(page, 105, '03')
    await waitForResult(page, /CORRUPT_MESSAGE.*zigzag/)
    await finish(t, page, 'record-batch')
    await page.getByText('Non-default base settings').press('Enter')
    const [own, base] = await page.locator('.overrides').allInnerTexts()
    t.equal(own, "index.interval.bytes=2048\nOn topic orders. Kafka's default: 4096")
    t.match(base, /offsets\.topic\.num\.partitions=1\nOn brokers\. Kafka's default: 50/)
    await checkLayout(t, page, 'settings', '.overrides')
  },
)
