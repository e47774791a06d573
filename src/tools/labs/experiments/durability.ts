import { listed } from '../../../util/format.ts'
import { answer, claim, type Finding, table } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPICS = ['one-copy', 'two-copies', 'three-copies']
/** The brokers, in the order in which they stop. */
const BROKERS = [2, 1, 0]

export const durability: Lab = {
  name: 'durability',
  title: 'How many broker failures a topic tolerates',
  summary:
    'Committed records are safe while one in-sync replica remains. The leader accepts acks=all only while at least min.insync.replicas (default: 1) are in sync. Three replicas with a minimum of two tolerate one failure without stopping producers.',
  introduction: [
    'The replication factor is the number of replicas of each partition. We compare three topics with the factors 1, 2 and 3 while their brokers stop. If min.insync.replicas exceeds the replication factor, current Kafka versions use the replication factor as the minimum.',
  ],
  settings: [
    {
      name: 'min.insync.replicas',
      description: 'Minimum size of the ISR, for all three topics',
      values: ['2', '1', '3'],
    },
  ],
  topics: [...TOPICS],
  links: [DOCS.replication, DOCS.topicConfigs],
  cluster: { brokers: 3 },
  steps: (stage, settings) => {
    const { cluster } = stage
    const minimum = Number(settings['min.insync.replicas'])
    const probe = async (topic: string) => {
      const { leader, isr } = cluster.topic(topic).partitions()[0]!
      if (leader < 0) return [topic, 0, 'no leader', 'no leader'] as const
      const { error } = await stage.send('shop', topic, ['tea'])
      // Below the minimum ISR, a new leader cannot advance the high watermark that it had as a follower.
      await stage.until('the followers to learn the high watermark', () => {
        const marks = new Set(isr.map((id) => cluster.logOf(id, topic)!.highWatermark))
        return marks.size === 1 || undefined
      })
      return [
        topic,
        isr.length,
        error ?? 'stored',
        (await stage.read('reader', topic)).length,
      ] as const
    }
    const observe = async (stopped: number): Promise<readonly Finding[]> => {
      const results = []
      for (const topic of TOPICS) results.push(await probe(topic))
      const accepted = results.filter(([, , write]) => write === 'stored').map(([topic]) => topic)
      const expected = TOPICS.filter((_, at) => at + 1 - stopped >= Math.min(minimum, at + 1))
      return [
        table(['TOPIC', 'ISR SIZE', 'WRITE', 'READABLE RECORDS'], results),
        ...(stopped > 0 ? [answer(accepted.length)] : []),
        claim(
          expected.length === 0
            ? 'No topic has enough in-sync replicas to accept the record.'
            : `There are enough in-sync replicas to accept the record ${expected.length < TOPICS.length ? `only in ${listed(expected)}` : 'in all three topics'}.`,
          `${accepted}` === `${expected}`,
        ),
      ]
    }
    return [
      {
        narration: `All three topics have min.insync.replicas=${minimum}. We write to each with acks=all, and read it.`,
        run: async () => {
          for (const [at, topic] of TOPICS.entries()) {
            await stage.createTopic(topic, [BROKERS.slice(0, at + 1)], settings)
          }
          return observe(0)
        },
      },
      {
        narration: 'Broker 2 stops. It has a replica of every topic.',
        prediction: { question: 'How many topics accept a write?', choices: ['0', '1', '2'] },
        run: async () => {
          await cluster.brokers[2]!.stop()
          return observe(1)
        },
      },
      {
        narration: 'Broker 1 stops too. Only three-copies has a replica on broker 0.',
        prediction: { question: 'How many topics accept a write?', choices: ['0', '1', '2'] },
        run: async () => {
          await cluster.brokers[1]!.stop()
          return observe(2)
        },
      },
    ]
  },
}
