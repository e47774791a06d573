import { doubleText, javaFloat } from '../../../metadata/config/java-text.ts'
import { type JsonOutput, Literal, NULL } from '../decoding/json-output.ts'
import type { TemporalType, ValueType } from '../decoding/typed-json.ts'
import { decimalWriter, type WriteBytes } from './decimals.ts'
import { logicalTypeOf } from './logical-values.ts'
import type { EnumSchema, FixedSchema, Primitive } from './schema.ts'
import type { ValueReader } from './value-reader.ts'

/**
 * `readable` is the JSON from which `encodeValue` restores a value. `row` is the same for a file's row, whose
 * strings have no type, because that would cost a copy. `avro` is Avro's JSON encoding, with Java's spelling of numbers.
 */
export type JsonForm = 'readable' | 'row' | 'avro'

export type Write = (input: ValueReader, output: JsonOutput) => void

/** The compiled form of a schema. Both functions advance past one value, and throw an Error if it is malformed. */
export interface Decoder {
  readonly write: Write
  readonly skip: (input: ValueReader) => unknown
}

export function scalarDecoder(
  schema: Primitive | EnumSchema | FixedSchema,
  form: JsonForm,
): Decoder {
  switch (schema.type) {
    case 'null':
      return { write: (_, output) => output.literal(NULL), skip: () => {} }
    case 'boolean':
      return {
        write: (input, output) => output.boolean(input.boolean()),
        skip: (input) => input.boolean(),
      }
    case 'int':
    case 'long':
      return integerDecoder(schema, form)
    case 'float':
    case 'double':
      return floatDecoder(schema.type, form)
    case 'string':
      return stringDecoder(schema, form)
    case 'enum':
      return enumDecoder(schema)
    default:
      return bytesDecoder(schema, form)
  }
}

function integerDecoder(schema: Primitive, form: JsonForm): Decoder {
  const type = logicalTypeOf(schema) as TemporalType | undefined
  const isInt = schema.type === 'int'
  const read = (input: ValueReader): number | bigint => (isInt ? input.int() : input.long())
  if (form === 'avro')
    return { write: (input, output) => output.ascii(String(read(input))), skip: read }
  return { write: (input, output) => output.integer(read(input), type), skip: read }
}

function floatDecoder(type: 'float' | 'double', form: JsonForm): Decoder {
  const size = type === 'float' ? 4 : 8
  const javaText = type === 'float' ? javaFloat : doubleText
  return {
    write: (input, output) => {
      const value = input.float(type)
      if (form === 'avro' && Number.isFinite(value)) output.ascii(javaText(value))
      else output.float(value, type)
    },
    skip: (input) => input.advance(size),
  }
}

function stringDecoder(schema: Primitive, form: JsonForm): Decoder {
  const ownType: ValueType = logicalTypeOf(schema) === 'uuid' ? 'uuid' : 'string'
  const type = form === 'row' ? undefined : ownType
  return {
    write: (input, output) => {
      output.note(type)
      writeString(input, output)
    },
    skip: (input) => input.skipString(),
  }
}

export function writeString(input: ValueReader, output: JsonOutput): void {
  const length = input.length()
  const start = input.advance(length)
  if (!output.string(input.bytes, start, start + length)) input.requireUtf8(start)
}

function enumDecoder({ symbols }: EnumSchema): Decoder {
  const literals = symbols.map((symbol) => new Literal(JSON.stringify(symbol)))
  return {
    write: (input, output) => {
      const index = input.index(symbols.length)
      input.countName(symbols[index]!.length)
      output.note(symbols)
      output.literal(literals[index]!)
    },
    skip: (input) => input.index(symbols.length),
  }
}

function bytesDecoder(schema: Primitive | FixedSchema, form: JsonForm): Decoder {
  const size = schema.type === 'fixed' ? schema.size : undefined
  const writeBytes = bytesWriter(schema, form)
  return {
    write: (input, output) => {
      const length = size ?? input.length()
      const start = input.advance(length)
      writeBytes(input.bytes, start, start + length, output)
    },
    skip: (input) => input.advance(size ?? input.length()),
  }
}

/** Formats a decimal or UUID. Other bytes become the characters 0 to 255, as in Avro's JSON encoding. */
function bytesWriter(schema: Primitive | FixedSchema, form: JsonForm): WriteBytes {
  const logical = form === 'avro' ? undefined : logicalTypeOf(schema)
  if (logical === 'decimal') return decimalWriter(schema)
  if (logical === 'uuid') return writeUuid
  const type = form === 'readable' || logical !== undefined ? 'string' : undefined
  return (bytes, start, end, output) => {
    output.note(type)
    output.string(bytes, start, end, true)
  }
}

function writeUuid(bytes: Buffer, start: number, end: number, output: JsonOutput): void {
  const hex = bytes.toString('hex', start, end)
  output.note('uuid')
  output.ascii(hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.*)/, '"$1-$2-$3-$4-$5"'))
}
