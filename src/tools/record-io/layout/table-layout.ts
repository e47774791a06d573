/** Detects the delimiter, the header row and the kind of rows of CSV and TSV. */
import { LINE_END } from '../../../util/text.ts'
import { caseMatcher, DELIMITER_LINE, defaultNames, RowSplitter } from '../read/delimited-text.ts'
import { areEventFields } from '../read/events.ts'
import {
  AS_LINES,
  type Reading,
  ReadingError,
  type RowOptions,
  startLineOf,
  withTabs,
} from '../read/row-options.ts'
import { isPlainText, judgeFirstRow } from './first-row.ts'
import { keyedReadings } from './key-separators.ts'
import { kindOfRecords } from './row-kind.ts'
import { SAMPLE_ROWS, type Sample } from './sample.ts'

const DELIMITERS = [',', ';', '\t', '|']
const RECORD_COLUMN = /^(|topic|partition|key|value|timestamp|header\..*)$/i

/** A suggestion lists the default names of this many columns, for the user to edit. */
const MAX_LISTED_COLUMNS = 12

/** The number of lines that are searched for a header row. */
const MAX_HEADER_LINE = 50
const COMMENT = /^\s*(#+|\/\/) /

const asData = (first: readonly string[], options: RowOptions = {}): Reading => ({
  action: 'load every row as a JSON object',
  options:
    first.length > MAX_LISTED_COLUMNS
      ? { ...options, firstRow: 'data' }
      : { ...options, columns: defaultNames(first).join() },
})
const AS_HEADER: Reading = {
  action: 'use the first row as column names',
  options: { firstRow: 'header' },
}
const splitAt = (delimiter: string): Reading => ({
  action: `split the cells at ${JSON.stringify(delimiter)}`,
  options: { delimiter },
})

export interface TableLayout extends RowOptions {
  readonly names?: readonly string[]
  /** Whether a space follows every delimiter, although no header row names the columns. */
  readonly hasPadding?: boolean | undefined
}

/** Completes the options of a table. @throws ReadingError */
export function tableLayout(sample: Sample, given: RowOptions): TableLayout {
  const startLine = lateHeaderLine(sample, given)
  if (startLine !== undefined) {
    const first = { action: 'use line 1 as the header row', options: { startLine: 1 } }
    throw new ReadingError(`the header row appears to be on line ${startLine}`, [
      { action: 'skip the lines before it', options: { startLine } },
      ...(namesAllCells(sample, { ...given, ...first.options }) ? [first] : []),
    ])
  }
  const delimiter = given.delimiter ? withTabs(given.delimiter) : delimiterOf(sample, given)
  const columns =
    typeof given.columns === 'string'
      ? given.columns.split(',').map((name) => name.trim())
      : given.columns
  const options = { ...given, delimiter, columns }
  const [first = []] = cellsOf(sample, options)
  const firstRow = given.firstRow ?? (columns ? 'data' : requireHeader(sample, options))
  const names = columns ?? (firstRow === 'data' ? defaultNames(first) : first)
  const isEvent = columns ? !areRecordColumns(names) : areEventFields(names)
  return {
    ...options,
    firstRow,
    names,
    hasPadding: columns || firstRow === 'data' ? hasPadding(sample, delimiter) : undefined,
    rows: given.rows ?? (isEvent ? 'events' : kindOfRecords(names)),
  }
}

/** Returns the line of a header row that follows a title or comments. */
function lateHeaderLine(sample: Sample, given: RowOptions): number | undefined {
  const firstRow = given.firstRow ?? (given.columns ? 'data' : 'header')
  if (given.startLine !== undefined || firstRow === 'data') return undefined
  const known = given.delimiter ? [withTabs(given.delimiter)] : fittingDelimiters(sample, given)
  const lines = sample.text.replace(DELIMITER_LINE, '$1').split(LINE_END)
  if (hasKnownNames(lines.slice(0, 1), given)) return undefined
  for (const delimiter of known.length > 0 ? known : DELIMITERS) {
    const index = firstWidestLine(lines.slice(0, MAX_HEADER_LINE), delimiter)
    const hasTitle = lines.slice(0, index).some((line) => widthOf(line, delimiter) > 0)
    if (!hasTitle) continue
    const table = { ...sample, text: lines.slice(index).join('\n') }
    if (!splitsEvenly(table, { ...given, delimiter })) continue
    const [first = [], ...rest] = cellsOf(table, { ...given, delimiter })
    if (rest.length === 0) continue
    if (hasKnownNames(first, given) || judgeFirstRow(first, rest) === 'header') return index + 1
  }
  return undefined
}

/** Tests whether the first row is a header with a name for each cell of the other rows. */
function namesAllCells(sample: Sample, options: RowOptions): boolean {
  try {
    const layout = tableLayout(sample, options)
    const [first = [], ...rest] = cellsOf(sample, layout)
    const isNamed = (row: readonly string[]): boolean =>
      row.length === first.length && row.every((cell, i) => !cell || first[i])
    const needsField = (options.keyField ?? options.timestampField) !== undefined
    return rest.every(isNamed) && (!needsField || hasKnownNames(first, options))
  } catch (error) {
    if (error instanceof TypeError) return false
    throw error
  }
}

function firstWidestLine(lines: readonly string[], delimiter: string): number {
  const widths = lines.map((line) => (COMMENT.test(line) ? 0 : widthOf(line, delimiter)))
  return widths.indexOf(Math.max(...widths))
}

/** Counts the cells of a line, without the empty ones that a spreadsheet adds after a title. */
function widthOf(line: string, delimiter: string): number {
  const cells = line
    .replace(/"[^"]*"/g, (quoted) => (quoted === '""' ? '' : 'text'))
    .split(delimiter)
  return cells.findLastIndex((cell) => cell.trim() !== '') + 1
}

function hasPadding({ lines }: Sample, delimiter: string): boolean {
  // A tab already separates cells visibly, so a space after it is data.
  if (delimiter === '\t') return false
  const unquoted = lines
    .join('\n')
    .replace(DELIMITER_LINE, '')
    .replace(/"[^"]*"/g, '""')
  const cells = unquoted.split('\n').flatMap((line) => line.split(delimiter).slice(1))
  const filled = cells.filter((cell) => cell.trim() !== '')
  return filled.length > 0 && filled.every((cell) => /^\s/.test(cell))
}

/** Returns the ways to read a text of unknown format as a table. */
export function tableReadings(sample: Sample): { readings: Reading[]; isLikely: boolean } {
  const delimiter = fittingDelimiters(sample, {}).at(-1)
  const [first = [], ...rest] = delimiter === undefined ? [] : cellsOf(sample, { delimiter })
  if (rest.length === 0) return { readings: [], isLikely: false }
  const verdict = judgeFirstRow(first, rest)
  const table: RowOptions = delimiter === ',' ? { format: 'csv' } : { delimiter }
  const resemblesRecords = !areEventFields(first) && !areRecordColumns(first)
  const withHeader: Reading = {
    action: 'load a table whose first row names the columns',
    options: { ...table, firstRow: 'header', ...(resemblesRecords && { rows: 'events' }) },
  }
  const withoutHeader = asData(first, table)
  const readings = {
    header: [withHeader],
    data: [withoutHeader],
    unclear: [withoutHeader, withHeader],
  }
  return { readings: readings[verdict], isLikely: verdict === 'header' || first.length > 2 }
}

const areRecordColumns = (names: readonly string[]): boolean =>
  names.every((name) => RECORD_COLUMN.test(name))

function hasKnownNames(row: readonly string[], { keyField, timestampField }: RowOptions): boolean {
  const isColumn = (field: string | undefined): boolean =>
    field !== undefined && row.includes(caseMatcher(row)(field))
  return isColumn(keyField) || isColumn(timestampField) || areRecordColumns(row)
}

function requireHeader(sample: Sample, options: RowOptions): 'header' {
  const [first = [], ...rest] = cellsOf(sample, options)
  if (hasKnownNames(first, options)) return 'header'
  const keyed = first.length <= 2 ? keyedReadings(sample.lines) : []
  const isKeyed =
    first.length === 1 && rest.length > 0 && keyed.length > 0 && !/^[\w -]+$/.test(first[0]!)
  const verdict = isKeyed ? 'data' : judgeFirstRow(first, rest)
  const shown = `the first row (${first.join(options.delimiter).slice(0, 60)})`
  if (verdict === 'header' || (verdict === 'unclear' && first.every(isPlainText))) return 'header'
  if (verdict === 'unclear')
    throw new ReadingError(`${shown} can be column names or data`, [AS_HEADER, asData(first)])
  const readings = first.length === 1 ? [...keyed, AS_LINES] : [asData(first), ...keyed, AS_LINES]
  // A trailing delimiter adds a column without any content.
  const names = first.filter((name, i) => name !== '' || rest.some((row) => row[i]))
  const canBeHeader = new Set(names).size === names.length && !names.includes('', 1)
  if (!canBeHeader)
    throw new ReadingError(`${shown} looks like data, not like column names`, readings)
  const problem = `${shown} is expected to name the columns, but looks like data`
  throw new ReadingError(problem, [...readings, AS_HEADER])
}

function delimiterOf(sample: Sample, options: RowOptions): string {
  const [first = ''] = sample.lines
  const stated = DELIMITER_LINE.exec(first)?.[2]
  if (stated !== undefined) return stated
  // Quoted names may contain other delimiters.
  const header = first.trimStart().replace(/"[^"]*"/g, '')
  const usual = commonestDelimiter(header, options.format === 'tsv' ? '\t' : ',')
  const fitting = fittingDelimiters(sample, options)
  const other = fitting.findLast((each) => each !== usual)
  if (other === undefined || /^header\./i.test(header)) return usual
  if (!fitting.includes(usual)) return other
  // A writer that uses another delimiter does not quote commas, so only the comma is in doubt.
  if (usual !== ',') return usual
  const isPadding = other === '\t' && !header.replace(/,\s+/g, ',').includes('\t')
  if (isPadding) return usual
  const problem = `both ${JSON.stringify(other)} and "," split all rows evenly`
  const isLikely = header.split(other).length > header.split(/,(?! )/).length
  throw new ReadingError(problem, (isLikely ? [other, usual] : [usual, other]).map(splitAt))
}

function commonestDelimiter(header: string, fallback: string): string {
  const count = (delimiter: string): number => header.split(delimiter).length
  if (fallback === '\t' && /[^\s,;]\t+[^\s,;]/.test(header)) return fallback
  if (count('|') > 1 && !/[,;\t]|^header\./i.test(header)) return '|'
  return [',', ';', '\t'].reduce(
    (best, each) => (count(each) > count(best) ? each : best),
    fallback,
  )
}

const fittingDelimiters = (sample: Sample, { quoting }: RowOptions): string[] =>
  DELIMITERS.filter((delimiter) => splitsEvenly(sample, { delimiter, quoting }))

/** Tests whether all rows have the same number of cells, and the first has at least two filled ones. */
function splitsEvenly(sample: Sample, options: RowOptions): boolean {
  try {
    const [first = [], ...rest] = cellsOf(sample, options)
    return first.filter(Boolean).length > 1 && rest.every((row) => row.length === first.length)
  } catch (error) {
    if (error instanceof TypeError) return false
    throw error
  }
}

/** @throws TypeError for a misplaced quote */
function cellsOf(
  { text, isWholeFile, limits }: Sample,
  options: RowOptions,
): (readonly string[])[] {
  const splitter = new RowSplitter(
    options.delimiter!,
    options.quoting !== 'none',
    limits,
    startLineOf(options),
  )
  const table = splitter.split(text.replace(DELIMITER_LINE, '$1'), isWholeFile)
  return table.lines.slice(0, SAMPLE_ROWS).map((_, row) => table.cellsOf(row))
}
