// The body of the entry files that run-tap.ts writes.
import { readFileSync, writeFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import './exact-strings.ts'

const TICKS_PER_SECOND = 100

/** Returns the CPU time of this process and, on Linux, of its descendants that have exited. */
function cpuSeconds() {
  const { user, system } = process.cpuUsage()
  const own = (user + system) / 1e6
  if (process.platform !== 'linux') return own
  const fieldsAfterName = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1).split(' ')
  const [childUser, childSystem] = fieldsAfterName.slice(13, 15).map(Number)
  return own + (childUser + childSystem) / TICKS_PER_SECOND
}

/**
 * Runs compiled test files in sequence in this process. Each file is imported by a marker test
 * that is named after it, and the file's own tests follow the marker.
 *
 * @param {object} options
 * @param {string[]} options.files
 * @param {number} options.timeoutMs time limit for all of them
 * @param {string} options.cpuFile receives the CPU time in seconds at exit
 */
export async function loadFiles({ files, timeoutMs, cpuFile }) {
  process.on('exit', () => writeFileSync(cpuFile, String(cpuSeconds())))
  setTimeout(() => t.timeout(), timeoutMs).unref()

  for (const event of ['uncaughtException', 'unhandledRejection']) {
    process.on(event, (error) => t.threw(error))
  }

  // A file's top-level teardown handlers run before the next file is loaded.
  const handlers = []
  const tearDownFile = async () => {
    for (const handler of handlers.splice(0)) await handler()
  }
  t.teardown(tearDownFile)
  t.teardown = (handler) => handlers.unshift(handler)

  // After a failure, clients may keep the process alive by reconnecting to stopped brokers.
  t.on('end', () => {
    if (!t.passing()) process.stdout.write('', () => process.exit(1))
  })

  for (const file of files) {
    await t.test(file, async () => {
      await tearDownFile()
      await import(pathToFileURL(file).href)
    })
  }
}
