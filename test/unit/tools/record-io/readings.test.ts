import { t } from '#tap'
import { UPLOAD_LIMITS } from '../../../../src/tools/record-io/read/read-limits.ts'
import { type FileOptions, recordFile } from '../../../../src/tools/record-io/read/record-file.ts'
import {
  checkRowOptions,
  type RowOptions,
} from '../../../../src/tools/record-io/read/row-options.ts'
import { assertMatch } from '../../../support/assert-match.ts'

async function read(name: string, text: string, options: Partial<FileOptions> = {}) {
  checkRowOptions(options, String)
  const source = recordFile(Buffer.from(text), name, () => 't', {
    ...options,
    advise: (changes) => `use ${JSON.stringify({ ...options, ...changes })}`,
  })
  const all = []
  for await (const chunk of source()) all.push(...chunk)
  const records = all.map(({ record }) => record)
  return {
    records,
    pairs: records.map(({ key, value }) => [key && `${key}`, value && `${value}`]),
    warnings: [...new Set(all.flatMap(({ warnings }) => warnings ?? []))],
  }
}

const adviceIn = (message: string): RowOptions => JSON.parse(/, use (\{.*)/.exec(message)![1]!)

const refusal = (...args: Parameters<typeof read>): Promise<string> =>
  read(...args).then(() => 'no error', String)

t.test('text that may stand for null is refused, with advice for both meanings', async (t) => {
  for (const marker of ['null', 'NULL', '']) {
    for (const rows of [
      [
        ['{"id":1}', '{"op":"d"}'],
        ['{"id":1}', null],
      ],
      [
        ['a', null],
        ['b', '{}'],
      ],
      [[null, '{"n":1}']],
    ]) {
      const printed = rows.map((row) => row.map((each) => each ?? marker))
      const text = printed.map((row) => row.join('\t')).join('\r\n')
      const message = await refusal('t.txt', text, { keySeparator: '\\t' })
      t.match(message, /line \d: the (key|value) "\w*" may stand for null/)
      const asText = adviceIn(message.split('\n').at(-1)!)
      t.strictSame((await read('t.txt', text, asText)).pairs, printed)
      for (const options of [adviceIn(message), { nullMarker: marker }]) {
        const again = await read('t.txt', text, options)
        t.strictSame([again.pairs, again.warnings], [rows, []])
      }
    }
  }
})

t.test('a null key is also refused after a detected separator', async (t) => {
  t.match(await refusal('t.txt', 'null\t{"n":1}'), /the key "null"/)
})

t.test('null with spaces around it is refused, with or without a marker', async (t) => {
  const text = 'a: {}\na: null'
  for (const nullMarker of [undefined, 'null']) {
    const message = await refusal('t.txt', text, { keySeparator: ':', nullMarker })
    t.strictSame((await read('t.txt', text, adviceIn(message))).pairs[1], ['a', null])
  }
})

t.test('null within JSON or among words is text', async (t) => {
  for (const text of ['a:{"n":null}\n"null":{}', 'a:zero\nb:null\nc:']) {
    t.strictSame((await read('t.txt', text, { keySeparator: ':' })).warnings, [])
  }
})

t.test('a null marker is applied or rejected, but never ignored', async (t) => {
  const nullMarker = 'null'
  for (const [text, last] of [
    ['{"a":1}\nnull', [null, null]],
    ['a:x\nb:null', ['b', null]],
  ] as const) {
    const message = await read('t.txt', text, { nullMarker }).then(String, String)
    t.strictSame((await read('t.txt', text, adviceIn(message))).pairs[1], last)
  }
  await t.rejects(read('t', 'a', { nullMarker, format: 'csv' }), /only to the format lines/)
  await t.rejects(read('t', 'a', { nullMarker, columns: 'a' }), /cannot be used with nullMarker/)
  await t.rejects(read('t', 'null', { nullMarker, format: 'lines', keyField: 'id' }), /no field id/)
  const timed = await read('t', 'a:{"at":1798840000000}\na:null', {
    nullMarker,
    timestampField: 'at',
  })
  t.strictSame(
    timed.records.map(({ timestamp }) => timestamp),
    [1798840000000, undefined],
  )
})

t.test('trailing delimiters mean the same without a header row', async (t) => {
  for (const [header, body] of [
    ['id,name,team', '1,"Ada, L",North\n2," Bo",South'],
    ['id|name|team|', '1|Ada|North|\n2|Bo|South|'],
    ['id;name;team;;', '1;Ada;;;\n2;Bo;South;;'],
  ] as const) {
    t.strictSame(
      await read('t.tbl', body, { columns: 'id,name,team', keyField: 'name' }),
      await read('t.csv', `${header}\n${body}`, { keyField: 'name' }),
    )
  }
  await t.rejects(read('t', '1|a|\n2|b|c', { columns: 'x,y' }), /line 2.*unnamed column 3/)
  await t.rejects(read('t', '1|a|c|', { columns: 'x,y' }), /4 cells, but 2 columns/)
})

t.test('padding is removed if the header row has it, or else every cell', async (t) => {
  for (const [body, name] of [
    ['1, Ada\n2,Bo', ' Ada'],
    ['1, Ada\n2, Bo', 'Ada'],
    ['1, Ada\n2,', 'Ada'],
  ] as const) {
    const { pairs, warnings } = await read('t.csv', body, { columns: 'id,name', keyField: 'name' })
    t.strictSame([pairs[0], warnings], [[name, `{"id":"1","name":"${name}"}`], []])
    t.equal((await read('t.csv', `id, name\n${body}`, { keyField: 'name' })).pairs[0]![0], 'Ada')
  }
})

t.test('a first row of plain text is the header, and the summary shows its names', async (t) => {
  let summary = ''
  const onLayout = (description: string): void => {
    summary = description
  }
  const { pairs, warnings } = await read('t.csv', 'alice,view_item\nbob,login', { onLayout })
  t.strictSame([pairs, warnings], [[[null, '{"alice":"bob","view_item":"login"}']], []])
  t.match(summary, /first row: header; columns: alice and view_item;/)
})

t.test('one cell that ends in a column word does not prove a header', async (t) => {
  const cities = 'Mexico City,12,25,31\nLisbon,8,15,22\nOslo,1,4,9'
  t.match(await refusal('t.csv', cities), /can be column names or data/)
  for (const text of [
    'city,mayor\nOslo,Bo',
    'userId,action\nbo,login',
    'home_city,job_title\nOslo,cook',
    'who,zip_code\nbo,123',
  ]) {
    t.strictSame((await read('t.csv', text)).warnings, [], text)
  }
})

t.test("an export from Confluent's UI loads as records with headers", async (t) => {
  const text = `[{"topic":"orders","partition":2,"offset":0,"timestamp":1798840000000,"timestampType":"CREATE_TIME",
    "headers":[{"key":"trace","stringValue":"1"}],"key":{"base64":"YQ=="},"value":{"total":12.50},"__confluent_index":0}]`
  const { records, pairs, warnings } = await read('t.json', text)
  t.strictSame(pairs, [['{"base64":"YQ=="}', '{"total":12.50}']])
  t.match(records[0], { partition: 2, timestamp: 1798840000000 })
  t.strictSame(records[0]!.headers, [{ key: 'trace', value: Buffer.from('1') }])
  assertMatch(t, warnings, [/without their schemas/])
})

t.test('a detected key of several words is refused', async (t) => {
  const line = '10:00:00 INFO app - {"n":1}'
  const message = await refusal('app.log', line)
  t.match(message, /several words/)
  t.strictSame((await read('app.log', line, adviceIn(message))).pairs, [[null, line]])
  t.strictSame((await read('app.log', line, { keySeparator: '-' })).warnings, [])
  for (const text of ['a - {}', '{"id": 1}|{}']) t.strictSame((await read('t', text)).warnings, [])
})

t.test('a space after each tab is data', async (t) => {
  const { pairs } = await read('t.tsv', '1\t Hello\n2\t world', { columns: 'id,token' })
  t.equal(pairs[0]![1], '{"id":"1","token":" Hello"}')
})

t.test('the key of a long first line is also detected in an upload', async (t) => {
  const line = `k\t{"a":"${'x'.repeat(1_500_000)}"}\n`
  t.equal((await read('t.txt', line, { limits: UPLOAD_LIMITS })).pairs[0]![0], 'k')
})
