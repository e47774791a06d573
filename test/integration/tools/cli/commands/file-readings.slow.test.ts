import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { Progress } from '../../../../../src/tools/cli/terminal/progress.ts'
import type {
  CheckedFile,
  UnclearFile,
} from '../../../../../src/tools/console/topics/import-route.ts'
import { WITHOUT_NOTES } from '../../../../support/stderr.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const broker = await startBroker({ controlPort: 0, config: { 'log.retention.ms': '-1' } })
t.teardown(() => broker.close())
const directory = temporaryDirectory(t)
let topics = 0

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content)
  return join(directory, name)
}

async function samsa(name: string, ...args: string[]) {
  const words = [...args, '--json', '--bootstrap', broker.bootstrapServers]
  const [json] = await runCommand(name, words, {}, undefined, WITHOUT_NOTES)
  return JSON.parse(json!)
}

const failure = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'no error',
    ({ message }) => message,
  )

/** Returns `KEY VALUE` for each record, and the timestamp if it is from the file. */
async function stored(topic: string): Promise<string[]> {
  const records = await broker.topic(topic).records()
  return records.map(
    ({ key, value, timestampMs }) =>
      `${key} ${value}${timestampMs < 1.6e12 ? ` @${timestampMs}` : ''}`,
  )
}

/** Runs each suggested command on a new topic, and returns its first record. */
async function follow(message: string): Promise<string[]> {
  const found: string[] = []
  for (const [, command] of message.matchAll(/run: samsa import \S+ (.*)/g)) {
    const words = command!.match(/(?:'[^']*'|\S)+/g)!.map((word) => word.replaceAll("'", ''))
    const topic = `t${topics++}`
    await runCommand('import', [topic, ...words], {}, undefined, WITHOUT_NOTES)
    found.push((await stored(topic))[0]!)
  }
  return found
}

async function sendToConsole<Result>(topic: string, path: string, body: object): Promise<Result> {
  const response = await fetch(`${broker.controlUrl}/console/api/topics/${topic}/import-file`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: path, base64: readFileSync(path, 'base64'), ...body }),
  })
  return response.json() as Promise<Result>
}

t.test('a clear file loads in the same way in an import, a seed and the console', async (t) => {
  const cases: [name: string, content: string | Buffer, ...records: string[]][] = [
    ['plain.txt', 'all streams\r\n\r\n lead to Kafka ', 'null all streams', 'null  lead to Kafka '],
    ['keyed.json', '7|{"n": 1.50}\n8|{"s":"|"}\n', '7 {"n": 1.50}', '8 {"s":"|"}'],
    ['json-keys.txt', '{"id":1}:{"n":2}', '{"id":1} {"n":2}'],
    ['years.csv', 'land,2023,2024\nDE,2010,5', 'null {"land":"DE","2023":"2010","2024":"5"}'],
    ['inches.csv', 'id,name\n1,9" nail', 'null {"id":"1","name":"9\\" nail"}'],
    ['packed.csv.gz', gzipSync('key;value\na;1,5'), 'a 1,5'],
    ['indented.json', '{\n "a": "}"\n}\n{\n "a": 1.0\n}', 'null {"a":"}"}', 'null {"a":1.0}'],
    [
      'export.jsonl',
      '{"value":"v","timestamp":1500000000,"partitionCount":1}',
      'null v @1500000000',
    ],
  ]
  for (const [name, content, ...records] of cases) {
    const [topic, path] = [name.split('.')[0]!, file(name, content)]
    t.strictSame((await samsa('import', topic, path)).warnings, [], name)
    await broker.seed(path)
    await sendToConsole(topic, path, {})
    t.strictSame(await stored(topic), [...records, ...records, ...records], name)
  }
})

t.test('an unclear file stops an import, and each suggestion works', async (t) => {
  const cases: [name: string, content: string, ...firstRecords: string[]][] = [
    ['x.txt', 'a:one two\nb:three', 'a one two', 'null a:one two'],
    ['x.txt', 'a|1\nb|2\nc', 'null a|1'],
    ['x.dat', '1::a|b\n2::c|d|e', '1 a|b', '1::a b', 'null 1::a|b'],
    ['x.json', '{\n"in": [{"a":[{}]}]}', 'null {"a":[{}]}', 'null {"in":[{"a":[{}]}]}'],
    ['x.txt', '1-one\n2-two', '1 one', 'null 1-one'],
    ['x.txt', 'id\tn\n1\t2', 'null {"id":"1","n":"2"}', 'null id\tn', 'id n'],
    ['x.csv', 'a:one\nb:two', 'a one', 'null a:one', 'null {"a:one":"b:two"}'],
    [
      'x.csv',
      'a,b,1\nc,d,2',
      'null {"column1":"a","column2":"b","column3":"1"}',
      'null a,b,1',
      'null {"a":"c","b":"d","1":"2"}',
    ],
    ['x.csv', 'a;b, c\nx;1,5', 'null {"a":"x","b, c":"1,5"}', 'null {"a;b":"x;1","c":"5"}'],
    ['x.csv', 'topic,value\na/b,1', 'null {"topic":"a/b","value":"1"}', 'null 1'],
    [
      'x.csv',
      'timestamp,value\n20200115,1',
      `null 1 @${Number(new Date(2020, 0, 15))}`,
      'null 1 @20200115',
      'null {"timestamp":"20200115","value":"1"}',
    ],
    [
      'x.csv',
      'timestamp,value\n1500000000,1',
      'null 1 @1500000000000',
      'null 1 @1500000000',
      'null {"timestamp":"1500000000","value":"1"}',
    ],
    ['x.jsonl', '{"timestamp":5}', 'null {"timestamp":5}', 'null null @5'],
    ['x.jsonl', '{"a":1}\n{"a":', 'null {"a":1}'],
    ['x.avro', '{\n"type": "record", "fields": []}', 'null {"type":"record","fields":[]}'],
  ]
  await broker.createTopic('dry')
  for (const [name, content, ...expected] of cases) {
    const [topic, path] = [`t${topics++}`, file(name, content)]
    t.strictSame(await follow(await failure(samsa('import', 'refused', path))), expected, content)
    const advice = await failure(broker.seed({ topics: { refused: { file: path } } }))
    const [, added] = /add (.*) to the topic/.exec(advice)!
    await broker.seed({ topics: { [topic]: { file: path, ...JSON.parse(`{${added}}`) } } })
    t.equal((await stored(topic))[0], expected[0], `seed: ${content}`)
    const { readings } = await sendToConsole<UnclearFile>('dry', path, { dryRun: true })
    const { preview } = await sendToConsole<CheckedFile>('dry', path, {
      dryRun: true,
      options: readings[0]!.options,
    })
    t.equal(
      `${preview[0]!.key} ${preview[0]!.value}`,
      expected[0]!.split(' @')[0],
      `console: ${content}`,
    )
  }
  t.strictSame(await stored('dry'), [])
})

t.test('small milliseconds in a record without a key load', async (t) => {
  const path = file('month.jsonl', '{"value":"v","timestamp":2592000000}')
  await samsa('import', 'month', path)
  await broker.seed(path)
  t.strictSame(await stored('month'), ['null v @2592000000', 'null v @2592000000'])
})

t.test('the digits of a date are neither milliseconds nor days', async (t) => {
  const path = file('x.csv', 'day,minute\n20200115,202001151000')
  const message = await failure(samsa('import', 'refused', path, '--timestamp-field=minute'))
  t.strictSame(
    (await follow(message)).map((each) => Number(each.split('@')[1])),
    [Number(new Date(2020, 0, 15, 10)), 202001151000],
  )
  const fields = [
    { name: 'day', type: { type: 'int', logicalType: 'date' } },
    { name: 'minute', type: 'long' },
  ]
  await broker.seed({
    schemas: { day: { versions: [{ schema: { type: 'record', name: 'R', fields } }] } },
  })
  await samsa('import', 'days', path, '--value-subject=day')
  t.equal(
    (await samsa('records', 'days')).records[0].decodedValue.day,
    Date.UTC(2020, 0, 15) / 86_400_000,
  )
  const withDay = (day: string) =>
    samsa('import', 'days', file('x.json', `{"day":${day},"minute":0}`), '--value-subject=day')
  const [, advised] = /after the year 9999.*such as (.*)/.exec(await failure(withDay('20200115')))!
  t.strictSame((await withDay(advised!)).warnings, [])
})

t.test('a dry run or a refused import creates no topic', async (t) => {
  t.strictSame(
    await samsa('import', 'refused', file('x.txt', '1,a'), '--columns=key,value', '--dry-run'),
    {
      imported: 0,
      count: 1,
      records: [{ key: '1', value: 'a', headers: [], timestampMs: null }],
      warnings: [],
    },
  )
  for (const [content, message] of [
    [`{"value":"${'x'.repeat(1_100_000)}"}`, /max.message.bytes/],
    ['{"value":1,"timestamp":"2999-01-01"}', /INVALID_TIMESTAMP/],
    [gzipSync('{"a":1}\n'.repeat(20_000)).subarray(0, -5), /cannot decompress the gzip file/],
    ['BZh91AY&SY', /compressed with bzip2/],
  ] as const) {
    t.match(await failure(samsa('import', 'refused', file('x', content))), message)
  }
  t.notMatch(JSON.stringify(await samsa('topics')), /refused/)
})

t.test('a slice of a topic is a seed with its schemas', async (t) => {
  const schema = { type: 'record', name: 'R', fields: [{ name: 'n', type: 'int' }] }
  const records = Array.from({ length: 2500 }, (_, n) => ({ key: `k${n}`, value: { n } }))
  await broker.seed({
    schemas: { n: { versions: [{ schema }] } },
    topics: { json: { records }, avro: { records, valueSchema: 'n' } },
  })
  const path = join(directory, 'slice.jsonl')
  for (const [count, topic, ...options] of [
    [2498, 'json', '--from=2'],
    [3, 'json', '--max=3'],
    [1, 'json', '--key=k2400'],
    [99, 'json', '--filter=n>2400'],
    [2, 'avro', '--filter=n<2490', '--last=2'],
  ] as const) {
    t.equal((await samsa('export', topic, path, ...options)).exported, count)
  }
  await t.rejects(samsa('export', 'json', path, '--filter=n>cheap'), { message: /cannot compare/ })
  t.equal((await samsa('import', 'dry', path, '--dry-run')).records[0].value, '{"n":2488}')
  const typed = await samsa(
    'import',
    'dry',
    file('x.csv', 'n\n7'),
    '--value-subject=n',
    '--dry-run',
  )
  t.equal(typed.records[0].value, '{"n":7}')
  await using copy = await startBroker({ seed: path })
  const [output] = await runCommand(
    'records',
    ['slice', '--json', '--bootstrap', copy.bootstrapServers],
    {},
  )
  t.strictSame(output!.match(/\{"n":\d+\}/g), ['{"n":2488}', '{"n":2489}'])
})

t.test('the last progress line in a log is complete', async (t) => {
  const lines: string[] = []
  let now = 0
  const progress = new Progress({ monotonicMs: () => now }, false, (line) => lines.push(line))
  now = 1000
  progress.update('1 of 2')
  progress.update('2 of 2')
  progress.finish('2 of 2')
  t.strictSame(lines, ['1 of 2\n', '2 of 2\n'])
})

t.test('the suggestions for a seed name its file and its broker', async (t) => {
  const control = broker.controlUrl!
  for (const [path, expected] of [
    [file('x.dat', '1|{}'), '1 {}'],
    [file('x.csv', '1,1\n2,3'), 'null {"column1":"1","column2":"1"}'],
  ] as const) {
    const message = await failure(runCommand('seed', [path, '--control', control], {}))
    // Without the address, a suggestion would connect to the default port.
    if (t.ok(message.includes(`--control ${control}`)))
      t.equal((await follow(message))[0], expected)
    const [, seed] = /use that seed: (.*)/.exec(await failure(broker.seed(path)))!
    await broker.seed(file('seed.json', seed!))
    t.ok((await stored('x')).includes(expected))
  }
})

t.test('the header of a single column is not taken for a title', async (t) => {
  const path = file('single.csv', 'value\nred;green\n1;2\n3;4')
  t.strictSame((await samsa('import', 'single', path)).warnings, [])
})
