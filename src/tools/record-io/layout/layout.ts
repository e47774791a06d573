/** Decides how to read a data file. `samsa import`, seeds and the console all use this decision. */
import { listed } from '../../../util/format.ts'
import { jsonItems } from '../json/json-lines.ts'
import { JsonSplitter } from '../json/json-splitter.ts'
import type { OpenedContent } from '../read/file-content.ts'
import {
  AS_LINES,
  ReadingError,
  type RowOptions,
  startLineOf,
  TABLE_OPTIONS,
  withTabs,
} from '../read/row-options.ts'
import { CONSUMER_PREFIX } from '../read/text-lines.ts'
import {
  checkKeySeparator,
  keyedReadings,
  missingSeparator,
  separatorBeforeJson,
} from './key-separators.ts'
import { kindOfJsonRows } from './row-kind.ts'
import { isJson, isJsonStructure, most, type Sample, sampleOf } from './sample.ts'
import { checkSingleDocument } from './single-document.ts'
import { type TableLayout, tableLayout, tableReadings } from './table-layout.ts'

const MAX_LISTED_NAMES = 5
const SYNTAX_NAMES = {
  avro: 'an Avro container',
  jsonl: 'JSON Lines',
  array: 'a JSON array',
  documents: 'JSON documents',
  table: 'a table',
  lines: 'lines of text',
}

/** The options for a file, completed by detection. */
export interface Layout extends TableLayout {
  readonly syntax: keyof typeof SYNTAX_NAMES
  /** Whether each line starts with the fields of Kafka's console consumer. */
  readonly hasPrefix?: boolean
}

/**
 * @param name the file's name, whose extension is evidence of its format
 * @param hasSchema whether a schema will check each row
 * @throws ReadingError if several readings fit, TypeError if none does
 */
export async function detectLayout(
  content: OpenedContent,
  name: string,
  given: RowOptions,
  hasSchema = false,
): Promise<Layout> {
  const hasField = (given.keyField ?? given.timestampField) !== undefined
  const options: RowOptions = hasField ? { ...given, rows: 'events' } : given
  const layout = content.isAvro
    ? avroLayout(options)
    : await textLayout(content, name, options, hasSchema || given.rows !== undefined)
  if (given.rows === 'records' && layout.rows === 'events') {
    throw new TypeError(`${SYNTAX_NAMES[layout.syntax]} can be loaded only as events`)
  }
  if (layout.rows === 'events' && layout.timestampField === undefined) {
    const option = layout.timestampUnit ? 'a timestamp unit' : layout.dateOrder && 'a date order'
    if (option) throw new TypeError(`the rows are events, so ${option} requires a timestamp field`)
  }
  return layout
}

/** Describes a layout in one line. */
export function describeLayout(layout: Layout, isGzip: boolean): string {
  const { syntax, delimiter, keySeparator, keyField, timestampField, timestampUnit } = layout
  const parts = [SYNTAX_NAMES[syntax] + (isGzip ? ' (gzip)' : '')]
  if (layout.arrayField !== undefined) parts.push(`array: ${layout.arrayField}`)
  if (syntax === 'table') {
    parts.push(`delimiter: ${JSON.stringify(delimiter)}`, `first row: ${layout.firstRow}`)
    parts.push(`columns: ${listed(layout.names!.filter(Boolean), MAX_LISTED_NAMES)}`)
  }
  const fieldOf = (given: string | undefined, own: string, absent: string): string => {
    if (layout.rows === 'records') return `the row's ${own}, if any`
    return given === undefined ? absent : `field ${given}`
  }
  const key = keySeparator
    ? `before ${JSON.stringify(keySeparator)}`
    : fieldOf(keyField, 'key', 'none')
  const unit = timestampUnit ? ` (${timestampUnit})` : ''
  const absent = layout.hasPrefix ? "the line's, if any" : 'current time'
  const timestamp = fieldOf(timestampField, 'timestamp', absent) + unit
  return [...parts, `rows: ${layout.rows}`, `key: ${key}`, `timestamp: ${timestamp}`].join('; ')
}

const hasTableOption = (options: RowOptions): boolean =>
  TABLE_OPTIONS.some((name) => options[name] !== undefined)

function avroLayout(options: RowOptions): Layout {
  const { keySeparator, nullMarker, arrayField } = options
  if (hasTableOption(options) || (keySeparator ?? nullMarker ?? arrayField) !== undefined) {
    throw new TypeError('the file is an Avro container, so the options for text files do not apply')
  }
  return { ...options, syntax: 'avro', rows: 'events' }
}

/** @param isRowKnown whether a single JSON document is meant as a row */
async function textLayout(
  content: OpenedContent,
  name: string,
  given: RowOptions,
  isRowKnown: boolean,
): Promise<Layout> {
  const sample = await sampleOf(content, startLineOf(given))
  const extension = /\.(\w+?)(?:\.gz)?$/.exec(name.toLowerCase())?.[1] ?? ''
  const prefixed = prefixedLayout(sample, given)
  if (prefixed !== undefined) return prefixed
  const isStated = (given.format ?? given.arrayField ?? given.keySeparator) !== undefined
  if (!isStated && !isRowKnown) checkSingleDocument(sample, name, given)
  const options = given.format ? given : { ...given, ...formatOf(sample, extension, given) }
  const { format, keySeparator } = options
  if (format === 'csv' || format === 'tsv') {
    return { ...tableLayout(sample, options), syntax: 'table' }
  }
  if (format === 'lines') {
    if (keySeparator && given.keySeparator === undefined)
      checkKeySeparator(sample.lines, keySeparator)
    return {
      ...options,
      syntax: 'lines',
      rows: 'events',
      keySeparator: keySeparator && withTabs(keySeparator),
    }
  }
  const syntax =
    format === 'documents' || options.arrayField !== undefined ? 'documents' : jsonSyntaxOf(sample)
  const rows =
    options.rows ?? (await kindOfJsonRows(jsonItems(content, syntax, options.arrayField)))
  return { ...options, syntax, rows }
}

/** Recognizes the console consumer's output with timestamps or positions. Its key ends at a tab. */
function prefixedLayout({ lines }: Sample, given: RowOptions): Layout | undefined {
  const rests = lines.map((line) => line.replace(CONSUMER_PREFIX, ''))
  if (given.format || lines.length === 0 || rests.some((rest, i) => rest === lines[i]))
    return undefined
  if (given.keySeparator === undefined && rests.some((rest) => rest.split('\t').length > 2)) {
    const problem =
      'the lines of the console consumer may include headers, which it prints ambiguously'
    throw new ReadingError(problem, [
      { action: 'split at the first tab', options: { keySeparator: '\t' } },
    ])
  }
  const hasKeys = rests.every((rest) => rest.includes('\t'))
  const keySeparator = given.keySeparator
    ? withTabs(given.keySeparator)
    : hasKeys
      ? '\t'
      : undefined
  return { ...given, syntax: 'lines', rows: 'events', keySeparator, hasPrefix: true }
}

function jsonSyntaxOf({ lines: [first = '', second] }: Sample): 'array' | 'jsonl' {
  if (!/^\s*\[/.test(first)) return 'jsonl'
  if (second === undefined || !isJson(first)) return 'array'
  throw new ReadingError('line 2: unexpected text after the JSON array', [AS_LINES])
}

function formatOf(sample: Sample, extension: string, given: RowOptions): RowOptions {
  const { lines } = sample
  if (given.arrayField !== undefined) return { format: 'documents' }
  if (given.keySeparator !== undefined) return { format: 'lines' }
  if (hasTableOption(given)) return { format: extension === 'tsv' ? 'tsv' : 'csv' }
  const keySeparator =
    given.keyField === undefined ? separatorBeforeJson(lines, given.nullMarker) : undefined
  if (keySeparator !== undefined) return { format: 'lines', keySeparator }
  if (given.nullMarker === undefined)
    return unkeyedFormatOf(
      sample,
      extension,
      (given.keyField ?? given.timestampField) !== undefined,
    )
  throw new ReadingError('a null marker applies only to lines, and no key separator was detected', [
    ...keyedReadings(lines),
    AS_LINES,
  ])
}

function unkeyedFormatOf(sample: Sample, extension: string, hasField: boolean): RowOptions {
  const { lines } = sample
  const [first = ''] = lines
  if (isJsonStructure(first) && first.includes('{')) return { format: 'json' }
  if (extension === 'csv' || extension === 'tsv') return { format: extension }
  if (
    lines.every(isJson) ||
    /^\s*\[\s*([[\]{"]|$|(-?[\d.e]+|true|false|null)\s*(,|\]?$))/i.test(first)
  ) {
    return { format: 'json' }
  }
  if (/^\s*\{/.test(first) && keyedReadings(lines).length === 0)
    return { format: objectFormatOf(sample) }
  return { format: textFormatOf(sample, extension, hasField) }
}

/** Distinguishes objects that span lines from JSON Lines with an invalid first line. */
function objectFormatOf({ text, lines, isWholeFile }: Sample): 'documents' | 'json' {
  const [first] = new JsonSplitter(0).split(`${text}\n`)
  if (first !== undefined && isJson(first.text)) return 'documents'
  const isIndented = lines[0]!.trim() === '{'
  const isLong = first === undefined && !isWholeFile && !most(lines.slice(1), isJsonStructure)
  return isIndented || isLong ? 'documents' : 'json'
}

function textFormatOf(
  sample: Sample,
  extension: string,
  hasField: boolean,
): 'json' | 'lines' | 'csv' {
  const { lines } = sample
  if (sample.text.includes('\0'))
    throw new ReadingError(
      'the file has NUL bytes, so it may be binary, but it is not an Avro container',
      [AS_LINES],
    )
  // The JSON reader names the invalid line.
  if (most(lines, isJsonStructure)) return 'json'
  const keyed = keyedReadings(lines)
  const { readings, isLikely } = tableReadings(sample)
  // Plain lines have no fields.
  if (hasField && readings.length > 0) return 'csv'
  if (keyed.length + readings.length === 0) {
    if (/json|avro/.test(extension)) return 'json'
    const problem = missingSeparator(lines)
    if (problem === undefined) return 'lines'
    throw new ReadingError(problem, [AS_LINES])
  }
  throw new ReadingError(
    'the text can be read in several ways',
    isLikely ? [...readings, AS_LINES, ...keyed] : [...keyed, AS_LINES, ...readings],
  )
}
