// @tools chromium firefox
// @weight 2
// @timeout 900

import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import { labs } from '../../../src/tools/labs/index.ts'
import { MAIN, Samsa, samsa } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, newPage, openPage } from '../console/browser.ts'
import { textInFirefox } from './firefox.ts'
import { finishLab } from './site.ts'

t.after(closeBrowser)
// The test build of the command omits the site, which no other test needs.
const { writePlaygroundAsset } = await import(
  pathToFileURL('scripts/build/playground-site.ts').href
)
await writePlaygroundAsset('.', dirname(MAIN))

const originOf = (command: Samsa): Promise<string> =>
  until(() => /http:\/\/[\w.]+:\d+/.exec(command.stdout)?.[0], 'a URL')

t.test('--output writes a small site with its licences, which runs in Firefox', async (t) => {
  const directory = t.testdir({ profile: {}, lab: {} })
  const { stdout } = await samsa(t, directory, 'playground', '--output', 'site')
  const read = (name: string) => readFileSync(join(directory, 'site', name))
  const bytes = readdirSync(join(directory, 'site')).reduce(
    (sum, name) => sum + gzipSync(read(name)).length,
    0,
  )
  t.ok(bytes < 2_000_000, `${bytes} bytes with gzip`)
  for (const name of ['preact', 'buffer', '@noble/hashes', 'fflate', 'zstddec']) {
    t.match(`${read('THIRD-PARTY-LICENSES.txt')}`, new RegExp(`^${name} \\d`, 'm'))
  }
  const again = await samsa(t, directory, 'playground', '--output', 'site')
  t.match(again.stderr, /already exists: remove it, or choose another directory\n$/)

  const consumed = '//main[.//*[@data-broker] and .//small[starts-with(., "Received orders-")]]'
  t.match(await textInFirefox(join(directory, 'profile'), stdout.trim(), consumed), /ISR 3 of 3/)
  const steps = [1, 2].map((step) => `//button[normalize-space() = "Run step ${step}"]`)
  const lab = `${stdout.trim()}#/lab/long-polling`
  const summary = '//article[@data-status = "passed"]/section[@class = "takeaway"]'
  t.match(
    await textInFirefox(join(directory, 'lab'), lab, summary, steps),
    /A broker holds a Fetch/,
  )
})

t.test('samsa playground serves the site', async (t) => {
  const directory = t.testdir()
  const origin = await originOf(new Samsa(t, directory, ['playground', '--no-browser']))
  const page = await newPage(t)
  // This lab needs WebAssembly, which the server's content security policy must allow.
  await page.goto(`${origin}/#/lab/batching`)
  await page.getByLabel('Speed').selectOption('fast')
  t.equal(await finishLab(page), 'passed')
  const second = await samsa(t, directory, 'playground', '--port', new URL(origin).port)
  t.match(second.stderr, /in use.*\n$/)
})

t.test("the console's list opens a lab that does not touch the broker", async (t) => {
  const args = ['start', '--memory', '--port', '0', '--control-port', '0']
  const origin = await originOf(new Samsa(t, t.testdir(), args))
  const page = await openPage(t, origin, 'reference/labs')
  const link = page.locator('a[href$="/lab/keys"]')
  await link.waitFor()
  t.equal(await page.getByText('Open in the playground').count(), labs.length)
  await link.click()
  await page.getByLabel('Speed').selectOption('fast')
  t.equal(await finishLab(page), 'passed')
  t.strictSame(await (await fetch(`${origin}/topics`)).json(), { topics: [] })
})
