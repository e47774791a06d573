import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { BinaryWriter } from '../../../../../src/tools/schema-registry/avro/binary-writer.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const FIRST_MS = 1_593_597_600_000
/** The third event is late. */
const EVENTS = [0, 4000, 1000, 10_000].map((ms, id) => ({ id, at: FIRST_MS + ms }))
const AVRO = JSON.stringify({
  type: 'record',
  name: 'Ride',
  fields: [
    { name: 'id', type: 'int' },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-millis' } },
  ],
})
const schemas = {
  avro: { versions: [{ schema: AVRO }] },
  json: { versions: [{ schemaType: 'JSON', schema: '{"type":"object"}' }] },
  protobuf: {
    versions: [
      {
        schemaType: 'PROTOBUF',
        schema:
          'syntax = "proto3"; message A {} message Ride { optional int32 id = 1; int64 at = 2; }',
      },
    ],
  },
} as const
const broker = await startBroker({ schemaRegistry: true, seed: { schemas } })
t.teardown(() => broker.close())
const directory = temporaryDirectory(t)

async function samsa(command: string, ...args: string[]) {
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const quiet = { printStderr: () => {} }
  const [json] = await runCommand(command, [...args, '--json'], environment, undefined, quiet)
  return JSON.parse(json!)
}

function fileOf(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content)
  return join(directory, name)
}

function avroFile(): Buffer {
  const [file, block, sync] = [new BinaryWriter(), new BinaryWriter(), Buffer.alloc(16)]
  for (const { id, at } of EVENTS) for (const number of [id, at]) block.long(number)
  file.fixed(Buffer.from('Obj\x01'))
  file.long(1)
  for (const text of ['avro.schema', AVRO]) file.string(text)
  file.long(0)
  file.fixed(sync)
  file.long(EVENTS.length)
  file.sized(block.bytes)
  file.fixed(sync)
  return file.bytes
}

/** Returns each record's id, and the distance of its timestamp and of its field from the first timestamp. */
async function timesIn(topic: string): Promise<number[][]> {
  const { records } = await samsa('records', topic)
  const startMs = records[0].timestampMs
  return records.map((record: { value: string; decodedValue?: string; timestampMs: number }) => {
    const value = record.decodedValue ?? record.value
    const { id, at } = typeof value === 'string' ? JSON.parse(value) : value
    return [Number(id), record.timestampMs - startMs, Number(at) - startMs]
  })
}

const lines = EVENTS.map((event) => JSON.stringify(event)).join('\n')
const jsonLines = fileOf('rides.jsonl', lines)
const csv = fileOf('rides.csv', ['id,at', ...EVENTS.map(({ id, at }) => `${id},${at}`)].join('\n'))
const avro = fileOf('rides.avro', avroFile())
const REPLAY = ['--speed=200', '--shift-field=at', '--loop', '--num=6']
/** A lap takes 10 s and the average gap of 3.3 s. */
const REPLAYED = [0, 20, 5, 50, 67, 87].map((ms, index) => [index % 4, ms, ms])

for (const [topic, ...args] of [
  ['jsonl', jsonLines],
  ['array', fileOf('rides.json', JSON.stringify(EVENTS, null, 2))],
  ['lines', jsonLines, '--format=lines'],
  ['gzip', fileOf('rides.jsonl.gz', gzipSync(lines))],
  ['csv', csv],
  ['csv-avro', csv, '--value-subject=avro'],
  ['avro-file', avro],
  ['avro-json', avro, '--skip-schemas'],
] as const) {
  t.test(`a replay of ${topic} keeps the order and the gaps`, async (t) => {
    const beforeMs = Date.now()
    const result = await samsa('import', topic, ...args, '--timestamp-field=at', ...REPLAY)
    t.equal(result.imported, 6)
    t.strictSame(await timesIn(topic), REPLAYED)
    t.ok((await broker.topic(topic).records())[0]!.timestampMs >= beforeMs)
  })
}

for (const subject of Object.keys(schemas)) {
  t.test(`the fields of an export with ${subject} are shifted`, async (t) => {
    const message = subject === 'protobuf' ? ['--value-message=Ride'] : []
    const [topic, file] = [`old-${subject}`, join(directory, 'export.jsonl')]
    await samsa('topics', 'create', topic, '--set=retention.ms=-1')
    const options = ['--timestamp-field=at', `--value-subject=${subject}`, ...message]
    await samsa('import', topic, jsonLines, ...options)
    await samsa('export', topic, file)
    await samsa('import', `new-${subject}`, file, ...REPLAY)
    t.strictSame(await timesIn(`new-${subject}`), REPLAYED)
  })
}

t.test('expired timestamps at a rate are refused, and the advice replaces them', async (t) => {
  const topic = await broker.createTopic('expired', { configs: { 'retention.ms': 604_800_000 } })
  const args = ['expired', csv, '--timestamp-field=at', '--rate=1000']
  await t.rejects(samsa('import', ...args), { message: /retention.*--shift-field/s })
  t.equal(await topic.count(), 0)
  t.strictSame(await samsa('import', ...args, '--shift-field=at'), { imported: 4, warnings: [] })
})

t.test('a dry run shows the new times, and waits for nothing', async (t) => {
  const args = ['--timestamp-field=at', '--speed=0.001', '--shift-field=at', '--dry-run']
  const { records, warnings } = await samsa('import', 'dry', avro, ...args)
  t.match(warnings.join(), /^1 of 4 records \(25%\) are older than an earlier one/)
  t.equal(records[3].timestampMs - records[0].timestampMs, 10_000_000)
  t.equal(JSON.parse(records[3].value).at, records[3].timestampMs)
})

const reversed = fileOf('reversed.jsonl', lines.split('\n').reverse().join('\n'))
const SORTED = [0, 2, 1, 3, 0, 2].map((id, i) => [id, ...Array(2).fill([0, 5, 20, 50, 67, 72][i])])

t.test('late records cause a warning with their share', async (t) => {
  const { warnings } = await samsa('import', 'late', reversed, '--timestamp-field=at', '--speed=1')
  t.match(warnings.join(), /^3 of 4 records \(75%\) are older .* add --sort-by-time$/)
})

for (const [topic, ...args] of [
  ['sorted-jsonl', reversed],
  ['sorted-csv-avro', csv, '--value-subject=avro'],
  ['sorted-container', avro],
  [
    'sorted-template',
    avro,
    '--template={"id":"{{row.id}}","at":"{{row.at}}"}',
    '--value-subject=avro',
  ],
]) {
  t.test(`--sort-by-time replays in time order: ${topic}`, async (t) => {
    const options = ['--timestamp-field=at', '--sort-by-time', ...REPLAY]
    t.strictSame((await samsa('import', topic!, ...args, ...options)).warnings, [])
    t.strictSame(await timesIn(topic!), SORTED)
  })
}

t.test('--date-order reads and shifts dates whose year is last', async (t) => {
  const file = fileOf('sales.csv', 'at,paid\n12/1/2010 8:26Z,11.30.10 8:26Z\n12/13/2010 8:28Z,')
  const dryRun = (...args: string[]) => samsa('import', 'sales', ...args, '--dry-run')
  const events = [file, '--timestamp-field=at']
  await t.rejects(dryRun(...events), /line 2: .*needs the order of day and month/)
  await t.rejects(
    dryRun(...events, '--date-order=day-first'),
    /line 3: .*is no day-first date.*--date-order month-first$/,
  )
  await t.rejects(dryRun(file, '--date-order=day-first'), /requires a timestamp field/)
  const shift = ['--speed=1', '--shift-field=at', '--shift-field=paid']
  const { records } = await dryRun(...events, '--date-order=month-first', ...shift)
  t.equal(records[1].timestampMs - records[0].timestampMs, (12 * 24 * 60 + 2) * 60_000)
  const { at, paid } = JSON.parse(records[0].value)
  t.equal(Date.parse(at), records[0].timestampMs - (records[0].timestampMs % 60_000))
  t.match(paid, /^\d\d\.\d\d\.\d\d /)
  t.equal(Date.parse(paid.replaceAll('.', '/')), Date.parse(at) - 86_400_000)
  for (const rows of [
    fileOf('dated.csv', 'key,timestamp\na,13-1-99 8:26Z'),
    fileOf('dated.jsonl', '{"key":"a","timestamp":"13.01.1999 08:26Z"}'),
  ]) {
    await t.rejects(dryRun(rows), /needs the order.*--date-order day-first$/)
    const { records } = await dryRun(rows, '--date-order=day-first')
    t.equal(records[0].timestampMs, Date.UTC(1999, 0, 13, 8, 26))
  }
  await t.rejects(dryRun(fileOf('no.csv', 'key,timestamp\na,13/13/2010')), /no date since 1970/)
})

t.test(
  'a loop repeats a file that is too large to retain, and ends for an empty one',
  async (t) => {
    const large = fileOf('large.txt', `${'a'.repeat(600_000)}\n${'b'.repeat(600_000)}\n`)
    await samsa('import', 'large', large, '--format=lines', '--loop', '--num=5')
    const records = await broker.topic('large').records()
    t.equal(records.map(({ value }) => value![0]).join(''), 'ababa')
    t.equal((await samsa('import', 'empty', fileOf('empty.jsonl', ''), '--loop')).imported, 0)
  },
)

t.test('invalid options and fields write nothing', async (t) => {
  const cases = {
    '--sort-by-time': /the event has no timestamp to sort by/,
    '--rate=0': /--rate 0: expected a positive number/,
    '--speed=fast': /--speed fast: expected a positive number/,
    '--rate=1 --speed=1': /--rate cannot be used with --speed/,
    '--shift-field=at': /--shift-field requires --speed or --rate/,
    '--loop --resume=4': /--resume cannot be used with --loop/,
    '--speed=1': /add --timestamp-field FIELD, or use --rate/,
    '--rate=1 --shift-field=att': /no value has the field att/,
    '--rate=1 --shift-field=id': /line 2: the event\.id is "0", which cannot be shifted/,
  }
  for (const [args, message] of Object.entries(cases)) {
    await t.rejects(samsa('import', 'invalid', csv, ...args.split(' ')), message, args)
  }
  await t.rejects(samsa('topics', 'describe', 'invalid'), /invalid/)
})

t.test('a stall of more than a second causes one warning', async (t) => {
  const stderr: string[] = []
  const host = { printStderr: (line: string) => void stderr.push(line) }
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  broker.faults.add({ kind: 'delay', api: 'Produce', ms: 1500, times: 1 })
  const args = ['stalled', '--template="{{counter}}"', '--rate=50', '--num=4', '--random-seed=7']
  await runCommand('generate', args, environment, () => {}, host)
  assertMatch(t, stderr, [
    'samsa: generating values from the template; random seed: 7',
    /^samsa: warning: The write is more than .* behind --rate 50, because/,
  ])
  t.equal(await broker.topic('stalled').count(), 4)
})

t.test('a suggested command repeats the options of the import', async (t) => {
  const file = fileOf('untitled.csv', '1,2\n3,4\n')
  const repeated =
    '--key-subject protobuf --key-version 1 --key-message A --num 1 --rate 2 --value-subject avro --shift-field a --shift-field b --dry-run --loop --partition-by-key'
  await t.rejects(
    samsa(
      'import',
      'untitled',
      file,
      ...repeated
        .split(/ (?=--)/)
        .reverse()
        .flatMap((each) => each.split(' ')),
    ),
    new RegExp(`${repeated.replace('a --shift-field b', 'b --shift-field a')} --json `),
  )
})
