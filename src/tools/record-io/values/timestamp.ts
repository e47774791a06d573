/** Parses timestamps by stated formats. `Date.parse` ignores some text and misreads zone names. */
import { epochNanos, NANOS_PER_MS, parseDateTime } from '../../../util/iso-8601.ts'
import { fullYear } from './date-order.ts'
import { kindOf } from './seed-value.ts'

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
/** The North American zones of RFC 2822. */
const ZONES: Readonly<Record<string, string>> = {
  EDT: '-04',
  EST: '-05',
  CDT: '-05',
  CST: '-06',
  MDT: '-06',
  MST: '-07',
  PDT: '-07',
  PST: '-08',
}
const MAX_LENGTH = 120
/** The usual forms, which need no conversion. */
const ISO_DATE_TIME = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?)?$/

const WEEKDAY = '(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*[.,]? )?'
const MONTH = String.raw`(?<month>${MONTHS.join('|')})[a-z]*\.?`
const DAY = String.raw`(?<day>\d\d?)`
const YEAR = String.raw`(?<year>\d{4}|\d\d)`
const TIME = String.raw`(?<hour>\d\d?):(?<minute>\d\d?)(?::(?<second>\d\d?)(?:[.,:](?<fraction>\d+))?)?(?: ?(?<half>[ap])m)?`
/** A name after an offset is only a comment, as in Go's `+0800 CST`. */
const OFFSET = String.raw`(?:(?:GMT|UTC) ?)?(?<sign>[+-])(?<hours>\d\d?):?(?<minutes>\d\d)?(?: [a-z]{2,5}| [+-]\d+)?`
const ZONE_NAME = 'Z|UTC?|GMT|[ECMP][SD]T'
const ZONE = String.raw`(?: ?(?:${OFFSET}|\(?(?<zone>${ZONE_NAME})\)?)(?: \(.*\)|\[[\w/+-]+\])?)?`
/** A dash before a time. At the end of a date, `-05:00` is an offset, as in XML Schema. */
const DASH = String.raw`-(?=\d\d?:\d\d?[: a-z+-])`
const OPTIONAL_TIME = `(?:(?:,? |[T:,_]| [@-] | at |${DASH})${TIME})?${ZONE}`
/** Matches a word that is part of a time or its zone, such as `10:00`, `PM`, `UTC` or `GMT+1`. */
const TIME_WORD = new RegExp(
  String.raw`^(?:\d\d?:|(?:GMT|UTC)?[+-]\d|(?:[ap]m|${ZONE_NAME})$)`,
  'i',
)

export const DATE_FORMATS: readonly RegExp[] = [
  // 2026/1/15 10:00 UTC
  String.raw`(?<year>\d{4})[-/. ] ?(?<month>\d\d?)(?:[-/. ] ?${DAY}\.?${OPTIONAL_TIME})?`,
  // 2026-Jan-15 10:00 and 2026 15 Jan 10:00
  String.raw`${WEEKDAY}(?<year>\d{4})[-/ ]${MONTH}[-/ ]${DAY}${OPTIONAL_TIME}`,
  String.raw`${WEEKDAY}(?<year>\d{4}) ${DAY} ${MONTH}${OPTIONAL_TIME}`,
  // Thu, 15 Jan 2026 10:00:00 GMT and 15/Jan/2026:10:00:00 +0000
  String.raw`${WEEKDAY}(?:${DAY}\.?[-/ ]?)?${MONTH},?[-/ ]?(?<year>\d{4})${OPTIONAL_TIME}`,
  String.raw`${WEEKDAY}${DAY}[-/ ]${MONTH}[-/ ](?<year>\d\d)${OPTIONAL_TIME}`,
  // January 15, 2026 10:00 AM
  `${WEEKDAY}${MONTH}[-/ ]${DAY}(?:, ?|[-/ ])${YEAR}${OPTIONAL_TIME}`,
  // Thu Jan 15 10:00:00 UTC 2026
  `${WEEKDAY}${MONTH} ${DAY} ${TIME}${ZONE} ${YEAR}(?: (?<lastOffset>[+-][0-9]{4}|UTC|GMT))?`,
  // 10:00 Jan 15 2026 and 10:00 15 Jan 2026
  `${TIME}${ZONE},? ${WEEKDAY}${MONTH} ${DAY},? ${YEAR}`,
  `${TIME}${ZONE},? ${WEEKDAY}${DAY} ${MONTH},? ${YEAR}`,
  // 20260115T100000Z
  String.raw`(?<year>\d{4})(?<month>\d\d)(?<day>\d\d)T(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d)?${ZONE}`,
].map((source) => new RegExp(`^${source}$`, 'i'))

/** The groups of a match of one of the {@link DATE_FORMATS}. */
export type DateFields = Readonly<Record<string, string | undefined>>

/** Converts a record's timestamp. Returns undefined if it is invalid, ambiguous or impossible. */
export function timestampMs(timestamp: unknown): number | undefined {
  const isDate = kindOf(timestamp) === '[object Date]'
  const ms =
    typeof timestamp === 'string' ? parse(timestamp) : isDate ? Number(timestamp) : timestamp
  return Number.isSafeInteger(ms) ? (ms as number) : undefined
}

/** Parses `YYYYMMDD`, optionally followed by `hhmm` or `hhmmss`. */
export function compactDateMs(text: string): number | undefined {
  const [, year, month, day, time] = /^((?:19|20)\d\d)(\d\d)(\d\d)(\d{4}|\d{6})?$/.exec(text) ?? []
  if (year === undefined) return undefined
  return parse(time === undefined ? `${year}-${month}-${day}` : `${year}${month}${day}T${time}`)
}

/** Converts a date with a day, a four-digit year and an optional time to ISO 8601. */
export function isoDateTime(text: string): string | undefined {
  if (ISO_DATE_TIME.test(text)) return text
  const fields = text.length > MAX_LENGTH ? undefined : fieldsInAnyOrder(text)
  if (fields?.day === undefined || fields.year?.length !== 4) return undefined
  const isDate = fields.hour === undefined && offsetOf(fields) === ''
  const iso = isDate ? dateOf(fields) : isoOf(fields)
  const losesDigits = /^\d{9}0*[1-9]/.test(fields.fraction ?? '')
  return losesDigits || parseDateTime(iso) === undefined ? undefined : iso
}

function parse(text: string): number | undefined {
  // ISO 8601 also writes midnight as the end of the previous day.
  const lastSecond = text.replace(/(?<=[T ])24:00(:00(\.0+)?)?(?![\d:.])/, '23:59:59')
  if (lastSecond !== text && text.length <= MAX_LENGTH)
    return (parse(lastSecond) ?? Number.NaN) + 1000
  const parsed = parseDateTime(text) ?? parseDateTime(toIso(text))
  return parsed && Number(epochNanos(parsed) / NANOS_PER_MS)
}

/** Returns an empty string if no format matches. */
function toIso(text: string): string {
  if (text.length > MAX_LENGTH) return ''
  if (/^\d{4}(-\d\d)?$/.test(text)) return `${text}-01-01`.slice(0, 'YYYY-MM-DD'.length)
  const fields = fieldsInAnyOrder(text)
  return fields === undefined ? '' : isoOf(fields)
}

const isoOf = (fields: DateFields): string =>
  `${dateOf(fields)}T${timeOf(fields)}${offsetOf(fields)}`

function fieldsInAnyOrder(text: string): DateFields | undefined {
  const spaced = text.trim().replace(/\s+/g, ' ')
  return fieldsOf(spaced) ?? fieldsOf(withTimeLast(spaced))
}

function fieldsOf(text: string): DateFields | undefined {
  for (const format of DATE_FORMATS) {
    const fields = format.exec(text)?.groups
    if (fields !== undefined) return fields
  }
  return undefined
}

/** Moves the time and the zone after the date: `15 Jan 10:00 UTC 2026` becomes `15 Jan 2026 10:00 UTC`. */
function withTimeLast(text: string): string {
  const words = text.split(/,? /)
  const date = words.filter((word) => !TIME_WORD.test(word))
  const time = words.filter((word) => TIME_WORD.test(word))
  return [...date, ...time].join(' ')
}

const padded = (number: string | number = 0): string => String(number).padStart(2, '0')

function dateOf({ year = '', month = '', day = '1' }: DateFields): string {
  return `${fullYear(year)}-${padded(MONTHS.indexOf(month.toLowerCase()) + 1 || month)}-${padded(day)}`
}

function timeOf({ hour, minute, second, fraction = '0', half }: DateFields): string {
  if (half && Number(hour) > 12) return ''
  const hours = half ? (Number(hour) % 12) + (half.toLowerCase() === 'p' ? 12 : 0) : hour
  return `${padded(hours)}:${padded(minute)}:${padded(second)}.${fraction.slice(0, 9)}`
}

/** Returns the zone as ISO 8601 writes it, or an empty string for the local zone. */
export function offsetOf({ sign, hours, minutes, zone, lastOffset }: DateFields): string {
  if (lastOffset !== undefined) return lastOffset.replace(/^\w+/, 'Z')
  if (sign !== undefined) return `${sign}${padded(hours)}:${padded(minutes)}`
  return zone === undefined ? '' : (ZONES[zone.toUpperCase()] ?? 'Z')
}
