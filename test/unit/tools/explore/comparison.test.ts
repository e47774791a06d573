import { t } from '#tap'
import type { RecordView } from '../../../../src/tools/admin/views.ts'
import { compare } from '../../../../src/tools/explore/comparison/comparison.ts'
import { fieldsOf } from '../../../../src/tools/explore/comparison/result-matching.ts'
import type { EndState, PartitionState } from '../../../../src/tools/explore/evidence/end-state.ts'
import { assertMatch } from '../../../support/assert-match.ts'

type Format = (order: string, index: number) => readonly [key: string | null, value: string]

let generated = 0
const json = (value: object) => [null, JSON.stringify(value)] as const
const plain: Format = (order) => [null, order]

function partitionOf(topic: string, orders: string, format = plain): PartitionState {
  const records = [...orders].map((order, offset) => {
    const [key, value] = format(order, offset)
    const view = { keyBytes: key && Buffer.from(key), valueBytes: Buffer.from(value) }
    return { offset, key, hash: `${key}/${value}`, fields: fieldsOf(view as RecordView, true) }
  })
  return { topic, partition: 0, records }
}

const consumed = (committed: number) => ({ committed, position: 4, received: 4 })

const stateOf = (results: string, format = plain, input = {}, output = {}): EndState => ({
  partitions: [
    { ...partitionOf('in', 'abcd'), ...consumed(4), ...input },
    { ...partitionOf('out', results, format), ...output },
  ],
  inputs: ['in', 'out'],
  outputs: ['out'],
  hasGroups: true,
  openTransactions: [],
})

const compared = (results: string, format: Format) =>
  compare(stateOf(results, format), [stateOf('abcd', format), stateOf('abcd', format)])

for (const [name, format] of Object.entries<Format>({
  'a nested field': (order) => json({ meta: [{ id: generated++ }], order }),
  'a coarse timestamp': (order) => json({ at: Math.floor(generated++ / 3), order }),
  'a key': (order) => [`${generated++}`, order],
  'a word': (order) => [null, `${generated++},${order}`],
  'a binary value': (order) => [order, `\0${generated++}`],
})) {
  t.test(`results are identified although ${name} is generated`, async (t) => {
    assertMatch(t, compared('abcd', format), { hasOtherValues: false, missing: [], duplicated: [] })
    assertMatch(t, compared('aacd', format), {
      hasGap: true,
      missing: [/1 record in out-0 at 1$/],
      duplicated: [/1 record in out-0 at 1$/],
      distinctResults: 3,
    })
  })
}

t.test('results without a stable field are counted', async (t) => {
  assertMatch(
    t,
    compared('acd', () => json({ id: generated++ })),
    {
      hasGap: true,
      missing: ['Missing: 1 record in out'],
    },
  )
})

t.test('a duplicate does not hide a loss if the test generates its ids', async (t) => {
  const run = (input: string, results: string) =>
    stateOf(results, (order) => json({ id: generated++, order }), partitionOf('in', input))
  const references = [run('abcd', 'dcba'), run('efgh', 'efgh')]
  assertMatch(t, compare(run('ijkl', 'iijl'), references), {
    hasGap: true,
    missing: ['Missing: 1 record in out'],
    duplicated: ['Duplicated: 1 record in out'],
  })
  assertMatch(t, compare(run('ijkl', 'kkjil'), references), { missing: [], reordered: [] })
})

t.test('a counter neither hides a loss nor suggests one', async (t) => {
  const counter =
    (period: number): Format =>
    (order, i) =>
      json({ number: i % period, order })
  t.match(compared('acd', counter(9)), { isMatched: true, hasGap: true })
  assertMatch(t, compare(stateOf('abcd', counter(2)), [stateOf('abcd', counter(9))]), {
    missing: [],
    ignoredFields: ['Other values than in the undisturbed runs: value.number in out'],
  })
})

t.test('dead letters and other batches are not identified as missing results', async (t) => {
  const state = stateOf('acd')
  const partitions = [...state.partitions, partitionOf('dead', 'b')]
  t.match(compare({ ...state, partitions, outputs: ['out', 'dead'] }, [stateOf('abcd')]), {
    isMatched: false,
    hasGap: false,
  })
  t.notOk(compare(stateOf('4'), [stateOf('13')]).isMatched)
})

t.test('only committed input leaves a gap', async (t) => {
  const reference = stateOf('abcd', plain, { groupCount: 2 }, consumed(4))
  const hasGap = (results: string, input: object) =>
    compare(stateOf(results, plain, { groupCount: 2, ...input }, consumed(0)), [reference]).hasGap
  t.ok(hasGap('ab', {}), "the test's consumer need not commit the results")
  t.notOk(hasGap('ab', { committed: 2 }))
  t.ok(hasGap('ab', { committed: 3 }))
  t.notOk(hasGap('ab', { groupCount: 1 }), 'a second group has not committed')
  t.ok(hasGap('a', partitionOf('in', 'ab')), 'the test stopped at the first missing result')
  t.notOk(hasGap('ab', partitionOf('in', 'aabb')), 'the service omits duplicates')
})

t.test('the evidence of a reordering mentions a key only if the records have one', async (t) => {
  t.strictSame(compared('bacd', plain).reordered, [
    'Written after a later record: 1 record in out-0 at 1',
  ])
  t.strictSame(compared('bacd', (order) => ['k', order]).reordered, [
    'Written after a later record with the same key: 1 record in out-0 at 1',
  ])
})
