// @timeout 5400

import { t } from '#tap'
import { killInPhases, phases } from '../broker/kill-in-phases.ts'
import { killUnderLoad } from '../broker/kill-under-load.ts'
import { killInSharePhases, sharePhases } from '../broker/share-phases.ts'

/** The seed range. Override it with `SOAK_CRASH_SEEDS=from-to`. */
const [from = 1_001, to = 1_020] = (process.env.SOAK_CRASH_SEEDS ?? '')
  .split('-')
  .filter(Boolean)
  .map(Number)
const KILLS = 10

for (let seed = from; seed <= to; seed++) {
  t.test(`killed ${KILLS} times under load, seed ${seed}`, (t) => killUnderLoad(t, seed, KILLS))
  t.test(`killed in each phase of a transaction and of a rebalance, seed ${seed}`, (t) =>
    killInPhases(t, seed, Object.keys(phases)),
  )
}

for (let seed = from; seed <= to; seed += 4) {
  t.test(`killed in each phase of a share group, seed ${seed}`, (t) =>
    killInSharePhases(t, seed, Object.keys(sharePhases)),
  )
}
