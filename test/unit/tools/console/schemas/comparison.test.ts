import { t } from '#tap'
import { changedLines } from '../../../../../src/tools/console/schemas/comparison.ts'

t.test('diffs added, removed and unchanged lines', async (t) => {
  t.strictSame(await changedLines('a\nb\nc', 'a\nx\nc\n'), [
    { kind: 'same', lines: ['a'] },
    { kind: 'removed', lines: ['b'] },
    { kind: 'added', lines: ['x'] },
    { kind: 'same', lines: ['c'] },
  ])
  const many = (what: string) => Array.from({ length: 30 }, (_, i) => `${what} ${i}`).join('\n')
  const all = await changedLines(`same\n${many('old')}`, `same\n${many('new')}`, 20)
  t.strictSame(
    all.map(({ kind, lines }) => [kind, lines.length]),
    [
      ['removed', 31],
      ['added', 31],
    ],
  )
})
