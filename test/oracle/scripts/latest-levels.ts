import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

const HOSTS = [
  '',
  '*',
  'example.org',
  '10.0.0.0/8',
  '10.1.2.3/32',
  '0.0.0.0/0',
  '010.0.0.1/08',
  '10.0.0.0/33',
  '10.0.0.256/8',
  '10.0.0/8',
  '10.0.0.0/',
  '/',
  '10.0.0.0/8/8',
  'a/b',
  'fd00::/8',
  '::/0',
  '::1/128',
  '[fd00::]/8',
  '::1/129',
  '::1/-1',
  '::1/x',
  '::1/',
  'fd00:::/8',
  '1:2/8',
  '::ffff:10.0.0.0/104',
  '::10.0.0.0/104',
]

/** The requests that need `metadata.version` 4.4-IV1 or 4.4-IV2, at each level from 4.3-IV0 on. */
export const latestLevels: Script = {
  name: 'latest-levels',
  config: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
  async run(t) {
    for (const level of [30, 31, 32, 33]) {
      await upgrade(t, level)
      const creations = HOSTS.map((host) => ({
        resourceType: 2,
        resourceName: 'orders',
        resourcePatternType: 3,
        principal: 'User:alice',
        host,
        operation: 3,
        permissionType: 3,
      }))
      await t.request(`hosts at ${level}`, ApiKey.CreateAcls, 3, { creations })
      for (const controllerId of [1, 99, -1]) {
        await t.request(`${controllerId} at ${level}`, ApiKey.UnregisterController, 0, {
          controllerId,
        })
      }
    }
  },
}

async function upgrade(t: Session, level: number): Promise<void> {
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: level, upgradeType: 1 }]
  await t.request(`to ${level}`, ApiKey.UpdateFeatures, 2, { featureUpdates, timeoutMs: 10_000 })
  const software = { clientSoftwareName: 'oracle', clientSoftwareVersion: '1.0' }
  await t.requestUnrecorded(ApiKey.ApiVersions, 4, software, {
    until: ({ finalizedFeatures }) =>
      finalizedFeatures.some((each: Body) => each.maxVersionLevel === level),
  })
}
