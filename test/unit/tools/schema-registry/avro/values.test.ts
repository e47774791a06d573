import { t } from '#tap'
import { avro } from '../../../../../src/tools/schema-registry/avro/index.ts'
import { parseJson } from '../../../../../src/util/json.ts'

const decode = (...args: Parameters<typeof avro.decode>): unknown =>
  JSON.parse(avro.decode(...args).json)
const jsonOf = (value: unknown) => parseJson(JSON.stringify(value))
const sourceOf = (schema: unknown) => ({ schema: JSON.stringify(schema), references: [] })
const record = (...fields: object[]) => sourceOf({ type: 'record', name: 'Row', fields })

/** The bytes are those of the specification, or follow from it. */
const VALUES: [schema: unknown, value: never | unknown, hex: string][] = [
  ['null', null, ''],
  ['boolean', true, '01'],
  ['int', -64, '7f'],
  ['int', 64, '8001'],
  ['long', '-9223372036854775808', 'ffffffffffffffffff01'],
  ['float', 1.5, '0000c03f'],
  ['double', 'NaN', '000000000000f87f'],
  ['string', 'foo', '06666f6f'],
  ['string', 'é', '04c3a9'],
  ['bytes', 'é\0', 'e900'],
  [{ type: 'fixed', name: 'F', size: 2 }, 'ab', '6162'],
  [{ type: 'enum', name: 'E', symbols: ['A', 'B'] }, 'B', '02'],
  [{ type: 'array', items: 'long' }, [3, 27], '04063600'],
  [{ type: 'map', values: 'int' }, JSON.parse('{"__proto__":1}'), '02125f5f70726f746f5f5f0200'],
  [['null', 'string'], null, '00'],
  [['null', 'string'], 'a', '020261'],
  [{ type: 'long', logicalType: 'timestamp-millis' }, 0, '00'],
]

t.test('values are read and written', async (t) => {
  for (const [schema, value, hex] of VALUES) {
    const source = sourceOf(schema)
    t.equal(avro.encode(source, jsonOf(value)).toString('hex'), hex, hex)
    t.strictSame(decode(source, Buffer.from(hex, 'hex')), value, hex)
  }
})

t.test('an object that fits two records of a union must name its branch', async (t) => {
  const branch = (name: string, type: string) => ({
    type: 'record',
    name,
    fields: [{ name: 'id', type }],
  })
  const union = sourceOf([branch('Paid', 'int'), branch('Noted', 'string'), branch('Sent', 'int')])
  const encode = (value: unknown) => avro.encode(union, jsonOf(value)).toString('hex')
  t.throws(() => encode({ id: 1 }), /fits both Paid and Sent.*\{"Paid":/)
  t.strictSame([{ Paid: { id: 1 } }, { Sent: { id: 1 } }, { id: 'a' }].map(encode), [
    '0002',
    '0402',
    '020261',
  ])
})

t.test('a date after the year 9999 is refused only if its digits spell a date', async (t) => {
  const date = sourceOf({ type: 'int', logicalType: 'date' })
  t.throws(() => avro.encode(date, jsonOf(20260115)), /Write a date such as "2026-01-15"/)
  t.equal(decode(date, avro.encode(date, jsonOf('2026-01-15'))), 20468)
  for (const days of [2147483647, 20261315])
    t.equal(decode(date, avro.encode(date, jsonOf(days))), days)
})

const logical = (type: string, logicalType: string) => ({ type, logicalType })
const DECIMAL = { ...logical('bytes', 'decimal'), precision: 22, scale: 2 }
const FIXED_DECIMAL = { ...DECIMAL, type: 'fixed', name: 'D', size: 4, precision: 9 }
const DATE = logical('int', 'date')
const UUID = '123e4567-e89b-12d3-a456-426614174000'

t.test('numbers are exact, and logical types accept their readable form', async (t) => {
  const cases: [schema: unknown, json: string, decoded: unknown, hex?: string][] = [
    ['long', '9223372036854775807', '9223372036854775807'],
    ['int', '1.0e2', 100],
    [['double', 'long'], '9007199254740993', '9007199254740993'],
    [DECIMAL, '"12.50"', '12.50', '04e2'],
    [DECIMAL, '12.5', '12.50', '04e2'],
    [DECIMAL, '"1.28"', '1.28', '0080'],
    [DECIMAL, '"-1.28"', '-1.28', '80'],
    [DECIMAL, '"-.05"', '-0.05'],
    [DECIMAL, '"0"', '0.00', '00'],
    [DECIMAL, '12345678901234567890.12', '12345678901234567890.12'],
    [DECIMAL, '"\\u0004â"', '12.50', '04e2'],
    [FIXED_DECIMAL, '"-12.5"', '-12.50', 'fffffb1e'],
    [['null', DECIMAL], '"12.50"', '12.50', '020404e2'],
    [[DECIMAL, 'double'], '12.5', 12.5],
    [DECIMAL, '{"hex":"3031"}', '123.37'],
    [FIXED_DECIMAL, '{"hex":"7fffffff"}', { hex: '7fffffff' }],
    [['bytes', { type: 'map', values: 'string' }, 'string'], '{"string":"a"}', 'a', '040261'],
    [['bytes', 'string'], '"ö"', 'ö', '0204c3b6'],
    [['int', 'long'], '{"long":1}', { long: 1 }, '0202'],
    ['double', '-0.0', -0],
    ['float', '16777218', 16777218],
    ['float', '100000000000', 1e11],
    [['float', 'long'], '16777217', 16777217],
    [['float', 'double'], '0.1', 0.1],
    [['float', 'double'], '0.123456789012', 0.123456789012],
    [['float', 'double'], '0.12345678901234567890123', 0.12345678901234568],
    [DATE, '"2026-01-15"', 20468],
    [DATE, '"1969-12-31T00:00:00.000Z"', -1],
    [[DATE, 'string'], '"2026-01-15"', '2026-01-15'],
    [logical('int', 'time-millis'), '"00:01:02.5"', 62_500],
    [logical('long', 'time-micros'), '"00:00:00.000001"', 1],
    [logical('long', 'timestamp-millis'), '"2026-01-15T11:00:00+01:00"', 1768471200000],
    [logical('long', 'timestamp-micros'), '"2026-01-15T10:00:00.000001Z"', 1768471200000001],
    [logical('long', 'timestamp-nanos'), '"2026-01-15T10:00:00Z"', '1768471200000000000'],
    [logical('long', 'timestamp-nanos'), '"1768471200000000001"', '1768471200000000001'],
    [logical('long', 'local-timestamp-millis'), '"2026-01-15T10:00"', 1768471200000],
    [logical('string', 'uuid'), `"${UUID}"`, UUID],
    [{ ...logical('fixed', 'uuid'), name: 'U', size: 16 }, `"${UUID}"`, UUID],
  ]
  for (const [schema, json, decoded, hex] of cases) {
    const bytes = avro.encode(sourceOf(schema), parseJson(json))
    t.strictSame(decode(sourceOf(schema), bytes), decoded, json)
    if (hex !== undefined) t.equal(bytes.toString('hex'), hex, json)
  }
  const withDefault = record({ name: 'd', type: DECIMAL, default: '12' })
  t.equal(avro.encode(withDefault, new Map()).toString('hex'), '043132', 'a default is bytes')
  const withUnion = record({ name: 'u', type: ['bytes', 'string'], default: 'a' })
  t.equal(avro.encode(withUnion, new Map()).toString('hex'), '000261', 'of the first branch')
})

t.test('a value that its type would change is rejected', async (t) => {
  const cases: [schema: unknown, json: string, message: RegExp][] = [
    ['long', '9223372036854775808', /type long/],
    ['int', '1.00000000000000000001', /type int/],
    ['double', '1e400', /type double/],
    ['double', '9007199254740993', /type double/],
    ['float', '1e39', /type float/],
    ['float', '16777217', /type float/],
    ['string', '"\\ud800"', /type string/],
    [DECIMAL, '"12.505"', /type decimal \(at \/\): it has more than 2 decimal places/],
    [['null', FIXED_DECIMAL], '"12345678"', /exceeds the precision of 9 digits/],
    [DECIMAL, '1e999999999', /exceeds the precision/],
    [DATE, '"2026-02-30"', /expected a valid ISO 8601 value such as 2026-01-15/],
    [DATE, '"2026-01-15T10:00:00Z"', /more precise than the type/],
    [logical('long', 'timestamp-millis'), '"2026-01-15T10:00:00.0001Z"', /more precise/],
    [logical('long', 'timestamp-nanos'), '"2300-01-01"', /out of range/],
    [logical('long', 'local-timestamp-micros'), '"2026-01-15T10:00Z"', /without a time zone/],
    [{ ...logical('fixed', 'uuid'), name: 'U', size: 16 }, '"order-1"', /not a UUID/],
    [DECIMAL, '"not yet calculated"', /as bytes it exceeds the precision.*"hex"/],
    [DECIMAL, '{"hex":"4e2"}', /two hexadecimal digits/],
    [FIXED_DECIMAL, '{"hex":"04e2"}', /nor 4 bytes/],
  ]
  for (const text of ['12,50', '$5', '£5', '5 €', ' 12', '1_000', '(3)', 'N/A', 'NaN', '-', '']) {
    cases.push([['null', DECIMAL], `"${text}"`, /it is not a number.*"hex"/])
  }
  for (const [schema, json, message] of cases) {
    t.throws(() => avro.encode(sourceOf(schema), parseJson(json)), { message }, json)
  }
})

t.test('blocks may include their size', async (t) => {
  const array = sourceOf({ type: 'array', items: 'long' })
  t.strictSame(decode(array, Buffer.from('030406360202' + '00', 'hex')), [3, 27, 1])
})

t.test('fields have defaults, and a union branch can be named', async (t) => {
  const row = record(
    { name: 'at', type: ['string', 'bytes'] },
    { name: 'n', type: 'int', default: 7 },
  )
  const bytes = avro.encode(row, jsonOf({ at: { bytes: 'x' } }))
  t.equal(bytes.toString('hex'), '0202780e')
  t.strictSame(decode(row, bytes), { at: { bytes: 'x' }, n: 7 })
})

t.test('a value that violates the schema is rejected with its path', async (t) => {
  const row = record({ name: 'ids', type: { type: 'array', items: ['null', 'int'] } })
  const misfits: [unknown, string][] = [
    [{ ids: [1, 2.5] }, '2.5 does not match the type int (at /ids/1)'],
    [{}, 'the required array field /ids is missing'],
    [{ ids: [], id: 1 }, 'Row has no field id (at /)'],
  ]
  for (const [value, message] of misfits) {
    t.throws(() => avro.encode(row, jsonOf(value)), new Error(message))
  }
})

t.test('malformed bytes are rejected immediately', async (t) => {
  const list = { type: 'record', name: 'List', fields: [{ name: 'next', type: ['null', 'List'] }] }
  const wrong: [unknown, string, string][] = [
    ['string', '0a6162', 'invalid length 5 at byte 1'],
    ['boolean', '02', 'invalid boolean 2 at byte 1'],
    ['string', '02ff', 'invalid UTF-8 in the string that ends at byte 2'],
    ['double', '00', 'unexpected end of data'],
    ['int', '0200', '1 trailing bytes after the value'],
    ['long', 'ff'.repeat(11), 'unterminated varint at byte 10'],
    [['null'], '02', 'invalid enum or union index 1 at byte 1'],
    [
      { type: 'array', items: 'null' },
      'feffffffffffffffff01',
      'there are more than 100000 values that take no bytes',
    ],
    [list, '02'.repeat(9999), 'the value is nested more than 500 levels deep'],
  ]
  for (const [schema, hex, message] of wrong) {
    const bytes = Buffer.from(hex, 'hex')
    t.throws(() => decode(sourceOf(schema), bytes), new Error(message))
  }
})
