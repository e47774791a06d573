import type { GrowingBuffer } from '../../../util/growing-buffer.ts'
import type { Json } from '../../../util/json.ts'
import type { JsonIndex } from '../../../util/json-index.ts'
import { JsonOutput } from '../decoding/json-output.ts'
import type { JsonText } from '../decoding/typed-json.ts'
import type { AvroForm, ExplainWork, RangeDecoder, Warn } from '../format.ts'
import { compareSchemas, type Mismatch } from './compare.ts'
import { decoderOf, selectionOf, writeValue } from './decoder.ts'
import { Encoder, encodeValue } from './encode.ts'
import { explainSchemas } from './explain.ts'
import { logicalTypeOf } from './logical-values.ts'
import { normaliseSchema } from './normalise.ts'
import { SchemaParser } from './parse.ts'
import { fromPayload, payloadStart, toPayload } from './payload.ts'
import { printSchema } from './print.ts'
import { AmbiguousField } from './resolution.ts'
import { resolveValue } from './resolve.ts'
import { isNamed, type Schema } from './schema.ts'
import { ValueReader } from './value-reader.ts'

/** A schema text and the texts of its references, dependencies first. */
interface Source {
  readonly schema: string
  readonly references: readonly { readonly schema: string }[]
}

/** Avro schemas, with the behavior of Apache Avro and Confluent Schema Registry. */
export const avro = {
  print(source: Source): string {
    const { schema, known } = parse(source, true)
    return printSchema(schema, known)
  },

  normalise(source: Source): string {
    const { schema, known } = parse(source, true)
    const { parser } = parseReferences(source, true)
    return printSchema(parser.read(normaliseSchema(schema, new Set(known))), known)
  },

  compare(reader: Source, writer: Source) {
    try {
      return compareSchemas(parse(reader).schema, parse(writer).schema).map(describe)
    } catch (error) {
      if (!(error instanceof AmbiguousField)) throw error
      return [{ errorType: 'AMBIGUOUS_FIELD', description: error.message }]
    }
  },

  explain: ({ reader, writer, isReaderNew }: ExplainWork) =>
    explainSchemas(parse(reader).schema, parse(writer).schema, isReaderNew),

  present(source: Source, format: string): string | undefined {
    return format === 'resolved' ? printSchema(parse(source).schema, new Set()) : undefined
  },

  /**
   * Decodes a value to JSON from which `encode` restores it.
   *
   * @throws Error if the bytes are not exactly one value of the schema, or exceed a limit
   */
  decode(source: Source, bytes: Buffer, form: AvroForm = {}, output = new JsonOutput()): JsonText {
    const schema = parseOnce(source)
    const input = new ValueReader(form.isPlainAvro ? bytes : fromPayload(schema, bytes))
    writeValue(decoderOf(schema, form.isAvroJson ? 'avro' : 'readable').write, input, output)
    return output.result()
  },

  /** Decodes a payload that `decode` accepts, as a consumer with another schema does. */
  resolve(reader: Source, writer: Source, payload: Buffer, output = new JsonOutput()): JsonText {
    const [wanted, given] = [parseOnce(reader), parseOnce(writer)]
    const binary = resolveValue(wanted, given, fromPayload(given, payload))
    return avro.decode(reader, binary, { isPlainAvro: true }, output)
  },

  /** Returns undefined for the schema `bytes`, whose payload has no length. */
  rangeDecoder(source: Source, names: readonly string[]): RangeDecoder | undefined {
    const schema = parseOnce(source)
    if (schema.type === 'bytes') return undefined
    const { write, depth } = selectionOf(schema, names)
    const input = new ValueReader(Buffer.alloc(0))
    return {
      depth,
      decode: (bytes, start, end, output) => {
        input.reset(bytes, start, end)
        writeValue(write, input, output)
        return true
      },
    }
  },

  /** Returns a function that throws if its bytes are not exactly one value. It does not limit the number of values. */
  validator(source: Source): (bytes: Buffer) => void {
    const schema = parseOnce(source)
    const { skip } = decoderOf(schema)
    return (bytes) => {
      const input = new ValueReader(fromPayload(schema, bytes))
      skip(input)
      input.requireEnd()
    }
  },

  /** Returns the full name of a record, enum or fixed type. */
  fullName(source: Source): string | undefined {
    const schema = parseOnce(source)
    return isNamed(schema) ? schema.name.full : undefined
  },

  /** Returns the types that each field of a record accepts. */
  fieldTypes(source: Source): Map<string, string[]> {
    const root = parseOnce(source)
    return new Map(
      root.type === 'record' ? root.fields.map(({ name, type }) => [name, typesOf(type)]) : [],
    )
  },

  /** Returns the types that a whole value can have. */
  rootTypes: (source: Source): string[] => typesOf(parseOnce(source)),

  /** @param value in the form that `decode` returns; see `encodeValue` */
  encode(source: Source, value: Json, warn?: Warn, isAvroJson = false): Buffer {
    const schema = parseOnce(source)
    return toPayload(schema, encodeValue(schema, value, warn, isAvroJson))
  },

  /** Like {@link encode}, for many values. The function appends each payload to a buffer. */
  encoder(source: Source, warn: Warn, isAvroJson = false, isPlain = false) {
    const schema = parseOnce(source)
    const encoder = new Encoder(schema, isAvroJson)
    return (value: JsonIndex, output: GrowingBuffer): void => {
      const { buffer, length } = encoder.encode(value, warn)
      output.appendRange(buffer, isPlain ? 0 : payloadStart(schema, buffer), length)
    }
  },
}

/** Bytes are written as text, and so are `string`. */
function typesOf(schema: Schema): string[] {
  if (schema.type === 'union') return schema.branches.flatMap(typesOf)
  const logical = logicalTypeOf(schema)
  if (logical !== undefined && /^(decimal|date)$|time/.test(logical)) return [logical]
  return [['bytes', 'fixed'].includes(schema.type) ? 'string' : schema.type]
}

const parsed = new WeakMap<Source, Schema>()

/** Caches the parsed schema, because consecutive values usually share it. */
function parseOnce(source: Source): Schema {
  const schema = parsed.get(source) ?? parse(source).schema
  parsed.set(source, schema)
  return schema
}

function parse(source: Source, isNew = false) {
  const { parser, known } = parseReferences(source, isNew)
  return { schema: parser.parse(source.schema), known }
}

/** @returns a parser that knows the referenced types, and their full names */
function parseReferences({ references }: Source, isNew: boolean) {
  const parser = new SchemaParser(isNew)
  const types = references.map((reference) => parser.parse(reference.schema))
  return { parser, known: new Set(types.filter(isNamed).map((type) => type.name.full)) }
}

function describe({ type, path, message }: Mismatch) {
  return {
    errorType: type,
    description: DESCRIPTIONS[type](path || '/', message),
    additionalInfo: message,
  }
}

/** The description of each mismatch. `message` is Avro's detail text. */
const DESCRIPTIONS: Record<Mismatch['type'], (path: string, message: string) => string> = {
  NAME_MISMATCH: (path) => `The type at '${path}' has different names in the two schemas`,
  FIXED_SIZE_MISMATCH: (path) =>
    `The fixed type at '${path}' has a different size in the {reader} schema`,
  MISSING_ENUM_SYMBOLS: (path) =>
    `The enum at '${path}' in the {reader} schema lacks symbols that the data may contain`,
  READER_FIELD_MISSING_DEFAULT_VALUE: (path, message) =>
    `The field '${message}' at path '${path}' in the {reader} schema has no default value and is missing in the {writer} schema`,
  TYPE_MISMATCH: (path) =>
    `The type at '${path}' in the {reader} schema cannot read the type in the {writer} schema`,
  MISSING_UNION_BRANCH: (path) =>
    `At '${path}', the {reader} schema has no union branch for a type that the data may contain`,
}
