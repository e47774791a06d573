import { t } from '#tap'
import {
  type Condition,
  parseCondition,
} from '../../../../src/tools/record-io/display/record-filter.ts'
import { matchFinder } from '../../../../src/tools/record-io/display/record-matches.ts'

const RECORD = {
  key: Buffer.from('42'),
  value: Buffer.from('{"items":[{"sku":"B1"},{"sku":"A7"}],"total":12.50}'),
  headers: [
    { key: 'source', value: Buffer.from('shop') },
    { key: 'traceparent', value: Buffer.from('00-4bf42f35-01') },
  ],
}
const search = (text: string): Condition => ({ place: 'any', operator: 'contains', text })

t.test('a search reports every part that has the text', async (t) => {
  t.strictSame(matchFinder([search('42')])(RECORD), [
    { part: 'key', text: '42', start: 0, end: 2 },
    { part: 'header', name: 'traceparent', text: '00-4bf42f35-01', start: 6, end: 8 },
  ])
  t.strictSame(matchFinder([search('source')])(RECORD), [
    { part: 'header', name: 'source', text: 'shop' },
  ])
  t.strictSame(matchFinder([search('CARD')])(RECORD, { value: '{"by":"CARD"}' }), [
    { part: 'value', text: '{"by":"CARD"}', start: 7, end: 11 },
  ])
})

t.test('a condition on a field reports the value that satisfies it', async (t) => {
  const conditions = ['items[*].sku~^A', 'total>10', 'id!=1'].map((text) =>
    parseCondition('json', text),
  )
  t.strictSame(matchFinder(conditions)(RECORD), [
    { part: 'value', name: 'items[*].sku', text: 'A7', start: 0, end: 1 },
    { part: 'value', name: 'total', text: '12.50', start: 0, end: 5 },
  ])
})

t.test('an excerpt is short, and splits no character', async (t) => {
  const value = Buffer.from(`${'😀'.repeat(500)}-needle-${'😀'.repeat(500)}`)
  const [match] = matchFinder([search('needle')])({ ...RECORD, value })
  t.equal(match!.text, `…${'😀'.repeat(10)}-needle-${'😀'.repeat(9)}…`)
  t.equal(match!.text.slice(match!.start, match!.end), 'needle')
})
