import { t } from '#tap'
import { mergeReaders } from '../../../../src/tools/diagnostics/diagnosis/topic-clients/merge-readers.ts'
import {
  coverageSentences,
  readerDetails,
  readerName,
  type TopicReader,
  writerDetails,
} from '../../../../src/tools/diagnostics/diagnosis/topic-clients/model.ts'

function reader(group: string | null, client: string, isActive: boolean): TopicReader {
  return { group, clients: [client], possibleGroups: [], isActive }
}

t.test('readers are merged, and sorted by activity, kind and name', async (t) => {
  const readers = mergeReaders([
    reader(null, 'b', false),
    reader('z', 'w', false),
    reader(null, 'c', true),
    reader('z', 'x', true),
    { ...reader(null, 'a', false), possibleGroups: ['g', 'h'] },
    reader('b', 'b', false),
    reader('m', 'x', true),
  ])
  t.strictSame(
    readers.map((each) => `${readerName(each)}: ${readerDetails(each, [each])}`),
    [
      'm: client x',
      'z: clients x and w',
      'c: no known group',
      'b: client b; inactive',
      'a: possible groups: g and h; inactive',
      'b: no known group; inactive',
    ],
  )
})

t.test('times are rounded to seconds', async (t) => {
  t.equal(writerDetails({ client: 'a', ageMs: 999 }), 'last write just now')
  t.equal(writerDetails({ client: 'a', ageMs: 1600 }), 'last write 2 s ago')
  const sentencesOf = (durationMs: number) =>
    coverageSentences({ period: { durationMs, since: 'reset' }, limitations: [] })
  t.strictSame(sentencesOf(10), ['Covers the Kafka clients of the last 1 s, since the last reset.'])
  t.strictSame(sentencesOf(5200), [
    'Covers the Kafka clients of the last 5 s, since the last reset.',
  ])
})

t.test('a group is not called inactive while a consumer without a known group reads', async (t) => {
  const group = { group: 'report', clients: [], possibleGroups: [], isActive: false }
  const manual = { group: null, clients: ['report-job'], possibleGroups: [], isActive: true }
  t.equal(readerDetails(group, [manual, group]), '')
  t.equal(readerDetails(group, [{ ...manual, isActive: false }, group]), 'inactive')
  t.equal(readerDetails(group, [{ ...manual, group: 'billing' }, group]), 'inactive')
})
