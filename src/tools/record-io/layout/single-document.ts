/** Refuses a file with one JSON object that may not be meant as a row. Its line breaks do not matter. */
import { isArray, isObject, type JsonObject } from '../../../util/json.ts'
import { parseItem } from '../json/json-lines.ts'
import { arrayFields, JsonSplitter } from '../json/json-splitter.ts'
import { areEventFields, hasField } from '../read/events.ts'
import { type Reading, ReadingError, type RowOptions } from '../read/row-options.ts'
import { isJson, isJsonStructure, most, type Sample } from './sample.ts'

const MAX_SUGGESTED_ARRAYS = 3
const PRINTED_RECORDS = /^\s*\{\s*"records"\s*:.*?"timestampMs"/s
const AS_ONE_VALUE: Reading = {
  action: 'load the document as one value',
  options: { format: 'documents', rows: 'events' },
}

/** @throws ReadingError for a schema, or for a document whose array may hold the rows */
export function checkSingleDocument(
  { text, lines, isWholeFile }: Sample,
  name: string,
  { keyField, timestampField }: RowOptions,
): void {
  if (!/^\s*\{/.test(text) || /\.(jsonl|ndjson)(\.gz)?$/i.test(name) || PRINTED_RECORDS.test(text))
    return
  const field = keyField ?? timestampField
  const [first, second] = new JsonSplitter(0).split(`${text}\n`)
  if (first === undefined) {
    // The first line of JSON Lines may lack a brace.
    if (most(lines.slice(1), isJsonStructure) && lines[0]!.trim() !== '{') return
  } else {
    const json = second === undefined && isWholeFile && isJson(first.text) && parseItem(first)
    if (!json || !isObject(json)) return
    if (isSchema(json)) {
      const problem =
        'the file is a schema, not data; samsa schemas register adds it to the registry'
      throw new ReadingError(problem, [AS_ONE_VALUE])
    }
    if (isRow(json, field, isPipedLine(name, text))) return
  }
  const readings = arrayReadings(text)
  if (readings.length === 0) return
  const problem = 'the file is one JSON document with a list of objects'
  const lacksField = first !== undefined && field !== undefined
  if (!lacksField) readings.push(AS_ONE_VALUE)
  if (/^\s*\{\s*"value"\s*:/i.test(text))
    readings.push({ action: 'load it as one record', options: { rows: 'records' } })
  throw new ReadingError(problem, readings)
}

/** A job that pipes JSON Lines can have a batch of one row. */
const isPipedLine = (name: string, text: string): boolean =>
  name === '-' && !text.trim().includes('\n')

const isRow = (json: JsonObject, field: string | undefined, isPiped: boolean): boolean =>
  field === undefined ? isPiped || isRecord(json) : hasField(json, field)

/** The `$schema` of an event links to its schema, and that of a schema names a dialect. */
const isSchema = (json: JsonObject): boolean =>
  (json.get('type') === 'record' && json.has('fields')) ||
  String(json.get('$schema')).includes('json-schema.org/')

function isRecord(json: JsonObject): boolean {
  const names = [...json.keys()]
  const has = (field: RegExp): boolean => names.some((name) => field.test(name))
  if (has(/^(key|partition|offset|headers)$/i)) return !areEventFields(names)
  // The response of an API can also have its list in `value`.
  if (names.length === 1 && isArray([...json.values()][0]!)) return false
  return has(/^value$/i) && names.every((name) => /^(value|topic|timestamp)$/i.test(name))
}

/** Returns the readings that load a document's arrays, given its start. */
export function arrayReadings(text: string): Reading[] {
  return arrayFields(text)
    .slice(0, MAX_SUGGESTED_ARRAYS)
    .map((arrayField) => ({
      action: `load each element of ${arrayField} as a row`,
      options: { arrayField },
    }))
}
