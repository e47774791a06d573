import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { Session } from '../../support/requests/session.js'
import type { Script } from '../script.js'

const METADATA = 'metadata.version'
const LOWEST = 7
const HIGHEST = 33
/** `FeatureUpdate.UpgradeType` */
const TYPES = { upgrade: 1, safe: 2, unsafe: 3 } as const
type Type = keyof typeof TYPES
/** And their highest levels. */
const OTHERS = [
  ['eligible.leader.replicas.version', 1],
  ['group.version', 1],
  ['share.version', 2],
  ['streams.version', 1],
  ['transaction.version', 2],
] as const

type Update = readonly [feature: string, level: number, type: Type]

/** The first levels, and those around the one with room for eligible leader replicas. */
const ASKED_FOR_OTHERS = [LOWEST, 22, 23, HIGHEST]

/**
 * What an operator can do at each `metadata.version`: go to each other one, and change the other
 * features. It is asked with `validateOnly`, and each kind of refusal once more without it.
 */
export const featureLevels: Script = {
  name: 'feature-levels',
  formattedFor: '3.3-IV3',
  async run(t) {
    for (let current = LOWEST; current <= HIGHEST; current++) {
      if (current > LOWEST) await request(t, [METADATA, current, 'upgrade'])
      tell(t, `from ${METADATA} ${current}`, await answers(t, METADATA, LOWEST, HIGHEST))
      await downAndUp(t, current)
      if (!ASKED_FOR_OTHERS.includes(current)) continue
      for (const [feature, highest] of OTHERS) {
        tell(t, `${feature} at ${current}`, await answers(t, feature, 0, highest))
      }
    }
  },
}

function tell(t: Session, label: string, body: object): void {
  t.record(label, { kind: 'response', body: { ...body }, bytes: Buffer.alloc(0) })
}

async function request(t: Session, update: Update, validateOnly = false): Promise<string> {
  const [feature, maxVersionLevel, type] = update
  const { errorCode, errorMessage } = await t.requestUnrecorded(ApiKey.UpdateFeatures, 2, {
    featureUpdates: [{ feature, maxVersionLevel, upgradeType: TYPES[type] }],
    timeoutMs: 10_000,
    validateOnly,
  })
  return errorCode === 0 ? 'yes' : `${errorCode}: ${errorMessage}`
}

/** The levels that get each answer, in which they stand as `N`. */
async function answers(t: Session, feature: string, lowest: number, highest: number) {
  const levels: Record<string, string> = {}
  for (const type of Object.keys(TYPES) as Type[]) {
    for (let level = lowest - 1; level <= highest + 1; level++) {
      const response = await request(t, [feature, level, type], true)
      const own = new RegExp(`(version|to) ${level}\\b`, 'g')
      const key = `${type}: ${response.replaceAll(own, '$1 N')}`
      if (levels[key] === undefined && response !== 'yes') {
        const inEarnest = await request(t, [feature, level, type])
        if (inEarnest !== response) throw new Error(`${response}, but in earnest ${inEarnest}`)
      }
      levels[key] = `${levels[key] ?? ''} ${level}`.trim()
    }
  }
  return levels
}

/** Goes down by one in earnest where that is allowed, and up again. */
async function downAndUp(t: Session, current: number): Promise<void> {
  if (current === LOWEST) return
  const response = await request(t, [METADATA, current - 1, 'safe'])
  if (response === 'yes') await request(t, [METADATA, current, 'upgrade'])
}
