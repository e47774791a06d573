// @tools chromium
// @weight 2
// @timeout 900

// Tries each action of the console in the playground. It works there, or is not offered.

import type { Page } from 'playwright-core'
import { t } from '#tap'
import { ACTIONS } from '../console/actions.ts'
import { closeBrowser } from '../console/browser.ts'
import { rendered, SEED } from '../console/scene.ts'
import { buildSite, openSite } from './site.ts'

t.after(closeBrowser)
const url = buildSite(t.testdir())

/** The actions that need a virtual clock, a single broker or a copy of the data, by their buttons. */
const NOT_OFFERED: Readonly<Record<string, string | RegExp>> = {
  'POST /clock': '+ 10s',
  'POST /restart': 'Restart broker',
  'POST /reset': 'Reset',
  'POST /reset/undo': 'Undo the last reset',
  'POST /snapshots': 'Take a snapshot',
  'POST /snapshots/{id}/restore': /^Restore/,
  'DELETE /snapshots/{id}': /^Delete/,
}
/** The playground has no client that opens a transaction outside a lab. */
const WITHOUT_TARGET = /transactions/
/** Each of these runs directly after the action that creates its target. */
const FOLLOWERS: Readonly<Record<string, readonly string[]>> = {
  'POST /faults': ['DELETE /faults/{id}', 'POST /faults', 'DELETE /faults'],
  'POST /brokers/{id}/pause': ['POST /brokers/{id}/resume'],
  'POST /brokers/{id}/stop': ['POST /brokers/{id}/start'],
  'POST /console/api/cluster/controllers/{nodeId}/kill': [
    'POST /console/api/cluster/controllers/{nodeId}/start',
  ],
}

async function settled(page: Page): Promise<string[]> {
  await rendered(page)
  await page
    .locator('.view :is([aria-busy="true"], .loading)')
    .first()
    .waitFor({ state: 'detached' })
  return page.locator('.problem[role="alert"]').allInnerTexts()
}

async function perform(page: Page, route: string): Promise<string[]> {
  const { path, open } = ACTIONS[route]!
  // The sandbox's own group has members, which prevent a deletion or a reset.
  const isForIdleGroup = /groups\/\{groupId\}(\/reset)?$/.test(route)
  await page.goto(`${url}#/${isForIdleGroup ? 'groups/idle' : path}`)
  await (await open(page)).click()
  return settled(page)
}

async function openSeeded(t: Parameters<typeof openSite>[0]): Promise<Page> {
  const page = await openSite(t, `${url}#/faults/data`)
  page.setDefaultTimeout(30_000)
  await page.getByLabel('continuously').uncheck()
  await page.getByLabel('Speed').selectOption('real')
  const seed = { ...SEED, groups: { idle: SEED.groups.billing } }
  await page.getByLabel('Seed (YAML or JSON)').fill(JSON.stringify(seed))
  await page.getByRole('button', { name: 'Load', exact: true }).click()
  t.strictSame(await settled(page), [], 'the seed')
  return page
}

t.test('the actions that cannot work are not offered', async (t) => {
  const page = await openSeeded(t)
  for (const [route, name] of Object.entries(NOT_OFFERED)) {
    await page.goto(`${url}#/${ACTIONS[route]!.path}`)
    await settled(page)
    t.equal(await page.getByRole('button', { name, exact: true }).count(), 0, route)
    t.notMatch(await page.locator('.view').textContent(), /system clock|samsa start/, route)
  }
})

const followers = Object.values(FOLLOWERS).flat()
for (const route of Object.keys(ACTIONS)) {
  if (route in NOT_OFFERED || WITHOUT_TARGET.test(route)) continue
  if (followers.includes(route) && !(route in FOLLOWERS)) continue
  t.test(route, async (t) => {
    const page = await openSeeded(t)
    for (const each of [route, ...(FOLLOWERS[route] ?? [])])
      t.strictSame(await perform(page, each), [], each)
  })
}
