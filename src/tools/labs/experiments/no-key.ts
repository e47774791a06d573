import { seededRandom } from '../../../env/random.ts'
import { answer, type Bar, bars, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { type Traffic, trafficFrom } from '../stage.ts'

const TOPIC = 'clicks'
const PARTITIONS = 6
/** The number of flushes, and the records in each. */
const ROUNDS = 20
const PER_ROUND = 30
const MANY = 20_000
const CLICK = JSON.stringify({ page: '/basket', browser: 'Firefox', language: 'en', width: 1280 })

export const noKey: Lab = {
  name: 'no-key',
  title: 'How records without a key are partitioned',
  summary:
    'Older tutorials say that records without a key are distributed round-robin. The Java producer stopped doing that in Kafka 2.4. Its sticky partitioner fills a batch for one partition and then picks the next partition at random, so the producer sends fewer, larger batches.',
  cluster: { brokers: 3 },
  introduction: [
    'A record without a key can go to any partition, so the producer chooses one that is cheap to send to. It collects the records for each partition in a batch, and sends whole batches.',
    'The choice is made by the client. The producer in this lab models the Java producer; other clients may differ.',
  ],
  settings: [
    {
      name: 'batch.size',
      description: 'Maximum size of a batch in bytes',
      values: ['16384', '2048'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.producerConfigs],
  steps: (stage, settings) => {
    const batchSize = Number(settings['batch.size'])
    const { cluster } = stage
    const producer = (seed: number) =>
      stage.producer('web', { topic: TOPIC, batchSize, random: seededRandom(seed) })
    /** @param choose picks each record's partition; defaults to the producer's partitioner */
    const report = async (choose?: (at: number) => number): Promise<Traffic> => {
      const web = await producer(1)
      const traffic = trafficFrom(cluster.journal, 'Produce')
      for (let at = 0; at < ROUNDS * PER_ROUND; at++) {
        web.add(null, CLICK, choose?.(at))
        if (at % PER_ROUND === PER_ROUND - 1) await web.flush()
      }
      return traffic()
    }
    const counted = (): Promise<readonly Bar[]> =>
      Promise.all(
        Array.from({ length: PARTITIONS }, async (_, partition) => ({
          label: `${TOPIC}-${partition}`,
          value: await cluster.topic(TOPIC).count({ partition }),
        })),
      )
    let sticky: Traffic
    return [
      {
        narration: `A web server produces ${ROUNDS * PER_ROUND} clicks to a topic with ${PARTITIONS} partitions on 3 brokers. The records have no key. It sends ${PER_ROUND} at a time, as if that many accumulated during the linger time (linger.ms, 5 ms by default since Kafka 4.0).`,
        consolePage: `topics/${TOPIC}`,
        prediction: yesOrNo('Does every partition receive records?'),
        run: async () => {
          await stage.createTopic(
            TOPIC,
            Array.from({ length: PARTITIONS }, (_, at) => [at % 3]),
          )
          sticky = await report()
          const partitions = await counted()
          return [
            bars(...partitions),
            answer(partitions.every(({ value }) => value > 0)),
            claim(
              'The partitions have different numbers of records.',
              new Set(partitions.map(({ value }) => value)).size > 1,
            ),
            text(
              'This is not a bug or a bad hash: there is no key to hash. The producer stays with one partition until it has sent about batch.size bytes to it.',
            ),
          ]
        },
      },
      {
        narration:
          'Before Kafka 2.4, the Java producer used round-robin: it started at a random partition, and sent each record to the next one. We send the same clicks that way and compare the network traffic.',
        consolePage: 'inspector?filter=client:web+api:Produce',
        run: async () => {
          const roundRobin = await report((at) => at % PARTITIONS)
          return [
            table(
              ['PARTITIONER', 'REQUESTS', 'BYTES'],
              [
                ['sticky (today)', sticky.requests, sticky.bytes],
                ['round-robin (before 2.4)', roundRobin.requests, roundRobin.bytes],
              ],
            ),
            claim(
              'The sticky partitioner needs fewer requests and fewer bytes.',
              sticky.requests < roundRobin.requests && sticky.bytes < roundRobin.bytes,
            ),
            text(
              'Each round is one or two batches, instead of six batches to three brokers. KIP-480 introduced sticky partitioning. Since Kafka 3.3, the Java producer switches partitions after batch.size bytes, and by default favours partitions on faster brokers (partitioner.adaptive.partitioning.enable, KIP-794).',
            ),
          ]
        },
      },
      {
        narration: `Over time, every partition gets a share. The web server produces ${MANY.toLocaleString('en-US')} more clicks. The chart counts only these.`,
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          const before = await counted()
          const web = await producer(2)
          for (let at = 0; at < MANY; at++) web.add(null, CLICK)
          await web.flush()
          const added = (await counted()).map(({ label, value }, at) => {
            return { label, value: value - before[at]!.value }
          })
          const even = MANY / PARTITIONS
          return [
            bars(...added),
            claim(
              'Every partition received between half and twice its even share.',
              added.every(({ value }) => value > even / 2 && value < even * 2),
            ),
          ]
        },
      },
    ]
  },
}
