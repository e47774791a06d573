import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const UPGRADE = 1
const SAFE = 2
const UNSAFE = 3

const METADATA = 'metadata.version'
const ELR = 'eligible.leader.replicas.version'

type Update = readonly [feature: string, level: number, upgradeType?: number]

/** Valid and invalid changes of feature levels (KIP-584). */
export const features: Script = {
  name: 'features',
  async run(t) {
    for (const version of versionsOf(ApiKey.UpdateFeatures)) await validation(t, version)
    await levelChanges(t)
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

async function validation(t: Session, version: number): Promise<void> {
  const request = (label: string, ...updates: Update[]) => update(t, label, version, updates)
  await request('an empty request')
  await request('the current levels', [METADATA, 30], ['group.version', 1])
  await request('an unknown feature [INVALID_UPDATE_VERSION]', ['no.such', 1])
  await request('an unknown feature at level 0 [INVALID_UPDATE_VERSION]', ['no.such', 0])
  await request('a negative level [INVALID_UPDATE_VERSION]', ['group.version', -1])
  await request('a level too high [INVALID_UPDATE_VERSION]', ['group.version', 9])
  await request('metadata.version too high [INVALID_UPDATE_VERSION]', [METADATA, 99])
  await request('metadata.version too low [INVALID_UPDATE_VERSION]', [METADATA, 1, SAFE])
  await request('a downgrade as an upgrade [INVALID_UPDATE_VERSION]', ['group.version', 0])
  await request('a downgrade of metadata.version as an upgrade [INVALID_UPDATE_VERSION]', [
    METADATA,
    29,
  ])
  await request('a lossy downgrade of metadata.version [INVALID_UPDATE_VERSION]', [
    METADATA,
    29,
    SAFE,
  ])
  await request(
    'one valid and two invalid updates [INVALID_UPDATE_VERSION]',
    ['group.version', 1],
    ['share.version', 7],
    ['no.such', 1],
  )
  await request('a feature twice', ['group.version', 9], ['group.version', 1])
  await request('kraft.version too high [INVALID_UPDATE_VERSION]', ['kraft.version', 9])
  if (version === 0) return
  await request('an unsafe downgrade [INVALID_UPDATE_VERSION]', [METADATA, 29, UNSAFE])
  await request('a downgrade to the current level', ['group.version', 1, SAFE])
  await request('upgrade type 0 [INVALID_UPDATE_VERSION]', ['group.version', 1, 0])
  await request('an unknown upgrade type [INVALID_UPDATE_VERSION]', ['group.version', 1, 7])
  await request('a downgrade of kraft.version to its current level', ['kraft.version', 0, SAFE])
  await t.request('validate only', ApiKey.UpdateFeatures, version, {
    featureUpdates: [{ feature: 'group.version', maxVersionLevel: 0, upgradeType: SAFE }],
    validateOnly: true,
  })
}

async function levelChanges(t: Session): Promise<void> {
  const request = (label: string, ...updates: Update[]) => update(t, label, 2, updates)
  await request('a downgrade', [ELR, 0, SAFE])
  await request('a downgrade to a higher level [INVALID_UPDATE_VERSION]', [ELR, 1, SAFE])
  await request('an upgrade', [ELR, 1])
  await request('two downgrades', ['group.version', 0, SAFE], ['share.version', 0, UNSAFE])
  const { finalizedFeatures } = await t.requestUnrecorded(ApiKey.ApiVersions, 4, {
    clientSoftwareName: 'oracle',
    clientSoftwareVersion: '1.0',
  })
  const now = { kind: 'response', body: { finalizedFeatures }, bytes: Buffer.alloc(0) } as const
  t.record('resulting levels', now, { unordered: true })
}
