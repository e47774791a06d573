import { contentBytes, type RecordSpan } from '../../../../protocol/records/record.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { GrowingBuffer } from '../../../../util/growing-buffer.ts'
import { compileFormat, FormattedRecord } from '../../../record-io/display/format-string.ts'
import type { DecodedSpan } from '../../../record-io/schemas/span-decoder.ts'
import { JsonOutput } from '../../../schema-registry/decoding/json-output.ts'
import type { CommandOutput } from '../../context/command.ts'
import { writeLines } from '../../context/write-lines.ts'
import { UsageError, withUsageErrors } from '../../parsing/usage.ts'
import { escapeControls, escapeJson, isStdoutTerminal } from '../../terminal/terminal.ts'
import type { ReadCall } from './options.ts'
import { parseRange, timesOf } from './record-range.ts'
import { recordTable, streamedTable } from './record-table.ts'
import type { ShownRecord } from './result-details.ts'
import { SpanJson } from './span-json.ts'
import { notifyReadSpellings } from './spelling-notices.ts'
import { isSeveralTopics } from './topic-set.ts'

const NOTHING: CommandOutput = { json: undefined, lines: [] }
const NO_BYTES = Buffer.alloc(0)
const LINE_END = Buffer.from('\n')
const MAX_FITTED_RECORDS = 1000
const MAX_FITTED_BYTES = 8 * 1024 * 1024

export interface RecordPrinter {
  /** Whether the records need their `details`. */
  readonly showsDetails?: boolean
  /** Whether the partitions of one topic are merged by time. */
  readonly mergesPartitions?: boolean
  /** Resolves when the output can take more records. */
  add(records: readonly ShownRecord[]): Promise<void>
  /** Takes a record in its batch, with its decoded parts. The next {@link add} writes it before its own records. */
  readonly addSpan?:
    | ((source: TopicPartition, span: RecordSpan, decoded: DecodedSpan) => void)
    | undefined
  finish(isTruncated: boolean): Promise<CommandOutput>
}

/** Selects the output of `samsa records`. @throws UsageError */
export function recordPrinter(call: ReadCall): RecordPrinter {
  const format = call.value('format')
  notifyReadSpellings(call, format)
  if (format !== undefined) return formatPrinter(call, format)
  if (call.has('follow')) return linePrinter(call)
  return call.has('json') ? jsonArrayPrinter(call) : tablePrinter(call)
}

/** Selects the output of `samsa consume`, which prints every record as it arrives. @throws UsageError */
export function streamPrinter(call: ReadCall): RecordPrinter {
  // A pipe gets only the values, as from kcat, after their topics if there are several.
  const piped = isSeveralTopics(call.args) ? '%t\\t%s\\n' : '%s\\n'
  const format = call.value('format') ?? (call.isTerminal || call.has('json') ? undefined : piped)
  notifyReadSpellings(call, format)
  return format === undefined ? linePrinter(call) : formatPrinter(call, format)
}

/** Fits the columns to a small result. A larger one is printed as it arrives, in fixed columns. */
function tablePrinter(call: ReadCall): RecordPrinter {
  const stream = linePrinter(call)
  const held: ShownRecord[] = []
  let [count, bytes] = [0, 0]
  const isSmall = (): boolean => count <= MAX_FITTED_RECORDS && bytes <= MAX_FITTED_BYTES
  return {
    showsDetails: isSeveralTopics(call.args),
    mergesPartitions: hasTimes(call),
    add: async (records) => {
      held.push(...records)
      count += records.length
      for (const { data } of records) bytes += contentBytes(data)
      if (!isSmall()) await stream.add(held.splice(0))
    },
    finish: async () => (isSmall() ? { json: undefined, lines: recordTable(call, held) } : NOTHING),
  }
}

const hasTimes = (call: ReadCall): boolean =>
  Object.values(timesOf(parseRange(call))).some((timeMs) => timeMs !== undefined)

function linePrinter(call: ReadCall): RecordPrinter {
  if (call.has('json')) return jsonPrinter(call, () => NO_BYTES, LINE_END)
  const linesOf = streamedTable(call)
  return {
    showsDetails: isSeveralTopics(call.args),
    add: (records) => writeLines(call, linesOf(records)),
    finish: async () => NOTHING,
  }
}

/** Prints the JSON of each record between other bytes. */
function jsonPrinter(call: ReadCall, before: () => Buffer, after: Buffer): RecordPrinter {
  const output = new JsonOutput()
  const spans = new SpanJson(output)
  return {
    showsDetails: isSeveralTopics(call.args),
    addSpan: (source, span, decoded) => {
      output.append(before())
      spans.append(source, span, decoded)
      output.append(after)
    },
    add: (records) => {
      for (const record of records) {
        output.append(before())
        output.appendText(escapeJson(jsonOf(record)))
        output.append(after)
      }
      return call.write(output.take())
    },
    finish: async () => NOTHING,
  }
}

/** Writes one JSON document, without holding the records in memory. */
function jsonArrayPrinter(call: ReadCall): RecordPrinter {
  const start = Buffer.from('{"records":[')
  const comma = Buffer.from(',')
  let count = 0
  return {
    ...jsonPrinter(call, () => (count++ === 0 ? start : comma), NO_BYTES),
    finish: async (isTruncated) => {
      const more = isTruncated ? ',"truncated":true' : ''
      await call.write(`${count === 0 ? start : ''}]${more}}\n`)
      return NOTHING
    },
  }
}

function formatPrinter(call: ReadCall, format: string): RecordPrinter {
  if (/^[a-z]{2,}$/i.test(format)) {
    throw new UsageError(`--format ${format}: expected json, or tokens such as '%k %s\\n'`)
  }
  // A pipe or file gets the exact bytes. A terminal would interpret control characters.
  const escaped = (bytes: Buffer): Buffer =>
    Buffer.from(bytes.toString().replace(/[^\n\t]+/g, escapeControls))
  const render = withUsageErrors('--format', () =>
    compileFormat(format, isStdoutTerminal() ? escaped : undefined),
  )
  const output = new GrowingBuffer()
  const view = new FormattedRecord()
  return {
    addSpan: (source, span, { key, value }) => {
      view.ofSpan(source, span)
      if (key !== undefined) view.key.set(key.bytes, 0, key.length)
      if (value !== undefined) view.value.set(value.bytes, 0, value.length)
      render(view, output)
    },
    add: (records) => {
      for (const { model, data, decoded } of records) {
        const key = decoded.key === undefined ? data.key : Buffer.from(decoded.key)
        const value = decoded.value === undefined ? data.value : Buffer.from(decoded.value)
        render(view.of(model, { key, value, headers: data.headers }), output)
      }
      return call.write(output.take())
    },
    finish: async () => NOTHING,
  }
}

/** Inserts the decoded JSON as text, because parsing it would round long numbers. */
function jsonOf({ model, messages, details, decoded: { key, value } }: ShownRecord): string {
  const field = (name: string, json: string | undefined): string =>
    json === undefined ? '' : `,"${name}":${json}`
  return `${JSON.stringify({ ...model, ...messages, ...details }).slice(0, -1)}${field('decodedKey', key)}${field('decodedValue', value)}}`
}
