import { create, toBinary } from '@bufbuild/protobuf'
import {
  FieldDescriptorProto_Label,
  FieldDescriptorProto_Type,
  FileDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt'
import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { startRegistry } from './clients.ts'

// Regression tests for problems commonly reported against non-Confluent registries.

const { url } = await startRegistry(t)
const REGISTRY_CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json'

interface RegistryResponse {
  readonly status: number
  // biome-ignore lint/suspicious/noExplicitAny: untyped JSON responses
  readonly body: any
}

async function request(
  method: string,
  path: string,
  body?: unknown,
  headers: Record<string, string> = { 'content-type': REGISTRY_CONTENT_TYPE },
): Promise<RegistryResponse> {
  const text = body === undefined ? undefined : JSON.stringify(body)
  const response = await fetch(`${url}${path}`, { method, headers, body: text })
  return { status: response.status, body: await response.json() }
}

/** Registers a schema. @returns its id */
async function register(subject: string, schema: unknown, more: object = {}): Promise<number> {
  const sent = { schema: typeof schema === 'string' ? schema : JSON.stringify(schema), ...more }
  const { status, body } = await request('POST', `/subjects/${subject}/versions`, sent)
  if (status !== 200) throw new Error(`${status}: ${body.message}`)
  return body.id
}

const versionsOf = async (subject: string) =>
  (await request('GET', `/subjects/${subject}/versions`)).body

const field = (name: string, type: unknown, more: object = {}) => ({ name, type, ...more })
const record = (name: string, fields: readonly object[], more: object = {}) => ({
  type: 'record',
  name,
  ...more,
  fields,
})
const protobuf = { schemaType: 'PROTOBUF' }

t.test('.NET clients send null fields', async (t) => {
  const nothing = { references: null, metadata: null, ruleSet: null }
  t.type(await register('nulls', '"string"', nothing), 'number')
  t.strictSame(await versionsOf('nulls'), [1])
})

t.test('clients send Protobuf as a descriptor and request text or a descriptor', async (t) => {
  const file = create(FileDescriptorProtoSchema, {
    name: 'user.proto',
    syntax: 'proto3',
    messageType: [
      {
        name: 'User',
        field: [
          {
            name: 'name',
            number: 1,
            label: FieldDescriptorProto_Label.OPTIONAL,
            type: FieldDescriptorProto_Type.STRING,
          },
        ],
      },
    ],
  })
  const descriptor = Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64')
  const id = await register('descriptors', descriptor, protobuf)
  const { schema } = (await request('GET', `/schemas/ids/${id}`)).body
  t.match(schema, /^syntax = "proto3";\s+message User \{\s+string name = 1;\s+\}\s*$/)
  t.equal(await register('texts', schema, protobuf), id, 'both are one schema')
  const latest = await request('GET', '/subjects/descriptors/versions/latest?format=serialized')
  t.match(latest.body, { schemaType: 'PROTOBUF' })
  t.match(Buffer.from(latest.body.schema, 'base64').toString('latin1'), /User/)
})

t.test('the built-in Google and Confluent imports need no registration', async (t) => {
  const schema = `syntax = "proto3";
    import "google/protobuf/timestamp.proto";
    import "google/type/money.proto";
    import "confluent/meta.proto";
    import "confluent/type/decimal.proto";
    message Payment {
      google.protobuf.Timestamp at = 1;
      google.type.Money total = 2;
      confluent.type.Decimal rate = 3;
    }`
  t.type(await register('built-in', schema, protobuf), 'number')
})

t.test('errors have only the two fields that older Java clients accept', async (t) => {
  const { status, body } = await request('GET', '/subjects/missing/versions')
  t.equal(status, 404)
  t.strictSame(Object.keys(body).sort(), ['error_code', 'message'])
})

t.test('plain JSON is accepted', async (t) => {
  const json = { accept: 'application/json', 'content-type': 'application/json' }
  const types = await request('GET', '/schemas/types', undefined, json)
  t.strictSame(types.body, ['JSON', 'PROTOBUF', 'AVRO'])
  const sent = await request('POST', '/subjects/plain/versions', { schema: '"int"' }, json)
  t.equal(sent.status, 200)
  t.equal(
    (await request('GET', '/config/')).body.compatibilityLevel,
    'BACKWARD',
    'a slash at the end',
  )
})

t.test("Debezium's envelopes name the type of `before` again in `after`", async (t) => {
  const value = record('Value', [field('id', 'int')])
  const envelope = record(
    'Envelope',
    [
      field('before', ['null', value], { default: null }),
      field('after', ['null', 'Value'], { default: null }),
    ],
    { namespace: 'shop.orders' },
  )
  const id = await register('envelopes', envelope)
  t.equal((await request('GET', '/subjects/envelopes/versions/latest')).body.id, id)
  t.equal(
    (await request('POST', '/subjects/envelopes', { schema: JSON.stringify(envelope) })).body.id,
    id,
  )
})

t.test('a name may include its namespace', async (t) => {
  const apart = record('baz', [field('a', 'string')], { namespace: 'foo.bar' })
  const together = record('foo.bar.baz', [field('a', 'string')])
  t.equal(await register('names', apart), await register('names', together))
  t.strictSame(await versionsOf('names'), [1])
})

t.test('whitespace does not create a new version', async (t) => {
  const schema = record('Spaced', [field('a', 'string')])
  const id = await register('spaces', JSON.stringify(schema, null, 4))
  t.equal(await register('spaces', schema), id)
  t.strictSame(await versionsOf('spaces'), [1])
})

t.test('a schema is found by its original, returned or normalized text', async (t) => {
  const schema = `syntax = "proto3";
    package testing;
    // Where an order stands.
    enum State { STATE_UNKNOWN = 0; STATE_PAID = 1; }
    message Order {
      map<string, int64> pages = 5;
      optional string note = 2;
      oneof payment { string card = 3; bool cash = 4; }
      State state = 1;
      message Line { int32 count = 1; }
      repeated Line lines = 6;
    }`
  for (const normalize of [false, true]) {
    const subject = `found-${normalize}`
    const sent = { schema, ...protobuf }
    const path = `/subjects/${subject}/versions?normalize=${normalize}`
    const { id } = (await request('POST', path, sent)).body
    const latest = (await request('GET', `/subjects/${subject}/versions/latest`)).body
    for (const text of [schema, latest.schema]) {
      const found = await request('POST', `/subjects/${subject}`, { schema: text, ...protobuf })
      t.equal(found.body.id, id, `registered with normalize=${normalize}`)
    }
  }
})

t.test('a schema has one id for all clients, and ids are not reused', async (t) => {
  const first = record('Shared', [field('a', 'string')])
  const id = await register('shared-1', first)
  t.equal(await register('shared-2', first), id)
  for (const permanent of [false, true]) {
    for (const subject of ['shared-1', 'shared-2']) {
      await request('DELETE', `/subjects/${subject}?permanent=${permanent}`)
    }
  }
  t.equal((await request('GET', `/schemas/ids/${id}`)).status, 404)
  t.ok((await register('shared-3', record('Other', []))) > id)
})

t.test('a deleted version can be registered again', async (t) => {
  await request('PUT', '/config/again', { compatibility: 'NONE' })
  const id = await register('again', '"int"')
  await register('again', '"string"')
  await request('DELETE', '/subjects/again/versions/1')
  await request('DELETE', '/subjects/again/versions/2')
  t.equal(await register('again', '"int"'), id)
  t.strictSame(await versionsOf('again'), [3])
  t.equal((await request('GET', `/schemas/ids/${id}`)).body.schema, '"int"')
})

t.test('a lookup by id returns references with resolvable versions', async (t) => {
  await register('common%2Fmoney', record('Money', [field('cents', 'long')]))
  const references = [{ name: 'Money', subject: 'common/money', version: -1 }]
  const id = await register('refers', record('Bill', [field('total', 'Money')]), { references })
  const { body } = await request('GET', `/schemas/ids/${id}`)
  assertMatch(t, body.references, [{ name: 'Money', subject: 'common/money' }])
  const [{ version }] = body.references
  t.equal((await request('GET', `/subjects/common%2Fmoney/versions/${version}`)).status, 200)
  t.equal((await request('GET', '/subjects/refers/versions/-1')).body.version, 1)
})
