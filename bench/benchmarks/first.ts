import { execFile } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import type { Benchmark } from '../support/benchmark.ts'
import { ENVIRONMENT } from '../support/brokers.ts'
import type { Figures } from '../support/report.ts'
import { runRounds } from '../support/rounds.ts'

/** Returns the source of a function that loads samsa, starts a broker and produces a record. */
const measurement = (load: string): string => `async () => {
  const fs = ${load}('node:fs')
  const [startedMs, cpu] = [performance.now(), process.cpuUsage()]
  const broker = await (${load}('samsa')).startBroker()
  await broker.createTopic('orders')
  await broker.topic('orders').produce({ value: 'a' })
  const { user, system } = process.cpuUsage(cpu)
  fs.writeFileSync('result.json', JSON.stringify([performance.now() - startedMs, (user + system) / 1000]))
  await broker.close()
}`

const PROJECT = {
  'package.json': '{}',
  'main.mjs': `(${measurement('await import')})()`,
  'main.cjs': `(${measurement('require')})()`,
  'jest.test.js': `test('start', ${measurement('require')}, 60_000)`,
  'vitest.test.mjs': `test('start', ${measurement('await import')}, 60_000)`,
}

/** Installs the test runners if necessary, and returns the folder of their commands. */
export async function installRunners(): Promise<string> {
  const { missingTool, toolEnvironment } = await import(resolve('scripts/test/tools.ts'))
  const missing = await missingTool(['js-runtimes'], true)
  if (missing !== undefined) throw new Error(`Failed to install ${missing}`)
  return join(toolEnvironment.SAMSA_TEST_RUNTIMES, 'node_modules/.bin')
}

/** Copies the build into a project, because test runners transform a linked package. */
function createProject(folder: string, dist: string): string {
  cpSync(dist, join(folder, 'node_modules/samsa/dist'), { recursive: true })
  cpSync('package.json', join(folder, 'node_modules/samsa/package.json'))
  for (const [name, text] of Object.entries(PROJECT)) writeFileSync(join(folder, name), text)
  return folder
}

async function measure(
  label: string,
  args: readonly string[],
  cwd: string,
  cache: string,
): Promise<Figures> {
  const env = { ...ENVIRONMENT, XDG_CACHE_HOME: join(cwd, cache) }
  await promisify(execFile)(process.execPath, args, { cwd, env })
  const [ms, cpuMs] = JSON.parse(readFileSync(join(cwd, 'result.json'), 'utf8'))
  return { [`${label}, ms`]: ms, [`${label}, ms CPU`]: cpuMs }
}

/** Measures the first `startBroker()` of a process, from loading the package to the first produced record. */
export const firstStart: Benchmark = async (options) => {
  const { builds, directory, only } = options
  const runners = await installRunners()
  const hosts = Object.entries({
    ESM: ['main.mjs'],
    CommonJS: ['main.cjs'],
    Jest: [join(runners, 'jest'), '--no-watchman', '--cacheDirectory=cache', 'jest.test'],
    Vitest: [join(runners, 'vitest'), 'run', '--globals', 'vitest.test'],
  }).filter(([host]) => only === undefined || host === only)
  if (hosts.length === 0)
    throw new Error(`Unknown part ${only}. Expected ESM, CommonJS, Jest or Vitest.`)
  const projects = builds.flatMap(({ name, dist }, index) =>
    dist === undefined ? [] : { name, folder: createProject(join(directory, String(index)), dist) },
  )
  await runRounds(projects, options, async ({ folder }, round) => {
    const figures = {}
    for (const [host, args] of hosts) {
      Object.assign(figures, await measure(host, args, folder, `cache-${host}`))
      if (host !== 'ESM') continue
      Object.assign(
        figures,
        await measure('ESM, empty compile cache', args, folder, `cache-${round}`),
      )
    }
    return figures
  })
}
