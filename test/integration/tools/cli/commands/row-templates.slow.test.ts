import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker, type TopicSeed } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { DeclaredState } from '../../../../../src/tools/embedded/seed/declared-state.ts'
import { loadSeed } from '../../../../../src/tools/embedded/seed/seed-file.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { nextWorkerJob } from '../../../../support/worker-job.ts'

const DEVICE = JSON.stringify({
  type: 'record',
  name: 'Device',
  fields: [
    { name: 'name', type: 'string' },
    { name: 'floor', type: ['null', 'int'] },
  ],
})
const schemas = {
  device: { versions: [{ schema: DEVICE }] },
  text: { versions: [{ schema: '"string"' }] },
}
const broker = await startBroker({ schemaRegistry: true, seed: { schemas } })
t.teardown(() => broker.close())
const directory = temporaryDirectory(t)

async function samsa(command: string, ...args: string[]) {
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const quiet = { printStderr: () => {} }
  const [json] = await runCommand(command, [...args, '--json'], environment, undefined, quiet)
  return JSON.parse(json!)
}

function fileOf(name: string, content: string): string {
  writeFileSync(join(directory, name), content)
  return join(directory, name)
}

const value = (template: unknown): string => `--template=${JSON.stringify(template)}`
const record = (template: unknown): string => `--record-template=${JSON.stringify(template)}`
const preview = async (...args: string[]) =>
  (await samsa('import', 'preview', ...args, '--dry-run')).records
const column = (records: readonly Record<string, unknown>[], name: string): unknown[] =>
  records.map((each) => each[name])
const stored = async (topic: string, name: string): Promise<unknown[]> =>
  column((await samsa('records', topic)).records, name)

const devices = fileOf(
  'devices.csv',
  'device,floor,at\nd1,01,2020-07-01T10:00:00Z\nd2,,2020-07-01T10:00:01Z\n',
)

t.test('cells become text, exact numbers and booleans', async (t) => {
  const file = fileOf(
    'cells.csv',
    'Unit price,a.b,größe,is-new\n12.50,9007199254740993,007,Yes\n"1,234.5",-1e3,,0\n,+.5,x,\n',
  )
  const template = [
    '{{row("Unit price", "number")}}',
    { n: '{{row.a.b("number")}}' },
    '{{row.größe}}',
    '#{{row.größe("text", "none")}}',
    '{{row.is-new("boolean")}}',
  ]
  t.strictSame(column(await preview(file, value(template)), 'value'), [
    '[12.50,{"n":9007199254740993},"007","#007",true]',
    '[1234.5,{"n":-1e3},"","#none",false]',
    '[null,{"n":0.5},"x","#x",null]',
  ])
})

t.test('JSON rows keep their types, and have paths and optional fields', async (t) => {
  const file = fileOf(
    'rows.jsonl',
    '{"key":{"a":[1.10]},"value":null}\n{"key":{"a":["2"]},"tip":3}',
  )
  const template = [
    '{{row.key.a[0]}}',
    '{{row.key.a[0]("text")}}',
    '{{row.tip("any", 0)}}',
    '{{row.key}}',
  ]
  t.strictSame(column(await preview(file, value(template)), 'value'), [
    '[1.10,"1.10",0,{"a":[1.10]}]',
    '["2","2",3,{"a":["2"]}]',
  ])
})

t.test('lines keep their keys and tombstones', async (t) => {
  const file = fileOf('lines.txt', 'a|one\nb|null\n')
  const records = await preview(file, '--key-separator=|', '--null-marker=null', value('<{{row}}>'))
  t.strictSame(column(records, 'key'), ['a', 'b'])
  t.strictSame(column(records, 'value'), ['<one>', null])
})

t.test('every lap has new values, and the same attributes for a key', async (t) => {
  const template = value({ floor: '{{row.floor}}', id: '{{string.uuid}}', n: '{{counter}}' })
  await samsa('import', 'laps', devices, template, '--key-field=device', '--loop', '--num=5')
  const values = (await stored('laps', 'value')).map((text) => JSON.parse(text as string))
  t.strictSame(await stored('laps', 'key'), ['d1', 'd2', 'd1', 'd2', 'd1'])
  t.strictSame(column(values, 'floor'), ['01', '', '01', '', '01'])
  t.strictSame(column(values, 'n'), [1, 2, 3, 4, 5])
  t.equal(new Set(column(values, 'id')).size, 5)
})

t.test('a paced row is converted when it is due', async (t) => {
  const args = ['--timestamp-field=at', '--speed=20', '--loop', '--num=4']
  await samsa('import', 'paced', devices, value({ at: '{{now("ms")}}' }), ...args)
  const { records } = await samsa('records', 'paced')
  t.equal(records[3].timestampMs - records[0].timestampMs, 150)
  // The wall clock is rounded separately from the schedule.
  for (const { value, timestampMs } of records) t.ok(JSON.parse(value).at >= timestampMs - 2)
})

t.test('the key field is one of the new value, or else a column', async (t) => {
  const records = await preview(devices, value({ device: 'x{{counter}}' }), '--key-field=device')
  t.strictSame(column(records, 'key'), ['x1', 'x2'])
  const deletes = await preview(devices, record({ value: null }), '--key-field=device')
  t.strictSame(column(deletes, 'key'), ['d1', 'd2'])
})

t.test('the key field identifies the header row', async (t) => {
  const args = [fileOf('names.csv', 'ab,cd\nef,gh\n'), value('{{row.cd}}'), '--key-field=ab']
  t.strictSame((await samsa('import', 'names', ...args)).warnings, [])
})

t.test('a record template sets all parts of a record', async (t) => {
  const template = record({
    key: '{{row.device}}',
    value: null,
    headers: { n: '{{counter}}', raw: { base64: 'AP8=' } },
    partition: '{{counter}}',
    timestamp: '{{row.at}}',
  })
  t.strictSame((await preview(devices, template))[1], {
    key: 'd2',
    value: null,
    headers: [
      { name: 'n', value: '2' },
      { name: 'raw', value: { base64: 'AP8=' } },
    ],
    timestampMs: Date.UTC(2020, 6, 1, 10, 0, 1),
  })
  await samsa('import', 'parts', devices, template)
  t.strictSame(await stored('parts', 'partition'), [1, 2])
})

t.test('subjects serialize the output of a template', async (t) => {
  const template = { name: '{{row.device}}', floor: '{{row.floor("number")}}' }
  const subjects = ['--value-subject=device', '--key-subject=text']
  for (const [topic, ...args] of [['plain'], ['rated', '--rate=1000']]) {
    await samsa(
      'import',
      topic!,
      devices,
      record({ key: 'k', value: template }),
      ...subjects,
      ...args,
    )
    const [first] = (await samsa('records', topic!)).records
    t.match(first, { decodedKey: /k/, decodedValue: { name: 'd1', floor: 1 } })
  }
  const texts = await preview(devices, value('{{row.device}}'), '--value-subject=text')
  t.strictSame(column(texts, 'value'), ['"d1"', '"d2"'])
})

t.test('generate writes whole records only with --record-template', async (t) => {
  const generated = async (...args: string[]) =>
    (await samsa('generate', 'generated', '--num=1', '--dry-run', ...args)).records[0]
  const template = { key: '{{counter}}', value: 'text', headers: { a: 'b' } }
  t.match(await generated(value(template)), { key: null, value: /^\{"key":1,/ })
  t.strictSame(await generated(record(template)), {
    key: '1',
    value: 'text',
    headers: [{ name: 'a', value: 'b' }],
    timestampMs: null,
  })
  t.equal((await generated(record({ key: 'a' }))).value, null)
  const schema = ['--value-subject=device', '--key-subject=text']
  t.match(await generated(record({ key: 'a' }), ...schema), { key: '"a"', value: /"name":/ })
  t.match(await generated(record({ value: { name: 'n' } }), ...schema, '--key-field=name'), {
    key: '"n"',
    value: /"name":"n","floor":/,
  })
  const unframed = [`--schema=${fileOf('device.avsc', DEVICE)}`, '--skip-schemas']
  await samsa('generate', 'deletes', '--num=2', record({ key: 'a', value: null }), ...unframed)
  t.strictSame(await stored('deletes', 'value'), [null, null])
  await t.rejects(generated(value('{{row.a}}')), /generated records have no rows/)
})

t.test('a table replaces the texts of a column', async (t) => {
  const file = fileOf('coded.csv', 'sex,pulse\nMale,70\nFemale,N/A\n')
  const template = [
    '{{row.sex({"Male": 1, "Female": 0})}}',
    '{{row("pulse", {"N/A": null}, "number")}}',
  ]
  t.strictSame(column(await preview(file, value(template)), 'value'), ['[1,70]', '[0,null]'])
  await t.rejects(
    preview(file, value('{{row.sex({"Male": 1})}}')),
    /line 3: .* in the table .* is "Female"/,
  )
  await t.rejects(
    preview(file, value('{{row.pulse("number")}}')),
    /table such as \{"N\/A": null\} before the type/,
  )
})

t.test('an invalid template, cell or combination writes nothing', async (t) => {
  const rare =
    '{{helpers.weightedArrayElement([{"weight":1e9,"value":1},{"weight":1,"value":"{{row.x}}"}])}}'
  const cases: [RegExp, ...string[]][] = [
    [/line 2: the event has no field x; its fields: device, floor, at/, value(rare)],
    [/line 2: the event.device must be a number, but is "d1"/, value('{{row.device("number")}}')],
    [/line 2: the event.floor must be true, false, /, value('{{row.floor("boolean")}}')],
    [/reads the field flor, but no row has it/, value('{{row.flor("number", 0)}}')],
    [/type is one of "any", "text"/, value('{{row.floor("int")}}')],
    [/type is one of/, value('{{row(1)}}')],
    [/To read a column, write \{\{row.floor\}\}/, value('{{floor}}')],
    [/type is one of/, value('{{row.floor("text", 1, 2)}}')],
    [/\{\{row\("NAME"\)\}\} for a name with spaces/, value('{{row.Unit price}}')],
    [/record template has an unknown field id; valid fields: partition/, record({ id: 1 })],
    [/record template must be an object/, record([])],
    [/line 2: the event.partition must be an integer/, record({ partition: '{{row.device}}' })],
    [/the key field set the key/, record({ key: 1 }), '--key-field=device'],
    [/--speed reads the times before/, record({ timestamp: '{{row.at}}' }), '--speed=1'],
    [/--template cannot be used with --record-template/, value([]), record({})],
    [/--resume cannot be used with a template/, value([]), '--resume=1'],
    [/--rows records cannot be used/, value([]), '--rows=records'],
  ]
  for (const [error, ...args] of cases) {
    await t.rejects(samsa('import', 'invalid', devices, ...args), error)
  }
  await t.rejects(samsa('import', 'invalid', '-', '--template=-'), /cannot both be stdin/)
  const seconds = [fileOf('seconds.csv', 'a,at\nx,1593597600'), '--timestamp-field=at']
  const failure = await samsa('import', 'invalid', ...seconds, value('a@b')).catch((error) => error)
  t.match(failure.message, /--template '"a@b"'/, 'the advice repeats the template')
  await t.rejects(samsa('records', 'invalid'), /there is no topic invalid/)
})

t.test('seeds have both templates, for files and for generated records', async (t) => {
  fileOf('keyed.json', '{"key": "{{row.device}}", "value": {"name": "n", "floor": 1}}')
  const yaml = `topics:
  seeded-rows:
    file: devices.csv
    keyField: device
    template: { floor: '{{row.floor("number")}}', exact: 1.10 }
  seeded-records: { file: devices.csv, recordTemplate: keyed.json, valueSchema: device }
  seeded-deletes:
    keySchema: text
    generate: { count: 2, recordTemplate: { key: 'k{{counter}}', value: null } }
`
  await broker.seed(fileOf('seed.yaml', yaml))
  t.strictSame(await stored('seeded-rows', 'value'), [
    '{"floor":1,"exact":1.10}',
    '{"floor":null,"exact":1.10}',
  ])
  t.strictSame(await stored('seeded-records', 'key'), ['d1', 'd2'])
  t.match((await stored('seeded-records', 'decodedValue'))[0], { name: 'n', floor: 1 })
  t.strictSame(await stored('seeded-deletes', 'value'), [null, null])

  const seeded = (topic: TopicSeed) => broker.seed({ topics: { bad: topic } })
  await t.rejects(seeded({ template: {} }), /topics.bad.template requires a file/)
  await t.rejects(seeded({ file: devices, template: {}, rows: 'records' }), /only to events/)
  await t.rejects(seeded({ file: devices, template: {}, recordTemplate: {} }), /cannot be used/)
  await t.rejects(seeded({ file: devices, template: ['{{row.x}}'] }), /devices.csv: line 2: /)
  await t.rejects(seeded({ file: devices, template: ['{{nope}}'] }), /devices.csv: .*nope/)
})

t.test('a running broker converts the rows in a worker, with the same result', async (t) => {
  const template = { id: '{{string.uuid}}', floor: '{{row.floor}}' }
  const seed = { topics: { threaded: { file: devices, template } } }
  await Promise.all([nextWorkerJob('generate-seed'), broker.seed(seed)])
  await using started = await startBroker({ profile: 'fast', seed })
  const expected = (await started.topic('threaded').records()).map(({ value }) => value)
  t.equal(expected.length, 2)
  t.strictSame(await stored('threaded', 'value'), expected)
})

t.test('a changed template is an edit of the seed', async (t) => {
  const topics: TopicSeed[] = [
    { file: devices },
    { file: devices, template: { key: 1 } },
    { file: devices, template: { key: 2 } },
    { file: devices, recordTemplate: { key: 2 } },
    { generate: { count: 1, template: { key: 2 } } },
    { generate: { count: 1, recordTemplate: { key: 2 } } },
  ]
  const seeds = await Promise.all(topics.map((a) => loadSeed({ topics: { a } })))
  const digests = seeds.map((seed) => new DeclaredState([seed]).topics.get('a')!.digest)
  t.equal(new Set(digests).size, topics.length)
})
