import { t } from '#tap'
import type { Part } from '../../../../src/tools/capture/explain/explain.ts'
import type { FieldView } from '../../../../src/tools/console/reference/views.ts'
import {
  explainConfig,
  formatDuration,
} from '../../../../src/tools/console/web/components/format.ts'
import {
  lastTop,
  MAX_HEIGHT,
  scrolledHeight,
  scrolledTo,
  topAfter,
} from '../../../../src/tools/console/web/components/scroll-position.ts'
import {
  convertToVersion,
  emptyBody,
  parseFieldValue,
} from '../../../../src/tools/console/web/inspector/body.ts'
import {
  applySuggestion,
  suggestionsFor,
} from '../../../../src/tools/console/web/inspector/filter.ts'
import { treeOf, visibleNodes } from '../../../../src/tools/console/web/inspector/tree.ts'

t.test('builds a field tree that maps each byte to its innermost field', async (t) => {
  const part = (path: string, offset: number, length: number, more: Partial<Part> = {}): Part => ({
    path,
    offset,
    length,
    type: 'int16',
    value: 7,
    ...more,
  })
  const packed = { name: 'gzip: records', length: 2, bytes: 'AAE=', parts: [part('[0]', 0, 2)] }
  const tree = treeOf(
    [
      part('topics', 0, 4, { type: 'array', value: 1 }),
      part('topics[0].name', 4, 3, { type: 'string', value: 'a' }),
      part('topics[0].records', 7, 3, { type: 'records', inside: packed }),
      part('', 10, 1, { type: 'tag count', value: 0 }),
    ],
    new Uint8Array(11),
  )
  t.strictSame(
    tree.nodes.map(({ label, depth, offset, length }) => [label, depth, offset, length]),
    [
      ['topics', 0, 0, 10],
      ['[0]', 1, 4, 6],
      ['name', 2, 4, 3],
      ['records', 2, 7, 3],
      ['[0]', 3, 0, 2],
      ['tagged fields', 0, 10, 1],
    ],
  )
  t.equal(tree.at(tree.run, 5)!.label, 'name')
  t.equal(tree.at(tree.nodes[4]!.run, 1), tree.nodes[4])
  t.equal(visibleNodes(tree.nodes, new Set([1])).length, 3)
})

t.test('suggests filter completions', async (t) => {
  const known = { api: ['Fetch', 'OffsetFetch', 'Produce'], client: ['my app'] }
  const texts = (filter: string) => suggestionsFor(filter, known).map(({ text }) => text)
  t.strictSame(texts('c'), ['client:', 'connection:'])
  t.strictSame(texts('slower:5 -api:fetch'), ['-api:Fetch', '-api:OffsetFetch'])
  t.strictSame(texts('client:m'), ['client:"my app"'])
  t.equal(applySuggestion('slower:5 ap', { text: 'api:', help: '' }), 'slower:5 api:')
  t.equal(applySuggestion('api:f', { text: 'api:Fetch', help: '' }), 'api:Fetch ')
})

t.test('builds and converts request bodies by version', async (t) => {
  const field = (name: string, type: string, more: Partial<FieldView> = {}): FieldView => ({
    name,
    type,
    versions: [0, 9],
    text: '',
    ...more,
  })
  const fields = [
    field('groups', '[]struct', { fields: [field('id', 'string', { fallback: '' })] }),
    field('reason', 'string', { versions: [5, 9], nullable: [5, 9], fallback: null }),
    field('old', 'int32', { versions: [0, 4], fallback: -1 }),
  ]
  t.strictSame(emptyBody(fields, 9), { groups: [], reason: null })
  const body = { groups: [{ id: 'a' }], reason: 'why' }
  t.strictSame(convertToVersion(body, fields, 4), { groups: [{ id: 'a' }], old: -1 })
  t.equal(parseFieldValue('int64', '12'), 12)
  t.equal(parseFieldValue('int64', '9223372036854775807'), '9223372036854775807')
  t.equal(parseFieldValue('string', '12'), '12')
})

t.test('scrolls a list that exceeds the maximum element height', async (t) => {
  const extent = { whole: 240_000_000, view: 800 }
  t.equal(scrolledHeight(extent), MAX_HEIGHT)
  t.equal(topAfter(extent, 1000, 33, 133), 1100, 'small moves are pixel-exact')
  const end = MAX_HEIGHT - extent.view
  t.equal(topAfter(extent, 0, 0, end), lastTop(extent), 'large jumps are scaled')
  t.equal(scrolledTo(extent, lastTop(extent)), end)
  t.equal(topAfter({ whole: 5000, view: 800 }, 0, 0, 300), 300)
})

t.test('formats durations and config values in everyday units', async (t) => {
  t.strictSame([480, 2340, 59_999, 90_000, 858_600, 604_800_000].map(formatDuration), [
    '480 ms',
    '2.3 s',
    '59 s',
    '1 min 30 s',
    '14 min 18 s',
    '7 days',
  ])
  t.equal(explainConfig('log.retention.hours', '24'), '1 day')
  t.equal(explainConfig('flush.ms', '9223372036854775807'), 'unlimited')
  t.equal(explainConfig('retention.bytes', '-1'), 'unlimited')
  t.equal(explainConfig('socket.send.buffer.bytes', '-1'), undefined)
  t.equal(explainConfig('node.id', '3000'), undefined)
})
