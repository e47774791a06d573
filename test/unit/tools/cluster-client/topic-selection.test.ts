import { t } from '#tap'
import { selectTopics } from '../../../../src/tools/cluster-client/topic-selection.ts'

const EXISTING = [
  'payments',
  'orders',
  'orders-dlt',
  'a.b',
  'axb',
  '__consumer_offsets',
  '_schemas',
]

t.test('names and patterns select each topic once', async (t) => {
  t.strictSame(selectTopics(['payments', 'orders*', 'orders', 'order', 'x*'], EXISTING), {
    topics: ['orders', 'orders-dlt', 'payments'],
    unmatched: ['order', 'x*'],
  })
  t.strictSame(selectTopics(['a.*'], EXISTING).topics, ['a.b'])
  t.strictSame(selectTopics(['a?b'], EXISTING).topics, ['a.b', 'axb'])
})

t.test('only its name selects an internal topic', async (t) => {
  t.strictSame(selectTopics(['_*'], EXISTING).topics, [])
  t.strictSame(selectTopics(['*s', '_schemas'], EXISTING).topics, [
    '_schemas',
    'orders',
    'payments',
  ])
})
