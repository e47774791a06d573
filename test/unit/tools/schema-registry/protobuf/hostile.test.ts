import { create, toBinary } from '@bufbuild/protobuf'
import {
  FileDescriptorProtoSchema,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt'
import { t } from '#tap'
import { protobuf } from '../../../../../src/tools/schema-registry/protobuf/index.ts'

const DEPTH = 10_000
const MANY = 50_000
const P3 = 'syntax = "proto3";'

const print = (schema: string, references: { name: string; schema: string }[] = []) =>
  protobuf.print({ schema, references })

/** Schemas that must be rejected quickly and with a short message. */
const REFUSED: Record<string, string> = {
  'messages nested deeply': 'message A {'.repeat(DEPTH) + '}'.repeat(DEPTH),
  'groups nested deeply': `message A { ${'optional group B = 1 {'.repeat(DEPTH)}`,
  'an option with many parts': `option a${'.b'.repeat(DEPTH)} = 1;`,
  'an option with messages nested deeply': `${P3} import "confluent/meta.proto"; \
    option (confluent.file_meta) = ${'{ a '.repeat(DEPTH)}${'}'.repeat(DEPTH)};`,
  'a message with many options': `message A { optional int32 a = 1 [${'deprecated = true,'.repeat(MANY)}`,
  'a long name': `message A { optional ${'a'.repeat(MANY)} b = 1; }`,
  'a package with many parts': `package a${'.a'.repeat(DEPTH)};`,
  'a long number': `enum E { A = ${'9'.repeat(MANY)}; }`,
  'an unterminated string': `option java_package = "${'a'.repeat(MANY)}`,
  'broken base64': 'AAAA'.repeat(MANY),
  'base64 of nested messages': Buffer.from([0x22, 0x7f, 0x1a, 0x7d, 0x1a, 0x7b]).toString('base64'),
  'zero bytes': '\0'.repeat(MANY),
}

for (const [what, schema] of Object.entries(REFUSED)) {
  t.test(`${what}: rejected`, async (t) => {
    const error = t.throws(() => print(schema), SyntaxError) as unknown as Error
    t.ok(error.message.length < 1_000)
  })
}

t.test('a descriptor without a text equivalent is rejected', async (t) => {
  const field = (init: object) => ({ name: 'a', number: 1, type: Type.INT32, label: 1, ...init })
  const wrong = [
    { package: 'a; message B' },
    { syntax: 'proto4' },
    { dependency: ['missing.proto'] },
    { messageType: [{ name: 'A B' }] },
    {
      messageType: [
        { name: 'A', field: [field({ defaultValue: '1]; int32 b = 2 [default = 1' })] },
      ],
    },
    { messageType: [{ name: 'A', field: [field({ type: Type.MESSAGE })] }] },
    { messageType: [{ name: 'A', field: [field({ oneofIndex: 3 })] }] },
    { messageType: [{ name: 'A', field: [field({ number: 0 })] }] },
    { syntax: 'editions', edition: 1000, messageType: [{ name: 'A', reservedName: ['a b'] }] },
  ]
  for (const init of wrong) {
    const bytes = toBinary(FileDescriptorProtoSchema, create(FileDescriptorProtoSchema, init))
    t.throws(() => print(Buffer.from(bytes).toString('base64')), SyntaxError, JSON.stringify(init))
  }
})

t.test('circular, long and diamond-shaped imports are handled', async (t) => {
  const chain = Array.from({ length: DEPTH }, (_, at) => ({
    name: `${at}`,
    schema: at === 0 ? '' : `import "${at - 1}";`,
  }))
  t.throws(() => print('import "0";', [{ name: '0', schema: 'import "0";' }]), /imports itself/)
  t.throws(() => print(`import "${DEPTH - 1}";`, chain), /nested too deep/)
  const twins = Array.from({ length: 60 }, (_, at) =>
    ['a', 'b'].map((side) => ({
      name: `${side}${at}`,
      schema: at === 0 ? '' : `import public "a${at - 1}"; import public "b${at - 1}";`,
    })),
  ).flat()
  t.match(print('import "a59"; import "b59";', twins), /import "a59";/)
})

t.test("JavaScript's built-in property names are ordinary names", async (t) => {
  const schema = `${P3} message __proto__ { int32 __proto__ = 1; string constructor = 2; map<string, int32> m = 3; }`
  const record = Buffer.from('0805120161' + '1a0d0a095f5f70726f746f5f5f1007', 'hex')
  const decoded = protobuf.decode({ schema, references: [] }, [0], record)
  t.equal(decoded.json, '{"__proto__":5,"constructor":"a","m":{"__proto__":7}}')
})
