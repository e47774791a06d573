import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { t } from '#tap'
import { FittedTable } from '../../../../src/tools/cli/terminal/fitted-table.ts'
import { table } from '../../../../src/tools/cli/terminal/table.ts'
import { textWidth } from '../../../../src/tools/cli/terminal/text-width.ts'

const COLUMNS = [
  { name: 'OFFSET', width: 6, isNumber: true, startsLine: false },
  { name: 'KEY', width: 10, isNumber: false, startsLine: false },
  { name: 'VALUE', width: 20, isNumber: false, startsLine: true },
]

t.test('each line fits, and text is either complete or reported as truncated', async () => {
  const text = fc.array(fc.constantFrom('a', ',', '김', '👩‍💻', 'e\u0301'), {
    maxLength: 300,
    size: 'max',
  })
  const property = fc.property(fc.integer({ min: 20, max: 130 }), text, (width, characters) => {
    let isTruncated = false
    const fitted = new FittedTable(COLUMNS, ['VALUE', 'KEY'], width, () => {
      isTruncated = true
    })
    const lines = [...fitted.header(), ...fitted.lines([7, 'k', characters.join('')])]
    for (const line of lines) assert.ok(textWidth(line) <= width, line)
    const shown = lines.join('').replaceAll(' ', '')
    assert.equal(shown.endsWith('…'), isTruncated)
    assert.ok(isTruncated || shown.endsWith(characters.join('')))
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})

t.test('only the cells that do not fit leave their row', async (t) => {
  const fitted = new FittedTable(COLUMNS, ['VALUE', 'KEY'], 40, () => t.fail('truncated'))
  t.strictSame(fitted.lines([7, 'k', 'short']), ['     7  k           short'])
  t.strictSame(fitted.lines([7, 'k', 'x'.repeat(30)]), [
    '     7  k',
    `  value:   ${'x'.repeat(29)}`,
    '           x',
  ])
  t.strictSame(fitted.lines([7, 'k', '{"name": "Ann Lee", "total": 85.41}']).slice(1), [
    '  value:   {"name": "Ann Lee", "total": ',
    '           85.41}',
  ])
})

t.test('one long cell pads no other row', async (t) => {
  const rows = [
    ['x'.repeat(33_000), 1],
    ['short', 2],
  ]
  t.equal(table(['VALUE', 'N'], rows)[2], 'short  2')
})
