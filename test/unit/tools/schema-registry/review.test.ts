import { t } from '#tap'
import { inlineExecutor } from '../../../../src/env/threads/executor.ts'
import { Formats } from '../../../../src/tools/schema-registry/formats.ts'
import type { SchemaType } from '../../../../src/tools/schema-registry/model.ts'
import { reviewChange } from '../../../../src/tools/schema-registry/review.ts'
import type { Reading } from '../../../../src/tools/schema-registry/review-model.ts'
import { record } from '../../../support/schema-registry/schema-commands.ts'

const formats = new Formats(inlineExecutor)
const sourceOf = (schema: string) => ({ schema, references: [] })

/** The old and the new schema, and the expected answers for new and for running consumers. */
type Change<S> = readonly [old: S, edited: S, backward: RegExp, forward: RegExp]

const answerOf = ({ canRead, findings }: Reading): string =>
  [canRead ? 'yes' : 'no', ...findings.flatMap(({ cause, remedy }) => [cause, remedy])].join(' ')

/**
 * Checks the sentences of each change. A plain "yes" must decode all samples of the writer, and "no" must
 * fail for one, or change it.
 */
function testChanges<S>(
  type: SchemaType,
  textOf: (schema: S) => string,
  samples: string[],
  changes: Change<S>[],
) {
  const readsAll = async (reader: string, writer: string): Promise<boolean> => {
    for (const sample of samples) {
      const { data, problem } = await formats.encode(type, sourceOf(writer), [sample])
      if (problem !== undefined) continue
      const [read] = await formats.decode(type, sourceOf(writer), [data], {
        reader: { type, source: sourceOf(reader) },
      })
      if ('problem' in read!) return false
    }
    return true
  }
  t.test(type, async (t) => {
    for (const [before, after, ...expected] of changes) {
      const [old, edited] = [textOf(before), textOf(after)]
      const schemaOf = (name: string, text: string) => ({
        name,
        schemaType: type,
        source: sourceOf(text),
      })
      const review = await reviewChange(
        formats,
        schemaOf('new', edited),
        [schemaOf('old', old)],
        'FULL',
      )
      const { backward, forward } = review.comparisons[0]!
      const directions = [
        [backward, edited, old],
        [forward, old, edited],
      ] as const
      for (const [i, [reading, reader, writer]] of directions.entries()) {
        const answer = answerOf(reading)
        t.match(answer, expected[i]!, `${reader} reads ${writer}`)
        const isSilent =
          /wrong|lost|without an error|rounds|the last|consumers get|such a|message \w+ is missing|consumers fail/.test(
            answer,
          ) && !reading.canRead
        if (!isSilent)
          t.equal(await readsAll(reader, writer), reading.canRead, `samples: ${answer}`)
      }
    }
  })
}

const YES = /^yes$/
const enumOf = (symbols: string[], more = {}) => ({ type: 'enum', name: 'E', symbols, ...more })
const decimal = (precision: number) => ({ type: 'bytes', logicalType: 'decimal', precision })
const time = (unit: string) => ({ type: 'long', logicalType: `timestamp-${unit}` })

testChanges<unknown>(
  'AVRO',
  (type) => JSON.stringify(record('R', { a: type })),
  ['1', 'null', '"A"', '"B"', '{}', '{"x":1}', '[{"x":1}]', '[{}]'].map(
    (value) => `{"a":${value}}`,
  ),
  [
    [
      'int',
      'long',
      YES,
      /^no The field a is long in new records.*reads only int. Keep the type int/,
    ],
    ['int', ['null', 'int'], YES, /^no The field a can be null in new records/],
    [enumOf(['A']), enumOf(['A', 'B']), YES, /^no .*can be B.*Update all consumers before/],
    [enumOf(['A', 'B']), enumOf(['A'], { default: 'A' }), /^yes .*get its default A/, YES],
    [time('millis'), time('micros'), /^no .*wrong values/, /^no .*wrong values/],
    ['long', time('millis'), /^yes .*does not convert/, /^yes .*does not convert/],
    ['bytes', decimal(9), /^yes .*does not convert/, /^yes .*does not convert/],
    ['string', decimal(9), /^no .*wrong values/, /^no .*are lost/],
    ['long', 'double', /^no .*rounds large numbers/, /^no/],
    [decimal(9), decimal(5), /^yes .*up to 9 digits, but the new schema allows 5/, YES],
    [
      { ...record('In', {}), namespace: 'v1' },
      { ...record('In', {}), namespace: 'v2' },
      /^yes The namespace of In changes from v1 to v2.*"aliases": \["v1.In"\]/,
      /^yes The namespace of In changes from v1 to v2/,
    ],
    [
      { ...record('In', { x: 'int' }), namespace: 'v1' },
      { ...record('In', { y: { type: 'int', aliases: ['x'] } }), namespace: 'v2' },
      /^no The field a.y is lost or fails in Java/,
      /^no/,
    ],
    [
      enumOf(['A'], { namespace: 'v1' }),
      enumOf(['A'], { namespace: 'v2', aliases: ['v1.E'] }),
      YES,
      /^yes The namespace of E/,
    ],
    [
      ['null', record('In', {})],
      ['null', record('In', { x: 'int' })],
      /^no The field a.x is missing/,
      YES,
    ],
    [
      { type: 'array', items: record('In', { x: 'int' }) },
      { type: 'array', items: record('In', {}) },
      YES,
      /^no The field a\[\].x/,
    ],
    [record('In', {}), record('Out', {}), /^no .*"aliases": \["In"\]/, /^no .*Keep the name In/],
  ],
)

testChanges<string>(
  'PROTOBUF',
  (body) => `syntax = "proto3"; message M { ${body} }`,
  ['1', '"x"', '[1,2]', '"/w=="', '"B"'].map((value) => `{"a":${value}}`),
  [
    ['int32 a = 1;', 'int32 a = 1; string b = 2;', YES, YES],
    [
      'int32 a = 1; string b = 2;',
      'int32 a = 1;',
      YES,
      /^yes The field M.b is missing in new records.*reserved 2/,
    ],
    [
      'int32 a = 1;',
      'string a = 1;',
      /^no The field M.a \(number 1\) is written as int32 and read as string/,
      /^no/,
    ],
    ['int32 a = 1;', 'int64 a = 1;', YES, /^no .*changes without an error/],
    [
      'int32 a = 1;',
      'int32 a = 2;',
      /^no .*written as number 1 and read as number 2.*Keep the number 1/,
      /^no/,
    ],
    [
      'int32 a = 1;',
      'int32 b = 1;',
      /^yes Number 1 is written as M.a and read as b/,
      /^yes Number 1/,
    ],
    ['int32 a = 1;', 'repeated int32 a = 1;', YES, /^no .*values are lost/],
    ['string a = 1;', 'bytes a = 1;', YES, /^no .*no UTF-8/],
    [
      'enum E { A = 0; } E a = 1;',
      'enum E { A = 0; B = 1; } E a = 1;',
      YES,
      /^yes .*can be B.*only its number/,
    ],
    [
      'int32 a = 1; int32 b = 2;',
      'oneof o { int32 a = 1; int32 b = 2; }',
      /^no The oneof M.o/,
      /^yes The field M.a can be unset/,
    ],
    [
      'oneof o { int32 a = 1; }',
      'oneof o { int32 a = 1; int32 b = 2; }',
      YES,
      /^yes The oneof M.o can have b in new records/,
    ],
    [
      'int32 n = 1;',
      'oneof o { int32 n = 1; int64 b = 2; }',
      YES,
      /^yes The field M.n can be unset.*The oneof M.o can have b/,
    ],
    ['optional int32 n = 1;', 'int32 n = 1;', /^yes The field M.n can be unset in old/, YES],
    [
      'int32 id = 1;',
      'int32 key = 1; int32 id = 9 [deprecated = true];',
      /^yes Number 1/,
      /^yes Number 1/,
    ],
    ['} message Gone { option deprecated = true;', '', /^yes The message Gone is missing/, YES],
    [
      '} service S { rpc Get(Q) returns (Q); } message Q {',
      '',
      /^yes The message Q is missing/,
      YES,
    ],
    [
      'enum E { A = 0; PAID = 1; } E e = 1;',
      'enum E { A = 0; CANCELLED = 1; } E e = 1;',
      /^yes .*read PAID \(1\) as CANCELLED/,
      /^yes .*read CANCELLED \(1\) as PAID/,
    ],
    [
      'enum E { A = 0; B = 1; }',
      'enum E { A = 0; B = 2; }',
      /^no .*other numbers for B/,
      /^no .*other numbers for B/,
    ],
    [
      'enum E { A = 0; reserved 1; }',
      'enum E { A = 0; B = 1; }',
      /^yes .*reserves the number of B/,
      /^yes A value of E can be B/,
    ],
    ['reserved 2;', 'int64 b = 2;', /^yes .*number 2, which the old schema reserves/, YES],
    ['reserved 2;', 'int64 b = 3;', YES, YES],
    ['M next = 1;', 'M next = 1; repeated M more = 2;', YES, YES],
    ['', 'message N { string s = 1; } N n = 2;', YES, YES],
    [
      'message X { int64 units = 1; } X x = 1;',
      'message Y { string text = 1; } Y x = 1;',
      /^no The field M.X.units .* read as string into text/,
      /^no/,
    ],
    [
      'message X { int64 units = 1; } X x = 1;',
      'message Y { int64 units = 1; } Y x = 1;',
      /^yes .*only if both messages mean the same/,
      /^yes/,
    ],
    [
      'message X { int64 units = 1; } X x = 1;',
      'message Y { int64 other = 2; } Y x = 1;',
      /^no .*written as X and read as Y, so its value is lost/,
      /^no/,
    ],
    [
      'message X { int64 n = 1; } X x = 1;',
      'message X { int64 n = 1; } bytes x = 1;',
      /^yes .*the encoded message/,
      /^no .*not such a message/,
    ],
    [
      'map<string, int32> m = 1;',
      'message P { string k = 1; int32 v = 2; } repeated P m = 1;',
      YES,
      /^yes .*last entry of each key/,
    ],
    [
      'int32 id = 1;',
      'int32 former = 1 [deprecated = true]; string id = 2;',
      /^yes Number 1 is written as M.id and read as former/,
      /^yes Number 1/,
    ],
    ['int32 id = 1;', 'int32 count = 1; int32 id = 2;', /^no .*as number 1 and/, /^no/],
    ['} message Gone {', '', /^no The message Gone is missing.*/, YES],
    ['', '} message Added {', YES, /^yes The message Added is missing in the old/],
    [
      '} message Old { int32 n = 1;',
      '} message New { int32 n = 2;',
      /^no .*lost.*Old is New/,
      /^no/,
    ],
  ],
)

testChanges<string>(
  'PROTOBUF',
  (body) => `syntax = "proto2"; message M { ${body} }`,
  ['{}', '{"a":"A"}', '{"a":"B"}'],
  [
    [
      'optional int32 n = 1;',
      'optional int32 n = 1 [default = 5];',
      /^no If a record lacks the field M.n, that means 0 in the old schema, but consumers get 5/,
      /^no/,
    ],
    [
      'optional string s = 1 [default = "é"];',
      'optional string s = 1 [default = "\\303\\251"];',
      YES,
      YES,
    ],
    [
      'extensions 5; extend M { optional int32 e = 5; }',
      'extensions 5; extend M { optional string e = 5; }',
      /^no The field M.e \(number 5\) is written as int32/,
      /^no/,
    ],
    [
      'enum E { A = 0; } required E a = 1;',
      'enum E { A = 0; B = 1; } required E a = 1;',
      YES,
      /^no .*The field is required/,
    ],
  ],
)

t.test('every edition of the library is accepted', async (t) => {
  const print = (edition: string) =>
    formats.print('PROTOBUF', sourceOf(`edition = "${edition}"; message M { string a = 1; }`))
  for (const edition of ['2023', '2024', '2026']) t.match(await print(edition), new RegExp(edition))
  for (const edition of ['2025', 'PROTO3', 'UNSTABLE', '99999_TEST_ONLY'])
    await t.rejects(print(edition), /unknown edition/)
})

const closed = (properties: object, more = {}) => ({
  type: 'object',
  properties,
  additionalProperties: false,
  ...more,
})
const TEXT = { type: 'string' }

testChanges<object>(
  'JSON',
  JSON.stringify,
  ['{}', '{"a":"x"}', '{"a":"xyz"}', '{"a":1}', '{"a":{"n":1}}', '{"a":[{"n":1.5}]}'],
  [
    [
      closed({ a: { type: 'object', additionalProperties: TEXT } }),
      closed({ a: { type: 'object', additionalProperties: { type: ['string', 'integer'] } } }),
      YES,
      /^no The field a\[\] has "type": "string" in the old schema/,
    ],
    [
      closed({}),
      closed({ a: TEXT }),
      YES,
      /^no The field a can be in new records.*Update all consumers/,
    ],
    [
      closed({ a: TEXT }),
      closed({ a: TEXT }, { required: ['a'] }),
      /^no The field a is required in the new.*Remove it/,
      YES,
    ],
    [
      closed({ a: TEXT }),
      closed({ a: { ...TEXT, default: '' } }, { required: ['a'] }),
      /^no .*applies its default/,
      YES,
    ],
    [
      closed({ a: TEXT }),
      closed({ a: { type: 'integer' } }),
      /^no .*has "type": "string" in the old schema, and "type": "integer" in the new/,
      /^no/,
    ],
    [
      closed({ a: TEXT }),
      closed({ a: { ...TEXT, maxLength: 2 } }),
      /^no .*no "maxLength" in the old schema, and "maxLength": 2 in the new/,
      YES,
    ],
    [
      closed({ a: { enum: ['x'] } }),
      closed({ a: { enum: ['x', 'xyz'] } }),
      YES,
      /^no .*"enum": \["x"\].*update all consumers first/,
    ],
    [
      closed({ a: { type: 'array', items: closed({ n: { type: 'number' } }) } }),
      closed({ a: { type: 'array', items: closed({ n: { type: 'integer' } }) } }),
      /^no The field a\[\].n /,
      YES,
    ],
    [
      { type: 'object' },
      { type: 'object', properties: { b: TEXT } },
      /^yes The field b is not declared in the old schema/,
      YES,
    ],
  ],
)

t.test("a symbol that the reader lacks becomes the enum's default", async (t) => {
  const [writer, reader] = [enumOf(['A', 'B']), enumOf(['A', 'C'], { default: 'C' })].map((each) =>
    sourceOf(JSON.stringify(each)),
  )
  const texts = await formats.decode('AVRO', writer!, [Buffer.of(2)], {
    reader: { type: 'AVRO', source: reader! },
  })
  t.strictSame(texts, [{ json: '"C"' }])
})
