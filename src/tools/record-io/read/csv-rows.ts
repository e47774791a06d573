import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { counted } from '../../../util/format.ts'
import { LINE_END } from '../../../util/text.ts'
import { isPlainText } from '../layout/first-row.ts'
import type { TableLayout } from '../layout/table-layout.ts'
import { checkRecord, type RecordSeed } from '../values/record-seed.ts'
import type { PreparedRecord } from '../write/packed-records.ts'
import { prepareRecord } from '../write/produce-records.ts'
import { CsvEventReader } from './csv-events.ts'
import { DELIMITER_LINE, defaultNames, fromLine, RowSplitter } from './delimited-text.ts'
import { EventBlock } from './event-block.ts'
import type { OpenedContent } from './file-content.ts'
import { MIB, requireFileSize } from './read-limits.ts'
import {
  MaybeEventsError,
  type SourceChunk,
  type SourceRecord,
  type TopicOf,
} from './record-source.ts'
import { AS_LINES, ReadingError, type RowOptions, startLineOf } from './row-options.ts'
import type { Row, RowTable } from './row-table.ts'
import { TimestampColumn } from './timestamp-column.ts'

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
): AsyncGenerator<SourceChunk> {
  let parse: RowsParser | undefined
  let repeatsHeader: HeaderTest | undefined
  // Each record can repeat the column names, which multiplies the size of a table.
  let namesLength = 0
  let rowCount = 0
  let skipped = 0
  // The last records carry the number of skipped rows, so each chunk waits for the next.
  let held: SourceChunk | undefined
  for await (const table of tablesOf(content, layout)) {
    let rows = table.lines.map((_, row) => row)
    if (rows.length === 0) continue
    if (parse === undefined) {
      const header = headerOf(table.rowAt(0), layout)
      namesLength = header.cells.join().length + 1
      parse = rowsParser(header, topicOf, layout)
      if (layout.firstRow === 'header') repeatsHeader = headerTest(table)
      if (layout.firstRow !== 'data') rows.shift()
    }
    const count = rows.length
    if (repeatsHeader !== undefined) rows = rows.filter((row) => !repeatsHeader!(table, row))
    skipped += count - rows.length
    rowCount += rows.length
    requireFileSize(rowCount * namesLength, content.limits)
    while (rows.length > 0) {
      if (held !== undefined) yield held
      held = parse(table, rows.splice(0, Math.ceil(MIB / namesLength)))
      if (rows.length > 0) await yieldToEventLoop()
    }
  }
  if (held === undefined) return
  const warning = `Skipped ${counted(skipped, 'row that repeats', 'rows that repeat')} the header row. To keep such rows, set the first-row option to only-header`
  yield skipped > 0 ? withWarning(held, warning) : held
}

function withWarning(chunk: SourceChunk, warning: string): SourceChunk {
  if (!(chunk instanceof EventBlock)) return chunk.with(0, { ...chunk[0]!, warnings: [warning] })
  chunk.warnings = [warning]
  return chunk
}

type RowsParser = (table: RowTable, rows: readonly number[]) => SourceChunk
type HeaderTest = (table: RowTable, row: number) => boolean

/**
 * Returns a test for the rows that repeat the header, as in joined files. It must receive all rows in order.
 * It throws a ReadingError for the header of another table, and for a row that can equal the header by chance.
 *
 * @param start the part of the table whose first row is the header
 */
function headerTest(start: RowTable): HeaderTest {
  const header = start.rowAt(0)
  const names = new Set(header.cells.filter(Boolean))
  const hasName = nameTest(names)
  let previousTable = start
  let previousRow = 0
  return (table, row) => {
    const aboveTable = previousTable
    const aboveRow = previousRow
    previousTable = table
    previousRow = row
    const first = table.firstCellOf(row)
    const mayBeHeader =
      hasName(table, first) || (table.widthOf(row) > 1 && hasName(table, first + 1))
    if (!mayBeHeader) return false
    const { cells, line } = table.rowAt(row)
    const above = aboveTable.cellsOf(aboveRow)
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

/** Returns a test for cells with one of some names. Most cells differ in their first character or their length. */
function nameTest(names: ReadonlySet<string>): (table: RowTable, cell: number) => boolean {
  const longest = new Map<number, number>()
  for (const name of names) {
    const initial = name.charCodeAt(0)
    // A quoted cell doubles its quotes.
    const { length } = name.replaceAll('"', '""')
    longest.set(initial, Math.max(length, longest.get(initial) ?? 0))
  }
  return (table, cell) => {
    const start = table.startOf(cell, true)
    const length = table.endOf(cell, true) - start
    if (length === 0 || length > (longest.get(table.text.charCodeAt(start)) ?? 0)) return false
    return names.has(table.textOf(cell, true))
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

function rowsParser(header: Row, topicOf: TopicOf, layout: TableLayout): RowsParser {
  const check = shapeCheck(header, layout)
  if (layout.rows === 'events') {
    const events = new CsvEventReader(header, topicOf(undefined), layout)
    return (table, rows) => events.read(table, rows, (row) => check(table, row))
  }
  const parse = recordParser(header, topicOf, layout)
  return (table, rows) =>
    rows.map((row) => {
      check(table, row)
      return parse(table.lines[row]!, table.cellsOf(row))
    })
}

/** Returns a check that a row has the header's number of cells, and is only one row. It throws a TypeError. */
function shapeCheck(header: Row, layout: TableLayout): (table: RowTable, row: number) => void {
  const width = header.cells.length
  const mayMergeRows = layout.delimiter === '\t' && layout.quoting === undefined
  const first = layout.firstRow === 'data' ? 'first' : 'header'
  return (table, row) => {
    const multiline = mayMergeRows ? table.multiline.get(row) : undefined
    const areRows = multiline?.split(LINE_END).every((each) => each.split('\t').length === width)
    if (!areRows && table.widthOf(row) === width) return
    const { line, cells } = table.rowAt(row)
    if (areRows) {
      const problem = `line ${line}: a quoted cell spans lines that each look like a row`
      const literal = { action: 'read quotes as text', options: { quoting: 'none' } } as const
      const quoted = { action: 'keep the lines in one cell', options: { quoting: 'csv' } } as const
      throw new ReadingError(problem, cells.length === width ? [literal, quoted] : [literal])
    }
    if (cells.length === 2 * width - 1 && cells.join().endsWith(header.cells.join()))
      throw new TypeError(`line ${line} ends with the header row. Join files with awk 1, not cat`)
    throw new ReadingError(
      `line ${line}: the row has ${cells.length} cells, but the ${first} row has ${width}`,
      [AS_LINES],
    )
  }
}

function recordParser(
  header: Row,
  topicOf: TopicOf,
  layout: RowOptions,
): (line: number, cells: readonly string[]) => SourceRecord {
  const columns = columnsOf(header.cells)
  const timestamps = new TimestampColumn(layout)
  const withMilliseconds = (at: string, cells: readonly string[]): readonly string[] => {
    const ms = timestamps.ofRecord(at, cells[columns.timestamp]!)
    return ms === undefined ? cells : cells.with(columns.timestamp, String(ms))
  }
  return (line, cells) => {
    const at = `line ${line}: the record`
    const topic = topicOf((columns.topic >= 0 && cells[columns.topic]) || undefined)
    if (columns.timestamp < 0) return { at, topic, record: recordOf(at, columns, cells) }
    if (!layout.timestampUnit) timestamps.checkRecord(at, cells[columns.timestamp]!)
    return { at, topic, record: recordOf(at, columns, withMilliseconds(at, cells)) }
  }
}

async function* tablesOf(
  { texts, limits }: OpenedContent,
  options: RowOptions,
): AsyncGenerator<RowTable> {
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
