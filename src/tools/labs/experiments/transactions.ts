import { TransactionalProducer } from '../client/transactional-producer.ts'
import { answer, claim, type Finding, table } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'payments'

export const transactions: Lab = {
  name: 'transactions',
  title: 'An open transaction and its timeout',
  summary:
    'An open transaction blocks read_committed consumers at the last stable offset, even for the records of other producers. After transaction.timeout.ms, the coordinator aborts it, and the consumers continue.',
  introduction: [
    'The records of a transaction are written to the log immediately. Later, a broker called the transaction coordinator adds a marker that commits or aborts them. The last stable offset is where the oldest open transaction starts, or the high watermark if there is none.',
  ],
  settings: [
    {
      name: 'transaction.timeout.ms',
      description: 'Time for which a transaction may stay open',
      values: ['60000', '10000'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.delivery, DOCS.producerConfigs],
  cluster: { clock: 'virtual' },
  steps: (stage, settings) => {
    const { cluster } = stage
    const timeoutMs = Number(settings['transaction.timeout.ms'])
    const observe = async (isAborted: boolean): Promise<readonly Finding[]> => {
      const values = await stage.values('auditor', TOPIC, { isolation: 'read_committed' })
      const { lastStableOffset, highWatermark } = cluster.topic(TOPIC).partitions()[0]!
      return [
        table(
          ['CONSUMED', 'LAST STABLE OFFSET', 'HIGH WATERMARK'],
          [[values.join(', '), lastStableOffset, highWatermark]],
        ),
        answer(values.includes('c')),
        isAborted
          ? claim(
              'The coordinator has aborted b, and the consumer skips it.',
              values.join() === 'a,c',
            )
          : claim('The consumer waits at b, and c waits behind it.', values.join() === 'a'),
      ]
    }
    return [
      {
        narration:
          'shop writes a. Then bank writes b in a transaction, and crashes before committing. shop, which uses no transactions, writes c.',
        prediction: yesOrNo('Does a read_committed consumer receive c?'),
        run: async () => {
          await stage.createTopic(TOPIC)
          await stage.send('shop', TOPIC, ['a'])
          const client = await stage.client('bank')
          const { identify } = await TransactionalProducer.create(client, 'bank', timeoutMs)
          await stage.send('bank', TOPIC, ['b'], { transactionalId: 'bank', identify })
          await stage.send('shop', TOPIC, ['c'])
          return observe(false)
        },
      },
      {
        narration: `We advance the cluster's clock by 30 seconds. The timeout of the transaction is ${timeoutMs / 1000} seconds, and the coordinator checks it every 10 seconds.`,
        prediction: yesOrNo('Does the consumer receive c now?'),
        run: async () => {
          await cluster.clock.advance('30s')
          return observe(timeoutMs < 30_000)
        },
      },
      {
        narration: 'Another minute passes, and bank has not returned.',
        prediction: yesOrNo('Does the consumer receive c now?'),
        run: async () => {
          await cluster.clock.advance('1m')
          return observe(true)
        },
      },
    ]
  },
}
