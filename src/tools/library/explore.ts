import { useRealTimers } from '../../env/time/machine-time.ts'
import { requireTicks } from '../../env/time/require-ticks.ts'
import { loadConsole } from '../console/load-console.ts'
import type { Exploration, ExploreOptions } from '../explore/exploration.ts'

/**
 * Runs a test repeatedly, each time against a fresh broker and with one disturbance, until it fails or the
 * budget is used up. A failing test does not reject the promise.
 *
 *     const { outcome, failure } = await explore({ run: 'node service.js', test: 'npm test' })
 *     assert.equal(outcome, 'passed', failure?.likelyCause)
 *
 * @throws TypeError or KafkaError if an option or the seed is invalid
 */
export async function explore(options: ExploreOptions): Promise<Exploration> {
  useRealTimers()
  await requireTicks()
  const { runExploration } = await import('../explore/explorer.ts')
  return runExploration(options, loadConsole)
}
