import { t } from '#tap'
import { fence } from '../../../src/controller/brokers/broker-fencing.ts'
import { isActive } from '../../../src/controller/topics/leadership.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import type { PartitionImage } from '../../../src/metadata/topic.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { Cluster, uuid } from './cluster.ts'

const BROKERS = [1, 2, 3, 4]
const STEPS = 150
const SEEDS = ciOrSoak(6, 20)

const isWithin = (some: readonly number[], all: readonly number[]): boolean =>
  some.every((id) => all.includes(id))

/** The partition invariants, by description. */
const invariants: Record<string, (partition: PartitionImage, cluster: Cluster) => boolean> = {
  'the leader is active': ({ leader }, { state }) => leader === -1 || isActive(state, leader),
  'a leader is in sync': ({ leader, isr }) => leader === -1 || isr.includes(leader),
  'ISR members are active': ({ isr }, { state }) => isr.every((id) => isActive(state, id)),
  'ISR and ELR members are replicas': ({ isr, elr, replicas }) =>
    isWithin([...isr, ...elr], replicas),
  'the ISR and ELR are disjoint': ({ isr, elr }) => !elr.some((id) => isr.includes(id)),
  'no replica is listed twice': ({ isr, elr }) =>
    new Set([...isr, ...elr]).size === isr.length + elr.length,
  'a non-empty ISR has a leader': ({ leader, isr }) => isr.length === 0 || leader !== -1,
  'there is a leader if an ELR member is active': ({ leader, elr }, { state }) =>
    leader !== -1 || !elr.some((id) => isActive(state, id)),
  'the last leader is remembered while there is none': ({ leader, lastKnownElr }) =>
    (leader === -1) === (lastKnownElr.length === 1),
  'the ELR is empty if the ISR is large enough': ({ isr, elr }) =>
    isr.length < 2 || elr.length === 0,
}

/** Applies a random broker event and returns its description. */
function step(cluster: Cluster, random: Random): string {
  const id = BROKERS[random.int(BROKERS.length)]!
  const broker = cluster.state.brokers.get(id)!
  switch (random.int(6)) {
    case 0:
      cluster.apply(broker.fenced ? [] : fence(cluster.context, broker))
      return `the session of ${id} ends`
    case 1: {
      const { errorCode, shouldShutDown } = cluster.heartbeat(id, { wantShutDown: true }).response
      if (shouldShutDown) cluster.liveness.remove(id)
      return `${id} wants to stop (${errorCode}, ${shouldShutDown})`
    }
    case 2:
    case 3: {
      const clean = random.int(2) === 0
      cluster.liveness.remove(id)
      cluster.register(id, {
        incarnationId: uuid(`${cluster.nextOffset}`),
        previousBrokerEpoch: clean && broker.fenced ? broker.epoch : -1,
      })
      return `${id} restarts ${clean ? 'after a clean stop' : 'after a crash'}`
    }
    case 4:
      cluster.heartbeat(id)
      return `${id} sends a heartbeat`
    default:
      return `the leader of ${catchUp(cluster, random)} adds all active replicas to the ISR`
  }
}

/** Adds all active replicas of a random partition to its ISR. */
function catchUp(cluster: Cluster, random: Random): string {
  const topics = [...cluster.state.topicsByName.values()]
  const topic = topics[random.int(topics.length)]!
  const { leader, leaderEpoch, partitionEpoch, replicas } = topic.partitions.get(0)!
  if (leader === -1) return 'nothing'
  const isr = replicas.filter((id) => isActive(cluster.state, id))
  const { response } = cluster.request('AlterPartition', {
    brokerId: leader,
    brokerEpoch: cluster.state.brokers.get(leader)!.epoch,
    topics: [
      {
        topicId: topic.id,
        partitions: [
          {
            partitionIndex: 0,
            leaderEpoch,
            partitionEpoch,
            newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
          },
        ],
      },
    ],
  })
  return `${topic.name} (${response.topics[0]!.partitions[0]!.errorCode})`
}

t.test('partition invariants hold under random broker events', async (t) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = seededRandom(seed)
    const cluster = new Cluster()
    for (const id of BROKERS) cluster.start(id)
    const configs = [{ name: 'min.insync.replicas', value: '2' }]
    for (let i = 0; i < 4; i++) cluster.create(`t${i}`, 1, 3, { configs })
    const events: string[] = []
    for (let i = 0; i < STEPS; i++) {
      events.push(step(cluster, random))
      for (const { name, partitions } of cluster.state.topicsByName.values()) {
        const partition = partitions.get(0)!
        const broken = Object.entries(invariants).filter(([, holds]) => !holds(partition, cluster))
        if (broken.length === 0) continue
        t.fail(`seed ${seed}: ${broken.map(([description]) => description).join(', ')}`, {
          name,
          partition,
          events: events.slice(-8),
        })
        return
      }
    }
  }
  t.pass(`${SEEDS} seeds`)
})

/** Sends a request with arbitrary replicas, which may name its partition twice. */
function sendArbitraryRequest(cluster: Cluster, random: Random): void {
  const ids = () => Array.from({ length: random.int(4) }, () => random.int(5))
  const repeat = <T>(entry: () => T): T[] => Array.from({ length: 1 + random.int(2) }, entry)
  const { leader, leaderEpoch, partitionEpoch } = cluster.partition('t')
  const kind = random.int(4)
  if (kind === 0) {
    const topicPartitions = [{ topic: 't', partitions: repeat(() => 0) }]
    cluster.request('ElectLeaders', { electionType: random.int(2), topicPartitions })
  } else if (kind === 1) {
    const partitions = repeat(() => ({
      partitionIndex: 0,
      leaderEpoch,
      partitionEpoch,
      newIsrWithEpochs: [leader, ...ids()].map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
    }))
    cluster.request('AlterPartition', {
      brokerId: leader,
      brokerEpoch: cluster.state.brokers.get(leader)?.epoch ?? -1,
      topics: [{ topicId: cluster.state.topicsByName.get('t')!.id, partitions }],
    })
  } else {
    const partitions = repeat(() => ({
      partitionIndex: 0,
      replicas: random.int(4) === 0 ? null : ids(),
    }))
    cluster.request('AlterPartitionReassignments', { topics: [{ name: 't', partitions }] })
  }
}

t.test('arbitrary requests violate no invariant', async (t) => {
  const inconsistent: object[] = []
  for (let seed = 1; seed <= 2 * SEEDS; seed++) {
    const random = seededRandom(seed)
    const cluster = new Cluster({ 'unclean.leader.election.enable': `${seed % 2 === 0}` })
    const withoutElr = { name: 'eligible.leader.replicas.version', featureLevel: 0 }
    if (seed % 3 === 0)
      cluster.apply([{ type: 'FeatureLevelRecord', version: 0, data: withoutElr }])
    for (const id of BROKERS) cluster.start(id)
    cluster.create('t', 1, 3, { configs: [{ name: 'min.insync.replicas', value: '2' }] })
    for (let i = 0; i < STEPS && inconsistent.length === 0; i++) {
      if (random.int(4) === 0) step(cluster, random)
      else sendArbitraryRequest(cluster, random)
      const { leader, isr, replicas } = cluster.partition('t')
      if (!isWithin(isr, replicas) || !isWithin([leader], [-1, ...isr]))
        inconsistent.push({ seed, leader, isr, replicas })
    }
  }
  t.strictSame(inconsistent, [])
})

t.test('an inconsistent partition in the log is replayed and remains changeable', async (t) => {
  const cluster = new Cluster()
  for (const id of BROKERS) cluster.start(id)
  const { topicId } = cluster.assign('t', 1, 2)
  cluster.apply([
    {
      type: 'PartitionChangeRecord',
      version: 0,
      data: { topicId, partitionId: 0, isr: [1, 2, 3] },
    },
  ])
  cluster.apply(fence(cluster.context, cluster.state.brokers.get(1)!))
  t.equal(cluster.partition('t').leader, 2)
})
