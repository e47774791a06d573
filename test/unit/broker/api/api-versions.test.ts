import { t } from '#tap'
import { apiVersions } from '../../../../src/broker/api/api-versions.ts'
import { describeCluster } from '../../../../src/broker/api/describe-cluster.ts'
import { metadata } from '../../../../src/broker/api/metadata.ts'
import type { Handler } from '../../../../src/network/handler.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, feature, peer, sendRequest, servicesOf, stateOf } from '../admin-fixtures.ts'

const SOFTWARE = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' }

function handlerOf(kraftVersion = 0): Handler {
  const state = stateOf(feature('metadata.version', 30), feature('group.version', 1))
  state.provenance = { offset: 42, epoch: 1, timestampMs: 0 }
  return apiVersions({ metadata: state, quorum: { kraftVersion } })
}

t.test("ApiVersions lists the dispatcher's APIs in key order", async (t) => {
  const others = [metadata(servicesOf()), describeCluster(servicesOf())]
  for (const version of [0, 1, 2, 3, 4]) {
    const request = version < 3 ? {} : SOFTWARE
    const { errorCode, apiKeys } = await sendRequest(handlerOf(), version, request, others)
    t.strictSame(
      [errorCode, apiKeys.map((it: Body) => ({ ...it }))],
      [
        ErrorCode.NONE,
        [
          { apiKey: 3, minVersion: 0, maxVersion: 13 },
          { apiKey: 18, minVersion: 0, maxVersion: 5 },
          { apiKey: 60, minVersion: 0, maxVersion: 2 },
        ],
      ],
    )
  }
})

t.test("ApiVersions returns the cluster's features", async (t) => {
  const names = (features: Body[]) => features.map(({ name }) => name)
  const body = await sendRequest(handlerOf(), 4, SOFTWARE)
  t.equal(body.finalizedFeaturesEpoch, 42)
  assertMatch(t, body.finalizedFeatures, [
    { name: 'group.version', minVersionLevel: 1, maxVersionLevel: 1 },
    { name: 'metadata.version', minVersionLevel: 30, maxVersionLevel: 30 },
  ])
  t.ok(names(body.supportedFeatures).includes('group.version'))
  const dynamic = await sendRequest(handlerOf(1), 4, SOFTWARE)
  t.ok(
    names(dynamic.finalizedFeatures).includes('kraft.version'),
    'a dynamic quorum finalizes kraft.version',
  )
  const older = await sendRequest(handlerOf(), 3, SOFTWARE)
  t.strictSame(
    names(older.supportedFeatures),
    ['metadata.version'],
    'version 3 omits features with minimum level 0',
  )
})

t.test('ApiVersions records the client software', async (t) => {
  await sendRequest(handlerOf(), 3, SOFTWARE)
  t.match(peer, SOFTWARE)
  for (const [key, bad] of [
    ['clientSoftwareName', ''],
    ['clientSoftwareName', '-x'],
    ['clientSoftwareVersion', 'a b'],
  ] as const) {
    const body = await sendRequest(handlerOf(), 3, { ...SOFTWARE, [key]: bad })
    assertMatch(t, body, { errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] })
  }
})

t.test('features are in hash table order, as in Apache Kafka', async (t) => {
  const order = async (kraftVersion: number, ...names: string[]) => {
    const state = stateOf(
      ...names.map((name) => feature(name, name === 'metadata.version' ? 30 : 1)),
    )
    const handler = apiVersions({ metadata: state, quorum: { kraftVersion } })
    const { finalizedFeatures } = await sendRequest(handler, 4, SOFTWARE)
    return finalizedFeatures.map(({ name }: Body) => name)
  }
  const six = [
    'metadata.version',
    'eligible.leader.replicas.version',
    'group.version',
    'share.version',
    'streams.version',
    'transaction.version',
  ]
  t.strictSame(await order(0, ...six), [
    'group.version',
    'streams.version',
    'transaction.version',
    'eligible.leader.replicas.version',
    'share.version',
    'metadata.version',
  ])
  t.strictSame(await order(1, ...six), [
    'group.version',
    'kraft.version',
    'share.version',
    'metadata.version',
    'streams.version',
    'transaction.version',
    'eligible.leader.replicas.version',
  ])
})
