import { ALL } from '../../cluster-client/produce.ts'
import type { SendResult } from '../client/producer.ts'
import { answer, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'contracts'

export const minInsync: Lab = {
  name: 'min-insync',
  title: 'What min.insync.replicas guarantees',
  summary:
    'With acks=all, the leader rejects records while there are fewer in-sync replicas than min.insync.replicas. Records with acks=1 are accepted, but consumers cannot read them until enough replicas are in sync again.',
  cluster: { brokers: 3 },
  introduction: [
    'acks=all waits for the in-sync replicas, but failures can reduce those to the leader alone. The topic setting min.insync.replicas (default: 1) is the size of the smallest ISR that accepts acks=all. If more replicas are in sync, the leader still waits for all of them.',
  ],
  settings: [
    { name: 'min.insync.replicas', description: 'Minimum size of the ISR', values: ['2', '1'] },
  ],
  topics: [TOPIC],
  links: [DOCS.replication, DOCS.topicConfigs],
  steps: (stage, settings) => {
    const minimum = Number(settings['min.insync.replicas'])
    const isStrict = minimum > 1
    const { cluster } = stage
    const partition = () => cluster.topic(TOPIC).partitions()[0]!
    const inSync = async (): Promise<number> => {
      const [topic] = await (await stage.client('office')).topics([TOPIC])
      return topic!.partitions[0]!.isrNodes.length
    }
    const untilInSync = (count: number) =>
      stage.until(`${count} in-sync replicas`, async () => (await inSync()) === count || undefined)
    const sign = (value: string, acks = ALL) => stage.send('office', TOPIC, [value], { acks })
    const response = ({ error, offset }: SendResult): string =>
      error ?? `stored at offset ${offset}`
    const readable = async () => (await stage.read('archive', TOPIC)).map(({ value }) => value!)
    return [
      {
        narration: `The topic ${TOPIC} has 3 replicas and min.insync.replicas=${minimum}. The leader and the followers that keep up with it are the in-sync replicas (ISR). We produce with acks=all, then stop one broker and produce again.`,
        run: async () => {
          await stage.createTopic(TOPIC, [[0, 1, 2]], settings)
          const first = await sign('first')
          await cluster.brokers[2]!.stop()
          await untilInSync(2)
          const second = await sign('second')
          return [
            table(
              ['ISR SIZE', 'RECORD', 'ACKS', 'RESPONSE'],
              [
                [3, 'first', 'all', response(first)],
                [2, 'second', 'all', response(second)],
              ],
            ),
            claim(
              'Both records are acknowledged.',
              first.error === undefined && second.error === undefined,
            ),
          ]
        },
      },
      {
        narration:
          'We stop a second broker. The ISR shrinks to the leader alone. We produce with acks=all, and then with acks=1.',
        prediction: yesOrNo('Is the acks=all record accepted?'),
        run: async () => {
          await cluster.brokers[1]!.stop()
          await untilInSync(1)
          const third = await sign('third')
          const fourth = await sign('fourth', 1)
          return [
            table(
              ['ISR SIZE', 'RECORD', 'ACKS', 'RESPONSE'],
              [
                [1, 'third', 'all', response(third)],
                [1, 'fourth', '1', response(fourth)],
              ],
            ),
            answer(third.error === undefined),
            claim(
              !isStrict
                ? 'Both are accepted: acks=all now guarantees only one copy.'
                : 'acks=all is rejected and acks=1 is accepted: min.insync.replicas rejects only acks=all writes.',
              third.error === (isStrict ? 'NOT_ENOUGH_REPLICAS' : undefined) &&
                fourth.error === undefined,
            ),
          ]
        },
      },
      {
        narration: "A consumer reads the topic. The fourth record is in the leader's log.",
        consolePage: `topics/${TOPIC}`,
        prediction: yesOrNo('Does the consumer receive the fourth record?'),
        run: async () => {
          const found = await readable()
          const { highWatermark, logEndOffset } = partition()
          return [
            table(
              ['CONSUMED', 'HIGH WATERMARK', 'LOG END OFFSET'],
              [[found.join(', '), highWatermark, logEndOffset]],
            ),
            answer(found.includes('fourth')),
            claim(
              'Consumers read up to the high watermark, which advances only while the ISR has its minimum size.',
              found.length === highWatermark && logEndOffset - highWatermark === (isStrict ? 1 : 0),
            ),
            text(
              'This rule dates from Kafka 3.7 (KIP-966). Before that, a lone leader always advanced the high watermark, and consumers could read records that were lost a moment later.',
            ),
          ]
        },
      },
      {
        narration: 'One of the brokers restarts and catches up with the leader.',
        run: async () => {
          await cluster.brokers[2]!.start()
          await untilInSync(2)
          await stage.until(
            'the fourth record',
            async () => (await readable()).includes('fourth') || undefined,
          )
          const fifth = await sign('fifth')
          const found = await readable()
          return [
            table(['CONSUMED'], [[found.join(', ')]]),
            claim(
              'With two in-sync replicas, the fourth record is visible and acks=all is accepted.',
              fifth.error === undefined && found.includes('fifth'),
            ),
            text(
              'The usual setup is a replication factor of 3 with min.insync.replicas=2 and acks=all. Producers can continue while one broker is down, and losing one broker loses no acknowledged record.',
            ),
          ]
        },
      },
    ]
  },
}
