import * as fc from 'fast-check'
import { t } from '#tap'
import { checkPattern, Pattern } from '../../../../../src/tools/schema-registry/json/pattern.ts'

const UUID = '123e4567-E89B-12d3-a456-426614174000'
const CASES: readonly (readonly [pattern: string, accepted: string, rejected: string])[] = [
  ['(?i)^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$', UUID, `${UUID}0`],
  ['(?s)^.+$', '\n'.repeat(1001), ''],
  ['(?i)^a{1,4096}$', 'A'.repeat(4096), 'A'.repeat(4097)],
  ['^\\S+\\s\\S+$', 'a\u00a0b', 'ab'],
  ['^\\p{Alnum}{1,64}$', 'abc', 'a-c'],
  ['^[\\pL\\_]+\\-$', 'é𝒜_-', '1-'],
  ['^\\p{IsGreek}\\P{Greek}$', 'αa', 'αα'],
  ['^a(?i:b)c$', 'aBc', 'aBC'],
  ['(?i)^[^k]é$', 'aÉ', 'Ké'],
  ['(?m)^b$', 'a\nb\nc', 'ab\nc'],
  ['\\A[[:digit:]]\\Q.*\\E\\z', '1.*', '1ab'],
  ['^(?P<q>[ab])(?P=q)\\k<q>\\1$', 'bbbb', 'bbab'],
  ['^[\\w-.]{,2}{id}$', '-.{id}', 'abc{id}'],
  ['^[\\w-.-+]+$', 'a-.+', ','],
  ['^(a)\\40b\\12$', 'a b\n', 'ab'],
  ['^[^]]+$', 'ab', 'a]'],
  ['^[\\ud83d\\ude00-\\u{1f602}]\\x41\\101\\cJ$', '😁AA\n', '😃AA\n'],
]

t.test('the syntax of Java, Python and Go has one meaning in both engines', async (t) => {
  for (const [source, accepted, rejected] of CASES) {
    // An empty lookahead selects the backtracking engine.
    for (const variant of [source, `${source}(?=)`]) {
      checkPattern(variant)
      const pattern = new Pattern(variant)
      t.strictSame([pattern.test(accepted), pattern.test(rejected)], [true, false], variant)
    }
  }
})

t.test('nested repetition does not backtrack at any length', async (t) => {
  const pattern = new Pattern('^(\\w+\\s?)*$')
  for (const count of [190, 210, 5000]) t.equal(pattern.test(`${'word '.repeat(count)}!`), false)
})

t.test('the sizes of consecutive repetitions add up', async (t) => {
  t.equal(new Pattern(CASES[0]![0]).matches(UUID), true)
})

t.test('unsupported syntax is named', async (t) => {
  for (const source of ['\\p{InGreek}', '[a-z&&[^b]]', '\\R']) {
    checkPattern(source)
    t.throws(() => new Pattern(source).test('a'), /cannot check the pattern .* is not supported/)
  }
  for (const source of ['a++', '(?>a)', '(?x)a']) {
    t.throws(() => checkPattern(source), /is not supported/)
  }
})

t.test('unsupported syntax does not reject a text that JavaScript accepts', async (t) => {
  for (const source of ['^[\\w\\p{InGreek}]+$', '[a-z&&[^b]]*', '^\\w+\\R?$']) {
    t.equal(new Pattern(source).test('a'), true, source)
  }
})

t.test('generated patterns agree with ECMA-262', async () => {
  const atoms = String.raw`a B é 😀 . \. \d \D \w \W \s \S [a-c] [^a\s] [\S\n] [-a] [^] \u00a0`
  const quantifier = fc.constantFrom('', '', '*', '+', '?', '*?', '{2}', '{0,2}', '{1,}')
  const sequence = (atom: fc.Arbitrary<string>) => {
    const term = fc.tuple(atom, quantifier).map((parts) => parts.join(''))
    const unit = fc.oneof(term, term, fc.constantFrom('^', '$', '|', '\\b'))
    return fc.string({ unit, maxLength: 4 })
  }
  const atom = fc.constantFrom(...atoms.split(' '))
  const sources = sequence(
    fc.oneof(
      atom,
      sequence(atom).map((inner) => `(${inner})`),
    ),
  )
  const texts = fc.array(
    fc.string({ unit: fc.constantFrom(...'aAbB1éÉ😀.- \n\u00a0'), maxLength: 5 }),
  )
  const agrees = (source: string, flag: string, all: string[]): boolean => {
    const ours = new Pattern(flag ? `(?${flag})${source}` : source)
    const theirs = new RegExp(source, `u${flag}`)
    return all.every((text) => ours.test(text) === theirs.test(text))
  }
  await fc.assert(fc.property(sources, fc.constantFrom('', 'i', 's'), texts, agrees), {
    numRuns: 200,
    seed: 1,
  })
})
