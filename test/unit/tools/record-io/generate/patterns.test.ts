// The generator repeats an attempt that fails its check, which would hide a mistake. These tests see the first one.
import { t } from '#tap'
import {
  parsePattern,
  patternText,
} from '../../../../../src/tools/record-io/generate/values/patterns.ts'
import { Sequence } from '../../../../../src/tools/record-io/generate/values/sequence.ts'
import type { LengthRange } from '../../../../../src/tools/record-io/generate/values/shape.ts'
import { distinct, NOW_MS } from './generated.ts'

function samples(pattern: string, length?: LengthRange): string[] {
  const term = parsePattern(pattern)
  const sequence = new Sequence(1)
  sequence.startRecord(NOW_MS)
  return Array.from({ length: 200 }, () => patternText(term, sequence, length))
}

const lengthsOf = (pattern: string, length?: LengthRange): number[] =>
  distinct(samples(pattern, length).map((text) => text.length)).sort((a, b) => a - b)

t.test('a small pattern yields all of its matches, and nothing else', async (t) => {
  const cases = {
    '^[ac-e]$': ['a', 'c', 'd', 'e'],
    'ab?': ['a', 'ab'],
    'a|bc|': ['', 'a', 'bc'],
    '(?:ab){2,3}': ['abab', 'ababab'],
    '(a|b)(c)\\1\\2': ['acac', 'bcbc'],
    '(?=a)a(?:)*b{0}': ['a'],
    '[a!]': ['!', 'a'],
    '[äö]': ['ä', 'ö'],
  }
  for (const [pattern, all] of Object.entries(cases))
    t.strictSame(distinct(samples(pattern)), all, pattern)
})

t.test('a wide class yields letters and digits', async (t) => {
  t.match(samples('.[^,]').join(''), /^[A-Za-z\d]{400}$/)
})

t.test('a repetition adds at most 8 matches, or 100 if it has a maximum', async (t) => {
  t.strictSame(lengthsOf('a+'), [1, 2, 3, 4, 5, 6, 7, 8, 9])
  t.strictSame(lengthsOf('a{20,}'), [20, 21, 22, 23, 24, 25, 26, 27, 28])
  const longest = lengthsOf('a{0,5000}').at(-1)!
  t.ok(longest > 90 && longest <= 100)
  t.ok(lengthsOf('((((((a+)+)+)+)+)+)+').at(-1)! < 1100, 'nested ones stop after 1000 characters')
})

t.test('the text has a length in the given range', async (t) => {
  const cases: readonly (readonly [string, number, number, number[]])[] = [
    ['a*', 30, 32, [30, 31, 32]],
    ['a+b+c+', 3, 4, [3, 4]],
    ['a+-b{2}', 50, 50, [50]],
    ['(ab)+', 5, 9, [6, 8]],
    ['(a{1,3}){2}', 5, 6, [5, 6]],
    ['a|b{3}|c{5}', 2, 4, [3]],
  ]
  for (const [pattern, min, max, lengths] of cases) {
    t.strictSame(lengthsOf(pattern, { min, max }), lengths, pattern)
  }
})
