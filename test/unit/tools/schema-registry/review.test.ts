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
        const isSilent = /wrong|lost/.test(answer) && !reading.canRead
        if (!isSilent)
          t.equal(await readsAll(reader, writer), reading.canRead, `samples: ${answer}`)
      }
    }
  })
}

const YES = /^yes$/
const enumOf = (symbols: string[], more = {}) => ({ type: 'enum', name: 'E', symbols, ...more })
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
    [time('millis'), time('micros'), /^yes .*wrong values/, /^yes .*wrong values/],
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
    ['int32 a = 1;', 'int64 a = 1;', YES, /^yes .*changes without an error/],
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
      /^yes The oneof M.o/,
      YES,
    ],
  ],
)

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
