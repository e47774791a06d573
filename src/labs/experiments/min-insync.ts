import { ALL } from '../../client/produce.js'
import type { SendResult } from '../client/producer.js'
import { claim, table, text } from '../finding.js'
import type { Lab } from '../lab.js'

const TOPIC = 'contracts'

export const minInsync: Lab = {
  name: 'min-insync',
  title: 'What min.insync.replicas guarantees',
  summary:
    'With acks=all, the leader rejects records while there are fewer in-sync replicas than min.insync.replicas. Records with acks=1 are accepted, but consumers cannot read them until enough replicas are in sync again.',
  cluster: { brokers: 3 },
  steps: (stage) => {
    const { cluster } = stage
    const partition = () => cluster.topic(TOPIC).partitions()[0]!
    const followers = () => {
      const leader = cluster.leaderOf(TOPIC)!.nodeId
      return cluster.brokers.filter(({ nodeId }) => nodeId !== leader)
    }
    const inSync = async (): Promise<number> => {
      const [topic] = await (await stage.client('office')).topics([TOPIC])
      return topic!.partitions[0]!.isrNodes.length
    }
    const untilInSync = (count: number) =>
      stage.until(`${count} in-sync replicas`, async () => (await inSync()) === count || undefined)
    const sign = async (value: string, acks = ALL): Promise<SendResult> => {
      const office = await stage.producer('office', { topic: TOPIC, acks })
      office.add(null, value)
      return (await office.flush())[0]!
    }
    const response = ({ error, offset }: SendResult): string =>
      error ?? `stored at offset ${offset}`
    const readable = async () => (await stage.read('archive', TOPIC)).map(({ value }) => value!)
    return [
      {
        narration: `The topic ${TOPIC} has 3 replicas and min.insync.replicas=2. The leader and the followers that keep up with it are the in-sync replicas (ISR). We produce with acks=all, then stop one broker and produce again.`,
        consolePage: 'cluster',
        run: async () => {
          await cluster.createTopic(TOPIC, {
            partitions: 1,
            replicas: 3,
            configs: { 'min.insync.replicas': 2 },
          })
          await cluster.waitForInSync(TOPIC)
          const first = await sign('first')
          await followers()[0]!.stop()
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
          'We stop a second broker. The ISR shrinks to the leader alone, which is below min.insync.replicas. We produce with acks=all, and then with acks=1.',
        consolePage: 'cluster',
        run: async () => {
          await followers()
            .find(({ state }) => state === 'running')!
            .stop()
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
            claim(
              'acks=all is rejected and acks=1 is accepted: min.insync.replicas rejects only acks=all writes.',
              third.error === 'NOT_ENOUGH_REPLICAS' && fourth.error === undefined,
            ),
          ]
        },
      },
      {
        narration:
          "A consumer reads the topic. The fourth record is in the leader's log, but is it visible?",
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          const found = await readable()
          const { highWatermark, logEndOffset } = partition()
          return [
            table(
              ['CONSUMED', 'HIGH WATERMARK', 'LOG END OFFSET'],
              [[found.join(', '), highWatermark, logEndOffset]],
            ),
            claim(
              'No. Consumers read up to the high watermark, which covers only sufficiently replicated records.',
              !found.includes('fourth') && highWatermark < logEndOffset,
            ),
            text(
              'This rule dates from Kafka 3.7 (KIP-966). Before that, a lone leader advanced the high watermark, and consumers could read records that were lost a moment later.',
            ),
          ]
        },
      },
      {
        narration: 'One of the brokers restarts and catches up with the leader.',
        consolePage: 'cluster',
        run: async () => {
          await followers()[0]!.start()
          await stage.until(
            'the fourth record',
            async () => (await readable()).includes('fourth') || undefined,
          )
          const fifth = await sign('fifth')
          const found = await readable()
          return [
            table(['CONSUMED'], [[found.join(', ')]]),
            claim(
              'With two in-sync replicas, the fourth record is visible and acks=all is accepted again.',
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
