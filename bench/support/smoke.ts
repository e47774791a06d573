import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Benchmark } from './benchmark.ts'
import { buildsOf, startersOf } from './brokers.ts'
import { clusterStarters } from './clusters.ts'
import { Report } from './report.ts'

/** Far longer than any benchmark takes on a slow machine. */
const SMOKE_TIMEOUT_MS = 300_000
/** Smoke runs mostly wait for brokers to start or fail over. */
const CONCURRENCY = 3

/** Runs a benchmark with samsa alone and minimal load. Throws if it is broken. */
async function runMinimal(benchmark: Benchmark, directory: string): Promise<void> {
  mkdirSync(directory)
  const report = new Report()
  const options = {
    directory,
    report,
    rounds: 1,
    seconds: 0.6,
    gigabytes: 0.02,
    amount: (_: number, minimal: number) => minimal,
    builds: buildsOf(),
    starters: startersOf(buildsOf()).slice(0, 1),
    clusters: clusterStarters().slice(0, 1),
  }
  let timer: NodeJS.Timeout | undefined
  const hanging = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new Error(`Timed out after ${SMOKE_TIMEOUT_MS} ms`)),
      SMOKE_TIMEOUT_MS,
    )
  })
  await Promise.race([benchmark(options), hanging])
  clearTimeout(timer)
  if (report.isEmpty) throw new Error('The benchmark reported no measurements')
}

/** Reports whether each benchmark works, and returns the exit code. */
export async function smoke(benchmarks: Readonly<Record<string, Benchmark>>): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-bench-'))
  const waiting = Object.entries(benchmarks)
  let broken = 0
  const work = async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [name, benchmark] = next
      const startedMs = performance.now()
      const outcome = await runMinimal(benchmark, join(directory, name)).then(
        () => 'works',
        (error: Error) => {
          broken++
          return `is broken: ${error.stack}`
        },
      )
      const seconds = (performance.now() - startedMs) / 1000
      console.log(`${name} ${outcome} (${seconds.toFixed(1)} s)`)
    }
  }
  try {
    await Promise.all(Array.from({ length: CONCURRENCY }, work))
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
  return broken === 0 ? 0 : 1
}
