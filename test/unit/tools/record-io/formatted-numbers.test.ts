import { t } from '#tap'
import { FormattedNumbers } from '../../../../src/tools/record-io/values/formatted-numbers.ts'

function normalize(...texts: string[]): string[] {
  const numbers = new FormattedNumbers()
  return texts.map((text) => numbers.normalize(text))
}

t.test('separators with one reading are converted', async (t) => {
  for (const text of ['1234,5', '1,234.5', '1.234,5', '1 234,5', '1\u202f234.5', "1'234.5"]) {
    t.same(normalize(text), ['1234.5'], text)
  }
  t.same(normalize('-0,125', '1234,567', '1.234.567', '1,5E-3'), [
    '-0.125',
    '1234.567',
    '1234567',
    '1.5E-3',
  ])
  t.same(normalize('1,234,567', '1.234', 'NaN', '12 34'), ['1234567', '1.234', 'NaN', '12 34'])
})

t.test('other separators are named in an error', async (t) => {
  t.throws(() => normalize('1,234'), /the "," in "1,234" can be .* Write 1234 or 1,2340/)
  t.throws(() => normalize('1,23,4'), /misplaced separator ","/)
  t.throws(() => normalize('1.234', '2,5'), /the "\." in "1.234" can be/)
  t.throws(() => normalize('2,5', '1.234'), /the "\." in "1.234" can be/)
})
