/** The description of generated values. The three schema formats and templates are converted to it. */

import { isObject, type Json, printJson } from '../../../../util/json.ts'
import type { Bound } from '../../../schema-registry/json/bound.ts'
import type { Decimal } from '../../../schema-registry/json/decimal.ts'
import type { Sequence } from './sequence.ts'
import type { TimeUnit } from './time-units.ts'

export type Shape =
  | ConstantShape
  | NumberShape
  | StringShape
  | TimeShape
  | ComputedShape
  | ObjectShape
  | ArrayShape
  | MapShape
  | UnionShape
  | CheckedShape
  | ReferenceShape
  | ImpossibleShape

export interface ConstantShape {
  readonly kind: 'constant'
  readonly value: Json
}

export interface NumberShape {
  readonly kind: 'number'
  readonly min?: Bound | undefined
  readonly max?: Bound | undefined
  /** The number that divides every value. It is 1 for an integer. */
  readonly step?: Decimal | undefined
  /** Whether the type is binary floating point. */
  readonly isFloat?: boolean
  /** Maximum number of decimal places. */
  readonly scale?: number | undefined
  /**
   * The origin of the bounds. Values cover the whole range of an `annotation`. They also cover a narrow
   * `constraint`, unless the field's name suggests a part of it.
   */
  readonly bounds: 'type' | 'constraint' | 'annotation'
  readonly examples?: readonly Json[]
  /** Overrides the unit of a time that the field's name suggests. */
  readonly timeUnit?: TimeUnit | undefined
}

export interface LengthRange {
  readonly min: number
  /** Inclusive, and possibly infinite. */
  readonly max: number
}

export interface StringShape {
  readonly kind: 'string'
  readonly length?: LengthRange | undefined
  readonly pattern?: string | undefined
  /** Whether the pattern describes the whole value, instead of being a constraint on a realistic one. */
  readonly isWholeMatch?: boolean
  /** A `format` of JSON Schema. */
  readonly format?: string | undefined
  readonly examples?: readonly Json[]
}

export interface TimeShape {
  readonly kind: 'time'
  readonly format: (epochMs: number) => Json
}

/** A value that a function computes, from other values if it has parts. */
export interface ComputedShape {
  readonly kind: 'computed'
  readonly parts: readonly Shape[]
  readonly compute: (sequence: Sequence, parts: readonly Json[]) => Json
  /** The size of the value in characters, if it can be large. */
  readonly size?: number
}

export interface Field {
  readonly name: string
  /** Another name that selects the field. */
  readonly alias?: string
  readonly shape: Shape
  /** A `usual` field is absent only from a record that is full. */
  readonly presence: 'required' | 'usual' | 'optional'
  /** The name of a set of fields of which at most one is present. */
  readonly oneof?: string | undefined
  /** The field's description, which can state the unit of a time. */
  readonly doc?: string | undefined
}

export interface ObjectShape {
  readonly kind: 'object'
  /** The name of the type, which tells a product's `name` from a person's. */
  readonly name?: string | undefined
  readonly fields: readonly Field[]
  /** Whether a template may add fields. */
  readonly isOpen?: boolean
}

export interface ArrayShape {
  readonly kind: 'array'
  /** The shapes of the first items. */
  readonly first?: readonly Shape[]
  readonly items: Shape
  readonly length: LengthRange
  /** Whether all lengths of the range occur, instead of only short ones. */
  readonly coversLength?: boolean
  readonly isUnique?: boolean
}

export interface MapShape {
  readonly kind: 'map'
  readonly keys: Shape
  readonly values: Shape
  /** A map is smaller if it has too few possible keys. */
  readonly length: LengthRange
  readonly coversLength?: boolean
}

export interface Branch {
  readonly shape: Shape
  /** The name that wraps the value, as in Avro's JSON encoding. */
  readonly label?: string | undefined
  /** Whether the branch is used only if the others are too large or violate a constraint. */
  readonly isLastResort?: boolean
}

export interface UnionShape {
  readonly kind: 'union'
  readonly branches: readonly Branch[]
  /** Whether null is as likely as each other branch, instead of rare. */
  readonly isUniform?: boolean
}

/** A value that is generated again until it meets a constraint. */
export interface CheckedShape {
  readonly kind: 'checked'
  readonly shape: Shape
  /** Returns the violated constraint. */
  readonly check: (value: Json) => string | undefined
  /** Whether the value has parts that the user has set, so that no earlier value can replace it. */
  readonly isCustomized?: boolean
}

/** A link to a shape that may contain the link. */
export interface ReferenceShape {
  readonly kind: 'reference'
  shape: Shape
}

export interface ImpossibleShape {
  readonly kind: 'impossible'
  readonly reason: string
}

export const NULL: Shape = { kind: 'constant', value: null }
export const STRING: Shape = { kind: 'string' }
export const BOOLEAN: Shape = computed((sequence) => sequence.fraction() < 0.5)
/** The length of an array or map whose schema sets none. */
export const USUAL_LENGTH: LengthRange = { min: 0, max: Number.POSITIVE_INFINITY }

export function computed(compute: ComputedShape['compute'], parts: readonly Shape[] = []): Shape {
  return { kind: 'computed', parts, compute }
}

export const impossible = (reason: string): Shape => ({ kind: 'impossible', reason })

/** Returns the shape of one value. The fields of an object stay separate, so that a template can set them. */
export function constant(value: Json): Shape {
  if (!isObject(value)) return { kind: 'constant', value }
  const fields = [...value].map(([name, item]) => requiredField(name, constant(item)))
  return { kind: 'object', fields }
}

export function requiredField(name: string, shape: Shape): Field {
  return { name, shape, presence: 'required' }
}

/** Returns a choice among equally likely shapes. */
export function choice(shapes: readonly Shape[]): Shape {
  return { kind: 'union', branches: shapes.map((shape) => ({ shape })), isUniform: true }
}

/** Returns the shape for a key, and builds it only once. The shape may contain itself. */
export function memoized<K>(shapes: Map<K, Shape>, key: K, build: () => Shape): Shape {
  const known = shapes.get(key)
  if (known !== undefined) return known
  const reference: ReferenceShape = { kind: 'reference', shape: NULL }
  shapes.set(key, reference)
  reference.shape = build()
  shapes.set(key, reference.shape)
  return reference.shape
}

export const isNull = (shape: Shape): boolean => shape.kind === 'constant' && shape.value === null

/** Returns a string unchanged, and any other value as JSON. */
export const plainText = (value: Json): string =>
  typeof value === 'string' ? value : printJson(value)

/** Creates the error for a field, whose path is like `address.city`, or empty for the whole value. */
export function fieldError(path: string, problem: string): TypeError {
  return new TypeError(`cannot generate ${path ? `the field ${path}` : 'a value'}: ${problem}`)
}

export const fieldPath = (parent: string, name: string): string =>
  parent === '' ? name : `${parent}.${name}`
