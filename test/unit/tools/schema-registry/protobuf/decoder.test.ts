import { fromBinary, toBinary, toJson } from '@bufbuild/protobuf'
import { TimestampSchema } from '@bufbuild/protobuf/wkt'
import { t } from '#tap'
import { JsonOutput } from '../../../../../src/tools/schema-registry/decoding/json-output.ts'
import { protobuf } from '../../../../../src/tools/schema-registry/protobuf/index.ts'
import { load } from '../../../../../src/tools/schema-registry/protobuf/load.ts'
import { WireReader } from '../../../../../src/tools/schema-registry/protobuf/wire-reader.ts'
import { parseJson, printJson } from '../../../../../src/util/json.ts'
import { Random } from '../../../../support/schema-registry/json/random.ts'
import {
  MessageGenerator,
  randomProtobufSchema,
} from '../../../../support/schema-registry/protobuf/random-messages.ts'
import { times, varint } from '../../../../support/schema-registry/random-scalars.ts'

const IMPORTS = ['any', 'timestamp', 'wrappers', 'struct']
  .map((name) => `import "google/protobuf/${name}.proto";`)
  .join(' ')

const sourceOf = (text: string) => ({ schema: text, references: [] })

const decode = (fields: string, ...parts: (Buffer | string)[]) => {
  const source = sourceOf(`syntax = "proto3"; ${IMPORTS} message A { ${fields} }`)
  return protobuf.decode(source, [0], bytesOf(parts), false, new JsonOutput(true))
}

/** Strings are hexadecimal. */
const bytesOf = (parts: (Buffer | string)[]): Buffer =>
  Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part, 'hex') : part)))

function delimited(number: number, ...parts: (Buffer | string)[]): Buffer {
  const content = bytesOf(parts)
  return Buffer.concat([varint(8 * number + 2), varint(content.length), content])
}

t.test('random messages have the same JSON after the library has rewritten them', async (t) => {
  const wrong: string[] = []
  let count = 0
  for (let seed = 0; seed < 12; seed++) {
    const random = new Random(seed)
    const source = sourceOf(randomProtobufSchema(random))
    const { file, registry } = load(source)
    const desc = file.messages[0]!
    const generator = new MessageGenerator(random, registry)
    const sorted = (bytes: Uint8Array): string => {
      const { json } = protobuf.decode(source, [0], Buffer.from(bytes))
      return printJson(parseJson(json, { rejectDuplicateKeys: true }), true)
    }
    for (const bytes of times(25, () => generator.message(desc))) {
      let json: string
      try {
        json = sorted(bytes)
      } catch (error) {
        // The generator also creates well-known types that have no JSON.
        if (/google\.protobuf/.test((error as Error).message)) continue
        throw error
      }
      count++
      if (sorted(toBinary(desc, fromBinary(desc, bytes))) !== json) wrong.push(`${seed}: ${json}`)
    }
  }
  t.strictSame(wrong, [])
  t.ok(count > 200, `${count} messages`)
})

t.test('a varint is a number for as long as that is exact', async (t) => {
  for (const value of [127, 128, 2 ** 49, 2 ** 53 - 1, 2n ** 53n, 2n ** 64n - 1n])
    t.equal(new WireReader(varint(value)).varint(), value)
})

t.test('integer keys ascend, and a repeated key gets its last value', async (t) => {
  const entry = (key: number, text: string) =>
    delimited(1, '08', varint(key), delimited(2, Buffer.from(text)))
  const entries = [entry(-1, 'a'), entry(10, 'é'), entry(9, 'c'), entry(-1, 'd'), delimited(1)]
  const { json, types } = decode('map<int32, string> m = 1;', ...entries)
  t.equal(json, '{"m":{"0":"","9":"c","10":"é","-1":"d"}}')
  t.strictSame([...types!.keys()], [0, 10, 17, 26, 35])
})

t.test('extensions follow the fields in the order of the data', async (t) => {
  const source = sourceOf(`message A { optional int32 a = 1; extensions 2 to 9; }
    extend A { optional int32 x = 2; repeated int32 y = 3; optional int32 z = 4; }`)
  const { json } = protobuf.decode(source, [0], bytesOf(['2801', '1805', '1006', '1807', '0808']))
  t.equal(json, '{"a":8,"[y]":[5,7],"[x]":6,"@unknown":"KAE="}')
})

t.test('timestamps are written as by the library', async (t) => {
  for (const seconds of [0, 86_399, 86_400, 1_768_471_261, 253_402_300_799, -1]) {
    const values = [0, 1, 20_000, 300_000_000, 999_999_999].map((nanos) =>
      bytesOf(['08', varint(seconds), '10', varint(nanos)]),
    )
    const expected = values.map((each) =>
      toJson(TimestampSchema, fromBinary(TimestampSchema, each)),
    )
    const items = values.map((each) => delimited(1, each))
    const { json } = decode('repeated google.protobuf.Timestamp t = 1;', ...items)
    t.equal(json, JSON.stringify({ t: expected }))
  }
  for (const invalid of [
    ['08', varint(253_402_300_800)],
    ['10', varint(-1)],
    ['10', varint(1e9)],
  ])
    t.throws(() => decode('google.protobuf.Timestamp t = 1;', delimited(1, ...invalid)), /must/)
})

t.test('an Any that fails inside a map leaves no trace in the enclosing one', async (t) => {
  const fields = 'map<string, google.protobuf.Any> m = 1; map<string, google.protobuf.Value> v = 2;'
  const content = delimited(2, delimited(1, '78'), delimited(2))
  const any = delimited(2, delimited(1, Buffer.from('t/A')), delimited(2, content))
  const entry = delimited(1, delimited(1, '6b'), any)
  const { json, types } = decode(fields, entry, entry)
  t.equal(json, `{"m":{"k":{"type_url":"t/A","value":"${content.toString('base64')}"}},"v":{}}`)
  t.strictSame([...types!.keys()], [0, 10, 22, 36])
})

t.test('the limit on values counts items, defaults and replaced values', async (t) => {
  const fields = 'repeated int32 l = 1; int32 i = 2;'
  t.doesNotThrow(() => decode(fields, delimited(1, Buffer.alloc(99_999))))
  t.throws(() => decode(fields, delimited(1, Buffer.alloc(100_000))), /more than 100000 values/)
  t.throws(() => decode(fields, '1001'.repeat(100_001)), /more than 100000 values/)
})
