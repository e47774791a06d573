import { compileRe2 } from '../coordinator/re2.js'
import type { LogRecord } from '../protocol/records/index.js'
import { compareDecimals, type Decimal, decimal } from '../schema-registry/json/decimal.js'
import { type Json, JsonError, parseJson, printJson } from '../util/json.js'
import { jsonPath } from './json-path.js'

/**
 * The part of a record that a condition tests. `any` covers the key, value and headers, `json` is a field
 * of the value, and `key json` is a field of the key.
 */
export const PLACES = ['any', 'key', 'value', 'header', 'json', 'key json'] as const
export const OPERATORS = [
  'contains',
  'is',
  'is not',
  'matches',
  'less than',
  'at most',
  'greater than',
  'at least',
  'exists',
] as const
type Operator = (typeof OPERATORS)[number]

export interface Condition {
  readonly place: (typeof PLACES)[number]
  /** A header name, or a JSON path. */
  readonly name?: string
  readonly operator: Operator
  /** The operand. For `matches`, a regular expression in RE2 syntax. */
  readonly text?: string
}

/** The JSON texts of a key and a value that were decoded with a schema. */
export interface DecodedParts {
  readonly key?: string | undefined
  readonly value?: string | undefined
}

export type RecordData = Pick<LogRecord, 'key' | 'value' | 'headers'>
export type RecordFilter = (record: RecordData, decoded?: DecodedParts) => boolean
type Test = (text: string) => boolean

/**
 * Creates a filter that matches records satisfying all conditions. Numbers are compared
 * numerically, with all their digits.
 *
 * @throws TypeError if a condition is invalid
 */
export function recordFilter(conditions: readonly Condition[]): RecordFilter {
  const filters = conditions.map(filterOf)
  return (record, decoded) => filters.every((filter) => filter(record, decoded))
}

function filterOf({ place, name = '', operator, text = '' }: Condition): RecordFilter {
  if (operator === 'is not') {
    const isEqual = filterOf({ place, name, operator: 'is', text })
    return (record, decoded) => !isEqual(record, decoded)
  }
  const test = testOf(operator, text)
  const testBytes = (bytes: Buffer | null) => bytes !== null && test(bytes.toString('utf8'))
  const isSearch = operator === 'contains' || operator === 'matches'
  const testPart = (bytes: Buffer | null, json: string | undefined): boolean => {
    if (json === undefined) return testBytes(bytes)
    // A search also covers the raw bytes, which hold strings without JSON's escapes.
    return test(unquoted(json)) || (isSearch && (test(json) || testBytes(bytes)))
  }
  switch (place) {
    case 'key':
    case 'value':
      return (record, decoded) => testPart(record[place], decoded?.[place])
    case 'header':
      return ({ headers }) =>
        headers.some(({ key, value }) => {
          if (name !== '' && key !== name) return false
          return operator === 'exists' || testBytes(value)
        })
    case 'json':
      return fieldFilter('value', name, test)
    case 'key json':
      return fieldFilter('key', name, test)
    case 'any':
      return ({ key, value, headers }, decoded) =>
        testPart(key, decoded?.key) ||
        testPart(value, decoded?.value) ||
        headers.some((header) => test(header.key) || testBytes(header.value))
  }
}

/** Returns the content of a JSON string, and any other JSON unchanged. */
export const unquoted = (json: string): string => (json.startsWith('"') ? JSON.parse(json) : json)

function fieldFilter(part: 'key' | 'value', path: string, test: Test): RecordFilter {
  const find = jsonPath(path)
  return (record, decoded) => {
    const text = decoded?.[part] ?? record[part]?.toString('utf8')
    const json = text === undefined ? undefined : parsed(text)
    if (json === undefined) return false
    return find(json).some((each) => test(typeof each === 'string' ? each : printJson(each)))
  }
}

/** Returns undefined for invalid JSON. */
function parsed(text: string): Json | undefined {
  try {
    return parseJson(text)
  } catch (error) {
    if (error instanceof JsonError) return undefined
    throw error
  }
}

/** @throws TypeError */
function testOf(operator: Exclude<Operator, 'is not'>, text: string): Test {
  const compare = comparisonWith(text)
  switch (operator) {
    case 'contains':
      return (value) => value.includes(text)
    case 'matches':
      return regularExpression(text)
    case 'is':
      return (value) => value === text || compare(value) === 0
    case 'less than':
      return (value) => compare(value) < 0
    case 'at most':
      return (value) => compare(value) <= 0
    case 'greater than':
      return (value) => compare(value) > 0
    case 'at least':
      return (value) => compare(value) >= 0
    case 'exists':
      return () => true
  }
}

function regularExpression(text: string): Test {
  try {
    const pattern = compileRe2(text)
    return (value) => pattern.matcher(value).find()
  } catch (error) {
    throw new TypeError(`${text} is not a valid regular expression: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

/**
 * Compares numerically with a number, and lexicographically with other text, such as an ISO 8601 date. The
 * result is NaN if only the operand is a number.
 */
function comparisonWith(operand: string): (value: string) => number {
  const bound = numberIn(operand)
  if (bound === undefined) return (value) => (value === operand ? 0 : value < operand ? -1 : 1)
  return (value) => {
    const number = numberIn(value)
    return number === undefined ? Number.NaN : compareDecimals(number, bound)
  }
}

const NUMBER = /^(?:(-)|\+)?(?=\.?\d)(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/
/** Longer digit strings are compared as text, because converting them takes too long. */
const MAX_NUMBER_LENGTH = 1000

function numberIn(text: string): Decimal | undefined {
  const match = text.length > MAX_NUMBER_LENGTH ? null : NUMBER.exec(text.trim())
  if (match === null) return undefined
  const [, sign = '', whole, fraction = '', exponent = ''] = match
  return decimal(`${sign}0${whole}.${fraction}0${exponent}`)
}

const SYMBOLS: Readonly<Record<string, Operator>> = {
  '=': 'is',
  '==': 'is',
  '!=': 'is not',
  '~': 'matches',
  '=~': 'matches',
  '<': 'less than',
  '<=': 'at most',
  '>': 'greater than',
  '>=': 'at least',
}
const EXPRESSION = /^((?:'[^']*'|"[^"]*"|[^'"=!<>~])+)(?:(=[=~]?|!=|[<>]=?|~)(.*))?$/s

/**
 * Parses a condition on a JSON field, such as `total>100`, `status = "paid"` or `items[*].sku~^A`. A path
 * alone requires that the field exists.
 *
 * @throws TypeError
 */
export function parseCondition(place: 'json' | 'key json', expression: string): Condition {
  const [, name, symbol, operand = ''] = EXPRESSION.exec(expression) ?? []
  if (name === undefined) {
    throw new TypeError('expected a JSON path, one of = != < <= > >= ~, and a value')
  }
  if (symbol === undefined) return { place, name, operator: 'exists' }
  const text = operand.trim().replace(/^(["'])(.*)\1$/s, '$2')
  return { place, name, operator: SYMBOLS[symbol]!, text }
}
