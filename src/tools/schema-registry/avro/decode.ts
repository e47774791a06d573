import { doubleText, javaFloat } from '../../../metadata/config/java-text.ts'
import { isObject, type Json, JsonNumber } from '../../../util/json.ts'
import { SizeLimitError } from '../../../util/text.ts'
import {
  floatJson,
  integerJson,
  NamedBranch,
  type TemporalType,
  TypedScalar,
} from '../decoding/typed-json.ts'
import { BinaryReader } from './binary-reader.ts'
import { scalarBranch } from './encode.ts'
import { logicalTypeOf, toReadable } from './logical-values.ts'
import type { ArraySchema, Field, MapSchema, RecordSchema, Schema, UnionSchema } from './schema.ts'
import { acceptsKeys, namedBranch, typeName } from './unions.ts'

/** Maximum number of values, beyond one for each byte read. Nulls and empty records take no bytes. */
const MAX_EMPTY_VALUES = 100_000
/** Limits the time to skip a row that consists mostly of values without bytes. */
const MAX_SKIPPED_PER_BYTE = 32
/** Enough for any record of the default `max.message.bytes`. */
const MAX_VALUES = 1_200_000
/** Maximum total length of the field names and enum symbols in a value's JSON, which take no bytes. */
const MAX_NAMES_LENGTH = 32_000_000
/** Maximum size of a file's row, whose JSON can be six times as large. */
const MAX_ROW_MIB = 32
/** Maximum nesting of records, arrays and maps. */
const MAX_DEPTH = 500

/**
 * Decodes one value to JSON from which `encodeValue` restores it.
 *
 * @param isAvroJson whether to use Avro's JSON encoding, with Java's spelling of numbers
 * @throws Error if the bytes are not exactly one value of the schema, or exceed a limit
 */
export function decodeValue(schema: Schema, input: BinaryReader, isAvroJson = false): Json {
  const value = new Decoder(input, isAvroJson).value(schema)
  input.requireEnd()
  return value
}

/** Like {@link decodeValue}, but builds no values, and so does not limit their number. */
export function validateValue(schema: Schema, input: BinaryReader): void {
  skipValue(schema, input)
  input.requireEnd()
}

/** Checks the next value, and advances past it. */
export function skipValue(schema: Schema, input: BinaryReader): void {
  new Decoder(input, false).skip(schema)
}

/** Like {@link decodeValue}, but only checks the other fields of a record. */
export function decodeField(record: RecordSchema, wanted: Field, input: BinaryReader): Json {
  const decoder = new Decoder(input, false)
  let value: Json = null
  for (const field of record.fields) {
    if (field === wanted) value = decoder.value(field.type)
    else decoder.skip(field.type)
  }
  input.requireEnd()
  return value
}

const rowReader = ({ buffer, byteOffset, length }: Uint8Array): BinaryReader =>
  new BinaryReader(Buffer.from(buffer, byteOffset, length), 0, length, MAX_ROW_MIB * 2 ** 20)

export interface DecodedPrefix {
  readonly json: Json
  /** The number of bytes read. */
  readonly length: number
  /** The number of values, including nested ones. */
  readonly valueCount: number
  /** The total length of its field names and enum symbols. */
  readonly namesLength: number
}

/** Decodes the first of several values. @throws Error as {@link decodeValue} */
export function decodePrefix(
  schema: Schema,
  bytes: Uint8Array,
  maxValues = MAX_VALUES,
): DecodedPrefix {
  const input = rowReader(bytes)
  const decoder = new Decoder(input, false, true, Math.min(maxValues, MAX_VALUES))
  return {
    json: decoder.value(schema),
    length: input.position,
    valueCount: decoder.valueCount,
    namesLength: decoder.namesLength,
  }
}

/** Like {@link decodePrefix}, but builds no values. */
export function skipPrefix(
  schema: Schema,
  bytes: Uint8Array,
  maxValues: number,
): Omit<DecodedPrefix, 'json'> {
  const input = rowReader(bytes)
  const decoder = new Decoder(input, false, true, maxValues)
  decoder.skip(schema)
  return { length: input.position, valueCount: decoder.valueCount, namesLength: 0 }
}

/** Tests whether a union value could be read as another branch. */
function needsBranchName(union: UnionSchema, branch: Schema, value: Json): boolean {
  if (namedBranch(union, value) !== undefined) return true
  const others = union.branches.filter((each) => each !== branch && each.type !== 'null')
  if (isObject(value)) return others.some((each) => acceptsKeys(each, value))
  if (others.length === 0 || !(value instanceof JsonNumber || typeof value === 'string'))
    return false
  return scalarBranch(union, value instanceof TypedScalar ? value.value : value) !== branch
}

class Decoder {
  valueCount = 0
  namesLength = 0
  #depth = 0
  private readonly input: BinaryReader
  private readonly isAvroJson: boolean
  /** The text of a file's row has no type, which would cost a copy as JSON. */
  private readonly isRow
  private readonly maxValues

  constructor(input: BinaryReader, isAvroJson: boolean, isRow = false, maxValues = MAX_VALUES) {
    this.input = input
    this.isAvroJson = isAvroJson
    this.isRow = isRow
    this.maxValues = maxValues
  }

  value(schema: Schema): Json {
    this.#count()
    switch (schema.type) {
      case 'null':
        return null
      case 'boolean':
        return this.input.boolean()
      case 'int':
      case 'long': {
        const value = schema.type === 'int' ? this.input.int() : this.input.long()
        if (this.isAvroJson) return new JsonNumber(String(value))
        return integerJson(value, logicalTypeOf(schema) as TemporalType | undefined)
      }
      case 'float':
      case 'double':
        return this.#float(schema.type)
      case 'bytes':
        return this.#binary(schema, this.input.length())
      case 'fixed':
        return this.#binary(schema, schema.size)
      case 'string':
        if (this.isRow) return this.input.string()
        return new TypedScalar(
          logicalTypeOf(schema) === 'uuid' ? 'uuid' : 'string',
          this.input.string(),
        )
      case 'enum':
        return new TypedScalar('enum', this.#name(this.input.oneOf(schema.symbols)))
      case 'union': {
        const branch = this.input.oneOf(schema.branches)
        const value = this.value(branch)
        return (this.isAvroJson ? value !== null : needsBranchName(schema, branch, value))
          ? new NamedBranch([[typeName(branch), value]])
          : value
      }
      case 'later':
        throw new TypeError(`${schema.fullName} is not resolved yet`)
      default:
        return this.#parts(schema)
    }
  }

  /** Checks a value, and advances past it. */
  skip(schema: Schema): void {
    if (this.isRow) this.#count(MAX_SKIPPED_PER_BYTE)
    switch (schema.type) {
      case 'null':
        break
      case 'boolean':
        this.input.boolean()
        break
      case 'int':
        this.input.int()
        break
      case 'long':
        this.input.long()
        break
      case 'float':
        this.input.advance(4)
        break
      case 'double':
        this.input.advance(8)
        break
      case 'bytes':
        this.input.advance(this.input.length())
        break
      case 'fixed':
        this.input.advance(schema.size)
        break
      case 'string':
        this.input.skipString()
        break
      case 'enum':
        this.input.oneOf(schema.symbols)
        break
      case 'union':
        this.skip(this.input.oneOf(schema.branches))
        break
      case 'later':
        throw new TypeError(`${schema.fullName} is not resolved yet`)
      default:
        this.#descend()
        if (schema.type === 'record') for (const { type } of schema.fields) this.skip(type)
        else this.#skipBlocks(schema)
        this.#depth--
    }
  }

  #skipBlocks(schema: ArraySchema | MapSchema): void {
    for (let count = this.input.blockCount(); count > 0; count = this.input.blockCount()) {
      const start = this.input.position
      for (let i = 0; i < count; i++) {
        if (schema.type === 'map') this.input.skipString()
        this.skip(schema.type === 'map' ? schema.values : schema.items)
        // If one item takes no bytes, none does.
        if (this.input.position === start) break
      }
    }
  }

  #count(maxPerByte = 1): void {
    this.valueCount++
    if (this.valueCount > this.maxValues)
      throw new SizeLimitError(`there are more than ${this.maxValues} values`)
    if (this.valueCount - maxPerByte * this.input.position <= MAX_EMPTY_VALUES) return
    throw new Error(`there are more than ${MAX_EMPTY_VALUES} values that take no bytes`)
  }

  #name(name: string): string {
    this.namesLength += name.length
    if (this.namesLength <= MAX_NAMES_LENGTH) return name
    throw new Error(`the names in the value exceed ${MAX_NAMES_LENGTH} characters`)
  }

  #descend(): void {
    if (++this.#depth > MAX_DEPTH)
      throw new Error(`the value is nested more than ${MAX_DEPTH} levels deep`)
  }

  #parts(schema: RecordSchema | ArraySchema | MapSchema): Json {
    this.#descend()
    const parts = this.#partsOf(schema)
    this.#depth--
    return parts
  }

  #partsOf(schema: RecordSchema | ArraySchema | MapSchema): Json {
    if (schema.type === 'array') return this.#blocks(() => this.value(schema.items))
    if (schema.type === 'map') {
      const entry = (): [string, Json] => [this.input.string(), this.value(schema.values)]
      return new Map(this.#blocks(entry))
    }
    const members = new Map<string, Json>()
    for (const { name, type } of schema.fields) members.set(this.#name(name), this.value(type))
    return members
  }

  #blocks<Item>(read: () => Item): Item[] {
    const items: Item[] = []
    for (let count = this.input.blockCount(); count > 0; count = this.input.blockCount()) {
      for (let i = 0; i < count; i++) items.push(read())
    }
    return items
  }

  #float(type: 'float' | 'double'): Json {
    const value = this.input.float(type)
    if (!this.isAvroJson || !Number.isFinite(value)) return floatJson(value, type)
    return new JsonNumber(type === 'float' ? javaFloat(value) : doubleText(value))
  }

  #binary(schema: Schema, length: number): Json {
    const bytes = this.input.take(length)
    const isRaw = this.isAvroJson || (this.isRow && logicalTypeOf(schema) === undefined)
    return isRaw ? bytes.toString('latin1') : toReadable(schema, bytes)
  }
}
