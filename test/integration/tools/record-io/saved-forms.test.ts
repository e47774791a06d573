// One random table, in every form in which people save it, gives the same records at every entry point.
import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import type { RowOptions } from '../../../../src/tools/record-io/read/row-options.ts'
import { type DataFile, type Outcome, startEntryPoints } from '../../../support/entry-points.ts'

const SEED = Number(process.env.SAVED_FORMS_SEED ?? 1)
/** By default, each syntax is saved in only some ways. */
const IS_COMPLETE = process.env.SAVED_FORMS_SEED !== undefined
const random = seededRandom(SEED)
const { withOptions, withoutOptions, produce } = await startEntryPoints(t)

type Row = Readonly<Record<string, string>>

interface Syntax {
  readonly suffix: string
  readonly print: (rows: readonly Row[]) => string
  readonly options?: RowOptions
  /** Whether one JSON value holds all rows, so that files cannot be joined. */
  readonly isClosed?: boolean
}

const lines = (texts: readonly string[]): string => texts.map((text) => `${text}\n`).join('')
const indented = (value: unknown): string => JSON.stringify(value, null, 2)

function table(suffix: string, delimiter: string): Syntax {
  const quoted = (cell: string): string =>
    cell.includes(delimiter) || cell.includes('"') ? `"${cell.replaceAll('"', '""')}"` : cell
  const print = (rows: readonly Row[]): string =>
    lines(
      [Object.keys(rows[0]!), ...rows.map(Object.values)].map((cells) =>
        cells.map(quoted).join(delimiter),
      ),
    )
  return { suffix, print }
}

const jsonLines = (rows: readonly Row[]): string => lines(rows.map((row) => JSON.stringify(row)))

const SYNTAXES: Readonly<Record<string, Syntax>> = {
  'CSV with commas': table('csv', ','),
  'CSV with semicolons': table('csv', ';'),
  'CSV with bars': table('csv', '|'),
  'CSV with tabs': table('csv', '\t'),
  TSV: table('tsv', '\t'),
  'JSON Lines': { suffix: 'jsonl', print: jsonLines },
  'JSON Lines in a .json file': { suffix: 'json', print: jsonLines },
  'an array': { suffix: 'json', print: JSON.stringify, isClosed: true },
  'an indented array': { suffix: 'json', print: indented, isClosed: true },
  'indented documents': { suffix: 'json', print: (rows) => lines(rows.map(indented)) },
  'a wrapper': {
    suffix: 'json',
    print: (results) => lines([JSON.stringify({ count: results.length, results })]),
    options: { arrayField: 'results' },
    isClosed: true,
  },
  'an indented wrapper': {
    suffix: 'json',
    print: (results) => lines([indented({ count: results.length, results })]),
    options: { arrayField: 'results' },
    isClosed: true,
  },
}
const keyedLines = (separator: string): Syntax => ({
  suffix: 'txt',
  print: (rows) => lines(rows.map((row) => Object.values(row).join(separator))),
})

interface Saving {
  /** @param parts the texts of the files that are joined, or else one text */
  readonly encode: (parts: readonly string[]) => Buffer
  readonly isJoined?: boolean
  readonly suffix?: string
  readonly options?: RowOptions
}

const marked = (parts: readonly string[]): string => parts.map((text) => `\ufeff${text}`).join('')
const windows1252 = (text: string): Buffer =>
  Buffer.from(text.replaceAll('€', '\x80').replaceAll('’', '\x92'), 'latin1')

const SAVINGS: Readonly<Record<string, Saving>> = {
  'UTF-8': { encode: ([text]) => Buffer.from(text!) },
  CRLF: { encode: ([text]) => Buffer.from(text!.replaceAll('\n', '\r\n')) },
  'no last line end': { encode: ([text]) => Buffer.from(text!.replace(/\n$/, '')) },
  gzip: { encode: ([text]) => gzipSync(text!), suffix: '.gz' },
  'UTF-8 with a mark': { encode: (parts) => Buffer.from(marked(parts)) },
  'UTF-16LE': { encode: (parts) => Buffer.from(marked(parts), 'utf16le') },
  'UTF-16BE': { encode: (parts) => Buffer.from(marked(parts), 'utf16le').swap16() },
  'Windows-1252': {
    encode: ([text]) => windows1252(text!),
    options: { encoding: 'windows-1252' },
  },
  joined: { encode: (parts) => Buffer.from(parts.join('')), isJoined: true },
  'joined with marks': { encode: (parts) => Buffer.from(marked(parts)), isJoined: true },
}

const WORDS = [
  'Ada',
  'Lee, Ann',
  'a;b',
  'x|y',
  '9" nail',
  '007',
  '12.50',
  'null',
  '{}',
  'a:b',
  '\\',
]
/** Every row has one of these, so that its encoding matters. */
const ACCENTED = ['Köln', '5 €', 'l’été']
const pick = <T>(choices: readonly T[]): T => choices[random.int(choices.length)]!

const randomEvents = (count: number): Row[] =>
  Array.from({ length: count }, (_, i) => ({
    id: `a${i}`,
    name: pick(WORDS),
    note: `${pick(ACCENTED)} ${pick(WORDS)}`,
  }))

interface Shape {
  readonly rowOf: (event: Row) => Row
  readonly hasKey: boolean
}

const recordShape = (key: string, value: string): Shape => ({
  rowOf: (event) => ({ [key]: event.id!, [value]: JSON.stringify(event) }),
  hasKey: true,
})
const SHAPES: Readonly<Record<string, Shape>> = {
  events: { rowOf: (event) => event, hasKey: false },
  records: recordShape('key', 'value'),
  'records in other letter case': recordShape('Key', 'VALUE'),
}

/** Returns each way to save the rows. A quick run continues its rotation through them. */
function filesOf(syntax: Syntax, rows: readonly Row[], all = IS_COMPLETE): [string, DataFile][] {
  const savings = Object.entries(SAVINGS).filter(
    ([, { isJoined }]) => !isJoined || (rows.length > 1 && !syntax.isClosed),
  )
  const split = 1 + random.int(Math.max(1, rows.length - 1))
  return (all ? savings : [savings[rotation++ % savings.length]!]).map(([name, saving]) => {
    const parts = saving.isJoined ? [rows.slice(0, split), rows.slice(split)] : [rows]
    const file = {
      suffix: syntax.suffix + (saving.suffix ?? ''),
      content: saving.encode(parts.map((part) => syntax.print(part))),
      options: { ...syntax.options, ...saving.options },
    }
    return [name, file]
  })
}
let rotation = 0

const JOINED_TABLES = /^.*Skipped 1 row that repeats the header row.*$/
const resultOf = ({ records, message }: Outcome) => ({
  records,
  message: message.replace(JOINED_TABLES, ''),
})

/** Returns the result of each entry point. Those without options get them from the first advice. */
async function loadEverywhere(file: DataFile, mayBeSeed: boolean): Promise<object> {
  const results: Record<string, object> = {}
  for (const [name, load] of Object.entries(withOptions)) results[name] = resultOf(await load(file))
  for (const [name, load] of Object.entries(withoutOptions)) {
    let outcome = await load(file)
    const refusals = Object.keys(file.options!).length + Number(mayBeSeed)
    for (let i = 0; i < refusals && outcome.records.length === 0; i++)
      outcome = (await outcome.advice[0]?.()) ?? outcome
    results[name] = resultOf(outcome)
  }
  return results
}

const ENTRY_POINTS = Object.keys({ ...withOptions, ...withoutOptions })
const everywhere = (records: readonly string[]) =>
  Object.fromEntries(ENTRY_POINTS.map((name) => [name, { records, message: '' }]))
const sizes = (): number[] => [1, 2 + random.int(30)]

for (const [syntaxName, syntax] of Object.entries(SYNTAXES)) {
  t.test(`${syntaxName} (seed ${SEED})`, async (t) => {
    for (const [shapeName, { rowOf, hasKey }] of Object.entries(SHAPES)) {
      for (const events of sizes().map(randomEvents)) {
        const records = events.map((each) => `${hasKey ? each.id : null} ${JSON.stringify(each)}`)
        // A seed path with one JSON document may be a misspelled seed, so it needs the advice.
        const mayBeSeed = syntax.isClosed
          ? !!syntax.options
          : syntax.suffix === 'json' && events.length === 1
        for (const [saving, file] of filesOf(syntax, events.map(rowOf))) {
          const name = `${events.length} ${shapeName}, ${saving}`
          t.strictSame(await loadEverywhere(file, mayBeSeed), everywhere(records), name)
        }
      }
    }
  })
}

t.test(`keyed lines, also in produce (seed ${SEED})`, async (t) => {
  for (const events of [...sizes(), ...sizes()].map(randomEvents)) {
    const rows = events.map(SHAPES.records!.rowOf)
    const records = rows.map(({ key, value }) => `${key} ${value}`)
    const keySeparator = pick([':', '\t', '|'])
    for (const [saving, file] of filesOf(keyedLines(keySeparator), rows)) {
      const name = `${rows.length} rows, ${saving}`
      t.strictSame(await loadEverywhere(file, false), everywhere(records), name)
      const produced = await produce({ ...file, options: { ...file.options, keySeparator } })
      t.strictSame(resultOf(produced), { records, message: '' }, `produce: ${name}`)
    }
  }
})

t.test(`JSON Lines in produce (seed ${SEED})`, async (t) => {
  for (const events of sizes().map(randomEvents)) {
    const records = events.map((event) => `null ${JSON.stringify(event)}`)
    for (const [saving, file] of filesOf(SYNTAXES['JSON Lines']!, events, true)) {
      const name = `${events.length} rows, ${saving}`
      t.strictSame(resultOf(await produce(file)), { records, message: '' }, name)
    }
  }
})
