import { t } from '#tap'
import {
  PAGE_BENCHMARKS,
  readSections,
  replaceSections,
  replaceTables,
  updateObstacle,
} from '../../bench/support/performance-page.ts'

const section = (name: string, text = 'old'): string =>
  `<!-- begin ${name} -->\n\n${text}\n\n<!-- end ${name} -->\n`
const SECTIONS = new Map([
  ['a', '| 1 |\n| $& |'],
  ['b', '| 2 |'],
])

t.test('sections are replaced by name, and other tables remain', async (t) => {
  const updated = replaceSections(`${section('b')}| other |\n${section('a')}`, SECTIONS)
  t.equal(updated, `${section('b', '| 2 |')}| other |\n${section('a', '| 1 |\n| $& |')}`)
  t.equal(readSections(updated).get('a'), '| 1 |\n| $& |')
  t.equal(replaceSections(updated, SECTIONS), updated)
})

t.test('a wrong marker is an error', async (t) => {
  const [a, b] = [section('a'), section('b')]
  const cases: readonly (readonly [page: string, message: RegExp])[] = [
    [a, /lacks the marker <!-- begin b -->/],
    [`${a}<!-- begin b -->`, /lacks the marker <!-- end b -->/],
    [a + b + a, /duplicate marker <!-- begin a -->/],
    [a + b + section('c'), /unknown marker <!-- begin c -->/],
    [`${a}${b}<!--end b-->`, /unknown marker <!--end b-->/],
    [section('a', b), /<!-- end a --> as the next marker/],
    [`${a}<!-- end b -->\n<!-- begin b -->`, /<!-- end b --> as the next marker/],
  ]
  for (const [page, message] of cases) t.throws(() => replaceSections(page, SECTIONS), message)
})

t.test('only a complete run without options updates the page', async (t) => {
  const tables = new Map(PAGE_BENCHMARKS.map((name) => [name, '| 1 |']))
  t.equal(updateObstacle([], PAGE_BENCHMARKS, tables), undefined)
  t.equal(updateObstacle(['--earlier'], PAGE_BENCHMARKS, tables), 'the run used --earlier')
  tables.delete('data')
  t.equal(updateObstacle([], PAGE_BENCHMARKS, tables), 'there is no result for data')
  t.equal(updateObstacle([], ['groups'], tables), undefined)
})

t.test('each table keeps the conditions of the run that measured it', async (t) => {
  const update = (page: string, names: readonly string[], run: string): string =>
    replaceTables(page, new Map(names.map((name) => [name, `| ${run} |`])), `run: ${run}`)
  const empty = ['conditions', 'start', 'data', 'groups'].map((name) => section(name, '')).join('')
  const first = update(empty, ['start', 'data'], 'A')
  t.equal(readSections(first).get('conditions'), '> - `start`, `data`: run: A')
  const second = update(first, ['data', 'groups'], 'B')
  t.strictSame(Object.fromEntries(readSections(second)), {
    conditions: '> - `start`: run: A\n> - `data`, `groups`: run: B',
    start: '| A |',
    data: '| B |',
    groups: '| B |',
  })
  const third = update(second, ['start'], 'C')
  t.notMatch(third, /run: A/)
})
