import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { t } from '#tap'
import { EXACT_JSON } from '../../../src/tools/record-io/values/exact-records.ts'
import { textOf } from '../../../src/tools/record-io/values/operand.ts'
import { isObject, parseJson, printJson } from '../../../src/util/json.ts'
import { JsonScanner, removeSpaces } from '../../../src/util/json-scanner.ts'

const SCALARS = [
  ...'0 -0 12 -1.5 1.50 1e5 1E-2 0.000001 0.0000001 123456789012345 9007199254740993'.split(' '),
  ...String.raw`true false null "é" "\"" "\\" "\n" "\/" "\u0041"`.split(' '),
  '" a "',
]
const key = fc.constantFrom('"a"', '"ab"', '"b"', '"1"', '""', '"\\u0061"')
const comma = fc.constantFrom(',', ',', ' ,\t')
const { json } = fc.letrec<{ json: string }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(...SCALARS),
    fc
      .tuple(fc.array(tie('json'), { maxLength: 3 }), comma)
      .map(([items, each]) => `[${items.join(each)}]`),
    fc
      .array(fc.tuple(key, tie('json')), { maxLength: 3 })
      .map((pairs) => `{${pairs.map((pair) => pair.join(':'))}}`),
  ),
}))
const damaged = fc
  .tuple(json, fc.nat(30), fc.nat(1), fc.constantFrom('', ...'{}[],:"\\ 0.e-\0'))
  .map(([text, at, removed, added]) => text.slice(0, at) + added + text.slice(at + removed))

t.test('the scanner agrees with the parsers on all text that it accepts', async (t) => {
  const scanner = new JsonScanner('a')
  let accepted = 0
  const property = fc.property(fc.oneof(json, damaged), (text) => {
    const bytes = Buffer.from(text)
    if (!scanner.scan(bytes)) return
    if (scanner.hasMember) scanner.findScalar(bytes)
    const scalar = scanner.hasMember
      ? bytes.toString('utf8', scanner.scalarStart, scanner.scalarEnd)
      : ''
    const compact = scanner.hasSpaces
      ? bytes.subarray(0, removeSpaces(bytes, 0, bytes.length))
      : bytes
    accepted++
    const [exact, native] = [parseJson(text, EXACT_JSON), JSON.parse(text)]
    assert.equal(String(compact), printJson(exact))
    if (scanner.isPortable) assert.equal(String(compact), JSON.stringify(native))
    scanner.scan(compact)
    const member = isObject(exact) ? exact.get('a') : undefined
    assert.equal(scanner.memberText(compact), member === undefined ? member : printJson(member))
    if (scalar !== '') assert.equal(scalar, textOf(member!))
  })
  await fc.assert(property, { seed: 1, numRuns: 5000 })
  t.ok(accepted > 1500, `${accepted} texts take the fast path`)
})

t.test('the scanner follows a path, unless a top-level key may be its text', async (t) => {
  const memberOf = (text: string): string | undefined => {
    const scanner = new JsonScanner(['a', 'b'])
    const bytes = Buffer.from(text)
    assert(scanner.scan(bytes))
    return scanner.memberText(bytes)
  }
  t.equal(memberOf('{"b":1,"a":{"a":{"b":2},"b":3,"c.d":4},"c":{"b":5}}'), '3')
  t.equal(memberOf('{"a":[{"b":1}]}'), undefined)
  t.equal(memberOf('{"a":{"b":1},"A.B":2}'), undefined)
  t.equal(memberOf('{"a[\'b\']":2,"a":{"b":1}}'), undefined)
})
