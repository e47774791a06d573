import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import t from 'tap'
import { addCounts } from '../cluster/counters.js'
import type { SeedResult } from './cluster-seeds.js'

/** Set `SOAK_SEEDS=from-to` to run other seeds. */
const [from = 1, to = 2_000] = (process.env.SOAK_SEEDS ?? '').split('-').filter(Boolean).map(Number)
const PROGRESS_INTERVAL = 100

t.test(`clusters, seeds ${from} to ${to}`, async (t) => {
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
})
