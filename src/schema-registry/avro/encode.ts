import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printJson,
} from '../../util/json.js'
import { exactInteger, fits, nearestFloat } from '../decoding/numbers.js'
import type { Json as SchemaJson } from './json.js'
import { fromReadable, logicalTypeOf } from './logical-values.js'
import { type Field, isNamed, type RecordSchema, type Schema, type UnionSchema } from './schema.js'

/** Includes values that were tried against a non-matching union branch. */
const MAX_VALUES = 1_000_000
const MAX_DEPTH = 500
const MAX_SHOWN = 100
/** A varint carries seven bits per byte. */
const MAX_LONG_BYTES = 10

/**
 * Encodes a value in the form that `decodeValue` returns. Logical types also accept their readable
 * form. Fields with a default may be omitted. A union uses the first matching branch, or the branch
 * named as in Avro's JSON encoding: `{ "string": "x" }`.
 *
 * @throws Error with the path, if the value does not match the schema
 */
export function encodeValue(schema: Schema, value: Json): Buffer {
  const encoder = new Encoder()
  if (encoder.write(schema, value, '', 0)) return Buffer.concat(encoder.written)
  throw new Error(encoder.mismatch!())
}

/** Each method returns whether the value matches. After a mismatch, the output must be discarded. */
class Encoder {
  readonly written: Buffer[] = []
  /** Describes the first mismatch. It is lazy, because unions discard most mismatches. */
  mismatch: (() => string) | undefined
  #values = 0
  /** Field defaults are always values of the underlying type, never readable forms. */
  #isDefault = false

  write(schema: Schema, value: Json | undefined, path: string, depth: number): boolean {
    if (++this.#values > MAX_VALUES)
      throw new Error('the data has too many values or union alternatives')
    if (depth > MAX_DEPTH) throw new Error(`the value is nested more than ${MAX_DEPTH} levels deep`)
    if (value === undefined) return this.#fail(schema, value, path)
    const converted = this.#isDefault ? undefined : fromReadable(schema, value)
    if (converted === undefined) {
      return this.#write(schema, value, path, depth + 1) || this.#fail(schema, value, path)
    }
    if (typeof converted === 'bigint') {
      return (
        this.#integer(converted, schema) || this.#fail(schema, value, path, 'it is out of range')
      )
    }
    if ('problem' in converted) return this.#fail(schema, value, path, converted.problem)
    return schema.type === 'fixed' ? this.#put(converted) : this.#sized(converted)
  }

  #fail(schema: Schema, value: Json | undefined, path: string, problem?: string): false {
    this.mismatch ??= () => {
      const shown = value === undefined ? 'nothing' : printJson(value).slice(0, MAX_SHOWN)
      const type = problem === undefined ? typeName(schema) : logicalTypeOf(schema)
      const cause = problem === undefined ? '' : `: ${problem}`
      return `${shown} does not match the type ${type} (at ${path || '/'})${cause}`
    }
    return false
  }

  #write(schema: Schema, value: Json, path: string, depth: number): boolean {
    switch (schema.type) {
      case 'null':
        return value === null
      case 'boolean':
        return typeof value === 'boolean' && this.#put(Buffer.of(value ? 1 : 0))
      case 'int':
      case 'long':
        return this.#integer(integerOf(value), schema)
      case 'float':
      case 'double':
        return this.#double(value, schema.type)
      case 'string':
        return this.#string(value)
      case 'bytes':
        return isBytes(value) && this.#sized(Buffer.from(value, 'latin1'))
      case 'fixed': {
        const fits = isBytes(value) && value.length === schema.size
        return fits && this.#put(Buffer.from(value, 'latin1'))
      }
      case 'enum': {
        const index = typeof value === 'string' ? schema.symbols.indexOf(value) : -1
        return index >= 0 && this.#long(BigInt(index))
      }
      case 'union':
        return this.#union(schema, value, path, depth)
      case 'record':
        return isObject(value) && this.#record(schema, value, path, depth)
      case 'array': {
        const write = (item: Json, index: number) =>
          this.write(schema.items, item, `${path}/${index}`, depth)
        return isArray(value) && this.#block(value, write)
      }
      case 'map': {
        const write = ([key, item]: [string, Json]) =>
          this.#string(key) && this.write(schema.values, item, `${path}/${key}`, depth)
        return isObject(value) && this.#block([...value], write)
      }
      case 'later':
        throw new TypeError(`${schema.fullName} is not resolved yet`)
    }
  }

  #record(schema: RecordSchema, value: JsonObject, path: string, depth: number): boolean {
    const { fields } = schema
    let known = 0
    const fits = fields.every((field) => {
      const item = value.get(field.name)
      if (item === undefined) return this.#default(field, `${path}/${field.name}`, depth)
      known++
      return this.write(field.type, item, `${path}/${field.name}`, depth)
    })
    if (!fits || known === value.size) return fits
    const names = new Set(fields.map(({ name }) => name))
    const other = [...value.keys()].find((name) => !names.has(name))
    this.mismatch ??= () => `${schema.name.full} has no field ${other} (at ${path || '/'})`
    return false
  }

  #default(field: Field, path: string, depth: number): boolean {
    const wasDefault = this.#isDefault
    this.#isDefault = true
    const value = field.default === undefined ? undefined : defaultValue(field.default)
    const fits = this.write(field.type, value, path, depth)
    this.#isDefault = wasDefault
    return fits
  }

  #union({ branches }: UnionSchema, value: Json, path: string, depth: number): boolean {
    const start = this.written.length
    const isWritten = (branch: Schema, item: Json) => {
      this.written.length = start
      this.mismatch = undefined
      return this.#long(BigInt(branches.indexOf(branch))) && this.write(branch, item, path, depth)
    }
    const ordered = branches.toSorted((a, b) => rank(a, value) - rank(b, value))
    if (ordered.some((branch) => isWritten(branch, value))) return true
    const [name, named] = isObject(value) && value.size === 1 ? [...value][0]! : []
    const branch = branches.find((each) => typeName(each) === name)
    if (branch !== undefined) return isWritten(branch, named!)
    // For an optional type, the mismatch of its only other branch is the most specific.
    if (branches.filter(({ type }) => type !== 'null').length > 1) this.mismatch = undefined
    return false
  }

  /** Writes all items as one block, followed by the terminating empty block. */
  #block<Item>(items: readonly Item[], write: (item: Item, index: number) => boolean): boolean {
    if (items.length > 0) this.#long(BigInt(items.length))
    return items.every(write) && this.#long(0n)
  }

  #integer(number: bigint | undefined, { type }: Schema): boolean {
    const bits = type === 'int' ? 32 : 64
    return number !== undefined && BigInt.asIntN(bits, number) === number && this.#long(number)
  }

  #double(value: Json, type: 'float' | 'double'): boolean {
    const isWord = value === 'NaN' || value === 'Infinity' || value === '-Infinity'
    const word = isWord ? Number(value) : undefined
    const number = value instanceof JsonNumber ? nearestFloat(value, type) : word
    if (number === undefined) return false
    const bytes = Buffer.alloc(type === 'float' ? 4 : 8)
    if (type === 'float') bytes.writeFloatLE(number)
    else bytes.writeDoubleLE(number)
    return this.#put(bytes)
  }

  /** Rejects unpaired surrogates, which UTF-8 cannot represent. */
  #string(value: Json): boolean {
    return typeof value === 'string' && !/\p{Cs}/u.test(value) && this.#sized(Buffer.from(value))
  }

  #sized(bytes: Buffer): boolean {
    return this.#long(BigInt(bytes.length)) && this.#put(bytes)
  }

  #long(value: bigint): boolean {
    const bytes = Buffer.alloc(MAX_LONG_BYTES)
    let length = 0
    let left = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n))
    for (; left > 0x7fn; left >>= 7n) bytes[length++] = Number(left & 0x7fn) | 0x80
    bytes[length++] = Number(left)
    return this.#put(bytes.subarray(0, length))
  }

  #put(bytes: Buffer): true {
    this.written.push(bytes)
    return true
  }
}

/**
 * Orders union branches: those that take the value as it is, then those that convert it to a logical
 * type, then those that round it, the more precise first.
 */
function rank(branch: Schema, value: Json): number {
  if (branch.type === 'null') return -1
  const type = logicalTypeOf(branch)
  if (!(value instanceof JsonNumber)) {
    return type === undefined || type === 'decimal' || branch.type === 'string' ? 0 : 1
  }
  if (type === 'decimal') return 1
  if (branch.type !== 'float' && branch.type !== 'double') return 0
  if (fits(value.text, branch.type)) return 0
  return branch.type === 'double' ? 2 : 3
}

function defaultValue(value: SchemaJson): Json {
  if (typeof value === 'bigint') return new JsonNumber(String(value))
  if (typeof value === 'number') {
    return Number.isFinite(value) ? new JsonNumber(String(value)) : String(value)
  }
  if (isArray(value)) return value.map(defaultValue)
  if (!isObject(value)) return value
  return new Map([...value].map(([name, item]) => [name, defaultValue(item)]))
}

const isBytes = (value: Json): value is string =>
  typeof value === 'string' && /^[\0-\xff]*$/.test(value)

/** Accepts a string only if a `number` cannot hold it, so that unions treat other strings as strings. */
function integerOf(value: Json): bigint | undefined {
  if (value instanceof JsonNumber) return exactInteger(value)
  if (typeof value !== 'string' || !/^-?\d{16,19}$/.test(value)) return undefined
  return Number.isSafeInteger(Number(value)) ? undefined : BigInt(value)
}

const typeName = (schema: Schema): string => (isNamed(schema) ? schema.name.full : schema.type)
