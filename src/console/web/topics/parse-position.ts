import { parseAge } from '../../../util/age.js'
import { hasImpossibleDay } from '../../../util/iso-8601.js'
import type { Position } from '../../topics/positions.js'

/** Longer numbers are Unix timestamps in seconds or milliseconds. */
const MAX_OFFSET_DIGITS = 9

/**
 * Parses a position: an offset (`1200`), an age (`10m ago`), a time of day, or a date and time.
 *
 * @throws TypeError
 */
export function parsePosition(text: string, nowMs: number): Position {
  const wanted = text.trim()
  if (/^\d+$/.test(wanted)) {
    if (wanted.length <= MAX_OFFSET_DIGITS) return { offset: Number(wanted) }
    return { timeMs: Number(wanted) * (wanted.length <= 10 ? 1000 : 1) }
  }
  const ageMs = parseAge(wanted)
  if (ageMs !== undefined) return { timeMs: Math.max(0, nowMs - ageMs) }
  const isTime = /^\d{1,2}:\d{2}(:\d{2})?$/.test(wanted)
  const date = isTime ? `${new Date(nowMs).toDateString()} ${wanted}` : wanted
  const timeMs = /\d{4}/.test(date) && !hasImpossibleDay(date) ? Date.parse(date) : Number.NaN
  if (timeMs >= 0) return { timeMs }
  throw new TypeError(
    `Invalid position "${wanted}". Enter an offset, or a time such as 10m ago, 14:30 or 2026-01-31 14:30`,
  )
}
