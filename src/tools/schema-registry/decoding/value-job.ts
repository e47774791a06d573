import { requireHeapForJson } from '../../../env/process/json-memory.ts'
import type { Job } from '../../../env/threads/executor.ts'
import { type Json, JsonError, parseJson } from '../../../util/json.ts'
import type { AvroForm, SchemaSource, Warn } from '../format.ts'
import type { SchemaType } from '../model.ts'

/** Values to encode with one schema. */
export interface ValueWork extends Pick<AvroForm, 'isAvroJson'> {
  readonly type: SchemaType
  readonly source: SchemaSource
  /** JSON texts, in the form that decoding produces. */
  readonly values: readonly string[]
  /** The name of a Protobuf message (default: the first message). */
  readonly message?: string | undefined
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

/** @returns the payload that follows the schema id */
type Encode = (value: Json, text: string) => Uint8Array

/** The limit on numbers is Jackson's, which Confluent's Java clients use. */
const JSON_OPTIONS = { rejectDuplicateKeys: true, maxNumberLength: 1000 }

/** Each encoder is loaded on first use. */
const ENCODERS: Readonly<Record<SchemaType, (work: ValueWork, warn: Warn) => Promise<Encode>>> = {
  AVRO: async ({ source, isAvroJson }, warn) => {
    const { avro } = await import('../avro/index.ts')
    return (value) => avro.encode(source, value, warn, isAvroJson)
  },
  JSON: async ({ source }) => {
    const validator = (await import('../json/index.ts')).json.validator(source)
    return (value, text) => {
      validator.validate(value, text.length)
      return Buffer.from(text)
    }
  },
  PROTOBUF: async ({ source, message }) => {
    const { protobuf } = await import('../protobuf/index.ts')
    return protobuf.encoder(source, message)
  },
}

export const valueJob: Job<ValueWork, EncodedValues> = {
  name: 'schema-values',
  run: async (work) => {
    const written: Uint8Array[] = []
    const ends: number[] = []
    const warnings: EncodedValues['warnings'][number][] = []
    const warn: Warn = (kind, message) => {
      if (warnings.every((each) => each.kind !== kind))
        warnings.push({ kind, index: ends.length, message })
    }
    try {
      const encode = await ENCODERS[work.type](work, warn)
      for (const text of work.values) {
        requireHeapForJson(text)
        const payload = encode(parseJson(text, JSON_OPTIONS), text)
        written.push(payload)
        ends.push((ends.at(-1) ?? 0) + payload.length)
      }
    } catch (error) {
      const prefix = error instanceof JsonError ? 'invalid JSON: ' : ''
      return {
        data: Buffer.concat(written),
        ends,
        warnings,
        problem: prefix + (error as Error).message,
      }
    }
    return { data: Buffer.concat(written), ends, warnings }
  },
}
