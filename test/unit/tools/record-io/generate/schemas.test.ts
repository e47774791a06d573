import { t } from '#tap'
import { compileGenerator } from '../../../../../src/tools/record-io/generate/generator.ts'
import { avroRecord, distinct, NOW_MS, records, schemaOf, texts, values } from './generated.ts'

const annotated = (type: string | object, properties: object) => ({
  schema: avroRecord({
    a: { ...(typeof type === 'string' ? { type } : type), 'arg.properties': properties },
  }),
})
const column = async (options: ReturnType<typeof annotated>, count: number) =>
  (await values(options, count)).map(({ a }) => a)

t.test('a field gets a value that fits its name', async (t) => {
  const fields = {
    id: 'long',
    email: 'string',
    name: 'string',
    city: 'string',
    price: 'double',
    createdAt: 'long',
    updated_at: 'string',
    age: 'int',
  }
  const all = await values({ schema: avroRecord(fields, 'Customer') }, 20)
  for (const [i, each] of all.entries()) {
    t.match(each, {
      id: i + 1,
      email: /^\S+@example\.\w+$/,
      name: /^[A-Z]\S+ \S/,
      city: /^[A-Z]/,
      createdAt: NOW_MS,
      updated_at: '2026-06-15T10:30:00.000Z',
    })
    t.ok(/^\d{1,3}(\.\d\d?)?$/.test(String(each.price)) && each.age >= 18 && each.age <= 80)
  }
  const [product] = await values({ schema: avroRecord({ name: 'string' }, 'Product') }, 1)
  t.match(product.name, /^\S+ \S+ \S+$/, 'the type tells which kind of name')
})

t.test('a name gives a valid value for every type', async (t) => {
  const names =
    'id email city zip price latitude year birthDate date createdAt responseTime other'.split(' ')
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 2, scale: 2 }
  const date = { type: 'int', logicalType: 'date' }
  const schemas = [
    ...['int', 'long', 'float', 'double', 'string', 'bytes', decimal, date].map((type) =>
      avroRecord(Object.fromEntries(names.map((name) => [name, type]))),
    ),
    ...['uint32', 'sint32', 'fixed64', 'float', 'double', 'bytes'].map((type) => {
      const fields = names.map((name, i) => `${type} ${name} = ${i + 1};`)
      return schemaOf('PROTOBUF', `syntax = "proto3"; message M { ${fields.join(' ')} }`)
    }),
  ]
  for (const schema of schemas) await t.resolves(texts({ schema }, 20))
  await t.resolves(texts(annotated('float', { iteration: { start: 2 ** 24 } }), 5))
  await t.resolves(texts(annotated('double', { range: { min: 1e17, max: 1e18 } }), 300))
})

t.test('a random seed determines the records', async (t) => {
  const schema = avroRecord({
    id: 'string',
    name: ['null', 'string'],
    n: { type: 'int', 'arg.properties': { iteration: { start: 0 } } },
  })
  const generator = await compileGenerator({ schema, randomSeed: 7 })
  const [a, b] = [generator.start('t'), generator.start('t')]
  const pairs = Array.from({ length: 20 }, () =>
    [a, b].map((next) => String(next(NOW_MS).record.value)),
  )
  const again = await texts({ schema, randomSeed: 7 }, 20)
  t.strictSame(
    pairs,
    again.map((text) => [text, text]),
  )
  t.notSame(await texts({ schema, randomSeed: 8 }, 20), again)
})

t.test('recursion ends, and references are resolved', async (t) => {
  const node = {
    type: 'record',
    name: 'Node',
    fields: [
      ...[...'abcdef'].map((name) => ({ name, type: ['null', 'Node'] })),
      { name: 'children', type: { type: 'array', items: 'Node' } },
    ],
  }
  const source = {
    schema: '{"type":"array","items":"Node"}',
    references: [{ name: 'Node', schema: JSON.stringify(node) }],
  }
  for (const text of await texts({ schema: { type: 'AVRO', source } }, 3))
    t.ok(text.length < 100_000 && text.includes('"a":{'))
  const proto = schemaOf(
    'PROTOBUF',
    'syntax = "proto3"; message Node { Node left = 1; repeated Node all = 2; map<int32, Node> named = 3; }',
  )
  for (const text of await texts({ schema: proto }, 3))
    t.ok(text.length < 100_000 && text.includes('"left":{'))
  await t.rejects(
    texts({ schema: avroRecord({ next: 'Row' }) }, 1),
    /the field next: it must contain itself/,
  )
})

t.test('a Protobuf message has one field of each oneof', async (t) => {
  const text = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; message First {}
    message Payment { oneof method { string card = 1; string iban = 2; } State state = 3; google.protobuf.Timestamp paid_at = 4; }
    enum State { STATE_UNSPECIFIED = 0; PAID = 1; }`
  const schema = { ...schemaOf('PROTOBUF', text), message: 'Payment' }
  const all = await values({ schema }, 20)
  t.strictSame(distinct(all.map((each) => Object.keys(each).join())), [
    'card,state,paid_at',
    'iban,state,paid_at',
  ])
  t.strictSame(distinct(all.map(({ state }) => state)), ['PAID'])
  const template = '{"iban":"{{counter}}","paidAt":"2026-01-01T00:00:00Z"}'
  t.strictSame((await values({ schema, template }, 9))[8], {
    iban: '9',
    state: 'PAID',
    paidAt: '2026-01-01T00:00:00Z',
  })
})

t.test("Datagen's annotations", async (t) => {
  t.strictSame(
    distinct(await column(annotated('int', { range: { min: -1, max: 2 } }), 50)),
    [-1, 0, 1],
  )
  t.strictSame(distinct(await column(annotated('string', { options: ['b', 'a'] }), 50)), ['a', 'b'])
  t.strictSame(distinct(await column(annotated('string', { regex: 'U_[1-2]?' }), 50)), [
    'U_',
    'U_1',
    'U_2',
  ])
  t.strictSame(distinct(await column(annotated('boolean', { odds: 1 }), 20)), [true])
  const iterations: [string, object, unknown[]][] = [
    ['long', { start: 100, step: 5 }, [100, 105, 110, 115]],
    ['int', { start: 3, restart: 0, initial: 2 }, [2, 1, 3, 2]],
    ['int', { start: 2147483646 }, [2147483646, 2147483647, 2147483646, 2147483647]],
    ['double', { start: 0.1, step: 0.1 }, [0.1, 0.2, 0.3, 0.4]],
    ['boolean', { start: false }, [false, true, false, true]],
  ]
  for (const [type, iteration, expected] of iterations)
    t.strictSame(await column(annotated(type, { iteration }), 4), expected)
  const affixed = annotated('string', { iteration: { start: 1 }, prefix: '<', suffix: '>' })
  t.strictSame(await column(affixed, 2), ['<1>', '<2>'])
  const lists = await column(
    annotated({ type: 'array', items: 'int' }, { length: { min: 5, max: 8 } }),
    50,
  )
  t.strictSame(distinct(lists.map(({ length }) => length)), [5, 6, 7])
  const map = annotated(
    { type: 'map', values: 'null' },
    { length: 2, keys: { options: ['x', 'y'] } },
  )
  t.same(await column(map, 1), [{ x: null, y: null }])
  const decimal = { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 1 }
  t.strictSame(
    distinct(await column(annotated(decimal, { range: { min: 10, max: 10.2 } }), 20)),
    [10, 10.1],
  )
})

t.test('a wrong annotation is reported', async (t) => {
  const cases: [string, object, RegExp][] = [
    ['int', { range: { min: 5, max: 5 } }, /field a: no integer is >= 5 and < 5$/],
    [
      'int',
      { range: { least: 5 } },
      /field a: arg.properties: range must be an object with the numbers min, max$/,
    ],
    [
      'int',
      { options: [1, 'x'] },
      /field a: arg.properties: options\[1\]: "x" does not match the type int/,
    ],
    ['string', { options: { file: 'words', encoding: 'json' } }, /from a file are not supported/],
    ['int', { iteration: { start: 1, step: 0 } }, /must lead from start to restart/],
    ['string', { regex: '(' }, /field a: the pattern \( is not supported/],
    ['string', { regex: '[a-z]{3}', length: 10 }, /field a: no text was found/],
    ['string', { length: 2e9 }, /field a: its smallest value exceeds the limit/],
  ]
  for (const [type, properties, message] of cases)
    await t.rejects(texts(annotated(type, properties), 1), message)
  const { warnings } = await compileGenerator({
    ...annotated('int', { regex: '1' }),
    randomSeed: 0,
  })
  t.strictSame(warnings, ['arg.properties: regex has no effect on the field a'])
})

t.test('the error for an unknown enum symbol lists the symbols', async (t) => {
  const method = { type: 'enum', name: 'Method', symbols: ['CARD', 'BANK'] }
  const proto = 'syntax = "proto3"; message P { Method a = 1; } enum Method { CARD = 0; BANK = 1; }'
  const schemas = [
    avroRecord({ a: method }),
    avroRecord({ a: ['null', 'int', method] }),
    schemaOf('PROTOBUF', proto),
  ]
  for (const schema of schemas) {
    await t.rejects(
      texts({ schema, template: '{"a":"card"}' }, 1),
      /"card" does not match .* \(at \/a\): the enum's symbols are CARD and BANK$/,
    )
  }
})

t.test('keys', async (t) => {
  const keysOf = async (options: object, count: number) =>
    (await records(options, count)).map(({ key }) => String(key))
  for (const type of ['string', 'long']) {
    const users = await keysOf({ schema: avroRecord({ id: type }), keyField: 'id', keys: 10 }, 10)
    const buyer = {
      type: 'record',
      name: 'Buyer',
      fields: [{ name: 'userId', type: ['null', type] }],
    }
    const schema = avroRecord({ total: 'double', buyer: ['null', buyer] })
    const orders = await keysOf({ schema, keyField: 'buyer.userId', keys: 10, randomSeed: 2 }, 200)
    t.equal(distinct(users).length, 10, 'the first records use each key')
    t.strictSame(distinct(orders), distinct(users), 'another topic has the same keys')
  }
  const nullable = avroRecord({ a: ['null', 'int', 'string'] })
  t.strictSame(
    (await keysOf({ schema: nullable, keyField: 'a' }, 100)).filter(
      (key) => !/^\w+$/.test(key) || key === 'null',
    ),
    [],
  )
  await t.rejects(keysOf({ schema: nullable, keyField: 'b' }, 1), /has no field b; its fields: a/)
  const few = { ...annotated('string', { options: ['x', 'y'] }), keyField: 'a', keys: 3 }
  await t.rejects(keysOf(few, 1), /field a: 3 keys were requested, but it has only 2/)
})

t.test('a logical type gives the timestamp its unit', async (t) => {
  const schema = avroRecord({ at: ['null', { type: 'long', logicalType: 'timestamp-micros' }] })
  t.strictSame(
    distinct(
      (await records({ schema, timestampField: 'at' }, 50)).map(({ timestamp }) => timestamp),
    ),
    [NOW_MS],
  )
})
