import { t } from '#tap'
import { Formats } from '../../../../src/tools/schema-registry/formats.ts'
import type { SchemaType } from '../../../../src/tools/schema-registry/model.ts'

const source = (schema: string) => ({ schema, references: [] })

const SAMPLES: Record<
  SchemaType,
  { schema: string; printed: string; other: string; wrong: string }
> = {
  AVRO: { schema: '{"type": "string"}', printed: '"string"', other: '"int"', wrong: '{"type": 1}' },
  JSON: {
    schema: '{"type": "string"}',
    printed: '{"type":"string"}',
    other: '{"type":"integer"}',
    wrong: '{"type":1}',
  },
  PROTOBUF: {
    schema: 'syntax="proto3"; message A { string a = 1; }',
    printed: 'syntax = "proto3";\n\nmessage A {\n  string a = 1;\n}\n',
    other: 'syntax="proto3"; message A { int32 a = 1; }',
    wrong: 'message {',
  },
}

t.test('each format works in a worker thread', async (t) => {
  const formats = new Formats()
  t.teardown(() => formats.close())
  for (const [type, { schema, printed, other, wrong }] of Object.entries(SAMPLES)) {
    const kind = type as SchemaType
    t.equal(await formats.print(kind, source(schema)), printed)
    t.strictSame(await formats.compare(kind, source(schema), source(printed)), [])
    t.not((await formats.compare(kind, source(schema), source(other))).length, 0)
    for (const _ of ['uncached', 'cached']) {
      await t.rejects(formats.print(kind, source(wrong)), {
        name: 'RegistryError',
        errorCode: 42201,
      })
    }
  }
})

t.test('a byte order mark in JSON is named in the error', async (t) => {
  const formats = new Formats()
  t.teardown(() => formats.close())
  const marked = (kind: SchemaType) => source(`\uFEFF${SAMPLES[kind].schema}`)
  for (const kind of ['AVRO', 'JSON'] as const) {
    await t.rejects(formats.print(kind, marked(kind)), { message: /byte order mark/ })
  }
  t.equal(await formats.print('PROTOBUF', marked('PROTOBUF')), SAMPLES.PROTOBUF.printed)
})
