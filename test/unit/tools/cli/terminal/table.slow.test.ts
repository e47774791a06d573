import { t } from '#tap'
import { table } from '../../../../../src/tools/cli/terminal/table.ts'

t.test('a table can have very many rows', async (t) => {
  const rows = Array.from({ length: 300_000 }, (_, i) => [i, 'x'])
  const lines = table(['NUMBER', 'NAME'], rows)
  t.equal(lines.length, rows.length + 1)
  t.equal(lines.at(-1), '299999  x')
})

t.test('columns are aligned by their width in the terminal', async (t) => {
  const keys = ['주문', '주문'.normalize('NFD'), 'cafe\u0301', '👩‍💻❤️', 'abcd']
  t.strictSame(
    table(
      ['KEY', 'VALUE'],
      keys.map((key) => [key, 'x']),
    ),
    ['KEY   VALUE', ...keys.map((key) => `${key}  x`)],
  )
})

t.test('bidirectional controls and line separators are escaped', async (t) => {
  t.strictSame(table(['A'], [['a\u202eb\u2066\u200f\u2028 שלום']]), [
    'A',
    'a\\u202eb\\u2066\\u200f\\u2028 שלום',
  ])
})
