import { t } from '#tap'
import { json } from '../../../../../src/tools/schema-registry/json/index.ts'

const source = (schema: unknown, references: Record<string, unknown> = {}) => ({
  schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
  references: Object.entries(references).map(([name, schema]) => ({
    name,
    schema: JSON.stringify(schema),
  })),
})

t.test('a schema is returned compact and otherwise unchanged', async (t) => {
  const text = `{
    "type": "object",
    "properties": { "2": {"maximum": 12345678901234567890.10}, "1": {"const": "\\u00e9\\n"}, "__proto__": {} }
  }`
  t.equal(
    json.print(source(text)),
    '{"type":"object","properties":{"2":{"maximum":12345678901234567890.10},"1":{"const":"é\\n"},"__proto__":{}}}',
  )
  t.equal(json.print(source('true')), 'true')
})

t.test('normalization ignores property order', async (t) => {
  const [one, other] = [
    '{"properties":{"b":{"type":"string","default":1.0},"a":{}},"type":"object"}',
    '{"type":"object","properties":{"a":{},"b":{"default":1.0,"type":"string"}}}',
  ]
  t.equal(json.normalise(source(one)), json.normalise(source(other)))
  t.equal(
    json.normalise(source(one)),
    '{"properties":{"a":{},"b":{"default":1.0,"type":"string"}},"type":"object"}',
  )
})

const DRAFTS = {
  4: 'http://json-schema.org/draft-04/schema#',
  6: 'http://json-schema.org/draft-06/schema#',
  7: 'http://json-schema.org/draft-07/schema#',
  2019: 'https://json-schema.org/draft/2019-09/schema',
  2020: 'https://json-schema.org/draft/2020-12/schema',
}

t.test('$schema selects the validation rules', async (t) => {
  const isValid = ($schema: string | undefined, rest: object) => {
    try {
      json.print(source({ $schema, ...rest }))
      return true
    } catch (error) {
      if (error instanceof SyntaxError) return false
      throw error
    }
  }
  const valid = (rest: object) =>
    Object.entries(DRAFTS)
      .filter(([, uri]) => isValid(uri, rest))
      .map(([draft]) => Number(draft))
  t.strictSame(valid({ type: 'string' }), [4, 6, 7, 2019, 2020])
  t.strictSame(valid({ type: 'text' }), [])
  t.strictSame(valid({ maximum: 3, exclusiveMaximum: true }), [4])
  t.strictSame(valid({ exclusiveMaximum: 3 }), [6, 7, 2019, 2020])
  t.strictSame(valid({ items: [{ type: 'string' }] }), [4, 6, 7, 2019])
  t.strictSame(valid({ prefixItems: 'no list' }), [4, 6, 7, 2019])
  t.strictSame(valid({ dependentRequired: 'no list' }), [4, 6, 7])
  t.equal(isValid(undefined, { exclusiveMaximum: true }), false, 'the default is draft 7')
})

t.test('an error names the cause and the location', async (t) => {
  const message = (schema: unknown, references = {}) => {
    try {
      json.print(source(schema, references))
    } catch (error) {
      t.type(error, SyntaxError)
      return (error as Error).message
    }
    return undefined
  }
  t.match(message('{"type":'), /JSON/)
  t.equal(
    message({ properties: { a: { type: 'text' } } }),
    '#/properties/a/type must be one of array, boolean, integer, null, number, object, string',
  )
  t.match(
    message({ items: { $ref: '#/$defs/gone' } }),
    /^#\/items: cannot resolve "#\/\$defs\/gone"/,
  )
  t.match(message({ items: { $ref: 'other.json' } }), /^#\/items: "other.json" is neither/)
  t.match(message({ items: { pattern: '(' } }), /^#\/items: "\(" is not a valid regular expression/)
  t.match(message({ $ref: '#' }), /circular \$ref/)
})

t.test('$ref resolves pointers, references, anchors and ids', async (t) => {
  const text = { type: 'string' }
  const number = { type: 'number' }
  const assertResolves = (schema: object, type: object, references = {}) => {
    const referencing = source(schema, references)
    const inlined = source({ properties: { a: type } })
    t.strictSame(json.compare(referencing, inlined), [], JSON.stringify(schema))
    t.strictSame(json.compare(inlined, referencing), [], JSON.stringify(schema))
  }
  const a = ($ref: string) => ({ properties: { a: { $ref } } })
  assertResolves({ ...a('#/definitions/x~1y%20z'), definitions: { 'x/y z': text } }, text)
  assertResolves(a('text.json'), text, { 'text.json': text })
  assertResolves({ $id: 'http://example.com/here.json', ...a('text.json') }, text, {
    'text.json': text,
  })
  assertResolves(a('all.json#/$defs/n'), number, { 'all.json': { $defs: { n: number } } })
  assertResolves(a('http://example.com/n'), number, {
    n: { $id: 'http://example.com/n', ...number },
  })
  const $schema = DRAFTS[2020]
  assertResolves({ $schema, ...a('#here'), $defs: { x: { $anchor: 'here', ...text } } }, text)
  assertResolves({ $schema, ...a('inner'), $defs: { x: { $id: 'inner', ...text } } }, text)
})
