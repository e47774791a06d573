import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { Conversation } from '../../support/requests/session.js'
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

function update(t: Conversation, label: string, version: number, updates: readonly Update[]) {
  const featureUpdates = updates.map(([feature, maxVersionLevel, upgradeType = UPGRADE]) => ({
    feature,
    maxVersionLevel,
    ...(version === 0 ? { allowDowngrade: upgradeType !== UPGRADE } : { upgradeType }),
  }))
  return t.ask(label, ApiKey.UpdateFeatures, version, { featureUpdates, timeoutMs: 10_000 })
}

async function refused(t: Conversation, version: number): Promise<void> {
  const ask = (label: string, ...updates: Update[]) => update(t, label, version, updates)
  await ask('nothing')
  await ask('as it is', [METADATA, 30], ['group.version', 1])
  await ask('an unknown feature', ['no.such', 1])
  await ask('an unknown feature at level 0', ['no.such', 0])
  await ask('a level that is none', ['group.version', -1])
  await ask('a level too high', ['group.version', 9])
  await ask('metadata.version too high', [METADATA, 99])
  await ask('metadata.version too low', [METADATA, 1, SAFE])
  await ask('a downgrade as an upgrade', ['group.version', 0])
  await ask('a downgrade of metadata.version as an upgrade', [METADATA, 29])
  await ask('a downgrade of metadata.version that loses something', [METADATA, 29, SAFE])
  await ask('one good, two bad', ['group.version', 1], ['share.version', 7], ['no.such', 1])
  await ask('a feature twice', ['group.version', 9], ['group.version', 1])
  await ask('the level of the quorum', ['kraft.version', 9])
  if (version === 0) return
  await ask('a downgrade at any price', [METADATA, 29, UNSAFE])
  await ask('a downgrade to what is there', ['group.version', 1, SAFE])
  await ask('no type of upgrade', ['group.version', 1, 0])
  await ask('an unknown type of upgrade', ['group.version', 1, 7])
  await ask('a downgrade of the quorum', ['kraft.version', 0, SAFE])
  await t.ask('only to see', ApiKey.UpdateFeatures, version, {
    featureUpdates: [{ feature: 'group.version', maxVersionLevel: 0, upgradeType: SAFE }],
    validateOnly: true,
  })
}

async function changed(t: Conversation): Promise<void> {
  const ask = (label: string, ...updates: Update[]) => update(t, label, 2, updates)
  await ask('a downgrade', [ELR, 0, SAFE])
  await ask('a downgrade upwards', [ELR, 1, SAFE])
  await ask('an upgrade', [ELR, 1])
  await ask('two downgrades', ['group.version', 0, SAFE], ['share.version', 0, UNSAFE])
  const { finalizedFeatures } = await t.quietly(ApiKey.ApiVersions, 4, {
    clientSoftwareName: 'oracle',
    clientSoftwareVersion: '1.0',
  })
  const now = { kind: 'response', body: { finalizedFeatures }, bytes: Buffer.alloc(0) } as const
  t.record('what is there now', now, { unordered: true })
}
