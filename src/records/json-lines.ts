import { isUtf8 } from 'node:buffer'
import type { HeaderView } from '../observe/views.js'
import { CompressionType, compressionType } from '../protocol/records/index.js'
import { isObject, JsonError, parseJson } from '../util/json.js'
import { LINE_END, type LineChunk } from '../util/text.js'
import { EXACT_JSON, orderedHeaders, plainRecord } from './exact-records.js'
import {
  checkExportedSchemas,
  type SchemaCollector,
  type SchemaUse,
  schemaUses,
} from './exported-schemas.js'
import type { StoredRecord } from './message-row.js'
import { MAX_BATCH_BYTES, prepareRecord, sizeBound } from './produce-records.js'
import type { SourceRecord } from './record-import.js'
import { checkRecord, type RecordSeed } from './record-seed.js'
import type { SeedValue } from './seed-value.js'

/** The fields that a line may have beyond those of a {@link RecordSeed}. */
interface LineFields {
  readonly topic?: unknown
  readonly schemas?: unknown
  /** Marks a record that might exceed `max.message.bytes` without compression. */
  readonly compressed?: unknown
}

/** A record of an export, before its schemas are looked up. */
export interface ExportedLine {
  readonly line: string
  readonly schemaUses: readonly SchemaUse[]
}

export const exportedLine = (stored: StoredRecord): ExportedLine => ({
  line: jsonLine(stored),
  schemaUses: schemaUses(stored.record),
})

/** Joins lines, and adds each schema to the first line that needs it. @throws RegistryError */
export async function exportText(
  lines: readonly ExportedLine[],
  collector: SchemaCollector,
): Promise<string> {
  let text = ''
  for (const { line, schemaUses } of lines) {
    const schemas = schemaUses.length === 0 ? [] : await collector.collect(schemaUses)
    const field = schemas.length === 0 ? '' : `,"schemas":${JSON.stringify(schemas)}`
    text += `${line.slice(0, -1)}${field}}\n`
  }
  return text
}

function jsonLine({ partition, batch, at, record }: StoredRecord): string {
  const { key, value, headers, timestamp } = record
  const isCompressed = compressionType(batch, at) !== CompressionType.NONE
  return JSON.stringify({
    partition,
    ...(key === null ? {} : { key: seedValue(key) }),
    value: seedValue(value),
    ...(headers.length === 0
      ? {}
      : { headers: orderedHeaders(headers.map((each) => [each.key, seedValue(each.value)])) }),
    timestamp,
    ...(isCompressed && sizeBound(record) > MAX_BATCH_BYTES ? { compressed: true } : {}),
  })
}

/** Returns a seed value that reproduces the bytes exactly, preferring readable JSON. */
function seedValue(bytes: Buffer | null): SeedValue {
  if (bytes === null) return null
  if (!isUtf8(bytes)) return { base64: bytes.toString('base64') }
  const text = bytes.toString('utf8')
  if (!/^[{[]/.test(text)) return text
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

/**
 * Parses one record per line, in seed format or as printed by `samsa records --json --follow`.
 *
 * @param topicOf returns the target topic, given the one that a record names
 * @throws TypeError
 */
export function parseJsonLines(
  { lines, firstLine }: LineChunk,
  topicOf: (named: string | undefined) => string,
): SourceRecord[] {
  return lines.split(LINE_END).flatMap((line, i) => {
    if (line.trim() === '') return []
    const at = `line ${firstLine + i}: the record`
    const seed = parseLine(line, firstLine + i)
    checkRecord(at, seed, ['topic', 'schemas', 'compressed'])
    const { topic, schemas, compressed } = seed as LineFields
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
    }
  })
}

function parseLine(line: string, number: number): unknown {
  try {
    const json = parseJson(line, EXACT_JSON)
    const isPrinted = isObject(json) && json.has('timestampMs') && json.has('offset')
    return isPrinted ? seedOfPrinted(JSON.parse(line)) : plainRecord(json)
  } catch (error) {
    if (!(error instanceof JsonError)) throw error
    const hint = error.offset < line.length ? '' : '; each line must be one complete JSON object'
    const message = `line ${number}: ${error.reason} at column ${error.column}${hint}`
    throw new TypeError(message, { cause: error })
  }
}

/** A record as printed by the CLI and returned by the control API. */
interface PrintedRecord {
  readonly topic?: string
  readonly partition?: number
  readonly timestampMs: number
  readonly key: string | null
  readonly value: string | null
  readonly keyBase64?: string
  readonly valueBase64?: string
  readonly headers?: readonly HeaderView[]
}

const headerSeed = ({ name, value, valueBase64 }: HeaderView) => {
  return { name, value: valueBase64 === undefined ? value : { base64: valueBase64 } }
}

function seedOfPrinted(printed: PrintedRecord): object {
  const { topic, partition, timestampMs, key, value, keyBase64, valueBase64, headers } = printed
  return {
    topic,
    partition,
    key: keyBase64 === undefined ? key : { base64: keyBase64 },
    value: valueBase64 === undefined ? value : { base64: valueBase64 },
    headers: Array.isArray(headers) ? headers.map((each) => headerSeed({ ...each })) : headers,
    timestamp: timestampMs,
  }
}
