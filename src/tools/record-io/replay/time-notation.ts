// Writes a new time in the notation of an old one.

import { NANOS_PER_MS, parseDateTime } from '../../../util/iso-8601.ts'
import {
  type DateOrder,
  needsDateOrder,
  withYearFirst,
  withYearLast,
} from '../values/date-order.ts'
import {
  compactDateMs,
  DATE_FORMATS,
  type DateFields,
  offsetOf,
  timestampMs,
} from '../values/timestamp.ts'

/** A time as it is written in a value. */
export interface WrittenTime {
  /** Epoch milliseconds. */
  readonly ms: number
  /** Writes another time in the same notation and zone. Digits below a millisecond are unchanged. */
  readonly write: (ms: number) => string
}

const MONTHS =
  'January February March April May June July August September October November December'.split(' ')
const WEEKDAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ')
const WEEKDAY = /\b(?:mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?|sun)(?:day)?\b/i
const INDEXED_FORMATS = DATE_FORMATS.map((format) => new RegExp(format, 'di'))
const PARTS = ['year', 'month', 'day', 'hour', 'minute', 'second', 'fraction', 'half'] as const

/** Reads a count of units since 1970, such as `1768471200.25`. */
export function epochTime(text: string, unitNanos: bigint): WrittenTime {
  const [whole = '', fraction = ''] = text.split('.')
  const scale = 10n ** BigInt(fraction.length)
  const scaledNanos = BigInt(whole + fraction) * unitNanos
  const perMs = NANOS_PER_MS * scale
  return {
    ms: Number(scaledNanos / perMs),
    write: (ms) => {
      const count = (BigInt(ms) * perMs + (scaledNanos % perMs)) / unitNanos
      if (fraction === '') return String(count)
      return `${count / scale}.${String(count % scale).padStart(fraction.length, '0')}`
    },
  }
}

/** Reads digits such as `20260115` or `20260115100000`. */
export function compactDate(text: string): WrittenTime | undefined {
  const ms = compactDateMs(text)
  if (ms === undefined) return undefined
  return {
    ms,
    write: (next) => {
      const iso = new Date(next + localOffsetMs(next)).toISOString()
      return iso.replace(/\D/g, '').slice(0, text.length)
    },
  }
}

/** Reads a date in one of the formats of a timestamp. Repeated spaces are not retained. */
export function dateText(given: string, order?: DateOrder): WrittenTime | undefined {
  const text = given.replace(/\s+/g, ' ')
  if (order !== undefined && needsDateOrder(text)) {
    const time = dateText(withYearFirst(text, order))
    return time && { ms: time.ms, write: (next) => withYearLast(time.write(next), order, text) }
  }
  const ms = timestampMs(text)
  if (ms === undefined) return undefined
  for (const format of INDEXED_FORMATS) {
    const match = format.exec(text)
    if (match !== null) return { ms, write: (next) => rewrite(match, next) }
  }
  return undefined
}

const localOffsetMs = (ms: number): number => -60_000 * new Date(ms).getTimezoneOffset()

function offsetMs(fields: DateFields, ms: number): number {
  const zone = offsetOf(fields)
  if (zone === 'Z') return 0
  if (zone === '') return localOffsetMs(ms)
  return Number(parseDateTime(`1970-01-01T00:00${zone}`)!.offsetNanos! / NANOS_PER_MS)
}

function rewrite({ input, groups, indices }: RegExpExecArray, ms: number): string {
  const fields: DateFields = groups!
  const date = new Date(ms + offsetMs(fields, ms))
  const spans = PARTS.filter((part) => fields[part] !== undefined)
    .map((part) => ({ part, start: indices!.groups![part]![0] }))
    .sort((a, b) => b.start - a.start)
  let text = input
  for (const { part, start } of spans) {
    // The group of a month has only the first three letters of its name.
    const name = part === 'month' ? /^[a-z]+/i.exec(input.slice(start))?.[0] : undefined
    const old = name ?? fields[part]!
    const next = name ? nameLike(name, MONTHS, date.getUTCMonth()) : partOf(part, date, fields)
    text = text.slice(0, start) + next + text.slice(start + old.length)
  }
  return text.replace(WEEKDAY, (old) => nameLike(old, WEEKDAYS, date.getUTCDay()))
}

function partOf(part: (typeof PARTS)[number], date: Date, fields: DateFields): string {
  const old = fields[part]!
  const padded = (number: number, width = old.length) => String(number).padStart(width, '0')
  const hours = date.getUTCHours()
  switch (part) {
    case 'year':
      return String(date.getUTCFullYear()).slice(-old.length)
    case 'month':
      return padded(date.getUTCMonth() + 1)
    case 'day':
      return padded(date.getUTCDate(), fields.month!.length === 1 ? 1 : old.length)
    case 'hour':
      return padded(fields.half === undefined ? hours : hours % 12 || 12)
    case 'minute':
      return padded(date.getUTCMinutes())
    case 'second':
      return padded(date.getUTCSeconds())
    case 'fraction':
      return (padded(date.getUTCMilliseconds(), 3) + old.slice(3)).slice(0, old.length)
    case 'half':
      return inCaseOf(old, hours < 12 ? 'A' : 'P')
  }
}

/** Returns one of the names, abbreviated and capitalized like the old one. */
function nameLike(old: string, names: readonly string[], index: number): string {
  const isFull = old.length > 3 && names.some((name) => name.toLowerCase() === old.toLowerCase())
  return inCaseOf(old, isFull ? names[index]! : names[index]!.slice(0, 3))
}

function inCaseOf(old: string, text: string): string {
  if (old === old.toLowerCase()) return text.toLowerCase()
  return old === old.toUpperCase() ? text.toUpperCase() : text
}
