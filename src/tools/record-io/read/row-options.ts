import { invalidKey } from '../../../util/key-path.ts'
import { DATE_ORDERS } from '../values/date-order.ts'

// The options of `samsa import`, seeds and the console that state how to read a data file.

/** The conversion of a data file's rows to records. */
export interface RowOptions {
  /** The format of a text file (default: detected). `documents` are JSON values that span lines. */
  readonly format?: 'json' | 'jsonl' | 'documents' | 'csv' | 'tsv' | 'lines' | undefined
  /** The encoding of a text file without a byte order mark, such as `windows-1252` (default: UTF-8). */
  readonly encoding?: string | undefined
  /** The field or path of a JSON document whose array holds the rows. */
  readonly arrayField?: string | undefined
  /** The text between the key and the value of each line. */
  readonly keySeparator?: string | undefined
  /** The text that stands for a null key or value in lines. It can be empty (default: none). */
  readonly nullMarker?: string | undefined
  /** Confirms that `null`, `NULL` and empty keys or values in lines are text. */
  readonly nulls?: 'text' | undefined
  /** The character between the cells of a table (default: detected). */
  readonly delimiter?: string | undefined
  /** Whether quotes can enclose a cell (`csv`, the default), or are always text (`none`). */
  readonly quoting?: 'csv' | 'none' | undefined
  /** The number of the line on which a table starts, after a title or comments (default: 1). */
  readonly startLine?: number | string | undefined
  /**
   * The meaning of a table's first row (default: `data` with `columns`, otherwise detected). With
   * `only-header`, a later row is data even if it repeats the header.
   */
  readonly firstRow?: 'header' | 'only-header' | 'data' | undefined
  /** The names of a table's columns, as a list or separated by commas. */
  readonly columns?: string | readonly string[] | undefined
  /** Whether a row is a whole value (`events`), or has `key` and `value` fields (default: detected). */
  readonly rows?: 'events' | 'records' | undefined
  /** The column or JSON path of an event's key (default: no key). */
  readonly keyField?: string | undefined
  /** The column or JSON path of an event's timestamp (default: the current time). */
  readonly timestampField?: string | undefined
  /**
   * The unit of a numeric timestamp, or `date` for digits such as 20260115. It is required unless the
   * numbers are plausible milliseconds.
   */
  readonly timestampUnit?: 's' | 'ms' | 'us' | 'ns' | 'date' | undefined
  /** The order of day and month in a timestamp such as `12/1/2010`. It is required for such dates. */
  readonly dateOrder?: 'day-first' | 'month-first' | undefined
}

type Name = keyof RowOptions

export const TABLE_OPTIONS = ['delimiter', 'quoting', 'startLine', 'firstRow', 'columns'] as const
export const ROW_OPTIONS = [
  'format',
  'encoding',
  'arrayField',
  'keySeparator',
  'nullMarker',
  'nulls',
  ...TABLE_OPTIONS,
  'rows',
  'keyField',
  'timestampField',
  'timestampUnit',
  'dateOrder',
] as const

export const OPTION_VALUES: Partial<Record<Name, readonly string[]>> = {
  format: ['json', 'jsonl', 'documents', 'csv', 'tsv', 'lines'],
  nulls: ['text'],
  quoting: ['csv', 'none'],
  firstRow: ['header', 'only-header', 'data'],
  rows: ['events', 'records'],
  timestampUnit: ['s', 'ms', 'us', 'ns', 'date'],
  dateOrder: DATE_ORDERS,
}

export const startLineOf = ({ startLine = 1 }: RowOptions): number => Number(startLine)

/** Converts `\t`, because a tab is hard to type in a shell or a form. */
export const withTabs = (text: string): string => text.replaceAll('\\t', '\t')
export const withoutTabs = (text: string): string => text.replaceAll('\t', '\\t')

/** Returns an option's name on the command line, without the dashes before it. */
export const flagOf = <Text extends string>(name: Text) =>
  name.replace(/[A-Z]/, '-$&').toLowerCase() as KebabCase<Text>

type KebabCase<Text> = Text extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `-${Lowercase<First>}`}${KebabCase<Rest>}`
  : Text

/** @param nameOf returns an option's name in errors @throws TypeError */
export function checkRowOptions(options: RowOptions, nameOf: (option: string) => string): void {
  for (const name of ROW_OPTIONS) {
    const expected = options[name] === undefined ? undefined : expectation(name, options[name])
    if (expected !== undefined) throw invalidKey(nameOf(name), `must be ${expected}`)
  }
  const forbid = (names: readonly Name[], reason: string): void => {
    const name = names.find((each) => options[each] !== undefined)
    if (name !== undefined) throw invalidKey(nameOf(name), reason)
  }
  const { format, keySeparator, rows } = options
  if (rows === 'records') {
    forbid(['keyField', 'timestampField', 'keySeparator'], 'applies only to events, not to records')
  }
  if (keySeparator !== undefined) {
    forbid([...TABLE_OPTIONS, 'keyField'], `cannot be used with ${nameOf('keySeparator')}`)
  }
  if (options.arrayField !== undefined) {
    forbid([...TABLE_OPTIONS, 'keySeparator'], `cannot be used with ${nameOf('arrayField')}`)
  }
  if (options.nullMarker !== undefined) {
    forbid([...TABLE_OPTIONS, 'arrayField'], `cannot be used with ${nameOf('nullMarker')}`)
  }
  if (format === undefined) return
  if (!/json|documents/.test(format)) forbid(['arrayField'], 'applies only to JSON')
  if (format !== 'csv' && format !== 'tsv') forbid(TABLE_OPTIONS, 'applies only to csv and tsv')
  if (format !== 'lines') forbid(['keySeparator', 'nullMarker'], 'applies only to the format lines')
}

/** Describes the valid values of an option, unless the given one is valid. */
function expectation(name: Name, value: unknown): string | undefined {
  if (name === 'columns' && Array.isArray(value)) {
    return value.every((each) => typeof each === 'string') ? undefined : 'a list of strings'
  }
  if (name === 'startLine') {
    const isValid = typeof value !== 'object' && /^[1-9]\d*$/.test(String(value))
    return isValid ? undefined : 'an integer of at least 1'
  }
  if (typeof value !== 'string') return 'a string'
  const valid = OPTION_VALUES[name]
  if (valid !== undefined && !valid.includes(value)) return `one of ${valid.join(', ')}`
  if (name === 'delimiter' && !/^[^"\r\n]$/.test(withTabs(value))) {
    return 'one character other than a quote, or \\t for a tab'
  }
  const needsText = name === 'keySeparator' || name === 'columns'
  return needsText && !/^.+$/.test(value) ? 'one line of text, and not empty' : undefined
}

/** A way to read a file. */
export interface Reading {
  /** A verb phrase, such as `load each line as a value`. */
  readonly action: string
  /** The options to change. An undefined one is to be removed. */
  readonly options: RowOptions
}

export const AS_EVENTS: Reading = {
  action: 'load each whole row as a value',
  options: { rows: 'events' },
}
const NOT_FOR_LINES = ROW_OPTIONS.filter((name) => !/^(null|encoding)/.test(name))
export const AS_LINES: Reading = {
  action: 'load each line as a value',
  options: {
    ...Object.fromEntries(NOT_FOR_LINES.map((name) => [name, undefined])),
    format: 'lines',
  },
}

/** Returns the reading of lines in which a text stands for null. */
export const asNull = (nullMarker: string): Reading => ({
  action: `store ${nullMarker === '' ? 'empty text' : `the text ${nullMarker}`} as a null key or value`,
  options: { nullMarker },
})

/** A file that needs other options. The likeliest reading is first. */
export class ReadingError extends TypeError {
  readonly problem: string
  readonly readings: readonly Reading[]

  constructor(problem: string, readings: readonly Reading[]) {
    super(problem)
    this.problem = problem
    this.readings = readings
  }
}
