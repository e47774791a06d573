/** Writes the lines of an export. */
import { jsonFitsHeap } from '../../env/process/json-memory.js'
import { isUtf8 } from '../../env/values.js'
import { CompressionType, compressionType } from '../../protocol/records/index.js'
import { parseJson } from '../../util/json.js'
import { JsonScanner } from '../json/json-scanner.js'
import { type SchemaCollector, type SchemaUse, schemaUses } from '../schemas/exported-schemas.js'
import { EXACT_JSON, orderedHeaders } from '../values/exact-records.js'
import type { SeedValue } from '../values/seed-value.js'
import { MAX_BATCH_BYTES, type RecordContent, sizeBound } from '../write/produce-records.js'
import type { StoredRecord } from './message-row.js'

/** It retains nothing between calls. */
const scanner = new JsonScanner()

/** A record of an export, before its schemas are looked up. */
export interface ExportedLine {
  readonly line: string
  readonly schemaUses: readonly SchemaUse[]
}

export const exportedLine = ({ partition, batch, at, record }: StoredRecord): ExportedLine =>
  recordLine(partition, record, compressionType(batch, at) !== CompressionType.NONE)

/**
 * Joins lines, and adds each schema to the first line that needs it.
 *
 * @param partitionCount added to the first line
 * @throws RegistryError
 */
export async function exportText(
  lines: readonly ExportedLine[],
  collector: SchemaCollector | undefined,
  partitionCount: number | undefined,
): Promise<string> {
  let text = ''
  for (const { line, schemaUses } of lines) {
    const schemas = collector && schemaUses.length > 0 ? await collector.collect(schemaUses) : []
    const count = text === '' && partitionCount ? `,"partitionCount":${partitionCount}` : ''
    const field = schemas.length === 0 ? '' : `,"schemas":${JSON.stringify(schemas)}`
    text += count === '' && field === '' ? `${line}\n` : `${line.slice(0, -1)}${count}${field}}\n`
  }
  return text
}

/** @param mayBeCompressed whether a large record may fit its topic only with compression */
export function recordLine(
  partition: number,
  record: RecordContent & { readonly timestamp: number },
  mayBeCompressed: boolean,
): ExportedLine {
  const { key, value, headers, timestamp } = record
  let line = `{"partition":${partition}`
  if (key !== null) line += `,"key":${seedJson(key)}`
  line += `,"value":${seedJson(value)}`
  if (headers.length > 0) {
    const ordered = orderedHeaders(headers.map((each) => [each.key, seedValue(each.value)]))
    line += `,"headers":${JSON.stringify(ordered)}`
  }
  line += `,"timestamp":${timestamp}`
  if (mayBeCompressed && sizeBound(record) > MAX_BATCH_BYTES) line += ',"compressed":true'
  return { line: `${line}}`, schemaUses: schemaUses(record) }
}

/** Returns the JSON of {@link seedValue}, without parsing the usual values. */
function seedJson(bytes: Buffer | null): string {
  if (bytes !== null && scanner.scan(bytes)) {
    const text = bytes.toString()
    const isObject = text[0] === '{' && !text.startsWith('{"base64"') && !text.includes('\ufffd')
    if (isObject && scanner.hasSpaces) return JSON.stringify(text)
    if (isObject && scanner.isPortable) return text
  }
  return JSON.stringify(seedValue(bytes))
}

/** Returns a seed value that reproduces the bytes exactly, preferring readable JSON. */
function seedValue(bytes: Buffer | null): SeedValue {
  if (bytes === null) return null
  if (!isUtf8(bytes)) return { base64: bytes.toString('base64') }
  const text = bytes.toString('utf8')
  // The text is parsed twice below.
  if (!/^[{[]/.test(text) || !jsonFitsHeap(text, 2)) return text
  try {
    const json = JSON.parse(text)
    // Only a long text can exceed the reader's nesting limit.
    if (text.length > EXACT_JSON.maxDepth) parseJson(text)
    const looksLikeBytes = Object.keys(json).join() === 'base64'
    return JSON.stringify(json) === text && !looksLikeBytes ? json : text
  } catch {
    return text
  }
}
