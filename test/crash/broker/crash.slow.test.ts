// @timeout 600

import { t } from '#tap'
import { ciOrSoak } from '../../support/soak.ts'
import { killInPhases, phases } from './kill-in-phases.ts'
import { killUnderLoad } from './kill-under-load.ts'
import { killInSharePhases, sharePhases } from './share-phases.ts'
import { crashCoordinatorLogs } from './truncated-logs.ts'

const SEEDS = ciOrSoak([1], [1, 2])
const KILLS = 5

for (const seed of SEEDS) {
  t.test(`killed ${KILLS} times under load, seed ${seed}`, (t) => killUnderLoad(t, seed, KILLS))
}

// Each restart verifies all earlier records, so several short runs cost less than a long one.
for (const kind of new Set(Object.keys(phases).map((name) => /^\w+( group)?/.exec(name)![0]))) {
  const names = Object.keys(phases).filter((name) => name.startsWith(kind))
  t.test(`killed in each phase of a ${kind}`, (t) => killInPhases(t, 1, names))
}

t.test('killed in each phase of a share group', (t) =>
  killInSharePhases(t, 1, Object.keys(sharePhases)),
)

/** Tests one in this many crash points. The soak run tests all of them. */
const STRIDE = 199

for (const version of [1, 2] as const) {
  t.test(
    `coordinators crash at one in ${STRIDE} bytes, transaction version ${version}`,
    async (t) => {
      const { crashes, failures } = await crashCoordinatorLogs(version, STRIDE)
      t.strictSame(failures, [])
      t.ok(crashes > 10, `${crashes} crashes`)
    },
  )
}
