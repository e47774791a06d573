import { mkdtempSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { BenchmarkOptions } from './benchmark.ts'
import { DIST, EARLIER } from './brokers.ts'
import { residentBytes } from './process-stats.ts'
import { RegistryBroker } from './registry-broker.ts'

const ROUNDS = 9
const IDLE_MS = 500
const PLAIN = ['--memory', '--no-console']
const WITH_REGISTRY = [...PLAIN, '--schema-registry=0']

/** Measures the cost of an unused schema registry. */
export async function registryStart(options: BenchmarkOptions): Promise<void> {
  const { directory, amount, report, earlier } = options
  const contenders = [
    { name: 'with registry', options: WITH_REGISTRY, dist: DIST },
    { name: 'without registry', options: PLAIN, dist: DIST },
    ...(earlier === undefined ? [] : [{ name: EARLIER, options: PLAIN, dist: earlier }]),
  ]
  for (const { name, options, dist } of contenders) {
    report.add(name, await loaded(directory, options, dist))
  }
  for (let round = 0; round < amount(ROUNDS, 1); round++) {
    for (const { name, options, dist } of round % 2 ? contenders : [...contenders].reverse()) {
      const broker = await RegistryBroker.start(options, { dist })
      const cpuMs = threadsCpuMs(broker.pid)
      await new Promise((resolve) => setTimeout(resolve, amount(IDLE_MS, 0)))
      const resident = residentBytes(broker.pid) / 1e6
      await broker.stop()
      report.add(name, { 'start, ms CPU': cpuMs, 'idle, MB resident': resident })
    }
  }
}

/** Measures the package files that are loaded at startup. */
async function loaded(directory: string, options: readonly string[], dist: string) {
  const coverage = mkdtempSync(join(directory, 'coverage-'))
  const broker = await RegistryBroker.start(options, { dist, env: { NODE_V8_COVERAGE: coverage } })
  await broker.stop()
  const files = new Set<string>()
  for (const name of readdirSync(coverage)) {
    const { result } = JSON.parse(readFileSync(join(coverage, name), 'utf8'))
    for (const { url } of result) if (url.startsWith('file:')) files.add(fileURLToPath(url))
  }
  const bytes = [...files].reduce((sum, file) => sum + statSync(file).size, 0)
  return { 'files loaded': files.size, 'kB loaded': bytes / 1000 }
}

/** CPU time of all live threads in ms, with finer resolution than `/proc/PID/stat` (Linux). */
function threadsCpuMs(pid: number): number {
  const tasks = `/proc/${pid}/task`
  const times = readdirSync(tasks).map((id) => {
    return Number(readFileSync(join(tasks, id, 'schedstat'), 'utf8').split(' ')[0])
  })
  return times.reduce((sum, time) => sum + time, 0) / 1e6
}
