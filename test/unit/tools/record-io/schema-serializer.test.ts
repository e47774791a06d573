import { Ajv2020 } from 'ajv/dist/2020.js'
import { t } from '#tap'
import { inlineExecutor } from '../../../../src/env/threads/executor.ts'
import { schemaSerializer } from '../../../../src/tools/record-io/schemas/schema-serializer.ts'
import { Formats } from '../../../../src/tools/schema-registry/formats.ts'
import type { SchemaType, SubjectSchema } from '../../../../src/tools/schema-registry/model.ts'
import { assertMatch } from '../../../support/assert-match.ts'

const formats = new Formats(inlineExecutor)

function serializerOf(schemaType: SchemaType, schema: string, message?: string) {
  const schemas = {
    version: async () => ({ id: 7, schemaType, schema }) as SubjectSchema,
    source: async () => ({ schema, references: [] }),
  }
  return schemaSerializer(schemas, formats, { subject: 'orders-value', message })
}

t.test('frames each value and reports the position of an invalid one', async (t) => {
  const serializer = await serializerOf('AVRO', '"int"')
  const texts = Array.from({ length: 2500 }, () => '1')
  const values = await serializer.serialize(texts)
  t.strictSame([values.length, values[2499]!.toString('hex')], [2500, '000000000702'])
  await t.rejects(serializer.serialize([...texts, '"x"']), { index: 2500, message: /type int/ })
  await t.rejects(serializer.serialize(['{']), { index: 0, message: /^invalid JSON: / })
  await t.rejects(serializerOf('AVRO', '"int"', 'Order'), { message: /requires Protobuf/ })
})

const PROTO = `syntax = "proto3";
package shop;
import "google/protobuf/any.proto";
import "google/protobuf/struct.proto";
import "google/protobuf/timestamp.proto";
import "google/protobuf/wrappers.proto";
message Order {
  int64 id = 1;
  repeated uint64 ids = 2;
  map<string, sint64> totals = 3;
  google.protobuf.Int64Value wrapped = 4;
  google.protobuf.Timestamp at = 5;
  google.protobuf.Any more = 6;
  google.protobuf.Struct free = 7;
  string name = 8;
  int32 count = 9;
}
message Invoice { message Line { int64 sku = 1; } }`

t.test('Protobuf keeps 64-bit integers exact and selects a message by name', async (t) => {
  const roundTrip = async (json: string, message?: string) => {
    const [value] = await (await serializerOf('PROTOBUF', PROTO, message)).serialize([json])
    const source = { schema: PROTO, references: [] }
    const [decoded] = await formats.decode('PROTOBUF', source, [value!.subarray(5)])
    return JSON.parse((decoded as { json: string }).json)
  }
  const big = '9223372036854775807'
  const more = `{"@type":"x/shop.Invoice.Line","sku":${big}}`
  const order = `{"id":${big},"ids":[18446744073709551615],"totals":{"a":-${big}},"wrapped":${big},"more":${more},"free":{"fields":{"n":1.5}}}`
  assertMatch(t, await roundTrip(order), {
    ...{ id: big, ids: ['18446744073709551615'], totals: { a: `-${big}` }, wrapped: big },
    ...{ more: { sku: big }, free: { fields: { n: 1.5 } } },
  })
  t.strictSame(await roundTrip('{"sku":1}', 'Invoice.Line'), { sku: 1 })
  const invalid: [json: string, message: RegExp][] = [
    ['{"id":9223372036854775808}', /shop.Order.id/],
    ['{"count":1.00000000000000000001}', /type int32 \(at \/count\)/],
    [`{"name":${big}}`, /shop.Order.name/],
    ['{"at":"2026-02-30T00:00:00Z"}', /not a valid timestamp/],
    ['{"other":1.5}', /"other" is unknown/],
    ['{"id":1,"id":2}', /duplicate key "id"/],
  ]
  for (const [json, message] of invalid) await t.rejects(roundTrip(json), { message }, json)
  await t.rejects(serializerOf('PROTOBUF', PROTO, 'Line'), { message: /are shop.Order, / })
})

const SCHEMAS: readonly object[] = [
  { type: ['integer', 'null'], minimum: 1, exclusiveMaximum: 3 },
  { multipleOf: 0.5, minLength: 1, maxLength: 1, pattern: '^(?!a)' },
  { enum: [1, 'a', [1]], not: { const: 'a' } },
  { required: ['a'], properties: { a: { type: 'integer' } }, additionalProperties: false },
  { patternProperties: { '^b': { type: 'string' } }, propertyNames: { maxLength: 1 } },
  { dependentRequired: { a: ['b'] }, dependentSchemas: { b: { maxProperties: 1 } } },
  { prefixItems: [{ type: 'integer' }], items: { type: 'string' }, uniqueItems: true },
  { contains: { const: 1 }, maxContains: 1 },
  { oneOf: [{ type: 'number' }, { type: 'integer' }, { type: 'array', minItems: 2 }] },
  JSON.parse('{"if": {"type": "string"}, "then": {"const": "a"}, "else": {"type": "object"}}'),
  { anyOf: [{ properties: { a: true } }, { required: ['b'] }], unevaluatedProperties: false },
  { allOf: [{ prefixItems: [true] }], unevaluatedItems: { type: 'string' } },
  { $defs: { n: { type: ['array', 'integer'], items: { $ref: '#' } } }, $ref: '#/$defs/n' },
]
const VALUES: readonly unknown[] = [
  ...[null, true, 0, 1, 1.5, 2.25, 3, '', 'a', '😀', 'bc'],
  ...[[], [1], [1, 1], [1, 'a'], [[1], ['a']]],
  ...[{}, { a: 1 }, { a: 'x' }, { b: 'x' }, { a: 1, b: 1 }, { bc: 'x' }],
]

t.test('JSON Schema validation agrees with ajv', async (t) => {
  const ajv = new Ajv2020({ strict: false })
  for (const keywords of SCHEMAS) {
    const schema = { $schema: 'https://json-schema.org/draft/2020-12/schema', ...keywords }
    const serializer = await serializerOf('JSON', JSON.stringify(schema))
    const results = await Promise.allSettled(
      VALUES.map((value) => serializer.serialize([JSON.stringify(value)])),
    )
    const accepted = VALUES.filter((_, i) => results[i]!.status === 'fulfilled')
    const expected = VALUES.filter((value) => ajv.validate(schema, value))
    t.strictSame(accepted, expected, JSON.stringify(keywords))
  }
})

t.test('JSON Schema validation is exact and bounded', async (t) => {
  const serializer = await serializerOf(
    'JSON',
    '{"properties":{"id":{"maximum":9223372036854775807,"multipleOf":0.01}}}',
  )
  const texts = ['{"id":9223372036854775807}', '{"id":19.99}']
  const values = await serializer.serialize(texts)
  t.strictSame(
    values.map((value) => value.toString('utf8', 5)),
    texts,
  )
  await t.rejects(serializer.serialize(['{"id":9223372036854775808}']), {
    message: '9223372036854775808 violates the maximum of 9223372036854775807 (at /id)',
  })
  const loop = await serializerOf('JSON', '{"allOf":[{"$ref":"#"}]}')
  await t.rejects(loop.serialize(['1']), { message: /nests more than 1000 schemas/ })
})
