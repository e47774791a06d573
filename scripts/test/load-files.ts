// The main module of a test process. It runs the files of SAMSA_TEST_PROCESS in sequence. Each file is imported by a
// marker test that is named after it, and the file's own tests follow the marker.
import './no-async-hooks.ts'
import { readFileSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { pathToFileURL } from 'node:url'
import { t } from '#tap'
import type { TestProcess } from './processes.ts'

const TICKS_PER_SECOND = 100

/** Returns the CPU time of this process and, on Linux, of its descendants that have exited. */
function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  const own = (user + system) / 1e6
  if (process.platform !== 'linux') return own
  const fieldsAfterName = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ')
  const [childUser, childSystem] = fieldsAfterName.slice(13, 15).map(Number)
  return own + (childUser! + childSystem!) / TICKS_PER_SECOND
}

// They are no arguments, because tap names its temporary folders after those.
const { timeoutSeconds, paths }: TestProcess = JSON.parse(process.env.SAMSA_TEST_PROCESS!)
delete process.env.SAMSA_TEST_PROCESS
process.on('exit', () => process.stdout.write(`# cpu=${cpuSeconds()}\n`))
setTimeout(() => t.timeout(), timeoutSeconds * 1000).unref()

for (const event of ['uncaughtException', 'unhandledRejection']) {
  process.on(event, (error) => t.threw(error))
}

// A file's top-level teardown handlers run before the next file is loaded.
const handlers: (() => unknown)[] = []
async function tearDownFile(): Promise<void> {
  for (const handler of handlers.splice(0)) await handler()
}
t.teardown(tearDownFile)
t.teardown = (handler) => void handlers.unshift(handler)

// After a failure, clients may keep the process alive by reconnecting to stopped brokers.
t.on('end', () => {
  if (!t.passing()) process.stdout.write('', () => process.exit(1))
})

for (const file of paths) {
  await t.test(file, async () => {
    await tearDownFile()
    await import(pathToFileURL(file).href)
    // Other processes of the run can then load the same sources without stripping their types.
    flushCompileCache()
  })
}
