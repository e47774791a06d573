// @tools chromium
// @weight 2
// @timeout 1800

// Opens every page with delayed responses, with failed ones, and with a broker failed or down. The pages come
// from the navigation, the first link of each list, and the tabs, so a new one is covered.

import type { Page, Request } from 'playwright-core'
import { t } from '#tap'
import { startCluster } from '../../../src/index.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, newPage, screenshot } from './browser.ts'
import { kafkaOf, load, openTransaction, rendered, SEED } from './scene.ts'

t.teardown(closeBrowser)

/** The requests of the page's frame, and not of its content. */
const FRAME = /\/api\/(about|capture)$/
/** A statement that something is absent. */
const ABSENCE =
  /\bNo [a-z]+[^.\n]*|Nothing [^.\n]*|[^.\n]* (does not exist|is empty)|Showing 0 of 0/g
const FAILURE = { error: { code: 'INTERNAL_ERROR', message: 'The test failed this request.' } }

interface View {
  readonly path: string
  /** The paths of the requests for its content. */
  readonly requests: readonly string[]
  /** Its statements of absence with all responses. */
  readonly absences: readonly string[]
}

const config = {
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}
const cluster = await startCluster({ controlPort: 0, config, seed: SEED })
await openTransaction(t, kafkaOf(cluster, 'writer'), 'payments')
const page = await newPage(t)
t.teardown(() => cluster.close())
// With an authorizer, the first URL must have the token.
await page.goto(cluster.consoleUrl!)
await page.locator('header .kafka').waitFor()

const pathOf = (request: Request): string => new URL(request.url()).pathname
const isContent = (request: Request): boolean =>
  request.resourceType() === 'fetch' && !FRAME.test(pathOf(request))
const absences = async (): Promise<string[]> =>
  (await page.locator('main').allInnerTexts()).join().match(ABSENCE) ?? []
const hrefs = async (selector: string): Promise<string[]> => {
  const links = await page.locator(selector).all()
  return Promise.all(
    links.map(async (each) => (await each.getAttribute('href'))!.slice('#/'.length)),
  )
}

/** Opens a page, and waits for all responses except long polls. */
async function open(path: string): Promise<View> {
  const requests = new Set<string>()
  const pending = new Set<Request>()
  const start = (request: Request): void => {
    if (!isContent(request)) return
    requests.add(pathOf(request))
    if (!/waitMs/.test(request.url() + request.postData())) pending.add(request)
  }
  const end = (request: Request): void => void pending.delete(request)
  await page.goto('about:blank')
  page.on('request', start).on('requestfinished', end).on('requestfailed', end)
  await load(page, cluster.controlUrl!, path)
  await page.locator('header .kafka', { hasText: /\d/ }).waitFor()
  await until(async () => {
    await rendered(page)
    await rendered(page)
    return pending.size === 0 && (await page.locator('main .loading').count()) === 0
  })
  page.off('request', start).off('requestfinished', end).off('requestfailed', end)
  return { path, requests: [...requests], absences: await absences() }
}

async function findViews(page: Page): Promise<readonly View[]> {
  await open('')
  const paths = new Set(await hrefs('nav[aria-label="Pages"] a'))
  const views: View[] = []
  for (const path of paths) {
    views.push(await open(path))
    await screenshot(page, `every-${path.replace(/\W/g, '-')}`, [1280])
    if (!path.includes('/')) {
      const items = await hrefs(`main :is([role="grid"], .entries) a[href^="#/${path}/"]`)
      const item = items.find((each) => !each.startsWith(`${path}/_`))
      for (const each of [...(await hrefs('main nav a')), item ?? path]) paths.add(each)
    }
    if (/^[^/]+\/[^/]+\/./.test(path)) continue
    const tabs = page.locator('main > .tabs > [role="tablist"] > [aria-selected="false"]')
    for (const id of await Promise.all((await tabs.all()).map((each) => each.getAttribute('id')))) {
      await page.locator(`[id="${id}"]`).click()
      paths.add(new URL(page.url()).hash.slice('#/'.length))
    }
  }
  return views.filter(({ requests }) => requests.length > 0)
}

const views = await findViews(page)

/** Opens a page while some of its requests get no response, or an error. */
async function openWith(mode: 'delay' | 'fail', path: string, affected: readonly string[]) {
  let isIntercepted = false
  await page.goto('about:blank')
  await page.route(
    ({ pathname }) => affected.includes(pathname),
    async (route) => {
      if (mode === 'fail') await route.fulfill({ status: 500, json: FAILURE }).catch(() => {})
      isIntercepted = true
    },
  )
  await load(page, cluster.controlUrl!, path)
  await until(() => isIntercepted)
  await rendered(page)
}

const newAbsences = async (view: View): Promise<string[]> =>
  (await absences()).filter((each) => !view.absences.includes(each))

t.test('finds the pages, their tabs and their details', async (t) => {
  const paths = views.map(({ path }) => path)
  for (const path of ['clients', 'faults/data', 'groups/billing/rebalances', 'reference/errors'])
    t.ok(paths.includes(path), path)
})

for (const mode of ['delay', 'fail'] as const) {
  t.test(
    `no page shows a response that it ${mode === 'delay' ? 'awaits' : 'failed to get'} as empty`,
    async (t) => {
      const state =
        mode === 'delay' ? page.locator('main .loading') : page.getByText(FAILURE.error.message)
      for (const view of views) {
        const { path, requests } = view
        await openWith(mode, path, requests)
        const isShown = await state
          .first()
          .waitFor({ timeout: 3000 })
          .then(
            () => true,
            () => false,
          )
        t.ok(isShown, `${path} shows its state`)
        t.strictSame(await absences(), [], path)
        await page.unrouteAll({ behavior: 'ignoreErrors' })
        for (const request of requests.slice(1)) {
          await openWith(mode, path, [request])
          t.strictSame(await newAbsences(view), [], `${path} without ${request}`)
          await page.unrouteAll({ behavior: 'ignoreErrors' })
        }
      }
    },
  )
}

t.test('every page works with a failed broker, which can be restarted', async (t) => {
  const coordinator = cluster.leaderOf('__consumer_offsets')!
  const failing = cluster.brokers.find(
    ({ nodeId }) => nodeId !== coordinator.nodeId && nodeId !== 0,
  )!
  const probe = await cluster.createTopic('probe', { partitions: 1, replicas: 3 })
  const fault = cluster.faults.diskFull({ broker: failing.nodeId })
  const produced = probe.produce({ value: 'a' }).catch(() => {})
  await until(() => failing.state === 'failed')
  await produced
  for (const { path } of views) {
    await open(path)
    t.match(await page.locator('header.bar').textContent(), /Broker \d has failed/, path)
    t.strictSame(await page.locator('main .problem[role="alert"]').allInnerTexts(), [], path)
    await screenshot(page, `failed-${path.replace(/\W/g, '-')}`, [1280])
  }
  await fault.stop()
  await open('faults/brokers')
  await page.getByRole('button', { name: `Restart: broker ${failing.nodeId}` }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Restart' }).click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  t.equal(failing.state, 'running')
  await cluster.waitForInSync()
})

t.test('no page shows unavailable data as absent, or a bare error code', async (t) => {
  await cluster.leaderOf('__consumer_offsets')!.stop()
  for (const view of views) {
    await open(view.path)
    t.match(await page.locator('header.bar').textContent(), /Broker \d is stopped/, view.path)
    // These sentences describe the outage, or the clients.
    const claims = (await newAbsences(view)).filter(
      (each) => !/^No (running broker|in-sync|leader|consumer has connected)/.test(each),
    )
    t.strictSame(claims, [], view.path)
    for (const text of await page.locator('main .problem[role="alert"]').allInnerTexts())
      t.match(text, /[a-z]+ [a-z]+ [a-z]+/, `${view.path}: ${text}`)
    await screenshot(page, `down-${view.path.replace(/\W/g, '-')}`, [1280])
  }
})
