// Rejects records on their bytes, by searching the text of a whole batch. A rejection is certain: the full filter
// would neither match the record, nor report anything about it.

import type { RecordSpan, SkipRecord } from '../../../protocol/records/record.ts'
import { unicodeEscape } from '../../../util/bidi.ts'
import { type Json, JsonNumber } from '../../../util/json.ts'
import {
  mayStartWithSchemaId,
  SCHEMA_HEADER_SUFFIX,
} from '../../schema-registry/decoding/framing.ts'
import { lastName } from '../json/json-path.ts'
import {
  type Condition,
  comparesWithNull,
  fieldLabel,
  fieldProbe,
  operandOf,
  type TypeMismatches,
} from './record-filter.ts'
import { binaryBytes } from './record-texts.ts'

/** A larger batch is not copied into a string. */
const MAX_BATCH_BYTES = 32 * 1024 * 1024
/** Names that JSON can spell only literally, or with the escapes of {@link searchAsciiEscape}. */
const PLAIN_NAME = /^[\w$@-]+$/
/** The shortest spelling of a number. Two that differ are different numbers, apart from 0 and -0. */
const SHORTEST_NUMBER = String.raw`-?(?:0|[1-9]\d{0,30})(?:\.\d{0,30}[1-9])?`
const NUMBER_END = String.raw`[,}\s]`
const SPACE = String.raw`[ \t\r\n]*`
/** The escapes of the characters that an escape consists of: a backslash, a hex digit, n, r, t or u. */
const ESCAPED_ESCAPE_CHARACTER = String.raw`u00(?:5c|3\d|[46][1-6]|6e|7[245])`
const NUMBER = /-?\d[\d.eE+-]*/y
/** A string of printable ASCII characters, without escapes. */
const PLAIN_STRING = /"[ !#-[\]-~]*"/y

/**
 * Finds the next place that only the full filter can judge.
 *
 * @param text one character per byte
 * @returns its position, or -1
 */
type Search = (text: string, from: number) => number

/** A record can satisfy a condition only if one of these searches finds a place in it. */
export type ByteCondition = readonly Search[]

function searchText(wanted: string | Buffer): Search {
  const needle = Buffer.from(wanted).toString('latin1')
  return (text, from) => text.indexOf(needle, from)
}

/** Returns the position of the last character of a match, without allocating it. */
function searchPattern(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from
  return pattern.test(text) ? pattern.lastIndex - 1 : -1
}

/**
 * Returns the tests on bytes for a filter.
 *
 * @param conditions in the order in which the full filter tests them
 * @param mismatches those of the full filter
 */
export function byteConditionsOf(
  conditions: readonly Condition[],
  mismatches: TypeMismatches,
): ByteCondition[] {
  const tests: (ByteCondition | undefined)[] = []
  for (const condition of conditions) {
    if (condition.place === 'json' || condition.place === 'key json') {
      tests.push(fieldCondition(condition, mismatches))
      // A field can report a mismatch in a record that fails only a later condition.
      break
    }
    tests.push(textCondition(condition))
    // Escaped quotes are common, so the longest part between quotes rules out more records.
    const parts = (condition.text ?? '').split('"').sort((a, b) => b.length - a.length)
    if (parts.length > 1) tests.push(textCondition({ ...condition, text: parts[0]! }))
  }
  return tests.filter((each) => each !== undefined)
}

/** Requires a text anywhere in the record, in any of its forms. @returns undefined if the bytes cannot decide */
function textCondition(condition: Condition): ByteCondition | undefined {
  const { operator, text = '' } = condition
  if ((operator !== 'is' && operator !== 'contains') || comparesWithNull(condition))
    return undefined
  // Invalid UTF-8 is read as U+FFFD, and half a surrogate pair has no bytes.
  if (text === '' || text.includes('\ufffd') || !text.isWellFormed()) return undefined
  const binary = binaryBytes(text)
  return [searchText(text), searchEscapeOf(text), ...(binary ? [searchText(binary)] : [])]
}

/** Finds the JSON escape of any character of a text. In a nested string, that escape can itself have escapes. */
function searchEscapeOf(wanted: string): Search {
  const escapes = new Set([ESCAPED_ESCAPE_CHARACTER])
  for (const unit of new Set(wanted.split(''))) {
    escapes.add(unicodeEscape(unit).slice(1))
    const quoted = JSON.stringify(unit)
    if (unit === '/' || quoted.length === 4) escapes.add(RegExp.escape(quoted.at(-2)!))
  }
  const pattern = new RegExp(`\\\\(?:${[...escapes].join('|')})`, 'gi')
  return (text, from) => {
    // This is several times as fast as the pattern, and most batches have no backslash.
    const first = text.indexOf('\\', from)
    return first < 0 ? -1 : searchPattern(pattern, text, first)
  }
}

/**
 * Requires a member with the field's name, at any depth, whose value may satisfy the condition.
 *
 * @returns undefined if the bytes cannot decide
 */
function fieldCondition(
  condition: Condition,
  mismatches: TypeMismatches,
): ByteCondition | undefined {
  const last = lastName(condition.name ?? '')
  if (condition.operator === 'is not' || condition.operator === 'is null') return undefined
  if (!last || !PLAIN_NAME.test(last.name)) return undefined
  const name = `"${RegExp.escape(last.name)}"${SPACE}:`
  const member = new RegExp(name + SPACE, 'g')
  const unequal = unequalPattern(condition)
  const undecided = unequal ? new RegExp(`${name}(?!${SPACE}${unequal})${SPACE}`, 'g') : member
  const label = fieldLabel(condition)
  const probe = fieldProbe(condition)
  const searchMember: Search = (text, from) => {
    // Until the filter has noted that the field exists and can be compared, a rejected value still counts.
    if (!mismatches.hasLookup(label)) return from
    if (!last.isEnd || !mismatches.isSettled(condition, label))
      return searchPattern(member, text, from)
    let at = searchPattern(undecided, text, from)
    while (at >= 0) {
      const value = scalarAt(text, at + 1)
      if (value === undefined || probe(value) !== false) break
      at = searchPattern(undecided, text, at + 1)
    }
    return at
  }
  return [searchMember, searchAsciiEscape]
}

/** Returns a pattern for the usual values that fail a test of equality, which then need no call of the probe. */
function unequalPattern(condition: Condition): string | undefined {
  const { operator, text = '' } = condition
  if (operator !== 'is') return undefined
  if (operandOf(condition).isPlainText) return `(?!"${RegExp.escape(text)}")${PLAIN_STRING.source}`
  const isShortest = new RegExp(`^${SHORTEST_NUMBER}$`).test(text) && Number(text) !== 0
  return isShortest
    ? `(?!${RegExp.escape(text)}${NUMBER_END})${SHORTEST_NUMBER}${NUMBER_END}`
    : undefined
}

/** Finds an escape from `\u0000` to `\u007f`. */
function searchAsciiEscape(text: string, from: number): number {
  let at = text.indexOf('\\u00', from)
  while (at >= 0 && text.charAt(at + 4) > '7') at = text.indexOf('\\u00', at + 1)
  return at
}

/** Reads a number, a plain string or a keyword. Invalid JSON matches no condition, whatever this returns. */
function scalarAt(text: string, at: number): Json | undefined {
  const isString = text[at] === '"'
  const last = searchPattern(isString ? PLAIN_STRING : NUMBER, text, at)
  if (last >= 0)
    return isString ? text.slice(at + 1, last) : new JsonNumber(text.slice(at, last + 1))
  if (text.startsWith('null', at)) return null
  if (text.startsWith('true', at)) return true
  return text.startsWith('false', at) ? false : undefined
}

/** Remembers the result of a search, for the following records of the batch. */
class Lookahead {
  #next = -1
  private readonly search: Search

  constructor(search: Search) {
    this.search = search
  }

  reset(): void {
    this.#next = -1
  }

  isIn(text: string, { start, end }: RecordSpan): boolean {
    if (this.#next < start) {
      const found = this.search(text, start)
      this.#next = found < 0 ? text.length : found
    }
    return this.#next < end
  }
}

/** Creates the test of one read, which skips a record without a schema if it fails any of the conditions. */
export function byteFilter(conditions: readonly ByteCondition[]): SkipRecord {
  const schemaHeader = new Lookahead(searchText(SCHEMA_HEADER_SUFFIX))
  const tests = conditions.map((searches) => searches.map((search) => new Lookahead(search)))
  const all = [schemaHeader, ...tests.flat()]
  let batch: Buffer | undefined
  let text = ''
  return (span) => {
    const { bytes } = span
    if (bytes.length > MAX_BATCH_BYTES) return false
    if (mayStartWithSchemaId(bytes, span.keyStart) || mayStartWithSchemaId(bytes, span.valueStart))
      return false
    if (bytes !== batch) {
      batch = bytes
      text = bytes.toString('latin1')
      for (const each of all) each.reset()
    }
    if (span.hasHeaders && schemaHeader.isIn(text, span)) return false
    for (const searches of tests) if (!isAnyIn(searches, text, span)) return true
    return false
  }
}

function isAnyIn(searches: readonly Lookahead[], text: string, span: RecordSpan): boolean {
  for (const search of searches) if (search.isIn(text, span)) return true
  return false
}
