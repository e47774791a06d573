import type { RecordView } from '../../admin/views.ts'
import { answer, claim, type Finding, rows, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'prices'
/** Long enough for the log cleaner to run. */
const CLEANED = '1m'

const display = (records: readonly RecordView[]): Finding =>
  rows({
    label: `${TOPIC}-0`,
    cells: records.map(({ offset, key, value }) => `${offset}: ${key} ${value ?? 'null'}`),
  })

const valuesOf = (records: readonly RecordView[], wanted: string): readonly (string | null)[] =>
  records.filter(({ key }) => key === wanted).map(({ value }) => value)

export const compaction: Lab = {
  name: 'compaction',
  title: 'How log compaction works',
  summary:
    'A compacted topic retains the latest record for each key, but not immediately: the active segment is never compacted, and by default the log cleaner waits until more than half of the rest is uncompacted. A record with a null value, a tombstone, deletes its key.',
  cluster: { clock: 'virtual' },
  introduction: [
    'Some topics describe a current state, such as a price list. Deleting by age would lose prices that rarely change. Compaction instead removes a record once a newer one has the same key. A background task of the broker, the log cleaner, does this work.',
  ],
  settings: [
    {
      name: 'delete.retention.ms',
      description: 'Time for which tombstones remain: 2 or 24 hours',
      values: ['7200000', '86400000'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.compaction],
  steps: (stage, settings) => {
    const hours = Number(settings['delete.retention.ms']) / 3_600_000
    const { cluster } = stage
    const set = async (...prices: readonly (readonly [string, string | null])[]): Promise<void> => {
      const shop = await stage.producer('shop', { topic: TOPIC })
      for (const [fruit, price] of prices) shop.add(fruit, price)
      await shop.flush()
    }
    const read = () => stage.read('till', TOPIC)
    return [
      {
        narration: `The topic ${TOPIC} is compacted (cleanup.policy=compact). The key is a fruit, and the value is its price. We produce three prices for apple and two for pear, and we give the log cleaner a minute to run.`,
        consolePage: `topics/${TOPIC}`,
        prediction: {
          question: 'How many records does a consumer receive?',
          choices: ['2', '3', '5'],
        },
        run: async () => {
          await cluster.createTopic(TOPIC, {
            partitions: 1,
            configs: {
              'cleanup.policy': 'compact',
              'segment.ms': 60 * 60_000,
              ...settings,
              'min.cleanable.dirty.ratio': 0.01,
            },
          })
          await set(['apple', '1'], ['pear', '2'], ['apple', '3'], ['pear', '4'], ['apple', '5'])
          await cluster.clock.advance(CLEANED)
          const records = await read()
          return [
            display(records),
            answer(records.length),
            claim(
              'Nothing is compacted yet: every apple price is still in the log.',
              records.length === 5,
            ),
            text(
              'Kafka appends to the active segment and never compacts it, so a consumer must always expect older values for a key.',
            ),
          ]
        },
      },
      {
        narration:
          'An hour later (segment.ms), the next record rolls a new segment. The log cleaner can now compact the old one.',
        consolePage: `log-files/${TOPIC}-0`,
        run: async () => {
          await cluster.clock.advance('1h')
          await set(['plum', '6'])
          await cluster.clock.advance(CLEANED)
          const records = await read()
          return [
            display(records),
            claim(
              'Only the latest price of each fruit remains. Order and offsets are unchanged.',
              records.map(({ offset, value }) => `${offset} ${value}`).join() === '3 4,4 5,5 6',
            ),
            text(
              'This topic has min.cleanable.dirty.ratio=0.01, so the cleaner runs after each new segment. With the default of 0.5, it waits until more than half of the bytes in the closed segments have never been compacted. In a large log, that can take a long time.',
            ),
          ]
        },
      },
      {
        narration:
          'Pears are discontinued. We produce a tombstone for pear (a record with a null value) and, an hour later, another record that rolls a new segment.',
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          await set(['pear', null])
          await cluster.clock.advance('1h')
          await set(['plum', '7'])
          await cluster.clock.advance(CLEANED)
          const records = await read()
          return [
            display(records),
            claim(
              'The pear price is gone, but the tombstone remains so that consumers see the deletion.',
              valuesOf(records, 'pear').join() === '' && valuesOf(records, 'pear').length === 1,
            ),
          ]
        },
      },
      {
        narration: `This topic retains tombstones for ${hours} hours (delete.retention.ms, one day by default). After that, the log cleaner removes the tombstone the next time it compacts the log. We let 3 hours pass.`,
        consolePage: `topics/${TOPIC}`,
        run: async () => {
          await cluster.clock.advance('3h')
          await set(['plum', '8'])
          await cluster.clock.advance(CLEANED)
          const records = await read()
          return [
            display(records),
            claim(
              hours < 3 ? 'No record with the key pear remains.' : 'The tombstone remains.',
              valuesOf(records, 'pear').length === (hours < 3 ? 0 : 1),
            ),
            text(
              'A consumer that is offline for longer than delete.retention.ms can miss the tombstone and keep the deleted price forever.',
            ),
          ]
        },
      },
    ]
  },
}
