// @tools chromium
// @weight 2
// @timeout 900

// Runs every action with a lost response, with a double click after a flood of records, with an early close, and with a target that changes under its dialog.

import { readdirSync, readFileSync } from 'node:fs'
import type { Locator, Page, Request } from 'playwright-core'
import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../src/index.ts'
import { consoleRoutes } from '../../../src/tools/console/server/console-handler.ts'
import type { ProblemMonitor } from '../../../src/tools/diagnostics/diagnosis/report/monitor.ts'
import { controlRoutes } from '../../../src/tools/embedded/control/control-handler.ts'
import { withPrefix } from '../../../src/tools/http/route.ts'
import { until } from '../../support/until.ts'
import { ACTIONS, type Action, QUERIES } from './actions.ts'
import { closeBrowser, newPage } from './browser.ts'
import { load, rendered, SEED } from './scene.ts'

t.teardown(closeBrowser)

const WEB = 'src/tools/console/web'
const CHANGED = /has changed|since the dialog opened|has active members|is not in group/
const SHOWN = { timeout: 60_000 }

const nameOf = ({ method, path }: { method: string; path: string }): string => `${method} ${path}`
const patternOf = (route: string): RegExp => new RegExp(`^${route.replace(/\{\w+\}/g, '[^/]+')}$`)

t.test('covers each route with which a page can change something', async (t) => {
  const source = readdirSync(WEB, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => readFileSync(`${WEB}/${name}`, 'utf8'))
    .join()
  // A page names a route of the control API in one string, or a broker's action after the broker's path.
  const text = source
    .replace(/`\$\{at\}\//g, '`/brokers/{}/')
    .replace(/\$\{[\w.]+\}/g, '{}')
    .replace('/reset?checkFaults=false', '/reset')
  const isUsed = ({ path }: { path: string }): boolean =>
    new RegExp(`['\`]${path.replace(/\{\w+\}/g, '\\{\\}')}['\`]`).test(text)
  const routes = [
    ...withPrefix('/console/api', consoleRoutes({} as ProblemMonitor)).map(nameOf),
    ...controlRoutes().filter(isUsed).map(nameOf),
  ]
  // The pages only read these paths.
  const unused = ['POST /topics', 'POST /brokers']
  t.strictSame(
    routes.filter((name) => !name.startsWith('GET') && !unused.includes(name)).sort(),
    [...Object.keys(ACTIONS), ...QUERIES].sort(),
  )
})

async function start(t: Test, { path, needsCluster, setUp, prepare, open }: Action) {
  const clock = path === 'faults/time' ? 'virtual' : 'system'
  const options = { controlPort: 0, seed: SEED, clock } as const
  const broker = needsCluster ? await startCluster({ controlPort: 0 }) : await startBroker(options)
  // No client fires the faults that the actions add.
  t.teardown(() => broker.faults.clear().then(() => broker.close()))
  const page = await newPage(t)
  page.setDefaultTimeout(20_000)
  await setUp?.({ t, page, broker })
  const change = await prepare?.({ t, page, broker })
  await load(page, broker.controlUrl!, path)
  return { broker, page, change, send: await open(page) }
}

const isShown = (text: Locator): Promise<boolean> =>
  text
    .first()
    .waitFor(SHOWN)
    .then(
      () => true,
      () => false,
    )

/** Holds the requests of an action until `release` is called. */
async function hold(page: Page, isAction: (request: Request) => boolean) {
  const { promise: released, resolve: release } = Promise.withResolvers<void>()
  const requests: Request[] = []
  await page.route('**/*', async (each) => {
    if (isAction(each.request())) {
      requests.push(each.request())
      await released
    }
    await each.fallback()
  })
  return { requests, release }
}

async function floodAndClickTwice(
  t: Test,
  action: Action,
  isAction: (request: Request) => boolean,
) {
  const { broker, page, send } = await start(t, action)
  if (!action.needsCluster) {
    const dialogs = await page.getByRole('dialog').count()
    await broker
      .topic('orders')
      .produce(...Array.from({ length: 3000 }, () => ({ value: 'flood' })))
    await page.waitForResponse(/api\/about/)
    await rendered(page)
    t.equal(await page.getByRole('dialog').count(), dialogs, 'a flood closes no dialog')
  }
  const { requests, release } = await hold(page, isAction)
  await send.dblclick()
  await until(() => requests.length > 0)
  await rendered(page)
  t.equal(requests.length, 1, 'while it runs')
  release()
  await (await requests[0]!.response())!.finished()
  await rendered(page)
  await page.locator('[aria-busy="true"]').waitFor({ state: 'detached' })
  const changes: string[] = []
  page.on('request', (each) => {
    const name = nameOf({ method: each.method(), path: new URL(each.url()).pathname })
    if (Object.keys(ACTIONS).some((route) => patternOf(route).test(name))) changes.push(name)
  })
  await page.mouse.down({ clickCount: 2 })
  await page.mouse.up({ clickCount: 2 })
  await rendered(page)
  t.strictSame(changes, [], 'after it has ended')
}

async function closeMidway(t: Test, action: Action, isAction: (request: Request) => boolean) {
  const { page, send } = await start(t, action)
  const { requests, release } = await hold(page, isAction)
  await send.click()
  await until(() => requests.length > 0)
  if (await page.getByRole('dialog').isVisible()) await page.keyboard.press('Escape')
  else await page.getByRole('link', { name: 'Reference', exact: true }).click()
  const notice = page.locator('.notice')
  await notice.getByText('Waiting for the result').waitFor()
  release()
  await notice.getByText('Waiting for the result').waitFor({ state: 'detached' })
  t.match(
    await notice.textContent(),
    /has completed|was stopped|Resent \d|Produced \d|Nothing to undo/,
  )
  t.equal(requests.length, 1)
  await notice.getByRole('button', { name: 'Dismiss' }).click()
  await notice.waitFor({ state: 'detached' })
}

for (const [route, action] of Object.entries(ACTIONS)) {
  const isAction = (request: Request): boolean =>
    patternOf(route).test(
      nameOf({ method: request.method(), path: new URL(request.url()).pathname }),
    ) && !request.postData()?.includes('"dryRun":true')

  t.test(route, async (t) => {
    await t.test('reports that it may have happened after a lost response', async (t) => {
      const { page, send } = await start(t, action)
      await page.route('**/*', async (each) => {
        if (!isAction(each.request())) return each.fallback()
        await each.fetch()
        await each.abort()
      })
      await send.click()
      t.ok(await isShown(page.getByRole('alert').filter({ hasText: /may have/ })))
    })
    await t.test('runs once after a double click', (t) => floodAndClickTwice(t, action, isAction))
    await t.test('reports its result after the user has closed it', (t) =>
      closeMidway(t, action, isAction),
    )
    if (action.prepare === undefined) return
    for (const isPolling of [true, false]) {
      await t.test(
        `changes no other target, ${isPolling ? 'after' : 'before'} the next poll`,
        async (t) => {
          const { page, change, send } = await start(t, action)
          const isPoll = (request: Request): boolean =>
            request.method() === 'GET' &&
            new URL(request.url()).pathname.endsWith(action.path.split('/', 2).join('/'))
          let release = (): void => {}
          const released = new Promise<void>((resolve) => {
            release = resolve
          })
          await page.route('**/*', async (each) => {
            if (isPoll(each.request())) await released
            await each.fallback()
          })
          const stateOf = await change!()
          const before = await stateOf()
          if (isPolling) {
            const polled = page.waitForResponse((each) => isPoll(each.request()))
            release()
            await (await polled).finished()
            await rendered(page)
          }
          if (await send.isEnabled()) await send.click({ force: true })
          t.ok(
            await isShown(page.getByRole('dialog').getByRole('alert').filter({ hasText: CHANGED })),
          )
          t.strictSame(await stateOf(), before)
        },
      )
    }
  })
}
