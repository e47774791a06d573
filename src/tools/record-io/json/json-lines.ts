import {
  isArray,
  isObject,
  type Json,
  JsonError,
  JsonNumber,
  parseJson,
  positionAt,
  printJson,
} from '../../../util/json.ts'
import { type LineChunk, lineChunks, splitLines } from '../../../util/text.ts'
import type { OpenedContent } from '../read/file-content.ts'
import {
  fromPrinted,
  originOf,
  printedWarning,
  withStandardNames,
} from '../read/printed-records.ts'
import { mayExceedValues, requireRowValues, UPLOAD_LIMITS } from '../read/read-limits.ts'
import { MaybeEventsError, type SourceRecord, type TopicOf } from '../read/record-source.ts'
import { AS_LINES, ReadingError, type RowOptions } from '../read/row-options.ts'
import { TimestampColumn } from '../read/timestamp-column.ts'
import { checkExportedSchemas } from '../schemas/exported-schemas.ts'
import { needsDateOrder } from '../values/date-order.ts'
import { EXACT_JSON, plainRecord } from '../values/exact-records.ts'
import { textOf } from '../values/operand.ts'
import { checkRecord, type RecordSeed, requireInteger } from '../values/record-seed.ts'
import { isBytes } from '../values/seed-value.ts'
import { prepareRecord } from '../write/produce-records.ts'
import { jsonPath } from './json-path.ts'
import { type JsonItem, JsonSplitter, type SplitDepth } from './json-splitter.ts'

/** The fields that a line may have beyond those of a {@link RecordSeed}. */
interface LineFields {
  readonly topic?: unknown
  readonly schemas?: unknown
  readonly partitionCount?: unknown
  /** Marks a record that might exceed `max.message.bytes` without compression. */
  readonly compressed?: unknown
}

/**
 * Parses one record per line, in seed format or as printed by a consumer tool. A line can also be the
 * whole output of `samsa records --json`.
 *
 * @throws TypeError
 */
export function parseJsonLines(chunk: LineChunk, topicOf: TopicOf): SourceRecord[] {
  return linesOf(chunk).flatMap((item) => {
    requireRowValues(item.text, item.line, UPLOAD_LIMITS)
    return recordsIn(placeOf(item), withStandardNames(parseItem(item)), topicOf)
  })
}

export const isBlankLine = (text: string): boolean => text.trim() === ''

/** Returns the lines that are not blank. */
export const linesOf = ({ lines, firstLine, isUnterminated }: LineChunk): JsonItem[] =>
  splitLines(lines)
    .map((text, i) => ({ text, line: firstLine + i, column: 1, isLine: true, isUnterminated }))
    .filter(({ text }) => !isBlankLine(text))

/** Splits a file at line ends. @throws TypeError if a line exceeds a limit */
export async function* limitedLines({ texts, limits }: OpenedContent): AsyncGenerator<LineChunk> {
  for await (const chunk of lineChunks(texts(), limits.rowLength)) {
    if (mayExceedValues(chunk.lines.length, limits))
      for (const { text, line } of linesOf(chunk)) requireRowValues(text, line, limits)
    yield chunk
  }
}

/** Splits a file into the elements of an `array` or of a field, into `documents`, or else into lines. */
export async function* jsonItems(
  content: OpenedContent,
  syntax: string,
  arrayField?: string,
): AsyncGenerator<JsonItem[]> {
  const select = arrayField === undefined ? undefined : elementSelector(arrayField)
  const depth = select ? 2 : SPLIT_DEPTHS[syntax]
  if (depth === undefined) {
    for await (const chunk of limitedLines(content)) yield linesOf(chunk)
    return
  }
  for await (const items of splitItems(content, depth)) {
    for (const { text, line } of items) requireRowValues(text, line, content.limits)
    yield select?.(items) ?? items
  }
}

const SPLIT_DEPTHS: Readonly<Record<string, SplitDepth>> = { documents: 0, array: 1 }

async function* splitItems(
  { texts, limits }: OpenedContent,
  depth: SplitDepth,
): AsyncGenerator<JsonItem[]> {
  const splitter = new JsonSplitter(depth, limits)
  for await (const text of texts()) yield splitter.split(text)
  yield splitter.end()
}

/** Returns a filter for the elements of one field, which validates the rest of each document. */
function elementSelector(field: string): (items: readonly JsonItem[]) => JsonItem[] {
  let index = 0
  return (items) => {
    const elements: JsonItem[] = []
    for (const item of items) {
      const { text, line, column } = item
      if (item.field === field) {
        elements.push({ text, line, column, path: `${field}[${index++}]` })
        continue
      }
      const json = parseItem(item)
      if (item.field !== undefined) continue
      const [array] = isObject(json) && json.has(field) ? [json.get(field)!] : jsonPath(field)(json)
      if (array === undefined || !isArray(array))
        throw new TypeError(`line ${line}: the document has no array in the field ${field}`)
      // The splitter has removed the elements of a top-level array, but not those of a nested one.
      for (const [i, each] of array.entries())
        elements.push({ text: printJson(each), line, column, path: `${field}[${i}]` })
      index = 0
    }
    return elements
  }
}

type ItemParser = (item: JsonItem) => SourceRecord[]

export const placeOf = ({ line, column, path }: JsonItem): string =>
  path ?? (column > 1 ? `line ${line}, column ${column}` : `line ${line}`)

/** Returns a parser for the records of one file. @param layout the options after detection */
export function jsonRecordParser(topicOf: TopicOf, layout: RowOptions): ItemParser {
  const timestamps = new TimestampColumn(layout)
  let isExport = false
  const withMilliseconds = (place: string, json: Json): Json => {
    if (!isObject(json)) return json
    const time = json.get('timestamp')
    const isDate = typeof time === 'string' && needsDateOrder(time)
    if (!isDate && !(time instanceof JsonNumber)) return json
    const ms = timestamps.ofRecord(`${place}: the record`, textOf(time))
    return ms === undefined ? json : new Map(json).set('timestamp', new JsonNumber(String(ms)))
  }
  const checkTimestampUnit = (place: string, json: Json): void => {
    if (!isObject(json)) return
    isExport ||= json.has('partitionCount') || json.has('offset')
    const time = json.get('timestamp')
    if (isExport || !(time instanceof JsonNumber)) return
    timestamps.checkRecord(`${place}: the record`, time.text)
  }
  return (item) => {
    const [place, json] = [placeOf(item), withStandardNames(parseItem(item, isExport))]
    try {
      // An unknown field is reported before an unclear unit, because the row is then no record.
      const records = recordsIn(place, withMilliseconds(place, json), topicOf)
      if (!layout.timestampUnit) checkTimestampUnit(place, json)
      return records
    } catch (error) {
      if (error instanceof ReadingError) throw error
      throw new MaybeEventsError((error as Error).message, { cause: error })
    }
  }
}

function recordsIn(place: string, json: Json, topicOf: TopicOf): SourceRecord[] {
  const { records, truncated, ...rest } =
    isObject(json) && json.has('records') ? Object.fromEntries(json) : {}
  if (!isArray(records) || Object.keys(rest).length > 0) {
    return [sourceRecord(`${place}: the record`, json, topicOf, [])]
  }
  const warnings = truncated === true ? [TRUNCATED_WARNING] : []
  return records.map((each, n) => sourceRecord(`${place}: records[${n}]`, each, topicOf, warnings))
}

const TRUNCATED_WARNING =
  'The output of samsa records stopped at its limit, so it lacks some records of the topic'

function sourceRecord(
  at: string,
  json: Json,
  topicOf: TopicOf,
  warnings: readonly string[],
): SourceRecord {
  const seed = plainRecord(fromPrinted(at, json))
  checkRecord(at, seed, ['topic', 'schemas', 'compressed', 'partitionCount'])
  const { topic, schemas, compressed, partitionCount } = seed as LineFields
  if (partitionCount !== undefined) requireInteger(`${at}.partitionCount`, partitionCount, 1)
  if (topic !== undefined && typeof topic !== 'string' && typeof topic !== 'number') {
    throw new TypeError(`${at}.topic must be a string`)
  }
  if (compressed !== undefined && typeof compressed !== 'boolean') {
    throw new TypeError(`${at}.compressed must be true or false`)
  }
  const record = prepareRecord(at, seed as RecordSeed)
  return {
    at,
    topic: topicOf(topic?.toString()),
    record: compressed ? { ...record, isCompressed: true } : record,
    schemas: schemas === undefined ? undefined : checkExportedSchemas(`${at}.schemas`, schemas),
    isBase64: isBytes((seed as RecordSeed).value),
    origin: originOf(json),
    partitionCount: partitionCount as number | undefined,
    warnings: warnings.concat(printedWarning(json, record) ?? []),
  }
}

/** The start of each line of an export. */
const EXPORTED_LINE = /^\{"partition":(\d+,|\d*$)/

const isUnclosed = (text: string): boolean => new JsonSplitter(0).split(`${text}\n`).length === 0

/**
 * @param followsExport whether an earlier row has shown that the file is an export
 * @throws TypeError with the line and column
 */
export function parseItem(item: JsonItem, followsExport = false): Json {
  const { text, line, column, isLine, gaps } = item
  try {
    return parseJson(text, EXACT_JSON)
  } catch (error) {
    if (!(error instanceof JsonError)) throw error
    // As text, the lines of an export would be stored with their envelopes.
    const isExport = followsExport || EXPORTED_LINE.test(text)
    if (isExport && item.isUnterminated && isUnclosed(text)) {
      throw new TypeError(
        `the export is incomplete, because it ends within line ${line}. Export the topic again, or remove that line to load the other records`,
        { cause: error },
      )
    }
    const hint =
      error.offset < text.length || !isLine
        ? ''
        : '; each line must be one complete JSON object, as from jq -c'
    const start = gaps?.findLast(({ offset }) => offset <= error.offset) ?? {
      offset: 0,
      line,
      column,
    }
    const found = positionAt(text.slice(start.offset), error.offset - start.offset)
    const at = found.column + (found.line === 1 ? start.column - 1 : 0)
    const message = `line ${start.line + found.line - 1}: ${error.reason} at column ${at}${hint}`
    if (!isLine || isExport) throw new TypeError(message, { cause: error })
    throw new ReadingError(message, [{ ...AS_LINES, action: 'load each line as unchecked text' }])
  }
}
