import { ALL } from '../../client/produce.js'
import { NONE, type Producer } from '../client/producer.js'
import { claim, table, text } from '../finding.js'
import type { Lab } from '../lab.js'

const TOPIC = 'payments'
const ACKS = [
  ['0', NONE],
  ['1', 1],
  ['all', ALL],
] as const
/** How long the isolated leader waits for its followers. */
const TIMEOUT_MS = 300

export const acks: Lab = {
  name: 'acks',
  title: 'acks=0, 1 and all during a leader failure',
  summary:
    'acks controls when a producer considers a record written: once it is sent (0), once the leader has appended it (1), or once all in-sync replicas have it (all). Only acks=all guarantees that an acknowledged record survives a leader failure.',
  cluster: { brokers: 3 },
  steps: (stage) => {
    const { cluster } = stage
    const producers = new Map<string, Producer>()
    /** @returns each producer's result, by its acks setting */
    const sendPayments = async (
      value: (acks: string) => string,
    ): Promise<ReadonlyMap<string, string>> => {
      const results = new Map<string, string>()
      for (const [name, producer] of producers) {
        producer.add(null, value(name))
        const [sent] = await producer.flush()
        const { error, offset } = sent!
        results.set(
          name,
          error ?? (offset === undefined ? 'no response' : `stored at offset ${offset}`),
        )
      }
      return results
    }
    const isInLog = async (value: string): Promise<boolean> =>
      (await stage.read('bank', TOPIC)).some((record) => record.value === value)
    let results: ReadonlyMap<string, string>
    let oldLeader: number
    return [
      {
        narration:
          "Each partition has one leader, the broker that producers write to. Followers on other brokers replicate its log. Three producers with different acks settings each send a valid payment and one that exceeds the topic's max.message.bytes.",
        consolePage: 'inspector?filter=api:Produce',
        run: async () => {
          await cluster.createTopic(TOPIC, {
            partitions: 1,
            replicas: 3,
            configs: { 'max.message.bytes': 1000, 'min.insync.replicas': 2 },
          })
          await cluster.waitForInSync(TOPIC)
          for (const [name, code] of ACKS) {
            const options = { topic: TOPIC, acks: code, timeoutMs: TIMEOUT_MS }
            producers.set(name, await stage.producer(`acks-${name}`, options))
          }
          const valid = await sendPayments((name) => `10 EUR with acks=${name}`)
          const oversized = await sendPayments((name) => `${name}${'x'.repeat(2000)}`)
          return [
            table(
              ['ACKS', 'VALID RECORD', 'OVERSIZED RECORD'],
              ACKS.map(([name]) => [name, valid.get(name)!, oversized.get(name)!]),
            ),
            claim(
              'With acks=0 the payment is lost, and the producer sees no error.',
              oversized.get('0') === 'no response' &&
                oversized.get('1') === 'MESSAGE_TOO_LARGE' &&
                oversized.get('all') === 'MESSAGE_TOO_LARGE',
            ),
          ]
        },
      },
      {
        narration:
          'Now a network partition isolates the leader from the other brokers. The controller has not detected it yet, and the producers can still reach the leader. Each sends a payment of 20 EUR.',
        consolePage: 'cluster',
        run: async () => {
          oldLeader = cluster.leaderOf(TOPIC)!.nodeId
          cluster.isolate(oldLeader)
          results = await sendPayments((name) => `20 EUR with acks=${name}`)
          return [
            table(['ACKS', 'RESPONSE'], [...results]),
            claim(
              'The acks=1 payment is acknowledged. The acks=all payment times out.',
              results.get('1')!.startsWith('stored') && results.get('all') === 'REQUEST_TIMED_OUT',
            ),
          ]
        },
      },
      {
        narration:
          "The controller stops receiving the old leader's heartbeats and elects another replica. Then the network heals: the old leader becomes a follower and truncates the records that the new leader does not have.",
        consolePage: 'cluster',
        run: async () => {
          await cluster.waitForLeader(TOPIC, 0, { not: oldLeader })
          cluster.heal()
          await cluster.waitForInSync(TOPIC)
          const outcomes = await Promise.all(
            ACKS.map(async ([name]) => {
              const first = await isInLog(`10 EUR with acks=${name}`)
              const second = await isInLog(`20 EUR with acks=${name}`)
              return [
                name,
                first ? 'present' : 'lost',
                results.get(name)!,
                second ? 'present' : 'lost',
              ]
            }),
          )
          return [
            table(['ACKS', '10 EUR', 'RESPONSE TO 20 EUR', '20 EUR'], outcomes),
            claim(
              'The payment that was acknowledged with acks=1 is lost.',
              outcomes[1]![3] === 'lost',
            ),
            text(
              'The acks=all payment is missing too, but it was never acknowledged, so its producer knows to retry.',
            ),
          ]
        },
      },
      {
        narration:
          'We retry that payment. A Java producer retries automatically for up to 2 minutes (delivery.timeout.ms).',
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          const producer = await stage.producer('acks-all', { topic: TOPIC })
          producer.add(null, '20 EUR with acks=all')
          await producer.flush()
          return [
            claim('The payment is in the log.', await isInLog('20 EUR with acks=all')),
            text(
              "acks=all has been the Java producer's default since Kafka 3.0 (KIP-679). Older tutorials give acks=1 as the default.",
            ),
          ]
        },
      },
    ]
  },
}
