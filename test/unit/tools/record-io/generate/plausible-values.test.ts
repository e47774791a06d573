import { t } from '#tap'
import { avroRecord, distinct, NOW_MS, records, schemaOf, texts, values } from './generated.ts'

const SECONDS = `${NOW_MS / 1000}`
const [MILLIS, MICROS, NANOS] = [3, 6, 9].map((zeros) => SECONDS + '0'.repeat(zeros))
const ISO = '"2026-06-15T10:30:00.000Z"'
const SMALL = /^\d{1,4}$/
const json = (schema: object) => ({ schema: schemaOf('JSON', schema) })
const proto = (text: string) => ({ schema: schemaOf('PROTOBUF', `syntax = "proto3";\n${text}`) })

/** Returns the JSON text of a field's first value. */
async function textOf(field: object, typeName = 'Row'): Promise<string> {
  const schema = schemaOf('AVRO', { type: 'record', name: typeName, fields: [field] })
  const [text] = await texts({ schema }, 1)
  return text!.slice(text!.indexOf(':') + 1, -1)
}

t.test('a time has the unit of its name, or else of its description', async (t) => {
  const cases: [name: string, type: string, expected: string | RegExp | undefined, doc?: string][] =
    [
      ['ts_ms', 'long', MILLIS],
      ['ts_us', 'long', MICROS],
      ['start_time_unix_nano', 'long', NANOS],
      ['createdAtSeconds', 'long', SECONDS],
      ['checked_epoch_ms', 'long', MILLIS],
      ['time_unix', 'long', SECONDS],
      ['ts_ms', 'string', `"${MILLIS}"`],
      ['ts_ms', 'int', SMALL],
      ['timeReceived', 'long', MILLIS],
      ['viewtime', 'long', MILLIS],
      ['time', 'double', `${SECONDS}.0`],
      ['timestamp', 'long', MICROS, 'In microseconds'],
      ['timestamp', 'long', SECONDS, 'Seconds, with microsecond precision'],
      ['timestamp', 'long', MILLIS, 'When it was sent to us'],
      ['timestamp', 'string', ISO, 'With milliseconds'],
      ['ts_ms', 'long', MILLIS, 'Rounded to seconds'],
      ['start', 'long', SECONDS, 'In POSIX time'],
      ['response_time_sec', 'long', SECONDS, 'Seconds since the UNIX epoch'],
      ['wallet_address', 'string', /^"[\da-f]{40}"$/],
      ['mac_address', 'string', /^"([\da-f]{2}:){5}/],
      ['id', 'long', '1', 'Derived from the Unix time'],
      ...[
        'duration_ns',
        'timeout_ms',
        'response_time_us',
        'uptime',
        'self_times_ns',
        'expires_in',
      ].map((name): [string, string, RegExp] => [name, 'long', SMALL]),
    ]
  for (const [name, type, expected, doc] of cases) {
    const text = await textOf({ name, type, doc })
    if (expected instanceof RegExp) t.match(text, expected, name)
    else t.equal(text, expected, `${name} ${doc}`)
  }
  for (const name of ['ts_ms', 'ts_us', 'time_unix_nano']) {
    const [record] = await records(
      { schema: avroRecord({ [name]: 'long' }), timestampField: name },
      1,
    )
    t.equal(record!.timestamp, NOW_MS)
  }
})

t.test('comments and descriptions state a unit in the other formats', async (t) => {
  const message = `message M {
    // Seconds since
    // the epoch.
    int64 start = 1;
    int64 other = 2;
    int64 time = 3; // in microseconds
  }`
  const [value] = await values(proto(message), 1)
  t.strictSame([value.start, value.time].map(String), [SECONDS, MICROS])
  t.match(String(value.other), SMALL)
  const properties = {
    time: { type: 'integer', description: 'In seconds' },
    due: { type: 'integer', title: 'io.debezium.time.MicroTimestamp' },
  }
  t.strictSame(await texts(json({ properties, required: ['time', 'due'] }), 1), [
    `{"time":${SECONDS},"due":${MICROS}}`,
  ])
})

t.test("Kafka Connect's annotations come before the name", async (t) => {
  const named = (type: string, name: string, more = {}) =>
    textOf({ name: 'created_at', type: { type, 'connect.name': name, ...more } })
  t.equal(await named('int', 'io.debezium.time.Date'), '20619')
  t.equal(await named('long', 'io.debezium.time.MicroTimestamp'), MICROS)
  t.equal(await named('int', 'org.apache.kafka.connect.data.Time'), '37800000')
  t.equal(await named('string', 'io.debezium.time.ZonedTime'), '"10:30:00Z"')
  t.equal(await named('int', 'io.debezium.time.NanoTimestamp'), SECONDS, 'it does not fit')
  t.equal(await named('long', 'com.example.Date'), MILLIS)
  const parameters = { 'connect.parameters': { allowed: 'a,b' } }
  t.match(await named('string', 'io.debezium.data.Enum', parameters), /^"[ab]"$/)
  t.equal(await textOf({ name: 'a', type: 'long', logicalType: 'timestamp-micros' }), MICROS)
  t.equal(
    await textOf({ name: 'a', type: { type: 'string', logicalType: 'timestamp-millis' } }),
    ISO,
  )
})

t.test('valid examples come before the name, except where values must differ', async (t) => {
  const properties = {
    city: { $ref: '#/definitions/text', examples: ['a', 'b', 'too long', 1] },
    price: { type: 'number', example: 0 },
    id: { type: 'integer', examples: [7] },
    at: { type: 'string', format: 'date-time', examples: ['2001-01-01T00:00:00Z'] },
    body: { type: 'string', contentMediaType: 'application/json' },
    labels: { type: 'object' },
  }
  const definitions = { text: { type: 'string', maxLength: 3 } }
  const $schema = 'http://json-schema.org/draft-07/schema#'
  const options = json({ $schema, definitions, properties, required: Object.keys(properties) })
  const all = await values(options, 20)
  t.strictSame(distinct(all.map(({ city }) => city)), ['a', 'b'])
  t.strictSame(distinct(all.map(({ price }) => price)), [0])
  t.match(all[1], { id: 2, at: JSON.parse(ISO), body: /^\{".*"\}$/ })
  t.ok(all.every(({ labels }) => Object.keys(labels).length > 0))
  const keyed = await values({ ...options, keyField: 'price', keys: 5 }, 5)
  t.strictSame(
    keyed.map(({ price }) => price),
    [1, 2, 3, 4, 5],
  )
})

t.test("only a person gets a person's name", async (t) => {
  const isPerson = async (typeName: string, name: string) =>
    /^"[A-Z]\S+ [A-Z]/.test(await textOf({ name, type: 'string' }, typeName))
  for (const each of ['Customer.name', 'UserProfile.name', 'Trip.driverName', 'Row.full_name']) {
    t.ok(await isPerson(...(each.split('.') as [string, string])), each)
  }
  for (const each of [
    'Span.name',
    'Customer.server_name',
    'UserGroup.name',
    'Repository.full_name',
  ]) {
    t.notOk(await isPerson(...(each.split('.') as [string, string])), each)
  }
  const schema = avroRecord({ name: 'string' }, 'Customer')
  t.match((await values({ schema, keyField: 'name', keys: 2 }, 1))[0].name, /^[A-Z]\S+ [A-Z]/)
})

t.test('the ids of a trace have their standard lengths', async (t) => {
  const [span] = await values(proto('message Span { bytes trace_id = 1; string span_id = 2; }'), 1)
  t.equal(Buffer.from(span.trace_id, 'base64').length, 16)
  t.match(span.span_id, /^[\da-f]{16}$/)
})

t.test('depth without recursion leaves nothing empty', async (t) => {
  const levels = Array.from({ length: 12 }, (_, i) => `message M${i} { repeated M${i + 1} a = 1; }`)
  const all = await texts(proto(`${levels.join('')} message M12 { double value = 1; }`), 20)
  for (const text of all) t.notMatch(text, /\{\}|\[\]/)
})

t.test('recursion ends after three repetitions, with complete values', async (t) => {
  const [chain] = await texts(proto('message Node { Node next = 1; bool a = 2; }'), 1)
  t.equal(
    chain!.replaceAll(/true|false/g, '_'),
    '{"next":{"next":{"next":{"a":_},"a":_},"a":_},"a":_}',
  )
  const any =
    'message Any { oneof v { List list = 1; bool a = 2; } } message List { repeated Any all = 1; }'
  for (const text of await texts(proto(any), 50)) t.notMatch(text, /\{\}|\[\]/)
})

t.test('a list of Avro types generates the records that no other one uses', async (t) => {
  const record = (name: string, type: unknown) => ({
    type: 'record',
    name,
    fields: [
      { name: 'id', type: 'int' },
      { name: 'a', type },
    ],
  })
  const schema = schemaOf('AVRO', [
    { type: 'enum', name: 'Unused', symbols: ['A'] },
    record('Item', 'int'),
    record('Order', ['null', { type: 'map', values: { type: 'array', items: 'Item' } }]),
    record('Refund', ['null', 'Refund']),
  ])
  const all = await records({ schema, keyField: 'id' }, 30)
  t.strictSame(distinct(all.flatMap(({ value }) => Object.keys(JSON.parse(String(value))))), [
    'Order',
    'Refund',
  ])
  t.equal(String(all[29]!.key), '30')
  t.equal(
    distinct(
      (await values({ schema: schemaOf('AVRO', ['int', 'string']) }, 30)).flatMap(Object.keys),
    ).length,
    2,
  )
})

t.test('a timestamp field gives the current time, whatever its unit and examples', async (t) => {
  const old = (type: string, example: unknown) =>
    json({ properties: { at: { type, examples: [example] } } }).schema
  const avro = (type: unknown, doc?: string) =>
    schemaOf('AVRO', { type: 'record', name: 'Row', fields: [{ name: 'at', type, doc }] })
  const schemas = [
    avro('double'),
    avro(['null', 'double']),
    avro('long'),
    avro('long', 'In seconds'),
    old('integer', 1_600_000_000),
    old('string', '2020-01-01T00:00:00Z'),
  ]
  for (const [i, schema] of schemas.entries()) {
    for (const timestampUnit of [undefined, 's', 'ms', 'ns'] as const) {
      const [record] = await records({ schema, timestampField: 'at', timestampUnit }, 1)
      t.equal(record!.timestamp, NOW_MS, `schema ${i}, unit ${timestampUnit}`)
    }
  }
})

t.test('keys differ, although the key field has an example', async (t) => {
  const { schema } = json({ properties: { orderId: { type: 'string', examples: ['o-1'] } } })
  const all = await records({ schema, keyField: 'orderId' }, 5)
  t.equal(distinct(all.map(({ key }) => String(key))).length, 5)
})

t.test('annotations leave templates and specified values as they are', async (t) => {
  const ranged = { type: 'long', 'arg.properties': { range: { min: 1, max: 10 } } }
  t.match(await textOf({ name: 'v', type: ranged, logicalType: 'timestamp-millis' }), /^\d$/)
  const allowed = avroRecord({ k: { type: 'string', 'connect.parameters': { allowed: '1,2' } } })
  t.strictSame(await texts({ schema: allowed, template: '{"k":"{{counter}}"}' }, 1), ['{"k":"1"}'])
  const list = schemaOf('AVRO', [
    { type: 'record', name: 'Address', fields: [{ name: 'city', type: 'string' }] },
    { type: 'record', name: 'User', fields: [{ name: 'home', type: 'Address' }] },
  ])
  t.match((await texts({ schema: list, template: '{"city":"x"}' }, 1))[0], /"city":"x"/)
})
