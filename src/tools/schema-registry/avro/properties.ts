import { isArray, isObject, type Json, type JsonObject } from './json.ts'
import { invalid, type SchemaLocation } from './location.ts'

const NONE: JsonObject = new Map()

/** @returns undefined if the property is missing or not a string, which Avro ignores */
export function textOf(json: JsonObject, property: string): string | undefined {
  const value = json.get(property)
  return typeof value === 'string' ? value : undefined
}

/** Returns the properties of a schema or field that Avro does not reserve. */
export function attributesOf(json: JsonObject, own: ReadonlySet<string>): JsonObject {
  const attributes = [...json].filter(([name]) => !own.has(name))
  return attributes.length === 0 ? NONE : new Map(attributes)
}

/**
 * @throws SyntaxError for an integer that Avro would lose in the attributes of a record, array or map
 */
export function checkNumbers(attributes: JsonObject, place: SchemaLocation): void {
  const isLost = (value: Json): boolean => {
    if (typeof value === 'bigint') return BigInt.asIntN(64, value) !== value
    return (isArray(value) || isObject(value)) && [...value.values()].some(isLost)
  }
  if (isLost(attributes)) throw invalid('an attribute has a number of more than 64 bits', place)
}

/** @throws SyntaxError if `aliases` is not an array of strings */
export function aliasesOf(json: JsonObject, place: SchemaLocation): readonly string[] {
  const aliases = json.get('aliases')
  if (aliases === undefined) return []
  if (isArray(aliases) && aliases.every(isText)) return [...new Set(aliases)]
  throw invalid('"aliases" must be an array of names', place)
}

const isText = (value: Json): value is string => typeof value === 'string'

/** @throws SyntaxError if Java would not parse `text` as a double */
export function doubleOf(text: string, place: SchemaLocation): number {
  const number = /^([+-]?)(?:(NaN|Infinity)|((?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)[fFdD]?)$/
  const [, sign, word, digits] = number.exec(text.trim()) ?? []
  if (word === undefined && digits === undefined) {
    throw invalid(`the default ${JSON.stringify(text)} is not a number`, place)
  }
  return Number(`${sign}${word ?? digits}`)
}
