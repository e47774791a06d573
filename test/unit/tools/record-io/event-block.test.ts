// Events go from a file to packed records without objects. These tests compare that with the general parsers.

import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { t } from '#tap'
import { JsonEventReader } from '../../../../src/tools/record-io/json/json-events.ts'
import { linesOf, parseItem } from '../../../../src/tools/record-io/json/json-lines.ts'
import { RowSplitter } from '../../../../src/tools/record-io/read/delimited-text.ts'
import { EventBlock } from '../../../../src/tools/record-io/read/event-block.ts'
import { EventConverter } from '../../../../src/tools/record-io/read/events.ts'
import { recordFile } from '../../../../src/tools/record-io/read/record-file.ts'
import {
  chunksOf,
  partitionedByKey,
  type RecordSource,
} from '../../../../src/tools/record-io/read/record-source.ts'
import type { RowOptions } from '../../../../src/tools/record-io/read/row-options.ts'
import { SchemaSerializer } from '../../../../src/tools/record-io/schemas/schema-serializer.ts'
import { serializedSource } from '../../../../src/tools/record-io/schemas/serialized-source.ts'
import type { PackedSource } from '../../../../src/tools/record-io/write/packed-records.ts'
import { packed } from '../../../../src/tools/record-io/write/packed-source.ts'
import { RecordImport } from '../../../../src/tools/record-io/write/record-import.ts'
import { valueJob } from '../../../../src/tools/schema-registry/decoding/value-job.ts'

const NOW_MS = 1_768_471_200_000

const fileOf = (text: string, name: string, options: RowOptions = {}): RecordSource =>
  recordFile(text, name, () => 't', { advise: JSON.stringify, ...options })

/** Hides the blocks of a source. */
const asObjects =
  (source: RecordSource): RecordSource =>
  () =>
    source()

/** Returns the result of a function, or the class and message of its error. */
async function outcomeOf<T>(run: () => T | Promise<T>): Promise<T | string> {
  try {
    return await run()
  } catch (error) {
    return `${(error as Error).constructor.name}: ${(error as Error).message}`
  }
}

async function rowsOf(source: PackedSource) {
  const all = []
  for await (const { records, rows } of source()) {
    for (const row of rows)
      all.push({
        at: records.placeOf(row),
        index: records.positionOf(row),
        ...records.recordAt(row),
      })
  }
  return all
}

const rarely = <T>(usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>): fc.Arbitrary<T> =>
  fc.oneof({ arbitrary: usual, weight: 20 }, { arbitrary: rare, weight: 1 })
const lineEnd = fc.constantFrom('\n', '\r\n', '\r')
const time = fc.integer({ min: NOW_MS - 1000, max: NOW_MS + 1000 })

const field = fc.constantFrom(
  ...String.raw`1 -0 1.50 null true "" "a" "é😀" "a\"b" "a\\" "\u00e9" "\/" [] {"k":1}`.split(' '),
  '" a \\" b "',
  '[ 1,\t2 ]',
)
const extraKey = rarely(fc.constant('x'), fc.constantFrom('k', 'K', 'a.k', 'A.K', '\\u006b'))
const keyName = rarely(fc.constant('k'), fc.constantFrom('K', 'other'))
const event = fc
  .tuple(
    keyName,
    field,
    keyName,
    field,
    rarely(time.map(String), field),
    extraKey,
    fc.constantFrom('', ' '),
  )
  .map(
    ([outer, first, inner, second, at, extra, space]) =>
      `${space}{"${outer}":${space}${first},${space}"a":{"${inner}":${second},"t":${at}},"t":${at},"${extra}":2}${space}`,
  )
const damagedEvent = fc
  .tuple(event, fc.nat(70), fc.nat(1), fc.constantFrom('', ...'}",\\\0\r\xa0'))
  .map(([text, at, removed, added]) =>
    (text.slice(0, at) + added + text.slice(at + removed)).toWellFormed(),
  )
const jsonLine = rarely(rarely(event, fc.constantFrom('', ' ', '\xa0')), damagedEvent)
const jsonLines = fc
  .tuple(fc.array(fc.tuple(jsonLine, lineEnd), { maxLength: 6 }), jsonLine)
  .map(([lines, last]) => lines.flat().join('') + last)
const jsonOptions = fc.record({
  keyField: fc.constantFrom(undefined, 'k', 'k', 'a.k', 'a.k', "$.a['k']", 'a.*', 'a..'),
  timestampField: fc.constantFrom(undefined, 't', 'a.t'),
})

t.test('the scan of JSON Lines gives the records and errors of the parser', async (t) => {
  let valid = 0
  const property = fc.property(jsonLines, jsonOptions, async (lines, options) => {
    const chunk = { lines, firstLine: 7 }
    const scanned = await outcomeOf(() => {
      const { records } = new JsonEventReader('t', options).readLines(chunk)
      return records.rows().map((row) => [records.placeOf(row), records.recordAt(row)])
    })
    const events = new EventConverter(options)
    const parsed = await outcomeOf(() =>
      linesOf(chunk).map((item) => {
        const at = `line ${item.line}: the event`
        return [at, events.record(at, parseItem(item))]
      }),
    )
    assert.deepEqual(scanned, parsed)
    if (typeof parsed !== 'string') valid++
  })
  await fc.assert(property, { seed: 1, numRuns: 600 })
  t.ok(valid > 200 && valid < 500, `${valid} texts are valid`)
})

t.test('an ordinary event is not parsed, also if its key is nested', async (t) => {
  const parsed = t.capture(EventConverter.prototype, 'record', EventConverter.prototype.record)
  const converted = t.capture(EventConverter.prototype, 'keyFrom', EventConverter.prototype.keyFrom)
  const lines = '{"k": "x", "a": {"k": 1}}\r\n'.repeat(5)
  const keysOf = async (...file: Parameters<typeof fileOf>): Promise<string> =>
    (await rowsOf(packed(fileOf(...file)))).map(({ key }) => key).join('')
  t.equal(await keysOf(lines, 'a.jsonl', { keyField: 'k' }), 'xxxxx')
  t.equal(await keysOf('[{"k":1},{"k":2}]', 'a.json', { keyField: 'k' }), '12')
  t.equal(await keysOf('id,k\n1,x\n2,"y"\n', 'a.csv', { keyField: 'K' }), 'xy')
  t.equal(parsed().length + converted().length, 0)
  t.equal(await keysOf(lines, 'a.jsonl', { keyField: 'a.k' }), '11111')
  t.equal(parsed().length, 1, 'the first event shows that the field is a path')
})

const cellText = fc.string({
  unit: fc.constantFrom(...'ab1 \t\xa0"\\,\n\r\x01\x7fé😀'),
  maxLength: 4,
})
const cell = fc
  .tuple(cellText, fc.boolean(), fc.constantFrom('', ' '))
  .map(([text, quotes, space]) => {
    const isQuoted = quotes || /[",\r\n]/.test(text)
    const source = isQuoted ? `${space}"${text.replaceAll('"', '""')}"${space}` : text
    return { source, text, trimmed: isQuoted ? text : text.trim() }
  })
/** The text of a table, and its rows that are not blank. */
const table = fc.tuple(fc.array(fc.tuple(cell, cell, cell)), lineEnd).map(([rows, end]) => {
  let text = ''
  const all = rows.map((cells) => {
    const line = 1 + text.split(/\r\n|\r|\n/).length
    text += cells.map(({ source }) => source).join() + end
    return { line, cells }
  })
  return {
    text,
    end,
    rows: all.filter(({ cells }) => cells.some((each) => each.text.trim() !== '')),
  }
})

t.test('a table has the same rows wherever its chunks end', async (t) => {
  const property = fc.property(table, fc.integer({ min: 1, max: 30 }), ({ text, rows }, size) => {
    const splitter = new RowSplitter(',', true, undefined, 2)
    const tables = []
    for (let at = 0; at < text.length; at += size)
      tables.push(splitter.split(text.slice(at, at + size), false))
    tables.push(splitter.split('', true))
    assert.deepEqual(
      tables.flatMap((each) => each.lines.map((_, row) => each.rowAt(row))),
      rows.map(({ line, cells }) => ({
        line,
        cells: cells.map((each) => each.trimmed),
        untrimmed: cells.map((each) => each.text),
      })),
    )
  })
  await t.resolves(fc.assert(property, { seed: 1, numRuns: 300 }))
})

t.test('a row of a table becomes the record that its cells give', async (t) => {
  const keyFields = fc.constantFrom(undefined, 'x', 'z', '$.y')
  const property = fc.property(
    table,
    keyFields,
    fc.boolean(),
    async ({ text, end, rows }, keyField, isPadded) => {
      const header = isPadded ? 'x, y, z' : 'x,y,z'
      const options = { delimiter: ',', firstRow: 'header', rows: 'events', keyField } as const
      const events = new EventConverter(options)
      const expected = rows.map(({ line, cells }) => {
        const named = new Map(
          cells.map((each, i) => ['xyz'[i]!, isPadded ? each.trimmed : each.text]),
        )
        const at = `line ${line}: the event`
        return [at, events.record(at, named), named]
      })
      const found = []
      for await (const chunk of fileOf(header + end + text, 'a.csv', options)())
        found.push(...chunk.map(({ at, record, cells }) => [at, record, cells!()]))
      assert.deepEqual(found, expected)
    },
  )
  await t.resolves(fc.assert(property, { seed: 1, numRuns: 150 }))
})

const STRICT_CONFIGS: readonly Readonly<Record<string, string>>[] = [
  { 'cleanup.policy': 'compact' },
  { 'max.message.bytes': '10' },
  { 'message.timestamp.after.max.ms': '0' },
  { 'message.timestamp.before.max.ms': '0' },
  {
    'cleanup.policy': 'delete',
    'retention.ms': '0',
    'retention.bytes': '0',
    'segment.bytes': '200',
  },
]

/** Returns all that an import finds out about a source, and the records that it would write. */
async function importOf(source: RecordSource) {
  const input = await RecordImport.read(source)
  const checks = STRICT_CONFIGS.map(async (configs) => {
    const topic = { partitions: 1, configs: (name: string) => configs[name] }
    const problems = await outcomeOf(() => input.check(new Map([['t', topic]]), NOW_MS))
    return [problems, input.findExpiries('t', topic, NOW_MS)]
  })
  const { count, hasPlainKeys } = input
  return {
    count,
    hasPlainKeys,
    checks: await Promise.all(checks),
    rows: await rowsOf(packed(source)),
  }
}

const orders = fc.array(
  fc.record({
    k: rarely(fc.stringMatching(/^[a-c]{1,9}$/), fc.constant('')),
    t: time,
    day: rarely(fc.nat(9), fc.constantFrom(3_000_000, 0.5)),
  }),
  { minLength: 1 },
)
const orderFile = fc
  .tuple(orders, fc.constantFrom('jsonl', 'json', 'csv'), fc.boolean(), fc.boolean())
  .map(([rows, type, hasKey, hasTime]) => {
    const lines = rows.map((row) =>
      type === 'csv' ? Object.values(row).join() : JSON.stringify(row),
    )
    const texts = {
      jsonl: lines.join('\n\n'),
      json: `[${lines}]`,
      csv: `k,t,day\n${lines.join('\n')}\nk,t,day`,
    }
    const options = {
      keyField: hasKey ? 'k' : undefined,
      timestampField: hasTime ? 't' : undefined,
    }
    return fileOf(texts[type], `a.${type}`, { ...options, rows: 'events' })
  })

const serializerOf = (schema: string) =>
  new SchemaSerializer(
    { encode: async (type, source, values) => valueJob.run({ type, source, values }) },
    { id: 7, schemaType: 'AVRO' },
    { schema, references: [] },
  )

function withSchema(source: RecordSource): RecordSource {
  const day = { name: 'day', type: { type: 'int', logicalType: 'date' } }
  const fields = [{ name: 'k', type: 'string' }, { name: 't', type: 'long' }, day]
  const schema = JSON.stringify({ type: 'record', name: 'Order', fields })
  return serializedSource(source, serializerOf(schema))
}

t.test(
  'an import has the same records, warnings and errors with blocks as with objects',
  async (t) => {
    const property = fc.property(orderFile, async (file) => {
      for (const stage of [partitionedByKey, withSchema]) {
        const expected = await outcomeOf(() => importOf(asObjects(stage(asObjects(file)))))
        assert.deepEqual(await outcomeOf(() => importOf(stage(file))), expected)
      }
    })
    await t.resolves(fc.assert(property, { seed: 1, numRuns: 40 }))
  },
)

t.test('a schema names the line of an invalid event in a later job of its block', async (t) => {
  const serializer = serializerOf('"int"')
  const file = (last: string) =>
    fileOf(`${'1\n'.repeat(4500)}${last}\n`, 'a.jsonl', { rows: 'events' })
  const rows = await rowsOf(packed(serializedSource(file('2'), serializer)))
  t.strictSame([rows.length, rows.at(-1)!.value!.toString('hex')], [4501, '000000000704'])
  await t.rejects(rowsOf(packed(serializedSource(file('"x"'), serializer))), {
    message: /^line 4501: the event: "x" does not match/,
  })
})

t.test('a schema keeps the keys and lines of blocks that it has read ahead', async (t) => {
  const count = 10_000
  const lines = Array.from({ length: count }, (_, i) => `{"k":"${i}","t":${NOW_MS},"day":1}\n`)
  const source = withSchema(fileOf(lines.join(''), 'a.jsonl', { keyField: 'k' }))
  const areBlocks = (await Array.fromAsync(chunksOf(source))).map(
    (each) => each instanceof EventBlock,
  )
  t.strictSame(areBlocks, Array(6).fill(true))
  const rows = (await rowsOf(packed(source))).map(({ at, index, key }) => `${at} ${index} ${key}`)
  t.equal(rows.join(), lines.map((_, i) => `line ${i + 1}: the event ${i} ${i}`).join())
})

t.test('a quoted cell of TSV is in doubt only if its lines look like rows', async (t) => {
  const read = (row: string) => rowsOf(packed(fileOf(`id\tname\n1\tx\n${row}\n`, 'a.tsv')))
  t.equal(String((await read('2\t"y"'))[1]!.value), '{"id":"2","name":"y"}')
  await t.rejects(read('2\t"y\n3\tz"'), { message: /^line 3: a quoted cell spans lines/ })
})

t.test('a schema rejects a binary value, but not the replacement character', async (t) => {
  const read = (line: string) =>
    rowsOf(
      packed(
        serializedSource(fileOf(line, 'a.jsonl', { rows: 'records' }), serializerOf('"string"')),
      ),
    )
  t.equal((await read('{"value":"\\"\ufffd\\""}'))[0]!.value!.toString('hex'), '000000000706efbfbd')
  await t.rejects(read('{"value":{"base64":"Iv8i"}}'), {
    message: /value is binary data, not JSON/,
  })
})
