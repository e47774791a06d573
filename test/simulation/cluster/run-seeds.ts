// node test/simulation/cluster/run-seeds.ts FROM-TO
// Simulates a range of seeds in one process, and continues after failures and hangs.
import '../../support/poisons.ts'
import { once } from 'node:events'
import { parentPort, Worker } from 'node:worker_threads'
import { addCounts } from './counters.ts'

/** The time limit for one seed. A worker thread can be stopped even in an endless loop. */
const TIMEOUT_MS = Number(process.env.SOAK_SEED_TIMEOUT_MS ?? 180_000)

async function runSeeds(): Promise<void> {
  const range = /^(\d+)-(\d+)$/.exec(process.argv[2] ?? '')
  if (range === null) throw new Error('Specify a range of seeds, such as 1-200.')
  const totals: Record<string, number> = {}
  let passed = 0
  let failed = 0
  let worker: Worker | undefined
  for (let seed = Number(range[1]); seed <= Number(range[2]); seed++) {
    worker ??= new Worker(new URL(import.meta.url))
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    try {
      worker.postMessage(seed)
      addCounts(totals, (await once(worker, 'message', { signal }))[0])
      passed++
    } catch (error) {
      const reason = signal.aborted ? `no result after ${TIMEOUT_MS} ms` : (error as Error).message
      console.log(`not ok seed ${seed}: ${reason}`)
      failed++
      await worker.terminate()
      worker = undefined
    }
    if (seed % 100 === 0) console.log(`seed ${seed}: ${failed} failed so far`)
  }
  await worker?.terminate()
  console.log(JSON.stringify(totals))
  console.log(`${passed} passed, ${failed} failed`)
  process.exitCode = failed > 0 ? 1 : 0
}

if (parentPort === null) await runSeeds()
else {
  const { simulateCluster } = await import('./simulation.ts')
  // A rejection reaches the main thread as the worker's `error` event.
  parentPort.on('message', async (seed: number) => {
    const { faults, counters } = await simulateCluster(seed)
    parentPort!.postMessage({ ...faults, ...counters })
  })
}
