// Parses the positions and times that a user types, in a command or in a form. `label` names the option or the field.

import { parseAge } from '../../../util/age.ts'
import { isUnsignedInteger } from '../../../util/input-values.ts'
import { hasImpossibleDay } from '../../../util/iso-8601.ts'
import { parseTimeOfDay } from '../../../util/time-of-day.ts'
import { timestampMs } from './timestamp.ts'

export type TypedPosition =
  { readonly edge: 'oldest' | 'newest' } | { readonly offset: number } | { readonly timeMs: number }

const OLDEST = ['earliest', 'start', 'beginning', 'oldest']
const NEWEST = ['latest', 'end', 'newest']
/** The start of an ISO 8601 date. */
const DATE = /^\d{4}-/
const TIMES =
  "a relative time such as 90s or '1h ago', a time of day, an ISO 8601 date, or @ and a Unix timestamp"

/**
 * Parses an offset, `earliest`, `latest`, or a time as {@link parseTime} does.
 *
 * @throws TypeError
 */
export function parsePosition(label: string, input: string, nowMs: number): TypedPosition {
  const text = input.trim()
  if (OLDEST.includes(text)) return { edge: 'oldest' }
  if (NEWEST.includes(text)) return { edge: 'newest' }
  if (isUnsignedInteger(text)) return { offset: Number(text) }
  return { timeMs: parseTime(label, text, nowMs, `an offset, earliest, latest, ${TIMES}`) }
}

/**
 * Parses a relative time (`1h ago`), a time of day, an ISO 8601 date, `@TIMESTAMP` or a recent Unix timestamp.
 *
 * @returns ms since the Unix epoch
 * @throws TypeError
 */
export function parseTime(label: string, input: string, nowMs: number, expected = TIMES): number {
  const text = input.trim()
  const timeMs =
    isUnsignedInteger(text) && !resemblesTimestamp(Number(text))
      ? undefined
      : timeOf(text.replace(/^s?@/, ''), text.startsWith('s@'), Math.floor(nowMs))
  if (timeMs !== undefined) return timeMs
  const isImpossible = hasImpossibleDay(text.replace(/^@/, ''))
  throw new TypeError(
    `${label} ${text}: ${isImpossible ? 'this date does not exist' : `expected ${expected}`}`,
  )
}

/** Whether an offset could be a Unix timestamp: a current one in seconds, or one since 1973 in milliseconds. */
export const resemblesTimestamp = (offset: number): boolean =>
  /^(1\d{9}|\d{12,13})$/.test(`${offset}`)

/** @param isMilliseconds whether a ten-digit number means milliseconds too, instead of seconds */
function timeOf(text: string, isMilliseconds: boolean, nowMs: number): number | undefined {
  if (/^\d{10}$/.test(text) && !isMilliseconds) return Number(text) * 1000
  if (/^\d{1,13}$/.test(text)) return Number(text)
  if (DATE.test(text)) return timestampMs(text)
  const agoMs = parseAge(text.replace(/^-/, ''))
  return agoMs === undefined ? parseTimeOfDay(text, nowMs) : nowMs - agoMs
}
