import { pause } from '../../../env/time/clock.ts'
import { METADATA_TOPIC } from '../../../protocol/metadata-topic.ts'
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../../protocol/schema/describe-quorum.ts'
import { answer, claim, type Finding, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const CONTROLLERS = [3000, 3001, 3002]
const OUTCOMES = ['Neither', 'Only producing', 'Only creating the topic', 'Both']

/** How long to wait for a DescribeQuorum response before retrying. */
const RETRY_MS = 200
/** How long to watch a cluster without a majority. */
const OUTAGE_MS = 1000

interface Quorum {
  readonly leader: number
  readonly epoch: number
}

const display = (before: Quorum, after: Quorum): Finding =>
  table(
    ['', 'LEADER', 'EPOCH'],
    [
      ['before', before.leader, before.epoch],
      ['after', after.leader, after.epoch],
    ],
  )

export const elections: Lab = {
  name: 'elections',
  title: 'How KRaft elects a leader',
  summary:
    'Controllers manage the cluster metadata: topics, partition leaders and configuration. They elect one active controller by majority vote, without ZooKeeper (KIP-595). Without a majority the metadata cannot change, but clients can still produce and consume.',
  cluster: {
    brokers: 1,
    controllers: CONTROLLERS.length,
    // Kafka's defaults.
    config: {
      'controller.quorum.fetch.timeout.ms': '2000',
      'controller.quorum.election.timeout.ms': '1000',
      'controller.quorum.request.timeout.ms': '2000',
    },
  },
  introduction: [
    'Controllers decide which brokers are alive and which replica leads each partition. They store these decisions in a replicated metadata log. Together they form the quorum, and its leader is the active controller. Each election starts a new numbered term, an epoch. This protocol is KRaft, a variant of Raft.',
    'Older clusters stored metadata in ZooKeeper, a separate system, and one of the brokers acted as the controller. A new controller first had to load all metadata from ZooKeeper. With KRaft, the standby controllers already have it. Kafka 4.0 removed ZooKeeper mode.',
  ],
  settings: [
    {
      name: 'isolated',
      description: 'Number of controllers that step 3 isolates',
      values: ['2', '1'],
    },
  ],
  topics: ['orders', 'returns', 'gifts'],
  links: [DOCS.kraft, DOCS.zooKeeper],
  steps: (stage, settings) => {
    const count = Number(settings.isolated)
    const { cluster } = stage
    /** Returns undefined while there is no leader. */
    const quorum = async (): Promise<Quorum | undefined> => {
      // Use a new connection each time. A request forwarded to an unreachable leader takes 5 seconds to fail,
      // and blocks later responses on its connection.
      const { client } = await stage.connect('observer')
      const response = await client.send(DescribeQuorumRequest, DescribeQuorumResponse, 1, {
        topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }],
      })
      const partition = response.topics[0]?.partitions[0]
      if (partition === undefined || partition.leaderId < 0) return undefined
      return { leader: partition.leaderId, epoch: partition.leaderEpoch }
    }
    /** @param old the previous leader, which is not accepted as the result */
    const elected = async (old?: number): Promise<Quorum> => {
      let found: Quorum | undefined
      const poll = async (): Promise<void> => {
        const seen = await quorum()
        if (seen !== undefined && seen.leader !== old) found = seen
      }
      return stage.until('a quorum leader', async () => {
        await Promise.race([poll(), pause(stage.clock, RETRY_MS)])
        return found
      })
    }
    const isCreated = () => cluster.topics().includes('gifts')
    // A leader without a majority may respond late or not at all.
    const create = () => cluster.createTopic('gifts', { partitions: 1 }).catch(() => {})
    const createWithRetries = () =>
      stage.until('the topic gifts', () => create().then(() => isCreated() || undefined))
    return [
      {
        narration: `This cluster has 3 controllers (node ids ${CONTROLLERS.join(', ')}) and one broker. We find the quorum leader with DescribeQuorum and isolate it from the other nodes.`,
        prediction: yesOrNo('Can the other two controllers elect a leader?'),
        run: async () => {
          await cluster.createTopic('orders', { partitions: 1 })
          const before = await elected()
          cluster.isolate(before.leader)
          const after = await elected(before.leader)
          return [
            display(before, after),
            answer(after.leader !== before.leader),
            claim(
              'The other two controllers elect a new leader with a higher epoch.',
              after.leader !== before.leader && after.epoch > before.epoch,
            ),
            text(
              "Followers fetch from the leader continuously. When a follower's fetch timeout expires, it checks that a majority would support it (pre-vote), and then requests votes for the next epoch. A voter rejects a candidate whose log is behind its own, so the winner has all committed metadata. The candidate wins with two votes out of three: its own and one more. The old leader is stale: without a majority, it cannot commit anything.",
            ),
          ]
        },
      },
      {
        narration:
          'The old leader reconnects, discovers the higher epoch and becomes a follower. Delayed requests from the old epoch are rejected. We create the topic returns, which only the active controller can do.',
        run: async () => {
          const before = await elected()
          cluster.heal()
          await cluster.createTopic('returns', { partitions: 1 })
          const after = await elected()
          return [
            display(before, after),
            claim(
              'There is still one leader, the epoch has not decreased, and the topic exists.',
              after.epoch >= before.epoch && cluster.topics().includes('returns'),
            ),
          ]
        },
      },
      {
        narration: `Now we isolate ${count} of the 3 controllers. We request a new topic, gifts, and meanwhile produce to the topic orders.`,
        prediction: { question: 'Which operations succeed?', choices: OUTCOMES },
        run: async () => {
          const { leader } = await elected()
          const follower = CONTROLLERS.find((id) => id !== leader)!
          for (const id of [follower, leader].slice(0, count)) cluster.isolate(id)
          if (count === 1) await createWithRetries()
          else await Promise.race([create(), pause(stage.clock, OUTAGE_MS)])
          await stage.send('shop', 'orders', ['tea'])
          const isStored = (await stage.values('cashier', 'orders')).includes('tea')
          return [
            answer(OUTCOMES[Number(isStored) + 2 * Number(isCreated())]!),
            claim('Producing and consuming still work.', isStored),
            claim(
              count === 1
                ? 'Two controllers are a majority, so the topic is created.'
                : 'Without a majority, the topic is not created.',
              isCreated() === (count === 1),
            ),
            text(
              'Without a majority there is no active controller, so a partition leader that fails is not replaced. Its partitions are unavailable until the broker or the majority returns.',
            ),
          ]
        },
      },
      {
        narration: 'The network heals, and we repeat the request for the topic gifts.',
        run: async () => {
          cluster.heal()
          await createWithRetries()
          return [
            claim('The quorum works, and the topic exists.', isCreated()),
            text(
              'A quorum of 3 controllers tolerates one failure, and a quorum of 5 tolerates two. An even number tolerates no more than the odd number below it. Partition leaders are not elected by vote: the active controller chooses one from the in-sync replicas.',
            ),
          ]
        },
      },
    ]
  },
}
