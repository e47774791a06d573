// A worker of clusters.soak.test.ts: simulates every n-th seed and reports each result.
import '../../support/poisons.ts'
import { parentPort, workerData } from 'node:worker_threads'
import { simulateCluster } from '../cluster/simulation.ts'

export type SeedResult = { readonly failure: string } | { readonly counts: Record<string, number> }

const { from, to, step } = workerData as Record<'from' | 'to' | 'step', number>
for (let seed = from; seed <= to; seed += step) {
  const result: SeedResult = await simulateCluster(seed).then(
    ({ faults, counters }) => ({ counts: { ...faults, ...counters } }),
    (error: Error) => ({ failure: error.message }),
  )
  parentPort!.postMessage(result)
}
