import { fromJsonString, toBinary } from '@bufbuild/protobuf'
import { t } from '#tap'
import { valueJob } from '../../../../../src/tools/schema-registry/decoding/value-job.ts'
import { protobuf } from '../../../../../src/tools/schema-registry/protobuf/index.ts'
import { load } from '../../../../../src/tools/schema-registry/protobuf/load.ts'
import { SCALARS } from '../../../../../src/tools/schema-registry/protobuf/scalars.ts'
import { parseJson, printJson } from '../../../../../src/util/json.ts'
import { Random } from '../../../../support/schema-registry/json/random.ts'
import {
  MessageGenerator,
  randomProtobufSchema,
} from '../../../../support/schema-registry/protobuf/random-messages.ts'
import { times } from '../../../../support/schema-registry/random-scalars.ts'

const schemaOf = (syntax: string, fields: string, others = ''): string =>
  `syntax = "${syntax}"; import "google/protobuf/struct.proto"; import "google/protobuf/any.proto";
  message A { ${fields} } enum E { X = 0; N = -1; } ${others}`

/** Returns the hex of a value, or the problem. */
async function encoded(schema: string, text: string): Promise<string> {
  const source = { schema, references: [] }
  const { data, problem } = await valueJob.run({
    type: 'PROTOBUF',
    source,
    values: [text],
    isPlain: true,
  })
  return problem ?? data.toString('hex')
}

/** Returns the texts for which the library has other bytes or another error. */
async function differences(schema: string, texts: readonly string[]): Promise<string[]> {
  const { file, registry } = load({ schema, references: [] })
  const desc = file.messages[0]!
  const found: string[] = []
  for (const text of texts) {
    let expected: string
    try {
      expected = Buffer.from(toBinary(desc, fromJsonString(desc, text, { registry }))).toString(
        'hex',
      )
    } catch (error) {
      expected = (error as Error).message
    }
    const actual = await encoded(schema, text)
    if (actual !== expected) found.push(`${text}: ${actual}, not ${expected}`)
  }
  return found
}

const NUMBERS = 'null true [] {} 0 1 -1 300 2147483647 2147483648 -2147483648 -2147483649'.split(
  ' ',
)
const STRINGS = [
  ...[
    '',
    ' ',
    '1 ',
    '0',
    '-0',
    '-1',
    '1.5',
    '1e2',
    '1e39',
    '1e999',
    'NaN',
    '-Infinity',
    'Infinity',
  ],
  ...['YQ==', 'é', 'a"b', '\0', '\ud800', 'a'.repeat(200), 'a'.repeat(20_000), '-999999999999999'],
  ...[2n ** 32n, 2n ** 63n, -(2n ** 63n), 2n ** 64n].flatMap((limit) => [
    `${limit - 1n}`,
    `${limit}`,
  ]),
].map((text) => JSON.stringify(text))

t.test('scalars have the bytes and errors of the library', async (t) => {
  for (const type of [...SCALARS.keys(), 'E']) {
    // Numbers that a type would change, and unknown symbols, have errors with a path.
    const numbers = type === 'float' ? NUMBERS.slice(0, 8) : NUMBERS
    const values = [...numbers, ...(type === 'E' ? ['"X"', '"N"'] : STRINGS)]
    const texts = values.flatMap((value) => [
      `{"a":${value}}`,
      `{"b":[${value},${value}]}`,
      `{"c":{"k":${value}}}`,
    ])
    for (const [syntax, label] of [
      ['proto2', 'optional'],
      ['proto3', ''],
    ] as const) {
      const fields = `${label} ${type} a = 1; repeated ${type} b = 2; map<string, ${type}> c = 300;`
      t.strictSame(await differences(schemaOf(syntax, fields), texts), [], `${syntax} ${type}`)
    }
  }
})

t.test('map keys have the bytes and errors of the library', async (t) => {
  const texts = [...STRINGS, '"true"', '"false"', '"00"', '"-01"', '"__proto__"'].flatMap((key) => [
    `{"m":{${key}:1}}`,
    ...(key === '"0"' ? [] : [`{"m":{"0":2,${key}:1}}`]),
  ])
  for (const type of ['string', 'bool', 'sint32', 'uint64', 'sfixed64'])
    t.strictSame(
      await differences(schemaOf('proto3', `map<${type}, int32> m = 1;`), texts),
      [],
      type,
    )
})

t.test('messages have the bytes and errors of the library', async (t) => {
  const fields = `optional A a = 9; optional int32 two_names = 2; repeated B list = 3; map<int32, B> m = 4;
    oneof o { int32 p = 5; E q = 6; B r = 7; } optional google.protobuf.Value v = 8;
    repeated google.protobuf.Value vs = 10; optional group G = 11 { optional int32 n = 1; }
    optional google.protobuf.NullValue nothing = 12; extensions 20 to 29;`
  const others = 'message B { required int32 id = 1; } extend A { optional int32 x = 20; }'
  const nested = (depth: number, value: string) => '{"a":'.repeat(depth) + value + '}'.repeat(depth)
  const texts = `1 "a" [1] null {} {"a":{"p":0},"twoNames":1} {"two_names":1,"twoNames":2} {"z":1}
    {"twoNames":1,"two_names":null} {"@type":"A"} {"p":1,"q":"X"} {"p":null,"q":"X"} {"r":null,"p":1}
    {"list":[{"id":1},{"id":0}]} {"list":[{}]} {"list":[{"id":null}]} {"list":{}} {"list":[]} {"list":null}
    {"m":[]} {"m":{"2":{"id":1},"1":{"id":2}}} {"v":null} {"vs":null} {"vs":[null,{"a":[1.5,true]}]}
    {"nothing":null} {"[x]":0,"g":{"n":1}} {"g":true}`.split(/\s+/)
  const deep = [99, 100].map((depth) => nested(depth, '{}'))
  const deepValues = [96, 97, 98, 99].map((depth) => nested(depth, '{"v":[1]}'))
  const schema = schemaOf('proto2', fields, others)
  t.strictSame(await differences(schema, [...texts, ...deep, ...deepValues]), [])
  t.equal(await encoded(schema, '{"[x]":null}'), '')
  t.equal(
    await encoded(schema, '{"a":{"p":1,"list":[{"id":1},{"id":1.5}]}}'),
    '1.5 does not match the type int32 (at /a/list/1/id)',
  )
})

t.test('an Any has its type and its content', async (t) => {
  const schema = schemaOf('proto3', 'google.protobuf.Any a = 1; int32 n = 2;')
  const expected: [string, string | RegExp][] = [
    ['{}', '0a00'],
    ['{"@type":"/A"}', '0a040a022f41'],
    ['{"n":1,"@type":"/A"}', '0a080a022f4112021001'],
    ['{"typeUrl":"/A","value":"EAE="}', '0a080a022f4112021001'],
    ['{"type_url":"","value":null}', '0a00'],
    ['{"@type":"/google.protobuf.Struct"}', /^0a190a17[\da-f]{46}$/],
    ['{"@type":"/google.protobuf.Any","type_url":"t"}', /12030a0174$/],
    ['{"type_url":"t","n":1}', /^an Any must have .* \(at \/a\)$/],
    ['{"type_url":"t","value":1}', 'expected a Base64 string (at /a/value)'],
    ['{"@type":1}', '@type must be a string (at /a)'],
    ['[]', /expected object but got Array\(0\)/],
  ]
  for (const [any, result] of expected) {
    const actual = await encoded(schema, `{"a":${any}}`)
    if (typeof result === 'string') t.equal(actual, result, any)
    else t.match(actual, result, any)
  }
  const deep = `{"a":${'{"@type":"A","a":'.repeat(200)}{}${'}'.repeat(201)}`
  t.match(await encoded(schema, deep), /^[\da-f]+$/, 'each Any has its own depth limit')
})

t.test('random messages have the same JSON after they are encoded', async (t) => {
  let count = 0
  for (let seed = 0; seed < 12; seed++) {
    const random = new Random(seed)
    const source = { schema: randomProtobufSchema(random), references: [] }
    const { file, registry } = load(source)
    const generator = new MessageGenerator(random, registry)
    const sorted = (bytes: Buffer): string =>
      printJson(parseJson(protobuf.decode(source, [0], bytes).json), true)
    const wrong: string[] = []
    for (const bytes of times(25, () => generator.message(file.messages[0]!))) {
      let json: string
      try {
        json = sorted(bytes)
      } catch (error) {
        // The generator also creates well-known types that have no JSON.
        if (/google\.protobuf/.test((error as Error).message)) continue
        throw error
      }
      count++
      const result = await encoded(source.schema, json)
      if (sorted(Buffer.from(result, 'hex')) !== json) wrong.push(`${json}: ${result}`)
    }
    t.strictSame(wrong, [], `seed ${seed}`)
  }
  t.ok(count > 200, `${count} messages`)
})
