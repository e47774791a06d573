import { pause } from '../../../env/time/clock.ts'
import { answer, claim, type Finding, rows, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { replicaTable } from '../replica-table.ts'

const TOPIC = 'orders'
/** Exceeds replica.fetch.wait.max.ms, so that a follower's waiting Fetch request ends. */
const FETCH_WAIT_MS = 550

export const replication: Lab = {
  name: 'replication',
  title: 'Replicas and the high watermark',
  summary:
    "Followers copy the leader's log. The high watermark advances when all in-sync replicas have a record, and consumers read only below it. Any in-sync replica can therefore replace the leader without losing a record that a consumer has seen.",
  introduction: [
    'To survive a broker failure, a partition has copies (replicas) on several brokers. Producers write to one of them, the leader. The others are followers, which fetch from the leader. The leader and the followers that keep up are the in-sync replicas (ISR).',
    "A replica's log end offset is the offset that its next record will get. The high watermark is the offset below which all in-sync replicas have every record. Those records are called committed.",
  ],
  settings: [
    {
      name: 'follower',
      description: 'Whether broker 2 loses its network or shuts down cleanly',
      values: ['isolated', 'stopped'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.replication],
  cluster: {
    brokers: 3,
    // Keeps an isolated follower in the ISR while the learner reads.
    config: { 'replica.lag.time.max.ms': '86400000', 'broker.session.timeout.ms': '86400000' },
  },
  steps: (stage, settings) => {
    const { cluster } = stage
    const isStopped = settings.follower === 'stopped'
    const observe = async (statement: string, expected: string): Promise<readonly Finding[]> => {
      const cells = await stage.values('reader', TOPIC)
      return [
        replicaTable(stage, TOPIC),
        rows({ label: 'consumed', cells }),
        claim(statement, cells.join('') === expected),
      ]
    }
    return [
      {
        narration:
          'The topic orders has one partition with 3 replicas, led by broker 1. We produce the records a and b, which get the offsets 0 and 1.',
        run: async () => {
          await stage.createTopic(TOPIC, [[1, 0, 2]])
          await stage.send('shop', TOPIC, ['a', 'b'])
          return observe('Both records are committed, and a consumer receives them.', 'ab')
        },
      },
      {
        narration: `Broker 2 ${isStopped ? 'shuts down cleanly, which removes it from the ISR' : 'loses its network, but is still in the ISR'}. We produce c without waiting for the followers (acks=1). Brokers 0 and 1 store it at offset 2.`,
        prediction: yesOrNo('Can a consumer read c?'),
        run: async () => {
          if (isStopped) await cluster.brokers[2]!.stop()
          else cluster.isolate(2)
          await pause(stage.clock, FETCH_WAIT_MS)
          await stage.send('shop', TOPIC, ['c'], { acks: 1 })
          await stage.until('broker 0 to replicate c', () => {
            const { logEndOffset, highWatermark } = cluster.logOf(0, TOPIC)!
            return (isStopped ? highWatermark : logEndOffset) === 3 || undefined
          })
          return [
            answer((await stage.values('reader', TOPIC)).includes('c')),
            ...(isStopped
              ? await observe('The high watermark waits only for the ISR.', 'abc')
              : await observe('The high watermark waits for every replica in the ISR.', 'ab')),
            text(
              'By default, a follower leaves the ISR after 9 seconds without heartbeats (broker.session.timeout.ms), or after lagging for 30 seconds (replica.lag.time.max.ms). This lab raises both limits so that you can look.',
            ),
          ]
        },
      },
      {
        narration:
          'Broker 2 returns and fetches c. The offset in its next Fetch request tells the leader that it has caught up.',
        run: async () => {
          cluster.heal()
          await cluster.brokers[2]!.start()
          await stage.waitForInSync(TOPIC)
          return observe('The consumer receives all three records.', 'abc')
        },
      },
      {
        narration:
          'The leader shuts down, and the controller chooses a new one from the ISR. This starts a new leader epoch. We produce d.',
        run: async () => {
          await cluster.brokers[1]!.stop()
          await stage.send('shop', TOPIC, ['d'])
          return observe('The new leader continues the same log.', 'abcd')
        },
      },
    ]
  },
}
