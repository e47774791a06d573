// @tools chromium kcat
// @weight 2
// @timeout 900

import { readFile } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { EVENTS, writeEvents } from '../../support/clients/event-times.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, newPage, screenshot } from './browser.ts'

t.after(closeBrowser)

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()

async function start(t: Test, path: string) {
  const topics = { t: { partitions: 2, configs: { 'retention.ms': '-1' } }, copy: {} }
  const seed = { topics, groups: { g: { offsets: { t: 0 } } } }
  const broker = await startBroker({ controlPort: 0, seed })
  t.teardown(() => broker.close())
  await writeEvents(broker.bootstrapServers, 't', EVENTS)
  const page = await newPage(t, 'Asia/Seoul')
  await page.goto(`${broker.controlUrl}/console/#/${path}`)
  return { broker, page }
}

const waitForValues = (page: Page, values: string) =>
  until(async () => {
    const rows = await page.getByRole('row').allTextContents()
    return rows.join().match(/m\d+/g)?.join(' ') === values
  })

async function exportedValues(page: Page): Promise<string | undefined> {
  await click(page, 'Export')
  const download = page.waitForEvent('download')
  await click(page, 'Save as JSONL')
  const text = await readFile(await (await download).path(), 'utf8')
  return text
    .match(/(?<="value":")m\d+/g)
    ?.sort()
    .join(' ')
}

t.test('a time and a range survive a reload, and apply to Export and Resend', async (t) => {
  const { broker, page } = await start(t, 'topics/t')
  await page.getByLabel('Offset or time').fill('2026-01-15 19:25')
  await click(page, 'Go')
  await page.waitForURL(/from=/)
  await page.reload()
  await waitForValues(page, 'm30 m5 m35 m20 m50')
  await page.getByText('2026-01-15 19:30:00.000+09:00').waitFor()
  await screenshot(page, 'time-position')
  t.equal(await exportedValues(page), 'm20 m30 m35 m5 m50')
  await page.getByText(/includes 2 records older than the start time/).waitFor()
  await page.keyboard.press('Escape')
  await page.getByLabel('End time').fill('2026-01-15 19:00')
  await click(page, 'Go')
  await page.getByText('The end time is before the start time').waitFor()

  await page.getByLabel('End time').fill('2026-01-15 19:50')
  await click(page, 'Go')
  await page.waitForURL(/until=/)
  await page.reload()
  await waitForValues(page, 'm30 m35')
  await screenshot(page, 'time-range')
  t.equal(await exportedValues(page), 'm30 m35')
  await click(page, 'Resend matches')
  await page.getByLabel('Target topic').fill('copy')
  await screenshot(page, 'time-resend')
  await click(page, 'Resend 2 records')
  await click(page, 'Done')
  t.equal(await broker.topic('copy').count(), 2)

  await click(page, 'Clear time range')
  await page.waitForURL(/\?time=\d+$/)
  t.equal(await exportedValues(page), 'm0 m10 m20 m30 m35 m5 m50')
})

t.test("a reset's preview shows the next records", async (t) => {
  const { page } = await start(t, 'groups/g')
  await click(page, 'Reset offsets')
  await page.getByLabel('Reset to').selectOption('Timestamp')
  await page.getByLabel('Time', { exact: true }).fill('2026-01-15T19:25')
  await click(page, 'Preview changes')
  await page.getByRole('row', { name: 't-0 0 5 2026-01-15 19:30:00.000+09:00' }).waitFor()
  await screenshot(page, 'time-reset')
  t.match(await page.getByRole('dialog').textContent(), /local, currently UTC\+09:00/)
})

t.test('scrolls through partitions whose timestamps are equal', async (t) => {
  const { broker, page } = await start(t, 'topics')
  const records = Array.from({ length: 12_000 }, (_, i) => ({ partition: i % 3, value: `${i}` }))
  await broker.seed({ topics: { equal: { partitions: 3, records } } })
  const response = await page.request.post(
    `${broker.controlUrl}/console/api/topics/equal/messages`,
    {
      data: { at: { part: 0.25 }, direction: 'after', max: 1 },
    },
  )
  t.strictSame((await response.json()).before, { 0: 1000, 1: 1000, 2: 1000 })
})
