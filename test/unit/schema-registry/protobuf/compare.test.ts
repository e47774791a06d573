import t from 'tap'
import { protobuf } from '../../../../src/schema-registry/protobuf/index.js'

/** What each change is called when the new schema reads old records, and when the old one reads new records. */
const RULES: readonly [what: string, old: string, next: string, back: string[], forth: string[]][] =
  [
    ['nothing', 'message A { int32 a = 1; }', 'message A { int32 a = 1; }', [], []],
    ['a field more', 'message A {}', 'message A { int32 a = 1; }', [], []],
    [
      'another name for a field',
      'message A { int32 a = 1; }',
      'message A { int32 b = 1; }',
      [],
      [],
    ],
    [
      'another number for a field',
      'message A { int32 a = 1; }',
      'message A { int32 a = 2; }',
      [],
      [],
    ],
    ['a message more', 'message A {}', 'message A {} message B {}', [], ['MESSAGE_REMOVED #/B']],
    [
      'a nested message more',
      'message A {}',
      'message A { message B {} }',
      [],
      ['MESSAGE_REMOVED #/A/B'],
    ],
    ['a map more', 'message A {}', 'message A { map<string, string> a = 1; }', [], []],
    ['messages in another order', 'message A {} message B {}', 'message B {} message A {}', [], []],
    ['an enum more', 'message A {}', 'message A {} enum E { X = 0; }', [], []],
    [
      'a value more',
      'message A { E e = 1; } enum E { X = 0; }',
      'message A { E e = 1; } enum E { X = 0; Y = 1; }',
      [],
      [],
    ],
    ...both(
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
    ...both(
      'a type of another kind',
      ['message A { int32 a = 1; }', 'message A { sint32 a = 1; }'],
      ['FIELD_SCALAR_KIND_CHANGED #/A/1'],
    ),
    ...both(
      'a number for a string',
      ['message A { string a = 1; }', 'message A { int32 a = 1; }'],
      ['FIELD_SCALAR_KIND_CHANGED #/A/1'],
    ),
    ...both(
      'a double for 64 bits',
      ['message A { fixed64 a = 1; }', 'message A { double a = 1; }'],
      ['FIELD_SCALAR_KIND_CHANGED #/A/1'],
    ),
    ...both(
      'a message for a string',
      ['message A { string a = 1; }', 'message A { A a = 1; }'],
      ['FIELD_KIND_CHANGED #/A/1'],
    ),
    ...both(
      'a map for a message',
      ['message A { A a = 1; }', 'message A { map<string, A> a = 1; }'],
      ['FIELD_KIND_CHANGED #/A/1'],
    ),
    ...both(
      'another message',
      [
        'message A { B a = 1; } message B {} message C {}',
        'message A { C a = 1; } message B {} message C {}',
      ],
      ['FIELD_NAMED_TYPE_CHANGED #/A/1'],
    ),
    ...both(
      'other keys and values of a map',
      ['message A { map<string, int32> a = 1; }', 'message A { map<int32, string> a = 1; }'],
      ['FIELD_SCALAR_KIND_CHANGED #/A/1/1', 'FIELD_SCALAR_KIND_CHANGED #/A/1/2'],
    ),
    ...both(
      'several numbers for one',
      ['message A { optional int32 a = 1; }', 'message A { repeated int32 a = 1; }'],
      ['FIELD_NUMERIC_LABEL_CHANGED #/A/1'],
    ),
    ...both(
      'a label for a number that had none',
      ['message A { int32 a = 1; }', 'message A { repeated int32 a = 1; }'],
      [],
    ),
    ...both(
      'a required string for an optional one',
      [
        'syntax = "proto2"; message A { optional string a = 1; }',
        'syntax = "proto2"; message A { required string a = 1; }',
      ],
      [],
    ),
    ...both(
      'an added group',
      [
        'syntax = "proto2"; message A {}',
        'syntax = "proto2"; message A { optional group G = 1 {} }',
      ],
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
      'several texts and messages for one',
      'message A { string a = 1; A b = 2; }',
      'message A { repeated string a = 1; repeated A b = 2; }',
      [],
      [],
    ],
    [
      'a required field more',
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
      'a field more in a oneof',
      'message A { oneof o { int32 a = 1; } }',
      'message A { oneof o { int32 a = 1; int32 b = 2; } }',
      [],
      ['ONEOF_FIELD_REMOVED #/A/o/2'],
    ],
    ['a oneof more', 'message A {}', 'message A { oneof o { int32 a = 1; int32 b = 2; } }', [], []],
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
      'a field in a oneof that was there',
      'message A { int32 a = 1; oneof o { int32 b = 2; } }',
      'message A { oneof o { int32 b = 2; int32 a = 1; } }',
      ['FIELD_MOVED_TO_EXISTING_ONEOF #/A/o'],
      ['ONEOF_FIELD_REMOVED #/A/o/1'],
    ],
  ]

/** A change that has the same name in both directions. */
function both(
  what: string,
  [old, next]: [string, string],
  found: string[],
): [string, string, string, string[], string[]][] {
  return [[what, old, next, found, found]]
}

const source = (schema: string, references: { name: string; schema: string }[] = []) => ({
  schema: schema.startsWith('syntax') ? schema : `syntax = "proto3"; ${schema}`,
  references,
})

/** `TYPE path` of each. */
const compare = (reader: ReturnType<typeof source>, writer: ReturnType<typeof source>) =>
  protobuf
    .compare(reader, writer)
    .map(({ errorType, description }) => `${errorType} ${/'(.*)'/.exec(description)?.[1]}`)

for (const [what, old, next, back, forth] of RULES) {
  t.test(what, async (t) => {
    t.strictSame(compare(source(next), source(old)), back, 'new reads old')
    t.strictSame(compare(source(old), source(next)), forth, 'old reads new')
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
