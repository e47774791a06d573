// Converts the fields for a position and a time range with the commands' parsers.

import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import * as typed from '../../../record-io/values/position-text.ts'
import type { Position } from '../../topics/positions.ts'

/** Reads a number that resembles a Unix timestamp as one. @throws TypeError */
export function parsePosition(text: string, nowMs: number): Position {
  const position = typed.parsePosition('Position', text, nowMs)
  const isTime = 'offset' in position && typed.resemblesTimestamp(position.offset)
  return isTime ? { timeMs: typed.parseTime('Position', text, nowMs) } : position
}

/** Returns undefined for an empty text. @throws TypeError */
export function parseLimit(
  limit: 'start' | 'end',
  text: string,
  nowMs: number,
): number | undefined {
  const label = limit === 'start' ? 'Start time' : 'End time'
  return text.trim() === '' ? undefined : typed.parseTime(label, text, nowMs)
}

/** @throws TypeError */
export function timeRange(fromMs: number | undefined, untilMs: number | undefined): TimeRange {
  if ((untilMs ?? Infinity) >= (fromMs ?? -Infinity)) return { fromMs, untilMs }
  throw new TypeError('The end time is before the start time')
}
