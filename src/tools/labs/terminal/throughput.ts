import { monotonicMs } from '../../../env/time/machine-time.ts'
import { CompressionType } from '../../../protocol/records/index.ts'
import type { ProducerOptions } from '../client/producer.ts'
import { answer, claim, table } from '../finding.ts'
import type { Lab, Step } from '../lab.ts'
import { DOCS } from '../links.ts'
import { trafficFrom } from '../stage.ts'
import { THROUGHPUT } from '../terminal-labs.ts'

const TOPIC = 'clicks'
const ROUNDS = 20
/** Minimum number of rounds won. Equally fast variants reach it by chance in at most 0.3% of runs. */
const MIN_WINS = 17
/** The ratio of rates that wins a round. */
const MIN_LEAD = 1.1
const NO_WINNER = 'No clear winner'

type Variant = Pick<ProducerOptions, 'acks' | 'compression'> & { readonly records?: number }

/** Returns the variant that is faster than each other one in most rounds. `rates` has an entry per round. */
export function findWinner(all: readonly { name: string; rates: readonly number[] }[]): string {
  const beats = (own: readonly number[], other: readonly number[]) =>
    own.filter((rate, round) => rate >= other[round]! * MIN_LEAD).length >= MIN_WINS
  return all.find((a) => all.every((b) => a === b || beats(a.rates, b.rates)))?.name ?? NO_WINNER
}

export const throughput: Lab = {
  ...THROUGHPUT,
  introduction: [
    'Latency is the time that one request takes. Throughput is the number of records per second. We measure both with one request in flight.',
    'The figures describe samsa on this machine, with the producer and three brokers in one process. They vary between runs, and are not a benchmark of Apache Kafka.',
    `The variants alternate, so that other load affects them equally. The winner must be 10% faster than each other variant in ${MIN_WINS} of ${ROUNDS} rounds.`,
  ],
  settings: [
    {
      name: 'delay.ms',
      description: 'Network delay between the brokers',
      values: ['10', '0', '2'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.efficiency, DOCS.producerConfigs],
  cluster: { brokers: 3 },
  steps: (stage, settings) => {
    const { cluster } = stage
    const end = () => cluster.logOf(0, TOPIC)!.logEndOffset
    const prepare = async (name: string, { records = 500, ...options }: Variant) => {
      const web = await stage.producer('web', { topic: TOPIC, batchSize: 1_000_000, ...options })
      const rates: number[] = []
      let bytes = 0
      const measure = async (): Promise<void> => {
        const traffic = trafficFrom(cluster.journal, 'Produce')
        const startMs = monotonicMs()
        for (let at = 0; at < records; at++) web.add(null, `{"page":"/basket","user":${at}}`)
        await web.flush()
        rates.push((1000 * records) / (monotonicMs() - startMs))
        bytes += traffic().bytes
        // The next variant must not pay for the replication of this batch.
        await stage.until(
          'replication',
          () => cluster.topic(TOPIC).partitions()[0]!.highWatermark === end() || undefined,
        )
      }
      const row = () => {
        const rate = rates.toSorted((a, b) => a - b)[ROUNDS / 2]!
        const ms = (1000 * records) / rate
        return [name, ms.toFixed(1), Math.round(rate), Math.round(bytes / ROUNDS / records)]
      }
      return { name, records, rates, measure, row }
    }
    const delayMs = Number(settings['delay.ms'])
    const compare = (narration: string, variants: Readonly<Record<string, Variant>>): Step => ({
      narration,
      prediction: {
        question: 'Which has the highest throughput?',
        choices: [...Object.keys(variants), NO_WINNER],
      },
      run: async () => {
        if (!cluster.topic(TOPIC).exists()) {
          await stage.createTopic(TOPIC, [[0, 1, 2]])
          cluster.degrade({ delayMs })
        }
        const results = []
        for (const each of Object.entries(variants)) results.push(await prepare(...each))
        const expected = results.reduce((sum, { records }) => sum + ROUNDS * records, end())
        for (let round = 0; round < ROUNDS; round++) {
          for (const { measure } of round % 2 ? results.toReversed() : results) await measure()
        }
        // The first variant always has acks=all.
        const { records, rates } = results[0]!
        const shortestMs = (1000 * records) / Math.max(...rates)
        return [
          table(
            ['', 'MEDIAN LATENCY (ms)', 'RECORDS/s', 'BYTES/RECORD'],
            results.map(({ row }) => row()),
          ),
          answer(findWinner(results)),
          claim('Every record is stored.', end() === expected),
          claim(
            `With acks=all, a request includes the delay of ${delayMs} ms between the brokers.`,
            shortestMs >= delayMs,
          ),
        ]
      },
    })
    return [
      compare('We send batches of three sizes with acks=all.', {
        '1 record': { records: 1 },
        '50 records': { records: 50 },
        '500 records': {},
      }),
      compare('We send batches of 500, with and without waiting for the followers.', {
        'acks=all': {},
        'acks=1': { acks: 1 },
      }),
      compare(
        'We compress the batches. Bandwidth is plentiful here; on a slow network, fewer bytes matter more.',
        {
          none: {},
          lz4: { compression: CompressionType.LZ4 },
          gzip: { compression: CompressionType.GZIP },
          zstd: { compression: CompressionType.ZSTD },
        },
      ),
    ]
  },
}
