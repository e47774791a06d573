import { type Browser, chromium, type Page } from 'playwright-core'
import type { Teardown } from '../../support/teardown.ts'

const EXECUTABLE = process.env.SAMSA_TEST_CHROMIUM ?? '/usr/bin/chromium'
const DISABLED_FEATURES = [
  // Each context would render the address bar's popups, which costs as much as the page under test.
  'WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup',
  // Playwright disables these, but only the last list counts.
  'AvoidUnnecessaryBeforeUnloadCheckSync,DestroyProfileOnBrowserClose,PaintHolding,HttpsUpgrades',
  'HttpsFirstBalancedModeAutoEnable,LensOverlay,MediaRouter,OptimizationHints,AimEnabled',
  'NetworkTimeServiceQuerying,PreconnectToSearch',
]
const ARGS = [
  `--disable-features=${DISABLED_FEATURES}`,
  // Chromium's sandbox does not work as root.
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
]
const SIZE = { width: 1280, height: 800 }
const TIMEOUT_MS = 60_000

let browser: Promise<Browser> | undefined

interface Test extends Teardown {
  fail(message: string): unknown
}

/**
 * Opens the console in a new Chromium tab. An uncaught error in the page fails the test.
 *
 * @param controlUrl the broker's control URL
 * @param path for example `groups/billing`
 */
export async function openPage(t: Test, controlUrl: string, path = ''): Promise<Page> {
  const page = await newPage(t)
  await page.goto(`${controlUrl}/console/#/${path}`)
  return page
}

/** Opens an empty tab. */
export async function newPage(t: Test, timezoneId?: string): Promise<Page> {
  browser ??= chromium.launch({ executablePath: EXECUTABLE, args: ARGS })
  const context = await (await browser).newContext({ viewport: SIZE, timezoneId })
  t.teardown(() => context.close())
  const page = await context.newPage()
  page.setDefaultTimeout(TIMEOUT_MS)
  page.on('pageerror', (error) => t.fail(`Uncaught error in the page: ${error.stack}`))
  return page
}

/** Saves screenshots at several widths, if `SAMSA_TEST_SCREENSHOTS` names a directory. */
export async function screenshot(
  page: Page,
  name: string,
  widths = [360, SIZE.width],
): Promise<void> {
  const directory = process.env.SAMSA_TEST_SCREENSHOTS
  if (directory === undefined) return
  for (const width of widths) {
    await page.setViewportSize({ height: page.viewportSize()!.height, width })
    await page.screenshot({ path: `${directory}/${name}-${width}.png` })
  }
}

/** Call once, after all tests in a file. */
export async function closeBrowser(): Promise<void> {
  await (await browser)?.close()
  browser = undefined
}
