import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import t, { type Test } from 'tap'
import { addCounts } from '../cluster/counters.js'
import { FIRST_CAREFUL_SEED } from '../cluster/operator/careful-simulation.js'
import { FIRST_OPERATOR_SEED } from '../cluster/operator/operator-simulation.js'
import type { SeedResult } from './cluster-seeds.js'

/** Set `SOAK_SEEDS=from-to` to run other seeds. */
const chosen = process.env.SOAK_SEEDS?.split('-').map(Number)
const RANGES = chosen
  ? [chosen]
  : [
      [1, 2_000],
      [FIRST_OPERATOR_SEED + 101, FIRST_OPERATOR_SEED + 600],
      [FIRST_CAREFUL_SEED + 101, FIRST_CAREFUL_SEED + 400],
    ]
const PROGRESS_INTERVAL = 100

for (const [from = 1, to = 2_000] of RANGES) {
  t.test(`clusters, seeds ${from} to ${to}`, (t) => simulateRange(t, from, to))
}

async function simulateRange(t: Test, from: number, to: number): Promise<void> {
  const failures: string[] = []
  const totals: Record<string, number> = {}
  let done = 0
  const step = availableParallelism()
  const simulate = async (first: number): Promise<void> => {
    const workerData = { from: first, to, step }
    const worker = new Worker(new URL('./cluster-seeds.js', import.meta.url), { workerData })
    worker.on('message', (result: SeedResult) => {
      if ('failure' in result) failures.push(result.failure)
      else addCounts(totals, result.counts)
      if (++done % PROGRESS_INTERVAL === 0) t.comment(`${done} clusters: ${failures.length} failed`)
    })
    await once(worker, 'exit')
  }
  await Promise.all(Array.from({ length: step }, (_, at) => simulate(from + at)))
  t.strictSame(failures, [])
  t.equal(done, to - from + 1)
  t.comment(JSON.stringify(totals))
  for (const [name, count] of Object.entries(totals)) {
    t.ok(count >= Math.floor(done / 10), `at least once in 10 runs: ${name}`)
  }
}
