/** The `arg.properties` annotations of Confluent's Datagen connector and Avro Random Generator. */

import { type Json, JsonNumber } from '../../../../util/json.ts'
import { encodeValue } from '../../../schema-registry/avro/encode.ts'
import {
  type Json as AvroJson,
  isArray,
  isObject,
  type JsonObject,
} from '../../../schema-registry/avro/json.ts'
import type { Schema } from '../../../schema-registry/avro/schema.ts'
import { type Bound, stricter } from '../../../schema-registry/json/bound.ts'
import { decimal } from '../../../schema-registry/json/decimal.ts'
import { asFloat, formatDecimal, inclusive, integerShape, satisfiable } from '../values/numbers.ts'
import {
  choice,
  computed,
  constant,
  fieldError,
  type LengthRange,
  type NumberShape,
  plainText,
  type Shape,
  STRING,
} from '../values/shape.ts'
import { constrainedString, randomLetters } from '../values/strings.ts'

export const PROPERTIES = 'arg.properties'

/** A type that has annotations. */
export interface Annotated {
  readonly schema: Schema
  /** The shape without the annotations. */
  readonly shape: Shape
  readonly path: string
  readonly warn: (warning: string) => void
}

/** An invalid annotation. */
class AnnotationError extends Error {}

/** Records which annotations have been used. */
class Annotations {
  readonly unused: Set<string>
  private readonly properties: JsonObject

  constructor(properties: JsonObject) {
    this.properties = properties
    this.unused = new Set(properties.keys())
  }

  take(name: string): AvroJson | undefined {
    this.unused.delete(name)
    return this.properties.get(name)
  }

  text(name: string): string | undefined {
    const value = this.take(name)
    if (value === undefined || typeof value === 'string') return value
    throw new AnnotationError(`${name} must be a string`)
  }
}

/** @throws TypeError that names the field, if an annotation is invalid */
export function annotatedShape(target: Annotated, properties: AvroJson): Shape {
  const { schema, path, warn } = target
  try {
    if (!isObject(properties)) throw new AnnotationError('the annotations must be an object')
    const annotations = new Annotations(properties)
    const shape = withAffixes(valueShape(target, annotations), schema, annotations)
    for (const name of annotations.unused) {
      warn(`${PROPERTIES}: ${name} has no effect on ${path ? `the field ${path}` : 'the value'}`)
    }
    return shape
  } catch (error) {
    if (!(error instanceof AnnotationError)) throw error
    throw fieldError(path, `${PROPERTIES}: ${error.message}`)
  }
}

function valueShape(target: Annotated, annotations: Annotations): Shape {
  const { schema, shape } = target
  const options = annotations.take('options')
  if (options !== undefined) return optionsShape(schema, options)
  const numbers = numberShapeOf(target)
  if (numbers || schema.type === 'boolean' || schema.type === 'string') {
    const iteration = annotations.take('iteration')
    if (iteration !== undefined) return iterationShape(schema, numbers, iteration)
  }
  if (numbers) {
    const range = annotations.take('range')
    return range === undefined ? shape : rangeShape(numbers, range)
  }
  if (schema.type === 'boolean') return oddsShape(annotations.take('odds')) ?? shape
  if (!['string', 'bytes', 'array', 'map'].includes(schema.type)) return shape
  const length = lengthOf(annotations.take('length'))
  const coversLength = length !== undefined && length.max !== Infinity
  if (shape.kind === 'array') return { ...shape, length: length ?? shape.length, coversLength }
  if (shape.kind === 'map') {
    const keys = annotations.take('keys')
    const keyType = {
      ...target,
      schema: { type: 'string', attributes: new Map() },
      shape: STRING,
    } as const
    const keyShape = keys === undefined ? shape.keys : annotatedShape(keyType, keys)
    return { ...shape, keys: keyShape, length: length ?? shape.length, coversLength }
  }
  const regex = schema.type === 'string' ? annotations.text('regex') : undefined
  if (regex !== undefined)
    return constrainedString({ kind: 'string', pattern: regex, length, isWholeMatch: true })
  if (length === undefined) return shape
  return randomLetters(coversLength ? length : { min: length.min, max: length.min + 16 })
}

/** The annotations of a date or time use its underlying number. */
function numberShapeOf({ schema, shape }: Annotated): NumberShape | undefined {
  if (shape.kind === 'number') return shape
  if (schema.type === 'int') return integerShape(32)
  return schema.type === 'long' ? integerShape(64) : undefined
}

function withAffixes(shape: Shape, schema: Schema, annotations: Annotations): Shape {
  if (schema.type !== 'string') return shape
  const [prefix = '', suffix = ''] = [annotations.text('prefix'), annotations.text('suffix')]
  if (prefix === '' && suffix === '') return shape
  const compute = (_: unknown, [text]: readonly Json[]): Json => prefix + plainText(text!) + suffix
  return { kind: 'computed', parts: [shape], size: prefix.length + suffix.length, compute }
}

function optionsShape(schema: Schema, options: AvroJson): Shape {
  if (isObject(options)) {
    throw new AnnotationError('options from a file are not supported. List them in an array')
  }
  if (!isArray(options) || options.length === 0) {
    throw new AnnotationError('options must be an array that is not empty')
  }
  const values = options.map((option, i) => {
    const value = optionValue(option, schema)
    try {
      encodeValue(schema, value)
    } catch (error) {
      throw new AnnotationError(`options[${i}]: ${(error as Error).message}`)
    }
    return constant(value)
  })
  return choice(values)
}

/** As in Datagen, an option of a record may have further fields, which are dropped. */
function optionValue(option: AvroJson, schema: Schema | undefined): Json {
  if (typeof option === 'bigint' || typeof option === 'number')
    return new JsonNumber(String(option))
  if (isArray(option)) {
    return option.map((item) =>
      optionValue(item, schema?.type === 'array' ? schema.items : undefined),
    )
  }
  if (!isObject(option)) return option
  if (schema?.type !== 'record') {
    return new Map([...option].map(([name, item]) => [name, optionValue(item, undefined)]))
  }
  const fields = schema.fields.filter(({ name }) => option.has(name))
  return new Map(fields.map(({ name, type }) => [name, optionValue(option.get(name)!, type)]))
}

function oddsShape(odds: AvroJson | undefined): Shape | undefined {
  if (odds === undefined) return undefined
  const share = isNumber(odds) ? Number(odds) : Number.NaN
  if (share >= 0 && share <= 1) return computed((sequence) => sequence.fraction() < share)
  throw new AnnotationError('odds must be a number from 0 to 1')
}

const isNumber = (json: AvroJson | undefined): json is number | bigint =>
  typeof json === 'bigint' || Number.isFinite(json)

/** Reads an object of numbers, which must have at least one. */
function numbersOf(
  annotation: string,
  json: AvroJson,
  names: readonly string[],
): (number | bigint | undefined)[] {
  const isValid =
    isObject(json) &&
    json.size > 0 &&
    [...json].every(([name, value]) => names.includes(name) && isNumber(value))
  if (isValid) return names.map((name) => json.get(name) as number | bigint | undefined)
  throw new AnnotationError(`${annotation} must be an object with the numbers ${names.join(', ')}`)
}

/** The maximum is exclusive. */
function lengthOf(json: AvroJson | undefined): LengthRange | undefined {
  if (json === undefined) return undefined
  const [least = 0, limit = Infinity] = isNumber(json)
    ? [json, Number(json) + 1]
    : numbersOf('length', json, ['min', 'max'])
  const [min, max] = [Number(least), Number(limit) - 1]
  if (Number.isInteger(min) && min >= 0 && Math.floor(max) === max && min <= max)
    return { min, max }
  throw new AnnotationError('length must have integers with 0 <= min < max')
}

/** The maximum is exclusive. */
function rangeShape(type: NumberShape, range: AvroJson): Shape {
  const [least, limit] = numbersOf('range', range, ['min', 'max'])
  const min: Bound | undefined = least === undefined ? undefined : inclusive(least)
  const max = limit === undefined ? undefined : { ...inclusive(limit), isExclusive: true }
  return satisfiable({
    ...type,
    min: stricter('minimum', min, type.min),
    max: stricter('maximum', max, type.max),
    bounds: min && max ? 'annotation' : 'constraint',
  })
}

function iterationShape(schema: Schema, type: NumberShape | undefined, json: AvroJson): Shape {
  const owner = {}
  if (schema.type === 'boolean') {
    const start = isObject(json) && json.size === 1 ? json.get('start') : undefined
    if (typeof start !== 'boolean')
      throw new AnnotationError('iteration must have only a boolean start')
    return computed((sequence) => (sequence.count(owner) % 2 === 0) === start)
  }
  const at = iteration(type ?? integerShape(64), json)
  return computed((sequence) => {
    const text = at(BigInt(sequence.count(owner)))
    if (type === undefined) return text
    return type.isFloat ? asFloat(new JsonNumber(text)) : new JsonNumber(text)
  })
}

/** Returns the function from a position to a number. Without `restart`, it wraps at the type's limit. */
function iteration(type: NumberShape, json: AvroJson): (position: bigint) => string {
  const given = numbersOf('iteration', json, ['start', 'restart', 'step', 'initial'])
  const decimals = given.map((each) => (each === undefined ? undefined : decimal(String(each))))
  const exponent = Math.min(0, ...decimals.map((each) => each?.exponent ?? 0))
  if (-exponent > (type.step ? 0 : (type.scale ?? Infinity))) {
    throw new AnnotationError('iteration has more decimal places than the type')
  }
  const scaled = (value: Bound['value']): bigint =>
    value.digits * 10n ** BigInt(value.exponent - exponent)
  const [start, restart, givenStep, initial = start] = decimals.map((each) => each && scaled(each))
  if (start === undefined) throw new AnnotationError('iteration must have a start')
  const one = 10n ** BigInt(-exponent)
  const step = givenStep ?? (restart !== undefined && restart < start ? -one : one)
  const margin = type.max!.isExclusive ? 0n : 1n
  const [below, above] = [scaled(type.min!.value) - margin, scaled(type.max!.value) + margin]
  const end = restart ?? (step > 0n ? above : below)
  if (start <= below || start >= above || end < below || end > above) {
    throw new AnnotationError('iteration exceeds the range of the type')
  }
  if ((end - start) * step <= 0n) {
    throw new AnnotationError('the step of iteration must lead from start to restart')
  }
  const span = end - start
  return (position) => {
    const offset = initial! - start + position * step
    // An initial value before the start is kept, unless the iteration restarts.
    const isEarly =
      restart === undefined &&
      offset * step < 0n &&
      start + offset > below &&
      start + offset < above
    const value = start + (isEarly ? offset : ((offset % span) + span) % span)
    return formatDecimal(value, { digits: 1n, exponent })
  }
}
