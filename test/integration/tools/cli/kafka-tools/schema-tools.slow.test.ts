// test/compat/serializers compares random values with Confluent's serializers and Apache Avro.
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runOwnTool } from '../../../../support/own-tool.ts'

const broker = await startBroker({ schemaRegistry: true })
t.teardown(() => broker.close())
const { url } = broker.schemaRegistry!
const SERIALIZATION = 'org.apache.kafka.common.serialization'

const argsOf = (topic: string, properties: readonly string[]) => [
  ...['--bootstrap-server', broker.bootstrapServers, '--topic', topic],
  ...[`schema.registry.url=${url}`, ...properties].flatMap((each) => ['--property', each]),
]
const produce = (format: string, topic: string, stdin: string, ...properties: string[]) =>
  runOwnTool(`${format}-console-producer`, argsOf(topic, properties), { stdin })

async function consume(topic: string, ...properties: string[]): Promise<string> {
  const range = ['--partition', '0', '--offset', '0', '--max-messages', '1']
  return (await runOwnTool('avro-console-consumer', [...argsOf(topic, properties), ...range]))
    .stdout
}

const payloads = async (topic: string) =>
  (await broker.topic(topic).records()).map(({ valueBytes }) =>
    Buffer.from(valueBytes!).toString('hex', 5),
  )

t.test("the Avro tools use Avro's JSON encoding", async (t) => {
  const type = { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 }
  const schema = JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'f', type }] })
  const result = await produce(
    'avro',
    'amounts',
    '{"f":"2","zz":1}\n{"f":2}',
    `value.schema=${schema}`,
  )
  t.match(result, { code: 0, stderr: /the decimal is 0.50.*no field zz/s })
  t.strictSame(await payloads('amounts'), ['0232', '0400c8'])
  t.equal(
    await consume(
      'amounts',
      'print.key=true',
      `key.deserializer=${SERIALIZATION}.LongDeserializer`,
    ),
    'null\t{"f":"2"}\n',
  )
  t.equal(
    await consume(
      'amounts',
      'print.key=true',
      'print.schema.ids=true',
      'avro.remove.java.properties=true',
    ),
    'null\tnull\t{"f":"2"}\t1\n',
  )
})

t.test('properties that affect data take effect', async (t) => {
  const proto = 'syntax="proto3"; message A { string name=1; } message B { string name=2; }'
  await produce(
    'protobuf',
    'named',
    '{"name":"a"}',
    `value.schema=${proto}`,
    'value.schema.full.name=B',
  )
  t.strictSame(await payloads('named'), ['0202120161'])
  await produce(
    'avro',
    'keyed',
    '-2\t"abc"',
    'value.schema="bytes"',
    'parse.key=true',
    `key.serializer=${SERIALIZATION}.ShortSerializer`,
  )
  t.strictSame(await payloads('keyed'), ['616263'])
  t.equal(
    await consume('keyed', 'print.key=true', `key.deserializer=${SERIALIZATION}.ShortDeserializer`),
    '-2\t"abc"\n',
  )
  await produce(
    'json-schema',
    'lax',
    '1',
    'value.schema={"type":"object","title":"T"}',
    'json.fail.invalid.schema=false',
    'normalize.schemas=true',
    'value.metadata={"properties":{"a":"b"}}',
  )
  t.strictSame(await payloads('lax'), ['31'])
  t.has(await (await fetch(`${url}/subjects/lax-value/versions/1`)).json(), {
    schema: '{"title":"T","type":"object"}',
    metadata: { properties: { a: 'b' } },
  })
})

t.test('unsupported properties are errors that omit the value', async (t) => {
  const tls = `schema.registry.url=${url.replace('http', 'https')}`
  for (const name of [
    'value.schema.id.serializer',
    'value.rule.set',
    'use.schema.id',
    'context.name.strategy',
    'bearer.auth.credentials.source',
    'schema.registry.proxy.host',
  ]) {
    const result = await produce(
      'avro',
      'refused',
      '1',
      'value.schema="int"',
      tls,
      `${name}=secret`,
    )
    t.match(result, { code: 1, stderr: new RegExp(`${name} is not supported(?!.*secret)`) })
  }
})
