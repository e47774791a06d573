// node scripts/tap-files.mjs FILE...: runs compiled test files one after the other in one process.
// The tests of a file follow a test with its path, which loads it.
import asyncHooks from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'
import { resolve } from 'node:path'

// tap follows every promise to tell whose an uncaught error is, which costs more than many tests.
// Such an error has a stack that tells.
asyncHooks.createHook = () => ({ enable() {}, disable() {} })
syncBuiltinESMExports()
const files = process.argv.slice(2)
// tap names the tests' folders after the arguments, and a name has a limit.
process.argv.length = 3
const { default: t } = await import('tap')
for (const event of ['uncaughtException', 'unhandledRejection']) {
  process.on(event, (error) => t.threw(error))
}
const timeoutMs = Number(process.env.TAP_TIMEOUT) * 1000

/** Ends what a file has started for all of its tests, before the next one. */
const teardowns = []
const tearDown = async () => {
  for (const end of teardowns.splice(0)) await end()
}
t.teardown(tearDown)
t.teardown = (end) => teardowns.unshift(end)

// After a failure, clients may go on looking for brokers that are gone.
t.on('end', () => {
  if (!t.passing()) process.stdout.write('', () => process.exit(1))
})

for (const file of files) {
  await t.test(file, async () => {
    t.setTimeout(timeoutMs)
    await tearDown()
    await import(resolve(file))
  })
}
