import { t } from '#tap'
import { schemaTypeOfFile } from '../../../../src/tools/schema-registry/file-type.ts'

t.test('the top-level type identifies Avro, and otherwise the extension decides', async (t) => {
  for (const [path, text, type] of [
    ['a.json', '{"name":"A","type":"record"}', 'AVRO'],
    ['a.json', '/* licence */ {"type":"enum"}', 'AVRO'],
    ['a.json', '{"default":{"type":"record"}}', 'JSON'],
    ['a.json', 'true', 'JSON'],
    ['a.PROTO', '/*\n  "type": "record"\n*/ message A {}', 'PROTOBUF'],
    ['a', '{', undefined],
  ] as const) {
    t.equal(schemaTypeOfFile(path, text), type, text)
  }
})
