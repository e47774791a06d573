// Writes the JSON of a record in its batch. The result is that of its `RecordModel`.

import { type RecordSpan, spanRecord } from '../../../../protocol/records/record.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { storedModel } from '../../../admin/models.ts'
import { appendAsciiString } from '../../../record-io/json/json-string.ts'
import type { DecodedSpan } from '../../../record-io/schemas/span-decoder.ts'
import type { JsonOutput } from '../../../schema-registry/decoding/json-output.ts'
import { escapeJson } from '../../terminal/terminal.ts'
import { appendLossyString } from './lossy-string.ts'

const TIMESTAMP = Buffer.from(',"timestampMs":')
const VALUE = Buffer.from(',"value":')
const HEADERS = Buffer.from(',"headers":[')
const KEY_BASE64 = Buffer.from(',"keyBase64":')
const VALUE_BASE64 = Buffer.from(',"valueBase64":')
const DECODED_KEY = Buffer.from(',"decodedKey":')
const DECODED_VALUE = Buffer.from(',"decodedValue":')
const DELETE = 0x7f
const OBJECT_END = Buffer.from('}')
const NULL = Buffer.from('null')
const NO_CONTENT = { offset: 0, timestamp: 0, key: null, value: null, headers: [] }
/** Separates the fields that all records of a batch share from the others. */
const OWN_FIELDS = /0,"timestampMs":0|null,"value":null,"headers":\[/

export class SpanJson {
  /** The span of the current batch, and the JSON before the offset, before the key and after the headers. */
  #span: RecordSpan | undefined
  #shared: Buffer[] = []
  private readonly output: JsonOutput

  constructor(output: JsonOutput) {
    this.output = output
  }

  append(source: TopicPartition, span: RecordSpan, { key, value }: DecodedSpan): void {
    const { output } = this
    const { bytes, batch, at } = span
    if (span !== this.#span) {
      const empty = JSON.stringify(storedModel(source, batch, at, NO_CONTENT))
      this.#shared = empty.split(OWN_FIELDS).map((text) => Buffer.from(text))
      this.#span = span
    }
    output.append(this.#shared[0]!)
    output.appendInteger(span.offset)
    output.append(TIMESTAMP)
    output.appendInteger(span.timestamp)
    output.append(this.#shared[1]!)
    const isTextKey = this.#appendString(bytes, span.keyStart, span.keyLength)
    output.append(VALUE)
    const isTextValue = this.#appendString(bytes, span.valueStart, span.valueLength)
    output.append(HEADERS)
    if (span.hasHeaders) this.#appendHeaders(span)
    output.append(this.#shared[2]!)
    if (!isTextKey) this.#addBase64(KEY_BASE64, bytes, span.keyStart, span.keyLength)
    if (!isTextValue) this.#addBase64(VALUE_BASE64, bytes, span.valueStart, span.valueLength)
    if (key !== undefined) this.#addDecoded(DECODED_KEY, key)
    if (value !== undefined) this.#addDecoded(DECODED_VALUE, value)
  }

  /** Adds a field to the object that the output ends with. */
  #addDecoded(name: Buffer, { bytes, length }: JsonOutput): void {
    const { output } = this
    output.length -= OBJECT_END.length
    output.append(name)
    // JSON has already escaped the ASCII control characters, apart from DEL.
    let plainEnd = 0
    while (plainEnd < length && bytes[plainEnd]! < DELETE) plainEnd++
    output.appendRange(bytes, 0, plainEnd)
    if (plainEnd < length)
      output.appendText(escapeJson(bytes.toString(undefined, plainEnd, length)))
    output.append(OBJECT_END)
  }

  #appendHeaders(span: RecordSpan): void {
    const { output } = this
    for (const [i, { key, value }] of spanRecord(span).headers.entries()) {
      output.appendText(`${i === 0 ? '' : ','}{"name":${escapeJson(JSON.stringify(key))},"value":`)
      const isText = this.#appendString(value ?? NULL, 0, value?.length ?? -1)
      output.append(OBJECT_END)
      if (!isText) this.#addBase64(VALUE_BASE64, value!, 0, value!.length)
    }
  }

  /** @param length -1 for null @returns whether the string has the exact bytes */
  #appendString(bytes: Buffer, start: number, length: number): boolean {
    const { output } = this
    if (length < 0) output.append(NULL)
    if (length < 0 || appendAsciiString(output, bytes, start, start + length)) return true
    return appendLossyString(output, bytes, start, start + length)
  }

  /** Adds a field to the object that the output ends with. */
  #addBase64(name: Buffer, bytes: Buffer, start: number, length: number): void {
    this.output.length -= OBJECT_END.length
    this.output.append(name)
    this.output.base64(bytes, start, start + length)
    this.output.append(OBJECT_END)
  }
}
