import t from 'tap'
import { jsonPath } from '../../../src/records/json-path.js'
import { type Condition, parseCondition, recordFilter } from '../../../src/records/record-filter.js'
import { parseJson, printJson } from '../../../src/util/json.js'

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
  t.strictSame(at('customer.constructor'), [], 'only what the JSON itself has')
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
  const other: Condition = { place: 'value', operator: 'contains', text: 'nobody' }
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
