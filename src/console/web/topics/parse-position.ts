import { parseAge } from '../../../util/age.js'
import { hasImpossibleDay } from '../../../util/iso-8601.js'
import { parseTimeOfDay } from '../../../util/time-of-day.js'
import type { Position } from '../../topics/positions.js'

/** Longer numbers are Unix timestamps in seconds or milliseconds. */
const MAX_OFFSET_DIGITS = 9
const EXAMPLES = 'a time such as 10m ago, 14:30 or 2026-01-31 14:30'

/**
 * Parses a position: an offset (`1200`), an age (`10m ago`), a time of day, or a date and time.
 *
 * @throws TypeError
 */
export function parsePosition(text: string, nowMs: number): Position {
  const wanted = text.trim()
  if (/^\d+$/.test(wanted) && wanted.length <= MAX_OFFSET_DIGITS) return { offset: Number(wanted) }
  const timeMs = parseTime(wanted, nowMs)
  if (timeMs !== undefined) return { timeMs }
  throw new TypeError(`Invalid position "${wanted}". Enter an offset, or ${EXAMPLES}`)
}

/** @throws TypeError */
export function parseEndTime(text: string, nowMs: number): number {
  const timeMs = parseTime(text.trim(), nowMs)
  if (timeMs !== undefined) return timeMs
  throw new TypeError(`Invalid end time "${text.trim()}". Enter ${EXAMPLES}`)
}

function parseTime(text: string, nowMs: number): number | undefined {
  if (/^\d+$/.test(text)) {
    if (text.length <= MAX_OFFSET_DIGITS) return undefined
    return Number(text) * (text.length <= 10 ? 1000 : 1)
  }
  const ageMs = parseAge(text)
  if (ageMs !== undefined) return nowMs - ageMs
  const isDate = /\d{4}/.test(text) && !hasImpossibleDay(text)
  const timeMs = parseTimeOfDay(text, nowMs) ?? (isDate ? Date.parse(text) : Number.NaN)
  return Number.isNaN(timeMs) ? undefined : timeMs
}
