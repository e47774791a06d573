import { CompressionType } from '../../../protocol/records/index.ts'
import type { ProducerOptions } from '../client/producer.ts'
import { answer, bars, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { type Traffic, trafficFrom } from '../stage.ts'

const TOPIC = 'payments'
const PAYMENTS = 200

const payment = (number: number): string =>
  JSON.stringify({
    paymentId: `p-${10_000 + number}`,
    customer: `c-${(number * 37) % 90}`,
    amount: ((number * 7919) % 20_000) / 100,
    currency: 'EUR',
    method: number % 3 === 0 ? 'card' : 'transfer',
    status: 'accepted',
  })

const CODECS = [
  ['none', CompressionType.NONE],
  ['lz4', CompressionType.LZ4],
  ['snappy', CompressionType.SNAPPY],
  ['gzip', CompressionType.GZIP],
  ['zstd', CompressionType.ZSTD],
] as const

export const batching: Lab = {
  name: 'batching',
  title: 'The effect of batching and compression',
  summary:
    'Batching records takes a fraction of the requests and bytes. Compression applies to whole batches, so it saves little without batching.',
  introduction: [
    'Every request costs network bytes and CPU time, however few records it carries. Producers therefore send records in batches, and can compress each batch. Here we count the requests and bytes that the broker receives from our model of the Java producer.',
  ],
  settings: [
    {
      name: 'batch.size',
      description: 'Maximum size of a batch in bytes',
      values: ['16384', '2048'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.efficiency, DOCS.producerConfigs],
  steps: (stage, settings) => {
    const batchSize = Number(settings['batch.size'])
    const send = async (
      isBatched: boolean,
      options: Pick<ProducerOptions, 'compression'> = {},
    ): Promise<Traffic> => {
      const shop = await stage.producer('shop', { topic: TOPIC, batchSize, ...options })
      const traffic = trafficFrom(stage.cluster.journal, 'Produce')
      for (let number = 0; number < PAYMENTS; number++) {
        shop.add(`c-${number % 90}`, payment(number))
        if (!isBatched) await shop.flush()
      }
      await shop.flush()
      return traffic()
    }
    const gzip = { compression: CompressionType.GZIP }
    let single: Traffic
    let together: Traffic
    return [
      {
        narration: `A shop produces ${PAYMENTS} payments and waits for each acknowledgement before it sends the next. In Java, this is producer.send(payment).get() in a loop.`,
        consolePage: 'inspector?filter=client:shop+api:Produce',
        run: async () => {
          await stage.cluster.createTopic(TOPIC, { partitions: 1 })
          single = await send(false)
          return [
            table(['REQUESTS', 'BYTES'], [[single.requests, single.bytes]]),
            claim('Each payment takes one Produce request.', single.requests === PAYMENTS),
          ]
        },
      },
      {
        narration: `Now it sends the same payments asynchronously, and the producer groups them into batches of up to ${batchSize} bytes (batch.size).`,
        consolePage: 'inspector?filter=client:shop+api:Produce',
        run: async () => {
          together = await send(true)
          return [
            table(
              ['', 'REQUESTS', 'BYTES'],
              [
                ['unbatched', single.requests, single.bytes],
                ['batched', together.requests, together.bytes],
              ],
            ),
            claim(
              'Batching takes under 10% of the requests and saves over a third of the bytes.',
              together.requests * 10 < single.requests && together.bytes * 1.5 < single.bytes,
            ),
            text(
              'Each request has a header, and each record batch has a 61-byte header. A record within a batch adds only about 7 bytes to its key and value.',
            ),
          ]
        },
      },
      {
        narration:
          'The producer can compress each batch (compression.type). We send the payments once with each codec, and compare the bytes sent.',
        consolePage: `log-files/${TOPIC}-0`,
        run: async () => {
          const sent: { readonly label: string; readonly value: number }[] = []
          for (const [label, compression] of CODECS) {
            sent.push({ label, value: (await send(true, { compression })).bytes })
          }
          const [none, ...compressed] = sent
          return [
            bars(...sent),
            claim(
              'Every codec reduces the size by more than half.',
              compressed.every(({ value }) => value * 2 < none!.value),
            ),
            text(
              'The broker stores batches as it receives them, and consumers fetch them as stored, so compression also saves disk space and consumer bandwidth.',
            ),
          ]
        },
      },
      {
        narration:
          'Compression removes repetition, and a batch of one record has little of it. We enable gzip, but wait for each acknowledgement as in step 1, and compare the bytes sent.',
        prediction: yesOrNo('Does gzip still halve the size?'),
        run: async () => {
          const { bytes } = await send(false, gzip)
          const batched = (await send(true, gzip)).bytes
          return [
            bars(
              { label: 'unbatched', value: single.bytes },
              { label: 'unbatched, gzip', value: bytes },
              { label: 'batched', value: together.bytes },
              { label: 'batched, gzip', value: batched },
            ),
            answer(bytes < single.bytes / 2),
            claim(
              'Without batching, gzip saves little or even adds bytes. With batching, it saves more than half.',
              bytes > single.bytes * 0.9 && batched < together.bytes / 2,
            ),
          ]
        },
      },
    ]
  },
}
