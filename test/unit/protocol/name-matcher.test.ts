import { t } from '#tap'
import { nameMatcher } from '../../../src/protocol/name-matcher.ts'

t.test('a pattern that needs backtracking matches, and cannot hang', async (t) => {
  const matches = nameMatcher('/^(?!b)(a+)+$/')
  t.strictSame(['aaa', 'b', `${'a'.repeat(60)}!`, 'a'].map(matches), [true, false, false, true])
})

t.test('a pattern with a repeated group keeps its meaning in JavaScript', async (t) => {
  const texts = ['a', 'a😀', 'a\r\nb', '1', '1Z', 'a{,3}', '[a]']
  const sources = String.raw`^(\w|[\u0080-\uffff])+$ ^(a)+$ ^(\d)+\Z$ ^(a){,3}$ ^(\[[^]*])+$`
  for (const source of sources.split(' ')) {
    const pattern = new RegExp(source, 'm')
    const expected = texts.filter((text) => pattern.test(text))
    t.strictSame(texts.filter(nameMatcher(pattern)), expected, source)
  }
})
