import { t } from '#tap'
import { protobuf } from '../../../../../src/tools/schema-registry/protobuf/index.ts'
import { accepted, refused } from '../../../../support/schema-registry/protobuf/texts.ts'

t.test('schemas that protoc accepts are accepted, and printing is idempotent', async (t) => {
  for (const schema of accepted) {
    const printed = protobuf.print({ schema, references: [] })
    t.equal(protobuf.print({ schema: printed, references: [] }), printed, schema)
  }
})

t.test('schemas that protoc rejects are rejected', async (t) => {
  for (const schema of refused) {
    t.throws(() => protobuf.print({ schema, references: [] }), SyntaxError, schema)
  }
})
