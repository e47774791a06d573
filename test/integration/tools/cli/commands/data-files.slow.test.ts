import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { ControlClient } from '../../../../../src/tools/cli/context/control-client.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { JsonSplitter } from '../../../../../src/tools/record-io/json/json-splitter.ts'
import { WITHOUT_NOTES } from '../../../../support/stderr.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const broker = await startBroker({ controlPort: 0, config: { 'log.retention.ms': '-1' } })
t.teardown(() => broker.close())
const directory = temporaryDirectory(t)
const container = (codec: string) => readFileSync(`test/golden/avro-containers/${codec}.avro`)

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content)
  return join(directory, name)
}

/** Returns the output, with the notices. */
async function samsa(name: string, ...args: string[]): Promise<string> {
  let output = ''
  const write = async (data: unknown) => {
    output += String(data)
  }
  const target = args.includes('--control') ? [] : ['--bootstrap', broker.bootstrapServers]
  const lines = await runCommand(name, [...args, ...target], {}, write, {
    ...WITHOUT_NOTES,
    write,
    notify: write,
  })
  return output + lines.join('\n')
}
const read = (topic: string, format = '%s') => samsa('records', topic, '-f', format)

t.test('imports and seeds detect events, and keep their values exact', async (t) => {
  for (const [name, content, expected] of [
    [
      'a.jsonl',
      '{"n": 9223372036854775807}\n{"value":1.50}',
      '{"n":9223372036854775807}{"value":1.50}',
    ],
    ['b.json', '[\n {"a":\n"],"},\n 1.0\n]\n', '{"a":"],"}1.0'],
    ['c.csv', 'id;"a,b,c";value\n007;;1,5', '{"id":"007","a,b,c":"","value":"1,5"}'],
    ['d.tsv', '\tname\n0\tx', '{"":"0","name":"x"}'],
    ['e.json', '{"a":1}\n{"a":2}', '{"a":1}{"a":2}'],
    ['f.json', '[{"key":"k","value":"v"}]', 'v'],
    ['g.csv', 'timestamp,value\n1,v', 'v'],
    ['h.csv', 'key,\tvalue\n1,\tv\n', 'v'],
    ['i.jsonl', '{"offset":0,"timestampMs":1,"value":"x","valueBase64":"dg=="}', 'v'],
  ] as const) {
    await broker.seed(file(name, content))
    await samsa('import', name[0]!, file(name, content))
    t.equal(await read(name[0]!), expected.repeat(2), name)
  }
})

t.test('an array is split at any chunk boundary', async () => {
  const property = fc.property(fc.array(fc.json()), fc.nat(), (items, seed) => {
    const [text, splitter] = [` [ ${items.join(',\r\n ')}] `, new JsonSplitter(1)]
    const parts = [text.slice(0, seed % text.length), text.slice(seed % text.length)]
    const found = parts.flatMap((part) => splitter.split(part))
    splitter.end()
    return (
      found.length === items.length &&
      found.every(({ text, line }, i) => text === items[i] && line === i + 1)
    )
  })
  await fc.assert(property, { seed: 1 })
})

t.test('the key and the timestamp come from fields', async (t) => {
  const path = file(
    'x.jsonl',
    '{"user":{"id":7},"at":1700000000.25}\n{"user":{"id":null},"at":"1970-01-02"}',
  )
  await samsa(
    'import',
    'keyed',
    path,
    '--key-field=user.id',
    '--timestamp-field=at',
    '--timestamp-unit=s',
  )
  t.equal(await read('keyed', '%k@%T '), '7@1700000000250 @86400000 ')
})

t.test('bad input names its line and writes nothing', async (t) => {
  const cases: [string, string | Buffer, RegExp, ...string[]][] = [
    ['x.csv', 'day,value\n1,2', /run: samsa import bad .*x.csv'? --bootstrap \S+ --rows events$/],
    ['x.jsonl', '{"key":1,"vlaue":2}', /line 1: .*vlaue.* --rows events$/],
    ['x.csv', '1,2,\n3,4,\n', /--first-row header/],
    ['x.jsonl', '{"timestamp":1,"offset":3}', /--rows records/],
    ['x.csv', 'a,a\n1,2', /duplicate column a: line 1/],
    ['x.json', '[{"a":1},\n{\n"a":}]', /line 3: expected a value/],
    ['x.json', '[1,\n]', /line 2: expected a value/],
    ['x.json', '[1,\n2', /line 2: .* not closed/],
    ['x.json', '[1]\n[2]', /line 2: unexpected text/],
    ['x.txt', 'a,b\n1,2', /run: .* --format csv/],
    ['x.jsonl', '{"a":1}\n{"b":1}', /line 2: the event has no field a/, '--key-field=a'],
    ['x.csv', 'a\n1700000000', /line 2: .*--timestamp-unit/s, '--timestamp-field=a'],
    ['x.csv', 'a\n1/2/2026', /line 2: .*--date-order day-first/s, '--timestamp-field=a'],
    ['x.avro', container('null').subarray(0, -1), /row 2: the file is truncated/],
  ]
  for (const [name, content, message, ...options] of cases) {
    await t.rejects(samsa('import', 'bad', file(name, content), ...options), { message })
  }
  t.notMatch((await samsa('topics')) + (await samsa('schemas')), /bad/)
})

t.test('Avro containers keep their schema, or become JSON', async (t) => {
  const json = '{"id":"9223372036854775807","at":1700000000123456}{"id":2,"at":1000}'
  for (const codec of ['null', 'deflate', 'snappy', 'zstandard']) {
    await broker.seed(file(`${codec}.avro`, container(codec)))
    t.equal(await read(codec), json)
  }
  t.match(await samsa('schemas'), /snappy-value/)
  await samsa(
    'import',
    'plain',
    join(directory, 'null.avro'),
    '--skip-schemas',
    '--key-field=id',
    '--timestamp-field=at',
  )
  t.equal(await samsa('records', 'plain', '--raw', '-f', '%s'), json)
  t.equal(await read('plain', '%k@%T '), '9223372036854775807@1700000000123 2@1 ')
})

t.test('a schema gives types to CSV cells', async (t) => {
  const path = file('typed.csv', 'id,n,ok,tip\n007,007,TRUE,')
  const fields = Object.entries({ id: 'string', n: 'int', ok: 'boolean', tip: ['null', 'double'] })
  const properties = {
    n: { $ref: '#/definitions/n' },
    ok: { type: 'boolean' },
    tip: { type: 'number' },
  }
  for (const [type, schema] of Object.entries({
    AVRO: { type: 'record', name: 'R', fields: fields.map(([name, type]) => ({ name, type })) },
    JSON: { properties, definitions: { n: { type: 'integer' } } },
    PROTOBUF:
      'syntax="proto3"; message R { string id=1; int32 n=2; bool ok=3; optional double tip=4; }',
  })) {
    const subject = `${type}-value`
    const schemas = { [subject]: { versions: [{ schemaType: type, schema }] } }
    const topics = { [type]: { file: 'typed.csv', valueSchema: subject } }
    await broker.seed(file('seed.json', JSON.stringify({ schemas, topics })))
    await samsa('import', type, path, '--value-subject', subject)
    const invalid = file('x.csv', 'id,n,ok,tip\na,1,true,1\na,x,true,1')
    await t.rejects(samsa('import', type, invalid, '--value-subject', subject), {
      message: /line 3: /,
    })
    t.equal(
      await read(type),
      `{"id":"007","n":7,"ok":true${type === 'AVRO' ? ',"tip":null' : ''}}`.repeat(2),
    )
  }
})

t.test('a seed from the control API reads no files', async (t) => {
  const seed = { topics: { remote: { file: file('x.csv', 'a\n1') } } }
  await t.rejects(new ControlClient(broker.controlUrl!).post('/seed', seed), {
    message: /reads no files/,
  })
})

t.test('a plain value among serialized ones needs --skip-schemas, and is marked', async (t) => {
  await broker.seed(file('mixed.avro', container('null')))
  t.notMatch(await samsa('records', 'mixed'), /no schema/)
  const refusal = /uses the schema of mixed-value.*add --skip-schemas/
  await t.rejects(samsa('produce', 'mixed', 'a'), refusal)
  await t.rejects(samsa('produce', 'mixed', 'b', '--control', broker.controlUrl!), refusal)
  await t.rejects(samsa('import', 'mixed', file('x.csv', 'a\n1'), '--json'), refusal)
  await samsa('produce', 'mixed', 'a', '--skip-schemas')
  t.match(await samsa('records', 'mixed'), /offset 2 has no schema.* a +no schema/s)
})

t.test('topics purge empties a topic', async (t) => {
  await broker.seed({ topics: { full: { partitions: 2, records: [{ value: 1 }, { value: 2 }] } } })
  await samsa('topics', 'purge', 'full')
  t.equal(await read('full'), '')
  await samsa('topics', 'alter', 'full', '--set', 'cleanup.policy=compact')
  await t.rejects(samsa('topics', 'purge', 'full'), { message: /cleanup.policy includes delete/ })
})
