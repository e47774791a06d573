import { execFileSync } from 'node:child_process'
import type { Locator, Page } from 'playwright-core'
import type { Test } from '#tap'
import { newPage } from '../console/browser.ts'

/** Builds the site as `npm run playground` does. @returns the `file:` URL of its page */
export const buildSite = (directory: string): string =>
  execFileSync(process.execPath, ['scripts/playground.ts', directory], { encoding: 'utf8' }).trim()

/** Opens the site. A network request, or one that the page's policy blocks, fails the test. */
export async function openSite(t: Test, url: string): Promise<Page> {
  const page = await newPage(t)
  page.context().on('request', (request) => {
    if (!/^(file|blob):/.test(request.url())) t.fail(`Network request: ${request.url()}`)
  })
  page.on('console', (message) => {
    if (message.type() === 'error') t.fail(`Error in the page: ${message.text()}`)
  })
  // Animations take more CPU time than the cluster.
  await page.emulateMedia({ reducedMotion: 'reduce' })
  await page.goto(url)
  return page
}

/** Returns an element's rendered text, in which blocks are separated by white space. */
export async function textOf(element: Locator): Promise<string> {
  await element.waitFor()
  return (await element.allInnerTexts()).join()
}

/** Activates a button with the keyboard. */
export const press = (within: Page | Locator, name: string | RegExp): Promise<void> =>
  within.getByRole('button', { name, exact: true, disabled: false }).press('Enter')

/** Runs the remaining steps of the open lab. @returns `passed`, or the lesson's text */
export async function finishLab(page: Page, firstStep = 1): Promise<string> {
  const lesson = page.locator('.lesson')
  for (let step = firstStep; ; step++) {
    const run = page.locator(`button:text-is("Run step ${step}")`)
    await run.or(page.locator('.onward')).first().waitFor()
    if ((await page.locator('.guide .problem').count()) > 0) return textOf(page.locator('.guide'))
    if ((await lesson.getAttribute('data-status')) === 'passed') return 'passed'
    await run.press('Enter')
  }
}
