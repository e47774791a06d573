import { NANOS_PER_MS, parseDateTime } from './iso-8601.ts'

/**
 * Parses a time of the current day, such as `9:30`, `14:30:15.250` or `14:30Z`. Without a zone, it is local.
 *
 * @returns ms since the Unix epoch, or undefined if the text is not a time of day
 */
export function parseTimeOfDay(text: string, nowMs: number): number | undefined {
  const parsed = parseDateTime(`1970-01-01T${text.replace(/^\d:/, '0$&')}`)
  if (parsed === undefined) return undefined
  const timeMs = Number(parsed.localNanos / NANOS_PER_MS)
  // The milliseconds overflow into the other fields before the zone applies.
  if (parsed.offsetNanos === undefined) return new Date(nowMs).setHours(0, 0, 0, timeMs)
  const offsetMs = Number(parsed.offsetNanos / NANOS_PER_MS)
  return new Date(nowMs + offsetMs).setUTCHours(0, 0, 0, timeMs) - offsetMs
}
