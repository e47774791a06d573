import { t } from '#tap'
import { DirectoryId } from '../../../src/metadata/partition-record.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { Cluster, uuid } from './cluster.ts'

function brokers(...ids: number[]): Cluster {
  const cluster = new Cluster()
  for (const id of ids) cluster.start(id)
  return cluster
}

t.test('heartbeats report offline and cordoned log directories', async (t) => {
  const cluster = brokers(1, 2)
  cluster.assign('orders', 1, 2)
  const cordoned = cluster.heartbeat(1, { cordonedLogDirs: [] })
  assertMatch(t, cordoned.records, [{ version: 3, data: { brokerId: 1, cordonedLogDirs: [] } }])
  t.strictSame(cluster.heartbeat(1, { cordonedLogDirs: [] }).records, [], 'once')
  const failed = cluster.heartbeat(1, { offlineLogDirs: [uuid('dir of 1')] })
  assertMatch(t, failed.records, [
    { type: 'BrokerRegistrationChangeRecord', version: 2, data: { logDirs: [] } },
    { type: 'PartitionChangeRecord', data: { leader: 2, isr: [2] } },
  ])
})

t.test('a broker assigns replicas to directories (KIP-858)', async (t) => {
  const cluster = brokers(1, 2)
  const dirs = [uuid('a'), uuid('b')]
  const { brokerEpoch } = cluster.register(1, { logDirs: dirs }).response
  cluster.assign('orders', 1, 2)
  const { id: topicId } = cluster.state.topicsByName.get('orders')!
  const assign = (partitionIndex: number, id: string, topic = topicId, more: object = {}) =>
    cluster.request('AssignReplicasToDirs', {
      brokerId: 1,
      brokerEpoch,
      directories: [{ id, topics: [{ topicId: topic, partitions: [{ partitionIndex }] }] }],
      ...more,
    })
  const codeOf = ({ response }: ReturnType<typeof assign>) =>
    response.directories[0]!.topics[0]!.partitions[0]!.errorCode
  const { leaderEpoch } = cluster.partition('orders')
  t.strictSame(assign(0, uuid('a')).records, [
    {
      type: 'PartitionChangeRecord',
      version: 2,
      data: { topicId, partitionId: 0, directories: [uuid('a'), uuid('dir of 2')] },
    },
  ])
  t.equal(cluster.partition('orders').leaderEpoch, leaderEpoch)
  t.strictSame(assign(0, uuid('a')).records, [], 'nothing new')
  t.equal(codeOf(assign(7, uuid('a'))), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  t.equal(codeOf(assign(0, uuid('a'), uuid('no topic'))), ErrorCode.UNKNOWN_TOPIC_ID)
  cluster.assign('others', 2)
  const { id: others } = cluster.state.topicsByName.get('others')!
  t.equal(codeOf(assign(0, uuid('a'), others)), ErrorCode.NOT_LEADER_OR_FOLLOWER)
  assertMatch(t, assign(0, uuid('a'), topicId, { brokerEpoch: 1 }).response, {
    errorCode: ErrorCode.STALE_BROKER_EPOCH,
    directories: [],
  })
  cluster.heartbeat(1, { offlineLogDirs: [uuid('b')] })
  assertMatch(
    t,
    cluster.partition('orders'),
    { leader: 1, isr: [1, 2] },
    'the replica is in the online directory',
  )
  t.equal(codeOf(assign(0, uuid('b'))), ErrorCode.NONE)
  assertMatch(
    t,
    cluster.partition('orders'),
    { leader: 2, isr: [2] },
    'the replica is in the offline directory',
  )
})

t.test('directories are not recorded below metadata.version 3.7-IV2', async (t) => {
  const cluster = new Cluster()
  const data = { name: 'metadata.version', featureLevel: 16 }
  cluster.apply([{ type: 'FeatureLevelRecord', version: 0, data }])
  const { response, records } = cluster.request('AssignReplicasToDirs', { directories: [] })
  t.strictSame([response.errorCode, records], [ErrorCode.UNSUPPORTED_VERSION, []])
})

t.test('an unclean election skips a replica whose directory is offline', async (t) => {
  const cluster = brokers(1, 2)
  cluster.create('orders', -1, -1, {
    assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
    configs: [{ name: 'unclean.leader.election.enable', value: 'true' }],
  })
  cluster.register(2, { logDirs: [uuid('dir of 2'), uuid('spare')] })
  cluster.heartbeat(2, { offlineLogDirs: [uuid('dir of 2')] })
  cluster.heartbeat(1, { wantFence: true })
  t.equal(cluster.state.brokers.get(2)!.fenced, false)
  t.equal(cluster.partition('orders').leader, -1)
})

t.test('a broker that registered before 3.7-IV2 gets new replicas as migrating', async (t) => {
  const cluster = new Cluster()
  const setMetadataVersion = (featureLevel: number) => {
    const data = { name: 'metadata.version', featureLevel }
    cluster.apply([{ type: 'FeatureLevelRecord', version: 0, data }])
  }
  setMetadataVersion(16)
  cluster.start(1)
  setMetadataVersion(30)
  const { records } = cluster.assign('orders', 1)
  assertMatch(t, records.at(-1), { data: { directories: [DirectoryId.MIGRATING] } })
})
