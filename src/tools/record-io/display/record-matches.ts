// Reports which part of a record has matched a filter.

import { compileRe2 } from '../../../protocol/java/re2.ts'
import { textOf } from '../values/operand.ts'
import {
  type Condition,
  type DecodedParts,
  matchingFields,
  type RecordData,
  type RecordFilter,
  recordFilter,
  searchesTime,
  textFinder,
  withReadableParts,
} from './record-filter.ts'
import { type FormText, type TextForm, textsOf } from './record-texts.ts'

/** The number of characters that an excerpt has on each side of the match, and of the match itself. */
const CONTEXT = 20
const MAX_MATCH = 60
const MAX_MATCHES = 10
const NO_TEXT: FormText = { form: 'text', text: '' }

export interface RecordMatch {
  readonly part: 'key' | 'value' | 'header'
  /** A header name, or a JSON path. */
  readonly name?: string
  /** The form of the part that has matched, unless it is its text. */
  readonly form?: TextForm
  /** An excerpt around the match, in which `…` marks omitted text. */
  readonly text: string
  /** The position of the match in `text`. It is absent if only a header's name has matched. */
  readonly start?: number
  readonly end?: number
}

/** Returns the matches in a record that the filter has accepted. A negation and a null have none. */
export type FindMatches = (record: RecordData, decoded?: DecodedParts) => RecordMatch[]

type Compile = (conditions: readonly Condition[]) => RecordFilter
type Excerpt = Pick<RecordMatch, 'form' | 'text' | 'start' | 'end'>
/** Returns the position of the match in a text. */
type Locate = (text: string) => readonly [start: number, end: number] | undefined

/** @param compile creates the filter of one condition */
export function matchFinder(
  conditions: readonly Condition[],
  compile: Compile = recordFilter,
): FindMatches {
  const finders = conditions
    .filter(({ operator }) => operator !== 'is not' && operator !== 'is null')
    .map((condition) => conditionFinder(condition, compile))
  return (record, decoded) => {
    const matches = finders.flatMap((find) => find(record, decoded))
    const distinct = new Map(matches.map((match) => [JSON.stringify(match), match]))
    return [...distinct.values()].slice(0, MAX_MATCHES)
  }
}

function conditionFinder(condition: Condition, compile: Compile): FindMatches {
  const { place, name = '' } = condition
  const locate = locator(condition)
  if (place === 'json' || place === 'key json') {
    const part = place === 'json' ? 'value' : 'key'
    const find = matchingFields(condition)
    return (record, decoded) => {
      const [value] = find(record, decoded)
      if (value === undefined) return []
      return [{ part, name: name.trim(), ...excerptOf(textOf(value), locate) }]
    }
  }
  const filter = compile([condition])
  const findText = textFinder(condition)
  const matchIn = (bytes: Buffer | null, decoded?: string): Excerpt => {
    // A header's name, or a comparison by type, matches none of the texts.
    const found = findText(bytes, decoded) ?? textsOf(bytes, decoded, 'search')[0]
    const { form, text } = found ?? NO_TEXT
    return { ...(form !== 'text' && { form }), ...excerptOf(text, locate) }
  }
  const isTime = searchesTime(condition)
  return (record, parts) => {
    const decoded = isTime && parts ? withReadableParts(parts) : parts
    if (place === 'key' || place === 'value') {
      return record[place] === null
        ? []
        : [{ part: place, ...matchIn(record[place], decoded?.[place]) }]
    }
    const empty: RecordData = { key: null, value: null, headers: [] }
    const matches = (['key', 'value'] as const)
      .filter((part) => filter({ ...empty, [part]: record[part] }, { [part]: decoded?.[part] }))
      .map((part): RecordMatch => ({ part, ...matchIn(record[part], decoded?.[part]) }))
    const headers = record.headers
      .filter((header) => filter({ ...empty, headers: [header] }))
      .map(({ key, value }): RecordMatch => ({ part: 'header', name: key, ...matchIn(value) }))
    return [...matches, ...headers]
  }
}

function locator({ operator, text: operand = '' }: Condition): Locate {
  if (operator === 'contains') {
    return (text) => {
      const start = text.indexOf(operand)
      return start < 0 ? undefined : [start, start + operand.length]
    }
  }
  if (operator !== 'matches') return (text) => [0, text.length]
  const pattern = compileRe2(operand)
  return (text) => {
    const matcher = pattern.matcher(text)
    return matcher.find() ? [matcher.start(), matcher.end()] : undefined
  }
}

function excerptOf(text: string, locate: Locate): Excerpt {
  const found = locate(text)
  if (found !== undefined) return excerptAround(text, ...found)
  return { text: excerptAround(text, 0, text.length).text }
}

function excerptAround(text: string, start: number, matchEnd: number): Excerpt {
  const end = characterStart(text, Math.min(matchEnd, start + MAX_MATCH))
  const from = characterStart(text, Math.max(0, start - CONTEXT))
  const to = end < matchEnd ? end : characterStart(text, Math.min(text.length, end + CONTEXT))
  const before = (from > 0 ? '…' : '') + text.slice(from, start)
  const rest = text.slice(start, to) + (to < text.length ? '…' : '')
  return { text: before + rest, start: before.length, end: before.length + end - start }
}

/** Moves a position out of a surrogate pair. */
const characterStart = (text: string, at: number): number =>
  (text.codePointAt(at - 1) ?? 0) > 0xffff ? at - 1 : at
