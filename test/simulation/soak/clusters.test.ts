import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import t from 'tap'
import { addCounts } from '../cluster/counters.js'
import type { SeedResult } from './cluster-seeds.js'

/** `SOAK_SEEDS=from-to` runs others. */
const [from = 1, to = 2_000] = (process.env.SOAK_SEEDS ?? '').split('-').filter(Boolean).map(Number)
const TOLD_EVERY = 100

t.test(`clusters, seeds ${from} to ${to}`, async (t) => {
  const broken: string[] = []
  const totals: Record<string, number> = {}
  let done = 0
  const step = availableParallelism()
  const simulate = async (first: number): Promise<void> => {
    const workerData = { from: first, to, step }
    const worker = new Worker(new URL('./cluster-seeds.js', import.meta.url), { workerData })
    worker.on('message', (result: SeedResult) => {
      if ('failure' in result) broken.push(result.failure)
      else addCounts(totals, result.counts)
      if (++done % TOLD_EVERY === 0) t.comment(`${done} clusters: ${broken.length} are broken`)
    })
    await once(worker, 'exit')
  }
  await Promise.all(Array.from({ length: step }, (_, at) => simulate(from + at)))
  t.strictSame(broken, [])
  t.equal(done, to - from + 1)
  t.comment(JSON.stringify(totals))
  for (const [name, count] of Object.entries(totals)) {
    t.ok(count >= Math.floor(done / 10), `at least once in 10 runs: ${name}`)
  }
})
