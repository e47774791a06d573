import { expectWarning, t } from '#tap'
import {
  brokerSettings,
  clusterOverview,
} from '../../../../../src/tools/console/cluster/overview.ts'
import { quorumView } from '../../../../../src/tools/console/cluster/quorum.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { startKafkaCluster } from '../../../../support/client/kafka-fixture.ts'

t.test('reports leaders, in-sync replicas and offline replicas', async (t) => {
  expectWarning(t, /^samsa does not act on: num\.io\.threads$/)
  const { cluster, kafka } = await startKafkaCluster(t, { config: { 'num.io.threads': '3' } })
  const { brokers } = kafka
  await cluster.createTopic('orders', { partitions: 2, replicas: 3 })
  await cluster.waitForInSync('orders')
  assertMatch(t, await clusterOverview(brokers), {
    clusterId: cluster.clusterId,
    underReplicated: 0,
    withoutLeader: 0,
    partitionCount: 2,
    brokers: [0, 1, 2].map((nodeId) => ({ nodeId, replicas: 2, isFenced: false })),
  })
  const { leaderId, replicas } = await quorumView(brokers)
  assertMatch(
    t,
    replicas.filter(({ role }) => role === 'leader'),
    [{ nodeId: leaderId, lag: 0, address: /:\d+$/, directoryId: /^.{22}$/ }],
  )

  const [first] = await brokerSettings(brokers, 2)
  t.equal(first!.isChanged, true)
  const settings = await brokerSettings(brokers, 2)
  t.match(
    settings.find(({ name }) => name === 'num.io.threads'),
    { value: '3', default: '8' },
  )

  await cluster.brokers[2]!.stop()
  const { partitions, underReplicated } = await clusterOverview(brokers)
  t.equal(underReplicated, 2)
  assertMatch(t, partitions, [{ offline: [2], inSync: { length: 2 } }, { offline: [2] }])
  await t.rejects(brokerSettings(brokers, 2), { message: 'Broker 2 is not responding' })
})
