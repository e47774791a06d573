import type { ConfigKey, ConfigType, ParsedValue } from './config-def.ts'
import { ConfigException, invalidValue } from './config-exception.ts'
import { doubleText, javaTrim } from './java-text.ts'

const INTEGER_BITS = { SHORT: 16n, INT: 32n, LONG: 64n } as const

/** The list separator, with whitespace as defined by Java's regular expressions. */
const COMMA = /[ \t\n\v\f\r]*,[ \t\n\v\f\r]*/

/** The decimal syntax of Java's `Double.parseDouble`. The hexadecimal form is not supported. */
const DOUBLE = /^[+-]?(NaN|Infinity|(\d+\.?\d*|\.\d+)(e[+-]?\d+)?[fd]?)$/i

function parseInteger(name: string, given: string, type: keyof typeof INTEGER_BITS): bigint {
  const text = javaTrim(given)
  if (/^[+-]?\d+$/.test(text)) {
    const value = BigInt(text.startsWith('+') ? text.slice(1) : text)
    if (BigInt.asIntN(Number(INTEGER_BITS[type]), value) === value) return value
  }
  throw invalidValue(name, given, `Not a number of type ${type}`)
}

function parseDouble(name: string, given: string): number {
  const text = javaTrim(given)
  if (!DOUBLE.test(text)) throw invalidValue(name, given, 'Not a number of type DOUBLE')
  return Number(/[fd]$/i.test(text) ? text.slice(0, -1) : text)
}

function parseBoolean(name: string, text: string): boolean {
  const lower = javaTrim(text).toLowerCase()
  if (lower === 'true') return true
  if (lower === 'false') return false
  throw invalidValue(name, text, 'Expected value to be either true or false')
}

/**
 * Parses a value like Kafka's `ConfigDef.parseType`: trims whitespace and splits lists at commas.
 * @throws ConfigException if the text is not of the given type
 */
export function parseType(name: string, text: string | null, type: ConfigType): ParsedValue {
  if (text === null) return null
  const trimmed = javaTrim(text)
  switch (type) {
    case 'BOOLEAN':
      return parseBoolean(name, text)
    case 'INT':
    case 'SHORT':
      return Number(parseInteger(name, text, type))
    case 'LONG':
      return parseInteger(name, text, type)
    case 'DOUBLE':
      return parseDouble(name, text)
    case 'LIST':
      return trimmed === '' ? [] : trimmed.split(COMMA)
    case 'STRING':
    case 'CLASS':
    case 'PASSWORD':
      return trimmed
  }
}

/**
 * Parses and validates one setting, using the default if `text` is undefined.
 * @throws ConfigException if the value is invalid, or is missing and has no default
 */
export function parseKey(
  name: string,
  key: ConfigKey,
  text: string | null | undefined,
): ParsedValue {
  let value: ParsedValue
  if (text !== undefined) {
    value = parseType(name, text, key.type)
  } else if (key.defaultValue !== undefined) {
    value = key.defaultValue
  } else {
    throw new ConfigException(
      `Missing required configuration "${name}" which has no default value.`,
    )
  }
  if (Array.isArray(value) && key.validator?.dropsDuplicates) value = [...new Set(value)]
  key.validator?.(name, value)
  return value
}

/** The placeholder for a secret value. */
export const HIDDEN = '[hidden]'

/** Formats a value for DescribeConfigs (`ConfigDef.convertToString`), hiding passwords. */
export function formatValue(value: ParsedValue, type: ConfigType): string | null {
  if (value === null) return null
  if (type === 'PASSWORD') return HIDDEN
  if (type === 'DOUBLE') return doubleText(Number(value))
  return Array.isArray(value) ? value.join(',') : String(value)
}

/** Removes one occurrence of each entry in `removed`, as the SUBTRACT operation does. */
export function subtractEntries(entries: readonly string[], removed: readonly string[]): string[] {
  const counts = new Map<string, number>()
  for (const entry of removed) counts.set(entry, (counts.get(entry) ?? 0) + 1)
  const remaining: string[] = []
  for (const entry of entries) {
    const count = counts.get(entry) ?? 0
    if (count === 0) remaining.push(entry)
    else counts.set(entry, count - 1)
  }
  return remaining
}
