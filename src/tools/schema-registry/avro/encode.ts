import { listed } from '../../../util/format.ts'
import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printJson,
} from '../../../util/json.ts'
import { exactInteger, nearestFloat } from '../decoding/numbers.ts'
import type { Warn } from '../format.ts'
import { BinaryWriter } from './binary-writer.ts'
import { byteStringWarning, type DecimalSchema } from './decimals.ts'
import type { Json as SchemaJson } from './json.ts'
import {
  type Converted,
  fromReadable,
  isAmbiguous,
  logicalTypeOf,
  logicalWarning,
} from './logical-values.ts'
import type { Field, RecordSchema, Schema, UnionSchema } from './schema.ts'
import { candidates, namedBranch, typeName } from './unions.ts'

/** Includes values that were tried against a non-matching union branch. */
const MIN_STEPS = 1_000_000
const STEPS_PER_VALUE = 20
const MAX_DEPTH = 500
const MAX_SHOWN = 100
const MAX_SYMBOLS = 50

/**
 * Encodes a value in the form that decoding writes. Logical types also accept their readable
 * form. Fields with a default may be omitted. A union uses the branch named as in Avro's JSON encoding,
 * `{ "string": "x" }`, or else the best matching one.
 *
 * @param isAvroJson whether to read a decimal's string as bytes and to skip unknown fields, as Avro does
 * @throws Error with the path, if the value does not match the schema or has two readings
 */
export function encodeValue(schema: Schema, value: Json, warn?: Warn, isAvroJson = false): Buffer {
  const encoder = new Encoder(isAvroJson, MIN_STEPS + STEPS_PER_VALUE * valueCount(value))
  if (!encoder.write(schema, value, '', 0)) throw new Error(encoder.mismatch!())
  for (const [kind, message, hasTwoReadings] of encoder.warnings) {
    // Avro's JSON encoding has only one reading.
    if (hasTwoReadings && !isAvroJson) throw new Error(message)
    warn?.(kind, message)
  }
  return encoder.output.bytes
}

function valueCount(value: Json): number {
  let count = 1
  if (isArray(value) || isObject(value))
    for (const each of value.values()) count += valueCount(each)
  return count
}

/** Returns the branch that {@link encodeValue} selects for a string or number. */
export const scalarBranch = (union: UnionSchema, value: Json): Schema | undefined =>
  candidates(union, value).find((branch) => new Encoder(false).write(branch, value, '', 0))

/** Each method returns whether the value matches. After a mismatch, the output must be discarded. */
class Encoder {
  readonly output = new BinaryWriter()
  readonly warnings: [...Parameters<Warn>, hasTwoReadings?: boolean][] = []
  /** Describes the first mismatch. It is lazy, because unions discard most mismatches. */
  mismatch: (() => string) | undefined
  #steps = 0
  /** Field defaults are always values of the underlying type, never readable forms. */
  #isDefault = false
  /** Whether a union is being matched by its fields, so that none may be skipped. */
  #isMatching = false
  private readonly isAvroJson: boolean
  private readonly maxSteps

  constructor(isAvroJson: boolean, maxSteps = MIN_STEPS) {
    this.isAvroJson = isAvroJson
    this.maxSteps = maxSteps
  }

  write(schema: Schema, value: Json | undefined, path: string, depth: number): boolean {
    if (++this.#steps > this.maxSteps)
      throw new Error('the data has too many values or union alternatives')
    if (depth > MAX_DEPTH) throw new Error(`the value is nested more than ${MAX_DEPTH} levels deep`)
    if (value === undefined) return this.#fail(schema, value, path)
    const converted = this.#convert(schema, value, path)
    if (converted === undefined) {
      const inner = schema.type === 'union' ? depth : depth + 1
      return this.#write(schema, value, path, inner) || this.#fail(schema, value, path)
    }
    if (typeof converted === 'bigint') {
      return (
        this.#integer(converted, schema) || this.#fail(schema, value, path, 'it is out of range')
      )
    }
    if ('problem' in converted) return this.#fail(schema, value, path, converted.problem)
    return schema.type === 'fixed' ? this.output.fixed(converted) : this.output.sized(converted)
  }

  #convert(schema: Schema, value: Json, path: string): Converted | undefined {
    const type = this.#isDefault ? undefined : logicalTypeOf(schema)
    if (type === undefined) return undefined
    const isBytes = this.isAvroJson && type === 'decimal' && typeof value === 'string'
    const warning = isBytes
      ? byteStringWarning(schema as DecimalSchema, value)
      : logicalWarning(schema, value)
    if (warning !== undefined) {
      const shown = printJson(value).slice(0, MAX_SHOWN)
      this.warnings.push([
        type,
        `${shown} (at ${path || '/'}) ${warning}`,
        isAmbiguous(type, value),
      ])
    }
    return isBytes ? undefined : fromReadable(schema, value)
  }

  #fail(schema: Schema, value: Json | undefined, path: string, problem?: string): false {
    this.mismatch ??= () => {
      if (value === undefined) return `the required ${typeName(schema)} field ${path} is missing`
      const shown = printJson(value).slice(0, MAX_SHOWN)
      const type = problem === undefined ? typeName(schema) : logicalTypeOf(schema)
      const reason = problem ?? symbolsOf(schema)
      const cause = reason === undefined ? '' : `: ${reason}`
      return `${shown} does not match the type ${type} (at ${path || '/'})${cause}`
    }
    return false
  }

  #write(schema: Schema, value: Json, path: string, depth: number): boolean {
    switch (schema.type) {
      case 'null':
        return value === null
      case 'boolean':
        return typeof value === 'boolean' && this.output.byte(value ? 1 : 0)
      case 'int':
      case 'long':
        return this.#integer(integerOf(value), schema)
      case 'float':
      case 'double':
        return this.#double(value, schema.type)
      case 'string':
        return typeof value === 'string' && this.output.string(value)
      case 'bytes':
        return isBytes(value) && this.output.sized(Buffer.from(value, 'latin1'))
      case 'fixed': {
        const fits = isBytes(value) && value.length === schema.size
        return fits && this.output.fixed(Buffer.from(value, 'latin1'))
      }
      case 'enum': {
        const index = typeof value === 'string' ? schema.symbols.indexOf(value) : -1
        return index >= 0 && this.output.long(index)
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
          this.output.string(key) && this.write(schema.values, item, `${path}/${key}`, depth)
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
    const problem = `${schema.name.full} has no field ${other} (at ${path || '/'})`
    const isSkipped = this.isAvroJson && !this.#isMatching
    if (isSkipped) this.warnings.push(['field', `${problem}, so it is skipped`])
    else this.mismatch ??= () => problem
    return isSkipped
  }

  #default(field: Field, path: string, depth: number): boolean {
    const wasDefault = this.#isDefault
    this.#isDefault = true
    const value = field.default === undefined ? undefined : defaultValue(field.default)
    const fits = this.write(field.type, value, path, depth)
    this.#isDefault = wasDefault
    return fits
  }

  #union(union: UnionSchema, value: Json, path: string, depth: number): boolean {
    const { branches } = union
    const [start, warnings] = [this.output.length, this.warnings.length]
    const isWritten = (branch: Schema, item: Json = value): boolean => {
      this.output.length = start
      this.warnings.length = warnings
      this.mismatch = undefined
      return this.output.long(branches.indexOf(branch)) && this.write(branch, item, path, depth)
    }
    if (this.#isDefault) return branches.some((branch) => isWritten(branch))
    const named = namedBranch(union, value)
    if (named && isWritten(...named)) return true
    const namedMismatch = this.mismatch
    const ordered = candidates(union, value)
    const wasMatching = this.#isMatching
    this.#isMatching = true
    const index = ordered.findIndex((branch) => isWritten(branch))
    this.#isMatching = wasMatching
    if (index >= 0) {
      if (isObject(value)) this.#checkAmbiguity(ordered.slice(index), value, path, depth)
      return true
    }
    // The mismatch of a branch is reported only if no other branch can be meant.
    if (named || ordered.filter(({ type }) => type !== 'null').length > 1)
      this.mismatch = namedMismatch
    return false
  }

  #checkAmbiguity(
    [chosen, ...others]: readonly Schema[],
    value: Json,
    path: string,
    depth: number,
  ): void {
    const [length, warnings] = [this.output.length, this.warnings.length]
    const other = others.find(
      (each) => each.type === 'record' && this.write(each, value, path, depth),
    )
    this.output.length = length
    this.warnings.length = warnings
    this.mismatch = undefined
    if (other === undefined) return
    const name = typeName(chosen!)
    this.warnings.push([
      'union',
      `the value at ${path || '/'} fits both ${name} and ${typeName(other)}. Name the union branch, as in {"${name}":{…}}`,
      true,
    ])
  }

  /** Writes all items as one block, followed by the terminating empty block. */
  #block<Item>(items: readonly Item[], write: (item: Item, index: number) => boolean): boolean {
    if (items.length > 0) this.output.long(items.length)
    return items.every(write) && this.output.long(0)
  }

  #integer(number: number | bigint | undefined, { type }: Schema): boolean {
    if (typeof number === 'number')
      return (type === 'long' || (number | 0) === number) && this.output.long(number)
    const bits = type === 'int' ? 32 : 64
    return (
      number !== undefined && BigInt.asIntN(bits, number) === number && this.output.long(number)
    )
  }

  #double(value: Json, type: 'float' | 'double'): boolean {
    const isWord = value === 'NaN' || value === 'Infinity' || value === '-Infinity'
    const word = isWord ? Number(value) : undefined
    const number = value instanceof JsonNumber ? nearestFloat(value, type) : word
    return number !== undefined && this.output.float(number, type)
  }
}

/** Lists the symbols of an enum, also of those in a union. */
function symbolsOf(schema: Schema): string | undefined {
  const branches = schema.type === 'union' ? schema.branches : [schema]
  const symbols = branches.flatMap((branch) => (branch.type === 'enum' ? branch.symbols : []))
  return symbols.length === 0 ? undefined : `the enum's symbols are ${listed(symbols, MAX_SYMBOLS)}`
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
function integerOf(value: Json): number | bigint | undefined {
  if (value instanceof JsonNumber)
    return /^-?\d{1,15}$/.test(value.text) ? Number(value.text) : exactInteger(value)
  if (typeof value !== 'string' || !/^-?\d{16,19}$/.test(value)) return undefined
  return Number.isSafeInteger(Number(value)) ? undefined : BigInt(value)
}
