import type { RecordModel } from '../../../operations/models.js'
import { compileFormat } from '../../../record-io/display/format-string.js'
import type { DecodedParts } from '../../../record-io/display/record-filter.js'
import { isPlainValue } from '../../../schema-registry/decoding/framing.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import { writeLines } from '../../context/write-lines.js'
import { withUsageErrors } from '../../parsing/usage.js'
import { cell, table, tableWithNotes, timeText } from '../../terminal/table.js'
import { escapeControls, escapeJson, isStdoutTerminal } from '../../terminal/terminal.js'
import { padEnd } from '../../terminal/text-width.js'
import type { DecodedRecord } from './record-decoder.js'
import { parseRange, timesOf } from './record-range.js'
import { notifyReadSpellings } from './spelling-notices.js'

const COLUMNS = ['PARTITION', 'OFFSET', 'TIME', 'KEY', 'VALUE'] as const
/** Fixed column widths for streamed output, which cannot measure later rows. */
const WIDTHS = [9, 8, 24, 12, 0]
const NOTHING: CommandOutput = { json: undefined, lines: [] }

export interface RecordPrinter {
  /** Resolves when the output can take more records. */
  add(records: readonly DecodedRecord[]): Promise<void>
  finish(isTruncated: boolean): Promise<CommandOutput>
}

/** Selects the output. Records are printed as they arrive if their number has no limit. @throws UsageError */
export function recordPrinter(call: CommandContext): RecordPrinter {
  const format = call.value('format')
  notifyReadSpellings(call, format)
  if (format !== undefined) return formatPrinter(call, format)
  if (call.has('all') && call.has('json')) return jsonArrayPrinter(call)
  const isStreamed = call.has('all') || call.has('follow')
  return isStreamed ? linePrinter(call, call.isTerminal === true) : tablePrinter(call)
}

/** Selects the output of `samsa consume`, which prints every record as it arrives. @throws UsageError */
export function streamPrinter(call: CommandContext): RecordPrinter {
  // A pipe gets only the values, as from kcat.
  const format = call.value('format') ?? (call.isTerminal || call.has('json') ? undefined : '%s\\n')
  notifyReadSpellings(call, format)
  return format === undefined ? linePrinter(call, true) : formatPrinter(call, format)
}

function tablePrinter(call: CommandContext): RecordPrinter {
  let all: DecodedRecord[] = []
  return {
    add: async (records) => {
      for (const record of records) all.push(record)
    },
    finish: async (isTruncated) => {
      if (!call.has('json')) {
        if (hasTimes(call) && !call.has('last')) all = mergedByTime(all)
        const hasSchemas = all.some(({ data, decoded }) => decoded.value && !isPlainValue(data))
        const notes = all.map(({ data }) => (hasSchemas && isPlainValue(data) ? 'no schema' : ''))
        const lines = call.isTerminal
          ? detailedTable(all, notes)
          : tableWithNotes(COLUMNS, all.map(rowOf), notes)
        return { json: undefined, lines }
      }
      const more = isTruncated ? ',"truncated":true' : ''
      return { ...NOTHING, jsonText: `{"records":[${all.map(jsonOf).join()}]${more}}` }
    },
  }
}

const hasTimes = (call: CommandContext): boolean =>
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

function detailedTable(
  records: readonly DecodedRecord[],
  notes: readonly string[],
): readonly string[] {
  if (!records.some(hasHeaders)) return tableWithNotes(COLUMNS, records.map(markedRow), notes)
  const rows = records.map((each) => [...markedRow(each), headersText(each)])
  return tableWithNotes([...COLUMNS, 'HEADERS'], rows, notes)
}

const hasHeaders = ({ data }: DecodedRecord): boolean => data.headers.length > 0

const headersText = ({ data }: DecodedRecord): string =>
  data.headers.map(({ key, value }) => (value === null ? key : `${key}=${value}`)).join(', ')

const markedRow = (record: DecodedRecord): unknown[] =>
  record.data.value === null ? rowOf(record).with(-1, '(tombstone)') : rowOf(record)

/** @param isDetailed whether to show headers and mark tombstones */
function linePrinter(call: CommandContext, isDetailed: boolean): RecordPrinter {
  const line = (row: readonly unknown[]): string =>
    row.map((value, i) => padEnd(cell(value), WIDTHS[i]!)).join('  ')
  const isJson = call.has('json')
  const textOf = (record: DecodedRecord): string => {
    if (isJson) return escapeJson(jsonOf(record))
    if (!isDetailed) return line(rowOf(record))
    const headers = hasHeaders(record) ? `  (headers: ${cell(headersText(record))})` : ''
    return line(markedRow(record)) + headers
  }
  let needsHeader = !isJson
  return {
    add: (records) => {
      const header = needsHeader ? [line(COLUMNS)] : []
      needsHeader = false
      return writeLines(call, header.concat(records.map(textOf)))
    },
    finish: async () => NOTHING,
  }
}

/** Writes the same document as {@link tablePrinter}, without holding the records in memory. */
function jsonArrayPrinter(call: CommandContext): RecordPrinter {
  const start = '{"records":['
  let count = 0
  return {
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

function formatPrinter(call: CommandContext, format: string): RecordPrinter {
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
function jsonOf({ model, messages, decoded: { key, value } }: DecodedRecord): string {
  const field = (name: string, json: string | undefined): string =>
    json === undefined ? '' : `,"${name}":${json}`
  return `${JSON.stringify({ ...model, ...messages }).slice(0, -1)}${field('decodedKey', key)}${field('decodedValue', value)}}`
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
