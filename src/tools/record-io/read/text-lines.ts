/** Reads lines that are a value, or a key, a separator and a value. */

import { parseItem } from '../json/json-lines.ts'
import type { JsonItem } from '../json/json-splitter.ts'
import type { PreparedRecord } from '../write/packed-records.ts'
import { eventAt } from './event-block.ts'
import { EventConverter } from './events.ts'
import type { SourceRecord } from './record-source.ts'
import { AS_LINES, asNull, type Reading, ReadingError, type RowOptions } from './row-options.ts'

/** A key that is a JSON string or an object of up to two levels, in which a separator is text. */
const JSON_KEY = /^(?:"(?:[^"\\]|\\.)*"|\{(?:[^{}]|\{[^{}]*\})*\})/
const MAX_JSON_KEY_LENGTH = 10_000
/** The texts that Kafka's console consumer, `kcat -Z` and kcat print for null. */
export const PRINTED_NULLS = ['null', 'NULL', '']

/** The fields that Kafka's console consumer prints before the key. */
export const CONSUMER_PREFIX =
  /^(?:(?:CreateTime|LogAppendTime):(\d+)\t)?(?:Partition:(\d+)\t)?(?:Offset:\d+\t)?(?:NO_HEADERS\t)?/

/** Returns the length of the JSON at the start of a line, or 0. */
export const jsonKeyLength = (text: string): number =>
  JSON_KEY.exec(text.slice(0, MAX_JSON_KEY_LENGTH))?.[0].length ?? 0

/** Splits a line at the first separator after its key. Returns undefined if there is none. */
export function splitLine(
  text: string,
  separator: string,
): [key: string, value: string] | undefined {
  const at = text.indexOf(separator, jsonKeyLength(text))
  return at < 0 ? undefined : [text.slice(0, at), text.slice(at + separator.length)]
}

export interface KeyedLine {
  readonly key: string | null
  readonly value: string | null
}

/** Returns the key and the value of a line, or undefined if it lacks the separator. */
export function readLine(
  text: string,
  { keySeparator, nullMarker }: Pick<RowOptions, 'keySeparator' | 'nullMarker'>,
): KeyedLine | undefined {
  const orNull = (part: string): string | null => (part === nullMarker ? null : part)
  if (keySeparator === undefined) return { key: null, value: orNull(text) }
  const parts = splitLine(text, keySeparator)
  return parts && { key: orNull(parts[0]), value: orNull(parts[1]) }
}

const AS_TEXT: Reading = { action: 'store it as text', options: { nulls: 'text' } }

/** Returns a check that refuses a text which may stand for null: in a key, or in a value among JSON objects. */
function nullCheck({ nullMarker }: RowOptions): (line: number, parts: KeyedLine) => void {
  // With a marker, only that text with spaces around it is in doubt.
  const markers = nullMarker === undefined ? PRINTED_NULLS : [nullMarker]
  const errorIn = (line: number, part: string, text: string | null): ReadingError | undefined =>
    text !== null && markers.includes(text.trim())
      ? new ReadingError(`line ${line}: the ${part} "${text}" may stand for null`, [
          asNull(text),
          AS_TEXT,
        ])
      : undefined
  let hasObjects = false
  let inValue: ReadingError | undefined
  return (line, { key, value }) => {
    hasObjects ||= /^\s*\{/.test(value || key || '')
    inValue ??= errorIn(line, 'value', value)
    const error = errorIn(line, 'key', key) ?? (hasObjects ? inValue : undefined)
    if (error !== undefined) throw error
  }
}

/** Returns a parser that stores keys and values as written, except for the null marker. */
export function lineParser(
  topic: string,
  options: RowOptions & { readonly hasPrefix?: boolean },
): (item: JsonItem) => SourceRecord[] {
  const events = new EventConverter(options)
  const checkNulls = options.nulls === 'text' ? undefined : nullCheck(options)
  return ({ text, line }) => {
    const [prefix = '', time, partition] = (options.hasPrefix && CONSUMER_PREFIX.exec(text)) || []
    const parts = readLine(text.slice(prefix.length), options)
    if (parts === undefined) {
      throw new ReadingError(
        `line ${line} lacks the key separator ${JSON.stringify(options.keySeparator)}`,
        [AS_LINES],
      )
    }
    checkNulls?.(line, parts)
    const { key, value } = parts
    const at = eventAt(line)
    const eventOf = (event: string): PreparedRecord => {
      const column = text.length - event.length + 1
      const json = events.usesFields ? parseItem({ text: event, line, column }) : null
      return events.record(at, json, Buffer.from(event))
    }
    let record = value === null ? events.tombstone(at) : eventOf(value)
    if (time !== undefined) record = { ...record, timestamp: record.timestamp ?? Number(time) }
    if (partition !== undefined) record = { ...record, partition: Number(partition) }
    return [{ at, topic, record: key === null ? record : { ...record, key: Buffer.from(key) } }]
  }
}
