import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import YAML from 'yaml'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { partitionForKey } from '../../../../../src/tools/cluster-client/partitioner.ts'
import { checkSeed } from '../../../../../src/tools/embedded/seed/seed.ts'
import {
  parseSeed,
  type SeedFormat,
  seedFormatOf,
} from '../../../../../src/tools/embedded/seed/seed-file.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { type Teardown, temporaryDirectory } from '../../../../support/teardown.ts'

t.test('keys go to the partitions that the Java client would choose', (t) => {
  // Recorded from KafkaProducer's default partitioner.
  const chosen: [key: string, partition: number][] = [
    ['', 681],
    ['a', 524],
    ['ab', 434],
    ['abc', 107],
    ['abcd', 100],
    ['order-1', 326],
    ['ключ', 24],
  ]
  for (const [key, partition] of chosen) {
    t.equal(partitionForKey(Buffer.from(key), 1000), partition, key)
  }
  t.end()
})

// Delay the retention check, which would delete the records with old timestamps.
const config = { 'log.initial.task.delay.ms': '3600000' }
const broker = await startBroker({ config })
t.teardown(() => broker.close())
const empty = await broker.snapshot()

/** Seeds an empty broker with a file, and returns the records of `orders`. */
async function seedFile(t: Teardown, name: string, content: string | Uint8Array) {
  const path = join(temporaryDirectory(t), name)
  writeFileSync(path, content)
  await broker.restore(empty)
  await broker.seed(path)
  return broker.topic('orders').records()
}

t.test('parses YAML and JSON seeds', async (t) => {
  const yaml = `
topics:
  orders:
    partitions: 3
    configs: { retention.ms: -1 }
    records:
      - { key: a, value: { total: 12.5 }, headers: { trace: x }, partition: 0 }
      - { key: b, value: null, timestamp: 2026-01-01T00:00:00Z, partition: 0 }
  empty:
groups:
  billing: { offsets: { orders: { 0: 1 } } }
`
  const files = { 'seed.yaml': yaml, 'seed.json': JSON.stringify(YAML.parse(yaml)) }
  for (const [name, content] of Object.entries(files)) {
    assertMatch(t, await seedFile(t, name, content), [
      { key: 'a', value: '{"total":12.5}', headers: [{ name: 'trace', value: 'x' }] },
      { key: 'b', value: null, timestampMs: Date.UTC(2026, 0) },
    ])
    t.strictSame(broker.topics(), ['empty', 'orders'])
    t.equal((await broker.group('billing').offsets())[0]!.offset, 1)
  }
})

t.test('JSONL and CSV records default to the topic named after the file', async (t) => {
  const lines = '{"key":"a","value":1}\n\n{"topic":"__proto__","value":"x","partition":2}\n'
  assertMatch(t, await seedFile(t, 'orders.jsonl', lines), [{ key: 'a', value: '1' }])
  assertMatch(t, await broker.topic('__proto__').records(), [{ value: 'x', partition: 2 }])
  const rows = 'key,value,partition,timestamp,header.trace\na,"1,5",1,1700000000000,x\nb,,,,\n'
  assertMatch(t, await seedFile(t, 'orders.csv', rows), [
    { key: 'b', value: '', partition: 0 },
    {
      key: 'a',
      value: '1,5',
      partition: 1,
      timestampMs: 1_700_000_000_000,
      headers: [{ value: 'x' }],
    },
  ])
})

t.test('seed errors include their location', async (t) => {
  const wrong: [value: unknown, message: RegExp][] = [
    [[], /the seed must be an object/],
    [new URL('file:///seed.yaml'), /the seed must be an object/],
    [{ topic: {} }, /the seed has an unknown field topic; valid fields: topics, groups/],
    [{ topics: { a: { partitions: 0 } } }, /topics.a.partitions must be an integer of at least 1/],
    [{ topics: { a: { records: {} } } }, /topics.a.records must be a list/],
    [
      { topics: { a: { records: [{ keys: 1 }] } } },
      /topics.a.records\[0\] has an unknown field keys/,
    ],
    [
      { topics: { a: { records: [{ timestamp: 'soon' }] } } },
      /timestamp must be epoch milliseconds/,
    ],
    [{ topics: { a: { configs: { x: null } } } }, /topics.a.configs.x must be a string/],
    [{ groups: { g: { offsets: { a: -1 } } } }, /groups.g.offsets.a must be an integer/],
    [{ groups: { g: { offsets: { a: { x: 1 } } } } }, /a partition of groups.g.offsets.a/],
  ]
  for (const [value, message] of wrong) t.throws(() => checkSeed(value), { message })
  await t.rejects(parseSeed('{', 'json', 'seed.json'), { message: /^seed.json: / })
  await t.rejects(parseSeed('a: [', 'yaml', 'seed.yaml'), { message: /^seed.yaml: / })
  await t.rejects(parseSeed('a,b\n1', 'csv', 'seed.csv'), { message: /^seed.csv: / })
  const lines: [text: string, format: SeedFormat, at: string][] = [
    ['{"value": 1}\n\n{"value": }', 'jsonl', 'x: line 3: '],
    ['{"value": 1}\n\n{"vlaue": 2}', 'jsonl', 'x: line 3: the record has an unknown field vlaue'],
    ['value,timestamp\n"a\nb",1\nc,never', 'csv', 'x: line 4: the record.timestamp'],
    ['{"topics": {"a": {"records": [{}, {"vlaue": 2}]}}}', 'json', 'x: topics.a.records[1]'],
    ['topics: { a: 1 }', 'yaml', 'x: topics.a '],
  ]
  for (const [text, format, at] of lines) {
    const error = await parseSeed(text, format, 'x').catch((thrown: Error) => thrown)
    t.ok(error instanceof TypeError && error.message.startsWith(at), `${at}: ${String(error)}`)
  }
  t.throws(() => seedFormatOf('seed.xml'), {
    message: /seed.xml: the name of a seed file must end in/,
  })
})

t.test('reads files saved by editors, shells and spreadsheets', async (t) => {
  const records = [
    { key: 'Jürgen', value: 'a,b', headers: [{ name: 'Trace', value: 'x' }] },
    { key: 'b', value: '', headers: [] },
    { key: null, value: 'c;d', headers: [] },
  ]
  const rows = (delimiter: string) =>
    [
      ['Key', 'VALUE', 'partition', 'Header.Trace', ''],
      ['Jürgen', '"a,b"', '0', 'x', ''],
      ['b', '', '', '', ''],
      ['', '', '', '', ''],
      ['', '"c;d"', '', '', ''],
    ].map((row) => row.join(delimiter))
  const utf16 = (text: string) => Buffer.from(text, 'utf16le')
  const saved: Readonly<Record<string, Uint8Array>> = {
    'with commas': Buffer.from(rows(',').join('\n')),
    'with semicolons and a byte order mark': Buffer.from(`\ufeff${rows(';').join('\r\n')}`),
    'with a line for spreadsheets': Buffer.from(`sep=;\r\n${rows(';').join('\r\n')}\r\n`),
    'as Unicode text': utf16(`\ufeff${rows('\t').join('\r\n')}`),
    'in the other byte order': utf16(`\ufeff${rows('\t').join('\r\n')}`).swap16(),
    'below an empty line': Buffer.from(`\r\n${rows(';').join('\r\n')}`),
    'with line ends of an old Macintosh': Buffer.from(rows(',').join('\r')),
    'with mixed line ends': Buffer.from(
      rows(',').reduce((text, row, i) => text + (i % 2 === 0 ? '\n' : '\r\n') + row),
    ),
  }
  for (const [how, bytes] of Object.entries(saved)) {
    const stored = await seedFile(t, 'orders.csv', bytes)
    t.strictSame(
      stored.map(({ key, value, headers }) => ({ key, value, headers })),
      records,
      how,
    )
  }
  const yaml = 'topics:\r  a: {}\r'
  t.strictSame((await parseSeed(yaml, 'yaml', 'x')).topics, { a: {} }, 'YAML, too')
})

t.test('rejects ambiguous spreadsheet content', async (t) => {
  const wrong: [text: string, message: RegExp][] = [
    ['Orders 2026,,\nkey,value,\na,1,', /the header row appears to be on line 2/],
    ['value,value\na,b', /duplicate column value/],
    ['value,\na,b', /has an unknown field in unnamed column 2/],
    [
      'value,timestamp\na,1/2/2026',
      /the record.timestamp is "1\/2\/2026", which needs the order of day and month/,
    ],
    [
      'value,timestamp\na,1.7E+12',
      /the record.timestamp must be epoch milliseconds or an ISO 8601 date/,
    ],
  ]
  for (const [text, message] of wrong) {
    await t.rejects(parseSeed(text, 'csv', 'x.csv'), { message }, text)
  }
})

t.test('a broker starts with its seed and accepts another later', async (t) => {
  await using broker = await startBroker({
    seed: {
      topics: {
        orders: {
          partitions: 2,
          configs: { 'cleanup.policy': 'compact' },
          records: [
            { key: 'a', value: { total: 1 }, partition: 1, timestamp: 1_700_000_000_000 },
            { key: { base64: 'AAE=' }, value: 'x', partition: 1, headers: { trace: 'y' } },
          ],
        },
      },
      groups: { billing: { offsets: { orders: { 1: 1 } } } },
    },
  })
  const records = await broker.topic('orders').records()
  assertMatch(t, records, [
    { partition: 1, offset: 0, key: 'a', value: '{"total":1}', timestampMs: 1_700_000_000_000 },
    { partition: 1, offset: 1, keyBytes: Buffer.from([0, 1]), headers: [{ name: 'trace' }] },
  ])
  assertMatch(t, await broker.group('billing').offsets(), [
    { topic: 'orders', partition: 1, offset: 1, lag: 1 },
  ])
  await broker.seed({
    topics: { orders: { records: [{ key: 'z', value: 'z', partition: 0 }] }, more: null },
  })
  t.strictSame(broker.topics(), ['more', 'orders'])
  t.equal(await broker.topic('orders').count(), 3)
  await t.rejects(broker.seed({ topics: { orders: { partitions: 5 } } }), {
    message: /orders already has 2 partitions/,
  })
  await t.rejects(startBroker({ seed: { topics: { 'no good': {} } } }), { name: 'KafkaError' })
  await t.rejects(broker.seed({ topics: { orders: { records: [{ partition: 9 }] } } }), {
    message: /orders-9: UNKNOWN_TOPIC_OR_PARTITION/,
  })
  await t.rejects(broker.seed({ groups: { billing: { offsets: { none: 1 } } } }), {
    message: 'offset of group billing for none-0: UNKNOWN_TOPIC_OR_PARTITION',
  })
})

t.test('a seeded directory is not seeded again', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-seeded-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  const orders = { partitions: 2, records: [{ value: 'seeded' }] }
  const seed = [
    { topics: { orders }, groups: { billing: { offsets: { orders: 0 } } } },
    { topics: { orders: { records: [{ value: 'of another file' }] } } },
  ]
  {
    await using broker = await startBroker({ directory, seed })
    t.equal(await broker.topic('orders').count(), 2)
    await broker.seed({
      topics: { orders: { records: [{ value: 'later' }] }, empty: null },
      groups: { billing: { offsets: { orders: 1 } } },
    })
  }
  const more = {
    topics: { empty: { records: [{ value: 'first' }] }, fresh: { records: [{ value: 'new' }] } },
    groups: { shipping: { offsets: { orders: 0 } } },
  }
  await using broker = await startBroker({ directory, seed: [...seed, more] })
  t.equal(await broker.topic('orders').count(), 3)
  t.equal(await broker.topic('empty').count(), 1)
  t.equal(await broker.topic('fresh').count(), 1)
  const committed = async (groupId: string) =>
    (await broker.group(groupId).offsets()).map(({ offset }) => offset)
  t.strictSame(await committed('billing'), [1, 1])
  t.strictSame(await committed('shipping'), [0, 0])
  await broker.seed({ topics: { orders: { records: [{ value: 'of a test' }] } } })
  await broker.reset()
  t.equal(await broker.topic('orders').count(), 4, 'a seed applied at run time survives a reset')
})
