import { t } from '#tap'
import { importsOf } from '../../../../src/tools/schema-registry/schema-imports.ts'

t.test('a JSON Schema does not import itself', async (t) => {
  const schema = { $id: 'urn:a', anyOf: [{ $ref: 'urn:a#/x' }, { $ref: 'http://b/c' }] }
  t.strictSame(await importsOf('JSON', JSON.stringify(schema)), ['http://b/c'])
})

t.test('an Avro schema with comments has imports', async (t) => {
  t.strictSame(await importsOf('AVRO', '// x\n["null", /* y */ "Money"]'), ['Money'])
})
