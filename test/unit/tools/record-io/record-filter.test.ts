import { type Test, t } from '#tap'
import { inlineExecutor } from '../../../../src/env/threads/executor.ts'
import {
  type Condition,
  parseCondition,
  partsOf,
  recordFilter,
  TypeMismatches,
} from '../../../../src/tools/record-io/display/record-filter.ts'
import { jsonPath } from '../../../../src/tools/record-io/json/json-path.ts'
import { Formats } from '../../../../src/tools/schema-registry/formats.ts'
import type { SchemaType } from '../../../../src/tools/schema-registry/model.ts'
import { parseJson, printJson } from '../../../../src/util/json.ts'

const ORDER = {
  id: 7,
  customer: { name: 'Zoë', 'e.mail': 'z@example.org' },
  items: [
    { sku: 'A-1', price: 9.5 },
    { sku: 'B-2', price: 120 },
  ],
}

t.test('a path selects fields, single elements and all elements', async (t) => {
  const at = (path: string) =>
    jsonPath(path)(parseJson(JSON.stringify(ORDER))).map((each) => JSON.parse(printJson(each)))
  t.strictSame(at('customer.name'), ['Zoë'])
  t.strictSame(at('$.items[1].sku'), ['B-2'])
  t.strictSame(at('items[*].sku'), ['A-1', 'B-2'])
  t.strictSame(at('items.*.price'), [9.5, 120])
  t.strictSame(at("customer['e.mail']"), ['z@example.org'])
  t.strictSame(at('$'), [ORDER])
  t.strictSame(at('customer.age'), [])
  t.strictSame(at('customer.constructor'), [], 'inherited properties are ignored')
  t.throws(() => jsonPath('items[one]'), {
    message: 'items[one] is not a valid JSON path: syntax error at “[one]”',
  })
})

const record = {
  key: Buffer.from('order-7'),
  value: Buffer.from(JSON.stringify(ORDER)),
  headers: [{ key: 'trace', value: Buffer.from('abc') }],
}

const matches = (condition: Condition, value: Buffer | null = record.value) =>
  recordFilter([condition])({ ...record, value })

t.test('conditions match the key, the value, headers and JSON fields', async (t) => {
  t.ok(matches({ place: 'key', operator: 'is', text: 'order-7' }))
  t.notOk(matches({ place: 'key', operator: 'is', text: 'order' }))
  t.ok(matches({ place: 'value', operator: 'contains', text: 'Zoë' }))
  t.ok(matches({ place: 'value', operator: 'matches', text: 'B-\\d' }))
  t.ok(matches({ place: 'any', operator: 'contains', text: 'abc' }))
  t.ok(matches({ place: 'header', name: 'trace', operator: 'exists' }))
  t.notOk(matches({ place: 'header', name: 'span', operator: 'exists' }))
  t.notOk(matches({ place: 'value', operator: 'contains', text: '' }, null), 'a tombstone')
  const price = { place: 'json', name: 'items[*].price' } as const
  t.ok(matches({ ...price, operator: 'greater than', text: '100' }), 'numbers, not texts')
  t.notOk(matches({ ...price, operator: 'greater than', text: '120' }))
  t.ok(matches({ ...price, operator: 'is', text: '9.50' }))
  t.notOk(matches({ ...price, operator: 'is', text: '9.5' }, Buffer.from('no JSON')))
  t.ok(matches({ place: 'json', name: 'id', operator: 'is not', text: '8' }))
})

t.test('long ids are compared by all their digits', async (t) => {
  const value = Buffer.from('{"text":"9007199254740992","id":9007199254740993}')
  const id = { place: 'json', name: 'id', operator: 'is' } as const
  t.ok(matches({ ...id, text: '9007199254740993' }, value))
  t.notOk(matches({ ...id, text: '9007199254740992' }, value))
})

t.test('all conditions have to hold', async (t) => {
  const key: Condition = { place: 'key', operator: 'contains', text: 'order' }
  const other: Condition = { place: 'value', operator: 'contains', text: 'missing' }
  t.ok(recordFilter([])(record))
  t.notOk(recordFilter([key, other])(record))
})

t.test('an invalid regular expression is reported', async (t) => {
  t.throws(() => recordFilter([{ place: 'key', operator: 'matches', text: '(' }]), TypeError)
})

t.test('expressions compare fields exactly', async (t) => {
  const value = Buffer.from(
    '{"id":9007199254740993,"sum":"12.50","x":0.10000000000000000001,"a=b":{"c":"d e"},"n":null}',
  )
  const holds = (expression: string) => matches(parseCondition('json', expression), value)
  const all = ['id>9007199254740992', 'id <= 9007199254740993', 'sum=12.5', 'sum>=1.25e1', 'x>.1']
  for (const each of [...all, "['a=b'].c == 'd e'", "['a=b'].c~^d", 'n', 'n=null', 'none!=1']) {
    t.ok(holds(each), each)
  }
  for (const each of ['id<9007199254740993', 'x=0.1', 'none', 'n>=0', 'sum='])
    t.notOk(holds(each), each)
  for (const each of ['', '=1', 'a!1', 'a b=1', 'a~(']) t.throws(() => holds(each), TypeError, each)
})

t.test('conditions use the decoded key and value', async (t) => {
  const encoded = { key: Buffer.of(0, 1), value: Buffer.from('\0say "hi"'), headers: [] }
  const decoded = { key: '"k7"', value: '{"total":4711,"note":"say \\"hi\\""}' }
  const holds = (condition: Condition) => recordFilter([condition])(encoded, decoded)
  t.ok(holds({ place: 'any', operator: 'contains', text: '4711' }))
  t.ok(holds({ place: 'value', operator: 'contains', text: 'say "hi"' }))
  t.ok(holds({ place: 'key', operator: 'is', text: 'k7' }))
  t.notOk(holds({ place: 'key', operator: 'less than', text: 'a' }), 'not the raw bytes')
  t.ok(holds(parseCondition('json', 'total>4710')))
  t.ok(holds(parseCondition('key json', '$=k7')))
})

/** Checks space-separated conditions against a value that passed through its schema. */
async function checkConditions(
  t: Test,
  type: SchemaType,
  schema: string,
  value: object,
  expected: Readonly<Record<'match' | 'miss' | 'error', string>>,
): Promise<void> {
  const [formats, source] = [new Formats(inlineExecutor), { schema, references: [] }]
  const { data } = await formats.encode(type, source, [JSON.stringify(value)])
  const [decoded] = await formats.decode(type, source, [data], { withTypes: true })
  for (const [outcome, expressions] of Object.entries(expected)) {
    for (const expression of expressions.split(/\s+/)) {
      const mismatches = new TypeMismatches()
      const filter = recordFilter([parseCondition('json', expression)], mismatches)
      const result = filter(record, partsOf(undefined, decoded)) ? 'match' : 'miss'
      t.equal(mismatches.messages.length > 0 ? 'error' : result, outcome, expression)
    }
  }
}

t.test('Avro fields are compared by their type', async (t) => {
  const event = (name: string) => ({ type: 'record', name, fields: [{ name: 'id', type: 'int' }] })
  const columns: [string, unknown, unknown][] = [
    ['tags', { type: 'array', items: 'string' }, []],
    ['event', [event('Paid'), event('Cancelled')], { Cancelled: { id: 7 } }],
    ['at', ['null', { type: 'long', logicalType: 'timestamp-nanos' }], '2026-01-31T10:00:00Z'],
    ['due', { type: 'int', logicalType: 'date' }, '2026-01-20'],
    ['opens', { type: 'int', logicalType: 'time-millis' }, '09:30'],
    ['price', 'float', 19.99],
    ['sum', { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }, '12.5'],
    ['zip', 'string', '1234'],
    ['shipped', ['null', 'string'], null],
    ['size', { type: 'enum', name: 'Size', symbols: ['S', 'L'] }, 'S'],
    ['n', ['int', 'long'], { long: 3 }],
  ]
  const fields = columns.map(([name, type]) => ({ name, type }))
  const value = Object.fromEntries(columns.map(([name, , item]) => [name, item]))
  await checkConditions(t, 'AVRO', JSON.stringify({ type: 'record', name: 'R', fields }), value, {
    match: `at<=2026-01-31 at=2026-01-31T11:00+01:00 at>"2026-01-30" due=2026-01-20 due=20473 opens<10:00
      price=19.99 sum=12.5 sum>9 zip=1234 zip>999 zip<"999" shipped=null size=S event.id=7 event.Cancelled.id=7 n>2`,
    miss: `at>2026-01-31 due<2026-01-20 price<19.99 zip="01234" zip=01234 zip=1234.0 shipped>2026-03-01
      shipped<2026-03-01 shipped="null" shipped~l event.Paid`,
    error: `at<yesterday at<2026-02-30 due<2026-01-20T10:00Z opens>2026-01-01 price>cheap price>"5" sum=12,5
      size>L size=0 tags=a event>1 zip<2026-01-01 n>null`,
  })
})

t.test('Protobuf and JSON fields are compared by their type', async (t) => {
  const schema = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto";
    message M { google.protobuf.Timestamp at = 1; google.protobuf.Duration ttl = 2; float price = 3; bool paid = 4; string zip = 5; }`
  const value = { at: '2026-01-31T10:00:00.5Z', ttl: '90s', price: 19.99, paid: true, zip: '1234' }
  const common = {
    match: 'at=2026-01-31 at>2026-01-31T10:00:00Z at<=2026-01-31 price=19.99 paid=true',
    miss: 'at=2026-01-30 at<2026-01-31T10:30+01:00 zip=01234 paid=false',
    error: 'at>5 ttl>5 price<2026-01-31 paid=1 paid>false',
  }
  await checkConditions(t, 'JSON', '{}', value, common)
  await checkConditions(t, 'PROTOBUF', schema, value, {
    ...common,
    match: `${common.match} ttl<100s`,
  })
})

t.test('Protobuf fields, but not map keys, also have their ProtoJSON names', async (t) => {
  const schema = `syntax = "proto3";
    message M { int32 spec_version = 1; repeated M sub_items = 2 [json_name = "kids"]; map<string, int32> by_key = 3; }`
  await checkConditions(
    t,
    'PROTOBUF',
    schema,
    { specVersion: 1, kids: [{ specVersion: 2 }], byKey: { a_b: 3 } },
    {
      match: 'specVersion=1 spec_version=1 kids[*].specVersion=2 byKey.a_b=3',
      miss: 'specVersion!=1 subItems byKey.aB',
      error: 'specVersion>x',
    },
  )
})

t.test('a field is reported until a record has it', async (t) => {
  const mismatches = new TypeMismatches()
  const filter = recordFilter([parseCondition('json', 'b != 1')], mismatches)
  const absent = ['{"a":1}', '{"b":null}', '{}'].map((value) => {
    filter(record, { value })
    return mismatches.absentFields
  })
  t.strictSame(absent, [['b'], [], []])
})
