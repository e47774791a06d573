// Prepares a test process: node --import ./scripts/test/setup.ts test/PATH.test.ts
// If the entry point is a test's source, this compiles it and runs the result in the same process.
import { realpathSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { isMainThread } from 'node:worker_threads'

const [, entry] = process.argv
if (isMainThread && entry?.endsWith('.test.ts')) {
  const { compile, outputOf } = await import('./compile.ts')
  const { buildTap } = await import('./run-tap.ts')
  const { environmentOf, needsCommand, ownerOf } = await import('./selection.ts')
  const { describeMissingTool, missingTool } = await import('./tools.ts')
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
  const [from, to] = [source, file].map((path) => pathToFileURL(path).href)
  registerHooks({
    resolve: (specifier, context, next) => next(specifier === from ? to : specifier, context),
  })
  await import('./exact-strings.ts')
}
