import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { Kafka, logLevel } from 'kafkajs'
import { expectWarning, type Test, t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { Progress } from '../../../../../src/tools/cli/terminal/progress.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { WITHOUT_NOTES } from '../../../../support/stderr.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const options = { controlPort: 0, schemaRegistry: true, config: { 'log.retention.ms': '-1' } }
const [source, target] = await Promise.all([startBroker(options), startBroker(options)])
t.teardown(() => Promise.all([source.close(), target.close()]))
const empty = await source.snapshot()
const file = join(temporaryDirectory(t), 'export.jsonl')

async function samsa({ bootstrapServers }: RunningBroker, name: string, ...args: string[]) {
  const words = [...args, '--json', '--bootstrap', bootstrapServers]
  const [json] = await runCommand(name, words, {}, undefined, WITHOUT_NOTES)
  return JSON.parse(json!)
}

async function consoleApi({ controlUrl }: RunningBroker, path: string, body: object) {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' } }
  const url = `${controlUrl}/console/api/topics/${path}`
  return JSON.parse(await (await fetch(url, { ...init, body: JSON.stringify(body) })).text())
}

const contents = async (broker: RunningBroker, topic: string) =>
  (await broker.topic(topic).records()).map(
    ({ partition, keyBytes, valueBytes, headers, timestampMs }) => {
      return { partition, keyBytes, valueBytes, headers, timestampMs }
    },
  )

/** Defines a test that starts without data. */
const test = (name: string, body: (t: Test) => Promise<void>) =>
  t.test(name, async (t) => {
    await Promise.all([source.restore(empty), target.restore(empty)])
    await body(t)
  })

test('export followed by import or seed reproduces any records', async (t) => {
  const tricky = fc.constantFrom(
    ...['{"id":10000000000000000}', '[9007199254740993]', '[1.0,1e+21,-0]', '{"b":1,"2":2}'],
    ...['{"a":1,"a":2}', '{"base64":"eA=="}', '{"base64":1}', '["\\ud800"]', '\ufeff{}'],
    ...['a\u2028b\r\n', '{"__proto__":1}', 'null', '', '['.repeat(1500) + ']'.repeat(1500)],
  )
  // `fc.string({ unit: 'binary' })` first builds a table of all code points, which takes seconds.
  const codePoint = fc.oneof(fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10ffff }))
  const unicode = fc.array(codePoint).map((points) => String.fromCodePoint(...points))
  const text = fc.oneof(tricky, fc.json({ maxDepth: 2 }), unicode)
  const bytes = fc.option(fc.oneof(text, fc.uint8Array()))
  const name = fc.oneof(fc.constantFrom('', '1', '2', 'b', '__proto__', 'base64'), fc.string())
  const record = fc.record({
    partition: fc.nat(2),
    key: bytes,
    value: bytes,
    headers: fc.array(fc.record({ name, value: bytes }), { maxLength: 4 }),
    timestamp: fc.oneof(fc.constant(-1), fc.integer({ min: 0, max: 1_700_000_000_000 })),
  })
  // Records are independent, so one large sample replaces many runs.
  const records = await fc.sample(record, { seed: 46, numRuns: 400 })
  await source.seed({ topics: { t: { partitions: 3, records } } })
  const expected = await contents(source, 't')

  t.match(await samsa(source, 'export', 't', file), { exported: 400 })
  t.match(await samsa(target, 'import', 'imported', file), { imported: 400 })
  await target.seed(file)
  await target.createTopic('console', { partitions: 3 })
  const { lines } = await consoleApi(source, 't/export', { at: { edge: 'oldest' } })
  await consoleApi(target, 'console/import', { lines, firstLine: 1 })
  for (const topic of ['imported', 'export', 'console']) {
    t.strictSame(await contents(target, topic), expected, topic)
  }
})

test('exports of version 0.2 load unchanged', async (t) => {
  const lines = [
    '{"partition":1,"key":{"base64":"/w=="},"value":{"id":10000000000000000,"n":1e+21},"headers":{"1":"z","b":null},"timestamp":5}',
    '{"partition":1,"value":null,"headers":[{"name":"a","value":["x"]},{"name":"a","value":""}],"timestamp":6}',
  ]
  writeFileSync(file, lines.join('\n'))
  await samsa(target, 'import', 't', file)
  assertMatch(t, await target.topic('t').records(), [
    { keyBytes: Buffer.of(0xff), value: '{"id":10000000000000000,"n":1e+21}', timestampMs: 5 },
    { partition: 1, value: null, headers: [{ value: '["x"]' }, { value: '' }] },
  ])
})

test('a record that fits only when compressed loads back', async (t) => {
  const value = 'x'.repeat(2_000_000)
  writeFileSync(file, JSON.stringify({ value, compressed: true }))
  await samsa(source, 'import', 't', file)
  await samsa(source, 'export', 't', file)
  await samsa(target, 'import', 't', file)
  t.ok((await target.topic('t').records())[0]!.value === value)
})

test('an export carries its schemas', async (t) => {
  const money = { type: 'record', name: 'Money', fields: [{ name: 'cents', type: 'long' }] }
  const order = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'Money' }] }
  const references = [{ name: 'Money', subject: 'money', version: 1 }]
  const value = { total: { cents: 5 } }
  await source.seed({
    schemas: {
      unused: { versions: [{ schema: '"int"' }] },
      money: { versions: [{ schema: money }] },
      't-value': { versions: [{ schema: order, references }] },
    },
    topics: { t: { valueSchema: 't-value', records: [{ value }, { value }] } },
  })
  await samsa(source, 'export', 't', file)
  const lines = readFileSync(file, 'utf8')
  t.equal(lines.split('"schemas"').length, 2, 'once')
  t.equal((await consoleApi(source, 't/export', { at: { edge: 'oldest' } })).lines, lines)
  const decoded = async () =>
    (await samsa(target, 'records', 't')).records.map(
      (each: { decodedValue: unknown }) => each.decodedValue,
    )

  t.strictSame(await samsa(target, 'import', 't', file), { imported: 2, warnings: [] })
  t.strictSame(await contents(target, 't'), await contents(source, 't'), 'free ids are kept')
  t.strictSame(await decoded(), [value, value])
  await target.seed({
    schemas: { 't-value': { versions: [{ schema: { ...order, doc: 'x' }, references }] } },
  })

  await target.restore(empty)
  const taken = ['"int"', '"long"', '"string"'].map((schema) => ({ schema }))
  await target.seed({
    schemas: { other: { compatibility: 'NONE', versions: taken } },
    topics: { t: {} },
  })
  const { warnings } = await consoleApi(target, 't/import', { lines, firstLine: 1 })
  assertMatch(t, warnings, [/Schema 2 has id 4/, /Schema 3 has id 5/])
  t.strictSame(await decoded(), [value, value], 'taken ids are replaced')
})

test('an export finds schemas in a remote registry, also by the GUID in a header', async (t) => {
  expectWarning(t, /not in the registry, such as schema 99/)
  const { url } = source.schemaRegistry!
  await source.seed({ schemas: { s: { versions: [{ schema: '"int"' }] } } })
  const { guid } = (await (await fetch(`${url}/subjects/s/versions/1`)).json()) as { guid: string }
  const headers = { __value_schema_id: Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex') }
  await source.topic('t').produce({ value: Buffer.of(14), headers }, '\0\0\0\0c')
  const { warnings } = await samsa(source, 'export', 't', file, '--schema-registry', url)
  assertMatch(t, warnings, [/not in the registry, such as schema 99/])
  await samsa(target, 'import', 't', file)
  t.equal((await samsa(target, 'records', 't')).records[0].decodedValue, 7)
})

const RENUMBERED = /: Schema 1 has id 2 in this registry, so its records now use that id$/
const CUSTOMER = { type: 'record', name: 'Customer', fields: [{ name: 'name', type: 'string' }] }
const hex = (text: string): Buffer => Buffer.from(text, 'hex')
const hexOf = async (topic: string, part: 'keyBytes' | 'valueBytes') =>
  (await contents(target, topic)).map((each) => Buffer.from(each[part]!).toString('hex'))

/** Exports records whose schema has id 1, which the target has assigned to another schema. */
async function exportCustomers(subject: string, ...records: object[]): Promise<void> {
  await target.seed({ schemas: { other: { versions: [{ schema: '"int"' }] } } })
  await source.seed({
    schemas: { [subject]: { versions: [{ schema: CUSTOMER }] } },
    topics: { t: { valueSchema: subject, records } },
  })
  await samsa(source, 'export', 't', file)
}

test('a key that only starts like a schema id keeps its bytes', async (t) => {
  expectWarning(t, RENUMBERED)
  expectWarning(t, /: line 1: the record\.key starts like schema id 1, .* keep their bytes$/)
  await exportCustomers('t-value', { key: hex('0000000001312d00'), value: { name: 'ab' } })
  await samsa(target, 'import', 'copy', file, '--schema-registry', target.schemaRegistry!.url)
  await target.seed(file)
  // Older exports do not name their topic.
  writeFileSync(file, readFileSync(file, 'utf8').replace(',"topic":"t"', ''))
  await samsa(target, 'import', 't', file)
  for (const topic of ['copy', 'export', 't']) {
    t.strictSame(await hexOf(topic, 'keyBytes'), ['0000000001312d00'])
    t.strictSame(await hexOf(topic, 'valueBytes'), ['0000000002046162'])
  }
})

test('an import stops before writing if a schema id is ambiguous', async (t) => {
  expectWarning(t, RENUMBERED)
  const key = '0000000001046162'
  await exportCustomers(
    't-value',
    { key: hex(key), value: { name: 'a' } },
    { key: hex(key), value: hex('0000000001ff') },
  )
  t.equal((await samsa(source, 'records', 't')).records[0].decodedKey, undefined)
  await t.rejects(samsa(target, 'import', 't', file), { message: /line 1: .*--renumber-keys/ })
  await t.rejects(target.seed(file), { message: /--renumber-keys/ })
  const args = [file, '--renumber-keys', 'none']
  await t.rejects(samsa(target, 'import', 't', ...args), { message: /line 2: .*--renumber-values/ })
  await t.rejects(samsa(target, 'records', 't'), { message: /no topic t/ })
  t.strictSame(await (await fetch(`${target.schemaRegistry!.url}/subjects`)).json(), ['other'])
  for (const [mode, valid, invalid] of [
    ['none', 1, 1],
    ['decodable', 2, 1],
    ['all', 2, 2],
  ] as const) {
    await samsa(target, 'import', mode, ...args, '--renumber-values', mode)
    t.strictSame(await hexOf(mode, 'keyBytes'), [key, key])
    t.strictSame(await hexOf(mode, 'valueBytes'), [
      `000000000${valid}0261`,
      `000000000${invalid}ff`,
    ])
  }
  t.equal(
    (await samsa(source, 'import', 'copy', file)).imported,
    2,
    'no choice is needed if no id changes',
  )
})

test('values under a subject that is named after the record get the new id', async (t) => {
  expectWarning(t, RENUMBERED)
  await exportCustomers('Customer', { value: { name: 'ab' } }, { value: { name: 'abc' } })
  await samsa(target, 'import', 't', file)
  t.strictSame(await hexOf('t', 'valueBytes'), ['0000000002046162', '000000000206616263'])
})

test('an export omits schemas on request, or if it may not read them', async (t) => {
  expectWarning(t, /^The export lacks the schemas .* TOPIC_AUTHORIZATION_FAILED/)
  await exportCustomers('t-value', { value: { name: 'a' } })
  await samsa(source, 'export', 't', file, '--skip-schemas')
  const lines = readFileSync(file, 'utf8')
  t.notMatch(lines, /schemas/)
  await source.faults.error('Metadata', 'TOPIC_AUTHORIZATION_FAILED', { topic: '_schemas' }).ready
  t.match(
    (await samsa(source, 'export', 't', file)).warnings.join(),
    /lacks the schemas.*AUTHORIZATION/,
  )
  t.equal(readFileSync(file, 'utf8'), lines)
  await source.faults.clear()
})

test('a copy gets the partition count of the exported topic', async (t) => {
  expectWarning(t, /: The partition count of wide is 7, but .* was 6/)
  await source.seed({ topics: { t: { partitions: 6, records: [{ key: 'b' }, { key: 'c' }] } } })
  await samsa(source, 'export', 't', file)
  await samsa(target, 'import', 't', file)
  await target.seed(file)
  for (const topic of ['t', 'export']) {
    await target.topic(topic).produce({ key: 'b' })
    const records = (await target.topic(topic).records()).filter(({ key }) => key === 'b')
    t.strictSame(
      records.map(({ partition }) => partition),
      [2, 2],
    )
  }
  await target.createTopic('wide', { partitions: 7 })
  t.match((await samsa(target, 'import', 'wide', file)).warnings.join(), /is 7, but .* was 6/)
})

test('an export escapes terminal controls, and refuses the extension of another format', async (t) => {
  await source.topic('t').produce('\u009b\u202e')
  const lines: string[] = []
  await runCommand('export', ['t', '--bootstrap', source.bootstrapServers], {}, (line) =>
    lines.push(line),
  )
  t.match(lines.join(), /"value":"\\u009b\\u202e"/i)
  await t.rejects(samsa(source, 'export', 't', `${file}.csv`), { message: /JSON Lines/ })
})

test('the output of kcat, rpk and samsa records loads', async (t) => {
  await source.topic('t').produce({ key: 'k', value: 'v', headers: { a: 'b' }, timestamp: 5 })
  const lines = [
    '{"topic":"d","partition":0,"offset":0,"tstype":"create","ts":5,"broker":1,"headers":["a","b"],"key":"k","payload":"v"}',
    '{"topic":"d","key":"k","value":"v","headers":[{"key":"a","value":"b"}],"timestamp":5,"partition":0,"offset":0}',
    JSON.stringify(await samsa(source, 'records', 't')),
  ]
  writeFileSync(file, lines.join('\n'))
  await t.rejects(samsa(target, 'import', 't', file), {
    message: /several topics.*--rows records/s,
  })
  await samsa(target, 'import', 't', file, '--rows', 'records')
  const [record] = await contents(source, 't')
  t.strictSame(await contents(target, 't'), [record, record, record])
  for (const lossy of ['"value":"\\ufffd"', '"payload":{},"value_schema_id":1']) {
    writeFileSync(file, `{"offset":0,${lossy}}`)
    await t.rejects(samsa(target, 'import', 't', file), { message: /with samsa export/ })
  }
})

test('a filter that fits no value is an error in the command and the console', async (t) => {
  await source.topic('t').produce({ value: { at: 5, n: 'none' } }, { value: { at: null, n: 2 } })
  const message = /cannot compare at with 2026-01-31: the value 5 is a number/
  await t.rejects(samsa(source, 'records', 't', '--filter', 'at<=2026-01-31'), { message })
  const conditions = [{ place: 'json', name: 'at', operator: 'at most', text: '2026-01-31' }]
  const request = { at: { edge: 'oldest' }, direction: 'after', conditions }
  t.match(JSON.stringify(await consoleApi(source, 't/messages', request)), message)
  t.equal((await samsa(source, 'records', 't', '--filter', 'n>1')).records.length, 1)
})

test('an export is written in chunks, and omits uncommitted records', async (t) => {
  expectWarning(t, /^The selection from t-0 stops at offset 50/)
  const records = Array.from({ length: 50 }, (_, i) => ({ value: String(i).padEnd(50_000) }))
  await source.seed({ topics: { t: { records } } })
  const kafka = new Kafka({ brokers: [source.bootstrapServers], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ transactionalId: 'open', maxInFlightRequests: 1 })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 't', messages: [{ value: 'open' }] })
  assertMatch(t, await samsa(source, 'export', 't', file, '--allow-incomplete'), {
    exported: 50,
    warnings: [/t-0 stops at offset 50, where a transaction is open/],
  })
  await transaction.abort()
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n')
  t.strictSame(
    lines.map((line) => Number(JSON.parse(line).value)),
    [...records.keys()],
  )
})

test('an export that an open transaction blocks keeps the previous file', async (t) => {
  await source.seed({
    topics: { t: { records: [{ value: 'a' }, { value: 'b', transaction: 'open' }] } },
  })
  await source.topic('t').produce('c')
  writeFileSync(file, 'previous')
  // This shortens the wait for the transaction.
  const clock = { ...systemClock, monotonicMs: () => 10 * systemClock.monotonicMs() }
  const args = ['t', file, '--bootstrap', source.bootstrapServers]
  await t.rejects(runCommand('export', args, {}, undefined, { clock }), {
    message: /incomplete: t-0 stops at offset 1, where .* \(.*export.jsonl is unchanged\)/,
  })
  t.equal(readFileSync(file, 'utf8'), 'previous')
  t.strictSame(readdirSync(dirname(file)), ['export.jsonl'])
})

test('an import checks everything first, and counts the records if writing fails', async (t) => {
  await target.createTopic('t', { partitions: 2 })
  writeFileSync(file, '{"partition":0}\n{"partition":2}')
  await t.rejects(samsa(target, 'import', 't', file), { message: /export.jsonl: line 2: .* t-2/ })
  const dryRun = { lines: '{"value":"a"}', firstLine: 1, dryRun: true }
  t.match(await consoleApi(target, 't/import', dryRun), { count: 1 })
  t.equal(await target.topic('t').count(), 0)

  writeFileSync(file, '{"partition":0}\n{"partition":1}')
  await target.faults.error('Produce', 'POLICY_VIOLATION', { topic: 't', partition: 1 }).ready
  await t.rejects(samsa(target, 'import', 't', file), { message: /1 of 2 records were written/ })
  await target.faults.clear()
})

test('progress appears only for long tasks', async (t) => {
  const render = (isTerminal: boolean): string => {
    let [now, text] = [0, '']
    const progress = new Progress({ monotonicMs: () => now }, isTerminal, (more) => {
      text += more
    })
    for (now of [999, 1000, 1100, 1200]) progress.update(`at ${now}`)
    progress.clear()
    return text
  }
  t.equal(render(true), '\r\x1b[Kat 1000\r\x1b[Kat 1200\r\x1b[K')
  t.equal(render(false), 'at 1000\n')
})
