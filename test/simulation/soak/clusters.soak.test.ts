// @timeout 7200

import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import { type Test, t } from '#tap'
import { selectSeeds } from '../../support/seed-ranges.ts'
import { ADMIN_EVENTS, addCounts, canOccur } from '../cluster/counters.ts'
import { FIRST_CAREFUL_SEED } from '../cluster/operator/careful-simulation.ts'
import { FIRST_OPERATOR_SEED } from '../cluster/operator/operator-simulation.ts'
import { FIRST_BUSY_SEED, FIRST_FAST_SEED, scenarioOf } from '../cluster/scenario.ts'
import type { SeedResult } from './cluster-seeds.ts'

const { source, ranges } = selectSeeds({
  name: 'clusters',
  fixed: [
    [1, 2_000],
    [FIRST_OPERATOR_SEED + 101, FIRST_OPERATOR_SEED + 600],
    [FIRST_CAREFUL_SEED + 101, FIRST_CAREFUL_SEED + 400],
    [FIRST_BUSY_SEED + 101, FIRST_BUSY_SEED + 300],
  ],
  daily: [
    { count: 300 },
    { base: FIRST_FAST_SEED, count: 100 },
    { base: FIRST_OPERATOR_SEED, count: 100 },
    { base: FIRST_CAREFUL_SEED, count: 100 },
    { base: FIRST_BUSY_SEED, count: 50 },
  ],
})
const PROGRESS_INTERVAL = 100

for (const [from, to] of ranges) {
  t.test(`clusters, seeds ${from} to ${to}`, (t) => simulateRange(t, from, to))
}

async function simulateRange(t: Test, from: number, to: number): Promise<void> {
  const failures: string[] = []
  const totals: Record<string, number> = {}
  let done = 0
  const step = availableParallelism()
  const simulate = async (first: number): Promise<void> => {
    const workerData = { from: first, to, step }
    const worker = new Worker(new URL('./cluster-seeds.ts', import.meta.url), { workerData })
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
  // In the small sample of one date, an event can be rare by chance.
  if (source === 'date') return
  const hasAdmin = from >= FIRST_BUSY_SEED
  const isFast = from >= FIRST_FAST_SEED && from < FIRST_OPERATOR_SEED
  const seeds = Array.from({ length: done }, (_, index) => from + index)
  for (const [name, count] of Object.entries(totals)) {
    // Only the seeds with an administrator have its events, and the other seeds cover the rest.
    if (ADMIN_EVENTS.includes(name) !== hasAdmin) continue
    // The seeds of the profile fast have only some of the workloads.
    if (isFast && !seeds.some((seed) => canOccur(name, scenarioOf(seed)))) continue
    t.ok(count >= Math.floor(done / 10), `at least once in 10 runs: ${name}`)
  }
}
