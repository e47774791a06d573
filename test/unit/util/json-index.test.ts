import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { t } from '#tap'
import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  parseJson,
  printJson,
} from '../../../src/util/json.ts'
import { JsonIndex, NO_NODE, ROOT } from '../../../src/util/json-index.ts'

const indexOf = (text: string): JsonIndex => {
  const bytes = Buffer.from(`[${text}]`)
  return new JsonIndex().load(bytes, 1, bytes.length - 1)
}

/** Compares a node with a parsed value. @returns the number of its values */
function check(index: JsonIndex, node: number, value: Json): number {
  assert.equal(index.print(node), printJson(value))
  if (!isArray(value) && !isObject(value)) {
    assert.deepEqual(index.outlineOf(node), value)
    return 1
  }
  let count = 1
  let child = index.firstChildOf(node)
  for (const [name, item] of value.entries()) {
    if (typeof name === 'string') {
      const key = Buffer.from(JSON.stringify(name))
      for (const likely of [child, index.firstChildOf(node), index.nextOf(node)])
        assert.equal(index.find(node, name, key, likely), index.nextOf(child))
      assert.equal(index.membersOf(node).get(name), index.nextOf(child))
      child = index.nextOf(child)
    }
    count += check(index, child, item)
    child = index.nextOf(child)
  }
  assert.equal(child, index.nextOf(node))
  assert.equal(index.sizeOf(node), [...value.keys()].length)
  if (isObject(value))
    assert.equal(index.find(node, 'absent', Buffer.from('"absent"'), child), NO_NODE)
  return count
}

t.test('an index has the values that the parser finds', async (t) => {
  const wide = fc.dictionary(fc.string(), fc.nat(), { minKeys: 40, maxKeys: 45 })
  const values = fc.oneof({ arbitrary: fc.jsonValue({ maxDepth: 3 }), weight: 20 }, wide)
  const property = fc.property(values, fc.nat(1), (value, indent) => {
    const text = JSON.stringify(value, null, indent)
    const index = indexOf(text)
    assert.equal(check(index, ROOT, parseJson(text)), index.valueCount)
  })
  await t.resolves(fc.assert(property, { seed: 1, numRuns: 200 }))
})

t.test('a short number is the nearest double, and any other value is NaN', async (t) => {
  const texts = fc.stringMatching(/^-?(0|[1-9]\d{0,16})(\.\d{1,16})?$/, { size: 'max' })
  let short = 0
  const property = fc.property(texts, (text) => {
    const isShort = text.replace('-', '').length <= 15
    assert.equal(indexOf(text).shortNumberOf(ROOT), isShort ? Number(text) : Number.NaN)
    if (isShort) short++
  })
  await fc.assert(property, { seed: 1, numRuns: 2000 })
  t.ok(short > 500, `${short} numbers are short`)
  for (const text of ['1e2', '"1"', '[1]', 'null'])
    t.ok(Number.isNaN(indexOf(text).shortNumberOf(ROOT)))
})

t.test(
  'an outline empties the containers of an object, and belongs to the last value',
  async (t) => {
    const index = indexOf('{"a":[1],"b":{"c":2},"d":3}')
    t.equal(printJson(index.outlineOf(ROOT)), '{"a":[],"b":{},"d":3}')
    index.loadValue(new Map([['e', new JsonNumber('4')]]))
    t.equal(printJson(index.outlineOf(ROOT)), '{"e":4}')
  },
)
