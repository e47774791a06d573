/** Strict ISO 8601 parsing. `Date.parse` turns 30 February into 2 March and drops microseconds. */

export const NANOS_PER_MS = 1_000_000n
export const NANOS_PER_DAY = 86_400_000n * NANOS_PER_MS

const DATE_TIME =
  /^(\d{4}|[+-]\d{6})-(\d\d)-(\d\d)(?:[T ]([\d:.,]+) ?(Z|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d)?)?)?$/i
const TIME = /^([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:[.,](\d{1,9}))?)?$/

export interface DateTime {
  /** Nanoseconds from 1970-01-01T00:00 to the date and time as written, ignoring the offset. */
  readonly localNanos: bigint
  readonly hasTime: boolean
  /** The UTC offset, if the text has one. */
  readonly offsetNanos: bigint | undefined
}

/** Parses a date with an optional time and offset. Returns undefined if it is malformed or impossible. */
export function parseDateTime(text: string): DateTime | undefined {
  const [, year, month, day, time, zone] = DATE_TIME.exec(text) ?? []
  if (year === undefined) return undefined
  const dayMs = startOfDayMs(Number(year), Number(month), Number(day))
  const nanos = time === undefined ? 0n : parseTime(time)
  if (dayMs === undefined || nanos === undefined) return undefined
  return {
    localNanos: BigInt(dayMs) * NANOS_PER_MS + nanos,
    hasTime: time !== undefined,
    offsetNanos: zone === undefined ? undefined : offsetNanos(zone),
  }
}

/** Parses a time of day into nanoseconds since midnight. Returns undefined if it is invalid. */
export function parseTime(text: string): bigint | undefined {
  const [, hours, minutes, seconds = '0', fraction = ''] = TIME.exec(text) ?? []
  if (hours === undefined) return undefined
  const whole = (Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)
  return BigInt(whole * 1000) * NANOS_PER_MS + BigInt(fraction.padEnd(9, '0'))
}

/** Returns nanoseconds since the Unix epoch. A date alone, and a time without an offset, are in the local time zone. */
export function epochNanos({ localNanos, offsetNanos }: DateTime): bigint {
  if (offsetNanos !== undefined) return localNanos - offsetNanos
  const ms = Number(localNanos / NANOS_PER_MS)
  const shiftMs = Date.parse(new Date(ms).toISOString().slice(0, -1)) - ms
  return localNanos + BigInt(shiftMs) * NANOS_PER_MS
}

/** Returns midnight UTC in epoch milliseconds, or undefined if the day does not exist. January is 1. */
export function startOfDayMs(year: number, month: number, day: number): number | undefined {
  const date = new Date(0)
  date.setUTCFullYear(year, month - 1, day)
  return date.getUTCMonth() === month - 1 && date.getUTCDate() === day ? date.getTime() : undefined
}

/** Tests whether text starts with a date such as `2026-02-30`, which `Date.parse` accepts. */
export function hasImpossibleDay(text: string): boolean {
  const [, year, month, day] = /^(\d{4})-(\d\d?)-(\d\d?)/.exec(text) ?? []
  return year !== undefined && startOfDayMs(Number(year), Number(month), Number(day)) === undefined
}

function offsetNanos(zone: string): bigint {
  const digits = zone.slice(1).replace(':', '')
  const minutes = Number(digits.slice(0, 2)) * 60 + Number(digits.slice(2))
  return BigInt((zone.startsWith('-') ? -minutes : minutes) * 60_000) * NANOS_PER_MS
}
