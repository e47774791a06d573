import { heapLimitBytes } from '../../../env/process/heap.ts'
import { requireHeapForJson } from '../../../env/process/json-memory.ts'
import type { Job } from '../../../env/threads/executor.ts'
import { isUtf8 } from '../../../env/values.ts'
import { parseJson } from '../../../util/json.ts'
import type { AvroForm, SchemaSource } from '../format.ts'
import type { SchemaType } from '../model.ts'
import { JsonOutput } from './json-output.ts'
import type { JsonText } from './typed-json.ts'

/** The schema of a consumer, which can differ from that of the data. */
export interface ReaderSchema {
  readonly type: SchemaType
  readonly source: SchemaSource
  /** The name of a Protobuf message (default: that of the written one). */
  readonly message?: string | undefined
}

export interface DecodeOptions extends AvroForm {
  /** Whether to return the types that filters need. */
  readonly withTypes?: boolean
  /** Returns the values as this consumer gets them. */
  readonly reader?: ReaderSchema | undefined
}

/** Encoded values that share one schema. */
export interface DataWork extends DecodeOptions {
  readonly type: SchemaType
  readonly source: SchemaSource
  /** The concatenated values. One buffer is used because a worker receives the whole backing memory. */
  readonly data: Buffer
  /** The end offset of each value. */
  readonly ends: readonly number[]
}

export interface DecodedJson extends JsonText {
  /** The full name of a Protobuf message, unless it is the first one in its schema. */
  readonly message?: string
}

export interface DecodingProblem {
  readonly problem: string
  /** Set if the data is valid, and only the reader's schema cannot read it. */
  readonly isForReader?: true
}

/** A decoded value as JSON, or the reason why decoding failed. */
export type DecodedText = DecodedJson | DecodingProblem

interface Decoder {
  decode(work: DataWork, data: Buffer): DecodedJson
  /** Reads data that `decode` has accepted. */
  resolve(work: DataWork, data: Buffer, reader: ReaderSchema): DecodedJson
}

/** Each decoder is loaded on first use. */
const DECODERS: Readonly<Record<SchemaType, (work: DataWork) => Promise<Decoder>>> = {
  AVRO: async ({ withTypes }) => {
    const { avro } = await import('../avro/index.ts')
    const output = new JsonOutput(withTypes)
    return {
      decode: (work, data) => avro.decode(work.source, data, work, output),
      resolve: (work, data, reader) => avro.resolve(reader.source, work.source, data, output),
    }
  },
  JSON: async ({ reader }) => {
    const validator =
      reader?.type === 'JSON'
        ? (await import('../json/index.ts')).json.validator(reader.source)
        : undefined
    return {
      decode: (_, data) => {
        if (!isUtf8(data)) throw new Error('the JSON text is not valid UTF-8')
        const json = data.toString()
        requireHeapForJson(json)
        JSON.parse(json)
        return { json }
      },
      resolve: (_, data) => {
        const json = data.toString()
        validator!.validate(parseJson(json), json.length)
        return { json }
      },
    }
  },
  PROTOBUF: async ({ withTypes }) => {
    const { protobuf } = await import('../protobuf/index.ts')
    const output = new JsonOutput(withTypes)
    const decodeAs = (
      work: DataWork,
      path: readonly number[],
      bytes: Buffer,
      isLenient = false,
    ): DecodedJson => {
      const text = protobuf.decode(work.source, path, bytes, isLenient, output)
      if (path.length <= 1 && !path[0]) return text
      return { ...text, message: protobuf.messageName(work.source, path) }
    }
    return {
      decode: (work, data) => decodeAs(work, ...protobuf.split(work.source, data)),
      resolve: (work, data, { source, message }) => {
        const [path, bytes] = protobuf.split(work.source, data)
        const indexes =
          message === undefined
            ? protobuf.counterpart(source, work.source, path)
            : protobuf.indexesOf(source, message)
        // Without the writer's schema, a value of another type suggests the wrong file.
        const isLenient = source !== work.source
        return decodeAs({ ...work, source }, indexes, bytes, isLenient)
      },
    }
  },
}

/** @throws Error if the data does not match the schema with which it was written */
function decodeValue(decoder: Decoder, work: DataWork, data: Buffer): DecodedText {
  const { type, reader } = work
  // Data without message indexes has no other message than the one that the user names.
  const skipsWriter = type === 'PROTOBUF' && reader?.message !== undefined
  const written = skipsWriter ? undefined : decoder.decode(work, data)
  if (reader === undefined) return written!
  try {
    if (reader.type !== type) throw new Error(`the data is ${type}, not ${reader.type}`)
    return decoder.resolve(work, data, reader)
  } catch (error) {
    // Without the writer's schema, Protobuf is read more strictly than by a consumer.
    const isStrict = type === 'PROTOBUF' && reader.source === work.source
    const verdict = isStrict
      ? 'it does not match the given schema'
      : 'a consumer with the given schema cannot read it'
    const problem = `${verdict}: ${(error as Error).message}`
    return { problem, isForReader: true }
  }
}

/** The share of the heap that the texts of one job may take. They can be far longer than the data. */
const HEAP_SHARE = 1 / 8
const TOO_LONG = 'the decoded records may not fit in the heap; read fewer records at a time'

export const dataJob: Job<DataWork, { readonly texts: readonly DecodedText[] }> = {
  name: 'schema-data',
  run: async (work) => {
    const { type, data, ends } = work
    const decoder = await DECODERS[type](work)
    let remaining = HEAP_SHARE * heapLimitBytes()
    return {
      texts: ends.map((end, i) => {
        if (remaining < 0) return { problem: TOO_LONG }
        try {
          const decoded = decodeValue(decoder, work, data.subarray(ends[i - 1] ?? 0, end))
          if ('problem' in decoded) return decoded
          remaining -= decoded.json.length
          return remaining < 0 ? { problem: TOO_LONG } : decoded
        } catch (error) {
          return { problem: (error as Error).message }
        }
      }),
    }
  },
}
