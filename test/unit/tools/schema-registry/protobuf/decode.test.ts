import { t } from '#tap'
import { protobuf } from '../../../../../src/tools/schema-registry/protobuf/index.ts'
import { GrowingBuffer } from '../../../../../src/util/growing-buffer.ts'
import { parseJson } from '../../../../../src/util/json.ts'
import { JsonIndex } from '../../../../../src/util/json-index.ts'

const decodeWith = (...args: Parameters<typeof protobuf.decode>): unknown =>
  JSON.parse(protobuf.decode(...args).json)

function encodeWith(json: string, ...args: Parameters<typeof protobuf.encoder>): Buffer {
  const output = new GrowingBuffer()
  protobuf.encoder(...args)(new JsonIndex().loadValue(parseJson(json)), output)
  return output.take()
}

const source = {
  schema: `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/any.proto";
    message A {
      int64 long = 1; bytes bytes = 2; E e = 3; google.protobuf.Timestamp time = 4; map<int32, string> map = 5;
      optional string text = 6; repeated A list = 7; oneof o { int32 x = 8; int32 y = 9; } google.protobuf.Any any = 10;
      message B { map<string, B> entries = 1; message C { string c = 1; } }
    }
    enum E { ZERO = 0; ONE = 1; }`,
  references: [],
}
const decode = (indexes: number[], hex: string) =>
  decodeWith(source, indexes, Buffer.from(hex, 'hex'))

t.test("a decoded record has the schema's field names and JSON values", async (t) => {
  const record = `08ffffffffffffffff7f 1202ff00 1801 22020805 2a0508071201 61 3a021802 4807`
  t.strictSame(decode([0], record.replaceAll(' ', '')), {
    long: '9223372036854775807',
    bytes: '/wA=',
    e: 'ONE',
    time: '1970-01-01T00:00:05Z',
    map: { 7: 'a' },
    list: [{ long: 0, bytes: '', e: 2, map: {}, list: [] }],
    y: 7,
  })
})

t.test('message indexes select nested messages, skipping map entries', async (t) => {
  t.strictSame(decode([0, 0, 0], '0a0161'), { c: 'a' })
  t.strictSame(decode([], ''), decode([0], ''))
  t.throws(() => decode([1], ''), /no message at \[1\]/)
  t.throws(() => decode([0, 5], ''), /no message at \[0, 5\]/)
})

t.test('message indexes count the map entry types that a schema declares', async (t) => {
  const of = (schema: string) => ({ schema, references: [] })
  const text = of(`syntax = "proto3"; package shop;
    message Order {
      map<string, string> labels = 1;
      message Line { string sku = 1; }
      message Note { string text = 1; }
    }`)
  const stored = of(protobuf.print(of(protobuf.present(text, 'serialized')!)))
  t.match(stored.schema, /message LabelsEntry {\s+option map_entry = true;/)
  t.equal(protobuf.print(stored), stored.schema, 'as the Java client sends it')
  const bytes = Buffer.from('0a0161', 'hex')
  for (const schema of [stored, of(protobuf.present(stored, 'ignore_extensions')!)]) {
    t.strictSame(decodeWith(schema, [0, 1], bytes), { sku: 'a' })
    t.strictSame(decodeWith(schema, [0, 2], bytes), { text: 'a' })
    t.throws(() => decodeWith(schema, [0, 0], bytes), /no message at \[0, 0\]/)
  }
  const labels = Buffer.from('0a060a016b120176', 'hex')
  t.strictSame(decodeWith(stored, [0], labels), { labels: { k: 'v' } })
  t.strictSame(decodeWith(text, [0, 0], bytes), { sku: 'a' })
  const encoded = [stored, text].map((schema) =>
    encodeWith('{"text":"a"}', schema, 'Order.Note').toString('hex'),
  )
  t.strictSame(encoded, ['0400040a0161', '0400020a0161'], 'writes the indexes [0, 2] and [0, 1]')
  t.equal(protobuf.normalise(stored), protobuf.normalise(text))
  t.strictSame([protobuf.compare(stored, text), protobuf.compare(text, stored)], [[], []])
  const invalid = of(stored.schema.replace('string key', 'double key'))
  t.throws(() => protobuf.print(invalid), /LabelsEntry sets map_entry but is not the entry type/)
})

t.test('an Any is unpacked if the schema defines its type', async (t) => {
  const any = (url: string) => {
    const text = Buffer.from(url)
    const inner = Buffer.concat([
      Buffer.from([0x0a, text.length]),
      text,
      Buffer.from('12030a0161', 'hex'),
    ])
    const record = Buffer.concat([Buffer.from([0x52, inner.length]), inner])
    return (decodeWith(source, [0], record) as { any: unknown }).any
  }
  t.strictSame(any('x/A.B.C'), { '@type': 'x/A.B.C', c: 'a' })
  t.strictSame(any('x/Other'), { type_url: 'x/Other', value: 'CgFh' })
})

t.test('malformed bytes and too many values are errors', async (t) => {
  t.throws(() => decode([0], '08'), /premature EOF/)
  t.throws(() => decode([0], '0a021801'), /A.long has wire type 2/)
  t.throws(() => decode([0], '2205'), /premature EOF/)
  t.throws(() => decode([0], '3a00'.repeat(100_001)), /more than 100000 values/)
  t.throws(() => decodeWith(source, [0], Buffer.alloc(9 * 2 ** 20)), /more than 8388608 bytes/)
})

t.test(
  'extensions, groups, floats, Any and unknown fields are shown as they are written',
  async (t) => {
    const schema = `syntax = "proto2"; import "google/protobuf/any.proto";
    message P {
      optional google.protobuf.Any any = 1; optional float weight = 2; optional group G = 3 { optional int32 n = 1; }
      extensions 100 to 199;
    }
    extend P { optional string note = 100; }`
    const parcels = { schema, references: [] }
    const encode = (json: string) => encodeWith(json, parcels).subarray(1)
    for (const json of [
      '{"weight":19.99,"g":{"n":1},"[note]":"fragile","@unknown":"uD4H"}',
      '{"any":{"type_url":"type.googleapis.com/shop.Book","value":"CgFh"}}',
      '{"any":{"@type":"x/google.protobuf.Struct","value":{"value":1}}}',
    ]) {
      t.equal(protobuf.decode(parcels, [0], encode(json)).json, json)
    }
    const invalid: [string, RegExp][] = [
      ['{"any":{"@type":"x/Book"}}', /does not define or import x\/Book.*type_url/],
      ['{"any":{"title":"a"}}', /an Any must have/],
      ['{"any":{"@type":"x/google.protobuf.Duration","value":"1s5"}}', /not a duration/],
      ['{"g":{"[note]":"a"}}', /P.G has no extension/],
      ['{"@unknown":"Cg=="}', /not Protobuf fields/],
    ]
    for (const [json, message] of invalid) t.throws(() => encode(json), { message }, json)
  },
)
