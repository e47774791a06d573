import { t } from '#tap'
import { translatePattern } from '../../../src/util/patterns/pattern-syntax.ts'

t.test('an invalid pattern is rejected with its cause', async (t) => {
  for (const [pattern, message] of [
    ['a)', /unmatched '\)'/],
    ['*a', /nothing to repeat/],
    ['(?P=x)', /no earlier group has the name x/],
    ['[z-a]', /out of order/],
    ['a{2,1}', /out of order/],
    ['[a', /unterminated class/],
  ] as const) {
    t.throws(() => translatePattern(pattern), { name: 'SyntaxError', message }, pattern)
  }
})

t.test('comments, caseless references and unusual classes are translated', async (t) => {
  for (const [pattern, matching, other] of [
    ['a(?#note)b', 'ab', 'anoteb'],
    ['(?i)(a)\\1', 'aA', 'ab'],
    ['[a-\\d]', '-', 'b'],
    ['a|[^\\s\\S]', 'a', 'b'],
  ] as const) {
    const { expression } = translatePattern(pattern)
    t.strictSame([expression.test(matching), expression.test(other)], [true, false], pattern)
  }
})
