import * as fc from 'fast-check'
import { t } from '#tap'
import {
  indentJson,
  JsonError,
  type JsonOptions,
  parseJson,
  parseJsonTree,
  positionAt,
  printJson,
} from '../../../src/util/json.ts'

function errorOf(text: string, options?: JsonOptions): JsonError | undefined {
  try {
    parseJson(text, options)
    return undefined
  } catch (error) {
    if (error instanceof JsonError) return error
    throw error
  }
}

t.test('keeps numbers exact and keys in order', async (t) => {
  const text = '{"b":9223372036854775809,"1":0.10000000000000000001,"__proto__":[-0,1.0,1E+999]}'
  t.equal(printJson(parseJson(text)), text)
  t.equal(printJson(parseJson('{"b":{"d":1,"c":2},"a":3}'), true), '{"a":3,"b":{"c":2,"d":1}}')
})

t.test('agrees with JSON.parse on valid and damaged input', async () => {
  const damage = fc.constantFrom('', ...'{}[],:"\\/-+.0eu \t\n\u0000\u00a0\ufeff')
  const outcome = (parse: () => unknown): unknown => {
    try {
      return parse()
    } catch (error) {
      if (error instanceof SyntaxError) return 'rejected'
      throw error
    }
  }
  const property = fc.property(fc.json(), fc.nat(), fc.nat(1), damage, (json, n, cut, insert) => {
    const at = n % (json.length + 1)
    const text = json.slice(0, at) + insert + json.slice(at + cut)
    const actual = outcome(() => JSON.stringify(JSON.parse(printJson(parseJson(text)))))
    return actual === outcome(() => JSON.stringify(JSON.parse(text)))
  })
  await fc.assert(property, { seed: 1, numRuns: 3000 })
})

t.test('reports the reason, line and column of an error', async (t) => {
  for (const [text, message] of [
    ['', 'expected a value, found the end of the text at line 1, column 1'],
    ['[NaN]', "expected a value, found 'NaN' at line 1, column 2"],
    ['// a', 'expected a value, found a comment at line 1, column 1'],
    ['\ufeff1', 'expected a value, found U+FEFF at line 1, column 1'],
    [
      '{\r\n"a":1,\r\n}',
      "expected a property name in double quotes, found '}' at line 3, column 1",
    ],
    ['[\r1\n 2]', "expected ',' or ']', found '2' at line 3, column 2"],
    ['{"a" 1}', "expected ':', found '1' at line 1, column 6"],
    ['["a\tb"]', 'unescaped control character in a string at line 1, column 4'],
    ['["a\\', 'unterminated string at line 1, column 2'],
    [' "\\x"', 'invalid escape sequence in a string at line 1, column 2'],
    ['01', 'unexpected text after the value at line 1, column 2'],
  ] as const) {
    t.equal(errorOf(text)?.message, message)
  }
})

t.test('keeps the last duplicate key, or rejects it on request', async (t) => {
  const text = '{"a":1,"b":{"a":2},\n"\\u0061":3}'
  t.equal(printJson(parseJson(text)), '{"a":3,"b":{"a":2}}')
  const error = errorOf(text, { rejectDuplicateKeys: true })
  t.strictSame([error?.kind, error?.line, error?.column], ['duplicateKey', 2, 1])
})

t.test('accepts comments only on request', async (t) => {
  const text = '/* a */ [1, // b\n 2] // c'
  t.equal(errorOf(text)?.kind, 'syntax')
  t.equal(printJson(parseJson(text, { allowComments: true })), '[1,2]')
  t.equal(errorOf('1 /*', { allowComments: true })?.reason, 'unterminated comment')
})

t.test('limits nesting depth and number length', async (t) => {
  const nested = (depth: number): string => `${'['.repeat(depth)}1${']'.repeat(depth)}`
  t.equal(printJson(parseJson(nested(1000))), nested(1000))
  t.equal(errorOf(nested(1001))?.kind, 'depth')
  t.equal(errorOf('{"a":'.repeat(100_000))?.kind, 'depth')
  t.equal(errorOf(nested(3), { maxDepth: 2 })?.kind, 'depth')
  t.equal(errorOf('1234', { maxNumberLength: 4 }), undefined)
  t.equal(errorOf('12345', { maxNumberLength: 4 })?.kind, 'numberLength')
})

t.test('the syntax tree keeps spelling, duplicate keys and offsets', async (t) => {
  const text = '{"a":"\\u0041",\n "a":[]}'
  t.strictSame(parseJsonTree(text), {
    kind: 'object',
    offset: 0,
    members: [
      { name: '"a"', node: { kind: 'scalar', offset: 5, text: '"\\u0041"' } },
      { name: '"a"', node: { kind: 'array', offset: 20, members: [] } },
    ],
  })
  t.strictSame(positionAt(text, 20), { line: 2, column: 6 })
})

t.test('indentJson changes only whitespace', async (t) => {
  const text = '{"a":[1,{"b":"x, \\"{}"}],"c":{},"d":[],"e":9223372036854775807,"f":1.0}'
  const indented = indentJson(text)
  t.equal(
    indented,
    `{
  "a": [
    1,
    {
      "b": "x, \\"{}"
    }
  ],
  "c": {},
  "d": [],
  "e": 9223372036854775807,
  "f": 1.0
}`,
  )
  t.equal(indentJson(indented), indented)
  t.equal(indentJson('"string"'), '"string"')
  t.equal(indentJson('{"a":'), '{"a":')
})
