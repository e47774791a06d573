import { isArray, isObject, type Json, JsonNumber } from '../../../util/json.ts'
import { canonicalDecimal, decimal } from './decimal.ts'

/** Sets of JSON types as bit masks. Numbers are split into integers and fractions. */
export const INTEGER = 1
export const FRACTION = 2
export const NUMBER = INTEGER | FRACTION
export const STRING = 4
export const ARRAY = 8
export const OBJECT = 16
export const BOOLEAN = 32
export const NULL = 64
export const ANY = 127

const TYPES = new Map([
  ['integer', INTEGER],
  ['number', NUMBER],
  ['string', STRING],
  ['array', ARRAY],
  ['object', OBJECT],
  ['boolean', BOOLEAN],
  ['null', NULL],
])

/**
 * @param type the value of the `type` keyword
 * @returns all types if it is absent
 */
export function typesOf(type: Json | undefined): number {
  if (type === undefined) return ANY
  const names = isArray(type) ? type : [type]
  return names.reduce<number>((types, name) => types | (TYPES.get(name as string) ?? 0), 0)
}

export function typeOfValue(value: Json): number {
  if (value === null) return NULL
  if (typeof value === 'boolean') return BOOLEAN
  if (typeof value === 'string') return STRING
  if (isArray(value)) return ARRAY
  if (isObject(value)) return OBJECT
  const { text } = value as JsonNumber
  if (!/e/i.test(text)) return /\.0*[1-9]/.test(text) ? FRACTION : INTEGER
  return decimal(text).exponent >= 0 ? INTEGER : FRACTION
}

/** Formats a set of types, such as `integer, string`. */
export function typeNames(types: number): string {
  const names = [...TYPES].filter(
    ([name, bits]) =>
      (types & bits) === bits && !(name === 'integer' && (types & NUMBER) === NUMBER),
  )
  return names.map(([name]) => name).join(', ')
}

/** Returns the same text for equal values, regardless of their spelling. */
export function canonical(value: Json): string {
  if (value instanceof JsonNumber) return canonicalDecimal(decimal(value.text))
  if (isArray(value)) return `[${value.map(canonical).join()}]`
  if (!isObject(value)) return JSON.stringify(value)
  const entries = [...value].map(([name, item]) => `${JSON.stringify(name)}:${canonical(item)}`)
  return `{${entries.sort().join()}}`
}
