import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { partitionAfter, partitionChange } from '../../../src/controller/topics/partition-change.ts'
import { METADATA_VERSION } from '../../../src/metadata/features.ts'
import { recordVersions } from '../../../src/metadata/record-versions.ts'
import type { PartitionImage } from '../../../src/metadata/topic.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { Cluster } from './cluster.ts'

/** See `test/golden/GoldenPartitions.java`. */
interface GoldenChange {
  readonly level: number
  readonly partition: PartitionImage
  readonly isr: readonly number[]
  readonly acceptable: readonly number[]
  readonly uncleanShutdown: readonly number[]
  readonly election: 'PREFERRED' | 'ONLINE' | 'UNCLEAN'
  readonly elrEnabled: boolean
  readonly minIsr: number
  readonly record: { readonly topicId: string } | null
}

const TOPIC_ID = 'AAAAAAAAAAEAAAAAAAAAAg'

t.test('partition changes match Apache Kafka', async (t) => {
  const text = readFileSync(join(process.cwd(), 'test/golden/partition-changes.jsonl'), 'utf8')
  for (const [index, line] of text.trimEnd().split('\n').entries()) {
    const { level, acceptable, election, record, ...wanted }: GoldenChange = JSON.parse(line)
    const versions = recordVersions(new Map([[METADATA_VERSION, level]]))
    const change = partitionChange({
      ...wanted,
      topicId: TOPIC_ID,
      partitionId: 0,
      isAcceptableLeader: (replica) => acceptable.includes(replica),
      preferredElection: election === 'PREFERRED',
      uncleanElection: election === 'UNCLEAN',
      epochOnIsrShrink: versions.epochOnIsrShrink,
      version: versions.partition,
    })
    t.strictSame(change?.data ?? null, record, `line ${index + 1}`)
  }
})

/** Creates a partition that is being reassigned from brokers 1 and 2 to 2 and 3. */
function reassigningCluster(): Cluster {
  const cluster = new Cluster()
  for (const id of [1, 2, 3]) cluster.start(id)
  cluster.assign('orders', 1, 2)
  const { id, partitions } = cluster.state.topicsByName.get('orders')!
  const { directories } = partitions.get(0)!
  cluster.apply([
    {
      type: 'PartitionChangeRecord',
      version: 2,
      data: {
        topicId: id,
        partitionId: 0,
        replicas: [2, 3, 1],
        directories: [directories[1]!, directories[1]!, directories[0]!],
        removingReplicas: [1],
        addingReplicas: [3],
      },
    },
  ])
  return cluster
}

const alterIsr = (cluster: Cluster, ...isr: number[]) => {
  const { leader, leaderEpoch, partitionEpoch } = cluster.partition('orders')
  const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
  const partition = { partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs }
  const topicId = cluster.state.topicsByName.get('orders')!.id
  const brokerEpoch = cluster.state.brokers.get(leader)!.epoch
  const topics = [{ topicId, partitions: [partition] }]
  const { response } = cluster.request('AlterPartition', { brokerId: leader, brokerEpoch, topics })
  return response.topics[0]!.partitions[0]!.errorCode
}

t.test('a reassignment completes when all remaining replicas are in sync', async (t) => {
  const cluster = reassigningCluster()
  t.equal(alterIsr(cluster, 1), 0)
  assertMatch(t, cluster.partition('orders'), {
    isr: [1],
    removingReplicas: [1],
    addingReplicas: [3],
  })
  t.equal(alterIsr(cluster, 1, 2, 3), ErrorCode.NEW_LEADER_ELECTED, 'the leader was removed')
  const after = cluster.partition('orders')
  assertMatch(t, after, { replicas: [2, 3], isr: [2, 3], leader: 2 })
  t.strictSame([after.removingReplicas, after.addingReplicas], [[], []])
  t.equal(after.directories.length, 2)
})

t.test('a removed replica is no longer an eligible leader when it is added again', async (t) => {
  const { directories, ...image } = reassigningCluster().partition('orders')
  const settled = {
    replicas: [2, 3],
    directories: directories.slice(0, 2),
    removingReplicas: [],
    addingReplicas: [],
  }
  const partition = { ...image, ...settled, leader: 3, isr: [3], elr: [1, 2] }
  const change = partitionChange({
    topicId: TOPIC_ID,
    partitionId: 0,
    partition,
    assignment: { ...settled, replicas: [2, 3, 1], directories, addingReplicas: [1] },
    isr: [3],
    isAcceptableLeader: () => true,
    uncleanElection: false,
    elrEnabled: true,
    minIsr: 2,
    epochOnIsrShrink: false,
    version: 2,
  })
  t.strictSame(partitionAfter(partition, change!).elr, [2])
})

t.test(
  'a removed replica in the ELR does not block the election of the last known leader',
  async (t) => {
    const settled = {
      ...reassigningCluster().partition('orders'),
      removingReplicas: [],
      addingReplicas: [],
    }
    const partition = { ...settled, leader: -1, isr: [], elr: [4], lastKnownElr: [3] }
    const change = partitionChange({
      topicId: TOPIC_ID,
      partitionId: 0,
      partition,
      isr: [],
      isAcceptableLeader: () => true,
      uncleanElection: false,
      elrEnabled: true,
      minIsr: 2,
      epochOnIsrShrink: false,
      version: 2,
    })
    t.equal(partitionAfter(partition, change!).leader, 3)
  },
)
