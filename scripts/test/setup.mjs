// Prepares a test process: node --import ./scripts/test/setup.mjs test/PATH.test.ts
// If the entry point is a test's source, this compiles it and runs the result in the same process.
import { realpathSync } from 'node:fs'
import { register } from 'node:module'
import { relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { isMainThread } from 'node:worker_threads'

const [, entry] = process.argv
if (isMainThread && entry?.endsWith('.test.ts')) {
  const { compile, outputOf } = await import('./compile.mjs')
  const { buildTap } = await import('./run-tap.mjs')
  const { environmentOf, needsCommand, ownerOf } = await import('./selection.mjs')
  const { describeMissingTool, missingTool } = await import('./tools.mjs')
  const source = realpathSync(entry)
  const file = outputOf(relative('.', source).replaceAll('\\', '/'))
  const part = ownerOf(file)
  const missing = await missingTool(part, false)
  if (missing !== undefined) throw new Error(describeMissingTool(part, missing))
  if (part.sandbox) throw new Error(`This test needs a sandbox. Run it with npm test -- ${entry}`)
  await compile({ withCommand: needsCommand(file) })
  await buildTap()
  // A breakpoint must not cause a timeout.
  Object.assign(process.env, environmentOf(part), { TAP_TIMEOUT: '0' })
  process.execArgv = []
  process.setSourceMapsEnabled(true)
  const data = { from: pathToFileURL(source).href, to: pathToFileURL(file).href }
  register('./redirect-entry.mjs', import.meta.url, { data })
  await import('./exact-strings.mjs')
}
