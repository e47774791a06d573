import t from 'tap'
import { simulateStorage } from '../storage/simulation.js'

/** Set `SOAK_SEEDS=from-to` to run other seeds. */
const [from = 1, to = 5_000] = (process.env.SOAK_SEEDS ?? '').split('-').filter(Boolean).map(Number)

for (const platform of ['linux', 'windows', 'macos'] as const) {
  t.test(`storage on ${platform}, seeds ${from} to ${to}`, async (t) => {
    t.strictSame((await simulateStorage(from, to, platform)).failures, [])
  })
}
