// @tools chromium firefox
// @weight 2
// @timeout 900

import axe from 'axe-core'
import type { Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { until } from '../../support/until.ts'
import { closeBrowser, screenshot } from '../console/browser.ts'
import { buildSite, openSite, press, textOf } from './site.ts'

t.after(closeBrowser)
const url = buildSite(t.testdir())

/** A key of partition 0. */
const KEY = 'eva'
const logsOf = (page: Page) => page.locator('.dg-partition[aria-label="orders-0"]')
const leaderOf = (page: Page) => logsOf(page).locator('[data-broker]:has(.dg-leads)')
const outcomeOf = (page: Page) => page.locator('form[aria-label="producer-1"] small')

/** Opens a sandbox in which only the test sends records. */
async function openSandbox(t: Test): Promise<Page> {
  const page = await openSite(t, url)
  await page.getByLabel('continuously').uncheck()
  await page.getByLabel('Speed').selectOption('fast')
  await page.getByLabel('Key', { exact: true }).fill(KEY)
  await logsOf(page).getByText('lag 0').waitFor()
  return page
}

/** Steps until a caption matches. @returns the captions */
async function stepUntil(page: Page, last: RegExp): Promise<string[]> {
  const captions: string[] = []
  while (!last.test(captions.at(-1) ?? '')) {
    if (captions.length > 30) throw new Error(`No caption matches ${last}:\n${captions.join('\n')}`)
    const before = await page.innerHTML('.caption')
    await press(page, 'Step')
    await until(async () => (await page.innerHTML('.caption')) !== before, 'the next caption')
    captions.push(await textOf(page.locator('.caption')))
  }
  return captions
}

async function pause(page: Page): Promise<void> {
  await press(page, 'Pause')
  await page.getByRole('button', { name: 'Play' }).waitFor()
}

async function control(page: Page, nodeId: string, action: string): Promise<void> {
  await press(page.locator('.dg-map'), new RegExp(`^(Broker|Controller) ${nodeId}(?!\\d)`))
  await press(page.getByRole('dialog'), action)
}

/** Kills the leader when it has acknowledged a record, and restarts it after the election. */
async function failOver(page: Page, acks: string) {
  const logs = logsOf(page)
  const leader = (await leaderOf(page).getAttribute('data-broker'))!
  await pause(page)
  await page.getByLabel('acks', { exact: true }).selectOption(acks)
  // Otherwise the followers would receive the record at the same time as the producer's acknowledgement.
  if (acks === '1') await control(page, leader, 'Isolate')
  await press(page, 'Send')
  const captions = await stepUntil(page, /producer-1 produces.*appended at offset/)
  const offset = Number(/at offset (\d+)/.exec(captions.at(-1)!)![1])
  await control(page, leader, 'Kill')
  await press(page, 'Play')
  await outcomeOf(page).getByText(`Acknowledged: orders-0, offset ${offset}`).waitFor()
  await logs.locator(`[data-broker]:not([data-broker="${leader}"]) .dg-leads`).waitFor()
  if (acks === '1') await control(page, leader, 'Heal')
  await control(page, leader, 'Start')
  await logs.getByText('ISR 3 of 3').waitFor()
  const ends = (await logs.locator('.dg-end b').allInnerTexts()).map(Number)
  return { offset, ends, captions, truncated: await logs.locator('.dg-truncation').allInnerTexts() }
}

t.test('a leader failure loses an acks=1 record, but not an acks=all record', async (t) => {
  const page = await openSandbox(t)
  const preferred = await leaderOf(page).getAttribute('data-broker')
  const all = await failOver(page, 'all')
  t.match(all.captions.join('\n'), /acks=all: no response yet.*replicates.*: \d+ record.*appended/s)
  t.strictSame(all.ends, Array(3).fill(all.offset + 1))
  t.strictSame(all.truncated, [])

  // The controller restores preferred leaders every 300 s.
  await logsOf(page).locator(`[data-broker="${preferred}"] .dg-leads`).waitFor({ timeout: 120_000 })
  await page.close()

  const one = await failOver(await openSandbox(t), '1')
  t.strictSame(one.ends, Array(3).fill(one.offset))
  t.match(one.truncated.join(), new RegExp(`1 truncated\\s+${one.offset}$`))
})

t.test('without a quorum, a killed leader is shown as down, and events remain', async (t) => {
  const page = await openSandbox(t)
  await press(page, 'Add consumer')
  const joined = page.locator('.dg-activity li', { hasText: 'billing-2 joined group billing' })
  const before = await textOf(joined)
  const leader = (await leaderOf(page).getAttribute('data-broker'))!
  for (const id of ['3000', '3001', '0', '1', '2']) await control(page, id, 'Kill')
  await logsOf(page).getByText('ISR 3 of 3 (3 down)').waitFor()
  t.match(await textOf(logsOf(page).locator(`[data-broker="${leader}"]`)), /leader, down/)
  t.match(await textOf(page.locator('.dg-alert')), /^No active controller.*not replaced/)
  t.equal(await page.locator('.dg-group').count(), 0, 'the coordinator is down')
  t.equal(await textOf(joined), before)
})

t.test('arrows pass beside a second row of clients', async (t) => {
  const page = await openSandbox(t)
  await page.setViewportSize({ width: 1366, height: 768 })
  for (const name of ['Add consumer', 'Add consumer', 'Add group']) await press(page, name)
  for (const name of ['billing-3', 'shipping-1'])
    await page
      .locator('.dg-group .dg-client', { hasText: name })
      .locator('.dg-chip')
      .first()
      .waitFor()
  await pause(page)
  const crossed = `(() => {
    const origin = document.querySelector('.dg-arrows').getBoundingClientRect()
    const points = [...document.querySelectorAll('.dg-line')].flatMap((line) =>
      Array.from({ length: 50 }, (_, at) => line.getPointAtLength(line.getTotalLength() * at / 50)))
    return [...document.querySelectorAll('.dg-client, .dg-group > p')].filter((each) => {
      const { left, right, top, bottom } = each.getBoundingClientRect()
      return points.some(({ x, y }) =>
        x + origin.x > left && x + origin.x < right && y + origin.y > top && y + origin.y < bottom - 1)
    }).map((each) => each.textContent)
  })()`
  t.strictSame(await page.evaluate(crossed), [])

  await press(page, 'Remove billing-3')
  t.equal(await textOf(page.locator('h2:focus')), 'Consumer groups')
})

t.test('a learner changes the clients, the brokers and the topic', async (t) => {
  const page = await openSandbox(t)
  const guide = page.locator('.guide')
  const select = (label: string, value: string) => guide.getByLabel(label).selectOption(value)
  await press(page, 'Add consumer')
  await guide.getByText('Assigned orders-2').waitFor()
  await select('Partitions', '4')
  await guide.getByText('Assigned orders-2, orders-3').waitFor()
  await select('Partitions', '1')
  await guide.getByText('INVALID_PARTITIONS').waitFor()
  t.equal(await guide.getByLabel('Partitions').inputValue(), '4')
  await press(page, 'Remove billing-1')
  await guide.getByText('Assigned orders-0, orders-1, orders-2, orders-3').waitFor()
  await press(page, 'Add group')
  await logsOf(page).getByText('shipping', { exact: true }).waitFor()
  await press(page, 'Remove group shipping')
  await logsOf(page).getByText('shipping', { exact: true }).waitFor({ state: 'detached' })

  await press(page, 'Add broker')
  await press(page, 'Spread replicas')
  await page.locator('[aria-label="orders-3"] [data-broker="3"]').waitFor()
  await select('Replication factor', '4')
  await select('min.insync.replicas', '4')
  await logsOf(page).getByText('ISR 4 of 4, min 4').waitFor()
  await control(page, '3', 'Stop')
  await logsOf(page).getByText('ISR 3 of 4').waitFor()
  await press(page, 'Send')
  await outcomeOf(page).getByText('NOT_ENOUGH_REPLICAS').waitFor()
  await press(page, 'Remove producer-1')
  await select('min.insync.replicas', '2')
  await press(page, 'Add producer')
  await guide.getByText('Received orders-3').waitFor()
  t.strictSame(await page.locator('.problem').allInnerTexts(), [])
})

t.test('a reassignment to a killed broker is drawn as pending', async (t) => {
  const page = await openSandbox(t)
  await press(page, 'Add broker')
  await page.getByText('The controller unfenced broker 3.').waitFor()
  await control(page, '3', 'Kill')
  await press(page, 'Spread replicas')
  const logs = page.locator('.dg-partition[aria-label="orders-1"]')
  await logs.locator('[data-broker="3"]').getByText('adding').waitFor()
  t.match(await textOf(logs), /ISR 3 of 3 \+ 1 adding.*reassigning\s+Broker 0.*removing.*Broker 1/s)
  await screenshot(page, 'reassignment', [1440])
  await page.setViewportSize({ width: 360, height: 800 })
  await press(page, 'Cluster')
  await logs.scrollIntoViewIfNeeded()
  await screenshot(page, 'reassignment', [360])
})

t.test("the console's pages show the playground's cluster", async (t) => {
  const page = await openSite(t, url)
  await page.getByLabel('Speed').selectOption('real')
  const texts = {
    'topics/orders': 'order 1',
    groups: 'billing',
    cluster: '3002',
    'log-files': 'orders',
    clients: 'producer-1',
    'reference/Fetch': 'isolationLevel',
    inspector: 'billing-1',
  }
  for (const [path, text] of Object.entries(texts)) {
    await page.goto(`${url}#/${path}`)
    await page.locator('.view').getByText(text).first().waitFor()
    t.strictSame(await page.locator('.problem').allInnerTexts(), [], path)
  }
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save')])
  t.equal(download.suggestedFilename(), 'samsa.pcapng')
})

t.test('the pages are accessible, and fit a phone', async (t) => {
  const page = await openSite(t, url)
  await page.evaluate(axe.source)
  const views = { 'lab/keys': '.lab-step', course: '.chapters a', sandbox: '.control-card' }
  for (const [path, selector] of Object.entries(views)) {
    await page.goto(`${url}#/${path}`)
    await page.locator(selector).first().waitFor()
    for (const [colorScheme, width] of [
      ['light', 1366],
      ['dark', 360],
    ] as const) {
      await page.emulateMedia({ colorScheme })
      await page.setViewportSize({ width, height: 768 })
      // The console's tests check the diagram.
      const { violations } = await page.evaluate<axe.AxeResults>(
        "axe.run({ exclude: ['.diagram'] }, { preload: false })",
      )
      t.strictSame(
        violations.map(({ id, nodes }) => `${id}: ${nodes[0]!.html}`),
        [],
        path,
      )
      const overflows =
        "[...document.querySelectorAll('html, main, .guide')].some((each) => each.scrollWidth > each.clientWidth)"
      t.equal(await page.evaluate(overflows), false, `${path} at ${width} px`)
    }
  }
})

t.test('the diagram reports an injected fault', async (t) => {
  const page = await openSite(t, url)
  await page.getByRole('link', { name: 'Faults and time' }).click()
  await press(page, 'Fetch responses are delayed by 1 s')
  await page.getByRole('button', { name: 'Stop all' }).waitFor()
  await page.getByRole('link', { name: 'Diagram', exact: true }).click()
  await logsOf(page).waitFor()
  t.match(await textOf(page.locator('.cluster-faults')), /An injected fault is active: delay/)
  await page.setViewportSize({ width: 1280, height: 720 })
  await screenshot(page, 'sandbox-fault', [1280])
})
