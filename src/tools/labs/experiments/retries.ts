import type { RecordView } from '../../admin/views.ts'
import { IdempotentProducer } from '../../record-io/write/idempotent-producer.ts'
import type { ProducerOptions } from '../client/producer.ts'
import { answer, claim, type Finding, table, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'

const TRANSFERS = ['100 EUR', '200 EUR', '300 EUR']

const display = (records: readonly RecordView[]): Finding =>
  table(
    ['OFFSET', 'PRODUCER ID', 'RECORD'],
    records.map(({ offset, producerId, value }) => [
      offset,
      producerId < 0 ? null : producerId,
      value,
    ]),
  )

export const retries: Lab = {
  name: 'retries',
  title: 'Retries and the idempotent producer',
  summary:
    'A producer that receives no response cannot know whether its record was written, so it retries. An idempotent producer adds sequence numbers to its batches so that the broker can discard duplicates.',
  introduction: [
    'When a connection drops, either the request or its response may have been lost. Both look the same to the producer. An operation is idempotent if repeating it has no further effect, which makes it safe to retry.',
  ],
  settings: [
    {
      name: 'lost',
      description: 'The message that the dropped connection loses',
      values: ['response', 'request'],
    },
  ],
  topics: ['transfers', 'safe-transfers'],
  links: [DOCS.delivery],
  steps: (stage, settings) => {
    const isAppended = settings.lost === 'response'
    const { cluster } = stage
    /** Produces the transfers. The connection drops during the second. */
    const transfer = async (
      topic: string,
      options: Pick<ProducerOptions, 'identify'> = {},
    ): Promise<readonly RecordView[]> => {
      await cluster.createTopic(topic, { partitions: 1 })
      const bank = await stage.producer('bank', { topic, ...options })
      const fault = cluster.faults
        .disconnect('Produce', isAppended ? 'after' : 'before', { topic })
        .onCall(2)
      for (const value of TRANSFERS) {
        bank.add(null, value)
        await bank.flush()
      }
      await fault.waitForHits()
      return stage.read('auditor', topic)
    }
    return [
      {
        narration: `A bank produces ${TRANSFERS.length} transfers. The connection drops ${isAppended ? 'after' : 'before'} the broker appends the second one, 200 EUR. The producer receives no response, and retries. It is not idempotent (enable.idempotence=false).`,
        consolePage: 'inspector?filter=client:bank+api:Produce',
        prediction: {
          question: 'How many copies of the 200 EUR transfer are stored?',
          choices: ['0', '1', '2'],
        },
        run: async () => {
          const records = await transfer('transfers')
          const copies = records.filter(({ value }) => value === '200 EUR').length
          return [
            display(records),
            answer(copies),
            claim(
              `The 200 EUR transfer is ${isAppended ? 'duplicated' : 'stored once'}.`,
              copies === (isAppended ? 2 : 1),
            ),
          ]
        },
      },
      {
        narration:
          'We repeat this with an idempotent producer (KIP-98). The broker assigns it a producer id, and it gives each record a per-partition sequence number.',
        consolePage: 'inspector?filter=client:bank+api:Produce',
        run: async () => {
          const producer = await IdempotentProducer.create(stage.admin)
          const identify: ProducerOptions['identify'] = (...batch) => producer.identify(...batch)
          const records = await transfer('safe-transfers', { identify })
          return [
            display(records),
            claim(
              'Each transfer appears once: the broker appends a retry only if its sequence number is new.',
              records.map(({ value }) => value).join() === TRANSFERS.join(),
            ),
            text(
              'The Java producer has been idempotent by default since Kafka 3.0 (KIP-679). Clients based on librdkafka need enable.idempotence=true.',
            ),
            text(
              "Idempotence covers only the producer's own retries. An application that calls send() twice, for example after a restart, writes the record twice.",
            ),
          ]
        },
      },
    ]
  },
}
