import { t } from '#tap'
import { avro } from '../../../../../src/tools/schema-registry/avro/index.ts'

const schema = (...fields: object[]) => ({
  schema: JSON.stringify({ type: 'record', name: 'Person', namespace: 'shop', fields }),
  references: [],
})
const ID = { name: 'id', type: 'long' }

t.test('references are expanded only on request', async (t) => {
  const address = '{"type":"record","name":"Address","namespace":"shop","fields":[]}'
  const person = {
    schema: '{"name":"Person","type":"record","fields":[{"type":"shop.Address","name":"at"}]}',
    references: [{ name: 'shop.Address', schema: address }],
  }
  const text = (type: string) =>
    `{"type":"record","name":"Person","fields":[{"name":"at","type":${type}}]}`
  t.equal(avro.print(person), text('"shop.Address"'))
  t.equal(avro.present(person, 'resolved'), text(address))
  t.equal(avro.present(person, 'serialized'), undefined)
})

t.test('an incompatibility names what the reader lacks', async (t) => {
  const older = schema(ID)
  const newer = schema(ID, { name: 'age', type: 'int' })
  t.strictSame(avro.compare(older, newer), [])
  t.strictSame(avro.compare(newer, older), [
    {
      errorType: 'READER_FIELD_MISSING_DEFAULT_VALUE',
      description:
        "The field 'age' at path '/fields/1' in the {reader} schema has no default value and is missing in the {writer} schema",
      additionalInfo: 'age',
    },
  ])
})

t.test('an error names the cause and the location', async (t) => {
  const wrong: [string, string][] = [
    [
      '{"type":"record"',
      "not valid JSON: expected ',' or '}', found the end of the text at line 1, column 17",
    ],
    ['{"type":"array"}', '"items" is missing (at /)'],
    ['["null",{"type":"array","items":"Person"}]', 'the type Person is not defined (at /1/items)'],
  ]
  for (const [text, message] of wrong) {
    t.throws(() => avro.print({ schema: text, references: [] }), new SyntaxError(message))
  }
})

t.test('equivalent schemas are identical when normalized', async (t) => {
  const text = (schema: object) =>
    avro.normalise({ schema: JSON.stringify(schema), references: [] })
  const date = { type: 'int', logicalType: 'date', 'connect.name': 'Date', 'connect.version': 1 }
  const normal =
    '{"type":"record","name":"Day","namespace":"shop","fields":[{"name":"at","type":' +
    '{"type":"int","logicalType":"date","connect.name":"Date","connect.version":1}},' +
    '{"name":"rate","type":"float","default":0.1}],"aliases":["A","B"]}'
  const fields = [
    { name: 'at', type: date },
    { name: 'rate', type: 'float', default: 0.1 },
  ]
  t.equal(text({ type: 'record', name: 'shop.Day', fields, aliases: ['B', 'A'] }), normal)
  const reordered = [
    { type: Object.fromEntries(Object.entries(date).reverse()), name: 'at', order: 'ascending' },
    { default: '0.1', type: { type: 'float' }, name: 'rate' },
  ]
  const other = {
    doc: '',
    aliases: ['A', 'shop.B'],
    fields: reordered,
    name: 'Day',
    namespace: 'shop',
  }
  t.equal(text({ ...other, type: 'record' }), normal)
})
