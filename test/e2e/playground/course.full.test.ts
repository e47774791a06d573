// @tools chromium firefox
// @weight 2
// @timeout 900

import type { Page } from 'playwright-core'
import { type Test, t } from '#tap'
import { labs } from '../../../src/tools/labs/index.ts'
import { containing } from '../../support/assert-match.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, screenshot } from '../console/browser.ts'
import { buildSite, finishLab, openSite, press, textOf } from './site.ts'

t.after(closeBrowser)
const url = buildSite(t.testdir())

/** Opens a lab, and runs the given number of steps (default: all). */
async function runLab(t: Test, name: string, steps?: number): Promise<Page> {
  const page = await openSite(t, `${url}#/lab/${name}`)
  await page.getByLabel('Speed').selectOption('fast')
  await page.locator('.diagram').waitFor()
  if (steps === undefined) t.equal(await finishLab(page), 'passed')
  else {
    for (let step = 1; step <= steps; step++) await press(page, `Run step ${step}`)
    await page.getByText(`Run step ${steps + 1}`).waitFor()
  }
  return page
}

/** Returns the texts of the events, oldest first. */
const eventsOf = async (page: Page): Promise<string[]> =>
  (await page.locator('.dg-activity li span').allInnerTexts()).reverse()

/** Waits until the arrows have these labels, in alphabetical order. */
const waitForArrows = (page: Page, labels: string) =>
  until(
    async () => (await page.locator('.dg-label').allInnerTexts()).sort().join() === labels,
    `the arrows ${labels}`,
  )

/** For some labs, an element and its text that show the lab's subject at the end. */
const SUBJECTS = [
  ['order', '.dg-earlier', '…'],
  ['durability', '.claim', 'accept the record only in three-copies'],
  ['closest-replica', '.dg-broker', 'rack frankfurt'],
  ['compaction', '.diagram:has(.dg-track .dg-gap)', /prices-0: compaction removed offset/],
  ['retention', '.dg-activity', /the records before offset \d+ were deleted/],
  ['myths', '.dg-map:not(:has(.dg-label.dg-by-client))', 'anna'],
  ['retries', '.dg-activity', 'bank received no response to a Produce request'],
] as const

t.test('every lab passes, shows its subject, and links to the next', async (t) => {
  const page = await openSite(t, `${url}#/course`)
  await page.getByRole('link', { name: labs[0]!.title }).press('Enter')
  await page.getByLabel('Speed').selectOption('fast')
  for (const { name, title } of labs) {
    await page.locator('.lesson h1', { hasText: title }).waitFor()
    const subject = SUBJECTS.find(([lab]) => lab === name)
    if (subject) await page.locator('.diagram').waitFor()
    t.equal(await finishLab(page), 'passed', name)
    if (subject) await page.locator(subject[1], { hasText: subject[2] }).first().waitFor()
    await page.locator('.onward').press('Enter')
  }
  t.ok(SUBJECTS.every(([lab]) => labs.some(({ name }) => name === lab)))
})

t.test('a learner predicts, runs, changes a setting and runs again', async (t) => {
  const lab = labs.find(({ name }) => name === 'keys')!
  const { name, values } = lab.settings![0]!
  const page = await openSite(t, `${url}#/lab/keys`)
  await page.getByLabel('Speed').selectOption('fast')
  let step = 1
  for (; ; step++) {
    await page.getByText(`Run step ${step}`).waitFor()
    if ((await page.locator('.predict').count()) > 0) break
    await press(page, `Run step ${step}`)
  }
  await page.locator('.predict input').first().check()
  t.equal(await finishLab(page, step), 'passed')
  t.match(await textOf(page.locator('.predict label').first()), /You were right|Your prediction/)
  await page.getByLabel(name, { exact: true }).last().selectOption(values[1]!)
  await press(page, 'Run again')
  await page.locator('summary', { hasText: `${name}=${values[1]}` }).waitFor()
  t.equal(page.url(), `${url}#/lab/keys?${new URLSearchParams({ [name]: values[1]! })}`)
  t.equal(await finishLab(page), 'passed')

  await page.goto(`${url}#/lab/keys?${name}=nonsense`)
  t.match(await textOf(page.getByRole('alert')), containing(`${name} must be one of`))
  await page.goto(`${url}#/lab/nonsense`)
  await page.getByText('There is no lab named "nonsense"').waitFor()
})

t.test('a lab survives the Back button, and its URL a reload', async (t) => {
  const page = await openSite(t, url)
  await page.goto(`${url}#/lab/order?partitions=1`)
  await page.getByLabel('Speed').selectOption('fast')
  await press(page, 'Run step 1')
  await page.getByRole('link', { name: 'See it in the Topics view' }).click()
  await page.waitForURL(/#\/topics\/.*lab=order/)
  const groups = page.getByLabel('Views of the cluster').getByRole('link', { name: 'Groups' })
  t.equal(await groups.getAttribute('href'), '#/groups?lab=order%3Fpartitions%3D1')
  await page.goBack()
  await page.locator('.dg-cell').first().waitFor()
  await page.goBack()
  await page.getByText('Add broker').waitFor()
  await page.goForward()
  await page.getByText('Run step 2').waitFor()
  t.equal(await finishLab(page, 2), 'passed')
  await page.goForward()
  await page.reload()
  await page.getByText('Run step 1').waitFor()
  await page.locator('summary', { hasText: 'partitions=1' }).waitFor()
  t.match(page.url(), /#\/topics\//)
  await page.getByText('This lab has a new cluster').waitFor()
  await screenshot(page, 'reloaded-lab')
})

t.test('the diagram shows what a step describes', async (t) => {
  const page = await openSite(t, `${url}#/lab/replication`)
  await page.getByLabel('Speed').selectOption('fast')
  await press(page, 'Run step 1')
  await press(page, 'Run step 2')
  await page.getByText('Run step 3').waitFor()
  await waitForArrows(page, 'Fetch,Fetch,Produce')
  t.notMatch(await textOf(page.getByLabel('Legend')), /tombstone/)

  await page.goto(`${url}#/lab/elections`)
  await press(page, 'Run step 1')
  await page.locator('.dg-controller .dg-leads + small', { hasNotText: /^epoch 1$/ }).waitFor()
  await page.getByText('Run step 2').waitFor()
  t.equal(await page.locator('.dg-controller .dg-leads').count(), 1)
  await press(page, 'Run step 2')
  await press(page, 'Run step 3')
  await page.getByText('Run step 4').waitFor()
  t.match(await textOf(page.locator('.dg-alert')), /a majority is not reachable \(1 of 3\)/)
  t.equal(await page.locator('.dg-controller .dg-leads').count(), 0)
  t.equal(await finishLab(page, 4), 'passed')
  t.match(
    await textOf(page.locator('.caption')),
    containing("forwards a client's CreateTopics request: the controller responded"),
  )
  await page.locator('.dg-alert').waitFor({ state: 'detached' })
})

t.test('a new broker and a reassignment appear in causal order', async (t) => {
  const page = await runLab(t, 'growth')
  await waitForArrows(page, 'AlterPartition,Fetch,Produce')
  t.strictSame(
    (await eventsOf(page)).filter((text) => !text.includes('high watermark')),
    [
      'Broker 2 was started.',
      'The controller unfenced broker 2.',
      'orders-0: a reassignment added broker 2.',
      'orders-0: the ISR changed, broker 2 joined it and broker 0 left it.',
      'orders-0: broker 2 was elected leader in epoch 1.',
      'orders-0: a reassignment removed broker 0.',
    ],
  )
})

t.test('a crashed member is drawn as silent until its session expires', async (t) => {
  const page = await runLab(t, 'heartbeats', 2)
  await page.getByText('no heartbeat for 30 s').waitFor()
  t.match(await textOf(page.locator('.dg-client[data-state=silent]')), /^ben\s+no heartbeat[^,]*$/)
  t.notMatch(await textOf(page.locator('.caption')), /ben/)
  t.match((await eventsOf(page)).join(), /anna.* joined group billing/)
})

t.test('a long partition name keeps its number, and offset lookups are not drawn', async (t) => {
  const page = await runLab(t, 'offsets')
  await waitForArrows(page, 'Fetch,OffsetCommit')
  const chip = page.locator('.dg-broker').getByTitle('__consumer_offsets-1')
  t.equal(await chip.evaluate((each) => each.scrollWidth - each.clientWidth), 0)
})

t.test('a hidden or frozen tab causes no timeout', async (t) => {
  const page = await openSite(t, `${url}#/lab/acks`)
  const setHidden = (isHidden: boolean) =>
    page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true })
      document.dispatchEvent(new Event('visibilitychange'))`)
  await page.locator('.diagram').waitFor()
  const worker = page.workers()[0]!
  await setHidden(true)
  await press(page, 'Run step 1')
  await page.locator('[data-status=running]').waitFor()
  // Both periods exceed the lab's broker session timeout.
  await worker.evaluate('new Promise((resolve) => setTimeout(resolve, 4500))')
  t.equal(await textOf(page.getByRole('timer')), '0.000 s')
  await setHidden(false)
  await page.locator('.caption a').waitFor()
  await worker.evaluate('for (const end = Date.now() + 4500; Date.now() < end; );')
  await page.getByLabel('Speed').selectOption('fast')
  await page.getByText('Run step 2').waitFor()
  t.match(await textOf(page.locator('.dg-partition')), /leader epoch 0\s+ISR 3 of 3/)
  t.equal(await finishLab(page, 2), 'passed')
})
