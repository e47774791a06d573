import type { RecordSpan } from '../../../protocol/records/record.ts'
import { VarintReader } from '../../../protocol/records/varint.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import type { GrowingBuffer } from '../../../util/growing-buffer.ts'
import { isUtf8Range } from '../../schema-registry/decoding/utf8.ts'
import type { RecordData } from './record-filter.ts'

const EMPTY = Buffer.alloc(0)
const NULL_LENGTH = -1
const COMMA = Buffer.from(',')
const EQUALS = Buffer.from('=')
const NULL = Buffer.from('NULL')

/** A key or a value, as a range of a buffer. */
class Part {
  bytes: Buffer = EMPTY
  start = 0
  length = NULL_LENGTH

  set(bytes: Buffer | null, start = 0, length = bytes?.length ?? NULL_LENGTH): void {
    this.bytes = bytes ?? EMPTY
    this.start = start
    this.length = length
  }
}

/** The record to print. One instance serves all records, so that printing allocates nothing. */
export class FormattedRecord {
  topic = ''
  partition = 0
  offset = 0
  timestampMs = 0
  readonly key = new Part()
  readonly value = new Part()
  #origin: RecordSpan | RecordData | undefined
  readonly #reader = new VarintReader(EMPTY)

  /** Appends `name=value` for each header, with commas between them. */
  appendHeaders(output: GrowingBuffer): void {
    const origin = this.#origin!
    if (!('headers' in origin)) {
      this.#appendSpanHeaders(origin, output)
      return
    }
    for (const [i, { key, value }] of origin.headers.entries()) {
      output.appendText(`${i === 0 ? '' : ','}${key}=`)
      output.append(value ?? NULL)
    }
  }

  #appendSpanHeaders({ bytes, headersStart, end }: RecordSpan, output: GrowingBuffer): void {
    const reader = this.#reader
    reader.reset(bytes, headersStart, end)
    const count = reader.varint()
    for (let i = 0; i < count; i++) {
      if (i > 0) output.append(COMMA)
      const nameEnd = reader.varint() + reader.position
      // A name is text, in which invalid bytes are replaced.
      if (isUtf8Range(bytes, reader.position, nameEnd))
        output.appendRange(bytes, reader.position, nameEnd)
      else output.appendText(bytes.toString(undefined, reader.position, nameEnd))
      output.append(EQUALS)
      reader.position = nameEnd
      const length = reader.varint()
      if (length < 0) output.append(NULL)
      else output.appendRange(bytes, reader.position, reader.position + length)
      reader.skip(Math.max(0, length))
    }
  }

  of(place: TopicPartition & { offset: number; timestampMs: number }, data: RecordData): this {
    this.key.set(data.key)
    this.value.set(data.value)
    this.#origin = data
    return this.#at(place, place.offset, place.timestampMs)
  }

  ofSpan(source: TopicPartition, span: RecordSpan): this {
    this.key.set(span.bytes, span.keyStart, span.keyLength)
    this.value.set(span.bytes, span.valueStart, span.valueLength)
    this.#origin = span
    return this.#at(source, span.offset, span.timestamp)
  }

  #at({ topic, partition }: TopicPartition, offset: number, timestampMs: number): this {
    this.topic = topic
    this.partition = partition
    this.offset = offset
    this.timestampMs = timestampMs
    return this
  }
}

/** Converts a key, value or header to the bytes to print. */
type Display = (bytes: Buffer) => Buffer
type Token = (record: FormattedRecord, output: GrowingBuffer, display: Display | undefined) => void

function appendPart(
  { bytes, start, length }: Part,
  output: GrowingBuffer,
  display: Display | undefined,
): void {
  if (length <= 0) return
  if (display === undefined) output.appendRange(bytes, start, start + length)
  else output.append(display(bytes.subarray(start, start + length)))
}

const TOKENS: Readonly<Record<string, Token>> = {
  s: ({ value }, output, display) => appendPart(value, output, display),
  S: ({ value }, output) => output.appendInteger(value.length),
  R: ({ value }, output) => {
    output.length = output.reserve(4).writeInt32BE(value.length, output.length)
  },
  k: ({ key }, output, display) => appendPart(key, output, display),
  K: ({ key }, output) => output.appendInteger(key.length),
  h: (record, output, display) => {
    const start = output.length
    record.appendHeaders(output)
    if (display === undefined) return
    const shown = display(output.bytes.subarray(start, output.length))
    output.length = start
    output.append(shown)
  },
  t: ({ topic }, output) => output.appendText(topic),
  p: ({ partition }, output) => output.appendInteger(partition),
  o: ({ offset }, output) => output.appendInteger(offset),
  T: ({ timestampMs }, output) => output.appendInteger(timestampMs),
  '%': (_, output) => output.appendText('%'),
}
/** rpk's names for tokens. */
const ALIASES: Readonly<Record<string, string>> = { v: 's', V: 'S', d: 'T' }
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }
/** `%v{` starts one of rpk's modifiers, and is reported as an unknown token. */
const PIECE = /%([vVd]\{|.?)|\\x([\da-fA-F]{1,2})|\\(.)|[^%\\]+|\\/gsu

/**
 * Compiles a format string with the tokens of `kcat -f`, such as `%p:%o %k=%s\n`.
 *
 * @throws TypeError for an unknown token
 */
export function compileFormat(
  format: string,
  display?: Display,
): (record: FormattedRecord, output: GrowingBuffer) => void {
  const tokens = [...format.matchAll(PIECE)].map(([text, token, hex, escaped]): Token => {
    if (token !== undefined) return TOKENS[ALIASES[token] ?? token] ?? unknownToken(text)
    const literal = escaped === undefined ? text : (ESCAPES[escaped] ?? escaped)
    const bytes = hex === undefined ? Buffer.from(literal) : Buffer.of(Number.parseInt(hex, 16))
    return (_, output) => output.append(bytes)
  })
  return (record, output) => {
    for (const token of tokens) token(record, output, display)
  }
}

function unknownToken(text: string): never {
  const known = Object.keys(TOKENS).map((name) => `%${name}`)
  throw new TypeError(`unknown token ${text}; expected one of ${known.join(' ')}`)
}
