import type { FieldView, Range } from '../../reference/views.ts'

export type Json = null | boolean | number | string | readonly Json[] | JsonObject
export interface JsonObject {
  readonly [name: string]: Json
}

/** Sample record for a new Produce request. */
const FIRST_RECORDS = [{ key: null, value: 'hello' }]

/** Typical client values for fields whose default of zero is not useful. */
const TYPICAL_VALUES: Readonly<Record<string, Json>> = {
  acks: -1,
  timeoutMs: 30_000,
  maxWaitMs: 500,
  minBytes: 1,
  partitionMaxBytes: 1_048_576,
  numPartitions: 1,
  replicationFactor: 1,
  sessionTimeoutMs: 10_000,
}

export const has = ([first, last]: Range, version: number): boolean =>
  version >= first && version <= last

/** Builds a body with the required fields of a version. Tagged fields are omitted. */
export function emptyBody(fields: readonly FieldView[], version: number): JsonObject {
  const given = fields.filter(({ versions, tag }) => has(versions, version) && tag === undefined)
  return Object.fromEntries(given.map((field) => [field.name, emptyValue(field, version)]))
}

/** Returns the initial value of a field. */
export function emptyValue(field: FieldView, version: number): Json {
  const { type, fallback, nullable, fields } = field
  if (type === 'records') return FIRST_RECORDS
  if (fallback === null && nullable && has(nullable, version)) return null
  if (type.startsWith('[]')) return []
  if (type === 'struct') return emptyBody(fields ?? [], version)
  return fallback === 0 ? (TYPICAL_VALUES[field.name] ?? 0) : (fallback ?? '')
}

/** Returns the initial value of a new array element. */
export function emptyElement(field: FieldView, version: number): Json {
  const type = field.type.slice(2)
  if (type === 'struct') return emptyBody(field.fields ?? [], version)
  if (type === 'bool') return false
  return /^(u?int|float|bigint)/.test(type) ? 0 : ''
}

/** Converts a body to another version: drops unsupported fields and adds new ones with defaults. */
export function convertToVersion(
  body: JsonObject,
  fields: readonly FieldView[],
  version: number,
): JsonObject {
  const known = fields.filter(({ name, versions }) => has(versions, version) && name in body)
  const kept = known.map((field) => {
    const value = body[field.name]!
    const inner = field.fields
    const convert = (each: Json): Json =>
      inner && isObject(each) ? convertToVersion(each, inner, version) : each
    return [field.name, Array.isArray(value) ? value.map(convert) : convert(value)]
  })
  return { ...emptyBody(fields, version), ...Object.fromEntries(kept) }
}

export const isObject = (value: Json | undefined): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Parses the input for a field. A number that would lose precision stays a string. */
export function parseFieldValue(type: string, text: string): Json {
  if (!/^(u?int|float|bigint)/.test(type)) return text
  const number = Number(text)
  return text.trim() !== '' && String(number) === text.trim() ? number : text
}
