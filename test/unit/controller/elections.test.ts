import { t } from '#tap'
import { fence } from '../../../src/controller/brokers/broker-fencing.ts'
import { ElectionType } from '../../../src/controller/elections.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { Cluster, typesOf } from './cluster.ts'

const { PREFERRED, UNCLEAN } = ElectionType

/** Starts brokers 1 and 2 and creates topics that are replicated on both. */
function twoBrokers(...topics: string[]): Cluster {
  const cluster = new Cluster()
  cluster.start(1)
  cluster.start(2)
  for (const topic of topics) cluster.assign(topic, 1, 2)
  return cluster
}

function stop(cluster: Cluster, id: number): void {
  cluster.apply(fence(cluster.context, cluster.state.brokers.get(id)!))
}

/** Sets the ISR of a topic's first partition, as its leader would. */
function setIsr(cluster: Cluster, topic: string, ...newIsr: number[]): void {
  const { leader, leaderEpoch, partitionEpoch } = cluster.partition(topic)
  const { id: topicId } = cluster.state.topicsByName.get(topic)!
  const newIsrWithEpochs = newIsr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
  const partition = { partitionIndex: 0, leaderEpoch, newIsrWithEpochs, partitionEpoch }
  cluster.request('AlterPartition', {
    brokerId: leader,
    brokerEpoch: cluster.state.brokers.get(leader)!.epoch,
    topics: [{ topicId, partitions: [partition] }],
  })
}

/** Sends ElectLeaders for the first partitions and returns the error codes by topic. */
function elect(cluster: Cluster, electionType: number, topics: readonly string[] | null) {
  const topicPartitions = topics?.map((topic) => ({ topic, partitions: [0] })) ?? null
  const { response } = cluster.request('ElectLeaders', { electionType, topicPartitions })
  return Object.fromEntries(
    response.replicaElectionResults.map(({ topic, partitionResult }) => [
      topic,
      partitionResult.map(({ errorCode }) => errorCode),
    ]),
  )
}

t.test('a preferred election picks the first replica if it is in sync', async (t) => {
  const cluster = twoBrokers('orders')
  stop(cluster, 1)
  cluster.heartbeat(1)
  t.strictSame(elect(cluster, PREFERRED, ['orders']), {
    orders: [ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE],
  })
  setIsr(cluster, 'orders', 2, 1)
  assertMatch(t, cluster.partition('orders'), { leader: 2, isr: [2, 1] })
  t.strictSame(elect(cluster, PREFERRED, ['orders']), { orders: [ErrorCode.NONE] })
  assertMatch(t, cluster.partition('orders'), { leader: 1, isr: [2, 1], leaderEpoch: 2 })
  t.strictSame(elect(cluster, PREFERRED, ['orders']), { orders: [ErrorCode.ELECTION_NOT_NEEDED] })
})

t.test(
  'a requested unclean election picks an out-of-sync replica despite the topic config',
  async (t) => {
    const cluster = twoBrokers('orders')
    stop(cluster, 2)
    stop(cluster, 1)
    t.strictSame(elect(cluster, UNCLEAN, ['orders']), {
      orders: [ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE],
    })
    cluster.heartbeat(2)
    t.equal(cluster.partition('orders').leader, -1)
    t.strictSame(elect(cluster, PREFERRED, ['orders']), {
      orders: [ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE],
    })
    t.strictSame(elect(cluster, UNCLEAN, ['orders']), { orders: [ErrorCode.NONE] })
    assertMatch(t, cluster.partition('orders'), { leader: 2, isr: [2], leaderRecoveryState: 1 })
  },
)

t.test('an election for all partitions reports only those that needed one', async (t) => {
  const cluster = twoBrokers('a', 'b', 'c')
  stop(cluster, 1)
  cluster.heartbeat(1)
  setIsr(cluster, 'a', 2, 1)
  cluster.assign('led', 1)
  t.strictSame(elect(cluster, PREFERRED, null), {
    a: [ErrorCode.NONE],
    b: [ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE],
    c: [ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE],
    led: [],
  })
})

t.test('an unregistered broker loses its leaderships', async (t) => {
  const cluster = twoBrokers('orders')
  const { response, records } = cluster.request('UnregisterBroker', { brokerId: 1 })
  t.strictSame(response, { errorCode: 0, errorMessage: '' })
  t.strictSame(typesOf(records), ['PartitionChangeRecord', 'UnregisterBrokerRecord'])
  assertMatch(t, cluster.partition('orders'), { leader: 2, isr: [2] })
  t.strictSame([...cluster.state.brokers.keys()], [2])
  t.throws(() => cluster.request('UnregisterBroker', { brokerId: 1 }), {
    code: ErrorCode.BROKER_ID_NOT_REGISTERED,
  })
})
