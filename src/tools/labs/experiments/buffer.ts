import type { Producer } from '../client/producer.ts'
import { answer, claim, table } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { trafficFrom } from '../stage.ts'

const TOPIC = 'orders'
const REPLICAS = [[0], [0], [1]]

export const buffer: Lab = {
  name: 'buffer',
  title: "The producer's buffer: linger.ms and batch.size",
  summary:
    'A producer keeps a batch for each partition. It sends a request when a batch is full or has waited for linger.ms, and includes the unfilled batches for the same broker. Waiting adds latency, but saves requests.',
  introduction: [
    'In Java, send() only puts a record into a buffer. A background thread decides when to send it, by the size of its batch (batch.size, default: 16384 bytes) and its age (linger.ms, default: 5).',
    'Our producer models that thread, on a clock that moves only when we advance it. A buffered record has not reached a broker, so it appears in the tables but not in the diagram.',
  ],
  settings: [
    {
      name: 'batch.size',
      description: 'Maximum size of a batch in bytes; 100 holds three of our records',
      values: ['100', '16384'],
    },
    {
      name: 'linger.ms',
      description: 'Time for which a batch waits for more records',
      values: ['5', '0'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.producerConfigs],
  cluster: { brokers: 2, clock: 'virtual' },
  steps: (stage, settings) => {
    const { cluster } = stage
    const batchSize = Number(settings['batch.size'])
    const lingerMs = Number(settings['linger.ms'])
    let shop: Producer
    let items = 0
    /** Buffers one record for each listed partition, and sends the batches that are ready. */
    const send = async (...partitions: readonly number[]) => {
      const traffic = trafficFrom(cluster.journal, 'Produce')
      for (const partition of partitions) shop.add(null, `item-${++items}`, partition)
      await shop.sendReady(lingerMs)
      const stored = REPLICAS.map(([id], at) => cluster.logOf(id!, TOPIC, at)?.logEndOffset ?? 0)
      const lines = stored.map((count, at) => {
        const batch = shop.pending.find(({ partition }) => partition === at)
        return [at, REPLICAS[at]![0]!, batch?.records.length ?? 0, count]
      })
      const display = table(['PARTITION', 'BROKER', 'BUFFERED', 'STORED'], lines)
      return { display, stored, requests: traffic().requests }
    }
    return [
      {
        narration: `Broker 0 leads partitions 0 and 1, and broker 1 leads partition 2. With linger.ms=${lingerMs}, the application sends one record to each partition. No time passes.`,
        prediction: { question: 'How many Produce requests are sent?', choices: ['0', '2', '3'] },
        run: async () => {
          await stage.createTopic(TOPIC, REPLICAS)
          shop = await stage.producer('shop', { topic: TOPIC, batchSize })
          const { display, requests } = await send(0, 1, 2)
          return [
            display,
            answer(requests),
            lingerMs > 0
              ? claim('All three batches wait for more records.', requests === 0)
              : claim('Each broker receives one request with all of its batches.', requests === 2),
          ]
        },
      },
      {
        narration: `The application sends two more records to partition 0. A batch of three records takes 100 bytes, and batch.size is ${batchSize}.`,
        prediction: yesOrNo('Is the record for partition 1 on its broker afterwards?'),
        run: async () => {
          const { display, stored, requests } = await send(0, 0)
          const shown = [display, answer(stored[1] === 1)]
          if (lingerMs === 0) return [...shown, claim('They take another request.', requests === 1)]
          if (batchSize > 100) return [...shown, claim('No batch is full yet.', requests === 0)]
          return [
            ...shown,
            claim(
              'The full batch is sent, and the unfilled batch for the same broker joins its request. The batch for broker 1 still waits.',
              requests === 1 && stored.join() === '3,1,0',
            ),
          ]
        },
      },
      {
        narration:
          'We advance the clock by 5 ms. Any remaining batch has now waited for linger.ms.',
        run: async () => {
          await cluster.clock.advance(5)
          const { display, stored } = await send()
          return [display, claim('All records are stored.', stored.join() === '3,1,1')]
        },
      },
    ]
  },
}
