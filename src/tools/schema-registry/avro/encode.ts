import { listed } from '../../../util/format.ts'
import { type Json, JsonNumber } from '../../../util/json.ts'
import { JsonIndex, NO_NODE, ROOT } from '../../../util/json-index.ts'
import { exactInteger, nearestFloatAt } from '../decoding/numbers.ts'
import type { Warn } from '../format.ts'
import { BinaryWriter } from './binary-writer.ts'
import { byteStringWarning, type DecimalSchema } from './decimals.ts'
import { type FieldPlan, type Plan, planOf } from './encoding-plan.ts'
import {
  type Converted,
  fromReadable,
  isAmbiguous,
  logicalTypeOf,
  logicalWarning,
} from './logical-values.ts'
import type { FixedSchema, ForwardReference, Schema, UnionSchema } from './schema.ts'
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
  return new Encoder(schema, isAvroJson).encode(new JsonIndex().loadValue(value), warn).bytes
}

/** Returns a function that finds the branch that {@link encodeValue} selects for a string or number. */
export function scalarBranchFinder(union: UnionSchema): (value: Json) => Schema | undefined {
  const json = new JsonIndex()
  const encoders = new Map<Schema, Encoder>()
  const encoderOf = (branch: Schema): Encoder => new Encoder(branch, false)
  return (value) => {
    json.loadValue(value)
    return candidates(union, value).find((branch) =>
      encoders.getOrInsertComputed(branch, encoderOf).matches(json),
    )
  }
}

/** A field's name, an item's index, or the bitwise complement of the node of a map's key. */
type PathStep = string | number

/**
 * Encodes values of one schema, as {@link encodeValue} describes. It creates strings and objects only for the values that need a
 * judgement. The private methods return whether a value matches. After a mismatch, the output must be discarded.
 */
export class Encoder {
  readonly #plan: Plan
  readonly #output = new BinaryWriter()
  readonly #warnings: [...Parameters<Warn>, hasTwoReadings?: boolean][] = []
  /** The steps to the current value. Their number is that value's depth, and later entries are outdated. */
  readonly #path: PathStep[] = []
  /** The whole value. */
  #root!: JsonIndex
  /** The same, or the default that is being written. */
  #json!: JsonIndex
  /** Describes the first mismatch. It is lazy, because unions discard most mismatches. */
  #mismatch: (() => string) | undefined
  #stepsLeft = 0
  /** Whether a union is being matched by its fields, so that none may be skipped. */
  #isMatching = false
  private readonly isAvroJson: boolean

  constructor(schema: Schema, isAvroJson: boolean) {
    this.#plan = planOf(schema)
    this.isAvroJson = isAvroJson
  }

  /** @returns the output, which the next call overwrites @throws Error */
  encode(json: JsonIndex, warn?: Warn): BinaryWriter {
    if (!this.matches(json)) throw new Error(this.#mismatch!())
    for (const [kind, message, hasTwoReadings] of this.#warnings) {
      // Avro's JSON encoding has only one reading.
      if (hasTwoReadings && !this.isAvroJson) throw new Error(message)
      warn?.(kind, message)
    }
    return this.#output
  }

  matches(json: JsonIndex): boolean {
    this.#root = json
    this.#json = json
    this.#stepsLeft = MIN_STEPS + STEPS_PER_VALUE * json.valueCount
    this.#isMatching = false
    this.#rewind(0, 0)
    return this.#write(this.#plan, ROOT, 0)
  }

  /** Field defaults are always values of the underlying type, never readable forms. */
  get #isDefault(): boolean {
    return this.#json !== this.#root
  }

  /** Discards the result of an attempt. */
  #rewind(length: number, warningCount: number): void {
    this.#output.length = length
    if (this.#warnings.length > warningCount) this.#warnings.length = warningCount
    this.#mismatch = undefined
  }

  #write(plan: Plan, node: number, depth: number): boolean {
    if (--this.#stepsLeft < 0) throw new Error('the data has too many values or union alternatives')
    if (depth > MAX_DEPTH) throw new Error(`the value is nested more than ${MAX_DEPTH} levels deep`)
    if (node === NO_NODE) return this.#fail(plan, node, depth)
    const converted = plan.logicalType === undefined ? undefined : this.#convert(plan, node, depth)
    if (converted === undefined)
      return this.#writeUnderlying(plan, node, depth) || this.#fail(plan, node, depth)
    if (typeof converted === 'bigint')
      return this.#integer(converted, plan) || this.#fail(plan, node, depth, 'it is out of range')
    if ('problem' in converted) return this.#fail(plan, node, depth, converted.problem)
    return plan.type === 'fixed' ? this.#output.fixed(converted) : this.#output.sized(converted)
  }

  #convert({ schema, logicalType }: Plan, node: number, depth: number): Converted | undefined {
    if (this.#isDefault) return undefined
    const type = logicalType!
    const value = this.#json.outlineOf(node)
    const isBytes = this.isAvroJson && type === 'decimal' && typeof value === 'string'
    const warning = isBytes
      ? byteStringWarning(schema as DecimalSchema, value)
      : logicalWarning(schema, value)
    if (warning !== undefined) {
      const shown = this.#json.print(node).slice(0, MAX_SHOWN)
      const message = `${shown} (at ${this.#pathText(depth)}) ${warning}`
      this.#warnings.push([type, message, isAmbiguous(type, value)])
    }
    return isBytes ? undefined : fromReadable(schema, value)
  }

  #fail({ schema }: Plan, node: number, depth: number, problem?: string): false {
    if (this.#mismatch !== undefined) return false
    const json = this.#json
    const steps = this.#path.slice(0, depth)
    this.#mismatch = () => {
      const path = this.#pathText(depth, steps)
      if (node === NO_NODE) return `the required ${typeName(schema)} field ${path} is missing`
      const shown = json.print(node).slice(0, MAX_SHOWN)
      const type = problem === undefined ? typeName(schema) : logicalTypeOf(schema)
      const reason = problem ?? symbolsOf(schema)
      const cause = reason === undefined ? '' : `: ${reason}`
      return `${shown} does not match the type ${type} (at ${path})${cause}`
    }
    return false
  }

  #pathText(depth: number, steps: readonly PathStep[] = this.#path): string {
    const names = steps
      .slice(0, depth)
      .map((step) => (typeof step === 'number' && step < 0 ? this.#root.stringOf(~step) : step))
    return `/${names.join('/')}`
  }

  #writeUnderlying(plan: Plan, node: number, depth: number): boolean {
    const json = this.#json
    const kind = json.kindOf(node)
    switch (plan.type) {
      case 'string':
        return kind === 'string' && this.#string(node)
      case 'long':
      case 'int': {
        const short = json.shortNumberOf(node)
        return this.#integer(
          Number.isInteger(short) ? short : integerOf(json.outlineOf(node)),
          plan,
        )
      }
      case 'union':
        return this.#union(plan, node, depth)
      case 'record':
        return kind === 'object' && this.#record(plan, node, depth)
      case 'double':
      case 'float':
        return this.#double(node, plan.type)
      case 'null':
        return kind === 'null'
      case 'boolean':
        return kind === 'boolean' && this.#output.byte(json.isTrue(node) ? 1 : 0)
      case 'enum':
        return this.#enum(plan, node)
      case 'array':
        return kind === 'array' && this.#array(plan.parts[0]!, node, depth)
      case 'map':
        return kind === 'object' && this.#map(plan.parts[0]!, node, depth)
      case 'bytes':
      case 'fixed':
        return kind === 'string' && this.#bytes(plan, json.stringOf(node))
      case 'later':
        throw new TypeError(`${(plan.schema as ForwardReference).fullName} is not resolved yet`)
    }
  }

  #record(plan: Plan, node: number, depth: number): boolean {
    const json = this.#json
    let known = 0
    let nextKey = json.firstChildOf(node)
    for (const field of plan.fields) {
      const item = json.find(node, field.name, field.key, nextKey)
      this.#path[depth] = field.name
      if (item === NO_NODE) {
        if (!this.#default(field, depth + 1)) return false
        continue
      }
      known++
      nextKey = json.nextOf(item)
      if (!this.#write(field.plan, item, depth + 1)) return false
    }
    return known === json.sizeOf(node) || this.#skipUnknownField(plan, node, depth)
  }

  #skipUnknownField({ schema, fields }: Plan, node: number, depth: number): boolean {
    const names = new Set(fields.map(({ name }) => name))
    const other = [...this.#json.membersOf(node).keys()].find((name) => !names.has(name))
    const problem = `${typeName(schema)} has no field ${other} (at ${this.#pathText(depth)})`
    const isSkipped = this.isAvroJson && !this.#isMatching
    if (isSkipped) this.#warnings.push(['field', `${problem}, so it is skipped`])
    else this.#mismatch ??= () => problem
    return isSkipped
  }

  #default(field: FieldPlan, depth: number): boolean {
    if (field.default === undefined) return this.#write(field.plan, NO_NODE, depth)
    const outer = this.#json
    this.#json = field.default
    const fits = this.#write(field.plan, ROOT, depth)
    this.#json = outer
    return fits
  }

  /** Writes all items as one block, followed by the terminating empty block. */
  #array(items: Plan, node: number, depth: number): boolean {
    const json = this.#json
    const size = json.sizeOf(node)
    if (size > 0) this.#output.long(size)
    let item = json.firstChildOf(node)
    for (let index = 0; index < size; index++) {
      this.#path[depth] = index
      if (!this.#write(items, item, depth + 1)) return false
      item = json.nextOf(item)
    }
    return this.#output.long(0)
  }

  #map(values: Plan, node: number, depth: number): boolean {
    const json = this.#json
    const size = json.sizeOf(node)
    if (size > 0) this.#output.long(size)
    let key = json.firstChildOf(node)
    for (let index = 0; index < size; index++) {
      const value = json.nextOf(key)
      this.#path[depth] = this.#isDefault ? json.stringOf(key) : ~key
      if (!this.#string(key) || !this.#write(values, value, depth + 1)) return false
      key = json.nextOf(value)
    }
    return this.#output.long(0)
  }

  #union(plan: Plan, node: number, depth: number): boolean {
    const json = this.#json
    const start = this.#output.length
    const warningCount = this.#warnings.length
    const named = this.#isDefault ? -1 : this.#namedBranch(plan, node)
    if (named >= 0 && this.#branch(plan, named, json.nextOf(json.firstChildOf(node)), depth))
      return true
    const namedMismatch = this.#mismatch
    const ordered = this.#candidates(plan, node)
    const wasMatching = this.#isMatching
    this.#isMatching ||= !this.#isDefault
    let index = 0
    for (; index < ordered.length; index++) {
      this.#rewind(start, warningCount)
      if (this.#branch(plan, ordered[index]!, node, depth)) break
    }
    this.#isMatching = wasMatching
    if (this.#isDefault) return index < ordered.length
    if (index < ordered.length) {
      if (index + 1 < ordered.length && json.kindOf(node) === 'object')
        this.#checkAmbiguity(
          ordered.slice(index).map((each) => plan.parts[each]!),
          node,
          depth,
        )
      return true
    }
    // The mismatch of a branch is reported only if no other branch can be meant.
    if (named >= 0 || ordered.filter((each) => each !== plan.nullBranch).length > 1)
      this.#mismatch = namedMismatch
    return false
  }

  #branch(union: Plan, index: number, node: number, depth: number): boolean {
    return this.#output.long(index) && this.#write(union.parts[index]!, node, depth)
  }

  /** Returns the index of the branch that a value names, or -1. */
  #namedBranch({ schema }: Plan, node: number): number {
    const json = this.#json
    if (json.kindOf(node) !== 'object' || json.sizeOf(node) !== 1) return -1
    const union = schema as UnionSchema
    const named = namedBranch(union, json.outlineOf(node))
    return named === undefined ? -1 : union.branches.indexOf(named[0])
  }

  /** Returns the indexes of the branches to try, in order. */
  #candidates({ schema, parts, nullBranch, onlyBranch }: Plan, node: number): readonly number[] {
    if (this.#isDefault) return parts.map((_, index) => index)
    if (nullBranch >= 0 && this.#json.kindOf(node) === 'null') return [nullBranch]
    if (onlyBranch >= 0) return [onlyBranch]
    const union = schema as UnionSchema
    return candidates(union, this.#json.outlineOf(node)).map((each) => union.branches.indexOf(each))
  }

  #checkAmbiguity([chosen, ...others]: readonly Plan[], node: number, depth: number): void {
    const [length, warningCount] = [this.#output.length, this.#warnings.length]
    const other = others.find((each) => each.type === 'record' && this.#write(each, node, depth))
    this.#rewind(length, warningCount)
    if (other === undefined) return
    const name = typeName(chosen!.schema)
    this.#warnings.push([
      'union',
      `the value at ${this.#pathText(depth)} fits both ${name} and ${typeName(other.schema)}. Name the union branch, as in {"${name}":{…}}`,
      true,
    ])
  }

  #string(node: number): boolean {
    const json = this.#json
    if (json.hasEscapes(node)) return this.#output.string(json.stringOf(node))
    return this.#output.sizedRange(json.bytes, json.startOf(node) + 1, json.endOf(node) - 1)
  }

  #bytes({ type, schema }: Plan, text: string): boolean {
    if (!/^[\0-\xff]*$/.test(text)) return false
    const bytes = Buffer.from(text, 'latin1')
    if (type === 'bytes') return this.#output.sized(bytes)
    return bytes.length === (schema as FixedSchema).size && this.#output.fixed(bytes)
  }

  #enum({ symbols }: Plan, node: number): boolean {
    for (let index = 0; index < symbols.length; index++)
      if (this.#json.equals(node, symbols[index]!)) return this.#output.long(index)
    return false
  }

  #integer(number: number | bigint | undefined, { type }: Plan): boolean {
    if (typeof number === 'number')
      return (type === 'long' || (number | 0) === number) && this.#output.long(number)
    const bits = type === 'int' ? 32 : 64
    return (
      number !== undefined && BigInt.asIntN(bits, number) === number && this.#output.long(number)
    )
  }

  #double(node: number, type: 'float' | 'double'): boolean {
    const json = this.#json
    const isNumber = json.kindOf(node) === 'number'
    const number = isNumber ? nearestFloatAt(json, node, type) : nonFiniteOf(json.outlineOf(node))
    return number !== undefined && this.#output.float(number, type)
  }
}

/** Lists the symbols of an enum, also of those in a union. */
function symbolsOf(schema: Schema): string | undefined {
  const branches = schema.type === 'union' ? schema.branches : [schema]
  const symbols = branches.flatMap((branch) => (branch.type === 'enum' ? branch.symbols : []))
  return symbols.length === 0 ? undefined : `the enum's symbols are ${listed(symbols, MAX_SYMBOLS)}`
}

/** Accepts a string only if a `number` cannot hold it, so that unions treat other strings as strings. */
function integerOf(value: Json): bigint | undefined {
  if (value instanceof JsonNumber) return exactInteger(value)
  if (typeof value !== 'string' || !/^-?\d{16,19}$/.test(value)) return undefined
  return Number.isSafeInteger(Number(value)) ? undefined : BigInt(value)
}

const nonFiniteOf = (value: Json): number | undefined =>
  value === 'NaN' || value === 'Infinity' || value === '-Infinity' ? Number(value) : undefined
