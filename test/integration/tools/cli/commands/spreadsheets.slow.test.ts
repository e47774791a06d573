// Tables as spreadsheets save them, loaded through a schema by an import, a seed and the console.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { flagOf, type RowOptions } from '../../../../../src/tools/record-io/read/row-options.ts'
import { WITHOUT_NOTES } from '../../../../support/stderr.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const avro = (fields: Record<string, unknown>) => ({
  schema: JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
  }),
})
const json = (rules: object) => ({
  schemaType: 'JSON' as const,
  schema: JSON.stringify({
    properties: { id: { type: 'string' }, total: { type: 'number' } },
    ...rules,
  }),
})
const SCHEMAS = {
  order: avro({ id: 'string', total: 'double', day: { type: 'int', logicalType: 'date' } }),
  visit: avro({ id: 'string', at: { type: 'long', logicalType: 'timestamp-micros' } }),
  twins: avro({ id: 'string', total: 'int', Total: 'int' }),
  open: json({}),
  closed: json({ additionalProperties: false }),
  required: json({ required: ['id'] }),
  proto: {
    schemaType: 'PROTOBUF' as const,
    schema: 'syntax = "proto3"; message Order { string id = 1; double total = 2; }',
  },
}
const CLEAN = 'id,total,day\na,1234.5,2026-03-04\nb,2.25,2026-11-20\n'
const RECORDS = ['a {"id":"a","total":1234.5,"day":20516}', 'b {"id":"b","total":2.25,"day":20777}']

const logged: string[] = []
const logger = { ...silentLogger, warn: (_: object, text: string) => void logged.push(text) }
const schemas = Object.fromEntries(
  Object.entries(SCHEMAS).map(([name, schema]) => [name, { versions: [schema] }]),
)
const broker = await startBroker({ controlPort: 0, logger, seed: { schemas } })
t.teardown(() => broker.close())
const file = join(temporaryDirectory(t), 'orders.csv')
let topics = 0

async function samsa(name: string, ...args: string[]) {
  const words = [...args, '--json', '-b', broker.bootstrapServers]
  const [output] = await runCommand(name, words, {}, undefined, WITHOUT_NOTES)
  return JSON.parse(output!)
}

/** Each loads the file, and returns the warnings. */
const LOADERS: Record<
  string,
  (topic: string, subject: string, options: RowOptions) => Promise<string[]>
> = {
  async import(topic, subject, options) {
    const flags = Object.entries(options).map(([name, value]) => `--${flagOf(name)}=${value}`)
    return (await samsa('import', topic, file, '--value-subject', subject, ...flags)).warnings
  },
  async seed(topic, valueSchema, options) {
    logged.length = 0
    await broker.seed({ topics: { [topic]: { file, valueSchema, ...options } } })
    return [...logged]
  },
  async console(topic, valueSubject, options) {
    await broker.seed({ topics: { [topic]: {} } })
    const response = await fetch(`${broker.controlUrl}/console/api/topics/${topic}/import-file`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({
        name: file,
        base64: readFileSync(file, 'base64'),
        valueSubject,
        options,
      }),
    })
    if (!response.ok) throw new Error(await response.text())
    return ((await response.json()) as { warnings: string[] }).warnings
  },
}

for (const [name, loader] of Object.entries(LOADERS)) {
  const load = async (
    text: string,
    subject = 'order',
    options: RowOptions = { keyField: 'id' },
  ) => {
    const topic = `t${topics++}`
    writeFileSync(file, text)
    const warnings = await loader(topic, subject, options)
    const stored: { key: string; decodedValue: unknown }[] = (await samsa('records', topic)).records
    return {
      records: stored.map((each) => `${each.key} ${JSON.stringify(each.decodedValue)}`),
      warnings,
    }
  }

  t.test(`${name}: spellings with one reading give the clean result`, async (t) => {
    for (const text of [
      CLEAN,
      'ID,TOTAL,Day\na,"1,234.5",2026/03/04\nb,2.25,20 Nov 2026',
      'id;total;day\na;1234,5;March 4, 2026\nb;2,25;2026/11/20 0:00',
    ]) {
      t.same(await load(text), { records: RECORDS, warnings: [] }, text)
    }
    const { records } = await load('id,at\na,1970/01/01-00:00:01.000002 UTC', 'visit')
    t.same(records, ['a {"id":"a","at":1000002}'])
  })

  t.test(`${name}: ambiguous cells and columns are rejected`, async (t) => {
    for (const day of ['04/03/2026', '04-Mar-26', 'Mar 2026', '30 Feb 2026']) {
      await t.rejects(load(CLEAN.replace('2026-03-04', day)), { message: /line 2.*type date/ }, day)
    }
    await t.rejects(load(CLEAN.replace('2.25', '"2,250"')), {
      message: /line 3: the event.total: .*thousands separator/,
    })
    await t.rejects(load('id,TOTAL,Total\na,1,2', 'twins'), { message: /total is missing/ })
    await t.rejects(load('id,total,TOTAL,day\na,1,2,0'), { message: /has no field TOTAL/ })
  })

  t.test(`${name}: a serial date is refused, and loads in the advised format`, async (t) => {
    await t.rejects(load('id,total,day\na,1,46085\nb,2,46346'), {
      message: /line 2: the event.day is 46085.*2026-03-04.*2096-03-05.*as YYYY-MM-DD/,
    })
    const { records } = await load('id,total,day\na,1,2026-03-04\nb,2,2096-03-05')
    t.same(records, ['a {"id":"a","total":1,"day":20516}', 'b {"id":"b","total":2,"day":46085}'])
    t.same((await load('id,total,day\na,46085,20516')).warnings, [])
  })

  t.test(`${name}: an error names the line of a header after a title`, async (t) => {
    const message = /header row appears to be on line 3\.( |\n|\\n)To skip .*start.?line\D+3/i
    for (const text of [
      `Orders,,\n,,\n${CLEAN}`,
      `# Exported: Wed, 4 March, 10:00\n\n${CLEAN}`,
      `"Best" orders\r\n\r\n${CLEAN}`,
      `Orders\n\n${CLEAN.replaceAll(',', ';')}`,
    ]) {
      await t.rejects(load(text), { message }, text)
      await t.rejects(load(text, 'order', {}), { message }, text)
      t.same(await load(text, 'order', { keyField: 'id', startLine: 3 }), {
        records: RECORDS,
        warnings: [],
      })
    }
    await t.rejects(load(`Orders\n${CLEAN}c`, 'order', { startLine: 2 }), { message: /line 5: / })
    await t.rejects(load(CLEAN, 'order', { startLine: 4 }), {
      message: /ends before the start line 4/,
    })
    await t.rejects(load(CLEAN, 'order', { startLine: 0 }), { message: /integer of at least 1/ })
  })

  t.test(`${name}: a column fills its field regardless of letter case`, async (t) => {
    const text = 'ID;TOTAL\na;1.234,5'
    for (const subject of ['open', 'closed', 'required', 'proto']) {
      t.same(await load(text, subject), { records: ['a {"id":"a","total":1234.5}'], warnings: [] })
    }
  })
}
