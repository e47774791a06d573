// The table of records. A pipe gets the stored text, and a terminal readable text that fits it.

import { once } from '../../../../protocol/once.ts'
import { readableJson } from '../../../../util/json-escapes.ts'
import type { RecordModel } from '../../../admin/models.ts'
import { readableText } from '../../../record-io/display/display-bytes.ts'
import { withReadableParts } from '../../../record-io/display/record-filter.ts'
import { isPlainValue } from '../../../schema-registry/decoding/framing.ts'
import type { CommandOutput } from '../../context/command.ts'
import { FittedTable } from '../../terminal/fitted-table.ts'
import { cell, columnWidths, tableWithNotes, timeText } from '../../terminal/table.ts'
import { terminalColumns } from '../../terminal/terminal.ts'
import { padEnd } from '../../terminal/text-width.ts'
import { FILTER_OPTIONS, type ReadCall } from './options.ts'
import { type DecodedRecord, undecodedRecord } from './record-decoder.ts'
import { groupsText, matchesText, type ShownRecord } from './result-details.ts'
import { isSeveralTopics } from './topic-set.ts'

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
/** The columns that get lines of their own on a narrow terminal, in the order in which they do. */
const MOVABLE = ['NOTE', 'HEADERS', 'VALUE', 'MATCH', 'KEY', 'NOT COMMITTED BY']
const TRUNCATION_NOTICE =
  "text that ends with … is truncated; for all of it, use --json, --format '%s\\n' or a pipe"

/** The columns of a table, whose last one is the value. */
interface Layout {
  readonly columns: readonly string[]
  readonly rowOf: (record: ShownRecord) => unknown[]
}

function layoutOf(call: ReadCall): Layout {
  if (!isSeveralTopics(call.args)) return { columns: COLUMNS, rowOf }
  const hasFilter = FILTER_OPTIONS.some(call.isGiven)
  const added = ['NOT COMMITTED BY', ...(hasFilter ? ['MATCH'] : [])]
  return {
    columns: ['TOPIC', ...COLUMNS.slice(0, -1), ...added, 'VALUE'],
    rowOf: (record) => {
      const details = [
        groupsText(record.details!),
        ...(hasFilter ? [matchesText(record.details!, call.isTerminal)] : []),
      ]
      return [record.model.topic, ...rowOf(record).toSpliced(-1, 0, ...details)]
    },
  }
}

export function recordTable(call: ReadCall, records: readonly ShownRecord[]): readonly string[] {
  const layout = layoutOf(call)
  const notes = notesOf(records)
  return call.isTerminal
    ? terminalTable(call, layout, records, notes)
    : pipedTable(layout, records, notes)
}

function pipedTable(
  layout: Layout,
  records: readonly ShownRecord[],
  notes: readonly string[],
): readonly string[] {
  const rows = records.map((each) => markedRow(layout, each))
  if (!records.some(hasHeaders)) return tableWithNotes(layout.columns, rows, notes)
  const withHeaders = rows.map((row, i) => [...row, headersText(records[i]!)])
  return tableWithNotes([...layout.columns, 'HEADERS'], withHeaders, notes)
}

/** Returns a function that formats the next records of a table, and its header before the first. */
export function streamedTable(call: ReadCall): (records: readonly ShownRecord[]) => string[] {
  const layout = layoutOf(call)
  const { header, linesOf } = call.isTerminal ? terminalStream(call, layout) : pipedStream(layout)
  return (records) => header.splice(0).concat(records.flatMap(linesOf))
}

interface RowFormat<Row> {
  readonly header: string[]
  readonly linesOf: (row: Row) => string[]
}

function pipedStream(layout: Layout): RowFormat<ShownRecord> {
  const widths = layout.columns.map((name) => WIDTHS[name]!)
  const line = (row: readonly unknown[]): string =>
    row.map((value, i) => padEnd(cell(value), widths[i]!)).join('  ')
  const linesOf = (record: ShownRecord): string[] => {
    const headers = hasHeaders(record) ? `  (headers: ${cell(headersText(record))})` : ''
    return [line(markedRow(layout, record)) + headers]
  }
  return { header: [line(layout.columns)], linesOf }
}

function terminalStream(call: ReadCall, layout: Layout): RowFormat<ShownRecord> {
  const names = [...layout.columns, 'HEADERS']
  const widths = names.map((name) =>
    Math.max(name.length, WIDTHS[name] ?? Number.POSITIVE_INFINITY),
  )
  const { header, linesOf } = fittedFormat(call, names, widths)
  return { header, linesOf: (record) => linesOf(terminalRow(layout, record)) }
}

function terminalTable(
  call: ReadCall,
  layout: Layout,
  records: readonly ShownRecord[],
  notes: readonly string[],
): string[] {
  const all = records.map((each, i) => [...terminalRow(layout, each), notes[i]])
  const allNames = [...layout.columns, 'HEADERS', 'NOTE']
  const isUsed = allNames.map(
    (_, i) => i < layout.columns.length || all.some((row) => row[i] !== ''),
  )
  const names = allNames.filter((_, i) => isUsed[i])
  const rows = all.map((row) => row.filter((_, i) => isUsed[i]))
  const widths = columnWidths(
    names,
    rows.map((row) => row.map(cell)),
  )
  const { header, linesOf } = fittedFormat(call, names, widths)
  return header.concat(rows.flatMap(linesOf))
}

function fittedFormat(
  call: ReadCall,
  names: readonly string[],
  widths: readonly number[],
): RowFormat<readonly unknown[]> {
  const columns = names.map((name, i) => {
    const isNumber = name === 'PARTITION' || name === 'OFFSET'
    return { name, width: widths[i]!, isNumber, startsLine: name === 'VALUE' || name === 'HEADERS' }
  })
  const onTruncated = once(() => call.notify(TRUNCATION_NOTICE))
  const fitted = new FittedTable(columns, MOVABLE, terminalColumns(), onTruncated)
  return { header: fitted.header(), linesOf: (row) => fitted.lines(row) }
}

/** Returns a row with the headers as its last cell, in which keys and JSON strings are readable. */
function terminalRow(layout: Layout, record: ShownRecord): unknown[] {
  const { model, data } = record
  const decoded = withReadableParts(record.decoded)
  const value = decoded.value ?? model.value
  const storedKey = data.key === null ? undefined : readableText(data.key)
  const readable = {
    key: decoded.key === undefined ? storedKey : readableJson(decoded.key),
    value: value === null ? undefined : readableJson(value),
  }
  return [...markedRow(layout, { ...record, decoded: readable }), headersText(record, readableText)]
}

/** Marks the values without a schema in the topics whose other values have one. */
function notesOf(records: readonly DecodedRecord[]): string[] {
  const serialized = records.filter(({ data, decoded }) => decoded.value && !isPlainValue(data))
  const topics = new Set(serialized.map(({ model }) => model.topic))
  return records.map(({ model, data }) =>
    topics.has(model.topic) && isPlainValue(data) ? 'no schema' : '',
  )
}

const hasHeaders = ({ data }: DecodedRecord): boolean => data.headers.length > 0

const headersText = ({ data }: DecodedRecord, textOf: (bytes: Buffer) => string = String): string =>
  data.headers
    .map(({ key, value }) => (value === null ? key : `${key}=${textOf(value)}`))
    .join(', ')

const markedRow = (layout: Layout, record: ShownRecord): unknown[] =>
  record.data.value === null ? layout.rowOf(record).with(-1, '(tombstone)') : layout.rowOf(record)

function rowOf({ model, decoded }: DecodedRecord): unknown[] {
  const { key = model.key, value = model.value } = withReadableParts(decoded)
  return [model.partition, model.offset, timeText(model.timestampMs), key, value]
}

/** Formats records without decoding them. */
export function recordsOutput(json: { readonly records: readonly RecordModel[] }): CommandOutput {
  const records = json.records.map(undecodedRecord)
  return { json, lines: pipedTable({ columns: COLUMNS, rowOf }, records, []) }
}
