import { withOptionNames } from '../../util/error-message.ts'
import { keyProblem, type Problem } from '../../util/key-path.ts'
import { badRequest } from './http-error.ts'

/** The subset of JSON Schema that the routes use. OpenAPI 3.1 uses the same keywords. */
export interface JsonSchema {
  readonly type?: string
  readonly description?: string
  readonly enum?: readonly unknown[]
  /** A regular expression that a string must match. */
  readonly pattern?: string
  readonly minimum?: number
  readonly maximum?: number
  readonly items?: JsonSchema
  readonly properties?: Readonly<Record<string, JsonSchema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: boolean | JsonSchema
  readonly anyOf?: readonly JsonSchema[]
}

declare const described: unique symbol

/** A schema that carries the TypeScript type of its values. */
export interface Schema<T> extends JsonSchema {
  readonly [described]?: T
}

/** The type of the values that a schema accepts. */
export type Of<S> = S extends Schema<infer T> ? T : never

type Fields = Readonly<Record<string, Schema<unknown>>>
/** An object with the required fields `R` and the optional fields `O`. */
type ObjectOf<R extends Fields, O extends Fields> = { readonly [K in keyof R]: Of<R[K]> } & {
  readonly [K in keyof O]?: Of<O[K]>
}

export const text = (description?: string): Schema<string> => ({
  type: 'string',
  ...(description === undefined ? {} : { description }),
})

export const matching = <T extends string = string>(
  { source }: RegExp,
  description: string,
): Schema<T> => ({ type: 'string', pattern: source, description })

export const integer = (
  description?: string,
  minimum?: number,
  maximum?: number,
): Schema<number> => ({
  type: 'integer',
  ...(description === undefined ? {} : { description }),
  ...(minimum === undefined ? {} : { minimum }),
  ...(maximum === undefined ? {} : { maximum }),
})

export const number = (description?: string): Schema<number> => ({
  type: 'number',
  ...(description === undefined ? {} : { description }),
})

export const flag = (description?: string): Schema<boolean> => ({
  type: 'boolean',
  ...(description === undefined ? {} : { description }),
})

export const oneOf = <const T extends string>(
  values: readonly T[],
  description?: string,
): Schema<T> => ({
  type: 'string',
  enum: values,
  ...(description === undefined ? {} : { description }),
})

export const list = <T>(items: Schema<T>, description?: string): Schema<readonly T[]> => ({
  type: 'array',
  items,
  ...(description === undefined ? {} : { description }),
})

export const object = <R extends Fields, O extends Fields = Record<never, never>>(
  required: R,
  optional?: O,
): Schema<ObjectOf<R, O>> => ({
  type: 'object',
  properties: { ...required, ...optional },
  ...(Object.keys(required).length === 0 ? {} : { required: Object.keys(required) }),
  additionalProperties: false,
})

export const nullable = <T>(schema: Schema<T>): Schema<T | null> => ({
  anyOf: [schema, { type: 'null' }],
})

/** Accepts values of either schema. An error is that of the schema with the value's type, or of the first. */
export const either = <A, B>(
  first: Schema<A>,
  second: Schema<B>,
  description?: string,
): Schema<A | B> => ({
  ...(description === undefined ? {} : { description }),
  anyOf: [first, second],
})

/** An object with arbitrary keys and uniform values. */
export const mapOf = <T>(
  values: Schema<T>,
  description?: string,
): Schema<Readonly<Record<string, T>>> => ({
  type: 'object',
  ...(description === undefined ? {} : { description }),
  additionalProperties: values,
})

export const anything = (description?: string): Schema<unknown> =>
  description === undefined ? {} : { description }

export const anyObject = (description?: string): Schema<Readonly<Record<string, unknown>>> => ({
  type: 'object',
  ...(description === undefined ? {} : { description }),
})

/**
 * Validates a value against a schema.
 *
 * @param at the name of the value in error messages
 * @throws HttpError 400
 */
export function validate<T>(schema: Schema<T>, value: unknown, at: string): T {
  const error = validationError(schema, value, at)
  if (error === undefined) return value as T
  const given = isOfType('object', value) ? Object.keys(value as object) : []
  const names = [...Object.keys(schema.properties ?? {}), ...given]
  throw withOptionNames(badRequest(error.message), names)
}

/** Returns the error for a field that the object `at` must not have. */
export type UnknownField = (at: string, name: string, known: readonly string[]) => Problem

const listKnownFields: UnknownField = (at, name, known) =>
  keyProblem(at, `has an unknown field ${name}; expected one of ${known.join(', ')}`)

/** Returns the first validation error, or undefined if the value is valid. */
export function validationError(
  schema: JsonSchema,
  value: unknown,
  at: string,
  unknownField = listKnownFields,
): Problem | undefined {
  const { anyOf, type, minimum = -Infinity, maximum = Infinity } = schema
  if (anyOf !== undefined) {
    const errors = anyOf.map((each) => validationError(each, value, at, unknownField))
    if (errors.includes(undefined)) return undefined
    return errors[anyOf.findIndex((each) => acceptsType(each, value))] ?? errors[0]
  }
  if (type !== undefined && !isOfType(type, value))
    return keyProblem(at, `must be ${typeName(type)}`)
  if (schema.enum !== undefined && !schema.enum.includes(value)) {
    return keyProblem(at, `must be ${choiceText(schema.enum, value)}`)
  }
  if (typeof value === 'string' && schema.pattern && !new RegExp(schema.pattern).test(value)) {
    return keyProblem(at, `must match ${schema.pattern}`)
  }
  if (typeof value === 'number' && (value < minimum || value > maximum)) {
    return keyProblem(at, `must be ${rangeText(minimum, maximum)}`)
  }
  if (Array.isArray(value)) return arrayError(schema, value, at, unknownField)
  if (typeof value === 'object' && value !== null)
    return objectError(schema, value, at, unknownField)
  return undefined
}

function arrayError(
  { items }: JsonSchema,
  value: readonly unknown[],
  at: string,
  unknownField: UnknownField,
) {
  if (items === undefined) return undefined
  for (const [i, each] of value.entries()) {
    const error = validationError(items, each, `${at}[${i}]`, unknownField)
    if (error !== undefined) return error
  }
  return undefined
}

function objectError(
  schema: JsonSchema,
  value: object,
  at: string,
  unknownField: UnknownField,
): Problem | undefined {
  const { properties = {}, required = [], additionalProperties = true } = schema
  const missing = required.find((name) => !Object.hasOwn(value, name))
  if (missing !== undefined) return keyProblem(at, `requires ${missing}`)
  for (const [name, each] of Object.entries(value)) {
    if (each === undefined) continue
    const known = Object.hasOwn(properties, name) ? properties[name] : undefined
    if (known === undefined) {
      if (additionalProperties === true) continue
      if (additionalProperties === false) {
        return unknownField(at, name, Object.keys(properties))
      }
      const error = validationError(additionalProperties, each, `${at}.${name}`, unknownField)
      if (error !== undefined) return error
      continue
    }
    const error = validationError(known, each, `${at}.${name}`, unknownField)
    if (error !== undefined) return error
  }
  return undefined
}

function acceptsType({ anyOf, type }: JsonSchema, value: unknown): boolean {
  if (anyOf !== undefined) return anyOf.some((each) => acceptsType(each, value))
  return type === undefined || isOfType(type, value)
}

function isOfType(type: string, value: unknown): boolean {
  switch (type) {
    case 'null':
      return value === null
    case 'array':
      return Array.isArray(value)
    case 'object':
      return typeof value === 'object' && value !== null && !Array.isArray(value)
    case 'integer':
      return Number.isSafeInteger(value)
    default:
      return typeof value === type
  }
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'a string',
  integer: 'an integer',
  number: 'a number',
  boolean: 'true or false',
  array: 'an array',
  object: 'an object',
}
const typeName = (type: string): string => TYPE_NAMES[type] ?? type

/** Error messages list at most this many enum values. */
const MAX_CHOICES_LISTED = 20
const CHOICES_SHOWN = 3

function choiceText(choices: readonly unknown[], value: unknown): string {
  const caseMatch = choices.find(
    (each) => String(each).toLowerCase() === String(value).toLowerCase(),
  )
  if (caseMatch !== undefined) return `${caseMatch} (case-sensitive)`
  if (choices.length <= MAX_CHOICES_LISTED) return `one of ${choices.join(', ')}`
  const shown = choices.slice(0, CHOICES_SHOWN).join(', ')
  return `one of ${shown}, ... (see /openapi.json for the full list)`
}

function rangeText(minimum: number, maximum: number): string {
  if (maximum === Infinity) return `at least ${minimum}`
  return minimum === -Infinity ? `at most ${maximum}` : `between ${minimum} and ${maximum}`
}

/** Converts a query parameter to the type of its schema, where possible. */
export function queryValue({ type }: JsonSchema, value: string): unknown {
  if (type === 'integer' || type === 'number')
    return /^-?\d+(\.\d+)?$/.test(value) ? Number(value) : value
  if (type === 'boolean') return value === 'true' ? true : value === 'false' ? false : value
  return value
}
