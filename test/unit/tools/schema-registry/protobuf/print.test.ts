import { t } from '#tap'
import { protobuf } from '../../../../../src/tools/schema-registry/protobuf/index.ts'

const sourceOf = (schema: string) => ({ schema, references: [] })

t.test("a schema is returned in the registry's format", async (t) => {
  const printed = `syntax = "proto3";
package com.acme;

import "google/protobuf/timestamp.proto";
import public "other.proto";

option java_package = "com.acme.shop";
option go_package = "shop";
option java_multiple_files = true;

message Order {
  reserved 5 to 8, 100 to max;
  reserved "note";

  string id = 1 [deprecated = true];
  optional Other other = 2;
  map<string, Line> lines = 3;
  repeated google.protobuf.Timestamp times = 12;

  oneof price {
    int64 cents = 10;
    string text = 11;
  }

  message Line {}
}
enum State {
  NEW = 0;
  SENT = 1;
}
`
  const sent = `syntax = "proto3";  // no comment
    package com.acme; option java_package = 'com.acme.shop';
    option go_package = "shop"; option java_multiple_files = true;
    import "google/protobuf/timestamp.proto"; import public "other.proto";
    message Order {
      string id = 1 [deprecated=true]; optional Other other = 2;
      oneof price { int64 cents = 10; string text = 11; }
      message Line {} map<string, Line> lines = 3; repeated google.protobuf.Timestamp times = 12;
      reserved 5 to 8, 100 to max; reserved "note";
    }
    enum State { NEW = 0; SENT = 1; }`
  const references = [
    { name: 'other.proto', schema: 'syntax = "proto3"; package com.acme; message Other {}' },
  ]
  t.equal(protobuf.print({ schema: sent, references }), printed)
  t.equal(protobuf.print({ schema: printed, references }), printed)

  const serialized = protobuf.present({ schema: sent, references }, 'serialized')!
  const ofDescriptor = protobuf.print({ schema: serialized, references })
  t.match(ofDescriptor, /optional \.com\.acme\.Other other = 2;/, 'descriptors have full names')
  t.equal(protobuf.print({ schema: ofDescriptor, references }), ofDescriptor)
  t.equal(
    protobuf.normalise({ schema: serialized, references }),
    protobuf.normalise({ schema: sent, references }),
  )
})

t.test('type names keep their original spelling in every position', async (t) => {
  const text = `syntax = "proto2";
package a.b;

import "google/protobuf/descriptor.proto";

message Outer {
  optional b.Outer one = 1;
  optional .a.b.Outer two = 2;
  optional Inner.Leaf three = 3;

  extensions 100 to 199;

  message Inner {
    enum Leaf {
      GREEN = 0;
    }
  }
}

extend Outer {
  optional a.b.Outer more = 100;
}
extend google.protobuf.FieldOptions {
  optional string owner = 50001;
}

service Trees {
  rpc Find (Outer) returns (stream b.Outer);
}
`
  t.equal(protobuf.print(sourceOf(text)), text)
})

t.test("optional fields from Confluent's Java client are supported", async (t) => {
  const schema = (fields: string) => sourceOf(`syntax = "proto3"; message A { ${fields} }`)
  t.equal(
    protobuf.print(schema('oneof _a { optional string a = 1; }')),
    protobuf.print(schema('optional string a = 1;')),
  )
  t.throws(() => protobuf.print(schema('oneof _b { optional string a = 1; }')), SyntaxError)
})

t.test('an invalid schema is a SyntaxError', async (t) => {
  for (const schema of [
    'message A {',
    'message A { Missing a = 1; }',
    'import "a.proto";',
    'AAAA',
  ]) {
    t.throws(() => protobuf.print(sourceOf(schema)), SyntaxError, schema)
  }
})

t.test('changing the type of a field is incompatible', async (t) => {
  const before = sourceOf('syntax = "proto3"; message Car { string name = 1; }')
  const after = sourceOf('syntax = "proto3"; message Car { int32 name = 1; }')
  t.strictSame(protobuf.compare(after, after), [])
  t.strictSame(protobuf.compare(after, before), [
    {
      errorType: 'FIELD_SCALAR_KIND_CHANGED',
      description:
        "The kind of a SCALAR field at path '#/Car/1' in the {reader} schema does not match its kind in the {writer} schema",
    },
  ])
})
