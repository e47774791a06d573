/** Writes the lines of an export. */
import { jsonFitsHeap } from '../../../env/process/json-memory.ts'
import { isUtf8 } from '../../../env/values.ts'
import { CompressionType, compressionType } from '../../../protocol/records/index.ts'
import { GrowingBuffer } from '../../../util/growing-buffer.ts'
import { parseJson } from '../../../util/json.ts'
import { JsonScanner } from '../../../util/json-scanner.ts'
import { appendAsciiString } from '../json/json-string.ts'
import { type SchemaCollector, type SchemaUse, schemaUses } from '../schemas/exported-schemas.ts'
import { EXACT_JSON, orderedHeaders } from '../values/exact-records.ts'
import type { SeedValue } from '../values/seed-value.ts'
import type { RecordContent } from '../write/packed-records.ts'
import { MAX_BATCH_BYTES } from '../write/partitioning.ts'
import { sizeBound } from '../write/produce-records.ts'
import type { StoredRecord } from './message-row.ts'

const PARTITION = Buffer.from('{"partition":')
const KEY = Buffer.from(',"key":')
const VALUE = Buffer.from(',"value":')
const TIMESTAMP = Buffer.from(',"timestamp":')
const END = Buffer.from('}')
const LINE_END = Buffer.from('\n')
const BYTES_START = [...Buffer.from('{"base64"')]
const OPEN_OBJECT = 0x7b
const OPEN_ARRAY = 0x5b
const USUAL_LINE_BYTES = 256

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

/** Collects the lines of an export. One that needs no further field goes from bytes to bytes. */
export class ExportLines {
  readonly #output = new GrowingBuffer()
  /** The lines that follow those in the output, and may need schemas or the partition count. */
  readonly #waiting: ExportedLine[] = []
  #count = 0
  #isFirst = true
  private readonly collector: SchemaCollector | undefined
  private readonly partitionCount: number
  private readonly write: (lines: Buffer, count: number) => Promise<void>

  /** @param write receives whole lines and their number. The bytes are valid until it resolves. */
  constructor(
    collector: SchemaCollector | undefined,
    partitionCount: number,
    write: (lines: Buffer, count: number) => Promise<void>,
  ) {
    this.collector = collector
    this.partitionCount = partitionCount
    this.write = write
  }

  /** Has the parameters of {@link recordLine}. */
  add(
    partition: number,
    record: RecordContent & { readonly timestamp: number },
    mayBeCompressed: boolean,
  ): void {
    this.#count++
    if (
      this.#isFirst ||
      this.#waiting.length > 0 ||
      (this.collector && schemaUses(record).length > 0)
    ) {
      this.#waiting.push(recordLine(partition, record, mayBeCompressed))
      return
    }
    appendRecordLine(this.#output, partition, record, mayBeCompressed)
    this.#output.append(LINE_END)
  }

  /** @throws RegistryError, and the errors of `write` */
  async flush(): Promise<void> {
    const count = this.#count
    if (count === 0) return
    const partitionCount = this.#isFirst ? this.partitionCount : undefined
    this.#count = 0
    this.#isFirst = false
    this.#output.appendText(
      await exportText(this.#waiting.splice(0), this.collector, partitionCount),
    )
    await this.write(this.#output.take(), count)
  }
}

/** @param mayBeCompressed whether a large record may fit its topic only with compression */
export function recordLine(
  partition: number,
  record: RecordContent & { readonly timestamp: number },
  mayBeCompressed: boolean,
): ExportedLine {
  const output = new GrowingBuffer()
  appendRecordLine(output, partition, record, mayBeCompressed)
  return { line: output.take().toString(), schemaUses: schemaUses(record) }
}

/** Appends the line of {@link recordLine}, without a line end. */
function appendRecordLine(
  output: GrowingBuffer,
  partition: number,
  record: RecordContent & { readonly timestamp: number },
  mayBeCompressed: boolean,
): void {
  const { key, value, headers, timestamp } = record
  output.reserve(USUAL_LINE_BYTES)
  output.append(PARTITION)
  output.appendInteger(partition)
  if (key !== null) {
    output.append(KEY)
    appendSeedJson(output, key)
  }
  output.append(VALUE)
  appendSeedJson(output, value)
  if (headers.length > 0) {
    const ordered = orderedHeaders(headers.map((each) => [each.key, seedValue(each.value)]))
    output.appendText(`,"headers":${JSON.stringify(ordered)}`)
  }
  output.append(TIMESTAMP)
  output.appendInteger(timestamp)
  if (mayBeCompressed && sizeBound(record) > MAX_BATCH_BYTES)
    output.appendText(',"compressed":true')
  output.append(END)
}

/** Appends the JSON of {@link seedValue}, without parsing the usual values. */
function appendSeedJson(output: GrowingBuffer, bytes: Buffer | null): void {
  if (bytes !== null) {
    const isObject = bytes[0] === OPEN_OBJECT && scanner.scan(bytes) && !startsLikeBytes(bytes)
    const isText = isObject
      ? scanner.hasSpaces
      : bytes[0] !== OPEN_OBJECT && bytes[0] !== OPEN_ARRAY
    if (isText && appendAsciiString(output, bytes, 0, bytes.length)) return
    if (isObject && isUtf8(bytes) && (isText || scanner.isPortable)) {
      if (isText) output.appendText(JSON.stringify(bytes.toString()))
      else output.append(bytes)
      return
    }
  }
  output.appendText(JSON.stringify(seedValue(bytes)))
}

const startsLikeBytes = (bytes: Buffer): boolean =>
  BYTES_START.every((byte, i) => bytes[i] === byte)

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
