import type { RecordModel } from '../../../operations/models.js'
import { compileFormat } from '../../../record-io/display/format-string.js'
import type { DecodedParts } from '../../../record-io/display/record-filter.js'
import { isPlainValue } from '../../../schema-registry/decoding/framing.js'
import type { CommandOutput } from '../../context/command.js'
import { writeLines } from '../../context/write-lines.js'
import { withUsageErrors } from '../../parsing/usage.js'
import { cell, table, tableWithNotes, timeText } from '../../terminal/table.js'
import { escapeControls, escapeJson, isStdoutTerminal } from '../../terminal/terminal.js'
import { padEnd } from '../../terminal/text-width.js'
import type { ReadCall } from './options.js'
import { FILTER_OPTIONS } from './options.js'
import type { DecodedRecord } from './record-decoder.js'
import { parseRange, timesOf } from './record-range.js'
import { groupsText, matchesText, type ShownRecord } from './result-details.js'
import { notifyReadSpellings } from './spelling-notices.js'
import { isSeveralTopics } from './topic-set.js'

const COLUMNS = ['PARTITION', 'OFFSET', 'TIME', 'KEY', 'VALUE'] as const
/** Fixed column widths for streamed output, which cannot measure later rows. */
const WIDTHS: Readonly<Record<string, number>> = {
  TOPIC: 20,
  PARTITION: 9,
  OFFSET: 8,
  TIME: 24,
  KEY: 12,
  'NOT COMMITTED BY': 16,
  MATCH: 24,
  VALUE: 0,
}
const NOTHING: CommandOutput = { json: undefined, lines: [] }

export interface RecordPrinter {
  /** Whether the records need their `details`. */
  readonly showsDetails?: boolean
  /** Resolves when the output can take more records. */
  add(records: readonly ShownRecord[]): Promise<void>
  finish(isTruncated: boolean): Promise<CommandOutput>
}

/** The columns of a table, whose last one is the value. */
interface Layout {
  readonly columns: readonly string[]
  readonly rowOf: (record: ShownRecord) => unknown[]
  readonly showsDetails: boolean
}

function layoutOf(call: ReadCall): Layout {
  if (!isSeveralTopics(call.args)) return { columns: COLUMNS, rowOf, showsDetails: false }
  const hasFilter = FILTER_OPTIONS.some(call.isGiven)
  const added = ['NOT COMMITTED BY', ...(hasFilter ? ['MATCH'] : [])]
  return {
    columns: ['TOPIC', ...COLUMNS.slice(0, -1), ...added, 'VALUE'],
    rowOf: (record) => {
      const details = [
        groupsText(record.details!),
        ...(hasFilter ? [matchesText(record.details!)] : []),
      ]
      return [record.model.topic, ...rowOf(record).toSpliced(-1, 0, ...details)]
    },
    showsDetails: true,
  }
}

/** The output of one topic has fixed columns in a pipe, because scripts depend on them. */
const showsHeaders = (call: ReadCall): boolean => call.isTerminal || isSeveralTopics(call.args)

/** Selects the output. Records are printed as they arrive if their number has no limit. @throws UsageError */
export function recordPrinter(call: ReadCall): RecordPrinter {
  const format = call.value('format')
  notifyReadSpellings(call, format)
  if (format !== undefined) return formatPrinter(call, format)
  if (call.has('all') && call.has('json')) return jsonArrayPrinter(call)
  const isStreamed = call.has('all') || call.has('follow')
  return isStreamed ? linePrinter(call, showsHeaders(call)) : tablePrinter(call)
}

/** Selects the output of `samsa consume`, which prints every record as it arrives. @throws UsageError */
export function streamPrinter(call: ReadCall): RecordPrinter {
  // A pipe gets only the values, as from kcat, after their topics if there are several.
  const piped = isSeveralTopics(call.args) ? '%t\\t%s\\n' : '%s\\n'
  const format = call.value('format') ?? (call.isTerminal || call.has('json') ? undefined : piped)
  notifyReadSpellings(call, format)
  return format === undefined ? linePrinter(call, true) : formatPrinter(call, format)
}

function tablePrinter(call: ReadCall): RecordPrinter {
  const layout = layoutOf(call)
  let all: ShownRecord[] = []
  return {
    showsDetails: layout.showsDetails,
    add: async (records) => {
      for (const record of records) all.push(record)
    },
    finish: async (isTruncated) => {
      if (!call.has('json')) {
        // Several topics are already merged.
        const isMerged = call.isGiven('last') || isSeveralTopics(call.args)
        if (hasTimes(call) && !isMerged) all = mergedByTime(all)
        const lines = showsHeaders(call)
          ? detailedTable(layout, all)
          : tableWithNotes(layout.columns, all.map(layout.rowOf), notesOf(all))
        return { json: undefined, lines }
      }
      const more = isTruncated ? ',"truncated":true' : ''
      return { ...NOTHING, jsonText: `{"records":[${all.map(jsonOf).join()}]${more}}` }
    },
  }
}

const hasTimes = (call: ReadCall): boolean =>
  Object.values(timesOf(parseRange(call))).some((timeMs) => timeMs !== undefined)

/** Merges the partitions by timestamp, and keeps the order within each. */
function mergedByTime(records: readonly DecodedRecord[]): DecodedRecord[] {
  const newest = new Map<number, number>()
  const entries = records.map((record) => {
    const { partition, timestampMs } = record.model
    const timeMs = Math.max(timestampMs, newest.get(partition) ?? timestampMs)
    newest.set(partition, timeMs)
    return { record, timeMs }
  })
  return entries.sort((a, b) => a.timeMs - b.timeMs).map(({ record }) => record)
}

/** Marks the values without a schema in the topics whose other values have one. */
function notesOf(records: readonly DecodedRecord[]): string[] {
  const serialized = records.filter(({ data, decoded }) => decoded.value && !isPlainValue(data))
  const topics = new Set(serialized.map(({ model }) => model.topic))
  return records.map(({ model, data }) =>
    topics.has(model.topic) && isPlainValue(data) ? 'no schema' : '',
  )
}

function detailedTable(layout: Layout, records: readonly ShownRecord[]): readonly string[] {
  const rows = records.map((each) => markedRow(layout, each))
  if (!records.some(hasHeaders)) return tableWithNotes(layout.columns, rows, notesOf(records))
  const withHeaders = rows.map((row, i) => [...row, headersText(records[i]!)])
  return tableWithNotes([...layout.columns, 'HEADERS'], withHeaders, notesOf(records))
}

const hasHeaders = ({ data }: DecodedRecord): boolean => data.headers.length > 0

const headersText = ({ data }: DecodedRecord): string =>
  data.headers.map(({ key, value }) => (value === null ? key : `${key}=${value}`)).join(', ')

const markedRow = (layout: Layout, record: ShownRecord): unknown[] =>
  record.data.value === null ? layout.rowOf(record).with(-1, '(tombstone)') : layout.rowOf(record)

/** @param isDetailed whether to show headers and mark tombstones */
function linePrinter(call: ReadCall, isDetailed: boolean): RecordPrinter {
  const layout = layoutOf(call)
  const widths = layout.columns.map((name) => WIDTHS[name]!)
  const line = (row: readonly unknown[]): string =>
    row.map((value, i) => padEnd(cell(value), widths[i]!)).join('  ')
  const isJson = call.has('json')
  const textOf = (record: ShownRecord): string => {
    if (isJson) return escapeJson(jsonOf(record))
    if (!isDetailed) return line(layout.rowOf(record))
    const headers = hasHeaders(record) ? `  (headers: ${cell(headersText(record))})` : ''
    return line(markedRow(layout, record)) + headers
  }
  let needsHeader = !isJson
  return {
    showsDetails: layout.showsDetails,
    add: (records) => {
      const header = needsHeader ? [line(layout.columns)] : []
      needsHeader = false
      return writeLines(call, header.concat(records.map(textOf)))
    },
    finish: async () => NOTHING,
  }
}

/** Writes the same document as {@link tablePrinter}, without holding the records in memory. */
function jsonArrayPrinter(call: ReadCall): RecordPrinter {
  const start = '{"records":['
  let count = 0
  return {
    showsDetails: isSeveralTopics(call.args),
    add: (records) => {
      const items = records.map((each) => `${count++ === 0 ? start : ','}${jsonOf(each)}`)
      return call.write(escapeJson(items.join('')))
    },
    finish: async () => {
      await call.write(`${count === 0 ? start : ''}]}\n`)
      return NOTHING
    },
  }
}

function formatPrinter(call: ReadCall, format: string): RecordPrinter {
  if (/^[a-z]{2,}$/i.test(format)) {
    call.notify(`--format ${format} is printed literally; use tokens such as '%k %s\\n', or --json`)
  }
  // A pipe or file gets the exact bytes. A terminal would interpret control characters.
  const escaped = (bytes: Buffer): Buffer =>
    Buffer.from(bytes.toString().replace(/[^\n\t]+/g, escapeControls))
  const render = withUsageErrors('--format', () =>
    compileFormat(format, isStdoutTerminal() ? escaped : undefined),
  )
  const bytesOf = ({ model, data, decoded: { key, value } }: DecodedRecord): Buffer =>
    render({
      ...model,
      key: key === undefined ? data.key : Buffer.from(key),
      value: value === undefined ? data.value : Buffer.from(value),
      headers: data.headers,
    })
  return {
    add: (records) => call.write(Buffer.concat(records.map(bytesOf))),
    finish: async () => NOTHING,
  }
}

/** Inserts the decoded JSON as text, because parsing it would round long numbers. */
function jsonOf({ model, messages, details, decoded: { key, value } }: ShownRecord): string {
  const field = (name: string, json: string | undefined): string =>
    json === undefined ? '' : `,"${name}":${json}`
  return `${JSON.stringify({ ...model, ...messages, ...details }).slice(0, -1)}${field('decodedKey', key)}${field('decodedValue', value)}}`
}

const rowOf = ({ model, decoded }: { model: RecordModel; decoded?: DecodedParts }): unknown[] => [
  model.partition,
  model.offset,
  timeText(model.timestampMs),
  decoded?.key ?? model.key,
  decoded?.value ?? model.value,
]

/** Formats records without decoding them. */
export function recordsOutput(json: { readonly records: readonly RecordModel[] }): CommandOutput {
  return {
    json,
    lines: table(
      COLUMNS,
      json.records.map((model) => rowOf({ model })),
    ),
  }
}
