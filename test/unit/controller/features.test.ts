import { t } from '#tap'
import type { NewRecord } from '../../../src/metadata/record.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { Cluster, features, uuid } from './cluster.ts'

const UPGRADE = 1
const SAFE = 2
const ELR = 'eligible.leader.replicas.version'
const METADATA = 'metadata.version'
const ERROR_PREFIX = 'The update failed for all features since the following feature had an error: '

type Update = readonly [feature: string, level: number, upgradeType?: number]

/** Sends UpdateFeatures and returns the records or the error message. */
function update(cluster: Cluster, ...updates: Update[]): string | readonly NewRecord[] {
  const featureUpdates = updates.map(([feature, maxVersionLevel, upgradeType = UPGRADE]) => ({
    feature,
    maxVersionLevel,
    upgradeType,
  }))
  const { response, records } = cluster.request('UpdateFeatures', { featureUpdates })
  if (response.errorCode === ErrorCode.NONE) return records
  return response.errorMessage!.slice(ERROR_PREFIX.length)
}

/** Creates a cluster with the given feature levels. */
function clusterWith(...levels: [name: string, level: number][]): Cluster {
  const cluster = new Cluster()
  cluster.apply(
    levels.map(([name, featureLevel]) => ({
      type: 'FeatureLevelRecord',
      version: 0,
      data: { name, featureLevel },
    })),
  )
  return cluster
}

t.test('metadata.version can be downgraded if no metadata is lost', async (t) => {
  const cluster = clusterWith([METADATA, 29])
  t.match(update(cluster, [METADATA, 22, SAFE]), /downgrade from 29 to 22. Refusing to perform/)
  assertMatch(t, update(cluster, [METADATA, 23, SAFE]), [
    { data: { name: METADATA, featureLevel: 23 } },
  ])
  t.equal(cluster.state.features.get(METADATA), 23)
})

t.test('ELR requires a metadata.version that supports it', async (t) => {
  const cluster = clusterWith([METADATA, 22], [ELR, 0])
  t.match(
    update(cluster, [ELR, 1]),
    /could not be set to 1 because it depends on metadata.version level 23$/,
  )
  t.equal(update(cluster, [ELR, 1], [METADATA, 23]).length, 2, 'both in one request')
})

t.test('enabling ELR sets a cluster-wide min.insync.replicas', async (t) => {
  const cluster = clusterWith([ELR, 0])
  const set = (resourceName: string, value: string | null): NewRecord => ({
    type: 'ConfigRecord',
    version: 0,
    data: { resourceType: 4, resourceName, name: 'min.insync.replicas', value },
  })
  cluster.apply([set('', null), set('1', '2')])
  assertMatch(t, update(cluster, [ELR, 1]), [set('', '1'), set('1', null), { data: { name: ELR } }])
})

t.test('every node must support a feature level', async (t) => {
  const voters = '1@localhost:9093,2@localhost:9094'
  const cluster = new Cluster({ 'controller.quorum.voters': voters })
  t.match(update(cluster, ['share.version', 1]), /controller 2 has not registered/)
  const register = (ranges: object[]) =>
    cluster.request('ControllerRegistration', {
      controllerId: 2,
      incarnationId: uuid('run'),
      listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 9094, securityProtocol: 0 }],
      features: ranges,
    })
  register(features.filter(({ name }) => name !== 'share.version'))
  t.match(update(cluster, ['share.version', 1]), /Controller 2 does not support this feature\.$/)
  register(features)
  t.equal(update(cluster, ['share.version', 1]).length, 1)
})

t.test('an unregistered controller no longer limits feature levels', async (t) => {
  const cluster = new Cluster()
  cluster.request('ControllerRegistration', {
    controllerId: 2,
    incarnationId: uuid('run'),
    listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 9094, securityProtocol: 0 }],
    features: features.filter(({ name }) => name !== 'share.version'),
  })
  const unregister = () => cluster.request('UnregisterController', { controllerId: 2 })
  t.throws(unregister, { code: ErrorCode.UNSUPPORTED_VERSION }, 'Kafka 4.3 cannot read the record')
  t.equal(update(cluster, ['metadata.version', 33]).length, 1)
  t.match(update(cluster, ['share.version', 2]), /Controller 2 does not support this feature\.$/)
  assertMatch(t, unregister().records, [
    { type: 'UnregisterControllerRecord', data: { controllerId: 2 } },
  ])
  t.equal(update(cluster, ['share.version', 2]).length, 1)
  t.throws(unregister, { code: ErrorCode.CONTROLLER_ID_NOT_REGISTERED })
})
