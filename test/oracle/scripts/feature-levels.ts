import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

const METADATA = 'metadata.version'
const LOWEST = 7
const HIGHEST = 33
/** `FeatureUpdate.UpgradeType` */
const TYPES = { upgrade: 1, safe: 2, unsafe: 3 } as const
type Type = keyof typeof TYPES
/** The other features, with their highest levels. */
const OTHER_FEATURES = [
  ['eligible.leader.replicas.version', 1],
  ['group.version', 1],
  ['share.version', 2],
  ['streams.version', 1],
  ['transaction.version', 2],
] as const

type Update = readonly [feature: string, level: number, type: Type]

/** The levels at which the other features are tested: both ends, and around the introduction of ELR. */
const LEVELS_FOR_OTHER_FEATURES = [LOWEST, 22, 23, HIGHEST]

/**
 * Tries every upgrade and downgrade from each `metadata.version`, and changes of the other features. The
 * requests use `validateOnly`, and each kind of rejection is repeated without it.
 */
export const featureLevels: Script = {
  name: 'feature-levels',
  formattedFor: '3.3-IV3',
  async run(t) {
    for (let current = LOWEST; current <= HIGHEST; current++) {
      if (current > LOWEST) await request(t, [METADATA, current, 'upgrade'])
      record(t, `from ${METADATA} ${current}`, await levelsByResult(t, METADATA, LOWEST, HIGHEST))
      await downAndUp(t, current)
      if (!LEVELS_FOR_OTHER_FEATURES.includes(current)) continue
      for (const [feature, highest] of OTHER_FEATURES) {
        record(t, `${feature} at ${current}`, await levelsByResult(t, feature, 0, highest))
      }
    }
  },
}

function record(t: Session, label: string, body: object): void {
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

/** Groups the target levels by their result. In a message, the level is replaced with `N`. */
async function levelsByResult(t: Session, feature: string, lowest: number, highest: number) {
  const levels: Record<string, string> = {}
  for (const type of Object.keys(TYPES) as Type[]) {
    for (let level = lowest - 1; level <= highest + 1; level++) {
      const response = await request(t, [feature, level, type], true)
      const levelPattern = new RegExp(`(version|to) ${level}\\b`, 'g')
      const key = `${type}: ${response.replaceAll(levelPattern, '$1 N')}`
      if (levels[key] === undefined && response !== 'yes') {
        const withoutValidateOnly = await request(t, [feature, level, type])
        if (withoutValidateOnly !== response)
          throw new Error(`${response} with validateOnly, but ${withoutValidateOnly} without`)
      }
      levels[key] = `${levels[key] ?? ''} ${level}`.trim()
    }
  }
  return levels
}

/** Downgrades by one level if that is allowed, and upgrades again. */
async function downAndUp(t: Session, current: number): Promise<void> {
  if (current === LOWEST) return
  const response = await request(t, [METADATA, current - 1, 'safe'])
  if (response === 'yes') await request(t, [METADATA, current, 'upgrade'])
}
