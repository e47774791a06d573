// Files that users have reported, at every entry point. A refusal writes nothing, and all of its advice works.
import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import type { RowOptions } from '../../../../src/tools/record-io/read/row-options.ts'
import { type Outcome, startEntryPoints, TOPIC } from '../../../support/entry-points.ts'

const { broker, save, samsa, withOptions, withoutOptions, produce } = await startEntryPoints(t)
const bootstrap = ['--bootstrap', broker.bootstrapServers]

const indented = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')
const clean = (records: readonly string[]) => ({ records, message: '', advice: [] })
const entryPointsFor = (options: RowOptions | undefined) =>
  Object.entries(options ? withOptions : { ...withOptions, ...withoutOptions })

interface Example {
  readonly suffix: string
  readonly content: string | Buffer
  readonly options?: RowOptions
  readonly warning?: RegExp
}

const ORDER = { id: 7, tags: ['new'], customer: { name: 'Ada' } }
const PAGE = { id: 1, results: [{ n: 1 }, { n: 2 }] }
const LINKED = { $schema: 'https://example.com/order.schema.json', id: 7 }
const TRACE = [{ key: 'trace', value: '7' }]
const AT = 1_500_000_000_000
const RESPONSE = { meta: { tags: ['a]', '{'] }, data: { users: PAGE.results } }
const base64 = (text: string): string => Buffer.from(text).toString('base64')

const CLEAR: Readonly<Record<string, Example & { readonly records: readonly string[] }>> = {
  'one indented event': {
    suffix: 'txt',
    content: indented(ORDER),
    records: [`null ${JSON.stringify(ORDER)}`],
  },
  'an event that links to its schema': {
    suffix: 'txt',
    content: indented(LINKED),
    records: [`null ${JSON.stringify(LINKED)}`],
  },
  'an event of the type record': {
    suffix: 'txt',
    content: indented({ type: 'record', id: 7 }),
    records: ['null {"type":"record","id":7}'],
  },
  'a document with a list, in JSON Lines': {
    suffix: 'jsonl',
    content: JSON.stringify(PAGE),
    records: [`null ${JSON.stringify(PAGE)}`],
  },
  'a document with a list and the key field': {
    suffix: 'json',
    content: indented(PAGE),
    options: { keyField: 'ID' },
    records: [`1 ${JSON.stringify(PAGE)}`],
  },
  'one record from rpk': {
    suffix: 'txt',
    content: indented({ topic: TOPIC, key: 'k', value: 'v', headers: TRACE, offset: 4 }),
    records: ['k v trace=7'],
  },
  'a dump from kafkactl': {
    suffix: 'json',
    content:
      indented({ Partition: 0, Offset: 0, Headers: { Trace: '7' }, Key: 'a', Value: 'paid' }) +
      indented({ Partition: 0, Offset: 1, Timestamp: new Date(AT), Key: 'b' }),
    records: ['a paid Trace=7', `b null @${AT}`],
  },
  'a dump from kaf': {
    suffix: 'jsonl',
    content: JSON.stringify({ offset: 0, timestamp: AT, headers: TRACE, key: 'k', payload: 'v' }),
    records: [`k v trace=7 @${AT}`],
  },
  "kaf's headers in Base64": {
    suffix: 'jsonl',
    content: JSON.stringify({
      offset: 0,
      headers: [
        { Key: base64('trace'), Value: base64('Köln') },
        { Key: base64('retry'), Value: null },
      ],
      key: 'k',
      payload: 'v',
    }),
    records: ['k v trace=Köln retry=null'],
  },
  "the console consumer's timestamps and keys": {
    suffix: 'txt',
    content: `CreateTime:${AT}\ta\tpaid\nLogAppendTime:${AT + 1}\tb\t{"n": 1}\n`,
    records: [`a paid @${AT}`, `b {"n": 1} @${AT + 1}`],
  },
  "the console consumer's positions without keys": {
    suffix: 'txt',
    content: `CreateTime:${AT}\tPartition:0\tOffset:41\tNO_HEADERS\tpaid\n`,
    records: [`null paid @${AT}`],
  },
  "the console consumer's timestamps with another key separator": {
    suffix: 'txt',
    content: `CreateTime:${AT}\ta=x\ty\tz\n`,
    options: { keySeparator: '=' },
    records: [`a x\ty\tz @${AT}`],
  },
  "the console consumer's output as plain lines": {
    suffix: 'txt',
    content: `CreateTime:${AT}\tpaid\n`,
    options: { format: 'lines' },
    records: [`null CreateTime:${AT}\tpaid`],
  },
  'one record in a .json file': {
    suffix: 'json',
    content: indented({ Key: 'k', value: PAGE }),
    records: [`k ${JSON.stringify(PAGE)}`],
  },
  'a nested list in each of two documents': {
    suffix: 'json',
    content: `${indented(RESPONSE)}{"data":{"users":[{"n":12345678901234567890.50}]}}`,
    options: { arrayField: 'data.users' },
    records: ['null {"n":1}', 'null {"n":2}', 'null {"n":12345678901234567890.50}'],
  },
  'a list whose name has a dot': {
    suffix: 'json',
    content: indented({ 'data.users': [{ n: 3 }], ...RESPONSE }),
    options: { arrayField: 'data.users' },
    records: ['null {"n":3}'],
  },
  'headers in other letter case': {
    suffix: 'jsonl',
    content:
      '{"Value":"v","HEADERS":[{"Key":"a","Value":"1"},{"NAME":"b","value":"2"},{"name":"c","VALUE":"3"}]}',
    records: ['null v a=1 b=2 c=3'],
  },
  'joined tables': {
    suffix: 'csv',
    content: '\ufeff"id",name\r\n1,Ada\r\n\ufeff"id",name\r\nid,Bo\r\n',
    warning: /Skipped 1 row that repeats the header row/,
    records: ['null {"id":"1","name":"Ada"}', 'null {"id":"id","name":"Bo"}'],
  },
  'a table of words in which one equals its column name': {
    suffix: 'csv',
    content: 'customer,active\nann,active\n',
    records: ['null {"customer":"ann","active":"active"}'],
  },
  'cells that equal column names': {
    suffix: 'csv',
    content: 'id,name,city\nid,Bo,Oslo\nid,name,7\nid,id,id\n',
    records: [
      'null {"id":"id","name":"Bo","city":"Oslo"}',
      'null {"id":"id","name":"name","city":"7"}',
      'null {"id":"id","name":"id","city":"id"}',
    ],
  },
  "Excel's Unicode Text with its key field": {
    suffix: 'txt',
    content: utf16('\ufeffid\tcity\r\n1\tKöln\r\n'),
    options: { keyField: 'id' },
    records: ['1 {"id":"1","city":"Köln"}'],
  },
  'a mark, and another encoding in the options': {
    suffix: 'csv',
    content: '\ufeffcity\nKöln',
    options: { encoding: 'windows-1252' },
    records: ['null {"city":"Köln"}'],
  },
  'Shift JIS': {
    suffix: 'csv',
    content: Buffer.from('city\n\x93\x8c\x8b\x9e', 'latin1'),
    options: { encoding: 'shift_jis' },
    records: ['null {"city":"東京"}'],
  },
}

for (const [name, { records, warning = /^$/, ...file }] of Object.entries(CLEAR)) {
  t.test(`loads ${name}`, async (t) => {
    for (const [entryPoint, load] of entryPointsFor(file.options)) {
      const outcome = await load(file)
      t.match(outcome.message, warning, entryPoint)
      t.strictSame({ ...outcome, message: '' }, clean(records), entryPoint)
    }
  })
}

interface Refusal {
  readonly problem: RegExp
  /** The records after each piece of advice. */
  readonly readings: readonly (readonly string[])[]
}

async function resultsOf({ records, advice }: Outcome) {
  const followed: Outcome[] = []
  for (const follow of advice) followed.push(await follow())
  return { records, followed }
}
const refused = ({ readings }: Pick<Refusal, 'readings'>) => ({
  records: [],
  followed: readings.map(clean),
})

const PAGE_READINGS = [['null {"n":1}', 'null {"n":2}'], [`null ${JSON.stringify(PAGE)}`]]
const JSON_SCHEMA = { $schema: 'http://json-schema.org/draft-07/schema#', type: 'object' }

const UNCLEAR: Readonly<Record<string, Example & Refusal>> = {
  'a table without a header': {
    suffix: 'csv',
    content: '1,Ada,12.5\n2,Bo,7',
    problem: /looks like data/,
    readings: [
      [
        'null {"column1":"1","column2":"Ada","column3":"12.5"}',
        'null {"column1":"2","column2":"Bo","column3":"7"}',
      ],
      ['null 1,Ada,12.5', 'null 2,Bo,7'],
      ['null {"1":"2","Ada":"Bo","12.5":"7"}'],
    ],
  },
  'numbers that may be column names': {
    suffix: 'csv',
    content: 'service,50%\napi,12',
    problem: /can be column names or data/,
    readings: [
      ['null {"service":"api","50%":"12"}'],
      ['null {"column1":"service","column2":"50%"}', 'null {"column1":"api","column2":"12"}'],
    ],
  },
  'a title': {
    suffix: 'csv',
    content: 'Orders,\nid,total\n1,5',
    problem: /header row appears to be on line 2/,
    readings: [['null {"id":"1","total":"5"}']],
  },
  'a comment that may be the header': {
    suffix: 'csv',
    content: '# a,b\nid,total\n1,5',
    problem: /header row appears to be on line 2/,
    readings: [
      ['null {"id":"1","total":"5"}'],
      ['null {"# a":"id","b":"total"}', 'null {"# a":"1","b":"5"}'],
    ],
  },
  'two delimiters': {
    suffix: 'csv',
    content: 'id,tags|labels\n1,a|b',
    problem: /both "\|" and "," split all rows/,
    readings: [['null {"id":"1","tags|labels":"a|b"}'], ['null {"id,tags":"1,a","labels":"b"}']],
  },
  'a repeated header of one column': {
    suffix: 'csv',
    content: 'name\nAda\nname',
    problem: /line 3 repeats the header row/,
    readings: [['null {"name":"Ada"}', 'null {"name":"name"}']],
  },
  'joined tables with different headers': {
    suffix: 'csv',
    content: 'id,name\n1,Ada\nid,city\n2,Oslo',
    problem: /line 3 looks like a second header row/,
    readings: [
      [
        'null {"id":"1","name":"Ada"}',
        'null {"id":"id","name":"city"}',
        'null {"id":"2","name":"Oslo"}',
      ],
    ],
  },
  'a second header with another first column': {
    suffix: 'csv',
    content: 'id,name\n1,Ada\ncode,name',
    problem: /line 3 looks like a second header row/,
    readings: [['null {"id":"1","name":"Ada"}', 'null {"id":"code","name":"name"}']],
  },
  'joined tables of words with reordered columns': {
    suffix: 'csv',
    content: 'name,city\nAda,Oslo\ncity,name',
    problem: /line 3 looks like a second header row/,
    readings: [['null {"name":"Ada","city":"Oslo"}', 'null {"name":"city","city":"name"}']],
  },
  'one row whose cell starts with a digit': {
    suffix: 'csv',
    content: 'Ada,12 Main Street\n',
    problem: /can be column names or data/,
    readings: [[], ['null {"column1":"Ada","column2":"12 Main Street"}']],
  },
  "the console consumer's headers": {
    suffix: 'txt',
    content: `CreateTime:${AT}\ttrace:7\tk\tv\n`,
    problem: /may include headers/,
    readings: [[`trace:7 k\tv @${AT}`]],
  },
  'quotes that may span rows': {
    suffix: 'tsv',
    content: 'id\ttext\n1\t"a\n2\tb"',
    problem: /line 2: a quoted cell spans lines/,
    readings: [
      ['null {"id":"1","text":"\\"a"}', 'null {"id":"2","text":"b\\""}'],
      ['null {"id":"1","text":"a\\n2\\tb"}'],
    ],
  },
  'seconds as a timestamp': {
    suffix: 'jsonl',
    content: '{"key":"k","value":"v","timestamp":1500000000}',
    problem: /1500000000, which may not be epoch milliseconds/,
    readings: [
      [`k v @${AT}`],
      ['k v @1500000000'],
      ['null {"key":"k","value":"v","timestamp":1500000000}'],
    ],
  },
  'microseconds as a timestamp': {
    suffix: 'csv',
    content: `key,value,timestamp\nk,v,${AT}000`,
    problem: /may not be epoch milliseconds/,
    readings: [[`k v @${AT}`], [`null {"key":"k","value":"v","timestamp":"${AT}000"}`]],
  },
  'rows without a key or value': {
    suffix: 'jsonl',
    content: '{"timestamp":5}',
    problem: /neither a key nor a value/,
    readings: [['null {"timestamp":5}'], ['null null @5']],
  },
  'rows of several topics': {
    suffix: 'csv',
    content: 'topic,value\na,1\nb,2',
    // Without options, a seed writes each row to its topic.
    options: {},
    problem: /several topics, such as a and b/,
    readings: [
      ['null 1', 'null 2'],
      ['null {"topic":"a","value":"1"}', 'null {"topic":"b","value":"2"}'],
    ],
  },
  'a dump from kcat with tombstones': {
    suffix: 'txt',
    content: '{"id":7}:\n{"id":8}:\n{"id":1}:{"n":3}\n',
    problem: /line 1: the value "" may stand for null/,
    readings: [
      ['{"id":7} null', '{"id":8} null', '{"id":1} {"n":3}'],
      ['{"id":7} ', '{"id":8} ', '{"id":1} {"n":3}'],
    ],
  },
  'the text NULL among JSON objects': {
    suffix: 'txt',
    content: 'a\t{"n":1}\nb\tNULL\n',
    problem: /line 2: the value "NULL" may stand for null/,
    readings: [
      ['a {"n":1}', 'b null'],
      ['a {"n":1}', 'b NULL'],
    ],
  },
  'log lines that end with JSON': {
    suffix: 'txt',
    content: 'Payment failed:{"id":1}',
    problem: /may be a key, but has several words/,
    readings: [['null Payment failed:{"id":1}'], ['Payment failed {"id":1}']],
  },
  'a document with a list, on one line': {
    suffix: 'txt',
    content: JSON.stringify(PAGE),
    problem: /one JSON document with a list of objects/,
    readings: PAGE_READINGS,
  },
  'an indented document with a list': {
    suffix: 'txt',
    content: indented(PAGE),
    problem: /one JSON document with a list of objects/,
    readings: PAGE_READINGS,
  },
  'a document with a nested list': {
    suffix: 'txt',
    content: indented(RESPONSE),
    problem: /one JSON document with a list of objects/,
    readings: [PAGE_READINGS[0]!, [`null ${JSON.stringify(RESPONSE)}`]],
  },
  'a nested list whose names need quotes': {
    suffix: 'txt',
    content: '{"all data":{"v1.0":{"users":[{"n":1}]}}}',
    problem: /one JSON document with a list of objects/,
    readings: [['null {"n":1}'], ['null {"all data":{"v1.0":{"users":[{"n":1}]}}}']],
  },
  'a list in the field value, as in OData': {
    suffix: 'json',
    content: indented({ value: PAGE.results }),
    problem: /one JSON document with a list of objects/,
    readings: [
      PAGE_READINGS[0]!,
      [`null ${JSON.stringify({ value: PAGE.results })}`],
      [`null ${JSON.stringify(PAGE.results)}`],
    ],
  },
  'a path without a list': {
    suffix: 'json',
    content: indented(RESPONSE),
    options: { arrayField: 'data.user' },
    problem: /line 1: the document has no array in the field data.user/,
    readings: [],
  },
  'a document whose list has the key field': {
    suffix: 'json',
    content: indented(PAGE),
    options: { keyField: 'n' },
    problem: /one JSON document with a list of objects/,
    readings: [['1 {"n":1}', '2 {"n":2}']],
  },
  'a JSON Schema': {
    suffix: 'txt',
    content: JSON.stringify(JSON_SCHEMA),
    problem: /is a schema, not data/,
    readings: [[`null ${JSON.stringify(JSON_SCHEMA)}`]],
  },
  "Excel's plain CSV": {
    suffix: 'csv',
    content: Buffer.from('city;price\r\nK\xf6ln;5 \x80\r\n', 'latin1'),
    problem: /not valid UTF-8/,
    readings: [['null {"city":"Köln","price":"5 €"}']],
  },
  'UTF-16LE without a mark': {
    suffix: 'csv',
    content: utf16('city\nKöln'),
    problem: /every other byte of the text is NUL/,
    readings: [['null {"city":"Köln"}']],
  },
  'UTF-16BE without a mark': {
    suffix: 'csv',
    content: utf16('city\nOslo').swap16(),
    problem: /every other byte of the text is NUL/,
    readings: [['null {"city":"Oslo"}']],
  },
  'invalid text after a mark': {
    suffix: 'csv',
    content: Buffer.from('\xef\xbb\xbfcity\nK\xf6ln', 'latin1'),
    problem: /line 2 is not valid UTF-8: save the file as UTF-8$/,
    readings: [],
  },
  'an unknown encoding': {
    suffix: 'csv',
    content: 'city\nOslo',
    options: { encoding: 'ansi' },
    problem: /unknown encoding ansi/,
    readings: [],
  },
  'text that does not fit the given encoding': {
    suffix: 'csv',
    content: Buffer.from('city\nK\xf6ln', 'latin1'),
    options: { encoding: 'utf-8' },
    problem: /line 2 is not valid UTF-8: save the file as UTF-8$/,
    readings: [],
  },
}

for (const [name, example] of Object.entries(UNCLEAR)) {
  t.test(`refuses ${name}`, async (t) => {
    for (const [entryPoint, load] of entryPointsFor(example.options)) {
      const outcome = await load(example)
      t.match(outcome.message, example.problem, entryPoint)
      t.strictSame(await resultsOf(outcome), refused(example), entryPoint)
    }
  })
}

t.test('one JSON object as a seed may be a misspelled seed or data', async (t) => {
  for (const [entryPoint, load] of Object.entries(withoutOptions)) {
    const outcome = await load({ suffix: 'json', content: indented(ORDER) })
    t.match(outcome.message, /unknown field id.*If the file is data/, entryPoint)
    const readings = [[`null ${JSON.stringify(ORDER)}`]]
    t.strictSame(await resultsOf(outcome), refused({ readings }), entryPoint)
    for (const content of ['{"topics":{},"id":7}', Buffer.from('{"topics":{"\xe9":{}}}', 'latin1')])
      t.match(await load({ suffix: 'json', content }), { message: /./, advice: { length: 0 } })
  }
})

t.test("an import keeps the console consumer's partitions", async (t) => {
  await broker.seed({ topics: { wide: { partitions: 3 } } })
  const path = save('dump.txt', 'Partition:2\tk\ta\nPartition:1\tk\tb\n')
  t.strictSame(await samsa(['import', 'wide', path, ...bootstrap]), clean([]))
  const records = await broker.topic('wide').records()
  t.strictSame(records.map(({ partition, value }) => `${partition} ${value}`).sort(), [
    '1 b',
    '2 a',
  ])
})

t.test('only a schema for the values makes a document with a list one row', async (t) => {
  const schema = { schemaType: 'JSON', schema: { required: ['results'] } } as const
  await broker.seed({ schemas: { page: { versions: [schema] } } })
  const path = save('page.json', indented(PAGE))
  const importing = (option: string) => samsa(['import', TOPIC, path, ...bootstrap, option])
  const outcome = await importing('--skip-schemas')
  t.strictSame(await resultsOf(outcome), refused({ readings: PAGE_READINGS }))
  const expected = { message: '', records: { length: 1 } }
  t.match(await importing('--value-subject=page'), expected)
  const options = { valueSchema: 'page' } as RowOptions
  t.match(await withOptions.upload!({ suffix: 'json', content: indented(PAGE), options }), expected)
})

const linesOf = (text: string): string[] =>
  text
    .split('\n')
    .slice(0, -1)
    .map((line) => `null ${line}`)

t.test('produce refuses the lines of a JSON document', async (t) => {
  for (const [content, ...records] of [
    [indented(ORDER), `null ${JSON.stringify(ORDER)}`],
    ['{"a": 1,\n "b": 2}\n', 'null {"a":1,"b":2}'],
    ['{\n\n"a": 1\n}\n', 'null {"a":1}'],
    ['{\n}\n', 'null null'],
    ['[\n  1,\n  2\n]\n', 'null 1', 'null 2'],
    ['[{"a":1},\n{"a":2}]\n', 'null {"a":1}', 'null {"a":2}'],
    ['{"ids":[1,\n2,\n3]}\n', 'null {"ids":[1,2,3]}'],
  ] as const) {
    const outcome = await produce({ suffix: 'json', content })
    t.match(outcome.message, /line 1 starts a JSON document with several lines/)
    t.strictSame(await resultsOf(outcome), refused({ readings: [records, linesOf(content)] }))
  }
})

t.test('produce stores other invalid JSON', async (t) => {
  for (const content of ['{\n', '{"a":\n{"a":1}\n', '{\n{\nx\n', 'a,\n"b"\n', '{"a":1}\n"b"\n'])
    t.strictSame(await produce({ suffix: 'txt', content }), clean(linesOf(content)))
})

t.test('the import that produce suggests has the same effect, or is not suggested', async (t) => {
  const content = Buffer.from('{\n"city": "K\xf6ln"\n}', 'latin1')
  const { advice } = await produce({ suffix: 'json', content, options: { encoding: 'latin1' } })
  t.strictSame(await advice[0]!(), clean(['null {"city":"Köln"}']))
  const path = save('order.json', indented(ORDER))
  const keyed = (...args: string[]) => samsa(['produce', TOPIC, ...bootstrap, '--key=k', ...args])
  t.match((await keyed('--file', path)).message, /each on one line, as jq -c does\n.*--raw$/)
  save('order.json', JSON.stringify(ORDER))
  t.match((await keyed(path)).message, /put --file before it\n.*--raw$/)
  t.strictSame(await keyed('--file', path), clean([`k ${JSON.stringify(ORDER)}`]))
})

t.test('produce refuses the name of a data file as a value', async (t) => {
  const path = save('order.json', indented(ORDER))
  const outcome = await samsa(['produce', TOPIC, path, ...bootstrap])
  t.match(outcome.message, /order.json is a file/)
  const readings = [[`null ${JSON.stringify(ORDER)}`], [`null ${path}`]]
  t.strictSame(await resultsOf(outcome), refused({ readings }))
  for (const value of [`${path}l`, save('order', '')])
    t.strictSame(await samsa(['produce', TOPIC, value, ...bootstrap]), clean([`null ${value}`]))
})

t.test('produce refuses bytes that are not UTF-8 text', async (t) => {
  for (const [content, problem, ...readings] of [
    [Buffer.from('5 \x80', 'latin1'), /not valid UTF-8/, ['null 5 €'], ['null 5 \ufffd']],
    [utf16('ab'), /every other byte/, ['null ab'], ['null a\0b\0']],
    [Buffer.from('fffe61', 'hex'), /not valid UTF-16LE/, ['null \ufffd\ufffda']],
    [Buffer.from('BZh91AY&SY'), /the input is compressed with bzip2: decompress it first/],
    [gzipSync('PK\x03\x04'), /the input is a ZIP archive/],
  ] as const) {
    const outcome = await produce({ suffix: 'txt', content })
    t.match(outcome.message, problem)
    t.strictSame(await resultsOf(outcome), refused({ readings }))
  }
})
