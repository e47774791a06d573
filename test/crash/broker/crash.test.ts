import t from 'tap'
import { ciOrSoak } from '../../support/soak.js'
import { cutLogs } from './cut-logs.js'
import { killInPhases, phases } from './phase-story.js'
import { killInSharePhases, sharePhases } from './share-phases.js'
import { killUnderLoad } from './story.js'

const SEEDS = ciOrSoak([1], [1, 2])
const KILLS = 5

for (const seed of SEEDS) {
  t.test(`killed ${KILLS} times under load, seed ${seed}`, (t) => killUnderLoad(t, seed, KILLS))
}

t.test('killed in each phase of a transaction and of a rebalance', (t) =>
  killInPhases(t, 1, Object.keys(phases)),
)

t.test('killed in each phase of a share group', (t) =>
  killInSharePhases(t, 1, Object.keys(sharePhases)),
)

/** The soak goes through all of them. */
const ONE_OF = 199

for (const version of [1, 2] as const) {
  t.test(
    `coordinators crash at one in ${ONE_OF} bytes, transaction version ${version}`,
    async (t) => {
      const { crashes, failures } = await cutLogs(version, ONE_OF)
      t.strictSame(failures, [])
      t.ok(crashes > 10, `${crashes} crashes`)
    },
  )
}
