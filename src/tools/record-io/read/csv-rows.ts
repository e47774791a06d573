import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { counted } from '../../../util/format.ts'
import { LINE_END } from '../../../util/text.ts'
import { isPlainText } from '../layout/first-row.ts'
import type { TableLayout } from '../layout/table-layout.ts'
import { checkRecord, type RecordSeed } from '../values/record-seed.ts'
import type { PreparedRecord } from '../write/packed-records.ts'
import { prepareRecord } from '../write/produce-records.ts'
import {
  caseMatcher,
  DELIMITER_LINE,
  defaultNames,
  fromLine,
  isBlank,
  type Row,
  RowSplitter,
} from './delimited-text.ts'
import { EventConverter } from './events.ts'
import type { OpenedContent } from './file-content.ts'
import { MIB, requireFileSize } from './read-limits.ts'
import { MaybeEventsError, type SourceRecord, type TopicOf } from './record-source.ts'
import { AS_LINES, ReadingError, type RowOptions, startLineOf } from './row-options.ts'
import { TimestampColumn } from './timestamp-column.ts'

/** Matches the characters that JSON escapes. */
const ESCAPED = /[^ !#-[\]-\uffff]/
const COLUMNS = ['topic', 'partition', 'key', 'value', 'timestamp'] as const
/** Prefix of columns that hold record headers: `header.trace-id`. */
const HEADER_COLUMN = 'header.'
const AS_DATA = { action: 'load it as data', options: { firstRow: 'only-header' } } as const

/**
 * Parses a table with one record or event per row.
 *
 * @param layout the options after detection
 * @throws TypeError
 */
export async function* parseRows(
  content: OpenedContent,
  topicOf: TopicOf,
  layout: TableLayout,
): AsyncGenerator<SourceRecord[]> {
  let parse: RowParser | undefined
  let repeatsHeader: ((row: Row) => boolean) | undefined
  // Each record can repeat the column names, which multiplies the size of a table.
  let namesLength = 0
  let rowCount = 0
  let skipped = 0
  // The last records carry the number of skipped rows, so each chunk waits for the next.
  let held: SourceRecord[] = []
  for await (const all of rowsOf(content, layout)) {
    let rows = all.filter((row) => !isBlank(row))
    if (rows.length === 0) continue
    if (parse === undefined) {
      const header = headerOf(rows[0]!, layout)
      namesLength = header.cells.join().length + 1
      parse = rowParser(header, topicOf, layout)
      if (layout.firstRow === 'header') repeatsHeader = headerTest(rows[0]!)
      if (layout.firstRow !== 'data') rows.shift()
    }
    const count = rows.length
    if (repeatsHeader !== undefined) rows = rows.filter((row) => !repeatsHeader!(row))
    skipped += count - rows.length
    rowCount += rows.length
    requireFileSize(rowCount * namesLength, content.limits)
    while (rows.length > 0) {
      if (held.length > 0) yield held
      held = rows.splice(0, Math.ceil(MIB / namesLength)).map(parse)
      if (rows.length > 0) await yieldToEventLoop()
    }
  }
  if (held.length === 0) return
  const warning = `Skipped ${counted(skipped, 'row that repeats', 'rows that repeat')} the header row. To keep such rows, set the first-row option to only-header`
  yield skipped > 0 ? held.with(0, { ...held[0]!, warnings: [warning] }) : held
}

type RowParser = (row: Row) => SourceRecord

/**
 * Returns a test for the rows that repeat the header, as in joined files.
 * It throws a ReadingError for the header of another table, and for a row that can equal the header by chance.
 */
function headerTest(header: Row): (row: Row) => boolean {
  const names = new Set(header.cells.filter(Boolean))
  let previous = header.cells
  return ({ cells, line }) => {
    const above = previous
    previous = cells
    if (!names.has(cells[0]!) && !names.has(cells[1]!)) return false
    const isSame = cells.join('\n') === header.cells.join('\n')
    if (isSame && cells.length > 1) return true
    if (!cells.every(isPlainText) || !(isSame || isOtherHeader(cells, above, names))) return false
    const problem = isSame ? 'repeats the header row' : 'looks like a second header row'
    throw new ReadingError(
      `line ${line} ${problem}. If files were joined, load each separately`,
      cells.length === header.cells.length ? [AS_DATA] : [],
    )
  }
}

/** Data can contain column names, so this requires all of them, or half of them in words below a number or a date. */
function isOtherHeader(cells: Row['cells'], above: Row['cells'], names: Set<string>): boolean {
  const known = new Set(cells.filter((cell) => names.has(cell))).size
  if (known > 1 && known === names.size) return true
  // The values of records need not have one type.
  const areRecords = names.has('key') && names.has('value')
  return !areRecords && 2 * known >= cells.length && !above.every(isPlainText)
}

function headerOf(first: Row, { columns, firstRow }: RowOptions): Row {
  if (columns === undefined && firstRow !== 'data') return first
  const { line, cells } = first
  const names = Array.isArray(columns) ? columns : defaultNames(cells)
  // Trailing delimiters add unnamed columns, as they do in a header row.
  const all = [...names, ...cells.slice(names.length).filter((cell) => cell === '')]
  if (all.length === cells.length) return { line, cells: all, untrimmed: all }
  throw new TypeError(
    `line ${line}: the row has ${cells.length} cells, but ${names.length} columns are named`,
  )
}

function rowParser(header: Row, topicOf: TopicOf, layout: TableLayout): RowParser {
  const parse =
    layout.rows === 'events'
      ? eventParser(header, topicOf(undefined), layout)
      : recordParser(header, topicOf, layout)
  const width = header.cells.length
  const mayMergeRows = layout.delimiter === '\t' && layout.quoting === undefined
  const first = layout.firstRow === 'data' ? 'first' : 'header'
  return (row) => {
    const { line, cells, multiline } = row
    if (
      mayMergeRows &&
      multiline?.split(LINE_END).every((each) => each.split('\t').length === width)
    ) {
      const problem = `line ${line}: a quoted cell spans lines that each look like a row`
      const literal = { action: 'read quotes as text', options: { quoting: 'none' } } as const
      const quoted = { action: 'keep the lines in one cell', options: { quoting: 'csv' } } as const
      throw new ReadingError(problem, cells.length === width ? [literal, quoted] : [literal])
    }
    if (cells.length === width) return parse(row)
    if (cells.length === 2 * width - 1 && cells.join().endsWith(header.cells.join()))
      throw new TypeError(`line ${line} ends with the header row. Join files with awk 1, not cat`)
    throw new ReadingError(
      `line ${line}: the row has ${cells.length} cells, but the ${first} row has ${width}`,
      [AS_LINES],
    )
  }
}

function recordParser(header: Row, topicOf: TopicOf, layout: RowOptions): RowParser {
  const columns = columnsOf(header.cells)
  const timestamps = new TimestampColumn(layout)
  const withMilliseconds = (at: string, cells: readonly string[]): readonly string[] => {
    const ms = timestamps.ofRecord(at, cells[columns.timestamp]!)
    return ms === undefined ? cells : cells.with(columns.timestamp, String(ms))
  }
  return ({ line, cells }) => {
    const at = `line ${line}: the record`
    const topic = topicOf((columns.topic >= 0 && cells[columns.topic]) || undefined)
    if (columns.timestamp < 0) return { at, topic, record: recordOf(at, columns, cells) }
    if (!layout.timestampUnit) timestamps.checkRecord(at, cells[columns.timestamp]!)
    return { at, topic, record: recordOf(at, columns, withMilliseconds(at, cells)) }
  }
}

function eventParser(header: Row, topic: string, options: TableLayout): RowParser {
  const names = header.cells
  const advice = `line ${header.line} must be a header row that names the columns`
  const headerError = (problem: string): TypeError =>
    options.columns
      ? new TypeError(problem)
      : new ReadingError(`${problem}: ${advice}`, [
          { action: 'load that line as data', options: { firstRow: 'data' } },
        ])
  const duplicate = names.find((name, i) => name !== '' && names.indexOf(name) < i)
  if (duplicate) throw headerError(`duplicate column ${duplicate}`)
  // Spaces are data (RFC 4180), unless the header row or all cells show that they are layout.
  const isPadded = options.hasPadding || header.untrimmed.some((name, i) => name !== names[i])
  const columnFor = caseMatcher(names)
  const events = new EventConverter({
    ...options,
    keyField: options.keyField && columnFor(options.keyField),
    timestampField: options.timestampField && columnFor(options.timestampField),
  })
  const named = [...names.keys()].filter((i) => names[i] !== '')
  // An empty name in the option `columns` skips a column.
  const firstChecked = Array.isArray(options.columns) ? options.columns.length : 1
  const unnamed = [...names.keys()].filter((i) => i >= firstChecked && names[i] === '')
  const plain = rowFormat(names, named)
  // pandas and R write row labels in an unnamed first column.
  const labelled = names[0] === '' ? rowFormat(names, [0, ...named]) : plain
  return ({ line, cells: trimmed, untrimmed }) => {
    const texts = isPadded ? trimmed : untrimmed
    const at = `line ${line}: the event`
    const unnamedWithData = unnamed.find((i) => texts[i] !== '')
    if (unnamedWithData !== undefined)
      throw headerError(`${at} has data in unnamed column ${unnamedWithData + 1}`)
    const format = texts[0] === '' ? plain : labelled
    const cells = () => format.cells(texts)
    const record = events.record(
      at,
      events.usesFields ? cells() : null,
      Buffer.from(format.json(texts)),
    )
    return { at, topic, record, cells }
  }
}

/** Returns the conversions of a row's cells in the given columns. */
function rowFormat(names: readonly string[], columns: readonly number[]) {
  const prefixes = columns.map(
    (column, i) => `${i === 0 ? '{' : '",'}${JSON.stringify(names[column])}:"`,
  )
  return {
    cells: (texts: readonly string[]) => new Map(columns.map((i) => [names[i]!, texts[i]!])),
    json: (texts: readonly string[]): string => {
      let json = ''
      for (let i = 0; i < columns.length; i++) {
        const text = texts[columns[i]!]!
        json += prefixes[i]! + (ESCAPED.test(text) ? JSON.stringify(text).slice(1, -1) : text)
      }
      return `${json}"}`
    },
  }
}

async function* rowsOf(
  { texts, limits }: OpenedContent,
  options: RowOptions,
): AsyncGenerator<readonly Row[]> {
  const startLine = startLineOf(options)
  const splitter = new RowSplitter(
    options.delimiter!,
    options.quoting !== 'none',
    limits,
    startLine,
  )
  let isFirst = true
  for await (const chunk of fromLine(texts(), startLine)) {
    yield splitter.split(isFirst ? chunk.replace(DELIMITER_LINE, '$1') : chunk, false)
    isFirst = false
  }
  yield splitter.split('', true)
}

/** The position of each column in a row, or -1 if the file lacks it. */
interface Columns extends Readonly<Record<(typeof COLUMNS)[number], number>> {
  readonly headers: readonly { readonly name: string; readonly index: number }[]
  /** Spreadsheets write empty columns to the right of a table. */
  readonly unnamed: readonly number[]
  readonly length: number
}

/** @throws TypeError for an unknown column, or a duplicate that would hide another */
function columnsOf(names: readonly string[]): Columns {
  const headers: { name: string; index: number }[] = []
  const unnamed: number[] = []
  const known = { topic: -1, partition: -1, key: -1, value: -1, timestamp: -1 }
  const seen = new Set<string>()
  for (const [index, name] of names.entries()) {
    const lower = name.toLowerCase()
    const column = COLUMNS.find((each) => each === lower)
    const header = name.slice(HEADER_COLUMN.length)
    if (column !== undefined) known[column] = index
    else if (lower.startsWith(HEADER_COLUMN)) headers.push({ name: header, index })
    else if (name === '') unnamed.push(index)
    else {
      const valid = [...COLUMNS, `${HEADER_COLUMN}NAME`].join(', ')
      throw new MaybeEventsError(
        `unknown column "${name}" in the header row. Valid columns: ${valid}`,
      )
    }
    const id = column ?? HEADER_COLUMN + header
    if (name !== '' && seen.has(id)) throw new TypeError(`duplicate column ${id}`)
    seen.add(id)
  }
  return { ...known, headers, unnamed, length: names.length }
}

/** Treats an empty cell as absent, except that an empty value is an empty string. */
function recordOf(at: string, columns: Columns, row: readonly string[]): PreparedRecord {
  const cell = (index: number): string | undefined => (index >= 0 && row[index]) || undefined
  const unnamedWithData = columns.unnamed.find(cell)
  if (unnamedWithData !== undefined) {
    throw new TypeError(`${at} has an unknown field in unnamed column ${unnamedWithData + 1}`)
  }
  const [partitionText, time] = [cell(columns.partition), cell(columns.timestamp)]
  const partition = partitionText === undefined ? undefined : Number(partitionText)
  const timestamp = time !== undefined && /^-?\d+$/.test(time) ? Number(time) : time
  const seed = {
    partition,
    timestamp,
    key: cell(columns.key),
    value: columns.value < 0 ? null : row[columns.value],
    headers: columns.headers
      .filter(({ index }) => cell(index))
      .map(({ name, index }) => ({ name, value: row[index] })),
  }
  if ((partition ?? timestamp) !== undefined) checkRecord(at, seed)
  return prepareRecord(at, seed as RecordSeed)
}
