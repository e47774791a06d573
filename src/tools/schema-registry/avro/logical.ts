import type { Schema } from './schema.ts'

const MAX_DIGITS = 2 ** 31 - 1

/** The underlying types that each logical type allows. */
const UNDERLYING_TYPES: Record<string, (schema: Schema) => boolean> = {
  date: ({ type }) => type === 'int',
  'time-millis': ({ type }) => type === 'int',
  'time-micros': ({ type }) => type === 'long',
  'timestamp-millis': ({ type }) => type === 'long',
  'timestamp-micros': ({ type }) => type === 'long',
  'timestamp-nanos': ({ type }) => type === 'long',
  'local-timestamp-millis': ({ type }) => type === 'long',
  'local-timestamp-micros': ({ type }) => type === 'long',
  'local-timestamp-nanos': ({ type }) => type === 'long',
  'big-decimal': ({ type }) => type === 'bytes',
  uuid: (schema) => schema.type === 'string' || (schema.type === 'fixed' && schema.size === 16),
  duration: (schema) => schema.type === 'fixed' && schema.size === 12,
  decimal: isDecimal,
}

/** Returns whether a schema has a valid logical type. Avro ignores invalid ones. */
export function isLogical(schema: Schema): boolean {
  const name = 'attributes' in schema ? schema.attributes.get('logicalType') : undefined
  return (
    typeof name === 'string' &&
    Object.hasOwn(UNDERLYING_TYPES, name) &&
    UNDERLYING_TYPES[name]!(schema)
  )
}

function isDecimal(schema: Schema): boolean {
  if (schema.type !== 'bytes' && schema.type !== 'fixed') return false
  const { attributes } = schema
  const precision = attributes.get('precision')
  const scale = attributes.get('scale') ?? 0n
  if (typeof precision !== 'bigint' || typeof scale !== 'bigint') return false
  const bits = schema.type === 'fixed' ? 8 * schema.size - 1 : Number.POSITIVE_INFINITY
  const digits = Math.min(Math.floor(Math.log10(2) * bits), MAX_DIGITS)
  return precision > 0n && precision <= digits && scale >= 0n && scale <= precision
}
