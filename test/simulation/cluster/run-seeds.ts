// node build/test/simulation/cluster/run-seeds.js FROM-TO
// Simulates a range of seeds in one process, and continues after failures.
import { addCounts } from './counters.js'
import { simulateCluster } from './simulation.js'

const range = /^(\d+)-(\d+)$/.exec(process.argv[2] ?? '')
if (range === null) throw new Error('Specify a range of seeds, such as 1-200.')

const totals: Record<string, number> = {}
let passed = 0
let failed = 0
for (let seed = Number(range[1]); seed <= Number(range[2]); seed++) {
  try {
    const { faults, counters } = await simulateCluster(seed)
    addCounts(totals, { ...faults, ...counters })
    passed++
  } catch (error) {
    console.log((error as Error).message)
    failed++
  }
  if (seed % 100 === 0) console.log(`seed ${seed}: ${failed} failed so far`)
}
console.log(JSON.stringify(totals))
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed > 0 ? 1 : 0
