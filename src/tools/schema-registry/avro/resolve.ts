import { BinaryWriter } from './binary-writer.ts'
import { decoderOf } from './decoder.ts'
import { encodeValue } from './encode.ts'
import { readingType, writtenField } from './resolution.ts'
import type { EnumSchema, Field, RecordSchema, Schema } from './schema.ts'
import { typeName } from './unions.ts'
import { ValueReader } from './value-reader.ts'

/** Maximum size of a converted value. Defaults take bytes that the written value does not have. */
const MAX_RESOLVED_MIB = 32

/**
 * Converts a value to the encoding of a reader's schema, as a consumer with that schema reads it.
 *
 * @param bytes a value that `writeValue` accepts, which limits its depth and its size
 * @throws Error that names the field, if the reader cannot read this value
 */
export function resolveValue(reader: Schema, writer: Schema, bytes: Buffer): Buffer {
  const output = new BinaryWriter()
  convert(reader, writer, new ValueReader(bytes), { output, path: '' })
  return output.bytes
}

interface Target {
  readonly output: BinaryWriter
  /** The names of the enclosing fields. */
  readonly path: string
}

const placeOf = ({ path }: Target): string => (path === '' ? 'the value' : `the field ${path}`)

function convert(wanted: Schema, given: Schema, input: ValueReader, target: Target): void {
  const { output } = target
  if (output.length > MAX_RESOLVED_MIB * 2 ** 20)
    throw new Error(`with its defaults, the value exceeds ${MAX_RESOLVED_MIB} MiB`)
  const writer = given.type === 'union' ? input.oneOf(given.branches) : given
  const reader = readingType(wanted, writer)
  if (reader === undefined) throw mismatch(wanted, writer, target)
  requireMatchingItems(reader, writer, target)
  if (wanted.type === 'union') output.long(wanted.branches.indexOf(reader))
  if (reader.type === 'record' && writer.type === 'record') {
    convertFields(reader, writer, input, target)
  } else if (reader.type === 'enum' && writer.type === 'enum') {
    output.long(symbolIndex(reader, input.oneOf(writer.symbols), target))
  } else if (reader.type === 'array' && writer.type === 'array') {
    convertBlocks(input, output, () => convert(reader.items, writer.items, input, target))
  } else if (reader.type === 'map' && writer.type === 'map') {
    convertBlocks(input, output, () => {
      output.string(input.string())
      convert(reader.values, writer.values, input, target)
    })
  } else if (reader.type === 'float' || reader.type === 'double') {
    const isFloat = writer.type === 'float' || writer.type === 'double'
    output.float(isFloat ? input.float(writer.type) : Number(input.long()), reader.type)
  } else {
    // The other promotions keep the encoding.
    output.fixed(valueBytes(writer, input))
  }
}

function mismatch(reader: Schema, writer: Schema, target: Target): Error {
  const names = reader.type === 'union' ? reader.branches.map(typeName) : [typeName(reader)]
  return new Error(
    `${placeOf(target)} was written as ${typeName(writer)}, which cannot be read as ${names.join(' or ')}`,
  )
}

function itemsOf(schema: Schema): Schema | undefined {
  if (schema.type === 'array') return schema.items
  return schema.type === 'map' ? schema.values : undefined
}

/** The specification also rejects an empty array or map if its items have another type. */
function requireMatchingItems(reader: Schema, writer: Schema, target: Target): void {
  const [read, written] = [itemsOf(reader), itemsOf(writer)]
  if (!read || !written || read.type === 'union' || written.type === 'union') return
  const items = { ...target, path: `${target.path}[]` }
  if (readingType(read, written) === undefined) throw mismatch(read, written, items)
  requireMatchingItems(read, written, items)
}

function valueBytes(schema: Schema, input: ValueReader): Buffer {
  const start = input.position
  decoderOf(schema).skip(input)
  return input.since(start)
}

function convertBlocks(input: ValueReader, output: BinaryWriter, convertItem: () => void): void {
  for (let count = input.blockCount(); count > 0; count = input.blockCount()) {
    output.long(count)
    for (let i = 0; i < count; i++) convertItem()
  }
  output.long(0)
}

function symbolIndex(reader: EnumSchema, symbol: string, target: Target): number {
  const index = reader.symbols.indexOf(symbol)
  if (index >= 0) return index
  if (reader.default !== undefined) return reader.symbols.indexOf(reader.default)
  throw new Error(`${placeOf(target)} has the symbol ${symbol}, which the enum lacks`)
}

function convertFields(
  reader: RecordSchema,
  writer: RecordSchema,
  input: ValueReader,
  { output, path }: Target,
): void {
  const written = new Map(writer.fields.map((field) => [field, valueBytes(field.type, input)]))
  for (const field of reader.fields) {
    const target = { output, path: path === '' ? field.name : `${path}.${field.name}` }
    const source = writtenField(field, writer)
    if (source !== undefined) {
      convert(field.type, source.type, new ValueReader(written.get(source)!), target)
    } else if (field.default !== undefined) {
      output.fixed(defaultBytes(reader, field))
    } else {
      throw new Error(`${placeOf(target)} was not written, and has no default`)
    }
  }
}

/** Encodes a record that omits its only field. */
const defaultBytes = (record: RecordSchema, field: Field): Buffer =>
  encodeValue({ ...record, fields: [field] }, new Map())
