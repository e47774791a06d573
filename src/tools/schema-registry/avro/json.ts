import {
  buildJson,
  type Json as GenericJson,
  type JsonObject as GenericJsonObject,
  JsonError,
  valueBuilder,
} from '../../../util/json.ts'

/**
 * JSON as Jackson reads and writes it, because Avro schemas must round-trip byte for byte: integers of any
 * size are `bigint`, other numbers are `number`, and properties keep their order.
 */
export type Json = GenericJson<bigint | number>
export type JsonObject = GenericJsonObject<bigint | number>

export const isObject = (value: Json | undefined): value is JsonObject => value instanceof Map
export const isArray = (value: Json | undefined): value is readonly Json[] => Array.isArray(value)

/** Jackson's default limits, with comments enabled as in Avro's parser. */
const JACKSON = { maxDepth: 1000, maxNumberLength: 1000, allowComments: true }
const VALUES = valueBuilder((text) => (/[.eE]/.test(text) ? Number(text) : BigInt(text)))

/** @throws SyntaxError with the line and column */
export function parseJson(text: string): Json {
  try {
    return buildJson(text, VALUES, JACKSON)
  } catch (error) {
    if (!(error instanceof JsonError)) throw error
    throw error.kind === 'depth' ? tooDeep() : new SyntaxError(`not valid JSON: ${error.message}`)
  }
}

/** Returns the next nesting depth. @throws SyntaxError if it exceeds the limit */
export function deeper(depth: number): number {
  if (depth < JACKSON.maxDepth) return depth + 1
  throw tooDeep()
}

const tooDeep = (): SyntaxError =>
  new SyntaxError(`the schema nests more than ${JACKSON.maxDepth} levels deep`)

/**
 * Serializes a value without whitespace, as Jackson does.
 *
 * @param depth the nesting depth of the value in the enclosing text
 */
export function printJson(value: Json, depth = 0): string {
  if (typeof value === 'string') return printString(value)
  if (typeof value === 'number') return printDouble(value)
  if (isArray(value)) {
    const inner = deeper(depth)
    return `[${value.map((item) => printJson(item, inner)).join(',')}]`
  }
  if (isObject(value)) {
    const inner = deeper(depth)
    const print = ([name, item]: [string, Json]) => `${printString(name)}:${printJson(item, inner)}`
    return `{${[...value].map(print).join(',')}}`
  }
  return String(value)
}

/** Like `JSON.stringify`, but with upper-case hex digits in escapes. */
export const printString = (text: string): string =>
  JSON.stringify(text).replace(/\\(u.{4}|.)/g, (sequence, code: string) =>
    code.length > 1 ? `\\u${code.slice(1).toUpperCase()}` : sequence,
  )

/** Formats a double as Java does: `1.0`, `1.5E10`, and non-finite values in quotes. */
function printDouble(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`
  const size = Math.abs(value)
  if (value === 0 || (size >= 1e-3 && size < 1e7)) {
    const text = Object.is(value, -0) ? '-0' : String(value)
    return text.includes('.') ? text : `${text}.0`
  }
  const [digits, exponent] = value.toExponential().split('e')
  return `${digits!.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`
}
