import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { Session } from '../../support/requests/session.js'
import { type Script, versionsOf } from '../script.js'

const UPGRADE = 1
const SAFE = 2
const UNSAFE = 3

const METADATA = 'metadata.version'
const ELR = 'eligible.leader.replicas.version'

type Update = readonly [feature: string, level: number, upgradeType?: number]

/** Levels of features are changed, or not (KIP-584). */
export const features: Script = {
  name: 'features',
  async run(t) {
    for (const version of versionsOf(ApiKey.UpdateFeatures)) await refused(t, version)
    await changed(t)
  },
}

function update(t: Session, label: string, version: number, updates: readonly Update[]) {
  const featureUpdates = updates.map(([feature, maxVersionLevel, upgradeType = UPGRADE]) => ({
    feature,
    maxVersionLevel,
    ...(version === 0 ? { allowDowngrade: upgradeType !== UPGRADE } : { upgradeType }),
  }))
  return t.request(label, ApiKey.UpdateFeatures, version, { featureUpdates, timeoutMs: 10_000 })
}

async function refused(t: Session, version: number): Promise<void> {
  const request = (label: string, ...updates: Update[]) => update(t, label, version, updates)
  await request('nothing')
  await request('as it is', [METADATA, 30], ['group.version', 1])
  await request('an unknown feature', ['no.such', 1])
  await request('an unknown feature at level 0', ['no.such', 0])
  await request('a level that is none', ['group.version', -1])
  await request('a level too high', ['group.version', 9])
  await request('metadata.version too high', [METADATA, 99])
  await request('metadata.version too low', [METADATA, 1, SAFE])
  await request('a downgrade as an upgrade', ['group.version', 0])
  await request('a downgrade of metadata.version as an upgrade', [METADATA, 29])
  await request('a downgrade of metadata.version that loses something', [METADATA, 29, SAFE])
  await request('one good, two bad', ['group.version', 1], ['share.version', 7], ['no.such', 1])
  await request('a feature twice', ['group.version', 9], ['group.version', 1])
  await request('the level of the quorum', ['kraft.version', 9])
  if (version === 0) return
  await request('a downgrade at any price', [METADATA, 29, UNSAFE])
  await request('a downgrade to what is there', ['group.version', 1, SAFE])
  await request('no type of upgrade', ['group.version', 1, 0])
  await request('an unknown type of upgrade', ['group.version', 1, 7])
  await request('a downgrade of the quorum', ['kraft.version', 0, SAFE])
  await t.request('only to see', ApiKey.UpdateFeatures, version, {
    featureUpdates: [{ feature: 'group.version', maxVersionLevel: 0, upgradeType: SAFE }],
    validateOnly: true,
  })
}

async function changed(t: Session): Promise<void> {
  const request = (label: string, ...updates: Update[]) => update(t, label, 2, updates)
  await request('a downgrade', [ELR, 0, SAFE])
  await request('a downgrade upwards', [ELR, 1, SAFE])
  await request('an upgrade', [ELR, 1])
  await request('two downgrades', ['group.version', 0, SAFE], ['share.version', 0, UNSAFE])
  const { finalizedFeatures } = await t.requestUnrecorded(ApiKey.ApiVersions, 4, {
    clientSoftwareName: 'oracle',
    clientSoftwareVersion: '1.0',
  })
  const now = { kind: 'response', body: { finalizedFeatures }, bytes: Buffer.alloc(0) } as const
  t.record('what is there now', now, { unordered: true })
}
