import { seededRandom } from '../../../src/env/random.ts'
import { WITHOUT_RETENTION } from '../../support/requests/fixtures.ts'
import type { Script } from '../support/script.ts'
import { ShareHistory } from '../support/share-history.ts'
import { FEW_COORDINATORS, prepareShares } from '../support/share-requests.ts'

const HISTORIES = 6
const STEPS = 50

/** Seeded random sequences of valid share group operations. */
export const shareHistories: Script = {
  name: 'share-histories',
  config: { ...WITHOUT_RETENTION, ...FEW_COORDINATORS },
  async run(t) {
    await prepareShares(t)
    for (let seed = 0; seed < HISTORIES; seed++) {
      await new ShareHistory(t, seededRandom(seed), `history-${seed}`).play(STEPS)
    }
  },
}
