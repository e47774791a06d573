import { pause, systemClock } from '../../env/time/clock.js'
import { METADATA_TOPIC } from '../../protocol/metadata-topic.js'
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../protocol/schema/describe-quorum.js'
import { claim, type Finding, rows, table, text } from '../finding.js'
import type { Lab } from '../lab.js'

const CONTROLLERS = [3000, 3001, 3002]

/** How long to wait for a DescribeQuorum response before retrying. */
const RETRY_MS = 200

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
    // Kafka's defaults: the quorum's fetch timeout is much shorter than the broker session timeout.
    config: { 'controller.quorum.fetch.timeout.ms': '2000', 'broker.session.timeout.ms': '9000' },
  },
  steps: (stage) => {
    const { cluster } = stage
    let attempts = 0
    /** Returns undefined while there is no leader. */
    const quorum = async (): Promise<Quorum | undefined> => {
      // Use a new connection each time. A request forwarded to an unreachable leader takes 5 seconds to fail,
      // and blocks later responses on its connection.
      const { client } = await stage.client(`observer-${++attempts}`)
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
        await Promise.race([poll(), pause(systemClock, RETRY_MS)])
        return found
      })
    }
    const produce = async (value: string): Promise<string | undefined> => {
      const shop = await stage.producer('shop', { topic: 'orders' })
      shop.add(null, value)
      return (await shop.flush())[0]!.error
    }
    return [
      {
        narration: `This cluster has 3 controllers (node ids ${CONTROLLERS.join(', ')}) and one broker. We find the quorum leader with DescribeQuorum and isolate it from the other nodes.`,
        consolePage: 'cluster',
        run: async () => {
          await cluster.createTopic('orders', { partitions: 1 })
          const before = await elected()
          cluster.isolate(before.leader)
          const after = await elected(before.leader)
          return [
            display(before, after),
            claim(
              'The other two controllers elect a new leader with a higher epoch.',
              after.leader !== before.leader && after.epoch > before.epoch,
            ),
            text(
              "Followers fetch from the leader continuously. When a follower's fetch timeout expires, it requests votes for the next epoch. It wins with two votes out of three: its own and one more.",
            ),
          ]
        },
      },
      {
        narration:
          'The old leader reconnects, discovers the higher epoch and becomes a follower. We create a topic, which only the active controller can do.',
        consolePage: 'cluster',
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
        narration:
          'Now we isolate two of the three controllers, including the leader, so no majority can form. We request a new topic, gifts, and meanwhile produce to the topic orders.',
        consolePage: 'cluster',
        run: async () => {
          const { leader } = await elected()
          const follower = CONTROLLERS.find((id) => id !== leader)!
          cluster.isolate(leader)
          cluster.isolate(follower)
          const isCreated = () => cluster.topics().includes('gifts')
          // A leader without a majority may respond late or not at all.
          const create = () => cluster.createTopic('gifts', { partitions: 1 }).catch(() => {})
          void create()
          const error = await produce('produced without a quorum')
          const records = await stage.read('cashier', 'orders')
          const wasCreated = isCreated()
          cluster.heal()
          await stage.until('the topic gifts', async () => {
            await create()
            return isCreated() || undefined
          })
          return [
            rows(
              { label: 'orders', cells: records.map(({ value }) => value!) },
              {
                label: 'gifts',
                cells: [wasCreated ? 'created immediately' : 'created after the quorum recovered'],
              },
            ),
            claim(
              'Producing and consuming still work.',
              error === undefined && records.length === 1,
            ),
            claim('The topic is created only after a majority is restored.', !wasCreated),
            text(
              'A quorum of 3 controllers tolerates one failure, and a quorum of 5 tolerates two. An even number tolerates no more than the odd number below it. Partition leaders are not elected by vote: the active controller chooses one from the in-sync replicas.',
            ),
          ]
        },
      },
    ]
  },
}
