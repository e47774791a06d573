import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { type Random, seededRandom } from '../../../../../src/env/random.ts'
import { type RunningBroker, type Seed, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { fileWriter, record, samsa } from '../../../../support/schema-registry/schema-commands.ts'

const file = fileWriter(t)
const START = { controlPort: 0 } as const

/** A value with its encoding, which the test computes itself. */
interface Sample {
  readonly value: unknown
  readonly payload: Buffer
}

interface Format {
  readonly file: string
  readonly message?: string
  /** The Protobuf message indexes that follow a schema id. */
  readonly indexes?: readonly number[]
  sample(name: string, count: number): Sample
}

const bytes = (...parts: readonly (number | string)[]): Buffer =>
  Buffer.concat(
    parts.map((part) => (typeof part === 'number' ? Buffer.of(part) : Buffer.from(part))),
  )
const sizeOf = (text: string): number => Buffer.byteLength(text)

file('shop/meta.proto', 'syntax = "proto3"; package shop; message Meta { string name = 1; }')
const EVENT_PROTO = file(
  'event.proto',
  `syntax = "proto3"; package shop; import "shop/meta.proto";
   message First { bool flag = 1; }
   message Event { Meta meta = 1; int32 count = 2; }`,
)
const EVENT_AVSC = file('event.avsc', record('Event', { count: 'int', name: 'string' }))

const FORMATS: Readonly<Record<string, Format>> = {
  protobuf: {
    file: EVENT_PROTO,
    message: 'Event',
    indexes: [2, 2],
    sample: (name, count) => ({
      value: { meta: { name }, count: count + 1 },
      payload: bytes(0x0a, sizeOf(name) + 2, 0x0a, sizeOf(name), name, 0x10, count + 1),
    }),
  },
  // With a count of 0, its data starts like a schema id.
  avro: {
    file: EVENT_AVSC,
    sample: (name, count) => ({
      value: { count, name },
      payload: bytes(2 * count, 2 * sizeOf(name), name),
    }),
  },
  json: {
    file: file('event.json', { properties: { name: { type: 'string' } }, required: ['name'] }),
    sample: (name) => ({ value: { name }, payload: bytes(JSON.stringify({ name })) }),
  },
  string: {
    file: file('name.avsc', '"string"'),
    sample: (name) => ({ value: name, payload: bytes(2 * sizeOf(name), name) }),
  },
}

const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value)

/** Runs a command as the test of a kit or of `samsa exec` does. */
const command = (broker: RunningBroker, name: string, ...args: string[]) =>
  runCommand(name, args, { SAMSA_CONTROL_URL: broker.controlUrl }, undefined, {
    notify: (notice) => t.fail(notice),
    printStderr: () => {},
  })

async function http(broker: RunningBroker, path: string, body?: object) {
  const response = await fetch(`${broker.controlUrl}${path}`, {
    method: body ? 'POST' : 'GET',
    headers: { 'content-type': 'application/json' },
    body: body ? JSON.stringify(body) : null,
  })
  const json = JSON.parse(await response.text())
  if (!response.ok) throw new Error(json.error.message)
  return json
}

const PAGE = '/console/api/topics/events'
const FIRST_PAGE = { at: { edge: 'oldest' }, direction: 'after' }

/** Reads all rows of partition 0. A page ends early if the start of the decoder has used up its time. */
async function rowsOfEvents(broker: RunningBroker, query: object = {}) {
  let page = await http(broker, `${PAGE}/messages`, { ...FIRST_PAGE, ...query })
  const rows = [...page.rows]
  while (page.after[0] < page.ends[0]) {
    const at = { offsets: page.after }
    page = await http(broker, `${PAGE}/messages`, { ...FIRST_PAGE, ...query, at })
    rows.push(...page.rows)
  }
  return rows
}

async function produceInConsole(broker: RunningBroker, json: string): Promise<void> {
  const { subject, message } = (await http(broker, `${PAGE}/schemas`)).value
  const owner = subject ? `/console/api/schemas/${subject}` : PAGE
  const { base64 } = await http(broker, `${owner}/serialize`, { json, part: 'value', message })
  await http(broker, `${PAGE}/records`, { records: [{ value: { base64 } }] })
}

const rowOf = (value: unknown): string => `${JSON.stringify({ key: null, value })}\n`

const WRITERS: Readonly<
  Record<string, (broker: RunningBroker, value: unknown) => Promise<unknown>>
> = {
  'the test API': (broker, value) => broker.topic('events').produce({ value: value as object }),
  'the test API with text': (broker, value) => broker.topic('events').produce(textOf(value)),
  'a kit': (broker, value) =>
    http(broker, '/topics/events/records', { records: [{ value: textOf(value) }] }),
  'a later seed': (broker, value) =>
    broker.seed({ topics: { events: { records: [{ value: textOf(value) }] } } }),
  "a seed's file": (broker, value) =>
    broker.seed({ topics: { events: { file: file('rows.jsonl', rowOf(value)) } } }),
  'a data file as a seed': (broker, value) =>
    command(broker, 'seed', file('events.jsonl', rowOf(value))),
  produce: (broker, value) => command(broker, 'produce', 'events', textOf(value)),
  'produce with blank lines': (broker, value) =>
    command(
      broker,
      'produce',
      'events',
      '--file',
      file('a.txt', `\n${JSON.stringify(value)}\n \n`),
    ),
  'import of records': (broker, value) =>
    command(broker, 'import', 'events', file('rows.jsonl', rowOf(value))),
  'import of events': (broker, value) =>
    command(broker, 'import', 'events', file('a.jsonl', `${JSON.stringify(value)}\n`)),
  'import of lines': (broker, value) =>
    command(broker, 'import', 'events', file('a.txt', `${textOf(value)}\n`), '--format', 'lines'),
  generate: (broker, value) =>
    command(
      broker,
      'generate',
      'events',
      '-n1',
      '--template',
      file('t.json', JSON.stringify(value)),
    ),
  "the console's Produce": (broker, value) => produceInConsole(broker, textOf(value)),
  "the console's Import": (broker, value) =>
    http(broker, `${PAGE}/import-file`, {
      name: 'a.jsonl',
      base64: Buffer.from(rowOf(value)).toString('base64'),
    }),
}

type Decoded = { readonly decodedValue?: unknown }
const decodedValues = (records: readonly Decoded[]) => records.map((each) => each.decodedValue)

const READERS: Readonly<Record<string, (broker: RunningBroker) => Promise<readonly unknown[]>>> = {
  'the test API': async (broker) => decodedValues(await broker.topic('events').records()),
  'a kit': async (broker) =>
    decodedValues((await http(broker, '/topics/events/records?decode=true')).records),
  records: async (broker) =>
    decodedValues(
      JSON.parse((await command(broker, 'records', 'events', '--json')).join('')).records,
    ),
  consume: async (broker) =>
    (await command(broker, 'consume', 'events', '--exit')).map((line) => JSON.parse(line)),
  'the console': async (broker) =>
    (await rowsOfEvents(broker)).map((row: { value: { decoded: { json: string } } }) =>
      JSON.parse(row.value.decoded.json),
    ),
}

const NAMES = [
  'Ada',
  '007',
  '12',
  'true',
  'größe ✓',
  'a b',
  'say "hi"',
  'back\\slash',
  '2026-01-15',
]
const pick = <T>(random: Random, items: readonly T[]): T => items[random.int(items.length)]!

function seedOf({ file, message }: Format, hasRegistry: boolean, first: unknown): Seed {
  const records = [{ value: first as object }]
  if (!hasRegistry) return { topics: { events: { valueSchema: { file, message }, records } } }
  return {
    schemas: { shop: { versions: [{ schema: file, id: 7 }] } },
    topics: { events: { valueSchema: { subject: 'shop', message }, records } },
  }
}

for (const [index, [name, format]] of Object.entries(FORMATS).entries()) {
  for (const hasRegistry of [false, true]) {
    t.test(
      `every entry point agrees on ${name} ${hasRegistry ? 'with' : 'without'} a registry`,
      async (t) => {
        const random = seededRandom(2 * index + Number(hasRegistry))
        const next = (): Sample => format.sample(pick(random, NAMES), pick(random, [0, 0, 1, 63]))
        const samples = [next()]
        await using broker = await startBroker({
          ...START,
          seed: seedOf(format, hasRegistry, samples[0]!.value),
        })
        const prefix = hasRegistry ? bytes(0, 0, 0, 0, 7, ...(format.indexes ?? [])) : bytes()
        const stored = async () =>
          (await broker.topic('events').records()).map((each) => each.valueBytes!.toString('hex'))
        const expected = () =>
          samples.map((each) => Buffer.concat([prefix, each.payload]).toString('hex'))
        for (const [writer, write] of Object.entries(WRITERS)) {
          samples.push(next())
          await write(broker, samples.at(-1)!.value)
          t.strictSame(await stored(), expected(), writer)
        }
        const backup = file('backup.jsonl', '')
        await command(broker, 'export', 'events', backup)
        await command(broker, 'import', 'events', backup)
        await command(broker, 'resend', 'events', '--to', 'events')
        samples.push(...samples, ...samples, ...samples)
        t.strictSame(await stored(), expected(), 'an export and a resend keep their bytes')
        const values = samples.map(({ value }) => value)
        for (const [reader, read] of Object.entries(READERS))
          t.strictSame(await read(broker), values, reader)
        t.equal(broker.topics().includes('_schemas'), hasRegistry)
      },
    )
  }
}

const PLAIN_EVENTS = { valueSchema: { file: EVENT_PROTO, message: 'Event' } }
const hexValues = async (broker: RunningBroker, topic: string) =>
  (await broker.topic(topic).records()).map((each) => each.valueBytes!.toString('hex'))

t.test('filters, generators, previews and replays use a schema file', async (t) => {
  const events = { ...PLAIN_EVENTS, keySchema: { file: FORMATS.string!.file }, keyField: 'count' }
  const seed = { topics: { events: { ...events, generate: { count: 3, template: { count: 5 } } } } }
  await using broker = await startBroker({ ...START, seed })
  await command(broker, 'produce', 'events', '{"count":6}', '--key', 'k')
  t.strictSame(
    await command(broker, 'consume', 'events', '-e', '--filter', 'count>5', '-f', '%k %s\\n'),
    ['"k" {"count":6}'],
  )
  const conditions = [{ place: 'json', name: 'count', operator: 'is', text: '5' }]
  t.equal((await rowsOfEvents(broker, { conditions })).length, 3)
  t.match(await http(broker, `${PAGE}/example`), { json: /"meta"/ })
  t.match((await command(broker, 'generate', 'events', '--dry-run')).join('\n'), /"meta"/)
  const schema = file(
    'at.avsc',
    record('At', { at: { type: 'long', logicalType: 'timestamp-millis' } }),
  )
  const rows = file('at.jsonl', '{"at":"2020-01-01T00:00:00Z"}\n')
  await command(
    broker,
    'import',
    'times',
    rows,
    '--value-schema',
    schema,
    '--rate',
    '100',
    '--shift-field',
    'at',
  )
  const [shifted] = await command(broker, 'consume', 'times', '-e', '--value-schema', schema)
  t.ok(JSON.parse(shifted!).at > Date.UTC(2026, 0))
})

t.test('options override the binding, and those for reading also write', async (t) => {
  const schemas = { other: { versions: [{ schema: '"int"' }] } }
  await using broker = await startBroker({
    ...START,
    seed: { schemas, topics: { events: PLAIN_EVENTS } },
  })
  const produce = (...args: string[]) => command(broker, 'produce', 'events', ...args)
  await produce('{"flag":true}', '--value-message', 'First')
  await produce('{"count":1}', '--value-schema', EVENT_PROTO)
  await produce('{"count":1,"name":""}', '--value-schema', EVENT_AVSC)
  await produce('a', '--value-schema', file('bytes.avsc', '"bytes"'))
  await produce('1', '--value-subject', 'other')
  await produce('a', '--skip-schemas')
  t.strictSame(await hexValues(broker, 'events'), [
    '0801',
    '1001',
    '0200',
    '0261',
    '000000000102',
    '61',
  ])
  t.strictSame(
    await command(broker, 'consume', 'events', '--until=1', '--value-message', 'First'),
    ['{"flag":true}'],
  )
  await t.rejects(produce('{}', '--value-version', '1'), /version requires a subject/)
  await t.rejects(
    produce('{}', '--value-schema', EVENT_AVSC, '--value-subject', 'a'),
    /cannot be used with/,
  )
  await t.rejects(produce('{}', '--proto-path', '.'), /--proto-path requires/)
  await t.rejects(produce('--file', file('a.txt', '\n{}\n\n{"x":1}\n')), /line 4/)
  await t.rejects(produce('{"x":1}'), /event\.proto.*--skip-schemas/)
  await t.rejects(
    broker.topic('events').produce({ value: { x: 1 } }),
    /does not match .*event\.proto/,
  )
})

t.test('a command refuses a topic whose subject is missing', async (t) => {
  await using broker = await startBroker({
    ...START,
    seed: { topics: { a: { valueSchema: 'b' } } },
  })
  await t.rejects(command(broker, 'produce', 'a', '1'), /project names the subject b/)
  await broker.seed({ schemas: { c: { versions: [{ schema: '"int"' }] } } })
  await t.rejects(command(broker, 'produce', 'a', '1'), /project names the subject b/)
  await command(broker, 'produce', 'a', '1', '--skip-schemas')
})

t.test('an invalid binding fails the seed, also without records', async (t) => {
  for (const [valueSchema, error] of [
    [{ file: EVENT_PROTO, message: 'Evnt' }, /valueSchema: .*no message Evnt; its messages are/],
    [{ file: EVENT_AVSC, message: 'Event' }, /requires Protobuf/],
    [{ file: 'none.proto' }, /valueSchema: none.proto: no such file/],
    [{ file: file('bad.proto', 'message {') }, /valueSchema: .*bad.proto/],
    [{ file: file('event.txt', '') }, /must end in .avsc/],
    [{ file: EVENT_PROTO, subject: 'a' }, /either subject.* or file/],
    [{ file: '' }, /valueSchema.file must be a string/],
    [EVENT_PROTO, /is a file.*\{ file: /],
  ] as const) {
    await t.rejects(startBroker({ seed: { topics: { events: { valueSchema } } } }), error)
  }
})

t.test('an export or a resend without any record of the schema is refused', async (t) => {
  const seed = {
    schemas: { 'pay-value': { versions: [{ schema: EVENT_AVSC }] } },
    topics: {
      pay: {},
      events: PLAIN_EVENTS,
      plain: { records: [{ value: '{"count":1}' }, { key: 'a', value: null }] },
    },
  }
  await using broker = await startBroker({ ...START, seed })
  const exported = file('plain.jsonl', '')
  await command(broker, 'export', 'plain', exported)
  const upload = { name: 'a.jsonl', base64: readFileSync(exported, 'base64') }
  for (const [topic, problem] of [
    ['pay', /No value has a schema id, but topic pay uses the schema of pay-value/],
    ['events', /No value matches .*event.proto/],
  ] as const) {
    await t.rejects(command(broker, 'import', topic, exported), problem)
    await t.rejects(command(broker, 'resend', 'plain', '--to', topic), problem)
    await t.rejects(broker.seed({ topics: { [topic]: { file: exported } } }), problem)
    await t.rejects(http(broker, `/console/api/topics/${topic}/import-file`, upload), problem)
    const confirm = { count: 2, to: topic }
    assertMatch(t, await http(broker, '/console/api/topics/plain/resend', { confirm }), {
      warnings: [problem],
    })
    t.equal(await broker.topic(topic).count(), 0)
    await command(broker, 'import', topic, exported, '--skip-schemas')
    await command(broker, 'resend', 'plain', '--to', topic, '--skip-schemas')
    t.equal(await broker.topic(topic).count(), 4)
  }
  await command(broker, 'import', 'events', exported, '--value-schema', EVENT_PROTO)
  await broker.seed({ topics: { events: { ...PLAIN_EVENTS, file: exported } } })
  const serialized = (await broker.topic('events').records()).filter((each) => each.decodedValue)
  t.strictSame(decodedValues(serialized), [{ count: 1 }, { count: 1 }])

  await broker.topic('pay').produce({ value: { count: 1, name: 'a' } })
  const backup = file('mixed.jsonl', '')
  await command(broker, 'export', 'pay', backup)
  await command(broker, 'import', 'pay', backup)
  await command(broker, 'resend', 'pay', '--to', 'pay')
  t.equal(await broker.topic('pay').count(), 20, 'one valid record is enough')
  await broker.seed({ topics: { bare: { valueSchema: { file: EVENT_AVSC } } } })
  await t.rejects(command(broker, 'import', 'bare', backup), /without a schema id/)
})

const LONG_AVSC = file('long.avsc', '"long"')
/** Each topic's stored keys and values are valid UTF-8. */
const TEXT_LIKE = {
  long: { keySchema: { file: LONG_AVSC }, records: [{ key: 25, value: 'a' }] },
  text: { valueSchema: { file: FORMATS.string!.file }, records: [{ value: 'hello' }] },
  events: { ...PLAIN_EVENTS, records: [{ value: { count: 2 } }] },
}
const hexRecords = async (broker: RunningBroker, topic: string) =>
  (await broker.topic(topic).records()).map(({ keyBytes, valueBytes }) =>
    [keyBytes, valueBytes].map((each) => each?.toString('hex')).join(),
  )
const jsonLines = (...rows: object[]): string =>
  file('rows.jsonl', rows.map((row) => `${JSON.stringify(row)}\n`).join(''))

t.test('every dump of stored records keeps its bytes', async (t) => {
  await using broker = await startBroker({ ...START, seed: { topics: TEXT_LIKE } })
  for (const [topic, { records: _, ...binding }] of Object.entries(TEXT_LIKE)) {
    const [{ key, value }] = JSON.parse(
      (await command(broker, 'records', topic, '--json'))[0]!,
    ).records
    const [exported] = await command(broker, 'export', topic)
    const dumps = {
      records: await command(broker, 'records', topic, '--json'),
      consume: await command(broker, 'consume', topic, '-e', '--json'),
      kcat: [
        JSON.stringify({
          topic,
          partition: 0,
          offset: 0,
          tstype: 'create',
          ts: 1e12,
          key,
          payload: value,
        }),
      ],
      rpk: [JSON.stringify({ topic, key, value, timestamp: 1e12, partition: 0, offset: 0 })],
      tail: [exported!.replace(',"partitionCount":1', '')],
    }
    const expected = await hexRecords(broker, topic)
    for (const [name, lines] of Object.entries(dumps)) {
      const path = file(`${topic}.jsonl`, `${lines.join('\n')}\n`)
      if (topic === 'long' && name !== 'records' && name !== 'consume') {
        const problem = /both as stored bytes and as text/
        await t.rejects(command(broker, 'import', topic, path), problem)
        await t.rejects(command(broker, 'seed', path), problem)
        await command(broker, 'import', topic, path, '--skip-schemas')
        expected.push(expected[0]!)
        t.strictSame(await hexRecords(broker, topic), expected, `${topic} from ${name}`)
        continue
      }
      const [result] = await command(broker, 'import', topic, path, '--json')
      t.strictSame(JSON.parse(result!).warnings, [], 'no false alarm about schema ids')
      await command(broker, 'seed', path)
      await broker.seed({ topics: { [topic]: { ...binding, file: path } } })
      const upload = { name: 'a.jsonl', base64: readFileSync(path, 'base64') }
      await http(broker, `/console/api/topics/${topic}/import-file`, upload)
      expected.push(...Array(4).fill(expected[0]))
      t.strictSame(await hexRecords(broker, topic), expected, `${topic} from ${name}`)
    }
  }
})

t.test('a handwritten file is serialized, and one with two readings is refused', async (t) => {
  await using broker = await startBroker({ ...START, seed: { topics: TEXT_LIKE } })
  const row = (key: unknown) => ({ partition: 0, key, value: 'a', timestamp: 1e12 })
  for (const rows of [
    [row(2)],
    [row('26'), row(null)],
    [{ key: '2', partition: 0, value: 'a', timestamp: 1e12 }],
  ])
    await command(broker, 'import', 'long', jsonLines(...rows))
  const written = ['32,61', '04,61', '34,61', ',61', '04,61']
  t.strictSame(await hexRecords(broker, 'long'), written)

  const mixed = jsonLines(row('2'), row('26'))
  const problem = /some of its keys are already serialized with .*long.avsc/
  await t.rejects(command(broker, 'import', 'long', mixed), problem)
  await t.rejects(broker.seed({ topics: { long: { file: mixed } } }), problem)
  const backup = file('backup.jsonl', '')
  await command(broker, 'export', 'long', backup, '--num', '1')
  await t.rejects(
    command(broker, 'import', 'long', backup, '--key-schema', LONG_AVSC),
    /and its keys are already serialized.*do not name a key schema/,
  )
  t.strictSame(await hexRecords(broker, 'long'), written)

  const topics = { json: { valueSchema: { file: FORMATS.json!.file } } }
  await broker.seed({ topics })
  const rows = jsonLines({ ...row(null), value: { name: 'a' } }, { ...row(null), value: {} })
  await t.rejects(command(broker, 'import', 'json', rows), /line 2/)
})

t.test('text that is valid Avro or Protobuf by accident is not stored unserialized', async (t) => {
  const keys = ['7', '42', '1001']
  const topics = {
    long: { keySchema: { file: LONG_AVSC } },
    proto: {
      keySchema: { file: file('key.proto', 'syntax = "proto3"; message K { string id = 1; }') },
    },
    numbers: { records: keys.map((key) => ({ key, value: 'a' })) },
    users: { records: [{ key: 'user1', value: 'a' }] },
  }
  await using broker = await startBroker({ ...START, seed: { topics } })
  const importLong = (...rows: object[]) => command(broker, 'import', 'long', jsonLines(...rows))
  const kcat = (key: string) => ({
    partition: 0,
    offset: 0,
    tstype: 'create',
    ts: 1e12,
    key,
    payload: 'a',
  })
  const byHand = (key: string) => ({ partition: 0, key, value: 'a', timestamp: 1e12 })
  await t.rejects(importLong(...keys.map(kcat)), /rename kcat's payload to value/)
  await t.rejects(importLong(kcat('7'), kcat('42')), /both as stored bytes and as text/)
  await t.rejects(importLong(byHand('1'), byHand('2')), /both as stored bytes and as text/)
  await t.rejects(command(broker, 'resend', 'numbers', '--to', 'long'), /Most keys do not match/)
  const exported = file('keys.jsonl', '')
  await command(broker, 'export', 'numbers', exported)
  await t.rejects(command(broker, 'import', 'long', exported), /some of its keys/)
  await command(broker, 'export', 'users', exported)
  await t.rejects(command(broker, 'import', 'proto', exported), /No key matches/)

  await importLong(...keys.map((key) => ({ key, value: 'a' })))
  await command(broker, 'export', 'long', exported, '--num', '1')
  await command(broker, 'import', 'long', exported)
  t.strictSame(await hexRecords(broker, 'long'), ['0e,61', '54,61', 'd20f,61', '0e,61'])
})

t.test('half of the whole input must match, and not half of one chunk', async (t) => {
  const inPartition = (partition: number, keys: readonly string[]) =>
    keys.map((key) => ({ partition, key, value: 'a' }))
  const misfits = inPartition(1, Array(1000).fill('1001'))
  const topics = {
    long: { keySchema: { file: LONG_AVSC }, partitions: 3 },
    first: {
      partitions: 3,
      records: [...inPartition(0, Array(1000).fill('7')), ...misfits, ...misfits],
    },
    last: { partitions: 3, records: [...misfits, ...inPartition(1, ['7'])] },
    half: { partitions: 3, records: [...misfits, ...inPartition(2, Array(1000).fill('7'))] },
  }
  await using broker = await startBroker({ ...START, seed: { topics } })
  for (const topic of ['first', 'last'])
    await t.rejects(command(broker, 'resend', topic, '--to', 'long'), /Most keys do not match/)
  await command(broker, 'resend', 'half', '--to', 'long')
  t.equal(await broker.topic('long').count(), 2000)
})

t.test('an import is not judged by its first keys, if they have no reading as text', async (t) => {
  const keys = [...Array(20_000).fill('A'), ...Array(30_000).fill('AB')]
  const topics = {
    long: { keySchema: { file: LONG_AVSC } },
    letters: { records: keys.map((key) => ({ key, value: 'a' })) },
  }
  await using broker = await startBroker({ ...START, seed: { topics } })
  const exported = file('letters.jsonl', '')
  await command(broker, 'export', 'letters', exported)
  await t.rejects(command(broker, 'import', 'long', exported), /Most keys do not match/)
  t.equal(await broker.topic('long').count(), 0)
})

t.test('a tab or a line break does not make text prove a schema', async (t) => {
  const valueSchema = { file: file('string.avsc', '"string"') }
  await using broker = await startBroker({ ...START, seed: { topics: { avro: { valueSchema } } } })
  for (const [index, space] of ['\t', '\n', '\r'].entries()) {
    // The character 2 is the Avro length 25.
    await broker.topic(`log${index}`).produce(`2026-01-10T12:00:00Z${space}login`, 'ab', 'cd')
    await t.rejects(command(broker, 'resend', `log${index}`, '--to', 'avro'), /Most values do not/)
  }
  await broker.topic('backup').produce('\nhello', 'ab', 'cd')
  await command(broker, 'resend', 'backup', '--to', 'avro')
  t.equal(await broker.topic('avro').count(), 3, 'as the first byte, it is a length')
})

t.test('the output of samsa records warns only about schema ids that it has', async (t) => {
  const schemas = { 'pay-value': { versions: [{ schema: '"int"' }] } }
  const seed = { schemas, topics: { pay: { records: [{ value: 1 }] } } }
  await using broker = await startBroker({ ...START, seed })
  const dump = file('pay.json', (await command(broker, 'records', 'pay', '--json'))[0]!)
  t.match((await command(broker, 'import', 'pay', dump, '--json'))[0], /includes no schemas/)
})

const statusAvsc = (...symbols: string[]) =>
  record('Order', { s: ['null', { type: 'enum', name: 'Status', symbols }] })
const STATUS_PROTO =
  'syntax = "proto3"; enum S { OPEN = 0; PAID = 1; LOST = 2; } message O { S s = 1; }'

t.test('a misspelt enum symbol is reported, and stops an export and a resend', async (t) => {
  const schema = statusAvsc('OPEN', 'PAID', 'LOST')
  const records = [{ value: { s: null } }, { value: { s: 'OPEN' } }, { value: { s: 'PAID' } }]
  const poison = { value: bytes(0, 0, 0, 0, 99, 1) }
  const topics = {
    avro: { records },
    proto: { valueSchema: { file: file('status.proto', STATUS_PROTO) }, records },
    letters: { valueSchema: 'avro-value', records: [poison, ...records] },
    target: {},
  }
  const schemas = { 'avro-value': { versions: [{ schema }] } }
  await using broker = await startBroker({ ...START, seed: { schemas, topics } })
  const problem =
    /the enum s has no symbol PAYD in the records tested; its symbols: OPEN, PAID and LOST/
  const conditions = [{ place: 'json', name: 's', operator: 'is not', text: 'PAYD' }]
  for (const topic of ['avro', 'proto']) {
    for (const filter of ['s=PAYD', 's!=PAYD']) {
      const withFilter = [topic, '--filter', filter]
      await t.rejects(command(broker, 'export', ...withFilter), problem)
      await t.rejects(command(broker, 'resend', ...withFilter, '--to', 'target'), problem)
    }
    const page = `/console/api/topics/${topic}`
    t.match(
      (await http(broker, `${page}/messages`, { ...FIRST_PAGE, conditions })).mismatch,
      problem,
    )
    await t.rejects(http(broker, `${page}/resend`, { conditions }), problem)
    t.strictSame(
      await command(broker, 'export', topic, '--filter', 's=LOST'),
      [],
      'an unused symbol',
    )
    await t.resolves(command(broker, 'export', topic, '--filter', 's!=null'))
  }
  await t.rejects(
    samsa(broker, 'resend', 'letters', '--to', 'target', '--filter', 's!=PAYD'),
    problem,
  )
  t.equal(await broker.topic('target').count(), 0)
  assertMatch(t, (await samsa(broker, 'records', 'avro', '--filter', 's=PAYD')).notices, [problem])

  await samsa(
    broker,
    'schemas',
    'register',
    'avro-value',
    file('new.avsc', statusAvsc('OPEN', 'PAID', 'LOST', 'NEW')),
  )
  await broker.topic('avro').produce({ value: { s: 'NEW' } })
  t.equal(
    (await command(broker, 'export', 'avro', '--filter', 's=NEW')).length,
    1,
    'a later schema',
  )
  const older = await samsa(broker, 'export', 'avro', '--until', '2', '--filter', 's!=NEW')
  t.equal(older.out.split('\n').length, 2, 'a range before that schema')
})

t.test('a declared field is correct before a record sets it', async (t) => {
  const proto = file(
    'optional.proto',
    'syntax = "proto3"; message O { int32 id = 1; optional string note = 2; }',
  )
  const topics = { orders: { valueSchema: { file: proto }, records: [{ value: { id: 1 } }] } }
  await using broker = await startBroker({ ...START, seed: { topics } })
  const notices: string[] = []
  const io = { notify: (notice: string) => void notices.push(notice), printStderr: () => {} }
  const environment = { SAMSA_CONTROL_URL: broker.controlUrl }
  const exported = (filter: string) =>
    runCommand('export', ['orders', '--filter', filter], environment, undefined, io)
  for (const filter of ['note=x', 'note']) t.strictSame(await exported(filter), [], filter)
  t.strictSame(notices, Array(2).fill('no record tested has the field note'))
  const later = file(
    'later.proto',
    'syntax = "proto3"; message O { int32 id = 1; optional bool gift = 3; }',
  )
  const withOption = ['orders', '--value-schema', later, '--filter', 'gift']
  t.strictSame(await runCommand('export', withOption, environment, undefined, io), [])
  for (const filter of ['noet=x', 'id.note!=x'])
    await t.rejects(exported(filter), /no record has the field/)
  const conditions = [{ place: 'json', name: 'note', operator: 'exists' }]
  t.match(await http(broker, '/console/api/topics/orders/resend', { conditions }), { count: 0 })
})

t.test("a symbol of the topic's current schema is correct before a record uses it", async (t) => {
  const records = [{ value: { s: 'OPEN' } }]
  const proto = (symbols: string) =>
    `syntax = "proto3"; enum S { OPEN = 0; ${symbols} } enum T { RED = 0; } message O { S s = 1; }`
  const schemas = {
    'avro-value': { versions: [{ schema: statusAvsc('OPEN') }] },
    'proto-value': { versions: [{ schemaType: 'PROTOBUF' as const, schema: proto('') }] },
  }
  const topics = { avro: { records }, proto: { records }, target: {} }
  await using broker = await startBroker({ ...START, seed: { schemas, topics } })
  const latest = {
    avro: file('latest.avsc', statusAvsc('OPEN', 'LOST')),
    proto: file('latest.proto', proto('LOST = 1;')),
  }
  for (const [topic, path] of Object.entries(latest)) {
    const select = (...args: string[]) => command(broker, 'export', topic, '--filter', ...args)
    t.equal((await select('s!=LOST', '--value-schema', path)).length, 1)
    await samsa(broker, 'schemas', 'register', `${topic}-value`, path)
    t.equal((await select('s!=LOST')).length, 1)
    await t.rejects(select('s!=RED'), /has no symbol RED.*OPEN and LOST/)
    const conditions = [{ place: 'json', name: 's', operator: 'is not', text: 'LOST' }]
    await t.resolves(http(broker, `/console/api/topics/${topic}/resend`, { conditions }))
  }
})

t.test("a later seed's null leaves the records of an earlier seed serialized", async (t) => {
  const schemas = { 'pay-value': { versions: [{ schema: '"int"' }] } }
  const seed = [
    { schemas, topics: { pay: { records: [{ value: 1 }] } } },
    { topics: { pay: { valueSchema: null, records: [{ value: 'a' }] } } },
  ]
  await using broker = await startBroker({ seed })
  t.strictSame(await hexValues(broker, 'pay'), ['000000000102', '61'])
  await samsa(broker, 'produce', 'pay', '2')
  await command(broker, 'produce', 'pay', '3')
  await broker.seed({ topics: { pay: { records: [{ value: 4 }] } } })
  t.strictSame(
    (await hexValues(broker, 'pay')).slice(2),
    ['000000000104', '000000000106', '000000000108'],
    'and those of commands and later seeds',
  )
})

t.test('without a visible registry, the last value shows that a topic has a schema', async (t) => {
  const withValues = (...values: (Buffer | null)[]) => ({
    records: values.map((value) => ({ value })),
  })
  const topics = {
    pay: withValues(bytes(0, 0, 0, 0, 1, 2), null),
    longs: withValues(bytes(0, 0, 0, 0, 1, 2, 3, 4)),
    hashes: withValues(bytes(0, 9, 9, 9, 9, 9)),
    texts: withValues(bytes(0, 0, 0, 0, 1, 2), bytes('a')),
  }
  await using broker = await startBroker({ seed: { topics } })
  const rows = file('a.jsonl', '{"amount":2}\n')
  await t.rejects(samsa(broker, 'produce', 'pay', '{"amount":2}'), /topic pay have the schema id 1/)
  await t.rejects(samsa(broker, 'import', 'pay', rows), /topic pay have the schema id 1/)
  await samsa(broker, 'resend', 'pay', '--to', 'pay')
  await samsa(broker, 'produce', 'pay', 'a', '--skip-schemas')
  for (const topic of ['longs', 'hashes', 'texts', 'new'])
    t.strictSame((await samsa(broker, 'produce', topic, 'a')).notices, [], topic)
})

t.test('a user without access to the registry cannot add plain values to its topic', async (t) => {
  await using broker = await startBroker({
    users: { reader: 'secret', writer: 'secret' },
    acls: [
      { user: 'reader', allow: ['read', 'write', 'describe'], topic: 'pay' },
      { user: 'writer', allow: ['write', 'describe'], topic: 'pay' },
    ],
    seed: {
      schemas: { 'pay-value': { versions: [{ schema: '"int"' }] } },
      topics: { pay: { records: [{ value: 1 }] } },
    },
  })
  const produceAs = (user: string) => {
    const login = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=${user}\nsasl.password=secret`
    return samsa(broker, 'produce', 'pay', '2', '--command-config', file('login.properties', login))
  }
  await t.rejects(produceAs('reader'), /schema id 1, but this user can read no schema registry/)
  t.strictSame((await produceAs('writer')).notices, [], 'a user without Read is not stopped')
})

t.test(
  'tables and the console show dates and times as they are written, and JSON as numbers',
  async (t) => {
    const value = {
      date: '2027-07-01',
      'time-millis': '10:00:00.500',
      'time-micros': '00:00:00',
      'timestamp-millis': '1969-12-31T23:59:59.999Z',
      'timestamp-nanos': '2026-01-15T10:00:00.000000001Z',
      'local-timestamp-micros': '2026-01-15T10:00:00',
    }
    const fields = Object.keys(value).map((logicalType, i) => {
      const type = i < 2 ? 'int' : 'long'
      return [`f${i}`, ['null', { type, logicalType }]]
    })
    const schema = record('Times', { name: 'string', ...Object.fromEntries(fields), n: 'int' })
    const times = Object.values(value).map((text, i) => [`f${i}`, text])
    const text = JSON.stringify({ name: 'größe', ...Object.fromEntries(times), n: 1 })
    const seed = { schemas: { 'events-value': { versions: [{ schema }] } } }
    await using broker = await startBroker({ ...START, seed })
    await broker.topic('events').produce(text)
    t.ok((await command(broker, 'records', 'events'))[1]!.endsWith(text))
    t.match((await command(broker, 'records', 'events', '--json'))[0], /"f0":21000,/)
    t.match((await command(broker, 'consume', 'events', '-e'))[0], /"f0":21000,/)
    const columns = [
      { place: 'json', name: 'f0' },
      { place: 'json', name: 'n' },
    ]
    const [row] = await rowsOfEvents(broker, { columns })
    t.equal(row.value.decoded.readable, text)
    t.strictSame(row.cells, ['2027-07-01', '1'])
    for (const wanted of ['2027-07-01', '1969-12', '10:00:00.500', '21000']) {
      const [found] = await command(broker, 'records', 'events', '--json', '--search', wanted)
      t.equal(JSON.parse(found!).records.length, 1, wanted)
      const conditions = [{ place: 'any', operator: 'contains', text: wanted }]
      t.equal((await rowsOfEvents(broker, { conditions })).length, 1)
    }
    t.strictSame(await command(broker, 'consume', 'events', '-e', '--search', '2027-07-02'), [])
  },
)
