import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

// Delay the retention check, which would delete the records with old timestamps.
const config = { 'log.initial.task.delay.ms': '3600000' }
const broker = await startBroker({ config, controlPort: 0, schemaRegistry: true })
t.teardown(() => broker.close())
const directory = temporaryDirectory(t)
const empty = await broker.snapshot()

/** Seeds a file whose default topic is `t`. */
async function seed(suffix: string, content: string | Buffer): Promise<void> {
  const path = join(directory, `t.${suffix}`)
  writeFileSync(path, content)
  await broker.seed(path)
}

const post = async (path: string, body: string, type = 'application/json') => {
  const init = { method: 'POST', body, headers: { 'content-type': type } }
  const response = await fetch(`${broker.controlUrl}${path}`, init)
  return { status: response.status, ...((await response.json()) as object) }
}
const records = () => broker.topic('t').records()
const values = async () => (await records()).map(({ value }) => value)
const yaml = (...lines: string[]) =>
  `topics:\n  t:\n    records:\n${lines.map((line) => `      - ${line}\n`).join('')}`
const subjects = async () => (await fetch(`${broker.schemaRegistry!.url}/subjects`)).json()

/** Defines a test that starts without data. */
const test = (name: string, body: (t: Test) => Promise<void>) =>
  t.test(name, async (t) => {
    await broker.restore(empty)
    await body(t)
  })

test('numbers and member order are stored as written', async (t) => {
  const value = '{"b":18446744073709551615,"2":1234567890.123456789012,"1":[-1e400,12.50]}'
  const record = `{"value": ${value}, "headers": {"b": 1.0, "2": "y", "1": null}}`
  await seed('jsonl', record)
  await seed('json', `{"topics": {"t": {"records": [${record}]}}}`)
  await seed('yaml', yaml(record))
  await post('/topics/t/records', `{"records": [${record}]}`)
  await post('/console/api/topics/t/records', `{"records": [${record}]}`)
  const headers = [
    { name: 'b', value: '1.0' },
    { name: '2', value: 'y' },
    { name: '1', value: null },
  ]
  const stored = (await records()).map(({ value, headers }) => ({ value, headers }))
  t.strictSame(stored, Array(5).fill({ value, headers }))
})

test('YAML scalars, merge keys and aliases', async (t) => {
  await seed(
    'yaml',
    yaml(
      '{ key: 007, value: 1.10, headers: { v: 0x1F, 1.0: True } }',
      '{ key: 12e3, value: .inf }',
      'value: &order { currency: EUR, total: 1 }',
      'value: { total: +.5, <<: [*order, { currency: USD, n: 0o17 }], "<<": 1 }',
      'value: !!binary aGk=',
      ...Array(120).fill('value: *order'),
    ),
  )
  const stored = await records()
  assertMatch(t, stored.slice(0, 5), [
    { key: '007', value: '1.10', headers: [{ value: '0x1F' }, { name: '1.0', value: 'True' }] },
    { key: '12e3', value: '.inf' },
    { value: '{"currency":"EUR","total":1}' },
    { value: '{"total":0.5,"currency":"EUR","n":15,"<<":1}' },
    { value: 'hi' },
  ])
  t.equal(stored.length, 125)
})

test('text keeps its quotes and Unicode line separators', async (t) => {
  await seed(
    'tsv',
    'key\tvalue\na\t{"a": "", "b": "x"}\nb\t"say ""hi"""\nc\t"hi" there\nd\t"a\ne\t"b',
  )
  await seed('tsv', 'value\n{"a":1,"b":2}')
  await seed('jsonl', '{"value":"a\u2028b\u0085c"}\r{"value":{"base64":"aGVs\\nbG8"}}')
  t.strictSame(await values(), [
    '{"a": "", "b": "x"}',
    'say "hi"',
    '"hi" there',
    '"a',
    '"b',
    '{"a":1,"b":2}',
    'a\u2028b\u0085c',
    'hello',
  ])
})

test('rows and lines may span the chunks in which a file is read', async (t) => {
  const texts = Array.from({ length: 1500 }, (_, i) => `${'é'.repeat(50)}\r\n${i}`)
  const lines = texts.map((value) => JSON.stringify({ value })).join('\r\n')
  await seed('csv', `value\r\n${texts.map((text) => `"${text}"`).join('\r\n')}`)
  await seed('jsonl', Buffer.from(`\ufeff${lines}`, 'utf16le'))
  t.equal((await values()).join(), [...texts, ...texts].join())
  await t.rejects(seed('jsonl', `${lines}\n{`), { message: /line 1501: / })
  const latin1 = Buffer.concat([Buffer.from(`${lines}\n`), Buffer.from('"é"\n', 'latin1')])
  await t.rejects(seed('jsonl', latin1), { message: /not valid UTF-8.*windows-1252/ })
})

const SCHEMA = `schemas:
  s: { versions: [{ schemaType: JSON, schema: { properties: { id: { type: integer } } } }] }
topics:
  first: { records: [{ value: a }] }
  t:
    valueSchema: s
    records:
      - value: { id: 1 }
      - value: { id: seven }
`
const bomb = Array.from({ length: 9 }, (_, i) => `- &a${i + 1} [${Array(9).fill(`*a${i}`)}]`)

test('invalid input is rejected with its place, and nothing is written', async (t) => {
  const rejected: [suffix: string, content: string, message: RegExp][] = [
    ['csv', 'value,timestamp\na,1\nb,2026-02-30T00:00:00Z', /t.csv: line 3: .*2026-02-30/],
    ['csv', 'value,timestamp\na,2026/4/31', /line 2: the record.timestamp/],
    ['csv', 'value,timestamp\na,30 Feb 2026 10:00 GMT', /line 2: the record.timestamp/],
    ['csv', 'value,timestamp\na,Jan 5', /line 2: the record.timestamp/],
    ['csv', 'value,timestamp\na,1\nb,2999-01-01', /line 3: .*message.timestamp.after.max.ms/],
    ['csv', 'key,value\n"a\nb",c\nd', /line 4: the row has 1 cells, but the header row has 2/],
    ['csv', 'value\n"a\nb', /line 2: a quote is not closed/],
    ['csv', 'value\n{"a":1,"b":2}', /line 2: a cell with a quote must be enclosed/],
    ['csv', 'value,partition\na,5000', /at most 1000 partitions/],
    ['jsonl', '{}\n{"value":{"base64":"this is not base64"}}', /line 2: .*invalid character/],
    ['jsonl', '{"key":{"base64":"aGVsb"}}', /key is not valid Base64: it has an invalid length/],
    ['jsonl', '{"headers":{"h":{"base64":"aQ=a"}}}', /headers.h is not valid Base64/],
    ['jsonl', '{"value":"\\ud800"}', /unpaired surrogate/],
    ['jsonl', '{"value":{"a":1,"a":2}}', /line 1: duplicate key "a"/],
    ['jsonl', `{}\n{"value":"${'x'.repeat(1_100_000)}"}`, /line 2: .*max.message.bytes is 1048588/],
    ['json', '{"topics":{"t":{},\n"t":{}}}', /duplicate key "t" at line 2/],
    ['json', '{"topics":{"a.b":{"records":[{},\n{"partition":1.5}]}}}', /partition .*\(line 2\)$/],
    ['yaml', yaml('value: { limit: .inf }'), /line 4: JSON has no number .inf/],
    ['yaml', yaml('value: { zip: 01234 }'), /line 4: JSON has no number 01234/],
    ['yaml', yaml('value: { 1: a, "1": b }'), /line 4: duplicate key 1/],
    ['yaml', 'topics:\n---\ngroups:', /line 2: the file must have only one YAML document/],
    ['yaml', 'topics:\n  t:\u00a0{}\n  u: {}', /line 2.*no-break space/],
    ['txt', '{\n"a":[{}]}', /the file is one JSON document.*"format":"documents"/s],
    ['yaml', yaml('value: !secret x'), /line 4: unresolved tag/],
    ['yaml', yaml('value: &a [*a]'), /an alias contains itself/],
    ['yaml', `- &a0 ${'x'.repeat(9999)}\n${bomb.join('\n')}`, /aliases expand to more than/],
    [
      'yaml',
      `${yaml('value: a')}    configs: { cleanup.policy: compact }`,
      /without a key.* \(line 4\)$/,
    ],
    ['yaml', `${yaml('value: a')}groups: { g: { offsets: { u: 0 } } }`, /group g for u-0/],
    ['yaml', SCHEMA, /t.yaml: topics.t.records\[1\].value: "seven" must .* \(line 9\)$/],
  ]
  for (const [suffix, content, message] of rejected) {
    await t.rejects(seed(suffix, content), { message }, content.slice(0, 60))
  }
  for (const value of [{ n: Number.NaN }, [1n], new Map([['a', 1]])]) {
    const message = /records\[1\].value: \w+ cannot be serialized as JSON/
    await t.rejects(broker.topic('t').produce('a', { value }), { message })
  }
  t.strictSame([broker.topics(), await subjects()], [[], []])
})

test('dates that are not ISO 8601 but unambiguous still load', async (t) => {
  const dates = ['2026-01-15T11:00:00.000999+01', 'Thu Jan 15 2026 11:00:00 GMT+0100']
  await seed('csv', ['value,timestamp', ...dates, '2026/1/15 10:00 UTC'].join('\nv,'))
  const timestamps = (await records()).map(({ timestampMs }) => timestampMs)
  t.strictSame(timestamps, Array(3).fill(1768471200000))
})

test('a new topic gets the partitions that its records need, an existing one does not', async (t) => {
  const lines = '{"partition":0,"value":"one"}\n{"partition":2,"value":"two"}'
  await broker.createTopic('t', { partitions: 1 })
  await t.rejects(seed('jsonl', lines), { message: /line 2: the record: t-2: UNKNOWN_TOPIC/ })
  t.strictSame(await values(), [])
  await broker.restore(empty)
  await seed('jsonl', lines)
  t.strictSame([broker.topic('t').partitions().length, await values()], [3, ['one', 'two']])
})

test('batches fit a small max.message.bytes, and configs keep their digits', async (t) => {
  const configs = '    configs: { max.message.bytes: 200, retention.ms: 9223372036854775807 }'
  await seed('yaml', yaml(...Array(20).fill('value: abcdefghij')) + configs)
  t.equal((await values()).length, 20)
})

test('a doubtful value loads with a warning, and one with two readings needs its exact form', async (t) => {
  const schema = `schemas:
  s:
    versions:
      - schema:
          type: record
          name: Row
          fields:
            - { name: month, type: int }
            - { name: id, type: { type: string, logicalType: uuid } }
            - { name: sum, type: { type: bytes, logicalType: decimal, precision: 9, scale: 2 } }
            - { name: event, type: [{ type: record, name: A, fields: [] }, { type: record, name: B, fields: [] }] }`
  const load = (sum: string, event: string) => {
    const record = `value: { month: 01, id: order-1, sum: ${sum}, event: ${event} }`
    return post('/seed', `${yaml(record, record)}    valueSchema: s\n${schema}`, 'application/yaml')
  }
  t.match(await load('d', '{ A: {} }'), { status: 400, error: { message: /decimal 1\.00.*hex/ } })
  t.match(await load('1.00', '{}'), { status: 400, error: { message: /A and B.*\{"A":/ } })
  t.strictSame(broker.topics(), [])
  const expected = [/01 is stored as the number 1/, /not a UUID.*line 4/]
  for (const pattern of expected) expectWarning(t, pattern)
  const response = await load('{ hex: "64" }', '{ A: {} }')
  const { warnings = [] } = response as { warnings?: string[] }
  t.equal(warnings.length, expected.length)
  for (const [i, pattern] of expected.entries()) t.match(warnings[i], pattern)
  t.equal((await values())[0], '\0\0\0\0\x01\x02\x0eorder-1\x02d\0')
})

test('the control API reports warnings, registry errors and its size limit', async (t) => {
  const old = (topic: string) =>
    post(`/seed?topic=${topic}`, '{"value":1,"timestamp":5}', 'application/jsonl')
  await broker.createTopic('t')
  const expiring = { configs: { 'retention.ms': 1000 } }
  const changed = /changed retention.ms of the existing topic t from -1 to 1000/
  expectWarning(t, changed)
  assertMatch(t, await post('/seed', JSON.stringify({ topics: { t: expiring } })), {
    status: 200,
    warnings: [changed],
  })
  assertMatch(t, await old('t'), {
    status: 400,
    error: { message: /line 1: .* older than the retention.ms of topic t/ },
  })
  await broker.createTopic('kept', { configs: { 'retention.ms': -1 } })
  t.strictSame(await old('kept'), { status: 200, done: true })
  t.match(await post('/seed', '{"schemas":{"s":{"versions":[{"schema":"x"}]}}}'), {
    status: 400,
    error: { message: /schemas.s.versions\[0\]: Invalid schema/ },
  })
  const tooLarge = await post('/seed', ' '.repeat(2 ** 24 + 1))
  t.match(tooLarge, { status: 413, error: { message: /the limit is 16 MiB/ } })
})

test('a seed serializes with the schemas and references that it adds', async (t) => {
  const money = { type: 'record', name: 'Money', fields: [{ name: 'cents', type: 'long' }] }
  const order = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'Money' }] }
  const references = [{ name: 'Money', subject: 'money', version: 1 }]
  const schemas = {
    money: { versions: [{ schema: money }] },
    order: { versions: [{ schema: order, references }] },
  }
  const withCents = (cents: unknown) =>
    broker.seed({
      schemas,
      topics: { t: { valueSchema: 'order', records: [{ value: { total: { cents } } }] } },
    })
  await t.rejects(withCents('x'), { message: /at \/total\/cents/ })
  t.strictSame(await subjects(), [])
  await withCents(1)
  await withCents(2)
  t.strictSame(await values(), ['\0\0\0\0\x02\x02', '\0\0\0\0\x02\x04'])
})
