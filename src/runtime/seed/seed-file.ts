import { absolutePath } from '../../env/disk/absolute-path.js'
import { NodeDisk } from '../../env/disk/node-disk.js'
import { rejectUnsafeIntegers } from '../../http/exact-numbers.js'
import { checkRecord, type RecordSeed } from '../../records/record-seed.js'
import { textOf } from '../../util/text.js'
import { checkSeed, type Seed, type TopicSeed } from './seed.js'

export type SeedFormat = 'yaml' | 'json' | 'jsonl' | 'csv'

const SUFFIXES: Readonly<Record<string, SeedFormat>> = {
  yaml: 'yaml',
  yml: 'yaml',
  json: 'json',
  jsonl: 'jsonl',
  ndjson: 'jsonl',
  csv: 'csv',
  tsv: 'csv',
}
const LINE_END = /\r\n|\r|\n/
const LINE_ENDS = new RegExp(LINE_END, 'g')
/** Matches the first non-blank line. */
const NOT_BLANK = /\S.*/
/** Field delimiters that spreadsheets use, depending on the locale. */
const DELIMITERS = [',', ';', '\t'] as const
/** A `sep=` first line, which tells spreadsheets the delimiter. */
const DELIMITER_LINE = /^"?sep=(.)"?$/i
const COLUMNS: readonly string[] = ['topic', 'partition', 'key', 'value', 'timestamp']
/** Prefix of CSV columns that hold record headers: `header.trace-id`. */
const HEADER_COLUMN = 'header.'

/** @throws TypeError for an unknown file extension */
export function seedFormatOf(path: string): SeedFormat {
  const format = SUFFIXES[/\.([^./\\]+)$/.exec(path)?.[1]?.toLowerCase() ?? '']
  if (format !== undefined) return format
  throw new TypeError(
    `${path}: the name of a seed file must end in .${Object.keys(SUFFIXES).join(', .')}`,
  )
}

/**
 * Reads a seed file.
 * @param readFile returns a file's content, or throws
 * @throws TypeError with the location of the problem
 */
export async function readSeedFile(
  path: string,
  readFile: (path: string) => string,
): Promise<Seed> {
  const format = seedFormatOf(path)
  return parseSeed(readFile(path), format, path)
}

/**
 * Parses seed content. YAML and JSON have the structure of a {@link Seed}. JSONL has one record per line, and
 * CSV has a header row followed by one record per row.
 * @param at the source to name in errors, such as the file's path
 * @param topic the default topic; `orders` for `orders.csv`
 * @throws TypeError with the location of the problem
 */
export async function parseSeed(
  content: string,
  format: SeedFormat,
  at: string,
  topic: string = topicIn(at),
): Promise<Seed> {
  try {
    switch (format) {
      case 'yaml':
        return checkSeed(await parseYaml(content))
      case 'json':
        return checkSeed(JSON.parse(content, rejectUnsafeIntegers))
      case 'jsonl':
        return ofRecords(parseLines(content), topic)
      case 'csv':
        return ofRecords(await parseRows(content), topic)
    }
  } catch (error) {
    throw new TypeError(`${at}: ${(error as Error).message}`, { cause: error })
  }
}

type PlacedRecord = RecordSeed & { readonly topic?: string }

interface RecordLine {
  /** Line number in the file. For a multi-line record, its last line. */
  readonly line: number
  readonly placed: PlacedRecord
}

function ofRecords(records: readonly RecordLine[], defaultTopic: string): Seed {
  const topics: Record<string, { records: RecordSeed[] }> = {}
  for (const { line, placed } of records) {
    checkRecord(`line ${line}: the record`, placed, ['topic'])
    const { topic = defaultTopic, ...record } = placed
    topics[topic] ??= { records: [] }
    topics[topic].records.push(record)
  }
  return { topics: topics satisfies Record<string, TopicSeed> }
}

async function parseYaml(text: string): Promise<unknown> {
  // yaml is a CommonJS package: its default export works in every bundle, but named exports do not.
  const { default: yaml } = await import('yaml')
  // Suppress warnings on stderr, because validation rejects those inputs anyway. An empty file is an empty
  // seed.
  return (
    yaml.parse(text.replaceAll(LINE_ENDS, '\n'), rejectUnsafeIntegers, { logLevel: 'error' }) ?? {}
  )
}

function parseLines(text: string): RecordLine[] {
  return text.split(LINE_END).flatMap((line, i) => {
    return line.trim() === '' ? [] : [{ line: i + 1, placed: parseLine(line, i + 1) }]
  })
}

function parseLine(line: string, number: number): PlacedRecord {
  try {
    return JSON.parse(line, rejectUnsafeIntegers)
  } catch (error) {
    throw new TypeError(`line ${number}: ${(error as Error).message}`, { cause: error })
  }
}

async function parseRows(text: string): Promise<RecordLine[]> {
  const { parse } = await import('csv-parse/sync')
  const [first = ''] = NOT_BLANK.exec(text) ?? []
  const specified = DELIMITER_LINE.exec(first)?.[1]
  const rows = parse(text, {
    columns: columnsOf,
    delimiter: specified ?? delimiterIn(first),
    from_line: specified === undefined ? 1 : 2,
    record_delimiter: ['\r\n', '\n', '\r'],
    skip_empty_lines: true,
    skip_records_with_empty_values: true,
    trim: true,
    info: true,
  }) as unknown as readonly {
    readonly record: Record<string, string>
    readonly info: { readonly lines: number }
  }[]
  return rows.map(({ record, info: { lines } }) => ({ line: lines, placed: ofRow(record) }))
}

/** Detects the delimiter from the header row. No valid column name contains a delimiter. */
function delimiterIn(header: string): string {
  const count = (delimiter: string): number => header.split(delimiter).length
  return DELIMITERS.reduce((best, each) => (count(each) > count(best) ? each : best))
}

/** @throws TypeError for an unknown column, or a duplicate that would hide another */
function columnsOf(names: readonly string[]): string[] {
  const columns = names.map((name, i) => {
    const lower = name.toLowerCase()
    if (lower.startsWith(HEADER_COLUMN)) return HEADER_COLUMN + name.slice(HEADER_COLUMN.length)
    if (COLUMNS.includes(lower)) return lower
    // Spreadsheets write empty columns to the right of a table.
    if (name === '') return `in unnamed column ${i + 1}`
    const known = [...COLUMNS, `${HEADER_COLUMN}NAME`].join(', ')
    throw new TypeError(`unknown column "${name}" in the header row. Valid columns: ${known}`)
  })
  const twice = columns.find((name, i) => columns.indexOf(name) < i)
  if (twice === undefined) return columns
  throw new TypeError(`duplicate column ${twice}`)
}

/** Treats an empty field as absent, except that an empty value is an empty string. */
function ofRow(row: Readonly<Record<string, string>>): PlacedRecord {
  const record: Record<string, unknown> = {}
  const headers: Record<string, string> = {}
  for (const [column, text] of Object.entries(row)) {
    if (text === '' && column !== 'value') continue
    if (column.startsWith(HEADER_COLUMN)) headers[column.slice(HEADER_COLUMN.length)] = text
    else if (column === 'partition') record.partition = Number(text)
    else if (column === 'timestamp') record.timestamp = /^-?\d+$/.test(text) ? Number(text) : text
    else record[column] = text
  }
  if (Object.keys(headers).length > 0) record.headers = headers
  return record as PlacedRecord
}

/** Returns the default topic of a file's records: its base name. */
export function topicIn(path: string): string {
  return path.replace(/^.*[/\\]/, '').replace(/\.[^.]*$/, '')
}

/** Validates a seed, or reads one from a path. @throws TypeError if it is invalid */
export async function loadSeed(seed: Seed | string): Promise<Seed> {
  return typeof seed === 'string' ? readSeedFile(seed, readText) : checkSeed(seed)
}

function readText(path: string): string {
  const bytes = new NodeDisk().readFile(absolutePath(path))
  if (bytes === undefined) throw new TypeError(`${path}: no such file`)
  try {
    return textOf(bytes)
  } catch (error) {
    throw new TypeError(`${path}: ${(error as Error).message}`, { cause: error })
  }
}
