import { ALL } from '../../cluster-client/produce.ts'
import { NONE, type Producer } from '../client/producer.ts'
import { answer, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { replicaTable } from '../replica-table.ts'

const TOPIC = 'payments'
const ACKS = [
  ['0', NONE],
  ['1', 1],
  ['all', ALL],
] as const
/** How long the leader waits for its followers during the network partition. */
const TIMEOUT_MS = 300

export const acks: Lab = {
  name: 'acks',
  title: 'acks=0, 1 and all during a leader failure',
  summary:
    'acks controls when a producer considers a record written: once it is sent (0), once the leader has appended it (1), or once all in-sync replicas have it (all). An acknowledged record is certain to survive the loss of the leader only with acks=all and a min.insync.replicas of at least 2, as in this lab. With the default of 1, the leader can be the only in-sync replica.',
  cluster: { brokers: 3, config: { 'broker.session.timeout.ms': '4000' } },
  introduction: [
    'An acknowledgement is the response that tells a producer that its record is stored. With acks=0, the producer expects none. With acks=1, the leader responds after writing the record. With acks=all, it first waits for all in-sync replicas. The difference shows when a broker fails.',
  ],
  settings: [
    {
      name: 'isolated',
      description: 'The replica that loses contact with the cluster',
      values: ['leader', 'follower'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.replication, DOCS.producerConfigs],
  steps: (stage, settings) => {
    const isLeaderLost = settings.isolated === 'leader'
    const isolated = isLeaderLost ? 1 : 2
    const { cluster } = stage
    const producers = new Map<string, Producer>()
    const connect = async (timeoutMs: number): Promise<void> => {
      for (const [name, acks] of ACKS) {
        producers.set(name, await stage.producer(`acks-${name}`, { topic: TOPIC, acks, timeoutMs }))
      }
    }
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
    return [
      {
        narration:
          "Each partition has one leader, the broker that producers write to. Followers on other brokers replicate its log. Our topic has 3 replicas and min.insync.replicas=2. Three producers with different acks settings each send a valid payment and one that exceeds the topic's max.message.bytes.",
        consolePage: 'inspector?filter=api:Produce',
        run: async () => {
          const configs = { 'max.message.bytes': 1000, 'min.insync.replicas': 2 }
          await stage.createTopic(TOPIC, [[1, 0, 2]], configs)
          await connect(30_000)
          const valid = await sendPayments((name) => `10 EUR with acks=${name}`)
          const oversized = await sendPayments((name) => `${name}${'x'.repeat(2000)}`)
          return [
            table(
              ['ACKS', 'VALID RECORD', 'OVERSIZED RECORD'],
              ACKS.map(([name]) => [name, valid.get(name)!, oversized.get(name)!]),
            ),
            claim(
              'With acks=0 the oversized payment is lost, and the producer sees no error.',
              oversized.get('0') === 'no response' &&
                oversized.get('1') === 'MESSAGE_TOO_LARGE' &&
                oversized.get('all') === 'MESSAGE_TOO_LARGE',
            ),
          ]
        },
      },
      {
        narration: `Now a network failure isolates broker ${isolated}, ${isLeaderLost ? 'the leader' : 'a follower'}, from the other nodes. The controller has not detected it yet, and the producers can still reach the leader. Each sends a payment of 20 EUR. Then the controller misses the broker's heartbeats and removes it from the ISR${isLeaderLost ? ', which makes another replica the leader' : ''}.`,
        run: async () => {
          await connect(TIMEOUT_MS)
          await stage.waitForInSync(TOPIC)
          cluster.isolate(isolated)
          results = await sendPayments((name) => `20 EUR with acks=${name}`)
          await stage.until('the ISR to shrink and commit its records', () => {
            const { isr, highWatermark } = cluster.topic(TOPIC).partitions()[0]!
            return (
              (!isr.includes(isolated) && highWatermark === (isLeaderLost ? 3 : 6)) || undefined
            )
          })
          return [
            table(['ACKS', 'RESPONSE'], [...results]),
            replicaTable(stage, TOPIC),
            claim(
              'The acks=1 payment is acknowledged. The acks=all payment times out.',
              results.get('1')!.startsWith('stored') && results.get('all') === 'REQUEST_TIMED_OUT',
            ),
          ]
        },
      },
      {
        narration: `The network heals. Broker ${isolated} compares its log with the current leader's, and makes them match.`,
        prediction: yesOrNo('Does the acknowledged acks=1 payment of 20 EUR survive?'),
        run: async () => {
          cluster.heal()
          await stage.waitForInSync(TOPIC)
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
            replicaTable(stage, TOPIC),
            answer(outcomes[1]![3] === 'present'),
            claim(
              isLeaderLost
                ? 'The old leader truncates the records that the new leader lacks. The payment that was acknowledged with acks=1 is lost.'
                : 'The follower catches up, and no payment is lost.',
              (outcomes[1]![3] === 'lost') === isLeaderLost &&
                cluster.logOf(isolated, TOPIC)!.logEndOffset === (isLeaderLost ? 3 : 6),
            ),
            text(
              'The acks=all payment was never acknowledged. After a timeout, a record may or may not be stored, so its producer retries.',
            ),
          ]
        },
      },
      {
        narration:
          'We retry that payment. A Java producer retries automatically for up to 2 minutes (delivery.timeout.ms).',
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          const payment = '20 EUR with acks=all'
          await stage.send('acks-all', TOPIC, [payment])
          const copies = (await stage.values('bank', TOPIC)).filter((value) => value === payment)
          return [
            claim(
              isLeaderLost
                ? 'The payment is in the log.'
                : 'The payment is in the log twice, because our producer is not idempotent (see the lab retries).',
              copies.length === (isLeaderLost ? 1 : 2),
            ),
            text(
              "acks=all has been the Java producer's default since Kafka 3.0 (KIP-679). Older tutorials give acks=1 as the default.",
            ),
          ]
        },
      },
    ]
  },
}
