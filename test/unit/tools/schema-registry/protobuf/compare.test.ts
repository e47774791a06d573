import { t } from '#tap'
import { protobuf } from '../../../../../src/tools/schema-registry/protobuf/index.ts'

/** Schema changes with their expected backward and forward incompatibilities. */
const RULES: readonly [
  title: string,
  old: string,
  next: string,
  backward: string[],
  forward: string[],
][] = [
  ['nothing', 'message A { int32 a = 1; }', 'message A { int32 a = 1; }', [], []],
  ['a field added', 'message A {}', 'message A { int32 a = 1; }', [], []],
  ['another name for a field', 'message A { int32 a = 1; }', 'message A { int32 b = 1; }', [], []],
  [
    'another number for a field',
    'message A { int32 a = 1; }',
    'message A { int32 a = 2; }',
    [],
    [],
  ],
  ['a message added', 'message A {}', 'message A {} message B {}', [], ['MESSAGE_REMOVED #/B']],
  [
    'a nested message added',
    'message A {}',
    'message A { message B {} }',
    [],
    ['MESSAGE_REMOVED #/A/B'],
  ],
  ['a map added', 'message A {}', 'message A { map<string, string> a = 1; }', [], []],
  ['messages in another order', 'message A {} message B {}', 'message B {} message A {}', [], []],
  ['an enum added', 'message A {}', 'message A {} enum E { X = 0; }', [], []],
  [
    'a value added',
    'message A { E e = 1; } enum E { X = 0; }',
    'message A { E e = 1; } enum E { X = 0; Y = 1; }',
    [],
    [],
  ],
  ...symmetric(
    'another package',
    ['message A { A a = 1; }', 'package p; message A { A a = 1; }'],
    ['PACKAGE_CHANGED #/'],
  ),
  [
    'integers of other sizes',
    'message A { int32 a = 1; bool b = 2; sint32 c = 3; fixed32 d = 4; fixed64 e = 5; }',
    'message A { uint64 a = 1; int64 b = 2; sint64 c = 3; sfixed32 d = 4; sfixed64 e = 5; }',
    [],
    [],
  ],
  [
    'a number for an enum',
    'message A { E e = 1; } enum E { X = 0; }',
    'message A { int32 e = 1; } enum E { X = 0; }',
    [],
    [],
  ],
  ['bytes for a string', 'message A { string a = 1; }', 'message A { bytes a = 1; }', [], []],
  ...symmetric(
    'a type of another kind',
    ['message A { int32 a = 1; }', 'message A { sint32 a = 1; }'],
    ['FIELD_SCALAR_KIND_CHANGED #/A/1'],
  ),
  ...symmetric(
    'a number for a string',
    ['message A { string a = 1; }', 'message A { int32 a = 1; }'],
    ['FIELD_SCALAR_KIND_CHANGED #/A/1'],
  ),
  ...symmetric(
    'a double for 64 bits',
    ['message A { fixed64 a = 1; }', 'message A { double a = 1; }'],
    ['FIELD_SCALAR_KIND_CHANGED #/A/1'],
  ),
  ...symmetric(
    'a message for a string',
    ['message A { string a = 1; }', 'message A { A a = 1; }'],
    ['FIELD_KIND_CHANGED #/A/1'],
  ),
  ...symmetric(
    'a map for a message',
    ['message A { A a = 1; }', 'message A { map<string, A> a = 1; }'],
    ['FIELD_KIND_CHANGED #/A/1'],
  ),
  ...symmetric(
    'another message',
    [
      'message A { B a = 1; } message B {} message C {}',
      'message A { C a = 1; } message B {} message C {}',
    ],
    ['FIELD_NAMED_TYPE_CHANGED #/A/1'],
  ),
  ...symmetric(
    'other keys and values of a map',
    ['message A { map<string, int32> a = 1; }', 'message A { map<int32, string> a = 1; }'],
    ['FIELD_SCALAR_KIND_CHANGED #/A/1/1', 'FIELD_SCALAR_KIND_CHANGED #/A/1/2'],
  ),
  ...symmetric(
    'a number becomes repeated',
    ['message A { optional int32 a = 1; }', 'message A { repeated int32 a = 1; }'],
    ['FIELD_NUMERIC_LABEL_CHANGED #/A/1'],
  ),
  ...symmetric(
    'a label for a number that had none',
    ['message A { int32 a = 1; }', 'message A { repeated int32 a = 1; }'],
    [],
  ),
  ...symmetric(
    'a required string for an optional one',
    [
      'syntax = "proto2"; message A { optional string a = 1; }',
      'syntax = "proto2"; message A { required string a = 1; }',
    ],
    [],
  ),
  ...symmetric(
    'an added group',
    ['syntax = "proto2"; message A {}', 'syntax = "proto2"; message A { optional group G = 1 {} }'],
    [],
  ),
  [
    'a required field for a oneof member',
    'syntax = "proto2"; message A { oneof o { int32 a = 1; } }',
    'syntax = "proto2"; message A { required int32 a = 1; }',
    ['REQUIRED_FIELD_ADDED #/A/1'],
    [],
  ],
  [
    'a field moved into a renamed oneof',
    'message A { oneof o { int32 a = 1; } int32 b = 2; }',
    'message A { oneof p { int32 a = 1; int32 b = 2; } }',
    ['FIELD_MOVED_TO_EXISTING_ONEOF #/A/p'],
    [],
  ],
  [
    'strings and messages become repeated',
    'message A { string a = 1; A b = 2; }',
    'message A { repeated string a = 1; repeated A b = 2; }',
    [],
    [],
  ],
  [
    'a required field added',
    'syntax = "proto2"; message A {}',
    'syntax = "proto2"; message A { required int32 a = 1; }',
    ['REQUIRED_FIELD_ADDED #/A/1'],
    ['REQUIRED_FIELD_REMOVED #/A/1'],
  ],
  [
    'required instead of optional',
    'syntax = "proto2"; message A { optional int32 a = 1; }',
    'syntax = "proto2"; message A { required int32 a = 1; }',
    ['FIELD_NUMERIC_LABEL_CHANGED #/A/1'],
    ['FIELD_NUMERIC_LABEL_CHANGED #/A/1'],
  ],
  [
    'a field added to a oneof',
    'message A { oneof o { int32 a = 1; } }',
    'message A { oneof o { int32 a = 1; int32 b = 2; } }',
    [],
    ['ONEOF_FIELD_REMOVED #/A/o/2'],
  ],
  ['a oneof added', 'message A {}', 'message A { oneof o { int32 a = 1; int32 b = 2; } }', [], []],
  [
    'a field in a new oneof',
    'message A { int32 a = 1; }',
    'message A { oneof o { int32 a = 1; int32 b = 2; } }',
    [],
    [],
  ],
  [
    'two fields in a new oneof',
    'message A { int32 a = 1; int32 b = 2; }',
    'message A { oneof o { int32 a = 1; int32 b = 2; } }',
    ['MULTIPLE_FIELDS_MOVED_TO_ONEOF #/A/o'],
    [],
  ],
  [
    'a field moved into an existing oneof',
    'message A { int32 a = 1; oneof o { int32 b = 2; } }',
    'message A { oneof o { int32 b = 2; int32 a = 1; } }',
    ['FIELD_MOVED_TO_EXISTING_ONEOF #/A/o'],
    ['ONEOF_FIELD_REMOVED #/A/o/1'],
  ],
]

/** Builds a rule with the same incompatibilities in both directions. */
function symmetric(
  title: string,
  [old, next]: [string, string],
  found: string[],
): [string, string, string, string[], string[]][] {
  return [[title, old, next, found, found]]
}

const source = (schema: string, references: { name: string; schema: string }[] = []) => ({
  schema: schema.startsWith('syntax') ? schema : `syntax = "proto3"; ${schema}`,
  references,
})

/** Returns each incompatibility as `TYPE path`. */
const compare = (reader: ReturnType<typeof source>, writer: ReturnType<typeof source>) =>
  protobuf
    .compare(reader, writer)
    .map(({ errorType, description }) => `${errorType} ${/'(.*)'/.exec(description)?.[1]}`)

for (const [title, old, next, backward, forward] of RULES) {
  t.test(title, async (t) => {
    t.strictSame(compare(source(next), source(old)), backward, 'new reads old')
    t.strictSame(compare(source(old), source(next)), forward, 'old reads new')
  })
}

t.test('a type that is imported is compared too', async (t) => {
  const schema = 'import "b.proto"; message A { B b = 3; }'
  const withB = (type: string) => [
    { name: 'b.proto', schema: `syntax = "proto3"; message B { ${type} c = 4; }` },
  ]
  t.strictSame(compare(source(schema, withB('int64')), source(schema, withB('int32'))), [])
  t.strictSame(compare(source(schema, withB('string')), source(schema, withB('int32'))), [
    'FIELD_SCALAR_KIND_CHANGED #/A/3/4',
  ])
})

t.test('an imported type can move to another package', async (t) => {
  const from = (name: string) =>
    source(`import "b.proto"; message A { ${name}.B b = 1; }`, [
      { name: 'b.proto', schema: `syntax = "proto3"; package ${name}; message B {}` },
    ])
  t.strictSame(compare(from('v2'), from('v1')), [])
})

t.test('messages that contain each other are compared once', async (t) => {
  const schema = source('message A { B b = 1; } message B { A a = 1; B b = 2; }')
  t.strictSame(compare(schema, schema), [])
})
