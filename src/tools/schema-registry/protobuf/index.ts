import { ScalarType, toBinary } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema, isWrapperDesc } from '@bufbuild/protobuf/wkt'
import { JsonOutput } from '../decoding/json-output.ts'
import type { JsonText } from '../decoding/typed-json.ts'
import type { ExplainWork, RangeDecoder } from '../format.ts'
import { compareFiles, type Difference, localName } from './compare.ts'
import { recordDecoder } from './decoder.ts'
import { type EncodeRecord, findMessage, recordEncoder } from './encode.ts'
import { explainFiles } from './explain.ts'
import { load, type Source } from './load.ts'
import { indexesOf, messageAt, splitPayload } from './message-indexes.ts'
import { parse } from './parse.ts'
import { printFile } from './print/index.ts'
import { sortFile, withoutExtensions } from './sort.ts'
import { newSourceDetails } from './source-details.ts'
import { validateMessage } from './wire-check.ts'
import { enumSymbols } from './wire-scalars.ts'

/** The Protobuf `SchemaFormat`, plus record encoding and decoding. */
export const protobuf = {
  print(source: Source): string {
    const { file, registry, details } = load(source)
    return printFile(file.proto, registry, details)
  },

  normalise(source: Source): string {
    const { file, registry } = load(source)
    return printFile(sortFile(file.proto), registry)
  },

  compare: (reader: Source, writer: Source): readonly Difference[] =>
    compareFiles(load(reader).file, load(writer).file),

  explain: ({ reader, writer, isReaderNew }: ExplainWork) =>
    explainFiles(load(reader), load(writer), isReaderNew),

  present(source: Source, format: string): string | undefined {
    if (format !== 'serialized' && format !== 'ignore_extensions') return undefined
    const { file, registry, details } = load(source)
    if (format === 'ignore_extensions') {
      const kept = { ...newSourceDetails(), indexedEntries: details.indexedEntries }
      return printFile(withoutExtensions(file.proto), registry, kept)
    }
    return Buffer.from(toBinary(FileDescriptorProtoSchema, file.proto)).toString('base64')
  },

  /**
   * Decodes a record without the prefix that Confluent serializers add.
   *
   * @param indexes the message indexes from that prefix
   * @param isLenient whether a value of another type is an unknown field, as it is for a consumer
   * @throws Error if the bytes are malformed or exceed a limit
   */
  decode(
    source: Source,
    indexes: readonly number[],
    bytes: Buffer,
    isLenient = false,
    output = new JsonOutput(),
  ): JsonText {
    const schema = load(source)
    const reading = { registry: schema.registry, isLenient }
    recordDecoder(reading, messageAt(schema, indexes)).decode(bytes, 0, bytes.length, output)
    return output.result()
  },

  /** Returns the message indexes of a payload, and the bytes of its message; see `splitPayload`. */
  split: (source: Source, payload: Buffer) => splitPayload(load(source), payload),

  /**
   * Returns the indexes of a message (default: the first).
   *
   * @throws TypeError if there is no such message
   */
  indexesOf: (source: Source, name?: string): readonly number[] =>
    indexesOf(load(source), findMessage(load(source).file, name)),

  /** Returns the indexes of the reader's message with the name of a written one, or else with its position. */
  counterpart(reader: Source, writer: Source, indexes: readonly number[]): readonly number[] {
    const { file, registry } = load(reader)
    const prefix = file.proto.package === '' ? '' : `${file.proto.package}.`
    const namesake = registry.getMessage(prefix + localName(messageAt(load(writer), indexes)))
    return namesake?.file === file ? indexesOf(load(reader), namesake) : indexes
  },

  /** Decodes only the first message of the schema, whose indexes are a single zero. */
  rangeDecoder(source: Source, names: readonly string[]): RangeDecoder | undefined {
    const schema = load(source)
    const [desc] = schema.file.messages
    if (desc === undefined) return undefined
    const { depth, decode } = recordDecoder(schema, desc, names)
    return {
      depth,
      decode: (bytes, start, end, output) =>
        start < end && bytes[start] === 0 && decode(bytes, start + 1, end, output),
    }
  },

  /** Returns a function that takes the arguments of `decode`, and throws if the record is invalid. */
  validator(source: Source): (indexes: readonly number[], bytes: Buffer) => void {
    const schema = load(source)
    return (indexes, bytes) => validateMessage(schema.registry, messageAt(schema, indexes), bytes)
  },

  /**
   * Returns a function that encodes values in the form that `decode` returns; see `recordEncoder`.
   *
   * @throws TypeError if the schema has no such message
   */
  encoder(source: Source, messageName?: string, isPlain = false): EncodeRecord {
    const schema = load(source)
    return recordEncoder(schema, findMessage(schema.file, messageName), isPlain)
  },

  /** Returns whether each field of a message is a `string`, by its name and its JSON name. */
  fieldTypes(source: Source, messageName?: string): Map<string, string[]> {
    const types = new Map<string, string[]>()
    for (const field of findMessage(load(source).file, messageName).fields) {
      const { scalar } =
        field.message && isWrapperDesc(field.message) ? field.message.fields[0] : field
      const isSingle = field.fieldKind !== 'list' && field.fieldKind !== 'map'
      const isText = isSingle && (scalar === ScalarType.STRING || scalar === ScalarType.BYTES)
      const isNumber = isSingle && scalar !== undefined && scalar !== ScalarType.BOOL
      const otherType = isNumber ? 'number' : 'other'
      for (const name of [field.name, field.jsonName])
        types.set(name, ['null', isText ? 'string' : otherType])
    }
    return types
  },

  /** Returns the symbols of each enum of a schema and its imports. */
  enums: (source: Source): string[][] =>
    [...load(source).registry].filter((each) => each.kind === 'enum').map(enumSymbols),

  /** Returns the full name of the message that the indexes select. */
  messageName: (source: Source, indexes: readonly number[]): string =>
    messageAt(load(source), indexes).typeName,

  /** Returns the paths that a schema imports. @throws SyntaxError */
  imports(schema: string): readonly string[] {
    const { dependency, optionDependency } = parse(schema).file
    return [...dependency, ...optionDependency]
  },
}
