import {
  type DescField,
  type DescMessage,
  fromBinary,
  ScalarType,
  toJson,
} from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import {
  AnySchema,
  hasCustomJsonRepresentation,
  isWrapperDesc,
  FeatureSet_FieldPresence as Presence,
} from '@bufbuild/protobuf/wkt'
import { type Json, JsonNumber, type JsonObject } from '../../../util/json.ts'
import {
  AliasedObject,
  type FieldAliases,
  floatJson,
  integerJson,
  TypedScalar,
} from '../decoding/typed-json.ts'
import { ANY, packedType, UNKNOWN_FIELDS } from './json-mapping.ts'
import { checkWireFormat, type Field, fieldOf, type Reading, wireTypeOf } from './wire-check.ts'
import { WireReader } from './wire-reader.ts'
import { readScalar, zeroReader } from './wire-scalars.ts'

/** Far above the default maximum record size of a broker. */
const BYTES_MAX = 8 * 2 ** 20
const VALUES_MAX = 100_000
/** Limits the nesting of `Any` messages. */
const ANY_DEPTH_MAX = 10
const NO_BYTES = Buffer.alloc(0)
const LONG_TYPES: readonly unknown[] = [ScalarType.INT64, ScalarType.UINT64]

/**
 * Decodes a record. Fields keep their schema names, unsafe 64-bit integers become strings, and bytes
 * become Base64.
 *
 * @throws Error if the bytes are malformed or exceed a limit
 */
export function decodeRecord(reading: Reading, desc: DescMessage, reader: WireReader): Json {
  return checkedDecoder(reading, desc, reader).message(desc, reader)
}

/** Like {@link decodeRecord}, but only checks the other fields. @returns undefined if the field is not shown */
export function decodeField(
  reading: Reading,
  field: DescField,
  reader: WireReader,
): Json | undefined {
  const decoder = checkedDecoder(reading, field.parent, reader)
  return decoder.field(field, decoder.collect(field.parent, reader, field).values)
}

function checkedDecoder(reading: Reading, desc: DescMessage, reader: WireReader): RecordDecoder {
  const { position, end } = reader
  if (end - position > BYTES_MAX) throw new Error(`the record has more than ${BYTES_MAX} bytes`)
  checkWireFormat(reading, desc, reader)
  reader.position = position
  return new RecordDecoder(reading)
}

/** The occurrences of a field: its last scalar, its items, its entries, or the parts of its message. */
type Collected = Json | Json[] | Record<string, Json> | WireReader[]

interface CollectedFields {
  readonly values: Map<Field, Collected>
  /** The fields that the schema does not define, with their tags. */
  readonly unknown: Buffer[]
}

/** Decodes data that has passed `checkWireFormat`. */
class RecordDecoder {
  #values = 0
  #anyDepth = 0
  private readonly reading: Reading

  constructor(reading: Reading) {
    this.reading = reading
  }

  message(desc: DescMessage, reader: WireReader): Json {
    if (!hasCustomJsonRepresentation(desc)) return this.#fields(desc, reader)
    if (desc.typeName === ANY) return this.#unpack(reader.rest) ?? this.#fields(desc, reader)
    if (isWrapperDesc(desc)) {
      const [field] = desc.fields
      const value = this.field(field, this.collect(desc, reader).values)!
      if (!LONG_TYPES.includes(field.scalar)) return value
      // As in ProtoJSON, a wrapped 64-bit integer is always a string.
      const digits = (value as TypedScalar).value
      return new TypedScalar('number', digits instanceof JsonNumber ? digits.text : digits)
    }
    const json = toJson(desc, fromBinary(desc, reader.rest))
    const { name } = desc
    return name === 'Timestamp' || name === 'Duration'
      ? new TypedScalar(name, json as string)
      : dynamic(json)
  }

  #fields(desc: DescMessage, reader: WireReader): Json {
    const { values, unknown } = this.collect(desc, reader)
    const members = new AliasedObject(undefined, aliasesOf(desc))
    for (const field of desc.fields) {
      const value = this.field(field, values)
      if (value !== undefined) members.set(field.name, value)
    }
    for (const field of values.keys()) {
      if (field.kind === 'extension') members.set(`[${field.typeName}]`, this.field(field, values)!)
    }
    if (unknown.length === 0) return members
    const text = Buffer.concat(unknown).toString('base64')
    return members.set(UNKNOWN_FIELDS, new TypedScalar('string', text))
  }

  /** @param only omits the fields that cannot change this one */
  collect(desc: DescMessage, reader: WireReader, only?: DescField): CollectedFields {
    const fields: CollectedFields = { values: new Map(), unknown: [] }
    for (let start = reader.position; reader.nextTag(); start = reader.position) {
      if (only !== undefined && only.number !== reader.number && only.oneof === undefined) {
        reader.skip()
        continue
      }
      const field = fieldOf(this.reading, desc, reader)
      if (field !== undefined) {
        this.#add(field, reader, fields.values)
        continue
      }
      reader.skip()
      fields.unknown.push(reader.bytes.subarray(start, reader.position))
    }
    return fields
  }

  #add(field: Field, reader: WireReader, values: Map<Field, Collected>): void {
    for (const other of field.oneof?.fields ?? []) if (other !== field) values.delete(other)
    if (field.fieldKind === 'scalar' || field.fieldKind === 'enum') {
      values.set(field, this.#scalar(field, reader))
    } else if (field.fieldKind === 'map') {
      if (!values.has(field)) values.set(field, Object.create(null))
      this.#addEntry(field, reader.delimited(), values.get(field) as Record<string, Json>)
    } else {
      if (!values.has(field)) values.set(field, [])
      const items = values.get(field)
      if (field.fieldKind === 'list') this.#addItems(field, reader, items as Json[])
      else (items as WireReader[]).push(messageReader(reader))
    }
  }

  #addItems(field: Field, reader: WireReader, items: Json[]): void {
    if (field.message !== undefined) {
      items.push(this.#child(field.message, [messageReader(reader)]))
    } else if (reader.wireType === wireTypeOf(field.enum ?? field.scalar!)) {
      items.push(this.#scalar(field, reader))
    } else {
      const packed = reader.delimited()
      while (!packed.isAtEnd) items.push(this.#scalar(field, packed))
    }
  }

  #addEntry(
    field: DescField & { fieldKind: 'map' },
    entry: WireReader,
    entries: Record<string, Json>,
  ): void {
    let key = readScalar(field.mapKey, zeroReader())
    let value: Json | undefined
    const parts: WireReader[] = []
    while (entry.nextTag()) {
      if (entry.number === 1) key = readScalar(field.mapKey, entry)
      else if (field.message) parts.push(entry.delimited())
      else value = this.#scalar(field, entry)
    }
    const name = key instanceof TypedScalar ? key.value : key
    entries[name instanceof JsonNumber ? name.text : String(name)] = field.message
      ? this.#child(field.message, parts)
      : (value ?? this.#zero(field))
  }

  /** Returns undefined for an unset field that has presence. */
  field(field: Field, values: ReadonlyMap<Field, Collected>): Json | undefined {
    const value = values.get(field)
    if (field.fieldKind === 'list') return (value as Json[] | undefined) ?? []
    if (field.fieldKind === 'map') return new Map(Object.entries(value ?? {}))
    if (value === undefined)
      return field.presence === Presence.IMPLICIT && !field.oneof ? this.#zero(field) : undefined
    return field.message ? this.#child(field.message, value as WireReader[]) : (value as Json)
  }

  /** A message that occurs several times is merged, which equals joining its bytes. */
  #child(desc: DescMessage, parts: readonly WireReader[]): Json {
    this.#count()
    if (parts.length === 1) return this.message(desc, parts[0]!)
    const bytes = parts.length === 0 ? NO_BYTES : Buffer.concat(parts.map(({ rest }) => rest))
    return this.message(desc, new WireReader(bytes))
  }

  #zero(field: Field): Json {
    if (field.enum === undefined) return this.#scalar(field, zeroReader())
    return new TypedScalar('enum', field.enum.values[0]!.name)
  }

  #scalar(field: Field, reader: WireReader): Json {
    this.#count()
    if (field.enum === undefined) return readScalar(field.scalar!, reader)
    const number = reader.int32()
    const symbol = field.enum.value[number]?.name
    return symbol === undefined ? integerJson(number) : new TypedScalar('enum', symbol)
  }

  #count(): void {
    if (++this.#values > VALUES_MAX) {
      throw new Error(`the record has more than ${VALUES_MAX} values`)
    }
  }

  /** Returns undefined if the type is unknown or the content is not a value of it. */
  #unpack(bytes: Buffer): Json | undefined {
    const { typeUrl, value } = fromBinary(AnySchema, bytes)
    const type = typeUrl.includes('/') && packedType(this.reading.registry, typeUrl)
    if (!type || this.#anyDepth >= ANY_DEPTH_MAX) return undefined
    this.#anyDepth++
    try {
      const packed = Buffer.from(value.buffer, value.byteOffset, value.length)
      checkWireFormat(this.reading, type, new WireReader(packed))
      const content = this.message(type, new WireReader(packed))
      const members = hasCustomJsonRepresentation(type)
        ? new Map([['value', content]])
        : (content as JsonObject)
      return new AliasedObject([['@type', typeUrl], ...members], aliasesOf(type))
    } catch {
      return undefined
    } finally {
      this.#anyDepth--
    }
  }
}

const messageReader = (reader: WireReader): WireReader =>
  reader.wireType === WireType.StartGroup ? reader.group() : reader.delimited()

const ALIASES = new WeakMap<DescMessage, FieldAliases>()

/** A field's own name takes precedence over another field's ProtoJSON name. */
export function aliasesOf(desc: DescMessage): FieldAliases {
  let aliases = ALIASES.get(desc)
  if (aliases === undefined) {
    const names = new Set(desc.fields.map(({ name }) => name))
    const renamed = desc.fields.filter(({ jsonName }) => !names.has(jsonName))
    aliases = new Map(renamed.map(({ jsonName, name }) => [jsonName, name]))
    ALIASES.set(desc, aliases)
  }
  return aliases
}

/** Converts the content of a `Struct`, `ListValue` or `Value`. */
function dynamic(value: unknown): Json {
  if (typeof value === 'number') return floatJson(value, 'double')
  if (typeof value !== 'object' || value === null) return value as Json
  if (Array.isArray(value)) return value.map(dynamic)
  return new Map(Object.entries(value).map(([key, item]) => [key, dynamic(item)]))
}
