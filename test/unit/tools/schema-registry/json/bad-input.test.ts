import { t } from '#tap'
import { json } from '../../../../../src/tools/schema-registry/json/index.ts'

const source = (schema: string) => ({ schema, references: [] })
const list = (length: number, make: (index: number) => string) =>
  Array.from({ length }, (_, index) => make(index)).join()

/** Returns the incompatibility types, or the message of a SyntaxError. */
function compare(reader: string, writer: string): readonly string[] | string {
  try {
    return json.compare(source(reader), source(writer)).map(({ errorType }) => errorType)
  } catch (error) {
    if (error instanceof SyntaxError) return error.message
    throw error
  }
}

t.test('deep nesting is rejected', async (t) => {
  for (const [open, close] of [
    ['[', ']'],
    ['{"not":', '}'],
  ]) {
    const text = `${open!.repeat(10_000)}{}${close!.repeat(10_000)}`
    t.throws(() => json.print(source(text)), {
      name: 'SyntaxError',
      message: /more than 200 levels/,
    })
  }
  const deepest = `${'{"not":'.repeat(199)}{}${'}'.repeat(199)}`
  t.equal(json.print(source(deepest)), deepest)
  t.strictSame(compare(deepest, deepest), [])
})

t.test('recursive schemas are compared', async (t) => {
  const tree = (leaf: string) =>
    `{"$ref":"#/definitions/n","definitions":{"n":{"properties":{"next":{"$ref":"#/definitions/n"},"leaf":{"type":"${leaf}"}}}}}`
  t.strictSame(compare(tree('number'), tree('integer')), [])
  t.strictSame(compare(tree('integer'), tree('number')), ['TYPE_NARROWED'])
  for (const keyword of ['allOf', 'anyOf', 'oneOf']) {
    const circle = `{"${keyword}":[{"$ref":"#"},{"type":"string"}]}`
    t.strictSame(compare(circle, circle), [], keyword)
  }
  t.match(
    compare('{"$ref":"#/definitions/a","definitions":{"a":{"$ref":"#"}}}', '{}'),
    /circular \$ref/,
  )
})

t.test('a chain of references does not overflow the stack', async (t) => {
  const chain = (link: (next: string) => string) =>
    `{"$ref":"#/definitions/a0","definitions":{${list(5_000, (index) => `"a${index}":${link(`{"$ref":"#/definitions/a${index + 1}"}`)}`)},"a5000":{}}}`
  const references = chain((next) => next)
  t.strictSame(compare(references, references), [])
  const parts = chain((next) => `{"properties":{"x":${next}}}`)
  t.match(compare(parts, parts), /more than 300 nested schemas/)
})

t.test('an excessively expensive comparison terminates', async (t) => {
  const shared = (leaf: string) =>
    `{"$ref":"#/definitions/a0","definitions":{${list(60, (index) => `"a${index}":{"properties":{"x":{"$ref":"#/definitions/a${index + 1}"},"y":{"$ref":"#/definitions/a${index + 1}"}}}`)},"a60":{"type":"${leaf}"}}}`
  t.strictSame(compare(shared('string'), shared('string')), [])
  const union = (depth: number, name: string): string =>
    depth === 0
      ? `{"const":"${name}"}`
      : `{"oneOf":[${list(4, (index) => `{"properties":{"a":${union(depth - 1, name + index)}}}`)}]}`
  t.ok(compare(union(4, 'a'), union(4, 'b')).length > 0)
})

t.test('patterns with exponential backtracking do not hang', async (t) => {
  const name = `${'a'.repeat(60)}!`
  const slow = '{"patternProperties":{"^(a+)+$":{"type":"string"}},"additionalProperties":false}'
  t.strictSame(compare(slow, `{"properties":{"${name}":{}},"additionalProperties":false}`), [
    'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  ])
  const unknown = '{"patternProperties":{"^(?=a)\\\\1":{"type":"string"}}}'
  t.strictSame(compare(unknown, unknown), [], 'an unsupported pattern is compatible with itself')
})

t.test('Object.prototype property names are handled', async (t) => {
  const schema = (type: string) =>
    `{"type":"object","properties":{"__proto__":{"type":"${type}"},"constructor":{"type":"${type}"}},"required":["__proto__"]}`
  t.equal(json.print(source(schema('string'))), schema('string'))
  t.strictSame(compare(schema('string'), schema('integer')), ['TYPE_CHANGED', 'TYPE_CHANGED'])
  t.strictSame(
    compare(schema('string'), '{"type":"object"}').includes('REQUIRED_ATTRIBUTE_ADDED'),
    true,
  )
})

t.test('overlong numbers are rejected, and huge exponents are compared', async (t) => {
  t.match(compare(`{"minimum":${'1'.repeat(2_000)}}`, '{}'), /a number has 2000 characters/)
  t.strictSame(
    compare(
      '{"minimum":1e999999999,"multipleOf":3}',
      '{"minimum":2e999999999,"multipleOf":9e99999999}',
    ),
    [],
  )
})
