import { requireHeapForJson, SHORT_LENGTH } from '../../../env/process/json-memory.ts'
import type { Job } from '../../../env/threads/executor.ts'
import { GrowingBuffer } from '../../../util/growing-buffer.ts'
import { type Json, JsonError, parseJson } from '../../../util/json.ts'
import { JsonIndex } from '../../../util/json-index.ts'
import { JsonScanner } from '../../../util/json-scanner.ts'
import type { AvroForm, SchemaSource, Warn } from '../format.ts'
import type { SchemaType } from '../model.ts'
import { TextCache } from '../text-cache.ts'

/** Values to encode with one schema. */
export interface ValueWork extends Pick<AvroForm, 'isAvroJson'> {
  readonly type: SchemaType
  readonly source: SchemaSource
  /**
   * JSON texts, in the form that decoding produces. A buffer has checked JSON as `printJson` writes it, with LF after
   * each value.
   */
  readonly values: readonly string[] | Buffer
  /** The name of a Protobuf message (default: the first message). */
  readonly message?: string | undefined
  /** Whether the data gets no schema id, and so has only the format's own encoding. */
  readonly isPlain?: boolean
}

export interface EncodedValues {
  /** The concatenated values. One buffer is used because a worker receives the whole backing memory. */
  readonly data: Buffer
  /** The end offset of each value. */
  readonly ends: readonly number[]
  /** The first warning of each kind, with the position of its value. */
  readonly warnings: readonly { kind: string; index: number; message: string }[]
  /** The reason why the next value does not match the schema. */
  readonly problem?: string
}

/** The methods append the payload that follows the schema id. */
interface ValueEncoder {
  fromText(text: string, output: GrowingBuffer): void
  fromLine(bytes: Buffer, start: number, end: number, output: GrowingBuffer): void
}

const LINE_FEED = 0x0a
/** The limits are Jackson's, which Confluent's Java clients use. */
const JSON_OPTIONS = { rejectDuplicateKeys: true, maxNumberLength: 1000, maxDepth: 1000 }

/** Maximum total size of the retained schemas, in characters. */
const MAX_SOURCES_LENGTH = 2 ** 20
/** The size that is added for each schema, because a short one can import large ones. */
const SOURCE_OVERHEAD = 2 ** 16

const recentSources = new TextCache<SchemaSource>(MAX_SOURCES_LENGTH)

/** Returns an equal source of an earlier job. The formats cache a parsed schema by its source, of which a worker gets a new copy with each job. */
function recentSource(type: SchemaType, source: SchemaSource): SchemaSource {
  const key = JSON.stringify([type, source])
  const recent = recentSources.get(key)
  if (recent === undefined) recentSources.set(key, source, SOURCE_OVERHEAD)
  return recent ?? source
}

function parse(text: string): Json {
  requireHeapForJson(text)
  return parseJson(text, JSON_OPTIONS)
}

/** Copies a text after the validation of its parsed value. */
function textEncoder(validate: (value: Json, length: number) => void): ValueEncoder {
  const fromText: ValueEncoder['fromText'] = (text, output) => {
    validate(parse(text), text.length)
    output.appendText(text)
  }
  return {
    fromText,
    fromLine: (bytes, start, end, output) =>
      fromText(bytes.toString(undefined, start, end), output),
  }
}

const exceedsLimits = ({ longestToken, depth }: JsonIndex): boolean =>
  longestToken > JSON_OPTIONS.maxNumberLength || depth > JSON_OPTIONS.maxDepth

/** Parses only a text that the scanner declines, to report its error or to normalize it. */
function indexEncoder(encode: (value: JsonIndex, output: GrowingBuffer) => void): ValueEncoder {
  const scanner = new JsonScanner()
  const index = new JsonIndex()
  const utf8 = new GrowingBuffer()
  const fromText: ValueEncoder['fromText'] = (text, output) => {
    requireHeapForJson(text)
    utf8.appendText(text)
    const bytes = utf8.take()
    // UTF-8 cannot represent an unpaired surrogate.
    const isScanned = text.isWellFormed() && scanner.scan(bytes)
    if (isScanned) index.load(bytes, 0, bytes.length)
    if (!isScanned || exceedsLimits(index)) index.loadValue(parse(text))
    encode(index, output)
  }
  const fromLine: ValueEncoder['fromLine'] = (bytes, start, end, output) => {
    if (end - start >= SHORT_LENGTH) requireHeapForJson(bytes.toString(undefined, start, end))
    index.load(bytes, start, end)
    if (exceedsLimits(index)) index.loadValue(parse(bytes.toString(undefined, start, end)))
    encode(index, output)
  }
  return { fromText, fromLine }
}

/** Each encoder is loaded on first use. */
const ENCODERS: Readonly<
  Record<SchemaType, (work: ValueWork, warn: Warn) => Promise<ValueEncoder>>
> = {
  AVRO: async ({ source, isAvroJson, isPlain }, warn) => {
    const { avro } = await import('../avro/index.ts')
    return indexEncoder(avro.encoder(source, warn, isAvroJson, isPlain))
  },
  JSON: async ({ source }) => {
    const validator = (await import('../json/index.ts')).json.validator(source)
    return textEncoder((value, length) => validator.validate(value, length))
  },
  PROTOBUF: async ({ source, message, isPlain }) => {
    const { protobuf } = await import('../protobuf/index.ts')
    return indexEncoder(protobuf.encoder(source, message, isPlain))
  },
}

/** Adds the end of each payload to a list, so that it is complete up to a failure. */
function encodeAll(
  values: ValueWork['values'],
  encoder: ValueEncoder,
  output: GrowingBuffer,
  ends: number[],
): void {
  if (!ArrayBuffer.isView(values)) {
    for (const text of values) {
      encoder.fromText(text, output)
      ends.push(output.length)
    }
    return
  }
  for (let start = 0; start < values.length;) {
    const end = values.indexOf(LINE_FEED, start)
    encoder.fromLine(values, start, end, output)
    ends.push(output.length)
    start = end + 1
  }
}

export const valueJob: Job<ValueWork, EncodedValues> = {
  name: 'schema-values',
  run: async (work) => {
    const output = new GrowingBuffer()
    const ends: number[] = []
    const warnings: EncodedValues['warnings'][number][] = []
    const warn: Warn = (kind, message) => {
      if (warnings.every((each) => each.kind !== kind))
        warnings.push({ kind, index: ends.length, message })
    }
    try {
      const source = recentSource(work.type, work.source)
      encodeAll(work.values, await ENCODERS[work.type]({ ...work, source }, warn), output, ends)
    } catch (error) {
      const prefix = error instanceof JsonError ? 'invalid JSON: ' : ''
      return { data: output.take(), ends, warnings, problem: prefix + (error as Error).message }
    }
    return { data: output.take(), ends, warnings }
  },
}
